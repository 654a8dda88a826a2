//! The hexadecimal JSON forms of numbers and bytes.

use crate::error::{Error, Result};
use quorate_types::Word;
use serde::de::{self, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::value::RawValue;
use std::fmt;

/// A JSON value that has already been serialised.
pub(crate) type Json = Box<RawValue>;

pub(crate) fn json(value: &impl Serialize) -> Result<Json> {
    serde_json::value::to_raw_value(value).map_err(Error::internal)
}

/// A 64-bit number, written as `0x` and hexadecimal digits without leading zeros.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Quantity(pub(crate) u64);

/// A 256-bit number, written like a [`Quantity`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct BigQuantity(pub(crate) Word);

/// Bytes, written as `0x` and two hexadecimal digits per byte.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Data<T = Vec<u8>>(pub(crate) T);

impl From<usize> for Quantity {
    fn from(count: usize) -> Self {
        Self(count as u64)
    }
}

impl Serialize for Quantity {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(&format_args!("{:#x}", self.0))
    }
}

impl Serialize for BigQuantity {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let digits = hex::encode(self.0.0);
        serializer.collect_str(&format_args!("0x{:0>1}", digits.trim_start_matches('0')))
    }
}

impl<T: AsRef<[u8]>> Serialize for Data<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&hex::encode_prefixed(&self.0))
    }
}

/// Returns the digits after `0x`.
fn digits<E: de::Error>(text: &str) -> Result<&str, E> {
    let digits = text.strip_prefix("0x").ok_or_else(|| E::custom("hex string without 0x prefix"))?;
    // The decoder would accept a second prefix.
    if digits.starts_with("0x") || digits.starts_with("0X") {
        Err(E::custom("invalid hex string"))
    } else {
        Ok(digits)
    }
}

/// A serde visitor for hexadecimal quantities. It also accepts leading zeros and JSON integers, because some
/// libraries send them.
struct NumberVisitor;

impl Visitor<'_> for NumberVisitor {
    type Value = Word;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a hex number such as \"0x1f\"")
    }

    fn visit_u64<E: de::Error>(self, number: u64) -> Result<Word, E> {
        Ok(u128::from(number).into())
    }

    fn visit_str<E: de::Error>(self, text: &str) -> Result<Word, E> {
        match digits(text)? {
            "" => Err(E::custom("hex string \"0x\"")),
            digits if digits.len() > 64 => Err(E::custom("hex number > 256 bits")),
            digits => {
                let word = hex::decode_to_array(format!("0x{digits:0>64}"));
                word.map(Word).map_err(|_| E::custom("invalid hex string"))
            }
        }
    }
}

impl<'de> Deserialize<'de> for BigQuantity {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(NumberVisitor).map(Self)
    }
}

impl<'de> Deserialize<'de> for Quantity {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let number = deserializer.deserialize_any(NumberVisitor)?.to_u128();
        let number = number.and_then(|number| u64::try_from(number).ok());
        number.map(Self).ok_or_else(|| de::Error::custom("hex number > 64 bits"))
    }
}

struct DataVisitor;

impl Visitor<'_> for DataVisitor {
    type Value = Vec<u8>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a hex string such as \"0x00ff\"")
    }

    fn visit_str<E: de::Error>(self, text: &str) -> Result<Vec<u8>, E> {
        hex::decode(digits(text)?).map_err(|error| match error {
            hex::FromHexError::OddLength => E::custom("hex string of odd length"),
            _ => E::custom("invalid hex string"),
        })
    }
}

impl<'de> Deserialize<'de> for Data {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_str(DataVisitor).map(Self)
    }
}
