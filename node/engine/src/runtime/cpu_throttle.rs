//! Limits a background thread to a share of one core, and tells it when to stop.
//!
//! The share is measured in the thread's CPU time. With wall-clock time, a busy machine would throttle the thread for having
//! waited, and the creation of state snapshots, which pruning needs, would fall behind just when the disk fills fastest.

use rustix::time::{ClockId, clock_gettime};
use std::ops::ControlFlow;
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::thread::JoinHandle;
use std::time::Duration;

/// The CPU time for which a throttled thread works between two sleeps.
const SLICE: Duration = Duration::from_millis(1);

/// The part of a core that a thread may use.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum CoreShare {
    /// The usual share for background work, 1/32 of a core. It is small because all validators create a
    /// snapshot at the same time.
    ThirtySecond,
    Eighth,
    Quarter,
    Half,
    Whole,
}

impl CoreShare {
    /// Returns the length of a sleep as a multiple of the work time before it.
    const fn sleep_factor(self) -> u32 {
        match self {
            Self::ThirtySecond => 31,
            Self::Eighth => 7,
            Self::Quarter => 3,
            Self::Half => 1,
            Self::Whole => 0,
        }
    }
}

/// The handle to a thread that uses a [`CpuThrottle`]. The thread also ends when this is dropped.
pub(crate) struct ThrottledThread {
    /// The stop handle from [`CpuThrottle::new`].
    pub(crate) stop: Sender<()>,
    pub(crate) thread: JoinHandle<()>,
}

impl ThrottledThread {
    /// Tells the thread to stop, and waits until it has ended.
    pub(crate) async fn stop(self) {
        drop(self.stop);
        let _ = tokio::task::spawn_blocking(move || self.thread.join()).await;
    }
}

pub(crate) struct CpuThrottle {
    stop: Receiver<()>,
    /// The thread's CPU time at its last sleep.
    worked: Duration,
}

fn thread_cpu_time() -> Duration {
    clock_gettime(ClockId::ThreadCPUTime).try_into().unwrap_or_default()
}

impl CpuThrottle {
    /// Creates a throttle and its stop handle. Once the sender is dropped, every call on the throttle tells
    /// the thread to stop.
    pub(crate) fn new() -> (Sender<()>, Self) {
        let (running, stop) = channel();
        (running, Self { stop, worked: Duration::ZERO })
    }

    fn wait(&self, time: Duration) -> ControlFlow<()> {
        match self.stop.recv_timeout(time) {
            Err(RecvTimeoutError::Timeout) => ControlFlow::Continue(()),
            _ => ControlFlow::Break(()),
        }
    }

    /// Checks for a stop request without sleeping. Use it for urgent work that the node is waiting for.
    pub(crate) fn check_stop(&self) -> ControlFlow<()> {
        self.wait(Duration::ZERO)
    }

    pub(crate) fn sleep(&mut self, time: Duration) -> ControlFlow<()> {
        self.worked = thread_cpu_time();
        self.wait(time)
    }

    /// Sleeps for as long as `share` demands, once the thread has worked for a [`SLICE`]. At most 50 slices count at once.
    pub(crate) fn share(&mut self, share: impl FnOnce() -> CoreShare) -> ControlFlow<()> {
        let since = thread_cpu_time().saturating_sub(self.worked);
        if since < SLICE {
            return ControlFlow::Continue(());
        }
        self.sleep(since.min(50 * SLICE) * share().sleep_factor())
    }
}
