//! What the node shows to the server, and what it takes from it.

use quorate_ledger::{Reader, Tip};
use quorate_rpc_types::node::{InFlightView, PeerSaid};
use quorate_rpc_types::recovery::{Check, Supervised};
use quorate_rpc_types::submit::EvidenceView;
use quorate_types::proof::SignedAttestation;
use quorate_types::rejection::Rejection;
use quorate_types::{
    ChainId, Digest, Epoch, Height, PublicKey, TimestampMs, Transaction, ValidatorIndex, View,
};
use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;
use tokio::sync::{mpsc, oneshot, watch};

/// Everything that the server reads and where it submits. A clone shares all of it.
#[derive(Clone, Debug)]
pub struct NodeView {
    /// Committed blocks and state.
    pub reader: Reader,
    /// The committed height; sent after [`Self::reader`] shows it. A closed channel says that the node stops.
    pub committed: watch::Receiver<Height>,
    /// What the node is doing.
    pub status: watch::Receiver<NodeStatus>,
    /// Takes transactions; bounded: a full one is answered `busy`, a closed one `stopping`.
    pub submit: mpsc::Sender<Submission>,
    /// Takes questions; bounded as well.
    pub ask: mpsc::Sender<Question>,
    /// The genesis document, byte for byte as on disk; JSON.
    pub genesis_json: Arc<str>,
    /// What people call this node.
    pub name: Arc<str>,
    /// The program's version.
    pub version: &'static str,
    /// The commit it was built from.
    pub build: &'static str,
    /// What else `/metrics` shows.
    pub metrics: MoreMetrics,
}

impl NodeView {
    /// What the node is doing, and the tip with the validators whose seats that counts by: the ledger enters an epoch before
    /// the core does.
    pub(crate) fn seated(&self) -> (NodeStatus, Arc<Tip>) {
        let (node, mut tip) = (self.status.borrow().clone(), self.reader.tip());
        if node.epoch != tip.epoch
            && let Ok(Some(set)) = self.reader.validators_of(node.epoch)
        {
            let tip = Arc::make_mut(&mut tip);
            (tip.epoch, tip.validators) = (node.epoch, Arc::new(set));
        }
        (node, tip)
    }
}

/// Makes the text of metrics in the format of OpenMetrics, without its end.
#[derive(Clone)]
pub struct MoreMetrics(pub Arc<dyn Fn() -> String + Send + Sync>);

impl Default for MoreMetrics {
    fn default() -> Self {
        Self(Arc::new(String::new))
    }
}

impl fmt::Debug for MoreMetrics {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("MoreMetrics")
    }
}

/// What the node is doing.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NodeStatus {
    /// Epoch of the next height.
    pub epoch: Epoch,
    /// The view it is in.
    pub view: View,
    /// Who leads that view.
    pub primary: ValidatorIndex,
    /// Its own seat; `None` for an observer.
    pub me: Option<ValidatorIndex>,
    /// Whether it takes part in votes.
    pub voting: bool,
    /// Whether it knows of committed heights that it lacks.
    pub catching_up: bool,
    /// Why it has stopped taking part, if it has.
    pub halted: Option<String>,
    /// Why its consensus key must not be used any more, if so: its vote record is not whole.
    pub record_lost: Option<String>,
    /// Who it is connected to.
    pub peers: Vec<PeerInfo>,
    /// Transactions that wait for a block.
    pub mempool_transactions: usize,
    /// Since when transactions wait without any commit, if they do.
    pub stalled_since: Option<TimestampMs>,
    /// The highest committed height that it has heard of.
    pub highest: Height,
    /// Which validators it hears, by index.
    pub validators: Vec<Presence>,
    /// Validators that it dials in vain: where, and what came back.
    pub unreached: BTreeMap<ValidatorIndex, String>,
}

/// What a node has heard of supervisors.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Recoveries {
    /// By identity key; its own among them.
    pub seats: BTreeMap<PublicKey, Supervised>,
    /// The identity key that its own works for.
    pub own: Option<PublicKey>,
    /// The window that follows from its own one's period, milliseconds.
    pub bound_ms: Option<u64>,
    /// The check that its own has asked for.
    pub check: Option<Check>,
}

/// Whether a validator is heard.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Presence {
    /// Whether the validator is reachable and votes.
    pub present: bool,
    /// When it was heard last; `None`: not since this node started.
    pub last_heard: Option<TimestampMs>,
    /// The chain that it is of, if that is another one.
    pub elsewhere: Option<ChainId>,
}

/// A connected peer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PeerInfo {
    /// Its network key.
    pub network: PublicKey,
    /// Its seat, if it is a validator's.
    pub validator: Option<ValidatorIndex>,
    /// What it said last.
    pub said: Option<PeerSaid>,
}

/// Something that only the node itself can answer. An answer that is dropped says that the node stops.
#[derive(Debug)]
pub enum Question {
    /// Transactions that wait for a block, longest first.
    Waiting {
        /// How many to pass over.
        skip: usize,
        /// How many to give.
        take: usize,
        /// Where to.
        answer: oneshot::Sender<Vec<Transaction>>,
    },
    /// Where this validator is, signed by it.
    Attest {
        /// The asker's random bytes.
        challenge: Digest,
        /// `None`: it is no validator, or must not sign.
        answer: oneshot::Sender<Option<SignedAttestation>>,
    },
    /// Evidence against a validator, as bytes of a stranger.
    Evidence {
        /// The bytes.
        bytes: Vec<u8>,
        /// Whom it convicts, or why it proves nothing.
        answer: oneshot::Sender<Result<EvidenceView, String>>,
    },
    /// The evidence that is kept, oldest epoch first.
    Convictions {
        /// Where to.
        answer: oneshot::Sender<Vec<EvidenceView>>,
    },
    /// The heights that are being decided on, lowest first.
    InFlight {
        /// Where to.
        answer: oneshot::Sender<Vec<InFlightView>>,
    },
    /// Everything that the consensus core knows, for developers.
    Dump {
        /// As text.
        answer: oneshot::Sender<String>,
    },
    /// Change what is logged.
    Log {
        /// As in `info,quorate=debug`.
        filter: String,
        /// Why it stays as it is, if it does.
        answer: oneshot::Sender<Result<(), String>>,
    },
}

/// A well-formed transaction for the node to check and take into its pool.
#[derive(Debug)]
pub struct Submission {
    /// The transaction; its signatures are not checked yet.
    pub transaction: Transaction,
    /// Answered when it is in the pool or refused. Nobody may be listening (`broadcast_tx_async`). Dropped
    /// without an answer it says that the node stops.
    pub answer: oneshot::Sender<Result<(), Rejection>>,
}
