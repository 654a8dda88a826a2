//! The reasons why a node rejects a submitted transaction.
//!
//! The API reports each reason with an error code. `docs/reference/errors.md` lists the codes.

use crate::codec::DecodeError;
use crate::decision::ProposalError;
use crate::ids::{AccountId, Height, Nonce};
use crate::invalid_transaction::{InvalidTransaction, retry_advice};
use std::time::Duration;

/// The default delay before a client should resubmit a transaction, if no exact time is known.
const RETRY_AFTER: Duration = Duration::from_secs(1);

/// The reason why a node did not accept a transaction into its mempool. The submission had no effect.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Rejection {
    /// The bytes cannot be decoded as a transaction.
    #[error("cannot decode the transaction: {0}")]
    Undecodable(String),
    /// The transaction exceeds the size limit.
    #[error("the transaction has {bytes} bytes, but the limit is {max}")]
    TooLarge {
        /// The transaction's size in bytes.
        bytes: usize,
        /// The maximum size in bytes.
        max: usize,
    },
    /// The transaction was created for another chain.
    #[error(
        "the transaction is for another chain: its chain id starts with {found}, but this chain's starts \
         with {expected}"
    )]
    WrongChain {
        /// The first four bytes of this chain's id, in hexadecimal.
        expected: String,
        /// The first four bytes of the chain id in the transaction, in hexadecimal.
        found: String,
    },
    /// A signature is invalid.
    #[error("a signature on the transaction is invalid")]
    InvalidSignature,
    /// The sender, another account that a step acts for, or the sponsor that pays does not exist.
    #[error("the account {0} does not exist")]
    UnknownAccount(AccountId),
    /// The sender, another account that a step acts for, or the sponsor that pays is frozen or closed, or its
    /// organisation is.
    #[error("the account {0} cannot send transactions, because it or its organisation is frozen or closed")]
    AccountFrozen(AccountId),
    /// The account has no role that permits sending transactions.
    #[error("the account {0} cannot send transactions, because it lacks the role member, issuer or admin")]
    NoRole(AccountId),
    /// The paying account or its organisation has exhausted its work quota (its allowance for the cost of
    /// transactions).
    #[error("the account {payer} or its organisation has exhausted its work quota. {}", retry_advice(*.retry_ms))]
    QuotaSpent {
        /// The account whose quota pays.
        payer: AccountId,
        /// The time in milliseconds until the quota suffices, if nothing else uses it. `None` means that it
        /// never will.
        retry_ms: Option<u64>,
    },
    /// The signatures do not authorise this account, or an unrelated key has signed.
    #[error(
        "the signatures do not authorise the account {0}: a required key is missing, or an unrelated key \
         has signed"
    )]
    Unauthorised(AccountId),
    /// The nonce has already been used or is too far ahead.
    #[error("{}", wrong_nonce(*.expected, *.found))]
    WrongNonce {
        /// The account's next nonce after the latest committed block, or the first nonce that is missing from
        /// the mempool.
        expected: Nonce,
        /// The nonce in the transaction.
        found: Nonce,
    },
    /// The mempool already holds a different transaction with this nonce from the same account, and the new one is
    /// neither a later explicit replacement nor an Ethereum transaction with a higher fee.
    #[error(
        "the mempool already has another transaction from this account with nonce {0}, and this one does \
         not replace it"
    )]
    NonceTaken(Nonce),
    /// The transaction's expiry height has passed.
    #[error(
        "the transaction has expired: it was valid until height {valid_until}, and the next block is \
         {height}"
    )]
    Expired {
        /// The last height at which the transaction could execute.
        valid_until: Height,
        /// The height of the next block.
        height: Height,
    },
    /// The transaction is already in the mempool.
    #[error("the transaction is already in the mempool")]
    Duplicate,
    /// The mempool is full, the account has reached its share of it, or the network is overloaded.
    #[error(
        "the mempool is full or the network is overloaded. Try again after more blocks have been committed"
    )]
    PoolFull,
    /// The node is overloaded and has not checked the transaction.
    #[error("the node is too busy to check the transaction. Try again shortly")]
    Busy,
    /// The node's disk is nearly full.
    #[error(
        "the node accepts no transactions, because its disk is nearly full. Send the transaction to another \
         node"
    )]
    DiskLow,
    /// The chain's protocol version does not support an instruction, role or signature in the transaction, or
    /// its size.
    #[error(
        "the chain uses protocol version {rules}, which does not support this instruction, role, kind of key or \
         transaction size"
    )]
    NotYet {
        /// The chain's protocol version.
        rules: u16,
    },
    /// The transaction contains a governance proposal that is invalid or lacks approvals.
    #[error("{0}")]
    Undecided(ProposalError),
    /// The node could not read its own state. The text is meant for the log and must not be sent to the
    /// client.
    #[error("the node could not check the transaction because of an internal error: {0}")]
    Internal(String),
    /// The transaction calls or creates a contract, and cannot run on this chain.
    #[error("{0}")]
    Contract(crate::contracts::ContractRejection),
}

fn wrong_nonce(expected: Nonce, found: Nonce) -> String {
    if found < expected {
        format!("the transaction has nonce {found}, which is used. The account's next nonce is {expected}")
    } else {
        format!(
            "the transaction has nonce {found}, which is too far ahead while the account's nonce {expected} is \
             not committed. Send it again after that"
        )
    }
}

impl Rejection {
    /// Returns how long to wait before submitting the same transaction again. `None` means that retrying will
    /// not help, or that no delay is known.
    #[must_use]
    pub const fn retry_after(&self) -> Option<Duration> {
        match self {
            Self::QuotaSpent { retry_ms: Some(ms), .. } => Some(Duration::from_millis(*ms)),
            Self::PoolFull | Self::Busy | Self::DiskLow => Some(RETRY_AFTER),
            _ => None,
        }
    }

    /// Returns whether the cause is a quota that will refill or a temporary condition of the node, so that
    /// the same transaction can be submitted again. It is `false` for causes that only another transaction
    /// can remove, such as a nonce that is too far ahead.
    #[must_use]
    pub const fn is_transient(&self) -> bool {
        self.retry_after().is_some() || matches!(self, Self::Internal(_))
    }
}

impl From<DecodeError> for Rejection {
    fn from(error: DecodeError) -> Self {
        Self::Undecodable(error.0)
    }
}

impl From<InvalidTransaction> for Rejection {
    fn from(error: InvalidTransaction) -> Self {
        match error {
            InvalidTransaction::Encoding(what) => Self::Undecodable(what),
            InvalidTransaction::WrongChain { expected, found } => Self::WrongChain { expected, found },
            InvalidTransaction::Signature => Self::InvalidSignature,
            InvalidTransaction::UnknownAccount(account) => Self::UnknownAccount(account),
            InvalidTransaction::Inactive(account) => Self::AccountFrozen(account),
            InvalidTransaction::NoRole(account) => Self::NoRole(account),
            InvalidTransaction::Unauthorised(account) => Self::Unauthorised(account),
            InvalidTransaction::Quota { payer, retry_ms } => Self::QuotaSpent { payer, retry_ms },
            InvalidTransaction::Nonce { expected, found } => Self::WrongNonce { expected, found },
            InvalidTransaction::Expired { valid_until, height } => Self::Expired { valid_until, height },
            InvalidTransaction::NotYet { rules } => Self::NotYet { rules },
            InvalidTransaction::Undecided(error) => Self::Undecided(error),
            InvalidTransaction::Contract(reason) => Self::Contract(reason),
            InvalidTransaction::State(error) => Self::Internal(error.to_string()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn who_has_spent_its_quota_is_told_when_there_is_enough() {
        let spent = |retry_ms| Rejection::QuotaSpent { payer: AccountId([1; 32]), retry_ms };
        assert_eq!(spent(Some(70)).retry_after(), Some(Duration::from_millis(70)));
        assert_eq!(
            (spent(None).retry_after(), spent(None).is_transient()),
            (None, false),
            "it never comes back"
        );
        assert_eq!(Rejection::Duplicate.retry_after(), None);
    }
}
