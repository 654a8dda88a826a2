//! The state that the thread of a webhook target (receiver) shares with the rest of the node. No lock here is held
//! during a request.

use crate::progress::Progress;
use crate::target::Target;
use parking_lot::{Condvar, Mutex};
use quorate_types::ChainId;
use std::sync::Arc;
use std::time::Duration;

/// The live status of one target.
#[derive(Clone, Debug)]
pub struct Status {
    /// The cursor and the current problem, if any.
    pub progress: Progress,
    /// The number of events that the receiver has accepted since the node started.
    pub delivered: u64,
    /// The number of attempts that have failed since the node started.
    pub failed: u64,
}

#[derive(Debug)]
struct State {
    /// The current settings, or `None` once the target is removed or the node stops.
    target: Option<Arc<Target>>,
    status: Status,
}

impl State {
    fn has(&self, target: &Arc<Target>) -> bool {
        self.target.as_ref().is_some_and(|current| Arc::ptr_eq(current, target))
    }
}

#[derive(Debug)]
pub(crate) struct SharedTarget {
    state: Mutex<State>,
    settings_changed: Condvar,
}

impl SharedTarget {
    pub(crate) fn new(target: Target, progress: Progress) -> Self {
        let state =
            State { target: Some(Arc::new(target)), status: Status { progress, delivered: 0, failed: 0 } };
        Self { state: Mutex::new(state), settings_changed: Condvar::new() }
    }

    pub(crate) fn target(&self) -> Option<Arc<Target>> {
        self.state.lock().target.clone()
    }

    pub(crate) fn status(&self) -> Status {
        self.state.lock().status.clone()
    }

    /// Returns the progress, unless `target` has been replaced or removed.
    pub(crate) fn progress_of(&self, target: &Arc<Target>) -> Option<Progress> {
        let state = self.state.lock();
        state.has(target).then(|| state.status.progress.clone())
    }

    /// Applies new settings and ends any pause. Returns whether they differ from the current ones.
    pub(crate) fn replace(&self, target: Target, chain: ChainId) -> bool {
        let mut state = self.state.lock();
        if state.target.as_ref().is_some_and(|current| current.settings() == target.settings()) {
            return false;
        }
        state.status.progress = Progress::for_target(&target, chain, Some(state.status.progress.clone()));
        state.target = Some(Arc::new(target));
        self.settings_changed.notify_all();
        true
    }

    /// Makes the thread end after the request that it is making, if any.
    pub(crate) fn close(&self) {
        self.state.lock().target = None;
        self.settings_changed.notify_all();
    }

    /// Records the result of a delivery that used the settings `target`, unless the operator has moved the
    /// cursor in the meantime. Returns whether `target` is still current.
    pub(crate) fn record(&self, target: &Arc<Target>, change: impl FnOnce(&mut Status)) -> bool {
        let mut state = self.state.lock();
        if state.status.progress.is_of(target) {
            change(&mut state.status);
        }
        state.has(target)
    }

    /// Waits for `duration`, or until `target` is replaced or removed.
    pub(crate) fn pause(&self, target: &Arc<Target>, duration: Duration) {
        self.settings_changed.wait_while_for(&mut self.state.lock(), |state| state.has(target), duration);
    }
}
