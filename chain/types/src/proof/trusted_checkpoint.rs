//! Trusted checkpoints, which name an epoch and the hash of its validator set (rule R50 in
//! `docs/internals/protocol.md`).

use crate::ids::{Epoch, ValidatorSetHash};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::fmt;
use std::str::FromStr;

/// A trusted checkpoint, consisting of an epoch and the hash of its validator set. Obtain it from a
/// validator's operator that you trust. Its text and JSON form is `EPOCH:HASH`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TrustedCheckpoint {
    /// The checkpoint's epoch.
    pub epoch: Epoch,
    /// The hash of that epoch's validator set.
    pub set: ValidatorSetHash,
}

/// An error from parsing a trusted checkpoint ([`TrustedCheckpoint`]).
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("invalid trusted checkpoint: {0}. Expected EPOCH:HASH, as `quorate validator status` prints it")]
pub struct ParseCheckpointError(&'static str);

impl fmt::Display for TrustedCheckpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.epoch, self.set)
    }
}

impl FromStr for TrustedCheckpoint {
    type Err = ParseCheckpointError;

    /// Parses `EPOCH:HASH`. The hash can contain capital letters and spaces, because people may type it from
    /// dictation.
    fn from_str(text: &str) -> Result<Self, ParseCheckpointError> {
        let (epoch, set) = text.split_once(':').ok_or(ParseCheckpointError("the colon is missing"))?;
        let epoch = epoch.trim().parse().map_err(|_| ParseCheckpointError("the epoch is not a number"))?;
        let set: String =
            set.chars().filter(|c| !c.is_whitespace()).map(|c| c.to_ascii_lowercase()).collect();
        let set = set.parse().map_err(|_| ParseCheckpointError("the hash is not 64 hex digits"))?;
        Ok(Self { epoch: Epoch(epoch), set })
    }
}

impl Serialize for TrustedCheckpoint {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for TrustedCheckpoint {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        String::deserialize(deserializer)?.parse().map_err(serde::de::Error::custom)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pin_is_read_as_it_is_printed_and_as_people_type_it() {
        let pin = TrustedCheckpoint { epoch: Epoch(12), set: ValidatorSetHash([0xab; 32]) };
        let text = format!("12:{}", "ab".repeat(32));
        assert_eq!(serde_json::json!(pin), text);
        assert_eq!(serde_json::from_value::<TrustedCheckpoint>(text.clone().into()).unwrap(), pin);
        assert_eq!(format!(" 12: {}\n", "ABab ".repeat(16)).parse(), Ok(pin));
        for (wrong, cause) in [(&text[3..], "colon"), (&text[2..], "number"), (&text[..66], "64 hex")] {
            assert!(wrong.parse::<TrustedCheckpoint>().unwrap_err().to_string().contains(cause), "{wrong}");
        }
    }
}
