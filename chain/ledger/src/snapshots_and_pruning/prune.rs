//! Prunes old blocks (rule R56 in `docs/internals/protocol.md`). A block is removed only if it lies below the older of two
//! intact snapshots, below every retained or uncommitted block body, and below everything that the last checkpoint needs.
//! Pruning waits for no peer, but it waits for local consumers of the block stream (`consumer_holds.rs`).
//!
//! The snapshot catalog first records the new lowest height durably. All deletions follow from that record,
//! and are repeated after a crash.

use super::Upkeep;
use crate::error::LedgerError;
use crate::snapshot::{Snapshot, Throttle, pause_or_cancel};
use crate::write_behind::WriteBehind;
use crate::writer::Ledger;
use quorate_journal::{Position, Pruner};
use quorate_types::Height;
use quorate_types::injected_bugs::InjectedBug;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

pub(super) struct Pruning {
    journal: Pruner,
    write_behind: Arc<WriteBehind>,
    /// The highest block whose body each journal segment holds. Bodies are not stored in order of height.
    highest: BTreeMap<u64, Height>,
    /// The height up to which blocks have been entered in `highest`, the map of each journal segment's
    /// highest block.
    seen: Height,
    /// The height below which the store's block index entries have been removed.
    swept: Height,
}

impl Pruning {
    pub(super) fn new(ledger: &Ledger) -> Self {
        let journal = ledger.journal.pruner();
        let write_behind = Arc::clone(&ledger.write_behind);
        Self { journal, write_behind, highest: BTreeMap::new(), seen: Height::ZERO, swept: Height(1) }
    }
}

impl Upkeep {
    pub(super) fn prune(&mut self, older: Option<&Snapshot>, pace: Throttle<'_>) -> Result<(), LedgerError> {
        let catalog = &self.shared.catalog;
        let older = older.filter(|_| !self.options.is_archive());
        let applied = self.shared.store.applied().filter(|_| older.is_some() || catalog.is_pruned());
        let Some(applied) = applied else { return Ok(()) };
        for height in (self.pruning.seen.next().max(catalog.first()).0..=applied.height.0).map(Height) {
            self.pruning
                .highest
                .extend(self.shared.block_place(height)?.map(|place| (place.body.segment, height)));
            self.pruning.seen = height;
            pause_or_cancel(pace)?;
        }
        if let Some(older) = older {
            self.raise_first_block(older.id.height, applied.state_height())?;
        }
        let first = catalog.first();
        let pruning = &mut self.pruning;
        pruning.highest.retain(|_, highest| *highest >= first);
        // The checkpoint's journal position precedes the bodies of all later blocks, committed or not.
        let body = pruning.highest.keys().next().map(|segment| Position::start_of(*segment));
        let mut needed = body.map_or(applied.scan_from, |body| body.min(applied.scan_from));
        if InjectedBug::PruneKeptBodies.is_injected() {
            needed = self.shared.block_place(first)?.map_or(needed, |place| place.body);
        }
        let freed = if catalog.is_pruned() { pruning.journal.prune_before(needed)? } else { 0 };
        if pruning.swept < first {
            while pruning.write_behind.prune_slice(first)? {
                pause_or_cancel(pace)?;
            }
            pruning.swept = first;
            tracing::info!(first = first.0, freed_bytes = freed, "pruned old blocks");
        }
        Ok(())
    }

    /// Returns the first block to keep, which is raised no further than `limit`. It rises only to a height
    /// that frees a journal segment, or to the older of the two kept state snapshots.
    pub(super) fn first_to_keep(&self, older: Height, limit: Height) -> Result<Height, LedgerError> {
        let tip = self.reader.tip();
        let mut first = self.reader.first_block();
        let counted = Height(tip.height.next().0.saturating_sub(self.options.retain_blocks.unwrap_or(0)));
        let steps: BTreeSet<_> =
            self.pruning.highest.values().map(|last| last.next()).chain([older]).collect();
        for step in steps.range(first.next()..).take_while(|step| **step <= older.min(limit).min(counted)) {
            if let Some(time) = self.options.retain_time {
                let last = match self.reader.header(step.previous()) {
                    // The age of a damaged block is unknown, so it is pruned with the next one that has expired.
                    Err(error) if error.is_under_repair() => continue,
                    last => last?,
                };
                let age_ms = last.map(|last| tip.timestamp_ms.0.saturating_sub(last.timestamp_ms.0));
                if age_ms.is_some_and(|age_ms| u128::from(age_ms) <= time.as_millis()) {
                    break;
                }
            }
            first = *step;
        }
        Ok(first)
    }
}
