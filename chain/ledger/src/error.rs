//! What can go wrong with the ledger and its store, and whether the node can go on.

use crate::options::IndexLevel;
use quorate_journal::{self as journal, Lack};
use quorate_types::ids::{BlockHash, ChainId, Height, ResultHash};
use quorate_types::state::StateError;
use std::path::PathBuf;

/// Everything that can go wrong.
#[derive(Debug, thiserror::Error)]
pub enum LedgerError {
    /// Another process has the folder.
    #[error("{0} is in use by another process. Stop that process, or use another directory")]
    Locked(PathBuf),
    /// The folder holds another chain.
    #[error(
        "{path} holds the chain {found}, but the genesis document is for {expected}. Check that the genesis \
         document is the right one. If it is, move chain, state and journal/chain out of that directory, \
         but leave journal/votes (the vote log) in place"
    )]
    OtherChain {
        /// The folder.
        path: PathBuf,
        /// The chain of the genesis document.
        expected: ChainId,
        /// The chain in the folder.
        found: String,
    },
    /// The file that says whose the data folder is says nothing that makes sense. It may be removed: the journal's
    /// files say it too.
    #[error(
        "{0} is damaged: it should contain the chain id and the data format version. Delete this file. The \
         node recreates it after checking that the journal belongs to this chain"
    )]
    ChainFile(PathBuf),
    /// The journal failed or is damaged.
    #[error("cannot use the block journal: {0}")]
    Journal(journal::Error),
    /// sled failed or holds a damaged value.
    #[error("{0}")]
    Store(#[from] StoreError),
    /// The state does not fit its root, or could not be read.
    #[error("{0}")]
    State(StateError),
    /// A state or a block of a height that is not kept.
    #[error(
        "this node keeps the requested data only for heights {first} to {last}. Request a height in that \
         range"
    )]
    Pruned {
        /// The lowest height that can be read.
        first: Height,
        /// The highest: the tip's.
        last: Height,
    },
    /// This node does not index what is asked for.
    #[error(
        "this node does not index {what} (index = {own}). Query a node with index = {level}, or change this \
         node's setting"
    )]
    NotIndexed {
        /// What was asked for.
        what: &'static str,
        /// The level that has it.
        level: IndexLevel,
        /// The node's.
        own: IndexLevel,
    },
    /// Something stored turned out damaged while the ledger was running. The next opening makes it again.
    #[error(
        "the ledger has stopped: {0}. Restart the node, which rebuilds a damaged state store. If the error \
         returns, run `quorate ledger verify`"
    )]
    Failed(String),
    /// The folder is of an older program.
    #[error(
        "{path} has format {found}, but this release uses data format {expected}. If the directory's format \
         is higher, install a newer release. If it is lower, run `quorate ledger export` with the release \
         that wrote it, move the old ledger aside but leave journal/votes (the vote log) in place, and run \
         `quorate ledger import`"
    )]
    OtherFormat {
        /// The folder.
        path: PathBuf,
        /// What is there.
        found: String,
        /// This program's.
        expected: u32,
    },
    /// Opening was stopped by who asked for it; the next one goes on.
    #[error("opening the ledger was interrupted. It continues at the next start")]
    Interrupted,
    /// A file beside journal and store could not be read or written.
    #[error("{path}: {source}{}", Lack::next_step(source))]
    Io {
        /// Which file.
        path: PathBuf,
        /// Why.
        source: std::io::Error,
    },
    /// What is stored contradicts itself, and a rebuild from the journal did not help.
    #[error("the ledger is damaged at height {height}: {what}")]
    Damaged {
        /// From which height on.
        height: Height,
        /// What is wrong.
        what: String,
    },
    /// The caller commits what it has not executed.
    #[error("block {0} has not been executed on top of the latest committed block")]
    NotExecuted(BlockHash),
    /// The parent ends its epoch and is not committed yet: no child is executed before (R45).
    #[error("block {0} ends an epoch and must be committed before its child can be executed")]
    EpochEnd(BlockHash),
    /// The certificate, or the path of headers to its block, does not fit the block.
    #[error("the commit certificate does not match block {0}")]
    Certificate(BlockHash),
    /// A quorum certified another result than the own execution gave (R36).
    #[error(
        "this node's execution of block {height} gave the result {own}, but the validators certified \
         {certified}"
    )]
    Diverged {
        /// The height whose results differ.
        height: Height,
        /// The own result.
        own: ResultHash,
        /// The certified one.
        certified: ResultHash,
    },
    /// So many executed blocks wait for their commit, each needed by the next, that no more fit.
    #[error("cannot execute another block, because {0} executed blocks are already waiting to be committed")]
    OverlaysFull(usize),
    /// Too many bodies wait for a commit. This is never returned, because the journal keeps any number of them.
    #[error("cannot store another block, because {0} blocks are already waiting to be committed")]
    BodiesFull(usize),
}

impl LedgerError {
    /// Whether the node must stop voting: going on could lose or fork. Refusals that changed nothing are not.
    #[must_use]
    pub const fn is_fatal(&self) -> bool {
        !matches!(
            self,
            Self::NotExecuted(_)
                | Self::EpochEnd(_)
                | Self::Certificate(_)
                | Self::OverlaysFull(_)
                | Self::BodiesFull(_)
                | Self::Pruned { .. }
                | Self::NotIndexed { .. }
        )
    }

    /// What the machine lacks, if that is all there is to it.
    #[must_use]
    pub fn lack(&self) -> Option<Lack> {
        match self {
            Self::Io { source, .. } | Self::Journal(journal::Error::Io { source, .. }) => Lack::of(source),
            _ => None,
        }
    }

    /// Returns the free disk space that the failed operation needs, in bytes, if it has estimated that amount.
    #[must_use]
    pub fn needed_free_bytes(&self) -> Option<u64> {
        let Self::Io { source, .. } = self else { return None };
        source.get_ref()?.downcast_ref::<NoRoomToMigrate>().map(|error| error.needed)
    }

    /// Whether making the store again from the journal may help.
    pub(super) const fn is_of_store(&self) -> bool {
        matches!(self, Self::Store(_) | Self::State(_) | Self::Damaged { .. })
    }
}

/// The cause of a full-disk error that the store's migration returns before it writes anything.
#[derive(Debug, thiserror::Error)]
#[error("migrating the state store needs {needed} bytes of free disk space, but only {free} bytes are free")]
pub(crate) struct NoRoomToMigrate {
    pub(crate) needed: u64,
    pub(crate) free: u64,
}

/// A store that failed, or a value that is not what was written.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum StoreError {
    /// The store's own failure.
    #[error("state store error: {0}")]
    Failed(String),
    /// A value that does not fit its checksum.
    #[error("the state store has a damaged value in the table {table} at the key {key}")]
    Damaged {
        /// Which table.
        table: &'static str,
        /// The key, hex.
        key: String,
    },
}

impl From<StateError> for LedgerError {
    fn from(error: StateError) -> Self {
        match error {
            StateError::Pruned { first, last } => Self::Pruned { first, last },
            other => Self::State(other),
        }
    }
}

impl From<journal::Error> for LedgerError {
    fn from(error: journal::Error) -> Self {
        match error {
            journal::Error::Locked { path } => Self::Locked(path),
            other => Self::Journal(other),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_the_machine_lacks_is_no_damage_of_the_store() {
        let source = std::io::Error::from(std::io::ErrorKind::StorageFull);
        let error = LedgerError::Io { path: "/data".into(), source };
        assert_eq!((error.lack(), error.is_of_store()), (Some(Lack::Space), false));
        assert!(error.to_string().ends_with(&Lack::Space.to_string()), "{error}");
    }
}
