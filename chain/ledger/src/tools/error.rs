//! The errors of the ledger tools.

use super::archive::ArchiveError;
use super::chain_checks::LinkError;
use crate::error::LedgerError;
use quorate_types::ids::{BlockHash, ChainId, Height};
use std::path::PathBuf;

/// The reason why a ledger tool failed. The messages are written for operators.
#[derive(Debug, thiserror::Error)]
pub enum ToolError {
    /// The ledger failed, is locked, or is of another chain.
    #[error(transparent)]
    Ledger(#[from] LedgerError),
    /// The data directory contains no ledger.
    #[error(
        "there is no ledger in {0}. Check that this is the `data` directory of a node that has been started \
         before"
    )]
    NoLedger(PathBuf),
    /// The node is replacing its journal with one that has earlier blocks, or was stopped during that.
    #[error(
        "the node has not finished adding fetched blocks to the journal in {0}. Start the node if it is stopped, \
         wait until it serves clients, and try again"
    )]
    Replacing(PathBuf),
    /// The [`Progress`](super::Progress) callback cancelled the ledger operation.
    #[error("the command was interrupted before it finished. No data was damaged")]
    Interrupted,
    /// The archive could not be read or written.
    #[error(transparent)]
    Archive(#[from] ArchiveError),
    /// A block of the archive failed verification.
    #[error("archive record {record} at byte {offset}: block {height} is rejected: {why}")]
    Refused {
        /// Number of the archive's record, from 0.
        record: u64,
        /// The record's byte offset in the archive.
        offset: u64,
        /// The block's height.
        height: Height,
        /// The check that failed.
        why: LinkError,
    },
    /// Executing a certified block from an archive gave a different result, or the ledger failed while
    /// importing it.
    #[error("archive record {record} at byte {offset}: cannot import block {height}: {source}")]
    Import {
        /// The number of the archive's record, from 0.
        record: u64,
        /// The record's byte offset in the archive.
        offset: u64,
        /// The block's height.
        height: Height,
        /// The ledger's error.
        source: LedgerError,
    },
    /// The archive is of another chain.
    #[error("the archive is for the chain {found}, but the ledger is for {expected}")]
    OtherChain {
        /// The ledger's chain id.
        expected: ChainId,
        /// The archive's chain id.
        found: ChainId,
    },
    /// The archive and the ledger have different blocks at the same height, so one of them is not from this
    /// chain.
    #[error(
        "the archive conflicts with the ledger at height {height}: the archive has the block {archived}, \
         but the ledger has {own}"
    )]
    Fork {
        /// The height at which the blocks differ.
        height: Height,
        /// The hash of the archive's block.
        archived: BlockHash,
        /// The hash of the ledger's block.
        own: BlockHash,
    },
    /// The archive starts above the next height that the ledger needs.
    #[error(
        "the archive begins at height {first}, but the ledger needs block {next} next. Import an archive \
         with the earlier blocks first"
    )]
    Gap {
        /// The archive's first height.
        first: Height,
        /// The next height that the ledger needs.
        next: Height,
    },
    /// The requested range of heights is not within the ledger.
    #[error("the heights {from} to {to} are not a range within the ledger, whose last block is {tip}")]
    Heights {
        /// The first requested height.
        from: Height,
        /// The last requested height.
        to: Height,
        /// The height of the ledger's last block.
        tip: Height,
    },
    /// A block of this node's own ledger failed verification, so it was not exported.
    #[error("block {height} of this ledger fails verification ({why}). Run `quorate ledger verify`")]
    Unproven {
        /// The height of the invalid block.
        height: Height,
        /// The check that failed.
        why: LinkError,
    },
    /// The state store cannot be rebuilt, because the journal is damaged.
    #[error(
        "cannot rebuild the state store, because the journal is damaged in {places} places. The first is: \
         {first}. Nothing was changed. Run `quorate ledger verify` for details, then replace the ledger as \
         docs/operating/ledger-tools.md describes"
    )]
    JournalDamaged {
        /// The number of damaged places in the journal.
        places: u64,
        /// A description of the first damaged place.
        first: String,
    },
}

impl ToolError {
    /// Converts the error of a long-running ledger call, and maps a cancellation to `ToolError::Interrupted`.
    pub(super) fn of_long_work(error: LedgerError) -> Self {
        match error {
            LedgerError::Interrupted => Self::Interrupted,
            other => other.into(),
        }
    }
}
