//! Writes a new journal with the fetched blocks and then the ledger's own. The old journal is only read.

use super::{Batch, FetchedBlock, MERGED, MERGING, abandon};
use crate::error::{LedgerError, damaged};
use crate::file_io::{failed, remove_directory};
use crate::journal_records::{
    BODY, CommitRecord, Reference, append_commit, decode_front, is_commit, read_body_of, read_long_commit,
};
use crate::snapshot::{Kind, SnapshotCatalog};
use quorate_journal::{Disk, FsDisk, Journal, Options, Owner, Position, Reader};
use quorate_types::block::Header;
use quorate_types::codec::encode;
use quorate_types::{BlockHash, Height};
use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// The interval between two progress messages in the log.
const LOG_EVERY: Duration = Duration::from_secs(5);

/// Writes the successor of the open journal in `directory` if the running node has marked its fetched blocks as ready.
/// Returns whether there is a successor for [`replace_journal`](super::replace_journal).
///
/// Each attempt uses up the marker, so the opening after a failure or a crash continues with the old journal.
pub(crate) fn merge(
    directory: &Path,
    journal: &Reader,
    catalog: &SnapshotCatalog,
    options: Options,
) -> Result<bool, LedgerError> {
    let merging = directory.join(MERGING);
    remove_directory(&merging)?;
    // A marker with another number was written before a state sync.
    let is_ready = catalog.directory.list(Kind::Ready)?.contains(&catalog.first().0);
    catalog.directory.remove_all(Kind::Ready)?;
    if !is_ready {
        return Ok(false);
    }
    tracing::info!(first = catalog.first().0, "adding the fetched earlier blocks to the journal");
    if let Err(error) = write(&merging, journal, catalog, options) {
        return abandon(&merging, &error).map(|()| false);
    }
    std::fs::rename(&merging, directory.join(MERGED)).map_err(failed(&merging))?;
    FsDisk.sync_dir(directory).map_err(failed(directory))?;
    Ok(true)
}

fn write(
    merging: &Path,
    own: &Reader,
    catalog: &SnapshotCatalog,
    options: Options,
) -> Result<(), LedgerError> {
    // This marker file tells the next start that a merge has begun and not succeeded. Its number is always 0.
    catalog.directory.mark(Kind::Attempt, 0)?;
    let (journal, _) = Journal::open(Arc::new(FsDisk), merging, Owner::Chain(catalog.chain()), options)?;
    let mut successor = Successor { journal, last: None, logged_at: Instant::now() };
    for lowest in catalog.directory.list(Kind::Blocks)? {
        let batch: Option<Batch> = catalog.directory.read(Kind::Blocks, lowest)?;
        let batch = batch.ok_or_else(|| damaged(Height(lowest), "a file of fetched blocks is damaged"))?;
        batch.into_iter().rev().try_for_each(|fetched| successor.append(fetched, &[]))?;
    }
    if successor.height().next() != catalog.first() {
        return Err(damaged(
            successor.height(),
            "the fetched blocks do not lead to the ledger's first block",
        ));
    }
    successor.copy(own)?;
    Ok(successor.journal.sync()?)
}

/// The new journal.
struct Successor {
    journal: Journal,
    /// The height and the hash of the last block.
    last: Option<(Height, BlockHash)>,
    logged_at: Instant,
}

impl Successor {
    fn height(&self) -> Height {
        self.last.map_or(Height::ZERO, |(height, _)| height)
    }

    /// Appends the next block.
    fn append(&mut self, fetched: FetchedBlock, references: &[Reference]) -> Result<(), LedgerError> {
        let FetchedBlock { block, path, certificate, result, receipts, changes } = fetched;
        let height = block.header.height;
        if self.logged_at.elapsed() >= LOG_EVERY {
            self.logged_at = Instant::now();
            tracing::info!(
                height = height.0,
                "writing the new journal. Stopping the node now keeps the old one"
            );
        }
        if self.last.is_some_and(|(_, hash)| hash != block.header.parent) {
            return Err(damaged(height, "the block does not follow the previous one"));
        }
        let body = self.journal.append(BODY, &encode(&block))?;
        let commit =
            CommitRecord { height, block: block.hash(), body, certificate, path, result, receipts, changes };
        append_commit(&mut self.journal, &commit.as_ref(), references)?;
        self.last = Some((height, commit.block));
        Ok(())
    }

    /// Appends the later blocks of the old journal, and its uncommitted bodies (rule R43 in `docs/internals/protocol.md`).
    fn copy(&mut self, own: &Reader) -> Result<(), LedgerError> {
        let mut uncommitted = BTreeMap::new();
        for entry in own.scan(own.first()) {
            let entry = entry?;
            if entry.kind == BODY {
                uncommitted
                    .insert(entry.position, decode_front::<Header>(&entry.payload, entry.position)?.height);
            } else if is_commit(entry.kind) {
                self.copy_block(own, entry.position)?;
            }
            uncommitted.retain(|_, height| *height > self.height());
        }
        for position in uncommitted.into_keys() {
            self.journal.append(BODY, &own.read(position)?.1)?;
        }
        Ok(())
    }

    fn copy_block(&mut self, own: &Reader, position: Position) -> Result<(), LedgerError> {
        let found = read_long_commit(own, position)?;
        // The body of a pruned block may be gone.
        if found.commit.height <= self.height() {
            return Ok(());
        }
        let block = read_body_of(own, found.commit.block, found.commit.body)?;
        let others: Vec<_> = found.others(own).collect::<Result<_, _>>()?;
        let CommitRecord { path, certificate, result, receipts, changes, .. } = found.commit;
        let changes = changes.into_iter().chain(others.into_iter().flatten()).collect();
        self.append(FetchedBlock { block, path, certificate, result, receipts, changes }, &found.references)
    }
}
