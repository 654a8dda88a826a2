//! The tables of the index and the layout of their keys. A change here needs a new `FORMAT` in `store/manifest.rs`,
//! unless it only adds a table that an earlier index may lack.
//!
//! The keys of a *versioned* table end with an inverted height, so the first key at or after a height is the version
//! that was valid then. The keys of a *positional* table end with a transaction's height and index.

use crate::error::HistoryError;
use quorate_types::Height;
use quorate_types::state::tree::Prefix;

/// A table of the index, stored as the first byte of each key. Each variant's comment gives the rest of the
/// key and the value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub(crate) enum Table {
    /// All assets, keyed by asset id.
    Assets = 1,
    /// Assets by symbol, keyed by the hash of the lower-case symbol and the asset id.
    Symbols = 2,
    /// The holders of each asset, keyed by asset id and holder.
    Holders = 3,
    /// All organisations, keyed by organisation id.
    Organisations = 4,
    /// All accounts, keyed by address.
    Accounts = 5,
    /// The accounts of each organisation, keyed by organisation id and address.
    Members = 6,
    /// All data entries, keyed by namespace and data key.
    Data = 7,
    /// All private data collections, keyed by collection id.
    Collections = 8,
    /// The private data collections of which an organisation is or was a member, keyed by organisation id and
    /// collection id.
    Memberships = 9,
    /// One entry without a key. Its value is two heights. The contract calls of all blocks above the first and up to the second
    /// are indexed.
    IndexedCalls = 10,
    /// The accounts that have published an ABI or sources for a contract, keyed by the code hash as text and
    /// the account.
    Publishers = 15,
    /// The assets that an account has ever held, keyed by address and asset id.
    EverHeld = 16,
    /// The current value hash of each state entry, keyed by its key hash.
    Current = 17,
    /// Blocks by time, keyed by the inverted block time. The value is the block's height and time.
    Times = 18,
    /// The versions of each state entry, keyed by key hash and inverted height. The value is the value hash
    /// and the state value, or empty for a deleted entry.
    State = 32,
    /// The versions of each Merkle tree node, keyed by prefix and inverted height. The value is the node's
    /// digest and whether it has children.
    Nodes = 33,
    /// The versions of each Merkle tree leaf, keyed by prefix and inverted height. The value is the key
    /// hashes in the leaf.
    Leaves = 34,
    /// The number of transactions that an organisation's accounts have sent, keyed by organisation id and
    /// inverted height.
    Activity = 35,
    /// The time of each block, keyed by inverted height.
    Blocks = 36,
    /// The header of each block, keyed by inverted height. The journal can read a header only together with
    /// the whole block.
    Headers = 37,
    /// The summary of each transaction, keyed by its height and index. `rows.rs` has the encoding.
    Rows = 48,
    /// The posting lists for searches, keyed by search term and the height and index of each matching
    /// transaction.
    Postings = 49,
}

impl Table {
    pub(crate) fn key(self, parts: &[&[u8]]) -> Vec<u8> {
        let mut key = Vec::with_capacity(1 + parts.iter().map(|part| part.len()).sum::<usize>());
        key.push(self as u8);
        parts.iter().for_each(|part| key.extend_from_slice(part));
        key
    }

    pub(crate) fn versioned(self, id: &[u8], height: Height) -> Vec<u8> {
        self.key(&[id, &inverted(height)])
    }
}

/// Returns the end of a key in a versioned table.
pub(crate) const fn inverted(height: Height) -> [u8; 8] {
    (!height.0).to_be_bytes()
}

pub(crate) fn damaged(what: &str) -> HistoryError {
    HistoryError::Unusable(what.to_owned())
}

/// Returns the id of a node of the Merkle tree, which is its depth and its path. Each level takes half a byte.
pub(crate) fn node_id(prefix: &Prefix) -> Vec<u8> {
    let depth = prefix.depth();
    [&[depth as u8], &prefix.range().0.0[..depth.div_ceil(2)]].concat()
}

/// Returns the shortened hash under which a symbol or a search term is stored. `kind` differs for each use.
#[inline]
pub(crate) fn short_hash(kind: u8, parts: &[&[u8]]) -> [u8; 16] {
    // Hashing one slice costs half as much as an incremental hasher. Only a long word does not fit on the stack.
    let mut input = [kind; 65];
    let end = parts.iter().try_fold(1, |at, part| {
        input.get_mut(at..at + part.len())?.copy_from_slice(part);
        Some(at + part.len())
    });
    let hash = match end {
        Some(end) => blake3::hash(&input[..end]),
        None => blake3::hash(&[vec![kind], parts.concat()].concat()),
    };
    hash.as_bytes().first_chunk().copied().unwrap_or_default()
}

pub(crate) fn symbol_hash(symbol: &str) -> [u8; 16] {
    short_hash(0, &[symbol.to_lowercase().as_bytes()])
}

/// The place of a transaction in the chain: its height, followed by its index in the lowest 32 bits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Position(u128);

impl Position {
    pub(crate) const fn new(height: Height, index: u32) -> Self {
        Self((height.0 as u128) << 32 | index as u128)
    }

    /// Returns the position after all transactions of a block.
    pub(crate) const fn end_of(height: Height) -> Self {
        Self::new(height, u32::MAX)
    }

    pub(crate) const fn height(self) -> Height {
        Height((self.0 >> 32) as u64)
    }

    pub(crate) const fn index(self) -> u32 {
        self.0 as u32
    }

    /// Returns the neighbouring position, or this one if there is none.
    pub(crate) fn step(self, reverse: bool) -> Self {
        if reverse {
            Self(self.0.saturating_sub(1))
        } else {
            Self(self.0 + 1).min(Self::end_of(Height(u64::MAX)))
        }
    }

    pub(crate) fn bytes(self) -> [u8; 12] {
        std::array::from_fn(|at| self.0.to_be_bytes()[4 + at])
    }

    /// Reads the position at the end of a key.
    pub(crate) fn of_key(key: &[u8]) -> Self {
        let mut bytes = [0; 16];
        bytes[4..].copy_from_slice(key.last_chunk().unwrap_or(&[0; 12]));
        Self(u128::from_be_bytes(bytes))
    }
}

/// Decides which entries a merge of the index's sorted files keeps when the blocks up to `floor` are pruned.
/// It must see the keys in ascending order.
pub(crate) struct Pruner {
    floor: Height,
    /// Whether the merge includes the oldest run (sorted index file). Otherwise deletions must stay, because
    /// an older run may have the entry.
    is_oldest: bool,
    /// The table and id of the last entry for which the merge has kept the version that was valid at the
    /// pruning height.
    settled: Vec<u8>,
}

impl Pruner {
    pub(crate) const fn new(floor: Height, is_oldest: bool) -> Self {
        Self { floor, is_oldest, settled: Vec::new() }
    }

    #[inline]
    pub(crate) fn keeps(&mut self, key: &[u8], value: Option<&[u8]>) -> bool {
        let Some(value) = value else { return !self.is_oldest };
        // The positional tables have the numbers from `Rows` on, and the versioned ones those from `State` on.
        match (key.first().copied().unwrap_or(0), key.split_last_chunk()) {
            (table, _) if table >= Table::Rows as u8 => Position::of_key(key).height() > self.floor,
            (table, Some((id, inverted))) if table >= Table::State as u8 => {
                if !u64::from_be_bytes(*inverted) > self.floor.0 {
                    return true;
                }
                let is_newest = self.settled != id;
                id.clone_into(&mut self.settled);
                let is_deleted = table == Table::State as u8 && value.is_empty();
                is_newest && !(is_deleted && self.is_oldest)
            }
            (table, _) if table == Table::Times as u8 => {
                value.first_chunk().is_none_or(|height| u64::from_le_bytes(*height) >= self.floor.0)
            }
            _ => true,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_short_hash_is_the_start_of_the_hash_of_its_kind_and_parts() {
        for length in [0, 32, 33, 200] {
            let first = [1; 32];
            let second = vec![2; length];
            let whole = blake3::hash(&[&[7], &first[..], &second].concat());
            assert_eq!(short_hash(7, &[&first, &second]), whole.as_bytes()[..16]);
        }
    }
}
