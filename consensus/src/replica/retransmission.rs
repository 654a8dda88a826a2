//! Keeping up and helping others to keep up: timers, status, resending (R28–R34, R48).

use super::effect::Effect;
use super::effect::Peer;
use super::timers::take_due;
use super::{Phase, Replica};
use crate::message::{AnchorKind, Message, NewView, Outgoing, Signed, Status, Unsigned};
use crate::time::Time;
use quorate_types::{Height, ValidatorIndex};
use std::collections::BTreeMap;
use std::sync::Arc;

/// A replica in no hurry says where it is every so many `status_ms`.
pub(super) const IDLE_STATUS_FACTOR: u64 = 4;
/// Most bytes of proposals that one validator is sent at once to help it (R30).
pub(super) const HELP_BYTES_MAX: usize = 4 * 1024 * 1024;

/// Kinds of helping answers; each goes to one validator at most once every `status_ms` (R30).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Help {
    NewView,
    Status,
    Proposals,
    /// A Status, because the wire to it is new.
    NewWire,
    /// A Status to all, because the wire to this one is gone.
    LostWire,
    Newest,
    /// The same, for a question that is not the latest heard.
    EarlierNewest,
    /// The latest answer again, because the wire is new.
    NewestOnNewWire,
    /// The own question, for one whose question shows that it has come into the epoch.
    Recall,
    /// The own question, because the wire is new.
    RecallOnNewWire,
}

/// When something was last sent that is not to be repeated at once.
#[derive(Clone, Debug, Default)]
pub(super) struct Sent {
    /// Help to validators, by kind.
    pub(super) helped: BTreeMap<(ValidatorIndex, Help), Time>,
    /// Answers to peers of another epoch.
    pub(super) peers_helped: BTreeMap<Peer, Time>,
    /// The last Status to all.
    pub(super) status: Option<Time>,
    /// R34: questions for blocks, and up to which height.
    pub(super) syncs: BTreeMap<ValidatorIndex, (Height, Time)>,
}

/// What the timer of a view runs for (R28, R32).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Wait {
    /// An accepted block, the anchor, or the epoch's first block is not committed.
    Block,
    /// Transactions wait that the next block could hold.
    Transactions,
    /// The view asked for has not started.
    View,
}

impl Replica {
    /// Timers that are due (the table is in `timers.rs`).
    pub(super) fn on_tick(&mut self) {
        let now = self.now.time;
        take_due(&mut self.epoch.timers.early_proposal, now);
        take_due(&mut self.epoch.timers.next_block, now);
        if take_due(&mut self.view.timer.half, now) {
            self.on_half_time();
        }
        if take_due(&mut self.view.timer.progress, now) {
            // R39: what ran for transactions only suspects a primary that can be reached, everything else asks.
            let is_unreachable = self.unreachable == Some(self.primary());
            if self.view.phase == Phase::Normal && !self.view.timer.waited_for_block && !is_unreachable {
                let _ = self.suspect();
            } else {
                self.on_timeout();
            }
        }
        if take_due(&mut self.epoch.timers.silence, now) {
            self.on_timeout();
        }
        if take_due(&mut self.epoch.timers.resend, now) {
            self.resend();
        }
    }

    /// R28, R32: what the timer runs for, if it runs.
    fn waits_for(&self) -> Option<Wait> {
        if self.epoch.me.is_none() || self.halted.is_some() || self.epoch.has_ended() {
            return None;
        }
        match self.view.phase {
            Phase::Normal => {
                let uncommitted =
                    self.view.chain.last_key_value().is_some_and(|(h, _)| *h > self.epoch.tip.height);
                let anchor = self.view.anchor.kind == AnchorKind::Prepared
                    && self.view.anchor.height > self.epoch.tip.height;
                let transactions = self.pending.oldest().is_some();
                if uncommitted || anchor || self.is_opening() {
                    Some(Wait::Block)
                } else {
                    transactions.then_some(Wait::Transactions)
                }
            }
            Phase::Changing { target } => {
                let there = if mistaken!(self, TimerForExactView) {
                    self.epoch.asks.view_changes(target).len()
                } else {
                    self.epoch.asks.at_least(target)
                };
                (there >= self.q()).then_some(Wait::View)
            }
        }
    }

    pub(super) fn arm_timers(&mut self) {
        let now = self.now.time;
        self.epoch.timers.resend.get_or_insert(now + self.settings.status_ms);
        self.epoch.timers.silence = self.silence_ends_at();
        let (timeout_ms, waits_for) = (self.epoch.timeout.ms(), self.waits_for());
        if waits_for.is_none() {
            self.view.timer.progress = None;
            if self.view.phase == Phase::Normal {
                self.view.timer.half = None;
            }
        } else if self.view.timer.progress.is_none() {
            self.view.timer.progress = Some(now + timeout_ms);
            self.view.timer.half = Some(now + timeout_ms / 2);
            self.view.timer.waited_for_block = false;
        }
        self.view.timer.waited_for_block |= waits_for == Some(Wait::Block);
        if self.view.phase != Phase::Normal && self.epoch.me.is_some() {
            // R33: while changing every half time-out, whether the timer runs or not.
            self.view.timer.half.get_or_insert(now + timeout_ms / 2);
        }
    }

    /// R33: half of the time has passed without progress. A primary sends its proposals again.
    fn on_half_time(&mut self) {
        if self.view.phase != Phase::Normal && mistaken!(self, MuteRelaysNothing) {
            return;
        }
        self.send_status();
        self.out.push(Effect::RelayTransactions { first: self.pending.oldest() });
        let mine = self.view.proposals.values().filter(|p| self.is_primary() && p.view == self.view.number);
        let again: Vec<_> = mine.map(|p| Message::Proposal(Arc::clone(p))).collect();
        for proposal in again {
            self.out.push(Effect::Broadcast(Outgoing::Signed(proposal)));
        }
    }

    /// R29, R48: own votes or a wish for a view may have reached nobody; they do not wait for their time.
    pub(super) fn resend_now(&mut self) {
        let wants_view = self.view.phase != Phase::Normal || self.view.is_given_up;
        if self.may_sign() && (wants_view || self.view.accepted_up_to() > self.epoch.tip.height) {
            self.epoch.timers.resend = Some(self.now.time);
        }
    }

    /// R29, R48: what has not been answered is sent again.
    fn resend(&mut self) {
        let waiting = self.waits_for().is_some();
        let idle_ms = IDLE_STATUS_FACTOR * self.settings.status_ms;
        let status_due = self.epoch.sent.status.is_none_or(|sent| sent + idle_ms <= self.now.time);
        if waiting || status_due {
            self.send_status();
        }
        if self.epoch.me.is_none() || self.halted.is_some() {
            return;
        }
        self.resend_recall();
        let ask = self.view.own_ask.and_then(|own| own.ask);
        if let Some(ask) = ask.filter(|_| self.start_record <= self.persisted) {
            self.broadcast(Unsigned::Ask(ask));
        }
        if !self.may_sign() || self.epoch.has_ended() {
            return;
        }
        if let Phase::Changing { .. } = self.view.phase {
            // R12: it leaves only once its record is durable.
            if let Some((record, _)) = self.view.view_change.clone().filter(|(_, id)| *id <= self.persisted) {
                self.broadcast_view_change(&record);
            }
        } else {
            self.resend_votes();
            if let Some(new_view) = self.durable_new_view().filter(|_| self.is_primary() && waiting) {
                let message = Message::NewView(new_view);
                self.out.push(Effect::Broadcast(Outgoing::Signed(message)));
            }
            if let Some(suspect) = self.view.own_suspect.filter(|_| !mistaken!(self, SuspectNotResent)) {
                self.broadcast(Unsigned::Suspect(suspect));
            }
        }
    }

    /// R10: the NewView of the own view, once it is durable.
    fn durable_new_view(&self) -> Option<Arc<NewView>> {
        let (new_view, record) = self.view.new_view.as_ref()?;
        (*record <= self.persisted).then(|| Arc::clone(new_view))
    }

    /// R48: until a C covers them; a C of a lower view does not cover the votes for an anchor (R17).
    fn resend_votes(&mut self) {
        let open = |height: Height| {
            height > self.epoch.tip.height || self.epoch.commit_view < Some(self.view.number)
        };
        let prepares = self.view.own_prepares.values().filter(|cast| cast.released).map(|cast| cast.vote);
        let commits = self.view.own_commits.values().filter(|cast| cast.released).map(|cast| cast.vote);
        let prepares = prepares.filter(|vote| open(vote.height));
        let commits = commits.filter(|vote| open(vote.height));
        let votes: Vec<_> = prepares.map(Unsigned::Prepare).chain(commits.map(Unsigned::Commit)).collect();
        for vote in votes {
            self.broadcast(vote);
        }
    }

    fn status(&self) -> Status {
        let tip = &self.epoch.tip;
        Status {
            epoch: self.epoch.context.epoch,
            view: self.view.number,
            tip: tip.height,
            tip_block: tip.block,
            prepared: self.view.prepared.last_key_value().map_or(tip.height, |(height, _)| *height),
        }
    }

    pub(super) fn send_status(&mut self) {
        if self.epoch.me.is_some() {
            self.epoch.sent.status = Some(self.now.time);
            let status = self.status();
            self.broadcast(Unsigned::Status(status));
        }
    }

    pub(super) fn on_status(&mut self, status: &Signed<Status>) {
        let Status { view, tip, prepared, .. } = status.payload;
        let signer = status.signer;
        if Some(signer) == self.epoch.me {
            return;
        }
        let before = self.epoch.asks.status(signer, &status.payload, self.now.time);
        if view == self.view.number && (before == Some(status.payload) || self.has_new_wire(signer)) {
            self.help_with_proposals(signer, prepared);
        }
        if tip > self.epoch.tip.height {
            self.sync_with(signer, tip);
        }
        if view < self.view.number {
            self.help_to_view(signer);
        }
        if tip < self.epoch.tip.height || view > self.view.number {
            self.look_up_to(signer);
        }
    }

    /// R34: somebody has more; fetch it, from f+1 at a time, so that no f of them can stand in the way.
    pub(super) fn sync_with(&mut self, peer: ValidatorIndex, to: Height) {
        let (now, again_ms) = (self.now.time, self.settings.status_ms);
        self.epoch.sent.syncs.retain(|_, (_, at)| *at + again_ms > now);
        let free = self.epoch.sent.syncs.len() < self.epoch.quorum().one_honest()
            && !self.epoch.sent.syncs.contains_key(&peer);
        if free && Some(peer) != self.epoch.me {
            self.epoch.sent.syncs.insert(peer, (to, now));
            self.out.push(Effect::Sync { peer, to });
        }
    }

    pub(super) fn may_help(&mut self, peer: ValidatorIndex, help: Help) -> bool {
        let now = self.now.time;
        let again =
            self.epoch.sent.helped.get(&(peer, help)).is_none_or(|at| *at + self.settings.status_ms <= now);
        let allowed = again && Some(peer) != self.epoch.me;
        if allowed {
            self.epoch.sent.helped.insert((peer, help), now);
        }
        allowed
    }

    /// R30: the NewView of the own view, for whoever is below it.
    pub(super) fn help_to_view(&mut self, peer: ValidatorIndex) {
        let Some(new_view) = self.durable_new_view() else { return };
        if self.may_help(peer, Help::NewView) {
            self.out.push(Effect::Send(peer, Outgoing::Signed(Message::NewView(new_view))));
        }
    }

    /// R34: the proposals of this view above what a validator has prepared, if that has not changed from one
    /// Status to the next: any holder may relay them.
    pub(super) fn help_with_proposals(&mut self, peer: ValidatorIndex, prepared: Height) {
        if prepared >= self.view.accepted_up_to() || !self.may_help(peer, Help::Proposals) {
            return;
        }
        let mut bytes = 0;
        for (height, block) in self.view.chain.range(prepared.next()..) {
            let Some(proposal) = self.view.proposals.get(height) else { continue };
            bytes += proposal.block.block().transactions.iter().map(|t| t.bytes().len()).sum::<usize>();
            if proposal.view != self.view.number || proposal.block.hash() != *block || bytes > HELP_BYTES_MAX
            {
                return;
            }
            let message = Message::Proposal(Arc::clone(proposal));
            self.out.push(Effect::Send(peer, Outgoing::Signed(message)));
        }
    }

    /// R33: tells a validator that is elsewhere where this replica is, so that each can help the other.
    pub(super) fn look_up_to(&mut self, peer: ValidatorIndex) {
        if self.epoch.me.is_some() && self.may_help(peer, Help::Status) {
            let status = self.status();
            self.out.push(Effect::Send(peer, Outgoing::Own(Unsigned::Status(status))));
        }
    }
}
