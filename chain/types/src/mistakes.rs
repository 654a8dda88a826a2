//! Known mistakes in rules that no replica owns, made on purpose in test builds, so that tests show that they would be found.
//! Without the feature `mistakes`, which only the tests' crate turns on, none can be made. No part of the interface.

/// A rule broken on purpose.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mistake {
    /// R45: the last block of an epoch is as little durable as any other.
    EndNotDurable,
    /// R46b: a card gets its seat without its key's signature under the change.
    NoPresence,
    /// R49: a seal has no P.
    SealWithoutPrepared,
    /// R49: n − q seals are enough.
    SealTooFew,
    /// R49: seals are not counted in the set that the anchor begins.
    NextSetNotCounted,
    /// R52: f + 1 approvals are enough.
    FewApprovals,
    /// R53: a removal counts that was approved before the seat was taken.
    OldRemovalCounts,
    /// R53: new keys count that were approved before the seat's last change.
    OlderRenewalCounts,
    /// R56: a base counts, and blocks go for it, before it is read back.
    PruneBeforeReadBack,
    /// R56: segments go whatever bodies they hold.
    PruneKeptBodies,
    /// R57: a range is not compared with its digest.
    RangeWithoutProof,
    /// R57: a ledger opens, and so its node votes, though the state does not have the certified root.
    VoteBeforeRootFits,
    /// R57: a base's header is believed without the way to the trusted validators.
    RootBeforeSet,
}

#[cfg(feature = "mistakes")]
thread_local! {
    static MADE: std::cell::Cell<Option<Mistake>> = const { std::cell::Cell::new(None) };
}

/// From now on this thread makes this mistake, or none.
#[cfg(feature = "mistakes")]
pub fn make(mistake: Option<Mistake>) {
    MADE.set(mistake);
}

impl Mistake {
    /// Whether this thread makes it.
    #[inline]
    #[must_use]
    pub fn is_made(self) -> bool {
        #[cfg(feature = "mistakes")]
        let made = MADE.get();
        #[cfg(not(feature = "mistakes"))]
        let made = None;
        made == Some(self)
    }
}
