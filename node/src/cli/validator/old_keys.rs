//! Finds out whether the keys that a key rotation has retired are really erased.

use crate::error::CliError;
use quorate_genesis::HotKeys;
use quorate_types::PublicKey;
use std::path::Path;

/// The state of a retired consensus key in a node's directory.
pub(super) enum OldKeys {
    /// The node has not begun to erase the keys that the key rotation has retired.
    InUse,
    Erased,
    /// The keys cannot be erased, for the given reason.
    Stuck(String),
}

impl OldKeys {
    /// Determines the state of a retired key. An erasure that the node has begun is completed here, because
    /// that reveals why it fails.
    pub(super) fn look(home: &Path, key: PublicKey) -> Result<Self, CliError> {
        let found = HotKeys::found(home)?;
        let erased = match found.iter().find(|keys| keys.consensus().public() == key) {
            Some(keys) => match keys.check_erasable() {
                // The node may have renamed the file in the meantime.
                Err(error) if keys.path(quorate_genesis::KeyKind::Consensus).exists() => Err(error),
                _ => return Ok(Self::InUse),
            },
            None => HotKeys::finish_erasing(home),
        };
        Ok(erased.map_or_else(|error| Self::Stuck(error.to_string()), |()| Self::Erased))
    }

    /// Returns the sentences about the retired keys that end the output of a key rotation.
    pub(super) fn describe(&self) -> String {
        let state = match self {
            Self::Erased => "The node votes with the new keys and has erased the old ones.".to_owned(),
            Self::InUse => "The node has not erased the old keys yet.".to_owned(),
            Self::Stuck(why) => format!(
                "Warning: the old keys are NOT erased: {why}. Destroy that file and its source, such as a mounted secret."
            ),
        };
        format!("{state} Return the identity key to offline storage.")
    }
}
