//! The errors of the ledger and its state store, and whether the node can continue after each.

use crate::options::IndexLevel;
use quorate_journal::{self as journal, ResourceShortage};
use quorate_types::ids::{BlockHash, ChainId, Height, ResultHash};
use quorate_types::state::StateError;
use std::path::{Path, PathBuf};

/// An error from opening, reading or writing the ledger.
#[derive(Debug, thiserror::Error)]
pub enum LedgerError {
    /// Another process has locked the data directory.
    #[error("{0} is in use by another process. Stop that process, or use another directory")]
    Locked(PathBuf),
    /// The data directory holds another chain.
    #[error(
        "{path} holds the chain {found}, but the genesis document is for {expected}. Check that the genesis \
         document is the right one. If it is, move chain, state and journal/chain out of that directory, \
         but leave journal/votes (the vote log) in place"
    )]
    OtherChain {
        /// The data directory.
        path: PathBuf,
        /// The chain of the genesis document.
        expected: ChainId,
        /// The chain id that the data directory names.
        found: String,
    },
    /// The data directory's `chain` file cannot be parsed. It is safe to delete, because the journal also
    /// names the chain.
    #[error(
        "{0} is damaged: it should contain the chain id and the data format version. Delete this file. The \
         node recreates it after checking that the journal belongs to this chain"
    )]
    ChainFile(PathBuf),
    /// The journal failed or is damaged.
    #[error("{}", journal_failure(.0))]
    Journal(journal::Error),
    /// sled failed or holds a damaged value.
    #[error("{0}")]
    Store(#[from] StoreError),
    /// The state does not match its root hash, or could not be read.
    #[error("{0}")]
    State(StateError),
    /// The requested state or block is at a height that this node does not keep.
    #[error(
        "this node keeps the requested data only for heights {first} to {last}. Request a height in that \
         range"
    )]
    Pruned {
        /// The lowest height that can be read.
        first: Height,
        /// The highest height that can be read, which is the tip.
        last: Height,
    },
    /// The query needs an index that this node does not keep.
    #[error(
        "this node does not index {what} (index = {own}). Query a node with index = {level}, or change this \
         node's setting"
    )]
    NotIndexed {
        /// A description of the requested data.
        what: &'static str,
        /// The lowest index level that can answer the query.
        level: IndexLevel,
        /// This node's index level.
        own: IndexLevel,
    },
    /// The running ledger has stopped because it found damaged data or could not use its state store, or one
    /// of its threads could not start or panicked. The next start rebuilds a damaged state store.
    #[error(
        "the ledger has stopped: {0}. Restart the node, which rebuilds a damaged state store. If the error \
         returns, run `quorate ledger verify`"
    )]
    Failed(String),
    /// The data directory has a format version that this release does not support.
    #[error(
        "{path} has format {found}, but this release uses data format {expected}. If the directory's format \
         is higher, install a newer release. If it is lower, run `quorate ledger export` with the release \
         that wrote it, move the old ledger aside but leave journal/votes (the vote log) in place, and run \
         `quorate ledger import`"
    )]
    OtherFormat {
        /// The data directory.
        path: PathBuf,
        /// The format version of the data directory.
        found: String,
        /// The latest format version that this release supports.
        expected: u32,
    },
    /// The caller cancelled the opening of the ledger. The next opening continues the work.
    #[error("opening the ledger was interrupted. It continues at the next start")]
    Interrupted,
    /// A file other than the journal and the state store could not be read or written.
    #[error("{path}: {source}{}", ResourceShortage::advice(source))]
    Io {
        /// The file on which the operation failed.
        path: PathBuf,
        /// The operating system's error.
        source: std::io::Error,
    },
    /// The stored data is inconsistent, and rebuilding the state store from the journal did not repair it.
    #[error("the ledger is damaged at height {height}: {what}")]
    Damaged {
        /// The first height that is affected.
        height: Height,
        /// A description of the damage.
        what: String,
    },
    /// The caller tried to commit a block that it has not executed.
    #[error("block {0} has not been executed on top of the latest committed block")]
    NotExecuted(BlockHash),
    /// The parent block ends its epoch, so it must be committed before a child can be executed (rule R45 in
    /// `docs/internals/protocol.md`).
    #[error("block {0} ends an epoch and must be committed before its child can be executed")]
    EpochEnd(BlockHash),
    /// The commit certificate, or the chain of headers that leads to the certified block, does not match the
    /// block.
    #[error("the commit certificate does not match block {0}")]
    Certificate(BlockHash),
    /// This node's execution of a block gave a different result from the one that a quorum certified (R36).
    #[error(
        "this node's execution of block {height} gave the result {own}, but the validators certified \
         {certified}"
    )]
    Diverged {
        /// The height whose results differ.
        height: Height,
        /// The result of this node's execution.
        own: ResultHash,
        /// The result that the validators certified.
        certified: ResultHash,
    },
    /// The limit of executed but uncommitted blocks is reached. None can be dropped, because each is needed
    /// by the next.
    #[error("cannot execute another block, because {0} executed blocks are already waiting to be committed")]
    OverlaysFull(usize),
}

impl LedgerError {
    /// Returns whether the node must stop voting, because continuing could lose data or fork the chain. Only
    /// the rejection of a request, such as one for a pruned height, is not fatal. `Diverged` and every I/O
    /// error count as fatal, even if the call changed nothing.
    #[must_use]
    pub const fn is_fatal(&self) -> bool {
        !matches!(
            self,
            Self::NotExecuted(_)
                | Self::EpochEnd(_)
                | Self::Certificate(_)
                | Self::OverlaysFull(_)
                | Self::Pruned { .. }
                | Self::NotIndexed { .. }
        )
    }

    /// Returns the resource shortage, such as a full disk, that caused this error, if there is one.
    #[must_use]
    pub fn resource_shortage(&self) -> Option<ResourceShortage> {
        match self {
            Self::Io { source, .. } | Self::Journal(journal::Error::Io { source, .. }) => {
                ResourceShortage::from_io_error(source)
            }
            _ => None,
        }
    }

    /// Returns whether a resource shortage that may end by itself caused this error, so that the call may succeed later.
    pub(crate) fn is_temporary_shortage(&self) -> bool {
        self.resource_shortage().is_some_and(ResourceShortage::is_temporary)
    }

    /// Returns the free disk space that the failed operation needs, in bytes, if it has estimated that amount.
    #[must_use]
    pub fn needed_free_bytes(&self) -> Option<u64> {
        match self {
            Self::Io { source, .. } => {
                source.get_ref()?.downcast_ref::<NoRoomToMigrate>().map(|error| error.needed)
            }
            Self::Journal(error) => error.needed_free_bytes(),
            _ => None,
        }
    }

    /// Returns whether a lookup failed because it needs a damaged index file, which the ledger is rebuilding.
    pub(crate) fn is_index_rebuilding(&self) -> bool {
        let Self::Io { source, .. } = self else { return false };
        source.get_ref().is_some_and(|cause| cause.is::<IndexRebuilding>())
    }

    /// Returns whether a read failed because of damage that the node repairs while it runs, which is in an index file
    /// or in the journal. The ledger keeps running although [`Self::is_fatal`] is true, so repeat the read later.
    #[must_use]
    pub fn is_under_repair(&self) -> bool {
        self.is_index_rebuilding() || matches!(self, Self::Journal(error) if error.is_damage())
    }

    pub(crate) fn index_rebuilding(path: PathBuf, what: String) -> Self {
        let source = std::io::Error::new(std::io::ErrorKind::ResourceBusy, IndexRebuilding(what));
        Self::Io { path, source }
    }

    /// Returns whether rebuilding the state store from the journal may repair this error.
    pub(super) const fn is_of_store(&self) -> bool {
        matches!(self, Self::Store(_) | Self::State(_) | Self::Damaged { .. })
    }
}

/// Returns the error for inconsistent data at a height.
pub(crate) fn damaged(height: Height, what: impl ToString) -> LedgerError {
    LedgerError::Damaged { height, what: what.to_string() }
}

/// Returns the error for a block that the ledger should have, but does not.
pub(crate) fn missing_block(height: Height) -> LedgerError {
    damaged(height, "the block is missing from the ledger")
}

/// The cause of a full-disk error that the state store's migration from an older release returns before it
/// writes anything.
#[derive(Debug, thiserror::Error)]
#[error("migrating the state store needs {needed} bytes of free disk space, but only {free} bytes are free")]
pub(crate) struct NoRoomToMigrate {
    pub(crate) needed: u64,
    pub(crate) free: u64,
}

/// The cause of a failed lookup in an index file that is being rebuilt, with a description of the damage.
#[derive(Debug, thiserror::Error)]
#[error("{0}. The node is rebuilding it, so retry later or query another node")]
struct IndexRebuilding(String);

/// A failure of the state store, or a damaged value in it.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum StoreError {
    /// The storage engine reported an error.
    #[error("state store error: {0}")]
    Failed(String),
    /// A stored value does not match its checksum.
    #[error("the state store has a damaged value in the table {table} at the key {key}")]
    Damaged {
        /// The table that holds the damaged value.
        table: &'static str,
        /// The key of the damaged value, in hex.
        key: String,
    },
}

/// Describes a failure of the block journal or of a vote log, whose directory is named `votes` or `votes-ID`.
fn journal_failure(error: &journal::Error) -> String {
    let is_vote_log = |segment: &Path| {
        let directory = segment.parent().and_then(Path::file_name);
        directory.is_some_and(|name| name.as_encoded_bytes().starts_with(b"votes"))
    };
    match error {
        journal::Error::Corrupt { path, .. } if is_vote_log(path) => format!(
            "cannot use the vote log: {error}. Its key must not vote again. Give the validator new keys with \
             `quorate validator renew`"
        ),
        journal::Error::Io { path, .. } if is_vote_log(path) && error.is_damage() => format!(
            "cannot use the vote log: {error}. If it stays unreadable, give the validator new keys with \
             `quorate validator renew`"
        ),
        _ => format!("cannot use the journal: {error}"),
    }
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
        assert_eq!((error.resource_shortage(), error.is_of_store()), (Some(ResourceShortage::Space), false));
        assert!(error.to_string().ends_with(&ResourceShortage::Space.to_string()), "{error}");
    }
}
