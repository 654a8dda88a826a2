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

use super::peer_rate_limit::{self, PeerRateLimiter, RateStatus};
use super::request_server::Server;
use crate::consensus::compact_proposals::{self, ProposalAssembler};
use crate::consensus::message_verifier::{Frames, MessageVerifier, VerifierThread};
use crate::error::EngineError;
use crate::mempool::announcements::{self, Puller};
use crate::mempool::intake::IntakeHandle;
use crate::mempool::transaction_cache::{Delivery, DueVerdict};
use crate::messages::{MempoolJob, PeerEvent};
use crate::network::wire_format::{Batch, Frame};
use crate::runtime::claims::Claims;
use crate::runtime::failure::Fatal;
use crate::runtime::mailbox::Mailbox;
use crate::telemetry::commit_latency::CommitLatency;
use bytes::Bytes;
use quorate_ledger::Reader;
use quorate_p2p::{Event, GossipVerdict, Network, NetworkKey};
use quorate_types::BlockHash;
use quorate_types::codec::decode;
use std::time::Instant;
use tokio::sync::mpsc;
use tokio::sync::mpsc::error::TrySendError;

/// A function that returns whether this node accepts gossiped transactions now, which it does not while it
/// catches up.
pub(crate) type WantsGossip = Box<dyn Fn() -> bool + Send>;

/// The handles to the tasks that receive the network's events.
pub(crate) struct Dispatcher {
    pub(crate) network: Network,
    pub(crate) reader: Reader,
    pub(crate) wants_gossip: WantsGossip,
    pub(crate) message_verifier: MessageVerifier,
    pub(crate) core: mpsc::Sender<PeerEvent>,
    pub(crate) intake: IntakeHandle,
    pub(crate) mempool: Mailbox<MempoolJob>,
    pub(crate) server: Server,
    pub(crate) commit_latency: CommitLatency,
    /// The blocks whose compact proposals are being reconstructed, so that block sync does not fetch them too.
    pub(crate) completing: Claims<BlockHash>,
}

impl Dispatcher {
    /// Starts the dispatcher task and the verifier thread, which sit between the network and the consensus
    /// core.
    pub(crate) fn start(self, events: mpsc::Receiver<Event>, fatal: &Fatal) -> Result<(), EngineError> {
        let frames = self.verifier_thread().start(fatal)?;
        tokio::spawn(fatal.task("dispatcher", self.run(events, frames)));
        Ok(())
    }

    fn verifier_thread(&self) -> VerifierThread {
        let sources = compact_proposals::Sources {
            chain: self.reader.chain(),
            known: self.intake.known.clone(),
            network: self.network.clone(),
            metrics: self.intake.metrics.clone(),
        };
        VerifierThread {
            message_verifier: self.message_verifier.clone(),
            core: self.core.clone(),
            intake: self.intake.clone(),
            network: self.network.clone(),
            assembler: ProposalAssembler::new(
                sources,
                self.commit_latency.clone(),
                self.core.clone(),
                self.completing.clone(),
            ),
            puller: Puller::new(announcements::Sources {
                network: self.network.clone(),
                intake: self.intake.clone(),
                mempool: self.mempool.clone(),
                reader: self.reader.clone(),
            }),
        }
    }

    /// Routes network events until the network or the consensus core stops. `frames` are the input queues of the verifier thread.
    async fn run(self, mut events: mpsc::Receiver<Event>, frames: Frames) {
        let mut limiter = PeerRateLimiter::default();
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
                    if !self.direct(from, frame, &mut limiter, &frames) {
                        return;
                    }
                }
                Event::Gossip { from, batch, verdict } => self.gossip(from, batch, verdict),
                Event::Request { from, request, responder } => self.server.answer(from, &request, responder),
            }
        }
    }

    /// Routes a frame that a peer has sent directly. Returns `false` if the receiving task has stopped.
    fn direct(&self, from: NetworkKey, frame: Bytes, limiter: &mut PeerRateLimiter, frames: &Frames) -> bool {
        let work = peer_rate_limit::signatures(&frame);
        limiter.committed(self.commit_latency.tip());
        let rate = limiter.charge(from, work, Instant::now());
        if rate == RateStatus::Banned {
            self.network.refuse(from, "it exceeded the rate limit for consensus messages");
            return true;
        }
        if rate == RateStatus::Allowed && Frame::is_short_message(&frame) {
            match self.core.try_reserve() {
                Ok(place) => {
                    match self.message_verifier.short(from, &frame) {
                        Ok(event) => place.send(event),
                        Err(reason) => reason.blame(from, &self.network),
                    }
                    return true;
                }
                Err(TrySendError::Full(())) => {}
                Err(TrySendError::Closed(())) => return false,
            }
        }
        if rate == RateStatus::Allowed
            && Frame::is_short_batch(&frame)
            && let Ok(Frame::Transactions(batch)) = decode(&frame)
        {
            self.intake.enqueue_ungossiped(from, batch, frame);
            return true;
        }
        frames.push(from, work, frame)
    }

    /// Queues a gossiped batch for validation. If the peer's queue is full, the batch is dropped and not
    /// propagated. Its transactions arrive again by another route.
    fn gossip(&self, from: NetworkKey, bytes: Bytes, verdict: GossipVerdict) {
        if !(self.wants_gossip)() || !self.intake.has_room(from) {
            return;
        }
        match decode::<Batch>(&bytes).map(Batch::into_inner) {
            Ok(transactions) => {
                // The batch is propagated only if all its transactions get validated, which `is_whole` tracks.
                let verdict = Some(DueVerdict { handle: verdict, is_whole: true });
                self.intake.enqueue(Delivery { from, transactions, verdict, bytes });
            }
            Err(_) => verdict.reject(),
        }
    }
}
