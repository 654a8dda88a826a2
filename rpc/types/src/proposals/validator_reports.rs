//! The release and the voting state of each validator, as one node reports them.

use crate::node::{AbsentView, PeerView, Status};
use quorate_types::validator::Validator;
use quorate_types::{PublicKey, ValidatorIndex, ValidatorSet};
use std::collections::{BTreeMap, BTreeSet};

/// One node's knowledge of the validators.
#[derive(Debug, Default)]
pub struct ValidatorReports {
    /// The program version of each reachable validator, including the node itself, by identity key.
    pub programs: BTreeMap<PublicKey, String>,
    /// The identity keys of the validators that vote.
    pub voting: BTreeSet<PublicKey>,
}

impl ValidatorReports {
    /// Combines a node's status, the absent validators of its health report, and its peers.
    #[must_use]
    pub fn new(set: &ValidatorSet, status: &Status, absent: &[AbsentView], peers: &[PeerView]) -> Self {
        let program = |(index, validator): (ValidatorIndex, &Validator)| {
            let version = if status.validator == Some(index) {
                &status.version
            } else {
                &peers.iter().find(|peer| peer.network == validator.network)?.said.as_ref()?.version
            };
            Some((validator.identity, version.clone()))
        };
        let voting = set.enumerate().filter(|(index, _)| absent.iter().all(|one| one.validator != *index));
        Self {
            programs: set.enumerate().filter_map(program).collect(),
            voting: voting.map(|(_, validator)| validator.identity).collect(),
        }
    }

    /// Checks whether a validator votes, as far as the node can tell.
    #[must_use]
    pub fn votes(&self, validator: &Validator) -> bool {
        self.voting.contains(&validator.identity)
    }

    /// Returns the program version of a validator, if it is reachable.
    #[must_use]
    pub fn program(&self, validator: &Validator) -> Option<&str> {
        self.programs.get(&validator.identity).map(String::as_str)
    }
}
