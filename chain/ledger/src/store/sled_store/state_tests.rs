use super::*;
use crate::IndexLevel;
use crate::locks::Rank;
use crate::store::{Manifest, SledStore, Store, StoreCheckpoint};
use quorate_journal::Position;
use quorate_types::Height;
use quorate_types::codec::encode;
use std::cell::{Cell, RefCell};
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

type Model = BTreeMap<Vec<u8>, Vec<u8>>;

/// With this cache, a state is large from 256 entries, and a pass begins after 128 KiB.
const CACHE_BYTES: u64 = 512 * 1024;

/// The state table's layers in memory, which may refuse writes.
struct Maps {
    layers: RefCell<[Model; 3]>,
    buffer: RwLock<Buffer>,
    writes_left: Cell<Option<usize>>,
    writes: Cell<usize>,
    bug: Option<FoldBug>,
}

impl Layers for Maps {
    fn scan(&self, layer: Layer, from: &[u8]) -> impl Iterator<Item = Result<(IVec, IVec), StoreError>> {
        let mut from = from.to_vec();
        std::iter::from_fn(move || {
            let layers = self.layers.borrow();
            let (key, value) = layers[layer as usize].range(from.clone()..).next()?;
            from = key_after(key);
            Some(Ok((key[..].into(), value[..].into())))
        })
    }

    fn before(&self, layer: Layer, key: &[u8]) -> Result<Option<(IVec, IVec)>, StoreError> {
        let layers = self.layers.borrow();
        let before = layers[layer as usize].range(..key.to_vec()).next_back();
        Ok(before.map(|(key, value)| (key[..].into(), value[..].into())))
    }

    fn put(&self, layer: Layer, key: &[u8], value: Option<Vec<u8>>) -> Result<bool, StoreError> {
        if let Some(left) = self.writes_left.get() {
            self.writes_left.set(Some(left.checked_sub(1).ok_or(StoreError::Failed("no power".into()))?));
        }
        self.writes.update(|writes| writes + 1);
        let map = &mut self.layers.borrow_mut()[layer as usize];
        Ok(match value {
            Some(value) => map.insert(key.to_vec(), value).is_some(),
            None => map.remove(key).is_some(),
        })
    }

    fn buffer(&self) -> &RwLock<Buffer> {
        &self.buffer
    }

    fn has_bug(&self, bug: FoldBug) -> bool {
        self.bug == Some(bug)
    }
}

impl Maps {
    fn new() -> (Self, StateWriter) {
        let (layers, writes_left, writes) = Default::default();
        let buffer = RwLock::new(Rank::Pages, Buffer::default());
        (Self { layers, buffer, writes_left, writes, bug: None }, StateWriter::new(CACHE_BYTES))
    }

    /// Forgets everything that is only in memory.
    fn restart(&self) -> StateWriter {
        self.writes_left.set(None);
        let mut state_writer = StateWriter::new(CACHE_BYTES);
        state_writer.load(self).unwrap();
        state_writer
    }

    fn all(&self) -> Vec<Pair> {
        entries(self, &[], &END, usize::MAX).unwrap()
    }

    fn len(&self, layer: Layer) -> usize {
        self.layers.borrow()[layer as usize].len()
    }
}

fn key(number: u32) -> Vec<u8> {
    blake3::hash(&number.to_le_bytes()).as_bytes().to_vec()
}

/// Generates `count` entries of about an account's size, in ascending key order.
fn accounts(count: u32) -> Vec<Pair> {
    let all: Model = (0..count).map(|number| (key(number), vec![number as u8; 90])).collect();
    all.into_iter().collect()
}

/// Generates a random change to one of `keys` keys: a removal, an empty value, a value of several pages, or
/// an ordinary value.
fn drawn(seed: u32, keys: u32) -> Change {
    let chance = key(seed);
    let length = match chance[2] {
        0..60 => None,
        60 => Some(0),
        61 => Some(5 * PAGE_BYTES),
        _ => Some(usize::from(chance[3])),
    };
    let number = u32::from(u16::from_le_bytes([chance[0], chance[1]])) % keys;
    (key(number), length.map(|length| vec![chance[4]; length]))
}

fn apply(model: &mut Model, (key, value): Change) {
    match value {
        Some(value) => model.insert(key, value),
        None => model.remove(&key),
    };
}

/// Changes a growing state, and crashes after a few writes again and again. As the ledger does, it then repeats the changes
/// since the last checkpoint. Returns the number of crashes, or `None` if a read was wrong.
fn crash_repeatedly(maps: &Maps) -> Option<usize> {
    let mut model = Model::new();
    let mut state_writer = maps.restart();
    let mut crashes = 0;
    let mut unsynced: Vec<Change> = Vec::new();
    for seed in 0..20_000 {
        let change = drawn(seed, 1_000 + seed / 8);
        apply(&mut model, change.clone());
        maps.writes_left.set((seed % 5 == 0).then_some(seed as usize % 61));
        let is_done = state_writer.set(maps, &change.0, change.1.as_deref()).is_ok();
        unsynced.push(change);
        if !is_done || seed % 499 == 0 {
            (state_writer, crashes) = (maps.restart(), crashes + 1);
            unsynced.iter().for_each(|(key, value)| state_writer.set(maps, key, value.as_deref()).unwrap());
            let mut ends = [key(seed), key(seed % 1_000)];
            ends.sort();
            let [first, last] = ends;
            let some: Model = entries(maps, &first, &last, usize::MAX).unwrap().into_iter().collect();
            let is_right =
                maps.all().into_iter().eq(model.clone()) && some.iter().eq(model.range(first..=last));
            is_right.then_some(())?;
        }
        if seed % 100 == 0 {
            maps.writes_left.set(None);
            state_writer.flush(maps).unwrap();
            unsynced.clear();
        }
    }
    Some(crashes)
}

#[test]
fn r73_it_reads_as_one_table_wherever_a_crash_stops_it() {
    let (maps, _) = Maps::new();
    let crashes = crash_repeatedly(&maps).unwrap();
    assert!(
        crashes > 50 && maps.len(Layer::Pages) > 50,
        "{crashes} crashes, {} pages",
        maps.len(Layer::Pages)
    );
    assert!(
        maps.layers.borrow()[2].keys().next().unwrap()[..] > 100_u64.to_be_bytes()[..],
        "the log was trimmed"
    );
}

#[test]
fn r73_a_log_that_is_trimmed_early_or_overtaken_is_found() {
    for bug in [FoldBug::TrimsEarly, FoldBug::KeepsOvertakenChanges] {
        assert_eq!(crash_repeatedly(&Maps { bug: Some(bug), ..Maps::new().0 }), None, "{bug:?}");
    }
}

/// Replacing a file in a shared folder adds large entries under new keys, and removes the old ones.
#[test]
fn pages_do_not_pile_up_when_entries_come_and_go() {
    const LIVE: u32 = 100;
    let (maps, mut state_writer) = Maps::new();
    begin_paging(&maps).unwrap();
    for number in 0..30 * LIVE {
        state_writer.set(&maps, &key(number + LIVE), Some(&[7; 2 * PAGE_BYTES])).unwrap();
        state_writer.set(&maps, &key(number), None).unwrap();
    }
    assert_eq!(maps.all().len(), LIVE as usize);
    assert!((10..2 * LIVE as usize).contains(&maps.len(Layer::Pages)), "{}", maps.len(Layer::Pages));
}

#[test]
fn a_large_entry_leaves_its_page_when_it_is_removed() {
    let (maps, mut state_writer) = Maps::new();
    let large: Model = (0..300).map(|number| (key(number), vec![7; PAGE_BYTES])).collect();
    state_writer.fill(&maps, large.into_iter().collect()).unwrap();
    // A newer value hides the one in the page.
    state_writer.set(&maps, &key(0), Some(&[8])).unwrap();
    assert_eq!(
        (entries(&maps, &key(0), &key(0), 1), maps.len(Layer::Pages)),
        (Ok(vec![(key(0), vec![8])]), 300)
    );

    (0..300).for_each(|number| state_writer.set(&maps, &key(number), None).unwrap());
    assert_eq!((maps.all(), maps.len(Layer::Pages)), (vec![], 1));
}

#[test]
fn the_copies_of_an_interrupted_split_never_become_visible() {
    const FILLING: usize = PAGE_BYTES - 1;
    let entry = |byte: u8, bytes: usize| (vec![byte; 32], Some(vec![byte; bytes]));
    for writes in 0..=2 {
        let (maps, _) = Maps::new();
        begin_paging(&maps).unwrap();
        pages::fold(&maps, &[entry(1, FILLING), entry(2, 10)]).unwrap();
        // The lower page is written, but the upper page keeps its copy of the first entry.
        maps.writes_left.set(Some(1));
        pages::fold(&maps, &[entry(3, FILLING)]).unwrap_err();
        assert_eq!(maps.len(Layer::Pages), 2);
        let before = maps.all();

        maps.writes_left.set(Some(writes));
        let is_removed = pages::fold(&maps, &[(vec![1; 32], None)]).is_ok();
        assert_eq!(maps.all(), before[usize::from(is_removed)..], "after {writes} writes");
        assert_eq!((is_removed, maps.len(Layer::Pages)), if writes == 2 { (true, 1) } else { (false, 2) });

        maps.writes_left.set(None);
        pages::fold(&maps, &[entry(1, 5), entry(4, FILLING), entry(5, FILLING)]).unwrap();
        assert_eq!(maps.all()[0].1, [1; 5], "after {writes} writes and another split");
    }
}

#[test]
fn a_small_state_has_no_pages_and_keeps_nothing_of_what_is_removed() {
    let maps = Maps::new().0;
    let mut state_writer = StateWriter::new(64 * CACHE_BYTES);
    state_writer.fill(&maps, accounts(2_000)).unwrap();
    assert_eq!((maps.len(Layer::Rows), maps.len(Layer::Pages)), (2_000, 0));
    (0..2_000).for_each(|number| state_writer.set(&maps, &key(number), None).unwrap());
    state_writer.flush(&maps).unwrap();
    assert_eq!([Layer::Rows, Layer::Pages, Layer::Log].map(|layer| maps.len(layer)), [0; 3]);
}

/// Earlier releases kept recent entries and removals as rows above the pages.
#[test]
fn the_rows_of_an_earlier_release_are_read_and_then_folded() {
    let (maps, mut state_writer) = Maps::new();
    state_writer.fill(&maps, accounts(2_000)).unwrap();
    let mut model: Model = accounts(2_000).into_iter().collect();
    for number in 0..1_000 {
        let value = (number % 2 == 0).then(|| vec![9; 20]);
        let sealed = value.as_ref().map_or(Vec::new(), |value| seal(Table::State, &key(number), value));
        maps.put(Layer::Rows, &key(number), Some(sealed)).unwrap();
        apply(&mut model, (key(number), value));
    }
    let mut state_writer = maps.restart();
    assert!(maps.all().into_iter().eq(model.clone()));

    for number in 900..1_900 {
        state_writer.set(&maps, &key(number), Some(&[7])).unwrap();
        model.insert(key(number), vec![7]);
    }
    assert!(
        maps.all().into_iter().eq(model) && maps.len(Layer::Rows) == 0 && maps.buffer.read().is_without_rows
    );
}

#[test]
fn the_buffer_and_the_log_stay_bounded_and_a_write_covers_several_changes() {
    const CHANGES: u32 = 40_000;
    let pass_bytes = (CACHE_BYTES / CACHE_BYTES_PER_LOGGED) as usize;
    for (keys, writes_per_100) in [(10, 10), (2_000, 25), (CHANGES, 100)] {
        let (maps, mut state_writer) = Maps::new();
        state_writer.fill(&maps, accounts(2_000)).unwrap();
        maps.writes.set(0);
        for change in 0..CHANGES {
            state_writer.set(&maps, &key(change % keys), Some(&[7; 90])).unwrap();
            assert!(maps.buffer.read().changes.len() * 130 < 2 * pass_bytes);
        }
        assert!(maps.layers.borrow()[2].values().map(Vec::len).sum::<usize>() < 3 * pass_bytes);
        assert!(100 * maps.writes.get() < writes_per_100 * CHANGES as usize, "{keys}: {}", maps.writes.get());
    }
}

#[test]
fn neither_changing_sizes_nor_many_old_rows_let_the_buffer_and_the_log_grow() {
    let pass_bytes = (CACHE_BYTES / CACHE_BYTES_PER_LOGGED) as usize;
    for rows in [0, 20_000] {
        let maps = Maps::new().0;
        for (key, value) in accounts(rows) {
            maps.put(Layer::Rows, &key, Some(seal(Table::State, &key, &value))).unwrap();
        }
        let mut state_writer = maps.restart();
        for number in 0..6_000 {
            let value = vec![7; if number % 1_500 < 1_100 { 1 } else { PAGE_BYTES - 1 }];
            state_writer.set(&maps, &key(number), Some(&value)).unwrap();
            let buffered: usize =
                maps.buffer.read().changes.values().flatten().map(|value| value.len()).sum();
            let logged: usize = maps.layers.borrow()[2].values().map(Vec::len).sum();
            assert!(buffered < 3 * pass_bytes / 2 && logged < 3 * pass_bytes, "{rows}: {buffered}, {logged}");
        }
        assert_eq!(maps.len(Layer::Rows), 0);
    }
}

#[test]
fn a_large_value_has_a_page_of_its_own() {
    let (maps, mut state_writer) = Maps::new();
    state_writer.fill(&maps, accounts(2_000)).unwrap();
    (0..50).for_each(|number| state_writer.set(&maps, &key(number), Some(&[7; 16_384])).unwrap());
    let layers = maps.layers.borrow();
    let large: Vec<_> = layers[1].values().map(Vec::len).filter(|bytes| *bytes > 16_384).collect();
    assert!(large.len() == 50 && large.iter().all(|bytes| *bytes < 16_384 + 90), "{large:?}");
}

#[test]
fn a_damaged_page_is_named_and_never_folded_into() {
    let (maps, mut state_writer) = Maps::new();
    state_writer.fill(&maps, accounts(2_000)).unwrap();
    let damaged = maps.layers.borrow()[1].keys().nth(9).unwrap().clone();
    maps.layers.borrow_mut()[1].get_mut(&damaged).unwrap()[50] ^= 1;
    let error = StoreError::Damaged { table: "state", key: hex::encode(&damaged) };
    assert_eq!(entries(&maps, &damaged, &damaged, 1), Err(error.clone()));
    assert_eq!(pages::fold(&maps, &[(damaged.clone(), Some(vec![1]))]), Err(error));
    assert!(entries(&maps, &key_after(&damaged), &END, usize::MAX).is_ok());
}

#[test]
fn a_log_with_a_damaged_or_missing_row_is_not_loaded() {
    for (is_missing, row) in [(false, 2_u64), (true, 2), (true, 0)] {
        let (maps, mut state_writer) = Maps::new();
        begin_paging(&maps).unwrap();
        accounts(200).iter().for_each(|(key, value)| state_writer.set(&maps, key, Some(value)).unwrap());
        let row = row.to_be_bytes();
        if is_missing {
            maps.put(Layer::Log, &row, None).unwrap();
        } else {
            maps.layers.borrow_mut()[2].get_mut(&row[..]).unwrap()[50] ^= 1;
        }
        assert!(matches!(state_writer.load(&maps), Err(StoreError::Damaged { table: "changes", .. })));
    }
}

fn applied() -> StoreCheckpoint {
    StoreCheckpoint { height: Height(1), scan_from: Position::default(), index: IndexLevel::None }
}

/// On the real store, a concurrent reader finds every entry, and never gets an older value than it has
/// already seen.
#[test]
fn who_reads_beside_folds_misses_nothing() {
    let directory = tempfile::tempdir().unwrap();
    let store = SledStore::open(directory.path(), CACHE_BYTES).unwrap();
    let done = AtomicBool::new(false);
    let all: Vec<_> = accounts(1_500).into_iter().map(|(key, _)| (key, vec![0; 10])).collect();
    store.fill(all.clone()).unwrap();
    std::thread::scope(|scope| {
        scope.spawn(|| {
            let mut seen = all.clone();
            while !done.load(Relaxed) {
                let now = store.range(Table::State, &[], &END, usize::MAX).unwrap();
                assert_eq!(now.len(), seen.len());
                assert!(now.iter().zip(&seen).all(|(now, seen)| now.0 == seen.0 && now.1 >= seen.1));
                seen = now;
            }
        });
        // Values grow, so that pages are divided.
        let written = (1..12).try_for_each(|round| {
            let value = vec![round; 30 * usize::from(round)];
            (0..1_500).try_for_each(|number| store.set(Table::State, &key(number), Some(&value)))
        });
        done.store(true, Relaxed);
        written.unwrap();
    });
    let after = store.range(Table::State, &[], &END, usize::MAX).unwrap();
    assert!(after.iter().rev().take(2).map(|(key, _)| key).eq(all.iter().rev().take(2).map(|(key, _)| key)));
}

/// No entry is lost when removing the state's multi-entry pages makes sled merge its nodes, through which the
/// writer searches backwards.
#[test]
fn the_real_store_keeps_its_entries_while_pages_are_removed() {
    const LIVE: u32 = 300;
    let directory = tempfile::tempdir().unwrap();
    let mut model = Model::new();
    for round in 0..4 {
        let store = SledStore::open(directory.path(), CACHE_BYTES).unwrap();
        begin_paging(&store).unwrap();
        for number in 2 * LIVE * round..2 * LIVE * (round + 1) {
            for change in [(key(number + LIVE), Some(vec![number as u8; PAGE_BYTES])), (key(number), None)] {
                store.set(Table::State, &change.0, change.1.as_deref()).unwrap();
                apply(&mut model, change);
            }
        }
        let stored = store.range(Table::State, &[], &END, usize::MAX).unwrap();
        assert!(stored.into_iter().eq(model.clone()), "round {round}");
        let pages = store.scan(Layer::Pages, &[]).count();
        assert!((100..2 * LIVE as usize).contains(&pages), "{pages} pages in round {round}");
        store.checkpoint(applied(), &Manifest::default()).unwrap();
    }
}

#[test]
fn an_older_program_makes_a_store_with_pages_again_and_they_do_not_come_back() {
    let directory = tempfile::tempdir().unwrap();
    let open = || SledStore::open(directory.path(), CACHE_BYTES).unwrap();
    let body = encode(&(applied(), Manifest::default()));
    let its_note = [&body[..], blake3::hash(&body).as_bytes()].concat();
    std::fs::write(directory.path().join("applied"), &its_note).unwrap();
    let store = open();
    store.fill(accounts(2_000)).unwrap();
    drop(store);
    let store = open();
    assert_eq!(store.applied(), Some(applied()));
    assert_eq!(store.range(Table::State, &[], &END, usize::MAX).unwrap(), accounts(2_000));
    store.checkpoint(applied(), &Manifest::default()).unwrap();
    drop(store);
    std::fs::write(directory.path().join("applied"), its_note).unwrap();
    assert_eq!(open().range(Table::State, &[], &END, 1).unwrap(), []);
}

#[test]
fn an_older_program_makes_a_store_with_a_log_again_and_its_changes_do_not_come_back() {
    let directory = tempfile::tempdir().unwrap();
    let open = || SledStore::open(directory.path(), CACHE_BYTES).unwrap();
    let store = open();
    store.fill(accounts(2_000)).unwrap();
    store.checkpoint(applied(), &Manifest::default()).unwrap();
    let its_note = std::fs::read(directory.path().join("applied")).unwrap();
    store.set(Table::State, &key(0), Some(&[7])).unwrap();
    drop(store);
    assert_ne!(std::fs::read(directory.path().join("applied")).unwrap(), its_note);
    assert_eq!(open().get(Table::State, &key(0)), Ok(Some(vec![7])));

    std::fs::write(directory.path().join("applied"), its_note).unwrap();
    assert_eq!(open().range(Table::State, &[], &END, usize::MAX).unwrap(), accounts(2_000));
}
