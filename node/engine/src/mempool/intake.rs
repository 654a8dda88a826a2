//! Validates transactions from clients and peers before they enter the mempool.
//!
//! Cheap checks come first, on one thread. A pool of workers then verifies the signatures in batches, and passes the valid
//! transactions to the mempool in the order of their arrival.

mod signatures;

use super::forwarding::Forwarder;
use super::held_submissions::HeldSubmissions;
use super::limits::{check_for_mempool, mempool_limits, with_true_retry_time};
use super::overload::{Limit, Overload};
use super::service::claim_in;
use super::transaction_cache::{Delivery, VerifiedTransactions};
use super::verification::VerificationGroup;
use crate::error::EngineError;
use crate::messages::{DiskLow, Incoming, MempoolJob};
use crate::network::wire_format::Batch;
use crate::runtime::clock::now;
use crate::runtime::failure::Fatal;
use crate::runtime::mailbox::Mailbox;
use crate::runtime::worker_pool::WorkerPool;
use crate::telemetry::commit_latency::CommitLatency;
use crate::telemetry::metrics::{Metrics, Outcome, Stage};
use crate::telemetry::transaction_trace;
use bytes::Bytes;
use quorate_chain::Admission;
use quorate_ledger::Reader;
use quorate_p2p::NetworkKey;
use quorate_rpc::Submission;
use quorate_types::execution::InvalidTransaction;
use quorate_types::parameters::Parameters;
use quorate_types::rules::{ProtocolVersion, check_form};
use quorate_types::state::StateReader;
use quorate_types::{Nonce, Rejection, Transaction};
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::runtime::Handle;
use tokio::sync::{mpsc, watch};

/// The number of signatures at which a group of incoming transactions is closed and verified as one batch. A
/// larger batch is cheaper per signature, but delays the next group.
const GROUP_SIGNATURES_MAX: usize = 1_024;
/// The size limit of a verification group in bytes, which applies separately to the transactions of peers and of
/// clients. Several groups can be on their way to the mempool.
const GROUP_BYTES: usize = 1024 * 1024;
/// The capacity of the queue that gives the transaction intake thread the batches restored after a restart,
/// and notifies it of transactions from peers.
pub(crate) const WAITING_MAX: usize = 4;
/// The maximum number of client submissions that wait for validation. Further ones are rejected. At the
/// maximum transaction size they take 59 MiB.
pub(crate) const SUBMISSIONS_WAITING_MAX: usize = 1_024;
/// The part of each verification group that is reserved for clients' submissions. Peers may fill the rest,
/// because their transactions have already been acknowledged to a client, and a proposal may be waiting for
/// them.
const CLIENTS_SHARE: usize = GROUP_SIGNATURES_MAX / 8;

/// Fewer signatures than this are verified on the intake thread, if the workers are idle. That saves waking one.
const ON_WORKERS_FROM: usize = if cfg!(test) { 2 } else { 16 };

/// The interval at which the intake thread rechecks the network links for room while clients' submissions are
/// held back, and its queues while the signature workers are busy.
const POLL_INTERVAL: Duration = Duration::from_millis(2);

/// The handle through which peers' transactions reach the intake thread, which validates them for the
/// mempool.
#[derive(Clone)]
pub(crate) struct IntakeHandle {
    /// The cache of verified transactions, which also has each peer's queue of unverified ones.
    pub(crate) known: VerifiedTransactions,
    pub(crate) ingest: mpsc::Sender<Incoming>,
    pub(crate) metrics: Metrics,
}

impl IntakeHandle {
    /// Checks whether this peer's queue has room, so that decoding its transactions is worthwhile. The metric `unseen`
    /// counts the batches that are dropped for lack of room.
    pub(crate) fn has_room(&self, from: NetworkKey) -> bool {
        let room = self.known.has_room(from);
        if !room {
            self.metrics.unseen.inc();
        }
        room
    }

    /// Queues transactions that did not arrive by gossip, and notes that other nodes may not have them.
    pub(crate) fn enqueue_ungossiped(&self, from: NetworkKey, batch: Batch, bytes: Bytes) {
        self.known.note_ungossiped();
        self.enqueue(Delivery { from, transactions: batch.into_inner(), verdict: None, bytes });
    }

    /// Queues a peer's transactions for validation, or drops them if the peer's queue is full.
    pub(crate) fn enqueue(&self, delivery: Delivery) {
        if self.known.arrived(delivery) {
            // If the queue is full, the intake thread is about to wake anyway.
            let _ = self.ingest.try_send(Incoming::Delivered);
        } else {
            self.metrics.unseen.inc();
        }
    }
}

/// The thread that validates incoming transactions.
#[cfg_attr(test, derive(Clone))]
pub(crate) struct Intake {
    pub(crate) reader: Reader,
    pub(crate) forwarder: Arc<Forwarder>,
    pub(crate) runtime: Handle,
    pub(crate) mempool: Mailbox<MempoolJob>,
    /// The number of threads that verify signatures.
    pub(crate) workers: usize,
    /// A bounded channel that applies back-pressure. Sending blocks while the mempool has enough batches to
    /// insert.
    pub(crate) inserting: std::sync::mpsc::SyncSender<()>,
    /// The reason why the node is paused, such as low disk space. Submissions are rejected while it is set.
    pub(crate) disk_low: watch::Receiver<DiskLow>,
    pub(crate) known: VerifiedTransactions,
    /// Decides how long to wait for more transactions before a batch is verified.
    pub(crate) commit_latency: CommitLatency,
    pub(crate) metrics: Metrics,
}

/// The input channels of the thread that validates incoming transactions, apart from the queues of the peers.
struct Inputs {
    incoming: mpsc::Receiver<Incoming>,
    clients: mpsc::Receiver<Submission>,
    /// Transactions from before a restart that have been received but not validated yet.
    kept: Vec<Transaction>,
    /// Client submissions that have been received and are held back until the network links to the validators
    /// have room.
    held: HeldSubmissions,
    /// The bytes of client submissions that the network links to the validators can still take. The last
    /// submission may exceed it.
    room: usize,
}

impl Inputs {
    /// Waits for input. Returns `false` once the channels are closed.
    async fn wait(&mut self) -> bool {
        tokio::select! {
            Some(incoming) = self.incoming.recv() => self.open(incoming),
            Some(submission) = self.clients.recv(), if self.held.len() == 0 => {
                self.held.add(std::iter::once(submission), Instant::now());
            }
            () = tokio::time::sleep(POLL_INTERVAL), if self.held.len() > 0 => {}
            else => return false,
        }
        true
    }

    fn open(&mut self, incoming: Incoming) {
        if let Incoming::Relayed(kept) = incoming {
            self.kept = kept;
        }
    }

    fn kept(&mut self) -> Vec<Transaction> {
        if self.kept.is_empty()
            && let Ok(incoming) = self.incoming.try_recv()
        {
            self.open(incoming);
        }
        std::mem::take(&mut self.kept)
    }

    /// Returns the number of waiting submissions that may be processed now.
    fn submissions(&self) -> usize {
        if self.room > 0 { self.held.len() + self.clients.len() } else { 0 }
    }

    fn submission(&mut self) -> Option<Submission> {
        if self.room == 0 {
            return None;
        }
        let submission = self.held.pop().or_else(|| self.clients.try_recv().ok())?;
        self.room = self.room.saturating_sub(submission.transaction.bytes().len());
        Some(submission)
    }

    /// If the network links to the validators have no room left, holds back all client submissions that wait.
    /// Returns how many were rejected instead.
    fn hold(&mut self) -> usize {
        let count = if self.room == 0 { self.clients.len() } else { 0 };
        self.held.add(std::iter::from_fn(|| self.clients.try_recv().ok()).take(count), Instant::now())
    }
}

impl Intake {
    /// Starts the intake thread, and returns the handle through which peers' transactions reach it.
    pub(crate) fn start(
        self,
        overload: Overload,
        clients: mpsc::Receiver<Submission>,
        fatal: &Fatal,
    ) -> Result<mpsc::Sender<Incoming>, EngineError> {
        let (incoming, queue) = mpsc::channel(WAITING_MAX);
        let workers = WorkerPool::start("signatures", self.workers, fatal)?;
        fatal.thread("tx-intake", move || Arc::new(self).run(overload, workers, queue, clients))?;
        Ok(incoming)
    }

    /// Validates incoming transactions until every sender is gone.
    fn run(
        self: Arc<Self>,
        mut overload: Overload,
        mut workers: WorkerPool,
        incoming: mpsc::Receiver<Incoming>,
        clients: mpsc::Receiver<Submission>,
    ) {
        let mut inputs = Inputs {
            incoming,
            clients,
            kept: Vec::new(),
            held: HeldSubmissions::default(),
            room: self.forwarder.room(),
        };
        let mut last = None::<Instant>;
        loop {
            self.metrics.busy.inc_by(inputs.hold() as u64);
            self.metrics.held.set(inputs.held.len() as i64);
            inputs.room = self.forwarder.room();
            let nothing = self.known.queued_batches() + inputs.submissions() + inputs.kept.len() == 0;
            if nothing && !self.runtime.block_on(inputs.wait()) {
                return;
            }
            // Large batches are cheaper per signature, so while a worker is busy, only a full batch starts on another.
            let was_busy = !workers.is_idle_within(Duration::ZERO);
            if was_busy {
                if !self.has_full_batch(&inputs) && !workers.is_idle_within(POLL_INTERVAL) {
                    continue;
                }
                last = Some(Instant::now());
            }
            let wait = self.commit_latency.gather_for();
            if last.is_some_and(|last| last.elapsed() < wait) && self.is_worth_waiting(&inputs) {
                std::thread::sleep(wait);
            }
            inputs.room = self.forwarder.room();
            let group = self.gather(&mut inputs);
            if group.candidates.is_empty() {
                continue;
            }
            let limit =
                overload.limit(self.known.unverified(), self.commit_latency.in_transit(), Instant::now());
            self.verify(self.check_all(group, limit), &mut workers);
            last = Some(Instant::now());
        }
    }

    /// Verifies the signatures of a group of transactions, and passes the valid ones to the mempool. Blocks
    /// while all workers are busy.
    fn verify(self: &Arc<Self>, group: VerificationGroup, workers: &mut WorkerPool) {
        let of_clients = group.candidates.iter().filter(|candidate| candidate.client.is_some());
        let room =
            self.forwarder.reserve(of_clients.map(|candidate| candidate.transaction.bytes().len()).sum());
        let is_small = group.signatures < ON_WORKERS_FROM && workers.is_idle_within(Duration::ZERO);
        let verifier = Arc::clone(self);
        let deliverer = Arc::clone(self);
        let span = transaction_trace::span(Stage::Verify, None);
        let verify = move || (span.in_scope(|| verifier.verify_signatures(&group)), group);
        let deliver = move |(verdicts, group): (Vec<_>, _)| deliverer.deliver(group, &verdicts, room);
        if is_small { deliver(verify()) } else { workers.run(verify, deliver) }
    }

    fn has_full_batch(&self, inputs: &Inputs) -> bool {
        self.known.queued_signatures() + inputs.submissions() as u64 >= GROUP_SIGNATURES_MAX as u64
    }

    /// Checks whether enough input is arriving that a short wait would yield a larger verification batch.
    fn is_worth_waiting(&self, inputs: &Inputs) -> bool {
        self.known.queued_batches() + inputs.submissions() > 1 && !self.has_full_batch(inputs)
    }

    /// Collects the next group of transactions to validate, from the peers in turn and from clients.
    fn gather(&self, inputs: &mut Inputs) -> VerificationGroup {
        let mut group = VerificationGroup::default();
        for transaction in inputs.kept() {
            group.add(transaction, None, None);
        }
        let share = inputs.submissions().min(CLIENTS_SHARE);
        let mut peers_bytes = 0;
        let mut clients_bytes = 0;
        while group.signatures + share < GROUP_SIGNATURES_MAX
            && peers_bytes < GROUP_BYTES
            && let Some(delivery) = self.known.next()
        {
            peers_bytes += delivery.transactions.iter().map(|one| one.bytes().len()).sum::<usize>();
            group.deliver(delivery);
        }
        let enough = GROUP_SIGNATURES_MAX.max(group.signatures + share);
        while group.signatures < enough
            && clients_bytes < GROUP_BYTES
            && let Some(Submission { transaction, answer }) = inputs.submission()
        {
            if self.disk_low.borrow().is_some() {
                let _ = answer.send(Err(Rejection::DiskLow));
            } else {
                clients_bytes += transaction.bytes().len();
                group.add(transaction, Some(answer), None);
            }
        }
        group
    }

    /// Rejects the transactions that fail a check against the state, and returns the others. It also rejects the clients'
    /// transactions that exceed `limit`, which protects the node against overload.
    fn check_all(&self, group: VerificationGroup, mut limit: Option<Limit<'_>>) -> VerificationGroup {
        let height = self.reader.tip().height.next();
        let terms = self
            .reader
            .parameters()
            .and_then(|parameters| Ok((parameters, ProtocolVersion::after(&self.reader)?)));
        let VerificationGroup { candidates, mut deliveries, signatures } = group;
        let _span = transaction_trace::span(Stage::Check, None).entered();
        transaction_trace::trace(candidates.iter().map(|candidate| &candidate.transaction), "received", None);
        let count = candidates.len();
        let began = Instant::now();
        let mut checked = Vec::with_capacity(candidates.len());
        for candidate in candidates {
            let terms = terms.as_ref().map_err(|error| InvalidTransaction::from(error.clone()));
            match terms.and_then(|terms| Ok((terms, self.check(&candidate.transaction, height, terms)?))) {
                // Only clients' transactions are rejected for lack of room or for a nonce that is too far ahead,
                // because a peer may be at a later height than this node.
                Ok((terms, next)) if candidate.client.is_some() => {
                    match self.check_room(&candidate.transaction, next, limit.as_mut(), terms) {
                        Ok(()) => checked.push(candidate),
                        Err(refused) => candidate.refuse(refused),
                    }
                }
                Ok(_) => {
                    if let Some(limit) = &mut limit {
                        limit.accepted_by_peer(&candidate.transaction);
                    }
                    checked.push(candidate);
                }
                Err(error) => {
                    VerificationGroup::blame(&mut deliveries, &candidate, &error);
                    self.known.checked([&candidate.transaction]);
                    candidate.refuse(error.into());
                }
            }
        }
        self.metrics.stage(Stage::Check, began);
        self.metrics.incoming(Outcome::Refused, count - checked.len());
        VerificationGroup { candidates: checked, signatures, deliveries }
    }

    /// Checks that the mempool has room for a client's transaction, whose account has the nonce `next`.
    fn check_room(
        &self,
        transaction: &Transaction,
        next: Nonce,
        limit: Option<&mut Limit<'_>>,
        (parameters, rules): &(Parameters, &'static ProtocolVersion),
    ) -> Result<(), Rejection> {
        mempool_limits().check_nonce(next, transaction.body().nonce)?;
        let Some(limit) = limit else { return Ok(()) };
        // The claim is the transaction's demand on its payer's fair share of a block. Governance proposals (decisions)
        // are exempt. So is a repeated transaction that is still in the signature cache, so that its client learns that
        // it is pending.
        let claim = || {
            let must_pass = transaction.is_decision() || self.known.has(transaction);
            (!must_pass).then(|| claim_in(&self.reader, parameters, rules, transaction)).transpose()
        };
        if limit.accepts(transaction, next, claim)? {
            return Ok(());
        }
        self.metrics.overloaded.inc();
        Err(Rejection::PoolFull)
    }

    fn check(
        &self,
        transaction: &Transaction,
        height: quorate_types::Height,
        (parameters, rules): &(Parameters, &'static ProtocolVersion),
    ) -> Result<Nonce, InvalidTransaction> {
        check_form(transaction, self.reader.chain(), height)?;
        let admission = Admission::new(&self.reader, parameters, now()).by(rules).on(self.reader.chain());
        let true_time = |error| with_true_retry_time(error, now().max(self.reader.tip().timestamp_ms));
        let expected = check_for_mempool(admission, &self.reader, transaction).map_err(true_time)?;
        let found = transaction.body().nonce;
        if found < expected { Err(InvalidTransaction::Nonce { expected, found }) } else { Ok(expected) }
    }
}

#[cfg(test)]
mod tests;
