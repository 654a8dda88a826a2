//! The inputs and outcomes of validating and executing a block.
//!
//! The crate `quorate-chain` does that work, and a program's own block executor uses the same types. Numbers such as
//! R45 are rules in `docs/internals/protocol.md`.

pub use crate::invalid_transaction::InvalidTransaction;

use crate::ids::{BlockHash, Epoch, Height, ResultHash, TimestampMs, TransactionId};
use crate::receipt::Receipt;
use crate::state::{Changes, StateError};

/// The output of executing a block.
#[derive(Debug)]
pub struct Executed {
    /// The state entries that the block changed.
    pub changes: Changes,
    /// One receipt for each transaction, in block order.
    pub receipts: Vec<Receipt>,
}

/// The properties of a parent block against which its child's header is validated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Parent {
    /// The parent's height.
    pub height: Height,
    /// The parent's hash.
    pub block: BlockHash,
    /// The parent's timestamp.
    pub timestamp_ms: TimestampMs,
    /// The hash of the result that this node obtained by executing the parent.
    pub result: ResultHash,
    /// The epoch to which the child must belong.
    pub epoch: Epoch,
}

/// The reason why a validator cannot vote for a proposed block.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum BlockError {
    /// The named header field is inconsistent with the parent block.
    #[error("the {0} in the block's header is inconsistent with the parent block")]
    Header(&'static str),
    /// The transactions do not match the count or the Merkle root in the header.
    #[error("the block's transactions do not match its header")]
    Transactions,
    /// The block exceeds the named limit, which is `transactions`, `bytes` or `work`.
    #[error("the block exceeds the chain's limit on {0} per block")]
    TooLarge(&'static str),
    /// A transaction is invalid at its position in the block.
    #[error("the block contains the invalid transaction {id}: {error}")]
    Transaction {
        /// The id of the invalid transaction.
        id: TransactionId,
        /// The reason why the transaction is invalid.
        error: InvalidTransaction,
    },
    /// The parent is the last block of its epoch and is not committed yet. The child must wait for that
    /// commit.
    // Protocol rule R45.
    #[error("cannot validate the block yet: its parent {0} ends an epoch and must be committed first")]
    EpochEnd(BlockHash),
    /// The node could not read its state. The block itself may be valid.
    #[error("{0}")]
    State(#[from] StateError),
}

impl BlockError {
    /// Returns whether the block is invalid. It returns `false` if the block only arrived too early or this
    /// node could not read its state.
    #[must_use]
    pub const fn is_peer_fault(&self) -> bool {
        !matches!(
            self,
            Self::EpochEnd(_)
                | Self::State(_)
                | Self::Transaction { error: InvalidTransaction::State(_), .. }
        )
    }
}
