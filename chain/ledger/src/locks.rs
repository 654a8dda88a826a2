//! The order in which a thread may take the ledger's locks. Only debug builds check it.
//!
//! To prevent deadlocks, a thread that holds a lock may take only locks that come later in [`Rank`], and
//! never the same one twice. The internal locks of the journal and of sled come last, because their code
//! never calls back into the ledger.

use parking_lot::{Condvar, MutexGuard, RwLockReadGuard, RwLockWriteGuard};
use std::cell::RefCell;
use std::ops::{Deref, DerefMut};
use std::time::Duration;

/// The locks, in the order in which a thread may take them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Rank {
    /// The lock for changing the set of block stream consumers. It is held while their positions are written,
    /// and while pruning decides which blocks to keep.
    ConsumerFiles,
    /// The lock on the position of the scrub, the background check of stored data. It is held while the scrub
    /// reads a Merkle tree leaf or a block.
    ScrubPosition,
    /// The right to write into the state store. It is held while one slice of a batch is written.
    WriteState,
    /// The leaves in memory and the recent states. Its holder reads the store only after a read without it has been overtaken.
    State,
    /// The right to change the state's pages in sled.
    StateWriter,
    /// The lock on the state's pages. It is held while entries are read, or while one page is written.
    Pages,
    /// A store's internal lock. It comes before `Commits`, so that the holder of that lock never waits for the store.
    Store,
    /// The record of how much of sled's log is durable. It is held while the log is synced.
    Floor,
    /// The index entries that are not in the store yet, and the count of unsynced commits.
    Commits,
    /// The lock on the copy of the tip (the last committed block) for readers that need nothing else.
    Tip,
    /// The lock on the current set of index runs (files of sorted index entries).
    Runs,
    /// The cache of recent blocks.
    Blocks,
    /// The list of state snapshots, or their reported status.
    Snapshots,
    /// The lock on the in-memory positions of the block stream's consumers.
    ConsumerPositions,
    /// The reported progress of the scrub, or of the journal's repair.
    Progress,
    /// The list of calls into sled that are in progress.
    Calls,
}

thread_local! {
    /// The ranks of the locks that this thread holds.
    static HELD: RefCell<Vec<Rank>> = const { RefCell::new(Vec::new()) };
}

/// A token that records that this thread holds a lock, or is about to take it.
#[derive(Debug)]
struct Held(Rank);

impl Held {
    fn new(rank: Rank) -> Self {
        if cfg!(debug_assertions) {
            HELD.with_borrow_mut(|held| {
                if let Some(last) = held.iter().max() {
                    assert!(
                        *last < rank,
                        "lock order violation: the thread takes the lock {rank:?} while it holds {last:?}"
                    );
                }
                held.push(rank);
            });
        }
        Self(rank)
    }
}

impl Drop for Held {
    fn drop(&mut self) {
        if cfg!(debug_assertions) {
            HELD.with_borrow_mut(|held| held.retain(|rank| *rank != self.0));
        }
    }
}

/// A lock guard that also tracks the lock's rank until it is dropped.
#[derive(Debug)]
pub(super) struct Guard<G> {
    /// The inner guard. It is declared first, so that the lock is released before its rank is.
    guard: G,
    held: Held,
}

impl<G: Deref> Deref for Guard<G> {
    type Target = G::Target;

    fn deref(&self) -> &G::Target {
        &self.guard
    }
}

impl<G: DerefMut> DerefMut for Guard<G> {
    fn deref_mut(&mut self) -> &mut G::Target {
        &mut self.guard
    }
}

impl<T> Guard<MutexGuard<'_, T>> {
    /// Releases the lock until the condition is signalled or the timeout expires, and then takes it again.
    /// Also returns whether the timeout expired. The thread must hold no other lock, because the thread that it waits
    /// for may need that one.
    pub(super) fn wait_timeout(mut self, condition: &Condvar, timeout: Duration) -> (Self, bool) {
        if cfg!(debug_assertions) {
            let rank = self.held.0;
            HELD.with_borrow(|held| {
                assert!(
                    held.len() == 1,
                    "lock order violation: the thread waits with the lock {rank:?} while it holds {held:?}"
                );
            });
        }
        let timed_out = condition.wait_for(&mut self.guard, timeout).timed_out();
        (self, timed_out)
    }
}

/// A mutex with a rank in the lock order. A panic does not poison it.
#[derive(Debug)]
pub(super) struct Mutex<T> {
    rank: Rank,
    inner: parking_lot::Mutex<T>,
}

impl<T> Mutex<T> {
    pub(super) const fn new(rank: Rank, value: T) -> Self {
        Self { rank, inner: parking_lot::Mutex::new(value) }
    }

    pub(super) fn lock(&self) -> Guard<MutexGuard<'_, T>> {
        let held = Held::new(self.rank);
        Guard { guard: self.inner.lock(), held }
    }
}

/// A read-write lock with a rank in the lock order. A thread must not take two read locks, because a writer
/// that waits in between would deadlock it.
#[derive(Debug)]
pub(super) struct RwLock<T> {
    rank: Rank,
    inner: parking_lot::RwLock<T>,
}

impl<T> RwLock<T> {
    pub(super) const fn new(rank: Rank, value: T) -> Self {
        Self { rank, inner: parking_lot::RwLock::new(value) }
    }

    pub(super) fn read(&self) -> Guard<RwLockReadGuard<'_, T>> {
        let held = Held::new(self.rank);
        Guard { guard: self.inner.read(), held }
    }

    pub(super) fn write(&self) -> Guard<RwLockWriteGuard<'_, T>> {
        let held = Held::new(self.rank);
        Guard { guard: self.inner.write(), held }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::panic::{AssertUnwindSafe, catch_unwind};

    /// Runs the closure, and returns the panic message if it violates the lock order.
    fn refusal<T>(run: impl FnOnce() -> T) -> Option<String> {
        let refused = catch_unwind(AssertUnwindSafe(|| drop(run()))).err()?;
        Some(*refused.downcast::<String>().unwrap())
    }

    #[test]
    #[cfg(debug_assertions)]
    fn a_lock_out_of_order_is_refused_and_both_are_named() {
        let write_state = Mutex::new(Rank::WriteState, ());
        let commits = Mutex::new(Rank::Commits, ());
        let tip = RwLock::new(Rank::Tip, ());
        let names = |refused: Option<String>, taken: &str, held: &str| {
            let refused = refused.unwrap();
            assert!(refused.contains(taken) && refused.contains(held), "{refused}");
        };
        let held = commits.lock();
        names(refusal(|| write_state.lock()), "WriteState", "Commits");
        names(refusal(|| commits.lock()), "Commits", "Commits");
        assert_eq!(refusal(|| tip.write()), None);
        let shown = tip.read();
        names(refusal(|| tip.read()), "Tip", "Tip");
        // Locks may be released in any order.
        drop(held);
        names(refusal(|| commits.lock()), "Commits", "Tip");
        drop(shown);
        assert_eq!(refusal(|| (write_state.lock(), commits.lock(), tip.read())), None);
    }

    #[test]
    #[cfg(debug_assertions)]
    fn who_waits_holds_nothing_else() {
        let write_state = Mutex::new(Rank::WriteState, 0);
        let commits = Mutex::new(Rank::Commits, 1);
        let never = Condvar::new();
        let shortly = Duration::from_millis(1);
        let held = write_state.lock();
        let refused = refusal(|| commits.lock().wait_timeout(&never, shortly)).unwrap();
        assert!(refused.contains("WriteState") && refused.contains("Commits"), "{refused}");
        drop(held);
        let (again, is_over) = commits.lock().wait_timeout(&never, shortly);
        assert_eq!((*again, is_over), (1, true));
        assert!(refusal(|| write_state.lock()).is_some(), "it holds the lock again");
    }
}
