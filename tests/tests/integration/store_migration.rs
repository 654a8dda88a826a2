//! Tests the migration of a state store from before release 0.5, in a process whose simulated host loses
//! power at each disk operation.

use crate::simulated_host::{Loss, kill_at, lose_power, simulated, start, sync_disk};
use quorate_ledger::tools::{self, VerifyOptions};
use quorate_ledger::{NativeExecutor, SledStore, Store, Table, move_runs_to_table};
use quorate_tests::damage::{Folder, Story, small_ledger};
use quorate_types::codec::encode;
use std::fs;
use std::ops::ControlFlow;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

/// Returns a data directory with everything that earlier releases kept in the sled database: index runs as in release 0.4.0,
/// and the state in rows and in a log as in 0.6.0.
fn old_directory() -> (Story, Folder) {
    let (story, options) = small_ledger().unwrap();
    let data = tempfile::tempdir().unwrap();
    let mut opened = options.open(data.path(), &story.genesis).unwrap();
    story.tell_rest(&mut opened.ledger).unwrap();
    opened.ledger.checkpoint().unwrap();
    drop(opened);
    move_runs_to_table(&open_store(data.path())).unwrap();
    move_state_out_of_pages(data.path());
    let applied = data.path().join("state/applied");
    let note = fs::read(&applied).unwrap();
    let markers = [&b"compact"[..], &[0; 8], b"files"].concat();
    let old =
        &[note[..note.len() - blake3::OUT_LEN].strip_suffix(&markers[..]).unwrap(), b"logged"].concat()[..];
    fs::write(&applied, [old, blake3::hash(old).as_bytes()].concat()).unwrap();
    (story, Folder::load(data.path()).unwrap())
}

/// Moves half of the state's entries into rows of their own, and the others into the log of changes.
fn move_state_out_of_pages(data: &Path) {
    let sealed = |key: &[u8], value: &[u8]| {
        let covered = [&b"state\0"[..], &(key.len() as u64).to_le_bytes(), key, value].concat();
        [value, &blake3::hash(&covered).as_bytes()[..8]].concat()
    };
    let entries = open_store(data).range(Table::State, &[], &[u8::MAX; 32], usize::MAX).unwrap();
    let (rows, logged) = entries.split_at(entries.len() / 2);
    let open = || sled::Config::new().path(data.join("state/sled")).flush_every_ms(None).open().ok();
    // A thread of the closed store can hold its lock for a moment.
    let database = (0..1_000)
        .find_map(|_| {
            open().or_else(|| {
                std::thread::sleep(Duration::from_millis(10));
                None
            })
        })
        .unwrap();
    let table = |name| database.open_tree(name).unwrap();
    table("pages").clear().unwrap();
    for (key, value) in rows {
        table("state").insert(key, sealed(key, value)).unwrap();
    }
    for ((key, value), number) in logged.iter().zip((0_u64..).map(u64::to_be_bytes)) {
        let row = encode(&((0_u64, 0_u64, 0_u8), key, 1_u8, value));
        table("changes").insert(number, sealed(&number, &row)).unwrap();
    }
    database.flush().unwrap();
}

fn open_store(data: &Path) -> SledStore {
    SledStore::open(&data.join("state"), 1 << 20).unwrap()
}

fn has_rows_of_runs(data: &Path) -> bool {
    !open_store(data).range(Table::Runs, &[], &[u8::MAX], 1).unwrap().is_empty()
}

/// Opens the ledger, which must need no rebuild, hold the whole scripted test chain (`story`) and leave
/// nothing of the migration behind.
fn check(story: &Story, data: &Path) -> Result<(), String> {
    let options = quorate_ledger::LedgerOptions { background: false, ..Default::default() };
    let opened = options.open(data, &story.genesis).map_err(|error| error.to_string())?;
    opened.report.rebuilt.clone().map_or(Ok(()), Err)?;
    assert_eq!(opened.ledger.tip().height, story.truth.height());
    story.truth.check(&opened.ledger).map_err(|trouble| trouble.to_string())?;
    drop(opened);
    assert!(["sled.new", "migration"].iter().all(|name| !data.join("state").join(name).exists()));
    Ok(())
}

/// Migrates the data directory `old` of an earlier release in a process that is killed before one of its disk
/// operations. Returns whether the process finished first.
fn migrate_until(old: &Folder, data: &Path, operation: u32, options: &[&str]) -> bool {
    if data.exists() {
        fs::remove_dir_all(data).unwrap();
    }
    old.write(data).unwrap();
    sync_disk();
    kill_at(operation);
    let status = start(&[&["migrate-store", data.to_str().unwrap()], options].concat()).wait().unwrap();
    assert!(status.success() || status.code().is_none(), "operation {operation}: {status}");
    status.success()
}

#[test]
#[ignore = "needs root or user namespaces"]
fn r66_a_power_loss_at_any_point_of_the_migration_needs_no_rebuild() {
    simulated(|disk| {
        let (story, old) = old_directory();
        let data = disk.join("data");
        let is_finished = |operation: &u32| {
            let loss = [Loss::Drop, Loss::Tear, Loss::Names][*operation as usize % 3];
            let is_finished = migrate_until(&old, &data, *operation, &[]);
            lose_power(loss);
            check(&story, &data).unwrap_or_else(|why| panic!("operation {operation}, {loss:?}: {why}"));
            is_finished
        };
        let operations = (1..).find(is_finished).unwrap();
        assert!(operations > 20, "{operations}");
        println!("{operations} power losses");
    });
}

#[test]
#[ignore = "needs root or user namespaces"]
fn r66_dropping_the_old_runs_before_their_files_are_durable_is_found() {
    simulated(|disk| {
        let (story, old) = old_directory();
        let data = disk.join("data");
        assert!(migrate_until(&old, &data, u32::MAX, &["--old-runs-dropped-before-sync"]));
        lose_power(Loss::Drop);
        let found = check(&story, &data).unwrap_err();
        assert!(found.contains("index for heights"), "{found}");
    });
}

#[test]
fn the_tools_read_an_old_store_without_migrating_it() {
    let (story, old) = old_directory();
    let data = tempfile::tempdir().unwrap();
    old.write(data.path()).unwrap();
    let mut go_on = |_, _, _| ControlFlow::Continue(());
    let options = VerifyOptions::default().with_executor(Arc::new(NativeExecutor));
    let verified = options.verify(data.path(), &story.genesis, &mut go_on).unwrap();
    assert_eq!(verified.findings.listed(), []);
    let before = tools::stats(data.path(), &story.genesis, &mut go_on).unwrap();
    assert!(has_rows_of_runs(data.path()));
    check(&story, data.path()).unwrap();
    assert!(!has_rows_of_runs(data.path()));
    let after = tools::stats(data.path(), &story.genesis, &mut go_on).unwrap();
    assert_eq!((after.store_live_bytes(), after.indexes), (before.store_live_bytes(), before.indexes));
}
