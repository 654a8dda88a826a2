//! A bug that test builds inject to show that the tests detect it. Only builds with debug assertions can
//! inject it.

use super::Ledger;
use quorate_types::state::{StateError, Version};

impl Ledger {
    /// Injects a bug: from now on, the state root ignores changes to a quarter of the key space.
    pub const fn skip_bucket(&mut self) {
        self.skips_bucket = true;
    }

    /// Returns `child`, with a wrong state root if the bug is injected.
    pub(super) fn with_injected_bug(&self, parent: &Version, child: Version) -> Result<Version, StateError> {
        if !self.skips_bucket {
            return Ok(child);
        }
        // The ignored quarter consists of the keys whose hash starts with two zero bits.
        let hashed = child.changes().iter().filter(|entry| entry.key.hash().0[0] >> 6 != 0);
        let hashed = hashed.map(|entry| (entry.key.clone(), entry.value.clone())).collect();
        Ok(child.rooted_as(&self.child(parent, hashed)?))
    }
}
