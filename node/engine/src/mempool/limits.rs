//! The capacity of the node's mempool, and the way in which it applies the limits on work, which is the cost
//! measure of transactions, similar to gas.

use crate::runtime::clock::now;
use quorate_chain::{Admission, check_operations, check_policy};
use quorate_config::MemoryBudget;
use quorate_ledger::BlockState;
use quorate_mempool::Limits;
use quorate_types::contracts::ContractRejection;
use quorate_types::execution::InvalidTransaction;
use quorate_types::rules::ProtocolVersion;
use quorate_types::state::StateReader;
use quorate_types::{Nonce, TimestampMs, Transaction};

/// The mempool judges accounts' usage quotas as of this many milliseconds ago, to allow for a primary whose
/// clock is behind.
pub(crate) const QUOTA_MARGIN_MS: u64 = 1_000;

/// The size in bytes above which a transaction is long. A node that is short of memory limits long ones
/// separately, so that they cannot crowd out payments.
pub(super) const LONG_ABOVE: usize = 1_024;

/// The approximate memory of a waiting transaction in addition to twice its encoded size, in bytes.
const TRANSACTION_OVERHEAD_BYTES: u64 = 1_024;

/// Returns the limits on the number, size and age of waiting transactions, for a memory budget that allows the full capacity.
pub(crate) fn mempool_limits() -> Limits {
    Limits::default()
}

/// Returns the limits for a memory budget. Only the total capacity depends on it, so all nodes accept the same nonces.
pub(crate) fn budgeted_limits(budget: &MemoryBudget) -> Limits {
    let full = mempool_limits();
    let scaled = |limit: usize| (limit as u64 * budget.mempool_bytes / full.bytes_max as u64) as usize;
    Limits {
        transactions_max: scaled(full.transactions_max),
        bytes_max: scaled(full.bytes_max),
        // This limits the transactions behind a missing nonce. It stays large enough for all those of one account.
        gapped_max: scaled(full.gapped_max).max(full.per_account_max),
        ..full
    }
}

/// Estimates the memory of a mempool from the number of its transactions and their encoded size.
pub(crate) const fn estimated_memory(transactions: u64, bytes: u64) -> u64 {
    transactions * TRANSACTION_OVERHEAD_BYTES + 2 * bytes
}

/// The cost of verifying an Ed25519 signature, in work units (the cost measure for quotas and block limits).
const ED25519_WORK: u64 = 15;

/// Returns the cost of verifying a transaction's signatures, as a number of Ed25519 signatures (rule C31 in
/// `docs/internals/contracts.md`).
pub(crate) fn signature_weight(transaction: &Transaction) -> u64 {
    transaction.signature_work(ED25519_WORK).div_ceil(ED25519_WORK)
}

/// Applies the checks of a mempool that do not depend on the sender's account. `rules` are those of the block after `tip`.
pub(crate) fn check_contents(
    transaction: &Transaction,
    tip: &BlockState,
    rules: &ProtocolVersion,
) -> Result<(), InvalidTransaction> {
    check_policy(tip, transaction, tip.chain_parameters())?;
    // From protocol version 3, even a transaction without a contract call can be too large for any block (rule C31 in
    // `docs/internals/contracts.md`).
    let work = rules.work(transaction);
    let max = tip.chain_parameters().block_work_max;
    if work > max {
        return Err(ContractRejection::Work { work, max }.into());
    }
    check_operations(tip.services(), tip, rules, transaction)
}

/// Checks whether the mempool may take a transaction, and returns the sender's next nonce.
///
/// This is [`Admission::check`], except that an Ethereum transaction passes if its quota refills before the mempool would drop
/// it. New accounts start with an empty quota, and Ethereum libraries do not retry (C32).
pub(crate) fn check_for_mempool<R: StateReader>(
    mut admission: Admission<'_, R>,
    state: &R,
    transaction: &Transaction,
) -> Result<Nonce, InvalidTransaction> {
    match admission.check(transaction) {
        // The quota is checked last, so everything else has passed.
        Err(InvalidTransaction::Quota { retry_ms: Some(ms), .. })
            if transaction.ethereum_raw().is_some() && ms < mempool_limits().age_max_ms =>
        {
            let sender = transaction.body().account;
            Ok(state.account_entry(sender)?.ok_or(InvalidTransaction::UnknownAccount(sender))?.nonce)
        }
        verdict => verdict,
    }
}

/// Corrects the retry time of an error about an account's exhausted usage quota that was found for the time
/// `judged_at`, so that it counts from now until the mempool accepts the transaction.
pub(crate) fn with_true_retry_time(error: InvalidTransaction, judged_at: TimestampMs) -> InvalidTransaction {
    let InvalidTransaction::Quota { payer, retry_ms: Some(ms) } = error else { return error };
    let accepted_at = judged_at.0.saturating_add(ms).saturating_add(QUOTA_MARGIN_MS);
    InvalidTransaction::Quota { payer, retry_ms: Some(accepted_at.saturating_sub(now().0).max(1)) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_config::ConfigFile;
    use quorate_types::block::BLOCK_TRANSACTIONS_MAX;

    #[test]
    fn the_mempool_follows_the_budget_and_always_holds_the_largest_block() {
        let limits = |mib: u64| {
            let mut settings = ConfigFile::default();
            settings.memory_bytes = Some(mib << 20);
            budgeted_limits(&settings.memory().unwrap())
        };
        assert_eq!(limits(256).transactions_max, BLOCK_TRANSACTIONS_MAX);
        assert_eq!([limits(512), limits(100_000)], [mempool_limits(); 2]);
    }
}
