//! Runs and paces background work, such as compression and merges. Validators commit the same blocks, so this work becomes due
//! on all of them at the same moment.

use std::hash::{BuildHasher, RandomState};
use std::io;
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::thread::{self, JoinHandle};
use std::time::Duration;

/// A ledger is idle if it has committed nothing for this long.
pub(crate) const IDLE_AFTER: Duration = Duration::from_millis(250);

/// A thread that is told to stop, and is then joined, when this value is dropped.
#[derive(Debug)]
pub(crate) struct BackgroundThread(Option<(Sender<()>, JoinHandle<()>)>);

impl BackgroundThread {
    /// Starts a named thread. `run` receives the stop signal to pass to [`pause`].
    pub(crate) fn spawn(name: &str, run: impl FnOnce(&Receiver<()>) + Send + 'static) -> io::Result<Self> {
        let (stop, stopped) = channel();
        Ok(Self(Some((stop, thread::Builder::new().name(name.into()).spawn(move || run(&stopped))?))))
    }
}

impl Drop for BackgroundThread {
    fn drop(&mut self) {
        if let Some((stop, thread)) = self.0.take() {
            drop(stop);
            // The panic hook has already reported any panic.
            let _ = thread.join();
        }
    }
}

/// Sleeps for `duration`. Returns `false` as soon as the thread must stop, which dropping the sender of `stop` signals.
pub(crate) fn pause(stop: &Receiver<()>, duration: Duration) -> bool {
    stop.recv_timeout(duration) == Err(RecvTimeoutError::Timeout)
}

/// How soon background work must be done.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Urgency {
    /// More such work is already waiting, so going slowly could fall behind for good.
    Behind,
    OnTime,
}

/// Returns how long to sleep after working for `worked`. Work takes half a core if it is behind or the ledger is idle, and
/// otherwise a sixteenth.
pub(crate) fn sleep_time(worked: Duration, urgency: Urgency, is_idle: bool) -> Duration {
    worked * if is_idle || urgency == Urgency::Behind { 1 } else { 15 }
}

/// Returns a random time up to `most`, by which a node delays work so that the others do not start it at the same moment.
pub(crate) fn stagger(most: Duration) -> Duration {
    // Each `RandomState` has new random keys, so its hash is a random number.
    most.mul_f64(f64::from(RandomState::new().hash_one(()) as u16) / f64::from(u16::MAX))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn work_yields_only_while_it_is_on_time_and_blocks_are_committed() {
        let rests = [(Urgency::OnTime, false), (Urgency::OnTime, true), (Urgency::Behind, false)];
        let worked = Duration::from_millis(2);
        assert_eq!(
            rests.map(|(urgency, is_idle)| sleep_time(worked, urgency, is_idle).as_millis()),
            [30, 2, 2]
        );
    }

    #[test]
    fn delays_are_spread_over_their_whole_range() {
        let seconds: std::collections::BTreeSet<_> =
            (0..1_000).map(|_| stagger(Duration::from_millis(3_999)).as_secs()).collect();
        assert_eq!(Vec::from_iter(seconds), [0, 1, 2, 3]);
    }
}
