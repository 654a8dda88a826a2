//! The capacity of the mempool, in total and for each account.

use quorate_types::transaction::TRANSACTION_BYTES_MAX;

/// What the pool may hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// Most transactions.
    pub transactions_max: usize,
    /// Most bytes of transactions.
    pub bytes_max: usize,
    /// Most transactions of one account; also how far a nonce may be ahead of the account's next.
    pub per_account_max: usize,
    /// Most transactions, of all accounts together, that wait for a nonce that is missing.
    pub gapped_max: usize,
    /// Milliseconds after which a transaction is given up.
    pub age_max_ms: u64,
}

impl Limits {
    /// Most bytes of one account: an eighth of all, and any transaction fits in.
    #[must_use]
    pub const fn account_bytes_max(&self) -> usize {
        let eighth = self.bytes_max / 8;
        if eighth < TRANSACTION_BYTES_MAX { TRANSACTION_BYTES_MAX } else { eighth }
    }

    /// Most bytes that wait for a nonce that is missing: as many.
    #[must_use]
    pub const fn gapped_bytes_max(&self) -> usize {
        self.account_bytes_max()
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
