//! The arguments that name a contract's function and its arguments.

use crate::cli::abi_files::{AbiFiles, usage};
use crate::cli::contract_output::abi_at;
use crate::cli::links::check_asset_ids;
use crate::error::CliError;
use clap::Args;
use quorate_abi::{Abi, AbiError, Call};
use quorate_rpc_client::Client;
use quorate_rpc_client::types::contracts::ContractRead;
use quorate_types::Address;
use quorate_types::codec::Bytes;
use serde_json::Value;

#[derive(Debug, Args)]
pub(crate) struct FunctionArgs {
    /// The Ethereum address of the contract or linked asset.
    pub(super) address: Address,
    /// The function's name, or its signature such as 'balanceOf(address)(uint256)'. A signature needs no --abi.
    function: String,
    /// The function's arguments, such as 25e18, true, 0x00ff, quorate1…, '[1,2]' or '(1,"a b")'.
    #[arg(value_name = "ARGUMENT", allow_negative_numbers = true)]
    arguments: Vec<String>,
    #[command(flatten)]
    abis: AbiFiles,
}

pub(super) fn values(arguments: &[String]) -> Vec<Value> {
    arguments.iter().map(|text| text.as_str().into()).collect()
}

impl FunctionArgs {
    /// Returns the encoded call, and an ABI that has its function.
    pub(super) fn encode(&self, node: &Client) -> Result<(Call, Abi), CliError> {
        let given = self.abis.read()?;
        if !self.abis.is_given() && !self.address.is_asset() && !self.function.contains('(') {
            return Err(CliError::Usage(format!(
                "the types of {0:?} are unknown. Add --abi FILE, or give a signature such as '{0}(address,uint256)'",
                self.function
            )));
        }
        let call = abi_at(self.address, &given)
            .encode_call(&self.function, &values(&self.arguments))
            .map_err(|error| self.explain(error, node))?;
        check_asset_ids(node, &self.arguments, &call.data)?;
        let mut abi = Abi::parse(&call.function.to_string()).map_err(usage)?;
        abi.extend(&given);
        Ok((call, abi))
    }

    /// Adds the unit of amounts to the error about a number such as `12.50`.
    fn explain(&self, error: AbiError, node: &Client) -> CliError {
        let message = error.to_string();
        let is_rejected = |text: &String| {
            text.contains('.')
                && text.starts_with(|c: char| c.is_ascii_digit())
                && message.contains(&format!("`{text}` is not a valid uint"))
        };
        if !self.arguments.iter().any(is_rejected) {
            return usage(error);
        }
        let decimals =
            self.decimals(node).map_or_else(String::new, |n| format!(", and this token has {n} decimals"));
        CliError::Usage(format!("{message}. Amounts are in the token's smallest unit{decimals}"))
    }

    fn decimals(&self, node: &Client) -> Option<String> {
        let call = Abi::asset().encode_call("decimals", &[]).ok()?;
        let result = node.ask(&ContractRead::new(self.address, Bytes::new(call.data).ok()?)).ok()?;
        let decoded = call.function.decode_result(&result.output).ok().filter(|_| result.success)?;
        Some(decoded.arguments.first()?.text.clone())
    }
}
