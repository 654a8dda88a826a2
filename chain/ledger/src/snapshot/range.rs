//! A range is one chunk of a state snapshot. It holds the entries under one prefix of the Merkle tree, each
//! as key and value, in ascending order of key hash.

use crate::state_and_index_updates::state_value_hash;
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::injected_bugs::InjectedBug;
use quorate_types::state::tree::{Digest, EMPTY, KeyHash, Pair, Prefix, inner_digest, leaf_digest};
use quorate_types::state::{StateKey, StateValue};

/// Maximum size of a range (one chunk of a state snapshot), in bytes. The largest Merkle tree leaf is about
/// three quarters of this, so a larger subtree can always be split.
pub(crate) const RANGE_BYTES_MAX: usize = 1024 * 1024;

/// A state entry in the encoding that snapshots and the store use, with its key hash and value hash.
#[derive(Clone, Debug)]
pub(crate) struct Item {
    pub(crate) pair: Pair,
    pub(crate) bytes: Vec<u8>,
}

impl Item {
    pub(crate) fn new(key: KeyHash, bytes: Vec<u8>) -> Self {
        Self { pair: (key, state_value_hash(&bytes)), bytes }
    }
}

/// One row of a state snapshot's table, which locates a range (a chunk of state entries) and gives its
/// digest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct Row {
    pub(crate) prefix: Prefix,
    /// The byte offset of this range (chunk) in the snapshot file.
    pub(crate) offset: u64,
    pub(crate) length: u32,
    pub(crate) digest: Digest,
}

impl Row {
    /// Decodes the bytes of a state snapshot's range (chunk) and verifies them against this row of its table.
    /// The error describes the mismatch.
    pub(crate) fn open(&self, mut bytes: &[u8]) -> Result<Vec<Item>, String> {
        let prefix = self.prefix;
        let invalid = |what: &str| format!("the range {prefix} of the state snapshot {what}");
        if bytes.len() != self.length as usize {
            return Err(invalid(&format!("has {} bytes instead of {}", bytes.len(), self.length)));
        }
        let mut items: Vec<Item> = Vec::new();
        while !bytes.is_empty() {
            let from = bytes;
            let (key, _) = <(StateKey, StateValue)>::deserialize(&mut bytes)
                .map_err(|_| invalid("contains an entry that cannot be decoded"))?;
            let key = key.hash();
            if !prefix.contains(&key) || items.last().is_some_and(|last| last.pair.0 >= key) {
                return Err(invalid("has an entry that is out of order or belongs to another range"));
            }
            items.push(Item::new(key, from[..from.len() - bytes.len()].to_vec()));
        }
        let pairs: Vec<_> = items.iter().map(|item| item.pair).collect();
        if subtree_digest(&prefix, &pairs) != self.digest && !InjectedBug::RangeWithoutProof.is_injected() {
            return Err(invalid("does not match the state root"));
        }
        Ok(items)
    }
}

/// Computes the digest of the Merkle subtree at `prefix`. The (key hash, value hash) pairs must lie under
/// that prefix, in ascending order.
pub(crate) fn subtree_digest(prefix: &Prefix, mut pairs: &[Pair]) -> Digest {
    leaf_digest(pairs).unwrap_or_else(|| {
        inner_digest(&std::array::from_fn(|nibble| {
            let Some(child) = prefix.child(nibble as u8) else { return EMPTY };
            let (below, later) = pairs.split_at(pairs.partition_point(|pair| child.contains(&pair.0)));
            pairs = later;
            subtree_digest(&child, below)
        }))
    })
}
