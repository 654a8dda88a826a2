//! Connects the Byzantine behaviours (`Fixture` implementations) to the simulator: calls their hooks and
//! sends their messages.

use super::scene::Scene;
use super::{Content, Fate, Fixture, Kind, Letter};
use crate::sim::chart::Mark;
use crate::sim::checker::Violation;
use crate::sim::signing::check;
use crate::sim::wire::Wire;
use crate::sim::world::{Event, World};
use quorate_consensus::message::verify_by;
use quorate_consensus::{Message, Unsigned};
use quorate_types::{Epoch, ValidatorIndex};
use std::sync::Arc;

/// Interval between a Byzantine validator's unprompted messages, in milliseconds.
pub(in super::super) const LIE_EVERY_MS: u64 = 120;
/// Counter name for Byzantine responses that were rejected because their proof was invalid.
const REFUSED_ANSWER: &str = "byzantine: refused answer";
/// Counter name for Byzantine messages that failed verification.
const REFUSED: &str = "byzantine: refused by verification";

impl World {
    pub(in super::super) fn is_byzantine(&self, node: usize) -> bool {
        self.coalition.contains(&node)
    }

    /// Returns the node whose validator identity `node` uses. That is `node` itself, except for the second of
    /// two twins (Byzantine nodes that share one validator key).
    pub(in super::super) fn identity(&self, node: usize) -> usize {
        self.twins.iter().find(|(_, second)| *second == node).map_or(node, |(first, _)| *first)
    }

    /// Returns the nodes that receive a message for `to`. If `to` has a twin (a second node with the same
    /// validator key), these are both twins or the one that is connected to the sender's half.
    pub(in super::super) fn of_twins(&self, from: usize, to: usize) -> [Option<usize>; 2] {
        match self.twins.iter().find(|(first, _)| *first == to) {
            Some((first, second)) if self.whole_twins => [Some(*first), Some(*second)],
            Some((_, second)) if self.hears_second(from) => [Some(*second), None],
            _ => [Some(to), None],
        }
    }

    /// Returns whether a node is in the half of the network that is connected to the second of two twins
    /// (nodes that share one validator key). The halves change periodically.
    fn hears_second(&self, node: usize) -> bool {
        const SAME_HALVES_MS: u64 = 1_500;
        let shift = (self.now_ms / SAME_HALVES_MS) as usize;
        (node + shift) / 2 % 2 == 1
    }

    /// Returns whether a message from `from`, which may be a twin (one of two nodes with the same validator
    /// key), can reach `to`.
    fn is_in_touch(&self, from: usize, to: usize) -> bool {
        match self.twins.iter().find(|(first, second)| *first == from || *second == from) {
            Some((_, second)) => self.whole_twins || self.hears_second(to) == (*second == from),
            None => true,
        }
    }

    /// Calls `ask` with a node's Byzantine behaviour and the information available to it. Returns `None` if
    /// the node has no such behaviour to call.
    fn ask_liar<T>(
        &mut self,
        node: usize,
        ask: impl FnOnce(&mut dyn Fixture, &mut Scene<'_>) -> T,
    ) -> Option<T> {
        let identity = self.identity(node);
        let one = &mut self.nodes[node];
        let replica = one.replica()?;
        let epoch = replica.epoch();
        let view = replica.view();
        let tip = replica.tip().height;
        let seat = self.roster.seat(epoch, identity).map(|(seat, _)| seat)?;
        let clock_ms = one.now(self.now_ms).clock.0;
        let mut liar = one.liar.take()?;
        let context = &self.contexts[epoch.0 as usize];
        let mut scene = Scene {
            seat,
            context,
            view,
            tip,
            clock_ms,
            roster: &self.roster,
            coalition: &self.coalition,
            library: &self.library,
            random: &mut self.random,
            lies: 0,
        };
        let answer = ask(liar.fixture.as_mut(), &mut scene);
        let lies = scene.lies;
        if lies > 0 {
            *self.outcome.faults.entry(liar.kind.name()).or_default() += lies;
        }
        self.nodes[node].liar = Some(liar);
        Some(answer)
    }

    /// Decides whether a message from one node's core to another is sent, dropped, delayed or replaced.
    pub(in super::super) fn fate(&mut self, from: usize, to: usize, wire: &Wire) -> Fate {
        if !self.is_byzantine(from) {
            return Fate::Pass;
        }
        if !self.is_in_touch(from, to) {
            self.fired(Kind::Twins.name());
            return Fate::Drop;
        }
        // The same key from another node.
        if self.whole_twins && self.identity(from) != from {
            self.fired(Kind::Twins.name());
        }
        self.ask_liar(from, |fixture, scene| fixture.fate(scene, to, wire)).unwrap_or(Fate::Pass)
    }

    /// Returns the message that a node really signs for its core's request. A Byzantine node may replace it.
    pub(in super::super) fn liar_signs(&mut self, node: usize, unsigned: Unsigned) -> Unsigned {
        if !self.is_byzantine(node) {
            return unsigned;
        }
        let meant = unsigned.clone();
        self.ask_liar(node, |fixture, scene| fixture.signs(scene, unsigned)).unwrap_or(meant)
    }

    /// Verifies a Byzantine message as a receiver would. Returns `None` if verification rejects it.
    pub(in super::super) fn as_received(&mut self, wire: Wire) -> Option<Wire> {
        let Wire::Consensus(message) = wire else { return Some(wire) };
        let message = Arc::unwrap_or_clone(message).into_inner();
        let context = self.contexts.get(message.epoch().0 as usize)?;
        let verified = verify_by(message, context, check(self.settings.verify));
        if verified.is_err() {
            self.fired(REFUSED);
        }
        verified.ok().map(|message| Wire::Consensus(Arc::new(message)))
    }

    /// Records that node `to` rejected a response from node `from` because its proof was invalid.
    pub(in super::super) fn answer_refused(&mut self, from: usize, to: usize, why: &str) {
        self.note(Mark::At(to), || format!("refuses the answer of {from}: {why}"));
        // An honest one may answer too late, when the epoch has ended.
        if self.is_byzantine(from) {
            self.fired(REFUSED_ANSWER);
        }
    }

    /// Lets a Byzantine node send extra messages in reaction to one that its consensus core sent.
    pub(in super::super) fn liar_says(&mut self, node: usize, message: &Message) -> Result<(), Violation> {
        if !self.is_byzantine(node) {
            return Ok(());
        }
        self.library.learn(node, message);
        // Relayed messages do not trigger the fixture.
        let context = &self.contexts[message.epoch().0 as usize];
        if message.signer(context) != self.own_seat(node, message.epoch()) {
            return Ok(());
        }
        let letters = self.ask_liar(node, |fixture, scene| fixture.says(scene, message));
        self.post(node, letters.unwrap_or_default())
    }

    /// Lets a Byzantine node send extra messages in reaction to a received one.
    pub(in super::super) fn liar_hears(
        &mut self,
        from: usize,
        node: usize,
        message: &Message,
    ) -> Result<(), Violation> {
        if !self.is_byzantine(node) {
            return Ok(());
        }
        self.library.learn(from, message);
        let letters = self.ask_liar(node, |fixture, scene| fixture.hears(scene, message));
        self.post(node, letters.unwrap_or_default())
    }

    /// Lets a Byzantine node send unprompted messages, and schedules the next such tick.
    pub(in super::super) fn liar_idles(&mut self, node: usize) -> Result<(), Violation> {
        if self.is_byzantine(node) {
            self.after(LIE_EVERY_MS, Event::Lie { node });
        }
        let letters = self.ask_liar(node, |fixture, scene| fixture.idles(scene));
        self.post(node, letters.unwrap_or_default())
    }

    fn post(&mut self, node: usize, letters: Vec<Letter>) -> Result<(), Violation> {
        for Letter { to, what } in letters {
            let epoch = self.epoch(node);
            let identity = self.identity(node);
            let Some(seat) = self.roster.seat(epoch, identity) else { continue };
            let signer = &mut self.nodes[node].signer;
            let message = match what {
                Content::Known(message) => message,
                Content::Own(unsigned) => signer.sign(seat, unsigned),
                Content::Broken(unsigned) => break_signature(signer.sign(seat, unsigned)),
            };
            self.post_one(node, &to, message)?;
        }
        Ok(())
    }

    fn post_one(&mut self, node: usize, to: &[usize], message: Message) -> Result<(), Violation> {
        let Some(context) = self.contexts.get(message.epoch().0 as usize).cloned() else {
            // No node is in that epoch, so a receiver reacts by requesting blocks.
            let wire = Wire::UnknownEpoch(message.epoch());
            to.iter().for_each(|to| self.put(node, *to, wire.clone()));
            return Ok(());
        };
        let signer = message.signer(&context);
        let own = self.own_seat(node, context.epoch);
        // A node accepts such a message only directly from its signer.
        if message.is_first_hand() && signer != own {
            return Ok(());
        }
        let Ok(verified) = verify_by(message, &context, check(self.settings.verify)) else {
            self.fired(REFUSED);
            return Ok(());
        };
        let message = verified.get();
        if let Some(seat) = signer.filter(|signer| Some(*signer) == own) {
            self.monitor.translation.signed(seat.0.into(), message);
            self.checker.signed(seat, message, false)?;
        }
        self.library.learn(node, message);
        let wire = Wire::Consensus(Arc::new(verified));
        self.note(Mark::At(node), || format!("lies: {}", wire.describe()));
        for to in to {
            self.put(node, *to, wire.clone());
        }
        Ok(())
    }

    /// Returns a node's validator index in an epoch, if it is a validator then.
    pub(in super::super) fn own_seat(&self, node: usize, epoch: Epoch) -> Option<ValidatorIndex> {
        self.roster.seat(epoch, self.identity(node)).map(|(seat, _)| seat)
    }
}

/// Returns the message with one bit of its signature flipped.
fn break_signature(mut message: Message) -> Message {
    let signature = match &mut message {
        Message::Proposal(proposal) => &mut Arc::make_mut(proposal).signature,
        Message::Prepare(vote) => &mut vote.signature,
        Message::Commit(vote) => &mut vote.signature,
        Message::Ask(ask) => &mut ask.signature,
        Message::ViewChange(change) => &mut Arc::make_mut(change).claims.signature,
        Message::NewView(new_view) => &mut Arc::make_mut(new_view).signature,
        Message::Status(status) => &mut status.signature,
        Message::Suspect(suspect) => &mut suspect.signature,
        Message::Recall(recall) => &mut recall.signature,
        Message::Newest(newest) => &mut Arc::make_mut(newest).signature,
        // A certificate has no signature of its own, and no fixture breaks one this way.
        Message::Certificate(_) => return message,
    };
    signature.0[7] ^= 1;
    message
}
