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
    /// The upper part of a split page is written before the lower part, which breaks R73.
    UpperPageFirst,
    /// A pass writes the changes of a commit that the journal has not synced, which breaks R73a.
    UnsyncedStateWritten,
    /// A checkpoint claims the state of a height at which no complete pass began, which breaks R73a.
    CheckpointAheadOfPass,
    /// An entry counts as written although it has changed again during the write, which breaks R73b.
    ChangedAgainCountsAsWritten,
    /// An entry is evicted although the store does not have it, which breaks R73b.
    UnwrittenEvicted,
    /// A leaf from the store is used although it does not match the Merkle tree, which breaks R73c.
    LeafNotVerified,
    /// The migration removes an earlier release's log of state changes before the pages have them, which breaks R73d.
    LogRemovedFirst,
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
