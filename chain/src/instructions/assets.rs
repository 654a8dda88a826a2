//! Executes the instructions for assets. The balances of an asset always add up to its supply.
//!
//! Numbers such as C13 are rules in `docs/internals/contracts.md`.

use super::accounts::create_account;
use super::admins::is_chain_admin;
use super::controls;
use super::permission::{Action, Relationship, acting, not_closed, open_account, permitted};
use super::wallets::{is_contract, is_system, is_zero_address};
use crate::pending_state::{Draft, Outcome, ensure};
use quorate_types::ids::{AccountId, Amount, AssetId};
use quorate_types::instruction::DECIMALS_MAX;
use quorate_types::receipt::{Event, ExecutionError};
use quorate_types::state::{
    Account, Asset, Holding, HoldingNote, Roles, StateKey, StateReader, StateValue, asset_id,
};

pub(super) fn transfer(
    draft: &mut Draft<'_>,
    from: AccountId,
    to: AccountId,
    asset: AssetId,
    amount: Amount,
) -> Outcome {
    take(draft, from, asset, amount)?;
    if draft.account(to)?.is_none() {
        ensure(draft.parameters.open, ExecutionError::UnknownReceiver)?;
        create_account(draft, from, to, Account::default())?;
    }
    // A contract's code would not run, so it could not account for the amount (C13).
    ensure(asset != AssetId::NATIVE || !is_contract(draft, to)?, ExecutionError::NotPermitted)?;
    credit(draft, from, to, asset, amount)?;
    draft.emit(Event::Transferred { from, to, asset, amount });
    Ok(())
}

pub(super) fn create(draft: &mut Draft<'_>, issuer: AccountId, asset: Asset) -> Outcome {
    ensure(acting(draft, issuer)?.roles.has(Roles::ISSUER), ExecutionError::NotPermitted)?;
    ensure(asset.decimals <= DECIMALS_MAX, ExecutionError::TooManyDecimals)?;
    let bound = asset.supply_max.unwrap_or(Amount(u128::MAX));
    ensure(asset.supply <= bound, ExecutionError::SupplyExceeded)?;
    let id = asset_id(issuer, &asset.symbol);
    ensure(draft.asset(id)?.is_none(), ExecutionError::AssetExists)?;
    let supply = asset.supply;
    draft.put_paid(StateKey::Asset(id), Some(StateValue::Asset(asset)), issuer, None)?;
    draft.emit(Event::AssetCreated { asset: id, issuer });
    if supply.0 > 0 {
        credit(draft, issuer, issuer, id, supply)?;
        draft.emit(Event::Minted { asset: id, to: issuer, amount: supply });
    }
    Ok(())
}

pub(super) fn mint(
    draft: &mut Draft<'_>,
    actor: AccountId,
    id: AssetId,
    to: AccountId,
    amount: Amount,
) -> Outcome {
    // If the asset has issuer's controls (`controls.rs`), they decide who may mint. Otherwise, only the issuer may.
    let mut asset = if let Some(controls) = controls::of(draft, id)? {
        controls::use_mint_power(draft, &controls, actor, amount)?;
        draft.asset(id)?.ok_or(ExecutionError::UnknownAsset)?
    } else {
        issued_by(draft, actor, id)?
    };
    ensure(asset.rules.mint, ExecutionError::AgainstRules)?;
    ensure(amount.0 > 0, ExecutionError::ZeroAmount)?;
    let bound = asset.supply_max.unwrap_or(Amount(u128::MAX));
    let supply = asset.supply.0.checked_add(amount.0).filter(|supply| *supply <= bound.0);
    asset.supply = Amount(supply.ok_or(ExecutionError::SupplyExceeded)?);
    draft.put_asset(id, asset)?;
    credit(draft, actor, to, id, amount)?;
    draft.emit(Event::Minted { asset: id, to, amount });
    Ok(())
}

pub(super) fn burn(draft: &mut Draft<'_>, from: AccountId, id: AssetId, amount: Amount) -> Outcome {
    let mut asset = draft.asset(id)?.ok_or(ExecutionError::UnknownAsset)?;
    ensure(asset.rules.burn, ExecutionError::AgainstRules)?;
    ensure(controls::of(draft, id)?.is_none_or(|controls| !controls.paused), ExecutionError::AgainstRules)?;
    take(draft, from, id, amount)?;
    asset.supply = Amount(asset.supply.0.checked_sub(amount.0).ok_or(ExecutionError::SupplyExceeded)?);
    draft.put_asset(id, asset)?;
    draft.emit(Event::Burned { asset: id, from, amount });
    Ok(())
}

pub(super) fn freeze_holder(
    draft: &mut Draft<'_>,
    actor: AccountId,
    id: AssetId,
    holder: AccountId,
    frozen: bool,
) -> Outcome {
    let payer = if draft.rules.chain_admins_thaw_holders {
        may_freeze(draft, actor, id, frozen)?
    } else {
        ensure(issued_by(draft, actor, id)?.rules.freeze, ExecutionError::AgainstRules)?;
        actor
    };
    open_account(draft, holder)?;
    ensure(!frozen || !is_system(draft.rules, holder), ExecutionError::NotPermitted)?;
    let holding = draft.holding(holder, id)?;
    put_holding(draft, payer, holder, id, Holding { frozen, ..holding })?;
    draft.emit(Event::HolderFrozen { asset: id, holder, frozen });
    Ok(())
}

/// Fails unless the acting account may freeze or unfreeze holders of an asset. Returns the account whose
/// quota pays for the entries that this stores.
fn may_freeze(draft: &mut Draft<'_>, actor: AccountId, id: AssetId, frozen: bool) -> Outcome<AccountId> {
    if let Some(controls) = controls::of(draft, id)? {
        return controls::check_freeze(draft, &controls, actor, frozen).map(|()| actor);
    }
    let asset = draft.asset(id)?.ok_or(ExecutionError::UnknownAsset)?;
    let acting = acting(draft, actor)?;
    let issues = asset.issuer == Some(actor) && acting.roles.has(Roles::ISSUER);
    let act = if frozen { Action::FreezeHolder } else { Action::ThawHolder };
    let is = |who| match who {
        Relationship::AssetIssuer => issues && asset.rules.freeze,
        Relationship::ChainAdmin => is_chain_admin(&acting),
        _ => false,
    };
    let why = if issues { ExecutionError::AgainstRules } else { ExecutionError::NotPermitted };
    ensure(permitted(act, is), why)?;
    Ok(asset.issuer.unwrap_or(actor))
}

/// Returns an asset, or fails unless the actor is its issuer and still has the `issuer` role.
pub(super) fn issued_by(draft: &Draft<'_>, actor: AccountId, id: AssetId) -> Outcome<Asset> {
    let asset = draft.asset(id)?.ok_or(ExecutionError::UnknownAsset)?;
    let issues = asset.issuer == Some(actor) && acting(draft, actor)?.roles.has(Roles::ISSUER);
    ensure(issues, ExecutionError::NotPermitted)?;
    Ok(asset)
}

/// Debits an amount from an account's balance.
fn take(draft: &mut Draft<'_>, from: AccountId, asset: AssetId, amount: Amount) -> Outcome {
    ensure(amount.0 > 0, ExecutionError::ZeroAmount)?;
    let less = |held: u128| held.checked_sub(amount.0).ok_or(ExecutionError::InsufficientBalance);
    change(draft, from, from, asset, less)
}

/// Credits an amount to an account, which must exist and not be closed. If this creates a balance entry,
/// `payer` is charged for its storage.
fn credit(draft: &mut Draft<'_>, payer: AccountId, to: AccountId, asset: AssetId, amount: Amount) -> Outcome {
    not_closed(draft.account(to)?.ok_or(ExecutionError::UnknownAccount)?)?;
    // ERC-20 tools read a transfer to the zero address as a burn, so that address must not receive tokens (C34).
    ensure(asset == AssetId::NATIVE || !is_zero_address(draft.rules, to), ExecutionError::NotPermitted)?;
    ensure(!is_system(draft.rules, to), ExecutionError::NotPermitted)?;
    if let Some(controls) = controls::of(draft, asset)? {
        controls::admit_receiver(draft, &controls, payer, to, asset)?;
    }
    let more = |held: u128| held.checked_add(amount.0).ok_or(ExecutionError::BalanceOverflow);
    change(draft, payer, to, asset, more)
}

/// Applies the function `to` to an account's balance, and fails if the holder is frozen. If this creates a
/// balance entry, `payer` is charged for its storage.
fn change(
    draft: &mut Draft<'_>,
    payer: AccountId,
    id: AccountId,
    asset: AssetId,
    to: impl FnOnce(u128) -> Result<u128, ExecutionError>,
) -> Outcome {
    if asset == AssetId::NATIVE {
        let balance = draft.account(id)?.ok_or(ExecutionError::UnknownAccount)?.balance;
        let balance = Amount(to(balance.0)?);
        if let Some(account) = draft.account_mut(id)? {
            account.balance = balance;
        }
        return Ok(());
    }
    let (holding, is_stored) = match draft.load(StateKey::Balance(id, asset))? {
        Some(StateValue::Balance(holding)) => (*holding, true),
        _ => (draft.holding(id, asset)?, false),
    };
    let holding = Holding { amount: Amount(to(holding.amount.0)?), ..holding };
    ensure(!holding.frozen, ExecutionError::HolderFrozen)?;
    // Most transfers neither create nor remove an entry.
    if is_stored && holding.amount.0 > 0 {
        return Ok(draft.put(StateKey::Balance(id, asset), Some(StateValue::Balance(holding)))?);
    }
    put_holding(draft, payer, id, asset, holding)
}

/// Stores an account's balance of an asset other than the native one, and updates the account's
/// count of balance entries. An empty holding is stored by deleting its entry.
pub(super) fn put_holding(
    draft: &mut Draft<'_>,
    payer: AccountId,
    holder: AccountId,
    asset: AssetId,
    holding: Holding,
) -> Outcome {
    let key = StateKey::Balance(holder, asset);
    let existed = draft.get(&key)?.is_some();
    if draft.rules.holding_notes {
        return put_paid_holding(draft, payer, (holder, asset), existed, holding);
    }
    let exists = holding != Holding::default();
    let value = exists.then_some(StateValue::Balance(holding));
    match (existed, exists) {
        (false, false) => return Ok(()),
        (true, true) => return Ok(draft.put(key, value)?),
        (false, true) => draft.put_paid(key, value, payer, None)?,
        // The entry's creator paid for its bytes. The state does not record who that was, so deleting
        // the entry refunds nothing.
        (true, false) => draft.put(key, None)?,
    }
    count_holding(draft, holder, exists)
}

/// Counts a balance entry that was created, or else removed.
fn count_holding(draft: &mut Draft<'_>, holder: AccountId, is_created: bool) -> Outcome {
    if let Some(account) = draft.account_mut(holder)? {
        account.holdings =
            if is_created { account.holdings.saturating_add(1) } else { account.holdings.saturating_sub(1) };
    }
    Ok(())
}

/// Stores an account's balance of an asset, under protocol versions with the switch `holding_notes`. The
/// account that paid for a balance entry is refunded when the entry is removed. A separate state entry
/// (`HoldingNote`) names that payer if it is not the holder, and records a freeze of an account that holds
/// nothing.
fn put_paid_holding(
    draft: &mut Draft<'_>,
    payer: AccountId,
    (holder, asset): (AccountId, AssetId),
    existed: bool,
    holding: Holding,
) -> Outcome {
    let key = StateKey::Balance(holder, asset);
    let exists = holding.amount.0 > 0;
    if existed && exists {
        return Ok(draft.put(key, Some(StateValue::Balance(holding)))?);
    }
    let note = draft.holding_note(holder, asset)?;
    let paid = note.map_or(holder, |note| note.payer);
    let frozen = !exists && holding.frozen;
    let next = (frozen || exists && payer != holder).then_some(HoldingNote { payer, frozen });
    if note.is_some() || next.is_some() {
        let note_key = StateKey::HoldingNote(holder, asset);
        draft.put_paid(note_key, next.map(StateValue::HoldingNote), payer, note.map(|note| note.payer))?;
    }
    if existed == exists {
        return Ok(());
    }
    let value = exists.then_some(StateValue::Balance(holding));
    draft.put_paid(key, value, payer, existed.then_some(paid))?;
    count_holding(draft, holder, exists)
}
