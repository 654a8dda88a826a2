//! `quorate tx cancel` and `skip-nonce`, which use up the nonce of a pending or stuck transaction.

use super::arguments::SendingArgs;
use super::file;
use super::report::print_outcome;
use super::sender::Sender;
use crate::error::{Error, reject};
use crate::options::keys::{UnlockArgs, open_keys, sender};
use crate::options::node::NodeAddress;
use crate::options::values::account_id;
use crate::terminal::Terminal;
use clap::Args;
use quorate_platform::clock::now;
use quorate_platform::files::check_output_path;
use quorate_platform::output::Output;
use quorate_rpc_client::types::idempotency::IdempotencyKey;
use quorate_rpc_client::types::status::PendingNonce;
use quorate_sdk::Sent;
use quorate_types::transaction::replacement_marker;
use quorate_types::{AccountId, Nonce};
use serde_json::json;
use std::path::PathBuf;

#[derive(Debug, Args)]
pub struct CancelArgs {
    /// The nonce of the pending transaction, which `quorate tx status` shows.
    #[arg(long, value_name = "N")]
    nonce: u64,
    /// The key file of the sending account. Repeat the option for further keys of a multisig account, or for the sponsor.
    /// With --account and --out, you can omit it.
    #[arg(long = "key", value_name = "FILE", required_unless_present_all = ["account", "out"])]
    keys: Vec<PathBuf>,
    /// The address of the sending account [default: the address of the first --key].
    #[arg(long, value_name = "ADDRESS", value_parser = account_id)]
    account: Option<AccountId>,
    /// The pending payment's idempotency key, which is then cancelled for good. No client can make the payment with another
    /// nonce afterwards. The cancellation fails if the key was already used or cancelled.
    #[arg(long, value_name = "TEXT")]
    idempotency_key: Option<IdempotencyKey>,
    /// An account whose quota pays for the cancellation instead of the sender's. The sponsor must sign too.
    #[arg(long, value_name = "ADDRESS", value_parser = account_id)]
    sponsor: Option<AccountId>,
    /// Write the cancellation to this file instead of submitting it, so that others can add signatures.
    #[arg(long, value_name = "FILE", conflicts_with_all = ["wait", "no_wait"])]
    out: Option<PathBuf>,
    #[command(flatten)]
    unlocking: UnlockArgs,
    #[command(flatten)]
    sending: SendingArgs,
}

/// Signs a transaction that only replaces the pending one with its nonce, then sends it or writes it to a file.
pub(super) fn cancel(args: &CancelArgs, output: Output) -> Result<(), Error> {
    let keys = open_keys(&args.keys, &args.unlocking)?;
    let account = sender(args.account, &keys)?;
    // The closure says that no existing content may be overwritten.
    args.out.as_deref().map_or(Ok(()), |path| check_output_path(path, |_| false))?;
    let session = args.sending.session(output)?;
    let sender = Sender::new(&session, account, &keys, None)?;
    // The first steps cancel the idempotency key, if one is given. The last one, `replacement_marker`, tells mempools that
    // this transaction replaces the pending one with its nonce.
    let key_cancellation = args.idempotency_key.iter().flat_map(|key| key.cancellation(account));
    let mut body = sender.body(key_cancellation.chain([replacement_marker(now())]).collect(), None)?;
    body.sponsor = args.sponsor;
    let nonce = Some(Nonce(args.nonce));
    if let Some(path) = &args.out {
        return file::create(path, sender.prepare(&body, nonce)?, &session, output);
    }
    let sent = sender.send(&body, nonce, !args.sending.no_wait);
    if let Ok(Sent::Accepted(id)) = &sent {
        output.progress(&format!(
            "nothing is cancelled until the cancellation is committed. To check that, run: quorate tx status {id}"
        ));
    }
    print_outcome(sent, &session, &body, None, output)
}

#[derive(Debug, Args)]
pub struct SkipArgs {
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
    unlocking: UnlockArgs,
    #[command(flatten)]
    node: NodeAddress,
}

pub(super) fn skip_nonces(args: &SkipArgs, output: Output) -> Result<(), Error> {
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
        return file::create(
            path,
            sender.prepare(&sender.empty_body()?, Some(Nonce(nonce)))?,
            &session,
            output,
        );
    }
    let view = session.node.ask(&PendingNonce { address })?;
    let nonces = args.nonce.map_or_else(|| view.stuck(), |nonce| vec![Nonce(nonce)]);
    let mut lines = Vec::new();
    let mut skipped = Vec::new();
    for nonce in nonces {
        let id = sender.commit(&sender.empty_body()?, Some(nonce))?.id;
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
