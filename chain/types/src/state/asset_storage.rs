//! Presents an asset's balances and definition on the ledger as the storage of its ERC-20 contract (rule C21 in
//! `docs/internals/contracts.md`).

use super::account::{Account, AccountStatus, Roles};
use super::entry::{StateKey, StateValue};
use super::membership::is_stopped_by_organisation;
use super::version::{StateError, StateReader};
use crate::contracts::AssetSlot;
use crate::ids::{AccountId, Address, AssetId, Digest, Word};

// The bits of a status slot, as `AssetToken.sol` reads them.
const FROZEN: u128 = 1;
const CANNOT_SEND: u128 = 2;
const CANNOT_RECEIVE: u128 = 4;
/// The flag that tells an asset's ERC-20 code that an address has no account. Such an address can receive
/// only if the current call has made it non-empty, for example by creating a contract there.
const UNKNOWN: u128 = 8;

/// Returns the id of the native account or asset that is recorded as the owner of a reserved Ethereum address. Reserved
/// addresses have no keys. They represent the ledger's own (native) accounts and its assets in the EVM.
pub(super) fn link<R: StateReader + ?Sized>(
    state: &R,
    address: Address,
) -> Result<Option<Digest>, StateError> {
    match state.get(&StateKey::Link(address))? {
        Some(StateValue::Link(id)) => Ok(Some(id)),
        _ => Ok(None),
    }
}

/// Returns the account that holds an Ethereum address's balances. That account need not exist.
pub(super) fn owner<R: StateReader + ?Sized>(
    state: &R,
    address: Address,
) -> Result<Option<AccountId>, StateError> {
    Ok(match address {
        _ if address.is_asset() => None,
        _ if address.is_reserved() => link(state, address)?.map(|id| AccountId(id.0)),
        _ => Some(address.account()),
    })
}

pub(super) fn read<R: StateReader + ?Sized>(
    state: &R,
    id: AssetId,
    slot: AssetSlot,
) -> Result<Word, StateError> {
    let asset = || match state.get(&StateKey::Asset(id))? {
        Some(StateValue::Asset(asset)) => Ok(asset),
        _ => Err(StateError::Missing(format!("the linked asset {id} is missing"))),
    };
    Ok(match slot {
        AssetSlot::Balance(holder) => {
            let entry = owner(state, holder)?.map(|owner| state.get(&StateKey::Balance(owner, id)));
            match entry.transpose()?.flatten() {
                Some(StateValue::Balance(holding)) => holding.amount.0.into(),
                _ => Word::ZERO,
            }
        }
        AssetSlot::Status(holder) => status(state, id, holder)?.into(),
        AssetSlot::Roles(address) => {
            let account = owner(state, address)?.map(|id| state.account_entry(id)).transpose()?.flatten();
            let Account { roles, organisation, .. } = account.unwrap_or_default();
            let is_chain_admin = roles.has(Roles::ADMIN) && organisation.is_none();
            // `ControlledToken.sol` reads bit 0 as the role `issuer`, and bit 1 as a chain admin.
            (u128::from(roles.has(Roles::ISSUER)) | u128::from(is_chain_admin) << 1).into()
        }
        AssetSlot::Supply => asset()?.supply.0.into(),
        AssetSlot::Decimals => u128::from(asset()?.decimals).into(),
        AssetSlot::Symbol => {
            let symbol = asset()?.symbol;
            let text = symbol.as_bytes();
            // The symbol starts at the first byte, and the last byte is its length.
            let mut word = Word::from(symbol.len() as u128);
            word.0[..text.len()].copy_from_slice(text);
            word
        }
    })
}

fn status<R: StateReader + ?Sized>(state: &R, asset: AssetId, holder: Address) -> Result<u128, StateError> {
    let Some(owner) = owner(state, holder)? else { return Ok(CANNOT_SEND | CANNOT_RECEIVE) };
    // Only an existing account can be frozen, and accounts are never removed.
    let Some(account) = state.account_entry(owner)? else {
        return Ok(if state.parameters()?.open { CANNOT_SEND } else { CANNOT_SEND | UNKNOWN });
    };
    let bit = |is_set: bool, bit: u128| if is_set { bit } else { 0 };
    Ok(bit(is_frozen(state, owner, asset)?, FROZEN)
        | bit(!can_send(state, holder, owner, &account)?, CANNOT_SEND)
        | bit(account.status == AccountStatus::Closed, CANNOT_RECEIVE))
}

fn is_frozen<R: StateReader + ?Sized>(
    state: &R,
    holder: AccountId,
    asset: AssetId,
) -> Result<bool, StateError> {
    if let Some(StateValue::Balance(holding)) = state.get(&StateKey::Balance(holder, asset))? {
        return Ok(holding.frozen);
    }
    // The freeze of a holder without a balance is stored in a separate entry.
    let note = state.get(&StateKey::HoldingNote(holder, asset))?;
    Ok(matches!(note, Some(StateValue::HoldingNote(note)) if note.frozen))
}

/// Checks whether an account is an active contract, or could send a transaction.
fn can_send<R: StateReader + ?Sized>(
    state: &R,
    address: Address,
    id: AccountId,
    account: &Account,
) -> Result<bool, StateError> {
    if account.status != AccountStatus::Active {
        return Ok(false);
    }
    if account.roles == Roles::NONE {
        return Ok(state.get(&StateKey::Contract(address))?.is_some());
    }
    Ok(!is_stopped_by_organisation(state, id, account)? && account.roles.transact())
}
