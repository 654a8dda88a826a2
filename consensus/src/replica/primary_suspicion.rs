//! Suspects a primary that delays transactions (R39), and replaces one that has become silent. Rules such as R39 are in
//! `docs/internals/protocol.md`.

use super::retransmission::IDLE_STATUS_FACTOR;
use super::{Phase, Replica};
use crate::message::{Signed, Suspect, Unsigned};
use quorate_types::TransactionId;

/// The number of periodic progress reports (`Status`) that a primary may fail to send before an idle network
/// replaces it.
const STATUSES_MISSED: u64 = 3;

impl Replica {
    /// Sends a complaint about the primary (`Suspect`) because pending transactions have waited too long, and
    /// continues to vote (R39). Returns whether it was sent, which happens at most once per view (R41).
    pub(super) fn suspect(&mut self) -> bool {
        self.pending.oldest().is_some_and(|transaction| self.suspect_naming(transaction))
    }

    /// Sends a complaint (`Suspect`) that the primary is delaying this transaction, unless one was already
    /// sent in this view. Returns whether it was sent now.
    pub(super) fn suspect_naming(&mut self, transaction: TransactionId) -> bool {
        if self.view.own_suspect.is_some() {
            return false;
        }
        let suspect = Suspect { epoch: self.epoch.context.epoch, view: self.view.number, transaction };
        self.view.own_suspect = Some(suspect);
        self.broadcast(Unsigned::Suspect(suspect));
        true
    }

    pub(super) fn on_suspect(&mut self, suspect: &Signed<Suspect>) {
        self.epoch.asks.suspect(suspect.signer, suspect.payload.view);
        // A primary gives up its view, for example before a shutdown, by sending a complaint about itself (R58).
        self.notice_hand_over(suspect);
        self.view.asks_changed = true;
    }

    /// Requests the next view, as if the timer had expired, once a quorum has suspected the primary
    /// or asked for a later view (R39).
    pub(super) fn follow_suspects(&mut self) {
        // Requests for a later view count like complaints, except in tests that inject this bug.
        let asks_count = !has_bug!(self, SuspectsLiterally);
        if self.view.phase == Phase::Normal
            && self.epoch.asks.against(self.view.number, asks_count) >= self.q()
        {
            self.on_timeout();
        }
    }

    /// Returns the time at which a silent primary is replaced even on an idle chain, so that the next
    /// transaction need not wait. A working primary is never silent, because every validator sends a progress
    /// report (`Status`) regularly.
    pub(super) fn silence_ends_at(&self) -> Option<crate::time::Time> {
        let asked = self.view.asked_for() > Some(self.view.number);
        if asked || !self.votes_now() || self.is_primary() {
            return None;
        }
        let timeout_ms = STATUSES_MISSED * IDLE_STATUS_FACTOR * self.settings.status_ms;
        Some(self.view.primary_heard_at + timeout_ms.max(self.epoch.timeout.ms()))
    }
}
