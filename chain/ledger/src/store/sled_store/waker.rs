//! Wakes who waits for a write of sled's that has failed.
//!
//! sled remembers the failure, and answers it to everybody who asks later; but who waits already is not always told
//! (`exit_reservation` in sled's logger.rs), and would wait for ever: a flush, a read, the end of the program. Whoever
//! asks next wakes all others. So somebody asks.

use std::io;
use std::sync::mpsc::{RecvTimeoutError, Sender, channel};
use std::thread::{Builder, JoinHandle};
use std::time::Duration;

/// How often it looks whether something has failed.
const LOOK_EVERY: Duration = Duration::from_millis(500);

/// The thread that asks.
#[derive(Debug)]
pub(super) struct Waker {
    /// Dropped to end it.
    stop: Option<Sender<()>>,
    thread: Option<JoinHandle<()>>,
}

impl Waker {
    /// Starts it. It calls `also` each time that it looks.
    ///
    /// # Errors
    /// When the system refuses a thread.
    pub(super) fn start(database: &sled::Db, mut also: impl FnMut() + Send + 'static) -> io::Result<Self> {
        let (stop, stopped) = channel::<()>();
        let database = database.clone();
        let run = move || {
            while stopped.recv_timeout(LOOK_EVERY) == Err(RecvTimeoutError::Timeout) {
                also();
                if database.context.global_error().is_err() {
                    // Its answer is known.
                    let _ = database.flush();
                }
            }
        };
        let thread = Builder::new().name("sled-waker".into()).spawn(run)?;
        Ok(Self { stop: Some(stop), thread: Some(thread) })
    }

    /// Ends it; it has let go of the database then.
    pub(super) fn stop(&mut self) {
        drop(self.stop.take());
        // It has nothing to say.
        drop(self.thread.take().map(JoinHandle::join));
    }
}
