//! Finds the cells of an `.xlsx` sheet that a merged cell covers. They can have content that nobody sees. The `start` and `end` of
//! a range are pairs of a row and a column.

use calamine::Dimensions;
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// The merged ranges of a sheet, for a reader that moves down its rows.
pub(super) struct Merges {
    /// The ranges that start below the current row. The next one is last.
    below: Vec<Dimensions>,
    /// The ranges that have started, by their first column.
    started: BTreeMap<u32, Dimensions>,
}

impl Merges {
    pub(super) fn new(mut ranges: Vec<Dimensions>) -> Self {
        ranges.sort_by_key(|range| Reverse(range.start));
        Self { below: ranges, started: BTreeMap::new() }
    }

    /// Checks whether a cell is in a range, and is not its first. Rows and columns count from 0.
    pub(super) fn covers(&mut self, row: u32, column: u32) -> bool {
        while let Some(range) = self.below.pop_if(|range| range.start.0 <= row) {
            self.started.insert(range.start.1, range);
        }
        while let Some((&first_column, range)) = self.started.range(..=column).next_back() {
            if range.end.0 >= row {
                return column <= range.end.1 && (row, column) != range.start;
            }
            self.started.remove(&first_column);
        }
        false
    }
}
