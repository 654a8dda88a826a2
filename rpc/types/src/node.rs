//! What a node says of itself and of others. Nothing proves it: such answers say `"trust": "node"`.

use crate::call::call;
use crate::state::{first_page, from_one, per_page};
use quorate_types::proof::SignedAttestation;
use quorate_types::{
    BlockHash, ChainId, Digest, Epoch, Height, PublicKey, ResultHash, StateRoot, TimestampMs, ValidatorIndex,
    View,
};
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;

/// Whom to trust for an answer that no state root covers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Trust {
    /// The node that answers.
    #[default]
    Node,
}

call! {
    /// Whether the node does its work, and if no block is committed, why.
    HealthOf = "health" -> Health {}
}

call! {
    /// Where the node is.
    StatusOf = "status" -> Status {}
}

call! {
    /// The peers that the node is connected to.
    NetInfo = "net_info" -> NetInfoView {}
}

call! {
    /// The genesis document.
    Genesis = "genesis" -> Box<RawValue> {}
}

call! {
    /// The view that consensus is in, and which validators take part.
    ConsensusState = "consensus_state" -> ConsensusView {}
}

call! {
    /// Transactions that wait for a block, longest first.
    UnconfirmedTxs = "unconfirmed_txs" -> UnconfirmedView {
        /// Which page, from 1.
        #[serde(default = "first_page", deserialize_with = "from_one")]
        #[cfg_attr(feature = "schema", schemars(range(min = 1)))]
        page: u32,
        /// How many on a page, at most 100.
        #[serde(default = "per_page")]
        per_page: u32,
    }
}

call! {
    /// How many transactions wait for a block.
    NumUnconfirmedTxs = "num_unconfirmed_txs" -> NumUnconfirmedView {}
}

call! {
    /// Has this validator sign where it is now: who asks several knows that no answer is kept back.
    Attest = "attest" -> SignedAttestation {
        /// Random bytes of the asker's.
        challenge: Digest,
    }
}

call! {
    /// As `attest`, once the blocks that are being decided on are committed here: who asks a quorum misses no block.
    AttestSettled = "attest_settled" -> SignedAttestation {
        /// Random bytes of the asker's.
        challenge: Digest,
    }
}

/// Whether the node does its work.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum HealthStatus {
    /// It does, and so do the others.
    Ok,
    /// Blocks can be committed, but something needs a look.
    Degraded,
    /// Too few validators are reachable and voting, so this node sees no way to commit a block.
    NoQuorum,
    /// It lacks committed heights that it knows of.
    CatchingUp,
    /// It follows without voting: its vote record is not whole.
    RecordLost,
    /// It has stopped taking part.
    Halted,
}

impl HealthStatus {
    /// As in JSON.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Ok => "ok",
            Self::Degraded => "degraded",
            Self::NoQuorum => "no_quorum",
            Self::CatchingUp => "catching_up",
            Self::RecordLost => "record_lost",
            Self::Halted => "halted",
        }
    }
}

/// Of `health`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Health {
    /// In a word.
    pub status: HealthStatus,
    /// What is wrong and what is needed, in a sentence, if it is not `ok`.
    pub reason: Option<String>,
    /// The committed height.
    pub height: Height,
    /// The time of its block.
    pub timestamp_ms: TimestampMs,
    /// Signatures that make a certificate.
    pub quorum: u32,
    /// The number of validators that are reachable and vote, including this node if it is one.
    pub present: u32,
    /// The validators that are unreachable or do not vote.
    pub absent: Vec<AbsentView>,
    /// What else somebody should look at, a sentence each.
    pub notes: Vec<String>,
}

/// A validator that is unreachable or does not vote.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct AbsentView {
    /// Its seat.
    pub validator: ValidatorIndex,
    /// What people call it.
    pub name: String,
    /// When it was heard last; `null`: not since this node started.
    pub last_heard_ms: Option<TimestampMs>,
    /// The chain that it is of, if that is another one: its genesis document differs.
    pub chain_id: Option<ChainId>,
}

/// Of `status`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Status {
    /// The chain: hash of the genesis document.
    pub chain_id: ChainId,
    /// What people call this node.
    pub name: String,
    /// The program's version.
    pub version: String,
    /// The commit it was built from.
    pub build: String,
    /// The committed tip.
    pub height: Height,
    /// Its block; the chain id at height 0.
    pub block_hash: BlockHash,
    /// Its result.
    pub result_hash: ResultHash,
    /// State after it.
    pub state_root: StateRoot,
    /// Its time.
    pub timestamp_ms: TimestampMs,
    /// The epoch of the next height.
    pub epoch: Epoch,
    /// The view the node is in.
    pub view: View,
    /// Who leads it.
    pub primary: ValidatorIndex,
    /// The node's own seat; `null` for an observer.
    pub validator: Option<ValidatorIndex>,
    /// Whether it takes part in votes.
    pub voting: bool,
    /// Whether it lacks committed heights that it knows of.
    pub catching_up: bool,
    /// Why it has stopped taking part, if it has.
    #[serde(default)]
    pub halted: Option<String>,
    /// Why its consensus key must not be used any more, if so: its vote record is not whole.
    #[serde(default)]
    pub record_lost: Option<String>,
    /// How many peers it is connected to.
    pub peers: usize,
    /// Transactions that wait for a block.
    pub mempool_transactions: usize,
}

/// Of `net_info`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct NetInfoView {
    /// The peers.
    pub peers: Vec<PeerView>,
    /// Whom to trust for this.
    pub trust: Trust,
}

/// A connected peer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct PeerView {
    /// Its network key.
    pub network: PublicKey,
    /// Its seat, if it is a validator's.
    pub validator: Option<ValidatorIndex>,
    /// What it said last; `null`: nothing yet.
    pub said: Option<PeerSaid>,
}

/// What a peer said of itself, and how long that took.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct PeerSaid {
    /// When.
    pub at_ms: TimestampMs,
    /// Its committed height.
    pub height: Height,
    /// The program's version.
    pub version: String,
    /// From question to answer, microseconds.
    pub round_trip_us: u64,
    /// How far its clock is ahead of this node's, milliseconds; half the round trip is the error at most.
    pub clock_ahead_ms: i64,
}

/// Of `consensus_state`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ConsensusView {
    /// The height that is decided on next.
    pub height: Height,
    /// Its epoch.
    pub epoch: Epoch,
    /// The view the node is in.
    pub view: View,
    /// Who leads it.
    pub primary: ValidatorIndex,
    /// Whether this node takes part in votes.
    pub voting: bool,
    /// Signatures that make a certificate.
    pub quorum: u32,
    /// Validators that this node hears, itself among them if it is one.
    pub present: Vec<ValidatorIndex>,
    /// The heights that are being decided on, lowest first.
    pub in_flight: Vec<InFlightView>,
    /// The views that the node was in since it started, newest first; the last 50.
    pub views: Vec<EnteredView>,
    /// Whom to trust for this.
    pub trust: Trust,
}

/// A height that is being decided on, as one node sees it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct InFlightView {
    /// Which.
    pub height: Height,
    /// The block that the node has accepted there.
    pub block: BlockHash,
    /// Whose Prepares for it the node holds.
    pub prepared: Vec<ValidatorIndex>,
    /// Whose Commits for it the node holds.
    pub committed: Vec<ValidatorIndex>,
}

/// A view, and since when a node was in it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct EnteredView {
    /// Since when, by the node's clock.
    pub since_ms: TimestampMs,
    /// Its epoch.
    pub epoch: Epoch,
    /// Which view.
    pub view: View,
    /// Who leads it.
    pub primary: ValidatorIndex,
}

/// Of `unconfirmed_txs`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct UnconfirmedView {
    /// How many wait.
    pub total: usize,
    /// Those of this page.
    pub transactions: Vec<crate::block::TransactionView>,
    /// Whom to trust for this.
    pub trust: Trust,
}

/// Of `num_unconfirmed_txs`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct NumUnconfirmedView {
    /// How many wait.
    pub total: usize,
    /// Whom to trust for this.
    pub trust: Trust,
}
