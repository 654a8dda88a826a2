//! [`VersionReader`], which reads the state after the tip or after an executed block that is not committed yet.

use super::Shared;
use quorate_types::state::{StateError, StateKey, StateReader, StateValue, Version};

/// Reads the state after an executed block. It checks the changes of that block and its uncommitted ancestors
/// first, and then the committed state.
pub struct VersionReader<'a> {
    pub(crate) version: &'a Version,
    pub(crate) shared: &'a Shared,
}

impl StateReader for VersionReader<'_> {
    fn get(&self, key: &StateKey) -> Result<Option<StateValue>, StateError> {
        match self.version.overlaid(key) {
            Some(change) => Ok(change.value.clone()),
            None => self.shared.read(None, key),
        }
    }
}
