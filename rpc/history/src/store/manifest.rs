//! The manifest, which names the runs (sorted files) that make up the index. Replacing it is the only commit
//! point. It is stored twice, because its loss would cost a pruned node the history in all the runs.

use super::checksum::{seal, unseal};
use super::run::{RunId, classify_open_error};
use crate::error::{HistoryError, Result};
use crate::keys::damaged;
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_ledger::journal::{Disk, FsDisk, read_exact_at, write_all_at};
use quorate_ledger::sorted_runs::remove_unlisted;
use quorate_types::{BlockHash, ChainId, Height};
use std::io::ErrorKind;
use std::path::Path;

/// The version of the files, of `keys.rs` and of the transactions' entries. An index with another version is rebuilt.
const FORMAT: u32 = 5;
/// The version of release 0.5.0. The versions since then differ only in the transactions' entries. Their lists and states are
/// still read, because a pruned node needs its oldest state for the rebuild.
const EARLIER_FORMAT: u32 = 3;
const NAME: &str = "manifest";
/// The copy, which is read only if the manifest is missing or damaged.
const COPY: &str = "manifest.copy";
/// The manifest's files, in the order in which they are written, moved and removed.
pub(crate) const NAMES: [&str; 2] = [COPY, NAME];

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

impl Coverage {
    /// Returns the coverage of the runs before `run`, if indexing can continue from them with the blocks from
    /// `first_block` on. That needs history, because only its state roots show that the shortened index fits the ledger.
    /// The lists alone are quicker to rebuild anyway.
    pub(super) fn before(self, run: RunId, first_block: Height) -> Option<Self> {
        let can_continue = self.history
            && self.durable.is_some()
            && run.first_height > self.floor.0
            && run.first_height >= first_block.0;
        can_continue.then(|| Self { durable: Some(Height(run.first_height - 1)), block: None, ..self })
    }
}

pub(super) fn read(disk: &dyn Disk, directory: &Path) -> Result<(Coverage, Vec<RunId>)> {
    decode(&read_content(disk, directory)?).map(|(_, coverage, runs)| (coverage, runs))
}

/// Returns the coverage that the manifest in `directory` records, if this release can read it.
pub(crate) fn recorded_coverage(directory: &Path) -> Option<Coverage> {
    read(&FsDisk, directory).ok().map(|(coverage, _)| coverage)
}

/// Fails if the index in `directory` has transactions in the format of an earlier release.
pub(crate) fn check_format(directory: &Path) -> Result<()> {
    let (format, coverage, _) = decode(&read_content(&FsDisk, directory)?)?;
    if format != FORMAT && coverage.history { Err(damaged("it is from an earlier release")) } else { Ok(()) }
}

/// Returns whether the index has history, or `None` if that is unknown because the manifest cannot be read or is from a later
/// release.
pub(crate) fn has_history(directory: &Path) -> Option<bool> {
    let is_later =
        |content: &[u8]| content.first_chunk().is_some_and(|format| u32::from_le_bytes(*format) > FORMAT);
    match read_content(&FsDisk, directory) {
        Ok(content) if is_later(&content) => None,
        Ok(content) => Some(decode(&content).is_ok_and(|(_, coverage, _)| coverage.history)),
        Err(HistoryError::Io(error)) if error.kind() != ErrorKind::NotADirectory => None,
        Err(_) => (!has_runs(directory)).then_some(false),
    }
}

pub(crate) fn is_run(path: &Path) -> bool {
    path.extension().is_some_and(|extension| extension == "run")
}

/// Returns whether `directory` holds any sorted file of an index.
pub(crate) fn has_runs(directory: &Path) -> bool {
    std::fs::read_dir(directory).into_iter().flatten().flatten().any(|entry| is_run(&entry.path()))
}

/// Returns the manifest's bytes without their checksum.
fn read_content(disk: &dyn Disk, directory: &Path) -> Result<Vec<u8>> {
    match read_file(disk, &directory.join(NAME)) {
        Err(error @ HistoryError::Unusable(_)) => match read_file(disk, &directory.join(COPY)) {
            Err(HistoryError::Unusable(_)) => Err(error),
            copy => copy,
        },
        content => content,
    }
}

/// Returns whether one of the manifest's files is missing or damaged, or they differ.
pub(super) fn needs_repair(disk: &dyn Disk, directory: &Path) -> bool {
    match NAMES.map(|name| read_file(disk, &directory.join(name))) {
        [Ok(copy), Ok(original)] => copy != original,
        files => files.iter().any(|file| matches!(file, Err(HistoryError::Unusable(_)))),
    }
}

fn read_file(disk: &dyn Disk, path: &Path) -> Result<Vec<u8>> {
    let file = match disk.open(path) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Err(damaged("it does not exist yet")),
        file => file?,
    };
    let mut bytes = vec![0; file.len()? as usize];
    read_exact_at(file.as_ref(), 0, &mut bytes)
        .map_err(|error| classify_open_error("its manifest", error))?;
    unseal(&bytes).map(<[u8]>::to_vec).ok_or_else(unusable)
}

fn decode(content: &[u8]) -> Result<(u32, Coverage, Vec<RunId>)> {
    match <(u32, Coverage, Vec<RunId>)>::try_from_slice(content) {
        Ok(manifest @ (EARLIER_FORMAT..=FORMAT, ..)) => Ok(manifest),
        _ => Err(unusable()),
    }
}

fn unusable() -> HistoryError {
    HistoryError::Unusable("its manifest is damaged or from another release".to_owned())
}

pub(super) fn write(disk: &dyn Disk, directory: &Path, coverage: Coverage, runs: &[RunId]) -> Result<()> {
    let mut bytes = borsh::to_vec(&(FORMAT, coverage, runs))?;
    seal(&mut bytes);
    let temporary = directory.join("manifest.new");
    for name in NAMES {
        let file = disk.create(&temporary, 0)?;
        write_all_at(file.as_ref(), 0, &bytes).map_err(|(_, error)| error)?;
        file.sync_all()?;
        disk.rename(&temporary, &directory.join(name))?;
    }
    Ok(disk.sync_dir(directory)?)
}

/// Removes the runs (sorted index files) that are not in `keep`.
pub(super) fn remove_runs(disk: &dyn Disk, directory: &Path, keep: &[RunId]) -> Result<()> {
    // A killed process may have replaced the manifest without a sync. A power loss must not bring back the old manifest
    // after its runs are gone.
    disk.sync_dir(directory)?;
    Ok(remove_unlisted(disk, directory, &keep.iter().map(|run| run.name()).collect())?)
}
