//! Submits a transaction to a node and retries until its outcome is known.
//!
//! Sending the same bytes again is safe, because a transaction is committed at most once. A new transaction
//! is built only after a nonce conflict, and only if the node has rejected the previous one outright or has
//! reported that no block can ever include it.

use crate::error::Error;
use crate::session::Session;
use quorate_platform::ErrorContext;
use quorate_rpc_client::types::block::CommittedView;
use quorate_rpc_client::{Client, ClientError};
use quorate_types::{Nonce, Transaction, TransactionId};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread::sleep;
use std::time::{Duration, Instant};

/// How long a command keeps trying to get a free nonce, or to learn the outcome of a transaction.
pub(super) const TRY_FOR: Duration = Duration::from_secs(30);
/// The pause between two attempts.
const PAUSE: Duration = Duration::from_millis(20);

pub(super) fn with_next_nonce<T>(send: impl Fn() -> Result<T, Error>) -> Result<T, Error> {
    let deadline = Instant::now() + TRY_FOR;
    loop {
        match send() {
            Err(Error::Client(error)) if is_of_nonce(&error) && Instant::now() < deadline => sleep(PAUSE),
            done => return done,
        }
    }
}

/// When a transaction was signed, which decides whether it may have been sent before.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Signed {
    /// This command has just signed the transaction, so it cannot have been sent before.
    Now,
    /// The transaction was read from a file, so it may have been sent before.
    Before,
}

/// Submits a transaction. If waiting is requested, returns its position in the chain once it is committed. It
/// can still return `None` if a retry is rejected because the node already has the transaction.
pub(super) fn deliver(
    session: &Session,
    transaction: &Transaction,
    signed: Signed,
    wait: bool,
) -> Result<Option<CommittedView>, Error> {
    let (id, node) = (transaction.id(), &session.node);
    let nowhere = || is_nowhere(node, id);
    if wait {
        let _told = tell_later(
            format!(
                "waiting for the commit of {id}. Ctrl-C stops waiting, but does not cancel the transaction"
            ),
            session,
        )?;
        until_known((id, transaction.body().nonce), nowhere, || {
            node.broadcast_tx_commit(transaction).map(Some)
        })
    } else {
        until_known((id, transaction.body().nonce), nowhere, || match node.broadcast_tx_sync(transaction) {
            Err(error) if signed == Signed::Now && is_there(&error) => Ok(None),
            sent => sent.map(|_| None),
        })
    }
}

/// Prints a progress message after one second, unless the returned sender is dropped first.
fn tell_later(text: String, session: &Session) -> Result<mpsc::Sender<()>, Error> {
    let user = session.user.clone();
    let (done, waits) = mpsc::channel::<()>();
    let tell = move || {
        if waits.recv_timeout(Duration::from_secs(1)) == Err(RecvTimeoutError::Timeout) {
            user.progress(&text);
        }
    };
    let spawned = std::thread::Builder::new().name("progress".into()).spawn(tell);
    spawned.map(|_| done).map_err(Error::system("cannot start a thread"))
}

/// Repeats a call while the outcome of the previous attempt is unknown. After such an attempt, other nodes
/// may have the transaction, so a rejection counts only if it shows that no block can ever include it.
fn until_known(
    (id, nonce): (TransactionId, Nonce),
    is_nowhere: impl Fn() -> bool,
    call: impl Fn() -> Result<Option<CommittedView>, ClientError>,
) -> Result<Option<CommittedView>, Error> {
    let deadline = Instant::now() + TRY_FOR;
    let mut again = false;
    loop {
        let error = match call() {
            Ok(done) => return Ok(done),
            // The previous attempt has succeeded.
            Err(error) if again && is_there(&error) => return Ok(None),
            Err(error) => error,
        };
        // The first attempt finds the transaction at the node only if an earlier command has submitted it.
        again |= error.may_be_done() && !is_there(&error);
        if !again || error.known() == Some("never") || (is_over(&error) && is_nowhere()) {
            return Err(error.into());
        }
        if error.known() == Some("pending") || Instant::now() >= deadline {
            return Err(Error::Unknown { id, nonce, source: Box::new(error) });
        }
        sleep(PAUSE);
    }
}

/// Checks whether an error means that the node already has this exact transaction.
fn is_there(error: &ClientError) -> bool {
    matches!(error.reason(), Some("duplicate" | "already_committed"))
}

/// Checks whether an error means that the transaction has expired, or that the account's nonce has passed it.
fn is_over(error: &ClientError) -> bool {
    let ClientError::Rpc(rpc) = error else { return false };
    match rpc.reason() {
        "expired" => true,
        "wrong_nonce" => rpc.data["expected"].as_u64() > rpc.data["found"].as_u64(),
        _ => false,
    }
}

/// Checks whether the node can confirm that no block contains the transaction. A node without a transaction
/// index cannot.
fn is_nowhere(node: &Client, id: TransactionId) -> bool {
    node.tx(id).is_err_and(|error| error.reason() == Some("not_found"))
}

/// Checks whether an error is a nonce conflict: a committed or pending transaction has the nonce, or the
/// nonce is too far ahead. This alone does not show that a transaction which was sent before can never be
/// committed.
pub(super) fn is_of_nonce(error: &ClientError) -> bool {
    matches!(error.reason(), Some("nonce_taken" | "wrong_nonce")) || error.known() == Some("never")
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_rpc_client::RpcError;
    use serde_json::json;
    use std::cell::RefCell;

    /// Each case lists the responses to a command's calls, and whether the command then treats the
    /// transaction as sent or may build another.
    #[test]
    fn after_a_call_without_an_answer_only_certainty_makes_another_payment() {
        for (told, expected) in [
            (&["done"][..], Ok(())),
            (&["nonce_taken"], Err("nonce_taken")),
            (&["wrong_nonce"], Err("wrong_nonce")),
            (&["busy", "duplicate"], Ok(())),
            (&["busy", "nonce_taken", "done"], Ok(())),
            (&["busy", "quota_spent", "refused", "rate_limited", "done"], Ok(())),
            (&["busy", "ahead", "busy", "done"], Ok(())),
            (&["busy", "wrong_nonce"], Err("wrong_nonce")),
            (&["busy", "expired"], Err("expired")),
        ] {
            let answers = RefCell::new(told.iter());
            let call = || match answers.borrow_mut().next().copied() {
                Some("done") | None => Ok(None),
                Some("refused") => Err(ClientError::Url("nobody listens".into())),
                Some("ahead") => Err(said("wrong_nonce", 3)),
                Some(reason) => Err(said(reason, 9)),
            };
            let known = until_known((TransactionId([0; 32]), Nonce(5)), || true, call);
            let known = known.map(drop).map_err(|error| match error {
                Error::Client(error) => error.reason().unwrap_or_default().to_owned(),
                error => error.to_string(),
            });
            assert_eq!(known, expected.map_err(str::to_owned), "{told:?}");
            assert_eq!(answers.borrow().len(), 0, "{told:?}: all are heard");
        }
    }

    fn said(reason: &str, expected: u64) -> ClientError {
        let data = json!({ "reason": reason, "expected": expected, "found": 5 });
        RpcError { code: 0, message: String::new(), data }.into()
    }
}
