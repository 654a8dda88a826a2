//! The messages of the simulated network, and how a node handles them.

use super::byzantine::Fate;
use super::chart::Mark;
use super::checker::Violation;
use super::gap::Loss;
use super::node::Fetch;
use super::signing::check;
use super::world::{Event, World};
use quorate_consensus::fetched;
use quorate_consensus::{Input, Message, Peer, Pending, Verified};
use quorate_ledger::CommittedBlock;
use quorate_types::{Block, BlockHash, Epoch, Height, Transaction, View};
use std::sync::Arc;

/// Maximum number of blocks in one response to a node that is catching up.
const SYNC_BLOCKS_MAX: usize = 8;
/// Maximum number of peers to which a node gossips a submitted transaction.
const GOSSIP_MAX: usize = 3;
/// Counter name for messages that a gap (a planned message filter for one view) dropped or delayed.
const GAP: &str = "messages of a view for some only";
/// Interval at which a node that is not a validator requests blocks, in milliseconds.
pub(super) const FOLLOW_MS: u64 = 200;

/// Percentage of peers that notice a new or closed connection, which they do within `NOTICED_WITHIN_MS`.
const NOTICED_PERCENT: u64 = 60;
const NOTICED_WITHIN_MS: u64 = 100;

/// A response, together with the request that it answers.
#[derive(Clone)]
pub(super) struct Answer<Q, A> {
    pub(super) asked: Q,
    pub(super) found: A,
}

#[derive(Clone)]
pub(super) enum Wire {
    /// A consensus message. It was verified against its epoch when it was sent, once for all receivers.
    Consensus(Arc<Verified<Message>>),
    /// A message for an epoch that no node had entered when it was sent, so it could not be verified.
    UnknownEpoch(Epoch),
    WantBody(BlockHash),
    Body(Answer<BlockHash, Arc<Block>>),
    /// A request for the committed blocks above this height.
    WantBlocks(Height),
    Blocks(Answer<Height, Vec<Arc<CommittedBlock>>>),
    Transactions(Arc<[Transaction]>),
    /// A local notification that the connection to the sender was opened.
    Connected,
    /// A local notification that the connection to the sender was closed.
    Disconnected,
}

impl World {
    pub(super) fn send(&mut self, from: usize, to: usize, wire: Wire) {
        match self.fate(from, to, &wire) {
            Fate::Pass => self.put(from, to, wire),
            Fate::Drop => {}
            Fate::Instead(wire) => {
                if let Some(wire) = self.as_received(wire) {
                    self.put(from, to, wire);
                }
            }
            Fate::Delay(ms) => {
                for to in self.of_twins(from, to).into_iter().flatten() {
                    self.after(ms, Event::Deliver { from, to, wire: wire.clone() });
                }
            }
        }
    }

    /// Puts a message on the network, for node `to`, or for the nodes that share its validator key (its
    /// twins).
    pub(super) fn put(&mut self, from: usize, to: usize, wire: Wire) {
        for to in self.of_twins(from, to).into_iter().flatten() {
            self.put_one(from, to, &wire);
        }
    }

    fn put_one(&mut self, from: usize, to: usize, wire: &Wire) {
        if self.is_silent(to) || self.is_barred(from, to, wire) || self.is_still_queued(from, to, wire) {
            return;
        }
        let view = self.nodes[from].replica().map_or(View::ZERO, quorate_consensus::Replica::view);
        let late_ms = match self.gaps.loss((from, to), view, wire) {
            Some(Loss::Lost) => return self.fired(GAP),
            Some(Loss::Late(late_ms)) => {
                self.fired(GAP);
                self.random.below(late_ms)
            }
            None => 0,
        };
        let late_ms = late_ms + self.travel_ms(from, to, wire);
        for delay in self.weather.arrivals(self.now_ms, (from, to), &mut self.random).into_iter().flatten() {
            self.after(self.latency_ms + late_ms + delay, Event::Deliver { from, to, wire: wire.clone() });
        }
        for kind in self.weather.take_felt() {
            self.fired(kind);
        }
    }

    /// Returns the other validators of a node's current epoch.
    pub(super) fn validators(&self, node: usize) -> Vec<usize> {
        let Some(replica) = self.nodes[node].replica() else { return Vec::new() };
        let own = self.identity(node);
        self.roster.nodes(replica.epoch()).filter(|other| *other != own).collect()
    }

    pub(super) fn send_to_validators(&mut self, from: usize, wire: &Wire) {
        for to in self.validators(from) {
            self.send(from, to, wire.clone());
        }
    }

    pub(super) fn deliver(&mut self, from: usize, to: usize, wire: Wire) -> Result<(), Violation> {
        if self.nodes[to].process.is_none() {
            return Ok(());
        }
        self.outcome.delivered += 1;
        self.hash(&[from as u64, to as u64], &wire.fingerprint());
        self.note(Mark::Arrow(from, to), || wire.describe());
        match wire {
            Wire::Consensus(message) => {
                self.liar_hears(from, to, message.get())?;
                let epoch = message.get().epoch();
                if self.epoch(to) == epoch {
                    self.hear(from, to, Arc::unwrap_or_clone(message))
                } else {
                    self.step(to, Input::OtherEpoch { peer: Peer(from as u64), epoch })
                }
            }
            // A node that has entered that epoch in the meantime rejects the message.
            Wire::UnknownEpoch(epoch) if self.epoch(to) == epoch => Ok(()),
            Wire::UnknownEpoch(epoch) => self.step(to, Input::OtherEpoch { peer: Peer(from as u64), epoch }),
            Wire::WantBody(hash) => {
                let body = self.nodes[to].executor().map(|executor| executor.body(hash));
                match body {
                    Some(Ok(Some(body))) => {
                        let found = Arc::clone(body.block());
                        self.send(to, from, Wire::Body(Answer { asked: hash, found }));
                    }
                    Some(Err(error)) => return self.storage_failed(to, &error),
                    _ => {}
                }
                Ok(())
            }
            Wire::Body(Answer { asked, found }) => match fetched::body(Arc::unwrap_or_clone(found), asked) {
                Some(body) => self.step(to, Input::Block(body)),
                None => {
                    self.answer_refused(from, to, "another body");
                    Ok(())
                }
            },
            Wire::WantBlocks(above) => {
                let blocks = self.nodes[to].executor().map(|one| one.blocks(above, SYNC_BLOCKS_MAX));
                match blocks {
                    Some(Ok(found)) if !found.is_empty() => {
                        self.send(to, from, Wire::Blocks(Answer { asked: above, found }));
                    }
                    Some(Err(error)) => return self.storage_failed(to, &error),
                    _ => {}
                }
                Ok(())
            }
            Wire::Blocks(blocks) => self.take_blocks(from, to, blocks),
            Wire::Transactions(transactions) => self.submit(to, &transactions),
            Wire::Connected | Wire::Disconnected => {
                let Some(peer) = self.own_seat(from, self.epoch(to)) else {
                    return Ok(());
                };
                let is_new = matches!(wire, Wire::Connected);
                self.step(to, if is_new { Input::Connected(peer) } else { Input::Disconnected(peer) })
            }
        }
    }

    /// Passes a consensus message to a node, deferring votes beyond those that a quorum needs, as a real node
    /// does (R59). Deferred votes need no verification here, because they were verified when they were sent.
    fn hear(&mut self, from: usize, to: usize, message: Verified<Message>) -> Result<(), Violation> {
        let sender = self.own_seat(from, self.epoch(to));
        let Some(process) = &mut self.nodes[to].process else { return Ok(()) };
        if sender.is_some_and(|sender| process.replica.set_aside(sender, message.get())) {
            return Ok(());
        }
        for vote in process.replica.needs_first(message.get()) {
            self.step(to, Input::Message(Verified::vouched(vote)))?;
        }
        self.step(to, Input::Message(message))
    }

    /// Schedules the notification that a node's connections opened or closed. It reaches only some peers,
    /// after a random delay.
    pub(super) fn tell_wires(&mut self, from: usize, wire: &Wire) {
        for to in (0..self.nodes.len()).filter(|to| *to != from) {
            if self.random.chance(NOTICED_PERCENT) {
                let delay = self.random.below(NOTICED_WITHIN_MS);
                self.after(delay, Event::Deliver { from, to, wire: wire.clone() });
            }
        }
    }

    /// Handles a block response. Blocks of the node's epoch go to the core if the node's real verification
    /// accepts them, and otherwise another peer is asked. Blocks of later epochs are requested again when the
    /// node gets there.
    fn take_blocks(
        &mut self,
        from: usize,
        to: usize,
        Answer { asked, found }: Answer<Height, Vec<Arc<CommittedBlock>>>,
    ) -> Result<(), Violation> {
        let context = &self.contexts[self.epoch(to).0 as usize];
        let claimed = found.iter().map(|one| (one.block.clone(), one.path.clone(), one.certificate.clone()));
        let holds = check(self.settings.verify);
        let blocks = match fetched::certified(claimed, asked.next(), context, holds) {
            Ok(blocks) => blocks,
            Err(unproven) => {
                self.answer_refused(from, to, &unproven.to_string());
                let others: Vec<_> = self.validators(to).into_iter().filter(|one| *one != from).collect();
                if !others.is_empty() {
                    let other = others[self.random.below(others.len() as u64) as usize];
                    let above = self.nodes[to].height();
                    self.send(to, other, Wire::WantBlocks(above));
                }
                return Ok(());
            }
        };
        if let Some(process) = &mut self.nodes[to].process
            && let Some(fetch) = process.fetch.as_mut().filter(|fetch| fetch.peer == from)
        {
            let last = blocks.last().map(|(block, _)| block.height());
            fetch.brought = fetch.brought.max(last.unwrap_or_default());
        }
        let start = self.nodes[to].start;
        for (block, certificate) in blocks {
            if self.nodes[to].start != start || certificate.get().epoch != self.epoch(to) {
                break;
            }
            self.step(to, Input::Certified { block, certificate })?;
        }
        let follows = self.nodes[to].replica().is_some_and(|replica| replica.own_index().is_none());
        if let Some(last) = found.last().filter(|_| follows && found.len() == SYNC_BLOCKS_MAX) {
            self.send(to, from, Wire::WantBlocks(last.block.header.height));
        }
        Ok(())
    }

    /// Requests the next blocks once the previous response is fully committed and the core needs more, as a
    /// real node does.
    pub(super) fn fetch_more(&mut self, node: usize) {
        let tip = self.nodes[node].height();
        let Some(process) = &mut self.nodes[node].process else { return };
        if let Some(Fetch { peer, to, brought }) = process.fetch
            && brought > Height::ZERO
            && tip >= brought
        {
            process.fetch = (tip < to).then_some(Fetch { peer, to, brought: Height::ZERO });
            if tip < to {
                self.send(node, peer, Wire::WantBlocks(tip));
            }
        }
    }

    /// Periodically requests blocks for a node that is not a validator, because it receives no consensus
    /// messages.
    pub(super) fn follow(&mut self, node: usize, start: u64) {
        if self.nodes[node].start != start {
            return;
        }
        self.after(FOLLOW_MS, Event::Follow { node, start });
        if self.nodes[node].replica().is_some_and(|replica| replica.own_index().is_none()) {
            self.ask_for_blocks(node);
        }
    }

    /// Requests blocks from a random validator of the latest epoch. The node is assumed to be configured with
    /// them, because those of its own epoch may all be gone (R50).
    pub(super) fn ask_for_blocks(&mut self, node: usize) {
        let validators: Vec<_> =
            self.roster.nodes(self.roster.last()).filter(|other| *other != self.identity(node)).collect();
        if !validators.is_empty() {
            let peer = validators[self.random.below(validators.len() as u64) as usize];
            let above = self.nodes[node].height();
            self.send(node, peer, Wire::WantBlocks(above));
        }
    }

    /// Adds transactions to a node's mempool, and gossips those that are new to it.
    pub(super) fn submit(&mut self, node: usize, transactions: &[Transaction]) -> Result<(), Violation> {
        let Some(process) = &mut self.nodes[node].process else { return Ok(()) };
        let new: Vec<_> =
            transactions.iter().filter(|one| process.executor.insert(one, self.now_ms)).cloned().collect();
        if new.is_empty() {
            return Ok(());
        }
        new.iter().for_each(|transaction| self.offer_probe(node, transaction));
        let count = self.nodes.len();
        let first = self.random.below(count as u64) as usize;
        let others = (first..first + count).map(|to| to % count).filter(|to| *to != node);
        let new = Wire::Transactions(new.into());
        for to in others.take(GOSSIP_MAX) {
            self.send(node, to, new.clone());
        }
        self.tell_pending(node)
    }

    /// Reports the pending transactions to a node's core. Like a real node, it does so on every change,
    /// commit and new transaction.
    pub(super) fn tell_pending(&mut self, node: usize) -> Result<(), Violation> {
        let clock = self.clock_for_changes(node);
        let Some(executor) = self.nodes[node].executor() else { return Ok(()) };
        let pending = self.paced(node, executor.pending(clock));
        let Some(process) = &mut self.nodes[node].process else { return Ok(()) };
        if pending == Pending::Nothing && process.executor.told == Pending::Nothing {
            return Ok(());
        }
        process.executor.told = pending;
        self.step(node, Input::Pending(pending))
    }
}
