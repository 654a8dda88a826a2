//! Remembers the size of each recent block's state changes. The snapshot schedule depends on these sizes, and
//! would otherwise have to read every commit again.

use crate::journal_records::length;
use quorate_types::ids::Height;
use quorate_types::state::Changes;
use std::collections::VecDeque;

/// Number of blocks for which the size of the state changes is remembered. It covers minutes of a busy chain,
/// because the scheduler of state snapshots reads none of them while a snapshot is created.
const HEIGHTS_MAX: usize = 16_384;

/// Returns the encoded size of state changes in bytes. It does not depend on how they are split into journal
/// records.
pub(crate) fn changed_bytes(changes: &Changes) -> u64 {
    length(changes) - size_of::<u32>() as u64
}

/// The size in bytes of the state changes of consecutive blocks, ending with the tip.
#[derive(Debug, Default)]
pub(crate) struct ChangedBytes(VecDeque<(Height, u64)>);

impl ChangedBytes {
    pub(super) fn push(&mut self, height: Height, bytes: u64) {
        if self.0.len() == HEIGHTS_MAX {
            self.0.pop_front();
        }
        self.0.push_back((height, bytes));
    }

    /// Returns the size of a block's changes, or `None` if the block is too old or was committed before the
    /// ledger was opened.
    pub(crate) fn at(&self, height: Height) -> Option<u64> {
        let at = self.0.binary_search_by_key(&height, |(height, _)| *height).ok()?;
        Some(self.0[at].1)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn so_many_heights_are_known() {
        let mut changed = ChangedBytes::default();
        let last = HEIGHTS_MAX as u64 + 5;
        (5..=last).for_each(|height| changed.push(Height(height), 2 * height));
        let known = [4, 5, 6, last, last + 1].map(|height| changed.at(Height(height)));
        assert_eq!(known, [None, None, Some(12), Some(2 * last), None]);
    }
}
