//! Tests the migration of the rows and the log of earlier releases.

use super::*;
use crate::IndexLevel;
use crate::store::{Manifest, Pair, StoreCheckpoint, seal};
use quorate_journal::Position;
use quorate_types::Height;
use quorate_types::codec::encode;
use std::cell::Cell;
use std::path::Path;

type Model = BTreeMap<Vec<u8>, Vec<u8>>;

const CACHE_BYTES: u64 = 1 << 20;

thread_local! {
    /// The number of writes after which this thread's stores fail, as if their process were killed.
    static WRITES_LEFT: Cell<usize> = const { Cell::new(usize::MAX) };
}

pub(in crate::store::sled_store) fn count_write() -> Result<(), StoreError> {
    let left = WRITES_LEFT.get().checked_sub(1).ok_or_else(|| StoreError::Failed("killed".into()))?;
    WRITES_LEFT.set(left);
    Ok(())
}

fn key(number: u32) -> Vec<u8> {
    blake3::hash(&number.to_le_bytes()).as_bytes().to_vec()
}

fn declare(store: &SledStore, layout: Layout) {
    let applied = StoreCheckpoint {
        height: Height(1),
        scan_from: Position::default(),
        index: IndexLevel::None,
        state_lag: 0,
    };
    let checkpoint = Some((applied, Manifest::default()));
    store.sync().unwrap();
    store.replace_checkpoint_file(CheckpointFile { checkpoint, layout, has_run_files: true }).unwrap();
}

/// Fills all three tables as release 0.6.0 does, and returns the state that a release with this layout reads from them.
fn old_store(directory: &Path, layout: Layout) -> Vec<Pair> {
    let store = SledStore::open(directory, CACHE_BYTES).unwrap();
    let paged: Model = (0..60).map(|number| (key(number), vec![1; 200])).collect();
    paged.iter().for_each(|(key, value)| store.set(Table::State, key, Some(value)).unwrap());
    let mut model = if layout >= Layout::Paged { paged } else { Model::new() };
    for number in 50..70 {
        let value = (number % 3 > 0).then(|| vec![2; 300]);
        let sealed = value.as_ref().map_or(Vec::new(), |value| seal(Table::State, &key(number), value));
        store.write(Table::State.name(), &key(number), Some(sealed)).unwrap();
        model.remove(&key(number));
        model.extend(value.map(|value| (key(number), value)));
    }
    let set = |number| encode(&(key(number), 1_u8, vec![3_u8; 400]));
    let removed = |number| encode(&(key(number), 0_u8));
    let folded = |number| encode(&(key(number), 2_u8));
    let log =
        [[set(1), set(2), set(52)], [removed(1), removed(3), set(80)], [folded(2), removed(53), set(3)]];
    for (changes, number) in log.iter().zip(7_u64..) {
        let progress: Progress = (7, 0, Some((8, vec![0; 32])));
        let row = [encode(&progress), changes.concat()].concat();
        store
            .write(LOG, &number.to_be_bytes(), Some(seal(Table::State, &number.to_be_bytes(), &row)))
            .unwrap();
    }
    if layout == Layout::Logged {
        model.extend([3, 52, 80].map(|number| (key(number), vec![3; 400])));
        model.retain(|other, _| ![key(1), key(53)].contains(other));
    }
    declare(&store, layout);
    model.into_iter().collect()
}

/// Kills the migration after every `step` writes, until it completes. Returns the resulting state and the number of kills.
fn migrated_with_kills(directory: &Path, step: usize) -> (Vec<Pair>, usize) {
    for kills in 0.. {
        // Each attempt repeats the writes of its last batch, so it gets more than the previous one.
        WRITES_LEFT.set(kills * step);
        let opened = SledStore::open(directory, CACHE_BYTES);
        WRITES_LEFT.set(usize::MAX);
        if let Ok(store) = opened {
            assert!(
                [Table::State.name(), LOG].iter().all(|table| store.rows(table, &[]).unwrap().is_empty())
            );
            return (store.range(Table::State, &[], &[0xff; 32], usize::MAX).unwrap(), kills);
        }
    }
    unreachable!()
}

#[test]
fn r73d_every_layout_is_migrated_whole_wherever_it_is_killed() {
    for (layout, step) in [(Layout::Rows, 5), (Layout::Paged, 3), (Layout::Logged, 1)] {
        let directory = tempfile::tempdir().unwrap();
        let model = old_store(directory.path(), layout);
        let (state, kills) = migrated_with_kills(directory.path(), step);
        assert!(state == model && kills >= 4, "{layout:?} after {kills} kills");
    }
}

#[test]
fn r73d_a_log_that_is_removed_first_is_found() {
    let directory = tempfile::tempdir().unwrap();
    let model = old_store(directory.path(), Layout::Logged);
    StoreBug::inject(Some(StoreBug::LogRemovedFirst));
    assert!(migrated_with_kills(directory.path(), 1).0 != model);
}

#[test]
fn an_earlier_release_can_read_the_store_until_the_next_checkpoint() {
    let directory = tempfile::tempdir().unwrap();
    old_store(directory.path(), Layout::Rows);
    let store = SledStore::open(directory.path(), CACHE_BYTES).unwrap();
    assert_eq!(store.checkpoint_file.lock().layout, Layout::Paged);
    let applied = StoreCheckpoint { height: Height(9), state_lag: 4, ..store.applied().unwrap() };
    store.checkpoint(applied, &Manifest::default()).unwrap();
    drop(store);
    let store = SledStore::open(directory.path(), CACHE_BYTES).unwrap();
    assert_eq!(store.checkpoint_file.lock().layout, Layout::Compact);
    assert_eq!(store.applied(), Some(applied));
}

#[test]
fn every_layout_is_read_in_pages_of_any_size_without_a_write() {
    for layout in [Layout::Rows, Layout::Paged, Layout::Logged] {
        let directory = tempfile::tempdir().unwrap();
        let model = old_store(directory.path(), layout);
        WRITES_LEFT.set(0);
        let store = SledStore::open_unmigrated(directory.path(), CACHE_BYTES).unwrap();
        for (from, (key, _)) in model.iter().enumerate() {
            for max in [1, 3, usize::MAX] {
                let found = store.range(Table::State, key, &[0xff; 32], max).unwrap();
                assert!(found.iter().eq(model[from..].iter().take(max)), "{layout:?} from {from}");
            }
        }
        WRITES_LEFT.set(usize::MAX);
    }
}

#[test]
fn a_damaged_or_missing_row_of_the_log_is_reported() {
    for row in [Some(vec![0; 60]), None] {
        let directory = tempfile::tempdir().unwrap();
        old_store(directory.path(), Layout::Logged);
        let store = SledStore::open_unmigrated(directory.path(), CACHE_BYTES).unwrap();
        store.write(LOG, &8_u64.to_be_bytes(), row).unwrap();
        assert!(matches!(store.read_old_state(), Err(StoreError::Damaged { table: "changes", .. })));
    }
}
