//! Injected bugs, which show that the tests detect a violation of each rule. They can be injected only in builds with
//! debug assertions. Rules such as R19 are in `docs/internals/protocol.md`.

use super::blocks::RequestState;
use super::outbox::WithheldMessage;
#[cfg(debug_assertions)]
use crate::message::{Anchor, AnchorKind, HighestCertificates, NewViewContents};
use quorate_types::PreparedCertificate;

/// A bug that a test can inject with [`Replica::inject`](super::Replica::inject), to show that the bug would be
/// detected.
///
/// This type exists only in builds with debug assertions.
#[cfg(debug_assertions)]
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum InjectedBug {
    /// The replica forgets its highest prepared certificate when that height is committed (R19).
    LowersPAtCommit,
    /// A new view's starting block (anchor) is that of the highest certificate by view and height even if a
    /// commit certificate has a greater height, and that commit certificate is ignored (R19, R21).
    NoHeightFloor,
    /// A new view's starting block (anchor) is that of the certificate with the greatest height, regardless
    /// of its view (R19).
    AnchorByHeightOnly,
    /// A new view's starting block (anchor) is taken from the NewView's certificate instead of being
    /// recomputed from the ViewChange claims (R25).
    AnchorNotRecomputed,
    /// A new view's starting block (anchor) is that of the highest prepared certificate, regardless of any
    /// commit certificate (R19).
    AnchorOnPreparedOnly,
    /// A ViewChange omits the sender's prepared certificate (R18).
    LosesPrepared,
    /// The replica continues to vote in its view after it has sent a ViewChange (R13).
    VotesAfterViewChange,
    /// The replica prepares a proposal on arrival even if it lacks the parent, as if heights were independent
    /// sequence numbers (R5, R9).
    PrepareWithoutParent,
    /// Votes from different views count towards one certificate (R2).
    MixedViews,
    /// The replica accepts a proposal below the prepared block from which its view starts (R21).
    PrepareBelowAnchor,
    /// During a view change, only ViewChange messages for exactly the replica's target view keep the timer
    /// running (R28).
    TimerForExactView,
    /// The replica stops voting as soon as its timer expires, instead of requesting a view change (`Ask`) and
    /// continuing to vote (R26).
    SilentAsker,
    /// Votes that are waiting for the disk are still sent after a view change has started, and the ViewChange
    /// reports only durable state (R13).
    KeepsWithheldVotes,
    /// The certificate that ended the previous epoch counts in the new epoch with its old view number (R18).
    OldEpochViewCounts,
    /// The replica never withdraws a view change request (`Ask`) (R26).
    NeverWithdraws,
    /// The replica rejects a block timestamp that is too far ahead of its clock, even if it is only 1 ms
    /// after the parent's (R6).
    NoParentPlusOne,
    /// Only complaints of delay (`Suspect`) count towards a quorum against the primary, and view change
    /// requests (`Ask`) do not (R39).
    SuspectsLiterally,
    /// The replica never retransmits its complaint about the primary (`Suspect`) (R29).
    SuspectNotResent,
    /// The replica does not suspect a primary that keeps leaving out a transaction (R38).
    PassedOverUnnoticed,
    /// A transaction keeps causing complaints of censorship (`Suspect`) even after f + 1 primaries have left
    /// it out (R40).
    ExcusesNothing,
    /// The replica does not suspect a primary that keeps transactions waiting (R41).
    SlownessUnnoticed,
    /// A restarted replica counts its view change requests (`Ask`) from zero again (R26).
    CounterRestarts,
    /// A validator's view change request (`Ask`) overrides its ViewChange, even if the ViewChange has a
    /// higher target (R27).
    AskBeatsViewChange,
    /// During a view change, the replica relays no transactions and does not report its status at half the timeout
    /// or on a new connection (R33).
    MuteRelaysNothing,
    /// The view timeout never increases (R31).
    TimeoutNeverDoubles,
    /// The replica votes after a start without checking its vote log against its peers (R47).
    VotesUnasked,
    /// The replica accepts the maximum number of uncommitted blocks, instead of one, before its view has a
    /// commit certificate. This is safe, and lets tests reach longer uncommitted chains (R7).
    NoWindowBound,
    /// One validator's signature counts twice in a certificate (R2).
    CountsSignerTwice,
    /// The replica treats 2f votes as a quorum.
    QuorumOf2f,
    /// The replica treats 2f + 1 votes as a quorum, which is too few for some numbers of validators.
    QuorumOf2fPlus1,
    /// The replica votes again at heights whose votes the vote log has discarded (R8).
    VotesWhereForgotten,
    /// A validator that has lost the vote log of one key does not vote with its next key either (R47).
    LossFollowsNode,
    /// The replica accepts any timestamp after the parent's, however old it is (R6).
    NoOldestTime,
    /// The replica allows `max_ahead_ms` instead of two hours for clock differences when it rejects old
    /// timestamps (R6).
    OldestTimeTooLate,
    /// The replica accepts a child of an epoch's last block within the same epoch (R45).
    ChildOfLastBlock,
    /// The highest prepared certificate is carried over into the next epoch (R45).
    CarriesPrepared,
    /// Retired consensus keys are never erased (R46).
    KeepsOldKeys,
    /// A consensus key is erased although it has yet to join the validator set (R46).
    ErasesUnseatedKey,
    /// A new consensus key votes only after its epoch has a commit certificate (R46).
    NewKeyWaits,
    /// Before a shutdown, the primary lowers its lease (the logged limit on the heights that it may have
    /// proposed) to the highest committed block, although it has proposed higher blocks (R10).
    GivesBackTooMuch,
    /// The vote that would complete a quorum is stored unverified and not counted, as if it were surplus
    /// (R59).
    SetsNeededVoteAside,
}

/// Evaluates to whether a test has injected the given bug. It is always `false` without debug assertions.
macro_rules! has_bug {
    ($replica:expr, $bug:ident) => {{
        #[cfg(debug_assertions)]
        let made = $replica.injected_bugs.contains(&$crate::replica::injected_bugs::InjectedBug::$bug);
        #[cfg(not(debug_assertions))]
        let made = false;
        made
    }};
}

impl super::Replica {
    /// Carries the injected bugs from the epoch `last` into the one that has just started.
    pub(super) fn carry_over_bugs(&mut self, last: super::EpochState, has_new_key: bool) {
        #[cfg(debug_assertions)]
        self.injected_bugs.iter().for_each(|bug| self.epoch.inject(*bug));
        if has_bug!(self, OldEpochViewCounts) {
            self.epoch.highest_commit = last.tip.certificate;
        }
        if has_bug!(self, CarriesPrepared) {
            self.epoch.highest_prepared = last.highest_prepared;
        }
        self.epoch.has_new_key = has_new_key;
    }

    /// Returns whether an injected bug stops a new key from voting for the first block of its epoch.
    pub(super) fn waits_with_new_key(&self) -> bool {
        has_bug!(self, NewKeyWaits) && self.epoch.has_new_key && self.is_opening()
    }

    /// Returns whether an injected bug omits this prepared certificate from a ViewChange, either
    /// always or because its Commit vote is not durable yet.
    pub(super) fn forgets(&self, prepared: &PreparedCertificate) -> bool {
        let key = (prepared.vote.view, prepared.vote.height, prepared.vote.block);
        let withheld = |(_, message): &(_, WithheldMessage)| {
            matches!(message, WithheldMessage::Commit(_)) && message.vote() == Some(key)
        };
        has_bug!(self, LosesPrepared)
            || has_bug!(self, KeepsWithheldVotes) && self.view.withheld.iter().any(withheld)
    }

    /// Returns whether an injected bug lets this Prepare be sent once its own block is durable,
    /// without its ancestors.
    pub(super) fn leaves_without_parent(&self, message: &WithheldMessage) -> bool {
        let WithheldMessage::Prepare(vote) = message else { return false };
        has_bug!(self, PrepareWithoutParent)
            && self.epoch.blocks.get(vote.block).is_some_and(|entry| entry.stored == RequestState::Answer(()))
    }
}

#[cfg(debug_assertions)]
impl super::Replica {
    /// Injects the bug that the blocks of failed views are never evicted from memory (R43). It lasts until
    /// the epoch ends.
    #[doc(hidden)]
    pub fn never_evict_bodies(&mut self) {
        self.epoch.blocks.never_evicts = true;
    }

    /// Injects the bug that the primary is suspected after this number of slow probes (transactions that a
    /// backup times until they are proposed) (R60), or never if it is too large.
    #[doc(hidden)]
    pub const fn suspect_after_slow_probes(&mut self, count: u32) {
        self.slow_probes_needed = Some(count);
    }

    /// Injects a bug from now on. Call this immediately after [`super::Replica::start`].
    pub fn inject(&mut self, bug: InjectedBug) {
        self.injected_bugs.insert(bug);
        self.epoch.inject(bug);
        match bug {
            InjectedBug::VotesUnasked => (self.epoch.recalling, self.has_lost_record) = (None, false),
            InjectedBug::CounterRestarts => self.starts = 0,
            _ => {}
        }
    }

    /// Implements the injected bug that accepts a proposal whose parent is missing or is not the
    /// accepted block. The proposal is executed once its parent has been.
    pub(super) fn accept_without_parent(&mut self) {
        if !has_bug!(self, PrepareWithoutParent) {
            return;
        }
        let parent = self.parent().map(|p| p.block);
        let floor = self.epoch.tip.height.max(self.view.anchor.height);
        let proposed = self.view.proposals.range(floor.next()..).map(|(height, p)| (*height, p));
        let open = proposed.filter(|(height, p)| {
            let voted =
                self.view.own_prepares.contains_key(height) || self.view.own_commits.contains_key(height);
            // A proposal that extends the accepted block is still validated first.
            let in_order = parent == Some(p.block.header().parent);
            p.view == self.view.number && !voted && !in_order && self.within_window(*height)
        });
        let open: Vec<_> = open.map(|(_, p)| p.block.clone()).collect();
        for block in open {
            if self.epoch.blocks.insert(&block) {
                let height = block.height();
                let hash = block.hash();
                self.view.chain.insert(height, hash);
                self.view.accepted_at.insert(height, self.now.time);
                self.store(hash);
                self.cast_prepare(height, hash);
            }
        }
        let here = |block: &quorate_types::BlockHash| {
            let parent = self.epoch.blocks.get(*block).map(|entry| entry.block.header().parent);
            parent.is_some_and(|p| p == self.epoch.tip.block || self.epoch.blocks.execution(p).is_some())
        };
        let ready: Vec<_> = self.view.chain.values().copied().filter(here).collect();
        ready.into_iter().for_each(|block| self.store_and_execute(block));
    }

    /// Returns the wrong starting block (anchor) of a new view that an injected bug selects, or `None` if no
    /// such bug is injected.
    pub(super) fn buggy_anchor(&self, contents: &NewViewContents) -> Option<Anchor> {
        let claims = contents.view_changes.iter().map(|signed| &signed.payload);
        let prepared = claims.clone().filter_map(|claim| claim.prepared.map(Anchor::from));
        if has_bug!(self, AnchorNotRecomputed) {
            contents.key.block().or_else(|| contents.anchor())
        } else if has_bug!(self, AnchorByHeightOnly) {
            let all = claims.map(|claim| Anchor::from(claim.committed)).chain(prepared);
            all.max_by_key(|a| (a.height, a.kind == AnchorKind::Committed, a.block))
        } else if has_bug!(self, AnchorOnPreparedOnly) {
            let committed = HighestCertificates::of(claims).map(|highest| highest.committed.into());
            prepared.max_by_key(|a| (a.view, a.height, a.block)).or(committed)
        } else if has_bug!(self, NoHeightFloor) {
            HighestCertificates::of(claims).map(|highest| highest.key)
        } else {
            None
        }
    }
}

#[cfg(debug_assertions)]
impl super::EpochState {
    /// Injects a bug into the epoch's tables, if it concerns one of them.
    fn inject(&mut self, bug: InjectedBug) {
        match bug {
            InjectedBug::AskBeatsViewChange => self.asks.ask_overrides_view_change = true,
            InjectedBug::MixedViews => self.votes.mixes_views = true,
            InjectedBug::CountsSignerTwice => self.votes.counts_signer_twice = true,
            InjectedBug::TimeoutNeverDoubles => self.timeout.never_doubles = true,
            _ => {}
        }
    }
}
