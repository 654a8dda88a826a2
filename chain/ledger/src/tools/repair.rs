//! Rebuilds the state store from the journal.

use super::error::ToolError;
use super::{Progress, Stage, missing_end, open_scan, report_progress, store_directory};
use crate::file_io::failed;
use crate::journal_records;
use crate::options::LedgerOptions;
use crate::snapshot::SnapshotCatalog;
use crate::store::SledStore;
use crate::writer::{OpenReport, open_watched};
use quorate_journal::ScanItem;
use quorate_types::genesis::GenesisState;
use quorate_types::ids::Height;
use std::path::{Path, PathBuf};

/// A summary of a finished repair.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Repaired {
    /// The height of the ledger's last block after the repair.
    pub tip: Height,
    /// The path to which the old store was moved, which is safe to delete. It is `None` if there was no store,
    /// or if the disk had no room to keep it.
    pub aside: Option<PathBuf>,
    /// The report from opening the ledger, which performed the rebuild.
    pub report: OpenReport,
}

/// Moves the state store aside and rebuilds it from the journal. The journal is scanned first, so that a
/// store is never given up for a journal that cannot replace it. If the repair is interrupted, the next start
/// or repair completes it.
///
/// # Errors
/// Returns [`ToolError::JournalDamaged`] if the journal is damaged or incomplete, in which case nothing is changed.
pub fn repair_index(
    data: &Path,
    genesis: &GenesisState,
    progress: &mut dyn Progress,
) -> Result<Repaired, ToolError> {
    let mut scan = open_scan(data, genesis)?;
    let mut places = 0;
    let mut first = None;
    let mut blocks = 0;
    while let Some(found) = scan.next() {
        report_progress(progress, Stage::Journal, scan.done(), scan.bytes())?;
        match found {
            ScanItem::Damaged(error) => {
                places += 1;
                first.get_or_insert_with(|| error.to_string());
            }
            ScanItem::Record(entry) if journal_records::is_commit(entry.kind) => {
                blocks = journal_records::decode_front(&entry.payload, entry.position)?;
            }
            ScanItem::Record(_) | ScanItem::Torn(_) => {}
        }
    }
    if let Some(first) = first {
        return Err(ToolError::JournalDamaged { places, first });
    }
    let catalog = SnapshotCatalog::open(data, genesis)?;
    catalog.check(&mut || progress.at(Stage::Rebuild, 0, blocks)).map_err(ToolError::of_long_work)?;
    if catalog.cannot_rebuild_state() {
        return Err(catalog.no_snapshot().into());
    }
    let directory = store_directory(data);
    // The scan cannot notice that segments are missing at either end. The start is missing if the first commit is above the
    // first kept block, or if a ledger that was never pruned lacks segment 1.
    let kept = catalog.first();
    let is_start_missing = journal_records::starts_above(&scan.reader(), kept)?
        || (kept == Height(1) && scan.reader().first().segment > 1);
    let missing_start = is_start_missing.then(|| format!("its start is missing, from block {kept} on"));
    let last = Height(blocks).max(kept.previous());
    if let Some(first) = missing_start.or_else(|| missing_end(last, SledStore::read_checkpoint(&directory))) {
        return Err(ToolError::JournalDamaged { places: 1, first });
    }
    report_progress(progress, Stage::Rebuild, 0, blocks)?;
    let aside = directory.is_dir().then(|| SledStore::move_aside(&directory));
    let aside = aside.transpose().map_err(failed(&directory))?;
    // Release the lock, because opening takes it again. A node that starts in between performs the same
    // rebuild.
    drop(scan);
    let mut watch = |height: Height| progress.at(Stage::Rebuild, height.0, blocks);
    // Rebuilding replays stored changes and executes no block, so it works whichever executor the chain uses.
    let opened = open_watched(data, genesis, &LedgerOptions::default().with_native_executor(), &mut watch);
    let opened = opened.map_err(ToolError::of_long_work)?;
    let tip = opened.ledger.tip().height;
    Ok(Repaired { tip, aside: aside.filter(|aside| aside.exists()), report: opened.report })
}
