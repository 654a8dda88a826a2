//! Initialises an empty state store from the newest intact state snapshot, or else from genesis.

use super::{PROGRESS_HEIGHTS, REPLAY_BATCH_BYTES, ReplayCallback, Sources, report_height, write};
use crate::error::{LedgerError, StoreError, damaged};
use crate::index_runs::Writer;
use crate::journal_records::{self, decode_front, read_body_of};
use crate::options::IndexLevel;
use crate::snapshot::{Row, Snapshot, SnapshotCatalog, Task};
use crate::state_and_index_updates::{Commit, epoch_entry, holding, state_entry};
use crate::store::{Manifest, Store, StoreCheckpoint, TreeFile};
use crate::unwritten_commits::Batch;
use borsh::BorshDeserialize;
use quorate_types::state::tree::{KeyHash, Pair, Tree};
use quorate_types::state::{StateError, StateKey};
use quorate_types::{Epoch, Header, Height, ValidatorSet};

/// Number of genesis entries that are written to the store at once.
const GENESIS_ENTRIES: usize = 4_096;

pub(super) fn begin(
    sources: Sources<'_>,
    store: &dyn Store,
    level: IndexLevel,
    watch: ReplayCallback<'_>,
) -> Result<StoreCheckpoint, LedgerError> {
    for snapshot in sources.catalog.intact().iter().rev() {
        match at_snapshot(sources, snapshot, store, level, watch) {
            Ok(Some(applied)) => return Ok(applied),
            Err(error) if snapshot.is_intact() => return Err(error),
            _ => tracing::warn!(
                height = snapshot.id.height.0,
                "cannot rebuild the state store from this state snapshot"
            ),
        }
    }
    if !sources.catalog.is_pruned() {
        return at_genesis(sources, store, level);
    }
    // Any intact snapshot that remains lies above the journal's end. It is the only source of a state, so
    // complete its interrupted transfer now.
    let above = sources.catalog.intact().pop().ok_or_else(|| sources.catalog.no_snapshot())?;
    sources.catalog.skip_to(above.id.height.next())?;
    at_snapshot(sources, &above, store, level, watch)?.ok_or_else(|| sources.catalog.no_snapshot())
}

fn at_genesis(
    Sources { genesis, journal, .. }: Sources<'_>,
    store: &dyn Store,
    index: IndexLevel,
) -> Result<StoreCheckpoint, LedgerError> {
    store.clear()?;
    // `fill` needs the entries in the order of their key hashes.
    let mut entries: Vec<_> = genesis.entries.iter().map(|entry| (entry.0.hash(), entry)).collect();
    entries.sort_unstable_by_key(|(hash, _)| *hash);
    for some in entries.chunks(GENESIS_ENTRIES) {
        fill(store, some.iter().map(|(hash, (key, value))| (*hash, state_entry(key, value))))?;
    }
    set_epoch(store, Epoch::ZERO, Height::ZERO, &genesis.validators)?;
    let applied = StoreCheckpoint { height: Height::ZERO, scan_from: journal.first(), index, state_lag: 0 };
    store.checkpoint(applied, &Manifest::default())?;
    Ok(applied)
}

/// Writes the next state entries, which must ascend by key hash, and adds their balances to the index of the
/// assets that each account holds.
fn fill(store: &dyn Store, entries: impl Iterator<Item = (KeyHash, Vec<u8>)>) -> Result<(), StoreError> {
    let entries: Vec<_> = entries.collect();
    let keys = entries.iter().filter_map(|(_, entry)| StateKey::deserialize(&mut &entry[..]).ok());
    for ((table, key), held) in keys.filter_map(|key| holding(&key, true)) {
        store.set(table, &key, held.as_deref())?;
    }
    store.change_state(&entries.iter().map(|(key, entry)| (*key, Some(&entry[..]))).collect::<Vec<_>>())
}

fn set_epoch(store: &dyn Store, epoch: Epoch, after: Height, set: &ValidatorSet) -> Result<(), StoreError> {
    let ((table, key), start) = epoch_entry(epoch, after.next(), set);
    store.set(table, &key, start.as_deref())
}

/// Initialises the store from a state snapshot. Returns `None` if the journal ends below the snapshot, which
/// happens after a crash between the last two steps of a state sync.
fn at_snapshot(
    sources: Sources<'_>,
    snapshot: &Snapshot,
    store: &dyn Store,
    level: IndexLevel,
    watch: ReplayCallback<'_>,
) -> Result<Option<StoreCheckpoint>, LedgerError> {
    store.clear()?;
    set_epoch(store, Epoch::ZERO, Height::ZERO, &sources.genesis.validators)?;
    for (last, set) in snapshot.mark_if_damaged(sources.catalog.ends(&snapshot.id))? {
        set_epoch(store, last.header.epoch.next(), last.header.height, &set)?;
    }
    let tree = load(sources.catalog, snapshot, store, watch)?;
    let mut runs = Writer::new(store, Manifest::default(), level)?;
    runs.begin_at(sources.catalog.first(), level);
    let Some(applied) = index(sources, snapshot, store, &mut runs, level, watch)? else { return Ok(None) };
    runs.checkpoint(store, applied)?;
    store.save_tree(&TreeFile { applied, tree })?;
    Ok(Some(applied))
}

/// Writes a snapshot's entries into the store, and returns their Merkle tree.
fn load(
    catalog: &SnapshotCatalog,
    snapshot: &Snapshot,
    store: &dyn Store,
    watch: ReplayCallback<'_>,
) -> Result<Tree, LedgerError> {
    let file = snapshot.mark_if_damaged(catalog.file(snapshot))?;
    let progress = catalog.begin(Task::Loading, snapshot.id.height, snapshot.id.bytes);
    let mut load = |row: &Row| -> Result<Vec<Pair>, LedgerError> {
        report_height(watch, catalog.first().previous())?;
        let items = snapshot.mark_if_damaged(file.items(row))?;
        let pairs = items.iter().map(|item| item.pair).collect();
        fill(store, items.into_iter().map(|item| (item.pair.0, item.bytes)))?;
        progress.advance(row.length.into());
        Ok(pairs)
    };
    let rows = snapshot.mark_if_damaged(file.table())?;
    let mut failed = None;
    let ranges = rows.iter().map_while(|row| load(row).map_err(|error| failed = Some(error)).ok());
    let tree = Tree::build(ranges.fuse().flatten()).map_err(StateError::from)?;
    failed.map_or(Ok(tree), Err)
}

/// Indexes the stored blocks up to the snapshot's height, and returns the point from which replay continues.
/// Returns `None` if the journal ends earlier.
fn index(
    Sources { catalog, journal, .. }: Sources<'_>,
    snapshot: &Snapshot,
    store: &dyn Store,
    runs: &mut Writer,
    index: IndexLevel,
    watch: ReplayCallback<'_>,
) -> Result<Option<StoreCheckpoint>, LedgerError> {
    let mut applied = StoreCheckpoint {
        height: catalog.first().previous(),
        scan_from: journal.first(),
        index,
        state_lag: 0,
    };
    let mut batch = Batch::new(applied, Tree::EMPTY, 0);
    // The position of the first body of a block above the snapshot. It can precede the commits of lower blocks, and replay
    // must not start after it.
    let mut body_above = None;
    let mut entries = journal.scan(journal.first());
    while applied.height < snapshot.id.height {
        let Some(entry) = entries.next().transpose()? else { return Ok(None) };
        let position = entry.position;
        let next = applied.height.next();
        if entry.kind == journal_records::BODY
            && decode_front::<Header>(&entry.payload, position)?.height > snapshot.id.height
        {
            body_above.get_or_insert(position);
        }
        if !journal_records::is_commit(entry.kind)
            || decode_front::<Height>(&entry.payload, position)? < catalog.first()
        {
            continue;
        }
        let commit = journal_records::decode_commit(entry.kind, &entry.payload)
            .map_err(|error| damaged(next, &error.0))?
            .commit;
        let block = read_body_of(&journal.reader(), commit.block, commit.body)?;
        if commit.height != next {
            return Err(damaged(next, "a committed block in the journal does not follow the previous one"));
        }
        applied = StoreCheckpoint { height: next, scan_from: body_above.unwrap_or(position), ..applied };
        let first = Commit { record: commit.as_ref(), position, block: &block };
        batch.index(&first, first.run_entries(index));
        batch.applied = applied;
        if batch.bytes >= REPLAY_BATCH_BYTES || next == snapshot.id.height {
            write(store, runs, &std::mem::replace(&mut batch, Batch::new(applied, Tree::EMPTY, 0)))?;
        }
        if next.0.is_multiple_of(PROGRESS_HEIGHTS) {
            tracing::info!(
                height = next.0,
                of = snapshot.id.height.0,
                "building the indexes from the journal"
            );
        }
        report_height(watch, next)?;
    }
    Ok(Some(applied))
}
