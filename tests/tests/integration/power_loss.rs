//! Tests the journal and the state store in real processes that lose power. `kill -9` keeps the page cache, so it
//! cannot reveal a missing sync.

use crate::machine::{self, Loss, change, lose_power, root, simulated};
use quorate_journal::{FsDisk, Journal, Options, Owner};
use quorate_kernel::control::{Crash, Request};
use quorate_ledger::{SledStore, Store, Table};
use std::fs;
use std::io::{BufRead, BufReader};
use std::process::Command;
use std::sync::Arc;

/// The number of power losses in each test of the store.
const LOSSES_OF_THE_STORE: u32 = 12;
/// The bytes of values for which the store makes very roughly one disk operation.
const BYTES_PER_OPERATION: u32 = 4_000;
const LOSSES: [Loss; 4] = [Loss::Drop, Loss::Tear, Loss::Tear, Loss::Tear];

/// Runs a writer until it has printed `count` numbers, kills it so many disk `operations` later, and returns the last
/// number that it printed.
fn run_until(command: &mut Command, count: usize, operations: u32) -> u64 {
    let mut writer = machine::start(command);
    let lines = BufReader::new(writer.stdout.take().unwrap()).lines();
    let mut numbers = lines.map(|line| line.unwrap().parse::<u64>().unwrap());
    let mut acknowledged: Vec<u64> = numbers.by_ref().take(count).collect();
    change(Request::Crash(Crash::Kill, operations));
    acknowledged.extend(numbers);
    let status = writer.wait().unwrap();
    assert!(acknowledged.len() >= count && status.code().is_none(), "{status} after {acknowledged:?}");
    assert!(acknowledged.is_sorted());
    *acknowledged.last().unwrap()
}

/// Runs `power_loss_writer` in a mode, as [`run_until`] does.
fn write(mode: &str, count: usize, operations: u32) -> u64 {
    run_until(machine::command("power_loss_writer").arg(mode).arg(root()), count, operations)
}

/// Checks that the journal's records are numbered consecutively from 1 after a power loss, and returns their
/// count.
fn journal_records() -> u64 {
    let options = Options { segment_bytes: 64 * 1024, record_bytes_max: 16 * 1024 };
    let (journal, recovered) =
        Journal::open(Arc::new(FsDisk), &root().join("journal"), Owner::Votes([7; 16]), options).unwrap();
    let mut number = 0;
    for entry in journal.scan(journal.first()) {
        let entry = entry.unwrap();
        number += 1;
        assert_eq!((entry.sequence, entry.kind), (number, 1));
        assert_eq!(entry.payload[..8], number.to_le_bytes());
        assert_eq!(entry.payload.len(), 8 + (number * 337 % 4000) as usize);
        assert!(entry.payload[8..].iter().all(|byte| *byte == number as u8 | 1));
    }
    assert_eq!(recovered.records, number);
    number
}

/// Writes to a plain sled database, cuts the power, and returns the last acknowledged key.
fn lose_power_under_sled(mode: &str) -> u64 {
    // Make the empty database durable, so that any loss is due only to its unsynced content.
    drop(sled::open(root().join("sled")).unwrap());
    machine::sync();
    let acknowledged = write(mode, 200, 0);
    lose_power(Loss::Drop);
    acknowledged
}

#[test]
#[ignore = "needs root or user namespaces"]
fn a_plain_sled_flush_loses_acknowledged_data() {
    simulated(|| {
        let acknowledged = lose_power_under_sled("sled");
        let found = sled::open(root().join("sled")).map_or(0, |database| database.len() as u64);
        assert!(found < acknowledged, "{found} of {acknowledged} have survived, although sled never syncs");
    });
}

#[test]
#[ignore = "needs root or user namespaces"]
fn sled_with_a_sync_of_our_own_keeps_it() {
    simulated(|| {
        let acknowledged = lose_power_under_sled("sled-synced");
        let database = sled::open(root().join("sled")).unwrap();
        for number in 1..=acknowledged {
            assert!(database.contains_key(number.to_be_bytes()).unwrap(), "{number} of {acknowledged}");
        }
    });
}

fn store_writer(keys: u32, value_bytes: u32) -> Command {
    let mut command = machine::command("store_writer");
    command.arg(root()).args([keys, value_bytes].map(|number| number.to_string()));
    command
}

/// Checks that the state store's last checkpoint (durable point) survives a power loss after any amount of
/// later writing. sled overwrites obsolete parts of its log, so their replacements must be durable by then.
#[test]
#[ignore = "needs root or user namespaces"]
fn a_checkpoint_of_the_store_is_a_floor_however_much_is_written_behind_it() {
    check_floor(6_000, 150, Loss::Tear);
}

/// Checks that the state store's last checkpoint (durable point) survives a power loss with large values,
/// whose tree nodes sled stores in files beside its log.
#[test]
#[ignore = "needs root or user namespaces"]
fn a_checkpoint_of_the_store_is_a_floor_under_large_values() {
    check_floor(300, 40_000, Loss::Tear);
}

/// Checks that the state store's last checkpoint (durable point) survives when files that sled's log refers
/// to are lost. sled skips such a record and applies the later ones.
#[test]
#[ignore = "needs root or user namespaces"]
fn a_checkpoint_of_the_store_is_a_floor_when_the_log_outlives_the_files_that_it_names() {
    check_floor(300, 40_000, Loss::Names);
}

/// Checks that the snapshot which sled writes on opening is durable. sled removes the old one, and may be
/// unable to recover without either.
#[test]
#[ignore = "needs root or user namespaces"]
fn the_snapshot_that_an_opening_writes_is_durable_before_any_checkpoint() {
    simulated(|| {
        let snapshots = || -> Vec<_> {
            let files = fs::read_dir(root().join("state/sled")).unwrap().map(|file| file.unwrap().path());
            files.filter(|file| file.file_stem().unwrap() == "snap").collect()
        };
        run_until(&mut store_writer(100, 150), 1, 0);
        assert!(machine::start(&mut store_writer(0, 0)).wait().unwrap().success());
        let written = snapshots();
        lose_power(Loss::Drop);
        assert_eq!((written.len(), snapshots()), (1, written));
    });
}

#[test]
#[ignore = "needs root or user namespaces"]
fn r65_a_blob_that_is_not_synced_is_found() {
    simulated(|| {
        lose_power_repeatedly(300, 40_000, Loss::Drop, "BlobNotSynced").unwrap_err();
    });
}

fn check_floor(keys: u32, value_bytes: u32, loss: Loss) {
    simulated(|| lose_power_repeatedly(keys, value_bytes, loss, "").unwrap());
}

/// Repeatedly cuts the power while a store is written, and reports any data that is lost although a
/// checkpoint covered it.
fn lose_power_repeatedly(keys: u32, value_bytes: u32, loss: Loss, bug: &str) -> Result<(), String> {
    for number in 0..LOSSES_OF_THE_STORE {
        // Somewhere on the way to the next checkpoint.
        let operations = keys * value_bytes / BYTES_PER_OPERATION * number / LOSSES_OF_THE_STORE;
        let noted = run_until(store_writer(keys, value_bytes).env("QUORATE_STORE_BUG", bug), 1, operations);
        lose_power(loss);
        let failed = |error| format!("loss {number}: {error}");
        let store = SledStore::open(&root().join("state"), 1 << 20).map_err(failed)?;
        assert!(store.applied().is_some_and(|applied| applied.height.0 >= noted));
        let found = store.range(Table::State, &[], &[u8::MAX; 32], keys as usize + 1).map_err(failed)?;
        let rounds = found.iter().map(|(_, value)| u64::from_le_bytes(*value.first_chunk().unwrap()));
        let old = rounds.filter(|round| *round < noted).count();
        if (found.len(), old) != (keys as usize, 0) {
            return Err(format!(
                "loss {number}: {} keys, of which {old} are older than round {noted}",
                found.len()
            ));
        }
    }
    Ok(())
}

#[test]
#[ignore = "needs root or user namespaces"]
fn the_journal_keeps_what_it_acknowledged() {
    simulated(|| {
        for (operations, loss) in (1..).zip(LOSSES) {
            let acknowledged = write("journal", 150, operations);
            lose_power(loss);
            let found = journal_records();
            assert!(found >= acknowledged, "{loss:?}: {found} of {acknowledged}");
            fs::remove_dir_all(root().join("journal")).unwrap();
            machine::sync();
        }
    });
}

#[test]
#[ignore = "needs root or user namespaces"]
fn the_journal_goes_on_after_kills_and_power_losses_in_turn() {
    simulated(|| {
        let mut acknowledged = 0;
        for (operations, loss) in (1..).zip(LOSSES) {
            // Killed without a power loss: a second process goes on with what the page cache holds.
            for _ in 0..2 {
                let last = write("journal", 20, operations);
                assert!(last > acknowledged);
                acknowledged = last;
            }
            lose_power(loss);
            let found = journal_records();
            assert!(found >= acknowledged, "{loss:?}: {found} of {acknowledged}");
        }
    });
}
