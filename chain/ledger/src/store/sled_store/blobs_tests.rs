//! Tests that sled's unneeded blobs (files of large log records) are removed while the store is open, that
//! live ones stay, and that the log is decoded correctly.

use super::log_format::{SEGMENT_HEADER_BYTES, decode_log, decode_snapshot};
use super::*;
use crate::store::StoreBug;
use crate::tests::copy_directory;
use std::collections::BTreeSet;
use std::path::Path;
use tempfile::TempDir;

const TABLE: Table = Table::Blocks;
const KEYS: u8 = 40;

fn opened(directory: &Path) -> SledStore {
    SledStore::open(directory, 1 << 20).unwrap()
}

/// Returns a value so large that sixteen of them make a node that sled keeps in a separate file (a blob).
fn value(round: u8, key: u8) -> Vec<u8> {
    vec![round ^ key; if key == 7 { 140_000 } else { 20_000 }]
}

fn write_rounds(store: &SledStore, rounds: std::ops::Range<u8>) {
    for round in rounds {
        (0..KEYS).for_each(|key| store.set(TABLE, &[key], Some(&value(round, key))).unwrap());
    }
}

fn blob_names(directory: &Path) -> BTreeSet<u64> {
    let files = fs::read_dir(directory.join("sled/blobs")).unwrap();
    files.map(|file| file.unwrap().file_name().to_str().unwrap().parse().unwrap()).collect()
}

fn snapshot_bytes(directory: &Path) -> Vec<u8> {
    let sled = directory.join(SLED);
    fs::read(sled.join(files::snapshot_name(&sled).unwrap().unwrap())).unwrap()
}

/// Opens a copy of an open store. Returns the blobs (files of large log records) that sled's recovery needs,
/// if all values are those that the test wrote in `round`.
fn needed_after_a_kill(directory: &Path, round: u8) -> Option<BTreeSet<u64>> {
    let image = TempDir::new().unwrap();
    copy_directory(directory, image.path());
    let store = SledStore::open(image.path(), 1 << 20).ok()?;
    let is_intact = (0..KEYS).all(|key| store.get(TABLE, &[key]) == Ok(Some(value(round, key))));
    let snapshot = decode_snapshot(&snapshot_bytes(image.path())).unwrap();
    is_intact.then(|| snapshot.blobs.into_iter().map(|(_, blob)| blob).collect())
}

#[test]
fn an_open_store_keeps_exactly_the_blobs_that_recovery_needs() {
    let directory = TempDir::new().unwrap();
    for first in [0, 4, 8] {
        let store = opened(directory.path());
        write_rounds(&store, first..first + 4);
        // Small values fill segments, so that sled also moves pointers to blobs.
        for number in 0..3_000u32 {
            store.set(Table::Epochs, &(number % 50).to_be_bytes(), Some(&[first; 400])).unwrap();
        }
        store.sync().unwrap();
        let blobs = blob_names(directory.path());
        assert!(blobs.len() > 2);
        assert_eq!(needed_after_a_kill(directory.path(), first + 3), Some(blobs));
    }
}

#[test]
fn the_removal_of_a_live_blob_is_found() {
    let directory = TempDir::new().unwrap();
    let store = opened(directory.path());
    write_rounds(&store, 0..2);
    StoreBug::inject(Some(StoreBug::LiveBlobRemoved));
    store.sync().unwrap();
    StoreBug::inject(None);
    assert_eq!(needed_after_a_kill(directory.path(), 1), None);
}

#[test]
fn the_floor_does_not_rise_after_a_failed_sync() {
    let directory = TempDir::new().unwrap();
    let store = opened(directory.path());
    write_rounds(&store, 0..2);
    store.database().unwrap().flush().unwrap();
    let newest =
        directory.path().join("sled/blobs").join(blob_names(directory.path()).last().unwrap().to_string());
    let away = directory.path().join("away");
    fs::rename(&newest, &away).unwrap();
    // A link to itself cannot be opened.
    std::os::unix::fs::symlink(&newest, &newest).unwrap();
    let floor = fs::read(directory.path().join("floor")).unwrap();
    store.sync().unwrap_err();
    fs::rename(&away, &newest).unwrap();
    store.sync().unwrap_err();
    drop(store);
    assert_eq!(fs::read(directory.path().join("floor")).unwrap(), floor);
    assert!(SledStore::was_left_open(directory.path()));
}

#[test]
fn dead_blobs_go_without_a_checkpoint() {
    let directory = TempDir::new().unwrap();
    let store = opened(directory.path());
    write_rounds(&store, 0..1);
    let first = blob_names(directory.path());
    write_rounds(&store, 1..7);
    assert!(!first.is_empty() && first.is_disjoint(&blob_names(directory.path())));
}

#[test]
fn opening_removes_the_blobs_that_an_older_program_leaked() {
    let directory = TempDir::new().unwrap();
    let database = sled::Config::new().path(directory.path().join(SLED)).flush_every_ms(None).open().unwrap();
    let table = database.open_tree(TABLE.name()).unwrap();
    for (round, key) in (0..3).flat_map(|round| (0..KEYS).map(move |key| (round, key))) {
        table.insert([key], seal(TABLE, &[key], &value(round, key))).unwrap();
    }
    database.flush().unwrap();
    drop((table, database));
    // A database with neither a floor nor a checkpoint file counts as unfinished.
    fs::write(directory.path().join(APPLIED), b"").unwrap();
    let before = blob_names(directory.path());
    let _store = opened(directory.path());
    let after = blob_names(directory.path());
    assert!(after.len() < before.len());
    assert_eq!(needed_after_a_kill(directory.path(), 2), Some(after));
}

#[test]
fn a_sync_does_not_touch_older_blobs() {
    let directory = TempDir::new().unwrap();
    let store = opened(directory.path());
    write_rounds(&store, 0..1);
    store.sync().unwrap();
    // Listing the blobs or opening one of them would now fail.
    let blobs = directory.path().join("sled/blobs");
    fs::rename(&blobs, directory.path().join("away")).unwrap();
    fs::write(&blobs, b"").unwrap();
    for number in 0..2_000u32 {
        store.set(Table::Epochs, &number.to_be_bytes(), Some(&[1; 100])).unwrap();
    }
    let applied = StoreCheckpoint {
        height: Default::default(),
        scan_from: Default::default(),
        index: Default::default(),
        state_lag: 0,
    };
    store.checkpoint(applied, &Manifest::default()).unwrap();
}

#[test]
fn mutated_logs_and_snapshots_are_rejected_or_decode_without_a_panic() {
    let directory = TempDir::new().unwrap();
    write_rounds(&opened(directory.path()), 0..1);
    let log = fs::read(directory.path().join("sled/db")).unwrap();
    let log = &log[SEGMENT_HEADER_BYTES as usize..];
    // The records that create the tables.
    let (length, records) =
        (100..400).find_map(|length| Some((length, decode_log(&log[..length], 20)?))).unwrap();
    assert!(records.len() > 2);
    drop(opened(directory.path()));
    let snapshot = snapshot_bytes(directory.path());
    for seed in 0..2_000u32 {
        let [low, high, change, ..] = *blake3::hash(&seed.to_le_bytes()).as_bytes();
        let mutated = |bytes: &[u8]| {
            let mut bytes = bytes.to_vec();
            let at = usize::from(u16::from_le_bytes([low, high])) % bytes.len();
            bytes[at] ^= change.max(1);
            bytes
        };
        assert_eq!(decode_log(&mutated(&log[..length]), 20), None);
        let body = mutated(&snapshot[..snapshot.len() - 12]);
        let sealed = [&body[..], &[0; 8], &crc32fast::hash(&body).to_le_bytes()].concat();
        assert!(decode_snapshot(&sealed).is_none_or(|found| found.blobs.len() < body.len()));
    }
}
