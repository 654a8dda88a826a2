//! The startup check against double signing. Before its first vote, a replica asks its peers for
//! the newest messages that they have seen it sign (R42, R47).

use super::Replica;
use super::effect::{Effect, Lost};
use super::retransmission::ResponseKind;
use crate::message::{
    Message, Newest, NewestSigned, Outgoing, Recall, Signed, Unsigned, ViewChange, ViewChangeClaims,
};
use crate::vote_log::{DurableState, Record};
use quorate_types::certificate::{CommitVote, PrepareVote, Signatures};
use quorate_types::{CommitCertificate, Height, PreparedCertificate, TimestampMs, ValidatorIndex, View};
use std::collections::{BTreeMap, BTreeSet};

/// A startup check in progress, which determines whether this replica's vote log (its record of own votes)
/// contains everything that peers have seen it sign.
#[derive(Clone, Debug)]
pub(super) struct StartupCheck {
    /// This replica's request to its peers for the newest messages that they have seen it sign.
    pub(super) question: Recall,
    /// The validators that have responded without showing a message signed by this replica that its vote log
    /// lacks.
    pub(super) answered: BTreeSet<ValidatorIndex>,
}

/// A copy of the vote log as it was at startup, unaffected by later records. It is kept until a quorum has
/// responded to the request for what peers have seen this replica sign (`Recall`).
#[derive(Clone, Debug, Default)]
pub(super) struct VoteLogAtStartup {
    pub(super) view: View,
    pub(super) changing: Option<ViewChangeClaims>,
    pub(super) lease: Height,
    pub(super) prepares: BTreeMap<Height, PrepareVote>,
    pub(super) commits: BTreeMap<Height, CommitVote>,
}

impl VoteLogAtStartup {
    pub(super) fn of(durable: &DurableState) -> Self {
        Self {
            view: durable.view,
            changing: durable.view_change.as_ref().map(|record| record.claims),
            lease: durable.lease.unwrap_or(Height::ZERO),
            prepares: durable.prepares.clone(),
            commits: durable.commits.clone(),
        }
    }

    /// Returns a description of a message in `seen` (what a peer has seen this replica sign) that is missing
    /// from the vote log, if there is one.
    fn misses(&self, seen: &NewestSigned) -> Option<Lost> {
        let asked = self.changing.as_ref().map_or(self.view, |claims| claims.target.max(self.view));
        let proposal =
            seen.proposal.as_ref().map(|c| c.payload).filter(|claim| {
                claim.view > self.view || claim.view == self.view && claim.height > self.lease
            });
        let prepare = seen
            .prepare
            .as_ref()
            .map(|v| v.payload)
            .filter(|vote| self.is_unknown((vote.view, vote.height), vote, &self.prepares));
        let commit = seen
            .commit
            .as_ref()
            .map(|v| v.payload)
            .filter(|vote| self.is_unknown((vote.view, vote.height), vote, &self.commits));
        let view_change = seen.view_change.as_ref().map(|c| &c.payload).filter(|claims| {
            let own = self.changing.as_ref();
            claims.target > asked || own.is_some_and(|own| own.target == claims.target && own != *claims)
        });
        let new_view = seen.new_view.as_ref().filter(|n| n.contents.view > self.view);
        proposal
            .map(|claim| Lost { view: claim.view, what: "proposal" })
            .or_else(|| prepare.map(|vote| Lost { view: vote.view, what: "Prepare" }))
            .or_else(|| commit.map(|vote| Lost { view: vote.view, what: "Commit" }))
            .or_else(|| view_change.map(|claims| Lost { view: claims.target, what: "ViewChange" }))
            .or_else(|| new_view.map(|n| Lost { view: n.contents.view, what: "NewView" }))
    }

    /// Returns whether a vote is missing from the vote log, because it is from a later view, is
    /// above all logged votes of its view, or differs from the logged one.
    fn is_unknown<T: PartialEq>(
        &self,
        (view, height): (View, Height),
        vote: &T,
        recorded: &BTreeMap<Height, T>,
    ) -> bool {
        let known = recorded.get(&height);
        let highest = recorded.last_key_value().map(|(height, _)| *height);
        view > self.view
            || view == self.view && (Some(height) > highest || known.is_some_and(|own| own != vote))
    }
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
            let payload = vote.clone();
            let signer = one.validator;
            let signature = one.signature;
            note(self.of(signer), &Signed { payload, signer, signature });
        }
    }

    pub(super) fn prepared(&mut self, certificate: &PreparedCertificate) {
        self.signatures(&certificate.vote, &certificate.signatures, NewestSigned::prepare);
    }

    pub(super) fn committed(&mut self, certificate: &CommitCertificate) {
        let vote: CommitVote = certificate.vote();
        self.signatures(&vote, &certificate.signatures, NewestSigned::commit);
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
        let question = Recall { epoch: self.epoch.context.epoch, start: self.starts, clock: self.now.clock };
        self.epoch.recalling = Some(StartupCheck { question, answered: BTreeSet::new() });
        self.settle_recall();
        self.resend_recall();
    }

    pub(super) fn resend_recall(&mut self) {
        if let Some(question) = self.epoch.recalling.as_ref().map(|recalling| recalling.question) {
            self.broadcast(Unsigned::Recall(question));
        }
    }

    /// Resends the request for what peers have seen this replica sign (`Recall`) to a validator that has just
    /// become reachable and has not responded. A validator misses the Recall while it is disconnected, in the
    /// previous epoch or changing its network key, and the next block may be waiting for its response.
    pub(super) fn repeat_recall(&mut self, peer: ValidatorIndex, why: ResponseKind) {
        let open = self.epoch.recalling.as_ref().filter(|recalling| !recalling.answered.contains(&peer));
        if let Some(question) = open.map(|recalling| recalling.question)
            && self.may_respond(peer, why)
        {
            self.out.push(Effect::Send(peer, Outgoing::Own(Unsigned::Recall(question))));
        }
    }

    fn settle_recall(&mut self) {
        let answers = self.epoch.recalling.as_ref().map(|recalling| recalling.answered.len());
        if answers.is_some_and(|answers| answers + 1 >= self.q()) {
            self.epoch.recalling = None;
            self.epoch.recorded = VoteLogAtStartup::default();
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
        if let Some(lost) = self.epoch.recorded.misses(self.epoch.seen.of(me)) {
            self.lose_record(lost);
        }
    }

    /// Responds to a restarted validator's request (`Recall`) with the newest messages that it is known to
    /// have signed (R47).
    pub(super) fn on_recall(&mut self, recall: &Signed<Recall>) {
        let asker = recall.signer;
        // An old Recall has its own rate limit, so that replaying it cannot block a later one.
        let latest = self.epoch.seen.is_latest(asker, &recall.payload);
        let help = if latest { ResponseKind::Newest } else { ResponseKind::EarlierNewest };
        self.answer_recall(asker, recall.payload, help);
        self.repeat_recall(asker, ResponseKind::Recall);
    }

    fn answer_recall(&mut self, asker: ValidatorIndex, recall: Recall, help: ResponseKind) {
        if self.epoch.me.is_some() && self.may_respond(asker, help) {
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
            ResponseKind::NewestOnNewWire,
        );
    }

    pub(super) fn on_newest(&mut self, newest: &Signed<Newest>) {
        let Newest { asker, recall, seen } = &newest.payload;
        let Some(recalling) = &mut self.epoch.recalling else { return };
        if Some(*asker) != self.epoch.me || *recall != recalling.question || newest.signer == *asker {
            return;
        }
        recalling.answered.insert(newest.signer);
        match self.epoch.recorded.misses(seen) {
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
