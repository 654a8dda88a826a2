//! Turns peers' messages into inputs for the core. Votes are verified here, and only if they can still count (R59).

use super::Core;
use crate::messages::PeerNews;
use quorate_consensus::{Input, Message, Peer};
use quorate_p2p::NetworkKey;
use std::time::Instant;

impl Core {
    pub(super) async fn hear(&mut self, heard: PeerNews) {
        let Some(input) = self.input(heard) else { return };
        if let Input::Message(message) = &input {
            for vote in self.replica.needs_first(message.get()) {
                let signer = vote.signer(&self.context.borrow()).and_then(|seat| self.seats.key(seat));
                if let Some(PeerNews::Message(vote)) = signer.and_then(|from| self.verify(from, vote)) {
                    self.step(Input::Message(vote)).await;
                }
            }
        }
        self.step(input).await;
    }

    fn verify(&self, from: NetworkKey, vote: Message) -> Option<PeerNews> {
        let verdict = self.judge.message(from, vote, Instant::now());
        verdict.map_err(|unheard| unheard.blame(from, &self.outlet.network)).ok()
    }

    /// Converts a peer's message into an input for the core. Returns `None` if it concerns no validator, or
    /// if it is a vote that is deferred or invalid.
    fn input(&mut self, heard: PeerNews) -> Option<Input> {
        Some(match heard {
            PeerNews::Vote(from, vote) => {
                if self.seats.seat_of(from).is_some_and(|seat| self.replica.set_aside(seat, &vote)) {
                    self.tracker.note_message(&vote);
                    return None;
                }
                self.input(self.verify(from, *vote)?)?
            }
            PeerNews::Message(message) => Input::Message(message),
            PeerNews::Connected(peer) => Input::Connected(self.seats.seat_of(peer)?),
            PeerNews::Disconnected(peer) => Input::Disconnected(self.seats.seat_of(peer)?),
            PeerNews::OtherEpoch(from, epoch) => {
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
