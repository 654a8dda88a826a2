//! File locks that hold across all machines that use a shared folder. Such a lock, called a lease, covers a path, and
//! ends by itself unless its holder renews it. Leases are stored on the chain in a few data entries, called tables.
//!
//! Each file relay compares the end of a lease with its own clock. Contents never depend on that, because
//! every write has its own conditions.

use super::Folder;
use super::attempt::Attempt;
use crate::error::{FileError, Result};
use crate::now;
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_rpc_types::folder::{Entries, InodeNumber, Key, digest};
use quorate_types::TimestampMs;
use quorate_types::codec::{decode, encode};

/// The number of tables over which leases (expiring file locks) are spread by their path. One more holds the
/// leases on whole directory trees.
const TABLES: u32 = 8;
const TABLE_BYTES_MAX: usize = 12 * 1024;

#[derive(Clone, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct Lease {
    /// A random number that identifies the lease (an expiring file lock) and its holder.
    pub(crate) token: u128,
    /// The locked path, with a slash before each component. The root is the empty string.
    pub(crate) path: String,
    pub(crate) is_exclusive: bool,
    /// Whether the lock also covers everything below the path.
    pub(crate) is_deep: bool,
    pub(crate) ends_ms: TimestampMs,
    /// The lock holder's description of itself, which is shown to other clients.
    pub(crate) owner: String,
}

/// The condition that the writer holds the leases (expiring locks) that protect a path.
#[derive(Clone, Debug)]
pub(crate) struct Unlocked {
    pub(crate) path: String,
    /// Whether the condition includes everything below the path.
    pub(crate) is_deep: bool,
    /// The tokens of the leases that the writer holds.
    pub(crate) tokens: Vec<u128>,
}

fn is_below(path: &str, top: &str) -> bool {
    path.strip_prefix(top).is_some_and(|rest| rest.starts_with('/'))
}

/// Returns the key of the table that stores a path's leases (expiring locks). The tables use the buckets of
/// inode 0, which is never a directory.
fn table(path: &str, is_deep: bool) -> Key {
    let number = if is_deep { 0 } else { 1 + u32::from(digest(path.as_bytes()).0[0]) % TABLES };
    Key::Bucket(InodeNumber(0), number)
}

impl Lease {
    fn covers(&self, path: &str) -> bool {
        self.path == path || (self.is_deep && is_below(path, &self.path))
    }
}

impl Attempt<'_> {
    /// Returns the unexpired leases (file locks) in the lock table under `key`. A damaged table counts as
    /// empty.
    fn table(&mut self, key: Key) -> Result<Vec<Lease>> {
        self.require(key);
        let mut all: Vec<Lease> =
            self.get(key)?.and_then(|entry| decode(&entry.value).ok()).unwrap_or_default();
        all.retain(|lease| lease.ends_ms > now());
        Ok(all)
    }

    /// Returns the leases (expiring locks) that cover a path and, if `is_deep`, those below it.
    fn leases(&mut self, path: &str, is_deep: bool) -> Result<Vec<Lease>> {
        let keys: Vec<_> = if is_deep {
            (0..=TABLES).map(|number| Key::Bucket(InodeNumber(0), number)).collect()
        } else {
            vec![table(path, true), table(path, false)]
        };
        self.prefetch(&keys)?;
        let mut all = keys.into_iter().map(|key| self.table(key)).collect::<Result<Vec<_>>>()?.concat();
        all.retain(|lease| lease.covers(path) || (is_deep && is_below(&lease.path, path)));
        Ok(all)
    }

    fn conflicting_lease(&mut self, wanted: &Lease) -> Result<Option<Lease>> {
        let mut others = self.leases(&wanted.path, wanted.is_deep)?.into_iter();
        Ok(others.find(|other| other.token != wanted.token && (other.is_exclusive || wanted.is_exclusive)))
    }

    /// Returns a lease (an expiring lock) that forbids a write. Of several shared leases on a path, the
    /// writer needs only one.
    pub(super) fn blocking_lease(&mut self, unlocked: &Unlocked) -> Result<Option<Lease>> {
        let all = self.leases(&unlocked.path, unlocked.is_deep)?;
        let is_held = |lease: &Lease| unlocked.tokens.contains(&lease.token);
        let is_shared_with_writer = |lease: &Lease| {
            !lease.is_exclusive
                && all
                    .iter()
                    .any(|own| is_held(own) && (own.covers(&lease.path) || own.covers(&unlocked.path)))
        };
        Ok(all.iter().find(|lease| !is_held(lease) && !is_shared_with_writer(lease)).cloned())
    }

    /// Removes the stored lease with this one's token, and stores this one instead if `keeps` is set.
    fn replace_lease(&mut self, lease: &Lease, keeps: bool) -> Result<()> {
        let key = table(&lease.path, lease.is_deep);
        let mut all = self.table(key)?;
        all.retain(|other| other.token != lease.token);
        all.extend(keeps.then(|| lease.clone()));
        if encode(&all).len() > TABLE_BYTES_MAX {
            return Err(FileError::NoRoom("the folder has too many locks. Close some files and try again"));
        } else if !all.is_empty() {
            self.put(key, &all);
        } else if self.get(key)?.is_some() {
            self.delete(key);
        }
        Ok(())
    }
}

impl Folder {
    /// Takes, changes or renews a lease (an expiring lock on a path). If another lease conflicts with it,
    /// that one is returned instead.
    pub(crate) fn take_lease(&self, lease: &Lease) -> Result<Option<Lease>> {
        // The cache may still show a lease that its holder has just released.
        if self.conflicting_lease(lease)?.is_some() {
            self.reread(|attempt| attempt.conflicting_lease(lease))?;
        }
        let lease = lease.clone();
        let rival = self.changing(move |attempt| match attempt.conflicting_lease(&lease)? {
            None => attempt.replace_lease(&lease, true).map(|()| None),
            rival => Ok(rival),
        })?;
        self.store.await_earlier_changes();
        Ok(rival)
    }

    pub(crate) fn release_lease(&self, lease: &Lease) -> Result<()> {
        let lease = lease.clone();
        self.changing(move |attempt| attempt.replace_lease(&lease, false))
    }

    /// Returns an existing lease (lock) that would prevent taking this one.
    pub(crate) fn conflicting_lease(&self, wanted: &Lease) -> Result<Option<Lease>> {
        self.reading(|attempt| attempt.conflicting_lease(wanted))
    }

    /// Returns the leases (expiring locks) that cover a path and, if `is_deep`, those below it.
    pub(crate) fn leases(&self, path: &str, is_deep: bool) -> Result<Vec<Lease>> {
        self.reading(|attempt| attempt.leases(path, is_deep))
    }

    pub(crate) fn blocking_lease(&self, unlocked: &Unlocked) -> Result<Option<Lease>> {
        // The cache may still show a released lease, so ask a node before the write is refused.
        if self.reading(|attempt| attempt.blocking_lease(unlocked))?.is_none() {
            return Ok(None);
        }
        self.reread(|attempt| attempt.blocking_lease(unlocked))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{empty, relay};

    #[test]
    fn a_full_table_refuses_a_lease_until_one_is_released() {
        let relay = relay(&empty());
        let owner = "x".repeat(TABLE_BYTES_MAX / 2);
        let path = "/f".to_owned();
        let ends_ms = TimestampMs(u64::MAX);
        let first = Lease { token: 1, path, is_exclusive: false, is_deep: false, ends_ms, owner };
        let second = Lease { token: 2, ..first.clone() };
        assert_eq!(relay.folder().take_lease(&first), Ok(None));
        assert!(matches!(relay.folder().take_lease(&second), Err(FileError::NoRoom(_))));
        relay.folder().release_lease(&first).unwrap();
        assert_eq!(relay.folder().take_lease(&second), Ok(None));
    }
}
