//! Tests power loss under sled, the state store and the journal, on the files of a simulated host.

use crate::simulated_host::{Loss, kill_at, lose_power, simulated, start, sync_disk};
use quorate_journal::{FsDisk, Journal, Options, Owner};
use quorate_ledger::{SledStore, Store, Table};
use std::fs::{self, File};
use std::io::{BufRead, BufReader};
use std::path::Path;
use std::sync::Arc;

/// Number of power losses in one test of the store.
const STORE_LOSSES: u32 = 12;
/// Number of records that the tests of sled alone write.
const SLED_RECORDS: usize = 200;

/// Inserts and flushes records, calls `sync` with sled's log, and counts the records after a power loss.
fn sled_records_left(disk: &Path, sync: impl Fn(&File)) -> usize {
    let open = || sled::Config::new().path(disk.join("sled")).flush_every_ms(None).open().unwrap();
    let database = open();
    // Make the empty database durable, so that any loss is due only to its unsynced content.
    sync_disk();
    let log = File::open(disk.join("sled/db")).unwrap();
    for number in 0..SLED_RECORDS {
        database.insert(number.to_be_bytes(), vec![number as u8; 100]).unwrap();
        database.flush().unwrap();
        sync(&log);
    }
    lose_power(Loss::Drop);
    open().len()
}

#[test]
#[ignore = "needs root or user namespaces"]
fn a_plain_sled_flush_loses_acknowledged_data() {
    simulated(|disk| assert!(sled_records_left(&disk, |_| ()) < SLED_RECORDS));
}

#[test]
#[ignore = "needs root or user namespaces"]
fn sled_with_a_sync_of_our_own_keeps_it() {
    simulated(|disk| assert_eq!(sled_records_left(&disk, |log| log.sync_data().unwrap()), SLED_RECORDS));
}

/// Checks that the state store's last checkpoint (durable point) survives a power loss after any amount of
/// later writing. sled overwrites obsolete parts of its log, so their replacements must be durable by then.
#[test]
#[ignore = "needs root or user namespaces"]
fn a_checkpoint_of_the_store_is_a_floor_however_much_is_written_behind_it() {
    simulated(|disk| lose_power_repeatedly(&disk, &SMALL_VALUES, Loss::Tear, &[]).unwrap());
}

/// Checks that the state store's last checkpoint (durable point) survives a power loss with large values,
/// whose tree nodes sled stores in files beside its log.
#[test]
#[ignore = "needs root or user namespaces"]
fn a_checkpoint_of_the_store_is_a_floor_under_large_values() {
    simulated(|disk| lose_power_repeatedly(&disk, &LARGE_VALUES, Loss::Tear, &[]).unwrap());
}

/// Checks that the state store's last checkpoint (durable point) survives when files that sled's log refers
/// to are lost. sled skips such a record and applies the later ones.
#[test]
#[ignore = "needs root or user namespaces"]
fn a_checkpoint_of_the_store_is_a_floor_when_the_log_outlives_the_files_that_it_names() {
    simulated(|disk| lose_power_repeatedly(&disk, &LARGE_VALUES, Loss::Names, &[]).unwrap());
}

#[test]
#[ignore = "needs root or user namespaces"]
fn r65_a_blob_that_is_not_synced_is_found() {
    simulated(|disk| {
        lose_power_repeatedly(&disk, &LARGE_VALUES, Loss::Drop, &["--blob-not-synced"]).unwrap_err();
    });
}

/// Checks that the snapshot which sled writes on opening is durable. sled removes the old one, and may be
/// unable to recover without either.
#[test]
#[ignore = "needs root or user namespaces"]
fn the_snapshot_that_an_opening_writes_is_durable_before_any_checkpoint() {
    simulated(|disk| {
        let snapshots = || -> Vec<_> {
            let files = fs::read_dir(disk.join("state/sled")).unwrap().map(|file| file.unwrap().path());
            files.filter(|file| file.file_stem().unwrap() == "snap").collect()
        };
        write_store(&Load { keys: 100, ..SMALL_VALUES }, 0, &[]);
        let _store = SledStore::open(&disk.join("state"), 1 << 20).unwrap();
        let written = snapshots();
        lose_power(Loss::Drop);
        assert_eq!((written.len(), snapshots()), (1, written));
    });
}

/// The data that `damage write-store` writes in each round.
struct Load {
    keys: usize,
    value_bytes_max: usize,
    /// The number of disk operations over which the power losses are spread. It exceeds the number from one
    /// checkpoint to the next.
    operations: u32,
}

const SMALL_VALUES: Load = Load { keys: 2_000, value_bytes_max: 150, operations: 1_400 };
const LARGE_VALUES: Load = Load { keys: 300, value_bytes_max: 40_000, operations: 1_400 };

/// Writes to the store in a process that is killed `operations` disk operations after its first checkpoint.
/// Returns the rounds of the first and the last checkpoint that the process reported.
fn write_store(load: &Load, operations: u32, options: &[&str]) -> [u64; 2] {
    let sizes = [load.keys, load.value_bytes_max].map(|number| number.to_string());
    let mut writer = start(&[&["write-store", "state", &sizes[0], &sizes[1]], options].concat());
    let mut lines =
        BufReader::new(writer.stdout.take().unwrap()).lines().map(|line| line.unwrap().parse().unwrap());
    let first = lines.next().expect("the writer ended before its first checkpoint");
    kill_at(operations);
    let last = lines.last().unwrap_or(first);
    assert_eq!(writer.wait().unwrap().code(), None, "the writer ended before it was killed");
    [first, last]
}

/// Repeatedly cuts the power while a store is written, and reports any data that is lost although a
/// checkpoint covered it.
fn lose_power_repeatedly(disk: &Path, load: &Load, loss: Loss, options: &[&str]) -> Result<(), String> {
    let mut has_passed_a_checkpoint = false;
    for number in 0..STORE_LOSSES {
        let [first, noted] = write_store(load, number * load.operations / STORE_LOSSES, options);
        has_passed_a_checkpoint |= noted > first;
        lose_power(loss);
        let failed = |error| format!("loss {number}: {error}");
        let store = SledStore::open(&disk.join("state"), 1 << 20).map_err(failed)?;
        assert!(store.applied().is_some_and(|applied| applied.height.0 >= noted));
        let found = store.range(Table::State, &[], &[u8::MAX; 32], load.keys + 1).map_err(failed)?;
        let rounds = found.iter().map(|(_, value)| u64::from_le_bytes(*value.first_chunk().unwrap()));
        let old = rounds.filter(|round| *round < noted).count();
        if (found.len(), old) != (load.keys, 0) {
            return Err(format!("loss {number}: {old} of {} keys are older than round {noted}", found.len()));
        }
    }
    assert!(has_passed_a_checkpoint, "all losses came before the next checkpoint. Raise `operations`");
    Ok(())
}

/// Returns the payload of a journal record. The sizes range from 8 bytes to several sectors.
fn payload(sequence: u64) -> Vec<u8> {
    let mut payload = sequence.to_le_bytes().to_vec();
    payload.resize(8 + (sequence * 337 % 4000) as usize, sequence as u8 | 1);
    payload
}

/// Opens the journal, and checks that it has at least the acknowledged records, without a gap.
fn open_journal(disk: &Path, acknowledged: u64) -> Journal {
    let options = Options { segment_bytes: 64 * 1024, record_bytes_max: 16 * 1024 };
    let (journal, recovered) =
        Journal::open(Arc::new(FsDisk), &disk.join("journal"), Owner::Votes([7; 16]), options).unwrap();
    let mut count = 0;
    for entry in journal.scan(journal.first()) {
        let entry = entry.unwrap();
        count += 1;
        assert_eq!((entry.sequence, entry.kind), (count, 1));
        assert_eq!(entry.payload[..], payload(count));
    }
    assert_eq!(recovered.records, count);
    assert!(count >= acknowledged, "{count} of {acknowledged}");
    journal
}

#[test]
#[ignore = "needs root or user namespaces"]
fn the_journal_keeps_what_it_acknowledged() {
    simulated(|disk| {
        let mut acknowledged = 0;
        // Without a power loss, the journal is opened again with what the page cache holds.
        for loss in [Some(Loss::Drop), None, Some(Loss::Tear), Some(Loss::Names)].repeat(3) {
            let mut journal = open_journal(&disk, acknowledged);
            for count in 1..=50 {
                let sequence = journal.next_sequence();
                journal.append(1, &payload(sequence)).unwrap();
                if count % 3 == 0 {
                    journal.sync().unwrap();
                    acknowledged = sequence;
                }
            }
            if let Some(loss) = loss {
                lose_power(loss);
            }
        }
        open_journal(&disk, acknowledged);
    });
}
