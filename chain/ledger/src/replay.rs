//! Replays the journal into the state store up to the last commit, and restores the Merkle tree of the state.

mod initial_state;

use crate::error::{LedgerError, StoreError, damaged, missing_block};
use crate::index_runs::Writer;
use crate::journal_records::{self, LongCommit, decode_front, read_body_of, read_commit_of};
use crate::options::{IndexLevel, LedgerOptions};
use crate::snapshot::SnapshotCatalog;
use crate::state_and_index_updates::{BlockPlace, Commit, EpochStart, decoded, holding};
use crate::store::{Store, StoreCheckpoint, Table};
use crate::stored_state::StoredState;
use crate::tip::Tip;
use crate::unwritten_commits::{Batch, Cursor, Slice};
use quorate_journal::{Journal, Position};
use quorate_types::block::Header;
use quorate_types::genesis::GenesisState;
use quorate_types::ids::{BlockHash, Height};
use quorate_types::injected_bugs::InjectedBug;
use quorate_types::state::tree::Tree;
use quorate_types::state::{Changes, StateKey};
use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::sync::Arc;

/// Bytes of index entries that replay collects before it writes them to the store. State changes may take as much, or half of
/// the memory that the leaves get later.
const REPLAY_BATCH_BYTES: usize = 16 * 1024 * 1024;
/// The part of a batch of changes that journal replay writes before it advances the merges of index files.
const REPLAY_SLICE: Slice = Slice { rows: 4_096, run_entries: 4_096 };
/// Replayed blocks between two lines of progress in the log.
const PROGRESS_HEIGHTS: u64 = 10_000;

/// The outcome of replaying the journal, after which the state store holds everything up to the tip.
pub(super) struct Replayed {
    pub(super) tip: Tip,
    pub(super) tree: Tree,
    /// The writer that appends further index runs (files of sorted index entries).
    pub(super) runs: Writer,
    /// The durable but uncommitted block bodies above the tip, with their heights and journal positions.
    pub(super) bodies: BTreeMap<BlockHash, (Height, Position)>,
    /// Number of commits whose changes were replayed.
    pub(super) replayed: u64,
    /// Whether the Merkle tree was updated from its saved copy, which avoids reading the whole state.
    pub(super) from_kept_tree: bool,
}

/// The state entries that opening the ledger reads.
const READ_FIRST: [StateKey; 2] = [StateKey::Parameters, StateKey::Rules];

/// A callback that receives the height of each replayed commit. It may cancel the opening, and the next
/// opening then continues the replay.
pub(super) type ReplayCallback<'a> = &'a mut dyn FnMut(Height) -> ControlFlow<()>;

/// The sources from which a state store is derived: genesis, the state snapshots and the journal.
#[derive(Clone, Copy)]
pub(super) struct Sources<'a> {
    pub(super) genesis: &'a GenesisState,
    pub(super) catalog: &'a SnapshotCatalog,
    pub(super) journal: &'a Journal,
}

struct Replay<'a> {
    journal: &'a Journal,
    store: &'a dyn Store,
    watch: ReplayCallback<'a>,
    level: IndexLevel,
    tip: Tip,
    bodies: BTreeMap<BlockHash, (Height, Position)>,
    replayed: u64,
    batch: Batch,
    runs: Writer,
    state: StoredState,
    /// The checkpoint from which the replay starts.
    applied: StoreCheckpoint,
}

/// Passes the height that replay has reached to `watch`, and fails if that callback cancels the opening.
fn report_height(watch: ReplayCallback<'_>, height: Height) -> Result<(), LedgerError> {
    if watch(height).is_break() { Err(LedgerError::Interrupted) } else { Ok(()) }
}

/// Replays commits until the state store has reached the journal's last commit.
pub(super) fn catch_up(
    sources: Sources<'_>,
    store: &dyn Store,
    options: &LedgerOptions,
    watch: ReplayCallback<'_>,
) -> Result<Replayed, LedgerError> {
    let journal = sources.journal;
    let level = options.index;
    let applied = match store.applied() {
        Some(applied) => applied,
        None => initial_state::begin(sources, store, level, watch)?,
    };
    if sources.catalog.is_pruned() && applied.scan_from < journal.first() {
        return Err(damaged(applied.height, "the state store needs blocks that have been pruned"));
    }
    let saved = store.saved_tree().filter(|saved| saved.applied.scan_from >= journal.first());
    let manifest = store.manifest();
    manifest.check(applied.index, applied.height)?;
    let level = level.min(applied.index);
    let applied = StoreCheckpoint { index: level, ..applied };
    // The saved tree may be older than the stored state.
    let tree_at = saved.as_ref().map_or(applied, |saved| saved.applied);
    let mut state =
        StoredState::new(saved.map(|saved| saved.tree), REPLAY_BATCH_BYTES.max(options.leaves_bytes() / 2));
    // Verify the leaves that opening reads, so that damage near the parameters is found during replay and not later.
    READ_FIRST.iter().for_each(|key| state.touch(key.hash()));
    let mut replay = Replay {
        journal,
        store,
        watch,
        level,
        tip: tip_at(sources, store, applied.height)?,
        bodies: BTreeMap::new(),
        replayed: 0,
        batch: Batch::new(applied, Tree::EMPTY, 0),
        runs: Writer::new(store, manifest, level)?,
        state,
        applied,
    };
    for entry in journal.scan(tree_at.scan_from.min(applied.scan_from)) {
        let entry = entry?;
        let undecoded = |error: quorate_types::codec::DecodeError| damaged(replay.tip.height, &error.0);
        match entry.kind {
            journal_records::BODY => {
                let header: Header = decode_front(&entry.payload, entry.position)?;
                replay.bodies.insert(header.hash(), (header.height, entry.position));
            }
            // These records are read through the commit that refers to them, and are ignored without one.
            journal_records::CHANGES => {}
            kind if journal_records::is_commit(kind) => {
                let found = journal_records::decode_commit(kind, &entry.payload).map_err(undecoded)?;
                if found.commit.height > tree_at.height.min(applied.state_height()) {
                    replay.commit(&found, entry.position)?;
                }
            }
            kind => {
                let what = format!("the journal has a record of the unknown kind {kind}");
                return Err(damaged(replay.tip.height, what));
            }
        }
    }
    replay.write_indexes()?;
    let tip = replay.tip.height;
    replay.bodies.retain(|_, (height, _)| *height > tip);
    let (tree, from_kept_tree) = replay.tree()?;
    let Replay { tip, runs, bodies, replayed, .. } = replay;
    Ok(Replayed { tip, tree, runs, bodies, replayed, from_kept_tree })
}

impl Replay<'_> {
    /// Applies whatever the store or its saved tree lack of a commit.
    fn commit(&mut self, found: &LongCommit, position: Position) -> Result<(), LedgerError> {
        let height = found.commit.height;
        if height > self.applied.height {
            self.index(found, position)?;
        }
        // `others` reads the part of the commit's state changes that is stored in other journal records.
        for changes in found.others(&self.journal.reader()) {
            self.change(height, &changes?)?;
        }
        self.change(height, &found.commit.changes)?;
        if height <= self.applied.state_height() {
            return Ok(());
        }
        self.replayed += 1;
        if self.replayed.is_multiple_of(PROGRESS_HEIGHTS) {
            tracing::info!(height = height.0, "replaying blocks from the journal into the state store");
        }
        report_height(self.watch, height)
    }

    /// Applies state changes. Writing a part of a commit is safe, because the store may hold any data from after its checkpoint.
    fn change(&mut self, height: Height, changes: &Changes) -> Result<(), LedgerError> {
        if height > self.applied.state_height() {
            self.state.apply(changes);
        } else {
            changes.iter().for_each(|entry| self.state.touch(entry.key.hash()));
        }
        if height > self.applied.height {
            let holdings = changes.iter().filter_map(|entry| holding(&entry.key, entry.value.is_some()));
            holdings.for_each(|(key, value)| self.batch.put(key, value));
        }
        if self.batch.bytes >= REPLAY_BATCH_BYTES {
            self.write_indexes()?;
        }
        self.state.write_if_full(self.store, &mut || ControlFlow::Continue(()))
    }

    /// Makes the next commit the tip, and collects its index entries.
    fn index(&mut self, found: &LongCommit, position: Position) -> Result<(), LedgerError> {
        let commit = &found.commit;
        let block = read_body_of(&self.journal.reader(), commit.block, commit.body)?;
        let header = &block.header;
        let follows = commit.height == self.tip.height.next()
            && header.parent == self.tip.block
            && header.epoch == self.tip.epoch
            && commit.certificate.epoch == self.tip.epoch;
        if !follows {
            return Err(damaged(
                commit.height,
                "a committed block in the journal does not follow the previous one",
            ));
        }
        let record = commit.as_ref();
        let indexed = Commit { record, position, block: &block };
        self.batch.index(&indexed, indexed.run_entries(self.level));
        self.batch.applied.height = commit.height;
        self.tip = self.tip.after(&block.header, &record);
        Ok(())
    }

    /// Writes the collected index entries into the store, and starts an empty batch.
    fn write_indexes(&mut self) -> Result<(), LedgerError> {
        let next = Batch::new(self.batch.applied, Tree::EMPTY, 0);
        let batch = std::mem::replace(&mut self.batch, next);
        write(self.store, &mut self.runs, &batch)
    }

    /// Writes the rest of the state, restores its Merkle tree, and checks the root against the tip's certified one. Also returns
    /// whether the saved tree was used.
    fn tree(&mut self) -> Result<(Tree, bool), LedgerError> {
        self.state.write(self.store, &mut || ControlFlow::Continue(()))?;
        let certified = self.tip.result.state_root.0;
        match self.state.tree.take() {
            Some(tree) if tree.root() == certified => return Ok((tree, true)),
            Some(_) => tracing::warn!(
                "the saved Merkle tree does not match the certified state root, so it is rebuilt from the state"
            ),
            None => {}
        }
        let tree = self.state.tree(self.store)?;
        if tree.root() == certified || InjectedBug::VoteBeforeRootFits.is_injected() {
            Ok((tree, false))
        } else {
            Err(damaged(self.tip.height, "the stored state does not match the certified state root"))
        }
    }
}

/// Reconstructs the tip at a height whose changes are already in the store.
fn tip_at(
    Sources { genesis, catalog, journal }: Sources<'_>,
    store: &dyn Store,
    height: Height,
) -> Result<Tip, LedgerError> {
    if catalog.is_pruned() && height < catalog.first() {
        let behind = || damaged(height, "the state store needs blocks that have been pruned");
        return catalog.tip(&*catalog.at(height).ok_or_else(behind)?);
    }
    let start = Tip::genesis(genesis)?;
    if height == Height::ZERO {
        return Ok(start);
    }
    let place: Option<BlockPlace> = stored(store, Table::Blocks, height.0)?;
    let place = place.ok_or_else(|| {
        damaged(height, "the last block that was applied to the state store is missing from its index")
    })?;
    let commit = read_commit_of(&journal.reader(), place.hash, place.commit)?.commit;
    let block = read_body_of(&journal.reader(), place.hash, place.body)?;
    // Take the validator set from the epoch index, because the state may already hold later changes.
    let epoch = block.header.epoch;
    let begun: Option<EpochStart> = stored(store, Table::Epochs, epoch.0)?;
    let validators = begun
        .ok_or_else(|| {
            damaged(height, "the validator set of the block's epoch is missing from the state store")
        })?
        .validators;
    let tip = Tip { epoch, validators: Arc::new(validators), ..start };
    Ok(tip.after(&block.header, &commit.as_ref()))
}

fn stored<T: borsh::BorshDeserialize>(
    store: &dyn Store,
    table: Table,
    key: u64,
) -> Result<Option<T>, StoreError> {
    let key = key.to_be_bytes();
    decoded(store.get(table, &key)?, table.name(), &key)
}

/// Writes a whole batch of replayed changes into the store, and advances the merges of index files between
/// its slices.
fn write(store: &dyn Store, runs: &mut Writer, batch: &Batch) -> Result<(), LedgerError> {
    if batch.is_empty() {
        return Ok(());
    }
    let mut at = Cursor::Start;
    while !batch.write(store, runs, &mut at, REPLAY_SLICE)? {
        // There are no readers yet, so the runs need not be published.
        runs.work(REPLAY_SLICE.run_entries, |_| {})?;
    }
    Ok(())
}

/// Builds, from the journal's commits, the indexes that `level` keeps and the previous level `indexed` did
/// not.
pub(super) fn reindex(
    Sources { catalog, journal, .. }: Sources<'_>,
    store: &dyn Store,
    runs: &mut Writer,
    tip: Height,
    indexed: IndexLevel,
    level: IndexLevel,
) -> Result<(), LedgerError> {
    tracing::info!(%level, heights = tip.0, "building the indexes from the journal");
    let batch = |height| {
        let applied = StoreCheckpoint {
            height: Height(height),
            scan_from: journal.first(),
            index: level,
            state_lag: 0,
        };
        Batch::new(applied, Tree::EMPTY, 0)
    };
    let mut next = batch(0);
    runs.begin_at(catalog.first(), level);
    for height in catalog.first().0..=tip.0 {
        let place: Option<BlockPlace> = stored(store, Table::Blocks, height)?;
        let place = place.ok_or_else(|| missing_block(Height(height)))?;
        let record = read_commit_of(&journal.reader(), place.hash, place.commit)?.commit;
        let block = read_body_of(&journal.reader(), place.hash, place.body)?;
        let commit = Commit { record: record.as_ref(), position: place.commit, block: &block };
        let entries = commit.run_entries(level).into_iter();
        next.add_run_entries(entries.filter(|(entry, _)| !entry.index.is_kept(indexed)));
        next.applied.height = Height(height);
        if next.bytes >= REPLAY_BATCH_BYTES || height == tip.0 {
            write(store, runs, &std::mem::replace(&mut next, batch(height)))?;
        }
        if height.is_multiple_of(PROGRESS_HEIGHTS) {
            tracing::info!(height, of = tip.0, "building the indexes from the journal");
        }
    }
    Ok(())
}
