//! Methods that read accounts, assets and organisations.

use super::read::{After, state_call};
use crate::address::visible;
use crate::call::is_default;
use quorate_types::codec::Text;
use quorate_types::instruction::SYMBOL_BYTES_MAX;
use quorate_types::rules::work_left;
use quorate_types::state::{
    AccountKey, AccountStatus, AssetRules, Holdings, Roles, StateError, StateKey, StateReader, StateValue,
    balances,
};
use quorate_types::validator::NAME_BYTES_MAX;
use quorate_types::{AccountId, Amount, AssetId, Nonce, OrganisationId};
use serde::{Deserialize, Serialize};

state_call! {
    /// Returns an account's balances, nonce, keys, roles and quota.
    Account = "account" -> AccountView {
        /// The address of the account, in hexadecimal or bech32m.
        address: AccountId,
    }
    named |this| format!("account {}", visible(this.address));
    read |call, state, after| account(call, state, after)
}

state_call! {
    /// Returns an asset's issuer, symbol, rules and supply.
    Asset = "asset" -> AssetView {
        /// The id of the asset. The id of the native asset is all zeros.
        id: AssetId,
    }
    named |this| format!("asset {}", this.id);
    read |call, state, _| asset(call, state)
}

state_call! {
    /// Returns an organisation's name, status and state usage.
    Organisation = "organisation" -> OrganisationView {
        /// The id of the organisation, which is its identity key.
        id: OrganisationId,
    }
    named |this| format!("organisation {}", this.id);
    read |call, state, _| organisation(call, state)
}

/// An account's balance of one asset.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct BalanceView {
    /// The id of the asset. The id of the native asset is all zeros.
    pub asset: AssetId,
    /// The balance, in the asset's smallest unit.
    pub amount: Amount,
    /// Whether the asset's issuer has frozen this balance.
    #[serde(default, skip_serializing_if = "is_default")]
    pub frozen: bool,
}

/// An account's remaining work quota and its state usage.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct QuotaView {
    /// The number of work units that the account could spend at the time of the block that the response refers to.
    pub work_left: u64,
    /// The number of bytes of state that are charged to the account.
    pub state_bytes: u64,
}

/// An account, as returned by `account`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct AccountView {
    /// The address of the account, in hexadecimal.
    pub address: AccountId,
    /// The address of the account in bech32m, whose checksum detects typing errors.
    pub bech32m: String,
    /// The nonce that the account's next transaction must use.
    pub nonce: Nonce,
    /// The account's first 1,000 balances, sorted by asset id.
    pub balances: Vec<BalanceView>,
    /// The number of assets that the account holds, not counting the native asset.
    pub holdings: u32,
    /// The organisation to which the account belongs, or `null` if it has none.
    pub organisation: Option<OrganisationId>,
    /// The status of the account, which determines whether it may send transactions.
    pub status: AccountStatus,
    /// The roles that the account has been granted.
    pub roles: Roles,
    /// The keys that may sign for the account, with their weights. If the list is empty, the account's address is its
    /// only key.
    pub keys: Vec<AccountKey>,
    /// The total weight of signatures that a transaction of the account needs.
    pub threshold: u16,
    /// The account's remaining work quota and its state usage.
    pub quota: QuotaView,
}

/// An asset, as returned by `asset`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct AssetView {
    /// The id of the asset.
    pub id: AssetId,
    /// The account that created the asset and may mint it, or `null` for the native asset.
    pub issuer: Option<AccountId>,
    /// The asset's ticker symbol, such as `EUR`.
    pub symbol: Text<SYMBOL_BYTES_MAX>,
    /// The number of decimal places with which amounts of the asset are displayed.
    pub decimals: u8,
    /// The rules that determine which operations are allowed on the asset.
    pub rules: AssetRules,
    /// The maximum supply in the asset's smallest unit, or `null` if there is no limit.
    pub supply_max: Option<Amount>,
    /// The current total supply, in the asset's smallest unit.
    pub supply: Amount,
}

/// An organisation, as returned by `organisation`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct OrganisationView {
    /// The id of the organisation, which is its identity key.
    pub id: OrganisationId,
    /// The name of the organisation.
    pub name: Text<NAME_BYTES_MAX>,
    /// The status of the organisation, which determines whether its accounts may send transactions.
    pub status: AccountStatus,
    /// The total number of bytes of state that are charged to the organisation's accounts.
    pub state_bytes: u64,
}

impl AccountView {
    /// Returns whether `balances` has every asset that the account holds.
    #[must_use]
    pub fn lists_all_balances(&self) -> bool {
        self.balances.iter().filter(|balance| balance.asset != AssetId::NATIVE).count()
            >= self.holdings as usize
    }
}

fn account(call: &Account, state: &impl Holdings, after: After) -> Result<Option<AccountView>, StateError> {
    let address = call.address;
    let Some(account) = state.account_entry(address)? else { return Ok(None) };
    let organisation = match account.organisation {
        Some(organisation) => state.organisation_entry(organisation)?,
        None => None,
    };
    let work_left = work_left(&state.parameters()?, &account, organisation.as_ref(), after.timestamp_ms);
    let balances = balances(state, address, &account)?.into_iter();
    let balance = |(asset, holding): (_, quorate_types::state::Holding)| BalanceView {
        asset,
        amount: holding.amount,
        frozen: holding.frozen,
    };
    Ok(Some(AccountView {
        address,
        bech32m: address.bech32m(),
        nonce: account.nonce,
        balances: balances.map(balance).collect(),
        holdings: account.holdings,
        organisation: account.organisation,
        status: account.status,
        roles: account.roles,
        keys: account.keys.to_vec(),
        threshold: account.threshold,
        quota: QuotaView { work_left, state_bytes: account.quota.state_bytes },
    }))
}

fn asset(call: &Asset, state: &impl StateReader) -> Result<Option<AssetView>, StateError> {
    let Some(StateValue::Asset(asset)) = state.get(&StateKey::Asset(call.id))? else { return Ok(None) };
    Ok(Some(AssetView {
        id: call.id,
        issuer: asset.issuer,
        symbol: asset.symbol,
        decimals: asset.decimals,
        rules: asset.rules,
        supply_max: asset.supply_max,
        supply: asset.supply,
    }))
}

fn organisation(
    call: &Organisation,
    state: &impl StateReader,
) -> Result<Option<OrganisationView>, StateError> {
    Ok(state.organisation_entry(call.id)?.map(|organisation| OrganisationView {
        id: call.id,
        name: organisation.name,
        status: organisation.status,
        state_bytes: organisation.quota.state_bytes,
    }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_native_balance_does_not_stand_in_for_an_omitted_asset() {
        let balance = |asset| BalanceView { asset, amount: Amount(1), frozen: false };
        let view = |holdings| AccountView {
            address: AccountId([1; 32]),
            bech32m: String::new(),
            nonce: Nonce::ZERO,
            balances: vec![balance(AssetId::NATIVE), balance(AssetId([2; 32]))],
            holdings,
            organisation: None,
            status: AccountStatus::Active,
            roles: Roles::ALL,
            keys: Vec::new(),
            threshold: 1,
            quota: QuotaView { work_left: 0, state_bytes: 0 },
        };
        assert!(view(1).lists_all_balances());
        assert!(!view(2).lists_all_balances());
    }
}
