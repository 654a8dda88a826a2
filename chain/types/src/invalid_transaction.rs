//! The reasons why a transaction cannot be included in a block.

use crate::decision::ProposalError;
use crate::ids::{AccountId, Height, Nonce};
use crate::state::StateError;

/// The reason why a transaction cannot be included in a block. Each reason has its own error code in the API.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum InvalidTransaction {
    /// The bytes cannot be decoded as a transaction.
    #[error("cannot decode the transaction: {0}")]
    Encoding(String),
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
    Signature,
    /// The sender, another account that a step acts for, or the sponsor that pays does not exist.
    #[error("the account {0} does not exist")]
    UnknownAccount(AccountId),
    /// The sender, another account that a step acts for, or the sponsor that pays is frozen or closed, or its
    /// organisation is.
    #[error("the account {0} cannot send transactions, because it or its organisation is frozen or closed")]
    Inactive(AccountId),
    /// The account has no role that permits sending transactions.
    #[error("the account {0} cannot send transactions, because it lacks the role member, issuer or admin")]
    NoRole(AccountId),
    /// The signatures do not authorise the sender, another account that a step acts for, or the sponsor that
    /// pays, or an unrelated key has signed.
    #[error(
        "the signatures do not authorise the account {0}: a required key is missing, or an unrelated key \
         has signed"
    )]
    Unauthorised(AccountId),
    /// The nonce is not the account's next nonce.
    #[error("the transaction has nonce {found}, but the account's next nonce is {expected}")]
    Nonce {
        /// The account's next nonce.
        expected: Nonce,
        /// The nonce in the transaction.
        found: Nonce,
    },
    /// The transaction's expiry height has passed.
    #[error(
        "the transaction has expired: it was valid until height {valid_until}, and the next block is \
         {height}"
    )]
    Expired {
        /// The last height at which the transaction could execute.
        valid_until: Height,
        /// The height of the block for which it was checked.
        height: Height,
    },
    /// The paying account or its organisation has exhausted its work quota (its allowance for the cost of
    /// transactions).
    #[error("the account {payer} or its organisation has exhausted its work quota. {}", retry_advice(*.retry_ms))]
    Quota {
        /// The account whose quota pays.
        payer: AccountId,
        /// The time in milliseconds until the quota suffices, if nothing else uses it. `None` means that it
        /// never will.
        retry_ms: Option<u64>,
    },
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
    Undecided(#[from] ProposalError),
    /// The node could not read its state. The transaction itself may be valid.
    #[error("{0}")]
    State(#[from] StateError),
    /// The transaction calls or creates a contract, and cannot run in this block.
    #[error("{0}")]
    Contract(#[from] crate::contracts::ContractRejection),
}

pub(crate) fn retry_advice(after: Option<u64>) -> String {
    after.map_or_else(
        || "With the current chain parameters, the quota will never cover this transaction".into(),
        |ms| format!("Try again in {ms} ms"),
    )
}

impl InvalidTransaction {
    /// Returns whether the transaction is invalid in every state, which means that an honest peer would never
    /// have forwarded it.
    #[must_use]
    pub const fn is_peer_fault(&self) -> bool {
        matches!(self, Self::Encoding(_) | Self::WrongChain { .. } | Self::Signature)
    }
}
