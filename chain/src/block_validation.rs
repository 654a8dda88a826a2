//! Validates a newly proposed block against its parent's state, before a validator votes for it (rule R6 in
//! `docs/internals/protocol.md`).
//!
//! The consensus core separately checks the proposer, and that the block's time is not ahead of the
//! local clock.

use super::policy::earliest_block_time;
use super::transaction_validation::Admission;
use quorate_types::block::Block;
use quorate_types::decision::ProposalError;
use quorate_types::execution::{BlockError, InvalidTransaction, Parent};
use quorate_types::ids::{ChainId, TimestampMs, TransactionId};
use quorate_types::parameters::Parameters;
use quorate_types::rules::{ProtocolVersion, check_form};
use quorate_types::state::StateReader;
use quorate_types::transaction::{Transaction, verify_transactions};

/// Validates a proposed block against its parent and the state after the parent.
///
/// `authentic` returns whether a transaction's signatures have already been verified, for example by the
/// mempool. All other signatures are verified here in one batch. The consensus core separately checks the
/// proposer and compares the block's time with the local clock.
///
/// # Errors
/// Returns the first check that failed.
// Protocol rule R6.
pub fn validate_block<R: StateReader>(
    parent_state: &R,
    parameters: &Parameters,
    chain: ChainId,
    parent: &Parent,
    block: &Block,
    authentic: impl Fn(TransactionId) -> bool,
) -> Result<(), BlockError> {
    let rules = ProtocolVersion::after(parent_state)?;
    check_header(rules, parameters, parent, block)?;
    let admission = Admission::new(parent_state, parameters, block.header.timestamp_ms).by(rules).on(chain);
    let mut admission = admission.for_count(block.transactions.len());
    for transaction in block.transactions.iter() {
        let invalid = |error| BlockError::Transaction { id: transaction.id(), error };
        check_form(transaction, chain, block.header.height).map_err(invalid)?;
        // R51: a governance proposal must be alone in its block, because it can change the rules
        // for what follows.
        if transaction.is_decision() && block.transactions.len() > 1 {
            return Err(invalid(ProposalError::NotAlone.into()));
        }
        admission.admit(transaction).map_err(invalid)?;
        if rules.approvals_apply_once {
            check_approval_times(transaction, block.header.timestamp_ms)
                .map_err(|error| invalid(error.into()))?;
        }
    }
    if admission.work() > parameters.block_work_max {
        return Err(BlockError::TooLarge("work"));
    }
    let unverified: Vec<_> = block.transactions.iter().filter(|t| !authentic(t.id())).collect();
    match verify_transactions(chain, &unverified).iter().position(|ok| !ok) {
        None => Ok(()),
        Some(bad) => {
            Err(BlockError::Transaction { id: unverified[bad].id(), error: InvalidTransaction::Signature })
        }
    }
}

fn check_header(
    rules: &ProtocolVersion,
    parameters: &Parameters,
    parent: &Parent,
    block: &Block,
) -> Result<(), BlockError> {
    let header = &block.header;
    let follows = [
        ("version", header.version == rules.version),
        ("height", header.height == parent.height.next()),
        ("parent", header.parent == parent.block),
        ("parent result", header.parent_result == parent.result),
        ("epoch", header.epoch == parent.epoch),
        ("time", header.timestamp_ms > parent.timestamp_ms),
    ];
    if let Some((name, _)) = follows.iter().find(|(_, ok)| !ok) {
        return Err(BlockError::Header(name));
    }
    if block.transactions.len() > parameters.block_transactions_max as usize {
        return Err(BlockError::TooLarge("transactions"));
    }
    let bytes: usize = block.transactions.iter().map(|t| t.bytes().len()).sum();
    if bytes > parameters.block_bytes_max as usize {
        return Err(BlockError::TooLarge("bytes"));
    }
    // The transactions must match the count and the Merkle root in the header.
    if block.is_bound() { Ok(()) } else { Err(BlockError::Transactions) }
}

/// Rejects a governance proposal whose approvals are dated after this block, and so would still be valid
/// afterwards. A validator set change that brings in new keys is exempt. This is not part of [`Admission`],
/// because a mempool keeps such a proposal until its time has come.
fn check_approval_times(transaction: &Transaction, at: TimestampMs) -> Result<(), ProposalError> {
    let latest = earliest_block_time(transaction);
    if latest <= at {
        return Ok(());
    }
    let decisions = transaction.body().instructions.iter().filter_map(|step| step.instruction.decision());
    let early = decisions.flat_map(|(_, approvals)| approvals.iter()).find(|one| one.time_ms == latest);
    Err(ProposalError::Time { seat: early.map(|approval| approval.seat).unwrap_or_default() })
}
