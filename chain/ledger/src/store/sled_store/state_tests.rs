use super::*;
use crate::IndexLevel;
use crate::store::{Applied, Manifest, SledStore, Store};
use quorate_journal::Position;
use quorate_types::Height;
use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

type Model = BTreeMap<Vec<u8>, Vec<u8>>;

const ROOM: u64 = 2 * STRETCH_BYTES as u64;

/// The state table's two layers (recent entries and multi-entry pages) in memory, which may refuse writes.
#[derive(Clone, Default)]
struct Maps {
    layers: RefCell<[Model; 2]>,
    writes_left: Cell<Option<usize>>,
    page_bytes_written: Cell<usize>,
}

impl Layers for Maps {
    fn scan(&self, layer: Layer, from: &[u8]) -> impl Iterator<Item = Result<(IVec, IVec), StoreError>> {
        let mut from = from.to_vec();
        std::iter::from_fn(move || {
            let layers = self.layers.borrow();
            let (key, value) = layers[layer as usize].range(from.clone()..).next()?;
            from = behind(key);
            Some(Ok((key[..].into(), value[..].into())))
        })
    }

    fn page_before(&self, key: &[u8]) -> Result<Option<IVec>, StoreError> {
        Ok(self.layers.borrow()[1].range(..key.to_vec()).next_back().map(|(key, _)| key[..].into()))
    }

    fn put(&self, layer: Layer, key: &[u8], value: Option<Vec<u8>>) -> Result<bool, StoreError> {
        if let Some(left) = self.writes_left.get() {
            self.writes_left.set(Some(left.checked_sub(1).ok_or(StoreError::Failed("no power".into()))?));
        }
        if layer == Layer::Pages {
            self.page_bytes_written.update(|bytes| bytes + value.as_ref().map_or(0, Vec::len));
        }
        let map = &mut self.layers.borrow_mut()[layer as usize];
        Ok(match value {
            Some(value) => map.insert(key.to_vec(), value).is_some(),
            None => map.remove(key).is_some(),
        })
    }
}

impl Maps {
    fn all(&self) -> Vec<Pair> {
        entries(self, &[], &END).collect::<Result<_, _>>().unwrap()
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

/// Every third change is interrupted after a few writes. The state table must still read correctly. It grows,
/// so some interruptions hit the split of a multi-entry page.
#[test]
fn it_reads_as_one_table_wherever_a_fold_has_stopped() {
    let (maps, mut model, mut state_writer, mut stops) =
        (Maps::default(), Model::new(), StateWriter::new(ROOM), 0);
    for seed in 0..30_000 {
        let (key, value) = drawn(seed, 2_000 + seed / 3);
        maps.writes_left.set((seed % 3 == 0).then_some(1 + seed as usize % 23));
        let stopped = state_writer.set(&maps, &key, value.as_deref()).is_err();
        apply(&mut model, (key, value));
        if stopped || seed % 1_000 == 0 {
            assert!(maps.all().into_iter().eq(model.clone()), "after change {seed}");
            let mut ends = [self::key(seed), self::key(seed % 2_000)];
            ends.sort();
            let [first, last] = ends;
            let some: Model = entries(&maps, &first, &last).map(Result::unwrap).collect();
            assert!(some.iter().eq(model.range(first..=last)), "after change {seed}");
            stops += usize::from(stopped);
        }
    }
    assert!(stops > 30 && maps.len(Layer::Pages) > 50, "{stops} stops, {} pages", maps.len(Layer::Pages));
}

/// Replacing a file in a shared folder adds large entries under new keys, and removes the old ones.
#[test]
fn pages_do_not_pile_up_when_entries_come_and_go() {
    const LIVE: u32 = 100;
    let (maps, mut state_writer) = (Maps::default(), StateWriter::new(ROOM));
    for number in 0..30 * LIVE {
        state_writer.set(&maps, &key(number + LIVE), Some(&[7; 2 * PAGE_BYTES])).unwrap();
        state_writer.set(&maps, &key(number), None).unwrap();
    }
    assert_eq!(maps.all().len(), LIVE as usize);
    assert!((10..2 * LIVE as usize).contains(&maps.len(Layer::Pages)), "{}", maps.len(Layer::Pages));
}

#[test]
fn a_large_entry_leaves_its_page_when_it_is_removed() {
    let (maps, mut state_writer) = (Maps::default(), StateWriter::new(ROOM));
    let large: Model = (0..100).map(|number| (key(number), vec![7; PAGE_BYTES])).collect();
    state_writer.fill(&maps, large.into_iter().collect()).unwrap();
    // A newer value hides the one in the page.
    state_writer.set(&maps, &key(0), Some(&[8])).unwrap();
    assert_eq!((maps.len(Layer::Recent), maps.len(Layer::Pages)), (1, 100));

    (0..100).for_each(|number| state_writer.set(&maps, &key(number), None).unwrap());
    assert_eq!((maps.all(), maps.len(Layer::Recent), maps.len(Layer::Pages)), (vec![], 0, 1));
}

#[test]
fn removing_a_page_does_not_reveal_the_copies_of_an_interrupted_division() {
    let entry = |byte: u8, bytes: usize| (vec![byte; 32], Some(vec![byte; bytes]));
    for writes in 0..=2 {
        let maps = Maps::default();
        fold(&maps, vec![entry(1, PAGE_BYTES), entry(2, 10)]).unwrap();
        // The lower page is written, but the upper page keeps its copy of the first entry.
        maps.writes_left.set(Some(1));
        fold(&maps, vec![entry(3, PAGE_BYTES)]).unwrap_err();
        assert_eq!(maps.len(Layer::Pages), 2);
        let before = maps.all();

        maps.writes_left.set(Some(writes));
        let is_removed = fold(&maps, vec![(vec![1; 32], None)]).is_ok();
        assert_eq!(maps.all(), before[usize::from(is_removed)..], "after {writes} writes");
        assert_eq!((is_removed, maps.len(Layer::Pages)), if writes == 2 { (true, 1) } else { (false, 2) });
    }
}

#[test]
fn a_small_state_has_no_pages_and_keeps_nothing_of_what_is_removed() {
    let (maps, mut state_writer) = (Maps::default(), StateWriter::new(64 * ROOM));
    state_writer.fill(&maps, accounts(2_000)).unwrap();
    assert_eq!((maps.len(Layer::Recent), maps.len(Layer::Pages)), (2_000, 0));
    (0..2_000).for_each(|number| state_writer.set(&maps, &key(number), None).unwrap());
    assert_eq!((maps.len(Layer::Recent), maps.len(Layer::Pages)), (0, 0));
}

#[test]
fn what_changes_often_stays_recent_beside_a_large_state() {
    let (maps, mut state_writer) = (Maps::default(), StateWriter::new(4 * ROOM));
    accounts(20_000).chunks(2_000).for_each(|some| state_writer.fill(&maps, some.to_vec()).unwrap());
    assert_eq!(maps.all(), accounts(20_000));
    assert_eq!(maps.len(Layer::Recent), 0);
    assert!((1_200..1_900).contains(&maps.len(Layer::Pages)), "{}", maps.len(Layer::Pages));
    maps.page_bytes_written.set(0);
    (0..10_000).for_each(|change| state_writer.set(&maps, &key(change % 1_000), Some(&[7; 90])).unwrap());
    assert_eq!((maps.len(Layer::Recent), maps.page_bytes_written.get()), (1_000, 0));
}

#[test]
fn however_large_the_state_grows_little_is_recent_and_a_fold_is_worth_its_writes() {
    const ENTRIES: usize = 40_000;
    let (maps, mut state_writer) = (Maps::default(), StateWriter::new(ROOM));
    (0..ENTRIES as u32).for_each(|number| state_writer.set(&maps, &key(number), Some(&[7; 90])).unwrap());
    assert!(maps.len(Layer::Recent) < ENTRIES / REWRITTEN_PER_BYTE, "{}", maps.len(Layer::Recent));
    let per_entry = maps.page_bytes_written.get() / ENTRIES;
    assert!(per_entry <= (REWRITTEN_PER_BYTE + 1) * 130, "{per_entry} bytes");
}

#[test]
fn a_damaged_page_is_named_and_never_folded_into() {
    let (maps, mut state_writer) = (Maps::default(), StateWriter::new(ROOM));
    state_writer.fill(&maps, accounts(2_000)).unwrap();
    let damaged = maps.layers.borrow()[1].keys().nth(9).unwrap().clone();
    maps.layers.borrow_mut()[1].get_mut(&damaged).unwrap()[50] ^= 1;
    let error = StoreError::Damaged { table: "state", key: hex::encode(&damaged) };
    assert_eq!(entries(&maps, &damaged, &damaged).next(), Some(Err(error.clone())));
    assert_eq!(fold(&maps, vec![(damaged.clone(), Some(vec![1]))]), Err(error));
    assert!(entries(&maps, &behind(&damaged), &END).all(|entry| entry.is_ok()));
}

const CACHE_BYTES: u64 = 2 * ROOM;

fn applied() -> Applied {
    Applied { height: Height(1), scan_from: Position::default(), index: IndexLevel::None }
}

/// On the real store, a concurrent reader finds every entry, and never gets an older value than it has
/// already seen.
#[test]
fn who_reads_beside_folds_misses_nothing() {
    let directory = tempfile::tempdir().unwrap();
    let (store, done) = (SledStore::open(directory.path(), CACHE_BYTES).unwrap(), AtomicBool::new(false));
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
    let last = store.last(Table::State, &[], &END, 2).unwrap();
    assert!(last.iter().map(|(key, _)| key).eq(all.iter().rev().take(2).map(|(key, _)| key)));
}

/// No entry is lost when removing the state's multi-entry pages makes sled merge its nodes, through which the
/// writer searches backwards.
#[test]
fn the_real_store_keeps_its_entries_while_pages_are_removed() {
    const LIVE: u32 = 300;
    let (directory, mut model) = (tempfile::tempdir().unwrap(), Model::new());
    for round in 0..4 {
        let store = SledStore::open(directory.path(), CACHE_BYTES).unwrap();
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

/// Returns whether an older release, which does not pack state entries into pages, can parse the checkpoint
/// file.
fn older_program_reads(directory: &std::path::Path) -> bool {
    let note = std::fs::read(directory.join("applied")).unwrap();
    decode::<(Applied, Manifest)>(&note[..note.len() - blake3::OUT_LEN]).is_ok()
}

#[test]
fn an_older_program_makes_a_store_with_pages_again_and_they_do_not_come_back() {
    let directory = tempfile::tempdir().unwrap();
    let open = || SledStore::open(directory.path(), CACHE_BYTES).unwrap();
    let body = encode(&(applied(), Manifest::default()));
    let its_note = [&body[..], blake3::hash(&body).as_bytes()].concat();
    std::fs::write(directory.path().join("applied"), &its_note).unwrap();
    assert!(older_program_reads(directory.path()));
    let store = open();
    store.fill(accounts(2_000)).unwrap();
    assert!(!older_program_reads(directory.path()), "before the next checkpoint");
    drop(store);
    let store = open();
    assert_eq!(store.applied(), Some(applied()));
    assert_eq!(store.range(Table::State, &[], &END, usize::MAX).unwrap(), accounts(2_000));
    store.checkpoint(applied(), &Manifest::default()).unwrap();
    assert!(!older_program_reads(directory.path()));
    drop(store);
    std::fs::write(directory.path().join("applied"), its_note).unwrap();
    assert_eq!(open().range(Table::State, &[], &END, 1).unwrap(), []);
}
