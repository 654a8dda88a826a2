//! The startup check against double signing. Before its first vote, a replica asks its peers for the newest messages
//! that they have seen it sign (R42, R47). Rules such as R42 are in `docs/internals/protocol.md`.

use super::Replica;
use super::effect::{Effect, Lost};
use super::retransmission::ResponseKind;
use crate::message::{Message, Newest, NewestSigned, Outgoing, Recall, Signed, Unsigned, ViewChange};
use crate::vote_log::{DurableState, Record};
use quorate_types::certificate::Signatures;
use quorate_types::{CommitCertificate, Height, PreparedCertificate, TimestampMs, ValidatorIndex};
use std::collections::{BTreeMap, BTreeSet};

/// A startup check in progress, which determines whether this replica's vote log (its record of own votes)
/// contains everything that peers have seen it sign.
#[derive(Clone, Debug)]
pub(super) struct StartupCheck {
    /// This replica's request to its peers for the newest messages that they have seen it sign.
    pub(super) request: Recall,
    /// The validators that have responded without showing a message signed by this replica that its vote log
    /// lacks.
    pub(super) answered: BTreeSet<ValidatorIndex>,
}

/// Returns a description of a message in `seen` (what a peer has seen this replica sign) that is missing
/// from the vote log as it was at startup, if there is one.
fn missing_from(log: &DurableState, seen: &NewestSigned) -> Option<Lost> {
    // A primary does not log each proposal. It logs a lease, which is the highest height that it may propose in its view.
    if let Some(Signed { payload: claim, .. }) = &seen.proposal
        && (claim.view, claim.height) > (log.view, log.lease.unwrap_or(Height::ZERO))
    {
        return Some(Lost { view: claim.view, what: "proposal" });
    }
    if let Some(Signed { payload: vote, .. }) = &seen.prepare
        && (vote.view > log.view || vote.view == log.view && lacks(&log.prepares, vote.height, vote))
    {
        return Some(Lost { view: vote.view, what: "Prepare" });
    }
    if let Some(Signed { payload: vote, .. }) = &seen.commit
        && (vote.view > log.view || vote.view == log.view && lacks(&log.commits, vote.height, vote))
    {
        return Some(Lost { view: vote.view, what: "Commit" });
    }
    let logged = log.view_change.as_ref().map(|record| &record.claims);
    let highest_view = logged.map_or(log.view, |own| own.target.max(log.view));
    if let Some(Signed { payload: claims, .. }) = &seen.view_change
        && (claims.target > highest_view
            || logged.is_some_and(|own| own.target == claims.target && own != claims))
    {
        return Some(Lost { view: claims.target, what: "ViewChange" });
    }
    let view = seen.new_view.as_ref()?.contents.view;
    (view > log.view).then_some(Lost { view, what: "NewView" })
}

/// Returns whether a vote is above all logged votes of its view, or differs from the one logged at its height.
fn lacks<T: PartialEq>(logged: &BTreeMap<Height, T>, height: Height, vote: &T) -> bool {
    Some(&height) > logged.keys().next_back() || logged.get(&height).is_some_and(|own| own != vote)
}

/// The newest messages that each validator of the epoch is known to have signed (R42).
#[derive(Clone, Debug, Default)]
pub(super) struct SeenSignatures {
    newest: BTreeMap<ValidatorIndex, NewestSigned>,
    /// The clock time and the start counter in each validator's latest request for the messages that it has
    /// signed (`Recall`).
    recalls: BTreeMap<ValidatorIndex, (TimestampMs, u64)>,
}

impl SeenSignatures {
    pub(super) fn of(&mut self, signer: ValidatorIndex) -> &mut NewestSigned {
        self.newest.entry(signer).or_default()
    }

    /// Records a validator's request for the messages that it has signed (`Recall`), and returns whether it
    /// is the latest one received from that validator.
    fn is_latest(&mut self, asker: ValidatorIndex, recall: &Recall) -> bool {
        let asked = (recall.clock, recall.start);
        let latest = self.recalls.entry(asker).or_insert(asked);
        *latest = asked.max(*latest);
        asked == *latest
    }

    fn signatures<T: Clone>(
        &mut self,
        vote: &T,
        signatures: &Signatures,
        note: impl Fn(&mut NewestSigned, &Signed<T>),
    ) {
        for one in signatures.iter() {
            let signed = Signed { payload: vote.clone(), signer: one.validator, signature: one.signature };
            note(self.of(one.validator), &signed);
        }
    }

    pub(super) fn prepared(&mut self, certificate: &PreparedCertificate) {
        self.signatures(&certificate.vote, &certificate.signatures, NewestSigned::prepare);
    }

    pub(super) fn committed(&mut self, certificate: &CommitCertificate) {
        self.signatures(&certificate.vote(), &certificate.signatures, NewestSigned::commit);
    }
}

impl Replica {
    /// Starts the check for an outdated vote log by broadcasting a request for what peers have seen this
    /// replica sign (`Recall`), which is resent every `status_ms`. The replica does not vote until a quorum
    /// has responded, counting its own vote log as one response (R47).
    pub(super) fn begin_recall(&mut self) {
        if self.epoch.me.is_none() || has_bug!(self, VotesUnasked) {
            return;
        }
        let request = Recall { epoch: self.epoch.context.epoch, start: self.starts, clock: self.now.clock };
        self.epoch.recalling = Some(StartupCheck { request, answered: BTreeSet::new() });
        self.settle_recall();
        self.resend_recall();
    }

    pub(super) fn resend_recall(&mut self) {
        if let Some(request) = self.epoch.recalling.as_ref().map(|recalling| recalling.request) {
            self.broadcast(Unsigned::Recall(request));
        }
    }

    /// Resends the request for what peers have seen this replica sign (`Recall`) to a validator that has just
    /// become reachable and has not responded. A validator misses the Recall while it is disconnected, in the
    /// previous epoch or changing its network key, and the next block may be waiting for its response.
    pub(super) fn repeat_recall(&mut self, peer: ValidatorIndex, why: ResponseKind) {
        let open = self.epoch.recalling.as_ref().filter(|recalling| !recalling.answered.contains(&peer));
        if let Some(request) = open.map(|recalling| recalling.request)
            && self.may_respond(peer, why)
        {
            self.out.push(Effect::Send(peer, Outgoing::Own(Unsigned::Recall(request))));
        }
    }

    /// Ends the startup check once a quorum, which includes this replica, has responded.
    fn settle_recall(&mut self) {
        let answers = self.epoch.recalling.as_ref().map(|recalling| recalling.answered.len());
        if answers.is_some_and(|answers| answers + 1 >= self.q()) {
            self.epoch.recalling = None;
            // `recorded` is the copy of the vote log as it was at startup, which only this check needs.
            self.epoch.recorded = DurableState::default();
        }
    }

    /// Remembers the signatures in a message, so that their signers can check their vote logs after
    /// a restart (R42).
    pub(super) fn see(&mut self, message: &Message) {
        match message {
            Message::Proposal(proposal) => {
                let primary = self.epoch.primary(proposal.view);
                self.epoch.seen.of(primary).proposal(&proposal.signed_claim(primary));
            }
            Message::Prepare(vote) => self.epoch.seen.of(vote.signer).prepare(vote),
            Message::Commit(vote) => self.epoch.seen.of(vote.signer).commit(vote),
            Message::ViewChange(view_change) => self.see_view_change(view_change),
            Message::NewView(new_view) => {
                let contents = &new_view.contents;
                let primary = self.epoch.primary(contents.view);
                self.epoch.seen.of(primary).new_view(new_view);
                for claims in contents.view_changes.iter() {
                    self.epoch.seen.of(claims.signer).view_change(claims);
                }
            }
            Message::Certificate(certificate) => self.epoch.seen.committed(certificate),
            Message::Ask(_)
            | Message::Status(_)
            | Message::Suspect(_)
            | Message::Recall(_)
            | Message::Newest(_) => {}
        }
    }

    fn see_view_change(&mut self, view_change: &ViewChange) {
        self.epoch.seen.of(view_change.claims.signer).view_change(&view_change.claims);
        if let Some(certificate) = &view_change.prepared {
            self.epoch.seen.prepared(certificate);
        }
        if let Some(certificate) = &view_change.committed {
            self.epoch.seen.committed(certificate);
        }
    }

    /// Detects an incomplete vote log from this replica's own signatures in ordinary messages, such
    /// as a NewView or a certificate (R47).
    pub(super) fn notice_loss(&mut self) {
        let Some(me) = self.epoch.me.filter(|_| self.epoch.recalling.is_some()) else { return };
        if let Some(lost) = missing_from(&self.epoch.recorded, self.epoch.seen.of(me)) {
            self.lose_record(lost);
        }
    }

    /// Responds to a restarted validator's request (`Recall`) with the newest messages that it is known to
    /// have signed (R47).
    pub(super) fn on_recall(&mut self, recall: &Signed<Recall>) {
        let asker = recall.signer;
        // An old Recall has its own rate limit, so that replaying it cannot block a later one.
        let latest = self.epoch.seen.is_latest(asker, &recall.payload);
        let kind = if latest { ResponseKind::Newest } else { ResponseKind::EarlierNewest };
        self.answer_recall(asker, recall.payload, kind);
        self.repeat_recall(asker, ResponseKind::Recall);
    }

    fn answer_recall(&mut self, asker: ValidatorIndex, recall: Recall, kind: ResponseKind) {
        if self.epoch.me.is_some() && self.may_respond(asker, kind) {
            let seen = self.epoch.seen.of(asker).clone();
            let newest = Box::new(Newest { asker, recall, seen });
            self.out.push(Effect::Send(asker, Outgoing::Own(Unsigned::Newest(newest))));
        }
    }

    /// Repeats the response to a validator's latest request for the messages that it has signed (`Recall`) on
    /// a new connection. A connection can work in one direction first, so the response may have been lost,
    /// which would delay the next block by two `status_ms`.
    pub(super) fn repeat_answer(&mut self, asker: ValidatorIndex) {
        let Some(&(clock, start)) = self.epoch.seen.recalls.get(&asker) else { return };
        self.answer_recall(
            asker,
            Recall { epoch: self.epoch(), start, clock },
            ResponseKind::NewestOnConnect,
        );
    }

    pub(super) fn on_newest(&mut self, newest: &Signed<Newest>) {
        let Newest { asker, recall, seen } = &newest.payload;
        let Some(recalling) = &mut self.epoch.recalling else { return };
        if Some(*asker) != self.epoch.me || *recall != recalling.request || newest.signer == *asker {
            return;
        }
        recalling.answered.insert(newest.signer);
        match missing_from(&self.epoch.recorded, seen) {
            Some(lost) => self.lose_record(lost),
            None => {
                self.settle_recall();
                self.resend_now();
            }
        }
    }

    /// Records that the vote log is incomplete. The replica never votes with this key again, and
    /// only follows the chain (R47).
    fn lose_record(&mut self, lost: Lost) {
        self.persist(Record::Lost);
        self.has_lost_record = true;
        (self.epoch.me, self.epoch.recalling) = (None, None);
        self.view.withheld.clear();
        self.out.push(Effect::RecordLost(lost));
    }
}
