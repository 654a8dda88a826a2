//! Errors in creating, reading and combining validators' signed statements of their last blocks, from which disaster
//! recovery starts a new chain. Rules such as R47 are in `docs/internals/protocol.md`.

use crate::message::Invalid;
use quorate_types::codec::DecodeError;
use quorate_types::{BlockHash, ChainId, Epoch, Height, PublicKey};

/// The reason why a validator's final signed statement (its report of its last blocks, for disaster recovery)
/// cannot be created, read or used.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum FinalStatementError {
    /// The vote log is incomplete, so a disaster recovery statement based on it could omit a committed block
    /// (R47).
    #[error(
        "the vote log is incomplete, because the consensus key has signed messages that are missing from it"
    )]
    Lost,
    /// A vote log or a validator's disaster recovery statement is from a later epoch than the ledger, which
    /// therefore lacks the validator set to verify it.
    #[error(
        "the ledger lacks blocks: the vote log or final signed statement is from epoch {found}, but the \
         ledger ends in epoch {ledger}"
    )]
    Ahead {
        /// The epoch that was found in the vote log or in the validator's signed statement of its last block.
        /// It is later than the ledger's epoch.
        found: Epoch,
        /// The epoch of the ledger's next block.
        ledger: Epoch,
    },
    /// The data does not begin with the header of a validator's final signed statement for disaster recovery.
    #[error("the file is not a final signed statement, as written by `quorate validator seal`")]
    Magic,
    /// The disaster recovery statement has the given format version, which this program does not support.
    #[error("the final signed statement has format version {0}, which this release of Quorate cannot read")]
    Version(u16),
    /// The disaster recovery statement cannot be decoded because it is truncated or corrupted.
    #[error("the final signed statement is damaged or truncated ({0})")]
    Damaged(#[from] DecodeError),
    /// The disaster recovery statement belongs to another chain, which has the given id.
    #[error("the final signed statement belongs to a different chain, with the id {0}")]
    Chain(ChainId),
    /// The disaster recovery statement lacks a valid final signature from the given key.
    ///
    /// This includes an ordinary ViewChange that is presented as a final statement, and a wrong validator index.
    #[error(
        "the final signed statement does not have a valid signature from the consensus key {0} that it \
         names"
    )]
    Signature(PublicKey),
    /// The certificates in the disaster recovery statement do not prove the highest blocks that it claims.
    #[error("the final signed statement failed verification: {0}")]
    Invalid(#[from] Invalid),
    /// A block between the ledger's tip and the end of the chain is in none of the surviving validators'
    /// disaster recovery statements.
    #[error(
        "block {height} ({block}) is needed for the recovery, but is neither in the ledger nor in any \
         final signed statement"
    )]
    Missing {
        /// The height of the highest missing block.
        height: Height,
        /// The hash of the highest missing block.
        block: BlockHash,
    },
    /// The ledger and the disaster recovery statements certify different blocks at the given height, which
    /// shows that more than f validators have double signed.
    #[error(
        "the old chain has forked: the final signed statements and the ledger certify different blocks at \
         height {0}"
    )]
    Fork(Height),
}
