//! The directory of the state snapshots. No file in it is ever renamed. A small file is complete if its
//! checksum matches, and a snapshot file is complete once its manifest (`.note`) exists.

use crate::error::LedgerError;
use crate::file_io::{failed, found};
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_journal::{Disk, DiskFile, read_exact_at, write_all_at};
use quorate_types::codec::{decode, encode};
use quorate_types::{ChainId, Height};
use std::io::{self, ErrorKind};
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// Bytes written between two syncs of a large file. Frequent syncs keep votes fast, because a vote's sync
/// waits for all pending writes of the disk.
const SLICE_BYTES: usize = 2 * 1024 * 1024;
/// Maximum number of bytes read from a small file, even if a damaged file system reports a greater length.
const SMALL_BYTES: u64 = 1024 * 1024;
/// Maximum number of bytes read from a file of fetched blocks, whose last block may have very large state changes.
const BLOCKS_BYTES: u64 = 2 * 1024 * 1024 * 1024;

/// A callback that long-running work calls every few milliseconds. It may sleep, or cancel the work with
/// [`LedgerError::Interrupted`].
pub type Throttle<'a> = &'a mut dyn FnMut() -> ControlFlow<()>;

/// Calls `pace`, which may sleep, and fails with [`LedgerError::Interrupted`] if it cancels the work.
pub(crate) fn pause_or_cancel(pace: Throttle<'_>) -> Result<(), LedgerError> {
    if pace().is_break() { Err(LedgerError::Interrupted) } else { Ok(()) }
}

/// The kind of a file in the snapshot directory. A file's name is a number with the kind as its extension.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    /// A state snapshot, which holds the whole state after one height.
    Snapshot,
    /// The manifest of a state snapshot, with the certified headers that prove it. A snapshot is complete
    /// only once this file exists.
    Note,
    /// A temporary file of sorted state changes, used while a snapshot is created.
    Sort,
    /// The last certified header of an epoch, with the next validator set.
    End,
    /// An empty marker file, whose number is the lowest height with a kept block.
    First,
    /// Blocks below the first kept one that have been fetched from peers. The number is the lowest of their heights.
    Blocks,
    /// A marker file with the number 0. It records that the blocks below the first kept one are missing, although they
    /// had not expired and the operator has not given them up.
    Gap,
    /// A marker file that lets the next opening add the fetched blocks to the journal. The number is the first kept height.
    Ready,
    /// A marker file with the number 0. It records that an attempt to add the fetched blocks has begun and not succeeded.
    Attempt,
}

impl Kind {
    const fn extension(self) -> &'static str {
        match self {
            Self::Snapshot => "base",
            Self::Note => "note",
            Self::Sort => "sort",
            Self::End => "end",
            Self::First => "first",
            Self::Blocks => "blocks",
            Self::Gap => "gap",
            Self::Ready => "ready",
            Self::Attempt => "attempt",
        }
    }
}

/// The directory of the state snapshots. It is created with its first file.
#[derive(Debug)]
pub(crate) struct SnapshotDirectory {
    disk: Arc<dyn Disk>,
    journal: PathBuf,
    path: PathBuf,
    pub(super) chain: ChainId,
}

impl SnapshotDirectory {
    /// Locates the snapshot directory inside the journal's directory. A pruned ledger needs both, so they
    /// must always move together.
    pub(super) fn new(disk: Arc<dyn Disk>, journal: &Path, chain: ChainId) -> Self {
        Self { disk, journal: journal.to_owned(), path: journal.join("bases"), chain }
    }

    pub(crate) fn path(&self, kind: Kind, number: u64) -> PathBuf {
        self.path.join(format!("{number:012}.{}", kind.extension()))
    }

    /// Returns the numbers of the files of one kind, in ascending order.
    pub(crate) fn list(&self, kind: Kind) -> Result<Vec<u64>, LedgerError> {
        let names = found(self.disk.list(&self.path)).map_err(failed(&self.path))?.unwrap_or_default();
        let number = |name: &String| name.strip_suffix(kind.extension())?.strip_suffix('.')?.parse().ok();
        let mut numbers: Vec<_> = names.iter().filter_map(number).collect();
        numbers.sort_unstable();
        Ok(numbers)
    }

    pub(crate) fn free_bytes(&self) -> Result<u64, LedgerError> {
        self.disk.free_bytes(&self.journal).map_err(failed(&self.journal))
    }

    /// Returns the error for a snapshot that cannot be started because fewer than `bytes` bytes are free.
    pub(crate) fn no_room(&self, height: Height, bytes: u64) -> LedgerError {
        let needs = format!(
            "the state snapshot needs {} MiB of free space, including twice disk_reserve_bytes",
            bytes.div_ceil(1 << 20)
        );
        failed(&self.path(Kind::Snapshot, height.0))(io::Error::new(ErrorKind::StorageFull, needs))
    }

    /// Creates a file and reserves `bytes` bytes for it, replacing any existing file.
    pub(crate) fn create(&self, kind: Kind, number: u64, bytes: u64) -> Result<File, LedgerError> {
        self.disk.create_dir_all(&self.path).map_err(failed(&self.path))?;
        let path = self.path(kind, number);
        let file = self.disk.create(&path, bytes).map_err(failed(&path))?;
        Ok(File { file, path, unsynced: 0 })
    }

    pub(crate) fn open(&self, kind: Kind, number: u64) -> Result<Option<File>, LedgerError> {
        let path = self.path(kind, number);
        let file = found(self.disk.open(&path)).map_err(failed(&path))?;
        Ok(file.map(|file| File { file, path, unsynced: 0 }))
    }

    pub(crate) fn remove(&self, kind: Kind, number: u64) -> Result<(), LedgerError> {
        let path = self.path(kind, number);
        found(self.disk.remove(&path)).map(drop).map_err(failed(&path))
    }

    /// Removes all files of one kind, in ascending order.
    pub(crate) fn remove_all(&self, kind: Kind) -> Result<(), LedgerError> {
        self.list(kind)?.into_iter().try_for_each(|number| self.remove(kind, number))
    }

    /// Durably creates an empty marker file.
    pub(crate) fn mark(&self, kind: Kind, number: u64) -> Result<(), LedgerError> {
        self.create(kind, number, 0)?.sync()?;
        self.sync()
    }

    /// Checks whether a loss of retained blocks is recorded. Fetched blocks show it too, in case its marker was deleted.
    pub(crate) fn has_gap(&self) -> Result<bool, LedgerError> {
        Ok(self.has(Kind::Gap)? || self.has(Kind::Blocks)?)
    }

    /// Checks whether there is a file of one kind.
    pub(crate) fn has(&self, kind: Kind) -> Result<bool, LedgerError> {
        Ok(!self.list(kind)?.is_empty())
    }

    /// Syncs the directory, so that created and removed file names are durable.
    pub(crate) fn sync(&self) -> Result<(), LedgerError> {
        self.disk.sync_dir(&self.path).map_err(failed(&self.path))
    }

    fn checksum(&self, kind: Kind, number: u64, bytes: &[u8]) -> [u8; 32] {
        let mut hasher = blake3::Hasher::new_keyed(&self.chain.0);
        hasher.update(kind.extension().as_bytes()).update(&number.to_le_bytes()).update(bytes);
        hasher.finalize().into()
    }

    /// Reads and decodes a small file. Returns `None` if it is missing or damaged.
    pub(crate) fn read<T: BorshDeserialize>(
        &self,
        kind: Kind,
        number: u64,
    ) -> Result<Option<T>, LedgerError> {
        let Some(file) = self.open(kind, number)? else { return Ok(None) };
        let bytes_max = if kind == Kind::Blocks { BLOCKS_BYTES } else { SMALL_BYTES };
        let bytes = match file.read(0, file.len()?.min(bytes_max) as usize) {
            Err(error) if error.resource_shortage().is_none() => return Ok(None),
            read => read?,
        };
        let whole =
            bytes.split_last_chunk().filter(|(bytes, sum)| self.checksum(kind, number, bytes) == **sum);
        Ok(whole.and_then(|(bytes, _)| decode(bytes).ok()))
    }

    /// Writes a small file with a checksum, and syncs it. An intact existing file is kept, because a crash
    /// during its replacement would leave none.
    pub(crate) fn write_once<T>(&self, kind: Kind, number: u64, value: &T) -> Result<(), LedgerError>
    where
        T: BorshSerialize + BorshDeserialize,
    {
        let kept = self.read::<T>(kind, number)?;
        // A kept file is overwritten with its own bytes, because an earlier sync may have failed (see `File::rewrite`).
        let mut bytes = encode(kept.as_ref().unwrap_or(value));
        bytes.extend(self.checksum(kind, number, &bytes));
        let existing = if kept.is_some() { self.open(kind, number)? } else { None };
        let mut file = existing.map_or_else(|| self.create(kind, number, 0), Ok)?;
        file.write(0, &bytes)?;
        file.sync()
    }
}

/// An open file in the snapshot directory. It stays readable after it has been removed.
#[derive(Debug)]
pub(crate) struct File {
    file: Arc<dyn DiskFile>,
    pub(super) path: PathBuf,
    unsynced: usize,
}

impl File {
    pub(crate) fn len(&self) -> Result<u64, LedgerError> {
        self.file.len().map_err(failed(&self.path))
    }

    pub(crate) fn read(&self, offset: u64, length: usize) -> Result<Vec<u8>, LedgerError> {
        let mut bytes = vec![0; length];
        read_exact_at(self.file.as_ref(), offset, &mut bytes).map_err(failed(&self.path))?;
        Ok(bytes)
    }

    /// Writes at an offset, and syncs first if the unsynced data would exceed `SLICE_BYTES`.
    pub(crate) fn write(&mut self, offset: u64, bytes: &[u8]) -> Result<(), LedgerError> {
        if self.unsynced + bytes.len() > SLICE_BYTES {
            self.sync()?;
        }
        self.unsynced += bytes.len();
        write_all_at(self.file.as_ref(), offset, bytes).map_err(|(_, error)| failed(&self.path)(error))
    }

    /// Writes bytes again that an earlier attempt has left. A failed sync marks pages as clean that never reached the
    /// disk, so they can be read, but no later sync writes them.
    pub(crate) fn rewrite(&mut self, offset: u64, length: usize) -> Result<(), LedgerError> {
        let bytes = self.read(offset, length)?;
        self.write(offset, &bytes)
    }

    pub(super) fn sync(&mut self) -> Result<(), LedgerError> {
        self.unsynced = 0;
        self.file.sync_data().map_err(failed(&self.path))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_journal::{MemDisk, PowerLoss};

    #[test]
    fn a_file_that_is_kept_after_failed_syncs_survives_a_power_loss() {
        let disk = MemDisk::new(1);
        let directory =
            SnapshotDirectory::new(Arc::new(disk.clone()), Path::new("journal"), ChainId([7; 32]));
        for _ in 0..2 {
            disk.fail_syncs_after(Some(0));
            directory.write_once(Kind::End, 0, &5_u64).unwrap_err();
        }
        disk.fail_syncs_after(None);
        directory.write_once(Kind::End, 0, &5_u64).unwrap();
        directory.sync().unwrap();
        disk.power_loss(PowerLoss::Drop);
        assert_eq!(directory.read::<u64>(Kind::End, 0).unwrap(), Some(5));
    }
}
