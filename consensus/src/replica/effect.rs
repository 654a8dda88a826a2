//! The inputs that a replica processes and the effects that it returns. Rules such as R32 are in
//! `docs/internals/protocol.md`.

use crate::evidence::Evidence;
use crate::message::{EpochContext, Message, Outgoing, SealedBlock, Signed, Unsigned, Verified};
use crate::vote_log::{DurableState, PersistId, Record};
use quorate_types::certificate::CommitVote;
use quorate_types::parameters::Parameters;
use quorate_types::{
    BlockHash, CommitCertificate, Epoch, Header, Height, ResultHash, Transaction, TransactionId,
    ValidatorIndex, View,
};

/// An identifier that the driver (the code that performs the replica's I/O) assigns to a peer. The peer need
/// not be a validator in the current epoch.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Peer(pub u64);

/// A summary of the mempool transactions that the next block could include.
///
/// The replica uses it to decide when to propose, and to detect a primary that ignores transactions (R32).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Pending {
    /// No transaction is ready for the next block.
    #[default]
    Nothing,
    /// At least one transaction is ready for the next block.
    Some {
        /// The ready transaction that has waited longest, ignoring those named by an [`Effect::Excuse`]. It
        /// is `None` if all ready transactions are excused, which means that primaries are no longer blamed
        /// for leaving them out (R40).
        oldest: Option<TransactionId>,
        /// Whether the ready transactions would fill a block.
        full: bool,
    },
}

impl Pending {
    /// Returns the oldest pending transaction for whose delay the primary may still be suspected of
    /// censorship.
    pub(super) const fn oldest(self) -> Option<TransactionId> {
        match self {
            Self::Nothing => None,
            Self::Some { oldest, .. } => oldest,
        }
    }

    /// Returns whether the pending transactions would fill a block.
    pub(super) const fn is_full(self) -> bool {
        matches!(self, Self::Some { full: true, .. })
    }
}

/// An event that the driver passes to [`Replica::step`](super::Replica::step).
#[derive(Clone, Debug)]
pub enum Input {
    /// A verified consensus message. This includes the replica's own messages, once the driver has signed them.
    Message(Verified<Message>),
    /// Time has passed. Send this input when [`Replica::deadline`](super::Replica::deadline) is reached.
    Tick,
    /// All vote log records up to and including this one are durable. This responds to [`Effect::Persist`].
    Persisted(PersistId),
    /// The block with this hash is durable. This responds to [`Effect::StoreBody`].
    BodyStored(BlockHash),
    /// The driver has validated a proposed block. This responds to [`Effect::Validate`] (R6).
    Validated {
        /// The hash of the validated block.
        block: BlockHash,
        /// Whether the block is valid, so that the replica may vote for it.
        valid: bool,
    },
    /// The driver has executed a block. This responds to [`Effect::Execute`].
    Executed {
        /// The hash of the executed block.
        block: BlockHash,
        /// The hash of the block's execution result.
        result: ResultHash,
        /// Whether the block changed the validator set or a validator's keys, which makes it the last block of its
        /// epoch (R45).
        ends_epoch: bool,
    },
    /// Executing a block has changed the chain parameters or the protocol version.
    ///
    /// Send this input before the block's [`Self::Executed`]. The block's children use the new protocol version,
    /// and the replica uses the new parameters once the block is committed. If the block is the tip, the change
    /// applies immediately. Until it receives this input, a replica uses the [`Config`](super::Config) and the
    /// protocol version that it was started with (R51).
    Parameters {
        /// The hash of the block that made the change.
        block: BlockHash,
        /// All chain parameters after the block, including the unchanged ones.
        parameters: Box<Parameters>,
        /// The protocol version after the block, as block headers record it.
        rules: u16,
    },
    /// The transactions for the next proposal. This responds to [`Effect::RequestBatch`], and the list may be
    /// empty.
    ///
    /// The block's timestamp comes from the wall clock time of the step that processes this input, and the primary
    /// does not validate the block again. If validity depends on the block's timestamp, pass the time for which the
    /// transactions were selected.
    Batch {
        /// The hash of the new block's parent, as given in the request.
        parent: BlockHash,
        /// The selected transactions, in block order.
        transactions: Vec<Transaction>,
    },
    /// The current summary of the mempool. Send this input whenever the summary changes, and after every commit.
    Pending(Pending),
    /// The block committed at this height had room for more transactions.
    ///
    /// The replica counts such blocks to detect censorship. Send this input before the [`Self::Pending`] that
    /// follows the commit (R38).
    Room(Height),
    /// A block that was requested by its hash. This responds to [`Effect::FetchBlock`].
    Block(SealedBlock),
    /// A committed block that was downloaded from a peer. This responds to [`Effect::Sync`] and
    /// [`Effect::SyncWithPeer`].
    ///
    /// The driver must have verified the certificate, and the headers that link the block to it, for example with
    /// [`fetched::certified`](crate::fetched::certified). Send blocks in ascending order of height. The replica
    /// ignores blocks that are more than the window plus [`AHEAD_MAX`](super::AHEAD_MAX) heights above its tip, and
    /// requests them again later (R22).
    Certified {
        /// The committed block.
        block: SealedBlock,
        /// The commit certificate of the block or of one of its descendants.
        certificate: Verified<CommitCertificate>,
    },
    /// The next epoch starts.
    ///
    /// Send this input once the last block of the current epoch is committed and its certificate is durable (R45).
    EpochStarted {
        /// The new epoch, with its validator set and the block that it starts from.
        context: EpochContext,
        /// The replica's index in the new validator set, or `None` if it is an observer.
        me: Option<ValidatorIndex>,
    },
    /// The next epoch starts, and the validator votes with a different consensus key from now on.
    ///
    /// Send this input instead of [`Self::EpochStarted`] after a key rotation (R45, R47).
    KeyChanged {
        /// The new epoch, with its validator set and the block that it starts from.
        context: EpochContext,
        /// The index of the new key in the new validator set.
        me: ValidatorIndex,
        /// The state of the new key's vote log (its durable record of signed votes). Every later
        /// [`Effect::Persist`] must be written to that log.
        record: Box<DurableState>,
    },
    /// A connection to this validator has been established, so earlier messages to it may have been lost.
    ///
    /// This input is optional. Without it, the replica only takes longer to retransmit (R33).
    Connected(ValidatorIndex),
    /// The connection to this validator has been lost, so its last broadcast may have reached only some validators.
    ///
    /// This input is optional. Without it, the replicas only take longer to exchange the missing proposals (R33).
    Disconnected(ValidatorIndex),
    /// A peer has sent a message that belongs to an epoch other than the replica's (R46).
    OtherEpoch {
        /// The peer that sent the message.
        peer: Peer,
        /// The epoch of the message.
        epoch: Epoch,
    },
    /// A value that tunes the replica's timers from the next input on. This input never has effects.
    Hint(Hint),
}

/// A measurement or a setting that the driver passes as [`Input::Hint`].
///
/// Hints are optional, and safety does not depend on them. Each holds until the next one of its kind.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Hint {
    /// The network's round trip to the nearest validators that form a quorum with the replica, in milliseconds.
    ///
    /// With it, a primary keeps as many blocks in flight as the delay calls for, and the view timeout has a smaller margin for
    /// the part of a commit's latency that is network delay (R31).
    RoundTripMs(u64),
    /// Whether the transport has lost contact with the current primary. Send this before an [`Input::Tick`].
    ///
    /// If transactions time out under an unreachable primary, the replica asks for the next view at once, which saves one
    /// message delay (R39).
    PrimaryUnreachable(bool),
    /// One overdue transaction, or `None` if there is none. Send this about once per base view timeout or more often, for
    /// example before each [`Input::Tick`].
    ///
    /// A transaction is overdue if the next block could include it, no [`Effect::Excuse`] has named it, and its age is at least
    /// [`OVERDUE_TIMEOUTS`](super::OVERDUE_TIMEOUTS) base view timeouts plus [`Self::BlockIntervalMs`]. The replica suspects a
    /// primary under which that is true of some transaction for eight base timeouts without a break, or longer after failed
    /// views (R41).
    ///
    /// Until the first such hint, the replica treats the oldest transaction as overdue whenever a full block is pending.
    Overdue(Option<TransactionId>),
    /// The minimum time in milliseconds from a primary's proposal to its next one. It is 0 at first.
    ///
    /// A primary does not wait while [`Pending`] is `full`, nor with its first block in a view. A backup grants the primary
    /// this much more time for pending transactions. Validators with different values may change views needlessly, so take it
    /// from the committed state (R76).
    BlockIntervalMs(u64),
}

/// An action that the replica asks its driver to perform. The driver must handle effects in the order returned.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Effect {
    /// Append the record to the vote log and sync it to disk. Then respond with [`Input::Persisted`].
    ///
    /// One sync may cover several records.
    Persist(PersistId, Record),
    /// Write the uncommitted block to durable storage. Then respond with [`Input::BodyStored`].
    StoreBody(SealedBlock),
    /// Send the message to all other validators. If it is [`Outgoing::Own`], sign it first and also pass it back as
    /// an [`Input::Message`].
    Broadcast(Outgoing),
    /// Send the message to the given validator. If it is [`Outgoing::Own`], sign it first.
    Send(ValidatorIndex, Outgoing),
    /// Sign the message and pass it back as an [`Input::Message`], without sending it to any peer.
    Sign(Unsigned),
    /// Select transactions from the mempool for a new block. Then respond with [`Input::Batch`].
    ///
    /// The transactions must be valid on top of the parent, because the primary does not validate its own block.
    RequestBatch {
        /// The hash of the new block's parent, which may be uncommitted.
        parent: BlockHash,
        /// The height of the new block.
        height: Height,
    },
    /// Check the version, limits and transactions of a proposed block against its parent's state. Then respond with
    /// [`Input::Validated`].
    ///
    /// The replica has already checked the block's parent, proposer and timestamp (R6).
    Validate(SealedBlock),
    /// Execute the block on its parent's state without committing it. Then respond with [`Input::Executed`].
    ///
    /// The result is tentative. At each commit, the driver may drop the results that do not descend from the
    /// committed block (R23).
    Execute(SealedBlock),
    /// The block is final. Make the block, its certificate and its state changes durable.
    ///
    /// Blocks are committed in ascending order of height, and only after the driver has reported their execution.
    Commit {
        /// The committed block.
        block: SealedBlock,
        /// The commit certificate of the block or, if `path` is not empty, of the last header in `path`.
        certificate: CommitCertificate,
        /// The headers from the block's child up to the certified descendant. It is empty if the block has its own
        /// certificate (R22).
        path: Vec<Header>,
    },
    /// Look for the block with this hash on the local disk, and otherwise request it from all validators. Then
    /// respond with [`Input::Block`].
    FetchBlock(BlockHash),
    /// Download the committed blocks above the tip from a validator. Respond with one [`Input::Certified`] per
    /// block.
    Sync {
        /// The validator to download from, which has reported or signed a higher block.
        peer: ValidatorIndex,
        /// The height that the download should reach, at least.
        to: Height,
    },
    /// Send the oldest transactions in the mempool directly to all validators, in case the primary lacks
    /// them (R33, R38).
    RelayTransactions {
        /// The transaction to send before all others, if it is still in the mempool.
        first: Option<TransactionId>,
    },
    /// Stop reporting this transaction as the oldest one in [`Pending`] for as long as it stays in the mempool.
    ///
    /// f + 1 different primaries have left the transaction out. At least one of them is honest, so the transaction
    /// no longer justifies a view change (R40).
    Excuse(TransactionId),
    /// A view change has abandoned the block with this hash. Drop its tentative execution result, but keep the
    /// stored block (R23).
    Discard(BlockHash),
    /// A peer is in an earlier epoch. Send it the commit certificate that ended that epoch (R46).
    ShowEpochEnd {
        /// The peer that is behind.
        peer: Peer,
        /// The epoch that the peer is in.
        epoch: Epoch,
    },
    /// A peer is in a later epoch. Download committed blocks from it, and respond with one [`Input::Certified`] per
    /// block (R46).
    SyncWithPeer {
        /// The peer that is ahead.
        peer: Peer,
    },
    /// The first block of the current epoch is committed, so resources kept for the previous epoch may be
    /// deleted (R46).
    ReleaseOldEpoch(OldEpoch),
    /// The vote log is incomplete, because a peer has shown a message signed with this key that the log lacks.
    ///
    /// The replica never votes with this key again, and follows the chain as an observer. Alert the operator, who
    /// must rotate the key (R47).
    RecordLost(Lost),
    /// A validator has signed two conflicting messages. Store the evidence and alert the operator (R37).
    Evidence(Evidence),
    /// The Commit votes for one block name different execution results, and no result can reach a quorum any more.
    ///
    /// Alert the operator with these votes. The replica keeps running, but the block cannot be committed until the
    /// validators with a wrong result are repaired (R37).
    ResultsDiffer(Vec<Signed<CommitVote>>),
    /// The replica has stopped voting because its chain or execution result conflicts with a certificate. Alert the
    /// operator (R36).
    Halted(Halt),
}

/// The resource of the previous epoch that an [`Effect::ReleaseOldEpoch`] allows the driver to delete (R46).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OldEpoch {
    /// Data that only the previous epoch needs. The replica keeps no such data, so it never emits this variant.
    Data,
    /// The consensus keys that were in an earlier validator set and are not in the current one.
    ///
    /// Erase each key for which [`Replica::is_retired`](super::Replica::is_retired) returns `true`.
    Key,
}

/// A description of the signed message which showed that this validator's vote log (its record of own votes)
/// is incomplete (R47).
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "another validator holds a {what} message for view {view} that was signed with this node's consensus \
     key but is missing from its vote log, so the log is outdated or incomplete"
)]
pub struct Lost {
    /// The view of the message that is missing from the vote log.
    pub view: View,
    /// The kind of the missing message: `proposal`, `Prepare`, `Commit`, `ViewChange` or `NewView`.
    pub what: &'static str,
}

/// The reason why a replica has stopped voting. The condition does not pass by itself, so the node needs
/// repair (R36).
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Halt {
    /// A quorum has certified an execution result that differs from the local one.
    #[error(
        "executing block {block} at height {height} gave the result {own} on this node, but a quorum of \
         validators certified the different result {certified}"
    )]
    Result {
        /// The height of the block whose results differ.
        height: Height,
        /// The hash of the block whose results differ.
        block: BlockHash,
        /// The hash of the result that the local execution produced.
        own: ResultHash,
        /// The hash of the result that the quorum certified.
        certified: ResultHash,
    },
    /// The locally committed chain conflicts with a certificate, or with the block from which a view starts.
    #[error(
        "this node's chain conflicts with that of the other validators: it has committed block {own} at \
         height {height}, but view {view} builds on block {other} at that height"
    )]
    Chain {
        /// The height at which the chains differ.
        height: Height,
        /// The view of the conflicting certificate, or the view that starts from the conflicting chain.
        view: View,
        /// The hash of the locally committed block.
        own: BlockHash,
        /// The hash of the conflicting block.
        other: BlockHash,
    },
}
