//! The network keys of an epoch's validators, by validator index.

use quorate_p2p::NetworkKey;
use quorate_types::validator::Validator;
use quorate_types::{ValidatorIndex, ValidatorSet};
use std::sync::Arc;

/// Returns the validator that has this network key, if there is one.
pub(crate) fn find_validator(set: &ValidatorSet, key: NetworkKey) -> Option<&Validator> {
    set.validators().iter().find(|validator| validator.network.0 == key.0)
}

/// The network keys of an epoch's validators, by validator index. Cloning is cheap.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ValidatorKeys(Arc<[NetworkKey]>);

impl ValidatorKeys {
    pub(crate) fn of(set: &ValidatorSet) -> Self {
        set.validators().iter().map(|validator| NetworkKey(validator.network.0)).collect()
    }

    /// All keys, by index.
    pub(crate) fn keys(&self) -> &[NetworkKey] {
        &self.0
    }

    pub(crate) fn key(&self, validator: ValidatorIndex) -> Option<NetworkKey> {
        self.0.get(usize::from(validator.0)).copied()
    }

    pub(crate) fn index_of(&self, key: NetworkKey) -> Option<ValidatorIndex> {
        self.iter().find(|(_, other)| *other == key).map(|(validator, _)| validator)
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (ValidatorIndex, NetworkKey)> {
        (0..).map(ValidatorIndex).zip(self.0.iter().copied())
    }
}

impl FromIterator<NetworkKey> for ValidatorKeys {
    fn from_iter<T: IntoIterator<Item = NetworkKey>>(keys: T) -> Self {
        Self(keys.into_iter().collect())
    }
}
