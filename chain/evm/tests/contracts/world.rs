//! A chain in memory that validates and executes blocks, and checks the state's invariants after each one.

use quorate_chain::fixture::check_state;
use quorate_chain::{Environment, execute_block_with, validate_block};
use quorate_evm::EvmExecutor;
use quorate_types::block::transactions_root;
use quorate_types::codec::{Bytes, List};
use quorate_types::contracts::{ContractMode, ContractSettings, sign_ethereum_transaction};
use quorate_types::crypto::SecretKey;
use quorate_types::crypto::ecdsa::Secp256k1Key;
use quorate_types::decision::{Approvals, GovernanceProposal};
use quorate_types::execution::{BlockError, InvalidTransaction, Parent};
use quorate_types::genesis::GenesisState;
use quorate_types::parameters::Parameters;
use quorate_types::receipt::{Event, ExecutionError, Receipt, ReceiptStatus};
use quorate_types::state::{
    Account, ContractReader, Roles, RulesEntry, StateError, StateKey, StateReader, StateValue,
};
use quorate_types::validator::fixture::{identity_key, validator_set};
use quorate_types::*;
use std::collections::BTreeMap;

pub(crate) const CHAIN: ChainId = ChainId([3; 32]);
pub(crate) const EVM_CHAIN: u64 = 4_711;
pub(crate) const GAS_LIMIT: u64 = 1_000_000;
/// The balance of every initial account.
pub(crate) const FUNDS: u128 = 1_000;
/// The key seed of the chain's administrator. The seeds 1 and 2 have the `member` role, both as native
/// accounts and as Ethereum wallets.
pub(crate) const ADMIN: u8 = 9;

pub(crate) fn key(seed: u8) -> SecretKey {
    SecretKey::from_seed(&[seed; 32])
}

pub(crate) fn id(seed: u8) -> AccountId {
    key(seed).public().into()
}

pub(crate) fn wallet_key(seed: u8) -> Secp256k1Key {
    Secp256k1Key::from_bytes(&[seed; 32]).unwrap()
}

pub(crate) fn wallet(seed: u8) -> Address {
    wallet_key(seed).address()
}

pub(crate) fn pay(to: AccountId, amount: u128) -> Instruction {
    Instruction::Transfer { to, asset: AssetId::NATIVE, amount: Amount(amount), memo: Bytes::default() }
}

pub(crate) fn call_step(address: Address, value: u128, input: &[u8]) -> Instruction {
    let input = Bytes::new(input.to_vec()).unwrap();
    Instruction::CallContract { address, value: Amount(value), gas: GAS_LIMIT, input }
}

pub(crate) fn outcome(receipt: &Receipt) -> Result<(), ExecutionError> {
    match receipt.status {
        ReceiptStatus::Success => Ok(()),
        ReceiptStatus::Failed { error, .. } => Err(error),
    }
}

pub(crate) struct World {
    pub(crate) entries: BTreeMap<StateKey, StateValue>,
    pub(crate) parent: Parent,
    pub(crate) executor: EvmExecutor,
}

impl StateReader for World {
    fn chain_id(&self) -> Option<ChainId> {
        Some(CHAIN)
    }

    fn get(&self, key: &StateKey) -> Result<Option<StateValue>, StateError> {
        Ok(self.entries.get(key).cloned())
    }
}

impl World {
    /// Creates a test chain at a protocol version, with smart contracts disabled.
    pub(crate) fn at_version(version: u16, parameters: Parameters) -> Self {
        let members = [id(1), id(2), wallet(1).account(), wallet(2).account()].map(|id| (id, Roles::MEMBER));
        let account = |(id, roles)| {
            let account = Account { balance: Amount(FUNDS), ..Account::new(None, roles) };
            (StateKey::Account(id), StateValue::Account(account))
        };
        let accounts = members.into_iter().chain([(id(ADMIN), Roles::ADMIN)]).map(account).collect();
        let timestamp_ms = TimestampMs(1_000_000);
        let mut entries =
            GenesisState::new(CHAIN, timestamp_ms, validator_set(4), parameters, accounts).entries;
        entries.insert(StateKey::Rules, StateValue::Rules(RulesEntry { version, decided: timestamp_ms }));
        let block = CHAIN.genesis_block();
        let result = ResultHash([5; 32]);
        let parent = Parent { height: Height(0), block, timestamp_ms, result, epoch: Epoch(0) };
        Self { entries, parent, executor: EvmExecutor::default() }
    }

    pub(crate) fn with(mode: ContractMode, parameters: Parameters) -> Self {
        let mut world = Self::at_version(3, parameters);
        world.set_mode(mode);
        world
    }

    pub(crate) fn new() -> Self {
        Self::with(ContractMode::Open, Parameters::default())
    }

    pub(crate) fn set_mode(&mut self, mode: ContractMode) {
        let settings = ContractSettings::new(mode, EVM_CHAIN);
        let approvals = self.approvals(GovernanceProposal::Contracts(settings), 0);
        assert_eq!(self.step(1, Instruction::SetContracts { settings, approvals }), Ok(()));
    }

    /// Returns three validators' signed approvals of a governance proposal, dated `ahead_ms` after the next
    /// block.
    pub(crate) fn approvals(&self, decision: GovernanceProposal<'_>, ahead_ms: u64) -> Approvals {
        let at = TimestampMs(self.next_time().0 + ahead_ms);
        List::new(
            (0..3)
                .map(|validator| {
                    decision.approve(CHAIN, ValidatorIndex(validator), at, &identity_key(validator))
                })
                .collect(),
        )
        .unwrap()
    }

    pub(crate) fn next_time(&self) -> TimestampMs {
        TimestampMs(self.parent.timestamp_ms.0 + 10_000)
    }

    /// Returns the environment for a call outside a block.
    pub(crate) fn environment(&self) -> Environment {
        let contracts = self.contracts_entry().unwrap();
        let parameters = self.parameters().unwrap();
        Environment::new(&contracts, &parameters, self.parent.height, self.next_time(), self.parent.result)
            .under(self.rules_entry().unwrap().version, self)
            .unwrap()
    }

    pub(crate) fn block(&self, transactions: Vec<Transaction>) -> Block {
        let header = Header {
            version: self.rules_entry().unwrap().version,
            height: self.parent.height.next(),
            epoch: self.parent.epoch,
            parent: self.parent.block,
            timestamp_ms: self.next_time(),
            transactions_root: transactions_root(&transactions),
            transaction_count: transactions.len() as u32,
            parent_result: self.parent.result,
            proposer: ValidatorIndex(0),
        };
        Block { header, transactions: List::new(transactions).unwrap() }
    }

    pub(crate) fn validate(&self, block: &Block) -> Result<(), BlockError> {
        validate_block(self, &self.parameters().unwrap(), CHAIN, &self.parent, block, |_| false)
    }

    /// Returns the reason why a block with these transactions is invalid.
    pub(crate) fn rejection(&self, transactions: Vec<Transaction>) -> InvalidTransaction {
        match self.validate(&self.block(transactions)) {
            Err(BlockError::Transaction { error, .. }) => error,
            other => panic!("no transaction was rejected: {other:?}"),
        }
    }

    pub(crate) fn commit(&mut self, transactions: Vec<Transaction>) -> Vec<Receipt> {
        self.commit_with(transactions, false)
    }

    /// Commits a block. If `trusts_signatures` is true, its validation does not verify the transactions' signatures.
    pub(crate) fn commit_with(
        &mut self,
        transactions: Vec<Transaction>,
        trusts_signatures: bool,
    ) -> Vec<Receipt> {
        let block = self.block(transactions);
        let parameters = self.parameters().unwrap();
        validate_block(self, &parameters, CHAIN, &self.parent, &block, |_| trusts_signatures).unwrap();
        let executed = execute_block_with(&self.executor, self, &parameters, &block).unwrap();
        for (key, value) in executed.changes {
            match value {
                Some(value) => self.entries.insert(key, value),
                None => self.entries.remove(&key),
            };
        }
        let Header { height, timestamp_ms, .. } = block.header;
        self.parent = Parent { height, timestamp_ms, block: block.hash(), ..self.parent };
        check_state(self.entries.iter(), &parameters, Amount(self.supply()));
        executed.receipts
    }

    pub(crate) fn body(&self, account: AccountId, steps: Vec<Instruction>) -> TransactionBody {
        TransactionBody::new(CHAIN, account, self.account(account).nonce, steps).unwrap()
    }

    pub(crate) fn native(&self, seed: u8, steps: Vec<Instruction>) -> Transaction {
        Transaction::sign(self.body(id(seed), steps), CHAIN, &[&key(seed)]).unwrap()
    }

    pub(crate) fn steps(&mut self, seed: u8, steps: Vec<Instruction>) -> Receipt {
        self.commit(vec![self.native(seed, steps)]).remove(0)
    }

    pub(crate) fn step(&mut self, seed: u8, step: Instruction) -> Result<(), ExecutionError> {
        outcome(&self.steps(seed, vec![step]))
    }

    pub(crate) fn ethereum(
        &self,
        seed: u8,
        to: Option<Address>,
        value: u128,
        gas: u64,
        input: &[u8],
    ) -> Transaction {
        let nonce = self.account(wallet(seed).account()).nonce.0;
        let raw = sign_ethereum_transaction(&wallet_key(seed), EVM_CHAIN, nonce, gas, to, value, input);
        Transaction::wrap_ethereum(CHAIN, wallet(seed), &raw).unwrap()
    }

    pub(crate) fn send(&mut self, seed: u8, to: Option<Address>, value: u128, input: &[u8]) -> Receipt {
        self.commit(vec![self.ethereum(seed, to, value, GAS_LIMIT, input)]).remove(0)
    }

    /// Deploys a contract from wallet 1.
    pub(crate) fn deploy(&mut self, runtime: &[u8]) -> Address {
        match &*self.send(1, None, 0, &crate::bytecode::deploying(runtime)).events {
            [Event::ContractRan { created: Some(address), .. }] => *address,
            other => panic!("the deployment failed: {other:?}"),
        }
    }

    pub(crate) fn account(&self, id: AccountId) -> Account {
        self.account_entry(id).unwrap().unwrap_or_default()
    }

    pub(crate) fn balance(&self, id: AccountId) -> u128 {
        self.account(id).balance.0
    }

    pub(crate) fn slot(&self, address: Address, slot: u128) -> Word {
        self.storage(address, slot.into()).unwrap()
    }

    pub(crate) fn supply(&self) -> u128 {
        let StateValue::Asset(native) = &self.entries[&StateKey::Asset(AssetId::NATIVE)] else {
            panic!("no asset")
        };
        native.supply.0
    }
}
