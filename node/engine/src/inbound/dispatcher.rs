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
use super::peer_rate_limit::{Credit, Spending};
use super::request_server::Server;
use crate::consensus::message_verifier::{Frames, Judge, Verifier};
use crate::error::EngineError;
use crate::mempool::intake::IntakeHandle;
use crate::mempool::transaction_cache::{Delivery, DueVerdict, VerifiedTransactions};
use crate::messages::PeerNews;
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
    judge: Judge,
    /// The input queues of the verifier thread.
    frames: Frames,
    core: mpsc::Sender<PeerNews>,
    inlet: IntakeHandle,
    server: Server,
    spending: Spending,
    tempo: CommitLatency,
    network: Network,
}

impl Dispatcher {
    /// Starts the dispatcher task and the verifier thread, which sit between the network and the consensus
    /// core.
    pub(crate) fn start(
        verifier: Verifier,
        events: mpsc::Receiver<Event>,
        server: Server,
        known: VerifiedTransactions,
        wants_gossip: WantsGossip,
        tempo: CommitLatency,
        fatal: &Fatal,
    ) -> Result<(), EngineError> {
        let Verifier { judge, core, ingest, filler, .. } = &verifier;
        let inlet = IntakeHandle { known, ingest: ingest.clone(), metrics: judge.metrics.clone() };
        let judge = judge.clone();
        let core = core.clone();
        let network = filler.network().clone();
        let frames = verifier.start(inlet.clone(), fatal)?;
        let this = Self {
            wants_gossip,
            judge,
            frames,
            core,
            inlet,
            server,
            spending: Spending::default(),
            tempo,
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
                    let _ = self.core.try_send(PeerNews::Connected(peer));
                }
                Event::Disconnected(peer) => {
                    tracing::info!(%peer, "a peer disconnected");
                    let _ = self.core.try_send(PeerNews::Disconnected(peer));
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
        self.spending.committed(self.tempo.tip());
        let credit = self.spending.charge(from, work, Instant::now());
        if credit == Credit::Lost {
            self.network.refuse(from, "it exceeded the rate limit for consensus messages");
            return true;
        }
        if credit == Credit::Good && Frame::is_short_message(&frame) {
            match self.core.try_reserve() {
                Ok(place) => {
                    match self.judge.short(from, &frame) {
                        Ok(heard) => place.send(heard),
                        Err(unheard) => unheard.blame(from, &self.network),
                    }
                    return true;
                }
                Err(TrySendError::Full(())) => {}
                Err(TrySendError::Closed(())) => return false,
            }
        }
        if credit == Credit::Good
            && Frame::is_short_batch(&frame)
            && let Ok(Frame::Transactions(batch)) = decode(&frame)
        {
            self.inlet.bring_untold(from, batch, frame);
            return true;
        }
        self.frames.push(from, work, frame)
    }

    /// Queues a gossiped batch for validation. If the peer's queue is full, the batch is dropped and not
    /// propagated. Its transactions arrive again by another route.
    fn gossip(&self, from: NetworkKey, bytes: Bytes, verdict: GossipVerdict) {
        if !(self.wants_gossip)() || !self.inlet.has_room(from) {
            return;
        }
        match decode::<Batch>(&bytes).map(Batch::into_inner) {
            Ok(transactions) => {
                let verdict = Some(DueVerdict { handle: verdict, is_whole: true });
                self.inlet.bring(Delivery { from, transactions, verdict, bytes });
            }
            Err(_) => verdict.reject(),
        }
    }
}
