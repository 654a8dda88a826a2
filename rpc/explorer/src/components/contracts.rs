//! Describes contract calls, their logs and their revert data, without decoding them against an ABI.

use crate::components::formatting::{count, full};
use crate::components::labels::Labels;
use maud::{Markup, html};
use quorate_types::contracts::{
    BalanceChange, ContractSettings, EthereumTransaction, LinkKind, Log, account_address, asset_address,
};
use quorate_types::state::{StateKey, StateValue};
use quorate_types::{AccountId, Address, Amount, AssetId, Digest, Transaction, Word};

/// The maximum number of new contracts, of logs and of balance changes that a page shows for one call. The API returns all.
const ITEMS_SHOWN_MAX: usize = 50;
/// The maximum number of bytes that a page shows of one input or log. It holds any revert data.
const BYTES_SHOWN_MAX: usize = 1_024;

/// Returns the additional row in the details of an Ethereum transaction.
pub(crate) fn transaction_facts(transaction: &Transaction) -> Option<(&'static str, Markup)> {
    Some(("Ethereum hash", full(&Word::keccak(transaction.ethereum_raw()?).to_string())))
}

/// Returns the hash of an account's code, if it is a contract.
pub(crate) fn code_hash(labels: &Labels<'_>, account: AccountId) -> Option<Word> {
    let StateValue::Contract(hash) = labels.entry(StateKey::Contract(account.wallet_address()?))? else {
        return None;
    };
    Some(hash)
}

/// Shows an account's Ethereum address, unless it is a native account on a chain that has never had contracts.
pub(crate) fn account_facts(labels: &Labels<'_>, account: AccountId) -> Option<(&'static str, Markup)> {
    let address = account_address(account);
    let note = if code_hash(labels, account).is_some() {
        "contract"
    } else if !address.is_reserved() {
        "wallet"
    } else if labels.entry(StateKey::Link(address)) == Some(StateValue::Link(Digest(account.0))) {
        "linked"
    } else {
        labels.entry(StateKey::Contracts).map(|_| "not linked")?
    };
    Some(("Ethereum address", html! { (full(&address.checksummed())) " " span.tag { (note) } }))
}

/// Describes the chain's contract settings for the parameters page.
pub(crate) fn current_settings(labels: &Labels<'_>) -> Markup {
    let Some(StateValue::Contracts(entry)) = labels.entry(StateKey::Contracts) else {
        return html! { p { "Contracts are not enabled on this chain." } };
    };
    html! {
        p {
            "The contract mode is " strong { (entry.settings.mode) } ", and the EVM chain id is "
            strong { (entry.settings.evm_chain_id) } ". A block's EVM number is its height"
            @if entry.number_offset > 0 { " plus " (entry.number_offset) } "."
        }
    }
}

pub(crate) fn settings(settings: ContractSettings) -> Markup {
    html! { "the contract mode to " strong { (settings.mode) } " and the EVM chain id to " (settings.evm_chain_id) }
}

/// Shows an Ethereum address, with a link to its account or asset if that exists.
pub(crate) fn address(labels: &Labels<'_>, address: Address) -> Markup {
    let page = match labels.entry(StateKey::Link(address)) {
        Some(StateValue::Link(id)) if asset_address(AssetId(id.0)) == address => Some(format!("assets/{id}")),
        Some(StateValue::Link(id)) => Some(format!("accounts/{id}")),
        _ => labels
            .entry(StateKey::Account(address.account()))
            .map(|_| format!("accounts/{}", address.account())),
    };
    let text = full(&address.checksummed());
    html! { @if let Some(page) = page { a href={ "/explorer/" (page) } { (text) } } @else { (text) } }
}

fn bytes(bytes: &[u8]) -> Markup {
    let (shown, rest) = bytes.split_at(bytes.len().min(BYTES_SHOWN_MAX));
    html! {
        (full(&hex::encode_prefixed(shown)))
        @if !rest.is_empty() { " and " (count(rest.len(), "more byte")) }
    }
}

pub(crate) fn ethereum(labels: &Labels<'_>, actor: AccountId, raw: &[u8]) -> Markup {
    match EthereumTransaction::decode(raw) {
        Ok(inner) => call(labels, actor, inner.to, inner.value, inner.gas, inner.input),
        Err(_) => html! { "Execute the malformed Ethereum transaction " (bytes(raw)) },
    }
}

/// Describes a call to the address `to`, or the creation of a contract if that is `None`.
pub(crate) fn call(
    labels: &Labels<'_>,
    actor: AccountId,
    to: Option<Address>,
    value: Word,
    gas: u64,
    input: &[u8],
) -> Markup {
    html! {
        @if let Some(to) = to { "Call " (address(labels, to)) } @else { "Create a contract" }
        " from " (labels.account(actor)) " with "
        @match value.to_u128() {
            Some(0) => {}
            Some(value) => { (labels.amount(Amount(value), AssetId::NATIVE)) " and " }
            None => { "the value " (full(&value.to_string())) " and " }
        }
        "a gas limit of " (gas)
        @if !input.is_empty() { ". " (if to.is_some() { "Input: " } else { "Init code: " }) (bytes(input)) }
    }
}

pub(crate) fn link(labels: &Labels<'_>, kind: LinkKind, id: Digest) -> Markup {
    let (owner, reserved) = match kind {
        LinkKind::Asset => (labels.asset(AssetId(id.0)), asset_address(AssetId(id.0))),
        _ => (labels.account(AccountId(id.0)), account_address(AccountId(id.0))),
    };
    html! { "Link " (owner) " to the Ethereum address " (full(&reserved.checksummed())) }
}

pub(crate) fn linked(labels: &Labels<'_>, reserved: Address, id: Digest) -> Markup {
    let asset = AssetId(id.0);
    html! {
        "The Ethereum address " (full(&reserved.checksummed())) " was linked to "
        @if asset_address(asset) == reserved { (labels.asset(asset)) } @else { (labels.account(AccountId(id.0))) }
    }
}

pub(crate) fn ran(
    labels: &Labels<'_>,
    gas_used: u64,
    created: &[Address],
    logs: &[Log],
    balances: &[BalanceChange],
) -> Markup {
    html! {
        "The call succeeded and used " (gas_used) " gas"
        @if !created.is_empty() || !logs.is_empty() || !balances.is_empty() {
            ul {
                (items(created, "more contract", |one| html! { "It created the contract " (address(labels, *one)) }))
                (items(logs, "more log", |one| log(labels, one)))
                (items(balances, "more balance change", |change| html! {
                    "The balance of " (labels.account(change.account)) " changed from "
                    (labels.amount(change.before, change.asset)) " to " (labels.amount(change.after, change.asset))
                }))
            }
        }
    }
}

fn items<T>(all: &[T], more: &str, show: impl Fn(&T) -> Markup) -> Markup {
    let (shown, rest) = all.split_at(all.len().min(ITEMS_SHOWN_MAX));
    html! {
        @for item in shown { li { (show(item)) } }
        @if !rest.is_empty() { li { (count(rest.len(), more)) ", which the API method " code { "tx" } " returns" } }
    }
}

fn log(labels: &Labels<'_>, log: &Log) -> Markup {
    html! {
        "Log of " (address(labels, log.address))
        @for (position, topic) in log.topics.iter().enumerate() { br; "Topic " (position) ": " (full(&topic.to_string())) }
        @if !log.data.is_empty() { br; "Data: " (bytes(&log.data)) }
    }
}

pub(crate) fn failed(gas_used: u64, revert_data: &[u8]) -> Markup {
    html! {
        "The call failed and used " (gas_used) " gas"
        @if !revert_data.is_empty() { ". Revert data: " (bytes(revert_data)) }
    }
}
