//! The interface between block execution and the EVM.
//!
//! The engine only reads the state and reports what a call would change. This crate applies those changes, with quotas
//! and the check that no money was created. Calls to two addresses run native code instead of the EVM: the *registry*
//! (memberships and chain settings) and the *service* (an application that is compiled into the node). The numbered
//! rules are in `docs/internals/`: `contracts.md` (C16) and `version-4.md` (V17).

use quorate_types::contracts::{
    AccessList, BLOCK_GAS_MAX, CODE_BYTES_MAX, ContractMode, ContractsEntry, EthereumTransaction,
    GAS_PER_WORK, Log, TRANSACTION_GAS_MAX,
};
use quorate_types::ids::{Address, Amount, AssetId, Height, ResultHash, TimestampMs, TransactionId, Word};
use quorate_types::instruction::Instruction;
use quorate_types::parameters::Parameters;
use quorate_types::receipt::{Event, ExecutionError};
use quorate_types::registry::Setting;
use quorate_types::rules::ProtocolVersion;
use quorate_types::service::{Service, Services};
use quorate_types::state::{StateError, StateReader, code_bytes_max};

/// An Ethereum Virtual Machine. The crate `quorate-evm` implements it.
pub trait ContractEngine {
    /// Runs one EVM transaction on `state` without changing it. The result must be deterministic.
    ///
    /// # Errors
    /// Fails only if the state cannot be read.
    fn run(
        &self,
        state: &dyn StateReader,
        environment: &Environment,
        call: &Call<'_>,
    ) -> Result<Run, StateError>;

    /// Returns the services that this program can run. By default it has none.
    fn services(&self) -> &Services {
        Services::none()
    }

    /// Is told of a call that the registry or the service has handled in place of the EVM. An engine that traces calls
    /// needs this.
    fn note_native_call(&self, _call: &Call<'_>, _run: &Run) {}
}

/// The block in which a contract runs (C16, C17).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Environment {
    /// The contract mode, which determines who may create contracts.
    pub mode: ContractMode,
    /// The EVM chain id, which the opcode `CHAINID` returns.
    pub chain_id: u64,
    /// The block number that the opcode `NUMBER` returns.
    pub number: u64,
    /// The block time that the opcode `TIMESTAMP` returns, in Unix seconds.
    pub timestamp: u64,
    /// The block gas limit that the opcode `GASLIMIT` returns.
    pub gas_limit: u64,
    /// The value of the opcode `PREVRANDAO`.
    pub prevrandao: Word,
    /// The chain parameter `open`, which allows accounts to be created without an admin. If it is false,
    /// value cannot be sent to an unknown address.
    pub open: bool,
    /// Whether a call that loads more contract code than its gas limit covers pays gas for the excess, instead of
    /// failing (V17).
    pub charges_for_code: bool,
    /// The maximum size of a contract's code, in bytes. Init code may have twice that size (V15).
    pub code_bytes_limit: usize,
    /// The highest gas limit with which a call starts. Only a call outside a block may raise it.
    pub call_gas_limit: u64,
}

impl Environment {
    /// Creates the EVM environment of the block with the given height, time and hash of its parent's
    /// execution result, under protocol version 3.
    #[must_use]
    pub fn new(
        contracts: &ContractsEntry,
        parameters: &Parameters,
        height: Height,
        timestamp_ms: TimestampMs,
        parent_result: ResultHash,
    ) -> Self {
        Self {
            mode: contracts.settings.mode,
            chain_id: contracts.settings.evm_chain_id,
            number: contracts.number(height),
            timestamp: timestamp_ms.0 / 1_000,
            gas_limit: parameters.block_work_max.saturating_mul(GAS_PER_WORK).min(BLOCK_GAS_MAX),
            prevrandao: Word(parent_result.0),
            open: parameters.open,
            charges_for_code: false,
            code_bytes_limit: CODE_BYTES_MAX,
            call_gas_limit: TRANSACTION_GAS_MAX,
        }
    }

    /// Returns this environment under another protocol version, and with the settings that `state` has for that version.
    ///
    /// # Errors
    /// Fails if this release does not support the version, or if the state cannot be read.
    pub fn under<R: StateReader + ?Sized>(mut self, version: u16, state: &R) -> Result<Self, StateError> {
        let rules = ProtocolVersion::known(version)?;
        self.charges_for_code = rules.charge_for_code;
        self.code_bytes_limit = if rules.system_contracts { code_bytes_max(state)? } else { CODE_BYTES_MAX };
        Ok(self)
    }
}

/// One EVM transaction (C15).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Call<'a> {
    /// The caller's address, which is both `msg.sender` and `tx.origin`.
    pub sender: Address,
    /// The nonce that the EVM sees for the sender. `None` means the nonce in the state.
    pub nonce: Option<u64>,
    /// The address to call, or `None` to create a contract.
    pub to: Option<Address>,
    /// The amount of the native asset to send.
    pub value: Word,
    /// The gas limit.
    pub gas: u64,
    /// The call data or the init code.
    pub input: &'a [u8],
    /// The addresses and slots that are warm from the start (EIP-2930).
    pub access_list: AccessList,
    /// The transaction that makes the call, or `None` outside a block. It does not affect the result.
    pub transaction: Option<TransactionId>,
}

impl<'a> Call<'a> {
    /// Creates a call with the sender's nonce in the state and an empty access list.
    #[must_use]
    pub const fn new(sender: Address, to: Option<Address>, value: Word, gas: u64, input: &'a [u8]) -> Self {
        Self { sender, nonce: None, to, value, gas, input, access_list: Vec::new(), transaction: None }
    }
}

/// Returns the call that an instruction makes, if it makes one.
pub(super) fn call_of(sender: Address, instruction: &Instruction) -> Option<Call<'_>> {
    match instruction {
        Instruction::CallContract { address, value, gas, input } => {
            Some(Call::new(sender, Some(*address), value.0.into(), *gas, input))
        }
        Instruction::Ethereum { gas, raw } => {
            let EthereumTransaction { nonce, to, value, input, access_list, .. } =
                EthereumTransaction::decode(raw).ok()?;
            Some(Call { nonce: Some(nonce), access_list, ..Call::new(sender, to, value, *gas, input) })
        }
        _ => None,
    }
}

/// The outcome of an EVM transaction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Run {
    /// The gas that was used, after refunds. Receipts report it.
    pub gas_used: u64,
    /// The gas that was spent before refunds. Quotas are charged for it.
    pub gas_spent: u64,
    /// Whether the transaction succeeded, and what it changed.
    pub result: RunResult,
}

impl Run {
    /// Creates the outcome of an EVM transaction.
    #[must_use]
    pub const fn new(gas_used: u64, gas_spent: u64, result: RunResult) -> Self {
        Self { gas_used, gas_spent, result }
    }
}

/// The way in which an EVM transaction ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RunResult {
    /// The transaction succeeded.
    Success(Effects),
    /// The transaction reverted with this data.
    Reverted(Vec<u8>),
    /// The EVM stopped with an exception, or refused to start. The text is for people, and is not part of consensus.
    Halted(String),
    /// The sender's balance is less than the value.
    InsufficientBalance,
    /// The sender tried to create a contract without the `deployer` role.
    NotPermitted,
    /// The EVM implementation crashed (C29).
    Fault,
    /// The registry or the ledger refused the call with this error (V5).
    Refused(ExecutionError),
}

/// The effects of a successful EVM transaction.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Effects {
    /// The data that the call returned.
    pub output: Vec<u8>,
    /// The address of the new contract, if the transaction had no recipient.
    pub created: Option<Address>,
    /// The emitted logs, in order.
    pub logs: Vec<Log>,
    /// The accounts that changed, each once and in any order.
    pub accounts: Vec<AccountChange>,
}

/// The state of an address after an EVM transaction that changed it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AccountChange {
    /// The address that changed.
    pub address: Address,
    /// The new balance of the native asset.
    pub balance: Amount,
    /// The new nonce. It is stored only for contracts.
    pub nonce: u64,
    /// The Keccak-256 hash and the code, if the transaction created a contract here and did not destroy it.
    pub code: Option<(Word, Vec<u8>)>,
    /// The storage slots that changed, each once, with their new values.
    pub slots: Vec<(Word, Word)>,
}

/// The EVM and the environment of the block that is being executed, and the results of its current
/// transaction that survive a rollback.
#[derive(Default)]
pub(super) struct BlockContext<'a> {
    pub(super) engine: Option<&'a dyn ContractEngine>,
    /// The environment in which contracts run, or `None` while contracts are off.
    pub(super) environment: Option<Environment>,
    /// The service that executes the block's operations, if the chain has one.
    pub(super) service: Option<&'a dyn Service>,
    /// The work units (quota cost) still to be charged for the transaction's gas, beyond the minimum that was
    /// charged in advance.
    pub(super) extra_work: u64,
    /// The `contract_failed` event of the contract call that failed, which the receipt keeps despite the
    /// rollback.
    pub(super) failure: Option<Event>,
    /// The last chain setting that a registry call in this block has changed. It is stored at the end of the block,
    /// unless that call's transaction has failed.
    pub(super) setting: Option<Setting>,
    /// The last asset that was found to have no issuer's controls (such as a pause or a list of approved holders),
    /// which saves a lookup in most transfers.
    pub(super) uncontrolled: Option<AssetId>,
}
