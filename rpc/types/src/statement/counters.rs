//! The transaction counters in the state that reveal a debit which a node has omitted from an account
//! statement.

use quorate_types::AccountId;
use quorate_types::state::{ContractReader, StateError, StateReader};

/// The first protocol version that counts an account's debits in other accounts' transactions.
pub(super) const COUNTING_VERSION: u16 = 3;

/// The numbers of an account's transactions up to a block. A node reads them to learn which entries it must
/// prove for an account statement.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Counters {
    /// The number of transactions that the account has sent.
    pub sent: u64,
    /// The number of transactions that debited the account and that another account sent, from protocol version 3 on.
    pub debited_by_others: u64,
}

impl Counters {
    /// Reads an account's transaction counters from a state. `version` is the result of
    /// [`Boundary::version`](super::Boundary::version) for that state.
    ///
    /// # Errors
    /// Fails if the state cannot be read.
    pub fn read(state: &impl StateReader, account: AccountId, version: u16) -> Result<Self, StateError> {
        let sent = state.account_entry(account)?.map_or(0, |account| account.nonce.0);
        if version < COUNTING_VERSION {
            return Ok(Self { sent, debited_by_others: 0 });
        }
        // A contract sends no transactions. Its nonce counts the contracts that it has created.
        let code = account.wallet_address().map(|address| state.code_hash(address)).transpose()?.flatten();
        let sent = if code.is_some() { 0 } else { sent };
        Ok(Self { sent, debited_by_others: state.debits_by_others(account)? })
    }
}
