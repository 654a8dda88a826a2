//! Describes contract calls, their logs and their revert data, and the Ethereum addresses of accounts and assets.
//!
//! A native account or asset has a reserved Ethereum address, which contracts can use once it is linked. A call to the
//! address `SERVICE` is an operation of the chain's replicated service, which is custom code in the nodes.

use crate::components::decoded::{self, address, bytes, folded, linked_asset};
use crate::components::formatting::{count, full, readable};
use crate::components::labels::Labels;
use crate::components::system_calls::built_in_abi;
use maud::{Html, html};
use quorate_types::contracts::{
    BalanceChange, ContractSettings, EthereumTransaction, LinkKind, Log, SERVICE, account_address,
    asset_address,
};
use quorate_types::state::{StateKey, StateValue};
use quorate_types::{AccountId, Address, Amount, AssetId, Digest, Transaction, Word};

/// The maximum number of new contracts, of logs and of balance changes that a page shows for one call. The API returns all.
const ITEMS_SHOWN_MAX: usize = 50;

/// Returns the row that the details table of a transaction has only for an Ethereum transaction.
pub(crate) fn transaction_facts(transaction: &Transaction) -> Option<(&'static str, Html)> {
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
pub(crate) fn account_facts(labels: &Labels<'_>, account: AccountId) -> Option<(&'static str, Html)> {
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

/// Shows an asset's ERC-20 address, unless it is the native asset or the chain has never had contracts.
pub(crate) fn asset_facts(labels: &Labels<'_>, asset: AssetId) -> Option<(&'static str, Html)> {
    labels.entry(StateKey::Contracts).filter(|_| asset != AssetId::NATIVE)?;
    let address = asset_address(asset);
    let value = html! {
        @if linked_asset(labels, address) == Some(asset) { (full(&address.checksummed())) } @else {
            "none until the issuer runs " code { "quorate tx link-address --asset" }
        }
    };
    Some(("ERC-20 address", value))
}

/// Describes the chain's contract settings for the parameters page.
pub(crate) fn current_settings(labels: &Labels<'_>) -> Html {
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

pub(crate) fn settings(settings: ContractSettings) -> Html {
    html! { "the contract mode to " strong { (settings.mode) } " and the EVM chain id to " (settings.evm_chain_id) }
}

pub(crate) fn ethereum(labels: &Labels<'_>, actor: AccountId, raw: &[u8]) -> Html {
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
) -> Html {
    if to == Some(SERVICE) && value == Word::ZERO && labels.has_system_contracts() {
        return html! {
            "Send the operation " bdi { (readable(input)) } " to the service from " (labels.account(actor))
            " with a gas limit of " (gas)
        };
    }
    html! {
        @if let Some(to) = to { "Call " (address(labels, to)) } @else { "Create a contract" }
        " from " (labels.account(actor)) " with "
        @match value.to_u128() {
            Some(0) => {}
            Some(value) => { (labels.amount(Amount(value), AssetId::NATIVE)) " and " }
            None => { "the value " (full(&value.to_string())) " and " }
        }
        "a gas limit of " (gas)
        @match to.and_then(|to| decoded::call(labels, to, input)) {
            Some(function) => { div { (function) } (folded("Raw input", &bytes(input))) }
            None if input.is_empty() => {}
            None if to.is_none() => (folded("Init code", &bytes(input))),
            None => { ". Input: " (bytes(input)) }
        }
    }
}

pub(crate) fn link(labels: &Labels<'_>, kind: LinkKind, id: Digest) -> Html {
    let (owner, reserved) = match kind {
        LinkKind::Asset => (labels.asset(AssetId(id.0)), asset_address(AssetId(id.0))),
        _ => (labels.account(AccountId(id.0)), account_address(AccountId(id.0))),
    };
    html! { "Link " (owner) " to the Ethereum address " (full(&reserved.checksummed())) }
}

pub(crate) fn linked(labels: &Labels<'_>, reserved: Address, id: Digest) -> Html {
    let asset = AssetId(id.0);
    html! {
        "The Ethereum address " (full(&reserved.checksummed())) " was linked to "
        @if asset_address(asset) == reserved { (labels.asset(asset)) } @else { (labels.account(AccountId(id.0))) }
    }
}

pub(crate) fn successful_call(
    labels: &Labels<'_>,
    gas_used: u64,
    created: &[Address],
    logs: &[Log],
    balances: &[BalanceChange],
) -> Html {
    html! {
        "The call succeeded and used " (gas_used) " gas"
        @if !created.is_empty() || !logs.is_empty() || !balances.is_empty() {
            ul {
                (items(created, "more contract", |one| html! { "It created the contract " (address(labels, *one)) }))
                (items(logs, "more log", |log| html! {
                    @if log.address == SERVICE {
                        "The service replied " bdi { (readable(&log.data)) }
                    } @else {
                        "Log of " (address(labels, log.address)) (decoded::log(labels, log))
                    }
                }))
                (items(balances, "more balance change", |change| html! {
                    "The balance of " (labels.account(change.account)) " changed from "
                    (labels.amount(change.before, change.asset)) " to " (labels.amount(change.after, change.asset))
                }))
            }
        }
    }
}

fn items<T>(all: &[T], more: &str, show: impl Fn(&T) -> Html) -> Html {
    let (shown, rest) = all.split_at(all.len().min(ITEMS_SHOWN_MAX));
    html! {
        @for item in shown { li { (show(item)) } }
        @if !rest.is_empty() { li { (count(rest.len(), more)) ", which the transaction's JSON has" } }
    }
}

pub(crate) fn failed(labels: &Labels<'_>, gas_used: u64, revert_data: &[u8]) -> Html {
    let built_in = labels.decoder.failed_callee.filter(|callee| built_in_abi(labels, *callee).is_some());
    html! {
        "The call failed and used " (gas_used) " gas"
        @match decoded::revert(labels, built_in, revert_data) {
            Some(reason) => { ". Reason: " (reason) (folded("Revert data", &bytes(revert_data))) }
            None if revert_data.is_empty() => {}
            None => { ". Revert data: " (bytes(revert_data)) }
        }
    }
}
