//! The messages that the engine's tasks send to each other.
//!
//! This module imports no other part of the engine, so a sender never depends on the task that receives its message.

mod validator_keys;

pub(crate) use validator_keys::{ValidatorKeys, find_validator};

use quorate_consensus::{CommittedTip, InFlight, Message, SealedBlock, Verified};
use quorate_ledger::{BlockState, CommittedBlock, Ledger};
use quorate_mempool::Backlog;
use quorate_p2p::NetworkKey;
use quorate_types::{
    Block, BlockHash, CommitCertificate, Epoch, Header, Height, Rejection, TimestampMs, Transaction,
    TransactionId, ValidatorIndex, View,
};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::sync::oneshot;

/// A job for the executor thread. The consensus core's jobs are bounded by its blocks in flight, and other
/// jobs by the channels that they pass through first.
pub(crate) enum Job {
    /// Make a block body durable.
    Store(SealedBlock),
    /// Validate a newly proposed block (rule R6 in `docs/internals/protocol.md`).
    Validate(SealedBlock),
    /// Execute a block on its parent's state.
    Execute(SealedBlock),
    /// Discard the execution result of a block that a view change has dropped (R23).
    Discard(BlockHash),
    /// Make a block final.
    Commit(SealedBlock, CommitCertificate, Vec<Header>),
    /// Commit a block from a run of fetched blocks, whose body was not stored beforehand.
    CommitFetched(SealedBlock, CommitCertificate, Vec<Header>),
    /// Select the transactions for a proposal.
    Batch(BatchRequest),
    /// Return the body of a block, whether it is committed or not.
    Body(BlockHash, oneshot::Sender<Option<Block>>),
    /// Run a step of the journal's repair that needs the ledger's writer. Its sender waits for the result.
    Repair(Box<dyn FnOnce(&mut Ledger) + Send>),
    /// Make everything durable and end the thread. If a path is given, the mempool is saved there.
    Stop(Option<PathBuf>),
}

/// A job for the mempool's thread. Each sender bounds the number of its jobs.
pub(crate) enum MempoolJob {
    /// Process the commits that the executor has queued. This job does nothing else.
    CatchUp,
    /// Select the transactions for a proposal. The parent is `None` if the ledger no longer has it.
    Batch(BatchRequest, Option<Box<BatchParent>>),
    /// Insert transactions whose signatures are valid. Those from this node's clients are forwarded only if the mempool accepts
    /// them. A client that gets a rejection may send a new payment, so the rejected one must not reach other nodes.
    Insert(Vec<Insertion>, Forward),
    /// Return one batch of the oldest transactions that have waited this long, starting with the given one (R33).
    Waiting(Option<TransactionId>, Duration, oneshot::Sender<Vec<Transaction>>),
    /// Return the transactions with these ids that are in the mempool.
    Pooled(Vec<TransactionId>, oneshot::Sender<Vec<Transaction>>),
    /// Return the transactions at this offset and with this count, the oldest first.
    Page(usize, usize, oneshot::Sender<Vec<Transaction>>),
    /// Return up to this many batches of local clients' transactions that were last forwarded this long ago.
    SentBefore(Duration, usize, oneshot::Sender<Vec<Vec<Transaction>>>),
    /// Respond to a question of the API. The permit limits how many of these jobs are queued.
    Query(MempoolQuery, tokio::sync::OwnedSemaphorePermit),
    /// Stop suspecting primaries for omitting this transaction from their blocks (R40).
    Excuse(TransactionId),
    /// End the thread, after saving the mempool in this file.
    Stop(Option<PathBuf>),
}

/// The block on which a new block proposal builds, as the mempool needs it to select transactions.
pub(crate) struct BatchParent {
    pub(crate) state: BlockState,
    /// Whether the parent block holds a governance proposal.
    pub(crate) has_decision: bool,
}

/// The executor's report of a commit to the mempool.
pub(crate) struct Committed {
    pub(crate) block: Arc<CommittedBlock>,
    pub(crate) state: BlockState,
    /// The approximate number of bytes that the block made this node write.
    pub(crate) written: u64,
}

/// A question of the API about the mempool. [`quorate_rpc::MempoolAccess`] describes the responses.
pub(crate) enum MempoolQuery {
    Find(TransactionId, oneshot::Sender<Option<Transaction>>),
    Account(quorate_types::AccountId, oneshot::Sender<quorate_rpc::AccountQueue>),
    Check(Transaction, oneshot::Sender<Result<(), Rejection>>),
    FindEthereum(quorate_types::Word, oneshot::Sender<Option<Transaction>>),
    Content(Option<quorate_types::AccountId>, usize, oneshot::Sender<quorate_rpc::MempoolContent>),
}

/// The block for which a primary requests transactions.
#[derive(Clone, Copy, Debug)]
pub(crate) struct BatchRequest {
    pub(crate) parent: BlockHash,
    pub(crate) height: Height,
    pub(crate) proposer: ValidatorIndex,
    /// The clock reading by which the block will be dated. Validity depends on a block's time, so it is fixed first.
    pub(crate) clock: TimestampMs,
    /// The block size in bytes that the primary's network links can carry. The chain's parameters limit it
    /// further.
    pub(crate) bytes: usize,
}

/// An update from the mempool about a probe, which is a transaction by which the consensus core measures the
/// primary's speed (R60).
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Probe {
    /// The probe transaction, which times the primary, has just arrived, and the next block could hold it
    /// after these earlier transactions of its account.
    Ready(TransactionId, Vec<TransactionId>),
    /// The next block could no longer hold the probe transaction, so it no longer measures the primary's
    /// speed.
    Blocked(TransactionId),
}

/// A transaction with verified signatures that is to be inserted into the mempool.
pub(crate) struct Insertion {
    pub(crate) transaction: Transaction,
    /// The channel for the result, if a client submitted the transaction to this node.
    pub(crate) client: Option<oneshot::Sender<Result<(), Rejection>>>,
}

/// The mempool's status, as other tasks see it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Progress {
    /// The committed height.
    pub(crate) height: Height,
    /// The number of transactions in the mempool.
    pub(crate) waiting: usize,
    pub(crate) backlog: Backlog,
    /// The number of transactions that were committed since the node started. Unlike the metric, it changes together with `backlog`.
    pub(crate) committed_transactions: u64,
    /// Whether the next block could hold any of the mempool's transactions.
    pub(crate) is_any_ready: bool,
    /// A valid transaction that has waited too long (R41).
    pub(crate) overdue: Option<TransactionId>,
    /// The governance proposals in the mempool, the oldest first.
    pub(crate) proposals: Vec<PendingProposal>,
    pub(crate) pacing: Pacing,
}

/// The mempool's status under the chain's minimum block interval (R76). On a chain without one, it is the default value.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Pacing {
    /// The minimum block interval in the committed state, in milliseconds.
    pub(crate) interval_ms: u64,
    /// Whether a primary must propose its next block without waiting for the interval.
    pub(crate) is_block_due: bool,
    /// The number of transactions that would fill a block, if they are like the last committed ones.
    pub(crate) block_transactions: usize,
}

/// A governance proposal in the mempool.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct PendingProposal {
    /// The proposal's description in the health report.
    pub(crate) note: String,
    pub(crate) arrived: Instant,
}

/// Sends transactions from local clients to the other nodes, once the mempool has accepted them.
/// It does not wait for the network.
pub(crate) type Forward = Box<dyn FnOnce(Vec<Transaction>) + Send>;

/// The consensus core's status, as other tasks see it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct CoreStatus {
    pub(crate) epoch: Epoch,
    pub(crate) validators: ValidatorKeys,
    pub(crate) me: Option<ValidatorIndex>,
    pub(crate) view: View,
    pub(crate) primary: ValidatorIndex,
    pub(crate) voting: bool,
    /// Whether the remote signer is connected but does not sign.
    pub(crate) cannot_sign: bool,
    /// Whether the peers have confirmed that the vote log is not outdated (R47).
    pub(crate) is_confirmed: bool,
    pub(crate) halted: Option<String>,
    /// The reason why the consensus key must not vote any more, if its vote log (double-sign protection) is
    /// lost or outdated (R47).
    pub(crate) record_lost: Option<String>,
}

/// A query or request from another task to the replica.
#[derive(Debug)]
pub(crate) enum ReplicaRequest {
    /// Return a dump of the replica's whole state, for debugging.
    Summary(oneshot::Sender<String>),
    /// Return the replica's committed tip and the blocks above it that are still being voted on.
    InFlight(oneshot::Sender<(CommittedTip, Vec<InFlight>)>),
    /// Return whether this node is needed for handing the view to the next primary before a planned stop. On
    /// a primary, this also starts the handover (R58).
    HandOver(oneshot::Sender<bool>),
    /// Make a stopping primary give up its lease (the vote log entry that lets it propose up to some height),
    /// and respond once that record is queued for the vote log (R10).
    GiveLeaseBack(oneshot::Sender<()>),
}

/// A message or event from a peer for the consensus core.
pub(crate) enum PeerEvent {
    /// A consensus message that has been verified.
    Message(Verified<Message>),
    /// A Prepare or Commit from this peer that is not verified yet, because it may have arrived too late to
    /// count.
    Vote(NetworkKey, Box<Message>),
    /// This peer has sent a consensus message of another epoch than this node's (R46).
    OtherEpoch(NetworkKey, Epoch),
    /// A connection to this peer was established.
    Connected(NetworkKey),
    /// The connection to this peer was lost.
    Disconnected(NetworkKey),
}

/// A request for data that the consensus core lacks.
#[derive(Clone, Copy, Debug)]
pub(crate) enum SyncJob {
    /// Fetch certified blocks up to height `to`, which the peer claims to have.
    Blocks { peer: Option<NetworkKey>, to: Height },
    /// Fetch the body of the block with this hash.
    Body(BlockHash),
}

/// Input for the transaction intake thread that does not come from a local client.
pub(crate) enum Incoming {
    /// Transactions that this node saved before a restart. They are treated like relayed ones.
    Relayed(Vec<Transaction>),
    /// A peer's transactions are waiting in that peer's queue.
    Delivered,
}

/// The reason why the node is paused, such as low disk space, or `None` if it is running normally.
pub(crate) type DiskLow = Option<String>;
