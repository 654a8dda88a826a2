//! Threads that are used again: starting one costs a tenth of what a small file's commit does.

use std::sync::LazyLock;
use tokio::runtime::{Builder, Runtime};

/// Only its pool of blocking threads is used, which grows to 512 and shrinks when idle.
static POOL: LazyLock<std::io::Result<Runtime>> =
    LazyLock::new(|| Builder::new_current_thread().thread_name("files").build());

/// Runs `work` on another thread. If there can be none it is dropped, which whoever waits for it notices.
pub(crate) fn apart(work: impl FnOnce() + Send + 'static) {
    match &*POOL {
        Ok(pool) => drop(pool.spawn_blocking(work)),
        Err(error) => {
            tracing::error!(%error, "cannot start the relay's worker threads, so a task was dropped");
        }
    }
}
