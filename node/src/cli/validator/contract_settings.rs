//! The options and checks for a chain's contract settings, shared by proposals, genesis documents and the devnet.

use crate::error::CliError;
use clap::builder::{PossibleValue, PossibleValuesParser, RangedU64ValueParser, TypedValueParser};
use quorate_types::contracts::{ContractMode, ContractSettings, EVM_CHAIN_ID_MAX};
use quorate_types::parameters::Parameters;
use std::hash::{BuildHasher, RandomState};

/// Chain ids of Ethereum's public networks and of development tools. Wallets already have them, and a transaction that is signed
/// for one chain with such an id is valid on the others.
const WELL_KNOWN_IDS: [u64; 12] =
    [1, 10, 56, 100, 137, 1_337, 8_453, 17_000, 31_337, 42_161, 560_048, 11_155_111];

/// Returns the parser of the option `--contracts`.
pub(crate) fn mode_parser() -> impl TypedValueParser<Value = ContractMode> {
    let modes = [
        PossibleValue::new("open").help("Every account can call and create contracts"),
        PossibleValue::new("deployers").help("Only accounts with the role deployer can create contracts"),
        PossibleValue::new("off").help("Contracts can be neither called nor created"),
    ];
    PossibleValuesParser::new(modes).map(|mode| match mode.as_str() {
        "open" => ContractMode::Open,
        "deployers" => ContractMode::Deployers,
        _ => ContractMode::Off,
    })
}

/// Returns the parser of the option `--evm-chain-id`.
pub(crate) fn chain_id_parser() -> RangedU64ValueParser {
    RangedU64ValueParser::new().range(1..=EVM_CHAIN_ID_MAX)
}

/// Returns the error for a missing EVM chain id, which suggests a random one.
///
/// The command does not choose the id itself, because all members must arrive at the same proposal or genesis document.
pub(crate) fn missing_chain_id() -> CliError {
    // Public networks mostly have small ids, and some tools store the id in a signed 32-bit integer.
    let suggestion = 1_000_000_000 + RandomState::new().hash_one(()) % 1_000_000_000;
    CliError::Usage(format!(
        "contracts need an EVM chain id that no other chain uses, and this chain has none yet. To use a random one, add \
         --evm-chain-id {suggestion}"
    ))
}

/// Returns the warnings about a change of the contract settings, on a chain with the given parameters.
pub(crate) fn warnings(old: ContractSettings, new: ContractSettings, parameters: &Parameters) -> Vec<String> {
    let (id, mut warnings) = (new.evm_chain_id, Vec::new());
    if id != old.evm_chain_id && WELL_KNOWN_IDS.contains(&id) {
        warnings.push(format!(
            "other chains use the EVM chain id {id} too, so their Ethereum transactions can be replayed here. Use this id only \
             for tests"
        ));
    }
    if id != old.evm_chain_id && old.evm_chain_id != 0 {
        warnings.push(
            "with a new EVM chain id, wallets must be reconfigured, and waiting Ethereum transactions and EIP-712 signatures \
             become invalid"
                .to_owned(),
        );
    }
    if old.is_enabled() && !new.is_enabled() {
        warnings.push("all contracts keep their state and balances, but nobody can call them until contracts are enabled again".to_owned());
    }
    if !old.is_enabled() && new.is_enabled() && parameters.max_idle_ms == 0 {
        warnings.push(
            "max_idle_ms is 0, so an idle chain produces no blocks, and Ethereum tools that wait for several confirmations will \
             hang. Set the parameter max_idle_ms to 1000"
                .to_owned(),
        );
    }
    warnings
}
