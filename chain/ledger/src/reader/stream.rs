//! The block stream: committed blocks with their state changes, read one height at a time.

use super::{CommittedBlock, Reader, another_block};
use crate::consumers::StreamError;
use crate::error::LedgerError;
use crate::journal_records::{CommitRecord, read_body, read_long_commit, segment_damage};
use crate::state_and_index_updates::BlockPlace;
use quorate_types::Height;
use quorate_types::state::Changes;
use std::sync::Arc;

/// A committed, durable block with everything that its execution produced.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct BlockWithChanges {
    /// The block with its header and transactions, its result, its commit certificate and its receipts.
    pub committed: Arc<CommittedBlock>,
    /// The new value of every state entry that the block wrote, in key order. A value of `None` means that the entry was
    /// removed.
    pub changes: Changes,
}

impl BlockWithChanges {
    /// Returns the block's height.
    #[must_use]
    pub fn height(&self) -> Height {
        self.committed.block.header.height
    }
}

impl Reader {
    /// Returns the height of the last block that survives a power loss. This call does no I/O.
    ///
    /// It is below the tip between [`Ledger::settle`](crate::Ledger::settle) and the next sync of the journal.
    #[must_use]
    pub fn durable_height(&self) -> Height {
        self.shared.durable_height()
    }

    /// Returns whether no block has been committed for a quarter of a second, so that background work would delay nothing.
    #[must_use]
    pub fn is_idle(&self) -> bool {
        self.shared.is_idle()
    }

    /// Reads a committed block with its state changes from the journal.
    ///
    /// Returns `None` above [`Self::durable_height`], so a power loss never takes back a block that was returned. Ask
    /// for the same height again later. Register with [`Self::consumers`] to keep unread blocks from being pruned.
    ///
    /// # Errors
    /// Returns [`StreamError::Pruned`] if the block was pruned or skipped by state sync,
    /// [`StreamError::Genesis`] for height 0, and [`StreamError::Ledger`] if the journal or the store cannot
    /// be read.
    pub fn block_with_changes(&self, height: Height) -> Result<Option<BlockWithChanges>, StreamError> {
        if height == Height::ZERO {
            return Err(StreamError::Genesis);
        }
        let mut block = None;
        if height <= self.durable_height() {
            block = self.shared.read_block(height, |place| self.read_with_changes(height, place))?;
        }
        // This check comes last, because the block may be pruned while it is read.
        let first = self.first_block();
        if block.is_none() && height < first {
            return Err(StreamError::Pruned { height, first });
        }
        Ok(block)
    }

    fn read_with_changes(&self, height: Height, place: BlockPlace) -> Result<BlockWithChanges, LedgerError> {
        let journal = &self.shared.journal;
        let record = read_long_commit(journal, place.commit)?;
        let more_changes: Vec<Changes> = record.others(journal).collect::<Result<_, _>>()?;
        // A record of changes names no block, and the stream checks no state root. Only its sequence number shows that a
        // misplaced write has put another one here. Few commits are large enough to have such records.
        let mut segments = record.others.chunk_by(|one, other| one.segment == other.segment);
        if let Some(damage) = segments.find_map(|positions| segment_damage(journal, positions[0])) {
            return Err(damage);
        }
        let CommitRecord { block: hash, result, certificate, path, receipts, mut changes, .. } =
            record.commit;
        if !more_changes.is_empty() {
            changes = changes.into_iter().chain(more_changes.into_iter().flatten()).collect();
        }
        let committed = match self.recent_block(height) {
            Some(cached) => cached,
            None => {
                let block = read_body(journal, place.body)?;
                Arc::new(CommittedBlock { block, result, certificate, path, receipts })
            }
        };
        if hash != place.hash || committed.block.hash() != place.hash {
            return Err(another_block(height, place.hash));
        }
        Ok(BlockWithChanges { committed, changes })
    }
}
