//! A pool of reusable threads. Starting a new thread would cost a tenth of the commit of a small file.

use std::sync::LazyLock;
use std::time::Duration;
use tokio::runtime::{Builder, Runtime};

/// The interval at which the pools are used. Tokio ends a thread that has been idle for 10 s.
const USE_POOLS_EVERY: Duration = Duration::from_secs(4);

/// A Tokio runtime that is used only for its pool of blocking threads, which grows to 512 and shrinks when
/// idle.
static POOL: LazyLock<std::io::Result<Runtime>> =
    LazyLock::new(|| Builder::new_current_thread().thread_name("files").build());

/// Runs `work` on a pooled thread. If the pool cannot be created, `work` is dropped, which closes any channel
/// that a caller waits on.
pub(crate) fn apart(work: impl FnOnce() + Send + 'static) {
    match &*POOL {
        Ok(pool) => drop(pool.spawn_blocking(work)),
        Err(error) => {
            tracing::error!(%error, "cannot start the relay's worker threads, so a task was dropped");
        }
    }
}

/// Keeps a thread for blocking work in the runtime that serves a relay, and one in this crate's own pool. If no further
/// thread can be started, work then waits for these, whereas Tokio panics if a pool is empty.
///
/// # Panics
/// Panics if the two threads cannot be started.
pub fn reserve_threads(runtime: &Runtime) {
    let handle = runtime.handle().clone();
    let use_pools = move || {
        drop(handle.spawn_blocking(|| ()));
        apart(|| ());
    };
    use_pools();
    runtime.spawn(async move {
        loop {
            tokio::time::sleep(USE_POOLS_EVERY).await;
            use_pools();
        }
    });
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reserved_thread_starts_before_any_request() {
        let (sender, started) = std::sync::mpsc::channel();
        let report = move || sender.send(()).unwrap();
        let runtime = Builder::new_current_thread().enable_time().on_thread_start(report).build().unwrap();
        reserve_threads(&runtime);
        drop(runtime);
        assert_eq!(started.try_iter().count(), 1);
    }
}
