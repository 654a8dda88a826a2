//! Creates a backup from the files of a node that may be running. It needs neither the node's lock nor its
//! store, because a state snapshot never changes and the journal only grows above it. All data is verified
//! before it is written.
//!
//! The node may prune while the sink is slow, so every file is read or opened before the first byte is written.

use super::held_files::HeldFiles;
use super::{Backup, BackupError, MAGIC, REQUIREMENT_FILES, refused};
use crate::error::LedgerError;
use crate::file_io::failed;
use crate::journal_records::{self, CommitRecord, decode_front, read_body};
use crate::snapshot::{Snapshot, SnapshotCatalog};
use crate::state_sync::SnapshotVerifier;
use crate::tip::Tip;
use crate::tools::chain_checks::Link;
use crate::tools::{
    ArchiveWriter, ArchivedBlock, Progress, Stage, ToolError, existing_journal, refuse_replacement,
    report_progress,
};
use quorate_journal::{self as journal, DamageScan, Entry, Owner, Position};
use quorate_types::codec::encode;
use quorate_types::genesis::GenesisState;
use quorate_types::{BlockHash, ChainId, Height};
use std::io::Write;
use std::path::Path;
use std::sync::Arc;

/// Maximum number of attempts to find the journal's end. A record that is being written briefly looks
/// damaged.
const ATTEMPTS_MAX: usize = 16;
/// The number of blocks above the snapshot whose bodies may lie before the first commit record. Consensus stores no
/// body that is this far ahead of its tip.
const EARLY_BODIES: usize = 1_024;

/// Writes a backup of the ledger in the data directory `data`.
///
/// # Errors
/// Fails if the ledger is damaged or the sink cannot be written. The sink then holds no usable backup.
pub fn create_backup(
    data: &Path,
    genesis: &GenesisState,
    mut sink: impl Write,
    progress: &mut dyn Progress,
) -> Result<Backup, BackupError> {
    let chain = genesis.chain;
    let directory = existing_journal(data, chain)?;
    // A node replaces its journal when it adds earlier blocks that it has fetched. No backup is made during that.
    refuse_replacement(&directory)?;
    let catalog = SnapshotCatalog::open(data, genesis)?;
    let snapshot = catalog.snapshots().pop();
    let mut tip = match &snapshot {
        Some(snapshot) => catalog.tip(snapshot)?,
        None if catalog.is_pruned() => return Err(catalog.no_snapshot().into()),
        None => Tip::genesis(genesis)?,
    };
    let id = snapshot.as_ref().map(|snapshot| snapshot.id);
    let after = tip.height;
    let journal = open_live_journal(&directory, chain).map_err(LedgerError::from)?;
    let start = start_of(&journal, after.next())?;
    open_early_bodies(&journal, start, after);
    // The node may have begun or even completed a replacement of its journal while the segments were opened.
    refuse_replacement(&directory)?;
    if SnapshotCatalog::open(data, genesis)?.first() < catalog.first() {
        return Err(ToolError::Replacing(directory).into());
    }
    let head = encode(&(MAGIC, chain, [encode(&id), requirement_lines(data)?.into_bytes()].concat()));
    match &snapshot {
        Some(snapshot) => write_snapshot(&catalog, snapshot, head, &mut sink, progress)?,
        None => sink.write_all(&head)?,
    }
    let mut archive = ArchiveWriter::begin(sink, chain, after.next())?;
    for entry in commits(&journal, start) {
        let (height, entry) = entry?;
        if height > after {
            report_progress(progress, Stage::Export, tip.height.0 - after.0, 0)?;
            archive.block(&proven(&journal, &entry, chain, &mut tip)?)?;
        }
    }
    archive.end()?;
    Ok(Backup { base: id, tip: tip.height, timestamp_ms: tip.timestamp_ms, epoch: tip.epoch })
}

/// Returns a line with the name of each of the [`REQUIREMENT_FILES`] in a data directory.
fn requirement_lines(data: &Path) -> Result<String, LedgerError> {
    let mut lines = String::new();
    for name in REQUIREMENT_FILES {
        let path = data.join(name);
        if path.try_exists().map_err(failed(&path))? {
            lines.extend([name, "\n"]);
        }
    }
    Ok(lines)
}

/// Writes the backup's first bytes (`head`), the snapshot's proofs and its ranges.
fn write_snapshot(
    catalog: &SnapshotCatalog,
    snapshot: &Snapshot,
    mut head: Vec<u8>,
    sink: &mut impl Write,
    progress: &mut dyn Progress,
) -> Result<(), BackupError> {
    let file = catalog.file(snapshot)?;
    let mut verifier = SnapshotVerifier::new(catalog, snapshot.id, None);
    let mut done = 0;
    catalog.ends(&snapshot.id)?;
    while let Some(request) = verifier.wants() {
        let answer = catalog.find(request)?.unwrap_or_default();
        verifier = verifier.take(&answer).map_err(refused)?;
        head.extend(encode(&answer));
    }
    sink.write_all(&head)?;
    for index in 0..snapshot.id.ranges {
        report_progress(progress, Stage::Journal, done, snapshot.id.bytes)?;
        let range = file.range(index)?;
        done += range.len() as u64;
        sink.write_all(&encode(&range))?;
    }
    Ok(())
}

/// Opens a journal that may be in use, and retries until its last segment can be read without errors. Each
/// segment that is read from then on stays open.
fn open_live_journal(directory: &Path, chain: ChainId) -> Result<journal::Reader, journal::Error> {
    let open = || {
        let files = Arc::new(HeldFiles::default());
        let journal = DamageScan::open_unlocked(files.clone(), directory, Owner::Chain(chain))?;
        files.start_holding();
        journal.scan(Position::start_of(journal.end().segment)).try_for_each(|entry| entry.map(drop))?;
        Ok(journal)
    };
    (1..ATTEMPTS_MAX).fold(open(), |opened, _| opened.or_else(|_| open()))
}

fn commits(
    journal: &journal::Reader,
    from: Position,
) -> impl Iterator<Item = Result<(Height, Entry), LedgerError>> {
    let commits = journal
        .scan(from)
        .filter(|entry| entry.as_ref().map_or(true, |entry| journal_records::is_commit(entry.kind)));
    commits.map(|entry| {
        let entry = entry?;
        Ok((decode_front(&entry.payload, entry.position)?, entry))
    })
}

/// Returns the start of the last segment whose first commit is at or below `height`. This reads from that
/// segment and from every later one.
fn start_of(journal: &journal::Reader, height: Height) -> Result<Position, LedgerError> {
    for start in (journal.first().segment..=journal.end().segment).rev().map(Position::start_of) {
        if commits(journal, start).next().transpose()?.is_some_and(|(first, _)| first <= height) {
            return Ok(start);
        }
    }
    Ok(journal.first())
}

/// Opens the segments before `start` that hold the body of a block above `after`. Errors are ignored, because
/// exporting the block reports them.
fn open_early_bodies(journal: &journal::Reader, start: Position, after: Height) {
    let exported = commits(journal, start).map_while(Result::ok).filter(|(height, _)| *height > after);
    for (_, entry) in exported.take(EARLY_BODIES) {
        if let Ok((_, _, body)) =
            decode_front::<(Height, BlockHash, Position)>(&entry.payload, entry.position)
            && body < start
        {
            let _ = journal.read(body);
        }
    }
}

/// Reads the block of a commit record, verifies it as the child of `tip`, and advances `tip` to it.
fn proven(
    journal: &journal::Reader,
    entry: &Entry,
    chain: ChainId,
    tip: &mut Tip,
) -> Result<ArchivedBlock, BackupError> {
    let commit = journal_records::decode_commit(entry.kind, &entry.payload).map_err(refused)?.commit;
    let block = read_body(journal, commit.body)?;
    let link = Link::tip(tip);
    *tip = tip.after(&block.header, &commit.as_ref());
    let CommitRecord { height, result, certificate, path, .. } = commit;
    link.check(chain, &block, &result, &path, &certificate)
        .map_err(|why| ToolError::Unproven { height, why })?;
    Ok(ArchivedBlock { block, result, certificate, path })
}
