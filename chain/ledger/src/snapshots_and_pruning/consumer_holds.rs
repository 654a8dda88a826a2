//! The blocks that pruning spares for registered consumers of the block stream (such as indexers), and the
//! periodic saving of their positions.

use super::Upkeep;
use crate::consumers::Consumer;
use crate::error::LedgerError;
use quorate_types::Height;
use std::time::Instant;

/// Default for the maximum number of unacknowledged blocks that are retained for a block stream consumer,
/// such as an indexer.
pub const CONSUMER_LAG_BLOCKS_MAX: u64 = 1_000_000;
/// Default for the maximum size of the journal that is retained for a block stream consumer (such as an
/// indexer), in bytes.
pub const CONSUMER_LAG_BYTES_MAX: u64 = 8 * 1024 * 1024 * 1024;

impl Upkeep {
    /// Returns the block stream consumers within the lag limits that still need a block at or below `height`.
    ///
    /// State sync to a snapshot skips and deletes all blocks up to the snapshot's height. If the result for
    /// that height is not empty, the node should fetch blocks instead. Lag is measured against this ledger's
    /// own tip, so a consumer that has stopped drops out once the node has fetched enough blocks.
    #[must_use]
    pub fn consumers_needing(&self, height: Height) -> Vec<Consumer> {
        let mut consumers = self.shared.consumers.list();
        consumers.retain(|consumer| consumer.next <= height && self.is_within_lag_limits(consumer.next));
        consumers
    }

    /// Returns whether the blocks from `next` on are still stored, and few and small enough to be retained
    /// for a lagging block stream consumer.
    fn is_within_lag_limits(&self, next: Height) -> bool {
        let lag_blocks = self.reader.tip().height.next().0.saturating_sub(next.0);
        next >= self.reader.first_block()
            && lag_blocks <= self.options.consumer_lag_blocks_max
            && self.reader.bytes_since(next).unwrap_or(0) <= self.options.consumer_lag_bytes_max
    }

    /// Raises the lowest unpruned height as far as the retention settings and the block stream's consumers
    /// allow. `older` is the height of the older of the two kept state snapshots, and `checkpoint` that of
    /// the store's last checkpoint.
    pub(super) fn raise_first_block(&self, older: Height, checkpoint: Height) -> Result<(), LedgerError> {
        // Without the registry's lock, a consumer could register for blocks that are about to be deleted.
        let Some(mut registry) = self.shared.consumers.lock() else { return Ok(()) };
        let positions = self.consumers_needing(checkpoint).into_iter().map(|consumer| consumer.next);
        // `held_from` is the first block that the node itself has asked to keep, such as for the rebuild of an index.
        let needed = positions.chain(registry.stored.held_from).fold(checkpoint, Height::min);
        let before = self.reader.first_block();
        let first = self.first_to_keep(older, needed)?;
        if first <= before {
            return Ok(());
        }
        // Otherwise a crash could move a consumer back to a block that has been deleted.
        registry.save()?;
        self.shared.catalog.keep_from(first)?;
        for consumer in self.shared.consumers.list().iter().filter(|one| (before..first).contains(&one.next))
        {
            tracing::warn!(
                consumer = consumer.name,
                next = consumer.next.0,
                first = first.0,
                "pruned blocks that a consumer has not acknowledged, because it exceeded the lag limit. It must read \
                 them from an archive node and register again"
            );
        }
        Ok(())
    }

    /// Saves the positions of the block stream's consumers if the interval has passed. A failure is only
    /// logged, because it costs nothing but redelivery after a crash.
    pub(super) fn save_positions_if_due(&mut self) {
        if self.last_save_attempt.elapsed() < self.options.consumer_save_interval {
            return;
        }
        let error = self.shared.consumers.lock().and_then(|mut registry| registry.save().err());
        if let Some(error) = error.as_ref().filter(|_| !self.is_saving_failing) {
            tracing::warn!(%error, "cannot save the consumer positions. Pruning pauses until they can be saved");
        }
        self.last_save_attempt = Instant::now();
        self.is_saving_failing = error.is_some();
    }
}
