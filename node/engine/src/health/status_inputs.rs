//! The inputs of one update of the node's status, and the questions that the status task asks of them.

use super::topology;
use crate::messages::{CoreStatus, Progress};
use crate::network::peer_reports::Reports;
use crate::network::peer_status::PeerStatuses;
use crate::network::wire_format::{Report, Role};
use quorate_p2p::NetworkKey;
use quorate_rpc::NodeStatus;
use quorate_rpc_client::types::node::PeerSaid as PeerStatus;
use quorate_types::{Height, ValidatorIndex};
use std::collections::BTreeMap;

/// A consistent copy of the inputs from which the node's status is computed. Each is cloned from its watch channel,
/// because holding two borrows at once can deadlock with a writer.
pub(super) struct StatusInputs {
    pub(super) core: CoreStatus,
    pub(super) progress: Progress,
    pub(super) catching_up: bool,
    pub(super) connected: Vec<NetworkKey>,
    pub(super) neighbours: PeerStatuses,
    /// The status of each peer that is connected and has responded recently.
    pub(super) responding: BTreeMap<NetworkKey, PeerStatus>,
    pub(super) reports: Reports,
    /// The peers that are connected through a relay, each with that relay.
    pub(super) relayed: BTreeMap<NetworkKey, NetworkKey>,
    /// This node's validator index. Unlike `core.me`, it is also set if the node cannot vote.
    pub(super) own: Option<ValidatorIndex>,
    /// A height that an honest validator has reached.
    pub(super) highest: Height,
}

impl StatusInputs {
    pub(super) fn role(&self) -> Role {
        match &self.core {
            core if core.record_lost.is_some() => Role::VoteLogLost,
            core if core.halted.is_some() => Role::Halted,
            core if core.me.is_none() => Role::Observer,
            _ if self.catching_up && self.highest > self.progress.height => Role::CatchingUp,
            _ => Role::Voting,
        }
    }

    /// Returns the health report of a peer that is responding.
    pub(super) fn report(&self, peer: NetworkKey) -> Option<&Report> {
        self.reports.get(&peer).filter(|_| self.responding.contains_key(&peer))?.latest.as_ref()
    }

    pub(super) fn validator_reports(&self) -> impl Iterator<Item = &Report> {
        self.core.validators.keys().iter().filter_map(|key| self.report(*key))
    }

    /// Checks whether this node is an observer that has peers, but no report of a validator.
    pub(super) fn is_uninformed_observer(&self) -> bool {
        self.own.is_none() && self.validator_reports().next().is_none() && !self.responding.is_empty()
    }

    /// Returns the validators that vote, each with its report of the current epoch. `own` is this node's report.
    pub(super) fn voters<'a>(&'a self, status: &NodeStatus, own: &'a Report) -> topology::Voters<'a> {
        let validators =
            self.core.validators.iter().zip(&status.validators).filter(|(_, presence)| presence.present);
        let voters = validators.map(|((index, key), _)| {
            let report = if self.own == Some(index) { Some(own) } else { self.report(key) };
            (index, report.filter(|report| report.epoch == self.core.epoch))
        });
        topology::Voters { validators: &self.core.validators, reports: voters.collect() }
    }
}
