//! The [`Store`] trait, through which a relay (the process that serves a shared folder as local files) reads the
//! folder's data entries and commits atomic changes.

use crate::error::Result;
use quorate_rpc_types::folder::{Entry, Key};
use quorate_types::codec::{Bytes, DecodeError};
use quorate_types::transaction::TRANSACTION_BYTES_BEFORE_V3;
use quorate_types::{AccountId, Digest, Height, Instruction, TimestampMs};

/// One condition or write within an atomic change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    /// Requires that the entry's value has this digest or, with `None`, that the entry does not exist.
    Require(Key, Option<Digest>),
    /// Creates or overwrites the entry with this value.
    Put(Key, Vec<u8>),
    /// Deletes the entry, and fails if it does not exist.
    Delete(Key),
}

impl Step {
    /// Returns the key of the data entry that the step checks or writes.
    #[must_use]
    pub const fn key(&self) -> Key {
        match self {
            Self::Require(key, _) | Self::Put(key, _) | Self::Delete(key) => *key,
        }
    }

    /// Converts the step into a chain instruction on the folder's namespace.
    ///
    /// # Errors
    /// Fails if the value exceeds the maximum size of a data entry.
    pub fn instruction(&self, namespace: AccountId) -> Result<Instruction, DecodeError> {
        let key = self.key().bytes();
        Ok(match self {
            Self::Require(_, digest) => Instruction::RequireData { namespace, key, digest: *digest },
            Self::Put(_, value) => Instruction::PutData { namespace, key, value: Bytes::new(value.clone())? },
            Self::Delete(_) => Instruction::DeleteData { namespace, key },
        })
    }
}

/// A list of conditions and writes on a folder's data entries that take effect together or not at all. It
/// must fit into one transaction.
pub type Change = Vec<Step>;

/// The storage usage and quota of a shared folder.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Space {
    /// The bytes in use.
    pub used: u64,
    /// The quota in bytes.
    pub total: u64,
}

/// The key-value storage of one shared folder. All methods report failures as a [`crate::FileError`].
#[allow(clippy::missing_errors_doc, reason = "documented once, above")]
pub trait Store: Send + Sync + std::fmt::Debug {
    /// Returns the data entry for each key, or `None` if it does not exist. The results may come from
    /// different heights.
    fn entries(&self, keys: &[Key]) -> Result<Vec<Option<Entry>>>;

    /// Returns the chunk for each key and digest, or `None` if the entry is missing or has another digest.
    fn chunks(&self, wanted: &[(Key, Digest)]) -> Result<Vec<Option<Vec<u8>>>>;

    /// Returns the time of a block, or `None` if it is pruned or precedes the light client's trusted
    /// checkpoint.
    fn time_of(&self, height: Height) -> Result<Option<TimestampMs>>;

    /// Applies a change, and returns once it is committed. Fails with `Stale` if a condition did not hold or the
    /// change did not reach a block.
    fn commit(&self, change: Change) -> Result<()>;

    /// Commits independent changes in their order, and returns the outcome of each.
    ///
    /// After [`crate::FileError::Unknown`], a call with the same changes continues to wait for the same transactions.
    fn commit_each(&self, changes: &[Change]) -> Vec<Result<()>> {
        changes.iter().map(|change| self.commit(change.clone())).collect()
    }

    /// Returns the number of changes that [`Self::commit_each`] should receive at most.
    fn window(&self) -> usize {
        16
    }

    /// Returns the maximum size of a transaction, in bytes. It must never decrease. The default suits every protocol version.
    fn transaction_bytes_max(&self) -> usize {
        TRANSACTION_BYTES_BEFORE_V3
    }

    /// Like [`Self::chunks`], but looks in recent earlier states, for a version that has just been replaced.
    fn earlier_chunks(&self, wanted: &[(Key, Digest)]) -> Result<Vec<Option<Vec<u8>>>> {
        Ok(vec![None; wanted.len()])
    }

    /// Makes later reads reflect everything that was committed before this store's latest own change.
    fn await_earlier_changes(&self) {}

    /// Fails unless this file relay may write to the folder, as far as it knows.
    fn may_write(&self) -> Result<()>;

    /// Returns the folder's storage usage and quota.
    fn space(&self) -> Space;

    /// Evicts these data entries from any cache, so that the next read fetches them again.
    fn forget(&self, _keys: &[Key]) {}

    /// Returns whether reads are strict, which means that [`Self::catch_up`] has an effect.
    fn is_strict(&self) -> bool {
        false
    }

    /// With strict reads, makes later reads see everything that any node had committed before this call.
    /// Otherwise it does nothing.
    fn catch_up(&self) -> Result<()> {
        Ok(())
    }
}

/// Fills the gaps in `known` by calling `fetch` once with their keys. In `known`, the outer `None` is a gap, and the
/// inner one means that the value does not exist.
pub(crate) fn complete<K: Copy, V>(
    known: Vec<Option<Option<V>>>,
    keys: &[K],
    fetch: impl FnOnce(&[K]) -> Result<Vec<Option<V>>>,
) -> Result<Vec<Option<V>>> {
    let rest: Vec<_> =
        keys.iter().zip(&known).filter(|(_, value)| value.is_none()).map(|(key, _)| *key).collect();
    let mut fetched = if rest.is_empty() { Vec::new() } else { fetch(&rest)? }.into_iter();
    Ok(known.into_iter().map(|value| value.or_else(|| fetched.next()).flatten()).collect())
}
