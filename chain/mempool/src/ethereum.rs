//! The rules for Ethereum transactions: they are found by their Keccak-256 hash, and replaced by a higher fee (rule C32
//! in `docs/internals/contracts.md`).

use crate::Mempool;
use quorate_types::contracts::EthereumTransaction;
use quorate_types::{Transaction, Word};

/// Returns the Keccak-256 hash of an Ethereum transaction.
pub(super) fn hash(transaction: &Transaction) -> Option<Word> {
    transaction.ethereum_raw().map(Word::keccak)
}

/// Checks whether both are Ethereum transactions, and `new` offers a higher fee than `pending`.
///
/// Any increase is enough. With a minimum step, nodes that receive the offers in another order could keep different ones.
pub(super) fn outbids(new: &Transaction, pending: &Transaction) -> bool {
    let fee = |transaction: &Transaction| {
        EthereumTransaction::decode(transaction.ethereum_raw()?).ok().map(|inner| inner.gas_price.0)
    };
    fee(new).zip(fee(pending)).is_some_and(|(new, pending)| new > pending)
}

impl Mempool {
    /// Returns the pending Ethereum transaction with this Keccak-256 hash.
    #[must_use]
    pub fn ethereum_transaction(&self, hash: Word) -> Option<&Transaction> {
        self.get(*self.ethereum_ids.get(&hash)?)
    }

    /// Returns all pending Ethereum transactions, in no particular order.
    pub fn ethereum_transactions(&self) -> impl Iterator<Item = &Transaction> {
        self.ethereum_ids.values().filter_map(|id| self.get(*id))
    }
}
