//! Where a folder's entries are.

use crate::error::Result;
use quorate_rpc_types::folder::{Entry, Key};
use quorate_types::codec::{Bytes, DecodeError};
use quorate_types::transaction::TRANSACTION_BYTES_BEFORE_V3;
use quorate_types::{AccountId, Digest, Height, Instruction, TimestampMs};

/// A part of a change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    /// Fails unless the entry has this digest; without one, unless there is no entry.
    Require(Key, Option<Digest>),
    /// Writes it.
    Put(Key, Vec<u8>),
    /// Removes it; fails if it is not there.
    Delete(Key),
}

impl Step {
    /// The entry that it is about.
    #[must_use]
    pub const fn key(&self) -> Key {
        match self {
            Self::Require(key, _) | Self::Put(key, _) | Self::Delete(key) => *key,
        }
    }

    /// As a chain executes it, in a folder's namespace.
    ///
    /// # Errors
    /// When the value is longer than an entry's can be.
    pub fn instruction(&self, namespace: AccountId) -> Result<Instruction, DecodeError> {
        let key = self.key().bytes();
        Ok(match self {
            Self::Require(_, digest) => Instruction::RequireData { namespace, key, digest: *digest },
            Self::Put(_, value) => Instruction::PutData { namespace, key, value: Bytes::new(value.clone())? },
            Self::Delete(_) => Instruction::DeleteData { namespace, key },
        })
    }
}

/// Steps that take effect together or not at all; they fit into one transaction.
pub type Change = Vec<Step>;

/// Bytes of state.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Space {
    /// The bytes in use.
    pub used: u64,
    /// The quota in bytes.
    pub total: u64,
}

/// The entries of one folder. Whatever fails says why by a [`crate::FileError`].
#[allow(clippy::missing_errors_doc, reason = "said once, above")]
pub trait Store: Send + Sync + std::fmt::Debug {
    /// One answer for each key. Each was true once; they may be of different moments.
    fn entries(&self, keys: &[Key]) -> Result<Vec<Option<Entry>>>;

    /// The bytes that have these digests; `None`: that entry is gone, or is another.
    fn chunks(&self, wanted: &[(Key, Digest)]) -> Result<Vec<Option<Vec<u8>>>>;

    /// The time of a block; `None`: it is pruned, or before the pin.
    fn time_of(&self, height: Height) -> Result<Option<TimestampMs>>;

    /// Makes the changes in their order, and returns once the last is committed. Each must require what the one before has
    /// written: then the last takes effect only if all do. `Stale`: a condition did not hold, or not all came to a block.
    fn commit(&self, changes: &mut dyn Iterator<Item = Change>) -> Result<()>;

    /// Commits independent changes in their order, and returns the outcome of each.
    ///
    /// After [`crate::FileError::Unknown`], a call with the same changes continues to wait for the same transactions.
    fn commit_each(&self, changes: &[Change]) -> Vec<Result<()>> {
        changes.iter().map(|change| self.commit(&mut std::iter::once(change.clone()))).collect()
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

    /// Fails unless this relay may write, as far as it knows.
    fn may_write(&self) -> Result<()>;

    /// How full the folder is.
    fn space(&self) -> Space;

    /// These entries are read anew the next time.
    fn forget(&self, _keys: &[Key]) {}

    /// Whether [`Self::catch_up`] does something.
    fn is_strict(&self) -> bool {
        false
    }

    /// Where reads are strict: from now on they see whatever was committed before this call, anywhere.
    fn catch_up(&self) -> Result<()> {
        Ok(())
    }
}

/// Fetches the values that are not known.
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
