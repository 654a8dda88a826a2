//! Finds everything that is damaged in a ledger, and changes nothing.
//!
//! ```text
//! journal ──► every record's checksum
//!    └──► commits in order ──► `blocks.rs`: links, roots, certificates, changes of the validators
//!                                  └──► `store.rs`: index entries of each block; then the state's root
//! ```
//!
//! | file | content |
//! | --- | --- |
//! | `findings.rs` | the damage that was found, and its remedy |
//! | `blocks.rs` | verifies the chain of blocks in the journal |
//! | `execute.rs` | executes every block again, in a temporary directory |
//! | `store.rs` | verifies the state and the index tables against the journal |
//! | `index_runs.rs` | verifies the index runs against the journal |

mod blocks;
mod execute;
mod findings;
mod index_runs;
mod store;

pub use findings::{DAMAGE_LISTED_MAX, Damage, Findings, Part, Remedy};
pub use store::StateVerdict;

use super::error::ToolError;
use super::store_opening::open_store;
use super::{Progress, Stage, missing_end, open_scan, pages, report_progress, store_directory};
use crate::error::{LedgerError, StoreError};
use crate::executor::{BlockExecutor, WithExecutor};
use crate::snapshot::SnapshotCatalog;
use crate::store::{SledStore, Store, with_run_directory};
use blocks::Blocks;
use quorate_journal::{DamageScan, Disk, Owner, ScanItem, TornTail};
use quorate_types::genesis::GenesisState;
use quorate_types::ids::{Height, TimestampMs};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use store::StoreCheck;

/// The scope of a ledger verification.
#[derive(Clone, Debug, Default)]
pub struct VerifyOptions {
    /// The first height whose block is verified. The certificates, parent links and receipts of earlier
    /// blocks are not checked. Their checksums and index entries still are, and `execute_in` still executes
    /// them.
    pub from: Option<Height>,
    /// The last height whose block is checked. If it is below the tip, the state is not checked, because only
    /// the tip's state is stored.
    pub to: Option<Height>,
    /// A directory with room for a second ledger, in which all blocks are executed again. The temporary
    /// ledger is removed afterwards. With `None`, blocks are not executed.
    pub execute_in: Option<PathBuf>,
}

/// The result of verifying a ledger.
#[derive(Clone, Debug)]
pub struct Verified {
    /// The last block that the journal has; 0 is genesis.
    pub tip: Height,
    /// The timestamp of the journal's last block.
    pub tip_time_ms: TimestampMs,
    /// Number of blocks whose parent links, roots and certificate were verified.
    pub proven: u64,
    /// Number of transactions in the verified blocks.
    pub transactions: u64,
    /// Number of validator set changes in the journal.
    pub epochs: u64,
    /// Number of uncommitted block bodies above the tip, which are kept because consensus votes refer to
    /// them.
    pub uncommitted: u64,
    /// The unsynced bytes that a crash left, which the next start discards. They do not count as damage.
    pub torn_tail: Option<TornTail>,
    /// The result of checking the state and the indexes.
    pub state: StateVerdict,
    /// The height up to which re-execution gave the certified results, if it was requested.
    pub executed: Option<Height>,
    /// All damage that was found.
    pub findings: Findings,
}

impl VerifyOptions {
    /// Sets the executor that executes the blocks again if [`Self::execute_in`] is set.
    #[must_use]
    pub fn with_executor(self, executor: Arc<dyn BlockExecutor>) -> WithExecutor<Self> {
        WithExecutor { options: self, executor }
    }
}

impl WithExecutor<VerifyOptions> {
    /// Verifies the ledger in a node's data directory. It repairs nothing. Only the usual crash recovery of
    /// opening the state store, and the temporary ledger of `execute_in`, write to the disk.
    ///
    /// # Errors
    /// Fails if the ledger cannot be read. Damage is reported in the result.
    pub fn verify(
        &self,
        data: &Path,
        genesis: &GenesisState,
        progress: &mut dyn Progress,
    ) -> Result<Verified, ToolError> {
        let scan = open_scan(data, genesis)?;
        let directory = store_directory(data);
        let store = if SledStore::exists_in(&directory) {
            open_store(&directory)?.map(|store| Box::new(store) as Box<dyn Store>)
        } else {
            Err(StoreError::Failed(format!("there is no state store in {}", directory.display())))
        };
        let catalog = SnapshotCatalog::open(data, genesis)?;
        let verified = walk(scan, catalog, store.map_err(|error| error.to_string()), genesis, self, progress);
        if let Some(scratch) = &self.options.execute_in {
            crate::file_io::remove_directory(&execute::scratch(scratch))?;
        }
        verified
    }

    /// Verifies a ledger on any disk and store.
    ///
    /// # Errors
    /// Fails if the ledger cannot be read. Damage is reported in the result.
    pub fn verify_with(
        &self,
        disk: Arc<dyn Disk>,
        directory: &Path,
        store: Box<dyn Store>,
        genesis: &GenesisState,
        progress: &mut dyn Progress,
    ) -> Result<Verified, ToolError> {
        let scan = DamageScan::open(Arc::clone(&disk), directory, Owner::Chain(genesis.chain))
            .map_err(LedgerError::from)?;
        let store = with_run_directory(store, &disk, directory);
        let catalog = SnapshotCatalog::open_with(disk, directory, genesis)?;
        walk(scan, catalog, Ok(store), genesis, self, progress)
    }
}

/// Checks the snapshots, then the journal, and then the store. `store` is an error if it could not be opened.
fn walk(
    mut scan: DamageScan,
    catalog: SnapshotCatalog,
    store: Result<Box<dyn Store>, String>,
    genesis: &GenesisState,
    setup: &WithExecutor<VerifyOptions>,
    progress: &mut dyn Progress,
) -> Result<Verified, ToolError> {
    let mut findings = Findings::default();
    catalog.check(&mut || progress.at(Stage::Journal, 0, scan.bytes())).map_err(ToolError::of_long_work)?;
    let damage = catalog.status().bases.into_iter().filter_map(|(_, damage)| damage);
    let no_snapshot = catalog
        .cannot_rebuild_state()
        .then(|| "the ledger is pruned, and no state snapshot is intact".to_owned());
    for what in damage.chain(no_snapshot) {
        findings.add(Part::Store, None, format!("{what}. Start the node, which repairs state snapshots"));
    }
    let (first_epoch, _) = catalog.validators_at(catalog.first())?;
    let checkpoint = store.as_ref().ok().and_then(|store| store.applied());
    let mut store = StoreCheck::new(store, catalog.first(), first_epoch, &mut findings);
    let mut blocks = Blocks::new(genesis, &catalog, setup, scan.reader())?;
    let mut torn_tail = None;
    while let Some(found) = scan.next() {
        report_progress(progress, Stage::Journal, scan.done(), scan.bytes())?;
        match found {
            ScanItem::Record(entry) => blocks.record(&entry, &scan, &mut store, &mut findings)?,
            ScanItem::Damaged(error) => {
                findings.add(Part::Journal, Some(blocks.tip().next()), error.to_string());
                blocks.stop_execution();
            }
            ScanItem::Torn(tail) => torn_tail = Some(tail),
        }
    }
    report_progress(progress, Stage::Journal, scan.bytes(), scan.bytes())?;
    let to_the_tip = setup.options.to.is_none_or(|to| to >= blocks.tip());
    let state = if to_the_tip {
        if findings.in_journal() == 0
            && let Some(what) = missing_end(blocks.tip(), checkpoint)
        {
            findings.add(Part::Journal, Some(blocks.tip().next()), what);
        }
        store.finish(blocks.state_root, &mut findings, progress)?
    } else {
        StateVerdict::NotChecked("the requested range ends before the latest block".into())
    };
    Ok(blocks.finish(torn_tail, state, findings))
}
