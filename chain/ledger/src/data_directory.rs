//! The `chain` file of a data directory, which holds the chain id and the data format version.

use crate::error::LedgerError;
use crate::locks::{Mutex, Rank};
use quorate_types::ids::ChainId;
use std::fs::{self, File};
use std::io::{self, ErrorKind, Read};
use std::path::{Path, PathBuf};

/// The data format version of a new data directory.
const FORMAT: u32 = 5;
/// The data format version once a block has changed the validator set. Release 0.1.0 cannot read it.
pub(super) const FORMAT_WITH_CHANGES: u32 = 6;
/// The data format version once blocks have been pruned, which releases before 0.4.0 would report as damage.
pub(super) const FORMAT_PRUNED: u32 = 7;
/// The data format version once a block needs or activates protocol version 3. Releases before 0.5.0 cannot
/// read it.
pub(super) const FORMAT_WITH_CONTRACTS: u32 = 8;
/// The data format version once the journal has a compressed segment or a commit record that refers to values
/// in its block's body. Releases before 0.5.0 cannot read it.
pub(super) const FORMAT_COMPACT: u32 = 9;
/// The highest data format version that this build opens.
const FORMAT_LATEST: u32 = FORMAT_COMPACT;
/// The highest value of [`quorate_types::Transaction::readable_since`] that needs no newer data format than
/// the initial one.
pub(super) const READABLE_BEFORE: u16 = 2;
/// Maximum number of bytes read from the `chain` file. A valid file is always shorter.
const FILE_BYTES: u64 = 128;
/// A chain id that differs from the expected one in no more hex digits than this is damaged. The ids of two chains are
/// hashes, which differ in nearly all 64.
const DAMAGED_DIGITS: usize = 8;

/// Returns the directory of the block journal within a data directory.
pub(super) fn journal_directory(data: &Path) -> PathBuf {
    data.join("journal/chain")
}

/// Returns the total size of all files below a directory in bytes, or 0 if the directory does not exist.
pub(super) fn directory_bytes(directory: &Path) -> Result<u64, LedgerError> {
    let failed = |source| LedgerError::Io { path: directory.to_path_buf(), source };
    let entries = match fs::read_dir(directory) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(0),
        entries => entries.map_err(failed)?,
    };
    let mut bytes = 0;
    for entry in entries {
        let entry = entry.map_err(failed)?;
        let metadata = entry.metadata().map_err(failed)?;
        bytes += if metadata.is_dir() { directory_bytes(&entry.path())? } else { metadata.len() };
    }
    Ok(bytes)
}

fn text(chain: ChainId, format: u32) -> String {
    format!("{chain} format {format}\n")
}

/// Reads the data format version from the `chain` file. Returns `None` if the file is missing, and fails if
/// it names another chain or an unsupported version.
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

/// Returns `true` if the data directory's `chain` file names this chain and a supported format, and `false`
/// if the file is missing.
///
/// # Errors
/// Returns [`LedgerError::OtherChain`], [`LedgerError::OtherFormat`], [`LedgerError::ChainFile`].
pub(super) fn is_of(data: &Path, chain: ChainId) -> Result<bool, LedgerError> {
    Ok(format_of(data, chain)?.is_some())
}

/// Returns whether an error of [`is_of`] comes from a damaged `chain` file, and not from another chain or release.
pub(super) fn is_damage(data: &Path, error: &LedgerError) -> bool {
    match error {
        LedgerError::OtherChain { expected, found, .. } => {
            let expected = expected.to_string();
            expected.chars().zip(found.chars()).filter(|(own, other)| own != other).count() <= DAMAGED_DIGITS
        }
        LedgerError::OtherFormat { found, .. } => match found.parse::<u32>() {
            // No program that wrote such a format had index files.
            Ok(..FORMAT) => data.join("state/runs").exists(),
            Ok(FORMAT..=FORMAT_LATEST) => true,
            _ => false,
        },
        _ => matches!(error, LedgerError::ChainFile(_)),
    }
}

/// Creates the data directory's `chain` file durably and atomically. `is_compact` says that the block journal
/// already needs the data format [`FORMAT_COMPACT`], which happens if the file was lost (R69).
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

/// A handle that raises a data directory's format version on demand. It does nothing for a ledger without a
/// directory.
#[derive(Debug, Default)]
pub(super) struct DirectoryFormat(Option<(PathBuf, ChainId, Mutex<u32>)>);

impl DirectoryFormat {
    /// Reads the format version of a data directory, which must belong to this chain (see [`is_of`]).
    pub(super) fn of(data: &Path, chain: ChainId) -> Result<Self, LedgerError> {
        let format = format_of(data, chain)?;
        Ok(Self(format.map(|format| (data.to_path_buf(), chain, Mutex::new(Rank::Format, format)))))
    }

    /// Durably raises the format version to at least `to`, so that releases that do not support it refuse the
    /// directory.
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
