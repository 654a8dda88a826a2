//! Sorted entries into ranges: each the highest subtree that has no more than so many bytes, or is a leaf.

use crate::base::{File, HEAD_BYTES, Item, RANGE_BYTES_MAX, Row, digest};
use crate::error::LedgerError;
use crate::replay::damaged;
use quorate_types::Height;
use quorate_types::state::tree::{KeyHash, LEAF_KEYS_MAX, Prefix};
use std::collections::VecDeque;

pub(super) struct Cutter {
    file: File,
    rows: Vec<Row>,
    /// Subtrees that are not written yet, the next one last.
    open: Vec<Prefix>,
    /// Their entries so far, each with the offset behind it: one more than a range takes, at most.
    held: VecDeque<(Item, u64)>,
    last: Option<KeyHash>,
    written: u64,
    bytes_max: u64,
}

impl Cutter {
    pub(super) fn new(file: File, bytes_max: usize) -> Self {
        let (open, bytes_max) = (vec![Prefix::ROOT], bytes_max.min(RANGE_BYTES_MAX) as u64);
        Self {
            file,
            rows: Vec::new(),
            open,
            held: VecDeque::new(),
            last: None,
            written: HEAD_BYTES,
            bytes_max,
        }
    }

    /// Whether a range was written by it.
    pub(super) fn push(&mut self, item: Item) -> Result<bool, LedgerError> {
        if self.last.replace(item.pair.0) >= Some(item.pair.0) {
            return Err(damaged(Height::ZERO, "the disk gave sorted changes out of order"));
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

    /// Writes the next subtree or divides it. Either all of it is held, or too much.
    fn cut(&mut self) -> Result<(), LedgerError> {
        let prefix = self.open.pop().ok_or_else(|| damaged(Height::ZERO, "an entry lies in no subtree"))?;
        let below = self.held.partition_point(|(item, _)| prefix.contains(&item.pair.0));
        if self.is_too_much(below) {
            self.open.extend((0..16).rev().filter_map(|nibble| prefix.child(nibble)));
        } else if below > 0 {
            let (pairs, entries): (Vec<_>, Vec<_>) =
                self.held.drain(..below).map(|(item, _)| (item.pair, item.bytes)).unzip();
            let (offset, bytes) = (self.written, entries.concat());
            self.file.write(offset, &bytes)?;
            self.rows.push(Row {
                prefix,
                offset,
                length: bytes.len() as u32,
                digest: digest(&prefix, &pairs),
            });
            self.written += bytes.len() as u64;
        }
        Ok(())
    }

    /// The file with all ranges, and their rows.
    pub(super) fn finish(mut self) -> Result<(File, Vec<Row>), LedgerError> {
        while !self.held.is_empty() {
            self.cut()?;
        }
        Ok((self.file, self.rows))
    }
}
