//! `quorate contract deploy`, `call`, `read` and `trace`.

use crate::cli::abi_files::AbiFiles;
use crate::cli::node_address::NodeAddress;
use crate::cli::query::Moment;
use crate::cli::terminal::Terminal;
use crate::cli::tx::{ContractCallArgs, SigningArgs, parse_salt, send_with_abi};
use crate::error::CliError;
use clap::Args;
use quorate_platform::ErrorContext;
use quorate_platform::output::{Output, table};
use quorate_procedures::Session;
use quorate_procedures::abi_files;
use quorate_procedures::contract::function::{FunctionCall, convert_amount, init_code};
use quorate_procedures::contract::trace::{trace_json, trace_text};
use quorate_procedures::query::explain_pruned;
use quorate_rpc_client::types::block::parse_id_or_hash;
use quorate_rpc_client::types::contract_calls::deployment;
use quorate_rpc_client::types::contracts::AnyAddress;
use quorate_types::{Address, TransactionId, Word};
use serde_json::json;
use std::path::PathBuf;

#[derive(Debug, Args)]
pub(crate) struct FunctionArgs {
    /// The Ethereum address of the contract or linked asset.
    address: Address,
    /// The function's name, or its signature such as 'balanceOf(address)(uint256)'. A signature needs no --abi.
    function: String,
    /// The function's arguments, such as 25e18, true, 0x00ff, quorate1…, '[1,2]' or '(1,"a b")'. A linked asset takes an amount
    /// such as "5.25 EUR" or "525 units".
    #[arg(value_name = "ARGUMENT", allow_negative_numbers = true)]
    arguments: Vec<String>,
    #[command(flatten)]
    abis: AbiFiles,
}

impl FunctionArgs {
    fn encode(&self, session: &Session) -> Result<FunctionCall, CliError> {
        let mut arguments = self.arguments.clone();
        convert_amount(session, self.address, &self.function, &mut arguments)?;
        FunctionCall::new(&session.node, self.address, &self.function, &arguments, &self.abis.abis)
    }
}

#[derive(Debug, Args)]
pub(crate) struct DeployArgs {
    /// An artifact of Hardhat or Foundry, solc's JSON output, or the hex output of `solc --bin` together with --abi.
    artifact: PathBuf,
    /// The constructor's arguments, such as 25e18, true, 0x00ff, quorate1…, '[1,2]' or '(1,"a b")'.
    #[arg(value_name = "ARGUMENT", allow_negative_numbers = true)]
    arguments: Vec<String>,
    /// The contract's name, if the file has several.
    #[arg(long, value_name = "NAME")]
    contract: Option<String>,
    /// A number, or 0x and 64 hex digits. Choose another salt to deploy the same contract again.
    #[arg(long, value_name = "SALT", default_value = "0", value_parser = parse_salt)]
    salt: Word,
    #[command(flatten)]
    abis: AbiFiles,
    #[command(flatten)]
    call: ContractCallArgs,
    #[command(flatten)]
    signing: SigningArgs,
}

#[derive(Debug, Args)]
#[group(id = "contract_call")]
pub(crate) struct CallArgs {
    #[command(flatten)]
    function: FunctionArgs,
    #[command(flatten)]
    call: ContractCallArgs,
    #[command(flatten)]
    signing: SigningArgs,
}

#[derive(Debug, Args)]
pub(crate) struct ReadArgs {
    #[command(flatten)]
    function: FunctionArgs,
    /// The account or Ethereum address that the contract sees as `msg.sender` [default: address 0].
    #[arg(long, value_name = "ADDRESS", value_parser = caller)]
    from: Option<Address>,
    #[command(flatten)]
    moment: Moment,
    #[command(flatten)]
    node: NodeAddress,
}

#[derive(Debug, Args)]
pub(crate) struct TraceArgs {
    /// The transaction's id, or the 0x hash of an Ethereum transaction.
    #[arg(value_parser = parse_id_or_hash)]
    id: TransactionId,
    #[command(flatten)]
    abis: AbiFiles,
    #[command(flatten)]
    node: NodeAddress,
}

fn caller(text: &str) -> Result<Address, String> {
    text.parse().map(AnyAddress::ethereum)
}

pub(super) fn deploy(args: &DeployArgs, output: Output) -> Result<(), CliError> {
    let artifact = abi_files::artifact(&args.artifact, args.contract.as_deref(), &args.abis.abis)?;
    let value = args.call.value()?;
    let code = init_code(&args.signing.node().client()?, &artifact, &args.arguments, value)?;
    let instruction = deployment(&code, args.salt, value, args.call.gas());
    let instruction = instruction.map_err(|error| CliError::in_file(&args.artifact, error))?;
    send_with_abi(&args.signing, instruction, &[], &artifact.abi, output)
}

pub(super) fn call(args: &CallArgs, output: Output) -> Result<(), CliError> {
    let function = args.function.encode(&args.signing.node().checked_session()?)?;
    let instruction = function.instruction(args.call.value()?, args.call.gas())?;
    send_with_abi(&args.signing, instruction, &args.function.arguments, &function.abi, output)
}

pub(super) fn read(args: &ReadArgs, output: Output) -> Result<(), CliError> {
    let session = args.node.checked_session()?.reporting(Terminal::new(output));
    let function = args.function.encode(&session)?;
    let result = function.read(&session, args.from, args.moment.height(&session)?)?;
    let decoded = function.call.function.decode_result(&result.output)?;
    let raw = hex::encode_prefixed(&*result.output);
    let text = match &decoded.arguments[..] {
        [] => raw.clone(),
        [only] => only.text.clone(),
        all => {
            let name =
                |(at, name): (usize, &String)| if name.is_empty() { at.to_string() } else { name.clone() };
            let names: Vec<_> = all.iter().map(|result| &result.name).enumerate().map(name).collect();
            let rows: Vec<_> =
                names.iter().zip(all).map(|(name, result)| (name.as_str(), result.text.clone())).collect();
            table(&rows)
        }
    };
    let json = json!({
        "height": result.height, "function": decoded.signature, "value": decoded.value(), "results": decoded.arguments,
        "output": raw, "gas_used": result.gas_used, "verified": false,
    });
    output.answer(&text, &json)?;
    Terminal::new(output).note_unverified();
    Ok(())
}

pub(super) fn trace(args: &TraceArgs, output: Output) -> Result<(), CliError> {
    let abi = args.abis.read()?;
    let node = args.node.client()?;
    let trace = node.trace_tx(args.id).map_err(|error| explain_pruned(error.into(), &node))?;
    if output.is_json() {
        return Ok(output.answer("", &trace_json(&trace, &abi))?);
    }
    output.text(&trace_text(&node, args.id, &trace, &abi))?;
    Terminal::new(output).note_unverified();
    Ok(())
}
