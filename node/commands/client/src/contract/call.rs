//! `quorate contract deploy`, `call` and `read`.

use super::function::{FunctionCall, convert_amount, init_code};
use crate::error::Error;
use crate::options::abi_files;
use crate::options::abi_files::AbiFiles;
use crate::options::block::BlockChoice;
use crate::options::node::NodeAddress;
use crate::options::values::parse_salt;
use crate::session::Session;
use crate::terminal::Terminal;
use crate::tx::arguments::SigningArgs;
use crate::tx::contracts::ContractCallArgs;
use crate::tx::send::send_with_abi;
use clap::Args;
use quorate_platform::ErrorContext;
use quorate_platform::output::{Output, table};
use quorate_rpc_client::types::contract_calls::deployment;
use quorate_rpc_client::types::contracts::AnyAddress;
use quorate_types::{Address, Word};
use serde_json::json;
use std::path::PathBuf;

#[derive(Debug, Args)]
pub(super) struct FunctionArgs {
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
    fn encode(&self, session: &Session) -> Result<FunctionCall, Error> {
        let mut arguments = self.arguments.clone();
        convert_amount(session, self.address, &self.function, &mut arguments)?;
        FunctionCall::new(&session.node, self.address, &self.function, &arguments, &self.abis)
    }
}

#[derive(Debug, Args)]
pub struct DeployArgs {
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

pub struct CallArgs {
    #[command(flatten)]
    function: FunctionArgs,
    #[command(flatten)]
    call: ContractCallArgs,
    #[command(flatten)]
    signing: SigningArgs,
}

#[derive(Debug, Args)]
pub struct ReadArgs {
    #[command(flatten)]
    function: FunctionArgs,
    /// The account or Ethereum address that the contract sees as `msg.sender` [default: address 0].
    #[arg(long, value_name = "ADDRESS", value_parser = caller)]
    from: Option<Address>,
    #[command(flatten)]
    block: BlockChoice,
    #[command(flatten)]
    node: NodeAddress,
}

fn caller(text: &str) -> Result<Address, String> {
    text.parse().map(AnyAddress::ethereum)
}

pub(super) fn deploy(args: &DeployArgs, output: Output) -> Result<(), Error> {
    let artifact = abi_files::artifact(&args.artifact, args.contract.as_deref(), &args.abis)?;
    let value = args.call.value()?;
    let code = init_code(&args.signing.node().client()?, &artifact, &args.arguments, value)?;
    let instruction = deployment(&code, args.salt, value, args.call.gas());
    let instruction = instruction.map_err(|error| Error::in_file(&args.artifact, error))?;
    send_with_abi(&args.signing, instruction, &[], &artifact.abi, output)
}

pub(super) fn call(args: &CallArgs, output: Output) -> Result<(), Error> {
    let function = args.function.encode(&args.signing.node().checked_session()?)?;
    let instruction = function.instruction(args.call.value()?, args.call.gas())?;
    send_with_abi(&args.signing, instruction, &args.function.arguments, &function.abi, output)
}

pub(super) fn read(args: &ReadArgs, output: Output) -> Result<(), Error> {
    let session = args.node.checked_session()?.reporting(Terminal::new(output));
    let function = args.function.encode(&session)?;
    let result = function.read(&session, args.from, args.block.height(&session)?)?;
    let decoded = function.call.function.decode_result(&result.output)?;
    let raw = hex::encode_prefixed(&*result.output);
    let text = match &decoded.arguments[..] {
        [] => raw.clone(),
        [only] => only.text.clone(),
        all => {
            // An unnamed result is labelled with its position.
            let label =
                |at: usize| if all[at].name.is_empty() { at.to_string() } else { all[at].name.clone() };
            let labels: Vec<_> = (0..all.len()).map(label).collect();
            table(&Vec::from_iter(labels.iter().zip(all).map(|(label, one)| (&**label, one.text.clone()))))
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
