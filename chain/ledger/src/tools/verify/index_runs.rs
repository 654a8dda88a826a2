//! Verifies the index runs (files of sorted index entries) against the entries that the journal's blocks
//! should have added to them.

use super::findings::{Findings, Part};
use crate::error::StoreError;
use crate::index_runs::walk;
use crate::state_and_index_updates::{RunKey, RunValue};
use crate::store::{Index, Manifest, Store, StoreCheckpoint, guarded};
use quorate_types::ids::Height;
use std::collections::BTreeMap;

/// An order-independent digest of entries, made of their number and the sum of their hashes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct EntriesDigest {
    entries: u64,
    hashes: u128,
}

impl EntriesDigest {
    fn add(&mut self, key: &[u8], value: &[u8]) {
        let mut hash = [0; size_of::<u128>()];
        blake3::Hasher::new().update(key).update(value).finalize_xof().fill(&mut hash);
        self.entries += 1;
        self.hashes = self.hashes.wrapping_add(u128::from_le_bytes(hash));
    }
}

/// The entries that one index file should hold, according to the journal's blocks.
#[derive(Clone, Copy, Debug, Default)]
struct ExpectedEntries {
    sum: EntriesDigest,
    /// Number of blocks in the index file's height range that were found in the journal.
    heights: u64,
}

/// Compares the index files of a store with the blocks that went into them.
pub(super) struct RunCheck {
    manifest: Manifest,
    /// The expected entries of each index file, by index and first height.
    expected: BTreeMap<(Index, Height), ExpectedEntries>,
}

impl RunCheck {
    /// Starts a check of the index files that the store's last checkpoint lists.
    pub(super) fn new(store: &dyn Store, applied: StoreCheckpoint, findings: &mut Findings) -> Self {
        let manifest = store.manifest();
        if let Err(error) = manifest.check(applied.index, applied.height) {
            findings.add(Part::Store, None, error.to_string());
        }
        Self { manifest, expected: BTreeMap::new() }
    }

    /// Records the index entries that a block should have added. The block must be at or below the store's
    /// last checkpoint.
    pub(super) fn block(&mut self, height: Height, entries: Vec<(RunKey, RunValue)>) {
        for index in Index::ALL {
            let run = self.manifest.of(index).find(|run| run.first <= height && height <= run.last);
            let Some(run) = run else { continue };
            let expected = self.expected.entry((index, run.first)).or_default();
            expected.heights += 1;
            let own = entries.iter().filter(|(entry, _)| entry.index == index);
            own.for_each(|(entry, value)| expected.sum.add(&entry.key, value));
        }
    }

    /// Reads all index files, and compares them with the expected entries. `step` is called for each entry.
    pub(super) fn finish<E>(
        self,
        store: &dyn Store,
        findings: &mut Findings,
        mut step: impl FnMut() -> Result<(), E>,
    ) -> Result<(), E> {
        for run in self.manifest.runs() {
            let mut sum = EntriesDigest::default();
            let mut stopped = None;
            let mut visit = |key: &[u8], value: &[u8]| {
                sum.add(key, value);
                stopped = step().err();
                stopped.as_ref().map_or(Ok(()), |_| Err(StoreError::Failed("interrupted".into())))
            };
            let walked = if run.entries > 0 { guarded(|| walk(store, run, &mut visit)) } else { Ok(()) };
            stopped.map_or(Ok(()), Err)?;
            let expected = self.expected.get(&(run.index, run.first)).copied().unwrap_or_default();
            // A run cannot be compared if the journal has lost any of its blocks.
            let is_known = expected.heights == (run.last.0 - run.first.0).saturating_add(1);
            let what = match walked {
                Err(error) => error.to_string(),
                Ok(()) if is_known && sum != expected.sum => {
                    format!("{run} has missing or wrong entries")
                }
                Ok(()) => continue,
            };
            findings.add(Part::Store, Some(run.first), what);
        }
        Ok(())
    }
}
