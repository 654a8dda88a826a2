//! Checks and applies what an EVM transaction changed through the storage of an asset's ERC-20 contract (C21, C22, V12).
//!
//! The token's code enforces the asset's rules. They are checked again here, so that a bug in the EVM can neither
//! create units nor move those of a frozen holder. An issuer can add *controls* to its asset, such as forced transfers.
//! The *office* is the address that holds those powers, and can be handed to another account. The numbered rules are in
//! `docs/internals/`: `contracts.md` (C21) and `version-4.md` (V12).

use super::controls::{self, count_office};
use crate::engine::AccountChange;
use crate::pending_state::{Draft, Outcome, ensure};
use quorate_types::contracts::{AssetSlot, BalanceChange};
use quorate_types::ids::{Address, Amount, AssetId, Word};
use quorate_types::receipt::ExecutionError::EngineFault;
use quorate_types::state::controls::CONTROLS_SLOT;
use quorate_types::state::{AccountStatus, Asset, ContractReader, Power, StateReader};

/// A changed balance of an asset that is yet to be written.
pub(super) struct HoldingChange {
    pub(super) balance: BalanceChange,
    pub(super) frozen: bool,
}

/// Applies a change of the supply or the office of the asset at `change.address`, and returns its changed balances. Call it
/// before writing the asset's ordinary slots.
pub(super) fn apply(draft: &mut Draft<'_>, change: &AccountChange) -> Outcome<Vec<HoldingChange>> {
    let Some(asset) = draft.linked_asset(change.address)? else {
        let is_ordinary = change.slots.iter().all(|(slot, _)| AssetSlot::of(*slot).is_none());
        return ensure(is_ordinary, EngineFault).map(|()| Vec::new());
    };
    let controls = controls::of(draft, asset)?;
    let may_force = controls.is_some_and(|controls| controls.powers.has(Power::Force));
    let mut holdings = Vec::new();
    let mut supply = None;
    for (slot, value) in &change.slots {
        match (AssetSlot::of(*slot), controls) {
            (Some(AssetSlot::Balance(holder)), _) => {
                holdings.push(holding_change(draft, asset, holder, *value, may_force)?)
            }
            (Some(AssetSlot::Supply), Some(_)) => supply = Some(value.to_u128().ok_or(EngineFault)?),
            (Some(_), _) => return Err(EngineFault.into()),
            (None, Some(controls))
                if *slot == CONTROLS_SLOT.into() && Address::from_word(*value) != controls.office =>
            {
                count_office(draft, controls.office, -1)?;
                count_office(draft, Address::from_word(*value), 1)?;
            }
            (None, _) => {}
        }
    }
    let before = sum(holdings.iter().map(|holding| holding.balance.before))?;
    let after = sum(holdings.iter().map(|holding| holding.balance.after))?;
    match supply {
        Some(supply) => set_supply(draft, asset, supply, before, after)?,
        None => ensure(before == after, EngineFault)?,
    }
    Ok(holdings)
}

fn holding_change(
    draft: &Draft<'_>,
    asset: AssetId,
    holder: Address,
    value: Word,
    may_force: bool,
) -> Outcome<HoldingChange> {
    let (owner, amount) = draft.address_owner(holder)?.zip(value.to_u128()).ok_or(EngineFault)?;
    let holding = draft.holding(owner, asset)?;
    let is_closed =
        draft.account_entry(owner)?.is_some_and(|account| account.status == AccountStatus::Closed);
    let is_forced = may_force && amount < holding.amount.0;
    ensure(!is_closed && (!holding.frozen || is_forced), EngineFault)?;
    Ok(HoldingChange {
        balance: BalanceChange { account: owner, asset, before: holding.amount, after: Amount(amount) },
        frozen: holding.frozen,
    })
}

/// Stores an asset's new supply. `before` and `after` are the sums of its changed balances.
fn set_supply(draft: &mut Draft<'_>, id: AssetId, supply: u128, before: u128, after: u128) -> Outcome {
    let asset = draft.asset(id)?.ok_or(EngineFault)?;
    let expected = asset.supply.0.checked_sub(before).and_then(|unchanged| unchanged.checked_add(after));
    let is_allowed = if after > before { asset.rules.mint } else { asset.rules.burn };
    let is_within_cap = asset.supply_max.is_none_or(|cap| supply <= cap.0);
    ensure(expected == Some(supply) && is_allowed && is_within_cap, EngineFault)?;
    Ok(draft.put_asset(id, Asset { supply: Amount(supply), ..asset })?)
}

pub(super) fn sum(mut amounts: impl Iterator<Item = Amount>) -> Outcome<u128> {
    Ok(amounts.try_fold(0u128, |sum, amount| sum.checked_add(amount.0)).ok_or(EngineFault)?)
}
