//! `quorate tx status`, which shows what became of a transaction or a payment.

use super::file;
use super::report::unless_verified;
use crate::error::{Error, reject};
use crate::options::node::NodeAddress;
use crate::references::used_spellings;
use crate::sdk::run;
use crate::terminal::Terminal;
use clap::{ArgGroup, Args};
use quorate_platform::output::{Output, table};
use quorate_rpc_client::types::address::visible;
use quorate_rpc_client::types::idempotency::IdempotencyKey;
use quorate_rpc_client::types::similar_payments::Spelling;
use quorate_rpc_client::types::status::{PaymentStatus, SignedTxStatus, StatusReason, TxState, TxStatus};
use quorate_types::{AccountId, TransactionId};
use serde_json::json;
use std::path::PathBuf;

#[derive(Debug, Args)]
#[command(group = ArgGroup::new("subject").required(true))]
pub struct StatusArgs {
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

pub(super) fn show(args: &StatusArgs, output: Output) -> Result<(), Error> {
    let session = args.node.checked_session()?.reporting(Terminal::new(output));
    let node = &session.node;
    let verifies = session.trust.is_some();
    let status = if let Some(id) = args.id {
        if verifies { run(session.sdk()?.status(id))? } else { node.ask(&TxStatus { id, prove: false })? }
    } else if let Some(path) = &args.file {
        let transaction = file::to_transaction(file::read(path)?, &session)?;
        if verifies {
            run(session.sdk()?.status_of(&transaction))?
        } else {
            node.ask(&SignedTxStatus { tx: hex::encode(transaction.bytes()), wait_ms: 0, prove: false })?
        }
    } else if let Some((address, idempotency_key)) = args.account.zip(args.idempotency_key.clone()) {
        // Warn if the account has used the same key (its reference) in another letter case or Unicode form.
        // This is only a hint, so a node that cannot tell does not stop the command.
        for Spelling { used, .. } in used_spellings(&session, address, [&idempotency_key]).unwrap_or_default()
        {
            session
                .user
                .warn(&format!("the account has used this reference as \"{used}\", so do not pay it again"));
        }
        if verifies {
            run(session.sdk()?.payment_status(address, &idempotency_key))?
        } else {
            node.ask(&PaymentStatus { address, idempotency_key, min_height: None, prove: false })?
        }
    } else {
        return reject("give a transaction id, --file or --idempotency-key");
    };
    let is_verified = verifies && matches!(status.status, TxState::Committed | TxState::Never);
    let mut json = json!(status);
    json["verified"] = is_verified.into();
    let word = |name: &str| json[name].as_str().unwrap_or_default().to_owned();
    let mut rows =
        vec![("status", word("status") + unless_verified(is_verified)), ("reason", word("reason"))];
    if let Some(transaction) = &status.transaction {
        rows.push(("id", transaction.id.to_string()));
        rows.extend([("account", visible(transaction.account)), ("nonce", transaction.nonce.to_string())]);
    }
    rows.push(("details", status.message));
    output.answer(&table(&rows), &json)?;
    if status.reason == StatusReason::Success {
        return Ok(());
    }
    reject(format!("the status is {}, with the reason {}", word("status"), word("reason")))
}
