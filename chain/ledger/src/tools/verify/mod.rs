//! Finds everything that is damaged in a ledger, and changes nothing.
//!
//! ```text
//! journal ──► every record's checksum
//!    └──► commits in order ──► `blocks.rs`: links, roots, certificates, changes of the validators
//!                                  └──► `store.rs`: index entries of each block; then the state's root
//! ```
//!
//! | file | what |
//! | --- | --- |
//! | `findings.rs` | what is damaged, where, from which height on, and what to do |
//! | `blocks.rs` | the chain of blocks in the journal |
//! | `execute.rs` | every block once more, in a folder of its own |
//! | `store.rs` | state and indexes against the journal |
//! | `index_runs.rs` | the same for the indexes whose entries are set once |

mod blocks;
mod execute;
mod findings;
mod index_runs;
mod store;

pub use findings::{DAMAGE_LISTED_MAX, Damage, Findings, Part, Remedy};
pub use store::StateVerdict;

use super::error::ToolError;
use super::{Progress, Stage, pages, store_folder, survey, survey_on, tell};
use crate::error::StoreError;
use crate::executor::{BlockExecutor, NativeExecutor, WithExecutor};
use crate::snapshot::Shelf;
use crate::store::{SledStore, Store, with_run_directory};
use blocks::Blocks;
use quorate_journal::{Disk, Found, Survey, TornTail};
use quorate_types::genesis::GenesisState;
use quorate_types::ids::{Height, TimestampMs};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use store::StoreCheck;

/// What is to be verified.
#[derive(Clone, Debug, Default)]
pub struct VerifyOptions {
    /// The first height whose block is checked; those below are only read. All records' checksums are always
    /// checked.
    pub from: Option<Height>,
    /// The last one. Below the tip, the state is not checked: its root is the tip's.
    pub to: Option<Height>,
    /// A folder with room for a second ledger, in which all blocks are executed once more and which has nothing new
    /// in it afterwards. `None`: not executed.
    pub execute_in: Option<PathBuf>,
}

/// What verifying found.
#[derive(Clone, Debug)]
pub struct Verified {
    /// The last block that the journal has; 0 is genesis.
    pub tip: Height,
    /// Its time.
    pub tip_time_ms: TimestampMs,
    /// Blocks whose links, roots and certificate hold.
    pub proven: u64,
    /// Transactions in them.
    pub transactions: u64,
    /// Changes of the validators that were followed.
    pub epochs: u64,
    /// Bodies above the tip, kept for the votes on them.
    pub uncommitted: u64,
    /// Unsynced bytes that a crash left, which the next start discards: no damage.
    pub torn_tail: Option<TornTail>,
    /// What is known of state and indexes.
    pub state: StateVerdict,
    /// Up to which height execution gave the certified results, if asked for.
    pub executed: Option<Height>,
    /// Everything damaged.
    pub findings: Findings,
}

/// Verifies the ledger in a node's data folder. Opening sled lets it recover its own log; nothing else is written.
///
/// # Errors
/// When it can't be looked at, not when it is damaged: that is in the answer.
pub fn verify(
    data: &Path,
    genesis: &GenesisState,
    options: &VerifyOptions,
    progress: &mut dyn Progress,
) -> Result<Verified, ToolError> {
    options.clone().with_executor(Arc::new(NativeExecutor)).verify(data, genesis, progress)
}

/// Verifies a ledger on any disk and store.
///
/// # Errors
/// As [`verify`].
pub fn verify_with(
    disk: Arc<dyn Disk>,
    folder: &Path,
    store: Box<dyn Store>,
    genesis: &GenesisState,
    options: &VerifyOptions,
    progress: &mut dyn Progress,
) -> Result<Verified, ToolError> {
    options
        .clone()
        .with_executor(Arc::new(NativeExecutor))
        .verify_with(disk, folder, store, genesis, progress)
}

impl VerifyOptions {
    /// Sets the executor that executes the blocks again if [`Self::execute_in`] is set, in place of [`NativeExecutor`].
    #[must_use]
    pub fn with_executor(self, executor: Arc<dyn BlockExecutor>) -> WithExecutor<Self> {
        WithExecutor { options: self, executor }
    }
}

impl WithExecutor<VerifyOptions> {
    /// Verifies the ledger in a node's data directory, as [`verify`] does.
    ///
    /// # Errors
    /// Fails if the ledger cannot be read. Damage is reported in the result.
    pub fn verify(
        &self,
        data: &Path,
        genesis: &GenesisState,
        progress: &mut dyn Progress,
    ) -> Result<Verified, ToolError> {
        let survey = survey(data, genesis)?;
        let folder = store_folder(data);
        let store = if SledStore::exists_in(&folder) {
            SledStore::open(&folder, super::CACHE_BYTES).map(|store| Box::new(store) as Box<dyn Store>)
        } else {
            Err(StoreError::Failed(format!("there is no state store in {}", folder.display())))
        };
        let verified = walk(
            (survey, Shelf::open(data, genesis)?),
            store.map_err(|error| error.to_string()),
            genesis,
            self,
            progress,
        );
        if let Some(scratch) = &self.options.execute_in {
            execute::remove(&execute::scratch(scratch))?;
        }
        verified
    }

    /// Verifies a ledger on any disk and store, as [`verify_with`] does.
    ///
    /// # Errors
    /// Fails if the ledger cannot be read. Damage is reported in the result.
    pub fn verify_with(
        &self,
        disk: Arc<dyn Disk>,
        folder: &Path,
        store: Box<dyn Store>,
        genesis: &GenesisState,
        progress: &mut dyn Progress,
    ) -> Result<Verified, ToolError> {
        let survey = survey_on(Arc::clone(&disk), folder, genesis.chain)?;
        let store = with_run_directory(store, &disk, folder);
        walk((survey, Shelf::open_with(disk, folder, genesis)?), Ok(store), genesis, self, progress)
    }
}

fn walk(
    (mut survey, shelf): (Survey, Shelf),
    store: Result<Box<dyn Store>, String>,
    genesis: &GenesisState,
    setup: &WithExecutor<VerifyOptions>,
    progress: &mut dyn Progress,
) -> Result<Verified, ToolError> {
    let mut findings = Findings::default();
    shelf.check(&mut || progress.at(Stage::Journal, 0, survey.bytes())).map_err(ToolError::of_long_work)?;
    let damage = shelf.status().bases.into_iter().filter_map(|(_, damage)| damage);
    for what in damage
        .chain(shelf.is_bare().then(|| "the ledger is pruned, and no state snapshot is intact".to_owned()))
    {
        findings.add(Part::Store, None, format!("{what}. Start the node, which repairs state snapshots"));
    }
    let first = (shelf.first(), shelf.validators_at(shelf.first())?.0);
    let mut store = StoreCheck::new(store, first, &mut findings);
    let mut blocks = Blocks::new(genesis, &shelf, setup, survey.reader())?;
    let mut torn_tail = None;
    while let Some(found) = survey.next() {
        tell(progress, Stage::Journal, survey.done(), survey.bytes())?;
        match found {
            Found::Record(entry) => blocks.record(&entry, &survey, &mut store, &mut findings)?,
            Found::Damaged(error) => {
                findings.add(Part::Journal, Some(blocks.next_height()), error.to_string());
                blocks.lose_track();
            }
            Found::Torn(tail) => torn_tail = Some(tail),
        }
    }
    tell(progress, Stage::Journal, survey.bytes(), survey.bytes())?;
    let to_the_tip = setup.options.to.is_none_or(|to| to >= blocks.tip());
    let state = if to_the_tip {
        store.finish(blocks.tip_result(), &mut findings, progress)?
    } else {
        StateVerdict::NotChecked("the requested range ends before the latest block".into())
    };
    Ok(Verified {
        tip: blocks.tip(),
        tip_time_ms: blocks.tip_time_ms(),
        proven: blocks.proven(),
        transactions: blocks.transactions(),
        epochs: blocks.epochs(),
        uncommitted: blocks.uncommitted(),
        torn_tail,
        state,
        executed: blocks.executed(),
        findings,
    })
}
