//! Reads an account's consent to its organisation, and the registry's other slots (rules V5, V7 in
//! `docs/internals/version-4.md`).
//!
//! The registry is the system contract that stores memberships and chain settings. An account *consents* to being
//! managed by its organisation explicitly, or by its first transaction. If that transaction is not meant as consent,
//! the registry *marks* the account. The registry has no slots before protocol version 4, so these functions need no
//! version.

use super::account::{Account, AccountStatus};
use super::entry::{StateKey, StateValue};
use super::version::{StateError, StateReader};
use crate::contracts::REGISTRY;
use crate::ids::{AccountId, Nonce, Word};

/// The name of the setting that ends consent by a first transaction, which is also its slot.
pub(crate) const EXPLICIT_CONSENT: [u8; 32] = *b"explicit_consent\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0";

/// Returns the slot that marks an account which has acted without consent.
pub fn mark_slot(account: AccountId) -> [u8; 32] {
    account_slot(b"quorate/unconsented/1\0", account)
}

/// Returns the slot that counts an account's *offices*, which are the assets whose issuer's powers it holds.
pub fn offices_slot(account: AccountId) -> [u8; 32] {
    account_slot(b"quorate/offices/1\0", account)
}

/// Hashes a tag of at most 32 bytes and an account id. Payments read such a slot, so this does not allocate.
fn account_slot(tag: &[u8], account: AccountId) -> [u8; 32] {
    let mut buffer = [0; 64];
    let input = &mut buffer[..tag.len() + account.0.len()];
    input[..tag.len()].copy_from_slice(tag);
    input[tag.len()..].copy_from_slice(&account.0);
    blake3::hash(input).into()
}

/// Returns the number in one of the registry's slots.
pub fn registry_value<R: StateReader + ?Sized>(state: &R, slot: [u8; 32]) -> Result<u128, StateError> {
    match state.get(&StateKey::Slot(REGISTRY, Word(slot)))? {
        Some(StateValue::Slot(value, _)) => Ok(value.to_u128().unwrap_or(u128::MAX)),
        _ => Ok(0),
    }
}

/// Returns whether the setting `explicit_consent` is on, so that an account's first transaction is not consent.
///
/// # Errors
/// Fails if the state cannot be read.
pub fn explicit_consent<R: StateReader + ?Sized>(state: &R) -> Result<bool, StateError> {
    Ok(registry_value(state, EXPLICIT_CONSENT)? != 0)
}

/// Returns whether an account is marked as having acted without consent.
pub fn is_marked<R: StateReader + ?Sized>(state: &R, id: AccountId) -> Result<bool, StateError> {
    Ok(registry_value(state, mark_slot(id))? != 0)
}

/// Returns whether an account holds the office of a controlled asset.
pub fn holds_office<R: StateReader + ?Sized>(state: &R, id: AccountId) -> Result<bool, StateError> {
    Ok(registry_value(state, offices_slot(id))? != 0)
}

/// Returns whether an account has an organisation, and has consented to being managed by it.
///
/// # Errors
/// Fails if the state cannot be read.
pub fn has_consented<R: StateReader + ?Sized>(
    state: &R,
    id: AccountId,
    account: &Account,
) -> Result<bool, StateError> {
    Ok(account.organisation.is_some() && member_has_consented(state, id, account.nonce)?)
}

/// Returns whether an account that has an organisation and this nonce has consented.
pub fn member_has_consented<R: StateReader + ?Sized>(
    state: &R,
    id: AccountId,
    nonce: Nonce,
) -> Result<bool, StateError> {
    if nonce.0 > 0 {
        return Ok(!is_marked(state, id)?);
    }
    Ok(matches!(state.get(&StateKey::Standing(id))?, Some(StateValue::Standing(standing)) if standing.agreed))
}

/// Returns whether no organisation's status and quotas limit an account, because it has not consented on an open chain with
/// `explicit_consent`.
///
/// # Errors
/// Fails if the state cannot be read.
pub fn is_independent<R: StateReader + ?Sized>(
    state: &R,
    id: AccountId,
    account: &Account,
) -> Result<bool, StateError> {
    Ok(explicit_consent(state)? && !has_consented(state, id, account)? && state.parameters()?.open)
}

/// Returns whether an account's organisation is frozen or closed.
pub fn has_inactive_organisation<R: StateReader + ?Sized>(
    state: &R,
    account: &Account,
) -> Result<bool, StateError> {
    let Some(organisation) = account.organisation else { return Ok(false) };
    Ok(state.organisation_entry(organisation)?.is_none_or(|found| found.status != AccountStatus::Active))
}

/// Returns whether the status of an account's organisation prevents it from transacting.
pub(crate) fn is_stopped_by_organisation<R: StateReader + ?Sized>(
    state: &R,
    id: AccountId,
    account: &Account,
) -> Result<bool, StateError> {
    Ok(has_inactive_organisation(state, account)? && !is_independent(state, id, account)?)
}
