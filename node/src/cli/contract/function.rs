//! The arguments that name a contract's function and its arguments.

use crate::cli::abi_files::{AbiFiles, usage};
use crate::cli::contract_output::abi_at;
use crate::error::CliError;
use clap::Args;
use quorate_abi::{Abi, Call};
use quorate_types::Address;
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
    pub(super) fn encode(&self) -> Result<(Call, Abi), CliError> {
        let given = self.abis.read()?;
        if !self.abis.is_given() && !self.address.is_asset() && !self.function.contains('(') {
            return Err(CliError::Usage(format!(
                "the types of {0:?} are unknown. Add --abi FILE, or give a signature such as '{0}(address,uint256)'",
                self.function
            )));
        }
        let call = abi_at(self.address, &given)
            .encode_call(&self.function, &values(&self.arguments))
            .map_err(usage)?;
        let mut abi = Abi::parse(&call.function.to_string()).map_err(usage)?;
        abi.extend(&given);
        Ok((call, abi))
    }
}
