//! Methods that report a node's status, health, peers, consensus state and mempool.
//!
//! These responses have no Merkle proofs, so you must trust the node. Only the attestations are signed.

pub use crate::health_status::HealthStatus;

use crate::call::call;
use crate::state::{first_page, from_one, per_page};
use quorate_types::proof::SignedAttestation;
use quorate_types::{
    BlockHash, ChainId, Digest, Epoch, Height, PublicKey, ResultHash, StateRoot, TimestampMs, ValidatorIndex,
    View,
};
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;

/// The party that you must trust for a response that has no proof.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Trust {
    /// The node that sent the response.
    #[default]
    Node,
}

call! {
    /// Reports whether the node is healthy and blocks can be committed, and gives the cause if not.
    HealthOf = "health" -> Health {}
}

call! {
    /// Returns the node's identity, latest block and consensus status.
    StatusOf = "status" -> Status {}
}

call! {
    /// Lists the peers that the node is connected to.
    NetInfo = "net_info" -> NetInfoView {}
}

call! {
    /// Returns the chain's genesis document.
    Genesis = "genesis" -> Box<RawValue> {}
}

call! {
    /// Returns the current consensus view, the voting validators and the blocks that are being voted on.
    ConsensusState = "consensus_state" -> ConsensusView {}
}

call! {
    /// Lists the transactions in the node's mempool, oldest first.
    UnconfirmedTxs = "unconfirmed_txs" -> UnconfirmedView {
        /// The page number, counted from 1.
        #[serde(default = "first_page", deserialize_with = "from_one")]
        #[cfg_attr(feature = "schema", schemars(range(min = 1)))]
        page: u32,
        /// The number of transactions per page, at most 100.
        #[serde(default = "per_page")]
        per_page: u32,
    }
}

call! {
    /// Returns the number of transactions in the node's mempool.
    NumUnconfirmedTxs = "num_unconfirmed_txs" -> NumUnconfirmedView {}
}

call! {
    /// Returns this validator's signed statement of its latest committed block. Query several validators to detect a
    /// node that serves outdated state.
    Attest = "attest" -> SignedAttestation {
        /// 32 random bytes in hexadecimal, chosen by the client. The validator signs them too, so an old response
        /// cannot be replayed.
        challenge: Digest,
    }
}

call! {
    /// Waits until the blocks that this validator is voting on are committed, and then responds like `attest`. The
    /// responses of a quorum cover every block that was committed before the request.
    AttestSettled = "attest_settled" -> SignedAttestation {
        /// 32 random bytes in hexadecimal, chosen by the client. The validator signs them too, so an old response
        /// cannot be replayed.
        challenge: Digest,
    }
}

/// A node's health report, as returned by `health`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Health {
    /// The overall health of the node.
    pub status: HealthStatus,
    /// A description of the problem and its remedy, or `null` if the status is `ok`.
    pub reason: Option<String>,
    /// The height of the node's latest committed block.
    pub height: Height,
    /// The timestamp of the node's latest committed block, in Unix milliseconds.
    pub timestamp_ms: TimestampMs,
    /// The number of validators that must vote to commit a block.
    pub quorum: u32,
    /// The number of validators that are reachable and vote, including this node if it is one.
    pub present: u32,
    /// The validators that are unreachable or do not vote.
    pub absent: Vec<AbsentView>,
    /// Further warnings and suggested next steps, written for people.
    pub notes: Vec<String>,
}

/// A validator that is unreachable or does not vote.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct AbsentView {
    /// The validator's index in the current validator set.
    pub validator: ValidatorIndex,
    /// The name of the validator.
    pub name: String,
    /// The time of the last contact with the validator in Unix milliseconds, or `null` if there has been none since
    /// this node started.
    pub last_heard_ms: Option<TimestampMs>,
    /// The validator's chain id if it runs with a different genesis document, and otherwise `null`.
    pub chain_id: Option<ChainId>,
}

/// A node's identity, latest block and consensus status, as returned by `status`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Status {
    /// The chain id, which is the hash of the genesis document.
    pub chain_id: ChainId,
    /// The name of the node.
    pub name: String,
    /// The version of the node's software.
    pub version: String,
    /// The source code revision from which the node's software was built.
    pub build: String,
    /// The height of the node's latest committed block.
    pub height: Height,
    /// The hash of the latest committed block. At height 0, it is the chain id.
    pub block_hash: BlockHash,
    /// The hash of the latest committed block's execution result.
    pub result_hash: ResultHash,
    /// The Merkle root of the state after the latest committed block.
    pub state_root: StateRoot,
    /// The timestamp of the latest committed block, in Unix milliseconds.
    pub timestamp_ms: TimestampMs,
    /// The epoch of the next block.
    pub epoch: Epoch,
    /// The node's current consensus view.
    pub view: View,
    /// The index of the primary, which is the validator that proposes blocks in the current view.
    pub primary: ValidatorIndex,
    /// The node's own index in the validator set, or `null` if it is an observer.
    pub validator: Option<ValidatorIndex>,
    /// Whether the node votes in consensus.
    pub voting: bool,
    /// Whether the node knows of committed blocks that it does not have yet.
    pub catching_up: bool,
    /// The reason why the node has stopped participating in consensus, or `null` if it has not.
    #[serde(default)]
    pub halted: Option<String>,
    /// The reason why the node's vote log is incomplete, or `null` if it is complete. A validator with an incomplete
    /// vote log must not use its consensus key again.
    #[serde(default)]
    pub record_lost: Option<String>,
    /// The number of connected peers.
    pub peers: usize,
    /// The number of transactions in the node's mempool.
    pub mempool_transactions: usize,
}

/// A node's peer connections, as returned by `net_info`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct NetInfoView {
    /// The connected peers.
    pub peers: Vec<PeerView>,
    /// Always `node`, because this response has no proof and you must trust the node.
    pub trust: Trust,
}

/// A connected peer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct PeerView {
    /// The peer's public network key.
    pub network: PublicKey,
    /// The peer's index in the validator set, or `null` if it is not a validator.
    pub validator: Option<ValidatorIndex>,
    /// The peer's latest status report, or `null` if it has not sent one yet.
    pub said: Option<PeerSaid>,
}

/// The status that a peer reported about itself, with the measured latency and clock offset.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct PeerSaid {
    /// The time at which the report arrived, in Unix milliseconds.
    pub at_ms: TimestampMs,
    /// The height of the peer's latest committed block.
    pub height: Height,
    /// The version of the peer's software.
    pub version: String,
    /// The round-trip time to the peer, in microseconds.
    pub round_trip_us: u64,
    /// The offset of the peer's clock from this node's in milliseconds, positive if the peer is ahead. The measurement
    /// error is at most half the round-trip time.
    pub clock_ahead_ms: i64,
}

/// A node's consensus state, as returned by `consensus_state`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ConsensusView {
    /// The height of the next block to be committed.
    pub height: Height,
    /// The epoch of the next block.
    pub epoch: Epoch,
    /// The node's current consensus view.
    pub view: View,
    /// The index of the primary, which is the validator that proposes blocks in the current view.
    pub primary: ValidatorIndex,
    /// Whether the node votes in consensus.
    pub voting: bool,
    /// The number of validators that must vote to commit a block.
    pub quorum: u32,
    /// The indexes of the validators that are reachable and vote, including this node if it is one.
    pub present: Vec<ValidatorIndex>,
    /// The proposed blocks that are not yet committed, lowest height first.
    pub in_flight: Vec<InFlightView>,
    /// The last 50 views that the node has entered since it started, newest first.
    pub views: Vec<EnteredView>,
    /// Always `node`, because this response has no proof and you must trust the node.
    pub trust: Trust,
}

/// A proposed block that is not yet committed, with the votes that the node has received for it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct InFlightView {
    /// The height of the proposed block.
    pub height: Height,
    /// The hash of the proposed block that the node accepted at this height.
    pub block: BlockHash,
    /// The indexes of the validators whose Prepare votes for the block the node has received.
    pub prepared: Vec<ValidatorIndex>,
    /// The indexes of the validators whose Commit votes for the block the node has received.
    pub committed: Vec<ValidatorIndex>,
}

/// A consensus view and the time at which the node entered it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct EnteredView {
    /// The time at which the node entered the view, in Unix milliseconds by the node's clock.
    pub since_ms: TimestampMs,
    /// The epoch to which the view belongs.
    pub epoch: Epoch,
    /// The number of the view.
    pub view: View,
    /// The index of the primary, which is the validator that proposes blocks in the view.
    pub primary: ValidatorIndex,
}

/// A page of a node's mempool, as returned by `unconfirmed_txs`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct UnconfirmedView {
    /// The total number of transactions in the mempool.
    pub total: usize,
    /// The transactions on this page, oldest first.
    pub transactions: Vec<crate::block::TransactionView>,
    /// Always `node`, because this response has no proof and you must trust the node.
    pub trust: Trust,
}

/// The size of a node's mempool, as returned by `num_unconfirmed_txs`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct NumUnconfirmedView {
    /// The number of transactions in the mempool.
    pub total: usize,
    /// Always `node`, because this response has no proof and you must trust the node.
    pub trust: Trust,
}
