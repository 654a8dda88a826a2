//! The file of a state snapshot, which has the same bytes on every node. Everything that is read from it is
//! verified.
//!
//! ```text
//! | magic (8) | chain id (32) | height (8) | ranges | rows, 77 bytes each | number of rows (4) |
//! ```

use super::files::{File, Throttle, pause_or_cancel};
use super::manifest_file::SnapshotId;
use super::range::{Item, RANGE_BYTES_MAX, Row};
use super::table::{HEAD_BYTES, check_table};
use crate::error::LedgerError;
use quorate_types::codec::{decode, encode};
use quorate_types::{ChainId, StateRoot};
use std::fmt::Display;

const MAGIC: [u8; 8] = *b"QRTBASE1";
/// The encoded size of a [`Row`], which gives the location and digest of one range (a chunk of state entries).
const ROW_BYTES: usize = 77;

fn row_at(id: &SnapshotId, index: u32) -> u64 {
    HEAD_BYTES + id.bytes + u64::from(index) * ROW_BYTES as u64
}

/// Returns the length of a snapshot's file, in bytes.
pub(crate) fn file_bytes(id: &SnapshotId) -> u64 {
    row_at(id, id.ranges) + size_of::<u32>() as u64
}

/// An open snapshot file, with the chain, id and state root that its content must match.
#[derive(Debug)]
pub(crate) struct SnapshotFile {
    pub(crate) file: File,
    pub(crate) chain: ChainId,
    pub(crate) id: SnapshotId,
    pub(crate) root: StateRoot,
}

impl SnapshotFile {
    fn head(&self) -> Vec<u8> {
        encode(&(MAGIC, self.chain, self.id.height))
    }

    fn damaged(&self, what: impl Display) -> LedgerError {
        LedgerError::Damaged { height: self.id.height, what: format!("{}: {what}", self.file.path.display()) }
    }

    /// Reads bytes from the file. An I/O error that is not a resource shortage is reported as damage.
    fn read(&self, offset: u64, length: usize) -> Result<Vec<u8>, LedgerError> {
        self.file.read(offset, length).map_err(|error| match &error {
            LedgerError::Io { source, .. } if error.resource_shortage().is_none() => self.damaged(source),
            _ => error,
        })
    }

    /// Writes the state snapshot file's header and its table of ranges (chunks), and syncs the file.
    pub(crate) fn close(&mut self, rows: &[Row]) -> Result<(), LedgerError> {
        let table: Vec<_> = rows.iter().flat_map(encode).chain(self.id.ranges.to_le_bytes()).collect();
        self.file.write(0, &self.head())?;
        self.file.write(row_at(&self.id, 0), &table)?;
        self.file.sync()
    }

    pub(crate) fn table(&self) -> Result<Vec<Row>, LedgerError> {
        let from = row_at(&self.id, 0);
        let table = self.read(from, (file_bytes(&self.id) - from) as usize)?;
        let (rows, trailer) = table.as_chunks::<ROW_BYTES>();
        if trailer != self.id.ranges.to_le_bytes() || self.read(0, HEAD_BYTES as usize)? != self.head() {
            return Err(self.damaged("the file's header or trailer does not match this state snapshot"));
        }
        let rows: Result<Vec<Row>, _> = rows.iter().map(|row| decode(row)).collect();
        let rows = rows.map_err(|error| self.damaged(error))?;
        check_table(&rows, &self.id, self.root).map_err(|what| self.damaged(what))?;
        Ok(rows)
    }

    pub(crate) fn items(&self, row: &Row) -> Result<Vec<Item>, LedgerError> {
        row.open(&self.read(row.offset, row.length as usize)?).map_err(|what| self.damaged(what))
    }

    /// Reads and verifies one range (chunk) of the state snapshot, using only its own row of the snapshot's
    /// table. A damaged row is detected because no range matches it.
    pub(crate) fn range(&self, index: u32) -> Result<Vec<u8>, LedgerError> {
        let row = self.read(row_at(&self.id, index), ROW_BYTES)?;
        let row =
            decode(&row).ok().filter(|row: &Row| (1..=RANGE_BYTES_MAX).contains(&(row.length as usize)));
        let row =
            row.ok_or_else(|| self.damaged("an entry in the state snapshot's table of ranges is invalid"))?;
        let bytes = self.read(row.offset, row.length as usize)?;
        row.open(&bytes).map_err(|what| self.damaged(what))?;
        Ok(bytes)
    }

    /// Reads and verifies the whole state snapshot file. `read` receives the size of each range (chunk) in
    /// bytes.
    pub(crate) fn check(&self, mut read: impl FnMut(u64), pace: Throttle<'_>) -> Result<(), LedgerError> {
        for row in self.table()? {
            self.items(&row)?;
            read(row.length.into());
            pause_or_cancel(pace)?;
        }
        Ok(())
    }
}
