//! The task that reads network events and routes each to the task that handles it.
//!
//! It never waits for another task. Work that cannot start yet is queued per peer, and the network layer bounds each peer's
//! queued bytes.
//!
//! ```text
//!   votes, and other short messages (verified here) ─────────────────────────► consensus driver
//!   a few transactions ──────────────────────────────────► queue per peer ──► transaction intake
//!   proposals, relayed transactions, peers over budget ──► queue per peer ──► message verifier
//!   gossip ──────────────────────────────────────────────► queue per peer ──► transaction intake
//!   requests ────────────────────────────────────────────────────────────────► request server
//! ```

#[cfg(test)]
mod hostile_tests;

use super::peer_rate_limit;
use super::peer_rate_limit::{PeerRateLimiter, RateStatus};
use super::request_server::Server;
use crate::consensus::message_verifier::{Frames, MessageVerifier, VerifierThread};
use crate::error::EngineError;
use crate::mempool::intake::IntakeHandle;
use crate::mempool::transaction_cache::{Delivery, DueVerdict, VerifiedTransactions};
use crate::messages::PeerEvent;
use crate::network::wire_format::{Batch, Frame};
use crate::runtime::failure::Fatal;
use crate::telemetry::commit_latency::CommitLatency;
use bytes::Bytes;
use quorate_p2p::{Event, GossipVerdict, Network, NetworkKey};
use quorate_types::codec::decode;
use std::time::Instant;
use tokio::sync::mpsc;
use tokio::sync::mpsc::error::TrySendError;

/// A function that returns whether this node accepts gossiped transactions now, which it does not while it
/// catches up.
pub(crate) type WantsGossip = Box<dyn Fn() -> bool + Send>;

pub(crate) struct Dispatcher {
    wants_gossip: WantsGossip,
    message_verifier: MessageVerifier,
    /// The input queues of the verifier thread.
    frames: Frames,
    core: mpsc::Sender<PeerEvent>,
    intake: IntakeHandle,
    server: Server,
    spending: PeerRateLimiter,
    commit_latency: CommitLatency,
    network: Network,
}

impl Dispatcher {
    /// Starts the dispatcher task and the verifier thread, which sit between the network and the consensus
    /// core.
    pub(crate) fn start(
        verifier: VerifierThread,
        events: mpsc::Receiver<Event>,
        server: Server,
        known: VerifiedTransactions,
        wants_gossip: WantsGossip,
        commit_latency: CommitLatency,
        fatal: &Fatal,
    ) -> Result<(), EngineError> {
        let VerifierThread { message_verifier, core, ingest, filler, .. } = &verifier;
        let intake =
            IntakeHandle { known, ingest: ingest.clone(), metrics: message_verifier.metrics.clone() };
        let message_verifier = message_verifier.clone();
        let core = core.clone();
        let network = filler.network().clone();
        let frames = verifier.start(intake.clone(), fatal)?;
        let this = Self {
            wants_gossip,
            message_verifier,
            frames,
            core,
            intake,
            server,
            spending: PeerRateLimiter::default(),
            commit_latency,
            network,
        };
        tokio::spawn(fatal.task("dispatcher", this.run(events)));
        Ok(())
    }

    /// Routes network events until the network or the consensus core stops.
    async fn run(mut self, mut events: mpsc::Receiver<Event>) {
        while let Some(event) = events.recv().await {
            match event {
                // This is only a hint for the core, and is dropped if its queue is full.
                Event::Connected(peer) => {
                    tracing::info!(%peer, "a peer connected");
                    let _ = self.core.try_send(PeerEvent::Connected(peer));
                }
                Event::Disconnected(peer) => {
                    tracing::info!(%peer, "a peer disconnected");
                    let _ = self.core.try_send(PeerEvent::Disconnected(peer));
                }
                Event::Direct { from, frame } => {
                    if !self.direct(from, frame) {
                        return;
                    }
                }
                Event::Gossip { from, batch, verdict } => self.gossip(from, batch, verdict),
                Event::Request { from, request, responder } => self.server.answer(from, &request, responder),
            }
        }
    }

    /// Routes a frame that a peer has sent directly. Returns `false` if the receiving task has stopped.
    fn direct(&mut self, from: NetworkKey, frame: Bytes) -> bool {
        let work = peer_rate_limit::signatures(&frame);
        self.spending.committed(self.commit_latency.tip());
        let credit = self.spending.charge(from, work, Instant::now());
        if credit == RateStatus::Banned {
            self.network.refuse(from, "it exceeded the rate limit for consensus messages");
            return true;
        }
        if credit == RateStatus::Allowed && Frame::is_short_message(&frame) {
            match self.core.try_reserve() {
                Ok(place) => {
                    match self.message_verifier.short(from, &frame) {
                        Ok(event) => place.send(event),
                        Err(unheard) => unheard.blame(from, &self.network),
                    }
                    return true;
                }
                Err(TrySendError::Full(())) => {}
                Err(TrySendError::Closed(())) => return false,
            }
        }
        if credit == RateStatus::Allowed
            && Frame::is_short_batch(&frame)
            && let Ok(Frame::Transactions(batch)) = decode(&frame)
        {
            self.intake.enqueue_ungossiped(from, batch, frame);
            return true;
        }
        self.frames.push(from, work, frame)
    }

    /// Queues a gossiped batch for validation. If the peer's queue is full, the batch is dropped and not
    /// propagated. Its transactions arrive again by another route.
    fn gossip(&self, from: NetworkKey, bytes: Bytes, verdict: GossipVerdict) {
        if !(self.wants_gossip)() || !self.intake.has_room(from) {
            return;
        }
        match decode::<Batch>(&bytes).map(Batch::into_inner) {
            Ok(transactions) => {
                let verdict = Some(DueVerdict { handle: verdict, is_whole: true });
                self.intake.enqueue(Delivery { from, transactions, verdict, bytes });
            }
            Err(_) => verdict.reject(),
        }
    }
}
