//! Mistakes that the simulator's driver makes on purpose: persistence and recall are its part of the protocol.
//!
//! A restart that forgets would be found out by the other replicas (R47), so those that forget also vote
//! unasked. That a restart forgets single votes is not among them: with an honest primary, whose lease keeps
//! it from proposing twice (R10), nobody is ever offered a second block for a slot.

use quorate_consensus::DurableState;
use quorate_types::View;

/// A mistake of every driver, or every operator, of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Slip {
    /// Records are said to be durable before they are (R10–R12).
    SendsBeforePersist,
    /// Bodies are said to be durable long before they are (R10).
    BodyBeforePersist,
    /// Votes leave the process some time after the core has let them go (R13).
    LateVotes,
    /// A restart keeps nothing of the vote journal (R47).
    ForgetsAll,
    /// A restart forgets that a view was asked for (R14).
    ForgetsViewChange,
    /// A restart forgets the highest P (R19).
    ForgetsPrepared,
    /// A restart forgets the view entered last (R12).
    ForgetsView,
    /// A restart knows its view, but not on which block that started (R12).
    ForgetsAnchor,
    /// A restart forgets the lease (R10).
    ForgetsLease,
    /// The state root leaves out what changes in one bucket of sixteen.
    SkipsBucket,
    /// The first bodies of an epoch are not synced, which would make the end of the one before durable as well (R10, R45).
    OpensUnsynced,
    /// A leaver is switched off as soon as it has left (R46).
    LeaverGoesAtOnce,
    /// Nobody sends to a leaver any more (R46).
    LeaverHearsNothing,
    /// A change is sent without a look at who is there (R46b).
    NoRollCall,
    /// A key whose disk was lost is put back, with an empty record (R47).
    LostRecordVotes,
    /// Only the present set and the one before are admitted (R50).
    AdmitsTwoSets,
    /// A primary takes in a change whoever can read it (R51).
    ProposesUnreadable,
    /// New keys are made while the intruder is still there (R54).
    KeysBeforeCleanStart,
    /// Seats do not recover by the clock: all that holds is that no more than f are broken into at a time (R55).
    FAtATime,
    /// A seat waits for as long as its node says that a validator is missing (R55).
    WaitsForEver,
    /// The window is taken for the life of one key, not of two (R55).
    HalfWindow,
}

impl Slip {
    /// Whether the others would notice it if they were asked.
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

    /// What a restarted process makes of its vote journal.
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
