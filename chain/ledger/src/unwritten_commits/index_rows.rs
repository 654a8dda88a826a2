//! The entries that a batch of commits adds to the index files. Each block's entries are sorted separately
//! while they are in the CPU cache, and the blocks are merged only when they are written.

use crate::state_and_index_updates::{RunKey, RunValue};
use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::collections::binary_heap::PeekMut;

pub(super) type Row = (RunKey, RunValue);

/// The sorted index rows of consecutive blocks, one list per block. No key occurs twice.
#[derive(Default)]
pub(super) struct IndexRows(Vec<Box<[Row]>>);

/// The number of index rows of each block that have already been written to index files.
#[derive(Clone, Debug, Default)]
pub(crate) struct WrittenRows(Vec<usize>);

impl IndexRows {
    pub(super) const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Adds the index rows of the next block, which must be in ascending order of key.
    pub(super) fn add(&mut self, rows: Vec<Row>) {
        debug_assert!(rows.is_sorted_by(|one, next| one.0 <= next.0));
        if !rows.is_empty() {
            self.0.push(rows.into());
        }
    }

    pub(super) fn get(&self, key: &RunKey) -> Option<&RunValue> {
        self.0.iter().rev().find_map(|rows| {
            let at = rows.binary_search_by(|row| row.0.cmp(key)).ok()?;
            Some(&rows[at].1)
        })
    }

    /// Iterates over the keys from `first` to `last`, both included, newest block first and descending within
    /// each block.
    pub(super) fn latest(&self, first: RunKey, last: RunKey) -> impl Iterator<Item = &RunKey> {
        self.0.iter().rev().flat_map(move |rows| {
            let rows = &rows[rows.partition_point(|row| row.0 < first)..];
            rows[..rows.partition_point(|row| row.0 <= last)].iter().rev().map(|row| &row.0)
        })
    }

    /// Merges the index rows that are not written yet in ascending order, and counts each returned row in
    /// `taken`.
    pub(super) fn unwritten<'a>(
        &'a self,
        WrittenRows(taken): &'a mut WrittenRows,
    ) -> impl Iterator<Item = &'a Row> {
        taken.resize(self.0.len(), 0);
        let head = |block: usize, at: usize| Some(Reverse((self.0[block].get(at)?, block)));
        let mut heads: BinaryHeap<_> =
            (0..).zip(&*taken).filter_map(|(block, at)| head(block, *at)).collect();
        std::iter::from_fn(move || {
            let mut lowest = heads.peek_mut()?;
            let Reverse((row, block)) = *lowest;
            taken[block] += 1;
            match head(block, taken[block]) {
                Some(next) => *lowest = next,
                None => drop(PeekMut::pop(lowest)),
            }
            Some(row)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::Index;
    use std::collections::BTreeMap;

    /// Builds blocks of 0 to 11 index rows, and one map with the same rows. An account's keys share its id as
    /// a prefix, and ascend by height.
    fn both() -> (IndexRows, BTreeMap<RunKey, RunValue>) {
        let mut entered = IndexRows::default();
        let mut all = BTreeMap::new();
        for height in 0..30u8 {
            let row = |at: u8| {
                let key = match at % 2 {
                    0 => RunKey::new(Index::Transactions, blake3::hash(&[height, at]).as_bytes()),
                    _ => of_account(at % 3, [height, at]),
                };
                (key, RunValue::from_iter([height, at]))
            };
            let mut rows: Vec<_> = (0..height * 7 % 12).map(row).collect();
            rows.sort();
            all.extend(rows.clone());
            entered.add(rows);
        }
        (entered, all)
    }

    fn of_account(account: u8, place: [u8; 2]) -> RunKey {
        RunKey::new(Index::History, &[&[account; 32][..], &place].concat())
    }

    #[test]
    fn it_is_read_like_one_map() {
        let (entered, all) = both();
        assert!(all.iter().all(|(key, value)| entered.get(key) == Some(value)));
        assert_eq!(entered.get(&of_account(1, [0, 0])), None);
        let keys: Vec<_> = all.keys().filter(|key| key.index == Index::History && key.key[0] == 1).collect();
        for (first, last) in [(0, keys.len() - 1), (3, 9), (4, 4)] {
            let found = entered.latest(keys[first].clone(), keys[last].clone());
            assert!(found.eq(keys[first..=last].iter().rev().copied()), "{first} to {last}");
        }
    }

    #[test]
    fn slices_of_any_length_give_every_row_once_and_in_order() {
        let (entered, all) = both();
        let mut expected: Vec<Row> = all.into_iter().collect();
        expected.sort_by_key(|(row, _)| (row.index, row.key.to_vec()));
        for slice in [1, 7, expected.len(), usize::MAX] {
            let mut taken = WrittenRows::default();
            let mut written = Vec::new();
            for _ in 0..=expected.len() / slice + 1 {
                written.extend(entered.unwritten(&mut taken).take(slice).cloned());
            }
            assert_eq!(written, expected, "{slice}");
        }
    }
}
