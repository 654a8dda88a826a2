//! Builds a state snapshot from the previous one (or genesis) and the journal's later changes. It does not
//! read the store's state.

use super::range_split::RangeSplitter;
use super::sort::{Sorted, Sorter};
use super::{BlocksSinceSnapshot, Upkeep};
use crate::error::{LedgerError, damaged, missing_block};
use crate::shared::change_counter::changed_bytes;
use crate::snapshot::{
    EARLIER_MAX, EpochBoundary, Item, Kind, Snapshot, SnapshotFile, SnapshotHeaders, SnapshotId, Task,
    TaskGuard, Throttle, ends_digest, pause_or_cancel, table_digest,
};
use crate::state_and_index_updates::state_entry;
use quorate_types::codec::List;
use quorate_types::state::Entry;
use quorate_types::state::tree::KeyHash;
use quorate_types::{Epoch, Height};

/// Passes the sorted changes up to the key `last` to the writer of the new snapshot's chunks. Returns whether
/// `last` itself was changed.
fn changes_up_to(
    last: KeyHash,
    sorted: &mut Sorted,
    splitter: &mut RangeSplitter,
    pace: Throttle<'_>,
) -> Result<bool, LedgerError> {
    let mut is_changed = false;
    while let Some((key, entry)) = sorted.next_up_to(last)? {
        is_changed = key == last;
        if let Some(entry) = entry
            && splitter.push(Item::new(key, entry))?
        {
            pause_or_cancel(pace)?;
        }
    }
    Ok(is_changed)
}

impl Upkeep {
    /// Creates the state snapshot at the height at which it became due, starting from the snapshot `before`
    /// or from genesis.
    pub(super) fn make(&self, before: Option<&Snapshot>, pace: Throttle<'_>) -> Result<(), LedgerError> {
        let catalog = &self.shared.catalog;
        let BlocksSinceSnapshot { last: height, changed, .. } = self.counted;
        let manifest = self.manifest(height)?;
        let ends = self.ends(height)?;
        let progress =
            catalog.begin(Task::Making, height, changed + before.map_or(0, |snapshot| snapshot.id.bytes));
        let mut sorted = self.sort(&progress, pace)?;
        // A snapshot that already exists at this height is a damaged one that no peer could repair. Verify the previous
        // snapshot before discarding the damaged one, whose other ranges are still intact.
        if let Some(snapshot) = before.filter(|_| catalog.at(height).is_some()) {
            catalog.read(snapshot, pace)?;
        }
        catalog.remove(height)?;
        let mut splitter = RangeSplitter::new(
            catalog.directory.create(Kind::Snapshot, height.0, 0)?,
            self.options.range_bytes,
        );
        if let Some(snapshot) = before {
            let file = snapshot.mark_if_damaged(catalog.file(snapshot))?;
            for row in snapshot.mark_if_damaged(file.table())? {
                for item in snapshot.mark_if_damaged(file.items(&row))? {
                    if !changes_up_to(item.pair.0, &mut sorted, &mut splitter, pace)? {
                        splitter.push(item)?;
                    }
                }
                progress.advance(row.length.into());
                pause_or_cancel(pace)?;
            }
        }
        changes_up_to(KeyHash([u8::MAX; 32]), &mut sorted, &mut splitter, pace)?;
        let (file, rows) = splitter.finish()?;
        let id = SnapshotId {
            height,
            epoch: Epoch(ends.len() as u64),
            bytes: rows.iter().map(|row| u64::from(row.length)).sum(),
            ranges: rows.len() as u32,
            table: table_digest(&rows),
            ends: ends_digest(&ends),
        };
        let mut file =
            SnapshotFile { file, chain: catalog.chain(), id, root: manifest.certified.result.state_root };
        file.close(&rows)?;
        catalog.add(&file, manifest, &ends, pace)?;
        tracing::info!(height = height.0, bytes = id.bytes, ranges = id.ranges, "created a state snapshot");
        Ok(())
    }

    fn sort(&self, progress: &TaskGuard<'_>, pace: Throttle<'_>) -> Result<Sorted, LedgerError> {
        let BlocksSinceSnapshot { after, last, .. } = self.counted;
        let mut sorter = Sorter::new(
            self.shared.catalog.directory.create(Kind::Sort, last.0, 0)?,
            self.options.sort_bytes,
        );
        if let Some((genesis, _)) = self.genesis.as_ref().filter(|_| after == Height::ZERO) {
            for (key, value) in &genesis.entries {
                sorter.push((key.hash(), Some(state_entry(key, value))), pace)?;
            }
        }
        for height in (after.0 + 1..=last.0).map(Height) {
            self.changes(height, |changes| {
                for Entry { key, value } in changes.iter() {
                    sorter.push((key.hash(), value.as_ref().map(|value| state_entry(key, value))), pace)?;
                }
                progress.advance(changed_bytes(changes));
                pause_or_cancel(pace)
            })?;
        }
        sorter.finish()
    }

    fn manifest(&self, height: Height) -> Result<SnapshotHeaders, LedgerError> {
        let certified = self.reader.certified(height)?.ok_or_else(|| missing_block(height))?;
        let earlier =
            (1..height.0).rev().take(EARLIER_MAX).map_while(|at| self.reader.header(Height(at)).transpose());
        let earlier =
            List::new(earlier.collect::<Result<_, _>>()?).map_err(|error| damaged(height, &error.0))?;
        Ok(SnapshotHeaders { certified, earlier })
    }

    fn ends(&self, height: Height) -> Result<Vec<EpochBoundary>, LedgerError> {
        let mut ends = Vec::new();
        while let Some(end) = self.reader.end_of(Epoch(ends.len() as u64))?
            && end.last.header.height <= height
        {
            ends.push((end.last, end.validators));
        }
        Ok(ends)
    }
}
