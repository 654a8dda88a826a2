//! Configures revm for one transaction and runs it (C15, C16).
//!
//! The numbered rules are in `docs/internals/`: `contracts.md` (C15) and `version-4.md` (V17).

use crate::database::{Database, ReadFailed, Reads};
use crate::frames::PermissionedEvm;
use crate::trace::Recorder;
use crate::{code_charges, precompiles};
use quorate_chain::{Call, Environment, RunResult};
use quorate_types::contracts::ContractMode;
use quorate_types::state::{EvmAccount, Roles};
use revm::context::result::{EVMError, ExecutionResult, InvalidTransaction};
use revm::context::transaction::AccessListItem;
use revm::context::{BlockEnv, Evm, FrameStack, JournalTr, TxEnv};
use revm::context_interface::block::BlobExcessGasAndPrice;
use revm::handler::instructions::EthInstructions;
use revm::handler::{Handler, MainnetContext, MainnetHandler};
use revm::inspector::InspectorHandler;
use revm::primitives::hardfork::SpecId;
use revm::primitives::{Address, AddressMap, Bytes, TxKind, U256};
use revm::state::EvmState;

/// The Ethereum fork of protocol versions 3 and 4.
pub(crate) const FORK: SpecId = SpecId::OSAKA;

/// A transaction and its block in revm's types.
pub(crate) struct Request<'a> {
    pub(crate) environment: &'a Environment,
    pub(crate) block: BlockEnv,
    pub(crate) transaction: TxEnv,
    /// The nonce that the EVM sees for the sender, if it is not the one in the state.
    pub(crate) nonce: Option<u64>,
    pub(crate) recorder: Option<&'a mut Recorder>,
}

impl<'a> Request<'a> {
    pub(crate) fn new(environment: &'a Environment, call: &Call<'_>) -> Self {
        let block = BlockEnv {
            number: U256::from(environment.number),
            beneficiary: Address::ZERO,
            timestamp: U256::from(environment.timestamp),
            gas_limit: environment.gas_limit,
            basefee: 0,
            difficulty: U256::ZERO,
            prevrandao: Some(environment.prevrandao.0.into()),
            blob_excess_gas_and_price: Some(BlobExcessGasAndPrice { excess_blob_gas: 0, blob_gasprice: 1 }),
            slot_num: 0,
        };
        let access_list = call.access_list.iter().map(|(address, slots)| AccessListItem {
            address: address.0.into(),
            storage_keys: slots.iter().map(|slot| slot.0.into()).collect(),
        });
        // Without fees, the types 0, 1 and 2 differ only in the access list, so all run as type 1.
        let transaction = TxEnv {
            tx_type: 1,
            caller: call.sender.0.into(),
            gas_limit: call.gas,
            gas_price: 0,
            kind: call.to.map_or(TxKind::Create, |to| TxKind::Call(to.0.into())),
            value: U256::from_be_bytes(call.value.0),
            data: Bytes::copy_from_slice(call.input),
            nonce: 0,
            chain_id: Some(environment.chain_id),
            access_list: access_list.collect::<Vec<_>>().into(),
            gas_priority_fee: None,
            blob_hashes: Vec::new(),
            max_fee_per_blob_gas: 0,
            authorization_list: Vec::new(),
        };
        Self { environment, block, transaction, nonce: call.nonce, recorder: None }
    }
}

/// The output of revm for a transaction that it ran.
pub(crate) struct EvmOutput {
    pub(crate) result: ExecutionResult,
    /// The loaded accounts after the transaction.
    pub(crate) after: EvmState,
    /// The loaded accounts before the transaction.
    pub(crate) before: AddressMap<EvmAccount>,
}

/// The reason why revm has no result for a transaction.
pub(crate) enum AbortReason {
    /// The transaction did not start, and used no gas.
    Refused(RunResult),
    /// The transaction needs more code than its gas limit allows (C26, V17).
    TooMuchCode,
    /// The engine or a read failed.
    Fault,
}

/// Runs a transaction.
pub(crate) fn transact<'a>(reads: &'a Reads<'a>, request: Request<'_>) -> Result<EvmOutput, AbortReason> {
    let Request { environment, block, transaction, nonce, recorder } = request;
    let mut database = Database::new(reads, transaction.gas_limit, environment);
    let sender = database.account(transaction.caller).map_err(|ReadFailed| AbortReason::Fault)?;
    sender.nonce = nonce.unwrap_or(sender.nonce);
    let may_deploy = environment.mode == ContractMode::Open || sender.roles.has(Roles::DEPLOYER);
    if transaction.kind.is_create() && !may_deploy {
        return Err(AbortReason::Refused(RunResult::NotPermitted));
    }
    if transaction.value > U256::from(sender.balance.0) {
        return Err(AbortReason::Refused(RunResult::InsufficientBalance));
    }
    // The target's own code must fit into the bytes that the call may load without paying for them.
    let free = database.free_code_bytes();
    if let TxKind::Call(target) = transaction.kind
        && !database.can_load(target, free).map_err(|ReadFailed| AbortReason::Fault)?
    {
        return Err(AbortReason::TooMuchCode);
    }
    let mut context = MainnetContext::new(database, FORK);
    (context.block, context.tx) = (block, transaction);
    context.cfg.chain_id = environment.chain_id;
    // revm derives the limit on init code from this one.
    context.cfg.limit_contract_code_size = Some(environment.code_bytes_limit);
    context.cfg.tx_gas_limit_cap = Some(environment.call_gas_limit);
    // Block validation has checked the nonce and the block's gas, and no key acts for a contract.
    context.cfg.disable_nonce_check = true;
    context.cfg.disable_block_gas_limit = true;
    context.cfg.disable_eip3607 = true;
    let mut instruction = EthInstructions::new_mainnet_with_spec(FORK);
    if environment.charges_for_code {
        code_charges::install(&mut instruction);
    }
    let inner = Evm {
        ctx: context,
        inspector: Recorder::default(),
        instruction,
        precompiles: precompiles::osaka(),
        frame_stack: FrameStack::new(),
    };
    let mut evm = PermissionedEvm { inner, may_deploy, open: environment.open };
    let result = match recorder {
        None => MainnetHandler::default().run(&mut evm),
        Some(recorder) => {
            evm.inner.inspector = std::mem::take(recorder);
            let result = MainnetHandler::default().inspect_run(&mut evm);
            *recorder = std::mem::take(&mut evm.inner.inspector);
            result
        }
    };
    let journal = &mut evm.inner.ctx.journaled_state;
    if journal.database.loaded_too_much_code() {
        return Err(AbortReason::TooMuchCode);
    }
    Ok(EvmOutput {
        result: result.map_err(aborted)?,
        after: journal.finalize(),
        before: std::mem::take(&mut journal.database.accounts),
    })
}

fn aborted(error: EVMError<ReadFailed>) -> AbortReason {
    match error {
        EVMError::Transaction(InvalidTransaction::LackOfFundForMaxFee { .. }) => {
            AbortReason::Refused(RunResult::InsufficientBalance)
        }
        EVMError::Transaction(reason) => AbortReason::Refused(RunResult::Halted(reason.to_string())),
        _ => AbortReason::Fault,
    }
}
