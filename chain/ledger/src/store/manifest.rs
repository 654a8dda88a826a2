//! The manifest, which lists the index runs (files of sorted index entries, see `index_runs/`). A store saves
//! it with each checkpoint.

use crate::error::StoreError;
use crate::options::IndexLevel;
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::ids::Height;
use std::fmt;

/// An index whose entries never change once written, and which is stored as sorted, immutable files (runs).
/// The position of each variant is stored on disk, so their order must not change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, BorshSerialize, BorshDeserialize)]
pub enum Index {
    /// Block hash → height.
    Hashes,
    /// Transaction id → height and index in the block.
    Transactions,
    /// Lists each account's transactions. A key is an account, a height and an index in the block
    /// (big-endian).
    History,
}

impl Index {
    pub(crate) const ALL: [Self; 3] = [Self::Hashes, Self::Transactions, Self::History];

    /// Returns the index's name in statistics and error messages.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Hashes => "hashes",
            Self::Transactions => "transactions",
            Self::History => "history",
        }
    }

    /// Returns the size of each key and of each value, in bytes.
    pub(crate) const fn widths(self) -> (usize, usize) {
        match self {
            Self::Hashes => (32, 8),
            Self::Transactions => (32, 12),
            Self::History => (44, 0),
        }
    }

    /// Returns whether a node with this index level (its choice of transaction indexes) keeps the index.
    pub(crate) const fn is_kept(self, level: IndexLevel) -> bool {
        matches!(
            (self, level),
            (Self::Hashes, _)
                | (Self::Transactions, IndexLevel::Tx | IndexLevel::Full)
                | (Self::History, IndexLevel::Full)
        )
    }
}

/// A run, which holds the sorted entries that a range of consecutive blocks added to one index.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, BorshSerialize, BorshDeserialize)]
pub struct Run {
    /// The index that this run (a file of sorted index entries) belongs to.
    pub index: Index,
    /// The first block height whose index entries this run holds.
    pub first: Height,
    /// The last block height whose index entries this run holds.
    pub last: Height,
    /// The merge level, which is the number of times that the entries have been merged.
    pub level: u8,
    /// Number of index entries in this run (a sorted index file).
    pub entries: u64,
}

/// The merge level of the placeholder index run that stands for the pruned heights. That run has no entries
/// and is never merged.
const PRUNED: u8 = u8::MAX;
/// Size in bytes of the name of an index run (a sorted index file), which encodes its index and its range of
/// heights.
const NAME_BYTES: usize = 17;

impl Run {
    /// Returns this run's index and range of block heights as bytes, which the checksums of the pages in its
    /// file cover.
    pub(crate) fn name(&self) -> [u8; NAME_BYTES] {
        let mut name = [self.index as u8; NAME_BYTES];
        name[1..9].copy_from_slice(&self.first.0.to_be_bytes());
        name[9..].copy_from_slice(&self.last.0.to_be_bytes());
        name
    }

    /// Returns the size of the keys and values without compression.
    pub(crate) const fn live_bytes(&self) -> u64 {
        let (key, value) = self.index.widths();
        self.entries.saturating_mul((key + value) as u64)
    }
}

impl fmt::Display for Run {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "the {} index for heights {} to {}", self.index.name(), self.first, self.last)
    }
}

/// The list of all index runs (files of sorted index entries), which is saved with each checkpoint. The runs
/// of an index cover all heights from 1, in order and without gaps.
#[derive(Clone, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Manifest(Vec<Run>);

impl Manifest {
    /// Returns the runs (files of sorted entries) of an index, oldest first.
    pub fn of(&self, index: Index) -> impl DoubleEndedIterator<Item = &Run> {
        self.0.iter().filter(move |run| run.index == index)
    }

    /// Returns the runs (files of sorted entries) of all indexes.
    #[must_use]
    pub fn runs(&self) -> &[Run] {
        &self.0
    }

    /// Returns the last height that an index covers, or 0 if it has no runs (sorted files).
    pub(crate) fn last(&self, index: Index) -> Height {
        self.of(index).next_back().map_or(Height::ZERO, |run| run.last)
    }

    /// Returns the runs (sorted files) of an index without the placeholder that stands for the pruned
    /// heights, oldest first.
    pub(crate) fn retained(&self, index: Index) -> impl Iterator<Item = &Run> {
        self.of(index).filter(|run| run.level != PRUNED)
    }

    /// Returns the index runs that have entries, and therefore a file.
    pub(crate) fn stored(&self) -> impl Iterator<Item = &Run> {
        self.0.iter().filter(|run| run.entries > 0)
    }

    pub(crate) fn has(&self, run: &Run) -> bool {
        self.0.contains(run)
    }

    /// Adds the run (sorted file) that holds an index's entries for the next blocks.
    pub(crate) fn add(&mut self, run: Run) {
        self.0.push(run);
        self.0.sort_unstable();
    }

    pub(crate) fn remove(&mut self, runs: &[Run]) {
        self.0.retain(|run| !runs.contains(run));
    }

    /// Removes and returns the runs (sorted files) of the indexes that `level` does not keep.
    pub(crate) fn lower(&mut self, level: IndexLevel) -> Vec<Run> {
        self.0.extract_if(.., |run| !run.index.is_kept(level)).collect()
    }

    /// Replaces an index's runs (sorted files) up to the height `last` with one empty placeholder run, and
    /// returns the replaced runs.
    pub(crate) fn prune(&mut self, index: Index, last: Height) -> Vec<Run> {
        let gone: Vec<_> = self.0.extract_if(.., |run| run.index == index && run.last <= last).collect();
        if last > Height::ZERO {
            self.add(Run { index, first: Height(1), last, level: PRUNED, entries: 0 });
        }
        gone.into_iter().filter(|run| run.level != PRUNED).collect()
    }

    /// Checks that the listed index files cover exactly the indexes of `level` and exactly the heights up to
    /// `height`.
    ///
    /// # Errors
    /// Names the first index that covers too little or too much.
    pub(crate) fn check(&self, level: IndexLevel, height: Height) -> Result<(), StoreError> {
        for index in Index::ALL {
            let mut last = Some(Height::ZERO);
            for run in self.of(index) {
                let follows = last.is_some_and(|last| last.next() == run.first) && run.first <= run.last;
                last = follows.then_some(run.last);
            }
            let expected = if index.is_kept(level) { height } else { Height::ZERO };
            if last != Some(expected) {
                let what = format!(
                    "the {} index does not cover exactly the blocks up to height {height}",
                    index.name()
                );
                return Err(StoreError::Failed(what));
            }
        }
        Ok(())
    }
}
