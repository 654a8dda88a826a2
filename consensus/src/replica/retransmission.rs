//! Progress reports (`Status`), retransmission and timer handling, with which a replica catches up and helps lagging
//! peers (R28–R34, R48). Rules such as R28 are in `docs/internals/protocol.md`.

use super::effect::{Effect, Peer};
use super::timers::take_due;
use super::{Phase, Replica};
use crate::message::{AnchorKind, Message, NewView, Outgoing, Signed, Status, Unsigned};
use crate::time::Time;
use quorate_types::{Height, ValidatorIndex};
use std::collections::BTreeMap;
use std::sync::Arc;

/// The interval between the progress reports (`Status`) of an idle replica, as a multiple of the
/// retransmission interval `status_ms`.
pub(super) const IDLE_STATUS_FACTOR: u64 = 4;
/// Maximum bytes of transactions in the proposals that are relayed to a lagging validator at once (R30).
pub(super) const HELP_BYTES_MAX: usize = 4 * 1024 * 1024;

/// The kinds of rate-limited responses. A validator is sent each kind at most once every `status_ms` (R30).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum ResponseKind {
    NewView,
    Status,
    Proposals,
    /// A progress report (`Status`) that is sent because the validator has just connected.
    Connected,
    /// A progress report (`Status`) that is broadcast because the connection to this validator, the primary,
    /// was lost.
    Disconnected,
    /// The response to a restarted validator's latest request (`Recall`), with the newest messages that it is known to have
    /// signed.
    Newest,
    /// A response to a validator's request for the messages that it has signed (`Recall`), if that request is
    /// not its latest one.
    EarlierNewest,
    /// The response to the validator's latest request for the messages that it has signed (`Recall`),
    /// repeated because it has just connected.
    NewestOnConnect,
    /// This replica's request for the messages that peers have seen it sign (`Recall`), repeated for a
    /// validator whose own Recall shows that it has entered the epoch.
    Recall,
    /// This replica's request for the messages that peers have seen it sign (`Recall`), repeated because the
    /// validator has just connected.
    RecallOnConnect,
}

/// The times at which rate-limited messages were last sent.
#[derive(Clone, Debug, Default)]
pub(super) struct LastSent {
    /// The time of the last response of each kind to each validator.
    pub(super) responses: BTreeMap<(ValidatorIndex, ResponseKind), Time>,
    /// The time of the last response to each peer that is in another epoch.
    pub(super) other_epoch_responses: BTreeMap<Peer, Time>,
    /// The time at which this replica last broadcast its progress report (`Status`).
    pub(super) status: Option<Time>,
    /// The recent requests for committed blocks: the validator asked, the target height and the time (R34).
    pub(super) syncs: BTreeMap<ValidatorIndex, (Height, Time)>,
}

/// The reason why the view timer is running (R28, R32).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum WaitReason {
    /// An accepted block, the view's starting block, or the epoch's first block is not committed.
    Block,
    /// The mempool has transactions that the next block could include.
    Transactions,
    /// A view change is in progress, and the new view has not started.
    View,
}

impl Replica {
    /// Handles all timers that have expired. `timers.rs` defines them.
    pub(super) fn on_tick(&mut self) {
        let now = self.now.time;
        take_due(&mut self.epoch.timers.early_proposal, now);
        take_due(&mut self.epoch.timers.next_block, now);
        if take_due(&mut self.view.timer.half, now) {
            self.on_half_time();
        }
        if take_due(&mut self.view.timer.progress, now) {
            // R39: if only transactions were waiting and the primary is reachable, suspect it.
            // Otherwise, send an Ask.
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

    /// Returns the reason why the view timer must run, or `None` if it must not (R28, R32).
    fn waits_for(&self) -> Option<WaitReason> {
        if self.epoch.me.is_none() || self.halted.is_some() || self.epoch.has_ended() {
            return None;
        }
        match self.view.phase {
            Phase::Normal => {
                let uncommitted =
                    self.view.chain.last_key_value().is_some_and(|(h, _)| *h > self.epoch.tip.height);
                // The anchor is the block from which the view has started. `is_opening` holds until a new epoch has a block.
                let anchor = self.view.anchor.kind == AnchorKind::Prepared
                    && self.view.anchor.height > self.epoch.tip.height;
                let transactions = self.pending.oldest().is_some();
                if uncommitted || anchor || self.is_opening() {
                    Some(WaitReason::Block)
                } else {
                    transactions.then_some(WaitReason::Transactions)
                }
            }
            Phase::Changing { target } => {
                let ready_for_target = if has_bug!(self, TimerForExactView) {
                    self.epoch.asks.view_changes(target).len()
                } else {
                    self.epoch.asks.at_least(target)
                };
                (ready_for_target >= self.q()).then_some(WaitReason::View)
            }
        }
    }

    /// Starts and stops the timers according to what the replica now waits for. It runs after every step.
    pub(super) fn arm_timers(&mut self) {
        let now = self.now.time;
        self.epoch.timers.resend.get_or_insert(now + self.settings.status_ms);
        self.epoch.timers.silence = self.silence_ends_at();
        let timeout_ms = self.epoch.timeout.ms();
        let waits_for = self.waits_for();
        if waits_for.is_none() {
            self.view.timer.progress = None;
            if self.view.phase == Phase::Normal {
                self.view.timer.half = None;
            }
        } else if self.view.timer.progress.is_none() {
            let is_entered = self.view.phase == Phase::Normal;
            let wait_ms = if is_entered { self.epoch.timeout.in_view_ms() } else { timeout_ms };
            self.view.timer.progress = Some(now + wait_ms);
            self.view.timer.half = Some(now + timeout_ms / 2);
            self.view.timer.waited_for_block = false;
        }
        self.allow_for_interval(waits_for);
        self.view.timer.waited_for_block |= waits_for == Some(WaitReason::Block);
        if self.view.phase != Phase::Normal && self.epoch.me.is_some() {
            // R33: during a view change, this fires every half timeout even if the view timer is stopped.
            self.view.timer.half.get_or_insert(now + timeout_ms / 2);
        }
    }

    /// Broadcasts a progress report (`Status`) and relays the oldest transactions after half the view timeout
    /// has passed without progress. A primary also resends its proposals (R33).
    fn on_half_time(&mut self) {
        if self.view.phase != Phase::Normal && has_bug!(self, MuteRelaysNothing) {
            return;
        }
        self.send_status();
        self.out.push(Effect::RelayTransactions { first: self.pending.oldest() });
        let own_proposals =
            self.view.proposals.values().filter(|p| self.is_primary() && p.view == self.view.number);
        let again: Vec<_> = own_proposals.map(|p| Message::Proposal(Arc::clone(p))).collect();
        for proposal in again {
            self.relay(proposal);
        }
    }

    /// Schedules an immediate retransmission, because this replica's votes or view change request
    /// may have been lost (R29, R48).
    pub(super) fn resend_now(&mut self) {
        let wants_view = self.view.phase != Phase::Normal || self.view.is_given_up;
        if self.may_sign() && (wants_view || self.view.accepted_up_to() > self.epoch.tip.height) {
            self.epoch.timers.resend = Some(self.now.time);
        }
    }

    /// Retransmits this replica's unanswered messages and votes, and sends a progress report (`Status`) if
    /// one is due (R29, R48).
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
            // R12: a ViewChange is sent only once its record is durable.
            if let Some((record, _)) = self.view.view_change.clone().filter(|(_, id)| *id <= self.persisted) {
                self.broadcast_view_change(&record);
            }
        } else {
            self.resend_votes();
            if let Some(new_view) = self.durable_new_view().filter(|_| self.is_primary() && waiting) {
                self.relay(Message::NewView(new_view));
            }
            if let Some(suspect) = self.view.own_suspect.filter(|_| !has_bug!(self, SuspectNotResent)) {
                self.broadcast(Unsigned::Suspect(suspect));
            }
        }
    }

    /// Returns the NewView of the current view, once its vote log record is durable (R10).
    fn durable_new_view(&self) -> Option<Arc<NewView>> {
        let (new_view, record) = self.view.new_view.as_ref()?;
        (*record <= self.persisted).then(|| Arc::clone(new_view))
    }

    /// Resends this replica's votes that no commit certificate covers yet (R48). A certificate of an earlier
    /// view does not cover the votes for the block from which the current view started (R17).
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
        if view == self.view.number && (before == Some(status.payload) || self.has_connection_changed(signer))
        {
            self.help_with_proposals(signer, prepared);
        }
        if tip > self.epoch.tip.height {
            self.sync_with(signer, tip);
        }
        if view < self.view.number {
            self.help_to_view(signer);
        }
        if tip < self.epoch.tip.height || view > self.view.number {
            self.send_status_to(signer);
        }
    }

    /// Requests committed blocks from a peer that is ahead. Up to f + 1 peers are asked at once, so
    /// that the faulty ones cannot block the download (R34).
    pub(super) fn sync_with(&mut self, peer: ValidatorIndex, to: Height) {
        let now = self.now.time;
        let again_ms = self.settings.status_ms;
        self.epoch.sent.syncs.retain(|_, (_, at)| *at + again_ms > now);
        let free = self.epoch.sent.syncs.len() < self.epoch.quorum().one_honest()
            && !self.epoch.sent.syncs.contains_key(&peer);
        if free && Some(peer) != self.epoch.me {
            self.epoch.sent.syncs.insert(peer, (to, now));
            self.out.push(Effect::Sync { peer, to });
        }
    }

    /// Returns whether the rate limit allows a response of this kind to `peer` now, and if so counts it as sent.
    pub(super) fn may_respond(&mut self, peer: ValidatorIndex, kind: ResponseKind) -> bool {
        let now = self.now.time;
        let last = self.epoch.sent.responses.get(&(peer, kind));
        let again = last.is_none_or(|at| *at + self.settings.status_ms <= now);
        let allowed = again && Some(peer) != self.epoch.me;
        if allowed {
            self.epoch.sent.responses.insert((peer, kind), now);
        }
        allowed
    }

    /// Sends the current view's NewView to a peer that is in an earlier view (R30).
    pub(super) fn help_to_view(&mut self, peer: ValidatorIndex) {
        let Some(new_view) = self.durable_new_view() else { return };
        if self.may_respond(peer, ResponseKind::NewView) {
            self.out.push(Effect::Send(peer, Outgoing::Signed(Message::NewView(new_view))));
        }
    }

    /// Relays this view's proposals above the height that a validator has prepared. It is called when that
    /// validator's progress report (`Status`) shows no progress. Any replica that holds a proposal may relay
    /// it (R34).
    pub(super) fn help_with_proposals(&mut self, peer: ValidatorIndex, prepared: Height) {
        if prepared >= self.view.accepted_up_to() || !self.may_respond(peer, ResponseKind::Proposals) {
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

    /// Sends this replica's progress report (`Status`) to a validator in a different view or at a different
    /// height, so that whichever is behind can catch up (R33).
    pub(super) fn send_status_to(&mut self, peer: ValidatorIndex) {
        if self.epoch.me.is_some() && self.may_respond(peer, ResponseKind::Status) {
            let status = self.status();
            self.out.push(Effect::Send(peer, Outgoing::Own(Unsigned::Status(status))));
        }
    }
}
