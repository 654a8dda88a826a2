//! A JSON form that represents a value by its canonical encoding in hexadecimal.

use crate::codec::{decode, encode};
use borsh::{BorshDeserialize, BorshSerialize};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// A wrapper whose JSON form is the value's canonical encoding in hexadecimal. A client therefore receives
/// exactly the bytes that are hashed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HexEncoded<T>(pub T);

impl<T: BorshSerialize> Serialize for HexEncoded<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&hex::encode(encode(&self.0)))
    }
}

impl<'de, T: BorshDeserialize> Deserialize<'de> for HexEncoded<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = <std::borrow::Cow<'de, str> as Deserialize>::deserialize(deserializer)?;
        let bytes = hex::decode(text.as_ref()).map_err(serde::de::Error::custom)?;
        decode(&bytes).map(Self).map_err(serde::de::Error::custom)
    }
}
