//! Why a tool ends early.

use super::archive::ArchiveError;
use super::chain_checks::LinkError;
use crate::error::LedgerError;
use quorate_types::ids::{BlockHash, ChainId, Height};
use std::path::PathBuf;

/// Why a tool ends early. The text is for the operator.
#[derive(Debug, thiserror::Error)]
pub enum ToolError {
    /// The ledger failed, is locked, or is of another chain.
    #[error(transparent)]
    Ledger(#[from] LedgerError),
    /// There is nothing to look at.
    #[error(
        "there is no ledger in {0}. Check that this is the `data` directory of a node that has been started \
         before"
    )]
    NoLedger(PathBuf),
    /// [`Progress`](super::Progress) said so.
    #[error("the command was interrupted before it finished. No data was damaged")]
    Interrupted,
    /// The archive can't be read, or not written.
    #[error(transparent)]
    Archive(#[from] ArchiveError),
    /// A block of the archive does not prove itself.
    #[error("archive record {record} at byte {offset}: block {height} is rejected: {why}")]
    Refused {
        /// Number of the record, from 0.
        record: u64,
        /// Where it begins in the stream.
        offset: u64,
        /// The block's height.
        height: Height,
        /// What does not hold.
        why: LinkError,
    },
    /// The own execution of a certified block gave something else, or the ledger failed with it.
    #[error("archive record {record} at byte {offset}: cannot import block {height}: {source}")]
    Import {
        /// Number of the record, from 0.
        record: u64,
        /// Where it begins in the stream.
        offset: u64,
        /// The block's height.
        height: Height,
        /// What the ledger said.
        source: LedgerError,
    },
    /// The archive is of another chain.
    #[error("the archive is for the chain {found}, but the ledger is for {expected}")]
    OtherChain {
        /// The ledger's.
        expected: ChainId,
        /// The archive's.
        found: ChainId,
    },
    /// The archive has another block at a height of the ledger: one of the two is not of this chain.
    #[error(
        "the archive conflicts with the ledger at height {height}: the archive has the block {archived}, \
         but the ledger has {own}"
    )]
    Fork {
        /// Where they differ.
        height: Height,
        /// The archive's block.
        archived: BlockHash,
        /// The ledger's block.
        own: BlockHash,
    },
    /// The archive begins above what the ledger can take next.
    #[error(
        "the archive begins at height {first}, but the ledger needs block {next} next. Import an archive \
         with the earlier blocks first"
    )]
    Gap {
        /// The archive's first height.
        first: Height,
        /// The height that the ledger can take.
        next: Height,
    },
    /// The heights that are asked for are not there.
    #[error("the heights {from} to {to} are not a range within the ledger, whose last block is {tip}")]
    Heights {
        /// The first one asked for.
        from: Height,
        /// The last one.
        to: Height,
        /// The ledger's last.
        tip: Height,
    },
    /// A block of the own ledger does not prove itself: it is not handed on.
    #[error("block {height} of this ledger fails verification ({why}). Run `quorate ledger verify`")]
    Unproven {
        /// Which one.
        height: Height,
        /// What does not hold.
        why: LinkError,
    },
    /// The journal, which the store would be made from, is damaged.
    #[error(
        "cannot rebuild the state store, because the journal is damaged in {places} places. The first is: \
         {first}. Nothing was changed. Run `quorate ledger verify` for details, then replace the ledger as \
         docs/operating/ledger-tools.md describes"
    )]
    JournalDamaged {
        /// How many places.
        places: u64,
        /// The first of them.
        first: String,
    },
}

impl ToolError {
    /// Of work that the tool's progress may have stopped.
    pub(super) fn of_long_work(error: LedgerError) -> Self {
        match error {
            LedgerError::Interrupted => Self::Interrupted,
            other => other.into(),
        }
    }
}
