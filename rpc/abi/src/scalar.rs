//! Converts between text and the values that fit into one word. Call arguments and mapping keys share these rules.

use crate::error::{AbiError, quoted};
use crate::number;
use quorate_types::contracts::account_address;
use quorate_types::{AccountId, Address, Word};
use serde_json::Value;
use std::fmt;

/// A Solidity type whose values fit into one word. Sizes are in bytes, from 1 to 32.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scalar {
    /// An unsigned integer.
    Uint(u8),
    /// A signed integer.
    Int(u8),
    /// An address.
    Address,
    /// A Boolean.
    Bool,
    /// A fixed number of bytes, such as `bytes32`.
    Bytes(u8),
}

impl Scalar {
    /// Returns the type with a Solidity name, such as `uint64`.
    pub(crate) fn named(name: &str) -> Option<Self> {
        let (stem, digits) = name.split_at(name.find(|c: char| c.is_ascii_digit()).unwrap_or(name.len()));
        let size = |unit: u16| {
            let number = digits.parse::<u16>().ok().filter(|_| !digits.starts_with('0'))?;
            u8::try_from(number / unit).ok().filter(|size| number.is_multiple_of(unit) && *size <= 32)
        };
        match (stem, digits) {
            ("address", "") => Some(Self::Address),
            ("bool", "") => Some(Self::Bool),
            ("uint", "") => Some(Self::Uint(32)),
            ("int", "") => Some(Self::Int(32)),
            ("uint", _) => size(8).map(Self::Uint),
            ("int", _) => size(8).map(Self::Int),
            ("bytes", _) => size(1).map(Self::Bytes),
            _ => None,
        }
    }

    /// Returns the number of bytes that a value takes in storage.
    pub(crate) fn size(self) -> usize {
        match self {
            Self::Uint(size) | Self::Int(size) | Self::Bytes(size) => size.clamp(1, 32).into(),
            Self::Address => 20,
            Self::Bool => 1,
        }
    }

    /// Pads the bytes of a value to a word, as the ABI does. There must be 1 to 32.
    pub(crate) fn padded(self, bytes: &[u8]) -> Word {
        let is_negative = matches!(self, Self::Int(_)) && bytes.first().is_some_and(|byte| *byte >= 0x80);
        let mut word = Word([if is_negative { 0xff } else { 0 }; 32]);
        let start = if matches!(self, Self::Bytes(_)) { 0 } else { 32 - bytes.len() };
        word.0[start..start + bytes.len()].copy_from_slice(bytes);
        word
    }

    fn unpadded(self, word: &Word) -> &[u8] {
        if matches!(self, Self::Bytes(_)) { &word.0[..self.size()] } else { &word.0[32 - self.size()..] }
    }

    /// Checks whether a word is the correctly padded form of a value of this type.
    fn holds(self, word: Word) -> bool {
        self.padded(self.unpadded(&word)) == word && (self != Self::Bool || word.0[31] <= 1)
    }

    /// Parses a value into its padded word.
    pub(crate) fn parse(self, text: &str) -> Result<Word, AbiError> {
        let text = text.trim();
        let invalid = |cause: &str| AbiError::new(format!("{} is not a valid {self}: {cause}", quoted(text)));
        match self {
            Self::Address => address(text).map(Word::from).map_err(|cause| invalid(&cause)),
            Self::Bool if text == "true" || text == "false" => Ok(Word::from(u128::from(text == "true"))),
            Self::Bool => Err(invalid("expected true or false")),
            Self::Bytes(_) => match bytes(text) {
                Ok(bytes) if bytes.len() == self.size() => Ok(self.padded(&bytes)),
                _ => Err(invalid(&format!("expected 0x and {} hex digits", 2 * self.size()))),
            },
            Self::Uint(_) | Self::Int(_) => {
                let magnitude = number::parse(text.strip_prefix('-').unwrap_or(text)).ok_or_else(|| {
                    invalid("expected a whole number of at most 256 bits, such as 255, 0xff or 25e18")
                })?;
                let is_negative = text.starts_with('-') && magnitude != Word::ZERO;
                let word = if is_negative { number::negate(magnitude) } else { magnitude };
                let has_sign = matches!(self, Self::Int(_)) && word.0[0] >= 0x80;
                if self.holds(word) && has_sign == is_negative {
                    Ok(word)
                } else {
                    Err(invalid("it is out of range"))
                }
            }
        }
    }

    /// Returns the JSON form of a padded word, or `None` if the type has no such value.
    pub(crate) fn decode(self, word: Word) -> Option<Value> {
        self.holds(word).then(|| match self {
            Self::Int(_) if word.0[0] >= 0x80 => format!("-{}", number::negate(word).to_decimal()).into(),
            Self::Uint(_) | Self::Int(_) => word.to_decimal().into(),
            Self::Address => Address::from_word(word).checksummed().into(),
            Self::Bool => Value::Bool(word != Word::ZERO),
            Self::Bytes(_) => hex::encode_prefixed(self.unpadded(&word)).into(),
        })
    }
}

impl fmt::Display for Scalar {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Uint(_) => write!(f, "uint{}", 8 * self.size()),
            Self::Int(_) => write!(f, "int{}", 8 * self.size()),
            Self::Address => f.write_str("address"),
            Self::Bool => f.write_str("bool"),
            Self::Bytes(_) => write!(f, "bytes{}", self.size()),
        }
    }
}

/// Parses an Ethereum address, or returns the Ethereum address that stands for a native Quorate account.
fn address(text: &str) -> Result<Address, String> {
    if text.starts_with("0x") {
        return text.parse::<Address>().map_err(|error| error.to_string());
    }
    text.parse::<AccountId>().map(account_address).map_err(|error| match text.starts_with("quorate1") {
        true => error.to_string(),
        false => "expected 0x and 40 hex digits, or an account's address".to_owned(),
    })
}

/// Parses bytes. The prefix is required, so that text such as `cafe` is not taken for hexadecimal digits.
pub(crate) fn bytes(text: &str) -> Result<Vec<u8>, AbiError> {
    let bytes = hex::decode(text).ok().filter(|_| text.starts_with("0x"));
    bytes.ok_or_else(|| AbiError::new(format!("{} is not 0x and an even number of hex digits", quoted(text))))
}
