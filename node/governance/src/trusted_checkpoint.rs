//! Checks a ledger against a trusted checkpoint (`--trust`).
//!
//! Stolen keys of old epochs can forge another chain from genesis. They cannot give that chain today's validators and
//! continue from there (R50).

use crate::error::GovernanceError;
use quorate_ledger::Reader;
use quorate_types::proof::TrustedCheckpoint;

/// Fails if the ledger has reached the epoch of the trusted checkpoint `trust`, and has another validator set
/// in it than the checkpoint names.
pub fn check_trust(trust: Option<TrustedCheckpoint>, reader: &Reader) -> Result<(), GovernanceError> {
    let Some(trusted) = trust else { return Ok(()) };
    match reader.validators_of(trusted.epoch)?.map(|set| TrustedCheckpoint { set: set.hash(), ..trusted }) {
        Some(found) if found != trusted => Err(GovernanceError::Untrusted { trusted, found }),
        _ => Ok(()),
    }
}
