//! Tests the pages of the state table, in memory and in sled.

use super::*;
use crate::state_and_index_updates::state_entry;
use crate::store::key_hash;
use crate::store::{SledStore, Store};
use quorate_types::AccountId;
use quorate_types::state::{Account, StateValue};
use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

type Model = BTreeMap<Vec<u8>, Vec<u8>>;
/// A key with its new value, or with `None` if the entry is removed.
type Change = (Vec<u8>, Option<Vec<u8>>);

const CACHE_BYTES: u64 = 512 * 1024;

/// Pages in memory, which may refuse writes.
#[derive(Default)]
struct MemoryPages {
    pages: RefCell<Model>,
    writes_left: Cell<Option<usize>>,
    keeps_keys: bool,
}

impl Pages for MemoryPages {
    fn scan(&self, from: &[u8]) -> impl Iterator<Item = Result<(IVec, IVec), StoreError>> {
        let mut from = from.to_vec();
        std::iter::from_fn(move || {
            let pages = self.pages.borrow();
            let (key, value) = pages.range(from.clone()..).next()?;
            from = key_after(key);
            Some(Ok((key[..].into(), value[..].into())))
        })
    }

    fn put(&self, key: &[u8], page: Option<Vec<u8>>) -> Result<(), StoreError> {
        if let Some(left) = self.writes_left.get() {
            self.writes_left.set(Some(left.checked_sub(1).ok_or(StoreError::Failed("no power".into()))?));
        }
        follow(&mut self.pages.borrow_mut(), (key.to_vec(), page));
        Ok(())
    }

    fn is_compact(&self) -> bool {
        !self.keeps_keys
    }
}

impl MemoryPages {
    /// Applies changes in any order. The last one of a key counts.
    fn change(&self, changes: impl IntoIterator<Item = Change>) -> Result<(), StoreError> {
        let sorted: BTreeMap<_, _> = changes.into_iter().collect();
        apply(
            self,
            &sorted.iter().map(|(key, value)| (key_hash(key).unwrap(), value.as_deref())).collect::<Vec<_>>(),
        )
    }

    fn all(&self) -> Vec<Pair> {
        entries(self, &[], &END, usize::MAX).unwrap()
    }

    fn sizes(&self) -> Vec<usize> {
        self.pages.borrow().values().map(Vec::len).collect()
    }
}

fn key(number: u32) -> Vec<u8> {
    blake3::hash(&number.to_le_bytes()).as_bytes().to_vec()
}

/// Generates the entries of `count` accounts.
fn accounts(count: u32) -> impl Iterator<Item = Change> {
    (0..count).map(|number| {
        let key = StateKey::Account(AccountId(blake3::hash(&number.to_le_bytes()).into()));
        (key.hash().0.to_vec(), Some(state_entry(&key, &StateValue::Account(Account::default()))))
    })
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

fn follow(model: &mut Model, (key, value): Change) {
    match value {
        Some(value) => model.insert(key, value),
        None => model.remove(&key),
    };
}

/// Changes a growing state, and crashes after a few writes again and again. As the ledger does, it then repeats the interrupted
/// changes. Returns the number of crashes, or `None` if a read was wrong.
fn crash_repeatedly(pages: &MemoryPages) -> Option<usize> {
    let mut model = Model::new();
    let mut crashes = 0;
    for round in 0..600 {
        let changes: Vec<_> =
            (0..1 + round % 40).map(|at| drawn(40 * round + at, 1_000 + 4 * round)).collect();
        changes.iter().for_each(|change| follow(&mut model, change.clone()));
        pages.writes_left.set(Some(round as usize % 23));
        crashes += usize::from(pages.change(changes.clone()).is_err());
        pages.writes_left.set(None);
        pages.change(changes).unwrap();
        let mut ends = [key(round), key(round % 100)];
        ends.sort();
        let [first, last] = ends;
        let some: Model = entries(pages, &first, &last, usize::MAX).unwrap().into_iter().collect();
        (pages.all().into_iter().eq(model.clone()) && some.iter().eq(model.range(first..=last)))
            .then_some(())?;
    }
    Some(crashes)
}

#[test]
fn r73_it_reads_as_one_table_wherever_a_crash_stops_it() {
    let pages = MemoryPages::default();
    let crashes = crash_repeatedly(&pages).unwrap();
    assert!(crashes > 50 && pages.sizes().len() > 50, "{crashes} crashes, {} pages", pages.sizes().len());
}

#[test]
fn r73_a_split_in_the_wrong_order_is_found() {
    StoreBug::inject(Some(StoreBug::UpperPageFirst));
    assert_eq!(crash_repeatedly(&MemoryPages::default()), None);
}

/// Replacing a file in a shared folder adds large entries under new keys, and removes the old ones.
#[test]
fn pages_do_not_pile_up_when_entries_come_and_go() {
    const LIVE: u32 = 100;
    let pages = MemoryPages::default();
    for number in 0..30 * LIVE {
        pages.change([(key(number + LIVE), Some(vec![7; 2 * PAGE_BYTES])), (key(number), None)]).unwrap();
    }
    assert_eq!(pages.all().len(), LIVE as usize);
    assert!((10..2 * LIVE as usize).contains(&pages.sizes().len()), "{}", pages.sizes().len());
}

#[test]
fn the_copies_of_an_interrupted_split_never_become_visible() {
    const FILLING: usize = PAGE_BYTES - 1;
    let entry = |byte: u8, bytes: usize| (vec![byte; 32], Some(vec![byte; bytes]));
    for writes in 0..=2 {
        let pages = MemoryPages::default();
        pages.change([entry(1, FILLING), entry(2, 10)]).unwrap();
        // The lower page is written, but the upper page keeps its copy of the first entry.
        pages.writes_left.set(Some(1));
        pages.change([entry(3, FILLING)]).unwrap_err();
        assert_eq!(pages.sizes().len(), 2);
        let before = pages.all();

        pages.writes_left.set(Some(writes));
        let is_removed = pages.change([(vec![1; 32], None)]).is_ok();
        assert_eq!(pages.all(), before[usize::from(is_removed)..], "after {writes} writes");
        assert_eq!((is_removed, pages.sizes().len()), if writes == 2 { (true, 1) } else { (false, 2) });

        pages.writes_left.set(None);
        pages.change([entry(1, 5)]).unwrap();
        pages.change([entry(4, FILLING), entry(5, FILLING)]).unwrap();
        assert_eq!(pages.all()[0].1, [1; 5], "after {writes} writes and another split");
    }
}

#[test]
fn a_compact_page_leaves_out_the_key_hashes_and_reads_the_same() {
    let [compact, old] = [false, true].map(|keeps_keys| MemoryPages { keeps_keys, ..MemoryPages::default() });
    compact.change(accounts(500)).unwrap();
    old.change(accounts(500)).unwrap();
    assert!(compact.all() == old.all() && old.all().len() == 500);
    assert_eq!(compact.sizes().iter().sum::<usize>() + 500 * 32, old.sizes().iter().sum::<usize>());
}

#[test]
fn a_large_value_has_a_page_of_its_own() {
    let pages = MemoryPages::default();
    pages.change(accounts(2_000)).unwrap();
    pages.change((0..50).map(|number| (key(number), Some(vec![7; 16_384])))).unwrap();
    let large: Vec<_> = pages.sizes().into_iter().filter(|bytes| *bytes > 16_384).collect();
    assert!(large.len() == 50 && large.iter().all(|bytes| *bytes < 16_384 + 90), "{large:?}");
}

#[test]
fn a_damaged_page_is_named_and_never_written_into() {
    let pages = MemoryPages::default();
    pages.change(accounts(2_000)).unwrap();
    let damaged = pages.pages.borrow().keys().nth(9).unwrap().clone();
    pages.pages.borrow_mut().get_mut(&damaged).unwrap()[50] ^= 1;
    let error = StoreError::Damaged { table: "state", key: hex::encode(&damaged) };
    assert_eq!(entries(&pages, &damaged, &damaged, 1), Err(error.clone()));
    assert_eq!(pages.change([(damaged.clone(), Some(vec![1]))]), Err(error));
    assert!(entries(&pages, &key_after(&damaged), &END, usize::MAX).is_ok());
}

/// On the real store, a concurrent reader finds every entry, and never gets an older value than it has
/// already seen.
#[test]
fn who_reads_beside_splits_misses_nothing() {
    let directory = tempfile::tempdir().unwrap();
    let store = SledStore::open(directory.path(), CACHE_BYTES).unwrap();
    let done = AtomicBool::new(false);
    let all: Model = (0..1_500).map(|number| (key(number), vec![0; 10])).collect();
    all.iter().for_each(|(key, value)| store.set(Table::State, key, Some(value)).unwrap());
    let all = Vec::from_iter(all);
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

/// sled merges its nodes when pages are removed. Its `get_lt` panics on keys that begin with `7f ff ff ff ff`.
#[test]
fn the_real_store_keeps_entries_with_any_keys_while_pages_come_and_go() {
    const LIVE: u32 = 300;
    let chosen = |number: u32| {
        let mut key = key(number);
        if number.is_multiple_of(2) {
            key[..5].copy_from_slice(&[0x7f, 0xff, 0xff, 0xff, 0xff]);
        }
        key
    };
    let directory = tempfile::tempdir().unwrap();
    let store = SledStore::open(directory.path(), CACHE_BYTES).unwrap();
    let mut model = Model::new();
    for round in 0..4 {
        for number in 2 * LIVE * round..2 * LIVE * (round + 1) {
            for change in
                [(chosen(number + LIVE), Some(vec![number as u8; PAGE_BYTES])), (chosen(number), None)]
            {
                store.set(Table::State, &change.0, change.1.as_deref()).unwrap();
                follow(&mut model, change);
            }
        }
        let stored = store.range(Table::State, &[], &END, usize::MAX).unwrap();
        assert!(stored.into_iter().eq(model.clone()), "round {round}");
        let pages = store.scan(&[]).count();
        assert!((100..2 * LIVE as usize).contains(&pages), "{pages} pages in round {round}");
    }
}
