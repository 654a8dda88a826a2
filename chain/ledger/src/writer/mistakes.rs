//! A known mistake, made on purpose in test builds, so that tests show that it would be found. The feature
//! `mistakes` is for the tests' crate only.

use super::Ledger;
use quorate_types::state::{StateError, Version};

impl Ledger {
    /// From now on the state root leaves out what blocks change in one bucket of four.
    pub const fn skip_bucket(&mut self) {
        self.skips_bucket = true;
    }

    /// Returns `child`, with a wrong state root if the mistake is being made.
    pub(super) fn mistaken(&self, parent: &Version, child: Version) -> Result<Version, StateError> {
        if !self.skips_bucket {
            return Ok(child);
        }
        let hashed = child.changes().iter().filter(|entry| entry.key.hash().0[0] >> 6 != 0);
        let hashed = hashed.map(|entry| (entry.key.clone(), entry.value.clone())).collect();
        Ok(child.rooted_as(&self.child(parent, hashed)?))
    }
}
