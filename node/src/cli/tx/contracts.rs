//! The commands that call and deploy contracts, with their gas estimates and their results.

use super::arguments::{SigningArgs, account_id, bad};
use super::checks::{check_callee, check_grants, failure_of};
use crate::cli::amounts::{AmountArg, Unit};
use crate::error::CliError;
use clap::{Args, Subcommand};
use quorate_input::FileKind;
use quorate_platform::ErrorContext;
use quorate_platform::files::read_as;
use quorate_platform::output::Output;
use quorate_rpc_client::Client;
use quorate_rpc_client::types::block::{Outcome, ReceiptView};
use quorate_rpc_client::types::contract_calls::{
    ESTIMATED_GAS, Estimated, GasEstimate, created_address, deployment, revert_data, revert_reason,
};
use quorate_rpc_client::types::state::Rules;
use quorate_rpc_client::types::version_3::{check_version_3, needs_version_3};
use quorate_types::codec::Bytes;
use quorate_types::contracts::{BASE_GAS, CODE_BYTES_MAX, LinkKind, TRANSACTION_GAS_MAX};
use quorate_types::receipt::{Event, ExecutionError};
use quorate_types::{
    AccountId, Address, AssetId, Digest, Instruction, PublicKey, Step, TransactionBody, Word,
};
use serde_json::Value;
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
        /// The id of an asset to link instead. The sender must be its issuer.
        #[arg(long, value_name = "ID", conflicts_with = "address")]
        asset: Option<AssetId>,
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

/// Bytes that are written in hex, with or without `0x`.
#[derive(Clone, Debug, Default)]
pub(crate) struct Hex(Vec<u8>);

impl FromStr for Hex {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if text.contains("__$") {
            return Err("the code has placeholders for libraries. Link them first".to_owned());
        }
        let digits: String = text.split_whitespace().collect();
        hex::decode(digits).map(Self).map_err(|error| format!("expected hex digits: {error}"))
    }
}

fn salt(text: &str) -> Result<Word, String> {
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

    pub(super) fn instruction(&self, sender: AccountId) -> Result<Instruction, CliError> {
        match self {
            Self::Call { to, input, input_file, call, .. } => {
                let input = match input_file {
                    Some(path) => read_hex(path, &[])?,
                    None => input.clone().unwrap_or_default().0,
                };
                Ok(Instruction::CallContract {
                    address: *to,
                    value: call.value.of_new(&Unit::native())?,
                    gas: call.gas.unwrap_or(ESTIMATED_GAS),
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
                deployment(
                    &code,
                    *salt,
                    call.value.of_new(&Unit::native())?,
                    call.gas.unwrap_or(ESTIMATED_GAS),
                )
                .map_err(|error| CliError::in_file(file, error))
            }
            Self::LinkAddress { asset: Some(asset), .. } => {
                Ok(Instruction::LinkAddress { kind: LinkKind::Asset, id: Digest(asset.0) })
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
                    failure_of(node, body.account, &body.instructions, &receipt)
                )));
            }
            _ => {}
        }
    }
}

/// Returns the addresses of the contracts that the steps of a successful transaction have deployed.
pub(super) fn deployed(receipt: &ReceiptView, steps: &[Step]) -> Vec<Address> {
    let created = steps.iter().filter_map(|step| created_address(&step.instruction));
    created.filter(|_| receipt.status == Outcome::Success).collect()
}

/// Returns the table rows for the contract calls and links in a receipt.
pub(super) fn rows(receipt: &ReceiptView) -> Vec<(&'static str, String)> {
    let mut rows = Vec::new();
    for event in &receipt.events {
        match event {
            Event::AddressLinked { address, .. } => rows.push(("linked", address.checksummed())),
            Event::ContractFailed { gas_used, .. } => rows.push(("gas used", gas_used.to_string())),
            Event::ContractRan { gas_used, logs, .. } => {
                rows.push(("gas used", gas_used.to_string()));
                for log in logs.iter() {
                    let mut lines = vec![log.address.checksummed()];
                    lines.extend(log.topics.iter().map(|topic| format!("topic {topic}")));
                    lines.extend(
                        (!log.data.is_empty()).then(|| format!("data  {}", hex::encode_prefixed(&*log.data))),
                    );
                    rows.push(("log", lines.join("\n")));
                }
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
