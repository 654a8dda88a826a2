//! The subcommands of `quorate tx` that call and deploy contracts.

use super::arguments::{SigningArgs, account_id};
use crate::error::CliError;
use clap::{Args, Subcommand};
use quorate_platform::ErrorContext;
use quorate_procedures::amounts::{AssetArg, Unit, Units, WrittenAmount};
use quorate_procedures::bad;
use quorate_procedures::tx::bytecode::{Hex, read_hex};
use quorate_procedures::tx::steps::{link_account, link_asset};
use quorate_rpc_client::types::contract_calls::{ESTIMATED_GAS, deployment};
use quorate_types::codec::Bytes;
use quorate_types::contracts::{BASE_GAS, TRANSACTION_GAS_MAX};
use quorate_types::{AccountId, Address, Amount, Instruction, Word};
use std::path::PathBuf;

#[derive(Debug, Subcommand)]
pub(crate) enum ContractCommand {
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
    value: WrittenAmount,
    /// The gas limit [default: an estimate from simulating the transaction].
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(BASE_GAS..=TRANSACTION_GAS_MAX))]
    gas: Option<u64>,
}

impl CallArgs {
    pub(crate) fn value(&self) -> Result<Amount, CliError> {
        // The native asset has no decimals, so no amount that is accepted is ambiguous.
        self.value.read(Some(&Unit::native())).map_err(CliError::Usage)
    }

    pub(crate) fn gas(&self) -> u64 {
        self.gas.unwrap_or(ESTIMATED_GAS)
    }
}

pub(crate) fn salt(text: &str) -> Result<Word, String> {
    let word = text.parse::<u128>().map(Word::from).or_else(|_| text.parse());
    word.map_err(|_| "expected a number, or 0x and 64 hex digits".to_owned())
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
                link_asset(asset.of_issuer(sender, "link", units)?, sender, units)
            }
            Self::LinkAddress { address, .. } => link_account(address.unwrap_or(sender)),
        }
    }
}
