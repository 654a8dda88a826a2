//! Errors in creating, reading and combining final signed statements.

use crate::message::Invalid;
use quorate_types::codec::DecodeError;
use quorate_types::{BlockHash, ChainId, Epoch, Height, PublicKey};

/// The reason why a final signed statement cannot be created, read or used.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SealError {
    /// The vote log is incomplete, so a statement based on it could omit a committed block (R47).
    #[error("the key has signed more than its vote record holds")]
    Lost,
    /// A vote log or statement is from a later epoch than the ledger, which therefore lacks the validator set to
    /// verify it.
    #[error("it is of epoch {found}, and the ledger ends in epoch {ledger}")]
    Ahead {
        /// The epoch of the vote log or statement.
        found: Epoch,
        /// The epoch of the ledger's next block.
        ledger: Epoch,
    },
    /// The data does not begin with the header of a final signed statement.
    #[error("this is no seal")]
    Magic,
    /// The statement has the given format version, which this program does not support.
    #[error("the seal has format {0}, which this program does not know")]
    Version(u16),
    /// The statement cannot be decoded because it is truncated or corrupted.
    #[error("the seal is damaged or cut short ({0})")]
    Damaged(#[from] DecodeError),
    /// The statement belongs to another chain, which has the given id.
    #[error("the seal is of another chain, {0}")]
    Chain(ChainId),
    /// The statement lacks a valid final signature from the given key.
    ///
    /// This includes an ordinary ViewChange that is presented as a final statement, and a wrong validator index.
    #[error("the key {0} has not signed this seal")]
    Signature(PublicKey),
    /// The statement's certificates do not prove its claims.
    #[error("the seal does not hold: {0}")]
    Invalid(#[from] Invalid),
    /// A block between the ledger's tip and the end of the chain is in none of the statements.
    #[error("block {height} ({block}) is in no seal and not in the ledger")]
    Missing {
        /// The height of the highest missing block.
        height: Height,
        /// The hash of the highest missing block.
        block: BlockHash,
    },
    /// The inputs certify different blocks at the given height, which shows that more than f validators have double
    /// signed.
    #[error("seals and ledger certify different blocks at height {0}")]
    Fork(Height),
}
