//! A ledger with a custom block executor uses it wherever blocks are validated or executed.

use super::*;
use crate::tools::{
    Range, Stage, ToolError, VerifyOptions, create_backup, export, import, repair_index,
    restore_backup_with_executor,
};
use quorate_types::execution::{BlockError, Executed, Parent};
use quorate_types::ids::TransactionId;
use quorate_types::state::StateError;
use std::ops::ControlFlow;

/// The account that [`Rewarding`] pays.
const REWARDED: u8 = 250;

/// An executor that adds one unit to an account in every block, and rejects empty blocks.
#[derive(Debug)]
struct Rewarding;

impl BlockExecutor for Rewarding {
    fn validate(
        &self,
        state: &ParentState<'_>,
        parent: &Parent,
        block: &Block,
        authentic: &dyn Fn(TransactionId) -> bool,
    ) -> Result<(), BlockError> {
        if block.transactions.is_empty() {
            return Err(BlockError::Transactions);
        }
        NativeExecutor.validate(state, parent, block, authentic)
    }

    fn execute(&self, state: &ParentState<'_>, block: &Block) -> Result<Executed, StateError> {
        let mut executed = NativeExecutor.execute(state, block)?;
        let mut account = state.account_entry(id(REWARDED))?.unwrap_or_default();
        account.balance.0 += 1;
        executed.changes.set(StateKey::Account(id(REWARDED)), Some(StateValue::Account(account)));
        Ok(executed)
    }
}

fn reward(state: &impl StateReader) -> u128 {
    state.account_entry(id(REWARDED)).unwrap().map_or(0, |account| account.balance.0)
}

fn in_memory(disk: &MemDisk, executor: Arc<dyn BlockExecutor>) -> Opened {
    let disk = Arc::new(disk.clone());
    let store = Box::new(MemoryStore::default());
    let segments = Options { segment_bytes: 512 * 1024, record_bytes_max: 500 * 1024 };
    let setup = LedgerOptions { segments, ..manual() }.with_executor(executor);
    setup.open_with(disk, Path::new("/journal"), store, &genesis()).unwrap()
}

fn with_three_blocks(mut opened: Opened) -> Opened {
    for _ in 0..3 {
        commit_next(&mut opened.ledger).unwrap();
    }
    opened
}

fn go_on(_: Stage, _: u64, _: u64) -> ControlFlow<()> {
    ControlFlow::Continue(())
}

#[test]
fn the_executor_decides_which_blocks_are_valid() {
    let native = memory(&MemDisk::new(1), &MemoryStore::default()).unwrap().ledger;
    let custom = in_memory(&MemDisk::new(1), Arc::new(Rewarding)).ledger;
    let empty = fixture::next_block(&native, Vec::new());
    assert_eq!(native.validate(&empty, |_| false), Ok(()));
    assert_eq!(custom.validate(&empty, |_| false), Err(BlockError::Transactions));
}

#[test]
fn the_executor_runs_on_uncommitted_parents_and_its_changes_are_replayed() {
    let disk = MemDisk::new(1);
    let mut opened = with_three_blocks(in_memory(&disk, Arc::new(Rewarding)));
    let tip = opened.ledger.tip().clone();
    let fourth = block(4, tip.block, &tip.result);
    let fifth = block(5, fourth.hash(), &opened.ledger.execute(&fourth).unwrap().result);
    opened.ledger.execute(&fifth).unwrap();
    assert_eq!(reward(&opened.ledger.reader_at(fifth.hash()).unwrap()), 5);
    assert_eq!(reward(&opened.reader), 3);
    drop(opened);
    let replayed = in_memory(&disk, Arc::new(NativeExecutor));
    assert_eq!((replayed.report.replayed, reward(&replayed.reader)), (3, 3));
}

#[test]
fn a_reader_simulates_a_block_with_the_executor_of_its_ledger() {
    let Opened { ledger, reader, .. } = with_three_blocks(in_memory(&MemDisk::new(1), Arc::new(Rewarding)));
    let state = reader.latest().unwrap();
    let parent = ParentState::new(&state, ledger.parameters(), reader.chain());
    let executed = reader.executor().execute(&parent, &fixture::next_block(&ledger, Vec::new())).unwrap();
    let rewarded = executed.changes.value(&StateKey::Account(id(REWARDED)));
    assert!(matches!(rewarded, Some(StateValue::Account(account)) if account.balance == Amount(4)));
    assert_eq!(reward(&reader), 3);
}

#[test]
fn an_archive_is_imported_only_with_the_executor_of_its_chain() {
    let source = with_three_blocks(in_memory(&MemDisk::new(1), Arc::new(Rewarding)));
    let mut archive = Vec::new();
    export(&source.reader, &genesis(), &mut archive, Range::default(), &mut go_on).unwrap();
    let import_with = |executor| {
        import(&mut in_memory(&MemDisk::new(2), executor).ledger, archive.as_slice(), 0, &mut go_on)
    };
    assert_eq!(import_with(Arc::new(Rewarding)).unwrap().committed, 3);
    let native = import_with(Arc::new(NativeExecutor));
    assert!(matches!(native, Err(ToolError::Import { source: LedgerError::Diverged { .. }, .. })));
}

#[test]
fn verification_and_restoring_execute_with_the_given_executor() {
    let home = tempfile::tempdir().unwrap();
    let data = home.path().join("data");
    let genesis = genesis();
    drop(with_three_blocks(manual().with_executor(Arc::new(Rewarding)).open(&data, &genesis).unwrap()));
    assert_eq!(repair_index(&data, &genesis, &mut go_on).unwrap().tip, Height(3));

    let options = VerifyOptions { execute_in: Some(data.clone()), ..VerifyOptions::default() };
    assert_eq!(native(&options).verify(&data, &genesis, &mut go_on).unwrap().executed, Some(Height(0)));
    let verified = options.with_executor(Arc::new(Rewarding)).verify(&data, &genesis, &mut go_on).unwrap();
    assert_eq!((verified.executed, verified.findings.first_height()), (Some(Height(3)), None));

    let mut backup = Vec::new();
    create_backup(&data, &genesis, &mut backup, &mut go_on).unwrap();
    let native = home.path().join("native");
    let custom = home.path().join("custom");
    assert!(restore(&native, backup.as_slice()).is_err());
    let executor = Arc::new(Rewarding);
    let restored =
        restore_backup_with_executor(&custom, &genesis, backup.as_slice(), None, executor, &mut go_on);
    assert_eq!(restored.unwrap().tip, Height(3));
}

#[test]
#[should_panic(expected = "one receipt per transaction")]
fn an_executor_that_omits_a_receipt_is_stopped_before_anything_is_stored() {
    #[derive(Debug)]
    struct OmitsReceipt;

    impl BlockExecutor for OmitsReceipt {
        fn execute(&self, state: &ParentState<'_>, block: &Block) -> Result<Executed, StateError> {
            let mut executed = NativeExecutor.execute(state, block)?;
            executed.receipts.pop();
            Ok(executed)
        }
    }

    let mut ledger = in_memory(&MemDisk::new(1), Arc::new(OmitsReceipt)).ledger;
    let _ = ledger.execute(&fixture::next_block(&ledger, transfers(1, 0)));
}
