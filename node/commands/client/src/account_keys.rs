//! Determines the keys that sign for an account. An account's id is the public key with which it was created.

use quorate_rpc_client::types::state::AccountView;
use quorate_types::state::AccountKey;
use quorate_types::{AccountId, PublicKey};

/// Returns the keys that sign for the account `id`, whose state lists the keys `listed`. Without any, the id is the only key.
pub(crate) fn keys_of(id: AccountId, listed: &[AccountKey]) -> Vec<PublicKey> {
    if listed.is_empty() { vec![PublicKey(id.0)] } else { listed.iter().map(|one| one.key).collect() }
}

/// Checks whether a key signs for the account `id`.
pub(crate) fn is_key_of(account: &AccountView, id: AccountId, key: PublicKey) -> bool {
    keys_of(id, &account.keys).contains(&key)
}
