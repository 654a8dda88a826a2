//! Writes received ranges (chunks) into the file of a state snapshot whose table of ranges is verified. Valid
//! ranges that are already in the file are kept, so a transfer resumes after a crash, and a repair fetches
//! only the damaged ranges.

use super::snapshot_verification::SnapshotVerifier;
use crate::error::{LedgerError, damaged};
use crate::snapshot::{
    EpochBoundary, Kind, Row, SnapshotCatalog, SnapshotFile, SnapshotHeaders, Task, TaskGuard, Throttle,
    file_bytes, pause_or_cancel,
};
use quorate_types::Header;
use std::collections::BTreeSet;

#[derive(Debug)]
pub(crate) struct ChunkWriter<'a> {
    catalog: &'a SnapshotCatalog,
    file: SnapshotFile,
    /// The ends of the epochs that link the snapshot's proof to the genesis document.
    ends: Vec<EpochBoundary>,
    manifest: SnapshotHeaders,
    /// The snapshot's table, with the location and the digest of each range.
    rows: Vec<Row>,
    /// The table indexes of the state snapshot's ranges (chunks) that are still missing.
    pub(crate) missing: BTreeSet<u32>,
    progress: TaskGuard<'a>,
}

impl<'a> ChunkWriter<'a> {
    /// Opens or creates the snapshot's file, and finds the missing ranges (chunks). Fails if completing the
    /// file would leave less than twice `reserve_bytes` free.
    pub(crate) fn begin(
        catalog: &'a SnapshotCatalog,
        proven: SnapshotVerifier,
        reserve_bytes: u64,
        pace: Throttle<'_>,
    ) -> Result<Self, LedgerError> {
        let is_proven = proven.wants().is_none();
        let SnapshotVerifier { id, ends, manifest, rows, .. } = proven;
        let manifest = manifest.filter(|_| is_proven).ok_or_else(|| {
            damaged(id.height, "cannot fetch the state snapshot before its proof has been verified")
        })?;
        if catalog.at(id.height).is_some_and(|own| own.id != id) {
            catalog.remove(id.height)?;
        }
        catalog.sweep(Some(id.height))?;
        let existing = catalog.directory.open(Kind::Snapshot, id.height.0)?;
        let bytes = file_bytes(&id);
        let existing_bytes = existing.as_ref().map_or(Ok(0), |file| file.len())?;
        let needed = bytes.saturating_sub(existing_bytes).saturating_add(reserve_bytes.saturating_mul(2));
        if existing_bytes < bytes && catalog.directory.free_bytes()? < needed {
            return Err(catalog.directory.no_room(id.height, needed));
        }
        let existing = existing.filter(|_| existing_bytes <= bytes);
        let is_new = existing.is_none();
        let file =
            existing.map_or_else(|| catalog.directory.create(Kind::Snapshot, id.height.0, bytes), Ok)?;
        let mut file =
            SnapshotFile { file, chain: catalog.chain(), id, root: manifest.certified.result.state_root };
        let mut missing = BTreeSet::new();
        let mut lacking = 0;
        for (index, row) in (0..).zip(&rows) {
            if is_new || file.items(row).is_err() {
                missing.insert(index);
                lacking += u64::from(row.length);
            } else {
                // After a failed sync, a range can be readable although it never reached the disk, so it is written again.
                file.file.rewrite(row.offset, row.length as usize)?;
            }
            pause_or_cancel(pace)?;
        }
        let progress = catalog.begin(Task::Fetching, id.height, lacking);
        Ok(Self { catalog, file, ends, manifest, rows, missing, progress })
    }

    /// Returns the certified header of the snapshot's block.
    pub(crate) const fn header(&self) -> &Header {
        &self.manifest.certified.header
    }

    /// Verifies a downloaded range (chunk) of a state snapshot and writes it. The inner error describes why
    /// the range is invalid.
    pub(crate) fn take(&mut self, index: u32, bytes: &[u8]) -> Result<Result<(), String>, LedgerError> {
        let row = &self.rows[index as usize];
        let verdict = row.open(bytes).map(drop);
        if verdict.is_ok() && self.missing.contains(&index) {
            self.file.file.write(row.offset, bytes)?;
            self.missing.remove(&index);
            self.progress.advance(row.length.into());
        }
        Ok(verdict)
    }

    /// Completes the file and adds the snapshot to the catalog.
    pub(crate) fn finish(mut self, pace: Throttle<'_>) -> Result<(), LedgerError> {
        self.file.close(&self.rows)?;
        self.catalog.add(&self.file, self.manifest, &self.ends, pace)
    }
}
