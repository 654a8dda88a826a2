//! Tests of the ledger, both in memory and in a real directory.

mod archives;
mod backups;
mod commit;
mod compaction;
mod consumers;
mod damage;
mod epochs;
mod executor;
mod history;
mod index_repair;
mod journal_repair;
mod lookups;
mod memory;
mod opening;
mod overlays;
mod passes;
mod retention;
mod sent;
mod storage;
mod stream;
mod threads;
mod verifying;

use super::journal::{Disk, Journal, MemDisk, Options, Owner, PowerLoss};
use super::reader::blocks::{CACHED_BLOCKS_MAX, CACHED_BYTES_MAX};
use super::tools::{Backup, BackupError, VerifyOptions, restore_backup_with_executor};
use super::*;
use crate::fixture::without_threads;
use quorate_types::block::{Block, BlockResult, Header, PROTOCOL_VERSION, transactions_root};
use quorate_types::certificate::fixture::commit_certificate;
use quorate_types::certificate::{CommitCertificate, CommitVote};
use quorate_types::codec::{Bytes, List, encode};
use quorate_types::crypto::SecretKey;
use quorate_types::ids::{
    AccountId, Amount, AssetId, BlockHash, ChainId, Epoch, Height, Nonce, StateRoot, TimestampMs,
    ValidatorIndex, View,
};
use quorate_types::instruction::Instruction;
use quorate_types::instruction::fixture::change_seat;
use quorate_types::parameters::Parameters;
use quorate_types::state::{Account, BALANCES_MAX, Holding, StateKey, StateReader, StateValue, value_hash};
use quorate_types::transaction::{Transaction, TransactionBody};
use quorate_types::validator::fixture::validator_set;
use std::collections::BTreeMap;
use std::path::Path;
use std::sync::{Arc, LazyLock};

const CHAIN: ChainId = ChainId([7; 32]);
const ACCOUNTS: u8 = 40;

fn key(i: u8) -> SecretKey {
    SecretKey::from_seed(&[i; 32])
}

fn id(i: u8) -> AccountId {
    static IDS: LazyLock<Vec<AccountId>> =
        LazyLock::new(|| (0..=u8::MAX).map(|i| key(i).public().into()).collect());
    IDS[usize::from(i)]
}

/// Copies a directory recursively.
pub(crate) fn copy_directory(from: &Path, to: &Path) {
    std::fs::create_dir_all(to).unwrap();
    for entry in std::fs::read_dir(from).unwrap() {
        let path = entry.unwrap().path();
        let target = to.join(path.file_name().unwrap());
        if path.is_dir() {
            copy_directory(&path, &target);
        } else {
            std::fs::copy(&path, &target).unwrap();
        }
    }
}

fn genesis() -> GenesisState {
    let mut entries = BTreeMap::new();
    for i in 1..=ACCOUNTS {
        let account = Account { balance: Amount(1_000), ..Account::default() };
        entries.insert(StateKey::Account(id(i)), StateValue::Account(account));
    }
    GenesisState::new(CHAIN, TimestampMs(1), validator_set(4), Parameters::default(), entries)
}

fn transfer(from: u8, nonce: u64, to: u8) -> Transaction {
    let pay = Instruction::Transfer {
        to: id(to),
        asset: AssetId::NATIVE,
        amount: Amount(3),
        memo: Bytes::default(),
    };
    let body = TransactionBody::new(CHAIN, id(from), Nonce(nonce), vec![pay]).unwrap();
    Transaction::sign(body, CHAIN, &[&key(from)]).unwrap()
}

/// Builds three transfers, one of them to a new account.
fn transfers(height: u64, nonce: u64) -> Vec<Transaction> {
    let new = 100 + u8::try_from(height % 100).unwrap();
    vec![
        transfer(1, nonce, 2),
        transfer(2, nonce, u8::try_from(3 + height % 30).unwrap()),
        transfer(3, nonce, new),
    ]
}

/// Builds the standard test block at `height`. The nonces assume that all earlier blocks are standard test
/// blocks too.
fn block(height: u64, parent: BlockHash, parent_result: &BlockResult) -> Block {
    block_of(height, parent, parent_result, transfers(height, height - 1))
}

fn next_nonce(ledger: &Ledger, account: u8) -> u64 {
    ledger.reader().account_entry(id(account)).unwrap().unwrap().nonce.0
}

/// Builds the block at `height` with a validator set change.
fn changing(
    ledger: &Ledger,
    height: u64,
    parent: (BlockHash, &BlockResult),
    leaves: Option<u16>,
    joins: Option<(u16, u16)>,
) -> Block {
    let nonce = Nonce(next_nonce(ledger, ACCOUNTS));
    let change = change_seat(CHAIN, &ledger.tip().validators, leaves, joins, TimestampMs(1 + height));
    let body = TransactionBody::new(CHAIN, id(ACCOUNTS), nonce, vec![change]).unwrap();
    let transaction = Transaction::sign(body, CHAIN, &[&key(ACCOUNTS)]).unwrap();
    block_of(height, parent.0, parent.1, vec![transaction])
}

/// Commits a block with a validator set change on the tip.
fn commit_change(
    ledger: &mut Ledger,
    leaves: Option<u16>,
    joins: Option<(u16, u16)>,
) -> Result<Arc<CommittedBlock>, LedgerError> {
    let tip = ledger.tip().clone();
    let mut block = changing(ledger, tip.height.0 + 1, (tip.block, &tip.result), leaves, joins);
    block.header.epoch = tip.epoch;
    assert_eq!(ledger.validate(&block, |_| false), Ok(()));
    let result = ledger.execute(&block)?.result;
    ledger.commit(block.hash(), List::default(), certify(&block, &result))
}

fn block_of(
    height: u64,
    parent: BlockHash,
    parent_result: &BlockResult,
    transactions: Vec<Transaction>,
) -> Block {
    let header = Header {
        version: PROTOCOL_VERSION,
        height: Height(height),
        epoch: Epoch(0),
        parent,
        timestamp_ms: TimestampMs(1 + height),
        transactions_root: transactions_root(&transactions),
        transaction_count: transactions.len() as u32,
        parent_result: parent_result.hash(),
        proposer: ValidatorIndex(0),
    };
    Block { header, transactions: List::new(transactions).unwrap() }
}

fn certify(block: &Block, result: &BlockResult) -> CommitCertificate {
    let vote = CommitVote {
        epoch: block.header.epoch,
        view: View(0),
        height: block.header.height,
        block: block.hash(),
        result: result.hash(),
    };
    commit_certificate(CHAIN, vote, &[0, 1, 2, 3])
}

fn commit_next(ledger: &mut Ledger) -> Result<Arc<CommittedBlock>, LedgerError> {
    let tip = ledger.tip().clone();
    let height = tip.height.0 + 1;
    let transactions = transfers(height, next_nonce(ledger, 1));
    let mut block = block_of(height, tip.block, &tip.result, transactions);
    block.header.epoch = tip.epoch;
    assert_eq!(ledger.validate(&block, |_| false), Ok(()));
    ledger.append_body(&block)?;
    let result = ledger.execute(&block)?.result;
    ledger.commit(block.hash(), List::default(), certify(&block, &result))
}

fn memory(disk: &MemDisk, store: &MemoryStore) -> Result<Opened, LedgerError> {
    with(disk, store, manual())
}

/// Returns an empty snapshot catalog.
pub(crate) fn snapshot_catalog() -> SnapshotCatalog {
    SnapshotCatalog::open_with(Arc::new(MemDisk::new(1)), Path::new("/journal"), &genesis()).unwrap()
}

/// Returns ledger options without background threads.
fn manual() -> LedgerOptions {
    LedgerOptions { background: false, ..LedgerOptions::default() }
}

fn open_in(data: &Path, genesis: &GenesisState) -> Result<Opened, LedgerError> {
    LedgerOptions::default().open(data, genesis)
}

fn native(options: &VerifyOptions) -> WithExecutor<VerifyOptions> {
    options.clone().with_executor(Arc::new(NativeExecutor))
}

/// Restores a backup with the native executor, and without a trusted checkpoint.
fn restore(data: &Path, backup: &[u8]) -> Result<Backup, BackupError> {
    let go_on = &mut |_, _, _| std::ops::ControlFlow::Continue(());
    restore_backup_with_executor(data, &genesis(), backup, None, Arc::new(NativeExecutor), go_on)
}

fn with(disk: &MemDisk, store: &MemoryStore, options: LedgerOptions) -> Result<Opened, LedgerError> {
    let disk = Arc::new(disk.clone());
    let directory = Path::new("/journal");
    if disk.list(directory).is_ok_and(|names| names.is_empty()) {
        // Use small segments, because existing segments keep their size and opening reads a whole segment.
        let small = Options { segment_bytes: 512 * 1024, record_bytes_max: 500 * 1024 };
        drop(Journal::open(Arc::clone(&disk) as Arc<dyn Disk>, directory, Owner::Chain(CHAIN), small)?);
    }
    options.open_with(disk, directory, Box::new(store.clone()), &genesis())
}

/// Returns the paths of an index's files on the store's disk, including those that no checkpoint lists.
fn run_files(store: &MemoryStore, index: Index) -> Vec<std::path::PathBuf> {
    let directory = store.run_directory().unwrap();
    let names = store.disk.list(directory.path()).unwrap().into_iter();
    names.filter(|name| name.starts_with(index.name())).map(|name| directory.path().join(name)).collect()
}

/// Overwrites some bytes in the first page of an index's first file.
fn damage_run(store: &MemoryStore, index: Index) {
    store.disk.damage(&run_files(store, index)[0], 40, &[0xa5; 8]).unwrap();
}

/// Returns everything that two ledgers of the same chain must agree on.
fn summary(opened: &Opened) -> (Tip, Vec<CommittedBlock>, Vec<Option<AccountRecord>>) {
    let reader = &opened.reader;
    let tip = opened.ledger.tip().clone();
    assert_eq!(tip.result.state_root, opened.ledger.root());
    let blocks = (1..=tip.height.0).map(|h| (*reader.block(Height(h)).unwrap().unwrap()).clone()).collect();
    (tip, blocks, (1..=250).map(|i| reader.account(id(i)).unwrap()).collect())
}

#[test]
fn an_empty_ledger_is_genesis() {
    let opened = memory(&MemDisk::new(1), &MemoryStore::default()).unwrap();
    let tip = opened.ledger.tip();
    assert_eq!((tip.height, tip.block), (Height(0), BlockHash(CHAIN.0)));
    assert_eq!(tip.result, genesis().result().unwrap());
    let account = opened.reader.account(id(1)).unwrap().unwrap();
    let native = Holding { amount: Amount(1_000), frozen: false };
    assert_eq!(account.balances, [(AssetId::NATIVE, native)]);
    assert!(opened.reader.block(Height(1)).unwrap().is_none());
}

#[test]
fn commits_survive_reopening_with_and_without_the_store() {
    let disk = MemDisk::new(2);
    let store = MemoryStore::default();
    let mut opened = memory(&disk, &store).unwrap();
    for height in 1..=50 {
        let committed = commit_next(&mut opened.ledger).unwrap();
        assert_eq!(committed.block.header.height, Height(height));
        if height == 20 {
            opened.ledger.checkpoint().unwrap();
        }
    }
    let first = summary(&opened);
    let total: u128 = first.2.iter().flatten().flat_map(|a| &a.balances).map(|(_, held)| held.amount.0).sum();
    assert_eq!(total, 1_000 * u128::from(ACCOUNTS), "nothing is lost or made");
    drop(opened);
    store.lose_power();
    let again = memory(&disk, &store).unwrap();
    assert_eq!((again.report.replayed, &again.report.rebuilt), (30, &None));
    assert_eq!(summary(&again), first);
    let found = again.reader.transaction(transfer(1, 9, 2).id()).unwrap().unwrap();
    assert_eq!((found.height, found.index), (Height(10), 0));
    drop(again);
    let rebuilt = memory(&disk, &MemoryStore::default()).unwrap();
    assert_eq!(rebuilt.report.replayed, 50);
    assert_eq!(summary(&rebuilt), first);
}

#[test]
fn a_power_loss_at_any_operation_loses_no_commit_that_returned() {
    for cut in (0..160).step_by(9) {
        let disk = MemDisk::new(cut);
        let store = MemoryStore::default();
        let mut acknowledged = Height(0);
        if let Ok(mut opened) = memory(&disk, &store) {
            disk.cut_power_after(Some(cut));
            while let Ok(committed) = commit_next(&mut opened.ledger) {
                acknowledged = committed.block.header.height;
                if acknowledged.0.is_multiple_of(7) && opened.ledger.checkpoint().is_err() {
                    break;
                }
            }
        }
        disk.cut_power_after(None);
        let loss = if cut % 2 == 0 { PowerLoss::Drop } else { PowerLoss::Tear { seed: cut } };
        disk.power_loss(loss);
        store.lose_power();
        let opened = memory(&disk, &store).unwrap();
        assert!(opened.ledger.tip().height >= acknowledged, "cut after {cut}");
        let _ = summary(&opened);
    }
}

#[test]
fn a_damaged_value_is_noticed_when_read_and_mended_at_the_next_opening() {
    let disk = MemDisk::new(3);
    let store = MemoryStore::default();
    let mut opened = with(&disk, &store, LedgerOptions { cache_bytes: 0, ..manual() }).unwrap();
    for _ in 0..5 {
        commit_next(&mut opened.ledger).unwrap();
    }
    opened.ledger.checkpoint().unwrap();
    let whole = summary(&opened);
    let place = StateKey::Account(id(2)).hash();
    assert!(store.damage(Table::State, &place.0, |bytes| bytes[40] ^= 1));
    assert!(matches!(opened.reader.account(id(2)), Err(LedgerError::State(_) | LedgerError::Store(_))));
    drop(opened);
    let mended = memory(&disk, &store).unwrap();
    assert!(mended.report.rebuilt.is_some());
    assert_eq!(summary(&mended), whole);
}

#[test]
fn bodies_above_the_tip_come_back_and_settled_ones_do_not() {
    let disk = MemDisk::new(4);
    let store = MemoryStore::default();
    let mut opened = memory(&disk, &store).unwrap();
    commit_next(&mut opened.ledger).unwrap();
    let tip = opened.ledger.tip().clone();
    let next = block(2, tip.block, &tip.result);
    opened.ledger.append_body(&next).unwrap();
    opened.ledger.sync().unwrap();
    opened.ledger.checkpoint().unwrap();
    drop(opened);
    disk.power_loss(PowerLoss::Drop);
    store.lose_power();
    let mut opened = memory(&disk, &store).unwrap();
    assert_eq!(opened.uncommitted.as_slice(), std::slice::from_ref(&next));
    assert_eq!(opened.ledger.body(next.hash()).unwrap(), Some(next.clone()));
    commit_next(&mut opened.ledger).unwrap();
    drop(opened);
    assert!(memory(&disk, &store).unwrap().uncommitted.is_empty());
}

#[test]
fn executions_in_flight_build_on_each_other_and_go_when_another_block_is_committed() {
    let mut opened = memory(&MemDisk::new(5), &MemoryStore::default()).unwrap();
    let ledger = &mut opened.ledger;
    let tip = ledger.tip().clone();
    let first = block(1, tip.block, &tip.result);
    let first_result = ledger.execute(&first).unwrap().result;
    let second = block(2, first.hash(), &first_result);
    let second_result = ledger.execute(&second).unwrap().result;
    let mut rival = first.clone();
    rival.header.timestamp_ms = TimestampMs(77);
    ledger.execute(&rival).unwrap();
    let early = ledger.commit(second.hash(), List::default(), certify(&second, &second_result));
    assert!(matches!(early, Err(LedgerError::NotExecuted(_))), "its parent is not committed");
    let wrong = ledger.commit(first.hash(), List::default(), certify(&first, &second_result));
    assert!(matches!(wrong, Err(LedgerError::Diverged { .. })));
    // R22: the child's certificate proves the parent.
    let path = List::new(vec![second.header.clone()]).unwrap();
    ledger.commit(first.hash(), path, certify(&second, &second_result)).unwrap();
    assert!(ledger.executed(rival.hash()).is_none());
    assert_eq!(ledger.executed(second.hash()).map(|e| e.result), Some(second_result));
    ledger.commit(second.hash(), List::default(), certify(&second, &second_result)).unwrap();
    let third = block(3, second.hash(), &second_result);
    let result = ledger.execute(&third).unwrap().result;
    ledger.commit(third.hash(), List::default(), certify(&third, &result)).unwrap();
    let _ = summary(&opened);
}

#[test]
fn an_entry_and_its_absence_are_proven_under_the_certified_root() {
    let mut opened = memory(&MemDisk::new(6), &MemoryStore::default()).unwrap();
    for _ in 0..3 {
        commit_next(&mut opened.ledger).unwrap();
    }
    let here = StateKey::Account(id(1));
    let proof = opened.reader.prove(&here).unwrap();
    let root = proof.tip.result.state_root.0;
    let value = proof.value.unwrap();
    assert_eq!(proof.proof.verify(&root, &here.hash()).unwrap(), Some(value_hash(&here, &value)));
    let absent = StateKey::Account(id(99));
    let proof = opened.reader.prove(&absent).unwrap();
    assert_eq!(proof.value, None);
    assert_eq!(proof.proof.verify(&root, &absent.hash()).unwrap(), None);
}

#[test]
fn a_folder_has_one_process_and_one_chain() {
    let directory = tempfile::tempdir().unwrap();
    let mut opened = open_in(directory.path(), &genesis()).unwrap();
    for _ in 0..4 {
        commit_next(&mut opened.ledger).unwrap();
    }
    assert!(matches!(open_in(directory.path(), &genesis()), Err(LedgerError::Locked(_))));
    let first = summary(&opened);
    drop(opened);
    let other = GenesisState { chain: ChainId([8; 32]), ..genesis() };
    assert!(matches!(open_in(directory.path(), &other), Err(LedgerError::OtherChain { .. })));
    let again = open_in(directory.path(), &genesis()).unwrap();
    assert_eq!(summary(&again), first);
    drop(again);
    // A store that sled cannot open is moved aside and rebuilt.
    std::fs::write(directory.path().join("state/sled/db"), b"garbage").unwrap();
    std::fs::write(directory.path().join("state/sled/conf"), b"garbage").unwrap();
    std::fs::write(directory.path().join("state/sled/snap.0000000000000000.generating"), b"half").unwrap();
    let mended = open_in(directory.path(), &genesis()).unwrap();
    assert!(mended.report.rebuilt.is_some());
    assert_eq!(summary(&mended), first);
}

#[test]
fn blocks_in_flight_without_a_break_leave_nothing_behind() {
    let disk = MemDisk::new(8);
    let store = MemoryStore::default();
    let mut opened = memory(&disk, &store).unwrap();
    let ledger = &mut opened.ledger;
    let tip = ledger.tip().clone();
    let mut last = block(1, tip.block, &tip.result);
    let mut last_result = ledger.execute(&last).unwrap().result;
    for height in 2..=60 {
        let next = block(height, last.hash(), &last_result);
        assert_eq!(ledger.validate(&next, |_| false), Ok(()));
        let result = ledger.execute(&next).unwrap().result;
        ledger.commit(last.hash(), List::default(), certify(&last, &last_result)).unwrap();
        assert_eq!(ledger.reader_at(next.hash()).unwrap().version.depth(), 1);
        (last, last_result) = (next, result);
    }
    let before = summary(&opened);
    drop(opened);
    let again = memory(&disk, &store).unwrap();
    assert_eq!(summary(&again), before);
}

#[test]
fn the_cache_of_blocks_is_filled_and_keeps_the_latest() {
    let mut opened = memory(&MemDisk::new(40), &MemoryStore::default()).unwrap();
    for _ in 0..CACHED_BLOCKS_MAX + 2 {
        commit_next(&mut opened.ledger).unwrap();
    }
    let heights = (1..=opened.reader.tip().height.0).map(Height);
    assert_eq!(heights.filter_map(|height| opened.reader.recent_block(height)).count(), CACHED_BLOCKS_MAX);
    assert!(opened.reader.block(Height(1)).unwrap().is_some(), "from disk");
}

#[test]
fn large_blocks_are_cached_as_far_as_their_bytes_allow() {
    let mut opened = memory(&MemDisk::new(42), &MemoryStore::default()).unwrap();
    commit_next(&mut opened.ledger).unwrap();
    let reader = &opened.reader;
    let small = opened.reader.recent_block(Height(1)).unwrap();
    let transaction = &small.block.transactions[0];
    let remember = |height, bytes: usize| {
        let mut large = CommittedBlock { receipts: Vec::new(), ..(*small).clone() };
        large.block.header.height = Height(height);
        large.block.transactions =
            List::new(vec![transaction.clone(); bytes / transaction.footprint()]).unwrap();
        reader.remember(&Arc::new(large));
        (1..=height).filter(|height| reader.recent_block(Height(*height)).is_some()).collect::<Vec<_>>()
    };
    assert_eq!(remember(2, CACHED_BYTES_MAX / 2), [1, 2]);
    assert_eq!(remember(3, CACHED_BYTES_MAX / 2), [2, 3]);
    assert_eq!(remember(4, CACHED_BYTES_MAX / 2), [3, 4]);
    assert_eq!(remember(5, CACHED_BYTES_MAX), [5]);
    assert_eq!(remember(6, CACHED_BYTES_MAX + transaction.footprint()), [0; 0]);
}

#[test]
fn an_account_is_shown_with_as_many_balances_as_may_be() {
    let rich = Account { holdings: BALANCES_MAX as u32 + 1, ..Account::default() };
    let mut entries = BTreeMap::from([(StateKey::Account(id(1)), StateValue::Account(rich))]);
    for asset in 0..=BALANCES_MAX as u16 {
        let asset = AssetId([asset.to_be_bytes(); 16].concat().try_into().unwrap());
        entries.insert(
            StateKey::Balance(id(1), asset),
            StateValue::Balance(Holding { amount: Amount(5), frozen: false }),
        );
    }
    let many = GenesisState::new(CHAIN, TimestampMs(1), validator_set(4), Parameters::default(), entries);
    let disk = Arc::new(MemDisk::new(41));
    let store = Box::new(MemoryStore::default());
    let opened = without_threads().open_with(disk, Path::new("/journal"), store, &many).unwrap();
    assert_eq!(opened.reader.account(id(1)).unwrap().unwrap().balances.len(), BALANCES_MAX);
}
