//! Tests of the store against a map, and of its size on disk and in memory.

mod recovery;

use super::*;
use crate::keys::{Position, Table, inverted};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use std::collections::BTreeMap;
use tempfile::TempDir;

const LIMIT: MemoryLimit = MemoryLimit(64 * 1024);

fn create(reserve_bytes: u64) -> (TempDir, Store) {
    let directory = tempfile::tempdir().unwrap();
    let chain = quorate_types::ChainId([0; 32]);
    let coverage = Coverage { chain, history: true, floor: Height::ZERO, durable: None, block: None };
    let store = Store::create(directory.path(), reserve_bytes, LIMIT, coverage).unwrap();
    (directory, store)
}

/// Adds an entry to [`Table::Assets`], whose keys start with 1.
fn add(batch: &mut Batch, key: &[u8], value: Option<&[u8]>) {
    match value {
        Some(value) => batch.put_with(Table::Assets, &[key], |bytes| bytes.extend_from_slice(value)),
        None => batch.delete(Table::Assets, &[key]),
    }
}

fn write_run(store: &Store, height: u64, fill: impl FnOnce(&mut Batch)) {
    let mut batch = Batch::default();
    fill(&mut batch);
    store.write(Height(height), &mut batch);
    store.flush(Some(Height(height)), None).unwrap();
}

/// Returns a key that is likely to share a long prefix with others, and to end near a boundary of the fast comparisons.
fn random_key(random: &mut StdRng) -> Vec<u8> {
    let mut key = vec![0; [0, 9, 13, 29, 40, 60][random.random_range(0..6)]];
    key.extend((0..random.random_range(0..5)).map(|_| [0, 1, 255][random.random_range(0..3)]));
    key
}

#[test]
fn scans_agree_with_a_map_across_batches_flushes_and_merges() {
    let (_directory, store) = create(0);
    let mut random = StdRng::seed_from_u64(1);
    let mut model = BTreeMap::new();
    let mut batch = Batch::default();
    for height in (1..=200).map(Height) {
        for _ in 0..random.random_range(0..60) {
            let key = random_key(&mut random);
            let value = vec![random.random(); [0, 3, 127, 900][random.random_range(0..4)]];
            let value = random.random_bool(0.8).then_some(value);
            add(&mut batch, &key, value.as_deref());
            model.insert(Table::Assets.key(&[&key]), value);
        }
        store.write(height, &mut batch);
        if random.random_bool(0.1) {
            store.flush(Some(height), None).unwrap();
            store.merge(Height::ZERO, &|| false).unwrap();
        }
        let mut bounds = [(); 2].map(|()| Table::Assets.key(&[&random_key(&mut random)]));
        bounds.sort();
        let [low, high] = bounds;
        let is_live = |entry: &Entry| entry.1.is_some();
        let expected =
            model.range(low.clone()..=high.clone()).map(|(key, value)| (key.clone(), value.clone()));
        let mut expected: Vec<_> = expected.filter(is_live).collect();
        for reverse in [false, true] {
            let mut found = store.scan(&low, &high, reverse, usize::MAX).unwrap();
            assert!(found.iter().take(5).eq(&store.scan(&low, &high, reverse, 5).unwrap()));
            found.retain(is_live);
            assert!(found == expected, "height {height}, reverse: {reverse}");
            expected.reverse();
        }
    }
}

#[test]
fn the_layout_of_a_run_is_that_of_format_3() {
    let (directory, store) = create(0);
    write_run(&store, 1, |batch| {
        add(batch, &[7, 8], Some(&[9]));
        add(batch, &[7, 9], None);
    });
    let mut page = vec![0, 3, 1, 7, 8, 2, 9, 2, 1, 9, 0];
    checksum::seal(&mut page);
    let mut items = borsh::to_vec(&vec![(vec![1_u8, 7, 9], page.len() as u64)]).unwrap();
    checksum::seal(&mut items);
    let length = (items.len() as u64).to_le_bytes().to_vec();
    let path = directory.path().join("0000000000.run");
    let bytes = std::fs::read(&path).unwrap();
    assert_eq!(bytes, [page, items, length].concat());

    for at in 0..bytes.len() {
        let mut flipped = bytes.clone();
        flipped[at] ^= 0x10;
        for damaged in [&flipped, &bytes[..at]] {
            std::fs::write(&path, damaged).unwrap();
            let read = Store::open(directory.path(), 0, LIMIT, Height::ZERO)
                .and_then(|it| it.scan(&[0], &[2], false, 9));
            assert!(matches!(read, Err(HistoryError::Unusable(_))), "byte {at}: {read:?}");
        }
    }
}

#[test]
fn the_page_keys_of_a_large_run_stay_within_their_cache() {
    let (_directory, store) = create(0);
    let keys: Vec<_> = (0..700_u16).map(|number| [number.to_be_bytes(); 20].concat()).collect();
    write_run(&store, 1, |batch| keys.iter().for_each(|key| add(batch, key, Some(&[key[1]; 8_192]))));
    for key in &keys {
        let stored = Table::Assets.key(&[key]);
        assert_eq!(store.find(&stored, stored.len(), Height(1)).unwrap(), Some(vec![key[1]; 8_192]));
        assert!(store.memory_bytes() <= LIMIT.page_keys() + store.disk_bytes() as usize / 5_000);
    }
    for reverse in [false, true] {
        assert_eq!(store.scan(&[0], &[2], reverse, usize::MAX).unwrap().len(), keys.len());
    }
}

#[test]
fn disk_use_is_flat_under_pruning() {
    const RETAINED: u64 = 40;
    const BLOCK_BYTES: u64 = 40_000;
    let (_directory, store) = create(0);
    let value = [1_u8; BLOCK_BYTES as usize / 2];
    for height in 1..=6 * RETAINED {
        // Each block has a transaction, creates a state entry, and deletes the entry of the previous block.
        write_run(&store, height, |batch| {
            let version = inverted(Height(height));
            batch.put(Table::Rows, &[&Position::new(Height(height), 0).bytes()], &value);
            batch.put(Table::State, &[&[height as u8; 32], &version], &value);
            batch.put(Table::State, &[&[height as u8 - 1; 32], &version], &());
        });
        let floor = height.saturating_sub(RETAINED);
        while store.merge(Height(floor), &|| false).unwrap() {}
        assert!(store.disk_bytes() < RETAINED * BLOCK_BYTES * 3 / 2, "height {height}");
        let oldest = store.version(Table::State, &[floor as u8; 32], Height(floor)).unwrap();
        assert_eq!(oldest.is_some(), floor > 0);
    }
    let versions = store.scan(&[Table::State as u8], &[Table::Nodes as u8], false, usize::MAX).unwrap();
    assert!(versions.len() < 3 * RETAINED as usize, "deleted entries must leave no trace");
}

#[test]
fn a_crowded_store_is_merged_without_reviving_deleted_entries() {
    let (_directory, store) = create(0);
    for number in 0..RUNS_MAX as u8 {
        assert!(!store.is_crowded());
        write_run(&store, number.into(), |batch| {
            add(batch, &[number], None);
            add(batch, &[number + 1], Some(&[number]));
        });
    }
    assert!(store.is_crowded() && store.merge(Height::ZERO, &|| false).unwrap() && !store.is_crowded());
    assert_eq!(store.scan(&[0], &[2], false, 100).unwrap(), [(vec![1, 64], Some(vec![63]))]);
}

#[test]
fn the_store_leaves_the_reserve_to_the_ledger() {
    assert_eq!((free_bytes_needed(500, 0, 1), free_bytes_needed(500, 9_000, 30)), (508, 4_030));
    let (_directory, store) = create(u64::MAX);
    let mut batch = Batch::default();
    add(&mut batch, &[], Some(&[]));
    store.write(Height(1), &mut batch);
    let refused = store.flush(Some(Height(1)), None);
    assert!(
        matches!(refused, Err(HistoryError::Io(error)) if error.kind() == std::io::ErrorKind::StorageFull)
    );
    assert_eq!((store.coverage().durable, store.disk_bytes()), (None, 0));
}
