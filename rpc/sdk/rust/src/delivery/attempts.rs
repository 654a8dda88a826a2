//! Submits one signed transaction until its outcome is known.
//!
//! Repeating the same bytes is always safe. A caller may sign a payment again only after [`UndeliveredReason::Overtaken`], which rests
//! on a proof. A lost response therefore cannot make it pay twice. Nor can a dishonest node, if the client verifies proofs.

use super::failure::{Failure, has_reason, is_node_specific, is_nonce_conflict};
use super::status::{Status, status};
use super::transport::Transport;
use quorate_rpc_types::RpcError;
use quorate_rpc_types::block::{CommittedView, TransactionAnswer};
use quorate_rpc_types::status::{StatusReason, TxState, TxStatusView};
use quorate_rpc_types::submit::{BroadcastTxCommit, BroadcastTxSync};
use quorate_types::{TimestampMs, Transaction};
use std::time::Duration;

/// The pause after all nodes have failed, unless a node's error specifies another delay.
pub(crate) const PAUSE: Duration = Duration::from_millis(250);
/// The time for which one node waits for a final status, before the transaction is sent to the next one.
const PATIENCE: Duration = Duration::from_secs(1);

/// How a transaction was made, which decides when it may be signed again with another nonce.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Origin {
    /// The nonce is fixed, for example by a file. Others may have signed the same body.
    Fixed,
    /// The caller has just made all signatures of this body.
    Fresh,
    /// The transaction is fresh, and executing it twice does no harm, for example because it has an idempotency key.
    Guarded,
}

/// The way in which a delivery waits for the commit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Wait {
    /// The delivery ends once a node has accepted the transaction.
    No,
    /// The nodes are asked for the status in turn, for a second each.
    InTurn,
    /// A node waits for the commit for as long as its own time limit allows.
    AtNode,
}

/// The reason why a delivery ended without a commit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UndeliveredReason {
    /// No node claims to have accepted the transaction.
    Rejected,
    /// The nonce is used, and it is safe to sign the transaction again with another.
    Overtaken,
    /// The sender has replaced or cancelled the transaction, so it must not be signed again.
    Replaced,
    /// The transaction can never be committed, because it has expired.
    Expired,
    /// The transaction may have been committed, or may still be.
    Unknown,
}

/// A delivery that ended without a commit.
#[derive(Debug)]
pub struct Undelivered<E> {
    /// The reason why the delivery ended, which determines whether the transaction may be signed again.
    pub reason: UndeliveredReason,
    /// The result of the last attempt.
    pub cause: E,
    /// The last nonce conflict that a node has reported.
    pub conflict: Option<RpcError>,
}

/// The result of a delivery. It is `Ok(None)` if a node has accepted the transaction and no commit was awaited.
pub type Delivered<E> = Result<Option<Box<TransactionAnswer>>, Undelivered<E>>;

/// The delivery of one transaction.
#[derive(Debug)]
pub struct Delivery {
    origin: Origin,
    wait: Wait,
    timeout: Duration,
    fail_fast: bool,
    /// Whether a node may have the transaction. A dishonest node may have kept it although it reported a nonce conflict.
    may_exist: bool,
    /// Whether a node may have the transaction even if all nodes are honest.
    may_be_accepted: bool,
    /// The wall clock's time before the transaction was signed, or 0 if that is unknown.
    signed_at: TimestampMs,
    conflict: Option<RpcError>,
}

impl Delivery {
    /// Creates a delivery that starts no further attempt after `timeout`.
    #[must_use]
    pub const fn new(origin: Origin, wait: Wait, timeout: Duration) -> Self {
        Self {
            origin,
            wait,
            timeout,
            fail_fast: false,
            may_exist: false,
            may_be_accepted: false,
            signed_at: TimestampMs(0),
            conflict: None,
        }
    }

    /// Sets whether the delivery ends at the first rejection, even a temporary one, and when a node's wait for the commit
    /// times out. `pool_full` is still retried, because it is the ordinary response of a network under load.
    #[must_use]
    pub fn fail_fast(self, fail_fast: bool) -> Self {
        Self { fail_fast, ..self }
    }

    /// Sets whether a node may already have the transaction, in which case no rejection is final.
    #[must_use]
    pub fn may_exist(self, may_exist: bool) -> Self {
        Self { may_exist, may_be_accepted: may_exist, ..self }
    }

    /// Sets whether an honest node may have the transaction. Call it after [`Self::may_exist`] with `false` if the
    /// transaction was refused for its nonce, so that only a dishonest node can have it.
    #[must_use]
    pub fn may_be_accepted(self, may_be_accepted: bool) -> Self {
        Self { may_be_accepted, ..self }
    }

    /// Sets the wall clock's time before the transaction was signed. Without it, every replacement that takes the
    /// transaction's nonce ends the delivery with [`UndeliveredReason::Replaced`].
    #[must_use]
    pub fn signed_at(self, signed_at: TimestampMs) -> Self {
        Self { signed_at, ..self }
    }

    /// Submits the transaction to the nodes in turn, until its outcome is known or the time is over.
    pub async fn run<T: Transport>(
        mut self,
        transport: &mut T,
        transaction: &Transaction,
    ) -> Delivered<T::Error> {
        let deadline = transport.elapsed().saturating_add(self.timeout);
        let (mut node, nodes) = transport.nodes();
        let mut attempts = 0_usize;
        let mut refusals = 0;
        let mut without_history = 0;
        let (reason, cause) = loop {
            attempts += 1;
            let began = transport.elapsed();
            let result = self.attempt(transport, node, transaction, deadline.saturating_sub(began)).await;
            let now = transport.elapsed();
            let (last, pause) = match result {
                Ok(None) => return Ok(None),
                Ok(Some(Status::Committed(answer))) => return Ok(Some(answer)),
                Ok(Some(Status::Open(view))) if self.wait == Wait::No && view.status == TxState::Pending => {
                    return Ok(None);
                }
                Ok(Some(Status::Never(view) | Status::Open(view))) => {
                    without_history += usize::from(view.reason == StatusReason::NoHistory);
                    if let Some(reason) = self.final_reason(&view, without_history > nodes) {
                        break (reason, T::Error::not_committed(view.message));
                    }
                    if view.stuck_nonce.is_some() {
                        transport.fill_gaps(node, transaction.body().nonce).await;
                    }
                    node = (node + 1) % nodes;
                    (T::Error::not_committed(view.message), PAUSE)
                }
                Err(error) => {
                    refusals = if error.is_temporary() { 0 } else { refusals + 1 };
                    let is_node_specific = error.rpc().is_none_or(is_node_specific);
                    let is_hopeless =
                        if is_node_specific { refusals >= nodes } else { !error.is_temporary() };
                    let wait = error.rpc().and_then(RpcError::retry_after).unwrap_or(PAUSE);
                    if is_node_specific {
                        transport.leave(node, &error);
                        node = (node + 1) % nodes;
                    }
                    let is_reported = self.fail_fast && !has_reason(&error, "pool_full");
                    if !self.may_exist && (is_reported || is_hopeless || wait >= deadline.saturating_sub(now))
                    {
                        break (UndeliveredReason::Rejected, error);
                    }
                    if self.fail_fast && has_reason(&error, "commit_timeout") {
                        break (UndeliveredReason::Unknown, error);
                    }
                    let is_round_over = !is_node_specific || attempts.is_multiple_of(nodes);
                    (error, if is_round_over { wait } else { Duration::ZERO })
                }
            };
            let pause = pause.saturating_sub(now.saturating_sub(began));
            if self.may_exist && pause >= deadline.saturating_sub(now) {
                break (UndeliveredReason::Unknown, last);
            }
            if !pause.is_zero() {
                transport.sleep(pause).await;
            }
        };
        Err(Undelivered { reason, cause, conflict: self.conflict })
    }

    /// Returns the reason to end the delivery, if the status gives one. `is_untraceable` says that no node can tell who has used the nonce.
    fn final_reason(&self, view: &TxStatusView, is_untraceable: bool) -> Option<UndeliveredReason> {
        let overtaken_if =
            |is_safe| Some(if is_safe { UndeliveredReason::Overtaken } else { UndeliveredReason::Unknown });
        match (view.status, view.reason) {
            (TxState::Never, StatusReason::Expired) => Some(UndeliveredReason::Expired),
            (TxState::Never, StatusReason::Replaced) => {
                // The replacement may be older than this transaction, which then merely got a used nonce and can be signed
                // again. A node can lie and a clock can be wrong, so that needs both an earlier time and a rejection by
                // every node asked.
                let is_earlier = view.replaced_at_ms.is_some_and(|time| time < self.signed_at);
                Some(if is_earlier && !self.may_be_accepted {
                    UndeliveredReason::Overtaken
                } else {
                    UndeliveredReason::Replaced
                })
            }
            (TxState::Never, _) => Some(UndeliveredReason::Overtaken),
            // The committed transaction has the same body but none of the caller's signatures. Unless others could sign
            // this body, it is an equal but separate payment by another process.
            (_, StatusReason::SameContent) => overtaken_if(self.origin != Origin::Fixed),
            _ if is_untraceable => overtaken_if(self.origin == Origin::Guarded),
            _ => None,
        }
    }

    /// Submits the transaction to one node, and returns its status there, or `None` if that is not awaited.
    async fn attempt<T: Transport>(
        &mut self,
        transport: &mut T,
        node: usize,
        transaction: &Transaction,
        time_left: Duration,
    ) -> Result<Option<Status>, T::Error> {
        let is_awaited = self.wait != Wait::No;
        let submitted = self.submit(transport, node, transaction).await;
        let failure = submitted.as_ref().err();
        self.may_be_accepted |=
            failure.is_none_or(|error| error.may_have_arrived() || has_reason(error, "commit_timeout"));
        match submitted {
            Ok(_) if !is_awaited => return Ok(None),
            Ok(Some(committed)) if !transport.is_verifying() => {
                return Ok(Some(trust_commit(transport, node, transaction, committed).await));
            }
            Ok(_) => {}
            // A node that reports a nonce conflict could still keep the bytes, so only the status decides.
            Err(error) if error.rpc().is_some_and(is_nonce_conflict) => {
                let is_own_copy = error.may_have_arrived();
                let is_reported = self.fail_fast && self.origin == Origin::Fixed && !self.may_exist;
                if is_reported && !(is_own_copy && is_awaited) {
                    return Err(error);
                }
                if is_own_copy && !is_awaited {
                    return Ok(None);
                }
                self.conflict = error.rpc().cloned();
            }
            Err(error) => {
                self.may_exist |= error.may_have_arrived();
                if error.rpc().is_none_or(is_node_specific) {
                    return Err(error);
                }
                // An earlier copy may be committed, for example one that replaced the keys and that a proxy has resent.
                return match status(transport, node, transaction, Duration::ZERO).await {
                    Ok(Status::Open(view)) if view.reason != StatusReason::SameContent => {
                        self.may_exist |= view.reason == StatusReason::Queued;
                        self.may_be_accepted |= view.reason == StatusReason::Queued;
                        Err(error)
                    }
                    Ok(status) if self.may_exist || matches!(status, Status::Committed(_)) => {
                        Ok(Some(status))
                    }
                    _ => Err(error),
                };
            }
        }
        self.may_exist = true;
        status(transport, node, transaction, PATIENCE.min(time_left)).await.map(Some)
    }

    /// Submits the transaction, and returns the node's unverified receipt if it has waited for the commit.
    async fn submit<T: Transport>(
        &mut self,
        transport: &mut T,
        node: usize,
        transaction: &Transaction,
    ) -> Result<Option<CommittedView>, T::Error> {
        transport.submit_earlier(node, &mut self.may_exist)?;
        let tx = hex::encode(transaction.bytes());
        match self.wait {
            Wait::AtNode => transport.call(node, BroadcastTxCommit { tx }).await.map(Some),
            Wait::No | Wait::InTurn => transport.call(node, BroadcastTxSync { tx }).await.map(|_| None),
        }
    }
}

/// Accepts a trusted node's receipt. The status only adds the block's time, which stays 0 if the node reports no
/// status, for example to a token that may only submit.
async fn trust_commit<T: Transport>(
    transport: &mut T,
    node: usize,
    transaction: &Transaction,
    committed: CommittedView,
) -> Status {
    if let Ok(status @ Status::Committed(_)) = status(transport, node, transaction, Duration::ZERO).await {
        return status;
    }
    let answer =
        TransactionAnswer { committed, timestamp_ms: TimestampMs(0), transaction: transaction.into() };
    Status::Committed(Box::new(answer))
}
