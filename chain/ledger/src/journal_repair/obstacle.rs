//! The reasons why a damaged segment is not repaired.

use crate::error::LedgerError;
use quorate_types::Height;
use quorate_types::service::ServiceId;

/// The reason why an attempt to repair a segment has failed. Each may pass, so the repair is tried again.
#[derive(Debug, thiserror::Error)]
pub(super) enum Obstacle {
    #[error(
        "no connected peer has supplied block {0}. Add a node that has this block with --peer, such as an \
         observer that was restored from a backup"
    )]
    Unavailable(Height),
    #[error(
        "the receipts of block {0} cannot be computed again, because this node has pruned the state before it or \
         lost earlier blocks, and too few validators have supplied them. Validators of release 0.6.0 do not. Wait until \
         the block is pruned, or replace the ledger"
    )]
    NoState(Height),
    #[error(
        "the commit of block {0} does not fit into its damaged place with any peer's proof. Add another node with \
         --peer, or replace the ledger"
    )]
    NoRoom(Height),
    #[error(
        "block {0} must be executed again with the service {1}, which this program does not have. Start the node with \
         a program that also has {1}, or replace the ledger"
    )]
    NoService(Height, ServiceId),
    #[error("the next segment of the journal must be repaired first")]
    NeedsSuccessor,
    #[error("the repair needs {0} MiB of free disk space, including twice disk_reserve_bytes")]
    DiskSpace(u64),
    #[error(transparent)]
    Failed(LedgerError),
}

impl Obstacle {
    /// Returns whether a block cannot be executed because the state before it is pruned, or depends on a damaged record.
    pub(super) fn is_missing_state(&self) -> bool {
        match self {
            Self::Failed(LedgerError::Journal(error)) => error.is_damage(),
            obstacle => matches!(obstacle, Self::NoState(_)),
        }
    }

    /// Returns a description that omits the node's file paths.
    pub(super) fn for_clients(&self) -> String {
        match self {
            Self::Failed(_) => "the last attempt has failed, and the node's log gives the cause".to_owned(),
            _ => self.to_string(),
        }
    }
}

impl<E: Into<LedgerError>> From<E> for Obstacle {
    fn from(error: E) -> Self {
        Self::Failed(error.into())
    }
}
