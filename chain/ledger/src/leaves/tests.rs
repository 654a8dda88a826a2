//! Compares the leaves with a plain map, while commits, passes, loads and evictions interleave at random.

use super::*;
use quorate_types::state::tree::LEAF_KEYS_MAX;
use std::collections::BTreeMap;

type Content = BTreeMap<KeyHash, Vec<u8>>;

/// The leaves with their store, and the state that the two must have together.
struct World {
    leaves: Leaves,
    store: Content,
    model: Content,
    /// The items that a pass has copied and is about to write.
    copied: Vec<Item>,
    pass_at: KeyHash,
    random: blake3::OutputReader,
}

impl World {
    fn below(&mut self, bound: usize) -> usize {
        let mut bytes = [0; 4];
        self.random.fill(&mut bytes);
        u32::from_le_bytes(bytes) as usize % bound
    }

    /// Returns one of 600 keys. A third of them share their first five bytes.
    fn key(&mut self) -> KeyHash {
        let number = self.below(600);
        let mut key = KeyHash::of(&number.to_le_bytes());
        key.0[..if number < 200 { 5 } else { 0 }].fill(0xff);
        key
    }

    fn commit(&mut self, deleted_percent: usize) {
        let key = self.key();
        let length = if self.below(20) == 0 { 3_000 } else { 90 };
        let bytes = (self.below(100) >= deleted_percent).then(|| vec![self.below(3) as u8; length]);
        let item = bytes.clone().map_or(Item::absent(key), |bytes| Item::stored(key, bytes));
        self.leaves.set(Item { is_unwritten: true, ..item });
        self.model.remove(&key);
        self.model.extend(bytes.map(|bytes| (key, bytes)));
    }

    fn advance_pass(&mut self) {
        for item in std::mem::take(&mut self.copied) {
            self.store.remove(&item.key);
            self.store.extend(item.bytes.map(|bytes| (item.key, bytes.into())));
            self.leaves.mark_written(&item.key, item.hash);
        }
        let (items, next) = self.leaves.unwritten(self.pass_at, 20);
        self.copied = items;
        self.pass_at = next.unwrap_or(FIRST_KEY);
    }

    /// Loads what is missing. Returns `None` if the store has other bytes for a large entry.
    fn load(&mut self, missing: Missing) -> Option<()> {
        match missing {
            Missing::Bytes(key) => {
                self.leaves.load_bytes(Item::stored(key, self.store.get(&key)?.clone())).then_some(())
            }
            Missing::Leaf(key) => {
                let prefix = Prefix::of(&key, 1 + self.below(3));
                let (first, last) = prefix.range();
                let stored =
                    self.store.range(first..=last).map(|(key, bytes)| Item::stored(*key, bytes.clone()));
                self.leaves.load(&prefix, self.leaves.with_unwritten(&prefix, stored.collect()));
                Some(())
            }
        }
    }

    /// Reads an entry and the hashes around it. Returns `None` if either is wrong.
    fn read(&mut self) -> Option<()> {
        let key = self.key();
        while let Err(missing) = self.leaves.get(&key) {
            self.load(missing)?;
        }
        let found = self.leaves.get(&key).ok()?.and_then(|item| item.bytes.as_deref());
        (found == self.model.get(&key).map(Vec::as_slice)).then_some(())?;
        let prefix = Prefix::of(&key, 1 + self.below(12));
        let mut pairs = Vec::new();
        while let Err(missing) = self.leaves.pairs(&prefix, &mut pairs) {
            self.load(missing)?;
        }
        let (first, last) = prefix.range();
        let expected = self
            .model
            .range(first..=last)
            .filter_map(|(key, bytes)| Item::stored(*key, bytes.clone()).pair());
        expected.eq(pairs).then_some(())
    }

    /// Returns the memory of all items and of the unwritten ones.
    fn counted_bytes(&self) -> (usize, usize) {
        let items = || self.leaves.trie.leaves_from(FIRST_KEY).flat_map(|(leaf, _)| leaf.items());
        (
            items().map(Item::memory_bytes).sum(),
            items().filter(|item| item.is_unwritten).map(Item::memory_bytes).sum(),
        )
    }
}

/// Returns the world after random steps and a last pass, or `None` if a read was wrong.
fn run(seed: u8, bytes_max: usize) -> Option<World> {
    let mut world = World {
        leaves: Leaves::new(bytes_max),
        store: Content::new(),
        model: Content::new(),
        copied: Vec::new(),
        pass_at: FIRST_KEY,
        random: blake3::Hasher::new().update(&[seed]).finalize_xof(),
    };
    for step in 0..6_000 {
        match world.below(20) {
            0..10 => world.commit(if step / 1_500 == 2 { 95 } else { 15 }),
            10 => world.advance_pass(),
            11..14 => _ = world.leaves.evict(),
            _ => world.read()?,
        }
    }
    (0..100).for_each(|_| world.advance_pass());
    (world.store == world.model).then_some(world)
}

#[test]
fn r73b_the_leaves_and_the_store_together_are_the_state() {
    for (seed, bytes_max) in [(0, 0), (1, 10_000), (2, 60_000), (3, usize::MAX / 2)] {
        let mut world = run(seed, bytes_max).unwrap();
        assert_eq!(world.counted_bytes(), (world.leaves.bytes(), 0));
        assert_eq!(world.leaves.unwritten_bytes(), 0);
        while world.leaves.evict() {}
        assert!(world.leaves.bytes() <= bytes_max);
        world.leaves.limit(0);
        while world.leaves.evict() {}
        assert_eq!((world.counted_bytes(), world.leaves.large_bytes), ((0, 0), 0));
    }
}

#[test]
fn r73b_an_entry_that_is_dropped_before_the_store_has_it_is_found() {
    for bug in [StoreBug::ChangedAgainCountsAsWritten, StoreBug::UnwrittenEvicted] {
        StoreBug::inject(Some(bug));
        assert!(run(1, 10_000).is_none(), "{bug:?}");
    }
}

#[test]
fn the_bytes_of_large_entries_take_only_their_share_and_leave_their_hashes() {
    let mut leaves = Leaves::new(1 << 20);
    leaves.load(&Prefix::ROOT, Vec::new());
    for number in 0..200_u32 {
        let item = Item::stored(KeyHash::of(&number.to_le_bytes()), vec![7; 16_384]);
        leaves.set(Item { is_unwritten: true, ..item.clone() });
        leaves.mark_written(&item.key, item.hash);
        leaves.evict();
    }
    let mut pairs = Vec::new();
    assert_eq!((leaves.pairs(&Prefix::ROOT, &mut pairs), pairs.len()), (Ok(()), 200));
    assert!((100_000..160_000).contains(&leaves.bytes()), "{}", leaves.bytes());
}

#[test]
fn a_search_for_unwritten_entries_passes_a_bounded_number_of_leaves_and_bytes() {
    let changed = |key, bytes| Item { is_unwritten: true, ..Item::stored(key, vec![7; bytes]) };
    let mut leaves = Leaves::new(usize::MAX / 2);
    let mut keys: Vec<_> = (0..200_000_u32).map(|number| KeyHash::of(&number.to_le_bytes())).collect();
    keys.sort_unstable();
    leaves.load(&Prefix::ROOT, keys.iter().copied().map(Item::absent).collect());
    leaves.set(changed(KeyHash([0xff; 32]), 1));
    let (found, next) = leaves.unwritten(FIRST_KEY, usize::MAX);
    let stop = leaves.trie.leaves_from(FIRST_KEY).nth(SEARCHED_LEAVES_MAX).unwrap().1.path();
    assert_eq!((found.len(), next), (0, Some(stop)));

    keys.iter().take(1_000).for_each(|key| leaves.set(changed(*key, 16_384)));
    let found = leaves.unwritten(FIRST_KEY, usize::MAX).0.len();
    assert!(
        (FOUND_BYTES_MAX / 16_500..=FOUND_BYTES_MAX / 16_384 + LEAF_KEYS_MAX).contains(&found),
        "{found}"
    );
}
