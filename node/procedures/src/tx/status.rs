//! Reports what became of a transaction or a payment.

use super::report::unless_verified;
use crate::error::Error;
use crate::references::used_spellings;
use crate::sdk::run;
use crate::session::Session;
use quorate_platform::output::table;
use quorate_rpc_client::types::address::visible;
use quorate_rpc_client::types::idempotency::IdempotencyKey;
use quorate_rpc_client::types::similar_payments::Spelling;
use quorate_rpc_client::types::status::{PaymentStatus, SignedTxStatus, StatusReason, TxState, TxStatus};
use quorate_types::{AccountId, Transaction, TransactionId};
use serde_json::{Value, json};

/// The transaction or payment whose status is wanted.
pub enum Subject {
    /// A transaction's id.
    Id(TransactionId),
    /// A signed transaction, which the node need not have received.
    Signed(Box<Transaction>),
    /// The payment of an account with an idempotency key.
    Payment(AccountId, IdempotencyKey),
}

/// Returns a status as text and as JSON, and an error unless the transaction has succeeded. A final status is verified if the
/// session has a genesis document.
pub fn status(session: &Session, subject: Subject) -> Result<(String, Value, Option<Error>), Error> {
    let node = &session.node;
    if let Subject::Payment(payer, key) = &subject {
        // This is only a hint, so a node that cannot tell does not stop the command.
        for Spelling { used, .. } in used_spellings(session, *payer, [key]).unwrap_or_default() {
            session
                .user
                .warn(&format!("the account has used this reference as \"{used}\", so do not pay it again"));
        }
    }
    let status = match (subject, session.trust.is_some()) {
        (Subject::Id(id), true) => run(session.sdk()?.status(id))?,
        (Subject::Signed(transaction), true) => run(session.sdk()?.status_of(&transaction))?,
        (Subject::Payment(payer, key), true) => run(session.sdk()?.payment_status(payer, &key))?,
        (Subject::Id(id), false) => node.ask(&TxStatus { id, prove: false })?,
        (Subject::Signed(transaction), false) => {
            node.ask(&SignedTxStatus { tx: hex::encode(transaction.bytes()), wait_ms: 0, prove: false })?
        }
        (Subject::Payment(address, idempotency_key), false) => {
            node.ask(&PaymentStatus { address, idempotency_key, min_height: None, prove: false })?
        }
    };
    let is_verified = session.trust.is_some() && matches!(status.status, TxState::Committed | TxState::Never);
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
    let unsuccessful = format!("the status is {}, with the reason {}", word("status"), word("reason"));
    let failure = (status.reason != StatusReason::Success).then_some(Error::Usage(unsuccessful));
    Ok((table(&rows), json, failure))
}
