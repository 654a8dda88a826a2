//! The capacity of the mempool, in total and for each account.

use quorate_types::transaction::TRANSACTION_BYTES_MAX;

/// The capacity limits of the mempool.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// Maximum number of transactions.
    pub transactions_max: usize,
    /// Maximum total size of all transactions, in bytes.
    pub bytes_max: usize,
    /// Maximum number of transactions per account. It also limits how far a nonce may be ahead of the
    /// account's next nonce.
    pub per_account_max: usize,
    /// Maximum number of transactions that wait behind a missing nonce, over all accounts.
    pub gapped_max: usize,
    /// Time in milliseconds after which a pending transaction is dropped.
    pub age_max_ms: u64,
}

impl Limits {
    /// Returns the maximum bytes per account: an eighth of `bytes_max`, but at least the largest valid transaction. The
    /// transactions of all accounts that wait behind a missing nonce share a limit of the same size.
    #[must_use]
    pub const fn account_bytes_max(&self) -> usize {
        let eighth = self.bytes_max / 8;
        if eighth < TRANSACTION_BYTES_MAX { TRANSACTION_BYTES_MAX } else { eighth }
    }
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            transactions_max: 100_000,
            bytes_max: 64 * 1024 * 1024,
            per_account_max: 4096,
            gapped_max: 20_000,
            age_max_ms: 15 * 60 * 1_000,
        }
    }
}
