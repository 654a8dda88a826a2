//! The interface between the node and the API server: the node's status, and the channels for submissions and
//! queries.

use quorate_ledger::{Reader, Tip};
use quorate_rpc_types::node::{InFlightView, PeerView};
use quorate_rpc_types::recovery::{Check, Supervised};
use quorate_rpc_types::submit::EvidenceView;
use quorate_types::proof::SignedAttestation;
use quorate_types::rejection::Rejection;
use quorate_types::{
    ChainId, Digest, Epoch, Height, PublicKey, TimestampMs, Transaction, ValidatorIndex, View,
};
use std::collections::BTreeMap;
use std::sync::Arc;
use tokio::sync::{mpsc, oneshot, watch};

/// The server's handles to the node, through which it reads and submits. Clones share them.
#[derive(Clone, Debug)]
pub struct NodeView {
    /// Committed blocks and state.
    pub reader: Reader,
    /// The committed height, which is updated only after [`Self::reader`] shows it. The channel closes when
    /// the node stops.
    pub committed: watch::Receiver<Height>,
    /// The node's current consensus and network status.
    pub status: watch::Receiver<NodeStatus>,
    /// The bounded queue of submitted transactions. Requests fail with `busy` if it is full, and with
    /// `stopping` if it is closed.
    pub submit: mpsc::Sender<Submission>,
    /// The bounded queue of queries that only the node can answer.
    pub ask: mpsc::Sender<NodeQuery>,
    /// The genesis document as JSON, byte for byte as on disk.
    pub genesis_json: Arc<str>,
    /// The node's display name.
    pub name: Arc<str>,
    /// The program's version.
    pub version: &'static str,
    /// The git commit from which the program was built.
    pub build: &'static str,
    /// The additional metrics that the node appends to `/metrics`.
    pub metrics: MoreMetrics,
}

impl NodeView {
    /// Returns the node's status, and the tip with the validator set of the status's epoch. The ledger enters
    /// an epoch before the consensus core does, so its own set may not match the indices in the status.
    #[must_use]
    pub fn status_with_tip(&self) -> (NodeStatus, Arc<Tip>) {
        let node = self.status.borrow().clone();
        let mut tip = self.reader.tip();
        if node.epoch != tip.epoch
            && let Ok(Some(set)) = self.reader.validators_of(node.epoch)
        {
            let tip = Arc::make_mut(&mut tip);
            (tip.epoch, tip.validators) = (node.epoch, Arc::new(set));
        }
        (node, tip)
    }

    /// Checks whether the node is running, is up to date, and reaches a quorum of validators that vote.
    pub(crate) fn follows_a_quorum(&self) -> bool {
        let quorum = self.reader.tip().validators.quorum().q();
        // `set_aside_up_to` is set while the ledger lacks blocks that it had before damage made it open at a lower height.
        let is_whole =
            self.reader.failure().is_none() && self.reader.journal_damage().set_aside_up_to.is_none();
        let node = self.status.borrow();
        let present = node.validators.iter().filter(|presence| presence.present).count();
        present >= quorum && !node.catching_up && node.halted.is_none() && is_whole
    }
}

/// A function that renders additional metrics in the OpenMetrics text format, without the final `# EOF` line.
#[derive(Clone, derive_more::Debug)]
pub struct MoreMetrics(#[debug(skip)] pub Arc<dyn Fn() -> String + Send + Sync>);

impl Default for MoreMetrics {
    fn default() -> Self {
        Self(Arc::new(String::new))
    }
}

/// A snapshot of the node's consensus, network and mempool status.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NodeStatus {
    /// Epoch of the next height.
    pub epoch: Epoch,
    /// The node's current consensus view.
    pub view: View,
    /// The primary of the current view.
    pub primary: ValidatorIndex,
    /// The node's own validator index, or `None` for an observer.
    pub me: Option<ValidatorIndex>,
    /// Whether the node votes in consensus.
    pub voting: bool,
    /// Whether the node knows of committed blocks that it does not have yet.
    pub catching_up: bool,
    /// The reason why the node has stopped participating in consensus, if it has.
    pub halted: Option<String>,
    /// The reason why the vote log (the double-sign protection) is incomplete, if it is. The consensus key
    /// must then not be used again.
    pub record_lost: Option<String>,
    /// The connected peers.
    pub peers: Vec<PeerView>,
    /// The number of transactions in the mempool.
    pub mempool_transactions: usize,
    /// The time since which transactions have been waiting without any commit, if they have.
    pub stalled_since: Option<TimestampMs>,
    /// The highest committed height that the node knows of, including those of its peers.
    pub highest: Height,
    /// The reachability of each validator, by index.
    pub validators: Vec<Presence>,
    /// The validators that the node cannot dial, each with the address and the error.
    pub unreached: BTreeMap<ValidatorIndex, String>,
}

/// The reports on proactive recovery (scheduled clean restarts with key rotation) that a node has received
/// from the validators' supervisor processes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Recoveries {
    /// The proactive recovery reports by validator identity key, including this node's own.
    pub seats: BTreeMap<PublicKey, Supervised>,
    /// The identity key of the validator that this node's supervisor process (`quorate supervise`) runs.
    pub own: Option<PublicKey>,
    /// The window of vulnerability (the period within which at most f validators may be compromised) that
    /// follows from this node's interval of proactive recovery, in milliseconds.
    pub bound_ms: Option<u64>,
    /// The progress of the ledger verification that this node's supervisor process has requested for a
    /// proactive recovery.
    pub check: Option<Check>,
}

/// The reachability of one validator, as this node sees it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Presence {
    /// Whether the validator is reachable and votes.
    pub present: bool,
    /// The time of the validator's last message, or `None` if there was none since this node started.
    pub last_heard: Option<TimestampMs>,
    /// The id of the chain that the validator runs, if it differs from this node's.
    pub elsewhere: Option<ChainId>,
}

/// A query that only the node itself can answer. A dropped reply channel means that the node is stopping.
#[derive(Debug)]
pub enum NodeQuery {
    /// Lists the pending transactions, starting with the one that has waited longest.
    Waiting {
        /// The number of transactions to skip.
        skip: usize,
        /// The maximum number of transactions to return.
        take: usize,
        /// The channel that receives the transactions.
        answer: oneshot::Sender<Vec<Transaction>>,
    },
    /// Requests a signed attestation of this validator's current position in the chain.
    Attest {
        /// The client's random challenge, which the signature covers.
        challenge: Digest,
        /// The channel that receives the attestation, or `None` if the node is no validator or must not sign.
        answer: oneshot::Sender<Option<SignedAttestation>>,
    },
    /// Submits evidence of double signing from an untrusted client.
    Evidence {
        /// The encoded evidence, which has not been verified.
        bytes: Vec<u8>,
        /// The channel that receives the validator that is proven to have signed twice, or the reason why the
        /// evidence is invalid.
        answer: oneshot::Sender<Result<EvidenceView, String>>,
    },
    /// Lists the stored evidence of double signing, oldest epoch first.
    Convictions {
        /// The channel that receives the evidence.
        answer: oneshot::Sender<Vec<EvidenceView>>,
    },
    /// Lists the heights that consensus is working on, lowest first.
    InFlight {
        /// The channel that receives the heights and their progress.
        answer: oneshot::Sender<Vec<InFlightView>>,
    },
    /// Dumps the complete state of the consensus core, for debugging.
    Dump {
        /// The channel that receives the dump as text.
        answer: oneshot::Sender<String>,
    },
    /// Changes the log filter.
    Log {
        /// The new filter, such as `info,quorate=debug`.
        filter: String,
        /// The channel that receives the result. After an error, the filter is unchanged.
        answer: oneshot::Sender<Result<(), String>>,
    },
}

/// A well-formed transaction that the node is asked to check and add to its mempool.
#[derive(Debug)]
pub struct Submission {
    /// The transaction, whose signatures have not been verified yet.
    pub transaction: Transaction,
    /// The channel that receives the admission result. With `broadcast_tx_async`, the receiver is already
    /// dropped. Dropping the sender without a result means that the node is stopping.
    pub answer: oneshot::Sender<Result<(), Rejection>>,
}
