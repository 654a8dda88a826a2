//! The messages that the engine's tasks send to each other.
//!
//! This module imports no other part of the engine, so a sender never depends on the task that receives its message.

mod validator_keys;

pub(crate) use validator_keys::Seats;

use quorate_consensus::{CommittedTip, InFlight, Message, SealedBlock, Verified};
use quorate_ledger::{BlockState, CommittedBlock};
use quorate_p2p::NetworkKey;
use quorate_rpc::Rejection;
use quorate_types::{
    Block, BlockHash, CommitCertificate, Epoch, Header, Height, TimestampMs, Transaction, TransactionId,
    ValidatorIndex, View,
};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::oneshot;

/// A job for the executor. The core's jobs are bounded by what it has in flight, the others by the
/// channels that they wait in before.
pub(crate) enum Job {
    /// Make a body durable.
    Store(SealedBlock),
    /// Check a fresh block by R6.
    Validate(SealedBlock),
    /// Execute on its parent's state.
    Execute(SealedBlock),
    /// Forget an execution that the view has dropped (R23).
    Discard(BlockHash),
    /// Make a block final.
    Commit(SealedBlock, CommitCertificate, Vec<Header>),
    /// The same for one of a run of fetched blocks, which was not stored before.
    CommitFetched(SealedBlock, CommitCertificate, Vec<Header>),
    /// Select the transactions for a proposal.
    Batch(BatchRequest),
    /// The body of a block, committed or not.
    Body(BlockHash, oneshot::Sender<Option<Block>>),
    /// Stop: everything durable, then end; with what waits in this file, if that is to be kept.
    Stop(Option<PathBuf>),
}

/// A job for the mempool's thread. Each sender bounds the number of its jobs.
pub(crate) enum MempoolJob {
    /// Process the commits that the executor has queued. This job does nothing else.
    CatchUp,
    /// Select the transactions for a proposal. The parent is `None` if the ledger no longer has it.
    Batch(BatchRequest, Option<Box<BatchParent>>),
    /// Insert transactions whose signatures are valid. Those from this node's clients are forwarded only if the mempool accepts
    /// them, because a client whose transaction is rejected may pay with another one.
    Insert(Vec<Insertion>, Arc<dyn Forward>),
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
    /// Stop suspecting primaries for omitting this transaction (R40).
    Excuse(TransactionId),
    /// End the thread, after saving the mempool in this file.
    Stop(Option<PathBuf>),
}

/// The block on which a proposal builds.
pub(crate) struct BatchParent {
    pub(crate) state: BlockState,
    /// Whether it holds a governance proposal.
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
}

/// The block for which a primary requests transactions.
#[derive(Clone, Copy, Debug)]
pub(crate) struct BatchRequest {
    pub(crate) parent: BlockHash,
    pub(crate) height: Height,
    pub(crate) proposer: ValidatorIndex,
    /// The clock reading by which the block will be dated. Validity depends on a block's time, so it is fixed first.
    pub(crate) clock: TimestampMs,
    /// The size that the primary's links allow. The chain's parameters limit it further.
    pub(crate) bytes: usize,
}

/// The mempool's news of a transaction by which the consensus core may time the primary (R60).
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Probe {
    /// It has just arrived, and the next block could hold it after these earlier transactions of its account.
    Ready(TransactionId, Vec<TransactionId>),
    /// The next block could no longer hold it.
    Blocked(TransactionId),
}

/// An authentic transaction for the pool.
pub(crate) struct Insertion {
    pub(crate) transaction: Transaction,
    /// Who hears what became of it, if a client brought it to this node.
    pub(crate) client: Option<oneshot::Sender<Result<(), Rejection>>>,
}

/// The mempool's status, as other tasks see it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Progress {
    /// The committed height.
    pub(crate) height: Height,
    /// Transactions in the pool.
    pub(crate) waiting: usize,
    /// Whether the next block could hold any of them.
    pub(crate) is_any_ready: bool,
}

/// Sends transactions from local clients to the other nodes, once the mempool has accepted them.
pub(crate) trait Forward: Send + Sync {
    /// Forwards the transactions without waiting for the network.
    fn forward(&self, transactions: Vec<Transaction>);
}

/// The consensus core's status, as other tasks see it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct CoreStatus {
    pub(crate) epoch: Epoch,
    pub(crate) seats: Seats,
    pub(crate) me: Option<ValidatorIndex>,
    pub(crate) view: View,
    pub(crate) primary: ValidatorIndex,
    pub(crate) voting: bool,
    pub(crate) halted: Option<String>,
    /// Why the consensus key is not used any more, if it is not (R47).
    pub(crate) record_lost: Option<String>,
}

/// A query or request from another task to the replica.
#[derive(Debug)]
pub(crate) enum Look {
    /// Everything, for developers.
    Summary(oneshot::Sender<String>),
    /// Its tip, and what is being decided on above that.
    InFlight(oneshot::Sender<(CommittedTip, Vec<InFlight>)>),
    /// Whether it is needed for a hand-over; a primary begins one (R58).
    HandOver(oneshot::Sender<bool>),
    /// Nothing but that a primary's lease is on its way back (R10).
    GiveLeaseBack(oneshot::Sender<()>),
}

/// A message or event from a peer for the consensus core.
pub(crate) enum PeerNews {
    /// A message that holds.
    Message(Verified<Message>),
    /// A Prepare or Commit from this peer that nobody has verified: it may have come too late to count.
    Vote(NetworkKey, Box<Message>),
    /// This peer has sent something of another epoch (R46).
    OtherEpoch(NetworkKey, Epoch),
    /// The wire to this peer is new.
    Connected(NetworkKey),
    /// The wire to this peer is gone.
    Disconnected(NetworkKey),
}

/// A request for data that the consensus core lacks.
#[derive(Clone, Copy, Debug)]
pub(crate) enum SyncJob {
    /// Certified blocks up to this height, which the peer says to have.
    Blocks { peer: Option<NetworkKey>, to: Height },
    /// A body.
    Body(BlockHash),
}

/// Something to be taken in that no client of this node brings.
pub(crate) enum Incoming {
    /// Transactions that this node saved before a restart. They are treated like relayed ones.
    Relayed(Vec<Transaction>),
    /// Something of a peer waits in its lane.
    Delivered,
}

/// Why the node does not take part, if so.
pub(crate) type DiskLow = Option<String>;
