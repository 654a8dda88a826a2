//! Tests the migration of a state store from before release 0.5, in a real process that loses power before
//! each of its syncs.

use quorate_ledger::tools::{self, VerifyOptions};
use quorate_ledger::{SledStore, Store, Table, move_runs_to_table};
use quorate_tests::damage::{Folder, Story, small_ledger};
use quorate_tests::power_loss::{Loss, preload, restore};
use std::fs;
use std::ops::ControlFlow;
use std::path::Path;
use std::process::Command;

/// Returns a data directory whose sorted index segments (runs) are rows in the sled database instead of
/// files, as release 0.4.0 wrote them.
fn old_directory() -> (Story, Folder) {
    let (story, options) = small_ledger().unwrap();
    let data = tempfile::tempdir().unwrap();
    let mut opened = options.open(data.path(), &story.genesis).unwrap();
    story.tell_rest(&mut opened.ledger).unwrap();
    opened.ledger.checkpoint().unwrap();
    drop(opened);
    move_runs_to_table(&open_store(data.path())).unwrap();
    let applied = data.path().join("state/applied");
    let note = fs::read(&applied).unwrap();
    let old = note[..note.len() - blake3::OUT_LEN].strip_suffix(b"files").unwrap();
    fs::write(&applied, [old, blake3::hash(old).as_bytes()].concat()).unwrap();
    (story, Folder::load(data.path()).unwrap())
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

/// Migrates the data directory `old` of an earlier release in a process that is killed before one of its
/// syncs, and then simulates a power loss. Returns whether the process finished first.
fn migrate_until(story: &Story, old: &Folder, sync: u64, loss: Loss, bug: &str) -> Result<bool, String> {
    let machine = tempfile::tempdir().unwrap();
    let (data, shadow) = (machine.path().join("data"), machine.path().join("shadow"));
    old.write(&data).unwrap();
    let mut command = Command::new(env!("CARGO_BIN_EXE_store_writer"));
    command.arg(&data).env("QUORATE_SHIM_KILL_AT_SYNC", sync.to_string()).env("QUORATE_STORE_BUG", bug);
    preload(&mut command, &data, &shadow).unwrap();
    let status = command.status().unwrap();
    assert!(status.success() || status.code().is_none(), "sync {sync}: {status}");
    restore(&data, &shadow, loss).unwrap();
    check(story, &data).map(|()| status.success())
}

#[test]
fn r66_a_power_loss_at_any_point_of_the_migration_needs_no_rebuild() {
    let (story, old) = old_directory();
    let rounds = std::env::var("QUORATE_MIGRATION_ROUNDS").map_or(1, |rounds| rounds.parse().unwrap());
    for round in 0..rounds {
        let is_finished = |sync: &u64| {
            let seed = round * 1_000 + sync;
            let loss = [Loss::Drop, Loss::Tear { seed }, Loss::Names][(round + sync) as usize % 3];
            migrate_until(&story, &old, *sync, loss, "")
                .unwrap_or_else(|why| panic!("sync {sync}, {loss:?}: {why}"))
        };
        let syncs = (1..).find(is_finished).unwrap();
        assert!(syncs > 20, "{syncs}");
        println!("round {round}: {syncs} power losses");
    }
}

#[test]
fn r66_dropping_the_old_runs_before_their_files_are_durable_is_found() {
    let (story, old) = old_directory();
    let found = migrate_until(&story, &old, u64::MAX, Loss::Drop, "OldRunsDroppedBeforeSync").unwrap_err();
    assert!(found.contains("index for heights"), "{found}");
}

#[test]
fn the_tools_read_an_old_store_without_migrating_it() {
    let (story, old) = old_directory();
    let data = tempfile::tempdir().unwrap();
    old.write(data.path()).unwrap();
    let mut go_on = |_, _, _| ControlFlow::Continue(());
    let verified = tools::verify(data.path(), &story.genesis, &VerifyOptions::default(), &mut go_on).unwrap();
    assert_eq!(verified.findings.listed(), []);
    let before = tools::stats(data.path(), &story.genesis, &mut go_on).unwrap();
    assert!(has_rows_of_runs(data.path()));
    check(&story, data.path()).unwrap();
    assert!(!has_rows_of_runs(data.path()));
    let after = tools::stats(data.path(), &story.genesis, &mut go_on).unwrap();
    assert_eq!((after.store_live_bytes(), after.indexes), (before.store_live_bytes(), before.indexes));
}
