//! The folder of the bases. Nothing in it is renamed: a small file is whole by its checksum, a large one by its note.

use crate::error::LedgerError;
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_journal::{Disk, DiskFile, read_exact_at, write_all_at};
use quorate_types::codec::{decode, encode};
use quorate_types::{ChainId, Height};
use std::io::{self, ErrorKind};
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// Bytes between two syncs of a large file: a vote's sync waits for all that the disk has yet to write.
const SLICE_BYTES: usize = 2 * 1024 * 1024;
/// No small file has more, whatever a damaged file system says.
const SMALL_BYTES: u64 = 1024 * 1024;

/// Called every few milliseconds of long work. It may rest, or end the work with [`LedgerError::Interrupted`].
pub type Pace<'a> = &'a mut dyn FnMut() -> ControlFlow<()>;

pub(crate) fn rest(pace: Pace<'_>) -> Result<(), LedgerError> {
    if pace().is_break() { Err(LedgerError::Interrupted) } else { Ok(()) }
}

/// What a file is. Its name is a number and the kind.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    /// The state after a height.
    Base,
    /// What makes that count.
    Note,
    /// Sorted changes, while that is made.
    Sort,
    /// The end of an epoch.
    End,
    /// Empty: no block below this height is kept.
    First,
}

impl Kind {
    const fn extension(self) -> &'static str {
        match self {
            Self::Base => "base",
            Self::Note => "note",
            Self::Sort => "sort",
            Self::End => "end",
            Self::First => "first",
        }
    }
}

fn failed(path: &Path) -> impl Fn(io::Error) -> LedgerError + '_ {
    |source| LedgerError::Io { path: path.to_owned(), source }
}

fn found<T>(result: io::Result<T>) -> io::Result<Option<T>> {
    match result {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        other => other.map(Some),
    }
}

/// Made with its first file.
#[derive(Debug)]
pub(crate) struct Folder {
    disk: Arc<dyn Disk>,
    journal: PathBuf,
    path: PathBuf,
    pub(super) chain: ChainId,
}

impl Folder {
    /// It lies in the journal's: the two are the ledger only together, and whoever moves one moves both.
    pub(super) fn new(disk: Arc<dyn Disk>, journal: &Path, chain: ChainId) -> Self {
        Self { disk, journal: journal.to_owned(), path: journal.join("bases"), chain }
    }

    pub(crate) fn path(&self, kind: Kind, number: u64) -> PathBuf {
        self.path.join(format!("{number:012}.{}", kind.extension()))
    }

    /// The numbers of a kind, ascending.
    pub(super) fn list(&self, kind: Kind) -> Result<Vec<u64>, LedgerError> {
        let names = found(self.disk.list(&self.path)).map_err(failed(&self.path))?.unwrap_or_default();
        let number = |name: &String| name.strip_suffix(kind.extension())?.strip_suffix('.')?.parse().ok();
        let mut numbers: Vec<_> = names.iter().filter_map(number).collect();
        numbers.sort_unstable();
        Ok(numbers)
    }

    pub(crate) fn free_bytes(&self) -> Result<u64, LedgerError> {
        self.disk.free_bytes(&self.journal).map_err(failed(&self.journal))
    }

    /// A base is not begun, as fewer bytes are free.
    pub(crate) fn no_room(&self, height: Height, bytes: u64) -> LedgerError {
        let needs = format!(
            "the state snapshot needs {} MiB of free space, including twice disk_reserve_bytes",
            bytes.div_ceil(1 << 20)
        );
        failed(&self.path(Kind::Base, height.0))(io::Error::new(ErrorKind::StorageFull, needs))
    }

    /// In the place of one that is there, with so many bytes reserved.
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

    /// Makes the names durable.
    pub(super) fn sync(&self) -> Result<(), LedgerError> {
        self.disk.sync_dir(&self.path).map_err(failed(&self.path))
    }

    fn checksum(&self, kind: Kind, number: u64, bytes: &[u8]) -> [u8; 32] {
        let mut hasher = blake3::Hasher::new_keyed(&self.chain.0);
        hasher.update(kind.extension().as_bytes()).update(&number.to_le_bytes()).update(bytes);
        hasher.finalize().into()
    }

    /// What a small file holds; `None` if it is missing or not whole.
    pub(super) fn read<T: BorshDeserialize>(
        &self,
        kind: Kind,
        number: u64,
    ) -> Result<Option<T>, LedgerError> {
        let Some(file) = self.open(kind, number)? else { return Ok(None) };
        let bytes = match file.read(0, file.len()?.min(SMALL_BYTES) as usize) {
            Err(error) if error.lack().is_none() => return Ok(None),
            read => read?,
        };
        let whole =
            bytes.split_last_chunk().filter(|(bytes, sum)| self.checksum(kind, number, bytes) == **sum);
        Ok(whole.and_then(|(bytes, _)| decode(bytes).ok()))
    }

    /// Makes a small file's content durable. One that is whole stays: between two there would be none.
    pub(super) fn keep<T>(&self, kind: Kind, number: u64, value: &T) -> Result<(), LedgerError>
    where
        T: BorshSerialize + BorshDeserialize,
    {
        if self.read::<T>(kind, number)?.is_none() {
            let mut bytes = encode(value);
            bytes.extend(self.checksum(kind, number, &bytes));
            self.create(kind, number, 0)?.write(0, &bytes)?;
        }
        self.open(kind, number)?.map_or(Ok(()), |mut file| file.sync())
    }
}

/// An open file. It can still be read when it is removed.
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

    /// Syncs whenever a slice is full.
    pub(crate) fn write(&mut self, offset: u64, bytes: &[u8]) -> Result<(), LedgerError> {
        if self.unsynced + bytes.len() > SLICE_BYTES {
            self.sync()?;
        }
        self.unsynced += bytes.len();
        write_all_at(self.file.as_ref(), offset, bytes).map_err(|(_, error)| failed(&self.path)(error))
    }

    pub(super) fn sync(&mut self) -> Result<(), LedgerError> {
        self.unsynced = 0;
        self.file.sync_data().map_err(failed(&self.path))
    }
}
