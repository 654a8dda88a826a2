//! Checks a ledger against a trusted checkpoint (`--trust`). An attacker with the stolen keys of old epochs can forge
//! another chain from genesis, but cannot continue it under today's validator set. A recent epoch and its set's hash,
//! obtained out of band, therefore expose the forgery (R50). Rules such as R50 are in `docs/internals/protocol.md`.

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
