//! The store made again from the journal.

use super::error::ToolError;
use super::{Progress, Stage, store_folder, survey, tell};
use crate::error::LedgerError;
use crate::journal_records;
use crate::options::LedgerOptions;
use crate::snapshot::Shelf;
use crate::store::SledStore;
use crate::writer::{OpenReport, open_watched};
use quorate_journal::Found;
use quorate_types::genesis::GenesisState;
use quorate_types::ids::Height;
use std::path::{Path, PathBuf};

/// What a repair did.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Repaired {
    /// The ledger's tip.
    pub tip: Height,
    /// Where the old store was moved; it may be removed. `None` if there was none.
    pub aside: Option<PathBuf>,
    /// What opening did.
    pub report: OpenReport,
}

/// Moves state and indexes aside and makes them again from the journal, which is looked through first: a store
/// is never given up for a journal that can't replace it. Ended early, the next start or repair does the rest.
///
/// # Errors
/// [`ToolError::JournalDamaged`] changes nothing.
pub fn repair_index(
    data: &Path,
    genesis: &GenesisState,
    progress: &mut dyn Progress,
) -> Result<Repaired, ToolError> {
    let mut survey = survey(data, genesis)?;
    let (mut places, mut first, mut blocks) = (0, None, 0);
    while let Some(found) = survey.next() {
        tell(progress, Stage::Journal, survey.done(), survey.bytes())?;
        match found {
            Found::Damaged(error) => {
                places += 1;
                first.get_or_insert_with(|| error.to_string());
            }
            Found::Record(entry) if journal_records::is_commit(entry.kind) => {
                blocks = journal_records::front(&entry.payload, entry.position)?
            }
            Found::Record(_) | Found::Torn(_) => {}
        }
    }
    if let Some(first) = first {
        return Err(ToolError::JournalDamaged { places, first });
    }
    let shelf = Shelf::open(data, genesis)?;
    shelf.check(&mut || progress.at(Stage::Rebuild, 0, blocks)).map_err(ToolError::of_long_work)?;
    if shelf.is_bare() {
        return Err(shelf.no_base().into());
    }
    tell(progress, Stage::Rebuild, 0, blocks)?;
    let folder = store_folder(data);
    let move_aside = || SledStore::move_aside(&folder);
    let aside = folder.is_dir().then(move_aside).transpose();
    let aside = aside.map_err(|source| LedgerError::Io { path: folder.clone(), source })?;
    // Opening takes the lock itself. A node that gets in between does the same.
    drop(survey);
    let mut watch = |height: Height| progress.at(Stage::Rebuild, height.0, blocks);
    // Rebuilding replays stored changes and executes no block, so it works whichever executor the chain uses.
    let opened = open_watched(data, genesis, &LedgerOptions::default().with_native_executor(), &mut watch);
    let opened = opened.map_err(ToolError::of_long_work)?;
    let tip = opened.ledger.tip().height;
    Ok(Repaired { tip, aside, report: opened.report })
}
