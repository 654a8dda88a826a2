//! The options for signing and sending that all `quorate tx` commands share.

use crate::cli::node_address::NodeAddress;
use crate::cli::trust::Trust;
use crate::error::CliError;
use clap::Args;
use quorate_types::codec::DecodeError;
use quorate_types::{AccountId, ChainId};
use std::path::PathBuf;

/// How a transaction is sent.
#[derive(Debug, Args)]
pub(crate) struct SendingArgs {
    #[command(flatten)]
    pub(super) node: NodeAddress,
    /// Wait until it is committed, and print its place in the chain and its outcome.
    #[arg(long)]
    pub(super) wait: bool,
}

/// How a transaction is signed.
#[derive(Debug, Args)]
pub(crate) struct SigningArgs {
    /// The key file of the account that acts. Repeat it for every other key that must sign: of the same account, of
    /// other accounts that steps act for, of the sponsor.
    #[arg(long = "key", value_name = "FILE", required = true)]
    pub(super) keys: Vec<PathBuf>,
    /// The account that acts [default: the one named after the first key].
    #[arg(long, value_name = "ADDRESS")]
    pub(super) account: Option<AccountId>,
    /// The account whose quota pays instead.
    #[arg(long, value_name = "ADDRESS")]
    pub(super) sponsor: Option<AccountId>,
    /// The last height at which it may execute; 0 is no limit.
    #[arg(long, value_name = "H", default_value_t = 0)]
    pub(super) valid_until: u64,
    /// The account's nonce [default: asked of the node].
    #[arg(long, value_name = "N")]
    pub(super) nonce: Option<u64>,
    /// Sign for this chain only [default: the node's].
    #[arg(long, value_name = "ID")]
    pub(super) chain_id: Option<ChainId>,
    /// Write the transaction to this file instead of sending it, for others to sign.
    #[arg(long, value_name = "FILE", conflicts_with = "wait")]
    pub(super) out: Option<PathBuf>,
    #[command(flatten)]
    pub(super) trust: Trust,
    #[command(flatten)]
    pub(super) sending: SendingArgs,
}

/// For `map_err`: names what was too long or too many.
pub(crate) fn bad(what: &'static str) -> impl FnOnce(DecodeError) -> CliError {
    move |error| CliError::Usage(format!("{what}: {}", error.0))
}
