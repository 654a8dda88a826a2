//! Bugs that tests inject into the store, to show that the fault tests detect them. Only builds
//! with debug assertions can inject them.

/// A storage rule that is broken on purpose. `docs/internals/protocol.md` states the numbered rules.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StoreBug {
    /// A store checkpoint lists an index file that is not synced, which breaks R64.
    RunNotSynced,
    /// An index file that has been merged is removed while the last store checkpoint still lists it, which
    /// breaks R64.
    RunRemovedBeforeCheckpoint,
    /// The position up to which sled's log counts as durable passes a blob (the file of a large record) that
    /// is not synced, which breaks R65.
    BlobNotSynced,
    /// The blobs (files of large records) of a sled page are removed when a change is appended to the page,
    /// although they are still part of it. This breaks R65.
    LiveBlobRemoved,
    /// The migration of the indexes from sled to files drops the old rows before the new files are synced,
    /// which breaks R66.
    OldRunsDroppedBeforeSync,
}

#[cfg(any(test, debug_assertions))]
thread_local! {
    static INJECTED: std::cell::Cell<Option<StoreBug>> = const { std::cell::Cell::new(None) };
}

impl StoreBug {
    /// Enables this bug on the current thread, or disables injection for `None`.
    #[cfg(any(test, debug_assertions))]
    pub fn inject(bug: Option<Self>) {
        INJECTED.set(bug);
    }

    pub(crate) fn is_injected(self) -> bool {
        #[cfg(any(test, debug_assertions))]
        let injected = INJECTED.get();
        #[cfg(not(any(test, debug_assertions)))]
        let injected = None;
        injected == Some(self)
    }
}
