//! The task that owns the consensus core. It turns events into inputs for the core and carries out the core's effects.
//!
//! The core is `Replica`, a PBFT state machine without I/O. An epoch is a period with one validator set. The vote log
//! is the durable record of this validator's votes, which keeps it from signing twice.

mod batch_requests;
mod block_interval;
mod consensus_key_rotation;
mod fetched_blocks;
mod link_measurements;
mod peer_messages;
mod primary_handover;
mod start_gate;

pub(crate) use start_gate::StartGate;

use super::message_verifier::MessageVerifier;
use super::vote_log_writer::VoteLogHandle;
use super::vote_tracker::VoteTracker;
use super::{compact_proposals, evidence_store};
use crate::mempool::transaction_cache::VerifiedTransactions;
use crate::messages::{
    BatchRequest, CoreStatus, DiskLow, Job, MempoolJob, PeerEvent, Probe, Progress, ReplicaRequest, SyncJob,
    ValidatorKeys,
};
use crate::network::transaction_broadcast::TransactionSender;
use crate::network::wire_format::Frame;
use crate::runtime::clock;
use crate::runtime::contract_time::ContractTime;
use crate::runtime::failure::Fatal;
use crate::runtime::mailbox::Mailbox;
use crate::telemetry::commit_latency::CommitLatency;
use crate::telemetry::transaction_trace;
use bytes::Bytes;
use quorate_consensus::message::{EpochContext, Proposal};
use quorate_consensus::{
    Effect, Hint, Input, Message, Now, Outgoing, Peer, Phase, Replica, Time, Unsigned, Verified,
};
use quorate_governance::check_trust;
use quorate_ledger::Reader;
use quorate_p2p::NetworkKey;
use quorate_types::codec::encode;
use quorate_types::proof::TrustedCheckpoint;
use quorate_types::{Epoch, TransactionId, ValidatorIndex};
use std::collections::VecDeque;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::sync::{mpsc, oneshot, watch};

const VOTE_LOG_INCOMPLETE: &str = "this validator's vote log is incomplete, so it follows the chain without \
    voting. Rotate its keys with `quorate validator renew`";
const HALTED: &str = "this node has stopped voting because its own chain or execution result contradicts a \
    certificate. Keep its directory for analysis, and see docs/operating/troubleshooting.md";

impl CoreStatus {
    pub(crate) fn of(replica: &Replica, validators: ValidatorKeys, disk_low: DiskLow) -> Self {
        let halted = replica.halted().map(|halt| halt.to_string()).or(disk_low);
        let record_lost = replica.has_lost_record().then(|| {
            "other nodes hold signatures of this validator that are missing from its vote log, so it probably runs \
             from an old copy of its disk. Give it new keys with `quorate validator renew`"
                .to_owned()
        });
        Self {
            epoch: replica.epoch(),
            validators,
            me: replica.own_index(),
            view: replica.view(),
            primary: replica.primary(),
            voting: replica.own_index().is_some() && replica.phase() == Phase::Normal && halted.is_none(),
            cannot_sign: false,
            is_confirmed: !replica.is_checking_vote_log(),
            halted,
            record_lost,
        }
    }
}

/// The wall clock, and the monotonic clock of the core's timers. The latter is paused while contracts
/// execute.
#[derive(Clone, Debug)]
pub(crate) struct Clock {
    origin: Instant,
    pub(crate) contract_time: ContractTime,
}

impl Clock {
    pub(crate) fn start() -> Self {
        Self { origin: clock::monotonic(), contract_time: ContractTime::default() }
    }

    pub(crate) fn now(&self) -> Now {
        let elapsed = self.contract_time.elapsed_outside_contracts(self.origin);
        let time = Time(u64::try_from(elapsed.as_millis()).unwrap_or(u64::MAX));
        Now { time, clock: clock::now() }
    }

    /// Returns the earliest instant at which the core's clock can show `time`. If contracts execute meanwhile, the core is woken
    /// too early and sets the same deadline again.
    fn instant(&self, time: Time) -> tokio::time::Instant {
        // The extra millisecond keeps the timer's rounding from waking the core too early.
        let left = Duration::from_millis(time.0 + 1)
            .saturating_sub(self.contract_time.elapsed_outside_contracts(self.origin));
        clock::real_instant(clock::monotonic() + left).into()
    }
}

/// The consensus core, together with the handles that carry out its effects.
pub(crate) struct Core {
    pub(crate) replica: Replica,
    pub(crate) clock: Clock,
    /// The trusted checkpoint: an epoch, and the hash that the chain's validator set must have in that epoch.
    pub(crate) trust: Option<TrustedCheckpoint>,
    pub(crate) fatal: Fatal,
    pub(crate) validators: ValidatorKeys,
    /// Publishes the current epoch to the tasks that verify messages.
    pub(crate) context: watch::Sender<Arc<EpochContext>>,
    /// The peers that have sent a message of another epoch, indexed by the number that identifies them to the
    /// core. The list is short because only allowlisted peers can connect.
    pub(crate) peers: Vec<NetworkKey>,
    pub(crate) message_verifier: MessageVerifier,
    pub(crate) commit_latency: CommitLatency,
    pub(crate) reader: Reader,
    /// The directory that holds evidence of double signing.
    pub(crate) evidence: PathBuf,
    pub(crate) broadcaster: TransactionSender,
    /// The cache of transactions with verified signatures, and of this node's recent proposals.
    pub(crate) known: VerifiedTransactions,
    pub(crate) votes: VoteLogHandle,
    pub(crate) executor: std::sync::mpsc::Sender<Job>,
    pub(crate) mempool: Mailbox<MempoolJob>,
    pub(crate) sync: mpsc::Sender<SyncJob>,
    pub(crate) status: watch::Sender<CoreStatus>,
    /// Queries and requests from other tasks to the replica.
    pub(crate) replica_requests: mpsc::Receiver<ReplicaRequest>,
    /// The transactions by which the core measures how fast the primary proposes.
    pub(crate) probes: mpsc::Receiver<Probe>,
    pub(crate) mempool_status: watch::Receiver<Progress>,
    /// When the consensus core was last given measurements of the network links to other validators.
    pub(crate) measured_at: Option<Instant>,
    /// This node's own signed messages, queued to be fed back into the core.
    pub(crate) own: VecDeque<Input>,
    pub(crate) fetched: fetched_blocks::Fetched,
    /// The requests for a proposal's transactions that the mempool has not answered yet, the oldest first.
    pub(crate) batches: VecDeque<BatchRequest>,
    /// Holds back the inputs that would let the core vote, until the checks after a start have finished.
    pub(crate) gate: StartGate,
    pub(crate) tracker: VoteTracker,
    /// The reason why the node is paused, such as low disk space. The core does not run while it is set.
    pub(crate) disk_low: watch::Receiver<DiskLow>,
}

impl ReplicaRequest {
    fn answer(self, replica: &Replica) {
        match self {
            Self::Summary(answer) => drop(answer.send(replica.summary())),
            Self::InFlight(answer) => drop(answer.send((replica.tip().clone(), replica.in_flight()))),
            Self::HandOver(answer) => drop(answer.send(replica.is_handing_over())),
            Self::GiveLeaseBack(answer) => drop(answer.send(())),
        }
    }
}

/// The handle to the running consensus core. The core stops when this is dropped.
pub(crate) struct RunningCore {
    /// The consensus core's current epoch.
    pub(crate) context: watch::Receiver<Arc<EpochContext>>,
    pub(crate) status: watch::Receiver<CoreStatus>,
    pub(crate) replica_requests: mpsc::Sender<ReplicaRequest>,
    pub(crate) votes: VoteLogHandle,
    stop: oneshot::Sender<()>,
    task: tokio::task::JoinHandle<()>,
}

impl RunningCore {
    pub(crate) async fn stop(self) {
        drop(self.stop);
        let _ = self.task.await;
    }
}

impl Core {
    /// Starts the driver's task. `answers` carries the responses of this node's own threads to the core's
    /// effects, so the effects in flight bound it. `messages` comes from the network and is a bounded
    /// channel.
    pub(crate) fn start(
        self,
        first: Vec<Effect>,
        answers: mpsc::UnboundedReceiver<Input>,
        messages: mpsc::Receiver<PeerEvent>,
        replica_requests: mpsc::Sender<ReplicaRequest>,
    ) -> RunningCore {
        let context = self.context.subscribe();
        let status = self.status.subscribe();
        let votes = self.votes.clone();
        let fatal = self.fatal.clone();
        let (stop, stopped) = oneshot::channel();
        let task = tokio::spawn(fatal.task("core", self.run(first, answers, messages, stopped)));
        RunningCore { context, status, replica_requests, votes, stop, task }
    }

    async fn run(
        mut self,
        first: Vec<Effect>,
        mut answers: mpsc::UnboundedReceiver<Input>,
        mut messages: mpsc::Receiver<PeerEvent>,
        stop: oneshot::Receiver<()>,
    ) {
        self.carry_out(first).await;
        self.erase_old_keys().await;
        let mut stop = std::pin::pin!(stop);
        loop {
            if self.disk_low.borrow_and_update().is_some() {
                self.publish();
                // Inputs stay in their queues until there is disk space, as if the process were suspended. If the
                // sender is gone, the node is stopping.
                let mut space = std::pin::pin!(self.disk_low.wait_for(Option::is_none));
                loop {
                    tokio::select! {
                        biased;
                        _ = &mut stop => return,
                        resumed = &mut space => match resumed {
                            Ok(_) => break,
                            Err(_) => return,
                        },
                        Some(request) = self.replica_requests.recv() => request.answer(&self.replica),
                    }
                }
            }
            let deadline = self.replica.deadline().map(|time| self.clock.instant(time));
            tokio::select! {
                biased;
                _ = &mut stop => return,
                Some(answer) = answers.recv() => self.step(answer).await,
                Ok(()) = self.disk_low.changed() => continue,
                held = self.gate.opened() => self.own.extend(held),
                Some(probe) = self.probes.recv() => self.probe(probe),
                Some(event) = messages.recv() => self.on_peer_event(event).await,
                Some(request) = self.replica_requests.recv() => {
                    let effects = match request {
                        ReplicaRequest::HandOver(_) => self.replica.hand_over(self.clock.now()),
                        // Before a shutdown, a primary releases its lease: the heights that it has reserved for proposals.
                        ReplicaRequest::GiveLeaseBack(_) => self.replica.give_lease_back(),
                        ReplicaRequest::Summary(_) | ReplicaRequest::InFlight(_) => Vec::new(),
                    };
                    self.carry_out(effects).await;
                    request.answer(&self.replica);
                }
                () = sleep_until(deadline) => self.tick().await,
            }
            while let Some(own) = self.own.pop_front() {
                self.step(own).await;
            }
            self.measure_links();
            self.publish();
        }
    }

    /// Passes a hint to the replica. A hint has no effects, so it need not wait at the start gate.
    fn hint(&mut self, hint: Hint) {
        self.replica.step(self.clock.now(), Input::Hint(hint));
    }

    async fn step(&mut self, input: Input) {
        let Some(input) = self.gate.pass(input) else { return };
        let Some(clock) = self.clock_for(&input) else { return };
        self.tracker.note_input(&input);
        let (input, started) = match input {
            Input::EpochStarted { context, .. } => {
                if let Err(error) = check_trust(self.trust, &self.reader) {
                    return self.fatal.stop(error.to_string());
                }
                let started = Arc::new(context.clone());
                (self.enter(context).await, Some(started))
            }
            other => (other, None),
        };
        let input = self.apply_block_interval(input);
        transaction_trace::trace_input(&input);
        self.fetched.note(&input, self.replica.tip().height);
        let was_given_up = self.replica.is_handing_over();
        let effects = self.replica.step(Now { clock, ..self.clock.now() }, input);
        if !was_given_up && self.replica.is_handing_over() {
            let view = self.replica.view().0;
            let primary = self.replica.primary().0;
            tracing::info!(
                view,
                primary,
                "the primary is giving up its view because it is shutting down or has restarted after a \
                 crash, so a view change follows"
            );
        }
        if let Some(context) = started.filter(|context| context.epoch == self.replica.epoch()) {
            self.validators = ValidatorKeys::of(&context.set);
            self.tracker.begin_epoch(&context);
            self.context.send_replace(context);
        }
        self.carry_out(effects).await;
    }

    /// Carries out the consensus core's effects. Closed channels are ignored, because they mean that the node
    /// is stopping.
    async fn carry_out(&mut self, effects: Vec<Effect>) {
        for effect in effects {
            transaction_trace::trace_effect(&effect);
            match effect {
                Effect::Persist(id, record) => self.votes.persist(id, record),
                // The commit will store this body, and the core needs no separate confirmation.
                Effect::StoreBody(block) if self.fetched.is_within(&block) => {}
                Effect::StoreBody(block) => drop(self.executor.send(Job::Store(block))),
                Effect::Validate(block) => drop(self.executor.send(Job::Validate(block))),
                Effect::Execute(block) => drop(self.executor.send(Job::Execute(block))),
                Effect::Commit { block, certificate, path } => {
                    tracing::debug!(height = block.height().0, block = %block.hash(), "committed a block");
                    let commit =
                        if self.fetched.is_within(&block) { Job::CommitFetched } else { Job::Commit };
                    drop(self.executor.send(commit(block, certificate, path)));
                }
                Effect::RequestBatch { parent, height } => self.request_batch(parent, height),
                Effect::Broadcast(Outgoing::Signed(Message::Proposal(proposal))) => {
                    self.resend_proposal(self.validators.keys(), proposal);
                }
                Effect::Send(to, Outgoing::Signed(Message::Proposal(proposal))) => {
                    self.resend_proposal(self.validators.key(to).as_slice(), proposal);
                }
                Effect::Broadcast(outgoing) => {
                    let frame = match outgoing {
                        Outgoing::Own(unsigned) => self.sign(unsigned).await.map(|message| {
                            compact_proposals::first_frame(message, &self.known, &self.commit_latency)
                        }),
                        Outgoing::Signed(message) => Some(Frame::Consensus(message)),
                    };
                    if let Some(frame) = frame {
                        self.broadcaster.to_all(&self.validators, &encode(&frame).into());
                    }
                }
                Effect::Send(to, outgoing) => self.send(to, outgoing).await,
                Effect::Sign(unsigned) => drop(self.sign(unsigned).await),
                // A job that finds the queue full is dropped, and the core repeats it.
                Effect::FetchBlock(hash) => {
                    let _ = self.sync.try_send(SyncJob::Body(hash));
                }
                Effect::Sync { peer, to } => {
                    let peer = self.validators.key(peer);
                    let _ = self.sync.try_send(SyncJob::Blocks { peer, to });
                }
                Effect::SyncWithPeer { peer: Peer(number) } => {
                    let peer = self.peers.get(number as usize).copied();
                    let to = self.replica.tip().height.next();
                    let _ = self.sync.try_send(SyncJob::Blocks { peer, to });
                }
                Effect::Discard(block) => drop(self.executor.send(Job::Discard(block))),
                Effect::ShowEpochEnd { peer: Peer(number), epoch } => self.show_epoch_end(number, epoch),
                Effect::RelayTransactions { first } => self.relay_transactions(first),
                Effect::Excuse(id) => drop(self.mempool.send(MempoolJob::Excuse(id))),
                Effect::ReleaseOldEpoch(_) => self.erase_old_keys().await,
                Effect::Evidence(evidence) => {
                    tracing::warn!(
                        validator = evidence.accused().0,
                        kind = ?evidence.kind(),
                        "equivocation detected: a validator signed a message that contradicts another of \
                         its own messages"
                    );
                    evidence_store::keep(self.evidence.clone(), evidence);
                }
                Effect::RecordLost(lost) => tracing::error!(%lost, "{VOTE_LOG_INCOMPLETE}"),
                Effect::ResultsDiffer(votes) => self.tracker.note_differing_results(&votes),
                Effect::Halted(halt) => tracing::error!(%halt, "{HALTED}"),
            }
        }
    }

    /// Sends the certificate that ended an epoch to a peer that is still in that epoch (rule R46 in
    /// `docs/internals/protocol.md`).
    fn show_epoch_end(&self, peer: u64, epoch: Epoch) {
        let Some(peer) = self.peers.get(peer as usize).copied() else { return };
        let reader = self.reader.clone();
        let network = self.broadcaster.network.clone();
        tokio::task::spawn_blocking(move || match reader.end_of(epoch) {
            Ok(Some(end)) => {
                let message = Message::Certificate(Arc::new(end.last.commit));
                network.send(peer, encode(&Frame::Consensus(message)).into());
            }
            Ok(None) => {}
            Err(error) => tracing::error!(
                %error,
                "cannot read the last block of an epoch from the ledger, so a peer that is still in that \
                 epoch does not receive its certificate"
            ),
        });
    }

    /// Signs a message and queues a copy as input for the core. The core receives no other input while a
    /// remote signer is being called.
    async fn sign(&mut self, unsigned: Unsigned) -> Option<Message> {
        let me = self.replica.own_index()?;
        let signature = self.votes.sign(unsigned.signable()).await?;
        let message = unsigned.with_signature(me, signature);
        self.tracker.note_own(&message);
        self.own.push_back(Input::Message(Verified::vouched(message.clone())));
        Some(message)
    }

    async fn send(&mut self, to: ValidatorIndex, outgoing: Outgoing) {
        let message = match outgoing {
            Outgoing::Own(unsigned) => self.sign(unsigned).await,
            Outgoing::Signed(message) => Some(message),
        };
        let Some(message) = message else { return };
        if let Some(key) = self.validators.key(to) {
            self.broadcaster.network.send(key, encode(&Frame::Consensus(message)).into());
        }
    }

    /// Sends an already signed proposal to validators that may have missed it (R33, R34).
    fn resend_proposal(&self, peers: &[NetworkKey], proposal: Arc<Proposal>) {
        let compact = compact_proposals::repeated_frame(&proposal, &self.known);
        let frame = compact.unwrap_or(Frame::Consensus(Message::Proposal(proposal)));
        let frame = Bytes::from(encode(&frame));
        for peer in peers.iter().copied().filter(|peer| *peer != self.broadcaster.network.present_key()) {
            self.broadcaster.send_unless_queued(peer, frame.clone());
        }
    }

    /// Sends the oldest pending transactions, starting with `first`, to all validators, in case the primary lacks them.
    fn relay_transactions(&self, first: Option<TransactionId>) {
        let oldest = self.mempool.ask(|answer| MempoolJob::Waiting(first, Duration::ZERO, answer));
        let broadcaster = self.broadcaster.clone();
        let validators = self.validators.clone();
        tokio::spawn(async move {
            if let Ok(oldest) = oldest.await {
                broadcaster.relay(&validators, oldest);
            }
        });
    }

    fn publish(&self) {
        self.tracker.note_step(self.replica.tip().height, self.replica.view(), self.replica.phase());
        self.commit_latency
            .set(self.replica.tip().height, self.replica.own_index().map(|_| self.replica.commit_ms()));
        let disk_low = self.disk_low.borrow().clone();
        let mut status = CoreStatus::of(&self.replica, self.validators.clone(), disk_low);
        status.cannot_sign = self.votes.cannot_sign();
        status.voting &= !status.cannot_sign;
        self.status.send_if_modified(|shown| {
            if shown.view != status.view || shown.voting != status.voting {
                tracing::info!(
                    view = status.view.0,
                    primary = status.primary.0,
                    voting = status.voting,
                    "the consensus view or this node's voting status changed"
                );
            }
            std::mem::replace(shown, status) != *shown
        });
    }
}

async fn sleep_until(deadline: Option<tokio::time::Instant>) {
    match deadline {
        Some(at) => tokio::time::sleep_until(at).await,
        None => std::future::pending().await,
    }
}
