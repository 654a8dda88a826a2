//! The time that this node spends executing contracts, which the consensus core's timers do not count.
//!
//! A block full of gas can take a hundred times as long as the blocks before it, and any account can cause one. That delay is
//! not the primary's fault, and a new primary would have to execute the same block. The core's clock therefore is paused
//! while this node executes a block with contract calls. Gas bounds that time (rules C26, C27 in
//! `docs/internals/contracts.md`), and a primary that proposes nothing causes no execution, so it is replaced as
//! quickly as before.

use super::clock::monotonic;
use parking_lot::Mutex;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// A stopwatch that the executor runs and the consensus driver reads. A clone is another handle.
#[derive(Clone, Debug, Default)]
pub(crate) struct ContractTime(Arc<Mutex<Stopwatch>>);

#[derive(Debug, Default)]
struct Stopwatch {
    finished: Duration,
    running_since: Option<Instant>,
}

impl ContractTime {
    /// Runs `execute`, and counts its duration as contract time.
    pub(crate) fn count<T>(&self, execute: impl FnOnce() -> T) -> T {
        // The clock is read under the lock, so that the time for readers never goes backwards.
        let mut stopwatch = self.0.lock();
        let began = *stopwatch.running_since.insert(monotonic());
        drop(stopwatch);
        let result = execute();
        let mut stopwatch = self.0.lock();
        stopwatch.finished += monotonic().saturating_duration_since(began);
        stopwatch.running_since = None;
        result
    }

    /// Returns the time since `origin` that was not spent executing contracts.
    pub(crate) fn elapsed_outside_contracts(&self, origin: Instant) -> Duration {
        let stopwatch = self.0.lock();
        let until = stopwatch.running_since.unwrap_or_else(monotonic);
        until.saturating_duration_since(origin).saturating_sub(stopwatch.finished)
    }
}

#[test]
fn the_remaining_time_is_paused_during_execution_and_never_goes_back() {
    let time = ContractTime::default();
    let origin = monotonic();
    let spin = || {
        let began = monotonic();
        while monotonic() < began + Duration::from_millis(2) {}
    };
    let (first, last) = time.count(|| {
        let first = time.elapsed_outside_contracts(origin);
        spin();
        (first, time.elapsed_outside_contracts(origin))
    });
    assert_eq!(first, last);
    spin();
    let after = time.elapsed_outside_contracts(origin);
    assert!(after > last && after + Duration::from_millis(2) <= monotonic() - origin);
}
