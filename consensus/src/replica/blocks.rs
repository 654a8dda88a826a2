//! The table of uncommitted blocks, which tracks whether each is stored, validated and executed. Rules such as R43 are
//! in `docs/internals/protocol.md`.

use crate::message::SealedBlock;
use crate::time::Time;
use quorate_types::parameters::WINDOW_MAX;
use quorate_types::{BlockHash, Height, ResultHash};
use std::collections::{BTreeMap, BTreeSet};

/// Maximum number of blocks in memory above the highest committed one. A block is accepted only for a height
/// that may be in flight, as a view's starting block (anchor), or because it was requested.
pub(super) const BLOCKS_MAX: usize = 1024;
/// Maximum number of blocks from failed views that stay in memory. Older ones remain on disk (R43), and are
/// fetched again if a new view's starting block or a certificate needs them.
pub(super) const ABANDONED_MAX: usize = 128;
const _: () =
    assert!(ABANDONED_MAX + 4 * WINDOW_MAX as usize <= BLOCKS_MAX, "failed views leave room for new blocks");

/// The state of a request to the driver (the code that performs the replica's I/O): not made yet, waiting for
/// the response, or answered.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum RequestState<T> {
    NotSent,
    Waiting,
    Answer(T),
}

/// The outcome of executing a block.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Execution {
    pub(super) result: ResultHash,
    /// Whether the block changed the validator set, which ends the epoch (R45).
    pub(super) ends_epoch: bool,
}

/// An uncommitted block, with the progress of the driver's work on it.
#[derive(Clone, Debug)]
pub(super) struct Entry {
    pub(super) block: SealedBlock,
    pub(super) stored: RequestState<()>,
    pub(super) valid: RequestState<bool>,
    pub(super) executed: RequestState<Execution>,
    /// Whether this replica has prepared the block in any view. If so, the block stays on disk
    /// until a commit at or above its height (R43).
    pub(super) prepared: bool,
    /// The block's position in the order of insertion, which determines the order of eviction.
    sequence: u64,
}

/// The uncommitted blocks in memory, by hash. The *tip* is the highest committed block.
#[derive(Clone, Debug, Default)]
pub(super) struct Blocks {
    entries: BTreeMap<BlockHash, Entry>,
    /// The blocks that have been requested by hash, each with the time of the last request.
    fetching: BTreeMap<BlockHash, Time>,
    insertions: u64,
    /// An injected bug: the blocks of failed views stay in memory until the table of uncommitted blocks is
    /// full.
    #[cfg(debug_assertions)]
    pub(super) never_evicts: bool,
}

impl Blocks {
    pub(super) fn get(&self, hash: BlockHash) -> Option<&Entry> {
        self.entries.get(&hash)
    }

    pub(super) fn get_mut(&mut self, hash: BlockHash) -> Option<&mut Entry> {
        self.entries.get_mut(&hash)
    }

    /// Adds a block to the table of uncommitted blocks. Returns `false` if the table is full.
    pub(super) fn insert(&mut self, block: &SealedBlock) -> bool {
        if self.entries.len() >= BLOCKS_MAX && !self.entries.contains_key(&block.hash()) {
            return false;
        }
        self.fetching.remove(&block.hash());
        self.insertions += 1;
        self.entries.entry(block.hash()).or_insert_with(|| Entry {
            block: block.clone(),
            stored: RequestState::NotSent,
            valid: RequestState::NotSent,
            executed: RequestState::NotSent,
            prepared: false,
            sequence: self.insertions,
        });
        true
    }

    pub(super) fn stored(&mut self, hash: BlockHash) {
        if let Some(entry) = self.entries.get_mut(&hash) {
            entry.stored = RequestState::Answer(());
        }
    }

    pub(super) fn executed(&mut self, hash: BlockHash, execution: Execution) {
        // Ignore the response to a withdrawn request, because that execution was discarded (R23).
        if let Some(entry) = self.entries.get_mut(&hash).filter(|e| e.executed == RequestState::Waiting) {
            entry.executed = RequestState::Answer(execution);
        }
    }

    pub(super) fn execution(&self, hash: BlockHash) -> Option<Execution> {
        match self.entries.get(&hash)?.executed {
            RequestState::Answer(execution) => Some(execution),
            _ => None,
        }
    }

    /// Returns whether an uncommitted block and all its ancestors down to the committed tip are durable.
    pub(super) fn is_stored(&self, tip: (Height, BlockHash), mut hash: BlockHash) -> bool {
        while let Some(entry) = self.entries.get(&hash).filter(|e| e.stored == RequestState::Answer(())) {
            hash = entry.block.header().parent;
            if entry.block.height() <= tip.0.next() {
                return hash == tip.1;
            }
        }
        false
    }

    /// Returns the blocks from the child of the committed tip up to `hash`, in ascending order of height.
    ///
    /// # Errors
    /// Returns the highest missing block, or the block at which the path ends if that is not the tip.
    pub(super) fn path_from(
        &self,
        tip: (Height, BlockHash),
        hash: BlockHash,
    ) -> Result<Vec<SealedBlock>, BrokenChain> {
        let mut path = Vec::new();
        let mut next = hash;
        loop {
            let entry = self.entries.get(&next).ok_or(BrokenChain::Missing(next))?;
            let height = entry.block.height();
            let parent = entry.block.header().parent;
            path.push(entry.block.clone());
            if height <= tip.0.next() {
                if height == tip.0.next() && parent == tip.1 {
                    path.reverse();
                    return Ok(path);
                }
                return Err(BrokenChain::Fork { height: height.previous(), other: parent });
            }
            next = parent;
        }
    }

    /// Returns whether a missing block should be requested now, and if so records the request. Each
    /// block is requested at most once every `again_ms`.
    pub(super) fn fetch(&mut self, hash: BlockHash, now: Time, again_ms: u64) -> bool {
        let due = match self.fetching.get(&hash) {
            Some(asked) => *asked + again_ms <= now,
            None => self.fetching.len() < BLOCKS_MAX,
        };
        if due {
            self.fetching.insert(hash, now);
        }
        due
    }

    pub(super) fn is_fetching(&self, hash: BlockHash) -> bool {
        self.fetching.contains_key(&hash)
    }

    /// Removes all blocks at or below the committed height `tip` (R43).
    pub(super) fn forget(&mut self, tip: Height) {
        self.entries.retain(|_, entry| entry.block.height() > tip);
    }

    /// Drops the blocks outside `keep` and cancels all block requests (R23). Prepared blocks lose
    /// only their execution results (R43). Returns the blocks whose results the driver must
    /// discard.
    pub(super) fn drop_others(&mut self, keep: &BTreeSet<BlockHash>) -> Vec<BlockHash> {
        self.fetching.clear();
        let mut discarded = Vec::new();
        self.entries.retain(|hash, entry| {
            if keep.contains(hash) {
                return true;
            }
            if entry.executed != RequestState::NotSent {
                discarded.push(*hash);
                entry.executed = RequestState::NotSent;
            }
            entry.prepared
        });
        self.evict_abandoned(keep);
        discarded
    }

    /// Removes the oldest uncommitted blocks outside `keep` from memory, so that no number of failed views
    /// fills the table.
    fn evict_abandoned(&mut self, keep: &BTreeSet<BlockHash>) {
        #[cfg(debug_assertions)]
        if self.never_evicts {
            return;
        }
        let abandoned = self.entries.iter().filter(|(hash, _)| !keep.contains(hash));
        let mut abandoned: Vec<_> = abandoned.map(|(hash, entry)| (entry.sequence, *hash)).collect();
        abandoned.sort_unstable();
        for (_, hash) in abandoned.iter().rev().skip(ABANDONED_MAX) {
            self.entries.remove(hash);
        }
    }

    /// Checks whether so many blocks from failed views are uncommitted that the chain is evidently in a long
    /// outage.
    pub(super) fn is_crowded(&self) -> bool {
        self.entries.len() >= ABANDONED_MAX
    }
}

/// The reason why there is no chain of blocks from the committed tip up to a given block.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum BrokenChain {
    /// The block with this hash is on the path, but is not in memory.
    Missing(BlockHash),
    /// The block's ancestors lead to a block other than the committed tip.
    Fork {
        /// The height of the conflicting ancestor.
        height: Height,
        /// The hash of the conflicting ancestor.
        other: BlockHash,
    },
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn r20_a_body_is_asked_for_again_after_a_while_however_often_it_is_wanted() {
        let mut blocks = Blocks::default();
        let hash = BlockHash([1; 32]);
        let asked = (0..5).map(|step| blocks.fetch(hash, Time(50 * step), 100));
        assert_eq!(asked.collect::<Vec<_>>(), [true, false, true, false, true]);
    }
}
