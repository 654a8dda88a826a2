//! The canonical binary encoding of everything that is signed, hashed, stored or sent.
//!
//! The encoding is [Borsh](https://borsh.io) with length limits. Each value has exactly one encoding.
//! Decoding rejects trailing bytes, and sets and maps are lists in strictly ascending order. The types
//! [`List`], [`Bytes`] and [`Text`] reject a length above their limit before they allocate memory for it.

use borsh::io::{Error, ErrorKind, Read, Result as IoResult};
use borsh::{BorshDeserialize, BorshSerialize};
use serde::{Serialize, Serializer};
use std::ops::Deref;

/// An error for bytes that are not the canonical encoding of a value, or for a value that violates its
/// limits. It contains the cause.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("invalid value or encoding: {0}")]
pub struct DecodeError(pub String);

/// Returns the canonical encoding of a value.
pub fn encode<T: BorshSerialize + ?Sized>(value: &T) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(128);
    encode_into(value, &mut bytes);
    bytes
}

/// Appends the canonical encoding of a value to `bytes`.
pub fn encode_into<T: BorshSerialize + ?Sized>(value: &T, bytes: &mut Vec<u8>) {
    // Writing to a `Vec` cannot fail, and none of our types has a length above `u32::MAX`.
    let written = value.serialize(bytes);
    assert!(written.is_ok(), "encoding into memory cannot fail");
}

/// Decodes a value that occupies all of `bytes`.
///
/// # Errors
/// Fails if the input is truncated, exceeds a limit, is out of order or has trailing bytes.
pub fn decode<T: BorshDeserialize>(bytes: &[u8]) -> Result<T, DecodeError> {
    borsh::from_slice(bytes).map_err(|error| DecodeError(error.to_string()))
}

/// Creates an `InvalidData` error for use in a manual implementation of `BorshDeserialize`.
pub fn invalid(what: &str) -> Error {
    Error::new(ErrorKind::InvalidData, what)
}

/// A list of `MIN` to `MAX` elements. Decoding checks the length before it reads the elements.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, BorshSerialize, Serialize)]
#[serde(transparent)]
pub struct List<T, const MIN: usize, const MAX: usize>(Vec<T>);

/// A byte string of at most `MAX` bytes. Its JSON form is a hexadecimal string.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, BorshSerialize)]
pub struct Bytes<const MAX: usize>(Vec<u8>);

/// A UTF-8 string of 1 to `MAX` bytes without control characters.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, BorshSerialize, Serialize)]
#[serde(transparent)]
pub struct Text<const MAX: usize>(String);

impl<T, const MIN: usize, const MAX: usize> List<T, MIN, MAX> {
    /// Creates a list from a vector.
    ///
    /// # Errors
    /// Fails if there are fewer than `MIN` or more than `MAX` elements.
    pub fn new(items: Vec<T>) -> Result<Self, DecodeError> {
        if (MIN..=MAX).contains(&items.len()) {
            Ok(Self(items))
        } else {
            Err(DecodeError(format!("the list has {} elements, but must have {MIN} to {MAX}", items.len())))
        }
    }

    /// Converts the list into a vector.
    #[must_use]
    pub fn into_inner(self) -> Vec<T> {
        self.0
    }
}

impl<T, const MAX: usize> Default for List<T, 0, MAX> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

impl<const MAX: usize> Bytes<MAX> {
    pub(crate) fn into_vec(self) -> Vec<u8> {
        self.0
    }

    /// Creates a byte string from a vector.
    ///
    /// # Errors
    /// Fails if there are more than `MAX` bytes.
    pub fn new(bytes: Vec<u8>) -> Result<Self, DecodeError> {
        if bytes.len() <= MAX {
            Ok(Self(bytes))
        } else {
            Err(DecodeError(format!("the value has {} bytes, but the limit is {MAX}", bytes.len())))
        }
    }
}

impl<const MAX: usize> Text<MAX> {
    /// Creates a text from a string.
    ///
    /// # Errors
    /// Fails if the string is empty, is longer than `MAX` bytes or contains a control character.
    pub fn new(text: impl Into<String>) -> Result<Self, DecodeError> {
        let text = text.into();
        if text.is_empty() || text.len() > MAX {
            return Err(DecodeError(format!("the text has {} bytes, but must have 1 to {MAX}", text.len())));
        }
        if text.chars().any(char::is_control) {
            return Err(DecodeError("the text contains control characters".into()));
        }
        Ok(Self(text))
    }

    /// Creates a text from a string literal that is known to be valid. Only debug builds check it.
    pub(crate) fn literal(text: &'static str) -> Self {
        debug_assert!(
            Self::new(text).is_ok(),
            "a built-in text is empty, too long or contains control characters"
        );
        Self(text.to_owned())
    }
}

impl<T, const MIN: usize, const MAX: usize> Deref for List<T, MIN, MAX> {
    type Target = [T];
    fn deref(&self) -> &[T] {
        &self.0
    }
}

impl<const MAX: usize> Deref for Bytes<MAX> {
    type Target = [u8];
    fn deref(&self) -> &[u8] {
        &self.0
    }
}

impl<const MAX: usize> Deref for Text<MAX> {
    type Target = str;
    fn deref(&self) -> &str {
        &self.0
    }
}

/// Maximum number of list elements for which the decoder allocates memory before it has read any.
const PREALLOCATED_MAX: usize = 1024;

fn read_length<R: Read>(reader: &mut R, min: usize, max: usize) -> IoResult<usize> {
    let length = u32::deserialize_reader(reader)? as usize;
    if length < min || length > max {
        Err(invalid("a length is outside its allowed range"))
    } else {
        Ok(length)
    }
}

impl<T: BorshDeserialize, const MIN: usize, const MAX: usize> BorshDeserialize for List<T, MIN, MAX> {
    fn deserialize_reader<R: Read>(reader: &mut R) -> IoResult<Self> {
        let length = read_length(reader, MIN, MAX)?;
        let mut items = Vec::with_capacity(length.min(PREALLOCATED_MAX));
        for _ in 0..length {
            items.push(T::deserialize_reader(reader)?);
        }
        Ok(Self(items))
    }
}

/// Reads `length` bytes in chunks, so that a false length prefix cannot allocate much more memory
/// than the input really contains.
fn read_bytes<R: Read>(reader: &mut R, length: usize) -> IoResult<Vec<u8>> {
    const STEP: usize = 4096;
    let mut bytes = Vec::with_capacity(length.min(STEP));
    while bytes.len() < length {
        let read = bytes.len();
        bytes.resize(length.min(read + STEP), 0);
        reader.read_exact(&mut bytes[read..])?;
    }
    Ok(bytes)
}

impl<const MAX: usize> BorshDeserialize for Bytes<MAX> {
    fn deserialize_reader<R: Read>(reader: &mut R) -> IoResult<Self> {
        let length = read_length(reader, 0, MAX)?;
        read_bytes(reader, length).map(Self)
    }
}

impl<const MAX: usize> BorshDeserialize for Text<MAX> {
    fn deserialize_reader<R: Read>(reader: &mut R) -> IoResult<Self> {
        let length = read_length(reader, 1, MAX)?;
        let text = String::from_utf8(read_bytes(reader, length)?)
            .map_err(|_| invalid("a text is not valid UTF-8"))?;
        Self::new(text).map_err(|error| invalid(&error.0))
    }
}

impl<const MAX: usize> Serialize for Bytes<MAX> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&hex::encode(&self.0))
    }
}

impl<'de, T: serde::Deserialize<'de>, const MIN: usize, const MAX: usize> serde::Deserialize<'de>
    for List<T, MIN, MAX>
{
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Self::new(<Vec<T> as serde::Deserialize>::deserialize(deserializer)?)
            .map_err(serde::de::Error::custom)
    }
}

impl<'de, const MAX: usize> serde::Deserialize<'de> for Bytes<MAX> {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let bytes = hex::decode(<String as serde::Deserialize>::deserialize(deserializer)?)
            .map_err(serde::de::Error::custom)?;
        Self::new(bytes).map_err(serde::de::Error::custom)
    }
}

impl<'de, const MAX: usize> serde::Deserialize<'de> for Text<MAX> {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Self::new(<String as serde::Deserialize>::deserialize(deserializer)?)
            .map_err(serde::de::Error::custom)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn trailing_bytes_are_refused() {
        assert_eq!(decode::<u8>(&[7]), Ok(7));
        assert!(decode::<u8>(&[7, 0]).is_err());
    }

    #[test]
    fn lengths_are_checked_before_allocation() {
        let lie = [0xff, 0xff, 0xff, 0x7f, 1, 2];
        assert!(decode::<Bytes<16>>(&lie).is_err());
        assert!(decode::<List<u64, 0, 8>>(&lie).is_err());
        assert!(decode::<Text<8>>(&lie).is_err());
        assert!(decode::<Bytes<{ usize::MAX }>>(&lie).is_err(), "cut short");
        assert!(decode::<List<u8, 1, 8>>(&encode(&Vec::<u8>::new())).is_err());
    }

    #[test]
    fn text_is_text() {
        assert!(Text::<8>::new("bank a").is_ok());
        assert!(Text::<8>::new("").is_err());
        assert!(Text::<8>::new("a\nb").is_err());
        assert!(decode::<Text<8>>(&encode("a\nb")).is_err());
        assert!(decode::<Text<8>>(&[1, 0, 0, 0, 0xff]).is_err());
    }

    #[test]
    fn a_list_may_be_longer_than_what_room_is_made_for() {
        type Long = List<u16, 0, { 2 * PREALLOCATED_MAX }>;
        let full = vec![7; 2 * PREALLOCATED_MAX];
        assert_eq!(decode::<Long>(&encode(&full)).unwrap().into_inner(), full);
        assert!(decode::<Long>(&encode(&vec![7_u16; 2 * PREALLOCATED_MAX + 1])).is_err());
    }
}
