//! Checks of the state's invariants, for tests and fuzz targets.

use quorate_types::ids::{AccountId, Amount, AssetId};
use quorate_types::parameters::Parameters;
use quorate_types::state::{Account, AccountStatus, Asset, Organisation, Quota, StateKey, StateValue};
use std::collections::BTreeMap;

/// The sum of all balances of each asset, and the number of balance entries of each account.
#[derive(Default)]
struct Sums {
    held: BTreeMap<AssetId, u128>,
    holdings: BTreeMap<AccountId, u32>,
}

/// Asserts the invariants of a complete state whose native asset has the total supply `native`.
///
/// The balances of each asset must add up to its supply, each account must have a correct count of its
/// holdings, no quota in `parameters` may be exceeded, and closed accounts must hold nothing.
///
/// # Panics
/// Panics if an invariant is violated.
pub fn check_state<'a>(
    entries: impl Iterator<Item = (&'a StateKey, &'a StateValue)> + Clone,
    parameters: &Parameters,
    native: Amount,
) {
    let Sums { mut held, holdings } = sum(entries.clone());
    assert_eq!(
        held.remove(&AssetId::NATIVE).unwrap_or(0),
        native.0,
        "the native balances must add up to the native supply"
    );
    for (key, value) in entries {
        match (key, value) {
            (StateKey::Account(id), StateValue::Account(account)) => {
                check_account(account, holdings.get(id).copied().unwrap_or(0), parameters);
            }
            (StateKey::Organisation(_), StateValue::Organisation(Organisation { quota, .. })) => {
                check_quota(quota, parameters.organisation_work_max, parameters.organisation_state_bytes_max);
            }
            (StateKey::Asset(id), StateValue::Asset(asset)) if *id != AssetId::NATIVE => {
                check_asset(asset, held.remove(id).unwrap_or(0));
            }
            _ => {}
        }
    }
    assert!(held.is_empty(), "accounts hold assets that do not exist: {held:?}");
}

fn sum<'a>(entries: impl Iterator<Item = (&'a StateKey, &'a StateValue)>) -> Sums {
    let mut sums = Sums::default();
    for (key, value) in entries {
        let (asset, amount) = match (key, value) {
            (StateKey::Account(_), StateValue::Account(account)) => (AssetId::NATIVE, account.balance.0),
            (StateKey::Balance(account, asset), StateValue::Balance(holding)) => {
                assert!(holding.amount.0 > 0 || holding.frozen, "a balance entry is zero but not frozen");
                *sums.holdings.entry(*account).or_default() += 1;
                (*asset, holding.amount.0)
            }
            _ => continue,
        };
        let sum = sums.held.entry(asset).or_default();
        let more = sum.checked_add(amount);
        assert!(more.is_some(), "the balances of {asset:?} overflow when they are added");
        *sum = more.unwrap_or_default();
    }
    sums
}

fn check_account(account: &Account, holdings: u32, parameters: &Parameters) {
    assert_eq!(account.holdings, holdings, "{account:?}");
    check_quota(&account.quota, parameters.account_work_max, parameters.account_state_bytes_max);
    let empty = account.balance.0 == 0 && account.holdings == 0;
    assert!(
        account.status != AccountStatus::Closed || empty,
        "a closed account still holds assets: {account:?}"
    );
}

fn check_quota(quota: &Quota, work_max: u64, state_bytes_max: u64) {
    // `spent` counts thousandths of a work unit.
    assert!(quota.spent <= work_max.saturating_mul(1_000), "{quota:?}");
    assert!(quota.state_bytes <= state_bytes_max, "{quota:?}");
}

fn check_asset(asset: &Asset, held: u128) {
    assert_eq!(asset.supply.0, held, "the balances must add up to the supply: {asset:?}");
    assert!(asset.supply_max.is_none_or(|most| asset.supply <= most), "{asset:?}");
}
