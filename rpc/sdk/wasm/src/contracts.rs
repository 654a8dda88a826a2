//! The operations that encode, send, read and decode contract calls with an ABI.
//!
//! This module keeps no state for a contract between the calls of the SDK that runs it, so each operation gets the address
//! as `contract` and the ABI's text as `abi`.

use crate::tasks::{Outcome, argument, bytes, error_json};
use crate::{marked, simulation};
use quorate_sdk::abi::storage::Layout;
use quorate_sdk::abi::{Abi, AbiError, Artifact, Item, select_contract};
use quorate_sdk::api::At;
use quorate_sdk::api::contract_calls::{ESTIMATED_GAS, created_address, revert_reason};
use quorate_sdk::api::contracts::AnyAddress;
use quorate_sdk::types::contracts::{TRANSFER_TOPIC, account_address, asset_address};
use quorate_sdk::types::receipt::Event;
use quorate_sdk::types::{AccountId, Address, Amount, AssetId, Instruction, Step, Word};
use quorate_sdk::{Account, Client, Contract, Error, ErrorKind, ReadContractOptions, SendOptions};
use serde_json::{Value, json};

fn invalid(what: &str) -> impl Fn(AbiError) -> Error {
    move |error| Error::invalid(format_args!("cannot use the {what}: {error}"))
}

fn abi(arguments: &Value) -> Result<Abi, Error> {
    Abi::parse(&argument::<String>(arguments, "abi")?).map_err(invalid("ABI"))
}

/// Reads the arguments `contract` and `abi`. The built-in contracts, such as an asset's ERC-20 token, need no ABI.
pub(crate) fn contract(arguments: &Value) -> Result<Contract, Error> {
    let address: Address = argument(arguments, "contract")?;
    match (arguments["abi"].is_null(), Abi::built_in(address)) {
        (true, Some(abi)) => Ok(Contract::new(address, abi.clone())),
        (true, None) => Err(Error::invalid("a contract needs its ABI, unless it is a linked asset")),
        (false, _) => Ok(Contract::new(address, abi(arguments)?)),
    }
}

/// Returns solc's storage layout from a text that is one or contains one.
fn layout_json(text: &str) -> Result<Value, Error> {
    let json: Value = serde_json::from_str(text.trim_start_matches('\u{feff}'))
        .map_err(|error| Error::invalid(format_args!("the storage layout is not JSON: {error}")))?;
    let contract = select_contract(&json, None).map_err(invalid("storage layout"))?;
    let layout = contract.get("storageLayout").or(contract.get("storage-layout")).unwrap_or(contract);
    Layout::from_json(layout).map_err(invalid("storage layout"))?;
    Ok(layout.clone())
}

/// Checks a contract's address, ABI and layout, and returns them without the rest of an artifact.
pub(crate) fn open(arguments: &Value) -> Outcome {
    let contract = contract(arguments)?;
    let layout = match argument::<Option<String>>(arguments, "layout")? {
        Some(text) => Some(layout_json(&text)?),
        None => arguments["abi"].as_str().and_then(|artifact| layout_json(artifact).ok()),
    };
    let abi = contract.abi.to_json().to_string();
    let layout = layout.map(|layout| layout.to_string());
    Ok(json!({ "address": contract.address.checksummed(), "abi": abi, "layout": layout }))
}

pub(crate) fn address_of_asset(arguments: &Value) -> Outcome {
    match argument(arguments, "id")? {
        AssetId::NATIVE => Err(Error::invalid("the native unit has no ERC-20 address. Send it as `value`")),
        id => Ok(json!(asset_address(id).checksummed())),
    }
}

fn check_payable(function: Option<&Item>, arguments: &Value) -> Result<(), Error> {
    let value = argument::<Option<Amount>>(arguments, "value")?.unwrap_or_default();
    match function.filter(|one| value.0 > 0 && one.refuses_value()) {
        Some(function) => {
            Err(Error::invalid(format_args!("{} is not payable. Send no value", function.signature())))
        }
        None => Ok(()),
    }
}

/// Reads a list of Solidity values.
pub(crate) fn values<'a>(arguments: &'a Value, name: &str) -> Result<&'a [Value], Error> {
    let values = arguments[name].as_array().map(Vec::as_slice);
    values.ok_or_else(|| Error::invalid(format_args!("the {name} must be a list")))
}

/// Checks that the amounts among the arguments of an asset's token are of that asset. Their assets are listed in `assets`.
fn check_assets(arguments: &Value) -> Result<(), Error> {
    let token: Address = argument(arguments, "contract")?;
    let assets: Vec<AssetId> = argument(arguments, "assets")?;
    match assets.into_iter().find(|asset| token.is_asset() && asset_address(*asset) != token) {
        Some(other) => Err(Error::invalid(format_args!(
            "an argument is an amount of the asset {other}, but {} is the token of another asset",
            token.checksummed()
        ))),
        None => Ok(()),
    }
}

/// Returns a call's `input`. For an ERC-20 transfer, `payee` is the position of the recipient among the arguments. The
/// caller copies that text into the step's field `payee`, so that its checksum can be checked.
pub(crate) fn encode_call(arguments: &Value) -> Outcome {
    let function: String = argument(arguments, "function")?;
    let call = abi(arguments)?.encode_call(&function, values(arguments, "arguments")?)?;
    check_payable(Some(&call.function), arguments)?;
    check_assets(arguments)?;
    let payee = match call.function.signature().as_str() {
        "transfer(address,uint256)" => Some(0),
        "transferFrom(address,address,uint256)" => Some(1),
        _ => None,
    };
    Ok(json!({ "payee": payee, "input": hex::encode(call.data) }))
}

/// Returns an artifact's init code with the constructor's arguments.
pub(crate) fn init_code(arguments: &Value) -> Result<Vec<u8>, Error> {
    let artifact =
        Artifact::parse(&argument::<String>(arguments, "artifact")?).map_err(invalid("artifact"))?;
    check_payable(artifact.abi.constructor(), arguments)?;
    Ok(artifact.init_code(values(arguments, "arguments")?)?)
}

/// Decodes a contract's logs. Those of an asset include its native transfers, mints and burns, which the node's Ethereum
/// API also shows as `Transfer` logs.
pub(crate) fn logs(contract: &Contract, events: &[Event]) -> Value {
    let mut logs = Vec::new();
    let mut add = |topics: &[Word], data: &[u8]| {
        if let Some(decoded) = contract.abi.decode_log(topics, data) {
            let mut log = marked::decoded(&decoded);
            log["address"] = contract.address.checksummed().into();
            logs.push(log);
        }
    };
    let topic = |account: Option<AccountId>| Word::from(account.map(account_address).unwrap_or_default());
    for event in events {
        let (asset, from, to, amount) = match *event {
            Event::Transferred { from, to, asset, amount } => (asset, Some(from), Some(to), amount),
            Event::Minted { asset, to, amount } => (asset, None, Some(to), amount),
            Event::Burned { asset, from, amount } => (asset, Some(from), None, amount),
            Event::ContractRan { ref logs, .. } => {
                let own = logs.iter().filter(|log| log.address == contract.address);
                own.for_each(|log| add(&log.topics, &log.data));
                continue;
            }
            _ => continue,
        };
        if asset != AssetId::NATIVE && asset_address(asset) == contract.address {
            add(&[TRANSFER_TOPIC, topic(from), topic(to)], &Word::from(amount.0).0);
        }
    }
    logs.into()
}

pub(crate) fn decode_logs(arguments: &Value) -> Outcome {
    Ok(logs(&contract(arguments)?, &argument::<Vec<Event>>(arguments, "events")?))
}

pub(crate) fn decode_revert(arguments: &Value) -> Outcome {
    Ok(json!(abi(arguments)?.decode_revert(&bytes(arguments, "data")?).as_ref().map(marked::decoded)))
}

/// Reports an error as a result, with the contract's decoded error and a sentence that is added to the message.
fn failed(error: &Error, abi: &Abi, revert_data: Option<Vec<u8>>, note: Option<String>) -> Value {
    let revert = revert_data.as_ref().and_then(|data| abi.decode_revert(data));
    let mut json = error_json(error);
    let message = error.to_string();
    let is_explained = |data: &Vec<u8>| revert_reason(data).is_some_and(|reason| message.contains(&reason));
    let custom = revert.as_ref().filter(|_| !revert_data.as_ref().is_some_and(is_explained));
    let custom = custom.map(|revert| format!("The contract's error is {revert}"));
    if let Some(note) = custom.or(note).filter(|note| !message.contains(note)) {
        json["message"] = format!("{message}. {note}").into();
    }
    json["revert"] = json!(revert.as_ref().map(marked::decoded));
    json["revert_data"] = json!(revert_data.map(hex::encode));
    json!({ "error": json })
}

pub(crate) async fn read(client: &Client, arguments: &Value) -> Outcome {
    let contract = contract(arguments)?;
    let function = argument::<String>(arguments, "function")?;
    let mut options = ReadContractOptions::default();
    options.height = argument::<Option<At>>(arguments, "height")?.unwrap_or_default();
    options.from = argument::<Option<AnyAddress>>(arguments, "from")?.map(AnyAddress::ethereum);
    Ok(match client.read_contract(&contract, &function, values(arguments, "arguments")?, options).await {
        Ok(results) => json!({ "ok": marked::results(&results) }),
        Err(error) => failed(&error, &contract.abi, error.revert_data(), None),
    })
}

/// Sends one call or deployment. Without a gas limit, it first checks for the mistakes that lose funds.
pub(crate) async fn send(
    client: &Client,
    account: &Account,
    mut steps: Vec<Step>,
    options: SendOptions,
    arguments: &Value,
) -> Outcome {
    let abi = abi(arguments)?;
    let [step] = &mut steps[..] else { return Err(Error::invalid("a call must be one step")) };
    let call = step.instruction.clone();
    if let Instruction::CallContract { gas: gas @ ESTIMATED_GAS, .. } = &mut step.instruction {
        match simulation::gas_limit(client, account.address(), &call).await {
            Ok(Ok(limit)) => *gas = limit,
            Err(error) if error.kind() == ErrorKind::InvalidInput && error.rpc().is_none() => {
                return Err(error);
            }
            // Sending reports the failure, unless the idempotency key shows that the call has already succeeded.
            _ => {}
        }
    }
    let error = match account.send(steps, options).await {
        Ok(receipt) => return Ok(json!({ "ok": receipt })),
        Err(error) => error,
    };
    let has_run = error.kind() == ErrorKind::Failed || error.reason() == Some("reverted");
    let Some(address) = created_address(&call).filter(|_| has_run) else {
        return Ok(failed(&error, &abi, error.revert_data(), None));
    };
    if client.has_code(address, At::Latest).await.unwrap_or(false) {
        let note = format!("The contract {} exists already. Choose another salt", address.checksummed());
        return Ok(failed(&error, &abi, None, Some(note)));
    }
    Ok(match simulation::constructor_failure(client, account.address(), &call).await {
        Some((cause, data)) => {
            failed(&error, &abi, Some(data), Some(format!("The constructor failed: {cause}")))
        }
        None => failed(&error, &abi, None, None),
    })
}
