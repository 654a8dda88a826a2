//! `flock` and `fcntl` locks. Programs on this machine lock byte ranges as usual. For other machines, the
//! mount holds one lease (an expiring lock on the chain) on the whole file, which is exclusive if any of the
//! ranges is.

use crate::error::{FileError, Result};
use crate::folder::Lease;
use crate::now;
use crate::relay::{Handle, Relay};
use parking_lot::Mutex;
use quorate_rpc_types::folder::InodeNumber;
use quorate_types::TimestampMs;
use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

/// How long a lease (a file lock on the chain) outlives a file relay process that has died or lost its
/// connection.
pub(super) const LEASE: Duration = Duration::from_secs(30);
/// The maximum number of locked ranges of one file.
const RANGES_MAX: usize = 4_096;

/// A local lock on the bytes from `first` to `last`, inclusive.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Range {
    pub(super) owner: u64,
    /// `flock` and `fcntl` locks of one machine do not see each other.
    pub(super) is_flock: bool,
    pub(super) first: u64,
    pub(super) last: u64,
    pub(super) is_exclusive: bool,
    pub(super) process: u32,
}

impl Range {
    const fn overlaps(&self, other: &Self) -> bool {
        self.is_flock == other.is_flock && self.first <= other.last && other.first <= self.last
    }

    const fn blocks(&self, other: &Self) -> bool {
        self.owner != other.owner && self.overlaps(other) && (self.is_exclusive || other.is_exclusive)
    }
}

/// Removes a range from the locks of its owner.
fn cut(ranges: &mut Vec<Range>, gone: &Range) {
    let rest = |range: Range| {
        if range.owner != gone.owner || !range.overlaps(gone) {
            return [Some(range), None];
        }
        let before = (range.first < gone.first).then(|| Range { last: gone.first - 1, ..range });
        [before, (range.last > gone.last).then(|| Range { first: gone.last + 1, ..range })]
    };
    *ranges = ranges.drain(..).flat_map(rest).flatten().collect();
}

/// The locks of one file.
#[derive(Debug, Default)]
pub(super) struct FileLocks {
    ranges: Mutex<Vec<Range>>,
    /// The lease (an expiring lock on the whole file, stored on the chain) that covers these local locks. The
    /// mutex is held while a range is added or the lease changes.
    lease: Mutex<Option<Lease>>,
}

fn lease_end() -> TimestampMs {
    TimestampMs(now().0 + LEASE.as_millis() as u64)
}

fn new_lease(path: String, is_exclusive: bool) -> Lease {
    let owner = "a program on a mounted folder".to_owned();
    Lease { token: rand::random(), path, is_exclusive, is_deep: false, ends_ms: lease_end(), owner }
}

impl FileLocks {
    /// Returns a lock that prevents this one. Another machine's lock covers the whole file, and has no
    /// process.
    pub(super) fn conflicting_lock(
        &self,
        relay: &Relay,
        handle: &Handle,
        wanted: &Range,
    ) -> Result<Option<Range>> {
        let local = self.ranges.lock().iter().find(|range| range.blocks(wanted)).copied();
        let (None, Some(path)) = (local, handle.path()) else { return Ok(local) };
        let own = self.lease.lock().clone().unwrap_or_else(|| new_lease(path, false));
        let rival = relay.folder().conflicting_lease(&Lease { is_exclusive: wanted.is_exclusive, ..own })?;
        let whole_file = Range { first: 0, last: i64::MAX as u64, process: 0, ..*wanted };
        Ok(rival.map(|rival| Range { is_exclusive: rival.is_exclusive, ..whole_file }))
    }

    /// Takes a lock unless another one conflicts with it, and returns whether it did. The handle then shows
    /// the latest version of the file, unless it has uncommitted changes.
    pub(super) fn try_lock(&self, relay: &Relay, handle: &Handle, wanted: &Range) -> Result<bool> {
        let mut held = self.lease.lock();
        let ranges = self.ranges.lock().clone();
        if ranges.iter().any(|range| range.blocks(wanted)) {
            return Ok(false);
        } else if ranges.len() >= RANGES_MAX {
            return Err(FileError::NoRoom("the file has too many locks"));
        }
        let is_covered = held.as_ref().is_some_and(|lease| lease.is_exclusive || !wanted.is_exclusive);
        if let Some(path) = handle.path().filter(|_| !is_covered) {
            let before = held.clone().unwrap_or_else(|| new_lease(path, false));
            let lease = Lease { is_exclusive: wanted.is_exclusive, ends_ms: lease_end(), ..before };
            // A relay that cannot write respects the leases of others, but has none.
            let can_write = relay.folder().may_write().is_ok();
            let rival = if can_write {
                relay.folder().take_lease(&lease)?
            } else {
                relay.folder().conflicting_lease(&lease)?
            };
            if rival.is_some() {
                return Ok(false);
            }
            *held = can_write.then_some(lease);
        }
        let moved = handle.move_to_latest();
        if moved.is_ok() {
            let mut ranges = self.ranges.lock();
            cut(&mut ranges, wanted);
            ranges.push(*wanted);
        }
        drop(held);
        self.reduce_lease(relay, handle).and(moved).map(|()| true)
    }

    /// Releases the lock on a byte range for this machine, and returns whether that has changed anything.
    /// [`Self::reduce_lease`] must follow.
    pub(super) fn unlock(&self, range: &Range) -> bool {
        let mut ranges = self.ranges.lock();
        let before = ranges.clone();
        cut(&mut ranges, range);
        *ranges != before
    }

    /// Releases the owner's shared `flock`, which Linux does before it converts the lock.
    pub(super) fn unlock_shared(&self, wanted: &Range) {
        self.ranges
            .lock()
            .retain(|range| range.is_exclusive || range.owner != wanted.owner || !range.overlaps(wanted));
    }

    /// Gives up as much of the file's lease (its lock on the chain) as the remaining local locks allow, after
    /// committing what was written under it.
    pub(super) fn reduce_lease(&self, relay: &Relay, handle: &Handle) -> Result<()> {
        let mut held = self.lease.lock();
        // The order `None < Some(false) < Some(true)` stands for no lock, a shared lock and an exclusive lock.
        let needed = self.ranges.lock().iter().map(|range| range.is_exclusive).max();
        let Some(lease) = held.clone().filter(|lease| Some(lease.is_exclusive) > needed) else {
            return Ok(());
        };
        // If any of this fails, the lease is not renewed and ends by itself.
        *held = needed.map(|is_exclusive| Lease { is_exclusive, ends_ms: lease_end(), ..lease.clone() });
        let synced = if lease.is_exclusive { handle.sync() } else { Ok(()) };
        if synced.as_ref().is_err_and(FileError::is_transient) {
            return synced;
        }
        match &*held {
            Some(shared) => relay.folder().take_lease(shared).map(drop),
            None => relay.folder().release_lease(&lease),
        }
        .and(synced)
    }

    fn renew(&self, relay: &Relay) {
        let Some(mut held) = self.lease.try_lock() else { return };
        let Some(lease) = &mut *held else { return };
        lease.ends_ms = lease_end();
        match relay.folder().take_lease(lease) {
            Ok(None) => {}
            Ok(Some(_)) => {
                tracing::warn!(path = lease.path, "a lock has expired, and another member holds it now")
            }
            Err(error) => tracing::warn!(path = lease.path, %error, "cannot renew a lock"),
        }
    }
}

#[derive(Debug, Default)]
pub(super) struct Locks(Mutex<HashMap<InodeNumber, Arc<FileLocks>>>);

impl Locks {
    pub(super) fn of(&self, number: InodeNumber) -> Arc<FileLocks> {
        Arc::clone(self.0.lock().entry(number).or_default())
    }

    /// Releases either all `flock` locks or all `fcntl` locks that an owner has on a file, and returns the
    /// file's locks if there were any.
    pub(super) fn unlock_all(
        &self,
        number: InodeNumber,
        owner: u64,
        is_flock: bool,
    ) -> Option<Arc<FileLocks>> {
        let all = Range { owner, is_flock, first: 0, last: u64::MAX, is_exclusive: false, process: 0 };
        self.0.lock().get(&number).cloned().filter(|file| file.unlock(&all))
    }

    /// Renews all leases (file locks on the chain) together, and forgets the files without locks.
    pub(super) fn renew(&self, relay: &Relay) {
        let mut all = self.0.lock();
        all.retain(|_, file| Arc::strong_count(file) > 1 || !file.ranges.lock().is_empty());
        for (file, relay) in all.values().map(|file| (Arc::clone(file), relay.clone())) {
            crate::threads::spawn_on_pool(move || file.renew(&relay));
        }
    }

    /// Releases all leases (file locks on the chain) when the folder is unmounted.
    pub(super) fn release_all(&self, relay: &Relay) {
        let all: Vec<_> =
            self.0.lock().drain().filter_map(|(_, file)| file.lease.try_lock()?.take()).collect();
        let _ = all.iter().try_for_each(|lease| relay.folder().release_lease(lease));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unlocking_the_middle_of_a_range_leaves_both_ends_and_the_locks_of_others() {
        let range = |owner, first, last| Range {
            owner,
            is_flock: false,
            first,
            last,
            is_exclusive: true,
            process: 1,
        };
        let mut ranges = vec![range(1, 0, 99), range(2, 100, 100)];
        cut(&mut ranges, &range(1, 10, 19));
        assert_eq!(ranges, [range(1, 0, 9), range(1, 20, 99), range(2, 100, 100)]);
        assert!(ranges[0].blocks(&range(2, 9, 9)) && !ranges[0].blocks(&range(1, 9, 9)));
        assert!(!ranges[0].blocks(&Range { is_flock: true, ..range(2, 9, 9) }));
    }

    #[test]
    fn a_file_has_a_largest_number_of_locks() {
        let relay = crate::tests::relay(&crate::tests::empty());
        let handle = relay.create(InodeNumber::ROOT, &crate::tests::name("f"), 0o644).unwrap();
        let byte =
            |at| Range { owner: 1, is_flock: false, first: at, last: at, is_exclusive: true, process: 1 };
        let locks = FileLocks {
            ranges: Mutex::new((1..RANGES_MAX as u64).map(byte).collect()),
            ..FileLocks::default()
        };
        assert_eq!(locks.try_lock(&relay, &handle, &byte(0)), Ok(true));
        assert!(matches!(locks.try_lock(&relay, &handle, &byte(u64::MAX)), Err(FileError::NoRoom(_))));
    }
}
