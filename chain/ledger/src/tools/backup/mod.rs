//! A backup: a base with its proofs, and the blocks above it. No key and no vote is in it.
//!
//! ```text
//! | magic (8) | chain id (32) | the base's name, or none | ends of epochs … | note | table … | ranges … | an archive |
//! ```
//!
//! Each part between chain id and archive is a length (4) and what a source of a state transfer answers.
//!
//! | file | what |
//! | --- | --- |
//! | `create.rs` | from the files of a node that may be running |
//! | `restore.rs` | into an empty data folder, believing nothing |

mod create;
mod restore;

pub use create::create_backup;
pub(super) use restore::plant;
pub use restore::{restore_backup, restore_backup_with_executor};

use super::error::ToolError;
use crate::error::LedgerError;
use crate::snapshot::BaseId;
use quorate_types::{Epoch, Height, TimestampMs};

const MAGIC: [u8; 8] = *b"QRTBACK1";

/// What a backup holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Backup {
    /// `None`: the chain was too young for one, and all its blocks are there.
    pub base: Option<BaseId>,
    /// The last block.
    pub tip: Height,
    /// Its time.
    pub timestamp_ms: TimestampMs,
    /// The epoch of the next one.
    pub epoch: Epoch,
}

/// Why a backup is not made, or not restored.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum BackupError {
    /// The ledger failed, a block does not hold, or the work was stopped.
    #[error(transparent)]
    Tool(Box<ToolError>),
    /// The stream failed.
    #[error(transparent)]
    Io(#[from] std::io::Error),
    /// It does not prove itself.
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
