//! Lets a replica request a view change with an `Ask` message while it keeps voting, and stop voting with a ViewChange
//! once enough validators agree (R13, R18, R26–R28; PBFT §4.4). Rules such as R13 are in `docs/internals/protocol.md`.

use super::outbox::WithheldMessage;
use super::{Phase, Replica};
use crate::evidence::Evidence;
use crate::message::{Anchor, Ask, AskCounter, Signed, Unsigned, ViewChange, ViewChangeClaims};
use crate::vote_log::{Record, ViewChangeRecord};
use quorate_types::{Height, View};
use std::sync::Arc;

/// This replica's outstanding view change request, with the condition for withdrawing it (R26).
#[derive(Clone, Copy, Debug)]
pub(super) struct OwnRequest {
    /// The view change request that was sent. It is `None` after a restart, when peers may still hold an
    /// unknown Ask from before.
    pub(super) ask: Option<Ask>,
    /// The height that must be committed before the view change request is withdrawn.
    pub(super) goal: Height,
}

impl OwnRequest {
    /// Returns whether this replica's view change request is, or may be, for a view above `view`.
    fn is_above(&self, view: View) -> bool {
        self.ask.is_none_or(|ask| ask.target > view)
    }

    /// Returns this replica's view change request as it carries over into a newly entered view, or `None` if
    /// that view satisfies it. Its withdrawal then waits only for the view's starting block (anchor), not for
    /// blocks that the view drops.
    pub(super) fn carried_into(self, view: View, anchor: Anchor) -> Option<Self> {
        self.is_above(view).then_some(Self { goal: anchor.height, ..self })
    }
}

impl Replica {
    /// Requests the next view because the timer has expired, and keeps voting. During a view
    /// change, it requests the view after the target instead (R26, R28).
    pub(super) fn on_timeout(&mut self) {
        if self.epoch.me.is_none() || self.epoch.has_ended() {
            return;
        }
        let from = match self.view.phase {
            Phase::Normal => self.view.number,
            Phase::Changing { target } => target,
        };
        // R18: never request a view for which this replica already holds a certificate.
        let target = Some(from).max(self.epoch.certificate_view()).unwrap_or(from).next();
        if self.view.asked_for() >= Some(target) {
            return;
        }
        if has_bug!(self, SilentAsker) && self.may_sign() {
            return self.change_to(target);
        }
        self.ask(target, self.withdrawal_goal());
    }

    /// Returns the height that must be committed in the current view before a view change request (`Ask`)
    /// that is sent now can be withdrawn (R26).
    pub(super) fn withdrawal_goal(&self) -> Height {
        self.view.accepted_up_to().max(self.view.anchor.height).max(self.epoch.tip.height.next())
    }

    fn ask(&mut self, target: View, goal: Height) {
        let counter = AskCounter { start: self.starts, sequence: self.next_ask_sequence };
        self.next_ask_sequence += 1;
        let ask = Ask { epoch: self.epoch.context.epoch, target, counter };
        self.view.own_ask = Some(OwnRequest { ask: Some(ask), goal });
        self.withhold(self.start_record, WithheldMessage::Ask(ask));
    }

    /// Withdraws this replica's view change request once the current view has committed the delayed
    /// blocks (R26).
    pub(super) fn withdraw_ask(&mut self) {
        let Some(own) = self.view.own_ask.filter(|own| own.is_above(self.view.number)) else { return };
        let own_view = self.epoch.commit_view == Some(self.view.number);
        if self.view.is_given_up || has_bug!(self, NeverWithdraws) {
            return;
        }
        if self.view.phase == Phase::Normal
            && self.halted.is_none()
            && self.epoch.tip.height >= own.goal
            && own_view
        {
            // An Ask for the current view replaces the earlier one, and so withdraws it.
            self.ask(self.view.number, Height::ZERO);
        }
    }

    pub(super) fn on_ask(&mut self, ask: &Signed<Ask>) {
        self.epoch.asks.ask(ask.signer, &ask.payload);
        self.view.asks_changed = true;
    }

    pub(super) fn on_view_change(&mut self, view_change: &Arc<ViewChange>) {
        let target = view_change.claims.payload.target;
        if let Some(known) = self.epoch.asks.view_change(view_change) {
            let pair = Box::new((known, view_change.claims.clone()));
            self.accuse(Evidence::ViewChanges(pair));
        }
        if target <= self.view.number {
            // R30: the sender has missed the NewView.
            self.help_to_view(view_change.claims.signer);
            return;
        }
        self.view.asks_changed = true;
    }

    /// Acts on the validators' view change requests and complaints about the primary (`Suspect`) after they
    /// have changed (R26, R27, R39).
    pub(super) fn follow_asks(&mut self) {
        if !self.view.asks_changed || !self.may_sign() || self.epoch.has_ended() {
            return;
        }
        self.view.asks_changed = false;
        self.follow_suspects();
        self.follow_hand_over();
        self.follow_targets();
        self.make_new_view();
    }

    /// Stops voting and starts a view change once f + 1 validators have requested a higher view.
    /// The target is the highest view that f + 1 of them request (R26, R27).
    fn follow_targets(&mut self) {
        let Some(target) = self.epoch.asks.nth_highest(self.epoch.quorum().one_honest()) else { return };
        let own_target = match self.view.phase {
            Phase::Normal => self.view.number,
            Phase::Changing { target } => target,
        };
        if target <= self.view.number || target <= own_target {
            return;
        }
        // R18 takes precedence: a certificate of that view exists, so fetch its NewView instead.
        if self.epoch.certificate_view() >= Some(target) {
            if self.epoch.sent.status.is_none_or(|sent| sent + self.settings.status_ms <= self.now.time) {
                self.send_status();
            }
            return;
        }
        self.change_to(target);
    }

    fn change_to(&mut self, target: View) {
        self.view.phase = Phase::Changing { target };
        self.view.own_suspect = None;
        self.epoch.timeout.failed();
        self.view.timer.stop();
        self.view.proposing.batch_requested = None;
        if !has_bug!(self, KeepsWithheldVotes) {
            self.view.keep_only_asks();
        }
        let record = self.make_view_change(target);
        let id = self.persist(Record::ViewChange(record.clone()));
        self.view.view_change = Some((record.clone(), id));
        self.withhold(id, WithheldMessage::ViewChange(Box::new(record)));
    }

    /// Builds a ViewChange from this replica's highest commit certificate by height, and its
    /// highest prepared certificate by view and height (R18).
    fn make_view_change(&self, target: View) -> ViewChangeRecord {
        // `forgets` is true only for a bug that a test has injected.
        let highest = self.epoch.highest_prepared.as_ref().filter(|p| !self.forgets(p));
        let committed = self.epoch.highest_commit.as_ref();
        ViewChangeRecord {
            claims: ViewChangeClaims::of(&self.epoch.context, target, committed, highest),
            committed: committed.cloned(),
            prepared: highest.cloned(),
        }
    }

    /// Broadcasts a ViewChange exactly as it is stored in the vote log (R12).
    pub(super) fn broadcast_view_change(&mut self, record: &ViewChangeRecord) {
        let ViewChangeRecord { claims, committed, prepared } = record.clone();
        self.broadcast(Unsigned::ViewChange(claims, committed, prepared));
    }
}
