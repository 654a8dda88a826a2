//! Replays the journal into the state store up to the last commit, and restores the Merkle tree of the state.

mod initial_state;

use crate::error::{LedgerError, StoreError, damaged, missing_block};
use crate::index_runs::Writer;
use crate::journal_records::{self, LongCommit, read_body_of, read_commit_of};
use crate::options::IndexLevel;
use crate::snapshot::SnapshotCatalog;
use crate::state_and_index_updates::{BlockPlace, Commit, EpochStart, decoded, pair};
use crate::store::{Store, StoreCheckpoint, Table, TreeFile, entries};
use crate::tip::Tip;
use crate::unwritten_commits::{Batch, Cursor, Slice};
use quorate_journal::{Journal, Position};
use quorate_types::block::Block;
use quorate_types::codec::decode;
use quorate_types::genesis::GenesisState;
use quorate_types::ids::{BlockHash, Height};
use quorate_types::injected_bugs::InjectedBug;
use quorate_types::state::tree::{self, KeyHash, LEAF_KEYS_MAX, LeafSource, Pair, Prefix, RangeSource, Tree};
use quorate_types::state::{Changes, StateError, StateKey};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;
use std::sync::Arc;

/// Bytes of changes that replay collects before it writes them to the store. A key is written only once per
/// batch.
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
    /// The keys that have changed since the Merkle tree was saved, or `None` if there is no saved tree.
    touched: Option<BTreeSet<KeyHash>>,
}

/// Passes the height that replay has reached to `watch`, and fails if that callback cancels the opening.
fn report_height(watch: ReplayCallback<'_>, height: Height) -> Result<(), LedgerError> {
    if watch(height).is_break() { Err(LedgerError::Interrupted) } else { Ok(()) }
}

/// Replays commits until the state store has reached the journal's last commit.
pub(super) fn catch_up(
    sources: Sources<'_>,
    store: &dyn Store,
    level: IndexLevel,
    watch: ReplayCallback<'_>,
) -> Result<Replayed, LedgerError> {
    let journal = sources.journal;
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
        // Verify the leaves that opening reads, so that damage near the parameters is found during replay and
        // not later.
        touched: saved.as_ref().map(|_| READ_FIRST.iter().map(StateKey::hash).collect()),
    };
    let from =
        saved.as_ref().map_or(applied.scan_from, |saved| saved.applied.scan_from.min(applied.scan_from));
    for entry in journal.scan(from) {
        let entry = entry?;
        let undecoded = |error: quorate_types::codec::DecodeError| damaged(replay.tip.height, &error.0);
        match entry.kind {
            journal_records::BODY => {
                let block: Block = decode(&entry.payload).map_err(undecoded)?;
                replay.bodies.insert(block.hash(), (block.header.height, entry.position));
            }
            // These records are read through the commit that refers to them, and are ignored without one.
            journal_records::CHANGES => {}
            kind if journal_records::is_commit(kind) => {
                let found = journal_records::decode_commit(kind, &entry.payload).map_err(undecoded)?;
                replay.record_changed_keys(saved.as_ref(), &found)?;
                if found.commit.height > applied.height {
                    replay.commit(&found, entry.position)?;
                }
            }
            kind => {
                let what = format!("the journal has a record of the unknown kind {kind}");
                return Err(damaged(replay.tip.height, what));
            }
        }
    }
    replay.write()?;
    let tip = replay.tip.height;
    replay.bodies.retain(|_, (height, _)| *height > tip);
    let (tree, from_kept_tree) = replay.tree(saved)?;
    let Replay { tip, runs, bodies, replayed, .. } = replay;
    Ok(Replayed { tip, tree, runs, bodies, replayed, from_kept_tree })
}

impl Replay<'_> {
    fn record_changed_keys(
        &mut self,
        saved: Option<&TreeFile>,
        found: &LongCommit,
    ) -> Result<(), LedgerError> {
        let later = saved.is_some_and(|saved| found.commit.height > saved.applied.height);
        if let Some(touched) = self.touched.as_mut().filter(|_| later) {
            touched.extend(found.commit.changes.iter().map(|entry| entry.key.hash()));
            // `others` reads the part of the commit's state changes that is stored in other journal records.
            for changes in found.others(&self.journal.reader()) {
                touched.extend(changes?.iter().map(|entry| entry.key.hash()));
            }
        }
        Ok(())
    }

    fn set(&mut self, changes: Changes) {
        let hashes: Vec<_> = changes.iter().map(|entry| entry.key.hash()).collect();
        self.batch.set(&Arc::new(changes), hashes.into_iter().zip(0..));
    }

    fn commit(&mut self, found: &LongCommit, position: Position) -> Result<(), LedgerError> {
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
        for changes in found.others(&self.journal.reader()) {
            self.set(changes?);
            // Writing part of a commit is safe, because the store may hold any data from after its last
            // checkpoint.
            if self.batch.bytes >= REPLAY_BATCH_BYTES {
                self.write()?;
            }
        }
        self.set(commit.changes.clone());
        let record = commit.as_ref();
        let indexed = Commit { record, position, block: &block };
        self.batch.index(&indexed, indexed.run_entries(self.level));
        self.batch.applied.height = commit.height;
        self.tip = self.tip.after(&block.header, &record);
        self.replayed += 1;
        if self.batch.bytes >= REPLAY_BATCH_BYTES {
            self.write()?;
        }
        if self.replayed.is_multiple_of(PROGRESS_HEIGHTS) {
            tracing::info!(
                height = commit.height.0,
                "replaying blocks from the journal into the state store"
            );
        }
        report_height(self.watch, commit.height)
    }

    /// Writes the collected batch of replayed changes into the state store, and starts an empty one.
    fn write(&mut self) -> Result<(), LedgerError> {
        let next = Batch::new(self.batch.applied, Tree::EMPTY, 0);
        let batch = std::mem::replace(&mut self.batch, next);
        write(self.store, &mut self.runs, &batch)
    }

    /// Restores the Merkle tree of the stored state, and checks its root against the tip's certified root.
    /// Also returns whether the saved tree could be used.
    fn tree(&mut self, saved: Option<TreeFile>) -> Result<(Tree, bool), LedgerError> {
        let certified = self.tip.result.state_root.0;
        if let (Some(saved), Some(touched)) = (saved, self.touched.take()) {
            match saved.tree.refreshed(&StoredLeaves(self.store), touched) {
                Ok(tree) if tree.root() == certified => return Ok((tree, true)),
                Ok(_) => {
                    tracing::warn!(
                        "the saved Merkle tree does not match the certified state root, so it is rebuilt \
                         from the state"
                    )
                }
                Err(error) => {
                    tracing::warn!(
                        %error,
                        "cannot update the saved Merkle tree, so it is rebuilt from the state"
                    )
                }
            }
        }
        let tree = Tree::try_build(pairs_below(self.store, &Prefix::ROOT)).map_err(StateError::from)?;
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
        let applied = StoreCheckpoint { height: Height(height), scan_from: journal.first(), index: level };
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

/// A source of Merkle tree leaves that reads the store directly. It is valid only while nothing else writes.
pub(super) struct StoredLeaves<'a>(pub(super) &'a dyn Store);

impl LeafSource for StoredLeaves<'_> {
    fn leaf(&self, prefix: &Prefix) -> Result<Vec<Pair>, tree::Error> {
        // Reading one pair more than a leaf can hold reveals a store that does not match the tree.
        pairs_below(self.0, prefix).take(LEAF_KEYS_MAX + 1).collect()
    }
}

impl RangeSource for StoredLeaves<'_> {
    fn pairs_below(&self, prefix: &Prefix) -> Result<Vec<Pair>, tree::Error> {
        pairs_below(self.0, prefix).collect()
    }
}

/// Iterates over the key hashes and value hashes of the stored entries under a prefix, in key order.
pub(super) fn pairs_below<'a>(
    store: &'a dyn Store,
    prefix: &Prefix,
) -> impl Iterator<Item = Result<Pair, tree::Error>> + 'a {
    let (first, last) = prefix.range();
    entries(store, Table::State, &first.0, &last.0)
        .map(|entry| entry.and_then(|(key, entry)| pair(&key, &entry)).map_err(tree::Error::source))
}
