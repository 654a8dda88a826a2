//! The node's findings about faults of the validators and of its own configuration, which are the input to
//! health reports.

use crate::view::NodeStatus;
use quorate_ledger::Tip;
use quorate_rpc_types::links::LinkView;
use quorate_types::{Epoch, Height, PublicKey, TimestampMs, ValidatorIndex};
use std::collections::{BTreeMap, BTreeSet};

/// The faults of validators and of this node's configuration that health reports show. They supplement
/// [`NodeStatus`](crate::NodeStatus). The default value has no findings.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Diagnosis {
    /// Whether the node started so recently that peers may not have connected yet.
    pub is_starting: bool,
    /// Whether the node has lately rejected submissions because the network is overloaded.
    pub is_overloaded: bool,
    /// Whether this node's remote signer is connected but does not sign, for example because its HSM is unavailable.
    pub cannot_sign: bool,
    /// The validators that are reachable but do not vote, with the cause.
    pub not_voting: BTreeMap<ValidatorIndex, NotVoting>,
    /// The block that cannot be committed because the validators computed different results for it.
    pub disagreement: Option<Disagreement>,
    /// The validators that this node is not connected to, but that its peers report as voting.
    pub indirect: BTreeSet<ValidatorIndex>,
    /// Whether this node is an observer whose peers do not report on the validators that it cannot reach.
    pub is_partial: bool,
    /// The validators at whose address a node with another network key responds.
    pub other_keys: BTreeSet<ValidatorIndex>,
    /// The validators of which two copies are running.
    pub duplicated: BTreeSet<ValidatorIndex>,
    /// The connected validators that cannot be dialled, each with its address and the error.
    pub undialable: BTreeMap<ValidatorIndex, String>,
    /// The expiry time of each certificate in use, by the name of its setting.
    pub certificates: BTreeMap<String, TimestampMs>,
    /// The epoch of the trusted checkpoint in the node's configuration, if it is later than that of every
    /// reachable validator.
    pub unreached_trust: Option<Epoch>,
    /// The configured peers whose key or address is out of date, with the reason.
    pub stale_peers: BTreeMap<PublicKey, String>,
    /// The evidence of double signing that the operator has not acknowledged, each as text that names the validator and
    /// the epoch.
    pub double_signing: Vec<String>,
    /// The reason why the API accepts no token for the time being, in complete sentences.
    pub suspended_tokens: Option<&'static str>,
    /// The warnings about the node's memory budget, each as complete sentences.
    pub memory: Vec<String>,
    /// The governance proposals that wait in the mempool, each described in complete sentences.
    pub proposals: Vec<String>,
    /// The measurements of the connections to peers, the validators first.
    pub links: Vec<LinkView>,
    /// The pairs of voting validators that are not connected to each other.
    pub unconnected: Vec<[ValidatorIndex; 2]>,
    /// The pairs of voting validators that are connected through a relay.
    pub relayed: Vec<[ValidatorIndex; 2]>,
    /// Whether a quorum of the validators votes, but no quorum is mutually connected.
    pub is_split: bool,
    /// How many fewer failures the network tolerates than it would if all voting validators were connected directly.
    pub lost_tolerance: usize,
    /// The network keys of the relays whose failure causes [`Self::lost_tolerance`].
    pub critical_relays: Vec<PublicKey>,
}

impl Diagnosis {
    /// Returns how many more validators or relays may fail before the chain stops, or `None` without a quorum.
    pub(crate) fn tolerated_failures(&self, node: &NodeStatus, tip: &Tip) -> Option<u32> {
        let present = node.validators.iter().filter(|validator| validator.present).count();
        let spare = present.checked_sub(tip.validators.quorum().q()).filter(|_| !self.is_split)?;
        u32::try_from(spare.saturating_sub(self.lost_tolerance)).ok()
    }
}

/// The different execution results of one block, none of which can reach a quorum.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Disagreement {
    /// The height of the block.
    pub height: Height,
    /// The validators that have voted, grouped by their result.
    pub groups: Vec<Vec<ValidatorIndex>>,
}

/// The reason why a reachable validator does not vote.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NotVoting {
    /// The validator's vote log (its double-sign protection) is incomplete, so it must not use its consensus
    /// key again.
    VoteLogLost,
    /// The validator has halted or paused, for example because its disk is full.
    Halted,
    /// The validator's node does not have the consensus key that the current validator set lists for it.
    NoKey,
    /// The validator is still fetching committed blocks.
    CatchingUp,
    /// The validator's clock is hours away from those of the other validators.
    WrongClock,
    /// The validator sends no signed messages.
    Silent,
    /// The validator has not voted for recent proposals.
    MissesVotes,
    /// The validator has sent no signed message since it connected, or since the validator set changed.
    Unconfirmed,
    /// The validator has left the current view without the others, and may vote only after the next view change.
    AwaitsView,
}
