//! A chain in memory that executes real transactions with the real rules, and keeps the state of every height.

use super::{ORGANISATIONS, account, organisation};
use quorate_chain::execute_block;
use quorate_types::block::transactions_root;
use quorate_types::codec::{List, Text};
use quorate_types::parameters::Parameters;
use quorate_types::receipt::{ExecutionError, ReceiptStatus};
use quorate_types::state::{Account, Organisation, Roles, StateError, StateKey, StateReader, StateValue};
use quorate_types::{
    Block, BlockHash, ChainId, Epoch, Header, Height, Nonce, PublicKey, ResultHash, Signature, Step,
    TimestampMs, Transaction, TransactionBody, ValidatorIndex,
};
use quorate_vault::Change;
use std::collections::BTreeMap;
use std::sync::Mutex;
use std::time::Duration;
use tokio::time::Instant;

const GENESIS_MS: u64 = 1_800_000_000_000;

#[derive(Default)]
struct History {
    /// The values of each key, with the heights from which they apply.
    values: BTreeMap<StateKey, Vec<(Height, Option<StateValue>)>>,
    /// The time and the changes of each block. The first stands for genesis.
    blocks: Vec<(TimestampMs, Vec<Change>)>,
    skipped: Duration,
}

/// The committed blocks of a simulated chain, and the true time, from which a node's clock can differ.
pub(crate) struct Chain {
    pub(crate) id: ChainId,
    started: Instant,
    history: Mutex<History>,
}

/// The state of a chain at one height.
#[derive(Clone, Copy)]
pub(crate) struct State<'a>(&'a Chain, Height);

impl StateReader for State<'_> {
    fn get(&self, key: &StateKey) -> Result<Option<StateValue>, StateError> {
        let history = self.0.history.lock().unwrap();
        let mut values = history.values.get(key).into_iter().flatten().rev();
        Ok(values.find(|(height, _)| *height <= self.1).and_then(|(_, value)| value.clone()))
    }

    fn chain_id(&self) -> Option<ChainId> {
        Some(self.0.id)
    }
}

impl Chain {
    /// Creates a chain with the organisations, and with accounts that are all chain admins.
    pub(crate) fn new() -> Self {
        let entries = (0..ORGANISATIONS).flat_map(|index| {
            let bank = Organisation::new(Text::new(format!("bank-{index}")).unwrap());
            let admin = Account::new(None, Roles::ADMIN | Roles::MEMBER);
            [
                (StateKey::Organisation(organisation(index)), StateValue::Organisation(bank)),
                (StateKey::Account(account(index)), StateValue::Account(admin)),
            ]
        });
        Self::with_genesis(ChainId([1; 32]), TimestampMs(GENESIS_MS), entries.collect())
    }

    /// Creates the chain that disaster recovery makes of the state at `height`.
    pub(crate) fn successor(&self, height: Height) -> Self {
        let keys = self.keys().into_iter().filter(|key| !matches!(key, StateKey::Vaults(_)));
        let entries = keys.filter_map(|key| self.at(height).get(&key).unwrap().map(|value| (key, value)));
        Self::with_genesis(ChainId([self.id.0[0] + 1; 32]), self.now(), entries.collect())
    }

    fn with_genesis(id: ChainId, time: TimestampMs, entries: Vec<(StateKey, StateValue)>) -> Self {
        let history = History { skipped: Duration::from_millis(time.0 - GENESIS_MS), ..History::default() };
        let chain = Self { id, started: Instant::now(), history: Mutex::new(history) };
        chain.append(time, entries.into_iter().map(|(key, value)| (key, Some(value))), Vec::new());
        chain
    }

    pub(crate) fn now(&self) -> TimestampMs {
        let elapsed = self.started.elapsed() + self.history.lock().unwrap().skipped;
        TimestampMs(GENESIS_MS + elapsed.as_millis() as u64)
    }

    /// Moves all clocks forward without running the vaults' timers, and commits an empty block.
    pub(crate) fn skip(&self, time: Duration) {
        self.history.lock().unwrap().skipped += time;
        self.commit_empty();
    }

    pub(crate) fn height(&self) -> Height {
        Height(self.history.lock().unwrap().blocks.len() as u64 - 1)
    }

    pub(crate) fn time_of(&self, height: Height) -> TimestampMs {
        self.history.lock().unwrap().blocks[height.0 as usize].0
    }

    pub(crate) fn changes_of(&self, height: Height) -> Vec<Change> {
        self.history.lock().unwrap().blocks[height.0 as usize].1.clone()
    }

    pub(crate) const fn at(&self, height: Height) -> State<'_> {
        State(self, height)
    }

    pub(crate) fn latest(&self) -> State<'_> {
        self.at(self.height())
    }

    /// Returns every key that has ever had a value.
    pub(crate) fn keys(&self) -> Vec<StateKey> {
        self.history.lock().unwrap().values.keys().cloned().collect()
    }

    pub(crate) fn commit_empty(&self) {
        self.append(self.next_time(), [], Vec::new());
    }

    /// Commits a block with one transaction of the first account, signed by every account that one of its
    /// instructions acts for.
    pub(crate) fn submit(&self, steps: Vec<Step>) -> Result<(), ExecutionError> {
        let body = TransactionBody::new(self.id, account(0), Nonce(0), vec![steps[0].instruction.clone()]);
        let body = TransactionBody { instructions: List::new(steps).unwrap(), ..body.unwrap() };
        // Execution does not verify the signatures of accounts.
        let signers = [account(0)].into_iter().chain(body.parties());
        let signatures = signers.map(|signer| (PublicKey(signer.0), Signature([0; 64]))).collect();
        let transactions = vec![Transaction::with_signatures(body, signatures).unwrap()];
        let header = Header {
            version: 3,
            height: self.height().next(),
            epoch: Epoch(0),
            parent: BlockHash([0; 32]),
            timestamp_ms: self.next_time(),
            transactions_root: transactions_root(&transactions),
            transaction_count: 1,
            parent_result: ResultHash([0; 32]),
            proposer: ValidatorIndex(0),
        };
        let block = Block { header, transactions: List::new(transactions).unwrap() };
        let parameters = Parameters { account_state_bytes_max: 1 << 40, ..Parameters::default() };
        let executed = execute_block(&self.latest(), &parameters, &block).unwrap();
        let changes = Change::of_block(&block, &executed.receipts);
        self.append(block.header.timestamp_ms, executed.changes, changes);
        match executed.receipts[0].status {
            ReceiptStatus::Success => Ok(()),
            ReceiptStatus::Failed { error, .. } => Err(error),
        }
    }

    /// Commits a block that follows no rules, as all validators together could.
    pub(crate) fn forge(&self, key: StateKey, value: StateValue, change: Change) {
        self.append(self.next_time(), [(key, Some(value))], vec![change]);
    }

    /// Commits an empty block whose time is ahead of all clocks.
    pub(crate) fn forge_time(&self, ahead: Duration) {
        self.append(TimestampMs(self.now().0 + ahead.as_millis() as u64), [], Vec::new());
    }

    pub(crate) fn next_time(&self) -> TimestampMs {
        self.now().max(self.time_of(self.height()).next())
    }

    fn append(
        &self,
        time: TimestampMs,
        entries: impl IntoIterator<Item = (StateKey, Option<StateValue>)>,
        changes: Vec<Change>,
    ) {
        let mut history = self.history.lock().unwrap();
        let height = Height(history.blocks.len() as u64);
        for (key, value) in entries {
            history.values.entry(key).or_default().push((height, value));
        }
        history.blocks.push((time, changes));
    }
}
