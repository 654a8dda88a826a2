//! What the blocks of a batch have entered into the indexes whose entries are set once. Each block's entries are sorted by
//! themselves while the processor has them at hand; the blocks are merged only as they are written.

use crate::state_and_index_updates::{RunKey, RunValue};
use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::collections::binary_heap::PeekMut;

pub(super) type Row = (RunKey, RunValue);

/// Of consecutive heights. No key is there twice.
#[derive(Default)]
pub(super) struct Entered(Vec<Box<[Row]>>);

/// How many rows of each block have been taken.
#[derive(Clone, Debug, Default)]
pub(crate) struct Taken(Vec<usize>);

impl Entered {
    pub(super) const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Adds the rows of the next block, which must be in ascending order of key.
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

    /// The keys from `first` to `last`, both included: the last block's first, and those of a block descending.
    pub(super) fn latest(&self, first: RunKey, last: RunKey) -> impl Iterator<Item = &RunKey> {
        self.0.iter().rev().flat_map(move |rows| {
            let rows = &rows[rows.partition_point(|row| row.0 < first)..];
            rows[..rows.partition_point(|row| row.0 <= last)].iter().rev().map(|row| &row.0)
        })
    }

    /// The rows that have not been taken yet, ascending; each counts as taken once it is given.
    pub(super) fn rest<'a>(&'a self, Taken(taken): &'a mut Taken) -> impl Iterator<Item = &'a Row> {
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

    /// Blocks of 0 to 11 rows, and the same as one map. Keys of an account differ only behind its name, and ascend by heights.
    fn both() -> (Entered, BTreeMap<RunKey, RunValue>) {
        let (mut entered, mut all) = (Entered::default(), BTreeMap::new());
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
            let (mut taken, mut written) = (Taken::default(), Vec::new());
            for _ in 0..=expected.len() / slice + 1 {
                written.extend(entered.rest(&mut taken).take(slice).cloned());
            }
            assert_eq!(written, expected, "{slice}");
        }
    }
}
