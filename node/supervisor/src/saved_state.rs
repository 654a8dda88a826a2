//! The state that a supervisor keeps across its own restarts.

use crate::clean_copies::Directory;
use crate::error::SupervisorError;
use quorate_genesis::{Genesis, member};
use quorate_platform::clock::now;
use quorate_rpc_client::types::recovery::Recovered;
use quorate_types::codec::Text;
use quorate_types::proof::TrustedCheckpoint;
use quorate_types::validator::{ADDRESS_BYTES_MAX, Validator};
use quorate_types::{TimestampMs, ValidatorIndex};
use serde::{Deserialize, Serialize};
use std::path::Path;

const FILE: &str = "memory.json";

/// The state that a supervisor saves across restarts. Except for `peers`, and for `seats`, which the running
/// node's reports can raise, it all comes from trusted sources: the first start, the local clock, or a node
/// that has just restarted from trusted files and verified its ledger.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct SavedState {
    /// This validator's entry in the validator set, as it was last seen.
    pub(crate) validator: Validator,
    pub(crate) address: Text<ADDRESS_BYTES_MAX>,
    /// The time at which this validator's current keys took effect, or 0 if it has had them since genesis.
    pub(crate) keys_made_ms: TimestampMs,
    /// This validator's index in the validator set.
    pub(crate) place: ValidatorIndex,
    /// The number of validators.
    pub(crate) seats: usize,
    pub(crate) trust: Option<TrustedCheckpoint>,
    /// The time at which the last recovery rotated the keys, or else at which supervision began.
    pub(crate) since_ms: TimestampMs,
    /// The other validators as the node last reported them, each as `KEY@HOST:PORT`.
    pub(crate) peers: Vec<String>,
    /// Whether the identity key file was accessible while the node may have been compromised.
    pub(crate) identity_was_here: bool,
    /// The progress of the proactive recovery that is under way, if there is one.
    pub(crate) unfinished: Option<Recovered>,
    /// The report of the last completed recovery.
    pub(crate) last: Option<Recovered>,
}

impl SavedState {
    /// Loads the saved state. At the first start, it is created from the validator descriptor in the node's
    /// directory.
    pub(crate) fn load(
        directory: &Directory,
        home: &Path,
        genesis: &Genesis,
    ) -> Result<Self, SupervisorError> {
        if let Some(state) = directory.read(FILE)? {
            return Ok(state);
        }
        let descriptor = member::load_card(&member::card_path(home)).map_err(|error| {
            SupervisorError::Invalid(format!(
                "{error}. At its first start, the supervisor needs the validator descriptor (card.json) in \
                 the node's directory to identify the validator"
            ))
        })?;
        let set = genesis.validator_set();
        let state = Self {
            place: set
                .find_by_identity(descriptor.validator.identity)
                .map(|(place, _)| place)
                .unwrap_or_default(),
            seats: set.quorum().n(),
            validator: descriptor.validator,
            address: descriptor.address,
            keys_made_ms: TimestampMs::ZERO,
            trust: None,
            since_ms: now(),
            peers: Vec::new(),
            identity_was_here: false,
            unfinished: None,
            last: None,
        };
        state.save(directory).map(|()| state)
    }

    pub(crate) fn save(&self, directory: &Directory) -> Result<(), SupervisorError> {
        directory.write(FILE, self)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_types::validator::fixture::card;

    #[test]
    fn the_file_of_release_0_6_0_is_read() {
        let temporary = tempfile::tempdir().unwrap();
        let directory = Directory::make(temporary.path()).unwrap();
        let checkpoint = format!("3:{}", "ab".repeat(32));
        let saved = serde_json::json!({
            "validator": card(1, 9).validator, "address": "node.example:26656", "keys_made_ms": 5, "place": 1, "seats": 4,
            "trust": checkpoint, "since_ms": 7, "peers": [], "identity_was_here": true, "unfinished": null, "last": null,
        });
        std::fs::write(temporary.path().join("memory.json"), saved.to_string()).unwrap();
        let state = directory.read::<SavedState>(FILE).unwrap().unwrap();
        assert_eq!(state.trust, Some(checkpoint.parse().unwrap()));
        assert_eq!(serde_json::to_value(state).unwrap(), saved);
    }
}
