//! Wakes threads that wait for a write that has failed inside sled.
//!
//! sled returns the failure to every later call, but does not always notify threads that are already waiting
//! (`exit_reservation` in sled's logger.rs). A flush, a read or the shutdown could then block forever. The
//! next call wakes all waiters, so a background thread makes such a call.

use crate::background::{BackgroundThread, pause};
use std::io;
use std::time::Duration;

/// Interval at which the background thread checks whether sled has failed.
const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// Starts the thread that calls into a failed sled, so that blocked threads wake up. It also calls `also` at each check. The
/// thread keeps the database open until the result is dropped.
pub(super) fn start(
    database: &sled::Db,
    mut also: impl FnMut() + Send + 'static,
) -> io::Result<BackgroundThread> {
    let database = database.clone();
    BackgroundThread::spawn("sled-waker", move |stop| {
        while pause(stop, POLL_INTERVAL) {
            also();
            if database.context.global_error().is_err() {
                // The flush only serves to wake the waiters, and its error is already known.
                let _ = database.flush();
            }
        }
    })
}
