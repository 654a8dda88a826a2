//! Verifies the signatures of many transactions together.

use super::Transaction;
use crate::crypto::verify_batch;
use crate::ids::ChainId;

/// Returns for each transaction whether all its signatures are valid for the given chain.
///
/// The results equal those of [`Transaction::verify_signatures`]. Transactions that have only Ed25519 signatures are
/// verified in one batch, which is faster.
#[must_use]
pub fn verify_transactions(chain: ChainId, transactions: &[&Transaction]) -> Vec<bool> {
    let batched = transactions.iter().filter(|transaction| transaction.has_only_ed25519());
    let batched: Vec<_> = batched.map(|transaction| (transaction, transaction.signed_bytes(chain))).collect();
    let mut signed = Vec::with_capacity(batched.len());
    signed.extend(batched.iter().flat_map(|(transaction, message)| transaction.signed_messages(message)));
    let verdicts = verify_batch(&signed);
    let mut rest = &verdicts[..];
    let verdict = |transaction: &&Transaction| {
        if !transaction.has_only_ed25519() {
            return transaction.verify_signatures(chain);
        }
        let own = rest.split_off(..transaction.0.parts.witnesses.len());
        own.is_some_and(|own| own.iter().all(|valid| *valid))
    };
    transactions.iter().map(verdict).collect()
}
