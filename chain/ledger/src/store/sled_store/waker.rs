//! Wakes threads that wait for a write that has failed inside sled.
//!
//! sled returns the failure to every later call, but does not always notify threads that are already waiting
//! (`exit_reservation` in sled's logger.rs). A flush, a read or the shutdown could then block forever. The
//! next call wakes all waiters, so a background thread makes such a call.

use std::io;
use std::sync::mpsc::{RecvTimeoutError, Sender, channel};
use std::thread::{Builder, JoinHandle};
use std::time::Duration;

/// Interval at which the background thread checks whether sled has failed.
const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// The background thread that calls into a failed sled, so that blocked threads wake up.
#[derive(Debug)]
pub(super) struct Waker {
    /// Dropping this sender stops the thread.
    stop: Option<Sender<()>>,
    thread: Option<JoinHandle<()>>,
}

impl Waker {
    /// Starts the thread, which also calls `also` at each check.
    ///
    /// # Errors
    /// Fails if the thread cannot be spawned.
    pub(super) fn start(database: &sled::Db, mut also: impl FnMut() + Send + 'static) -> io::Result<Self> {
        let (stop, stopped) = channel::<()>();
        let database = database.clone();
        let run = move || {
            while stopped.recv_timeout(POLL_INTERVAL) == Err(RecvTimeoutError::Timeout) {
                also();
                if database.context.global_error().is_err() {
                    // The flush only serves to wake the waiters, and its error is already known.
                    let _ = database.flush();
                }
            }
        };
        let thread = Builder::new().name("sled-waker".into()).spawn(run)?;
        Ok(Self { stop: Some(stop), thread: Some(thread) })
    }

    /// Stops the thread and waits for it, after which it no longer holds the database.
    pub(super) fn stop(&mut self) {
        drop(self.stop.take());
        // The thread returns no result.
        drop(self.thread.take().map(JoinHandle::join));
    }
}
