//! Turns peers' messages into inputs for the core. Votes are verified here, and only if they can still affect the
//! outcome (rule R59 in `docs/internals/protocol.md`).

use super::Core;
use crate::messages::PeerEvent;
use quorate_consensus::{Input, Message, Peer};
use quorate_p2p::NetworkKey;
use std::time::Instant;

impl Core {
    pub(super) async fn on_peer_event(&mut self, event: PeerEvent) {
        let Some(input) = self.input(event) else { return };
        if let Input::Message(message) = &input {
            // Late votes are stored unverified. Those that this message conflicts with or asks for must be verified and
            // processed first.
            for vote in self.replica.needs_first(message.get()) {
                let signer = vote.signer(&self.context.borrow()).and_then(|index| self.validators.key(index));
                if let Some(PeerEvent::Message(vote)) = signer.and_then(|from| self.verify(from, vote)) {
                    self.step(Input::Message(vote)).await;
                }
            }
        }
        self.step(input).await;
    }

    fn verify(&self, from: NetworkKey, vote: Message) -> Option<PeerEvent> {
        let verdict = self.message_verifier.message(from, vote, Instant::now());
        verdict.map_err(|reason| reason.blame(from, &self.broadcaster.network)).ok()
    }

    /// Converts a peer's message into an input for the core. Returns `None` if it concerns no validator, or
    /// if it is a vote that is deferred or invalid.
    fn input(&mut self, event: PeerEvent) -> Option<Input> {
        Some(match event {
            PeerEvent::Vote(from, vote) => {
                // `set_aside` stores a vote unverified if it is too late to affect the outcome, and returns whether it did.
                if self.validators.index_of(from).is_some_and(|index| self.replica.set_aside(index, &vote)) {
                    self.tracker.note_message(&vote);
                    return None;
                }
                self.input(self.verify(from, *vote)?)?
            }
            PeerEvent::Message(message) => Input::Message(message),
            PeerEvent::Connected(peer) => Input::Connected(self.validators.index_of(peer)?),
            PeerEvent::Disconnected(peer) => Input::Disconnected(self.validators.index_of(peer)?),
            PeerEvent::OtherEpoch(from, epoch) => {
                let known = self.peers.iter().position(|peer| *peer == from);
                let number = known.unwrap_or_else(|| {
                    self.peers.push(from);
                    self.peers.len() - 1
                });
                Input::OtherEpoch { peer: Peer(number as u64), epoch }
            }
        })
    }
}
