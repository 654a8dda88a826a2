//! Accounts, their assets and their organisations.

use super::read::{After, state_call};
use crate::call::is_false;
use quorate_types::codec::Text;
use quorate_types::execution::work_left;
use quorate_types::instruction::SYMBOL_BYTES_MAX;
use quorate_types::state::{
    AccountKey, AccountStatus, AssetRules, Holdings, Roles, StateError, StateKey, StateReader, StateValue,
    balances,
};
use quorate_types::validator::NAME_BYTES_MAX;
use quorate_types::{AccountId, Amount, AssetId, Nonce, OrganisationId};
use serde::{Deserialize, Serialize};

state_call! {
    /// An account: what it holds, who acts for it, what it may do and spend.
    Account = "account" -> AccountView {
        /// Its address, hex or bech32m.
        address: AccountId,
    }
    named |this| format!("account {}", this.address);
    read account
}

state_call! {
    /// An asset.
    Asset = "asset" -> AssetView {
        /// Its id; all zero is the native one.
        id: AssetId,
    }
    named |this| format!("asset {}", this.id);
    read asset
}

state_call! {
    /// An organisation.
    Organisation = "organisation" -> OrganisationView {
        /// Its identity key.
        id: OrganisationId,
    }
    named |this| format!("organisation {}", this.id);
    read organisation
}

/// What an account holds of one asset.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct BalanceView {
    /// Which asset; all zero is the one that genesis hands out.
    pub asset: AssetId,
    /// How much.
    pub amount: Amount,
    /// Whether its issuer has frozen it.
    #[serde(default, skip_serializing_if = "is_false")]
    pub frozen: bool,
}

/// What an account may spend.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct QuotaView {
    /// Work units that it could spend at the time of the last block.
    pub work_left: u64,
    /// Bytes of state that are charged to it.
    pub state_bytes: u64,
}

/// Of `account`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct AccountView {
    /// Which account.
    pub address: AccountId,
    /// The same as bech32m, which shows a slip of the pen.
    pub bech32m: String,
    /// The nonce of its next transaction.
    pub nonce: Nonce,
    /// What it holds, ascending by asset; the first 1,000.
    pub balances: Vec<BalanceView>,
    /// How many assets beside the native one it has balances of.
    pub holdings: u32,
    /// The organisation it acts for.
    pub organisation: Option<OrganisationId>,
    /// Whether it may transact.
    pub status: AccountStatus,
    /// What it may do.
    pub roles: Roles,
    /// The keys that act for it; none: the one that it is named after.
    pub keys: Vec<AccountKey>,
    /// The weight that a transaction's signatures must reach.
    pub threshold: u16,
    /// What it may spend.
    pub quota: QuotaView,
}

/// Of `asset`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct AssetView {
    /// Which asset.
    pub id: AssetId,
    /// Who made it and may mint it; `null` for the native one.
    pub issuer: Option<AccountId>,
    /// What people call it.
    pub symbol: Text<SYMBOL_BYTES_MAX>,
    /// How many decimals people see.
    pub decimals: u8,
    /// What may happen to it.
    pub rules: AssetRules,
    /// The most that may ever be there at a time.
    pub supply_max: Option<Amount>,
    /// What there is.
    pub supply: Amount,
}

/// Of `organisation`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct OrganisationView {
    /// Which.
    pub id: OrganisationId,
    /// What people call it.
    pub name: Text<NAME_BYTES_MAX>,
    /// Whether its accounts may transact.
    pub status: AccountStatus,
    /// Bytes of state that are charged to its accounts together.
    pub state_bytes: u64,
}

fn account<S: Holdings>(call: &Account, state: &S, after: After) -> Result<Option<AccountView>, StateError> {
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

fn asset<S: StateReader>(call: &Asset, state: &S, _: After) -> Result<Option<AssetView>, StateError> {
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

fn organisation<S: StateReader>(
    call: &Organisation,
    state: &S,
    _: After,
) -> Result<Option<OrganisationView>, StateError> {
    Ok(state.organisation_entry(call.id)?.map(|organisation| OrganisationView {
        id: call.id,
        name: organisation.name,
        status: organisation.status,
        state_bytes: organisation.quota.state_bytes,
    }))
}
