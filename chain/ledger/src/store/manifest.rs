//! Which runs there are (`index_runs/`): what a store notes of them with each checkpoint.

use crate::error::StoreError;
use crate::options::IndexLevel;
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::ids::Height;
use std::fmt;

/// An index whose entries are set once.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, BorshSerialize, BorshDeserialize)]
pub enum Index {
    /// Block hash → height.
    Hashes,
    /// Transaction id → height and index in the block.
    Transactions,
    /// Account, height, index in the block (big endian): an account's transactions.
    History,
}

impl Index {
    pub(crate) const ALL: [Self; 3] = [Self::Hashes, Self::Transactions, Self::History];

    /// As statistics and errors call it.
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

    /// The first byte of its runs' names.
    const fn tag(self) -> u8 {
        match self {
            Self::Hashes => 0,
            Self::Transactions => 1,
            Self::History => 2,
        }
    }

    /// Whether it is kept at a level.
    pub(crate) const fn is_kept(self, level: IndexLevel) -> bool {
        matches!(
            (self, level),
            (Self::Hashes, _)
                | (Self::Transactions, IndexLevel::Tx | IndexLevel::Full)
                | (Self::History, IndexLevel::Full)
        )
    }
}

/// What the blocks of some consecutive heights have entered into an index.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, BorshSerialize, BorshDeserialize)]
pub struct Run {
    /// The index.
    pub index: Index,
    /// The first height.
    pub first: Height,
    /// The last one.
    pub last: Height,
    /// How often its entries were merged.
    pub level: u8,
    /// How many there are.
    pub entries: u64,
}

/// The level of the run that stands for the heights that are pruned. It has no entries, and is never merged.
const PRUNED: u8 = u8::MAX;
/// Size of a run's name.
const NAME_BYTES: usize = 17;

impl Run {
    /// Returns the index and the heights as bytes, which the checksums of the run's pages cover.
    pub(crate) fn name(&self) -> [u8; NAME_BYTES] {
        let mut name = [self.index.tag(); NAME_BYTES];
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

/// The runs of all indexes, each index's ascending by heights and without a gap from height 1 on. Noted with each
/// checkpoint.
#[derive(Clone, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Manifest(Vec<Run>);

impl Manifest {
    /// The runs of an index, oldest first.
    pub fn of(&self, index: Index) -> impl DoubleEndedIterator<Item = &Run> {
        self.0.iter().filter(move |run| run.index == index)
    }

    /// All runs.
    #[must_use]
    pub fn runs(&self) -> &[Run] {
        &self.0
    }

    /// The last height whose block is in an index.
    pub(crate) fn last(&self, index: Index) -> Height {
        self.of(index).next_back().map_or(Height::ZERO, |run| run.last)
    }

    /// Returns the runs of an index without the one that stands for the pruned heights, oldest first.
    pub(crate) fn retained(&self, index: Index) -> impl Iterator<Item = &Run> {
        self.of(index).filter(|run| run.level != PRUNED)
    }

    /// Returns the runs that have entries, and therefore a file.
    pub(crate) fn stored(&self) -> impl Iterator<Item = &Run> {
        self.0.iter().filter(|run| run.entries > 0)
    }

    pub(crate) fn has(&self, run: &Run) -> bool {
        self.0.contains(run)
    }

    /// Adds the run of the next heights.
    pub(crate) fn add(&mut self, run: Run) {
        self.0.push(run);
        self.0.sort_unstable();
    }

    pub(crate) fn remove(&mut self, runs: &[Run]) {
        self.0.retain(|run| !runs.contains(run));
    }

    /// Takes out everything that is not kept at a level.
    pub(crate) fn lower(&mut self, level: IndexLevel) -> Vec<Run> {
        self.0.extract_if(.., |run| !run.index.is_kept(level)).collect()
    }

    /// Puts one run without entries in the place of an index's runs up to a height; gives those.
    pub(crate) fn prune(&mut self, index: Index, last: Height) -> Vec<Run> {
        let gone: Vec<_> = self.0.extract_if(.., |run| run.index == index && run.last <= last).collect();
        if last > Height::ZERO {
            self.add(Run { index, first: Height(1), last, level: PRUNED, entries: 0 });
        }
        gone.into_iter().filter(|run| run.level != PRUNED).collect()
    }

    /// Whether it holds the indexes of a level up to a height, no more and no less.
    ///
    /// # Errors
    /// What is missing, or too much.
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
