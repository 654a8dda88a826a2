//! Applies the changes of a successful EVM transaction to the ledger (rules C13, C21, C22, C23 in
//! `docs/internals/contracts.md`).
//!
//! The result does not depend on the order of the changes. Only the calling account's storage quota or a
//! fault of the EVM can fail this stage, so a callee cannot fail its caller here.

use super::asset_changes::{self, HoldingChange, sum};
use super::assets::put_holding;
use super::slots::write_slot;
use crate::engine::AccountChange;
use crate::pending_state::{Draft, Outcome, entry_bytes};
use quorate_types::contracts::{AssetSlot, BalanceChange, CODE_BYTES_MAX};
use quorate_types::ids::{AccountId, Amount, AssetId, Nonce};
use quorate_types::installation::contract_entries;
use quorate_types::receipt::ExecutionError;
use quorate_types::rules::Limits;
use quorate_types::state::{
    Account, EvmAccount, Holding, Roles, StateKey, StateReader, StateValue, code_bytes_max, evm_account,
};

/// Writes an EVM transaction's changes to the ledger's state, and returns the balances that changed in
/// ascending order of account and asset.
pub(super) fn write_back(
    draft: &mut Draft<'_>,
    actor: AccountId,
    changes: &[AccountChange],
) -> Outcome<Vec<BalanceChange>> {
    let accounts = changes.iter().map(|change| evm_account(draft, change.address));
    let accounts = accounts.collect::<Result<Vec<_>, _>>()?;
    burn_lost_value(draft, changes, &accounts)?;
    let mut balances = Vec::new();
    let mut holdings = Vec::new();
    let mut new_bytes = 0;
    for (change, before) in changes.iter().zip(&accounts) {
        let is_asset = change.address.is_asset();
        if is_asset {
            holdings.extend(asset_changes::apply(draft, change)?);
        } else {
            let Some(owner) = before.owner.filter(|_| !before.rejects_value()) else { continue };
            if change.balance != before.balance {
                balances.push(BalanceChange {
                    account: owner,
                    asset: AssetId::NATIVE,
                    before: before.balance,
                    after: change.balance,
                });
            }
            new_bytes += write_account(draft, owner, change, before)?;
        }
        for (slot, value) in
            change.slots.iter().filter(|(slot, _)| !is_asset || AssetSlot::of(*slot).is_none())
        {
            new_bytes += write_slot(draft, actor, StateKey::Slot(change.address, *slot), *value)?;
        }
    }
    // Only a balance that rises or is frozen can need a new entry, so this order makes the refunds before the charges.
    holdings.sort_unstable_by_key(|HoldingChange { balance, frozen }| {
        (balance.after > balance.before, *frozen, balance.account, balance.asset)
    });
    for &HoldingChange { balance, frozen } in &holdings {
        if draft.account(balance.account)?.is_none() {
            let account = StateValue::Account(new_account(draft));
            draft.put_paid(StateKey::Account(balance.account), Some(account), actor, None)?;
        }
        put_holding(draft, actor, balance.account, balance.asset, Holding { amount: balance.after, frozen })?;
    }
    if new_bytes > 0 {
        draft.charge_state(actor, 0, new_bytes)?;
    }
    balances.extend(holdings.iter().map(|holding| holding.balance));
    balances.sort_unstable_by_key(|change| (change.account, change.asset));
    Ok(balances)
}

/// Returns the new account to create when an EVM transaction changes an address that has none.
fn new_account(draft: &Draft<'_>) -> Account {
    Account {
        quota: Limits::of_account(draft.parameters).empty(draft.timestamp_ms),
        ..Account::new(None, if draft.parameters.open { Roles::MEMBER } else { Roles::NONE })
    }
}

/// Lowers the native asset's supply by the value that an EVM transaction destroyed or sent to an address that
/// cannot hold it.
fn burn_lost_value(draft: &mut Draft<'_>, changes: &[AccountChange], accounts: &[EvmAccount]) -> Outcome {
    let kept = changes.iter().zip(accounts).filter(|(_, account)| !account.rejects_value());
    let kept = sum(kept.map(|(change, _)| change.balance))?;
    let before = sum(accounts.iter().map(|account| account.balance))?;
    if sum(changes.iter().map(|change| change.balance))? > before {
        return Err(ExecutionError::EngineFault.into());
    }
    if kept < before
        && let Some(mut native) = draft.asset(AssetId::NATIVE)?
    {
        native.supply =
            Amount(native.supply.0.checked_sub(before - kept).ok_or(ExecutionError::EngineFault)?);
        draft.put_asset(AssetId::NATIVE, native)?;
    }
    Ok(())
}

/// Writes an account and its new code. Returns the size of the new entries, in bytes.
fn write_account(
    draft: &mut Draft<'_>,
    owner: AccountId,
    change: &AccountChange,
    before: &EvmAccount,
) -> Outcome<u64> {
    let is_contract = before.code_hash.is_some() || change.code.is_some();
    if change.balance == before.balance && (!is_contract || change.nonce == before.nonce) {
        return Ok(0);
    }
    let existing = draft.account(owner)?.cloned();
    let is_new = existing.is_none();
    let mut account = existing.unwrap_or_else(|| new_account(draft));
    let mut new_bytes = 0;
    if let Some((hash, code)) = &change.code {
        if code.len() > CODE_BYTES_MAX && code.len() > code_bytes_max(&*draft)? {
            return Err(ExecutionError::EngineFault.into());
        }
        // The account becomes a contract and loses its roles, so the block's later transactions must be authorised again.
        draft.authority_changed |= !is_new && account.roles != Roles::NONE;
        account =
            Account { holdings: account.holdings, quota: account.quota, ..Account::new(None, Roles::NONE) };
        for (key, value) in contract_entries(change.address, *hash, code) {
            if draft.get(&key)?.is_none() {
                new_bytes += entry_bytes(&key, &value);
                draft.put(key, Some(value))?;
            }
        }
    }
    account.balance = change.balance;
    if is_contract {
        account.nonce = Nonce(change.nonce);
    }
    let key = StateKey::Account(owner);
    let value = StateValue::Account(account);
    if is_new {
        new_bytes += entry_bytes(&key, &value);
    }
    draft.put(key, Some(value))?;
    Ok(new_bytes)
}
