//! `quorate tx status` and `quorate tx skip-nonce`, which show what became of a transaction and get past a stuck one.

use super::arguments::{open_keys, sender};
use crate::cli::account_keys::Unlocking;
use crate::cli::node_address::NodeAddress;
use crate::cli::terminal::Terminal;
use crate::error::{CliError, reject};
use clap::{ArgGroup, Args};
use quorate_platform::output::Output;
use quorate_procedures::tx::{Sender, Subject, file, status};
use quorate_rpc_client::types::idempotency::IdempotencyKey;
use quorate_rpc_client::types::status::PendingNonce;
use quorate_types::{AccountId, Nonce, TransactionId};
use serde_json::json;
use std::path::PathBuf;

#[derive(Debug, Args)]
#[command(group = ArgGroup::new("subject").required(true))]
pub(crate) struct StatusArgs {
    /// The transaction's id.
    #[arg(group = "subject")]
    id: Option<TransactionId>,
    /// A transaction file. The node can judge it even if it has never received it.
    #[arg(long, value_name = "FILE", group = "subject")]
    file: Option<PathBuf>,
    /// The idempotency key of a payment of --account.
    #[arg(long, value_name = "TEXT", group = "subject", requires = "account")]
    idempotency_key: Option<IdempotencyKey>,
    /// The address of the account that made the payment.
    #[arg(long, value_name = "ADDRESS", requires = "idempotency_key")]
    account: Option<AccountId>,
    #[command(flatten)]
    node: NodeAddress,
}

#[derive(Debug, Args)]
pub(crate) struct SkipArgs {
    /// The key file of the account. Repeat the option for each key that a multisig account needs.
    #[arg(long = "key", value_name = "FILE", required = true)]
    keys: Vec<PathBuf>,
    /// The address of the account [default: the address of the first --key].
    #[arg(long, value_name = "ADDRESS")]
    account: Option<AccountId>,
    /// Use up only this nonce. If a valid transaction with it is pending, use `quorate tx cancel` [default: all stuck nonces].
    #[arg(long, value_name = "N")]
    nonce: Option<u64>,
    /// Write the empty transaction to a file for the account's other signers. Nothing is cancelled until that file is
    /// submitted.
    #[arg(long, value_name = "FILE", requires = "nonce")]
    out: Option<PathBuf>,
    #[command(flatten)]
    unlocking: Unlocking,
    #[command(flatten)]
    node: NodeAddress,
}

pub(super) fn show(args: &StatusArgs, output: Output) -> Result<(), CliError> {
    let session = args.node.checked_session()?.reporting(Terminal::new(output));
    let subject = match (args.id, &args.file, args.account.zip(args.idempotency_key.clone())) {
        (Some(id), ..) => Subject::Id(id),
        (_, Some(path), _) => Subject::Signed(Box::new(file::to_transaction(file::read(path)?, &session)?)),
        (.., Some((payer, key))) => Subject::Payment(payer, key),
        _ => return reject("give a transaction id, --file or --idempotency-key"),
    };
    let (text, json, failure) = status(&session, subject)?;
    output.answer(&text, &json)?;
    failure.map_or(Ok(()), Err)
}

pub(super) fn skip_nonces(args: &SkipArgs, output: Output) -> Result<(), CliError> {
    let keys = open_keys(&args.keys, &args.unlocking)?;
    let address = sender(args.account, &keys)?;
    let session = args.node.checked_session()?.reporting(Terminal::new(output));
    let sender = Sender::new(&session, address, &keys, None)?;
    if let Some((path, nonce)) = args.out.as_deref().zip(args.nonce) {
        if Nonce(nonce) < session.node.account(address)?.nonce {
            return reject(format!(
                "the nonce {nonce} is used, so it is too late to cancel. Check the payment with `quorate tx status`"
            ));
        }
        let (text, json) = file::create(path, sender.prepare_skip(Nonce(nonce))?, &session)?;
        return Ok(output.answer(&text, &json)?);
    }
    let view = session.node.ask(&PendingNonce { address })?;
    let nonces = args.nonce.map_or_else(|| view.stuck(), |nonce| vec![Nonce(nonce)]);
    let mut lines = Vec::new();
    let mut skipped = Vec::new();
    for nonce in nonces {
        let id = sender.skip_nonce(nonce)?;
        lines.push(format!("used nonce {nonce} with the empty transaction {id}"));
        skipped.push(json!({ "nonce": nonce, "id": id }));
    }
    if lines.is_empty() {
        lines.push(format!(
            "no nonce is stuck on this node. The account's pending nonce is {}",
            view.pending_nonce
        ));
    }
    Ok(output.answer(&lines.join("\n"), &json!({ "skipped": skipped }))?)
}
