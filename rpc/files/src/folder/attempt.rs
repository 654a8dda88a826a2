//! One try at an operation. It remembers what it has read, and makes that the condition of what it writes.

use crate::error::{FileError, Result};
use crate::store::{Change, Step, Store};
use borsh::BorshSerialize;
use quorate_rpc_types::folder::{
    Child, Entries, Entry, Inode, InodeNumber, Key, Kind, MARK, Name, Piece, digest,
};
use quorate_types::Height;
use quorate_types::codec::encode;
use std::collections::{BTreeMap, BTreeSet};

pub(super) struct Attempt<'a> {
    store: &'a dyn Store,
    read: BTreeMap<Key, Option<Entry>>,
    required: BTreeSet<Key>,
    /// `None`: removed.
    written: BTreeMap<Key, Option<Vec<u8>>>,
}

impl<'a> Attempt<'a> {
    pub(super) const fn new(store: &'a dyn Store) -> Self {
        Self { store, read: BTreeMap::new(), required: BTreeSet::new(), written: BTreeMap::new() }
    }

    /// The change holds only if this is still as it was read.
    pub(super) fn require(&mut self, key: Key) {
        self.required.insert(key);
    }

    /// Takes an entry to be what an earlier change of the same commit makes of it.
    pub(super) fn assume(&mut self, key: Key, value: &impl BorshSerialize) {
        self.read.insert(key, Some(Entry { value: encode(value), written: Height::ZERO }));
    }

    pub(super) fn put(&mut self, key: Key, value: &impl BorshSerialize) {
        self.put_bytes(key, encode(value));
    }

    pub(super) fn put_bytes(&mut self, key: Key, value: Vec<u8>) {
        self.written.insert(key, Some(value));
    }

    pub(super) fn delete(&mut self, key: Key) {
        self.written.insert(key, None);
    }

    /// What was written, on the condition of all that was read of it or required; `None`: nothing was.
    pub(super) fn change(&self) -> Option<Change> {
        if self.written.is_empty() {
            return None;
        }
        let mut steps = vec![Step::Require(Key::Mark, Some(digest(MARK)))];
        let needed =
            self.read.iter().filter(|(key, _)| self.required.contains(key) || self.written.contains_key(key));
        steps.extend(
            needed.map(|(key, entry)| Step::Require(*key, entry.as_ref().map(|entry| digest(&entry.value)))),
        );
        steps.extend(self.written.iter().map(|(key, value)| match value {
            Some(value) => Step::Put(*key, value.clone()),
            None => Step::Delete(*key),
        }));
        // Other relays listen for this one key, and so not for chunks.
        steps.push(Step::Put(Key::Mark, MARK.to_vec()));
        Some(steps)
    }

    /// The next attempt reads it all anew.
    pub(super) fn forget(self) {
        self.store.forget(&self.read.into_keys().collect::<Vec<_>>());
    }

    pub(super) fn directory(&mut self, number: InodeNumber) -> Result<Inode> {
        self.foresee(&[Key::Inode(number), Key::Bucket(number, 1)])?;
        let (inode, _) = self.inode(number)?.ok_or(FileError::NotFound)?;
        if inode.kind == Kind::Directory { Ok(inode) } else { Err(FileError::NotADirectory) }
    }

    pub(super) fn child(&mut self, directory: InodeNumber, name: &Name) -> Result<Option<Child>> {
        self.directory(directory)?;
        Ok(self.leaf(directory, name)?.get(name).cloned())
    }
}

impl Entries for Attempt<'_> {
    type Error = FileError;

    fn get(&mut self, key: Key) -> Result<Option<Entry>> {
        if let Some(value) = self.written.get(&key) {
            return Ok(value.clone().map(|value| Entry { value, written: Height::ZERO }));
        }
        self.foresee(&[key])?;
        Ok(self.read.get(&key).cloned().flatten())
    }

    fn foresee(&mut self, keys: &[Key]) -> Result<()> {
        let is_new = |key: &&Key| !self.read.contains_key(key) && !self.written.contains_key(key);
        let new: Vec<_> = keys.iter().filter(is_new).copied().collect();
        if !new.is_empty() {
            self.read.extend(new.iter().copied().zip(self.store.entries(&new)?));
        }
        Ok(())
    }

    fn piece(&mut self, key: Key, piece: Piece) -> Result<Vec<u8>> {
        self.store.chunks(&[(key, piece.digest)])?.pop().flatten().ok_or(FileError::Damaged(key))
    }
}
