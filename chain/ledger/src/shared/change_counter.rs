//! How much each of the last blocks has changed. Bases are due by that, and else every commit would be read again to count it.

use crate::journal_records::length;
use quorate_types::ids::Height;
use quorate_types::state::Changes;
use std::collections::VecDeque;

/// Heights that it is known of: minutes of a busy chain, for the time in which a base is made and nothing is counted.
const HEIGHTS_MAX: usize = 16_384;

/// Bytes of changes: the same however many records they are in.
pub(crate) fn changed_bytes(changes: &Changes) -> u64 {
    length(changes) - size_of::<u32>() as u64
}

/// Of consecutive heights, the tip's last.
#[derive(Debug, Default)]
pub(crate) struct ChangedBytes(VecDeque<(Height, u64)>);

impl ChangedBytes {
    pub(super) fn push(&mut self, height: Height, bytes: u64) {
        if self.0.len() == HEIGHTS_MAX {
            self.0.pop_front();
        }
        self.0.push_back((height, bytes));
    }

    /// `None` of a block from before the ledger was opened, or of long ago.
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
        let (mut changed, last) = (ChangedBytes::default(), HEIGHTS_MAX as u64 + 5);
        (5..=last).for_each(|height| changed.push(Height(height), 2 * height));
        let known = [4, 5, 6, last, last + 1].map(|height| changed.at(Height(height)));
        assert_eq!(known, [None, None, Some(12), Some(2 * last), None]);
    }
}
