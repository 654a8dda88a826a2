//! Finds the ledger balances that an EVM transaction changed through the storage of assets' ERC-20 contracts
//! (C21, C22).

use super::engine::AccountChange;
use super::pending_state::{Draft, Outcome, ensure};
use crate::contracts::{AssetSlot, BalanceChange};
use crate::ids::Amount;
use crate::receipt::ExecutionError::EngineFault;
use crate::state::{AccountStatus, ContractReader, StateReader};

/// Returns the changed balances of the asset whose ERC-20 contract is at `change.address`.
///
/// The token's code enforces the asset's rules. They are checked again here, so that a bug in the EVM can neither create
/// units nor move those of a frozen holder.
pub(super) fn asset_changes<R: StateReader>(
    draft: &Draft<'_, R>,
    change: &AccountChange,
) -> Outcome<Vec<BalanceChange>> {
    let (mut balances, mut before, mut after) = (Vec::new(), 0u128, 0u128);
    let asset = draft.linked_asset(change.address)?;
    for (slot, value) in &change.slots {
        let Some(slot) = AssetSlot::of(*slot) else { continue };
        let (AssetSlot::Balance(holder), Some(asset)) = (slot, asset) else {
            return Err(EngineFault.into());
        };
        let (owner, amount) = draft.address_owner(holder)?.zip(value.to_u128()).ok_or(EngineFault)?;
        let holding = draft.holding(owner, asset)?;
        let is_closed =
            draft.account_entry(owner)?.is_some_and(|account| account.status == AccountStatus::Closed);
        ensure(!holding.frozen && !is_closed, EngineFault)?;
        (before, after) =
            before.checked_add(holding.amount.0).zip(after.checked_add(amount)).ok_or(EngineFault)?;
        balances.push(BalanceChange::new(owner, asset, holding.amount, Amount(amount)));
    }
    ensure(before == after, EngineFault)?;
    Ok(balances)
}
