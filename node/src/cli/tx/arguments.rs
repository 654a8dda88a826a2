//! The options for signing and sending that all `quorate tx` commands share.

use crate::cli::account_keys::Unlocking;
use crate::cli::node_address::NodeAddress;
use crate::cli::trust::Trust;
use crate::error::CliError;
use clap::Args;
use quorate_rpc_client::types::idempotency::IdempotencyKey;
use quorate_types::codec::DecodeError;
use quorate_types::{AccountId, ChainId};
use std::path::PathBuf;

/// How a transaction is sent.
#[derive(Debug, Args)]
pub(crate) struct SendingArgs {
    #[command(flatten)]
    pub(super) node: NodeAddress,
    /// Wait until the transaction is committed, and print its height and receipt.
    #[arg(long)]
    pub(super) wait: bool,
}

/// How a transaction is signed.
#[derive(Debug, Args)]
pub(crate) struct SigningArgs {
    /// The key file of the sending account. Repeat the option for each other key that must sign: further keys
    /// of a multisig account, other parties, or the sponsor.
    #[arg(long = "key", value_name = "FILE", required = true)]
    pub(super) keys: Vec<PathBuf>,
    /// The address of the sending account [default: the address of the first --key].
    #[arg(long, value_name = "ADDRESS")]
    pub(super) account: Option<AccountId>,
    /// An account whose quota pays for the transaction instead of the sender's. The sponsor must sign too.
    #[arg(long, value_name = "ADDRESS")]
    pub(super) sponsor: Option<AccountId>,
    /// The last block height at which the transaction can be included. 0 means no limit.
    #[arg(long, value_name = "H", default_value_t = 0)]
    pub(super) valid_until: u64,
    /// The transaction's nonce (the account's sequence number) [default: the next nonce, from the node].
    #[arg(long, value_name = "N")]
    pub(super) nonce: Option<u64>,
    /// A name for this payment, such as an invoice number, that makes it safe to repeat the command. Of all
    /// transactions of the account with this key, at most one succeeds. The key is public. It implies --wait.
    #[arg(long, value_name = "TEXT")]
    pub(super) idempotency_key: Option<IdempotencyKey>,
    /// The expected chain id. The command fails if the node runs another chain [default: the node's chain].
    #[arg(long, value_name = "ID")]
    pub(super) chain_id: Option<ChainId>,
    /// Write the signed transaction to this file instead of submitting it, so that others can add signatures.
    /// The command still needs a node, for the chain id, the nonce and asset symbols. To sign offline, use
    /// `quorate tx sign`.
    #[arg(long, value_name = "FILE", conflicts_with = "wait")]
    pub(super) out: Option<PathBuf>,
    #[command(flatten)]
    pub(super) unlocking: Unlocking,
    #[command(flatten)]
    pub(super) trust: Trust,
    #[command(flatten)]
    pub(super) sending: SendingArgs,
}

/// For `map_err`: names what was too long or too many.
pub(crate) fn bad(what: &'static str) -> impl FnOnce(DecodeError) -> CliError {
    move |error| CliError::Usage(format!("invalid value for {what}: {}", error.0))
}
