//! Sends the same transactions again and again, until a proof shows their outcome or another transaction takes their nonce.
//!
//! Every change has conditions, so none takes effect twice even if a node denies having committed it.

use super::Node;
use super::nodes::{Nodes, PAUSE};
use crate::error::{FileError, Result};
use crate::threads::apart;
use quorate_rpc_client::ClientError;
use quorate_rpc_types::block::{TransactionAnswer, Tx};
use quorate_types::Transaction;
use quorate_types::codec::encode;
use quorate_types::proof::ProofError;
use std::sync::mpsc;
use std::time::{Duration, Instant};

/// The time after which a write that is still uncommitted is logged as a warning.
const TELL_AFTER: Duration = Duration::from_secs(2);
/// The size of the transactions in one request, in bytes. It keeps the request below a node's default limit of 1 MiB.
const BATCH_BYTES: usize = 720 * 1024;

/// The outcome of a transaction.
pub(super) enum Fate {
    /// A proof shows that the transaction is in a block.
    Committed(Box<TransactionAnswer>),
    /// The transaction will never be committed, because another one has taken its nonce.
    Overtaken,
    /// No node has accepted the transaction.
    Refused(FileError),
}

/// Returns the final outcome of a transaction that a node's rejection implies, if any. Once another node may
/// have the transaction, only a used nonce is final.
fn verdict(error: &ClientError, may_be_out: bool) -> Option<Fate> {
    let ClientError::Rpc(said) = error else { return None };
    let is_passed =
        said.reason() == "wrong_nonce" && said.data["expected"].as_u64() > said.data["found"].as_u64();
    if is_passed || error.known() == Some("never") {
        return Some(Fate::Overtaken);
    }
    match said.reason() {
        _ if may_be_out => None,
        "nonce_taken" | "wrong_nonce" => Some(Fate::Overtaken),
        "unauthorised" | "no_role" | "unknown_account" => Some(Fate::Refused(FileError::NotWriter)),
        "account_frozen" => Some(Fate::Refused(FileError::Frozen)),
        _ => None,
    }
}

impl Nodes {
    /// Submits transactions with consecutive nonces, and waits for the outcome of the last one.
    ///
    /// `may_be_out` says whether a node may have any of them, and is kept up to date.
    pub(super) fn deliver(
        &self,
        transactions: &[Transaction],
        deadline: Instant,
        may_be_out: &mut bool,
    ) -> Result<Fate> {
        let Some((last, before)) = transactions.split_last() else { return Ok(Fate::Overtaken) };
        let _waiting = tell_later(last);
        loop {
            let mut may_pass = false;
            let round = self.round(|node| {
                let error = match self.hand_over(node, before, last, may_be_out) {
                    Ok(found) => return Ok(Fate::Committed(found)),
                    Err(error) => error,
                };
                *may_be_out |= error.may_be_done();
                may_pass |= error.reason() == Some("quota_spent");
                verdict(&error, *may_be_out).ok_or(error)
            });
            match round {
                Ok(fate) => return Ok(fate),
                Err(failures)
                    if Instant::now() < deadline && (*may_be_out || may_pass || failures.may_pass()) =>
                {
                    std::thread::sleep(PAUSE);
                }
                Err(_) if *may_be_out => return Err(FileError::Unknown(last.id())),
                Err(failures) => return Ok(Fate::Refused(failures.into())),
            }
        }
    }

    /// Returns the outcome of a transaction that was submitted before another whose outcome is already known.
    pub(super) fn find(&self, transaction: &Transaction, deadline: Instant) -> Result<Fate> {
        match self.round(|node| Ok(self.prove(node, transaction).ok())) {
            Ok(Some(found)) => Ok(Fate::Committed(found)),
            _ => self.deliver(std::slice::from_ref(transaction), deadline, &mut true),
        }
    }

    fn hand_over(
        &self,
        node: &Node,
        before: &[Transaction],
        last: &Transaction,
        may_be_out: &mut bool,
    ) -> Result<Box<TransactionAnswer>, ClientError> {
        let largest = before.iter().map(|one| one.bytes().len()).max().unwrap_or(1);
        for batch in before.chunks(BATCH_BYTES / largest) {
            let many = node.for_commits.broadcast_many(&encode(batch))?;
            let is_known = |reason: &str| ["duplicate", "already_committed"].contains(&reason);
            *may_be_out |= many.taken > 0 || many.refused.iter().any(|one| is_known(one.error.reason()));
            // The last transaction can follow whichever transactions have these nonces.
            let is_filled =
                |reason: &str| is_known(reason) || ["nonce_taken", "wrong_nonce"].contains(&reason);
            let refused = many.refused.into_iter().find(|one| !is_filled(one.error.reason()));
            refused.map_or(Ok(()), |one| Err(one.error))?;
        }
        node.for_commits.broadcast_tx_commit(last)?;
        *may_be_out = true;
        self.prove(node, last)
    }

    fn prove(&self, node: &Node, sent: &Transaction) -> Result<Box<TransactionAnswer>, ClientError> {
        let found = self.verifying(node, |client| client.block(Tx { id: sent.id(), prove: true }))?.value;
        let (theirs, own) = (&found.transaction, sent.body());
        if (theirs.account, theirs.nonce) != (own.account, own.nonce)
            || theirs.instructions != *own.instructions
        {
            return Err(ProofError::Other("a different transaction from the one submitted".to_owned()).into());
        }
        Ok(Box::new(found))
    }
}

/// Logs a warning about an uncommitted transaction after `TELL_AFTER`, unless the returned guard is dropped
/// first.
fn tell_later(transaction: &Transaction) -> mpsc::Sender<()> {
    let ((done, waits), id) = (mpsc::channel::<()>(), transaction.id());
    apart(move || {
        if waits.recv_timeout(TELL_AFTER) == Err(mpsc::RecvTimeoutError::Timeout) {
            tracing::warn!(
                transaction = %id,
                "a write is still waiting to be committed. Run `quorate why` to check that the chain is \
                 committing blocks"
            );
        }
    });
    done
}
