//! Ethereum addresses and EVM words.

use super::AccountId;
use borsh::{BorshDeserialize, BorshSerialize};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use sha3::{Digest as _, Keccak256};
use std::fmt;
use std::str::FromStr;

/// The start of the id of every contract and every account that an Ethereum wallet controls. The Ethereum
/// address follows it.
pub(crate) const WALLET_PREFIX: &[u8; 12] = b"quorate/evm/";

/// An error from parsing an [`Address`] or a [`Word`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ParseHexError {
    /// The text is not `0x` followed by the given number of hexadecimal digits.
    #[error("expected 0x followed by {0} hex digits")]
    Digits(usize),
    /// An address in mixed case does not match its EIP-55 checksum.
    #[error("the address does not match its EIP-55 checksum, so it is probably mistyped")]
    Checksum,
}

/// A 20-byte Ethereum address. Its JSON form is `0x` and 40 hexadecimal digits.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, BorshSerialize, BorshDeserialize)]
pub struct Address(pub [u8; 20]);

/// A 32-byte big-endian EVM word, such as a storage slot, a log topic or a Keccak-256 hash. Its JSON form is `0x`
/// and 64 hexadecimal digits.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, BorshSerialize, BorshDeserialize)]
pub struct Word(pub [u8; 32]);

impl Word {
    /// The word whose bytes are all zero.
    pub const ZERO: Self = Self([0; 32]);

    /// Computes the Keccak-256 hash of `bytes`.
    #[must_use]
    pub fn keccak(bytes: &[u8]) -> Self {
        Self(Keccak256::digest(bytes).into())
    }

    /// Formats the word as an unsigned decimal number.
    #[must_use]
    pub fn to_decimal(mut self) -> String {
        // Each round divides the word by 10 in place, and the remainder is the next digit.
        let mut reversed = Vec::new();
        loop {
            let mut remainder = 0;
            for byte in self.0.iter_mut().skip_while(|byte| **byte == 0) {
                let dividend = u16::from_be_bytes([remainder, *byte]);
                (*byte, remainder) = ((dividend / 10).to_be_bytes()[1], (dividend % 10).to_be_bytes()[1]);
            }
            reversed.push(char::from(b'0' + remainder));
            if self == Self::ZERO {
                return reversed.iter().rev().collect();
            }
        }
    }

    /// Returns the word's value, or `None` if it does not fit into 128 bits.
    #[must_use]
    pub fn to_u128(self) -> Option<u128> {
        let low = self.0.last_chunk().filter(|_| self.0[..16] == [0; 16])?;
        Some(u128::from_be_bytes(*low))
    }
}

impl From<u128> for Word {
    fn from(number: u128) -> Self {
        let mut word = Self::ZERO;
        word.0[16..].copy_from_slice(&number.to_be_bytes());
        word
    }
}

impl From<Address> for Word {
    fn from(address: Address) -> Self {
        let mut word = Self::ZERO;
        word.0[12..].copy_from_slice(&address.0);
        word
    }
}

impl Address {
    /// Returns the last 20 bytes of a word.
    #[must_use]
    pub fn from_word(word: Word) -> Self {
        Self(std::array::from_fn(|at| word.0[12 + at]))
    }

    /// Returns whether the address is in one of the two ranges that are reserved to represent the ledger's
    /// native (non-Ethereum) accounts and its assets in the EVM. No key acts for such an address.
    #[must_use]
    pub const fn is_reserved(self) -> bool {
        matches!(self.0, [0xff, 0xff, 0xff, 0xfe | 0xff, ..])
    }

    /// Returns whether the address is in the range that is reserved for the ERC-20 tokens of the ledger's
    /// assets.
    #[must_use]
    pub const fn is_asset(self) -> bool {
        matches!(self.0, [0xff, 0xff, 0xff, 0xff, ..])
    }

    /// Returns the id of the wallet account or contract at this address. An address that is reserved for a
    /// native account or asset belongs to that owner instead, which [`crate::state::evm_account`] looks
    /// up.
    #[must_use]
    pub fn account(self) -> AccountId {
        let mut id = AccountId(Word::from(self).0);
        id.0[..12].copy_from_slice(WALLET_PREFIX);
        id
    }

    /// Returns the address in the mixed case of EIP-55, which detects typing errors.
    #[must_use]
    pub fn checksummed(self) -> String {
        let digits = hex::encode(self.0);
        let hash = Word::keccak(digits.as_bytes()).0;
        // A digit is upper case if the top bit of the hash's nibble at the same position is set.
        let is_upper = |at: usize| hash[at / 2] & (0x80 >> (4 * (at % 2))) != 0;
        let cased =
            |(at, digit): (usize, char)| if is_upper(at) { digit.to_ascii_uppercase() } else { digit };
        "0x".chars().chain(digits.chars().enumerate().map(cased)).collect()
    }
}

impl AccountId {
    /// Returns the Ethereum address of a wallet account or contract, or `None` for a native account, whose id
    /// is not derived from an Ethereum address.
    #[must_use]
    pub fn wallet_address(self) -> Option<Address> {
        self.0.starts_with(WALLET_PREFIX).then(|| Address::from_word(Word(self.0)))
    }
}

fn parse_prefixed<const N: usize>(text: &str) -> Result<[u8; N], ParseHexError> {
    let is_complete = text.starts_with("0x") && text.len() == 2 + 2 * N;
    hex::decode_to_array(text).ok().filter(|_| is_complete).ok_or(ParseHexError::Digits(2 * N))
}

impl FromStr for Address {
    type Err = ParseHexError;
    fn from_str(text: &str) -> Result<Self, ParseHexError> {
        let address = Self(parse_prefixed(text)?);
        let has = |case: fn(&u8) -> bool| text.as_bytes()[2..].iter().any(case);
        let is_mixed = has(u8::is_ascii_lowercase) && has(u8::is_ascii_uppercase);
        if is_mixed && address.checksummed() != text { Err(ParseHexError::Checksum) } else { Ok(address) }
    }
}

impl FromStr for Word {
    type Err = ParseHexError;
    fn from_str(text: &str) -> Result<Self, ParseHexError> {
        parse_prefixed(text).map(Self)
    }
}

macro_rules! prefixed_hex {
    ($($name:ident),*) => {$(
        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(&hex::encode_prefixed(self.0))
            }
        }

        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                fmt::Display::fmt(self, f)
            }
        }

        impl Serialize for $name {
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                serializer.collect_str(self)
            }
        }

        impl<'de> Deserialize<'de> for $name {
            fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                <String as Deserialize>::deserialize(deserializer)?.parse().map_err(serde::de::Error::custom)
            }
        }
    )*};
}

prefixed_hex!(Address, Word);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mixed_case_address_must_match_its_checksum() {
        let text = "0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266";
        let address: Address = text.parse().unwrap();
        assert_eq!(address.checksummed(), text);
        assert_eq!(text.to_lowercase().parse(), Ok(address));
        assert_eq!(text.replace("266", "267").parse::<Address>(), Err(ParseHexError::Checksum));
        assert_eq!(text[2..].parse::<Address>(), Err(ParseHexError::Digits(40)));
        assert_eq!(text.parse(), Ok(address.account()));
        assert_eq!(address.account().wallet_address(), Some(address));
        assert!(format!("0xfffffffe{}", "1".repeat(32)).parse::<AccountId>().is_err(), "reserved");
    }
}
