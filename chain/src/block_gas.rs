//! The limit on the gas that the contract calls of one block reserve (rule C27 in `docs/internals/contracts.md`).

use quorate_types::contracts::{BLOCK_GAS_MAX, ContractRejection, ContractSettings, EthereumTransaction};
use quorate_types::execution::InvalidTransaction;
use quorate_types::parameters::Parameters;
use quorate_types::rules::ProtocolVersion;
use quorate_types::state::{ContractReader, StateReader};
use quorate_types::transaction::Transaction;

/// The sum of the gas limits of the transactions that have been admitted to a block so far.
#[derive(Default)]
pub(super) struct BlockGas {
    reserved: u64,
    /// The chain's contract settings. They are read from the state when the first contract call is checked.
    settings: Option<ContractSettings>,
}

impl BlockGas {
    /// Checks that a transaction's contract calls can run in this block.
    pub(super) fn check<R: StateReader>(
        &mut self,
        state: &R,
        rules: &ProtocolVersion,
        parameters: &Parameters,
        transaction: &Transaction,
    ) -> Result<(), InvalidTransaction> {
        if transaction.body().instructions.iter().all(|step| step.instruction.gas_limit().is_none()) {
            return Ok(());
        }
        let settings = match self.settings {
            Some(settings) => settings,
            None => *self.settings.insert(state.contracts_entry()?.settings),
        };
        let work = rules.work(transaction);
        let max = parameters.block_work_max;
        let expected = settings.evm_chain_id;
        // Only an Ethereum transaction names an EVM chain id.
        let signed_for =
            transaction.ethereum_raw().and_then(|raw| EthereumTransaction::decode(raw).ok()?.chain_id);
        Err(InvalidTransaction::Contract(match signed_for {
            _ if !settings.is_enabled() && rules.needs_contracts(transaction) => ContractRejection::Disabled,
            Some(found) if found != expected => ContractRejection::ChainId { expected, found },
            _ if work > max => ContractRejection::Work { work, max },
            _ if self.reserved + transaction.gas_limit() > BLOCK_GAS_MAX => ContractRejection::BlockGas,
            _ => return Ok(()),
        }))
    }

    pub(super) fn reserve(&mut self, transaction: &Transaction) {
        self.reserved += transaction.gas_limit();
    }
}
