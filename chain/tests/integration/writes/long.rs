//! Tests of commits whose state changes are too large for one journal record.

use crate::writes::chain::{GIVEN, genesis, give_all, owner};
use quorate_ledger::fixture::{commit, next_block};
use quorate_ledger::journal::{self, MemDisk, Options, PowerLoss};
use quorate_ledger::tools::{Range, Stage, VerifyOptions, export, import, repair_index, stats};
use quorate_ledger::{LedgerError, LedgerOptions, MemoryStore, NativeExecutor, Opened, StateAt};
use quorate_types::{Height, StateRoot};
use std::io::ErrorKind;
use std::ops::ControlFlow;
use std::path::Path;
use std::sync::Arc;

/// Small journal limits, with which a record holds fifteen data entries and a segment holds a few records.
const SEGMENTS: Options = Options { segment_bytes: 1024 * 1024, record_bytes_max: 256 * 1024 };
const ENTRIES: u16 = GIVEN;

fn options() -> LedgerOptions {
    LedgerOptions { background: false, segments: SEGMENTS, ..LedgerOptions::default() }
}

fn open(disk: &MemDisk, store: &MemoryStore) -> Result<Opened, LedgerError> {
    options().open_with(
        Arc::new(disk.clone()),
        Path::new("/journal"),
        Box::new(store.clone()),
        &genesis(ENTRIES),
    )
}

/// Commits a block that transfers all data entries.
fn give(opened: &mut Opened, nonce: u64) -> Result<(), LedgerError> {
    let block = next_block(&opened.ledger, give_all(ENTRIES, nonce));
    commit(&mut opened.ledger, &block, &[0, 1, 2]).map(drop)
}

fn go_on(_: Stage, _: u64, _: u64) -> ControlFlow<()> {
    ControlFlow::Continue(())
}

/// Returns the ledger's height, its state root and the nonce of the account that owns the test's data
/// entries.
fn summary(opened: &Opened) -> (Height, StateRoot, u64) {
    let state: StateAt = opened.reader.latest().unwrap();
    let nonce = state.account(owner()).unwrap().unwrap().account.nonce.0;
    (opened.ledger.tip().height, opened.ledger.root(), nonce)
}

#[test]
fn they_are_read_again_by_opening_with_and_without_the_store() {
    let disk = MemDisk::new(1);
    let store = MemoryStore::default();
    let mut opened = open(&disk, &store).unwrap();
    for nonce in 0..3 {
        give(&mut opened, nonce).unwrap();
        if nonce == 0 {
            opened.ledger.checkpoint().unwrap();
        }
    }
    let whole = summary(&opened);
    let blocks = [1, 2, 3].map(|h| opened.reader.block(Height(h)).unwrap());
    drop(opened);
    store.lose_power();
    for (store, replayed) in [(store, 2), (MemoryStore::default(), 3)] {
        let again = open(&disk, &store).unwrap();
        assert_eq!((again.report.replayed, again.report.rebuilt.as_ref()), (replayed, None));
        assert_eq!(summary(&again), whole);
        assert_eq!([1, 2, 3].map(|h| again.reader.block(Height(h)).unwrap()), blocks);
        while again.ledger.scrub().unwrap() {}
    }
}

#[test]
fn a_power_loss_at_any_operation_leaves_the_block_committed_or_not() {
    let mut outcomes = [0, 0];
    for cut in 0.. {
        let disk = MemDisk::new(cut);
        let store = MemoryStore::default();
        let mut opened = open(&disk, &store).unwrap();
        let before = opened.ledger.root();
        disk.cut_power_after(Some(cut));
        let committed = give(&mut opened, 0).is_ok();
        drop(opened);
        disk.power_loss(if cut % 2 == 0 { PowerLoss::Keep } else { PowerLoss::Tear { seed: cut } });
        store.lose_power();
        let mut again = open(&disk, &store).unwrap();
        let (height, root, nonce) = summary(&again);
        assert!(height == Height(1) || !committed, "cut after {cut}");
        assert_eq!((height.0, root != before), (nonce, nonce == 1), "all of it or nothing: cut after {cut}");
        outcomes[height.0 as usize] += 1;
        // The remains of an interrupted commit do not affect the next one.
        give(&mut again, nonce).unwrap();
        let whole = summary(&again);
        drop(again);
        assert_eq!(summary(&open(&disk, &MemoryStore::default()).unwrap()), whole);
        if committed {
            break;
        }
    }
    assert!(outcomes[0] > 5 && outcomes[1] > 0, "{outcomes:?}");
}

#[test]
fn a_full_disk_leaves_the_block_to_be_committed_when_there_is_room() {
    let disk = MemDisk::new(3);
    let store = MemoryStore::default();
    let mut opened = open(&disk, &store).unwrap();
    // The commit needs two segments.
    disk.set_capacity(SEGMENTS.segment_bytes);
    for _ in 0..2 {
        let Err(LedgerError::Journal(error)) = give(&mut opened, 0) else { panic!("there was room") };
        assert!(
            matches!(&error, journal::Error::Io { source, .. } if source.kind() == ErrorKind::StorageFull),
            "{error}"
        );
        assert_eq!(summary(&opened), (Height(0), opened.ledger.root(), 0));
        let block = next_block(&opened.ledger, give_all(ENTRIES, 0)).hash();
        assert!(opened.ledger.executed(block).is_some(), "it is not executed again");
    }
    disk.set_capacity(u64::MAX);
    give(&mut opened, 0).unwrap();
    let whole = summary(&opened);
    drop(opened);
    assert_eq!(summary(&open(&disk, &store).unwrap()), whole);
}

#[test]
fn every_tool_reads_them() {
    let directory = tempfile::tempdir().unwrap();
    let other = tempfile::tempdir().unwrap();
    let data = directory.path();
    let genesis = genesis(ENTRIES);
    let mut opened = options().open(data, &genesis).unwrap();
    give(&mut opened, 0).unwrap();
    opened.ledger.checkpoint().unwrap();
    give(&mut opened, 1).unwrap();
    let whole = summary(&opened);
    let mut archive = Vec::new();
    export(&opened.reader, &genesis, &mut archive, Range::default(), &mut go_on).unwrap();
    drop(opened);

    // The second commit is not in the store: its changes come from the journal.
    let verifier = VerifyOptions::default().with_executor(Arc::new(NativeExecutor));
    let verified = verifier.verify(data, &genesis, &mut go_on).unwrap();
    assert_eq!((verified.proven, verified.findings.count()), (2, 0), "{:?}", verified.findings);
    let counted = stats(data, &genesis, &mut go_on).unwrap();
    assert_eq!((counted.height, counted.transactions, counted.damaged), (Height(2), 2, 0));
    assert!(counted.commit_bytes > 2 * u64::from(ENTRIES) * 16 * 1024);
    assert_eq!(repair_index(data, &genesis, &mut go_on).unwrap().report.replayed, 2);
    assert_eq!(summary(&options().open(data, &genesis).unwrap()), whole);

    let mut imported = options().open(other.path(), &genesis).unwrap();
    let done = import(&mut imported.ledger, archive.as_slice(), 0, &mut go_on).unwrap();
    assert_eq!((done.committed, summary(&imported)), (2, whole));
}

/// Verifying the ledger reports damage in the state changes of a commit that spans several records.
#[test]
fn changes_that_are_damaged_are_found() {
    let directory = tempfile::tempdir().unwrap();
    let data = directory.path();
    let genesis = genesis(ENTRIES);
    let mut opened = options().open(data, &genesis).unwrap();
    opened.ledger.checkpoint().unwrap();
    give(&mut opened, 0).unwrap();
    drop(opened);
    let path = data.join("journal/chain/0000000001.journal");
    let mut bytes = std::fs::read(&path).unwrap();
    bytes[400_000] ^= 1;
    std::fs::write(&path, &bytes).unwrap();
    let verifier = VerifyOptions::default().with_executor(Arc::new(NativeExecutor));
    let verified = verifier.verify(data, &genesis, &mut go_on).unwrap();
    let listed = verified.findings.listed();
    assert!(
        listed.iter().any(|damage| damage.what.contains("some of its state changes are missing")),
        "{listed:?}"
    );
    assert_eq!(verified.findings.first_height(), Some(Height(1)));
}
