//! Tests that a ledger rebuilds a damaged index file alone, keeps committing, and gives no wrong answer meanwhile.

use super::storage::committed_to;
use super::*;
use quorate_types::receipt::accounts_of;
use std::time::{Duration, Instant};

/// The height at which every index file has a page beside its root, which only opening reads.
const HEIGHT: u64 = 120;

fn chain(disk: &MemDisk, store: &MemoryStore) -> Opened {
    let mut opened = memory(disk, store).unwrap();
    committed_to(&mut opened.ledger, HEIGHT);
    opened.ledger.checkpoint().unwrap();
    opened
}

/// Asserts that a lookup has the expected result or is refused for a rebuild. Returns whether it was refused.
fn is_refused<T: PartialEq + std::fmt::Debug>(found: Result<T, LedgerError>, expected: &T) -> bool {
    match &found {
        Ok(found) => assert_eq!(found, expected),
        Err(error) => assert!(error.is_index_rebuilding(), "{error}"),
    }
    found.is_err()
}

/// Looks up everything in the blocks from the height `first` on, and returns the number of refused lookups.
fn refusals(reader: &Reader, first: u64) -> usize {
    let mut refused = Vec::new();
    let mut histories: BTreeMap<AccountId, Vec<(Height, u32)>> = BTreeMap::new();
    for height in (first..=reader.tip().height.0).rev().map(Height) {
        let committed = reader.block(height).unwrap().unwrap();
        let by_hash = reader.block_by_hash(committed.block.hash());
        refused.push(is_refused(by_hash.map(|found| found.is_some()), &true));
        for (index, transaction) in committed.block.transactions.iter().enumerate().rev() {
            let place = (height, index as u32);
            let found = reader.transaction(transaction.id());
            refused.push(is_refused(found.map(|found| found.map(|at| (at.height, at.index))), &Some(place)));
            for account in accounts_of(transaction, &committed.receipts[index]) {
                histories.entry(account).or_default().push(place);
            }
        }
    }
    for (account, places) in histories {
        let mut found = reader.history(account, None, HISTORY_PAGE_MAX);
        if let Ok(found) = &mut found {
            found.retain(|(height, _)| height.0 >= first);
        }
        refused.push(is_refused(found, &places));
    }
    refused.into_iter().filter(|is_refused| *is_refused).count()
}

fn settle(ledger: &Ledger) {
    while ledger.write_behind(50).unwrap() {}
}

fn damaged_files(opened: &Opened) -> u64 {
    opened.reader.store_usage().damaged_index_files
}

/// Waits until the ledger's background threads make a condition hold. Panics if the ledger fails, or after two minutes.
fn wait_until(opened: &Opened, what: &str, holds: impl Fn() -> bool) {
    let began = Instant::now();
    while !holds() {
        assert_eq!(opened.reader.failure(), None);
        assert!(began.elapsed() < Duration::from_mins(2), "never: {what}");
        std::thread::sleep(Duration::from_millis(10));
    }
}

#[test]
fn a_lost_or_damaged_index_file_is_rebuilt_alone_while_blocks_are_committed() {
    let disk = MemDisk::new(69);
    let store = MemoryStore::default();
    drop(chain(&disk, &store));
    for index in Index::ALL {
        let run = *store.manifest().of(index).next().unwrap();
        let path = store.run_directory().unwrap().path_of(&run);
        let intact = store.disk.contents(&path).unwrap();
        // The file is lost, empty, or damaged in its first page or in its root.
        for harm in 0..4 {
            match harm {
                0 => store.disk.remove(&path).unwrap(),
                1 => drop(store.disk.create(&path, 0).unwrap()),
                2 => store.disk.damage(&path, 40, &[0xa5; 8]).unwrap(),
                _ => store.disk.damage(&path, intact.len() as u64 - 8, &[0xa5; 8]).unwrap(),
            }
            let mut opened = memory(&disk, &store).unwrap();
            assert_eq!(opened.report.rebuilt, None);
            assert!(refusals(&opened.reader, 1) > 0, "{index:?}, harm {harm}");
            assert_eq!(damaged_files(&opened), 1);
            if harm == 0 {
                assert!(opened.ledger.write_behind(50).unwrap());
                commit_next(&mut opened.ledger).unwrap();
                opened.ledger.checkpoint().unwrap();
                assert_eq!(
                    refusals(&opened.reader, opened.ledger.tip().height.0) > 0,
                    index == Index::History
                );
            }
            settle(&opened.ledger);
            assert_eq!((refusals(&opened.reader, 1), damaged_files(&opened)), (0, 0));
            assert!(store.disk.contents(&path).unwrap() == intact);
        }
    }
}

#[test]
fn a_rebuild_waits_for_disk_space_and_for_an_unreadable_block_but_holds_up_no_other() {
    let disk = MemDisk::new(63);
    let store = MemoryStore::default();
    let opened = chain(&disk, &store);
    Index::ALL.into_iter().for_each(|index| damage_run(&store, index));
    assert!(refusals(&opened.reader, 1) > 0);
    let obstacle = || opened.reader.index_repair_obstacle().unwrap_or_default();
    // The disk fills up after the first rebuild has started.
    assert!(opened.ledger.write_behind(50).unwrap());
    store.disk.set_capacity(0);
    settle(&opened.ledger);
    assert_eq!(damaged_files(&opened), 3);
    assert_eq!(obstacle(), "the rebuild needs 1 MiB of free disk space");

    store.disk.set_capacity(u64::MAX);
    let place = opened.ledger.shared.block_place(Height(60)).unwrap().unwrap();
    // The index of block hashes needs neither record, and that of transaction ids needs no commit.
    for (record, waiting) in [(place.body, 2), (place.commit, 1)] {
        let segment = Path::new("/journal").join(format!("{:010}.journal", record.segment));
        let at = record.offset + 100;
        let intact = disk.contents(&segment).unwrap()[at as usize];
        disk.damage(&segment, at, &[!intact]).unwrap();
        settle(&opened.ledger);
        assert_eq!((damaged_files(&opened), &*obstacle()), (waiting, "block 60 cannot be read"));
        disk.damage(&segment, at, &[intact]).unwrap();
    }
    settle(&opened.ledger);
    assert_eq!((refusals(&opened.reader, 1), damaged_files(&opened), &*obstacle()), (0, 0, ""));
}

#[test]
fn a_rebuild_needs_no_pruned_block() {
    let disk = MemDisk::new(64);
    let store = MemoryStore::default();
    let mut opened = chain(&disk, &store);
    damage_run(&store, Index::Transactions);
    assert!(refusals(&opened.reader, 1) > 0);
    assert!(opened.ledger.write_behind(50).unwrap());
    opened.reader.snapshot_catalog().keep_from(Height(90)).unwrap();
    settle(&opened.ledger);
    opened.ledger.checkpoint().unwrap();
    assert_eq!((refusals(&opened.reader, 90), damaged_files(&opened)), (0, 0));
    assert_eq!(
        store.manifest().stored().find(|run| run.index == Index::Transactions).unwrap().first,
        Height(90)
    );
    assert_eq!(run_files(&store, Index::Transactions).len(), 1);
}

#[test]
fn an_idle_ledger_rebuilds_its_lost_index_files_in_the_background() {
    let data = tempfile::tempdir().unwrap();
    let mut opened = open_in(data.path(), &genesis()).unwrap();
    committed_to(&mut opened.ledger, 8);
    opened.ledger.checkpoint().unwrap();
    drop(opened);
    std::fs::remove_dir_all(data.path().join("state/runs")).unwrap();
    let opened = open_in(data.path(), &genesis()).unwrap();
    wait_until(&opened, "the index files are rebuilt", || damaged_files(&opened) == 0);
    assert_eq!((refusals(&opened.reader, 1), &opened.report.rebuilt), (0, &None));
    assert!(!data.path().join("state.damaged-1").exists());
}

#[test]
fn the_scrub_finds_a_damaged_index_file_and_goes_on() {
    let disk = MemDisk::new(65);
    let store = MemoryStore::default();
    let opened = chain(&disk, &store);
    damage_run(&store, Index::Transactions);
    while opened.ledger.scrub().unwrap() {}
    assert_eq!((damaged_files(&opened), opened.reader.failure()), (1, None));
}

#[test]
fn the_scrub_finds_an_index_file_that_was_deleted_while_it_was_open() {
    let disk = MemDisk::new(66);
    let store = MemoryStore::default();
    let opened = chain(&disk, &store);
    let path = run_files(&store, Index::Transactions).remove(0);
    let intact = store.disk.contents(&path).unwrap();
    store.disk.remove(&path).unwrap();
    opened.ledger.scrub().unwrap();
    assert_eq!((refusals(&opened.reader, 1), damaged_files(&opened)), (0, 1));
    settle(&opened.ledger);
    assert!(store.disk.contents(&path).unwrap() == intact && damaged_files(&opened) == 0);
}

#[test]
fn an_idle_ledger_without_a_scrub_notices_deleted_files() {
    let data = tempfile::tempdir().unwrap();
    let options = LedgerOptions { scrub_interval: Duration::ZERO, ..LedgerOptions::default() };
    let mut opened = options.with_native_executor().open_for_repair(data.path(), &genesis()).unwrap();
    committed_to(&mut opened.ledger, 8);
    opened.ledger.checkpoint().unwrap();
    let run = std::fs::read_dir(data.path().join("state/runs")).unwrap().next().unwrap().unwrap().path();
    std::fs::remove_file(run).unwrap();
    std::fs::remove_file(data.path().join("journal/chain/0000000001.journal")).unwrap();
    wait_until(&opened, "both deletions are noticed", || opened.reader.damaged_files_found() >= 2);
    assert_eq!(opened.reader.journal_damage().segments, 1);
}
