//! Checks that mempools and honest primaries apply in addition to the consensus rules.
//!
//! Protocol version 3 makes the limits on governance proposals consensus rules. A block of an earlier version that
//! violates them is still valid, because committed blocks must replay unchanged. The numbered rules are in
//! `docs/internals/`: `protocol.md` (R53) and `services.md` (S5).

use quorate_types::contracts::{BASE_GAS, ContractRejection, EthereumTransaction, SERVICE};
use quorate_types::decision::{GovernanceProposal, ProposalError};
use quorate_types::execution::InvalidTransaction;
use quorate_types::ids::TimestampMs;
use quorate_types::instruction::Instruction;
use quorate_types::parameters::Parameters;
use quorate_types::rules::intrinsic_gas;
use quorate_types::state::{StateReader, exceeded_init_code_limit};
use quorate_types::transaction::Transaction;

/// Rejects a transaction that proposes chain parameters so extreme that the chain might be unable to change
/// them back. `current` are the chain's present parameters. Also rejects a contract call that the EVM would
/// refuse to start.
///
/// Mempools and honest primaries apply this check. A block that violates it can still be valid.
///
/// The limit on init code follows the setting `code_bytes_max` in `state`. A transaction within that limit is also within it
/// in every later state.
///
/// # Errors
/// Names the unsafe parameter. See [`Parameters::check_change`]. Also fails if the state cannot be read.
pub fn check_policy<R: StateReader>(
    state: &R,
    transaction: &Transaction,
    current: &Parameters,
) -> Result<(), InvalidTransaction> {
    for step in transaction.body().instructions.iter() {
        if let Some((GovernanceProposal::Parameters(wanted, _), _)) = step.instruction.decision() {
            wanted.check_change(current).map_err(ProposalError::from)?;
        }
        check_intrinsic_gas(state, &step.instruction)?;
    }
    Ok(())
}

/// Returns the earliest block time at which a primary should include a transaction.
///
/// Applying a governance proposal invalidates its approvals only if they are dated at or before its block.
/// Approvals from clocks that are ahead would stay valid and could be applied again, so the proposal waits
/// until their time. A validator set change that brings in new keys does not wait, because its consensus key
/// can only be used once.
// Protocol rule R53.
#[must_use]
pub fn earliest_block_time(transaction: &Transaction) -> TimestampMs {
    let decisions = transaction.body().instructions.iter().filter_map(|step| step.instruction.decision());
    let repeatable = decisions.filter(
        |(decision, _)| !matches!(decision, GovernanceProposal::Seat(change) if change.card.is_some()),
    );
    let times = repeatable.flat_map(|(_, approvals)| approvals.iter().map(|approval| approval.time_ms));
    times.max().unwrap_or_default()
}

/// Rejects a contract instruction that the EVM would refuse to start, for example because its gas limit is
/// below the intrinsic gas.
fn check_intrinsic_gas<R: StateReader>(
    state: &R,
    instruction: &Instruction,
) -> Result<(), InvalidTransaction> {
    let (gas, needed) = match instruction {
        // The chain's service, which is native code, charges no gas for its input (S5).
        Instruction::CallContract { address: SERVICE, gas, .. } => (*gas, BASE_GAS),
        Instruction::CallContract { gas, input, .. } => (*gas, intrinsic_gas(input, false, &[])),
        Instruction::Ethereum { gas, raw } => {
            // Verifying the witness rejects bytes that do not decode.
            let Ok(inner) = EthereumTransaction::decode(raw) else { return Ok(()) };
            if inner.to.is_none() {
                let bytes = inner.input.len();
                if let Some(max) = exceeded_init_code_limit(state, bytes)? {
                    return Err(ContractRejection::InitCode { bytes, max }.into());
                }
            }
            (*gas, intrinsic_gas(inner.input, inner.to.is_none(), &inner.access_list))
        }
        _ => return Ok(()),
    };
    if gas < needed { Err(ContractRejection::IntrinsicGas { gas, needed }.into()) } else { Ok(()) }
}
