//! The commands that call and deploy contracts, with their gas estimates and their results.

use super::arguments::{SigningArgs, account_id, bad};
use super::checks::{check_callee, check_grants, failure_of};
use crate::cli::amounts::{AmountArg, AssetArg, Unit, Units};
use crate::cli::contract_output::{abi_at, log_json, log_text, logs_of, results_text};
use crate::cli::links::name;
use crate::error::CliError;
use clap::{Args, Subcommand};
use quorate_abi::{Abi, Artifact, Decoded};
use quorate_input::FileKind;
use quorate_platform::ErrorContext;
use quorate_platform::files::read_as;
use quorate_platform::output::Output;
use quorate_rpc_client::Client;
use quorate_rpc_client::types::block::{CommittedView, Outcome, ReceiptView};
use quorate_rpc_client::types::contract_calls::{
    ESTIMATED_GAS, Estimated, GasEstimate, created_address, deployment, revert_data, revert_reason,
};
use quorate_rpc_client::types::state::Rules;
use quorate_rpc_client::types::traces::TraceTx;
use quorate_rpc_client::types::version_3::{check_version_3, needs_version_3};
use quorate_types::codec::Bytes;
use quorate_types::contracts::{BASE_GAS, CODE_BYTES_MAX, LinkKind, TRANSACTION_GAS_MAX};
use quorate_types::receipt::{Event, ExecutionError};
use quorate_types::{
    AccountId, Address, Amount, Digest, Instruction, PublicKey, Step, TransactionBody, Word,
};
use serde_json::{Value, json};
use std::path::{Path, PathBuf};
use std::str::FromStr;

#[derive(Debug, Subcommand)]
pub(crate) enum ContractCommand {
    /// Call a contract with ABI-encoded input.
    ///
    /// The contract sees the sending account's Ethereum address as `msg.sender`. With --wait, the command prints the gas
    /// used and the logs, or the revert data.
    Call {
        /// The contract's Ethereum address.
        #[arg(long, value_name = "ADDRESS")]
        to: Address,
        /// The call data in hex, such as the output of `cast calldata` [default: none].
        #[arg(long, value_name = "HEX")]
        input: Option<Hex>,
        /// A file that contains the call data in hex.
        #[arg(long, value_name = "FILE", conflicts_with = "input")]
        input_file: Option<PathBuf>,
        #[command(flatten)]
        call: CallArgs,
        #[command(flatten)]
        signing: SigningArgs,
    },
    /// Deploy a contract through the CREATE2 factory, and print its address.
    ///
    /// The constructor's `msg.sender` is the factory, so pass the owner as an argument. The address depends only on the
    /// code, the arguments and the salt.
    Deploy {
        /// A file with the init code in hex, as `solc --bin` writes it, or an artifact of Hardhat or Foundry.
        file: PathBuf,
        /// The constructor's ABI-encoded arguments in hex, such as the output of `cast abi-encode`.
        #[arg(long, value_name = "HEX")]
        arguments: Option<Hex>,
        /// A number, or 0x and 64 hex digits. Choose another salt to deploy the same contract again.
        #[arg(long, value_name = "SALT", default_value = "0", value_parser = salt)]
        salt: Word,
        #[command(flatten)]
        call: CallArgs,
        #[command(flatten)]
        signing: SigningArgs,
    },
    /// Link an account or an asset to its reserved Ethereum address.
    ///
    /// Contracts can pay a native account only after it is linked. An account's first contract call links it too. The
    /// link is permanent.
    LinkAddress {
        /// The address of the native account to link [default: the sending account].
        #[arg(long, value_name = "ADDRESS", value_parser = account_id)]
        address: Option<AccountId>,
        /// The id or symbol of an asset to link instead, which makes it an ERC-20 token. The sender must be its issuer.
        #[arg(long, value_name = "ASSET", conflicts_with = "address")]
        asset: Option<AssetArg>,
        #[command(flatten)]
        signing: SigningArgs,
    },
}

#[derive(Debug, Args)]
pub(crate) struct CallArgs {
    /// The amount of the native asset to send to the contract. One UNIT is one wei.
    #[arg(long, value_name = "AMOUNT", default_value = "0")]
    value: AmountArg,
    /// The gas limit [default: an estimate from simulating the transaction].
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(BASE_GAS..=TRANSACTION_GAS_MAX))]
    gas: Option<u64>,
}

impl CallArgs {
    pub(crate) fn value(&self) -> Result<Amount, CliError> {
        self.value.of_new(&Unit::native())
    }

    pub(crate) fn gas(&self) -> u64 {
        self.gas.unwrap_or(ESTIMATED_GAS)
    }
}

/// Bytes that are written in hex, with or without `0x`.
#[derive(Clone, Debug, Default)]
pub(crate) struct Hex(Vec<u8>);

impl FromStr for Hex {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if text.contains("__$") {
            return Err(
                "the code has placeholders for libraries. Compile with their addresses, for example with \
                 `forge build --libraries FILE:NAME:ADDRESS`"
                    .to_owned(),
            );
        }
        let digits: String = text.split_whitespace().collect();
        hex::decode(digits).map(Self).map_err(|error| format!("expected hex digits: {error}"))
    }
}

pub(crate) fn salt(text: &str) -> Result<Word, String> {
    let word = text.parse::<u128>().map(Word::from).or_else(|_| text.parse());
    word.map_err(|_| "expected a number, or 0x and 64 hex digits".to_owned())
}

/// Reads a file in hex, or the init code of an artifact whose constructor gets `arguments`.
fn read_hex(path: &Path, arguments: &[u8]) -> Result<Vec<u8>, CliError> {
    let mut text = read_as(path, FileKind::OTHER)?;
    if path.extension().is_some_and(|extension| extension == "sol" || extension == "vy") {
        return Err(CliError::in_file(
            path,
            "this is source code. Compile it first, for example with `forge build`, and pass the JSON artifact",
        ));
    }
    if text.trim_start().starts_with('{') {
        let artifact: Value = serde_json::from_str(&text).map_err(|error| CliError::in_file(path, error))?;
        check_artifact(&artifact, arguments).map_err(|error| CliError::in_file(path, error))?;
        let code = code_in(&artifact["bytecode"]);
        if code.is_some_and(|code| code.contains("__$")) {
            // This error names the libraries.
            Artifact::from_json(&artifact).map_err(|error| CliError::in_file(path, error))?;
        }
        text =
            code.ok_or_else(|| CliError::in_file(path, "the artifact has no field `bytecode`"))?.to_owned();
    }
    text.parse().map(|Hex(bytes)| bytes).map_err(|error| CliError::in_file(path, error))
}

/// Returns the hex digits of an artifact's field, in the form of Hardhat or Foundry.
fn code_in(field: &Value) -> Option<&str> {
    field.as_str().or_else(|| field["object"].as_str())
}

/// Rejects a contract that is too large, and arguments that are too short for its constructor.
fn check_artifact(artifact: &Value, arguments: &[u8]) -> Result<(), String> {
    let size = code_in(&artifact["deployedBytecode"]).unwrap_or_default().trim_start_matches("0x").len() / 2;
    if size > CODE_BYTES_MAX {
        return Err(format!(
            "the contract has {size} bytes of code, but the limit is {CODE_BYTES_MAX}. Enable the optimiser, or split it"
        ));
    }
    let constructor =
        artifact["abi"].as_array().into_iter().flatten().find(|item| item["type"] == "constructor");
    let inputs = constructor.and_then(|item| item["inputs"].as_array()).into_iter().flatten();
    let types: Vec<_> = inputs.filter_map(|input| input["type"].as_str()).collect();
    if arguments.len() < 32 * types.len() {
        return Err(format!(
            "the constructor takes ({}), which needs at least {} bytes, but --arguments has {}. Encode the arguments with \
             `cast abi-encode`",
            types.join(","),
            32 * types.len(),
            arguments.len()
        ));
    }
    Ok(())
}

impl ContractCommand {
    pub(super) const fn signing(&self) -> &SigningArgs {
        match self {
            Self::Call { signing, .. } | Self::Deploy { signing, .. } | Self::LinkAddress { signing, .. } => {
                signing
            }
        }
    }

    pub(super) fn instruction(&self, sender: AccountId, units: &Units) -> Result<Instruction, CliError> {
        match self {
            Self::Call { to, input, input_file, call, .. } => {
                let input = match input_file {
                    Some(path) => read_hex(path, &[])?,
                    None => input.clone().unwrap_or_default().0,
                };
                Ok(Instruction::CallContract {
                    address: *to,
                    value: call.value()?,
                    gas: call.gas(),
                    input: Bytes::new(input).map_err(bad("--input"))?,
                })
            }
            Self::Deploy { file, arguments, salt, call, .. } => {
                let Hex(arguments) = arguments.clone().unwrap_or_default();
                let mut code = read_hex(file, &arguments)?;
                if code.is_empty() {
                    return Err(CliError::in_file(
                        file,
                        "there is no code. An interface or abstract contract has none",
                    ));
                }
                code.extend(arguments);
                deployment(&code, *salt, call.value()?, call.gas())
                    .map_err(|error| CliError::in_file(file, error))
            }
            Self::LinkAddress { asset: Some(asset), .. } => {
                let id = asset.of_issuer(sender, "link", units)?;
                if let Some(label) = units.label(id)?.filter(|label| label.issuer != sender) {
                    return Err(CliError::Usage(format!(
                        "only an asset's issuer can link it. The issuer is {}, but the sender is {}. Check --key",
                        name(label.issuer),
                        name(sender)
                    )));
                }
                Ok(Instruction::LinkAddress { kind: LinkKind::Asset, id: Digest(id.0) })
            }
            Self::LinkAddress { address, .. } => {
                let account = address.unwrap_or(sender);
                match account.wallet_address().map(Address::checksummed) {
                    Some(own) => {
                        Err(CliError::Usage(format!("{own} is an Ethereum address, so it needs no link")))
                    }
                    None => Ok(Instruction::LinkAddress { kind: LinkKind::Account, id: Digest(account.0) }),
                }
            }
        }
    }
}

/// Fails if the transaction needs protocol version 3 and the node's chain has an earlier one.
pub(super) fn check_version(
    node: &Client,
    body: &TransactionBody,
    signers: impl IntoIterator<Item = PublicKey>,
) -> Result<(), CliError> {
    let Some(feature) = needs_version_3(body, signers) else { return Ok(()) };
    check_version_3(&feature, node.ask(&Rules::new())?.value.version).map_err(CliError::Usage)
}

/// Returns the body with a gas limit for each contract call that has none.
pub(super) fn with_gas(
    node: &Client,
    body: TransactionBody,
    abi: Option<&Abi>,
    output: Output,
) -> Result<TransactionBody, CliError> {
    let Some(mut estimate) = GasEstimate::new(&body) else { return Ok(body) };
    let mut is_first = true;
    loop {
        let request =
            estimate.request().map_err(|cause| CliError::Usage(format!("invalid transaction: {cause}")))?;
        let receipt = node.ask(&request)?.receipt;
        // The simulation comes first, because it reports that contracts are off.
        if std::mem::take(&mut is_first) {
            check_callee(node, &body.instructions)?;
            check_grants(&receipt)?;
        }
        match estimate.advance(receipt) {
            Estimated::Done(body) => {
                let gas: u64 = body.instructions.iter().filter_map(|step| step.instruction.gas_limit()).sum();
                output.progress(&format!("the gas limit is {gas}, from a simulation"));
                return Ok(*body);
            }
            Estimated::Fails(receipt) => {
                let advice = if receipt.error == Some(ExecutionError::InsufficientBalance) {
                    "Check the amount and the sender's balance"
                } else {
                    "If it can succeed later, give a gas limit to skip the simulation"
                };
                return Err(CliError::Usage(format!(
                    "the transaction was not sent, because it fails in a simulation: {}. {advice}",
                    failure_of(node, body.account, &body.instructions, &receipt, abi)
                )));
            }
            _ => {}
        }
    }
}

/// Returns the addresses of the contracts that the steps (instructions) of a successful transaction have
/// deployed.
pub(super) fn deployed(receipt: &ReceiptView, steps: &[Step]) -> Vec<Address> {
    if receipt.status == Outcome::Success { created(steps) } else { Vec::new() }
}

/// Returns the addresses of the contracts that a transaction's steps (instructions) deploy if they succeed.
pub(super) fn created(steps: &[Step]) -> Vec<Address> {
    steps.iter().filter_map(|step| created_address(&step.instruction)).collect()
}

/// Returns the table rows for the events in a receipt that record contract calls, or the linking of an
/// account or asset to an Ethereum address.
pub(super) fn rows(receipt: &ReceiptView, abi: Option<&Abi>) -> Vec<(&'static str, String)> {
    let mut rows = Vec::new();
    for event in &receipt.events {
        match event {
            Event::AddressLinked { address, .. } => rows.push(("linked", address.checksummed())),
            Event::ContractFailed { gas_used, .. } => rows.push(("gas used", gas_used.to_string())),
            Event::ContractRan { gas_used, logs, .. } => {
                rows.push(("gas used", gas_used.to_string()));
                rows.extend(logs.iter().map(|log| ("log", log_text(log, abi))));
            }
            _ => {}
        }
    }
    if let Some(data) = revert_data(receipt) {
        rows.extend(revert_reason(data).map(|reason| ("reason", reason)));
        rows.push(("revert data", hex::encode_prefixed(data)));
    }
    rows
}

/// Adds the fields `logs`, `revert` and `result` to a receipt's JSON, and returns the row with the result.
pub(super) fn add_decoded(
    json: &mut Value,
    node: &Client,
    steps: &[Step],
    committed: &CommittedView,
    abi: &Abi,
) -> Option<(&'static str, String)> {
    let result = result_of(node, steps, committed, abi);
    json["logs"] = logs_of(&committed.receipt).map(|log| log_json(log, abi)).collect();
    json["revert"] = json!(revert_data(&committed.receipt).and_then(|data| abi.decode_revert(data)));
    json["result"] = json!(result);
    Some(("result", results_text(&result?)))
}

/// Returns the results of the last call. Receipts lack them, so they are missing if the node cannot trace the transaction.
fn result_of(node: &Client, steps: &[Step], committed: &CommittedView, abi: &Abi) -> Option<Decoded> {
    let (address, input) = steps.iter().rev().find_map(|step| match &step.instruction {
        Instruction::CallContract { address, input, .. } => Some((*address, input)),
        _ => None,
    })?;
    let abi = abi_at(address, abi);
    let has_results =
        abi.items().iter().any(|item| !item.outputs.is_empty() && input.starts_with(&item.selector()));
    if !has_results || committed.receipt.status != Outcome::Success {
        return None;
    }
    let trace = node.ask(&TraceTx::new(committed.id)).ok()?;
    abi.decode_output(input, &trace.steps.last()?.frames.first()?.output)
}
