//! Bugs that can be injected into the simulator's driver (the I/O code around the consensus core), which is
//! responsible for persisting and restoring consensus state.
//!
//! Other replicas would detect a restart that forgets state (R47), so such a bug also skips that startup
//! check. Forgetting individual votes is not among the bugs. An honest primary's lease (its logged permission
//! to propose up to some height) keeps it from proposing twice (R10), so no replica would be offered a second
//! block for a slot.

use quorate_consensus::DurableState;
use quorate_types::View;

/// A bug that is injected into every node's driver (the I/O code around the consensus core) or every
/// simulated operator of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Slip {
    /// Writes to the vote log are acknowledged before they are durable, so votes are sent too early
    /// (R10–R12).
    SendsBeforePersist,
    /// Block bodies are acknowledged long before they are durable (R10).
    BodyBeforePersist,
    /// Votes are sent some time after the core has released them (R13).
    LateVotes,
    /// A restart discards the whole vote log (R47).
    ForgetsAll,
    /// A restart forgets that the replica has sent a ViewChange (R14).
    ForgetsViewChange,
    /// A restart forgets the highest prepared certificate (R19).
    ForgetsPrepared,
    /// A restart forgets the view entered last (R12).
    ForgetsView,
    /// A restart keeps the view, but forgets the anchor block on which it started (R12).
    ForgetsAnchor,
    /// A restart forgets the lease, the logged height up to which a primary may have proposed. It keeps the
    /// primary from proposing twice for one view and height (R10).
    ForgetsLease,
    /// The state root ignores changes to a part of the key space.
    SkipsBucket,
    /// The first block bodies of an epoch are not synced. That sync would also make the previous epoch's last
    /// commit durable (R10, R45).
    OpensUnsynced,
    /// A removed validator is switched off as soon as its epoch ends (R46).
    LeaverGoesAtOnce,
    /// No node sends messages to a removed validator (R46).
    LeaverHearsNothing,
    /// A validator set change is submitted without checking that the next set is reachable (R46b).
    NoRollCall,
    /// A key whose disk was lost is restored with an empty vote log (R47).
    LostRecordVotes,
    /// Only the current and the previous validator set are admitted as peers (R50).
    AdmitsTwoSets,
    /// A primary proposes a validator set change even if too few validators can decode it (R51).
    ProposesUnreadable,
    /// Proactive recovery makes a validator's new keys before the restart that evicts the intruder (R54).
    KeysBeforeCleanStart,
    /// Validators do not restart and rotate their keys on a schedule (proactive recovery), so the only
    /// guarantee is that at most f are compromised at a time (R55).
    FAtATime,
    /// A validator postpones its proactive recovery (scheduled restart and key rotation) for as long as its
    /// node reports a missing validator (R55).
    WaitsForEver,
    /// The window of vulnerability (the period in which at most f validators may be compromised) is computed
    /// from the lifetime of one key instead of two (R55).
    HalfWindow,
}

impl Slip {
    /// Returns whether a restarted node with this bug must skip asking its peers what it signed, because
    /// their responses would expose the bug.
    pub(super) const fn votes_unasked(self) -> bool {
        matches!(
            self,
            Self::SendsBeforePersist
                | Self::ForgetsAll
                | Self::ForgetsViewChange
                | Self::ForgetsPrepared
                | Self::ForgetsView
                | Self::ForgetsAnchor
                | Self::ForgetsLease
                | Self::LostRecordVotes
        )
    }

    /// Applies this bug to the state that a restarted node reads from its vote log.
    pub(super) fn forget(self, mut state: DurableState) -> DurableState {
        match self {
            Self::ForgetsAll => {
                state = DurableState { epoch: state.epoch, starts: state.starts, ..DurableState::default() };
            }
            Self::ForgetsViewChange => state.view_change = None,
            Self::ForgetsPrepared => state.highest_prepared = None,
            Self::ForgetsView if state.view > View::ZERO => {
                (state.view, state.new_view, state.lease) = (View::ZERO, None, None);
                state.prepares.clear();
                state.commits.clear();
            }
            Self::ForgetsAnchor => state.new_view = None,
            Self::ForgetsLease => state.lease = None,
            _ => {}
        }
        state
    }
}
