//! [`StreamError`], the error type of the stream of committed blocks and of its consumers, such as indexers.

use super::positions::{CONSUMER_NAME_BYTES_MAX, CONSUMERS_MAX};
use crate::error::LedgerError;
use quorate_types::Height;

/// A failure to read the stream of committed blocks, or to change the registry of its consumers (such as
/// indexers).
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum StreamError {
    /// The block was pruned, or state sync skipped it. This node will not have it again.
    #[error(
        "block {height} is not stored on this node, because it was pruned or skipped by state sync. The \
         first stored block is {first}. Read the missing blocks from an archive node"
    )]
    #[non_exhaustive]
    Pruned {
        /// The requested height.
        height: Height,
        /// The lowest height that this node keeps.
        first: Height,
    },
    /// Height 0 was requested. It is the genesis state and has no block.
    #[error(
        "there is no block at height 0. Start at height 1, and take the initial state from the genesis document"
    )]
    Genesis,
    /// A consumer acknowledged a block that the stream cannot have delivered yet.
    #[error("cannot acknowledge block {height}, because the last durable block is {durable}")]
    #[non_exhaustive]
    NotDelivered {
        /// The acknowledged height.
        height: Height,
        /// The highest height that the stream delivers at present.
        durable: Height,
    },
    /// The consumer's name is empty, too long or contains a character that is not allowed.
    #[error(
        "invalid consumer name. Use 1 to {} ASCII letters, digits, hyphens, underscores and dots",
        CONSUMER_NAME_BYTES_MAX
    )]
    InvalidName,
    /// [`CONSUMERS_MAX`] consumers of the block stream are already registered.
    #[error("cannot register more than {} consumers. Unregister one that is no longer used", CONSUMERS_MAX)]
    TooManyConsumers,
    /// No consumer with this name is registered.
    #[error("the consumer {0:?} is not registered. Register it before you acknowledge blocks")]
    UnknownConsumer(String),
    /// The [`Ledger`](crate::Ledger) has been dropped.
    #[error("the ledger is closed. Open it again and register the consumer there")]
    Closed,
    /// Reading the ledger or writing the consumers' positions in the block stream failed.
    #[error(transparent)]
    Ledger(#[from] LedgerError),
}
