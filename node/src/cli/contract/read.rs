//! `quorate contract read`.

use super::function::FunctionArgs;
use crate::cli::abi_files::usage;
use crate::cli::contract_output::{missing_function, revert_text};
use crate::cli::links::{unlinked_account, unlinked_asset, unlinked_receiver};
use crate::cli::node_address::NodeAddress;
use crate::cli::query::{Moment, explain_pruned};
use crate::cli::trust::Trust;
use crate::cli::tx::bad;
use crate::error::CliError;
use clap::Args;
use quorate_platform::output::{Output, table};
use quorate_rpc_client::Client;
use quorate_rpc_client::types::At;
use quorate_rpc_client::types::contracts::{AnyAddress, ContractRead, EthereumAddress};
use quorate_types::Address;
use quorate_types::codec::Bytes;
use quorate_types::contracts::account_address;
use serde_json::json;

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

fn caller(text: &str) -> Result<Address, String> {
    match text.parse::<AnyAddress>()? {
        AnyAddress::Account(account) => Ok(account_address(account)),
        _ => text.parse::<Address>().map_err(|error| error.to_string()),
    }
}

pub(super) fn run(args: &ReadArgs, output: Output) -> Result<(), CliError> {
    let (node, address) = (args.node.client()?, args.function.address);
    let (call, abi) = args.function.encode(&node)?;
    let mut request =
        ContractRead::new(address, Bytes::new(call.data.clone()).map_err(bad("the arguments"))?);
    (request.from, request.height) = (args.from, args.moment.height(&args.node, &Trust::default())?);
    let result = node.ask(&request).map_err(|error| explain_pruned(error.into(), &args.node))?;
    let height = At::Height(result.height);
    if !result.success {
        let (cause, note) = match &result.output[..] {
            [] => (result.error.unwrap_or_default(), missing_function(&node, address, &call.data)),
            data => (
                format!("the contract reverted with {}", revert_text(data, &abi)),
                unlinked_receiver(&node, data, height),
            ),
        };
        let cause = cause + &note.map_or_else(String::new, |note| format!(". {note}"));
        return Err(CliError::Usage(format!("{} failed: {cause}", call.function.signature())));
    }
    if result.output.is_empty() {
        check_code(&node, address, height)?;
    }
    if address.is_asset()
        && call.function.name == "balanceOf"
        && let Some(holder) = call.data.last_chunk()
        && let Some(note) = unlinked_account(&node, Address(*holder), height)
    {
        output.progress(&format!("note: {note}"));
    }
    let (decoded, raw) =
        (call.function.decode_result(&result.output).map_err(usage)?, hex::encode_prefixed(&*result.output));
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
        "output": raw, "gas_used": result.gas_used,
    });
    Ok(output.answer(&text, &json)?)
}

/// Rejects an address without code, because every call to it succeeds.
fn check_code(node: &Client, address: Address, height: At) -> Result<(), CliError> {
    let mut call = EthereumAddress::new(AnyAddress::Ethereum(address));
    call.height = height;
    if node.ask(&call).is_ok_and(|found| found.value.code_hash.is_none()) {
        if address.is_asset() {
            return Err(CliError::Usage(unlinked_asset(address)));
        }
        return Err(CliError::Usage(format!(
            "there is no contract or linked asset at {} at this height. Check the address and --rpc",
            address.checksummed()
        )));
    }
    Ok(())
}
