//! Tests of the passes that write the state, and of the replay that completes them after a crash.

use super::storage::committed_to;
use super::*;

/// Returns a genesis with so many further entries that the state is not written before every checkpoint.
fn large_genesis() -> &'static GenesisState {
    static GENESIS: LazyLock<GenesisState> = LazyLock::new(|| {
        let mut genesis = genesis();
        let entry = |number: u32| {
            (
                StateKey::DebitsByOthers(AccountId(blake3::hash(&number.to_le_bytes()).into())),
                StateValue::DebitsByOthers(1),
            )
        };
        genesis.entries.extend((0..263_000).map(entry));
        genesis
    });
    &GENESIS
}

fn open_large(disk: &MemDisk, store: &MemoryStore) -> Opened {
    manual()
        .open_with(Arc::new(disk.clone()), Path::new("/journal"), Box::new(store.clone()), large_genesis())
        .unwrap()
}

/// Lets the indexes get a checkpoint that the state lacks, cuts the power, and returns the report of the next opening.
fn reopened_with_a_lagging_state() -> OpenReport {
    let disk = MemDisk::new(1);
    let store = MemoryStore::default();
    let mut opened = open_large(&disk, &store);
    opened.ledger.set_checkpoint_blocks(4);
    committed_to(&mut opened.ledger, 5);
    while opened.ledger.write_behind(1_000).unwrap() {}
    committed_to(&mut opened.ledger, 7);
    assert_eq!(store.applied().unwrap().height, Height(5));
    let root = opened.ledger.root();
    drop(opened);
    store.lose_power();
    let again = open_large(&disk, &store);
    assert_eq!(again.ledger.root(), root);
    assert!(again.reader.transaction(transfer(1, 6, 2).id()).unwrap().is_some());
    again.report
}

#[test]
fn r73a_a_large_state_lags_behind_its_indexes_and_is_replayed() {
    let report = reopened_with_a_lagging_state();
    assert_eq!((report.replayed, report.from_kept_tree, report.rebuilt), (7, true, None));
}

#[test]
fn r73a_a_checkpoint_ahead_of_its_pass_is_found() {
    StoreBug::inject(Some(StoreBug::CheckpointAheadOfPass));
    assert!(reopened_with_a_lagging_state().rebuilt.is_some());
}

/// Commits a block without a sync while a pass runs. Then only the journal loses power, and the ledger opens again.
fn reopened_after_an_unsynced_commit() -> Opened {
    let disk = MemDisk::new(2);
    let store = MemoryStore::default();
    let mut opened = memory(&disk, &store).unwrap();
    opened.ledger.set_checkpoint_blocks(1);
    committed_to(&mut opened.ledger, 5);
    while opened.ledger.shared.inner().batches().next().is_some() {
        opened.ledger.write_behind(1).unwrap();
    }
    let block = fixture::next_block(&opened.ledger, (10..30).map(|from| transfer(from, 0, 2)).collect());
    let result = opened.ledger.execute(&block).unwrap().result;
    opened.ledger.settle(block.hash(), List::default(), certify(&block, &result)).unwrap();
    for _ in 0..20 {
        opened.ledger.write_behind(1).unwrap();
    }
    drop(opened);
    disk.power_loss(PowerLoss::Drop);
    memory(&disk, &store).unwrap()
}

fn is_whole(opened: &Opened) -> bool {
    opened.report.rebuilt.is_none() && super::damage::scrubbed(&opened.ledger).is_ok()
}

#[test]
fn r73a_a_pass_writes_only_what_the_journal_has_synced() {
    let opened = reopened_after_an_unsynced_commit();
    assert!(is_whole(&opened) && opened.ledger.tip().height == Height(6));
    StoreBug::inject(Some(StoreBug::UnsyncedStateWritten));
    assert!(!is_whole(&reopened_after_an_unsynced_commit()));
}

#[test]
fn r73c_a_leaf_that_is_not_verified_is_found() {
    for bug in [None, Some(StoreBug::LeafNotVerified)] {
        StoreBug::inject(bug);
        let store = MemoryStore::default();
        let opened = with(&MemDisk::new(3), &store, LedgerOptions { cache_bytes: 0, ..manual() }).unwrap();
        let key = StateKey::Account(id(30));
        store.set(Table::State, &key.hash().0, None).unwrap();
        assert_eq!(opened.reader.get(&key).ok(), bug.map(|_| None));
    }
}

/// A read of the store can return what a later pass has replaced, or what a later block has written.
#[test]
fn r73c_a_read_that_the_tip_overtakes_is_no_damage() {
    let options = LedgerOptions { cache_bytes: 0, ..manual() };
    let Opened { ledger, reader, .. } = with(&MemDisk::new(4), &MemoryStore::default(), options).unwrap();
    let ledger = std::rc::Rc::new(std::cell::RefCell::new(ledger));
    for height in 0..20 {
        let writer = std::rc::Rc::clone(&ledger);
        crate::store::AFTER_RANGE.set(Some(Box::new(move || {
            commit_next(&mut writer.borrow_mut()).unwrap();
            writer.borrow_mut().checkpoint().unwrap();
        })));
        assert_eq!(reader.account_entry(id(1)).unwrap().unwrap().nonce, Nonce(height + 1));
    }
    assert_eq!(reader.failure(), None);
}

#[test]
fn unwritten_entries_stay_within_their_limit() {
    let options = LedgerOptions { cache_bytes: 0, lag_bytes: 4_000, ..manual() };
    let mut opened = with(&MemDisk::new(5), &MemoryStore::default(), options).unwrap();
    for height in 1..=60 {
        committed_to(&mut opened.ledger, height);
        // The limit can be exceeded by the block that reaches it.
        assert!(opened.reader.memory().caches < 4_000 + 1_000, "at {height}");
    }
}

#[test]
fn an_idle_ledger_makes_its_whole_state_durable() {
    let store = MemoryStore::default();
    let mut opened = memory(&MemDisk::new(6), &store).unwrap();
    committed_to(&mut opened.ledger, 2);
    while opened.ledger.write_behind(100).unwrap() {}
    assert_eq!(store.applied().unwrap().height, Height(0));
    while opened.ledger.write_behind.advance_state(100, true).unwrap() {}
    assert_eq!(store.applied(), Some(opened.ledger.applied()));
}

#[test]
fn a_checkpoint_without_time_for_the_state_leaves_it_to_the_replay() {
    let disk = MemDisk::new(7);
    let store = MemoryStore::default();
    let mut opened = memory(&disk, &store).unwrap();
    committed_to(&mut opened.ledger, 2);
    opened.ledger.checkpoint_within(std::time::Duration::ZERO).unwrap();
    assert_eq!(store.applied().map(|applied| (applied.height, applied.state_lag)), Some((Height(2), 2)));
    let whole = summary(&opened);
    drop(opened);
    let again = memory(&disk, &store).unwrap();
    assert_eq!((again.report.replayed, summary(&again)), (2, whole));
}

#[test]
fn commits_go_on_while_a_pass_reaches_a_limit_that_has_fallen() {
    let mut opened =
        with(&MemDisk::new(8), &MemoryStore::default(), LedgerOptions { lag_bytes: 200_000, ..manual() })
            .unwrap();
    let unwritten = |opened: &Opened| opened.ledger.shared.state.read().leaves.unwritten_bytes();
    let entry = |number: u64| {
        (
            StateKey::DebitsByOthers(AccountId(blake3::hash(&encode(&number)).into())),
            Some(StateValue::DebitsByOthers(1)),
        )
    };
    super::storage::commit_changes(&mut opened.ledger, (0..20_000).map(entry).collect());
    super::storage::commit_changes(&mut opened.ledger, Default::default());
    let before = unwritten(&opened);
    opened.reader.resize_caches(0);
    super::storage::commit_changes(&mut opened.ledger, Default::default());
    assert!((before / 2..before).contains(&unwritten(&opened)));
}

#[test]
fn the_state_is_loaded_in_advance_as_far_as_it_fits() {
    let disk = MemDisk::new(9);
    let store = MemoryStore::default();
    let opened = open_large(&disk, &store);
    let loaded_with = |bytes| {
        opened.reader.resize_caches(bytes);
        opened.ledger.shared.preload(&mut || std::ops::ControlFlow::Continue(())).unwrap();
        opened.reader.memory().caches
    };
    assert!((800_000..1_000_000).contains(&loaded_with(1_000_000)));
    assert!(loaded_with(1 << 30) > 263_000 * 100);
}
