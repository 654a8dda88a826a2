//! Opens a ledger. It ensures that a data directory has one process and one chain, and rebuilds a damaged
//! state store.

use super::Ledger;
use super::speculative_execution::Context;
use super::threads::Threads;
use crate::consumers::{self, CloseOnDrop, Registry};
use crate::data_directory::{self, journal_directory, store_directory};
use crate::error::{LedgerError, StoreError, damaged};
use crate::executor::{BlockExecutor, NativeExecutor, WithExecutor};
use crate::fetched_blocks;
use crate::file_io::failed;
use crate::index_runs::legacy;
use crate::journal_records::{read_body, starts_above};
use crate::options::{IndexLevel, LedgerOptions};
use crate::reader::Reader;
use crate::replay::{ReplayCallback, Replayed, Sources, catch_up, reindex};
use crate::scrub::Scrub;
use crate::shared::Shared;
use crate::snapshot::SnapshotCatalog;
use crate::store::{
    OpenError, SledStore, Store, Table, cause, drop_guarded, guarded, make_room_for_store, with_run_directory,
};
use crate::unwritten_commits::Batch;
use crate::write_behind::WriteBehind;
use quorate_journal::{Disk, FsDisk, Journal, Owner, TornTail};
use quorate_types::block::Block;
use quorate_types::genesis::GenesisState;
use quorate_types::ids::Height;
use quorate_types::state::{StateKey, StateReader, StateValue, Version};
use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::path::Path;
use std::sync::Arc;

/// A report of the recovery work that opening a ledger performed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct OpenReport {
    /// Committed blocks whose changes were replayed from the journal.
    pub replayed: u64,
    /// The reason why the state store was rebuilt from the journal, if it was.
    pub rebuilt: Option<String>,
    /// Whether the Merkle tree was loaded from its saved copy, which avoids reading the whole state.
    pub from_kept_tree: bool,
    /// Unsynced bytes that a crash left in the journal and that were discarded.
    pub torn_tail: Option<TornTail>,
}

/// An open ledger.
#[derive(Debug)]
pub struct Opened {
    /// The ledger's single writer.
    pub ledger: Ledger,
    /// A reader that other threads can use.
    pub reader: Reader,
    /// The [`BODIES_MAX`](super::BODIES_MAX) most recently stored bodies above the tip, by ascending height (rule R43 in
    /// `docs/internals/protocol.md`).
    pub uncommitted: Vec<Block>,
    /// The recovery work that opening performed.
    pub report: OpenReport,
}

impl LedgerOptions {
    /// Opens or creates the ledger in a node's data directory, with [`NativeExecutor`]. A state store that is
    /// damaged, or does not match the journal, is moved aside and rebuilt. A resource shortage, such as a full
    /// disk, causes an error instead.
    ///
    /// # Errors
    /// Returns [`LedgerError::Locked`], [`LedgerError::OtherChain`] or [`LedgerError::OtherFormat`], or
    /// reports damage that a rebuild cannot repair.
    pub fn open(&self, data: &Path, genesis: &GenesisState) -> Result<Opened, LedgerError> {
        self.clone().with_native_executor().open(data, genesis)
    }

    /// Opens a ledger with [`NativeExecutor`] on any disk and store, for example in memory.
    ///
    /// # Errors
    /// Returns the same errors as [`Self::open`].
    pub fn open_with(
        &self,
        disk: Arc<dyn Disk>,
        directory: &Path,
        store: Box<dyn Store>,
        genesis: &GenesisState,
    ) -> Result<Opened, LedgerError> {
        self.clone().with_native_executor().open_with(disk, directory, store, genesis)
    }

    /// Sets the executor that validates and executes blocks, in place of [`NativeExecutor`].
    ///
    /// The choice is not stored, so pass the same executor every time you open the ledger. Opening itself executes
    /// nothing, because recovery replays the state changes stored in the journal.
    #[must_use]
    pub fn with_executor(self, executor: Arc<dyn BlockExecutor>) -> WithExecutor<Self> {
        WithExecutor { options: self, executor }
    }

    pub(crate) fn with_native_executor(self) -> WithExecutor<Self> {
        self.with_executor(Arc::new(NativeExecutor))
    }
}

impl WithExecutor<LedgerOptions> {
    /// Opens or creates the ledger in a node's data directory.
    ///
    /// # Errors
    /// Returns the same errors as [`LedgerOptions::open`].
    pub fn open(&self, data: &Path, genesis: &GenesisState) -> Result<Opened, LedgerError> {
        open_watched(data, genesis, self, &mut |_| ControlFlow::Continue(()))
    }

    /// Opens a ledger on any disk and store, for example in memory.
    ///
    /// # Errors
    /// Returns the same errors as [`LedgerOptions::open`].
    pub fn open_with(
        &self,
        disk: Arc<dyn Disk>,
        directory: &Path,
        store: Box<dyn Store>,
        genesis: &GenesisState,
    ) -> Result<Opened, LedgerError> {
        let (journal, recovered) =
            Journal::open(Arc::clone(&disk), directory, Owner::Chain(genesis.chain), self.options.segments)?;
        let consumers =
            Registry::open(Arc::clone(&disk), directory.join(consumers::DIRECTORY), genesis.chain)?;
        let store = with_run_directory(store, &disk, directory);
        let catalog = SnapshotCatalog::open_with(disk, directory, genesis)?;
        catalog.sync_manifests()?;
        let empty_store = |store: Box<dyn Store>| {
            store.clear()?;
            Ok(store)
        };
        let from = (genesis, catalog, consumers);
        let mut opened =
            start(journal, store, empty_store, from, None, self, &mut |_| ControlFlow::Continue(()))?;
        opened.report.torn_tail = recovered.torn_tail;
        Ok(opened)
    }
}

/// Opens the ledger in a data directory, and reports the progress of the journal replay to `watch`.
pub(crate) fn open_watched(
    data: &Path,
    genesis: &GenesisState,
    setup: &WithExecutor<LedgerOptions>,
    watch: ReplayCallback<'_>,
) -> Result<Opened, LedgerError> {
    open_directory(data, genesis, setup, watch, OnDamage::Fail)
}

/// The reaction of opening a ledger to damage in its journal or its `chain` file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum OnDamage {
    Fail,
    Repair,
}

pub(super) fn open_directory(
    data: &Path,
    genesis: &GenesisState,
    setup: &WithExecutor<LedgerOptions>,
    watch: ReplayCallback<'_>,
    on_damage: OnDamage,
) -> Result<Opened, LedgerError> {
    let options = &setup.options;
    FsDisk.create_dir_all(data).map_err(failed(data))?;
    if let Err(error) = data_directory::check_chain_file(data, genesis.chain) {
        if on_damage == OnDamage::Fail || !data_directory::is_damage(data, &error) {
            return Err(error);
        }
        tracing::warn!("data/chain is damaged, so it is written again if the journal belongs to this chain");
    }
    let open_journal = if on_damage == OnDamage::Repair { Journal::open_damaged } else { Journal::open };
    let directory = store_directory(data);
    let disk: Arc<dyn Disk> = Arc::new(FsDisk);
    fetched_blocks::replace_journal(data, genesis)?;
    // The journal's lock comes first: it guards the store too.
    let (journal, recovered) = open_journal(
        Arc::clone(&disk),
        &journal_directory(data),
        Owner::Chain(genesis.chain),
        options.segments,
    )?;
    data_directory::claim(data, genesis.chain)?;
    let catalog = SnapshotCatalog::open(data, genesis)?;
    catalog.sync_manifests()?;
    // If the node has fetched blocks below its first one, `merge` writes a new journal that includes them. The opening then
    // starts again, so that `replace_journal` above puts the new journal in place.
    if fetched_blocks::merge(&journal_directory(data), &journal.reader(), &catalog, options.segments)? {
        drop(journal);
        return open_directory(data, genesis, setup, watch, on_damage);
    }
    expect_first_block(&journal, catalog.first());
    // The positions lie outside the journal's directory, so that they survive when the ledger is replaced.
    let consumers = Registry::open(disk, data.join(consumers::DIRECTORY), genesis.chain)?;
    // After a state transfer the old store is obsolete but not damaged, so delete it instead of moving it
    // aside.
    if SledStore::read_checkpoint(&directory).is_some_and(|applied| applied.height.next() < catalog.first()) {
        SledStore::delete(&directory).map_err(failed(&directory))?;
    }
    let cache_bytes = options.store_cache_bytes();
    let records = journal.reader();
    let first_block = catalog.first();
    let make_room = || make_room_for_store(&FsDisk, &directory, &records, first_block);
    make_room();
    let mut rebuilt = None;
    // If this fails, opening the store meets the same cause and reports it.
    let _ = SledStore::remove_unlisted_runs(&directory);
    let store = probed(&directory, options).and_then(|()| SledStore::try_open(&directory, cache_bytes));
    let store = match store.and_then(|store| store.migrated(cache_bytes, legacy::copy_to_files)) {
        Ok(store) => store,
        Err(refused @ OpenError::Refused(_)) => return Err(refused.into_error(&directory)),
        Err(OpenError::Damaged(error)) => {
            tracing::warn!(%error, "cannot open the state store, so it is being rebuilt");
            rebuilt = Some(error.to_string());
            new_store(&directory, cache_bytes, make_room)?
        }
    };
    // sled may be too damaged even to be emptied.
    let empty_store = |store: Box<dyn Store>| -> Result<Box<dyn Store>, LedgerError> {
        let _ = drop_guarded(store);
        Ok(Box::new(new_store(&directory, cache_bytes, make_room)?))
    };
    let from = (genesis, catalog, consumers);
    let mut opened = start(journal, Box::new(store), empty_store, from, Some(&directory), setup, watch)?;
    opened.report.torn_tail = recovered.torn_tail;
    opened.report.rebuilt = rebuilt.or(opened.report.rebuilt);
    Ok(opened)
}

/// Makes the journal report its first segments as missing if it lacks the `first` block that the ledger keeps.
fn expect_first_block(journal: &Journal, first: Height) {
    if first == Height(1) {
        journal.reader().expect_from(1);
    } else if starts_above(&journal.reader(), first).unwrap_or(false) {
        journal.reader().expect_from(journal.first().segment - 1);
    }
}

/// Runs the configured probe (a trial opening, for example in a child process) on a store that was not closed
/// cleanly, to check that opening it is safe.
fn probed(directory: &Path, options: &LedgerOptions) -> Result<(), OpenError> {
    let probe = options.probe.as_ref().filter(|_| SledStore::was_left_open(directory));
    probe.map_or(Ok(()), |probe| probe(directory)).map_err(|why| OpenError::Damaged(StoreError::Failed(why)))
}

/// Brings the store up to the journal's last commit, assembles the ledger and starts its threads. `empty_store` replaces a store
/// that must be rebuilt with an empty one.
fn start(
    journal: Journal,
    store: Box<dyn Store>,
    empty_store: impl FnOnce(Box<dyn Store>) -> Result<Box<dyn Store>, LedgerError>,
    (genesis, catalog, consumers): (&GenesisState, SnapshotCatalog, Registry),
    store_path: Option<&Path>,
    WithExecutor { options, executor }: &WithExecutor<LedgerOptions>,
    watch: ReplayCallback<'_>,
) -> Result<Opened, LedgerError> {
    let level = options.index;
    let sources = Sources { genesis, catalog: &catalog, journal: &journal };
    let (store, mut replayed, rebuilt) = replay_or_rebuild(sources, store, empty_store, options, watch)?;
    let report = OpenReport {
        replayed: replayed.replayed,
        from_kept_tree: replayed.from_kept_tree,
        rebuilt,
        torn_tail: None,
    };
    let indexed = store.applied().map_or(level, |applied| applied.index);
    // If the journal has lost a last segment without commits, the checkpoint points beyond its end. A new checkpoint is then
    // needed, because the next replay would skip the records that are appended now.
    let is_ahead = store.applied().is_some_and(|applied| applied.scan_from > journal.end());
    if indexed < level {
        raise_index(sources, store.as_ref(), &mut replayed, indexed, level)?;
    }
    let Replayed { tip, tree, runs, bodies, .. } = replayed;
    let run_set = Arc::clone(runs.runs());
    let applied = store.applied().ok_or_else(|| damaged(tip.height, "the state store has no checkpoint"))?;
    let from = journal.reader();
    let shared =
        Shared::new((catalog, consumers), store, run_set, from, tip.clone(), tree.clone(), options.clone());
    let shared = Arc::new(shared);
    let write_behind =
        Arc::new(WriteBehind::new(Arc::clone(&shared), runs, Batch::new(applied, tree.clone(), 0)));
    let scrub = Arc::new(Scrub::new(Arc::clone(&shared), store_path));
    let reader = Reader::new(Arc::clone(&shared), Arc::clone(&scrub), Arc::clone(executor));
    let mut positions: Vec<_> = bodies.values().copied().collect();
    positions.sort_unstable_by_key(|(_, position)| std::cmp::Reverse(*position));
    positions.truncate(super::BODIES_MAX);
    positions.sort_unstable();
    let uncommitted: Result<Vec<_>, _> =
        positions.iter().map(|(_, position)| read_body(&shared.journal, *position)).collect();
    let mut ledger = Ledger {
        chain: genesis.chain,
        context: context(&shared, &reader)?,
        journal,
        version: Version::committed(tree),
        tip,
        overlays: BTreeMap::new(),
        executions: 0,
        workers: crate::workers::Workers::default(),
        written: 0,
        journal_bytes: 0,
        synced_bytes: 0,
        #[cfg(debug_assertions)]
        skips_bucket: false,
        bodies,
        threads: Threads::start(options, &write_behind, &scrub)?,
        compaction: super::compaction::Compaction::default(),
        _consumers: CloseOnDrop(Arc::clone(&shared.consumers)),
        shared,
        write_behind,
        scrub,
        reader,
    };
    if report.replayed > 0
        || report.rebuilt.is_some()
        || indexed != level
        || !report.from_kept_tree
        || is_ahead
    {
        ledger.checkpoint().map_err(|error| ledger.cause(error))?;
    }
    Ok(Opened { reader: ledger.reader(), ledger, uncommitted: uncommitted?, report })
}

/// Builds the indexes that `level` keeps and the previous level `indexed` did not.
fn raise_index(
    sources: Sources<'_>,
    store: &dyn Store,
    replayed: &mut Replayed,
    indexed: IndexLevel,
    level: IndexLevel,
) -> Result<(), LedgerError> {
    let tip = replayed.tip.height;
    match guarded(|| reindex(sources, store, &mut replayed.runs, tip, indexed, level)) {
        // The store is intact, so this must not look like damage that keeps the state from being restored.
        Err(LedgerError::Journal(error)) if !matches!(error, quorate_journal::Error::Io { .. }) => {
            let what = format!(
                "cannot build further indexes: {error}. Start with index = {indexed}, and let the node repair its journal first"
            );
            Err(damaged(tip, &what))
        }
        done => done.map_err(|error| cause(store, error)),
    }
}

/// An up-to-date store, the outcome of its replay, and the reason why it was rebuilt, if it was.
type ReplayedStore = (Box<dyn Store>, Replayed, Option<String>);

/// Brings the store up to the journal's last commit, and rebuilds it if it is damaged.
fn replay_or_rebuild(
    sources: Sources<'_>,
    mut store: Box<dyn Store>,
    empty_store: impl FnOnce(Box<dyn Store>) -> Result<Box<dyn Store>, LedgerError>,
    options: &LedgerOptions,
    watch: ReplayCallback<'_>,
) -> Result<ReplayedStore, LedgerError> {
    let found = match store.damaged() {
        Some(what) => Err(StoreError::Failed(what).into()),
        None => guarded(|| {
            check_checkpoint_file(store.as_ref(), sources.catalog)?;
            legacy::migrate(store.as_ref())?;
            catch_up(sources, store.as_ref(), options, watch)
        }),
    };
    match found.map_err(|error| cause(store.as_ref(), error)) {
        // A rebuild would only move one more store aside. This error makes a node fetch a snapshot.
        Err(error)
            if error.is_of_store() && store.applied().is_none() && sources.catalog.cannot_rebuild_state() =>
        {
            if !matches!(error, LedgerError::Damaged { .. }) {
                tracing::warn!(%error, "the state store is damaged");
            }
            Err(sources.catalog.no_snapshot())
        }
        Err(error) if error.is_of_store() => {
            tracing::warn!(
                %error,
                "the state store is damaged or does not match the journal, so it is being rebuilt"
            );
            store = empty_store(store)?;
            let replayed = catch_up(sources, store.as_ref(), options, watch);
            let replayed = replayed.map_err(|error| cause(store.as_ref(), error))?;
            Ok((store, replayed, Some(error.to_string())))
        }
        done => done.map(|replayed| (store, replayed, None)),
    }
}

/// Reports a store that has lost its checkpoint file, which would otherwise be rebuilt silently. Before its
/// first checkpoint, a store has no saved tree and no block above the snapshot from which it is built.
fn check_checkpoint_file(store: &dyn Store, catalog: &SnapshotCatalog) -> Result<(), StoreError> {
    if store.applied().is_some() {
        return Ok(());
    }
    let snapshot = catalog.snapshots().pop().filter(|_| store.saved_tree().is_none());
    let first = snapshot.map_or(Height::ZERO, |snapshot| snapshot.id.height.next());
    if store.range(Table::Blocks, &first.0.to_be_bytes(), &u64::MAX.to_be_bytes(), 1)?.is_empty() {
        return Ok(());
    }
    Err(StoreError::Failed(
        "the file `applied`, which records the last block in the state store, is damaged or missing".into(),
    ))
}

/// Reads the parameters, protocol version and validators that apply to the children of the tip.
fn context(shared: &Shared, reader: &Reader) -> Result<Context, LedgerError> {
    let tip = shared.tip();
    let Some(StateValue::Parameters(parameters)) = shared.read(None, &StateKey::Parameters)? else {
        return Err(damaged(tip.height, "the chain parameters are missing from the state"));
    };
    Ok(Context {
        rules: reader.rules_entry()?.version,
        parameters: Arc::new(parameters),
        epoch: tip.epoch,
        validators: Arc::clone(&tip.validators),
        validators_hash: tip.result.next_set_hash,
    })
}

/// Moves the damaged store aside, and creates an empty one in its place.
fn new_store(directory: &Path, cache_bytes: u64, make_room: impl Fn()) -> Result<SledStore, LedgerError> {
    let aside = SledStore::move_aside(directory).map_err(failed(directory))?;
    tracing::warn!(
        aside = %aside.display(),
        "moved the damaged state store aside. You can delete it after the rebuild"
    );
    make_room();
    SledStore::try_open(directory, cache_bytes).map_err(|why| why.into_error(directory))
}
