//! Remembers the hashes of blocks that are proven to lead to the last block of their epoch.
//!
//! Without them, a client that reads an ended epoch block by block would download the rest of the epoch for each block.

use quorate_types::{BlockHash, CertifiedHeader, Header, Height, ResultHash};
use std::collections::BTreeMap;

/// The maximum number of remembered blocks, which take about 2 MB.
const ANCESTORS_MAX: usize = 16_384;

/// The hashes that identify a block and the result of its execution.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Ancestor {
    pub(crate) height: Height,
    pub(crate) block: BlockHash,
    pub(crate) result: ResultHash,
}

impl Ancestor {
    pub(crate) fn of(block: &CertifiedHeader) -> Self {
        Self { height: block.header.height, block: block.header.hash(), result: block.result.hash() }
    }

    pub(crate) fn parent_of(header: &Header) -> Self {
        Self { height: header.height.previous(), block: header.parent, result: header.parent_result }
    }
}

/// The blocks of ended epochs that are known to belong to the chain.
#[derive(Default)]
pub(crate) struct Ancestors(BTreeMap<Height, Ancestor>);

impl Ancestors {
    /// Returns the lowest known block at or above `height`. `end` is the last block of that height's epoch.
    pub(crate) fn nearest(&self, height: Height, end: Ancestor) -> Ancestor {
        let nearest = self.0.range(height..).next().map(|(_, ancestor)| *ancestor);
        nearest.filter(|nearest| nearest.height < end.height).unwrap_or(end)
    }

    /// Adds a block. When the map is full, every second block is dropped, so that each part of the chain keeps some.
    pub(crate) fn insert(&mut self, ancestor: Ancestor) {
        if self.0.len() == ANCESTORS_MAX {
            let mut is_kept = false;
            self.0.retain(|_, _| {
                is_kept = !is_kept;
                is_kept
            });
        }
        self.0.insert(ancestor.height, ancestor);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(height: u64) -> Ancestor {
        Ancestor { height: Height(height), block: BlockHash([0; 32]), result: ResultHash([0; 32]) }
    }

    #[test]
    fn a_full_map_is_thinned_out_and_still_covers_every_height() {
        let end = 3 * ANCESTORS_MAX as u64;
        let mut ancestors = Ancestors::default();
        for height in (1..end).rev() {
            ancestors.insert(at(height));
            assert!(ancestors.0.len() <= ANCESTORS_MAX);
        }
        for height in 1..=end {
            let nearest = ancestors.nearest(Height(height), at(end)).height.0;
            assert!((height..height + 32).contains(&nearest), "{nearest} for {height}");
        }
    }

    #[test]
    fn a_block_of_a_later_epoch_is_no_starting_point() {
        let mut ancestors = Ancestors::default();
        ancestors.insert(at(20));
        assert_eq!(ancestors.nearest(Height(5), at(10)), at(10));
        assert_eq!(ancestors.nearest(Height(15), at(30)), at(20));
    }
}
