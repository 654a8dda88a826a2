//! A small chain that validates and executes one transaction per block, and the keys of the organisations
//! that share private data on it.

use quorate_chain::{WRITTEN_PER_BYTE, excess, execute_block, validate_block};
use quorate_types::block::transactions_root;
use quorate_types::codec::{DecodeError, List, Text, encode};
use quorate_types::crypto::SecretKey;
use quorate_types::execution::{BlockError, Parent};
use quorate_types::parameters::Parameters;
use quorate_types::private::RecordEntry;
use quorate_types::receipt::{Event, ExecutionError, ReceiptStatus};
use quorate_types::state::{
    Account, AccountStatus, Organisation, PrivateReader, Roles, RulesEntry, StateError, StateKey,
    StateReader, StateValue,
};
use quorate_types::{
    AccountId, Amount, Block, BlockHash, ChainId, CollectionId, Commitment, Epoch, Header, Height,
    Instruction, OrganisationId, PublicKey, ResultHash, Signature, Step, TimestampMs, Transaction,
    TransactionBody, ValidatorIndex,
};
use std::collections::BTreeMap;
use std::sync::LazyLock;

pub(crate) const CHAIN: ChainId = ChainId([7; 32]);
/// The index of an organisation that is not registered. All lower ones are.
pub(crate) const UNREGISTERED: usize = 33;

/// The test organisations' identity keys in ascending order, so that lists of organisations are in the order
/// of their indexes.
static IDENTITIES: LazyLock<Vec<SecretKey>> = LazyLock::new(|| {
    let mut keys: Vec<_> = (0..=UNREGISTERED as u8).map(|seed| SecretKey::from_seed(&[seed; 32])).collect();
    keys.sort_by_key(SecretKey::public);
    keys
});

pub(crate) fn identity(index: usize) -> &'static SecretKey {
    &IDENTITIES[index]
}

pub(crate) fn organisation(index: usize) -> OrganisationId {
    OrganisationId(identity(index).public().0)
}

pub(crate) fn vault_key(index: usize) -> SecretKey {
    SecretKey::from_seed(&[100 + index as u8; 32])
}

/// Returns one of the two test accounts, which have only the `member` role and belong to no organisation.
/// Account 0 sends all transactions.
pub(crate) fn account(index: usize) -> AccountId {
    SecretKey::from_seed(&[200 + index as u8; 32]).public().into()
}

#[derive(Clone)]
pub(crate) struct Chain {
    pub(crate) id: ChainId,
    pub(crate) entries: BTreeMap<StateKey, StateValue>,
    pub(crate) parameters: Parameters,
    /// The time of the next block. It changes only when a test sets it.
    pub(crate) time_ms: u64,
}

impl StateReader for Chain {
    fn get(&self, key: &StateKey) -> Result<Option<StateValue>, StateError> {
        Ok(self.entries.get(key).cloned())
    }

    fn chain_id(&self) -> Option<ChainId> {
        Some(self.id)
    }
}

impl Chain {
    /// Creates a chain with protocol version 3, organisations and accounts, but without vaults (the
    /// organisations' stores of private records).
    pub(crate) fn new() -> Self {
        let parameters = Parameters { account_work_max: 1_000_000, ..Parameters::default() };
        let mut chain = Self { id: CHAIN, entries: BTreeMap::new(), parameters, time_ms: 1_000 };
        chain.set_protocol_version(3);
        for index in 0..UNREGISTERED {
            chain.set_status(index, AccountStatus::Active);
        }
        for index in 0..2 {
            chain.set_account(index, Account { balance: Amount(100), ..Account::new(None, Roles::MEMBER) });
        }
        chain
    }

    pub(crate) fn set_protocol_version(&mut self, version: u16) {
        self.entries
            .insert(StateKey::Rules, StateValue::Rules(RulesEntry { version, decided: TimestampMs(0) }));
    }

    pub(crate) fn set_status(&mut self, index: usize, status: AccountStatus) {
        let entry = Organisation { status, ..Organisation::new(Text::new("o".repeat(64)).unwrap()) };
        self.entries.insert(StateKey::Organisation(organisation(index)), StateValue::Organisation(entry));
    }

    pub(crate) fn set_account(&mut self, index: usize, entry: Account) {
        self.entries.insert(StateKey::Account(account(index)), StateValue::Account(entry));
    }

    pub(crate) fn account(&self, index: usize) -> Account {
        self.account_entry(account(index)).unwrap().unwrap()
    }

    pub(crate) fn record(&self, collection: CollectionId, commitment: Commitment) -> RecordEntry {
        self.record_entry(collection, commitment).unwrap().unwrap()
    }

    /// Returns a transaction whose account signatures are zeros, because the tests treat them as verified.
    pub(crate) fn transaction(&self, steps: Vec<Step>) -> Result<Transaction, DecodeError> {
        let first = vec![steps[0].instruction.clone()];
        let body = TransactionBody::new(self.id, account(0), self.account(0).nonce, first)?;
        let body = TransactionBody { instructions: List::new(steps)?, ..body };
        let signers = [account(0)].into_iter().chain(body.parties());
        let signatures = signers.map(|signer| (PublicKey(signer.0), Signature([0; 64]))).collect();
        Transaction::with_signatures(body, signatures)
    }

    pub(crate) fn block(&self, transaction: Transaction) -> Block {
        let transactions = vec![transaction];
        let header = Header {
            version: self.rules_entry().unwrap().version,
            height: Height(2),
            epoch: Epoch(0),
            parent: BlockHash([4; 32]),
            timestamp_ms: TimestampMs(self.time_ms),
            transactions_root: transactions_root(&transactions),
            transaction_count: 1,
            parent_result: ResultHash([5; 32]),
            proposer: ValidatorIndex(0),
        };
        Block { header, transactions: List::new(transactions).unwrap() }
    }

    pub(crate) fn validate(&self, block: &Block) -> Result<(), BlockError> {
        let Header { parent, parent_result, epoch, .. } = block.header;
        let parent = Parent {
            height: Height(1),
            block: parent,
            timestamp_ms: TimestampMs(0),
            result: parent_result,
            epoch,
        };
        validate_block(self, &self.parameters, self.id, &parent, block, |_| true).map(drop)
    }

    /// Executes a transaction, and returns its events, or the position and the error of the step
    /// (instruction) that failed.
    ///
    /// It also checks that a failed transaction changes only its sender, and that the estimate of written
    /// bytes ([`excess`]) covers what is written.
    pub(crate) fn run_all(&mut self, steps: Vec<Step>) -> Result<Vec<Event>, (u8, ExecutionError)> {
        let block = self.block(self.transaction(steps).unwrap());
        self.validate(&block).unwrap();
        let transaction = &block.transactions[0];
        let size = transaction.bytes().len() as u64;
        let estimate = WRITTEN_PER_BYTE * size + excess(self, transaction, u64::MAX).unwrap();
        let mut executed = execute_block(self, &self.parameters, &block).unwrap();
        let receipt = executed.receipts.remove(0);
        let mut written = size + encode(&receipt).len() as u64;
        for (key, value) in executed.changes {
            let is_senders = matches!(key, StateKey::Account(id) if id == account(0));
            let is_changed = self.entries.get(&key) != value.as_ref();
            assert!(
                receipt.status == ReceiptStatus::Success || is_senders || !is_changed,
                "{key:?} has changed"
            );
            // An entry goes into the journal, and with a hash and a checksum into the store.
            written += 2 * encode(&(&key, &value)).len() as u64 + 41;
            self.entries.insert(key, value.unwrap());
        }
        assert!(written <= estimate, "{written} bytes are written, but the estimate is {estimate}");
        match receipt.status {
            ReceiptStatus::Success => Ok(receipt.events.into_inner()),
            ReceiptStatus::Failed { instruction, error } => {
                assert!(receipt.events.is_empty());
                Err((instruction, error))
            }
        }
    }

    /// Executes a transaction with one step (instruction).
    pub(crate) fn run(&mut self, step: impl Into<Step>) -> Result<Vec<Event>, ExecutionError> {
        self.run_all(vec![step.into()]).map_err(|(_, error)| error)
    }

    /// Returns the error of a transaction step (instruction), or `None` if it would succeed. The chain does
    /// not change.
    pub(crate) fn error_of(&self, step: impl Into<Step>) -> Option<ExecutionError> {
        self.clone().run(step).err()
    }

    /// Returns the error of the `require_private` instruction, or `None` if the private record with this
    /// commitment is current.
    pub(crate) fn require(&self, collection: CollectionId, commitment: Commitment) -> Option<ExecutionError> {
        self.error_of(Instruction::RequirePrivate { collection, commitment })
    }
}
