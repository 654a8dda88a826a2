//! Why there is no seal, or no end of the chain that follows from seals.

use crate::message::Invalid;
use quorate_types::codec::DecodeError;
use quorate_types::{BlockHash, ChainId, Epoch, Height, PublicKey};

/// Why a seal cannot be made, read or used.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SealError {
    /// The record is not whole (R47), so its last word could hide a Commit.
    #[error("the key has signed more than its vote record holds")]
    Lost,
    /// A record or a seal is of a later epoch than the ledger, which lacks that epoch's set.
    #[error("it is of epoch {found}, and the ledger ends in epoch {ledger}")]
    Ahead {
        /// That of the record or seal.
        found: Epoch,
        /// That of the ledger's next block.
        ledger: Epoch,
    },
    /// The bytes are something else.
    #[error("this is no seal")]
    Magic,
    /// Another program wrote it.
    #[error("the seal has format {0}, which this program does not know")]
    Version(u16),
    /// The bytes are cut short or changed.
    #[error("the seal is damaged or cut short ({0})")]
    Damaged(#[from] DecodeError),
    /// It ends another chain.
    #[error("the seal is of another chain, {0}")]
    Chain(ChainId),
    /// It is an ordinary ViewChange, or somebody else's.
    #[error("the key {0} has not signed this seal")]
    Signature(PublicKey),
    /// Its certificates do not prove what it claims.
    #[error("the seal does not hold: {0}")]
    Invalid(#[from] Invalid),
    /// A block between the ledger's tip and the anchor is in no seal.
    #[error("block {height} ({block}) is in no seal and not in the ledger")]
    Missing {
        /// The highest one that is missing.
        height: Height,
        /// Its hash.
        block: BlockHash,
    },
    /// Certificates contradict each other: more than f validators have lied.
    #[error("seals and ledger certify different blocks at height {0}")]
    Fork(Height),
}
