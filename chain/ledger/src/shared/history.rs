//! The recent states that remain readable. For each height it keeps the Merkle tree and the values that the
//! block overwrote.
//!
//! Values at the tip are in the cache, the unwritten commits or the store. The value at an older height is
//! the one that the first later change overwrote.

use crate::tip::Tip;
use quorate_types::ids::{AccountId, AssetId, Height};
use quorate_types::state::tree::{KeyHash, LEAF_KEYS_MAX, Tree};
use quorate_types::state::{Entry, StateError};
use std::collections::VecDeque;
use std::sync::Arc;

/// The default memory limit of the recent states, in bytes. Above it, fewer states are kept than `retain_states`.
pub(crate) const HISTORY_BYTES_MAX: usize = 64 * 1024 * 1024;
/// Number of recent states (one per block) that stay readable regardless of the memory limit.
const KEPT_MIN: usize = 2;
/// Estimated memory of an inner node of the Merkle tree, in bytes.
const INNER_NODE_BYTES: usize = 720;
/// Estimated memory of an overwritten entry in addition to its value, in bytes.
const ENTRY_BYTES: usize = 32;

/// A state entry as it was before a block changed it.
pub(crate) type PreviousEntry = (KeyHash, Entry);

/// The state after one block.
pub(crate) struct RetainedState {
    pub(crate) tip: Arc<Tip>,
    pub(crate) tree: Tree,
    /// The previous values of the entries that the block changed, in ascending order of key hash.
    before: Vec<PreviousEntry>,
    /// Balances that the block removed, ascending.
    removed: Vec<(AccountId, AssetId)>,
    bytes: usize,
}

impl RetainedState {
    /// Creates the state after one block. `before` must be sorted by key hash.
    pub(crate) fn new(tip: Arc<Tip>, tree: Tree, before: Vec<PreviousEntry>, value_bytes: usize) -> Self {
        let bytes = value_bytes + before.len() * ENTRY_BYTES + tree_bytes(tree.len(), before.len());
        Self { tip, tree, before, removed: Vec::new(), bytes }
    }

    /// Records the balances that the block removed.
    pub(super) fn removing(mut self, mut removed: Vec<(AccountId, AssetId)>) -> Self {
        removed.sort_unstable();
        self.removed = removed;
        self
    }

    fn range(&self, first: &KeyHash, last: &KeyHash) -> &[PreviousEntry] {
        let from = self.before.partition_point(|(hash, _)| hash < first);
        let to = self.before.partition_point(|(hash, _)| hash <= last);
        self.before.get(from..to).unwrap_or_default()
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

/// Estimates the memory of all inner nodes of a tree with the given number of keys.
pub(super) fn whole_tree_bytes(keys: u64) -> u64 {
    // A level has `width` subtrees, and a leaf becomes an inner node when it overflows. Keys are hashes, so this happens to all
    // leaves of a level while their mean size grows from three quarters to five quarters of a full leaf.
    let first = LEAF_KEYS_MAX as u64 * 3 / 4;
    let span = LEAF_KEYS_MAX as u64 / 2;
    let widths = std::iter::successors(Some(1u64), |width| width.checked_mul(16));
    let levels = widths.take_while(|width| keys / width >= first);
    levels.map(|width| ((keys - width * first) / span).min(width)).sum::<u64>() * INNER_NODE_BYTES as u64
}

/// The retained states of consecutive heights, ending with the tip.
pub(crate) struct History {
    past: VecDeque<RetainedState>,
    states_max: usize,
    bytes: usize,
    byte_limit: usize,
}

impl History {
    pub(crate) fn new(tip: Arc<Tip>, tree: Tree, states_max: usize) -> Self {
        let past = VecDeque::from([RetainedState::new(tip, tree, Vec::new(), 0)]);
        Self { past, states_max, bytes: 0, byte_limit: HISTORY_BYTES_MAX }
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

    pub(super) fn pruned(&self) -> StateError {
        StateError::Pruned { first: self.first(), last: self.last() }
    }

    /// The state after the block at a height.
    pub(crate) fn at(&self, height: Height) -> Result<&RetainedState, StateError> {
        let place = height.0.checked_sub(self.first().0).and_then(|place| usize::try_from(place).ok());
        place.and_then(|place| self.past.get(place)).ok_or_else(|| self.pruned())
    }

    /// Adds the next height, and drops the oldest ones that exceed the count or memory limit.
    pub(crate) fn push(&mut self, past: RetainedState) {
        self.bytes += past.bytes;
        self.past.push_back(past);
        while self.past.len() > self.states_max || self.bytes > self.byte_limit && self.past.len() > KEPT_MIN
        {
            let oldest = self.past.pop_front();
            self.bytes -= oldest.map_or(0, |past| past.bytes);
        }
    }

    /// Iterates over the retained in-memory states above `height`, in ascending order.
    fn above(&self, height: Height) -> impl DoubleEndedIterator<Item = &RetainedState> {
        let skipped = height.0.saturating_add(1).saturating_sub(self.first().0);
        self.past.iter().skip(usize::try_from(skipped).unwrap_or(usize::MAX))
    }

    /// Returns an entry's value at `height` if a later block has changed it, and `None` otherwise.
    pub(super) fn before(&self, height: Height, hash: &KeyHash) -> Option<&Entry> {
        self.above(height).find_map(|past| {
            let at = past.before.binary_search_by_key(hash, |(hash, _)| *hash).ok()?;
            past.before.get(at).map(|(_, entry)| entry)
        })
    }

    /// Returns an entry's value at `height` if a later block has changed it. Fails if that height is no
    /// longer retained.
    pub(super) fn since(&self, height: Height, hash: &KeyHash) -> Result<Option<&Entry>, StateError> {
        if height < self.first() { Err(self.pruned()) } else { Ok(self.before(height, hash)) }
    }

    /// Returns the values that blocks above `height` overwrote in a range of key hashes, newest block first.
    /// If a key occurs several times, its last occurrence is the value at `height`.
    pub(super) fn before_range(
        &self,
        height: Height,
        first: &KeyHash,
        last: &KeyHash,
    ) -> impl Iterator<Item = &PreviousEntry> {
        let first = *first;
        let last = *last;
        self.above(height).rev().flat_map(move |past| past.range(&first, &last))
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
