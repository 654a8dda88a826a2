//! Tests that index runs (files of sorted index entries) return exactly what was written, across batches,
//! merges, pruning, crashes and the migration.

mod rebuilds;

use super::*;
use crate::options::IndexLevel;
use crate::store::{Index, Manifest, MemoryStore, RunDirectory, Store, StoreBug, StoreCheckpoint, Table};
use proptest::prelude::*;
use quorate_types::codec::encode as borsh;
use quorate_types::ids::Height;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Number of accounts in the tests' history index.
const ACCOUNTS: u8 = 3;

/// Generates the index entries of the block at `height`, deterministically from the seed.
fn entered(seed: u64, height: u64) -> BTreeMap<(Index, Vec<u8>), Vec<u8>> {
    let hash = |part: u64| *blake3::hash(&borsh(&(seed, height, part))).as_bytes();
    let mut entries = BTreeMap::new();
    entries.insert((Index::Hashes, hash(u64::MAX).to_vec()), height.to_le_bytes().to_vec());
    // Some blocks are empty, some fill pages.
    let count = u64::from(hash(u64::MAX)[0]) % 60 * u64::from(hash(u64::MAX)[1] % 3);
    for at in 0..count {
        let place = [&height.to_le_bytes()[..], &(at as u32).to_le_bytes()].concat();
        entries.insert((Index::Transactions, hash(at).to_vec()), place);
        entries.insert((Index::History, history_key(hash(at)[0] % ACCOUNTS, height, at)), Vec::new());
    }
    entries
}

fn history_key(account: u8, height: u64, at: u64) -> Vec<u8> {
    [&[account; 32][..], &height.to_be_bytes(), &(at as u32).to_be_bytes()].concat()
}

/// A test rig with a writer of index files, its store, and the block height that it has reached.
struct Rig {
    store: MemoryStore,
    writer: Writer,
    seed: u64,
    tip: u64,
    /// The first height that is not pruned.
    first: u64,
}

impl Rig {
    fn new(seed: u64) -> Self {
        let store = MemoryStore::default();
        let writer = Writer::new(&store, Manifest::default(), IndexLevel::Full).unwrap();
        Self { store, writer, seed, tip: 0, first: 1 }
    }

    fn manifest(&self) -> &Manifest {
        &self.writer.runs().manifest
    }

    fn work(&mut self, max: usize) {
        self.writer.work(max, |_| {}).unwrap();
    }

    /// Finishes all merges of index files and takes a store checkpoint.
    fn settle(&mut self) {
        while self.writer.is_busy() {
            self.work(500);
        }
        self.checkpoint();
    }

    /// Writes the index entries of the next `heights` blocks as one batch.
    fn batch(&mut self, heights: u64) {
        let last = self.tip + heights;
        let entries: BTreeMap<_, _> = (self.tip + 1..=last).flat_map(|h| entered(self.seed, h)).collect();
        for ((index, key), value) in &entries {
            self.writer.push(Height(last), *index, key, value).unwrap();
        }
        self.writer.seal(IndexLevel::Full, Height(last)).unwrap();
        self.tip = last;
    }

    fn checkpoint(&mut self) {
        let applied = StoreCheckpoint {
            height: Height(self.tip),
            scan_from: Default::default(),
            index: IndexLevel::Full,
            state_lag: 0,
        };
        self.writer.checkpoint(&self.store, applied).unwrap();
    }

    fn checkpoint_height(&self) -> u64 {
        self.store.applied().map_or(0, |applied| applied.height.0)
    }

    /// Prunes all but this many of the blocks up to the last checkpoint.
    fn prune(&mut self, kept: u64) {
        self.first = self.first.max(self.checkpoint_height().saturating_sub(kept) + 1);
        self.writer.prune(Height(self.first)).unwrap();
    }

    /// Checks whether the directory has exactly the files that the last checkpoint lists.
    fn has_only_listed_files(&self) -> bool {
        let directory = RunDirectory::of(&self.store).unwrap();
        directory.disk().list(directory.path()).unwrap().len() == self.store.manifest().stored().count()
    }

    /// Simulates a crash, reopens the store, and writes the index entries of the lost blocks in one batch.
    fn crash(&mut self, kind: u8, seed: u64) {
        match kind {
            0 => self.store.lose_power(),
            1 => self.store.tear(seed),
            _ => {}
        }
        self.writer = Writer::new(&self.store, self.store.manifest(), IndexLevel::Full).unwrap();
        assert!(self.has_only_listed_files());
        let lost = self.tip - self.checkpoint_height();
        self.tip -= lost;
        self.check();
        if lost > 0 {
            self.batch(lost);
        }
    }

    /// Asserts that the index files contain exactly the expected keys.
    fn check(&self) {
        let runs = self.writer.runs();
        runs.manifest.check(IndexLevel::Full, Height(self.tip)).unwrap();
        let mut histories: BTreeMap<u8, Vec<Vec<u8>>> = BTreeMap::new();
        for height in self.first..=self.tip + 2 {
            for (place, ((index, key), value)) in entered(self.seed, height).into_iter().enumerate() {
                let expected = (height <= self.tip).then_some(value);
                // Check only a sample, because each lookup reads a page.
                if place % 17 == 0 {
                    let found = runs.get(index, &key).unwrap();
                    assert_eq!(found, expected, "{index:?} of {height}");
                }
                if index == Index::History && expected.is_some() {
                    histories.entry(key[0]).or_default().push(key);
                }
            }
        }
        for (account, mut keys) in histories {
            keys.reverse();
            let latest =
                |last: &[u8], max| runs.latest(&history_key(account, self.first, 0), last, max).unwrap();
            let newest = latest(&history_key(account, u64::MAX, 0), usize::MAX);
            assert_eq!(newest, keys);
            assert_eq!(latest(&history_key(account, u64::MAX, 0), 5), keys[..keys.len().min(5)]);
            let middle = keys.len() / 2;
            assert_eq!(latest(&keys[middle], 100), keys[middle..keys.len().min(middle + 100)]);
        }
    }
}

#[derive(Clone, Copy, Debug)]
enum Step {
    Batch(u64),
    Work(usize),
    Checkpoint,
    Prune(u64),
    Crash(u8, u64),
}

fn steps() -> impl Strategy<Value = Vec<Step>> {
    let step = prop_oneof![
        8 => (1..6u64).prop_map(Step::Batch),
        4 => (1..600usize).prop_map(Step::Work),
        2 => Just(Step::Checkpoint),
        1 => (0..40u64).prop_map(Step::Prune),
        1 => (0..3u8, any::<u64>()).prop_map(|(kind, seed)| Step::Crash(kind, seed)),
    ];
    proptest::collection::vec(step, 1..50)
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(24))]

    #[test]
    fn runs_hold_what_went_into_them_whatever_comes_between(seed: u64, steps in steps()) {
        let mut rig = Rig::new(seed);
        for step in steps {
            match step {
                Step::Batch(heights) => rig.batch(heights),
                Step::Work(entries) => rig.work(entries),
                Step::Checkpoint => rig.checkpoint(),
                Step::Prune(kept) => rig.prune(kept),
                Step::Crash(kind, seed) => rig.crash(kind, seed),
            }
        }
        rig.check();
        rig.settle();
        rig.check();
        prop_assert!(rig.has_only_listed_files());
    }
}

/// Returns a test rig with index files of a few pages each, some of them merged.
fn several() -> Rig {
    let mut rig = Rig::new(1);
    for _ in 0..12 {
        rig.batch(4);
        rig.work(usize::MAX);
    }
    rig.settle();
    rig
}

#[test]
fn a_file_stays_while_a_reader_has_it() {
    let mut rig = several();
    let old = Arc::clone(rig.writer.runs());
    (0..8).for_each(|_| rig.batch(2));
    rig.settle();
    assert!(!rig.has_only_listed_files());
    for ((index, key), value) in entered(rig.seed, 48) {
        assert_eq!(old.get(index, &key).unwrap(), Some(value));
    }
    drop(old);
    rig.settle();
    assert!(rig.has_only_listed_files());
}

#[test]
fn a_merged_file_stays_until_a_checkpoint_without_it() {
    let mut rig = several();
    (0..8).for_each(|_| rig.batch(1));
    while rig.writer.is_busy() {
        rig.work(usize::MAX);
    }
    assert!(rig.store.manifest().stored().any(|run| !rig.manifest().has(run)), "nothing was merged");
    rig.crash(2, 0);
    rig.check();
}

#[test]
fn pruning_keeps_the_runs_proportional_to_the_retained_blocks() {
    const KEPT: u64 = 90;
    let mut rig = Rig::new(5);
    for _ in 0..300 {
        rig.batch(1);
        rig.checkpoint();
        rig.prune(KEPT);
        rig.settle();
        let stored: u64 = rig.manifest().of(Index::Hashes).map(|run| run.entries).sum();
        assert!(stored <= KEPT * 3 / 2, "{stored} blocks at height {}", rig.tip);
        assert!(rig.has_only_listed_files());
    }
    rig.check();
    // A run that is mostly pruned is rewritten, although no merge is due.
    rig.batch(60);
    rig.checkpoint();
    rig.prune(10);
    rig.settle();
    for index in Index::ALL {
        let kept = (351..=360).flat_map(|height| entered(5, height)).filter(|((of, _), _)| *of == index);
        assert_eq!(rig.manifest().of(index).map(|run| run.entries).sum::<u64>(), kept.count() as u64);
    }
    rig.check();
}

/// Migrates a store's index runs from database rows to files, with a power failure at each file operation in
/// turn. Returns how often that lost a run.
fn losses_in_migration() -> usize {
    let mut rig = several();
    let mut losses = 0;
    for operation in 1.. {
        legacy::move_runs_to_table(&rig.store).unwrap();
        rig.store.disk.cut_power_after(Some(operation));
        let is_done = legacy::migrate(&rig.store).is_ok();
        rig.store.tear(operation);
        let is_intact = legacy::migrate(&rig.store).is_ok()
            && rig.store.manifest().stored().all(|run| walk(&rig.store, run, &mut |_, _| Ok(())).is_ok());
        if is_intact {
            assert!(rig.store.keys(Table::Runs).is_empty());
            rig.crash(2, 0);
        } else {
            losses += 1;
            rig = several();
        }
        if is_done {
            assert!(operation > 20, "{operation}");
            break;
        }
    }
    losses
}

#[test]
fn the_migration_survives_a_power_loss_at_every_operation() {
    assert_eq!(losses_in_migration(), 0);
    StoreBug::inject(Some(StoreBug::OldRunsDroppedBeforeSync));
    assert!(losses_in_migration() > 0);
}

#[test]
fn the_migration_reports_a_lost_row() {
    let rig = several();
    legacy::move_runs_to_table(&rig.store).unwrap();
    let rows = rig.store.keys(Table::Runs);
    rig.store.set(Table::Runs, rows.iter().find(|key| key.len() > 17).unwrap(), None).unwrap();
    assert!(legacy::migrate(&rig.store).unwrap_err().to_string().contains("missing or damaged"));
}

#[test]
fn a_level_has_a_bounded_number_of_runs_though_nobody_merges() {
    let mut rig = Rig::new(3);
    for _ in 0..200 {
        rig.batch(1);
        for index in Index::ALL {
            for level in 0..4 {
                let runs = rig.manifest().of(index).filter(|run| run.level == level).count();
                assert!(runs <= RUNS_A_LEVEL_MAX, "{runs} of level {level}");
            }
        }
    }
    rig.check();
}

/// If each batch of blocks also merges as many index entries as it wrote, every merge of index files finishes
/// before the next one is due.
#[test]
fn merges_keep_pace_with_batches() {
    let mut rig = Rig::new(4);
    for _ in 0..100 {
        let written = (rig.tip + 1..=rig.tip + 5).map(|height| entered(rig.seed, height).len()).sum();
        rig.batch(5);
        rig.work(written);
        for index in Index::ALL {
            for level in 0..4 {
                let runs = rig.manifest().of(index).filter(|run| run.level == level).count();
                assert!(runs < RUNS_A_LEVEL_MAX, "{runs} of level {level}");
            }
        }
    }
    assert!(rig.manifest().runs().iter().any(|run| run.level == 2));
}

impl Rig {
    /// Leaves this many bytes free on the disk.
    fn leave_free(&self, bytes: u64) {
        let directory = RunDirectory::of(&self.store).unwrap();
        self.store.disk.set_capacity(u64::MAX);
        let used = u64::MAX - directory.free_bytes();
        self.store.disk.set_capacity(used + bytes);
    }

    fn transaction_runs(&self, level: u8) -> usize {
        self.manifest().of(Index::Transactions).filter(|run| run.level == level).count()
    }
}

/// Returns a test rig in which a merge of index files has written a part of its output.
fn merging() -> Rig {
    let mut rig = Rig::new(6);
    (0..8).for_each(|_| rig.batch(12));
    rig.work(2_500);
    rig.checkpoint();
    assert!(rig.writer.is_busy() && !rig.has_only_listed_files());
    rig
}

#[test]
fn a_merge_without_space_waits_and_blocks_neither_smaller_merges_nor_pruning() {
    let mut rig = Rig::new(6);
    for heights in [12, 1, 1, 1, 1, 1, 1] {
        (0..8).for_each(|_| rig.batch(heights));
        rig.settle();
    }
    rig.leave_free(1_536 << 10);
    for _ in 0..2 {
        (0..8).for_each(|_| rig.batch(1));
        // This returns only if a postponed merge does not keep the writer busy.
        rig.settle();
    }
    assert_eq!([0, 1, 2].map(|level| rig.transaction_runs(level)), [0, 9, 0]);
    rig.leave_free(1 << 20);
    rig.prune(rig.tip - 100);
    rig.settle();
    assert_eq!(rig.manifest().retained(Index::Transactions).next().unwrap().first, Height(101));
    assert_eq!(rig.transaction_runs(1), 8);
    rig.leave_free(1 << 30);
    rig.batch(1);
    rig.settle();
    assert_eq!([0, 1, 2].map(|level| rig.transaction_runs(level)), [1, 0, 1]);
    rig.check();
}

#[test]
fn a_crowded_level_is_merged_without_a_margin() {
    let mut rig = Rig::new(3);
    for _ in 0..40 {
        rig.leave_free(256 << 10);
        rig.batch(1);
        assert!(rig.transaction_runs(0) <= RUNS_A_LEVEL_MAX);
    }
    rig.check();
}

#[test]
fn a_merge_is_abandoned_when_the_disk_fills_up() {
    let mut rig = merging();
    rig.leave_free(512 << 10);
    rig.settle();
    assert!(rig.has_only_listed_files());
    assert_eq!(rig.transaction_runs(0), 8);
    rig.check();
}

#[test]
fn a_failed_or_dropped_merge_leaves_no_file() {
    let mut rig = merging();
    rig.store.disk.fail_writes_after(Some(0));
    assert!(rig.writer.work(2_000, |_| {}).is_err());
    assert!(rig.has_only_listed_files());

    let mut rig = merging();
    rig.writer = Rig::new(0).writer;
    assert!(rig.has_only_listed_files());
}

#[test]
fn a_postponed_merge_is_logged_once() {
    let run = several().manifest().runs()[0];
    let mut postponed = space::PostponedMerges::default();
    assert!(postponed.insert(&run, 2, 1) && !postponed.insert(&run, 2, 0));
    postponed.remove(&run);
    assert!(postponed.insert(&run, 2, 1));
}

#[test]
fn a_manifest_with_a_gap_is_refused() {
    let rig = several();
    let height = Height(rig.tip);
    let whole = rig.store.manifest();
    whole.check(IndexLevel::Full, height).unwrap();
    assert!(whole.check(IndexLevel::Tx, height).is_err(), "an index too much");
    assert!(whole.check(IndexLevel::Full, height.next()).is_err());
    for at in 0..whole.runs().len() {
        let mut runs = whole.runs().to_vec();
        runs.remove(at);
        let bytes = borsh(&runs);
        let less: Manifest = quorate_types::codec::decode(&bytes).unwrap();
        assert!(less.check(IndexLevel::Full, height).is_err(), "without {at}");
    }
}
