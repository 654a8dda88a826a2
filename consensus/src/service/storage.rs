//! Durable storage for a host's vote log and blocks.
//!
//! Implement [`Storage`] on top of files or a database, and call [`initialise`] once when you create the host's key.
//! For tests, [`Memory`] keeps the entries in memory. Rules such as R47 are in `docs/internals/protocol.md`.

use super::error::Error;
use quorate_types::codec::encode;
use quorate_types::crypto::SecretKey;
use quorate_types::{BlockHash, ChainId, Height};
use std::collections::BTreeMap;
use std::io;

/// The key of an entry in a [`Storage`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Key {
    /// The chain id and public key that own the storage. This entry is written once, by [`initialise`].
    Owner,
    /// The vote log record with the given sequence number.
    Record(u64),
    /// The uncommitted block with the given hash.
    Body(BlockHash),
    /// The committed block at the given height, with its proof.
    Block(Height),
}

/// A durable key-value store for one host. A directory of files, a log or an embedded database can implement it.
pub trait Storage {
    /// Writes the entries durably, so that they survive a crash or power loss once this function returns `Ok`.
    ///
    /// If the call is interrupted, any subset of the entries may have been written, but each entry must be either
    /// complete or absent. The host batches its writes, so one sync to disk per call is enough.
    ///
    /// # Errors
    /// Returns an error unless all entries are certain to be durable. The host then stops.
    fn put(&mut self, entries: &[(Key, Vec<u8>)]) -> io::Result<()>;

    /// Returns the value that was most recently written under `key`, or `None` if there is none.
    ///
    /// # Errors
    /// Returns an error if the value cannot be read or is corrupt.
    fn get(&self, key: Key) -> io::Result<Option<Vec<u8>>>;

    /// Deletes the entries with the given keys. The deletion need not be durable, so they may reappear after a
    /// crash.
    ///
    /// # Errors
    /// Returns an error if the storage is unusable.
    fn remove(&mut self, keys: &[Key]) -> io::Result<()>;

    /// Returns the keys of all [`Key::Record`] and [`Key::Body`] entries in ascending order. The list may include
    /// other keys.
    ///
    /// # Errors
    /// Returns an error if the keys cannot be read.
    fn keys(&self) -> io::Result<Vec<Key>>;
}

/// Creates an empty vote log for `key` on the network `chain`.
///
/// Call this exactly once, when you create the key. A host refuses to start without its vote log, which prevents
/// double signing after a lost disk. Initialising a second storage for the same key defeats that protection (R47).
///
/// # Errors
/// Returns [`Error::OtherOwner`] if the storage is already initialised, and [`Error::Storage`] if it cannot be read
/// or written.
pub fn initialise<D: Storage>(storage: &mut D, chain: ChainId, key: &SecretKey) -> Result<(), Error> {
    if storage.get(Key::Owner)?.is_some() {
        return Err(Error::OtherOwner);
    }
    Ok(storage.put(&[(Key::Owner, owner(chain, key))])?)
}

/// Returns the value that is stored under [`Key::Owner`], which identifies the chain and the key.
pub(super) fn owner(chain: ChainId, key: &SecretKey) -> Vec<u8> {
    encode(&(chain, key.public()))
}

/// An in-memory [`Storage`] for tests and simulations.
///
/// Its contents are lost when the process exits. To simulate a restart, take it back from the host with
/// [`Host::into_storage`](super::Host::into_storage).
#[derive(Clone, Debug, Default)]
pub struct Memory {
    entries: BTreeMap<Key, Vec<u8>>,
}

impl Storage for Memory {
    fn put(&mut self, entries: &[(Key, Vec<u8>)]) -> io::Result<()> {
        self.entries.extend(entries.iter().cloned());
        Ok(())
    }

    fn get(&self, key: Key) -> io::Result<Option<Vec<u8>>> {
        Ok(self.entries.get(&key).cloned())
    }

    fn remove(&mut self, keys: &[Key]) -> io::Result<()> {
        for key in keys {
            self.entries.remove(key);
        }
        Ok(())
    }

    fn keys(&self) -> io::Result<Vec<Key>> {
        Ok(self.entries.keys().copied().collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn golden_owner_bytes() {
        let key = SecretKey::from_seed(&[5; 32]);
        assert_eq!(owner(ChainId([7; 32]), &key), [[7; 32], key.public().0].concat());
    }
}
