//! The id of a vote log, the record of a consensus key's votes that prevents double signing.

use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::fmt;

/// The random id that a consensus key shares with its vote log (double-sign protection). Its text form is 32
/// hex digits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct VoteRecordId([u8; 16]);

impl VoteRecordId {
    pub(crate) fn generate() -> Self {
        Self(rand::random())
    }

    /// Returns the raw bytes of the id.
    pub(crate) const fn bytes(self) -> [u8; 16] {
        self.0
    }

    pub(crate) fn parse(text: &str) -> Option<Self> {
        let mut bytes = [0; 16];
        hex::decode_to_slice(text, &mut bytes).is_ok().then_some(Self(bytes))
    }
}

impl fmt::Display for VoteRecordId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&hex::encode(self.0))
    }
}

impl Serialize for VoteRecordId {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for VoteRecordId {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = <String as Deserialize>::deserialize(deserializer)?;
        Self::parse(&text).ok_or_else(|| serde::de::Error::custom("expected 32 hex digits"))
    }
}
