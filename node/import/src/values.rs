//! Numbers, words, addresses and code in all the spellings that Ethereum clients write.

use alloy_primitives::U256;
use quorate_types::{Address, Word};
use serde::Deserialize;
use serde_json::Value;
use serde_json::value::RawValue;

fn digits(text: &str) -> &str {
    text.strip_prefix("0x").or_else(|| text.strip_prefix("0X")).unwrap_or(text)
}

/// Decodes hex digits with or without `0x`. The library would accept the prefix twice.
fn decode(digits: &str) -> Option<Vec<u8>> {
    hex::decode(digits).ok().filter(|bytes| 2 * bytes.len() == digits.len())
}

/// Reads 40 hex digits with or without `0x`, in any case.
pub(crate) fn address(text: &str) -> Option<Address> {
    decode(digits(text))?.try_into().ok().map(Address)
}

/// Reads up to 64 hex digits with or without `0x`.
pub(crate) fn word(text: &str) -> Option<Word> {
    decode(&format!("{:0>64}", digits(text)))?.try_into().ok().map(Word)
}

/// The text of a string or of any other JSON value. Besu reads a genesis file's numbers alike with and without quotes.
#[derive(Deserialize)]
#[serde(from = "Box<RawValue>")]
pub(crate) struct Literal(pub(crate) String);

impl From<Box<RawValue>> for Literal {
    fn from(json: Box<RawValue>) -> Self {
        Self(serde_json::from_str(json.get()).unwrap_or_else(|_| json.get().to_owned()))
    }
}

impl Literal {
    /// Reads a number in decimal, or in hex with `0x`.
    pub(crate) fn quantity(&self) -> Option<U256> {
        quantity(&self.0)
    }

    /// Reads a [`Self::quantity`] of at most 64 bits.
    pub(crate) fn count(&self) -> Option<u64> {
        self.quantity()?.try_into().ok()
    }

    /// Reads a number of at most 64 bits in hex, with or without `0x`.
    pub(crate) fn hex_count(&self) -> Option<u64> {
        u64::from_str_radix(digits(&self.0), 16).ok()
    }

    /// Reads bytes in hex. Besu completes an odd number of digits with a leading zero.
    pub(crate) fn bytes(&self) -> Option<Vec<u8>> {
        let digits = digits(&self.0);
        decode(&format!("{}{digits}", "0".repeat(digits.len() % 2)))
    }
}

fn quantity(text: &str) -> Option<U256> {
    if digits(text) != text {
        return word(text).map(|word| U256::from_be_bytes(word.0));
    }
    let is_decimal = !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    U256::from_str_radix(text, 10).ok().filter(|_| is_decimal)
}

/// A number, written as a JSON number, or as a string in decimal or with `0x`.
#[derive(Clone, Copy, Debug, Default, Deserialize)]
#[serde(try_from = "Value")]
pub(crate) struct Quantity(pub(crate) U256);

impl TryFrom<Value> for Quantity {
    type Error = &'static str;

    fn try_from(value: Value) -> Result<Self, Self::Error> {
        let number = match &value {
            Value::Number(number) => number.as_u64().map(U256::from),
            Value::String(text) => quantity(text),
            _ => None,
        };
        number.map(Self).ok_or("expected a whole number of at most 256 bits, in quotes if it exceeds 64 bits")
    }
}

/// A [`Quantity`] of at most 64 bits.
#[derive(Clone, Copy, Debug, Default, Deserialize)]
#[serde(try_from = "Quantity")]
pub(crate) struct Count(pub(crate) u64);

impl TryFrom<Quantity> for Count {
    type Error = &'static str;

    fn try_from(Quantity(number): Quantity) -> Result<Self, Self::Error> {
        number.try_into().map(Self).map_err(|_| "expected a number of at most 64 bits")
    }
}

/// A hash, or the key or value of a storage slot.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(try_from = "String")]
pub(crate) struct HexWord(pub(crate) Word);

impl TryFrom<String> for HexWord {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        word(&text).map(Self).ok_or("expected at most 64 hex digits")
    }
}

/// Code, or a node of a Merkle proof.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(try_from = "String")]
pub(crate) struct HexBytes(pub(crate) Vec<u8>);

impl TryFrom<String> for HexBytes {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        decode(digits(&text)).map(Self).ok_or("expected an even number of hex digits")
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn numbers_are_decimal_and_words_are_hex_unless_they_have_a_prefix() {
        let number = |value| Quantity::try_from(value).ok().map(|number| number.0);
        for value in [json!(16), json!("16"), json!("0x10"), json!("0X010")] {
            assert_eq!(number(value), Some(U256::from(16)));
        }
        for value in
            [json!(""), json!("1_6"), json!("-1"), json!(1.5), json!(1e30), json!("1e3"), json!(null)]
        {
            assert_eq!(number(value), None);
        }
        assert_eq!(number(json!(format!("0x1{}", "0".repeat(64)))), None);
        assert_eq!(["10", "0x10", "0x010"].map(word), [Some(Word::from(16)); 3]);
        assert_eq!(word(&format!("0x0x{}", "0".repeat(64))), None);
    }
}
