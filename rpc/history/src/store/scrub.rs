//! Slowly reads every page of the index's runs (sorted files), so that damage is found before a query needs the page.

use super::Store;
use crate::error::Result;
use quorate_ledger::sorted_runs::{PageReader, Pages};
use std::time::{Duration, Instant};

/// The number of pages that one step reads.
const STEP_PAGES: u64 = 256;
/// The pause after a step, as a multiple of the time that the step took.
const PAUSE_FACTOR: u32 = 20;

/// The position of the check of a store's runs.
pub(crate) struct Scrub {
    interval: Duration,
    /// The time of the next step, or `None` if the check is off.
    due: Option<Instant>,
    /// The lowest number of a run that this pass has not finished. A merged run has a higher number than its inputs.
    run: u64,
    /// The next page of that run.
    page: u64,
}

impl Scrub {
    /// Creates a check whose first pass is due at once, unless the `interval` between two passes is zero.
    pub(crate) fn new(interval: Duration) -> Self {
        Self { interval, due: (!interval.is_zero()).then(Instant::now), run: 0, page: 0 }
    }

    /// Returns the time until the next step is due.
    pub(crate) fn pause(&self) -> Duration {
        self.due.map_or(Duration::MAX, |due| due.saturating_duration_since(Instant::now()))
    }

    /// Reads the next pages if that is due.
    pub(crate) fn step(&mut self, store: &Store) -> Result<()> {
        if !self.pause().is_zero() {
            return Ok(());
        }
        let started = Instant::now();
        let runs = store.runs();
        let unfinished = runs.iter().filter(|run| run.id.number >= self.run);
        let Some(run) = unfinished.min_by_key(|run| run.id.number) else {
            (self.due, self.run, self.page) = (started.checked_add(self.interval), 0, 0);
            return Ok(());
        };
        let first = if run.id.number == self.run { self.page } else { 0 };
        let end = run.count().min(first + STEP_PAGES);
        let mut page = PageReader::default();
        store.note_damage((first..end).try_for_each(|number| run.load(number, &mut page)))?;
        (self.run, self.page) = if end < run.count() { (run.id.number, end) } else { (run.id.number + 1, 0) };
        self.due = Some(Instant::now() + started.elapsed() * PAUSE_FACTOR);
        Ok(())
    }
}
