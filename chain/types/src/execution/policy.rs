//! Checks that mempools and honest primaries apply in addition to the consensus rules.
//!
//! Protocol version 3 makes the limits on governance proposals consensus rules. A block of an earlier version that
//! violates them is still valid, because committed blocks must replay unchanged.

use super::invalid_transaction::InvalidTransaction;
use crate::decision::{Decision, DecisionError};
use crate::ids::TimestampMs;
use crate::parameters::Parameters;
use crate::state::StateReader;
use crate::transaction::Transaction;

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
        if let Some((Decision::Parameters(wanted, _), _)) = step.instruction.decision() {
            wanted.check_change(current).map_err(DecisionError::from)?;
        }
        super::gas::check_intrinsic_gas(state, &step.instruction)?;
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
    let repeatable = decisions
        .filter(|(decision, _)| !matches!(decision, Decision::Seat(change) if change.card.is_some()));
    let times = repeatable.flat_map(|(_, approvals)| approvals.iter().map(|approval| approval.time_ms));
    times.max().unwrap_or_default()
}
