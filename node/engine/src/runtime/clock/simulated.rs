//! A clock for the threads of one test node. Its wall time can be set wrong, and its consensus timers can run faster.

use quorate_types::TimestampMs;
use std::cell::RefCell;
use std::sync::{Arc, Mutex};
use std::time::Instant;

thread_local! {
    static CURRENT: RefCell<SimulatedClock> = RefCell::default();
}

/// A handle to one node's clock.
#[derive(Clone)]
pub(crate) struct SimulatedClock(Arc<Mutex<Setting>>);

#[derive(Clone, Copy)]
struct Setting {
    ahead_ms: i64,
    speed: f64,
    /// The real and the simulated instant at which the speed was last changed.
    changed: (Instant, Instant),
}

impl Default for SimulatedClock {
    fn default() -> Self {
        let now = Instant::now();
        Self(Arc::new(Mutex::new(Setting { ahead_ms: 0, speed: 1.0, changed: (now, now) })))
    }
}

impl SimulatedClock {
    /// Returns the clock of the calling thread.
    pub(crate) fn current() -> Self {
        CURRENT.with_borrow(Clone::clone)
    }

    /// Makes this the clock of the calling thread.
    pub(crate) fn enter(&self) {
        CURRENT.set(self.clone());
    }

    /// Moves the wall time forward, or back for a negative value.
    pub(crate) fn advance(&self, ms: i64) {
        self.0.lock().unwrap().ahead_ms += ms;
    }

    /// Sets how many times faster than real time the consensus timers run.
    pub(crate) fn set_speed(&self, speed: f64) {
        let mut setting = self.0.lock().unwrap();
        let now = Instant::now();
        *setting = Setting { speed, changed: (now, setting.at(now)), ..*setting };
    }
}

impl Setting {
    fn current() -> Self {
        CURRENT.with_borrow(|clock| *clock.0.lock().unwrap())
    }

    fn at(&self, real: Instant) -> Instant {
        self.changed.1 + real.saturating_duration_since(self.changed.0).mul_f64(self.speed)
    }
}

pub(crate) fn now() -> TimestampMs {
    TimestampMs(quorate_platform::clock::now().0.saturating_add_signed(Setting::current().ahead_ms))
}

pub(crate) fn monotonic() -> Instant {
    Setting::current().at(Instant::now())
}

pub(crate) fn real_instant(instant: Instant) -> Instant {
    let setting = Setting::current();
    setting.changed.0 + instant.saturating_duration_since(setting.changed.1).div_f64(setting.speed)
}
