//! The rules that protocol version 3 adds for the identifiers of ECDSA keys and passkeys (key names), for
//! accounts with an Ethereum address (wallet accounts) and for contracts (C4, C12, C13).
//!
//! The numbered rules are in `docs/internals/`: `contracts.md` (C4) and `version-4.md` (V5).

use crate::pending_state::{Draft, Outcome};
use quorate_types::codec::List;
use quorate_types::contracts::{ESCROW, REGISTRY, SERVICE};
use quorate_types::crypto::{check_key_name, check_registrable};
use quorate_types::ids::{AccountId, PublicKey};
use quorate_types::receipt::ExecutionError;
use quorate_types::rules::ProtocolVersion;
use quorate_types::state::{Account, ContractReader, StateError};

/// Returns whether the account has an Ethereum address, either as a wallet's account or as a contract.
pub(super) fn is_wallet(rules: &ProtocolVersion, id: AccountId) -> bool {
    rules.key_names && id.wallet_address().is_some()
}

/// Returns whether the account is that of the Ethereum address 0.
pub(super) fn is_zero_address(rules: &ProtocolVersion, id: AccountId) -> bool {
    is_wallet(rules, id) && id.0.ends_with(&[0; 20])
}

/// Returns whether the account is that of a built-in system contract: the registry, the escrow or the service (V5).
#[inline]
pub(super) fn is_system(rules: &ProtocolVersion, id: AccountId) -> bool {
    rules.system_contracts && matches!(id.wallet_address(), Some(REGISTRY | ESCROW | SERVICE))
}

/// Returns whether the account is a contract.
pub(super) fn is_contract(draft: &Draft<'_>, id: AccountId) -> Result<bool, StateError> {
    if let Some(address) = id.wallet_address().filter(|_| draft.rules.contracts) {
        return Ok(draft.code_hash(address)?.is_some());
    }
    Ok(false)
}

/// Removes the keys that an account with an Ethereum address stored before protocol version 3, because only
/// that address's key acts for it.
pub(crate) fn with_effective_keys(rules: &ProtocolVersion, id: AccountId, account: Account) -> Account {
    if is_wallet(rules, id) { Account { keys: List::default(), threshold: 1, ..account } } else { account }
}

/// Fails unless the key's 32-byte identifier (its name) can be an account id or an account key.
pub(super) fn check_name(rules: &ProtocolVersion, name: PublicKey) -> Outcome {
    let checked = if rules.key_names { check_key_name(name) } else { check_registrable(name) };
    checked.map_err(|_| ExecutionError::WeakKey.into())
}
