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
}

/// The pending transactions of one account.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct AccountQueue {
    /// The transactions in ascending order of nonce.
    pub transactions: Vec<Transaction>,
    /// The reason why the first transaction cannot be included in a block now, apart from its nonce.
    pub obstacle: Option<Rejection>,
    /// Whether another transaction with the first one's nonce would replace it.
    pub is_replaceable: bool,
}
