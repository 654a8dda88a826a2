//! Applies an issuer's controls to the native instructions, as `ControlledToken.sol` applies them to calls (rules V10,
//! V11 in `docs/internals/version-4.md`).
//!
//! An issuer can give itself powers over its asset, such as pausing it or approving holders. The *office* is the
//! address that holds those powers, and it can grant them to *delegates*. An account or asset is *linked* once the
//! state records it as the owner of the Ethereum address that is derived from its id.

use super::admins::is_chain_admin;
use super::links::put_link;
use super::permission::acting;
use super::slots::write_slot;
use crate::pending_state::{Draft, Outcome, ensure};
use quorate_types::contracts::solidity::mapped;
use quorate_types::contracts::{account_address, asset_address};
use quorate_types::ids::{AccountId, Address, Amount, AssetId, Digest};
use quorate_types::receipt::ExecutionError::{AgainstRules, EngineFault, HoldsAssets, NotPermitted};
use quorate_types::state::controls::{CONTROLS_SLOT, GRANTS_SLOT, with_mint_limit};
use quorate_types::state::membership::{holds_office, offices_slot, registry_value};
use quorate_types::state::{ContractReader, Controls, Hold, Power, StateError, StateKey};

/// Returns an asset's controls. A block reads them from its parent's state only once.
#[inline]
pub(super) fn of(draft: &mut Draft<'_>, asset: AssetId) -> Result<Option<Controls>, StateError> {
    let has_none = asset == AssetId::NATIVE || draft.contracts.uncontrolled == Some(asset);
    if has_none || !draft.rules.system_contracts { Ok(None) } else { load(draft, asset) }
}

fn load(draft: &mut Draft<'_>, asset: AssetId) -> Result<Option<Controls>, StateError> {
    let token = asset_address(asset);
    if draft.load(StateKey::Slot(token, CONTROLS_SLOT.into()))?.is_none() {
        draft.contracts.uncontrolled = Some(asset);
        return Ok(None);
    }
    // The address has only part of the id, so two assets can share it. The controls belong to the linked one.
    draft.load(StateKey::Link(token))?;
    if draft.linked_asset(token)? == Some(asset) { Controls::read(draft, token) } else { Ok(None) }
}

/// Fails unless an account may receive a controlled asset now. Links a new holder at the expense of `payer`.
pub(super) fn admit_receiver(
    draft: &mut Draft<'_>,
    controls: &Controls,
    payer: AccountId,
    to: AccountId,
    asset: AssetId,
) -> Outcome {
    let address = account_address(to);
    ensure(!controls.paused, AgainstRules)?;
    ensure(controls.approves(draft, address)?, NotPermitted)?;
    if address.is_reserved() && draft.load(StateKey::Balance(to, asset))?.is_none() {
        put_link(draft, payer, address, Digest(to.0))?;
    }
    Ok(())
}

/// Fails unless the actor may mint an amount, and lowers a delegate's mint limit by it.
pub(super) fn use_mint_power(
    draft: &mut Draft<'_>,
    controls: &Controls,
    actor: AccountId,
    amount: Amount,
) -> Outcome {
    check_power(draft, controls, actor, Power::Mint)?;
    let address = account_address(actor);
    if address != controls.office {
        let limit = controls.grant(draft, address)?.mint_limit.0.checked_sub(amount.0).ok_or(NotPermitted)?;
        let slot = mapped(GRANTS_SLOT, address);
        let grant = with_mint_limit(draft.storage(controls.token, slot)?, limit);
        // The slot already holds the delegate's powers, so there are no new bytes to charge.
        write_slot(draft, actor, StateKey::Slot(controls.token, slot), grant)?;
    }
    Ok(())
}

/// Fails unless the actor may freeze holders, or thaw them if `frozen` is false.
pub(super) fn check_freeze(
    draft: &Draft<'_>,
    controls: &Controls,
    actor: AccountId,
    frozen: bool,
) -> Outcome {
    if !frozen && (is_chain_admin(&acting(draft, actor)?) || active_office(draft, controls)? == actor) {
        return Ok(());
    }
    check_power(draft, controls, actor, Power::Freeze)
}

fn check_power(draft: &Draft<'_>, controls: &Controls, actor: AccountId, power: Power) -> Outcome {
    if active_office(draft, controls)? == actor {
        return ensure(controls.powers.has(power), NotPermitted);
    }
    // While contracts are off, the office could not revoke a delegate.
    ensure(draft.contracts.environment.is_some(), NotPermitted)?;
    let address = account_address(actor);
    let owns_address = draft.address_owner(address)? == Some(actor);
    ensure(owns_address && controls.grant(draft, address)?.powers.has(power), NotPermitted)
}

/// Returns the account that holds the office, or fails if that account lacks the role `issuer` or cannot transact.
fn active_office(draft: &Draft<'_>, controls: &Controls) -> Outcome<AccountId> {
    ensure(!controls.is_suspended(draft)?, NotPermitted)?;
    Ok(draft.address_owner(controls.office)?.ok_or(NotPermitted)?)
}

/// Adds `change` to the number of offices that the account at an address holds.
pub(super) fn count_office(draft: &mut Draft<'_>, holder: Address, change: i128) -> Outcome {
    let slot = offices_slot(draft.address_owner(holder)?.ok_or(EngineFault)?);
    let count = registry_value(draft, slot)?.checked_add_signed(change).ok_or(EngineFault)?;
    Ok(draft.put_registry_value(slot, count)?)
}

/// Fails if an account cannot be closed, because it holds an office or is a party to a hold (an amount in escrow) (V11,
/// V14).
pub(super) fn check_closable(draft: &Draft<'_>, id: AccountId) -> Outcome {
    let is_free = !holds_office(draft, id)? && Hold::count(draft, account_address(id))? == 0;
    ensure(is_free, HoldsAssets)
}
