//! Tests of the disk space that moving the indexes from sled to files takes, and of files that a killed
//! process has left.

use super::*;
use crate::options::IndexLevel;
use crate::store::{Index, Run};
use quorate_journal::Position;
use quorate_types::Height;
use tempfile::TempDir;

const CACHE_BYTES: u64 = 1 << 20;
const RUN: Run = Run { index: Index::Hashes, first: Height(1), last: Height(1), level: 0, entries: 1 };

/// Returns a store whose checkpoint lists one index run (a sorted set of index entries).
fn store_with(directory: &TempDir, run: Run, has_run_files: bool) -> SledStore {
    let store = SledStore::open(directory.path(), CACHE_BYTES).unwrap();
    let applied = StoreCheckpoint {
        height: Height(1),
        scan_from: Position::default(),
        index: IndexLevel::None,
        state_lag: 0,
    };
    let mut manifest = Manifest::default();
    manifest.add(run);
    store
        .replace_checkpoint_file(CheckpointFile {
            checkpoint: Some((applied, manifest)),
            layout: Default::default(),
            has_run_files,
        })
        .unwrap();
    store
}

#[test]
fn a_migration_without_space_writes_nothing_and_names_the_amount() {
    let directory = TempDir::new().unwrap();
    let run = Run { entries: 1 << 52, ..RUN };
    let migrated =
        store_with(&directory, run, false).migrated(CACHE_BYTES, |_| panic!("the runs are copied"));
    let Err(OpenError::Refused(source)) = migrated else { panic!("{migrated:?}") };
    let error = LedgerError::Io { path: directory.path().into(), source };
    assert_eq!(error.resource_shortage(), Some(ResourceShortage::Space));
    let needed = error.needed_free_bytes().unwrap();
    assert!(needed > run.live_bytes());
    assert!(error.to_string().contains(&format!("needs {needed} bytes of free disk space, but only ")));
    assert!(!files::read_checkpoint_file(directory.path()).unwrap().has_run_files);
}

#[test]
fn the_estimate_covers_the_copy_of_small_and_large_values() {
    for (rows, bytes) in [(4_000u32, 1_000), (300, 16 * 1024)] {
        let directory = TempDir::new().unwrap();
        let store = store_with(&directory, Run { entries: 0, ..RUN }, false);
        let value = vec![7; bytes];
        (0..rows).for_each(|row| store.set(Table::Blocks, &row.to_be_bytes(), Some(&value)).unwrap());
        // Indexes are not copied. Without them, the database's size would limit the estimate, and it varies with sled's threads.
        (0..24).for_each(|page| store.set(Table::Runs, &[page], Some(&vec![7; 1 << 20])).unwrap());
        store.sync().unwrap();
        let estimate = store.copy_bytes().unwrap();
        let store = store.migrated(CACHE_BYTES, |_| Ok(())).unwrap();
        let actual = store.database_bytes();
        // sled's file grows by whole segments, for which the migration has a margin.
        assert!(actual <= estimate + (4 << 20) && estimate <= 4 * actual, "{actual} for {estimate}");
        assert_eq!(store.range(Table::Blocks, &[], &[u8::MAX; 4], usize::MAX).unwrap().len(), rows as usize);
    }
}

#[test]
fn the_unfinished_run_of_a_killed_process_is_removed_before_sled_opens() {
    let directory = TempDir::new().unwrap();
    let store = store_with(&directory, RUN, true);
    let [listed, unfinished] = [RUN, Run { level: 1, ..RUN }].map(|run| store.runs.path_of(&run));
    fs::create_dir_all(store.runs.path()).unwrap();
    drop(store);
    for path in [&listed, &unfinished, &directory.path().join(OPEN)] {
        fs::write(path, b"").unwrap();
    }
    SledStore::remove_unlisted_runs(directory.path()).unwrap();
    assert!(listed.exists() && !unfinished.exists());
}
