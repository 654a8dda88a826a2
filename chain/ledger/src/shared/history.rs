//! The recent states that remain readable. For each height it keeps the Merkle tree and the values that the
//! block overwrote.
//!
//! The value at an older height is the one that the first later change overwrote, or else that at the tip.

use crate::leaves::Item;
use crate::tip::Tip;
use quorate_types::ids::{AccountId, AssetId, Height};
use quorate_types::state::StateError;
use quorate_types::state::tree::{KeyHash, LEAF_KEYS_MAX, Prefix, Tree};
use std::collections::VecDeque;
use std::sync::Arc;

/// The default memory limit of the recent states, in bytes. Above it, fewer states are kept than `retain_states`.
const HISTORY_BYTES_MAX: usize = 64 * 1024 * 1024;
/// Number of recent states (one per block) that stay readable regardless of the memory limit.
const KEPT_MIN: usize = 2;
/// Estimated memory of an inner node of the Merkle tree, in bytes.
const INNER_NODE_BYTES: usize = 720;
/// Estimated memory of a branch of the trie that holds the leaves, in bytes.
const BRANCH_BYTES: usize = 1_024;

/// The state after one block.
pub(crate) struct RetainedState {
    pub(crate) tip: Arc<Tip>,
    pub(crate) tree: Tree,
    /// The previous values of the entries that the block changed, in ascending order of key hash.
    before: Vec<Item>,
    /// Balances that the block removed, ascending.
    removed: Vec<(AccountId, AssetId)>,
    bytes: usize,
}

impl RetainedState {
    /// Creates the state after one block. `before` must be sorted by key hash.
    pub(crate) fn new(tip: Arc<Tip>, tree: Tree, before: Vec<Item>) -> Self {
        let bytes =
            before.iter().map(Item::memory_bytes).sum::<usize>() + tree_bytes(tree.len(), before.len());
        Self { tip, tree, before, removed: Vec::new(), bytes }
    }

    /// Records the balances that the block removed.
    pub(super) fn removing(mut self, mut removed: Vec<(AccountId, AssetId)>) -> Self {
        removed.sort_unstable();
        self.removed = removed;
        self
    }

    fn range(&self, prefix: &Prefix) -> &[Item] {
        let (first, last) = prefix.range();
        let rest = &self.before[self.before.partition_point(|item| item.key < first)..];
        &rest[..rest.partition_point(|item| item.key <= last)]
    }
}

/// Estimates the memory that a tree version does not share with its parent, which is the inner nodes on the
/// paths to its changed keys.
fn tree_bytes(keys: u64, changes: usize) -> usize {
    // An inner node has 16 children, so `width` is the number of nodes in a level. Each change copies one node per level.
    let mut nodes = 0;
    let mut width = 1u64;
    while width * 16 < keys && width < 1 << 40 {
        nodes += changes.min(usize::try_from(width).unwrap_or(usize::MAX));
        width *= 16;
    }
    nodes * INNER_NODE_BYTES
}

/// Estimates the memory of all inner nodes of a tree with the given number of keys, and of the branches to its leaves.
pub(super) fn whole_tree_bytes(keys: u64) -> u64 {
    // A level has `width` subtrees, and a leaf becomes an inner node when it overflows. Keys are hashes, so this happens to all
    // leaves of a level while their mean size grows from three quarters to five quarters of a full leaf.
    let first = LEAF_KEYS_MAX as u64 * 3 / 4;
    let span = LEAF_KEYS_MAX as u64 / 2;
    let widths = std::iter::successors(Some(1u64), |width| width.checked_mul(16));
    let levels = widths.take_while(|width| keys / width >= first);
    levels.map(|width| ((keys - width * first) / span).min(width)).sum::<u64>()
        * (INNER_NODE_BYTES + BRANCH_BYTES) as u64
}

/// The retained states of consecutive heights, ending with the tip.
pub(crate) struct History {
    past: VecDeque<RetainedState>,
    tip_tree: Tree,
    states_max: usize,
    bytes: usize,
    byte_limit: usize,
}

impl History {
    pub(crate) fn new(tip: Arc<Tip>, tree: Tree, states_max: usize) -> Self {
        let past = VecDeque::from([RetainedState::new(tip, tree.clone(), Vec::new())]);
        Self { past, tip_tree: tree, states_max, bytes: 0, byte_limit: HISTORY_BYTES_MAX }
    }

    /// Sets the memory limit, which applies from the next height.
    pub(crate) const fn limit(&mut self, bytes: usize) {
        self.byte_limit = bytes;
    }

    /// The lowest height that can be read.
    pub(crate) fn first(&self) -> Height {
        self.past.front().map_or(Height::ZERO, |past| past.tip.height)
    }

    /// Returns the tip's height.
    pub(crate) fn last(&self) -> Height {
        self.past.back().map_or(Height::ZERO, |past| past.tip.height)
    }

    pub(crate) const fn tip_tree(&self) -> &Tree {
        &self.tip_tree
    }

    fn pruned(&self) -> StateError {
        StateError::Pruned { first: self.first(), last: self.last() }
    }

    /// The state after the block at a height.
    pub(crate) fn at(&self, height: Height) -> Result<&RetainedState, StateError> {
        let place = height.0.checked_sub(self.first().0).and_then(|place| usize::try_from(place).ok());
        place.and_then(|place| self.past.get(place)).ok_or_else(|| self.pruned())
    }

    /// Adds the next height, and returns the oldest ones that exceed the count or memory limit.
    pub(crate) fn push(&mut self, past: RetainedState) -> Vec<RetainedState> {
        self.bytes += past.bytes;
        self.tip_tree = past.tree.clone();
        self.past.push_back(past);
        let mut expired = Vec::new();
        while (self.past.len() > self.states_max
            || self.bytes > self.byte_limit && self.past.len() > KEPT_MIN)
            && let Some(oldest) = self.past.pop_front()
        {
            self.bytes -= oldest.bytes;
            expired.push(oldest);
        }
        expired
    }

    /// Iterates over the retained in-memory states above `height`, in ascending order.
    fn above(&self, height: Height) -> impl DoubleEndedIterator<Item = &RetainedState> {
        let skipped = height.0.saturating_add(1).saturating_sub(self.first().0);
        self.past.iter().skip(usize::try_from(skipped).unwrap_or(usize::MAX))
    }

    /// Returns an entry's value at `height` if a later block has changed it, and `None` otherwise.
    pub(super) fn before(&self, height: Height, key: &KeyHash) -> Option<&Item> {
        self.above(height)
            .find_map(|past| past.before.get(past.before.binary_search_by_key(key, |item| item.key).ok()?))
    }

    /// Returns the values under `prefix` that each block above `height` overwrote, newest block first.
    pub(super) fn before_range(&self, height: Height, prefix: &Prefix) -> impl Iterator<Item = &[Item]> {
        self.above(height).rev().map(move |past| past.range(prefix))
    }

    /// Returns the assets for which a block above `height` removed the account's balance.
    pub(crate) fn removed(&self, height: Height, account: AccountId) -> Vec<AssetId> {
        let of_account = self.above(height).flat_map(|past| {
            let from = past.removed.partition_point(|(owner, _)| *owner < account);
            past.removed[from..].iter().take_while(move |(owner, _)| *owner == account)
        });
        of_account.map(|(_, asset)| *asset).collect()
    }

    pub(crate) const fn bytes(&self) -> usize {
        self.bytes
    }
}
