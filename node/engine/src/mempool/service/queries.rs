//! Judges single transactions for the mempool, and responds to the API's questions about it.

use super::block_space::claim;
use super::{CheckedProposal, MempoolService, quota_time};
use crate::mempool::limits::{check_contents, check_for_mempool, with_true_retry_time};
use crate::messages::MempoolQuery;
use quorate_rpc::{AccountQueue, MempoolContent};
use quorate_types::execution::InvalidTransaction;
use quorate_types::rules::check_form;
use quorate_types::{AccountId, Nonce, Rejection, Transaction};

/// A pending transaction that must wait longer than this many milliseconds for its sender's usage quota to
/// refill can be replaced. For an Ethereum transaction, the wait must also reach the mempool's maximum age
/// (C32).
const QUOTA_WAIT_MAX_MS: u64 = 60_000;

/// Checks whether an error keeps a pending transaction out of blocks until somebody changes the state, or for long.
const fn is_lasting(error: &InvalidTransaction) -> bool {
    match error {
        InvalidTransaction::Quota { retry_ms: Some(ms), .. } => *ms > QUOTA_WAIT_MAX_MS,
        InvalidTransaction::State(_) => false,
        _ => true,
    }
}

impl MempoolService {
    /// Validates a transaction against the latest state, except for its nonce. Returns the sender's next
    /// nonce.
    pub(super) fn check_at_tip(&self, transaction: &Transaction) -> Result<Nonce, InvalidTransaction> {
        check_form(transaction, self.tip.chain(), self.height().next())?;
        let next = check_for_mempool(self.admission(), &self.tip, transaction);
        let next = next.map_err(|error| with_true_retry_time(error, quota_time(&self.tip)))?;
        check_contents(transaction, &self.tip, self.tip.rules()?)?;
        Ok(next)
    }

    /// Returns the pending transaction that a valid one replaces, because it has the same nonce and has become invalid.
    /// Otherwise it would block its account until it expires, for example after the account's keys were replaced.
    pub(super) fn replaced_by(&self, transaction: &Transaction) -> Option<&Transaction> {
        let pending = self.pool.with_nonce(transaction.body().account, transaction.body().nonce)?;
        (pending != transaction && self.check_at_tip(pending).is_err_and(|error| is_lasting(&error)))
            .then_some(pending)
    }

    pub(super) fn respond(&mut self, query: MempoolQuery) {
        match query {
            MempoolQuery::Find(id, answer) => {
                let _ = answer.send(self.pool.get(id).or_else(|| self.pool.dropped(id)).cloned());
            }
            MempoolQuery::Account(account, answer) => {
                let _ = answer.send(self.queue_of(account));
            }
            MempoolQuery::Check(transaction, answer) => {
                let _ = answer.send(self.would_accept(&transaction));
            }
            MempoolQuery::FindEthereum(hash, answer) => {
                let _ = answer.send(self.pool.ethereum_transaction(hash).cloned());
            }
            MempoolQuery::Content(Some(account), limit, answer) => {
                let own = self.pool.of_account(account).filter(|one| one.ethereum_raw().is_some());
                let _ = answer.send(self.content(own.take(limit)));
            }
            MempoolQuery::Content(None, limit, answer) => {
                let _ = answer.send(self.content(self.pool.ethereum_transactions().take(limit)));
            }
        }
    }

    fn content<'a>(&self, listed: impl Iterator<Item = &'a Transaction>) -> MempoolContent {
        let is_ready =
            |one: &Transaction| Some(one.body().nonce) < self.pool.missing_nonce(one.body().account);
        let gapped_count = self.pool.gapped();
        let (ready, gapped) = listed.cloned().partition(is_ready);
        MempoolContent { ready, gapped, ready_count: self.pool.len() - gapped_count, gapped_count }
    }

    /// Returns the reason why a pending transaction cannot be in the next block.
    fn obstacle(&mut self, pending: &Transaction) -> Option<InvalidTransaction> {
        let at = (pending.id(), self.height());
        if let Some(checked) = self.checked_proposal.as_ref().filter(|checked| checked.at == at) {
            return checked.obstacle.clone();
        }
        let obstacle = self.check_at_tip(pending).err();
        // A quota refills without a new block.
        if pending.is_decision() && !matches!(obstacle, Some(InvalidTransaction::Quota { .. })) {
            self.checked_proposal = Some(CheckedProposal { at, obstacle: obstacle.clone() });
        }
        obstacle
    }

    /// Returns the exhausted usage quota for whose refill an Ethereum transaction waits. Such a transaction
    /// yields only to a replacement, even if the wait exceeds `QUOTA_WAIT_MAX_MS`, provided that the quota refills
    /// within the mempool's maximum age (C32).
    fn awaited_quota(&self, pending: &Transaction) -> Option<InvalidTransaction> {
        pending.ethereum_raw()?;
        let error = self.admission().check(pending).err()?;
        Some(with_true_retry_time(error, quota_time(&self.tip)))
    }

    fn queue_of(&mut self, account: AccountId) -> AccountQueue {
        let transactions: Vec<_> = self.pool.of_account(account).cloned().collect();
        let first = transactions.first();
        let obstacle = first.and_then(|first| self.obstacle(first));
        let is_replaceable = obstacle.as_ref().is_some_and(is_lasting);
        let obstacle = obstacle.or_else(|| self.awaited_quota(first?)).map(Rejection::from);
        AccountQueue { transactions, obstacle, is_replaceable }
    }

    fn would_accept(&self, transaction: &Transaction) -> Result<(), Rejection> {
        let next = self.check_at_tip(transaction)?;
        if self.replaced_by(transaction).is_none() {
            self.pool.check(transaction, Some(claim(&self.tip, transaction)?), next)?;
        }
        Ok(())
    }
}
