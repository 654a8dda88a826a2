//! The name and version of a replicated service, and the chain setting that selects one (rule S1 in
//! `docs/internals/services.md`). Settings are storage slots of the registry, a system contract.

use crate::contracts::REGISTRY;
use crate::ids::Word;
use crate::state::{ContractReader, StateError, StateReader};
use serde::{Deserialize, Serialize};
use std::fmt;
use std::str::FromStr;

const NAME_BYTES_MAX: usize = 28;

/// The name and version of a service. As text, it has the form `NAME:VERSION`, such as `kv:1`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct ServiceId {
    /// The name, followed by zeros.
    name: [u8; NAME_BYTES_MAX],
    version: u32,
}

/// The error for an invalid name or version of a service.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "a service is written as NAME:VERSION, such as kv:1. The name has 1 to {NAME_BYTES_MAX} lower-case letters, digits, \
     hyphens or underscores"
)]
pub struct InvalidServiceId;

impl ServiceId {
    /// The name of the setting, which is also its slot.
    pub(crate) const SETTING: Word = Word(*b"service\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0");

    pub(crate) fn new(name: &str, version: u32) -> Result<Self, InvalidServiceId> {
        let is_allowed = |byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-' | b'_');
        if !(1..=NAME_BYTES_MAX).contains(&name.len()) || !name.bytes().all(is_allowed) {
            return Err(InvalidServiceId);
        }
        let mut id = Self { name: [0; NAME_BYTES_MAX], version };
        id.name[..name.len()].copy_from_slice(name.as_bytes());
        Ok(id)
    }

    /// Returns the service that executes the next block's operations, or `None` if the chain has none.
    ///
    /// # Errors
    /// Fails if the state cannot be read.
    pub fn of_chain<R: StateReader + ?Sized>(state: &R) -> Result<Option<Self>, StateError> {
        Ok(Self::from_word(state.storage(REGISTRY, Self::SETTING)?))
    }

    /// Returns the service's name.
    #[must_use]
    pub fn name(&self) -> &str {
        std::str::from_utf8(&self.name).unwrap_or_default().trim_end_matches('\0')
    }

    /// Returns the service's version.
    #[must_use]
    pub const fn version(&self) -> u32 {
        self.version
    }

    /// Returns the setting's value.
    pub(crate) fn word(self) -> Word {
        let mut word = Word::from(u128::from(self.version));
        word.0[..NAME_BYTES_MAX].copy_from_slice(&self.name);
        word
    }

    pub(crate) fn from_word(word: Word) -> Option<Self> {
        let (name, version) = word.0.split_last_chunk()?;
        Self::new(std::str::from_utf8(name).ok()?.trim_end_matches('\0'), u32::from_be_bytes(*version)).ok()
    }
}

impl fmt::Display for ServiceId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.name(), self.version)
    }
}

impl fmt::Debug for ServiceId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl FromStr for ServiceId {
    type Err = InvalidServiceId;

    fn from_str(text: &str) -> Result<Self, InvalidServiceId> {
        let (name, version) = text.split_once(':').ok_or(InvalidServiceId)?;
        Self::new(name, version.parse().map_err(|_| InvalidServiceId)?)
    }
}

impl TryFrom<String> for ServiceId {
    type Error = InvalidServiceId;

    fn try_from(text: String) -> Result<Self, InvalidServiceId> {
        text.parse()
    }
}

impl From<ServiceId> for String {
    fn from(id: ServiceId) -> Self {
        id.to_string()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn golden_service_id_bytes() {
        let id: ServiceId = "kv:258".parse().unwrap();
        assert_eq!(id.word().to_string(), format!("0x6b76{}00000102", "00".repeat(26)));
        assert_eq!(ServiceId::from_word(id.word()), Some(id));
        assert_eq!(id.to_string(), "kv:258");
    }

    #[test]
    fn a_name_has_one_spelling() {
        for text in
            ["", "kv", ":1", "KV:1", "k v:1", "k\0v:1", "kv:-1", "kv:1:2", &format!("{}:1", "k".repeat(29))]
        {
            assert_eq!(text.parse::<ServiceId>(), Err(InvalidServiceId), "{text:?}");
        }
        let mut gap = ServiceId::new("kvs", 1).unwrap().word();
        gap.0[1] = 0;
        assert_eq!([gap, Word::ZERO].map(ServiceId::from_word), [None; 2]);
    }
}
