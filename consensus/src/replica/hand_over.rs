//! Lets a primary give up its view, so that the others need not wait for a timeout (R58). It does so before a planned
//! shutdown, or if it may not propose after a crash. Rules such as R58 are in `docs/internals/protocol.md`.

use super::{Effect, Input, Phase, Replica};
use crate::message::{Signed, Suspect, Unsigned};
use crate::time::Now;
use quorate_types::TransactionId;

/// The placeholder id in a complaint (`Suspect`) that concerns no transaction. If the primary itself sends one, it
/// gives up its view.
pub(super) const NO_TRANSACTION: TransactionId = TransactionId([0; 32]);

impl Replica {
    /// Gives up the current view before a planned shutdown, so that the other validators need not wait for a
    /// timeout.
    ///
    /// On a replica that is not the primary, this acts like an [`Input::Tick`]. Handle the returned effects like
    /// those of [`Self::step`], and keep the replica running for a limited time while [`Self::is_handing_over`]
    /// returns `true` (R58).
    pub fn hand_over(&mut self, now: Now) -> Vec<Effect> {
        self.give_view_up();
        self.step(now, Input::Tick)
    }

    /// Makes a primary relay its transactions and complain about itself, on which the others request the next view.
    pub(super) fn give_view_up(&mut self) {
        if self.is_primary() && self.votes_now() && !self.view.is_given_up {
            let suspect =
                Suspect { epoch: self.epoch(), view: self.view.number, transaction: NO_TRANSACTION };
            self.view.own_suspect = Some(suspect);
            (self.view.is_given_up, self.view.asks_changed) = (true, true);
            self.out.push(Effect::RelayTransactions { first: None });
            self.broadcast(Unsigned::Suspect(suspect));
        }
    }

    /// Checks whether the primary has given up the current view and the next view has not started yet.
    ///
    /// During that time, the other validators may still need this replica's ViewChange.
    #[must_use]
    pub const fn is_handing_over(&self) -> bool {
        self.view.is_given_up
    }

    /// Marks the view as given up if `suspect` is the primary's complaint about itself.
    pub(super) fn notice_hand_over(&mut self, suspect: &Signed<Suspect>) {
        let Suspect { view, transaction, .. } = suspect.payload;
        self.view.is_given_up |=
            (suspect.signer, view, transaction) == (self.primary(), self.view.number, NO_TRANSACTION);
    }

    /// Requests the next view if the primary has given up this one. This is safe, because the
    /// primary could cause the same request by letting the timer expire.
    pub(super) fn follow_hand_over(&mut self) {
        if self.view.is_given_up && self.view.phase == Phase::Normal {
            self.on_timeout();
        }
    }
}
