//! Value parsers and adjustments to the argument parser that several commands share.

use clap::builder::{RangedU64ValueParser, Resettable};
use quorate_types::contracts::EVM_CHAIN_ID_MAX;

/// Makes the parser treat an empty environment variable as unset, because shells and service files often use
/// an empty value for that.
pub fn without_empty(command: clap::Command) -> clap::Command {
    let command = command.mut_args(|arg| {
        let value = arg.get_env().and_then(std::env::var_os);
        if value.is_some_and(|value| value.is_empty()) { arg.env(Resettable::Reset) } else { arg }
    });
    command.mut_subcommands(without_empty)
}

/// Returns the message of an argument error without the usage text.
pub fn gist(error: &clap::Error) -> String {
    error
        .render()
        .to_string()
        .split("\n\n")
        .next()
        .unwrap_or_default()
        .trim_start_matches("error: ")
        .to_owned()
}

/// Returns the parser of the option `--evm-chain-id`.
pub(crate) fn chain_id_parser() -> RangedU64ValueParser {
    RangedU64ValueParser::new().range(1..=EVM_CHAIN_ID_MAX)
}
