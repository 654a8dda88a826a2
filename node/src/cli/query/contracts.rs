//! Formats contract settings, Ethereum addresses and the results of contract calls as text.

use crate::cli::amounts::Units;
use crate::cli::receipts::private_event_row;
use quorate_platform::output::table;
use quorate_rpc_client::types::At;
use quorate_rpc_client::types::block::TransactionAnswer;
use quorate_rpc_client::types::contracts::{
    AnyAddress, ContractSettingsView, EthereumAddress, EthereumAddressView,
};
use quorate_types::AccountId;
use quorate_types::crypto::KeyKind;
use quorate_types::receipt::Event;
use serde_json::json;

pub(super) fn address_at(address: AnyAddress, height: At) -> EthereumAddress {
    let mut call = EthereumAddress::new(address);
    call.height = height;
    call
}

pub(super) fn settings(view: &ContractSettingsView, _: &Units) -> String {
    let chain_id = if view.evm_chain_id == 0 { "none".to_owned() } else { view.evm_chain_id.to_string() };
    table(&[
        ("mode", view.mode.to_string()),
        ("EVM chain id", chain_id),
        ("block number", format!("height + {}", view.number_offset)),
    ])
}

pub(super) fn address(view: &EthereumAddressView, _: &Units) -> String {
    let linked = match (view.ethereum_address.is_reserved(), view.linked) {
        (false, _) => "not needed",
        (true, true) => "yes",
        (true, false) if view.ethereum_address.is_asset() => "no, so contracts cannot use the asset",
        (true, false) => "no, so the Ethereum address cannot receive payments",
    };
    let owner = match view.asset {
        Some(asset) => ("asset", asset.to_string()),
        None => ("account", view.account.map_or_else(|| "none".to_owned(), AccountId::bech32m)),
    };
    let contract =
        view.code_hash.map_or_else(|| "no".to_owned(), |hash| format!("yes, with the code hash {hash}"));
    table(&[
        ("ethereum", view.ethereum_address.checksummed()),
        owner,
        ("linked", linked.to_owned()),
        ("contract", contract),
    ])
}

/// Returns the row that shows an asset's ERC-20 address.
pub(super) fn token_row(view: &EthereumAddressView) -> (&'static str, String) {
    let link = if view.linked { "linked" } else { "not linked" };
    ("ERC-20", format!("{}, {link}", view.ethereum_address.checksummed()))
}

/// Returns the rows that describe a transaction's Ethereum hash, its keys other than Ed25519, and its contract calls.
pub(super) fn transaction_rows(answer: &TransactionAnswer, units: &Units) -> Vec<(&'static str, String)> {
    let transaction = &answer.transaction;
    let mut rows =
        Vec::from_iter(transaction.ethereum_hash().map(|hash| ("ethereum hash", hash.to_string())));
    for (key, kind) in transaction.signers.iter().zip(transaction.signer_kinds()) {
        let name = AccountId(key.0)
            .wallet_address()
            .map_or_else(|| key.to_string(), |address| address.checksummed());
        let word = json!(kind);
        rows.extend(
            (kind != KeyKind::Ed25519)
                .then(|| ("signer", format!("{name} ({})", word.as_str().unwrap_or_default()))),
        );
    }
    rows.extend(answer.committed.receipt.events.iter().filter_map(private_event_row));
    for event in &answer.committed.receipt.events {
        match event {
            Event::ContractRan { gas_used, contracts, logs, balances, .. } => {
                rows.push(("gas used", gas_used.to_string()));
                rows.extend(contracts.iter().map(|address| ("created", address.checksummed())));
                rows.extend(logs.iter().map(|log| ("log", json!(log).to_string())));
                for change in balances.iter() {
                    let [before, after] =
                        [change.before, change.after].map(|amount| units.words(change.asset, amount));
                    rows.push(("balance", format!("{} from {before} to {after}", change.account.bech32m())));
                }
            }
            Event::ContractFailed { gas_used, revert_data } => {
                rows.push(("gas used", gas_used.to_string()));
                rows.extend(
                    (!revert_data.is_empty()).then(|| ("revert data", hex::encode_prefixed(&**revert_data))),
                );
            }
            _ => {}
        }
    }
    rows
}
