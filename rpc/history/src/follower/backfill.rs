//! Indexes the contract calls of old blocks. An index lacks them if it began at a state snapshot, or if an earlier
//! release built it.
//!
//! It works from the newest block downwards while no new block waits. Searches scan the blocks that it has not reached.

use crate::indexer::Indexer;
use quorate_ledger::Reader;
use quorate_types::Height;
use std::time::{Duration, Instant};

/// The pause after a block could not be read. The ledger may repair it meanwhile.
const RETRY_AFTER: Duration = Duration::from_secs(60);

#[derive(Default)]
pub(super) struct Backfill {
    failed_at: Option<Instant>,
}

impl Backfill {
    /// Indexes one more block, and returns whether there was one. `height` is the last indexed height.
    pub(super) fn step(&mut self, reader: &Reader, indexer: &mut Indexer<'_>, height: Height) -> bool {
        let next = indexer.calls_floor;
        let is_complete = next < reader.first_block().max(Height(1));
        if is_complete || self.failed_at.is_some_and(|time| time.elapsed() < RETRY_AFTER) {
            return false;
        }
        match reader.block(next) {
            Ok(block) => block.map(|block| indexer.backfill(height, &block)).is_some(),
            // An old block that cannot be read must not keep new ones from being indexed.
            Err(error) => {
                tracing::warn!(%error, height = next.0, "cannot index the contract calls of an earlier block, retrying");
                self.failed_at = Some(Instant::now());
                false
            }
        }
    }
}
