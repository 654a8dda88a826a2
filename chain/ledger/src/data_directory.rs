//! The `chain` file of a data directory, which holds the chain id and the data format version.

use crate::error::LedgerError;
use crate::file_io::{failed, found, replace};
use quorate_types::ids::ChainId;
use std::fs::{self, File};
use std::io::{Read, Write};
use std::path::{Path, PathBuf};

/// The oldest data format version that this release opens.
const FORMAT_OLDEST: u32 = 5;
/// The data format version that this release writes. Each format since the oldest has only added kinds of record and file, so
/// raising a directory's version converts nothing.
const FORMAT_LATEST: u32 = 9;
/// Maximum number of bytes read from the `chain` file. A valid file is always shorter.
const FILE_BYTES: u64 = 128;
/// A chain id that differs from the expected one in no more hex digits than this is damaged. The ids of two chains are
/// hashes, which differ in nearly all 64.
const DAMAGED_DIGITS: usize = 8;

/// Returns the directory of the block journal within a data directory.
pub(super) fn journal_directory(data: &Path) -> PathBuf {
    data.join("journal/chain")
}

/// Returns the directory of the state store within a data directory.
pub(super) fn store_directory(data: &Path) -> PathBuf {
    data.join("state")
}

/// Returns the total size of all files below a directory in bytes, or 0 if the directory does not exist.
pub(super) fn directory_bytes(directory: &Path) -> Result<u64, LedgerError> {
    let mut bytes = 0;
    for entry in found(fs::read_dir(directory)).map_err(failed(directory))?.into_iter().flatten() {
        let entry = entry.map_err(failed(directory))?;
        let metadata = entry.metadata().map_err(failed(directory))?;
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
    let Some(file) = found(File::open(&path)).map_err(failed(&path))? else { return Ok(None) };
    let mut bytes = Vec::new();
    file.take(FILE_BYTES).read_to_end(&mut bytes).map_err(failed(&path))?;
    if let Some(format) =
        (FORMAT_OLDEST..=FORMAT_LATEST).find(|known| bytes == text(chain, *known).as_bytes())
    {
        return Ok(Some(format));
    }
    let parsed = std::str::from_utf8(&bytes).ok().and_then(|line| {
        let (id, format) = line.strip_suffix('\n')?.split_once(" format ")?;
        Some((id.parse::<ChainId>().ok()?, format.parse::<u32>().ok()?))
    });
    let data = data.to_path_buf();
    match parsed {
        Some((id, format)) if id == chain => {
            Err(LedgerError::OtherFormat { path: data, found: format.to_string(), expected: FORMAT_LATEST })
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
pub(super) fn check_chain_file(data: &Path, chain: ChainId) -> Result<bool, LedgerError> {
    Ok(format_of(data, chain)?.is_some())
}

/// Returns whether an error of [`check_chain_file`] comes from a damaged `chain` file, and not from another chain or release.
pub(super) fn is_damage(data: &Path, error: &LedgerError) -> bool {
    match error {
        LedgerError::OtherChain { expected, found, .. } => {
            let expected = expected.to_string();
            expected.chars().zip(found.chars()).filter(|(own, other)| own != other).count() <= DAMAGED_DIGITS
        }
        LedgerError::OtherFormat { found, .. } => match found.parse::<u32>() {
            // No release that wrote such an old format had index files, so their directory shows that the number is damaged.
            Ok(..FORMAT_OLDEST) => data.join("state/runs").exists(),
            Ok(FORMAT_OLDEST..=FORMAT_LATEST) => true,
            _ => false,
        },
        _ => matches!(error, LedgerError::ChainFile(_)),
    }
}

/// Durably and atomically writes the `chain` file with the latest data format, unless it has that already. Releases that
/// lack the format then refuse the directory instead of misreading it (rule R69 in `docs/internals/protocol.md`).
pub(super) fn claim(data: &Path, chain: ChainId) -> Result<(), LedgerError> {
    if matches!(format_of(data, chain), Ok(Some(FORMAT_LATEST))) {
        return Ok(());
    }
    let line = text(chain, FORMAT_LATEST);
    replace(data, "chain", |mut file| file.write_all(line.as_bytes())).map_err(failed(&data.join("chain")))
}
