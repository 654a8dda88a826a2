//! The data entries of a shared folder that its queued, uncommitted changes will write, laid over the committed ones.

use crate::error::Result;
use crate::store::{Change, Step, Store, complete};
use parking_lot::Mutex;
use quorate_rpc_types::folder::{Entry, Key, digest};
use quorate_types::{Digest, Height};
use std::collections::HashMap;

/// The placeholder height of a data entry that is not committed yet.
pub(super) const PENDING: Height = Height(u64::MAX);

/// The sequence number of a pending change, and the value that it writes to an entry, or `None` for a
/// deletion.
type Written = (u64, Option<Vec<u8>>);

#[derive(Debug, Default)]
pub(super) struct Overlay {
    /// The pending values of each entry, oldest first.
    values: HashMap<Key, Vec<Written>>,
    /// The latest change that was acknowledged before its commit. Readers see the changes up to this one.
    pub(super) acknowledged: u64,
}

impl Overlay {
    pub(super) fn add(&mut self, id: u64, change: &Change) {
        for step in change {
            let value = match step {
                Step::Require(..) | Step::Put(Key::Mark, _) => continue,
                Step::Put(_, value) => Some(value.clone()),
                Step::Delete(_) => None,
            };
            self.values.entry(step.key()).or_default().push((id, value));
        }
    }

    /// Removes the pending changes up to `id`, which are now committed.
    pub(super) fn remove_up_to(&mut self, id: u64) {
        self.values.retain(|_, values| {
            values.retain(|(of, _)| *of > id);
            !values.is_empty()
        });
    }
}

/// A reader of entries that sees pending changes on top of the committed state.
#[derive(Clone, Copy)]
pub(super) struct View<'a> {
    pub(super) store: &'a dyn Store,
    pub(super) overlay: &'a Mutex<Overlay>,
    /// Whether the view includes changes that are neither committed nor acknowledged.
    pub(super) sees_all: bool,
}

impl View<'_> {
    /// Returns the latest visible pending value of each key. The outer `None` means that there is none, and the inner
    /// one that the entry is deleted.
    fn pending(&self, keys: impl Iterator<Item = Key>) -> Vec<Option<Option<Vec<u8>>>> {
        let overlay = self.overlay.lock();
        let is_seen = |(id, _): &&Written| self.sees_all || *id <= overlay.acknowledged;
        keys.map(|key| Some(overlay.values.get(&key)?.iter().rfind(is_seen)?.1.clone())).collect()
    }

    pub(super) fn entries(&self, keys: &[Key]) -> Result<Vec<Option<Entry>>> {
        let entry = |value: Option<Vec<u8>>| value.map(|value| Entry { value, written: PENDING });
        let known = self.pending(keys.iter().copied()).into_iter().map(|value| value.map(entry));
        complete(known.collect(), keys, |rest| self.store.entries(rest))
    }

    pub(super) fn chunks(&self, wanted: &[(Key, Digest)]) -> Result<Vec<Option<Vec<u8>>>> {
        let pending = self.pending(wanted.iter().map(|(key, _)| *key)).into_iter().zip(wanted);
        let known =
            pending.map(|(bytes, (_, one))| bytes.flatten().filter(|bytes| digest(bytes) == *one).map(Some));
        complete(known.collect(), wanted, |rest| self.store.chunks(rest))
    }
}
