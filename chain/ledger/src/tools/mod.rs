//! Tools that an operator runs on the ledger of a stopped node. Each takes the ledger's lock, except for
//! creating a backup.
//!
//! | file | content |
//! | --- | --- |
//! | `verify/` | finds all damage, and changes nothing |
//! | `stats.rs` | counts the ledger's content, and changes nothing |
//! | `repair.rs` | rebuilds the state store from the journal |
//! | `export.rs` `import.rs` | export and import blocks with their certificates, in the format of `archive/` |
//! | `backup/` | a state snapshot and the blocks above it, created while the node runs |
//! | `final_blocks.rs` `history/` | the final state and the block history for a successor chain |
//! | `chain_checks.rs` | verifies a block against its parent and its certificate |
//! | `pages.rs` | iterates over a table, continuing past damaged entries |
//! | `store_opening.rs` | opens the state store, and tells its damage from a resource shortage |
//! | `error.rs` | the errors of the tools |

mod archive;
mod backup;
mod chain_checks;
mod error;
mod export;
mod final_blocks;
mod history;
mod import;
mod pages;
mod repair;
mod stats;
mod store_opening;
mod verify;

pub use archive::{
    ARCHIVE_MAGIC, ARCHIVE_RECORD_BYTES_MAX, ARCHIVE_VERSION, ArchiveError, ArchiveFault, ArchiveReader,
    ArchiveWriter, ArchivedBlock,
};
pub use backup::{Backup, BackupError, REQUIREMENT_FILES, create_backup, restore_backup_with_executor};
pub use chain_checks::LinkError;
pub use error::ToolError;
pub use export::{Exported, Range, export, resume_export};
pub use final_blocks::{End, end};
pub use history::{History, HistoryError, LastBlock, PastBlock, write_history};
pub use import::{Imported, import};
pub use repair::{Repaired, repair_index};
pub use stats::{KindStats, Stats, stats};
pub use verify::{DAMAGE_LISTED_MAX, Damage, Findings, Part, Remedy, StateVerdict, Verified, VerifyOptions};

use crate::data_directory::{self, journal_directory, store_directory};
use crate::error::LedgerError;
use crate::fetched_blocks;
use crate::store::StoreCheckpoint;
use quorate_journal::{self as journal, DamageScan, FsDisk, Owner};
use quorate_types::genesis::GenesisState;
use quorate_types::ids::{ChainId, Height};
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// Memory that an offline ledger tool gives to the store's own cache.
const CACHE_BYTES: u64 = 64 * 1024 * 1024;

/// Checks whether a running node or tool has the ledger in the directory `data` open.
#[must_use]
pub fn is_in_use(data: &Path, chain: ChainId) -> bool {
    let journal = DamageScan::open(Arc::new(FsDisk), &journal_directory(data), Owner::Chain(chain));
    matches!(journal, Err(journal::Error::Locked { .. }))
}

/// Completes an interrupted replacement of the journal by one with earlier blocks, as opening the ledger does. Other tools
/// return [`ToolError::Replacing`] until then.
///
/// # Errors
/// Fails if the ledger is in use, or if its files cannot be read or written.
pub fn complete_replacement(data: &Path, genesis: &GenesisState) -> Result<(), LedgerError> {
    fetched_blocks::replace_journal(data, genesis)
}

/// Fails if the journal in `directory` is being replaced.
fn refuse_replacement(directory: &Path) -> Result<(), ToolError> {
    if fetched_blocks::is_replacing(directory) {
        Err(ToolError::Replacing(directory.to_owned()))
    } else {
        Ok(())
    }
}

/// The stage of the work of a ledger tool (such as verification or export), which also determines the unit of
/// its progress.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stage {
    /// Scanning the journal, or copying a state snapshot into a backup. Progress is in bytes.
    Journal,
    /// Scanning the state store. Progress is in entries.
    Store,
    /// Rebuilding the state store. Progress is in blocks.
    Rebuild,
    /// Writing blocks to an archive, a backup or a history file. Progress is in blocks.
    Export,
    /// Reading an existing archive, a history file or a backup's state snapshot. Progress is in bytes.
    Archive,
    /// Executing and committing an archive's blocks. Progress is in bytes of the archive.
    Import,
}

/// A callback that receives the progress of a ledger tool (such as verification or export), and may cancel
/// the tool.
pub trait Progress {
    /// Reports that `done` of `total` units of a stage are complete. A `total` of 0 means unknown. Returning
    /// `Break` stops the tool without harming an existing ledger. An unfinished backup, restored directory or
    /// history file is unusable.
    fn at(&mut self, stage: Stage, done: u64, total: u64) -> ControlFlow<()>;
}

impl<F: FnMut(Stage, u64, u64) -> ControlFlow<()>> Progress for F {
    fn at(&mut self, stage: Stage, done: u64, total: u64) -> ControlFlow<()> {
        self(stage, done, total)
    }
}

/// Reports progress, and returns `Interrupted` if the callback cancels the tool.
fn report_progress(
    progress: &mut dyn Progress,
    stage: Stage,
    done: u64,
    total: u64,
) -> Result<(), ToolError> {
    if progress.at(stage, done, total).is_break() { Err(ToolError::Interrupted) } else { Ok(()) }
}

/// Describes the loss of the journal's end, if the store's checkpoint is above the journal's `last` block. The store
/// takes a block only when that is durable in the journal.
fn missing_end(last: Height, checkpoint: Option<StoreCheckpoint>) -> Option<String> {
    let stored = checkpoint?.height;
    (stored > last).then(|| {
        format!(
            "the journal's end is missing: its last block is {last}, but the state store has block {stored}"
        )
    })
}

/// Locks the ledger in a data directory and opens its journal for a scan. Fails if there is no ledger of this
/// chain.
fn open_scan(data: &Path, genesis: &GenesisState) -> Result<DamageScan, ToolError> {
    let directory = existing_journal(data, genesis.chain)?;
    let scan = DamageScan::open(Arc::new(FsDisk), &directory, Owner::Chain(genesis.chain));
    // With the lock held, no replacement can begin after this check.
    refuse_replacement(&directory)?;
    Ok(scan.map_err(LedgerError::from)?)
}

/// Returns the journal's directory within a data directory. Fails if there is no ledger of this chain.
fn existing_journal(data: &Path, chain: ChainId) -> Result<PathBuf, ToolError> {
    let directory = journal_directory(data);
    let exists = data_directory::check_chain_file(data, chain)? && directory.is_dir();
    if exists { Ok(directory) } else { Err(ToolError::NoLedger(data.to_path_buf())) }
}
