//! Decides which of two transactions with the same account and nonce the mempool keeps.
//!
//! The order follows from what the sender has signed, and has no cycle. Nobody can therefore bring a replaced transaction
//! back by sending it again, and nodes that receive the two in a different order keep the same one.

use crate::Mempool;
use quorate_types::transaction::Transaction;

/// Checks whether `new` replaces `pending`.
///
/// A native transaction with a replacement marker (a step without effect that holds the sender's clock) replaces any
/// transaction that has none, or an earlier one. An Ethereum transaction replaces only another Ethereum transaction, by
/// a higher fee.
pub(super) fn outranks(new: &Transaction, pending: &Transaction) -> bool {
    crate::ethereum::outbids(new, pending)
        || new.body().replacement_time() > pending.body().replacement_time()
}

impl Mempool {
    /// Checks whether a transaction would replace a pending one with its account and nonce, if there is room for it.
    #[must_use]
    pub fn is_replacement(&self, transaction: &Transaction) -> bool {
        let body = transaction.body();
        self.with_nonce(body.account, body.nonce).is_some_and(|pending| outranks(transaction, pending))
    }
}
