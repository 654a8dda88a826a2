//! Selects the transactions for a primary's proposal.
//!
//! Backups reject an invalid block, and its view then fails. The primary therefore selects transactions for the exact time
//! that the block will carry, and validates the result as a backup would.

use super::block_space::is_limited_by_gas;
use super::{MempoolService, next_nonce};
use crate::messages::{BatchParent, BatchRequest};
use crate::telemetry::transaction_trace;
use quorate_chain::{Admission, check_policy, earliest_block_time};
use quorate_consensus::Input;
use quorate_ledger::BlockState;
use quorate_types::block::transactions_root;
use quorate_types::codec::List;
use quorate_types::execution::BlockError;
use quorate_types::rules::check_form;
use quorate_types::transaction::TRANSACTION_BYTES_MAX;
use quorate_types::{Block, Header, TimestampMs, Transaction};

impl MempoolService {
    /// Responds to the consensus core's request for the transactions of a proposal. Every request gets
    /// exactly one response.
    pub(super) fn batch(&mut self, request: BatchRequest, parent: Option<&BatchParent>) {
        let BatchRequest { height, clock, .. } = request;
        let respond = |transactions| Input::Batch { parent: request.parent, transactions };
        // A commit may have overtaken the request.
        let Some(parent) = parent.filter(|parent| parent.state.block().height >= self.height()) else {
            return self.answer(respond(Vec::new()));
        };
        let at = clock.max(parent.state.block().timestamp_ms.next());
        let mut transactions = self.select(request, parent, at);
        let selected = transactions.len();
        self.cut_invalid(&mut transactions, request, &parent.state, at);
        let bytes: usize = transactions.iter().map(|transaction| transaction.bytes().len()).sum();
        let was_cut = transactions.len() < selected
            || bytes + TRANSACTION_BYTES_MAX > request.bytes
            || is_limited_by_gas(&transactions, self.tip.chain_parameters());
        transaction_trace::trace(&transactions, "proposed", Some(height));
        self.count_selection(request, &transactions);
        self.answer(respond(transactions));
        if was_cut {
            // The core takes a short batch to mean that nothing else is waiting.
            self.publish();
        }
    }

    /// Selects the transactions for a block. A governance proposal (a *decision*) is alone in its block. It goes first,
    /// except directly after another one, so that neither kind of transaction can starve the other.
    fn select(&mut self, request: BatchRequest, parent: &BatchParent, at: TimestampMs) -> Vec<Transaction> {
        let state = &parent.state;
        let Some(decision) = self.next_decision(request, state, at) else {
            return self.ordinary(request, state, at);
        };
        let ordinary = if parent.has_decision { self.ordinary(request, state, at) } else { Vec::new() };
        if ordinary.is_empty() { vec![decision] } else { ordinary }
    }

    /// Selects transactions other than governance proposals.
    fn ordinary(&mut self, request: BatchRequest, state: &BlockState, at: TimestampMs) -> Vec<Transaction> {
        let parameters = state.chain_parameters();
        // This `Admission` is not given the chain id, which makes it reject every governance proposal.
        let mut admission = Admission::new(state, parameters, at);
        // `pace` delays transactions that cause far more disk writes than their size. The allowance is this block's budget.
        let mut allowance = self.pace.allowance();
        let mut rejected = Vec::new();
        // A key may have lost its rights since its transaction arrived, or a quota may be spent.
        let admit = |transaction: &Transaction| {
            let Ok(work) = admission.work_of(transaction) else { return false };
            let fits = admission.work() + work <= parameters.block_work_max;
            let after = if fits { allowance.after(state, transaction) } else { None };
            let Some(after) = after else { return false };
            if admission.admit(transaction).is_err() {
                rejected.push(transaction.clone());
                return false;
            }
            allowance = after;
            true
        };
        let count = parameters.block_transactions_max as usize;
        let bytes = request.bytes.min(parameters.block_bytes_max as usize);
        let batch = self.pool.batch(request.height, count, bytes, |id| next_nonce(state, id), admit);
        self.pace.proposed(request.height, &allowance);
        self.defer_invalid(&rejected);
        batch
    }

    /// Defers the accounts whose next transaction is among these and is invalid in the committed state. Each block
    /// serves the accounts that have had the least space first. These accounts never get any, so they would otherwise
    /// stay first in their organisation and keep its other accounts from being considered.
    fn defer_invalid(&mut self, rejected: &[Transaction]) {
        let is_stuck = |transaction: &&Transaction| {
            !transaction.is_decision()
                && next_nonce(&self.tip, transaction.body().account) == Some(transaction.body().nonce)
                && self.admission().check(transaction).is_err()
        };
        let stuck: Vec<_> = rejected.iter().filter(is_stuck).map(|stuck| stuck.body().account).collect();
        self.pool.defer(&stuck);
    }

    /// Returns the oldest governance proposal that the block may hold and that a quorum of validators can decode.
    fn next_decision(
        &self,
        request: BatchRequest,
        state: &BlockState,
        at: TimestampMs,
    ) -> Option<Transaction> {
        let chain = state.chain();
        let parameters = state.chain_parameters();
        // The checks that verify no signature come first.
        let is_ready = |transaction: &&Transaction| {
            next_nonce(state, transaction.body().account) == Some(transaction.body().nonce)
                && earliest_block_time(transaction) <= at
                && check_form(transaction, chain, request.height).is_ok()
                && check_policy(state, transaction, parameters).is_ok()
                && self.is_readable(transaction)
                && Admission::new(state, parameters, at).on(chain).admit(transaction).is_ok()
        };
        self.decisions.waiting(&self.pool).find(is_ready).cloned()
    }

    /// Shortens a proposal's list of transactions until the block is valid. A custom block executor may
    /// reject transactions that the mempool accepts.
    fn cut_invalid(
        &mut self,
        transactions: &mut Vec<Transaction>,
        request: BatchRequest,
        parent: &BlockState,
        at: TimestampMs,
    ) {
        while !transactions.is_empty() {
            let Some(block) = draft(transactions, request, parent, at) else { return transactions.clear() };
            // The mempool holds only transactions with verified signatures.
            let Err(error) = parent.validate(&block, |_| true) else { return };
            tracing::warn!(
                height = request.height.0,
                %error,
                "this node's own block proposal failed validation, so it is removing transactions from it"
            );
            let keep = match &error {
                BlockError::Transaction { id, .. } if error.is_peer_fault() => {
                    self.pool.remove(*id);
                    transactions.iter().position(|transaction| transaction.id() == *id).unwrap_or(0)
                }
                BlockError::TooLarge(_) => transactions.len() / 2,
                _ => 0,
            };
            transactions.truncate(keep);
        }
    }
}

/// Builds the block that the consensus core will build from these transactions.
fn draft(
    transactions: &[Transaction],
    request: BatchRequest,
    parent: &BlockState,
    at: TimestampMs,
) -> Option<Block> {
    let header = Header {
        version: parent.rules().ok()?.version,
        height: request.height,
        epoch: parent.block().epoch,
        parent: request.parent,
        timestamp_ms: at,
        transactions_root: transactions_root(transactions),
        transaction_count: u32::try_from(transactions.len()).ok()?,
        parent_result: parent.block().result,
        proposer: request.proposer,
    };
    Some(Block { header, transactions: List::new(transactions.to_vec()).ok()? })
}

#[cfg(test)]
mod tests;
