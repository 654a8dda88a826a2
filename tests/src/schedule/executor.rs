//! Block execution in scripted schedules: either a cheap hash chain or the real ledger in memory.

use super::actor::START;
use super::disk::Committed;
use super::setup::Setup;
use quorate_consensus::SealedBlock;
use quorate_journal::MemDisk;
use quorate_ledger::fixture::without_threads;
use quorate_ledger::{GenesisState, Ledger, MemoryStore, Reader};
use quorate_types::codec::{Bytes, List};
use quorate_types::crypto::SecretKey;
use quorate_types::instruction::Instruction;
use quorate_types::parameters::Parameters;
use quorate_types::rules::RULES_LATEST;
use quorate_types::state::{Account, RulesEntry, StateKey, StateValue};
use quorate_types::transaction::TransactionBody;
use quorate_types::{
    AccountId, Amount, AssetId, BlockHash, ChainId, CommitCertificate, Header, Nonce, ResultHash, Transaction,
};
use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;

/// Returns the key of the client that submits all transactions of a schedule.
fn client() -> SecretKey {
    SecretKey::from_seed(&[77; 32])
}

/// The account that receives one unit from each of the client's transactions.
pub const PAYEE: AccountId = AccountId([9; 32]);

/// Returns the client's transfer with this nonce.
pub(super) fn transfer(chain: ChainId, nonce: u64) -> Transaction {
    let memo = Bytes::default();
    let body = TransactionBody::new(
        chain,
        client().public().into(),
        Nonce(nonce),
        vec![Instruction::Transfer { to: PAYEE, asset: AssetId::NATIVE, amount: Amount(1), memo }],
    )
    .expect("one instruction");
    Transaction::sign(body, chain, &[&client()]).expect("a transfer is small enough to sign")
}

fn genesis(setup: &Setup) -> GenesisState {
    let account = AccountId::from(client().public());
    let entry = StateValue::Account(Account { balance: Amount(1_000_000), ..Account::default() });
    let rules = RulesEntry { version: RULES_LATEST, decided: START };
    let rules = (StateKey::Rules, StateValue::Rules(rules));
    let entries = BTreeMap::from([rules, (StateKey::Account(account), entry)]);
    let set = (*setup.context.set).clone();
    GenesisState::new(setup.context.chain, START, set, Parameters::default(), entries)
}

/// Returns the execution result hash of the genesis state.
pub(super) fn start_result(setup: &Setup) -> ResultHash {
    if setup.with_ledger {
        genesis(setup).result().expect("a small state").hash()
    } else {
        setup.context.start_result
    }
}

/// Computes a block's simulated result by hashing the block with its parent's result.
pub(super) fn chained(parent: ResultHash, block: BlockHash) -> ResultHash {
    ResultHash(*blake3::hash(&[parent.0, block.0].concat()).as_bytes())
}

pub(super) enum Executor {
    /// Simulates results with a hash chain. If `odd` is set, every result is wrong, as nondeterminism would
    /// make it.
    Hashes { results: BTreeMap<BlockHash, ResultHash>, odd: bool },
    /// Executes blocks on the real ledger.
    Ledger(Box<Ledger>),
}

impl Executor {
    /// Creates an executor for a validator that has committed the given blocks.
    pub(super) fn new(setup: &Setup, committed: &[Committed]) -> Self {
        if setup.with_ledger {
            let disk = Arc::new(MemDisk::new(1));
            let store = Box::new(MemoryStore::default());
            let opened = without_threads().open_with(disk, Path::new("/journal"), store, &genesis(setup));
            return Self::Ledger(Box::new(opened.expect("an empty ledger opens").ledger));
        }
        let start = (setup.context.start_block, setup.context.start_result);
        let known = committed.iter().map(|c| (c.block.hash(), c.result));
        Self::Hashes { results: std::iter::once(start).chain(known).collect(), odd: false }
    }

    /// Executes a block; its parent was executed before.
    pub(super) fn execute(&mut self, block: &SealedBlock) -> ResultHash {
        match self {
            Self::Hashes { results, odd } => {
                let parent = results.get(&block.header().parent).expect("executed after its parent");
                let mut result = chained(*parent, block.hash());
                if *odd {
                    result = chained(result, block.hash());
                }
                results.insert(block.hash(), result);
                result
            }
            Self::Ledger(ledger) => ledger.execute(block.block()).expect("executed after its parent").hash(),
        }
    }

    /// Makes all further simulated execution results wrong.
    pub(super) const fn err(&mut self) {
        if let Self::Hashes { odd, .. } = self {
            *odd = true;
        }
    }

    pub(super) fn is_valid(&self, block: &SealedBlock) -> bool {
        match self {
            Self::Hashes { .. } => true,
            Self::Ledger(ledger) => ledger.validate(block.block(), |_| false).is_ok(),
        }
    }

    pub(super) fn commit(
        &mut self,
        block: &SealedBlock,
        certificate: &CommitCertificate,
        path: &[Header],
    ) -> ResultHash {
        match self {
            Self::Hashes { results, .. } => *results.get(&block.hash()).expect("executed before"),
            Self::Ledger(ledger) => {
                let path = List::new(path.to_vec()).expect("a short path");
                ledger.commit(block.hash(), path, certificate.clone()).expect("executed before");
                ledger.tip().result.hash()
            }
        }
    }

    /// Returns a reader of the real ledger, or `None` if execution results are only simulated by hashing.
    pub(super) fn reader(&self) -> Option<Reader> {
        match self {
            Self::Hashes { .. } => None,
            Self::Ledger(ledger) => Some(ledger.reader()),
        }
    }
}
