//! A pool of reusable threads. Starting a new thread for each task would add a tenth to the time that the commit of a
//! small file takes. A *relay* is the process that serves a shared folder to local programs over WebDAV, FUSE or NFS.

use quorate_system::blocking_pool::keep_a_blocking_thread;
use std::sync::LazyLock;
use tokio::runtime::{Builder, Runtime};

/// A Tokio runtime that is used only for its pool of blocking threads, which grows to 512 and shrinks when
/// idle.
static POOL: LazyLock<std::io::Result<Runtime>> =
    LazyLock::new(|| Builder::new_current_thread().thread_name("files").build());

/// Runs `work` on a pooled thread. If the pool cannot be created, `work` is dropped, which closes any channel
/// that a caller waits on.
pub(crate) fn spawn_on_pool(work: impl FnOnce() + Send + 'static) {
    match &*POOL {
        Ok(pool) => drop(pool.spawn_blocking(work)),
        Err(error) => {
            tracing::error!(%error, "cannot start the relay's worker threads, so a task was dropped");
        }
    }
}

/// Keeps a thread for blocking work in the runtime that serves a relay, and one in this crate's own pool, so that the
/// relay survives a shortage of threads.
///
/// # Panics
/// Panics if the two threads cannot be started.
pub fn reserve_threads(runtime: &Runtime) {
    keep_a_blocking_thread(runtime.handle(), runtime.handle());
    if let Ok(pool) = &*POOL {
        keep_a_blocking_thread(pool.handle(), runtime.handle());
    }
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
