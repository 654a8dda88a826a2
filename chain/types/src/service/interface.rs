//! The trait that a service implements, and the operation that it receives.

use super::error::Error;
use super::store::Store;
use crate::ids::{AccountId, Amount, AssetId};

/// A deterministic state machine that every node of a chain runs.
///
/// Each method's result must follow from its arguments alone. Keep all state in the [`Store`], because a node may execute an
/// operation several times, execute one that is never committed, or receive the state from its peers. Several threads can call the
/// methods at once. [`check_determinism`](super::check_determinism) tests for the usual mistakes.
pub trait Service: Send + Sync + 'static {
    /// Returns the service's name, which has 1 to 28 lower-case letters, digits, hyphens or underscores.
    fn name(&self) -> &str;

    /// Returns the service's version. Any change to a reply, a message, the stored data or the gas needs a new one.
    fn version(&self) -> u32 {
        1
    }

    /// Rejects an operation that is invalid in every state. A node calls this before the operation enters its mempool, and
    /// again before [`Self::execute`]. It must be quick, because no quota pays for a rejected operation.
    ///
    /// # Errors
    /// Returns the message for the client.
    fn check(&self, _operation: &Operation<'_>) -> Result<(), &'static str> {
        Ok(())
    }

    /// Executes an operation that has passed [`Self::check`], and returns the reply. A simulation also runs it, without
    /// signatures and with any caller, and discards the writes.
    ///
    /// # Errors
    /// An error or a panic undoes the operation's writes, and all other steps of its transaction.
    fn execute(&self, operation: &Operation<'_>, store: &mut Store<'_>) -> Result<Vec<u8>, Error>;

    /// Answers a read-only query. It has no caller, because every node's operator can read the whole state.
    ///
    /// # Errors
    /// Returns the message for the client. By default, every query fails.
    fn query(&self, _query: &[u8], _store: &Store<'_>) -> Result<Vec<u8>, Error> {
        Err("this service has no queries".into())
    }
}

/// A request to change a service's state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Operation<'a> {
    /// The account whose keys have signed the operation.
    pub caller: AccountId,
    /// The request, in the service's own format.
    pub bytes: &'a [u8],
    /// The caller's transfer in the step directly before the operation, if there is one. Both take effect or neither does.
    pub payment: Option<Payment>,
}

impl<'a> Operation<'a> {
    /// Creates an operation without a payment.
    #[must_use]
    pub const fn new(caller: AccountId, bytes: &'a [u8]) -> Self {
        Self { caller, bytes, payment: None }
    }
}

/// A transfer that comes with an [`Operation`]. The service must check all three fields.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Payment {
    /// The account that receives the amount.
    pub to: AccountId,
    /// The asset that is transferred.
    pub asset: AssetId,
    /// The amount, in the asset's smallest unit.
    pub amount: Amount,
}

impl Payment {
    /// Creates a payment.
    #[must_use]
    pub const fn new(to: AccountId, asset: AssetId, amount: Amount) -> Self {
        Self { to, asset, amount }
    }
}
