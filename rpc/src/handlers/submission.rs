//! Submits transactions. This module decodes them, passes them to the node for the admission check, and waits
//! for their commit if the call requires it.

use super::Api;
use super::recent_submissions::find_form;
use super::state::answer;
use super::transactions::{user_of_nonce, user_of_nonce_in};
use crate::errors::{ApiError, UncommittedStatus};
use crate::narrow::steps::check_submission;
use crate::view::Submission;
use quorate_ledger::{LedgerError, Reader, TransactionRecord};
use quorate_rpc_types::block::CommittedView;
use quorate_rpc_types::idempotency::is_same_payment;
use quorate_rpc_types::state::{Account, StateCall};
use quorate_rpc_types::submit::{BroadcastTxAsync, BroadcastTxCommit, BroadcastTxSync, SubmittedView};
use quorate_types::rejection::Rejection;
use quorate_types::rules::ProtocolVersion;
use quorate_types::transaction::{TRANSACTION_BYTES_BEFORE_V3, TRANSACTION_BYTES_MAX};
use quorate_types::{AccountId, Height, Transaction};
use std::ops::RangeInclusive;
use tokio::sync::mpsc::error::TrySendError;
use tokio::sync::oneshot;
use tokio::time::{Instant, timeout_at};

pub(crate) type AdmissionReceiver = oneshot::Receiver<Result<(), Rejection>>;

/// Decodes a transaction from its bytes.
pub(crate) fn from_bytes(bytes: &[u8]) -> Result<Transaction, Rejection> {
    check_size(bytes.len())?;
    Ok(Transaction::from_bytes(bytes)?)
}

/// Decodes a transaction from hex digits of either case.
pub(crate) fn from_hex(digits: &str) -> Result<Transaction, Rejection> {
    from_bytes(&hex_bytes("tx", digits)?)
}

/// Decodes a hexadecimal parameter that is no longer than a transaction.
pub(super) fn hex_bytes(parameter: &str, digits: &str) -> Result<Vec<u8>, Rejection> {
    check_size(digits.len() / 2)?;
    hex::decode(digits).map_err(|error| {
        Rejection::Undecodable(format!("the parameter {parameter} is not hexadecimal: {error}"))
    })
}

const fn check_size(bytes: usize) -> Result<(), Rejection> {
    let max = TRANSACTION_BYTES_MAX;
    if bytes > max { Err(Rejection::TooLarge { bytes, max }) } else { Ok(()) }
}

impl Api {
    /// Rejects a transaction size that the chain's protocol version does not allow, and names that version's limit.
    pub(crate) fn check_size_for_chain(&self, bytes: usize) -> Result<(), ApiError> {
        if bytes <= TRANSACTION_BYTES_BEFORE_V3 {
            return Ok(());
        }
        let max = ProtocolVersion::after(&self.view.reader.latest()?)?.transaction_bytes_max();
        if bytes > max { Err(Rejection::TooLarge { bytes, max }.into()) } else { Ok(()) }
    }

    /// Decodes a transaction from hex digits, within the size limit of the chain's protocol version.
    pub(super) fn decode_hex(&self, digits: &str) -> Result<Transaction, ApiError> {
        self.check_size_for_chain(digits.len() / 2)?;
        Ok(from_hex(digits)?)
    }

    pub(crate) async fn submit_sync(self, call: BroadcastTxSync) -> Result<SubmittedView, ApiError> {
        self.broadcast_sync(self.decode_hex(&call.tx)?).await
    }

    /// Submits a transaction without waiting for its admission check.
    pub(crate) async fn submit_async(self, call: BroadcastTxAsync) -> Result<SubmittedView, ApiError> {
        let transaction = self.decode_hex(&call.tx)?;
        let id = transaction.id();
        self.enqueue(transaction)?;
        Ok(SubmittedView { id })
    }

    /// Submits a transaction and waits for its admission check.
    ///
    /// # Errors
    /// Fails if the transaction is rejected, or if the check takes too long.
    pub async fn broadcast_sync(&self, transaction: Transaction) -> Result<SubmittedView, ApiError> {
        let checked = self.enqueue(transaction.clone())?;
        self.await_admission(&transaction, checked, Instant::now() + self.check_timeout).await?;
        Ok(SubmittedView { id: transaction.id() })
    }

    /// Waits until `deadline` for the result of an admission check. A transaction that is already in the
    /// chain fails with `already_committed`.
    pub(crate) async fn await_admission(
        &self,
        transaction: &Transaction,
        checked: AdmissionReceiver,
        deadline: Instant,
    ) -> Result<(), ApiError> {
        let Err(error) = self.checked(checked, deadline).await else { return Ok(()) };
        Err(self.explain(transaction, error).await)
    }

    /// Replaces a rejection with `already_committed` if the transaction itself has used its nonce.
    pub(super) async fn explain(&self, transaction: &Transaction, error: ApiError) -> ApiError {
        match self.committed_before(transaction, &error).await {
            // Report the committed id, which differs if a signature was removed.
            Ok(Some(CommittedView { id, height, index, .. })) => {
                ApiError::AlreadyCommitted { id, height, index }
            }
            Ok(None) => error,
            Err(error) => error,
        }
    }

    /// Submits a transaction and waits for its commit. Submitting a pending or committed transaction again is
    /// no error, so a client that lost the response can retry. A committed one is rejected for its nonce if
    /// the node lacks its block or the transaction index.
    pub(crate) async fn submit_commit(self, call: BroadcastTxCommit) -> Result<CommittedView, ApiError> {
        let transaction = self.decode_hex(&call.tx)?;
        let _waiting = self.waiting.try_acquire().map_err(|_| Rejection::Busy)?;
        let before = *self.view.committed.borrow();
        let checked = self.enqueue(transaction.clone())?;
        match self.checked(checked, Instant::now() + self.check_timeout).await {
            Ok(()) | Err(ApiError::Rejected(Rejection::Duplicate)) => {
                self.wait_for_commit(transaction, before).await
            }
            Err(error) => self.committed_before(&transaction, &error).await?.ok_or(error),
        }
    }

    /// Checks a transaction's size, and that the request's credential may submit it. Then builds the submission for the node,
    /// and the channel on which its admission result arrives.
    fn submission(&self, transaction: Transaction) -> Result<(Submission, AdmissionReceiver), ApiError> {
        self.check_size_for_chain(transaction.bytes().len())?;
        self.check_limit(|viewer| check_submission(viewer, transaction.body()))?;
        self.recent_submissions.remember(&transaction);
        let (answer, checked) = oneshot::channel();
        Ok((Submission { transaction, answer }, checked))
    }

    fn enqueue(&self, transaction: Transaction) -> Result<AdmissionReceiver, ApiError> {
        let (submission, checked) = self.submission(transaction)?;
        match self.view.submit.try_send(submission) {
            Ok(()) => Ok(checked),
            Err(TrySendError::Full(_)) => Err(Rejection::Busy.into()),
            Err(TrySendError::Closed(_)) => Err(ApiError::Stopping),
        }
    }

    /// Submits one transaction of a batch. If the node's queue is full, it waits until `deadline`.
    pub(crate) async fn enqueue_by(
        &self,
        transaction: Transaction,
        deadline: Instant,
    ) -> Result<AdmissionReceiver, ApiError> {
        let (submission, checked) = self.submission(transaction)?;
        match timeout_at(deadline, self.view.submit.send(submission)).await {
            Ok(Ok(())) => Ok(checked),
            Ok(Err(_)) => Err(ApiError::Stopping),
            Err(_) => Err(Rejection::Busy.into()),
        }
    }

    async fn checked(&self, checked: AdmissionReceiver, deadline: Instant) -> Result<(), ApiError> {
        match timeout_at(deadline, checked).await {
            Ok(Ok(verdict)) => {
                if let Err(Rejection::Internal(what)) = &verdict {
                    tracing::error!(
                        what,
                        "cannot check a submitted transaction because of an internal error"
                    );
                }
                Ok(verdict?)
            }
            Ok(Err(_)) => Err(ApiError::Stopping),
            Err(_) => Err(Rejection::Busy.into()),
        }
    }

    /// Looks for the transaction in the chain if it was rejected for its nonce or expiry, because it may
    /// already have been committed.
    async fn committed_before(
        &self,
        transaction: &Transaction,
        error: &ApiError,
    ) -> Result<Option<CommittedView>, ApiError> {
        match error {
            ApiError::Rejected(Rejection::WrongNonce { .. } | Rejection::Expired { .. }) => {
                match self.find(transaction).await {
                    // Without an index, this node cannot tell.
                    Err(ApiError::NotIndexed(_)) => Ok(None),
                    found => found,
                }
            }
            _ => Ok(None),
        }
    }

    /// Finds the transaction in the chain, even if a surplus signature was removed before it was committed.
    async fn find(&self, transaction: &Transaction) -> Result<Option<CommittedView>, ApiError> {
        let transaction = transaction.clone();
        let read = move |reader: &Reader| {
            let found = match reader.transaction(transaction.id())? {
                // Another *form* of a transaction has the same body and shares a signature with it, but has another id.
                None => find_form(reader, &transaction)?,
                found => found,
            };
            Ok(found.map(|found| CommittedView::new(found.height, found.index, &found.receipt)))
        };
        self.reads.run(read).await
    }

    /// Returns how long a call waits for a commit, which always outlasts the chain's minimum block interval.
    fn commit_wait(&self) -> std::time::Duration {
        let interval_ms = quorate_types::state::block_interval_ms(&self.view.reader).unwrap_or_default();
        self.commit_timeout.max(std::time::Duration::from_millis(interval_ms) + self.commit_timeout / 4)
    }

    /// Waits for the commit of a transaction that was submitted when `seen` was the latest height.
    async fn wait_for_commit(
        &self,
        transaction: Transaction,
        mut seen: Height,
    ) -> Result<CommittedView, ApiError> {
        let deadline = Instant::now() + self.commit_wait();
        let mut committed = self.view.committed.clone();
        loop {
            committed.mark_unchanged();
            if let Some(found) = self.poll_commit(&transaction, &mut seen).await? {
                return Ok(found);
            }
            match timeout_at(deadline, committed.changed()).await {
                Ok(Ok(())) => {}
                Ok(Err(_)) => return Err(ApiError::Stopping),
                Err(_) => return self.commit_timeout_error(transaction, seen).await,
            }
        }
    }

    /// Returns the transaction's receipt if it is committed, even with other signatures. `seen` is the latest height at
    /// which it appeared to be pending, and advances if it still is.
    ///
    /// # Errors
    /// Fails if the transaction has expired or its nonce is used. The status `never` tells a client to pay again, so it
    /// is given only if a transaction with another body is known to have used the nonce.
    async fn poll_commit(
        &self,
        transaction: &Transaction,
        seen: &mut Height,
    ) -> Result<Option<CommittedView>, ApiError> {
        let body = transaction.body();
        let (height, next) = self.committed_nonce(body.account)?;
        if next > Some(body.nonce) {
            let known = match self.find_user_of_nonce(transaction, seen.next().0..=height.0).await? {
                Some(found) if is_same_payment(&found.transaction, transaction) => {
                    return Ok(Some(CommittedView::new(found.height, found.index, &found.receipt)));
                }
                Some(found) if found.transaction.body() != body => self.never_committed(body.account).await,
                Some(_) | None => UncommittedStatus::Unseen,
            };
            return Err(ApiError::CommitTimeout { id: transaction.id(), known });
        }
        *seen = height;
        let valid_until = body.valid_until;
        if valid_until != Height::ZERO && valid_until <= height {
            return Err(Rejection::Expired { valid_until, height: height.next() }.into());
        }
        Ok(None)
    }

    /// Finds the committed transaction that has used this one's nonce. It is usually at one of `heights`, but can be
    /// earlier, because the mempool learns of a commit after the API does.
    async fn find_user_of_nonce(
        &self,
        transaction: &Transaction,
        heights: RangeInclusive<u64>,
    ) -> Result<Option<TransactionRecord>, ApiError> {
        let mut in_memory =
            heights.clone().filter_map(|height| self.view.reader.recent_block(Height(height)));
        if let Some(found) = in_memory.find_map(|block| user_of_nonce_in(&block, transaction.body())) {
            return Ok(Some(found));
        }
        let transaction = transaction.clone();
        let read = move |reader: &Reader| {
            let mut found = unless_damaged(user_of_nonce(reader, &transaction))?;
            // A node without an index has to read the blocks.
            for height in heights {
                if found.is_some() {
                    break;
                }
                found = unless_damaged(reader.block(Height(height)))?
                    .and_then(|block| user_of_nonce_in(&block, transaction.body()));
            }
            Ok(found)
        };
        self.reads.run(read).await
    }

    /// Determines the status of a transaction that was not committed in time. It does so by submitting the
    /// transaction again, which has no effect if it is still pending.
    async fn commit_timeout_error(
        &self,
        transaction: Transaction,
        mut seen: Height,
    ) -> Result<CommittedView, ApiError> {
        let again = match self.enqueue(transaction.clone()) {
            Ok(checked) => self.checked(checked, Instant::now() + self.check_timeout).await,
            Err(error) => Err(error),
        };
        let known = match again {
            Ok(()) | Err(ApiError::Rejected(Rejection::Duplicate)) => UncommittedStatus::Pending,
            // The transaction may have been committed just now.
            Err(ApiError::Rejected(Rejection::WrongNonce { .. } | Rejection::Expired { .. })) => {
                match self.poll_commit(&transaction, &mut seen).await? {
                    Some(found) => return Ok(found),
                    None => UncommittedStatus::Unseen,
                }
            }
            Err(_) => UncommittedStatus::Unseen,
        };
        Err(ApiError::CommitTimeout { id: transaction.id(), known })
    }

    /// Builds the status of a transaction whose nonce another one has used, with a proof of the sender's
    /// account unless the credential is limited to some accounts.
    async fn never_committed(&self, account: AccountId) -> UncommittedStatus {
        if self.limit.is_some() {
            return UncommittedStatus::Never(None);
        }
        let call = Account::new(account).proven();
        let options = call.options();
        let read = self.reads.run(move |reader| answer(reader, &call, options)).await;
        UncommittedStatus::Never(read.ok().and_then(|account| account.proof))
    }
}

/// Treats data that is being repaired as absent, because the error `busy` would tell the client that its transaction
/// was not accepted.
fn unless_damaged<T>(read: Result<Option<T>, LedgerError>) -> Result<Option<T>, LedgerError> {
    read.or_else(|error| if error.is_under_repair() { Ok(None) } else { Err(error) })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_chain::TestChain;
    use quorate_ledger::{IndexLevel, LedgerOptions};
    use quorate_types::{Instruction, Nonce, PublicKey, Signature, TransactionBody};

    /// Returns a chain whose first block has one transaction, and that transaction.
    fn chain_with(index: IndexLevel) -> (TestChain, Transaction) {
        let mut chain = TestChain::with(LedgerOptions { index, ..LedgerOptions::default() });
        chain.commit(1);
        let committed = chain.api.view.reader.block(Height(1)).unwrap().unwrap();
        (chain, committed.block.transactions[0].clone())
    }

    /// Returns the height at which a waiting client finds its transaction, or the status that it is told.
    async fn outcome(
        chain: &TestChain,
        transaction: &Transaction,
        seen: u64,
    ) -> Result<Height, UncommittedStatus> {
        match chain.api.wait_for_commit(transaction.clone(), Height(seen)).await {
            Ok(found) => Ok(found.height),
            Err(ApiError::CommitTimeout { known, .. }) => Err(known),
            Err(error) => panic!("{error}"),
        }
    }

    #[tokio::test]
    async fn a_committed_transaction_is_not_reported_as_never_without_an_index() {
        let (mut chain, transaction) = chain_with(IndexLevel::None);
        assert_eq!(outcome(&chain, &transaction, 1).await, Ok(Height(1)), "the mempool was a block behind");
        chain.evict_recent_blocks();
        assert_eq!(outcome(&chain, &transaction, 0).await, Ok(Height(1)));
        assert_eq!(outcome(&chain, &transaction, 1).await, Err(UncommittedStatus::Unseen));
    }

    #[tokio::test]
    async fn only_a_transaction_with_another_body_causes_never() {
        let (mut chain, first) = chain_with(IndexLevel::Tx);
        // The test chain's own transactions have a marker that makes their bodies unique.
        let marked = first.body();
        let step = Instruction::RequireHeightBelow { height: Height(1_000) };
        let plain = TransactionBody::new(chain.api.view.reader.chain(), marked.account, Nonce(1), vec![step])
            .unwrap();
        let sender = PublicKey(marked.account.0);
        let signed = |body: &TransactionBody, signatures: &[(PublicKey, u8)]| {
            let signatures = signatures.iter().map(|(key, byte)| (*key, Signature([*byte; 64]))).collect();
            Transaction::with_signatures(body.clone(), signatures).unwrap()
        };
        chain.commit_transactions(vec![signed(&plain, &[(sender, 0)])], &[0, 1, 2]);
        chain.evict_recent_blocks();

        let with_surplus_signature = signed(&plain, &[(sender, 0), (PublicKey([9; 32]), 9)]);
        assert_eq!(outcome(&chain, &with_surplus_signature, 0).await, Ok(Height(2)));
        assert_eq!(outcome(&chain, &signed(marked, &[(sender, 1)]), 0).await, Ok(Height(1)));
        let signed_again = signed(&plain, &[(sender, 1)]);
        assert_eq!(
            outcome(&chain, &signed_again, 0).await,
            Err(UncommittedStatus::Unseen),
            "it may be the same payment"
        );
        let other = signed(&TransactionBody { valid_until: Height(1_000), ..plain }, &[(sender, 0)]);
        assert!(matches!(outcome(&chain, &other, 0).await, Err(UncommittedStatus::Never(Some(_)))));
    }
}
