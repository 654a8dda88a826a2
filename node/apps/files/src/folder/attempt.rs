//! One attempt at an optimistic transaction on a shared folder's data entries (key-value pairs on the chain). It
//! records the entries that it reads, and makes those that it requires or writes conditions of its change.

use super::overlay::{PENDING, View};
use crate::error::{FileError, Result};
use crate::store::{Change, Step};
use borsh::BorshSerialize;
use quorate_rpc_types::folder::{
    Child, Entries, Entry, Inode, InodeNumber, Key, Kind, MARK, MARK_ENCRYPTED, Name, Piece, digest,
};
use quorate_types::codec::encode;
use std::collections::{BTreeMap, BTreeSet};

/// The key of the entry that lists the public keys for which the folder's files are encrypted with `age`. It uses inode
/// 0, which no file has.
pub(super) const RECIPIENTS: Key = Key::Inode(InodeNumber(0));
/// How often an operation is run before apparent damage to the folder is reported. Data entries read at
/// different heights can look inconsistent although they are not.
const READ_ATTEMPTS: u32 = 3;

pub(super) struct Attempt<'a> {
    view: View<'a>,
    read: BTreeMap<Key, Option<Entry>>,
    required: BTreeSet<Key>,
    /// The new value of each written entry, or `None` if the entry is deleted.
    written: BTreeMap<Key, Option<Vec<u8>>>,
    /// The number of this operation's earlier transactions that have failed.
    pub(super) tries: u32,
    /// Whether the change must also be conditional on the folder's marker entry, which says if the folder is
    /// encrypted.
    pub(super) requires_mark: bool,
}

impl<'a> Attempt<'a> {
    pub(super) fn new(view: View<'a>) -> Self {
        Self {
            view,
            read: BTreeMap::new(),
            required: BTreeSet::new(),
            written: BTreeMap::new(),
            tries: 0,
            requires_mark: true,
        }
    }

    /// Runs `work`, and again with fresh data entries if the folder appears to be damaged.
    pub(super) fn run<T>(view: View<'a>, mut work: impl FnMut(&mut Attempt<'_>) -> Result<T>) -> Result<T> {
        let mut attempts = 1;
        loop {
            let mut attempt = Self::new(view);
            match work(&mut attempt) {
                Err(FileError::Damaged(_)) if attempts < READ_ATTEMPTS => attempts += 1,
                done => return done,
            }
            attempt.forget();
        }
    }

    /// Makes the change conditional on this data entry still having the value that was read.
    pub(super) fn require(&mut self, key: Key) {
        self.required.insert(key);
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

    /// Builds the change from the attempt's writes, with conditions that the required and written entries are
    /// still as they were read.
    pub(super) fn change(&mut self) -> Result<Change> {
        if self.written.is_empty() {
            return Ok(Change::new());
        }
        let mark_for = |is_encrypted| if is_encrypted { MARK_ENCRYPTED } else { MARK };
        let will_be_encrypted = self.get(RECIPIENTS)?.is_some();
        let is_encrypted = matches!(self.read.get(&RECIPIENTS), Some(Some(_)));
        let mark = Step::Require(Key::Mark, Some(digest(mark_for(is_encrypted))));
        let mut steps = Vec::from_iter(self.requires_mark.then_some(mark));
        let needed =
            self.read.iter().filter(|(key, _)| self.required.contains(key) || self.written.contains_key(key));
        steps.extend(
            needed.map(|(key, entry)| Step::Require(*key, entry.as_ref().map(|entry| digest(&entry.value)))),
        );
        steps.extend(self.written.iter().map(|(key, value)| match value {
            Some(value) => Step::Put(*key, value.clone()),
            None => Step::Delete(*key),
        }));
        // Other relays subscribe to changes of the marker entry. Only changes of inodes and directories rewrite it, so
        // the chunks of an upload cause no events.
        if self.written.keys().any(|key| matches!(key, Key::Inode(_) | Key::Bucket(..))) {
            steps.push(Step::Put(Key::Mark, mark_for(will_be_encrypted).to_vec()));
        }
        Ok(steps)
    }

    /// Evicts all data entries that this attempt has read from the cache, and returns their keys.
    pub(super) fn forget(&self) -> Vec<Key> {
        let keys: Vec<_> = self.read.keys().copied().collect();
        self.view.store.forget(&keys);
        keys
    }

    pub(super) fn directory(&mut self, number: InodeNumber) -> Result<Inode> {
        // Bucket 1 is the root of the trie that holds the directory's names.
        self.prefetch(&[Key::Inode(number), Key::Bucket(number, 1)])?;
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
            return Ok(value.clone().map(|value| Entry { value, written: PENDING }));
        }
        self.prefetch(&[key])?;
        Ok(self.read.get(&key).cloned().flatten())
    }

    fn prefetch(&mut self, keys: &[Key]) -> Result<()> {
        let is_new = |key: &&Key| !self.read.contains_key(key) && !self.written.contains_key(key);
        let new: Vec<_> = keys.iter().filter(is_new).copied().collect();
        if !new.is_empty() {
            self.read.extend(new.iter().copied().zip(self.view.entries(&new)?));
        }
        Ok(())
    }

    fn piece(&mut self, key: Key, piece: Piece) -> Result<Vec<u8>> {
        self.view.chunks(&[(key, piece.digest)])?.pop().flatten().ok_or(FileError::Damaged(key))
    }
}
