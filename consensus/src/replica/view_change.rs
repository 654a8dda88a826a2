//! Asking for a view, and falling silent for it (R13, R18, R26–R28; PBFT §4.4).

use super::outbox::Withheld;
use super::{Phase, Replica};
use crate::evidence::Evidence;
use crate::message::{Anchor, Ask, AskCounter, Signed, Unsigned, ViewChange, ViewChangeClaims};
use crate::record::{Record, ViewChangeRecord};
use quorate_types::{Height, View};
use std::sync::Arc;

/// An own ask that others may count, and when it is withdrawn (R26).
#[derive(Clone, Copy, Debug)]
pub(super) struct OwnAsk {
    /// `None` after a restart: it may be one of an earlier start.
    pub(super) ask: Option<Ask>,
    /// The height that must be committed before it is withdrawn.
    pub(super) goal: Height,
}

impl OwnAsk {
    /// Whether it is for a higher view than this one, or may be.
    fn is_above(&self, view: View) -> bool {
        self.ask.is_none_or(|ask| ask.target > view)
    }

    /// What is left of it in a view entered since: blocks that this view drops are not waited for.
    pub(super) fn brought_into(self, view: View, anchor: Anchor) -> Option<Self> {
        self.is_above(view).then_some(Self { goal: anchor.height, ..self })
    }
}

impl Replica {
    /// R26, R28: the timer has expired. Normal: ask for the next view and keep voting. Changing: ask for the
    /// view after the target.
    pub(super) fn on_timeout(&mut self) {
        if self.epoch.me.is_none() || self.epoch.has_ended() {
            return;
        }
        let from = match self.view.phase {
            Phase::Normal => self.view.number,
            Phase::Changing { target } => target,
        };
        // R18: never for a view of which a certificate is at hand.
        let target = Some(from).max(self.epoch.certificate_view()).unwrap_or(from).next();
        if self.view.asked_for() >= Some(target) {
            return;
        }
        if mistaken!(self, SilentAsker) && self.may_sign() {
            return self.change_to(target);
        }
        self.ask(target, self.withdrawal_goal());
    }

    /// R26: what must be committed in the own view before an ask made now is withdrawn.
    pub(super) fn withdrawal_goal(&self) -> Height {
        self.view.accepted_up_to().max(self.view.anchor.height).max(self.epoch.tip.height.next())
    }

    fn ask(&mut self, target: View, goal: Height) {
        let counter = AskCounter { start: self.starts, sequence: self.next_ask_sequence };
        self.next_ask_sequence += 1;
        let ask = Ask { epoch: self.epoch.context.epoch, target, counter };
        self.view.own_ask = Some(OwnAsk { ask: Some(ask), goal });
        self.withhold(self.start_record, Withheld::Ask(ask));
    }

    /// R26: a Normal replica whose view has made up for the delay takes its ask back.
    pub(super) fn withdraw_ask(&mut self) {
        let Some(own) = self.view.own_ask.filter(|own| own.is_above(self.view.number)) else { return };
        let own_view = self.epoch.commit_view == Some(self.view.number);
        if self.view.is_given_up || mistaken!(self, NeverWithdraws) {
            return;
        }
        if self.view.phase == Phase::Normal
            && self.halted.is_none()
            && self.epoch.tip.height >= own.goal
            && own_view
        {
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
            // R30: it has missed the NewView.
            self.help_to_view(view_change.claims.signer);
            return;
        }
        self.view.asks_changed = true;
    }

    /// What follows from the table of asks, whenever it has changed (R26, R27, R39).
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

    /// R26, R27: at f+1 asks above the own view, fall silent and change to the view that f+1 ask for.
    fn follow_targets(&mut self) {
        let Some(target) = self.epoch.asks.nth_highest(self.epoch.quorum().one_honest()) else { return };
        let own_target = match self.view.phase {
            Phase::Normal => self.view.number,
            Phase::Changing { target } => target,
        };
        if target <= self.view.number || target <= own_target {
            return;
        }
        // R18 goes first: of this view there is a certificate, so there is a NewView to be fetched.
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
        if !mistaken!(self, KeepsWithheldVotes) {
            self.view.keep_only_asks();
        }
        let record = self.make_view_change(target);
        let id = self.persist(Record::ViewChange(record.clone()));
        self.view.view_change = Some((record.clone(), id));
        self.withhold(id, Withheld::ViewChange(Box::new(record)));
    }

    /// R18: the highest C by height and the highest P by key.
    fn make_view_change(&self, target: View) -> ViewChangeRecord {
        let highest = self.epoch.highest_prepared.as_ref().filter(|p| !self.forgets(p));
        let committed = self.epoch.highest_commit.as_ref();
        ViewChangeRecord {
            claims: ViewChangeClaims::of(&self.epoch.context, target, committed, highest),
            committed: committed.cloned(),
            prepared: highest.cloned(),
        }
    }

    /// R12: byte for byte as it was recorded.
    pub(super) fn broadcast_view_change(&mut self, record: &ViewChangeRecord) {
        let ViewChangeRecord { claims, committed, prepared } = record.clone();
        self.broadcast(Unsigned::ViewChange(claims, committed, prepared));
    }
}
