//! Keeps the journal small: commits refer to values in their bodies, and closed segments are
//! compressed in the background.

use super::Ledger;
use crate::background::{BackgroundThread, IDLE_AFTER, Urgency, pause, sleep_time, stagger};
use crate::error::LedgerError;
use crate::journal_records::{self, BODY, CommitRef, find_references};
use crate::shared::Shared;
use crate::snapshot::Throttle;
use quorate_journal::{Compressor, Position};
use quorate_types::block::Block;
use std::ops::ControlFlow;
use std::sync::Arc;
use std::sync::mpsc::Receiver;
use std::time::{Duration, Instant};

/// Time between two checks for a newly closed segment.
const IDLE_PAUSE: Duration = Duration::from_secs(1);
/// Time to wait after a failure, for example on a full disk.
const RETRY_PAUSE: Duration = Duration::from_mins(1);
/// Sleep time per unit of working time for segments that were already closed when compression started. It
/// limits the conversion of an existing journal to a tenth of one core.
const BACKLOG_SLEEP_FACTOR: u32 = 9;
/// The longest time for which a busy node leaves a segment alone after closing it.
const STAGGER: Duration = Duration::from_secs(10);

/// The state of journal compaction. Dropping it stops the thread after the part of a segment that it is
/// compressing.
#[derive(Default)]
pub(super) struct Compaction {
    _thread: Option<BackgroundThread>,
    /// The compression worker, or `None` while compaction is off.
    worker: Option<Worker>,
}

#[derive(Clone)]
struct Worker {
    shared: Arc<Shared>,
    compressor: Compressor,
}

impl Worker {
    fn compress(&self, segment: u64, pace: Throttle<'_>) -> Result<(), LedgerError> {
        let compressed = self.compressor.compress(segment, pace);
        if compressed.as_ref().is_err_and(quorate_journal::Error::is_corruption) {
            // If the damage is in the original and not only in the copy, this reports it and so starts its repair.
            self.shared.journal.check_segment(segment)?;
        }
        if compressed? {
            tracing::debug!(segment, "compressed a journal segment");
        }
        Ok(())
    }

    /// Compresses a segment with pauses. `is_old` says that it was closed before compaction was turned on. The pauses are
    /// shorter if the segment `has_waited` for the compression of another one, or once its successor is closed too.
    fn compress_throttled(
        &self,
        segment: u64,
        is_old: bool,
        has_waited: bool,
        stop: &Receiver<()>,
    ) -> Result<(), LedgerError> {
        let newest_closed = || self.shared.journal.end().segment.saturating_sub(1);
        let urgency =
            || if has_waited || segment < newest_closed() { Urgency::Behind } else { Urgency::OnTime };
        // Wait for a random time, so that the nodes of a chain do not all start compressing at the same moment.
        let start = Instant::now() + stagger(STAGGER);
        while Instant::now() < start && urgency() == Urgency::OnTime && !self.shared.is_idle() {
            if !pause(stop, IDLE_AFTER) {
                return Ok(());
            }
        }
        let mut since = Instant::now();
        self.compress(segment, &mut || {
            let worked = since.elapsed();
            let rest = if is_old {
                worked * BACKLOG_SLEEP_FACTOR
            } else {
                sleep_time(worked, urgency(), self.shared.is_idle())
            };
            let continues = pause(stop, rest.min(IDLE_PAUSE));
            since = Instant::now();
            if continues { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
        })
    }

    /// Compresses journal segments until the sender of `stop` is dropped. The newest go first, because they
    /// are still in the page cache, and pruning may soon delete the oldest.
    fn run(&self, first_new_segment: u64, stop: &Receiver<()>) {
        let mut wait = IDLE_PAUSE;
        while pause(stop, wait) {
            let Some(segment) = self.compressor.next_segment() else {
                wait = IDLE_PAUSE;
                continue;
            };
            let result = self.compress_throttled(segment, segment < first_new_segment, wait.is_zero(), stop);
            wait = result
                .inspect_err(|error| log_failure(segment, error))
                .map_or(RETRY_PAUSE, |()| Duration::ZERO);
        }
    }
}

/// Logs why a segment was not compressed.
fn log_failure(segment: u64, error: &LedgerError) {
    if matches!(error, LedgerError::Journal(_)) && !error.is_temporary_shortage() {
        tracing::warn!(
            segment,
            %error,
            "cannot compress a journal segment, so it stays as it is until it is repaired or the node restarts. Check \
             the disk"
        );
    } else {
        tracing::warn!(segment, %error, "cannot compress a journal segment. It is tried again in a minute");
    }
}

impl Ledger {
    /// Turns journal compaction on or off. It is off after opening, and the choice is not stored.
    ///
    /// While it is on, commits refer to long values in their block's body instead of repeating them, and closed segments
    /// are compressed.
    ///
    /// # Errors
    /// Fails if the background thread cannot be started.
    pub fn set_compact_journal(&mut self, is_on: bool) -> Result<(), LedgerError> {
        self.compaction = Compaction::default();
        if !is_on {
            return Ok(());
        }
        let worker = Worker { shared: Arc::clone(&self.shared), compressor: self.journal.compressor(BODY) };
        if self.shared.options.background {
            let worker = worker.clone();
            let first_new_segment = self.journal.end().segment;
            let thread = super::threads::spawn("compress", move |stop| worker.run(first_new_segment, stop))?;
            self.compaction._thread = Some(thread);
        }
        self.compaction.worker = Some(worker);
        Ok(())
    }

    /// Compresses the newest uncompressed closed segment, and returns whether there was one. A ledger with background
    /// threads does this by itself. Nothing happens unless [`Self::set_compact_journal`] has turned compaction on.
    ///
    /// # Errors
    /// Returns the errors of [`Compressor::compress`], none of which harms the ledger.
    pub fn compress_journal(&self, pace: Throttle<'_>) -> Result<bool, LedgerError> {
        let Some(worker) = &self.compaction.worker else { return Ok(false) };
        let Some(segment) = worker.compressor.next_segment() else { return Ok(false) };
        worker.compress(segment, pace).map(|()| true)
    }

    /// Appends the commit of `block`. Returns its position, and its size in bytes including referenced values.
    pub(super) fn append_commit(
        &mut self,
        commit: &CommitRef<'_>,
        block: &Block,
    ) -> Result<(Position, u64), LedgerError> {
        let references = match self.compaction.worker {
            Some(_) => find_references(block, commit.receipts, commit.changes),
            None => Vec::new(),
        };
        Ok(journal_records::append_commit(&mut self.journal, commit, &references)?)
    }

    /// Injects a bug into [`Self::compress_journal`]. Compaction must be on.
    #[cfg(debug_assertions)]
    pub fn inject_compression_bug(&mut self, bug: quorate_journal::CompressionBug) {
        if let Some(worker) = &mut self.compaction.worker {
            worker.compressor = worker.compressor.clone().with_bug(Some(bug));
        }
    }
}
