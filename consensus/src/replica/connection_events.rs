//! Reacts to new and lost connections, so that a replica which missed messages need not wait for
//! half the view timeout (R33).
//!
//! If a primary crashes during a broadcast, only some validators have its last proposals. All validators lose their
//! connection to it at about the same time. Each then sends a progress report (`Status`), and those that hold more
//! proposals relay them (R34). Correctness does not depend on these events. They cost at most one Status per validator
//! every `status_ms`. Rules such as R33 are in `docs/internals/protocol.md`.

use super::retransmission::ResponseKind;
use super::{Phase, Replica};
use crate::time::Time;
use quorate_types::ValidatorIndex;

/// The time within which all validators are assumed to notice a lost peer, in milliseconds. A progress report
/// (`Status`) that arrived this shortly before the local disconnection is treated as a reaction to it.
const NOTICED_WITHIN_MS: u64 = 50;

impl Replica {
    /// Handles a new connection by sending the peer a progress report (`Status`), and retransmitting messages
    /// that it may have missed.
    pub(super) fn on_connected(&mut self, peer: ValidatorIndex) {
        let is_muted_by_bug = self.view.phase != Phase::Normal && has_bug!(self, MuteRelaysNothing);
        if self.epoch.me.is_some() && !is_muted_by_bug && self.may_respond(peer, ResponseKind::Connected) {
            self.send_status_to(peer);
            self.resend_now();
        }
        // A `Recall` asks peers for the newest messages that its sender has signed. The peer may have missed this
        // replica's `Recall`, or the response to its own.
        self.repeat_recall(peer, ResponseKind::RecallOnConnect);
        self.repeat_answer(peer);
    }

    /// Handles a lost connection. If the peer is the primary, broadcasts a progress report (`Status`) and
    /// relays proposals to the validators that lack them.
    pub(super) fn on_disconnected(&mut self, peer: ValidatorIndex) {
        let matters = peer == self.primary() && self.view.phase == Phase::Normal && self.epoch.me.is_some();
        if !matters || !self.may_respond(peer, ResponseKind::Disconnected) {
            return;
        }
        self.send_status();
        let since = Time(self.now.time.0.saturating_sub(NOTICED_WITHIN_MS));
        for (signer, status) in self.epoch.asks.statuses(since) {
            if status.view == self.view.number {
                self.help_with_proposals(signer, status.prepared);
            }
        }
    }

    /// Returns whether `peer` has just connected, or the primary has just disconnected. In both cases, a
    /// single progress report (`Status`) from `peer` is enough to relay the proposals that it lacks.
    pub(super) fn has_connection_changed(&self, peer: ValidatorIndex) -> bool {
        let recent = |at: &Time| *at + self.settings.status_ms > self.now.time;
        let changed = [(peer, ResponseKind::Connected), (self.primary(), ResponseKind::Disconnected)];
        changed.iter().any(|key| self.epoch.sent.responses.get(key).is_some_and(recent))
    }
}
