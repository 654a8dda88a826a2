//! Decodes and verifies frames from peers.
//!
//! Short messages are verified on the task that reads them and votes on the consensus driver's task, because waking another
//! thread costs as much as a signature. Longer frames are verified on a separate thread, in arrival order.

use super::compact_proposals::ProposalAssembler;
use super::core_queue::hand_over;
use crate::error::EngineError;
#[cfg(test)]
use crate::injected_bugs::{InjectedBug, is_injected};
use crate::key_tables;
use crate::mempool::announcements::{Puller, Urgency};
use crate::mempool::intake::IntakeHandle;
use crate::messages::{PeerEvent, find_validator};
use crate::network::wire_format::{BATCH_BYTES_MAX, Frame};
use crate::runtime::failure::Fatal;
use crate::runtime::fair_queue::{Lanes, Load};
use crate::telemetry::metrics::{Metrics, Stage};
use bytes::Bytes;
use parking_lot::Mutex;
use quorate_consensus::Message;
use quorate_consensus::message::{CompactProposal, EpochContext, Invalid, verify_by};
use quorate_p2p::{Network, NetworkKey, PEER_BYTES_MAX};
use quorate_types::codec::decode;
use std::sync::Arc;
use std::time::Instant;
use tokio::runtime::Handle;
use tokio::sync::mpsc::error::TrySendError;
use tokio::sync::{mpsc, watch};

/// The maximum size of a frame of relayed transactions, which consists of a batch, its length (4 bytes) and the frame
/// tag (1 byte).
const RELAYED_BYTES_MAX: usize = BATCH_BYTES_MAX + 5;

/// The reason why a frame is not passed to the consensus core.
pub(crate) enum DropReason {
    /// The frame was meant for another task, or is irrelevant.
    Irrelevant,
    /// The frame cannot be decoded or is invalid. The sender is not blamed, because it may run a newer
    /// release or have relayed another node's message.
    Invalid(String),
    /// The frame is one that no honest peer sends.
    Byzantine(&'static str),
}

impl DropReason {
    /// Bans the sender of a provably bad frame, and logs a warning for one that is merely invalid.
    pub(crate) fn blame(self, peer: NetworkKey, network: &Network) {
        match self {
            Self::Irrelevant => {}
            Self::Invalid(error) => tracing::warn!(%peer, %error, "dropped an invalid message from a peer"),
            Self::Byzantine(why) => network.refuse(peer, why),
        }
    }
}

/// Verifies peers' messages before they reach the consensus core.
#[derive(Clone)]
pub(crate) struct MessageVerifier {
    /// The consensus core's current epoch, against whose validator set messages are verified.
    pub(crate) context: watch::Receiver<Arc<EpochContext>>,
    pub(crate) metrics: Metrics,
}

impl MessageVerifier {
    /// Decodes and verifies a short message, and returns the event for the consensus core.
    pub(crate) fn short(&self, from: NetworkKey, frame: &[u8]) -> Result<PeerEvent, DropReason> {
        let began = Instant::now();
        match decode::<Frame>(frame) {
            Ok(Frame::Consensus(vote @ (Message::Prepare(_) | Message::Commit(_)))) => {
                Ok(PeerEvent::Vote(from, Box::new(vote)))
            }
            Ok(Frame::Consensus(message)) => self.message(from, message, began),
            Ok(_) => Err(DropReason::Irrelevant),
            Err(error) => Err(DropReason::Invalid(error.to_string())),
        }
    }

    /// Verifies a consensus message of any size, and returns the event for the consensus core.
    pub(crate) fn message(
        &self,
        from: NetworkKey,
        message: Message,
        began: Instant,
    ) -> Result<PeerEvent, DropReason> {
        let context = Arc::clone(&self.context.borrow());
        let signer = message.signer(&context).and_then(|index| context.set.get(index));
        let own = signer.is_some_and(|validator| validator.network.0 == from.0);
        // Some kinds of message count only if their signer sends them, and must not be relayed.
        if message.is_first_hand() && !own {
            let other = message.epoch() != context.epoch;
            return if other {
                Ok(PeerEvent::OtherEpoch(from, message.epoch()))
            } else {
                Err(DropReason::Irrelevant)
            };
        }
        #[cfg(test)]
        if is_injected(InjectedBug::UnsignedVotes) {
            return Ok(PeerEvent::Message(quorate_consensus::Verified::vouched(message)));
        }
        match verify_by(message, &context, key_tables::strict) {
            Ok(verified) => {
                self.metrics.stage(Stage::Frame, began);
                Ok(PeerEvent::Message(verified))
            }
            Err(Invalid::Epoch(epoch)) => Ok(PeerEvent::OtherEpoch(from, epoch)),
            Err(_) if own => {
                Err(DropReason::Byzantine("it sent a consensus message of its own that failed verification"))
            }
            Err(error) => Err(DropReason::Invalid(error.to_string())),
        }
    }
}

/// The frames that wait for the verifier thread, in one queue per peer.
pub(crate) struct Frames {
    lanes: Arc<Mutex<Lanes<Bytes>>>,
    /// Wakes the verifier thread when a frame has been queued.
    wake: mpsc::Sender<()>,
}

impl Frames {
    /// Queues a frame for verification. Returns `false` if the verifier thread has ended.
    pub(crate) fn push(&self, from: NetworkKey, signatures: u32, frame: Bytes) -> bool {
        let load = Load { bytes: frame.len(), what: frame, work: signatures.into() };
        // The queue cannot be full, because the network layer stops reading from a peer before that.
        let _ = self.lanes.lock().push(from, load);
        !matches!(self.wake.try_send(()), Err(TrySendError::Closed(())))
    }
}

/// The thread that verifies peers' longer frames, such as proposals, before they reach the consensus core.
pub(crate) struct VerifierThread {
    pub(crate) message_verifier: MessageVerifier,
    pub(crate) core: mpsc::Sender<PeerEvent>,
    pub(crate) intake: IntakeHandle,
    pub(crate) network: Network,
    /// Turns compact proposals, which list only short transaction ids, into full ones.
    pub(crate) assembler: ProposalAssembler,
    /// Fetches the transactions that peers announce by id.
    pub(crate) puller: Puller,
}

impl VerifierThread {
    /// Starts the verifier thread and returns its input queues.
    pub(crate) fn start(self, fatal: &Fatal) -> Result<Frames, EngineError> {
        let (wake, waiting) = mpsc::channel(1);
        let lanes = Arc::new(Mutex::new(Lanes::new(PEER_BYTES_MAX)));
        let frames = Frames { lanes: Arc::clone(&lanes), wake };
        let runtime = Handle::current();
        fatal.thread("verifier", move || self.run(&lanes, waiting, &runtime))?;
        Ok(frames)
    }

    /// Verifies queued frames until the network shuts down.
    fn run(mut self, lanes: &Mutex<Lanes<Bytes>>, mut waiting: mpsc::Receiver<()>, runtime: &Handle) {
        let next = || lanes.lock().pop();
        while waiting.blocking_recv().is_some() {
            while let Some((from, frame)) = next() {
                let event = match self.verify_frame(from, &frame) {
                    Ok(event) => event,
                    Err(reason) => {
                        reason.blame(from, &self.network);
                        continue;
                    }
                };
                let core = &self.core;
                let handed_over = if Frame::is_short_message(&frame) {
                    core.blocking_send(event).is_ok()
                } else {
                    runtime.block_on(hand_over(core, event)).is_ok()
                };
                if !handed_over {
                    return;
                }
            }
        }
    }

    fn verify_frame(&mut self, from: NetworkKey, frame: &Bytes) -> Result<PeerEvent, DropReason> {
        if frame.first() == Some(&Frame::TRANSACTIONS) {
            if frame.len() > RELAYED_BYTES_MAX {
                return Err(DropReason::Invalid(format!(
                    "the transaction batch has {} bytes, which exceeds the size limit",
                    frame.len()
                )));
            }
            if !self.intake.has_room(from) {
                return Err(DropReason::Irrelevant);
            }
        }
        let began = Instant::now();
        match decode::<Frame>(frame) {
            Ok(Frame::Consensus(message)) => self.message_verifier.message(from, message, began),
            Ok(Frame::Proposal(proposal)) => self.proposal(from, proposal, began),
            // If the peer's queue is full, the transactions are dropped. Their origin sends them again.
            Ok(Frame::Transactions(batch)) => {
                self.intake.enqueue_ungossiped(from, batch, frame.clone());
                Err(DropReason::Irrelevant)
            }
            Ok(Frame::Announcement(ids)) => {
                self.puller.announced(from, ids, Urgency::Repetition);
                Err(DropReason::Irrelevant)
            }
            // A probe is an announcement whose sender measures how fast this node, as the primary, proposes the transactions.
            Ok(Frame::Probe(ids)) => {
                self.puller.announced(from, ids, Urgency::Probe);
                Err(DropReason::Irrelevant)
            }
            Err(error) => Err(DropReason::Invalid(error.to_string())),
        }
    }

    fn proposal(
        &mut self,
        from: NetworkKey,
        proposal: CompactProposal,
        began: Instant,
    ) -> Result<PeerEvent, DropReason> {
        let context = Arc::clone(&self.message_verifier.context.borrow());
        let verified = match proposal.verify(&context) {
            Ok(verified) => verified,
            Err(Invalid::Epoch(epoch)) => return Ok(PeerEvent::OtherEpoch(from, epoch)),
            Err(error) => return Err(DropReason::Invalid(error.to_string())),
        };
        let CompactProposal { epoch, view, .. } = verified.get();
        let primary = context.set.get(context.set.primary(*epoch, *view));
        let is_relayed = primary.is_none_or(|validator| validator.network.0 != from.0);
        if find_validator(&context.set, from).is_none() {
            return Err(DropReason::Irrelevant);
        }
        let whole = self.assembler.fill(from, verified, is_relayed).ok_or(DropReason::Irrelevant)?;
        self.message_verifier.metrics.stage(Stage::Frame, began);
        Ok(PeerEvent::Message(whole))
    }
}
