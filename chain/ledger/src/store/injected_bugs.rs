//! Bugs that tests inject into the store, to show that the fault tests detect them. Only test builds and
//! builds with the `mistakes` feature can inject them.

/// A storage rule that is broken on purpose.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
#[cfg_attr(not(feature = "mistakes"), allow(unreachable_pub, reason = "only that feature exports it"))]
pub enum StoreBug {
    /// R64: a checkpoint lists a run whose file is not synced.
    RunNotSynced,
    /// R64: a merged run's file is removed while the last checkpoint still lists it.
    RunRemovedBeforeCheckpoint,
    /// R65: the durable position of sled's log (the floor) passes a blob file that is not synced.
    BlobNotSynced,
    /// R65: a page's blobs are removed when a change is appended to the page, although they are still part of it.
    LiveBlobRemoved,
    /// R66: the migration gives up the old runs before their files are synced.
    OldRunsDroppedBeforeSync,
}

#[cfg(any(test, feature = "mistakes"))]
thread_local! {
    static INJECTED: std::cell::Cell<Option<StoreBug>> = const { std::cell::Cell::new(None) };
}

impl StoreBug {
    /// Enables this bug on the current thread, or disables injection for `None`.
    #[cfg(any(test, feature = "mistakes"))]
    #[cfg_attr(not(feature = "mistakes"), allow(unreachable_pub, reason = "only that feature exports it"))]
    pub fn inject(bug: Option<Self>) {
        INJECTED.set(bug);
    }

    pub(crate) fn is_injected(self) -> bool {
        #[cfg(any(test, feature = "mistakes"))]
        let injected = INJECTED.get();
        #[cfg(not(any(test, feature = "mistakes")))]
        let injected = None;
        injected == Some(self)
    }
}
