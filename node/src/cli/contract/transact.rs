//! `quorate contract deploy` and `call`.

use super::function::{FunctionArgs, values};
use crate::cli::abi_files::{self, AbiFiles, usage};
use crate::cli::links::check_asset_ids;
use crate::cli::tx::{ContractCallArgs, SigningArgs, bad, parse_salt, send_with_abi};
use crate::error::CliError;
use clap::Args;
use quorate_abi::Item;
use quorate_platform::ErrorContext;
use quorate_platform::output::Output;
use quorate_rpc_client::types::contract_calls::{ESTIMATED_GAS, deployment};
use quorate_types::codec::Bytes;
use quorate_types::{Amount, Instruction, Word};
use std::path::PathBuf;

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

pub(super) fn deploy(args: &DeployArgs, output: Output) -> Result<(), CliError> {
    let artifact = abi_files::artifact(&args.artifact, args.contract.as_deref(), &args.abis)?;
    let code = artifact.init_code(&values(&args.arguments)).map_err(usage)?;
    check_asset_ids(&args.signing.node().client()?, &args.arguments, &code)?;
    let value = args.call.value()?;
    artifact.abi.constructor().map_or(Ok(()), |constructor| check_payable(constructor, value))?;
    let instruction = deployment(&code, args.salt, value, args.call.gas());
    let instruction = instruction.map_err(|error| CliError::in_file(&args.artifact, error))?;
    send_with_abi(&args.signing, instruction, &artifact.abi, output)
}

pub(super) fn call(args: &CallArgs, output: Output) -> Result<(), CliError> {
    let (call, abi) = args.function.encode(&args.signing.node().client()?)?;
    let (value, gas) = (args.call.value()?, args.call.gas());
    if call.function.is_read_only() && gas == ESTIMATED_GAS {
        return Err(CliError::Usage(format!(
            "{} changes nothing, so it needs no transaction. Use `quorate contract read`. To send it anyway, give a gas \
             limit",
            call.function.signature()
        )));
    }
    check_payable(&call.function, value)?;
    let input = Bytes::new(call.data).map_err(bad("the arguments"))?;
    let instruction = Instruction::CallContract { address: args.function.address, value, gas, input };
    send_with_abi(&args.signing, instruction, &abi, output)
}

/// Rejects sending value to a function that is not payable, because it would revert without a reason.
fn check_payable(function: &Item, value: Amount) -> Result<(), CliError> {
    if value == Amount(0) || !function.refuses_value() {
        return Ok(());
    }
    Err(CliError::Usage(format!("{} is not payable. Remove --value", function.signature())))
}
