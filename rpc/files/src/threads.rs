//! A pool of reusable threads. Starting a new thread would cost a tenth of the commit of a small file.

use std::sync::LazyLock;
use tokio::runtime::{Builder, Runtime};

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
