//! A store of a shared folder's entries without replication or proofs. Benchmarks use it to measure the relay, which
//! serves the folder as local files, without a chain.

use crate::error::{FileError, Result};
use crate::now;
use crate::store::{Change, Space, Step, Store};
use parking_lot::Mutex;
use quorate_rpc_types::folder::{Entry, Key, digest};
use quorate_types::codec::encode;
use quorate_types::{Digest, Height, TimestampMs};
use std::collections::BTreeMap;
use std::fs::File;
use std::io::Write;

/// A [`Store`] that keeps its entries in memory. It can append each change to a file and sync it, as a file
/// server must, but never reads that file.
#[derive(Debug, Default)]
pub struct Plain(Mutex<State>);

#[derive(Debug, Default)]
struct State {
    entries: BTreeMap<Key, Entry>,
    /// The time of each committed change, in order.
    times: Vec<TimestampMs>,
    log: Option<File>,
}

impl Plain {
    /// Creates an empty store that appends each change to `log` and syncs it.
    #[must_use]
    pub fn syncing(log: File) -> Self {
        Self(Mutex::new(State { log: Some(log), ..State::default() }))
    }

    /// Returns the keys of all existing entries.
    #[must_use]
    pub fn keys(&self) -> Vec<Key> {
        self.0.lock().entries.keys().copied().collect()
    }
}

impl State {
    fn holds(&self, step: &Step) -> bool {
        let found = self.entries.get(&step.key());
        match step {
            Step::Require(_, wanted) => found.map(|entry| digest(&entry.value)) == *wanted,
            Step::Put(..) => true,
            Step::Delete(_) => found.is_some(),
        }
    }

    /// Applies a change, and returns its keys and values for the log file.
    fn apply(&mut self, change: Change) -> Vec<u8> {
        let mut logged = Vec::new();
        self.times.push(now());
        let written = Height(self.times.len() as u64);
        for step in change {
            logged.extend(encode(&step.key()));
            match step {
                Step::Require(..) => {}
                Step::Put(key, value) => {
                    logged.extend(&value);
                    self.entries.insert(key, Entry { value, written });
                }
                Step::Delete(key) => drop(self.entries.remove(&key)),
            }
        }
        logged
    }
}

impl Store for Plain {
    fn entries(&self, keys: &[Key]) -> Result<Vec<Option<Entry>>> {
        let state = self.0.lock();
        Ok(keys.iter().map(|key| state.entries.get(key).cloned()).collect())
    }

    fn chunks(&self, wanted: &[(Key, Digest)]) -> Result<Vec<Option<Vec<u8>>>> {
        let state = self.0.lock();
        let chunk = |(key, wanted): &(Key, Digest)| {
            state.entries.get(key).map(|entry| entry.value.clone()).filter(|bytes| digest(bytes) == *wanted)
        };
        Ok(wanted.iter().map(chunk).collect())
    }

    fn time_of(&self, height: Height) -> Result<Option<TimestampMs>> {
        Ok(self.0.lock().times.get(height.previous().0 as usize).copied())
    }

    fn commit(&self, change: Change) -> Result<()> {
        let mut state = self.0.lock();
        if !change.iter().all(|step| state.holds(step)) {
            return Err(FileError::Stale);
        }
        let logged = state.apply(change);
        let synced =
            state.log.as_mut().map_or(Ok(()), |log| log.write_all(&logged).and_then(|()| log.sync_data()));
        synced.map_err(|error| FileError::Node(format!("cannot write the change to the log file: {error}")))
    }

    fn may_write(&self) -> Result<()> {
        Ok(())
    }

    fn space(&self) -> Space {
        let used = self.0.lock().entries.values().map(|entry| entry.value.len() as u64).sum();
        Space { used, total: u64::from(u32::MAX) }
    }
}
