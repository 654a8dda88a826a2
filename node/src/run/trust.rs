//! What a member has told this node of a recent epoch. Stolen keys of old epochs can make another chain from genesis on; they
//! cannot make it have today's validators and go on from there (R50).

use crate::error::NodeError;
use quorate_ledger::Reader;
use quorate_types::proof::Pin;

/// Fails if the ledger has come to the trusted epoch, and has other validators in it.
pub(crate) fn check_trust(trust: Option<Pin>, reader: &Reader) -> Result<(), NodeError> {
    let Some(trusted) = trust else { return Ok(()) };
    match reader.validators_of(trusted.epoch)?.map(|set| Pin { set: set.hash(), ..trusted }) {
        Some(found) if found != trusted => Err(NodeError::Untrusted { trusted, found }),
        _ => Ok(()),
    }
}
