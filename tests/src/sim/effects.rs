//! Carries out the effects of a consensus core as a node's driver (its I/O code) would.

use super::chart::Mark;
use super::checker::Violation;
use super::describe::short;
use super::executor::Job;
use super::node::Fetch;
use super::signing::check;
use super::slip::Slip;
use super::wire::Wire;
use super::world::{Event, World};
use quorate_consensus::message::verify_by;
use quorate_consensus::{
    Effect, EvidenceKind, Input, Lost, Message, Outgoing, Peer, SealedBlock, Unsigned, Verified,
};
use quorate_types::{CommitCertificate, Epoch, Header, Height};
use std::sync::Arc;

/// Maximum delay of votes in milliseconds, under the injected bug that makes nodes send votes late.
const LATE_MAX_MS: u64 = 1_500;
/// Maximum delay of a block body's write in milliseconds, under the injected bug that acknowledges bodies
/// before they are durable.
const BODY_LATE_MAX_MS: u64 = 5_000;
/// Maximum downtime of a node that crashed while carrying out an effect, in milliseconds.
const FLAKY_DOWN_MAX_MS: u64 = 800;
/// Counter name for transactions that so many primaries left out that their omission no longer counts as
/// censorship.
const EXCUSED: &str = "excused transaction";
/// Counter name for crashes that occur while a node carries out an effect (an action that its consensus core
/// requested).
const FLAKY: &str = "crashes at any effect";

/// Returns the counter name for a kind of proven double signature.
const fn name_of(evidence: EvidenceKind) -> &'static str {
    match evidence {
        EvidenceKind::Proposal => "evidence of two proposals",
        EvidenceKind::Prepare => "evidence of two Prepares",
        EvidenceKind::Commit => "evidence of two Commits",
        EvidenceKind::ViewChange => "evidence of two ViewChanges",
        EvidenceKind::NewView => "evidence of two NewViews",
    }
}

/// A deferred I/O action of a simulated node.
pub(super) enum Answer {
    Input(Box<Input>),
    Pending,
    /// Sends a delayed message.
    Send(Box<Outgoing>),
    /// Stores a block body whose write was delayed.
    Store(SealedBlock),
}

impl World {
    pub(super) fn answer(&mut self, node: usize, start: u64, answer: Answer) -> Result<(), Violation> {
        if self.nodes[node].start != start {
            return Ok(());
        }
        match answer {
            Answer::Input(input) => self.step(node, *input),
            Answer::Pending => self.tell_pending(node),
            Answer::Send(outgoing) => self.broadcast(node, *outgoing),
            Answer::Store(block) => self.push_job(node, Job::Store(block, false)),
        }
    }

    pub(super) fn reply(&mut self, node: usize, delay_ms: u64, answer: Answer) {
        let start = self.nodes[node].start;
        self.after(delay_ms, Event::Answer { node, start, answer });
    }

    pub(super) fn pending_later(&mut self, node: usize) {
        self.reply(node, 0, Answer::Pending);
    }

    /// Carries out a node's effects in order, and stops early if the node crashes.
    pub(super) fn carry_out(&mut self, node: usize, effects: Vec<Effect>) -> Result<(), Violation> {
        self.compare_with_model(node, &effects);
        let start = self.nodes[node].start;
        for effect in effects {
            if self.weather.strikes(self.now_ms, &mut self.random) {
                // A crash during a broadcast leaves some peers with the message and some without.
                if let Effect::Broadcast(outgoing) = effect {
                    self.outgoing(node, outgoing, |world, wire| {
                        for to in world.validators(node) {
                            if world.random.chance(50) {
                                world.send(node, to, wire.clone());
                            }
                        }
                    })?;
                }
                let down_ms = self.random.between(5, FLAKY_DOWN_MAX_MS);
                if self.crash(node, down_ms) {
                    self.fired(FLAKY);
                }
                return Ok(());
            }
            self.check_spacing(node, &effect)?;
            self.effect(node, effect)?;
            if self.nodes[node].start != start {
                return Ok(());
            }
        }
        Ok(())
    }

    /// Checks that the model permits the step in which a node's core has returned these effects.
    fn compare_with_model(&mut self, node: usize, effects: &[Effect]) {
        let Some(replica) = self.nodes[node].replica() else { return };
        if !self.is_honest(node, replica.epoch()) {
            self.monitor.exempt(node, replica.epoch());
        }
        if let Some(deviation) = self.monitor.step(node, replica, effects) {
            self.note(Mark::At(node), || deviation);
        }
    }

    fn effect(&mut self, node: usize, effect: Effect) -> Result<(), Violation> {
        match effect {
            Effect::Persist(id, record) => self.persist(node, id, record),
            Effect::StoreBody(block) => self.store_body(node, block),
            Effect::Broadcast(outgoing) => {
                if let Some(trap) = self.gaps.spring(node, &outgoing) {
                    let sent = if trap.sent { self.broadcast(node, outgoing) } else { Ok(()) };
                    return sent.and_then(|()| self.spring(&trap));
                }
                let vote = matches!(&outgoing, Outgoing::Own(Unsigned::Prepare(_) | Unsigned::Commit(_)));
                if vote && self.settings.slip() == Some(Slip::LateVotes) {
                    let delay = self.random.below(LATE_MAX_MS);
                    self.reply(node, delay, Answer::Send(Box::new(outgoing)));
                    return Ok(());
                }
                self.broadcast(node, outgoing)
            }
            Effect::Send(seat, outgoing) => match self.roster.node(self.epoch(node), seat) {
                Some(to) => self.outgoing(node, outgoing, |world, wire| world.send(node, to, wire)),
                None => {
                    Err(Violation(format!("driver: node {node} sends to seat {seat}, which is nobody's")))
                }
            },
            Effect::Sign(unsigned) => {
                let unsigned = self.lie(node, unsigned);
                self.sign(node, unsigned);
                Ok(())
            }
            Effect::Validate(block) => self.push_job(node, Job::Validate(block)),
            Effect::Execute(block) => self.push_job(node, Job::Execute(block)),
            Effect::Commit { block, certificate, path } => self.commit(node, block, certificate, path),
            Effect::RequestBatch { parent, height } => self.push_job(node, Job::Batch(parent, height)),
            Effect::Discard(block) => self.push_job(node, Job::Discard(block)),
            effect => self.ask_or_report(node, effect),
        }
    }

    /// Carries out an effect that requests data from peers or reports a problem.
    fn ask_or_report(&mut self, node: usize, effect: Effect) -> Result<(), Violation> {
        match effect {
            Effect::FetchBlock(hash) => self.send_to_validators(node, &Wire::WantBody(hash)),
            Effect::Sync { peer, to } => {
                let above = self.nodes[node].height();
                if let Some(peer) = self.roster.node(self.epoch(node), peer) {
                    if let Some(process) = &mut self.nodes[node].process {
                        process.fetch = Some(Fetch { peer, to, brought: Height::ZERO });
                    }
                    self.send(node, peer, Wire::WantBlocks(above));
                }
            }
            Effect::SyncWithPeer { peer: Peer(peer) } => {
                let above = self.nodes[node].height();
                self.send(node, peer as usize, Wire::WantBlocks(above));
            }
            Effect::ShowEpochEnd { peer: Peer(peer), epoch } => {
                return self.show_epoch_end(node, peer as usize, epoch);
            }
            Effect::RelayTransactions { first } => {
                let waiting = self.executor(node).map(|executor| executor.relayed(first)).unwrap_or_default();
                if !waiting.is_empty() {
                    self.send_to_validators(node, &Wire::Transactions(waiting.into()));
                }
            }
            Effect::Excuse(transaction) => {
                self.fired(EXCUSED);
                if let Some(executor) = self.executor(node) {
                    executor.excuse(transaction);
                }
                self.pending_later(node);
            }
            Effect::ReleaseOldEpoch(_) => self.erase_old_keys(node),
            Effect::RecordLost(lost) => return self.record_lost(node, lost),
            Effect::Evidence(evidence) => {
                let accused = self.roster.node(evidence.epoch(), evidence.accused());
                if accused.is_none_or(|accused| self.is_honest(accused, evidence.epoch())) {
                    return Err(Violation(format!("S4: evidence against an honest node: {evidence:?}")));
                }
                self.fired(name_of(evidence.kind()));
            }
            Effect::ResultsDiffer(votes) => return Err(Violation(format!("S2: results differ: {votes:?}"))),
            Effect::Halted(_) if self.is_byzantine(node) => {}
            Effect::Halted(halt) => return Err(Violation(format!("S1: node {node} halted: {halt}"))),
            _ => {}
        }
        Ok(())
    }

    /// The epoch that a node is in.
    pub(super) fn epoch(&self, node: usize) -> Epoch {
        self.nodes[node].replica().map_or(Epoch::ZERO, quorate_consensus::Replica::epoch)
    }

    fn store_body(&mut self, node: usize, block: SealedBlock) -> Result<(), Violation> {
        if self.settings.slip() == Some(Slip::BodyBeforePersist) {
            let late = self.random.below(BODY_LATE_MAX_MS);
            self.reply(node, 0, Answer::Input(Box::new(Input::BodyStored(block.hash()))));
            self.reply(node, late, Answer::Store(block));
            return Ok(());
        }
        self.push_job(node, Job::Store(block, true))
    }

    fn commit(
        &mut self,
        node: usize,
        block: SealedBlock,
        certificate: CommitCertificate,
        path: Vec<Header>,
    ) -> Result<(), Violation> {
        let height = block.height();
        let hash = block.hash();
        self.hash(&[node as u64, height.0], &hash.0);
        self.note(Mark::Commit(node), || format!("commits h{height} {}", short(hash)));
        let certified = path.first().map_or(certificate.result_hash, |child| child.parent_result);
        let result = self.executor(node).and_then(|executor| {
            // An execution that was dropped and asked for again may still wait, before the commit.
            executor.result(hash).or_else(|| executor.will_execute(hash).then_some(certified))
        });
        let Some(result) = result else {
            return Err(Violation(format!("driver: node {node} commits {height} before it is executed")));
        };
        self.checker.committed(node, (&block, result), &certificate, &path)?;
        if height.0 > self.outcome.commits_ms.len() as u64 {
            self.outcome.commits_ms.push(self.now_ms);
            self.check_waiting_times(block.block())?;
        }
        self.push_job(node, Job::Commit(block, certificate, path))
    }

    /// Sends a lagging peer the commit certificate that ended the peer's epoch (R46).
    fn show_epoch_end(&mut self, node: usize, peer: usize, epoch: Epoch) -> Result<(), Violation> {
        let reader = self.executor(node).map(|executor| executor.reader().clone());
        match reader.map(|reader| reader.epoch_end(epoch)) {
            Some(Ok(Some(committed))) => {
                let message = Message::Certificate(Arc::new(committed.certificate.clone()));
                self.outgoing(node, Outgoing::Signed(message), |world, wire| world.send(node, peer, wire))
            }
            Some(Err(error)) => self.storage_failed(node, &error),
            _ => Ok(()),
        }
    }

    fn record_lost(&mut self, node: usize, lost: Lost) -> Result<(), Violation> {
        if self.is_honest(node, self.epoch(node)) {
            return Err(Violation(format!("R47: node {node} takes its whole record for lost: {lost}")));
        }
        self.fired("old disk noticed");
        self.note(Mark::At(node), || format!("has lost its record: {lost}"));
        Ok(())
    }

    /// Signs a message with the key of its epoch, if the node has that key, and queues a copy as the node's
    /// own input.
    fn sign(&mut self, node: usize, unsigned: Unsigned) -> Option<Message> {
        let unsigned = self.liar_signs(node, unsigned);
        let epoch = self.epoch(node);
        let voting = self.nodes[node].journal()?.key;
        let seat = self.roster.seat(epoch, self.identity(node)).filter(|(_, key)| *key == voting)?;
        let message = self.nodes[node].signer.sign(seat, unsigned);
        let own = Input::Message(Verified::vouched(message.clone()));
        self.reply(node, 0, Answer::Input(Box::new(own)));
        Some(message)
    }

    pub(super) fn broadcast(&mut self, node: usize, outgoing: Outgoing) -> Result<(), Violation> {
        self.outgoing(node, outgoing, |world, wire| world.send_to_validators(node, &wire))
    }

    /// Signs the message if needed, reports it to the checker, verifies it as a receiver would, and sends it.
    fn outgoing(
        &mut self,
        node: usize,
        outgoing: Outgoing,
        send: impl FnOnce(&mut Self, Wire),
    ) -> Result<(), Violation> {
        let message = match outgoing {
            Outgoing::Own(unsigned) => self.sign(node, unsigned),
            Outgoing::Signed(message) => Some(message),
        };
        let Some(message) = message else { return Ok(()) };
        let Some(context) = self.contexts.get(message.epoch().0 as usize) else {
            return Err(Violation(format!(
                "driver: node {node} sends something of an epoch that nobody is in"
            )));
        };
        let signer = message.signer(context);
        let own = self.own_seat(node, context.epoch);
        if let Some(seat) = signer.filter(|signer| Some(*signer) == own) {
            let honest = self.is_honest(node, context.epoch);
            self.monitor.translation.signed(seat.0.into(), &message);
            self.checker.signed(seat, &message, honest)?;
        }
        let verified = if self.is_taken_unverified(&message) {
            Verified::vouched(message)
        } else {
            verify_by(message, context, check(self.settings.verify))
                .map_err(|error| Violation(format!("driver: an honest message is refused: {error}")))?
        };
        let message = Arc::new(verified);
        send(self, Wire::Consensus(Arc::clone(&message)));
        self.liar_says(node, message.get())
    }
}
