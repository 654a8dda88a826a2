//! The interface through which the API looks into the node's mempool.

use quorate_types::rejection::Rejection;
use quorate_types::{AccountId, Transaction, TransactionId};
use std::fmt::Debug;
use std::pin::Pin;

/// The future that a [`MempoolAccess`] method returns. It yields `None` if the node is stopping.
pub type MempoolAnswer<T> = Pin<Box<dyn Future<Output = Option<T>> + Send>>;

/// Read access to the mempool. The implementation limits how many requests it works on at once.
pub trait MempoolAccess: Debug + Send + Sync {
    /// Returns the transaction with this id if it is pending, or if it recently left the mempool without being committed.
    fn find(&self, id: TransactionId) -> MempoolAnswer<Option<Transaction>>;

    /// Returns the pending transactions of an account.
    fn account(&self, account: AccountId) -> MempoolAnswer<AccountQueue>;

    /// Returns the verdict that a submission of a correctly signed transaction would get, without submitting it.
    fn check(&self, transaction: Transaction) -> MempoolAnswer<Result<(), Rejection>>;

    /// Returns the pending Ethereum transaction with this Keccak-256 hash. By default, none is found.
    fn find_ethereum(&self, _hash: quorate_types::Word) -> MempoolAnswer<Option<Transaction>> {
        Box::pin(async { Some(None) })
    }

    /// Counts all pending transactions, and lists up to `limit` Ethereum transactions of one account or of all. By default,
    /// the mempool appears empty.
    fn content(&self, _account: Option<AccountId>, _limit: usize) -> MempoolAnswer<MempoolContent> {
        Box::pin(async { Some(MempoolContent::default()) })
    }
}

/// The size of the mempool, and some of its Ethereum transactions.
#[derive(Clone, Debug, Default)]
pub struct MempoolContent {
    /// The number of all transactions that have no missing nonce before them.
    pub ready_count: usize,
    /// The number of all transactions that wait behind a missing nonce.
    pub gapped_count: usize,
    /// The listed transactions that have no missing nonce before them.
    pub ready: Vec<Transaction>,
    /// The listed transactions that wait behind a missing nonce.
    pub gapped: Vec<Transaction>,
}

/// The pending transactions of one account.
#[derive(Clone, Debug, Default)]
pub struct AccountQueue {
    /// The transactions in ascending order of nonce.
    pub transactions: Vec<Transaction>,
    /// The reason why the first transaction cannot be included in a block now, apart from its nonce.
    pub obstacle: Option<Rejection>,
    /// Whether another transaction with the first one's nonce would replace it.
    pub is_replaceable: bool,
}
