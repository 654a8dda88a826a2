//! The state changes of one block. The state version and the journal record share one copy.

use super::entry::{StateKey, StateValue};
use super::tree::{KeyHash, ValueHash};
use crate::codec::invalid;
use borsh::io::{Read, Result as IoResult};
use borsh::{BorshDeserialize, BorshSerialize};
use hashbrown::{DefaultHashBuilder, HashTable};
use std::hash::BuildHasher;
use std::ops::Deref;
use std::sync::Arc;

/// A state key and its value.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize)]
pub struct Entry {
    /// The entry's key.
    pub key: StateKey,
    /// The entry's value, or `None` if the entry is absent or was deleted.
    pub value: Option<StateValue>,
}

/// The state entries that a block changed, in ascending order of key and without duplicates. A value of
/// `None` deletes the entry.
///
/// The encoding is a 4-byte count, followed by the key and the value of each entry.
#[derive(Clone, Debug, Default, PartialEq, Eq, BorshSerialize)]
pub struct Changes(Vec<Entry>);

/// Maximum number of entries for which the decoder allocates memory before it has read any.
const DECODED_ROOM: usize = 4_096;

impl Changes {
    /// Returns the change to `key`, or `None` if the key is unchanged.
    #[must_use]
    pub fn entry(&self, key: &StateKey) -> Option<&Entry> {
        self.0.get(self.place(key).ok()?)
    }

    /// Returns the new value of `key`, or `None` if the key is unchanged or deleted.
    #[must_use]
    pub fn value(&self, key: &StateKey) -> Option<&StateValue> {
        self.entry(key)?.value.as_ref()
    }

    fn place(&self, key: &StateKey) -> Result<usize, usize> {
        self.0.binary_search_by(|entry| entry.key.cmp(key))
    }

    /// Sets the change to `key`. Inserting takes linear time, so collect an iterator to build a large set of
    /// changes.
    pub fn set(&mut self, key: StateKey, value: Option<StateValue>) {
        let place = self.place(&key);
        let entry = Entry { key, value };
        match place {
            Ok(at) => self.0[at] = entry,
            Err(at) => self.0.insert(at, entry),
        }
    }
}

impl Deref for Changes {
    type Target = [Entry];
    fn deref(&self) -> &[Entry] {
        &self.0
    }
}

impl IntoIterator for Changes {
    type Item = (StateKey, Option<StateValue>);
    type IntoIter = std::iter::Map<std::vec::IntoIter<Entry>, fn(Entry) -> Self::Item>;
    fn into_iter(self) -> Self::IntoIter {
        self.0.into_iter().map(|Entry { key, value }| (key, value))
    }
}

/// Collects changes in any order. If a key occurs more than once, the last value is kept.
impl FromIterator<(StateKey, Option<StateValue>)> for Changes {
    fn from_iter<I: IntoIterator<Item = (StateKey, Option<StateValue>)>>(changes: I) -> Self {
        let entries = changes.into_iter().map(|(key, value)| Some(Entry { key, value }));
        let mut entries: Vec<_> = entries.collect();
        let key = |at: &usize| entries[*at].as_ref().map(|entry| &entry.key);
        // Entries are large, so sort their indices and move each entry only once.
        let mut order: Vec<_> = (0..entries.len()).rev().collect();
        order.sort_by(|one, other| key(one).cmp(&key(other)));
        order.dedup_by(|one, other| key(one) == key(other));
        Self(order.into_iter().filter_map(|at| entries[at].take()).collect())
    }
}

impl BorshDeserialize for Changes {
    fn deserialize_reader<R: Read>(reader: &mut R) -> IoResult<Self> {
        let count = u32::deserialize_reader(reader)? as usize;
        let mut entries: Vec<Entry> = Vec::with_capacity(count.min(DECODED_ROOM));
        for _ in 0..count {
            let (key, value) = BorshDeserialize::deserialize_reader(reader)?;
            if entries.last().is_some_and(|last| last.key >= key) {
                return Err(invalid("the state changes are not sorted by key"));
            }
            entries.push(Entry { key, value });
        }
        Ok(Self(entries))
    }
}

/// A block's state changes, indexed for lookup by key and by key hash.
pub(super) struct Indexed {
    pub(super) changes: Arc<Changes>,
    /// The key hashes in ascending order.
    pub(super) keys: Vec<KeyHash>,
    /// For each of `keys`, the new value hash and the position of the entry in `changes`.
    values: Vec<(Option<ValueHash>, u32)>,
    /// An index from state keys to positions in `changes`. Its hash is randomly seeded, so that an
    /// attacker cannot cause collisions.
    places: HashTable<u32>,
    hasher: DefaultHashBuilder,
}

impl Indexed {
    /// Indexes changes. `hashes` are the hashes of their keys and values, in the order of the entries.
    pub(super) fn new(changes: Changes, hashes: Vec<(KeyHash, Option<ValueHash>)>) -> Self {
        let hasher = DefaultHashBuilder::default();
        let mut places = HashTable::with_capacity(changes.0.len());
        for (entry, place) in changes.0.iter().zip(0u32..) {
            let again = |at: &u32| hasher.hash_one(&changes.0[*at as usize].key);
            places.insert_unique(hasher.hash_one(&entry.key), place, again);
        }
        let mut sorted: Vec<_> = hashes.iter().map(|(key, _)| *key).zip(0u32..).collect();
        sorted.sort_unstable_by_key(|(key, _)| *key);
        let (keys, values) = sorted.into_iter().map(|(key, at)| (key, (hashes[at as usize].1, at))).unzip();
        Self { changes: Arc::new(changes), keys, values, places, hasher }
    }

    pub(super) fn get(&self, key: &StateKey) -> Option<&Entry> {
        if self.changes.is_empty() {
            return None;
        }
        let is_it = |at: &u32| self.changes[*at as usize].key == *key;
        let place = self.places.find(self.hasher.hash_one(key), is_it)?;
        self.changes.get(*place as usize)
    }

    pub(super) fn hashed(&self) -> impl ExactSizeIterator<Item = (&KeyHash, Option<ValueHash>, &Entry)> {
        self.keys
            .iter()
            .zip(&self.values)
            .map(|(key, (value, at))| (key, *value, &self.changes[*at as usize]))
    }

    /// Returns the changed keys from `first` to `last` with their new value hashes.
    pub(super) fn between(
        &self,
        first: &KeyHash,
        last: &KeyHash,
    ) -> impl Iterator<Item = (KeyHash, Option<ValueHash>)> {
        let from = self.keys.partition_point(|key| key < first);
        let keys = self.keys[from..].iter().take_while(move |key| *key <= last);
        keys.zip(&self.values[from..]).map(|(key, (value, _))| (*key, *value))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::codec::{decode, encode};
    use crate::ids::{AccountId, Epoch, PublicKey};
    use crate::state::Account;
    use std::collections::BTreeMap;

    fn account(i: u8) -> (StateKey, Option<StateValue>) {
        (StateKey::Account(AccountId([i; 32])), Some(StateValue::Account(Account::default())))
    }

    fn removed(i: u8) -> (StateKey, Option<StateValue>) {
        (StateKey::Seated(PublicKey([i; 32])), None)
    }

    #[test]
    fn they_are_a_map_in_bytes_and_in_order() {
        let all = [account(3), removed(7), account(1), removed(2)];
        let map: BTreeMap<_, _> = all.clone().into_iter().collect();
        let changes: Changes = all.clone().into_iter().collect();
        assert_eq!(encode(&changes), encode(&map));
        assert_eq!(decode::<Changes>(&encode(&map)), Ok(changes.clone()));
        let mut set = Changes::default();
        for (key, value) in all {
            set.set(key, value);
        }
        assert_eq!(set, changes);
        let indexed =
            Indexed::new(changes.clone(), changes.iter().map(|entry| (entry.key.hash(), None)).collect());
        for (key, value) in map {
            assert_eq!(indexed.get(&key).unwrap().value, value);
            assert_eq!(changes.entry(&key).unwrap().value, value);
        }
        assert!(indexed.get(&account(9).0).is_none() && changes.entry(&account(9).0).is_none());
        assert!(indexed.keys.is_sorted() && indexed.hashed().all(|(key, _, entry)| *key == entry.key.hash()));
    }

    #[test]
    fn the_last_of_a_key_counts() {
        let key = removed(1).0;
        let all = [(key.clone(), None), (key.clone(), Some(StateValue::Seated(Epoch(4))))];
        let changes: Changes = all.into_iter().collect();
        assert_eq!(changes.iter().count(), 1);
        assert_eq!(changes.value(&key), Some(&StateValue::Seated(Epoch(4))));
    }

    #[test]
    fn bytes_out_of_order_or_too_few_are_refused() {
        let bytes = |entries: &[(StateKey, Option<StateValue>)]| {
            [(entries.len() as u32).to_le_bytes().to_vec(), entries.iter().flat_map(encode).collect()]
                .concat()
        };
        assert!(decode::<Changes>(&bytes(&[account(1), account(2)])).is_ok());
        assert!(decode::<Changes>(&bytes(&[account(2), account(1)])).is_err());
        assert!(decode::<Changes>(&bytes(&[account(1), account(1)])).is_err());
        assert!(decode::<Changes>(&[u32::MAX.to_le_bytes().to_vec(), encode(&account(1))].concat()).is_err());
    }
}
