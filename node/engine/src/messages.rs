//! The messages that the engine's tasks send to each other.
//!
//! This module imports no other part of the engine, so a sender never depends on the task that receives its message.

mod validator_keys;

pub(crate) use validator_keys::Seats;

use quorate_consensus::{CommittedTip, InFlight, Message, SealedBlock, Verified};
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

/// What is asked of the executor. The core's jobs are bounded by what it has in flight, the others by the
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
    /// Take authentic transactions into the pool; an answer for each. What this node's clients brought goes on to the others
    /// once it is in the pool: whoever hears that a transaction is refused may pay by another one.
    Insert(Vec<Insertion>, Arc<dyn Forward>),
    /// The oldest transactions that have waited for so long, as many as a batch takes: for the other validators
    /// (R33), and to be gossiped again; this one before them, if it waits.
    Waiting(Option<TransactionId>, Duration, oneshot::Sender<Vec<Transaction>>),
    /// The transactions with these ids that are in the mempool.
    Pooled(Vec<TransactionId>, oneshot::Sender<Vec<Transaction>>),
    /// So many transactions that wait, after so many that have waited longer.
    Page(usize, usize, oneshot::Sender<Vec<Transaction>>),
    /// Transactions of this node's clients that were sent so long ago, as many as these batches take: some may not
    /// have heard of them.
    SentBefore(Duration, usize, oneshot::Sender<Vec<Vec<Transaction>>>),
    /// The body of a block, committed or not.
    Body(BlockHash, oneshot::Sender<Option<Block>>),
    /// Respond to a question of the API. The permit limits how many of these jobs are queued.
    Query(MempoolQuery, tokio::sync::OwnedSemaphorePermit),
    /// No primary is suspected for this transaction any more (R40).
    Excuse(TransactionId),
    /// Stop: everything durable, then end; with what waits in this file, if that is to be kept.
    Stop(Option<PathBuf>),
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

/// The executor's news of a transaction by which the consensus core may time the primary (R60).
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

/// What others see of the executor.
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

/// What others see of the core.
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

/// What somebody wants to see of the replica.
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

/// What the core hears of its peers.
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

/// What the core lacks.
#[derive(Clone, Copy, Debug)]
pub(crate) enum SyncJob {
    /// Certified blocks up to this height, which the peer says to have.
    Blocks { peer: Option<NetworkKey>, to: Height },
    /// A body.
    Body(BlockHash),
}

/// Something to be taken in that no client of this node brings.
pub(crate) enum Incoming {
    /// What this node has kept over a restart, as if another had relayed it.
    Relayed(Vec<Transaction>),
    /// Something of a peer waits in its lane.
    Delivered,
}

/// Why the node does not take part, if so.
pub(crate) type DiskLow = Option<String>;
