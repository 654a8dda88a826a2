//! Splits sorted state entries into a snapshot's ranges (chunks). Each range is the largest Merkle subtree
//! that fits the size limit, or a single leaf.

use crate::error::{LedgerError, damaged};
use crate::snapshot::{File, HEAD_BYTES, Item, RANGE_BYTES_MAX, Row, subtree_digest};
use quorate_types::Height;
use quorate_types::state::tree::{KeyHash, LEAF_KEYS_MAX, Prefix};
use std::collections::VecDeque;

pub(super) struct RangeSplitter {
    file: File,
    rows: Vec<Row>,
    /// A stack of the Merkle subtrees that are not written to the snapshot yet, with the next one on top.
    open: Vec<Prefix>,
    /// The buffered entries, each with the file offset at which it will end. They exceed one range (snapshot
    /// chunk) by at most one entry.
    held: VecDeque<(Item, u64)>,
    last: Option<KeyHash>,
    written: u64,
    bytes_max: u64,
}

impl RangeSplitter {
    pub(super) fn new(file: File, bytes_max: usize) -> Self {
        Self {
            file,
            rows: Vec::new(),
            open: vec![Prefix::ROOT],
            held: VecDeque::new(),
            last: None,
            written: HEAD_BYTES,
            bytes_max: bytes_max.min(RANGE_BYTES_MAX) as u64,
        }
    }

    /// Adds the next state entry, and returns whether that caused a range (snapshot chunk) to be written.
    pub(super) fn push(&mut self, item: Item) -> Result<bool, LedgerError> {
        if self.last.replace(item.pair.0) >= Some(item.pair.0) {
            return Err(damaged(
                Height::ZERO,
                "the temporary file for a new state snapshot returned its entries out of order",
            ));
        }
        let end = self.held.back().map_or(self.written, |(_, end)| *end) + item.bytes.len() as u64;
        self.held.push_back((item, end));
        let before = self.written;
        while self.is_too_much(self.held.len()) {
            self.cut()?;
        }
        Ok(self.written > before)
    }

    fn is_too_much(&self, entries: usize) -> bool {
        entries > LEAF_KEYS_MAX && self.held[entries - 1].1 - self.written > self.bytes_max
    }

    /// Writes the next Merkle subtree as a range (snapshot chunk), or splits it into its children if it is
    /// too large. The buffer must hold either the whole subtree or more than one range.
    fn cut(&mut self) -> Result<(), LedgerError> {
        let prefix = self
            .open
            .pop()
            .ok_or_else(|| damaged(Height::ZERO, "an entry of the new state snapshot belongs to no range"))?;
        let below = self.held.partition_point(|(item, _)| prefix.contains(&item.pair.0));
        if self.is_too_much(below) {
            self.open.extend((0..16).rev().filter_map(|nibble| prefix.child(nibble)));
        } else if below > 0 {
            let (pairs, entries): (Vec<_>, Vec<_>) =
                self.held.drain(..below).map(|(item, _)| (item.pair, item.bytes)).unzip();
            let offset = self.written;
            let bytes = entries.concat();
            self.file.write(offset, &bytes)?;
            self.rows.push(Row {
                prefix,
                offset,
                length: bytes.len() as u32,
                digest: subtree_digest(&prefix, &pairs),
            });
            self.written += bytes.len() as u64;
        }
        Ok(())
    }

    /// Writes the remaining ranges (chunks) of the snapshot, and returns the file with one table row per
    /// range.
    pub(super) fn finish(mut self) -> Result<(File, Vec<Row>), LedgerError> {
        while !self.held.is_empty() {
            self.cut()?;
        }
        Ok((self.file, self.rows))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::snapshot::{Kind, SnapshotId, check_table, table_digest};
    use crate::tests::snapshot_catalog;
    use proptest::prelude::*;
    use quorate_types::state::tree::Tree;
    use quorate_types::{Epoch, StateRoot};
    use std::collections::BTreeMap;

    /// Splits entries with the given keys and lengths into snapshot ranges (chunks), and asserts that the
    /// table of ranges hashes to their Merkle root.
    fn cut(entries: &BTreeMap<KeyHash, usize>, bytes_max: usize) -> Vec<Row> {
        let items: Vec<_> =
            entries.iter().map(|(key, bytes)| Item::new(*key, vec![key.0[31]; *bytes])).collect();
        let mut splitter =
            RangeSplitter::new(snapshot_catalog().directory.create(Kind::Snapshot, 1, 0).unwrap(), bytes_max);
        for item in &items {
            splitter.push(item.clone()).unwrap();
        }
        let rows = splitter.finish().unwrap().1;
        let root = Tree::build(items.iter().map(|item| item.pair)).unwrap().root();
        let check = |rows: &[Row]| {
            let bytes = rows.iter().map(|row| u64::from(row.length)).sum();
            let ranges = rows.len() as u32;
            let id = SnapshotId {
                height: Height(1),
                epoch: Epoch(0),
                bytes,
                ranges,
                table: table_digest(rows),
                ends: [0; 32],
            };
            check_table(rows, &id, StateRoot(root)).is_ok()
        };
        let (last, others) = rows.split_last().unwrap();
        let twice = [&rows[..], &[Row { offset: last.offset + u64::from(last.length), ..*last }]].concat();
        let too_long = [others, &[Row { length: RANGE_BYTES_MAX as u32 + 1, ..*last }]].concat();
        assert!(check(&rows) && !check(others) && !check(&twice) && !check(&too_long));
        rows
    }

    #[test]
    fn a_range_takes_so_many_bytes_and_is_divided_for_one_more() {
        let mut entries: BTreeMap<_, _> =
            (0..64).map(|at| (KeyHash([4 * at; 32]), RANGE_BYTES_MAX / 64)).collect();
        assert_eq!(cut(&entries, usize::MAX).len(), 1);
        entries.insert(KeyHash([1; 32]), 1);
        assert_eq!(cut(&entries, usize::MAX).len(), 16);
    }

    proptest! {
        #![proptest_config(ProptestConfig { cases: 48, rng_seed: proptest::test_runner::RngSeed::Fixed(1), ..ProptestConfig::default() })]
        /// Keys share prefixes of up to 30 bytes, as they would if an attacker had searched for such hashes.
        #[test]
        fn each_range_is_the_highest_subtree_that_fits(drawn in prop::collection::vec((any::<[u8; 32]>(), 0..3usize, 1..60usize), 1..600)) {
            let ground = |(mut key, kind, bytes): ([u8; 32], usize, usize)| {
                key[..[0, 1, 30][kind]].fill(7);
                (KeyHash(key), bytes)
            };
            let entries: BTreeMap<_, _> = drawn.into_iter().map(ground).collect();
            let fits = |prefix: Prefix| {
                let below = || entries.range(prefix.range().0..=prefix.range().1);
                below().count() <= LEAF_KEYS_MAX || below().map(|(_, bytes)| bytes).sum::<usize>() <= 1_500
            };
            for Row { prefix, .. } in cut(&entries, 1_500) {
                prop_assert!(fits(prefix) && (prefix == Prefix::ROOT || !fits(Prefix::of(&prefix.range().0, prefix.depth() - 1))));
            }
        }
    }
}
