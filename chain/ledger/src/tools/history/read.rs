//! Reads a block history file that is untrusted, and that may even change while it is open.

use super::format::{
    ENTRY_BYTES, Entry, HEAD_BYTES, HistoryError, NextRun, PastBlock, ROW_BYTES, RUN_ENTRIES, Row, head, ids,
    prefix, row_at,
};
use crate::tools::{Progress, Stage, report_progress};
use quorate_types::codec::decode;
use quorate_types::receipt::receipts_root;
use quorate_types::{BlockHash, ChainId, Header, Height, ResultHash};
use std::fs::File;
use std::io::ErrorKind;
use std::os::unix::fs::FileExt;

/// Number of blocks in a group of consecutive blocks of the history file. One hash per group is
/// kept in memory, so verifying a block reads this many headers.
const GROUP_BLOCKS: u64 = 256;
/// Maximum size of a record in bytes, which exceeds the journal's longest body and commit together.
const RECORD_BYTES_MAX: u64 = 64 * 1024 * 1024;
/// Maximum number of index entries with the same id prefix that a lookup tries. It is infeasible to find more
/// ids that agree in 64 bits.
const PREFIX_COLLISIONS_MAX: u64 = 8;

/// The trusted last block of a chain, against which its history is verified.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LastBlock {
    /// The chain that has ended.
    pub chain: ChainId,
    /// The height of the chain's last block.
    pub height: Height,
    /// The hash of the chain's last block.
    pub block: BlockHash,
    /// The hash of the last block's execution result.
    pub result: ResultHash,
}

/// The location of an index run (a sorted section of the index) in the history file, and the height of the
/// block that it follows.
#[derive(Debug)]
struct Run {
    offset: u64,
    entries: u64,
    height: Height,
}

/// An open block history whose headers are verified to lead to the trusted last block. Calls block on disk
/// I/O.
#[derive(Debug)]
pub struct History {
    file: File,
    last: LastBlock,
    /// The block hash and result hash at the end of each group of `GROUP_BLOCKS` blocks.
    marks: Vec<(BlockHash, ResultHash)>,
    runs: Vec<Run>,
}

impl History {
    /// Opens a history file, and reads all its headers once.
    ///
    /// # Errors
    /// Fails if the headers do not form a chain from the chain id to `last`.
    pub fn open(file: File, last: LastBlock) -> Result<Self, HistoryError> {
        let is_short = file.metadata()?.len() < HEAD_BYTES;
        let mut history = Self { file, last, marks: Vec::new(), runs: Vec::new() };
        if is_short || history.bytes(0, HEAD_BYTES, Height::ZERO)? != head(last.chain, last.height) {
            return Err(HistoryError::Other);
        }
        let mut parent = last.chain.genesis_block();
        let mut entries = 0;
        for group in 0..last.height.0.div_ceil(GROUP_BLOCKS) {
            let first = group * GROUP_BLOCKS + 1;
            for (height, Row { header, offset, length }) in (first..).map(Height).zip(history.rows(group)?) {
                if (header.height, header.parent) != (height, parent) {
                    return Err(HistoryError::Damaged(height));
                }
                if group > 0 && height.0 == first {
                    history.marks.push((parent, header.parent_result));
                }
                parent = header.hash();
                entries += 1 + u64::from(header.transaction_count);
                if entries >= RUN_ENTRIES || height == last.height {
                    let offset = offset.saturating_add(length);
                    let entries = std::mem::take(&mut entries);
                    history.runs.push(Run { offset, entries, height });
                }
            }
        }
        history.marks.push((last.block, last.result));
        if parent == last.block { Ok(history) } else { Err(HistoryError::Other) }
    }

    fn bytes(&self, offset: u64, length: u64, of: Height) -> Result<Vec<u8>, HistoryError> {
        let length = usize::try_from(length).ok().filter(|_| length <= RECORD_BYTES_MAX);
        let mut bytes = vec![0; length.ok_or(HistoryError::Damaged(of))?];
        match self.file.read_exact_at(&mut bytes, offset) {
            Err(error) if matches!(error.kind(), ErrorKind::UnexpectedEof | ErrorKind::InvalidInput) => {
                Err(HistoryError::Damaged(of))
            }
            read => Ok(read.map(|()| bytes)?),
        }
    }

    /// Reads the header rows of one group of blocks, without verifying them.
    fn rows(&self, group: u64) -> Result<Vec<Row>, HistoryError> {
        let first = Height(group * GROUP_BLOCKS + 1);
        let count = GROUP_BLOCKS.min(self.last.height.0 - group * GROUP_BLOCKS);
        let bytes = self.bytes(row_at(first.0), count * ROW_BYTES, first)?;
        bytes
            .chunks(ROW_BYTES as usize)
            .map(|row| decode(row).map_err(|_| HistoryError::Damaged(first)))
            .collect()
    }

    /// Reads the header rows of a group of blocks, and verifies them downwards from
    /// its known last hash. Returns them in ascending order, each with its result hash.
    fn proven(&self, group: u64) -> Result<Vec<(Row, ResultHash)>, HistoryError> {
        let (mut block, mut result) = self.marks[group as usize];
        let mut proven = Vec::new();
        for (at, row) in self.rows(group)?.into_iter().enumerate().rev() {
            if row.header.hash() != block {
                return Err(HistoryError::Damaged(Height(group * GROUP_BLOCKS + 1 + at as u64)));
            }
            let before = (row.header.parent, row.header.parent_result);
            proven.push((row, result));
            (block, result) = before;
        }
        proven.reverse();
        Ok(proven)
    }

    fn record(&self, (row, result): &(Row, ResultHash)) -> Result<PastBlock, HistoryError> {
        let is_bound = |past: &PastBlock| {
            past.block.header == row.header
                && past.block.is_bound()
                && past.result.hash() == *result
                && receipts_root(&past.receipts) == past.result.receipts_root
        };
        let height = row.header.height;
        decode(&self.bytes(row.offset, row.length, height)?)
            .ok()
            .filter(is_bound)
            .ok_or(HistoryError::Damaged(height))
    }

    /// Returns the verified block at a height, or `None` for height 0 and above the last block.
    ///
    /// # Errors
    /// Fails if the file cannot be read or is damaged at that height.
    pub fn block(&self, height: Height) -> Result<Option<PastBlock>, HistoryError> {
        let Some(at) = height.0.checked_sub(1).filter(|_| height <= self.last.height) else {
            return Ok(None);
        };
        self.record(&self.proven(at / GROUP_BLOCKS)?[(at % GROUP_BLOCKS) as usize]).map(Some)
    }

    /// Returns up to `count` verified headers, from the height `from` downwards.
    ///
    /// # Errors
    /// Fails like [`Self::block`].
    pub fn headers(&self, from: Height, count: usize) -> Result<Vec<Header>, HistoryError> {
        let mut headers = Vec::new();
        for group in (0..from.min(self.last.height).0.div_ceil(GROUP_BLOCKS)).rev() {
            let rows = self.proven(group)?.into_iter().rev().map(|(row, _)| row.header);
            headers.extend(rows.filter(|header| header.height <= from).take(count - headers.len()));
            if headers.len() == count {
                break;
            }
        }
        Ok(headers)
    }

    /// Returns the verified block that has this hash or contains a transaction with this id. A result of
    /// `None` is not proven, because a damaged index can hide a block. Only [`Self::verify`] detects such
    /// damage.
    ///
    /// # Errors
    /// Fails like [`Self::block`].
    pub fn find(&self, id: [u8; 32]) -> Result<Option<PastBlock>, HistoryError> {
        let sought = prefix(id);
        for run in self.runs.iter().rev() {
            let entry = |at: u64| {
                let bytes =
                    self.bytes(run.offset.saturating_add(at * ENTRY_BYTES), ENTRY_BYTES, run.height)?;
                decode::<Entry>(&bytes).map_err(|_| HistoryError::Damaged(run.height))
            };
            let mut low = 0;
            let mut high = run.entries;
            while low < high {
                let middle = low.midpoint(high);
                if entry(middle)?.0 < sought { low = middle + 1 } else { high = middle }
            }
            for at in low..run.entries.min(low + PREFIX_COLLISIONS_MAX) {
                let (found, height) = entry(at)?;
                if found != sought {
                    break;
                }
                if let Some(past) = self.block(height)?.filter(|past| ids(&past.block).any(|one| one == id)) {
                    return Ok(Some(past));
                }
            }
        }
        Ok(None)
    }

    /// Verifies every block and the whole index of the history file.
    ///
    /// # Errors
    /// Returns the first damage that is found.
    pub fn verify(&self, progress: &mut dyn Progress) -> Result<(), HistoryError> {
        let mut run = NextRun::default();
        let total = self.file.metadata()?.len();
        for group in 0..self.last.height.0.div_ceil(GROUP_BLOCKS) {
            for proven in self.proven(group)? {
                let past = self.record(&proven)?;
                let (row, _) = proven;
                let end = row.offset + row.length;
                let height = row.header.height;
                report_progress(progress, Stage::Archive, end, total).map_err(Box::new)?;
                if let Some(bytes) = run.after(&past.block, self.last.height)
                    && self.bytes(end, bytes.len() as u64, height)? != bytes
                {
                    return Err(HistoryError::Damaged(height));
                }
            }
        }
        Ok(())
    }
}
