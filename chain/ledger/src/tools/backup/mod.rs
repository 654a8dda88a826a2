//! A backup, which holds a state snapshot with its proofs and the blocks above it. It contains no keys and no
//! votes.
//!
//! ```text
//! | magic (8) | chain id (32) | snapshot id, or none | epoch ends … | manifest | table … | ranges … | an archive |
//! ```
//!
//! Each part between the chain id and the archive is a 4-byte length, followed by the response that a peer
//! would send in a state sync. The first part ends with a line for each of the [`REQUIREMENT_FILES`] that the node has.
//!
//! | file | content |
//! | --- | --- |
//! | `create.rs` | creates a backup from the files of a node that may be running |
//! | `held_files.rs` | keeps the journal's files open, so that pruning does not disturb a slow backup |
//! | `restore.rs` | verifies a backup and restores it into an empty data directory |

mod create;
mod held_files;
mod restore;

pub use create::create_backup;
pub use restore::restore_backup_with_executor;
pub(super) use restore::start_from_snapshot;

use super::error::ToolError;
use crate::error::LedgerError;
use crate::snapshot::SnapshotId;
use quorate_types::{Epoch, Height, TimestampMs};

const MAGIC: [u8; 8] = *b"QRTBACK1";

/// The empty files in a data directory with which a node records which credentials and protections its clients need. They protect the
/// ledger, so its backup has them too.
pub const REQUIREMENT_FILES: [&str; 4] =
    ["requires-tokens", "requires-client-certificates", "requires-revocation-lists", "requires-tls"];

/// A summary of a backup's content.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Backup {
    /// The backup's state snapshot. It is `None` if the chain had none yet, in which case the backup has all
    /// blocks.
    pub base: Option<SnapshotId>,
    /// The height of the backup's last block.
    pub tip: Height,
    /// The timestamp of the backup's last block.
    pub timestamp_ms: TimestampMs,
    /// The epoch of the block after the backup's last one.
    pub epoch: Epoch,
}

/// The reason why a backup could not be created or restored.
#[derive(Debug, thiserror::Error)]
pub enum BackupError {
    /// The ledger failed, a block failed verification, or the operation was cancelled.
    #[error(transparent)]
    Tool(Box<ToolError>),
    /// Reading or writing the backup stream failed.
    #[error(transparent)]
    Io(#[from] std::io::Error),
    /// The backup failed verification, or cannot be restored here. The text gives the reason.
    #[error("{0}")]
    Refused(String),
}

impl From<ToolError> for BackupError {
    fn from(error: ToolError) -> Self {
        Self::Tool(Box::new(error))
    }
}

impl From<LedgerError> for BackupError {
    fn from(error: LedgerError) -> Self {
        ToolError::of_long_work(error).into()
    }
}

fn refused(why: impl ToString) -> BackupError {
    BackupError::Refused(why.to_string())
}
