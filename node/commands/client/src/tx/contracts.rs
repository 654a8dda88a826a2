//! The subcommands of `quorate tx` that call and deploy contracts.

use super::builder::{StepBuilder, link_account};
use super::bytecode::{Hex, read_hex};
use crate::amounts::AssetArg;
use crate::error::{Error, invalid_value, reject};
use crate::links::name;
use crate::options::values::{account_id, parse_salt};
use clap::{Args, Subcommand};
use quorate_platform::ErrorContext;
use quorate_rpc_client::types::amount::{Unit, WrittenAmount};
use quorate_rpc_client::types::contract_calls::{ESTIMATED_GAS, deployment};
use quorate_types::codec::Bytes;
use quorate_types::contracts::{BASE_GAS, LinkKind, TRANSACTION_GAS_MAX};
use quorate_types::{AccountId, Address, Amount, Digest, Instruction, Word};
use std::path::PathBuf;

#[derive(Debug, Subcommand)]
pub enum ContractCommand {
    /// Call a contract with ABI-encoded input.
    ///
    /// The contract sees the sending account's Ethereum address as `msg.sender`. The command prints the gas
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
        call: ContractCallArgs,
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
        #[arg(long, value_name = "SALT", default_value = "0", value_parser = parse_salt)]
        salt: Word,
        #[command(flatten)]
        call: ContractCallArgs,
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
    },
}

#[derive(Debug, Args)]
pub struct ContractCallArgs {
    /// The amount of the native asset to send to the contract. One UNIT is one wei.
    #[arg(long, value_name = "AMOUNT", default_value = "0")]
    value: WrittenAmount,
    /// The gas limit [default: an estimate from simulating the transaction].
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(BASE_GAS..=TRANSACTION_GAS_MAX))]
    gas: Option<u64>,
}

impl ContractCallArgs {
    pub(crate) fn value(&self) -> Result<Amount, Error> {
        // The native asset has no decimals, so no amount that is accepted is ambiguous.
        self.value.read(Some(&Unit::native())).map_err(Error::Usage)
    }

    pub(crate) fn gas(&self) -> u64 {
        self.gas.unwrap_or(ESTIMATED_GAS)
    }
}

impl ContractCommand {
    pub(super) fn instruction(&self, builder: &StepBuilder) -> Result<Instruction, Error> {
        let StepBuilder { sender, units, .. } = *builder;
        match self {
            Self::Call { to, input, input_file, call } => {
                let input = match input_file {
                    Some(path) => read_hex(path, &[])?,
                    None => input.clone().unwrap_or_default().0,
                };
                Ok(Instruction::CallContract {
                    address: *to,
                    value: call.value()?,
                    gas: call.gas(),
                    input: Bytes::new(input).map_err(invalid_value("--input"))?,
                })
            }
            Self::Deploy { file, arguments, salt, call } => {
                let Hex(arguments) = arguments.clone().unwrap_or_default();
                let mut code = read_hex(file, &arguments)?;
                if code.is_empty() {
                    return Err(Error::in_file(
                        file,
                        "there is no code. An interface or abstract contract has none",
                    ));
                }
                code.extend(arguments);
                deployment(&code, *salt, call.value()?, call.gas())
                    .map_err(|error| Error::in_file(file, error))
            }
            Self::LinkAddress { asset: Some(asset), .. } => {
                let asset = asset.find_own(sender, units, "only an asset's issuer can link it")?;
                if let Some(label) = units.label(asset)?.filter(|label| label.issuer != sender) {
                    return reject(format!(
                        "only an asset's issuer can link it. The issuer is {}, but the sender is {}. Check --key",
                        name(label.issuer),
                        name(sender)
                    ));
                }
                Ok(Instruction::LinkAddress { kind: LinkKind::Asset, id: Digest(asset.0) })
            }
            Self::LinkAddress { address, .. } => link_account(address.unwrap_or(sender)),
        }
    }
}
