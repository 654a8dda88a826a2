//! Keeps Tokio's pool for blocking work usable during a shortage of threads.

use std::time::Duration;
use tokio::runtime::Handle;

/// The interval at which the pool is used. Tokio ends a thread that has been idle for 10 s.
const USE_POOL_EVERY: Duration = Duration::from_secs(4);

/// Keeps a thread for blocking work in the runtime `pool`, as long as the runtime `timer` runs. If no further thread can
/// be started, such work then waits for this one, whereas Tokio panics if the pool is empty.
///
/// # Panics
/// Panics if the thread cannot be started.
pub fn keep_a_blocking_thread(pool: &Handle, timer: &Handle) {
    let pool = pool.clone();
    let use_pool = move || drop(pool.spawn_blocking(|| ()));
    use_pool();
    timer.spawn(async move {
        loop {
            tokio::time::sleep(USE_POOL_EVERY).await;
            use_pool();
        }
    });
}
