//! Decides when the next state snapshot is due, by the bytes that have changed since the last one.

use super::{BlocksSinceSnapshot, Upkeep};
use crate::error::LedgerError;
use crate::shared::change_counter::changed_bytes;
use crate::snapshot::{Throttle, pause_or_cancel};
use quorate_types::Height;

/// Bytes that each block counts towards the next state snapshot in addition to its state changes, so that a
/// chain of empty blocks is also pruned.
const BLOCK_BYTES: u64 = 1024;

impl Upkeep {
    /// Saves the positions of the block stream's consumers, prunes old blocks, and makes the next snapshot if
    /// it is due. Returns whether it made one.
    ///
    /// # Errors
    /// Fails on a full disk, for example. No error harms the ledger, and the next call tries again.
    pub fn step(&mut self, pace: Throttle<'_>) -> Result<bool, LedgerError> {
        self.shared.check()?;
        self.save_positions_if_due();
        let durable = self.shared.durable_height();
        self.shared.catalog.trim(durable)?;
        let mut intact = self.shared.catalog.intact();
        intact.retain(|snapshot| snapshot.id.height <= durable);
        let newer = intact.pop();
        let older = intact.pop();
        self.prune(older.as_deref(), pace)?;
        self.genesis.take_if(|_| self.shared.catalog.is_pruned());
        let (after, bytes) = match (&newer, &self.genesis) {
            (Some(snapshot), _) => (snapshot.id.height, snapshot.id.bytes),
            (None, Some((_, bytes))) => (Height::ZERO, *bytes),
            (None, None) => return Ok(false),
        };
        if !self.count(after, durable, bytes.max(self.options.distance_bytes), pace)? {
            return Ok(false);
        }
        // Allow three times the changed bytes, because every change may be a new entry, and is also sorted on disk with its key hash.
        self.make_room(bytes + 3 * self.counted.changed, older.as_deref())?;
        let made = self.make(newer.as_deref(), pace);
        self.shared.catalog.sweep(None)?;
        made?;
        self.shared.catalog.trim(durable).map(|()| true)
    }

    /// Counts the blocks above `after` until their state changes reach `due` bytes, the threshold for the
    /// next snapshot. Returns `false` if it reaches `tip` first.
    fn count(
        &mut self,
        after: Height,
        tip: Height,
        due: u64,
        pace: Throttle<'_>,
    ) -> Result<bool, LedgerError> {
        if self.counted.after != after {
            self.counted = BlocksSinceSnapshot { after, last: after, changed: 0 };
        }
        while self.counted.changed + (self.counted.last.0 - after.0) * BLOCK_BYTES < due {
            let BlocksSinceSnapshot { last, changed, .. } = self.counted;
            if last >= tip {
                return Ok(false);
            }
            let changed = changed + self.changed_at(last.next(), pace)?;
            self.counted = BlocksSinceSnapshot { after, last: last.next(), changed };
        }
        Ok(true)
    }

    /// Returns the size of a block's state changes, in bytes.
    fn changed_at(&self, height: Height, pace: Throttle<'_>) -> Result<u64, LedgerError> {
        let known = self.shared.inner().changed.at(height);
        if let Some(bytes) = known {
            return Ok(bytes);
        }
        let mut bytes = 0;
        self.changes(height, |changes| {
            bytes += changed_bytes(changes);
            pause_or_cancel(pace)
        })?;
        Ok(bytes)
    }
}
