//! Keeps the ledger able to open again if its journal's directory is deleted while the node runs (rule R61 in
//! `docs/internals/protocol.md`).
//!
//! The journal copies only its last segment back, so the state store is then the only source of the state. To open from it,
//! the ledger needs a checkpoint within the remaining segments, the marker of its first block, and the end of the previous
//! epoch. All three are made durable before the next commit.

use super::Ledger;
use crate::error::LedgerError;
use quorate_types::Epoch;
use std::sync::Arc;

impl Ledger {
    /// Copies the journal's last segment back if it was deleted, with the small files that opening needs. A ledger without new
    /// blocks needs this call periodically.
    ///
    /// # Errors
    /// Fails if the segment was moved or a file cannot be written. The node must then stop.
    pub fn keep_journal_in_place(&self) -> Result<(), LedgerError> {
        self.journal.keep_in_place()?;
        self.remember_epoch_end();
        if self.shared.journal.damaged_segments().is_empty() {
            return Ok(());
        }
        self.shared.catalog.restore_first()?;
        let end = self.shared.repair.lock().epoch_end.clone();
        end.map_or(Ok(()), |end| self.shared.catalog.restore_end(&end))
    }

    /// Takes a checkpoint if the next opening would have to replay a segment that is damaged or was copied back.
    pub(super) fn checkpoint_after_damage(&mut self) -> Result<(), LedgerError> {
        if self.would_replay(&self.shared.journal.damaged_segments()) { self.checkpoint() } else { Ok(()) }
    }

    /// Returns whether the next opening would replay any of these journal segments, which must be in ascending order.
    pub(super) fn would_replay(&self, segments: &[u64]) -> bool {
        let replayed_from = || self.shared.store.applied().map_or(0, |applied| applied.scan_from.segment);
        segments.last().is_some_and(|last| *last >= replayed_from())
    }

    /// Reads the end of the previous epoch while its block can still be read.
    fn remember_epoch_end(&self) {
        let known = self.shared.repair.lock().epoch_end.as_ref().map(|end| end.0.header.epoch.next());
        if known.unwrap_or(Epoch::ZERO) < self.tip.epoch
            && let Ok(Some(end)) = self.reader.end_of(self.tip.epoch.previous())
        {
            self.shared.repair.lock().epoch_end = Some(Arc::new((end.last, end.validators)));
        }
    }
}
