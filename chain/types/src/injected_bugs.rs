//! Bugs that tests inject outside the consensus core, to show that the test suite detects them.
//!
//! A bug can be injected only in a build with debug assertions. This module is not part of the public API. Numbers such
//! as R45 are rules in `docs/internals/protocol.md`.

/// A bug that a test can inject. Each one breaks a numbered protocol rule.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum InjectedBug {
    /// Breaks R45: the last block of an epoch is not synced to disk before the next epoch starts.
    EndNotDurable,
    /// Breaks R46b: a validator is added although its new consensus key has not signed the change.
    NoPresence,
    /// Breaks R49: a validator's final signed statement for disaster recovery omits the highest prepared
    /// certificate.
    SealWithoutPrepared,
    /// Breaks R49: disaster recovery accepts n − q surviving validators' statements of their last blocks,
    /// which is one too few.
    SealTooFew,
    /// Breaks R49: if the old chain's last block ends its epoch, disaster recovery does not require final
    /// signed statements (reports of the last block) from the validators of the next set.
    NextSetNotCounted,
    /// Breaks R52: a governance proposal needs only f + 1 approvals instead of a quorum.
    FewApprovals,
    /// Breaks R53: an approval to remove a validator counts even if it predates that validator's admission.
    OldRemovalCounts,
    /// Breaks R53: an approval of a key rotation counts even if it predates the validator's last key change.
    OlderRenewalCounts,
    /// Breaks R56: blocks are pruned below a state snapshot before that snapshot has been read back.
    PruneBeforeReadBack,
    /// Breaks R56: journal segments are pruned even if they hold block bodies that must be kept.
    PruneKeptBodies,
    /// Breaks R57: a downloaded range of a state snapshot is not verified against its digest.
    RangeWithoutProof,
    /// Breaks R57: a ledger opens, and its node votes, although its state does not have the certified root.
    VoteBeforeRootFits,
    /// Breaks R57: a state snapshot's header is accepted without linking it to the validator set that the
    /// operator trusts (the trusted checkpoint).
    RootBeforeSet,
}

#[cfg(debug_assertions)]
thread_local! {
    static INJECTED: std::cell::Cell<Option<InjectedBug>> = const { std::cell::Cell::new(None) };
}

/// Injects a bug on the current thread, or removes the injected bug if `bug` is `None`.
#[cfg(debug_assertions)]
pub fn inject(bug: Option<InjectedBug>) {
    INJECTED.set(bug);
}

impl InjectedBug {
    /// Returns whether this bug is injected on the current thread.
    #[inline]
    #[must_use]
    pub fn is_injected(self) -> bool {
        #[cfg(debug_assertions)]
        let injected = INJECTED.get();
        #[cfg(not(debug_assertions))]
        let injected = None;
        injected == Some(self)
    }
}
