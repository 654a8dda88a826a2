//! The JSON member `gross`, in the requests, responses and proofs of account statements. Release 0.6.0 lists a contract
//! call's individual transfers only if it is set, and net changes otherwise. Later releases always list the transfers, but
//! keep sending the member so that they work with 0.6.0.

use serde::de::IgnoredAny;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// A JSON flag that is written as `true`, whichever value was read.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct AlwaysTrue;

impl Serialize for AlwaysTrue {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_bool(true)
    }
}

impl<'de> Deserialize<'de> for AlwaysTrue {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        IgnoredAny::deserialize(deserializer).map(|_| Self)
    }
}
