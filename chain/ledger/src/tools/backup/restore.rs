//! Restores a backup into an empty data directory. Its snapshot is verified as in state sync, and its blocks
//! are executed as in an archive import.

use super::{Backup, BackupError, MAGIC, REQUIREMENT_FILES, refused};
use crate::data_directory::{self, journal_directory};
use crate::executor::BlockExecutor;
use crate::file_io::failed;
use crate::options::LedgerOptions;
use crate::snapshot::{SnapshotCatalog, SnapshotId};
use crate::state_sync::{ChunkWriter, SnapshotRequest, SnapshotVerifier};
use crate::tools::{Progress, Stage, import, report_progress};
use crate::writer::open_watched;
use borsh::BorshDeserialize;
use quorate_journal::{Disk, FsDisk};
use quorate_types::ChainId;
use quorate_types::genesis::GenesisState;
use quorate_types::proof::TrustedCheckpoint;
use std::io::Read;
use std::ops::ControlFlow;
use std::path::Path;
use std::sync::Arc;

/// Maximum size of one part of a backup, in bytes. It exceeds every state sync response.
const PART_BYTES_MAX: usize = 2 * 1024 * 1024;

fn array<const N: usize>(source: &mut impl Read) -> std::io::Result<[u8; N]> {
    let mut bytes = [0; N];
    source.read_exact(&mut bytes).map(|()| bytes)
}

fn part(source: &mut impl Read) -> Result<Vec<u8>, BackupError> {
    let length = u32::from_le_bytes(array(source)?) as usize;
    if length > PART_BYTES_MAX {
        return Err(refused(format!(
            "the backup is damaged: a section declares {length} bytes, which exceeds the limit"
        )));
    }
    let mut bytes = vec![0; length];
    source.read_exact(&mut bytes)?;
    Ok(bytes)
}

/// Restores a backup into `data`, which must not contain a ledger. If a trusted checkpoint (an epoch and its
/// validator set hash) is given, the backup's last block must be of that epoch or a later one, and the
/// epoch's validator set must match (rule R57 in `docs/internals/protocol.md`). `executor` executes the blocks above the
/// snapshot.
///
/// # Errors
/// Reports the first check that fails. A ledger that was already in `data` is left unchanged. Anything that
/// the failed restore has written is unusable.
pub fn restore_backup_with_executor(
    data: &Path,
    genesis: &GenesisState,
    mut source: impl Read,
    trust: Option<TrustedCheckpoint>,
    executor: Arc<dyn BlockExecutor>,
    progress: &mut dyn Progress,
) -> Result<Backup, BackupError> {
    if journal_directory(data).exists() {
        let data = data.display();
        return Err(refused(format!(
            "{data} already contains a ledger. Restore into a directory without one"
        )));
    }
    if array(&mut source)? != MAGIC {
        return Err(refused("the input is not a Quorate backup"));
    }
    let found = ChainId(array(&mut source)?);
    if found != genesis.chain {
        return Err(refused(format!(
            "the backup is for the chain {found}, but the genesis document is for {}",
            genesis.chain
        )));
    }
    let first_part = part(&mut source)?;
    let mut rest = first_part.as_slice();
    let base = Option::<SnapshotId>::deserialize(&mut rest).map_err(refused)?;
    restore_requirements(data, rest)?;
    if let Some(id) = base {
        let mut done = 0;
        start_from_snapshot(data, genesis, id, |_| {
            report_progress(progress, Stage::Archive, done.min(id.bytes), id.bytes)?;
            part(&mut source).inspect(|part| done += part.len() as u64)
        })?;
    }
    let setup = LedgerOptions::default().with_executor(executor);
    let mut opened = open_watched(data, genesis, &setup, &mut |_| progress.at(Stage::Rebuild, 0, 0))?;
    import(&mut opened.ledger, source, 0, progress)?;
    let tip = opened.ledger.tip();
    if let Some(checkpoint) = trust {
        let last = tip.certificate.as_ref().map(|last| last.epoch).unwrap_or_default();
        if last < checkpoint.epoch {
            return Err(refused(format!(
                "the backup ends in epoch {last}, so a trusted checkpoint for epoch {} cannot confirm it. \
                 Use a checkpoint for the backup's last epoch",
                checkpoint.epoch
            )));
        }
        if opened.reader.validators_of(checkpoint.epoch)?.map(|set| set.hash()) != Some(checkpoint.set) {
            return Err(refused(format!(
                "the backup's validator set differs from the trusted checkpoint {checkpoint}. Confirm the \
                 checkpoint with a member. If it is correct, do not use this backup"
            )));
        }
    }
    Ok(Backup { base, tip: tip.height, timestamp_ms: tip.timestamp_ms, epoch: tip.epoch })
}

/// Durably creates each of the [`REQUIREMENT_FILES`] that has a line in `lines`.
fn restore_requirements(data: &Path, lines: &[u8]) -> Result<(), BackupError> {
    for name in String::from_utf8_lossy(lines).lines() {
        if !REQUIREMENT_FILES.contains(&name) {
            return Err(refused("the backup is damaged, or a later release has created it"));
        }
        let path = data.join(name);
        let created = FsDisk.create_dir_all(data).and_then(|()| FsDisk.create(&path, 0));
        created.and_then(|_| FsDisk.sync_dir(data)).map_err(failed(&path))?;
    }
    Ok(())
}

/// Starts a new ledger in `data` from the state snapshot `id`. `answer` supplies its proofs and chunks, as a
/// peer would.
pub(in crate::tools) fn start_from_snapshot(
    data: &Path,
    genesis: &GenesisState,
    id: SnapshotId,
    mut answer: impl FnMut(SnapshotRequest) -> Result<Vec<u8>, BackupError>,
) -> Result<(), BackupError> {
    let journal = journal_directory(data);
    FsDisk.create_dir_all(&journal).map_err(failed(&journal))?;
    data_directory::claim(data, genesis.chain)?;
    let catalog = SnapshotCatalog::open(data, genesis)?;
    let pace = &mut || ControlFlow::Continue(());
    let mut verifier = SnapshotVerifier::new(&catalog, id, None);
    while let Some(request) = verifier.wants() {
        verifier = verifier.take(&answer(request)?).map_err(refused)?;
    }
    let mut chunk_writer = ChunkWriter::begin(&catalog, verifier, 0, pace)?;
    for index in 0..id.ranges {
        chunk_writer.take(index, &answer(SnapshotRequest::Range(id.height, index))?)?.map_err(refused)?;
    }
    chunk_writer.finish(pace)?;
    Ok(catalog.skip_to(id.height.next())?)
}
