//! Tests power loss with real processes. `kill -9` keeps the page cache, so only these tests detect a missing
//! sync.

use std::fs;
use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::Arc;
use std::time::Duration;

use quorate_journal::{FsDisk, Journal, Options, Owner};
use quorate_ledger::{SledStore, Store, Table};
use quorate_tests::power_loss::{Loss, preload, restore};

struct Machine {
    _folder: tempfile::TempDir,
    root: PathBuf,
    shadow: PathBuf,
}

impl Machine {
    fn new() -> Self {
        let folder = tempfile::tempdir().unwrap();
        let (root, shadow) = (folder.path().join("root"), folder.path().join("shadow"));
        fs::create_dir(&root).unwrap();
        Self { _folder: folder, root, shadow }
    }

    /// Runs the helper program `power_loss_writer` until it has acknowledged `count` records, kills it, and
    /// returns the last number it printed.
    fn run(&self, mode: &str, count: usize) -> u64 {
        let mut command = Command::new(env!("CARGO_BIN_EXE_power_loss_writer"));
        command.arg(mode).arg(&self.root);
        self.run_until(command, count, Duration::ZERO)
    }

    /// Runs any command until it has printed `count` numbers, kills it `later` after that, and returns the
    /// last number it printed.
    fn run_until(&self, mut command: Command, count: usize, later: Duration) -> u64 {
        command.stdin(Stdio::null()).stdout(Stdio::piped());
        preload(&mut command, &self.root, &self.shadow).unwrap();
        let mut writer = command.spawn().unwrap();
        let mut lines = BufReader::new(writer.stdout.take().unwrap()).lines().map_while(Result::ok);
        let mut acknowledged: Vec<u64> = Vec::new();
        while acknowledged.len() < count {
            let Some(line) = lines.next() else { break };
            acknowledged.push(line.parse().unwrap());
        }
        std::thread::sleep(later);
        writer.kill().unwrap();
        // What it printed before it died counts, except for a line cut short.
        acknowledged.extend(lines.filter_map(|line| line.parse::<u64>().ok()));
        writer.wait().unwrap();
        assert!(acknowledged.len() >= count, "the writer ended after {acknowledged:?}");
        assert!(acknowledged.is_sorted());
        *acknowledged.last().unwrap()
    }

    fn power_loss(&self, loss: Loss) {
        restore(&self.root, &self.shadow, loss).unwrap();
    }

    fn content(&self, name: &str) -> Option<String> {
        fs::read_to_string(self.root.join(name)).ok()
    }
}

/// Default number of power losses per store test. `QUORATE_STORE_LOSSES` overrides it.
const LOSSES_OF_THE_STORE: u64 = 12;
const LOSSES: [Loss; 4] =
    [Loss::Drop, Loss::Tear { seed: 1 }, Loss::Tear { seed: 2 }, Loss::Tear { seed: 3 }];

/// Checks that the journal's records are numbered consecutively from 1 after a power loss, and returns their
/// count.
fn journal_records(root: &Path) -> u64 {
    let options = Options { segment_bytes: 64 * 1024, record_bytes_max: 16 * 1024 };
    let (journal, recovered) =
        Journal::open(Arc::new(FsDisk), &root.join("journal"), Owner::Votes([7; 16]), options).unwrap();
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

#[test]
fn a_plain_sled_flush_loses_acknowledged_data() {
    let machine = Machine::new();
    // Make the empty database durable, so that any loss below is due only to its unsynced content.
    drop(sled::open(machine.root.join("sled")).unwrap());
    let acknowledged = machine.run("sled", 200);
    machine.power_loss(Loss::Drop);
    let found = sled::open(machine.root.join("sled")).map_or(0, |database| database.len() as u64);
    assert!(found < acknowledged, "{found} of {acknowledged}: the shim does not see that sled never syncs");
}

#[test]
fn sled_with_a_sync_of_our_own_keeps_it() {
    let machine = Machine::new();
    drop(sled::open(machine.root.join("sled")).unwrap());
    let acknowledged = machine.run("sled-synced", 200);
    machine.power_loss(Loss::Drop);
    let database = sled::open(machine.root.join("sled")).unwrap();
    for number in 1..=acknowledged {
        assert!(database.contains_key(number.to_be_bytes()).unwrap(), "{number} of {acknowledged}");
    }
}

fn store_writer(machine: &Machine, keys: usize, value_bytes: usize) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_store_writer"));
    command.arg(&machine.root).args([keys, value_bytes].map(|number| number.to_string()));
    command
}

/// Checks that the state store's last checkpoint (durable point) survives a power loss after any amount of
/// later writing. sled overwrites obsolete parts of its log, so their replacements must be durable by then.
#[test]
fn a_checkpoint_of_the_store_is_a_floor_however_much_is_written_behind_it() {
    check_floor(6_000, 150, |seed| Loss::Tear { seed });
}

/// Checks that the state store's last checkpoint (durable point) survives a power loss with large values,
/// whose tree nodes sled stores in files beside its log.
#[test]
fn a_checkpoint_of_the_store_is_a_floor_under_large_values() {
    check_floor(300, 40_000, |seed| Loss::Tear { seed });
}

/// Checks that the state store's last checkpoint (durable point) survives when files that sled's log refers
/// to are lost. sled skips such a record and applies the later ones.
#[test]
fn a_checkpoint_of_the_store_is_a_floor_when_the_log_outlives_the_files_that_it_names() {
    check_floor(300, 40_000, |_| Loss::Names);
}

/// Checks that the snapshot which sled writes on opening is durable. sled removes the old one, and may be
/// unable to recover without either.
#[test]
fn the_snapshot_that_an_opening_writes_is_durable_before_any_checkpoint() {
    let machine = Machine::new();
    let snapshots = || -> Vec<_> {
        let files = fs::read_dir(machine.root.join("state/sled")).unwrap().map(|file| file.unwrap().path());
        files.filter(|file| file.file_stem().unwrap() == "snap").collect()
    };
    machine.run_until(store_writer(&machine, 100, 150), 1, Duration::ZERO);
    let mut opens = store_writer(&machine, 0, 0);
    preload(&mut opens, &machine.root, &machine.shadow).unwrap();
    assert!(opens.status().unwrap().success());
    let written = snapshots();
    machine.power_loss(Loss::Drop);
    assert_eq!((written.len(), snapshots()), (1, written));
}

#[test]
fn r65_a_blob_that_is_not_synced_is_found() {
    lose_power_repeatedly(300, 40_000, |_| Loss::Drop, "BlobNotSynced").unwrap_err();
}

fn check_floor(keys: usize, value_bytes: usize, loss: impl Fn(u64) -> Loss) {
    lose_power_repeatedly(keys, value_bytes, loss, "").unwrap();
}

/// Repeatedly cuts the power while a store is written, and reports any data that is lost although a
/// checkpoint covered it.
fn lose_power_repeatedly(
    keys: usize,
    value_bytes: usize,
    loss: impl Fn(u64) -> Loss,
    bug: &str,
) -> Result<(), String> {
    let machine = Machine::new();
    let asked = std::env::var("QUORATE_STORE_LOSSES").ok();
    for seed in 0..asked.map_or(LOSSES_OF_THE_STORE, |losses| losses.parse().unwrap()) {
        let mut command = store_writer(&machine, keys, value_bytes);
        command.env("QUORATE_STORE_BUG", bug);
        // Somewhere on the way to the next checkpoint.
        let noted = machine.run_until(command, 1, Duration::from_millis(seed * 97 % 700));
        machine.power_loss(loss(seed));
        let failed = |error| format!("loss {seed}: {error}");
        let store = SledStore::open(&machine.root.join("state"), 1 << 20).map_err(failed)?;
        assert!(store.applied().is_some_and(|applied| applied.height.0 >= noted));
        let found = store.range(Table::State, &[], &[u8::MAX; 32], keys + 1).map_err(failed)?;
        let rounds = found.iter().map(|(_, value)| u64::from_le_bytes(*value.first_chunk().unwrap()));
        let old = rounds.filter(|round| *round < noted).count();
        if (found.len(), old) != (keys, 0) {
            return Err(format!(
                "loss {seed}: {} keys, of which {old} are older than round {noted}",
                found.len()
            ));
        }
    }
    Ok(())
}

#[test]
fn the_journal_keeps_what_it_acknowledged() {
    for loss in LOSSES {
        let machine = Machine::new();
        let acknowledged = machine.run("journal", 150);
        machine.power_loss(loss);
        let found = journal_records(&machine.root);
        assert!(found >= acknowledged, "{loss:?}: {found} of {acknowledged}");
    }
}

#[test]
fn the_journal_goes_on_after_kills_and_power_losses_in_turn() {
    let machine = Machine::new();
    let mut acknowledged = 0;
    for (round, loss) in LOSSES.into_iter().enumerate() {
        // Killed without a power loss: a second process goes on with what the page cache holds.
        for _ in 0..2 {
            let last = machine.run("journal", 20 + round);
            assert!(last > acknowledged);
            acknowledged = last;
        }
        machine.power_loss(loss);
        let found = journal_records(&machine.root);
        assert!(found >= acknowledged, "{loss:?}: {found} of {acknowledged}");
    }
}

#[test]
fn what_was_synced_survives_and_nothing_else() {
    let machine = Machine::new();
    fs::write(machine.root.join("there-before"), "from an earlier run").unwrap();
    machine.run("files", 1);
    assert_eq!(machine.content("unsynced").as_deref(), Some("content"), "the page cache survives a kill");
    machine.power_loss(Loss::Drop);

    let expected = [
        ("there-before", Some("from an earlier run")),
        ("synced", Some("content")),
        // Its name was synced with the directory, its content never was.
        ("unsynced", Some("")),
        ("old-name", Some("renamed")),
        ("new-name", None),
        ("replaced", Some("before")),
        ("replacement", None),
        ("removed", Some("still here")),
        ("nameless", None),
        ("overwritten", Some("before")),
        ("cut", Some("012\0\0\0")),
        ("duplicated", Some("through a duplicate")),
        ("direct", Some("durable at once")),
        ("copied", Some("copy me")),
        ("synced-directory/inside", Some("inside")),
    ];
    for (name, content) in expected {
        assert_eq!(machine.content(name).as_deref(), content, "{name}");
    }
    assert!(!machine.root.join("unsynced-directory").exists());
}

#[test]
fn tearing_keeps_some_unsynced_names_and_sectors() {
    let mut seen = [false; 4];
    for seed in 0..64 {
        let machine = Machine::new();
        machine.run("files", 1);
        machine.power_loss(Loss::Tear { seed });
        // Durable stays durable, whatever the seed.
        assert_eq!(machine.content("synced").as_deref(), Some("content"));
        assert_eq!(machine.content("direct").as_deref(), Some("durable at once"));
        let renamed = [machine.content("old-name"), machine.content("new-name")];
        assert!(renamed.iter().flatten().all(|content| content == "renamed"));
        assert!(renamed.iter().flatten().next().is_some(), "a rename does not lose the file");
        let replaced = machine.content("replaced");
        assert!(matches!(replaced.as_deref(), Some("before" | "after")), "{replaced:?}");
        let overwritten = machine.content("overwritten").unwrap();
        match overwritten.as_str() {
            "before" => seen[0] = true,
            "AFTER!" => seen[1] = true,
            other => panic!("a sector is whole: {other}"),
        }
        seen[if machine.content("nameless").is_some() { 2 } else { 3 }] = true;
        if seen == [true; 4] {
            return;
        }
    }
    panic!("64 seeds show both outcomes: {seen:?}");
}
