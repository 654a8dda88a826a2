//! Reads receipts with the published ABIs of the system contracts.

use crate::token::abi;
use crate::world::outcome;
use quorate_types::contracts::{ESCROW, Log, REGISTRY, system_abi};
use quorate_types::receipt::{Event, Receipt};
use quorate_types::{Address, Word};
use serde_json::Value;
use std::collections::BTreeMap;
use std::sync::LazyLock;

/// Returns the signature and the definition of each `function`, `event` or `error` in a system contract's ABI.
pub(super) fn declared(address: Address, kind: &str) -> Vec<(String, Value)> {
    let items: Vec<Value> = serde_json::from_str(system_abi(address).unwrap()).unwrap();
    let with_signature = |item: Value| {
        let inputs = item["inputs"].as_array().unwrap();
        let types: Vec<_> = inputs.iter().map(|input| input["type"].as_str().unwrap()).collect();
        (format!("{}({})", item["name"].as_str().unwrap(), types.join(",")), item)
    };
    items.into_iter().filter(|item| item["type"] == kind).map(with_signature).collect()
}

static ERROR_NAMES: LazyLock<BTreeMap<Vec<u8>, String>> = LazyLock::new(|| {
    let any_asset = Address([0xff; 20]);
    let errors = [REGISTRY, ESCROW, any_asset].into_iter().flat_map(|address| declared(address, "error"));
    errors.map(|(signature, item)| (abi(&signature, &[]), item["name"].as_str().unwrap().into())).collect()
});

/// Returns `ok`, the name of an error that an ABI declares such as `PowerMissing`, or an error code such as `not_permitted`.
pub(super) fn verdict(receipt: &Receipt) -> String {
    let Err(error) = outcome(receipt) else { return "ok".into() };
    if let [Event::ContractFailed { revert_data, .. }] = &*receipt.events
        && let Some(name) = revert_data.get(..4).and_then(|selector| ERROR_NAMES.get(selector))
    {
        return name.clone();
    }
    serde_json::to_value(error).unwrap().as_str().unwrap().into()
}

pub(super) fn verdicts(receipts: &[Receipt]) -> Vec<String> {
    receipts.iter().map(verdict).collect()
}

#[track_caller]
pub(super) fn gas_used(receipt: &Receipt) -> u64 {
    match receipt.events.last() {
        Some(Event::ContractRan { gas_used, .. } | Event::ContractFailed { gas_used, .. }) => *gas_used,
        _ => panic!("the last step is no call: {receipt:?}"),
    }
}

pub(super) fn logs(receipt: &Receipt) -> Vec<Log> {
    let of_event = |event: &Event| match event {
        Event::ContractRan { logs, .. } => logs.to_vec(),
        _ => Vec::new(),
    };
    receipt.events.iter().flat_map(of_event).collect()
}

/// Returns the indexed and then the other words of a receipt's only log with this name, which must match its ABI.
#[track_caller]
pub(super) fn logged(receipt: &Receipt, address: Address, name: &str) -> Vec<Word> {
    let (signature, item) =
        declared(address, "event").into_iter().find(|(_, item)| item["name"] == name).unwrap();
    let mut found = logs(receipt);
    found.retain(|log| log.address == address && log.topics[0] == Word::keccak(signature.as_bytes()));
    let [log] = &found[..] else { panic!("expected one {name}: {} {receipt:?}", verdict(receipt)) };
    let indexed = item["inputs"].as_array().unwrap().iter().filter(|input| input["indexed"] == true);
    assert_eq!(log.topics.len(), 1 + indexed.count());
    let data = log.data.chunks(32).map(|word| Word(word.try_into().unwrap()));
    log.topics[1..].iter().copied().chain(data).collect()
}
