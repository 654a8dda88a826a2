//! One data folder, one chain: its file `chain` holds the chain's id and the version of what is in the folder.

use crate::error::LedgerError;
use crate::locks::{Mutex, Rank};
use quorate_types::ids::ChainId;
use std::fs::{self, File};
use std::io::{self, ErrorKind, Read};
use std::path::{Path, PathBuf};

/// Version of what is in a new data folder.
const FORMAT: u32 = 5;
/// Version of what is in it once a block changes a seat, which programs before 0.3.0 cannot read.
pub(super) const FORMAT_WITH_CHANGES: u32 = 6;
/// Version once blocks are gone, which programs before 0.4.0 would take for damage.
pub(super) const FORMAT_PRUNED: u32 = 7;
/// The version once a block needs protocol version 3 or activates it, which programs before 0.5.0 cannot read.
pub(super) const FORMAT_WITH_CONTRACTS: u32 = 8;
/// The version once the journal has a compressed segment or a commit with references, which programs before 0.5.0
/// cannot read.
pub(super) const FORMAT_COMPACT: u32 = 9;
/// The highest version that this build opens.
const FORMAT_LATEST: u32 = if cfg!(feature = "v0_5") { FORMAT_COMPACT } else { FORMAT_PRUNED };
/// Transactions that programs before 0.3.0 can read; see [`quorate_types::Transaction::readable_since`].
pub(super) const READABLE_BEFORE: u16 = 2;
/// Bytes of the file that are looked at: more than it ever has.
const FILE_BYTES: u64 = 128;

/// Where the chain's journal is in a data folder.
pub(super) fn journal_folder(data: &Path) -> PathBuf {
    data.join("journal/chain")
}

fn text(chain: ChainId, format: u32) -> String {
    format!("{chain} format {format}\n")
}

/// What the file says: the version, if it is there and of this chain.
fn format_of(data: &Path, chain: ChainId) -> Result<Option<u32>, LedgerError> {
    let path = data.join("chain");
    let read = || -> io::Result<Vec<u8>> {
        let mut found = Vec::new();
        File::open(&path)?.take(FILE_BYTES).read_to_end(&mut found)?;
        Ok(found)
    };
    let found = match read() {
        Ok(found) => found,
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(None),
        Err(source) => return Err(LedgerError::Io { path, source }),
    };
    if let Some(format) = (FORMAT..=FORMAT_LATEST).find(|known| found == text(chain, *known).as_bytes()) {
        return Ok(Some(format));
    }
    let parsed = std::str::from_utf8(&found).ok().and_then(|found| {
        let (id, format) = found.strip_suffix('\n')?.split_once(" format ")?;
        Some((id.parse::<ChainId>().ok()?, format.parse::<u32>().ok()?))
    });
    let data = data.to_path_buf();
    match parsed {
        Some((id, format)) if id == chain => {
            let (found, expected) = (format.to_string(), FORMAT_LATEST);
            Err(LedgerError::OtherFormat { path: data, found, expected })
        }
        Some((id, _)) => Err(LedgerError::OtherChain { path: data, expected: chain, found: id.to_string() }),
        None => Err(LedgerError::ChainFile(path)),
    }
}

/// Whether the folder says that it is of this chain and of a format that this program knows; not if it says nothing.
///
/// # Errors
/// [`LedgerError::OtherChain`], [`LedgerError::OtherFormat`], [`LedgerError::ChainFile`].
pub(super) fn is_of(data: &Path, chain: ChainId) -> Result<bool, LedgerError> {
    Ok(format_of(data, chain)?.is_some())
}

/// Creates the file durably and atomically. `is_compact` says that the journal already needs [`FORMAT_COMPACT`], which
/// happens if the file was lost (R69).
pub(super) fn claim(data: &Path, chain: ChainId, is_compact: bool) -> Result<(), LedgerError> {
    write(data, chain, if is_compact { FORMAT_COMPACT } else { FORMAT })
}

fn write(data: &Path, chain: ChainId, format: u32) -> Result<(), LedgerError> {
    let (path, new) = (data.join("chain"), data.join("chain.new"));
    let write = || -> io::Result<()> {
        fs::write(&new, text(chain, format))?;
        File::open(&new)?.sync_all()?;
        fs::rename(&new, &path)?;
        File::open(data)?.sync_all()
    };
    write().map_err(|source| LedgerError::Io { path: path.clone(), source })
}

/// Raises the version when it is time; a ledger that is in no folder has none.
#[derive(Debug, Default)]
pub(super) struct FolderFormat(Option<(PathBuf, ChainId, Mutex<u32>)>);

impl FolderFormat {
    /// That of a folder that [`is_of`] this chain.
    pub(super) fn of(data: &Path, chain: ChainId) -> Result<Self, LedgerError> {
        let format = format_of(data, chain)?;
        Ok(Self(format.map(|format| (data.to_path_buf(), chain, Mutex::new(Rank::Format, format)))))
    }

    /// From now on programs that know only lower versions do not open the folder.
    pub(super) fn raise(&self, to: u32) -> Result<(), LedgerError> {
        let Some((data, chain, format)) = &self.0 else { return Ok(()) };
        let mut format = format.lock();
        if *format < to {
            write(data, *chain, to)?;
            *format = to;
            tracing::info!(
                format = to,
                "raised the data directory's format, so older releases can no longer open it"
            );
        }
        Ok(())
    }
}
