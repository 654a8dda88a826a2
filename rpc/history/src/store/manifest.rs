//! The manifest, which names the runs (sorted files) that make up the index. Replacing it is the only commit
//! point.

use super::page::{seal, unseal};
use super::run::RunId;
use crate::error::{HistoryError, Result};
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::{BlockHash, ChainId, Height};
use std::fs::{self, File};
use std::io::{ErrorKind, Write};
use std::path::Path;

/// The version of the files and of `keys.rs`. An index with another version is rebuilt.
const FORMAT: u32 = 3;
const NAME: &str = "manifest";

/// The part of the chain that an index covers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct Coverage {
    pub(crate) chain: ChainId,
    /// Whether the index has past states and transactions, as well as the lists of current state entries.
    pub(crate) history: bool,
    /// The lowest height whose state is indexed. The transactions are indexed from the next height on.
    pub(crate) floor: Height,
    /// The last height whose entries are all in sorted files on disk, or `None` while the initial state is
    /// imported.
    pub(crate) durable: Option<Height>,
    /// The hash of the block at the last durably indexed height, if the ledger still had it.
    pub(crate) block: Option<BlockHash>,
}

pub(super) fn read(directory: &Path) -> Result<(Coverage, Vec<RunId>)> {
    let bytes = match fs::read(directory.join(NAME)) {
        Err(error) if error.kind() == ErrorKind::NotFound => {
            return Err(HistoryError::Unusable("it does not exist yet".to_owned()));
        }
        bytes => bytes?,
    };
    match unseal(&bytes).and_then(|bytes| <(u32, Coverage, Vec<RunId>)>::try_from_slice(bytes).ok()) {
        Some((FORMAT, coverage, runs)) => Ok((coverage, runs)),
        _ => Err(HistoryError::Unusable("its manifest is damaged or from another release".to_owned())),
    }
}

pub(super) fn write(directory: &Path, coverage: Coverage, runs: &[RunId]) -> Result<()> {
    let mut bytes = borsh::to_vec(&(FORMAT, coverage, runs))?;
    seal(&mut bytes);
    let temporary = directory.join("manifest.new");
    let mut file = File::create(&temporary)?;
    file.write_all(&bytes)?;
    file.sync_all()?;
    fs::rename(temporary, directory.join(NAME))?;
    Ok(File::open(directory)?.sync_all()?)
}

/// Removes the runs (sorted index files) that are not in `keep`. Other files stay, because the directory may
/// be a mount point.
pub(super) fn remove_runs(directory: &Path, keep: &[RunId]) -> Result<()> {
    for entry in fs::read_dir(directory)? {
        let path = entry?.path();
        let is_run = path.extension().is_some_and(|extension| extension == "run");
        if is_run && !keep.iter().any(|run| run.path(directory) == path) {
            fs::remove_file(path)?;
        }
    }
    Ok(())
}
