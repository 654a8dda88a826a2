//! The order in which a thread may take the ledger's locks. Debug builds check it; release builds do nothing for it.
//!
//! Two threads can wait for each other only if each holds what the other one wants. So a thread that holds a lock takes
//! only those that stand further down in [`Rank`], and never the same one twice. What journal and sled lock for
//! themselves comes last: they call nothing of the ledger's.

use std::cell::RefCell;
use std::ops::{Deref, DerefMut};
use std::sync::{Condvar, MutexGuard, PoisonError, RwLockReadGuard, RwLockWriteGuard};
use std::time::Duration;

/// The locks, in the order in which a thread may take them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Rank {
    /// The right to change the set of consumers: held while their positions are written, and while pruning decides.
    ConsumerFiles,
    /// The scrub's walk: held while a leaf or a block is read.
    Walk,
    /// The right to write into the store: held while a slice is written.
    Pen,
    /// The right to write the state into sled, and to fold it.
    Hand,
    /// The pages of the state: held while entries are read, or one page is written.
    Pages,
    /// A store's own. Before `Commits`: who holds what all readers need never waits for the store.
    Store,
    /// Up to where sled's log is durable: held while it is synced.
    Floor,
    /// What changes with each commit.
    Commits,
    /// The tip for those who want nothing else.
    Tip,
    /// Which runs are in the store.
    Runs,
    /// The cache of leaves.
    Leaves,
    /// The last blocks.
    Blocks,
    /// Which bases there are, or what is shown of them.
    Bases,
    /// The version of the folder: held while it is written.
    Format,
    /// The positions of consumers in memory.
    ConsumerPositions,
    /// Which calls into sled are under way.
    Calls,
}

thread_local! {
    /// What this thread holds.
    static HELD: RefCell<Vec<Rank>> = const { RefCell::new(Vec::new()) };
}

/// That this thread holds a lock, or is about to.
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

    /// Who waits for another thread must not hold what that one may need.
    fn check_alone(&self) {
        if cfg!(debug_assertions) {
            HELD.with_borrow(|held| {
                assert!(
                    held.len() == 1,
                    "lock order violation: the thread waits with the lock {:?} while it holds {held:?}",
                    self.0
                )
            });
        }
    }
}

impl Drop for Held {
    fn drop(&mut self) {
        if cfg!(debug_assertions) {
            HELD.with_borrow_mut(|held| held.retain(|rank| *rank != self.0));
        }
    }
}

/// What is locked, until this is dropped.
#[derive(Debug)]
pub(super) struct Guard<G> {
    /// First: the lock is let go before it counts as that.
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
    /// Lets go of the lock until the condition is signalled or the time is over, and takes it again; whether the time is
    /// over.
    pub(super) fn wait_timeout(self, condition: &Condvar, timeout: Duration) -> (Self, bool) {
        let Self { guard, held } = self;
        held.check_alone();
        let (guard, waited) = condition.wait_timeout(guard, timeout).unwrap_or_else(PoisonError::into_inner);
        (Self { guard, held }, waited.timed_out())
    }
}

/// A mutex with its place in the order. What a thread left behind when it panicked is taken as it is.
#[derive(Debug)]
pub(super) struct Mutex<T> {
    rank: Rank,
    inner: std::sync::Mutex<T>,
}

impl<T> Mutex<T> {
    pub(super) const fn new(rank: Rank, value: T) -> Self {
        Self { rank, inner: std::sync::Mutex::new(value) }
    }

    pub(super) fn lock(&self) -> Guard<MutexGuard<'_, T>> {
        let held = Held::new(self.rank);
        Guard { guard: self.inner.lock().unwrap_or_else(PoisonError::into_inner), held }
    }
}

/// The same for many readers or one writer. Reading twice counts as taking it twice: a writer may wait in between.
#[derive(Debug)]
pub(super) struct RwLock<T> {
    rank: Rank,
    inner: std::sync::RwLock<T>,
}

impl<T> RwLock<T> {
    pub(super) const fn new(rank: Rank, value: T) -> Self {
        Self { rank, inner: std::sync::RwLock::new(value) }
    }

    pub(super) fn read(&self) -> Guard<RwLockReadGuard<'_, T>> {
        let held = Held::new(self.rank);
        Guard { guard: self.inner.read().unwrap_or_else(PoisonError::into_inner), held }
    }

    pub(super) fn write(&self) -> Guard<RwLockWriteGuard<'_, T>> {
        let held = Held::new(self.rank);
        Guard { guard: self.inner.write().unwrap_or_else(PoisonError::into_inner), held }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::panic::{AssertUnwindSafe, catch_unwind};

    /// What the check says to this, if it refuses it.
    fn refusal<T>(run: impl FnOnce() -> T) -> Option<String> {
        let refused = catch_unwind(AssertUnwindSafe(|| drop(run()))).err()?;
        Some(*refused.downcast::<String>().unwrap())
    }

    #[test]
    #[cfg(debug_assertions)]
    fn a_lock_out_of_order_is_refused_and_both_are_named() {
        let (pen, commits) = (Mutex::new(Rank::Pen, ()), Mutex::new(Rank::Commits, ()));
        let tip = RwLock::new(Rank::Tip, ());
        let names = |refused: Option<String>, taken: &str, held: &str| {
            let refused = refused.unwrap();
            assert!(refused.contains(taken) && refused.contains(held), "{refused}");
        };
        let held = commits.lock();
        names(refusal(|| pen.lock()), "Pen", "Commits");
        names(refusal(|| commits.lock()), "Commits", "Commits");
        assert_eq!(refusal(|| tip.write()), None);
        let shown = tip.read();
        names(refusal(|| tip.read()), "Tip", "Tip");
        // In whatever order they are let go.
        drop(held);
        names(refusal(|| commits.lock()), "Commits", "Tip");
        drop(shown);
        assert_eq!(refusal(|| (pen.lock(), commits.lock(), tip.read())), None);
    }

    #[test]
    #[cfg(debug_assertions)]
    fn who_waits_holds_nothing_else() {
        let (pen, commits) = (Mutex::new(Rank::Pen, 0), Mutex::new(Rank::Commits, 1));
        let (never, shortly) = (Condvar::new(), Duration::from_millis(1));
        let held = pen.lock();
        let refused = refusal(|| commits.lock().wait_timeout(&never, shortly)).unwrap();
        assert!(refused.contains("Pen") && refused.contains("Commits"), "{refused}");
        drop(held);
        let (again, is_over) = commits.lock().wait_timeout(&never, shortly);
        assert_eq!((*again, is_over), (1, true));
        assert!(refusal(|| pen.lock()).is_some(), "it holds the lock again");
    }
}
