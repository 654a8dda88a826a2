//! The trie that finds a leaf by the nibbles of a key hash.
//!
//! It splits a leaf at the same size as the Merkle tree, so the two usually have the same shape. Nothing relies on that.

use super::item::Item;
use super::leaf::Leaf;
use quorate_types::state::tree::{KeyHash, LEAF_KEYS_MAX, Prefix};

#[derive(Debug)]
pub(super) enum Trie {
    Leaf(Leaf),
    Branch(Box<[Self; 16]>),
}

impl Default for Trie {
    fn default() -> Self {
        Self::Leaf(Leaf::default())
    }
}

impl Trie {
    /// Builds the trie at `depth` from sorted items.
    pub(super) fn new(items: Vec<Item>, depth: usize, is_loaded: bool) -> Self {
        if items.len() > LEAF_KEYS_MAX {
            return Self::branch(items, depth, is_loaded);
        }
        Self::Leaf(Leaf::new(items, is_loaded))
    }

    fn branch(items: Vec<Item>, depth: usize, is_loaded: bool) -> Self {
        let mut items = items.into_iter();
        Self::Branch(Box::new(std::array::from_fn(|nibble| {
            let count = items.as_slice().partition_point(|item| item.key.nibble(depth) == nibble);
            Self::new(items.by_ref().take(count).collect(), depth + 1, is_loaded)
        })))
    }

    /// Returns the leaf of a key, and its depth.
    pub(super) fn leaf(&self, key: &KeyHash) -> (&Leaf, usize) {
        let mut trie = self;
        let mut depth = 0;
        loop {
            match trie {
                Self::Leaf(leaf) => return (leaf, depth),
                Self::Branch(children) => trie = &children[key.nibble(depth)],
            }
            depth += 1;
        }
    }

    pub(super) fn leaf_mut(&mut self, key: &KeyHash) -> (&mut Leaf, usize) {
        let mut trie = self;
        let mut depth = 0;
        loop {
            match trie {
                Self::Leaf(leaf) => return (leaf, depth),
                Self::Branch(children) => trie = &mut children[key.nibble(depth)],
            }
            depth += 1;
        }
    }

    /// Adds an item whose key is new, and splits its leaf if that is full.
    pub(super) fn insert(&mut self, item: Item) {
        let key = item.key;
        let (leaf, depth) = self.leaf_mut(&key);
        let is_loaded = leaf.is_loaded;
        let mut items = std::mem::take(leaf).into_items();
        items.reserve_exact(1);
        items.insert(items.partition_point(|other| other.key < key), item);
        *self.part_mut(&Prefix::of(&key, depth)) = Self::new(items, depth, is_loaded);
        self.leaf(&key).0.mark_used();
    }

    /// Returns the part of the trie at `prefix`. A leaf above it is split.
    pub(super) fn part_mut(&mut self, prefix: &Prefix) -> &mut Self {
        let mut trie = self;
        for depth in 0..prefix.depth() {
            if let Self::Leaf(leaf) = trie {
                let is_loaded = leaf.is_loaded;
                *trie = Self::branch(std::mem::take(leaf).into_items(), depth, is_loaded);
            }
            if let Self::Branch(children) = trie {
                trie = &mut children[prefix.path().nibble(depth)];
            }
        }
        trie
    }

    /// Iterates over the leaves from that of `first` on, each with its prefix.
    pub(super) fn leaves_from(&self, first: KeyHash) -> impl Iterator<Item = (&Leaf, Prefix)> {
        let at = |key: KeyHash| {
            let (leaf, depth) = self.leaf(&key);
            (leaf, Prefix::of(&key, depth))
        };
        std::iter::successors(Some(at(first)), move |(_, prefix)| prefix.range().1.successor().map(at))
    }

    /// Passes each leaf that has keys under `prefix` to `visit` in ascending order, with the items under that prefix.
    pub(super) fn visit<'a>(&'a self, prefix: &Prefix, visit: &mut impl FnMut(&'a Leaf, &'a [Item])) {
        let mut trie = self;
        for depth in 0..prefix.depth() {
            match trie {
                Self::Branch(children) => trie = &children[prefix.path().nibble(depth)],
                Self::Leaf(leaf) => {
                    let (first, last) = prefix.range();
                    let items = &leaf.items()[leaf.items().partition_point(|item| item.key < first)..];
                    return visit(leaf, &items[..items.partition_point(|item| item.key <= last)]);
                }
            }
        }
        match trie {
            Self::Leaf(leaf) => visit(leaf, leaf.items()),
            Self::Branch(children) => children.iter().for_each(|child| child.visit(&Prefix::ROOT, visit)),
        }
    }

    /// Removes the branches on the path of `key`, from `depth` down, under which nothing is in memory.
    pub(super) fn shorten(&mut self, key: &KeyHash, depth: usize) {
        let Self::Branch(children) = self else { return };
        children[key.nibble(depth)].shorten(key, depth + 1);
        if children
            .iter()
            .all(|child| matches!(child, Self::Leaf(leaf) if !leaf.is_loaded && !leaf.has_unwritten))
        {
            *self = Self::default();
        }
    }
}
