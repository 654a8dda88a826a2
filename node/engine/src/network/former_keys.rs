//! Looks up whether the network keys that the operator has listed belonged to validators in past epochs (rule R50 in
//! `docs/internals/protocol.md`).

use quorate_ledger::Reader;
use quorate_types::{Epoch, PublicKey};
use std::collections::{BTreeMap, BTreeSet};

/// A network key that has left the validator set.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct FormerKey {
    /// The name of the validator that had the key.
    pub(crate) name: String,
    /// Whether the validator stayed in the set with another key. Otherwise it was removed or replaced.
    pub(crate) is_rotated: bool,
}

/// A search through all past epochs. It remembers only the listed keys, so its size does not grow with the chain.
#[derive(Default)]
pub(super) struct FormerKeys {
    listed: BTreeSet<PublicKey>,
    found: BTreeMap<PublicKey, FormerKey>,
    /// The first epoch that has not been searched for the listed keys.
    next_epoch: Epoch,
}

impl FormerKeys {
    /// Returns the keys of `listed` that left the validator set at the end of an epoch before `current`.
    pub(super) fn among(
        &mut self,
        listed: BTreeSet<PublicKey>,
        reader: &Reader,
        current: Epoch,
    ) -> BTreeMap<PublicKey, FormerKey> {
        if !listed.is_subset(&self.listed) {
            self.next_epoch = Epoch::ZERO;
        }
        self.found.retain(|key, _| listed.contains(key));
        self.listed = listed;
        while !self.listed.is_empty() && self.next_epoch < current {
            // After an error of the store, the next call continues with this epoch.
            let Ok(before) = reader.validators_of(self.next_epoch) else { break };
            let Ok(after) = reader.validators_of(self.next_epoch.next()) else { break };
            self.next_epoch = self.next_epoch.next();
            let Some((before, after)) = before.zip(after) else { continue };
            for validator in
                before.validators().iter().filter(|validator| self.listed.contains(&validator.network))
            {
                if after.validators().iter().all(|next| next.network != validator.network) {
                    let is_rotated = after.find_by_identity(validator.identity).is_some();
                    self.found.insert(
                        validator.network,
                        FormerKey { name: validator.name.to_string(), is_rotated },
                    );
                }
            }
        }
        self.found.clone()
    }
}
