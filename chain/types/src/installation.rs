//! The state entries that install a contract. A genesis document and execution both write them.
//!
//! Numbers such as C3 are rules in `docs/internals/contracts.md`.

use crate::contracts::system::{CONTROLLED_CODE, CONTROLLED_CODE_HASH, SERVICE_CODE, SYSTEM_CODE};
use crate::contracts::{PREINSTALLED, REGISTRY};
use crate::ids::{AccountId, Address, Nonce, Word};
use crate::registry::Setting;
use crate::state::{Account, Roles, StateKey, StateValue, code_entries};
use std::collections::BTreeMap;
use std::convert::Infallible;

/// Returns the entries that make an address a contract.
pub fn contract_entries(address: Address, hash: Word, code: &[u8]) -> Vec<(StateKey, StateValue)> {
    let mut entries = vec![(StateKey::Contract(address), StateValue::Contract(hash))];
    entries.extend(code_entries(hash, code));
    entries
}

/// Returns the state entries that install the CREATE2 factory and Multicall3 (C3). `existing` returns the account
/// that is already at one of their addresses, which keeps only its balances.
///
/// # Errors
/// Returns the first error of `existing`.
pub fn preinstalled_entries<E>(
    existing: impl Fn(AccountId) -> Result<Option<Account>, E>,
) -> Result<Vec<(StateKey, StateValue)>, E> {
    installed_entries(PREINSTALLED, existing)
}

/// Returns the state entries that the first block of protocol version 4 installs on unused addresses, and those that store
/// `settings`, in ascending order of key. With them, a chain can start at that version.
///
/// Pass each setting at most once, and with a value in its range.
#[must_use]
pub fn system_entries(settings: &[Setting]) -> Vec<(StateKey, StateValue)> {
    let unused = |_: AccountId| Ok::<_, Infallible>(None);
    let Ok(installed) = system_contract_entries(unused);
    let mut entries = BTreeMap::from_iter(installed);
    for setting in settings {
        if matches!(setting, Setting::Service(_)) {
            let Ok(installed) = service_entries(unused);
            entries.extend(installed);
        }
        let [name, value] = setting.words();
        if value != Word::ZERO {
            entries.insert(StateKey::Slot(REGISTRY, name), StateValue::Slot(value, REGISTRY.account()));
        }
    }
    entries.into_iter().collect()
}

/// Returns the entries of the system contracts: the registry (memberships and settings), the escrow, and the ERC-20
/// code of assets with issuer's controls.
///
/// # Errors
/// Returns the first error of `existing`.
pub fn system_contract_entries<E>(
    existing: impl Fn(AccountId) -> Result<Option<Account>, E>,
) -> Result<Vec<(StateKey, StateValue)>, E> {
    let mut entries = installed_entries(SYSTEM_CODE, existing)?;
    entries.extend(code_entries(CONTROLLED_CODE_HASH, CONTROLLED_CODE));
    Ok(entries)
}

/// Returns the entries that put reverting code at the address of the chain's [service](crate::service), so that
/// contracts cannot call it.
///
/// # Errors
/// Returns the first error of `existing`.
pub fn service_entries<E>(
    existing: impl Fn(AccountId) -> Result<Option<Account>, E>,
) -> Result<Vec<(StateKey, StateValue)>, E> {
    installed_entries(SERVICE_CODE, existing)
}

fn installed_entries<E, const N: usize>(
    contracts: [(Address, &[u8]); N],
    existing: impl Fn(AccountId) -> Result<Option<Account>, E>,
) -> Result<Vec<(StateKey, StateValue)>, E> {
    let mut entries = Vec::new();
    for (address, code) in contracts {
        let Account { balance, holdings, .. } = existing(address.account())?.unwrap_or_default();
        let account = Account { nonce: Nonce(1), balance, holdings, ..Account::new(None, Roles::NONE) };
        entries.push((StateKey::Account(address.account()), StateValue::Account(account)));
        entries.extend(contract_entries(address, Word::keccak(code), code));
    }
    Ok(entries)
}
