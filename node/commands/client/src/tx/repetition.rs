//! Refuses a payment that a person has probably made already, although the chain would make it again. A payment's *reference* is
//! its idempotency key.

use crate::error::{Error, reject};
use crate::reads::ask;
use crate::references::check_spellings;
use crate::session::Session;
use quorate_rpc_client::types::idempotency::keyed_payments;
use quorate_rpc_client::types::similar_payments::{SimilarPayments, payment_fingerprint};
use quorate_rpc_client::types::status::PendingNonce;
use quorate_types::TransactionBody;

/// Fails if a reference of the transaction was already used in another letter case or Unicode form.
pub(super) fn check_references(session: &Session, body: &TransactionBody) -> Result<(), Error> {
    keyed_payments(body).chunk_by(|one, next| one.payer == next.payer).try_for_each(|payments| {
        match check_spellings(session, payments[0].payer, payments.iter().map(|payment| &payment.key)) {
            // An API token that may only submit cannot run this check. It then sends a file, whose author's command has run it.
            Err(Error::Client(error)) if error.reason() == Some("forbidden") => Ok(()),
            checked => checked,
        }
    })
}

/// Fails if the transaction is a payment without a reference, and an equal one is pending.
pub(super) fn check_pending(session: &Session, body: &TransactionBody) -> Result<(), Error> {
    let fingerprint = payment_fingerprint(body).filter(|_| keyed_payments(body).is_empty());
    let is_idle =
        || session.node.ask(&PendingNonce { address: body.account }).is_ok_and(|view| view.pending == 0);
    if fingerprint.is_none() || is_idle() {
        return Ok(());
    }
    let call = SimilarPayments { address: body.account, references: Vec::new(), fingerprint };
    ask(&session.node, &call)?.pending.map_or(Ok(()), |id| {
        reject(format!(
            "nothing was sent, because an equal payment is pending and can still be committed. Check it with `quorate tx status \
             {id}`. Only if you want to pay twice, give this one an --idempotency-key"
        ))
    })
}
