//! Reads the entries of a verified proof through the normal state interface.

use super::{Content, Proof, ProofError};
use crate::ids::{AccountId, AssetId};
use crate::state::{Holdings, StateError, StateKey, StateReader, StateValue};
use std::collections::{BTreeMap, BTreeSet};

/// A [`StateReader`] for the entries of a verified proof. Reading a key that the proof does not cover returns
/// an error, so an entry is reported as absent only if its absence is proven.
#[derive(Clone, Debug)]
pub struct ProvenState<'a>(BTreeMap<&'a StateKey, Option<&'a StateValue>>);

impl<'a> ProvenState<'a> {
    /// Creates a reader for a proof's entries. Call [`Proof::verify`] first, because this function verifies
    /// nothing.
    ///
    /// # Errors
    /// Returns [`ProofError::Other`] if the proof is not for state entries.
    pub fn of(proof: &'a Proof) -> Result<Self, ProofError> {
        let Content::State(entries) = &proof.content else {
            return Err(ProofError::Other("something other than state entries".to_owned()));
        };
        // Insert individually, because `collect` would add sorting code to the browser's verifier.
        let mut found = BTreeMap::new();
        for entry in entries.iter() {
            found.insert(&entry.key.0, entry.value.as_ref().map(|value| &value.0));
        }
        Ok(Self(found))
    }

    /// Returns all proven entries in ascending order of key. A value of `None` is a proven absence.
    pub fn entries(&self) -> impl Iterator<Item = (&'a StateKey, Option<&'a StateValue>)> + '_ {
        self.0.iter().map(|(key, value)| (*key, *value))
    }
}

impl StateReader for ProvenState<'_> {
    fn get(&self, key: &StateKey) -> Result<Option<StateValue>, StateError> {
        match self.0.get(key) {
            Some(value) => Ok(value.cloned()),
            None => Err(StateError::Store(format!("the proof does not cover the entry {key:?}"))),
        }
    }
}

/// Lists only the asset balances that are proven to exist. The `holdings` count in the account then shows
/// whether any were omitted.
impl Holdings for ProvenState<'_> {
    fn held(&self, account: AccountId) -> Result<BTreeSet<AssetId>, StateError> {
        let asset = |(key, value): (&&StateKey, &Option<&StateValue>)| match (key, value) {
            (StateKey::Balance(holder, asset), Some(_)) if *holder == account => Some(*asset),
            _ => None,
        };
        Ok(self.0.iter().filter_map(asset).collect())
    }
}
