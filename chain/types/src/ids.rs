//! Typed numbers, hashes and identifiers.
//!
//! Each meaning has its own type, so that a view, for example, cannot be passed as a height. In JSON, amounts
//! are decimal strings and all other numbers are plain numbers. Hashes and keys are 64 lower-case hexadecimal
//! digits.
//!
//! # Example
//!
//! An account's id is its first public key. It can be written in hexadecimal or in bech32m.
//!
//! ```
//! use quorate_types::AccountId;
//! use quorate_types::crypto::SecretKey;
//!
//! let key = SecretKey::from_seed(&[1; 32]);
//! let account = AccountId::from(key.public());
//! assert_eq!(account.to_string(), key.public().to_string());
//!
//! let address = account.bech32m();
//! assert!(address.starts_with("quorate1"));
//! assert_eq!(address.parse::<AccountId>(), Ok(account));
//! ```

pub(crate) mod ethereum;

pub use ethereum::{Address, ParseHexError, Word};

use borsh::{BorshDeserialize, BorshSerialize};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::fmt;
use std::str::FromStr;

/// An error from parsing a hash, key or account address.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ParseIdError {
    /// The text is not 64 lower-case hexadecimal digits. The value is its length in characters.
    #[error("expected exactly 64 lower-case hex digits (the text has {0} characters)")]
    Hex(usize),
    /// The text is not an account address in hexadecimal or bech32m form.
    #[error(
        "invalid account address: expected 64 lower-case hex digits, or quorate1… or a wallet's 0x… with a valid \
         checksum"
    )]
    Account,
}

macro_rules! number {
    ($(#[$doc:meta])* $name:ident($inner:ty)) => {
        $(#[$doc])*
        #[derive(
            Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash,
            BorshSerialize, BorshDeserialize, Serialize, Deserialize,
        )]
        #[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
        #[serde(transparent)]
        pub struct $name(pub $inner);

        impl $name {
            /// The value 0.
            pub const ZERO: Self = Self(0);

            /// Returns the value plus one, saturating at the maximum.
            #[must_use]
            pub const fn next(self) -> Self {
                Self(self.0.saturating_add(1))
            }

            /// Returns the value minus one, saturating at zero.
            #[must_use]
            pub const fn previous(self) -> Self {
                Self(self.0.saturating_sub(1))
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                fmt::Display::fmt(&self.0, f)
            }
        }
    };
}

number! {
    /// The position of a block in the chain. The genesis state has height 0, and the first block has height
    /// 1.
    Height(u64)
}
number! {
    /// The number of a view, which is a period within an epoch during which one validator is the primary
    /// (leader).
    View(u64)
}
number! {
    /// The number of an epoch, which is a range of blocks with one validator set. The first epoch is 0.
    Epoch(u64)
}
number! {
    /// The position of a validator in its epoch's validator set, starting at 0.
    ValidatorIndex(u16)
}
number! {
    /// The sequence number of a transaction among those of its account, starting at 0.
    Nonce(u64)
}
number! {
    /// A time in milliseconds since 1970-01-01 00:00:00 UTC.
    TimestampMs(u64)
}

/// An amount of an asset, counted in its smallest unit. Its JSON form is a decimal string.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, BorshSerialize, BorshDeserialize,
)]
pub struct Amount(pub u128);

impl fmt::Display for Amount {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&self.0, f)
    }
}

impl Serialize for Amount {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for Amount {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = <String as Deserialize>::deserialize(deserializer)?;
        text.parse().map(Self).map_err(|_| {
            serde::de::Error::custom(
                "an amount must be a whole number of units from 0 to 2^128 - 1, in decimal digits",
            )
        })
    }
}

/// Decodes exactly 32 bytes of lower-case hex.
fn parse_hex(text: &str) -> Result<[u8; 32], ParseIdError> {
    let mut bytes = [0; 32];
    let lower = !text.bytes().any(|b| b.is_ascii_uppercase());
    // The decoder would also accept a `0x` prefix.
    if lower && text.len() == 64 && hex::decode_to_slice(text, &mut bytes).is_ok() {
        Ok(bytes)
    } else {
        Err(ParseIdError::Hex(text.chars().count()))
    }
}

/// The human-readable prefix of an account address in bech32m form.
const ACCOUNT_PREFIX: bech32::Hrp = bech32::Hrp::parse_unchecked("quorate");

/// Decodes an account from hex, bech32m or the Ethereum address of an account that an Ethereum wallet
/// controls.
fn parse_account(text: &str) -> Result<[u8; 32], ParseIdError> {
    if let Ok(bytes) = parse_hex(text) {
        return Ok(bytes);
    }
    if text.starts_with("0x") {
        let address = text.parse::<Address>().ok().filter(|address| !address.is_reserved());
        return address.map(|address| address.account().0).ok_or(ParseIdError::Account);
    }
    let checked = bech32::primitives::decode::CheckedHrpstring::new::<bech32::Bech32m>(text);
    let checked = checked.ok().filter(|checked| checked.hrp() == ACCOUNT_PREFIX);
    let bytes: Vec<u8> = checked.ok_or(ParseIdError::Account)?.byte_iter().collect();
    bytes.try_into().map_err(|_| ParseIdError::Account)
}

/// Implements the order of the bytes, and a hash, for a type that wraps 32 bytes. The derived ones would call `memcmp` and a
/// hasher's loop for long inputs, which takes 2 % of a validator's time.
macro_rules! map_key {
    ($name:ident) => {
        impl Ord for $name {
            #[inline]
            fn cmp(&self, other: &Self) -> std::cmp::Ordering {
                Ord::cmp(&$crate::ids::halves(&self.0), &$crate::ids::halves(&other.0))
            }
        }

        impl PartialOrd for $name {
            #[inline]
            fn partial_cmp(&self, other: &Self) -> Option<std::cmp::Ordering> {
                Some(self.cmp(other))
            }
        }

        impl std::hash::Hash for $name {
            #[inline]
            fn hash<H: std::hash::Hasher>(&self, state: &mut H) {
                $crate::ids::halves(&self.0).hash(state);
            }
        }
    };
}
pub(crate) use map_key;

/// Returns a value that sorts like the bytes. Elsewhere, that is two big-endian integers. WebAssembly cannot swap bytes
/// in one instruction, so there the integers would only make the module larger.
#[cfg(target_family = "wasm")]
pub(crate) const fn halves(bytes: &[u8; 32]) -> &[u8; 32] {
    bytes
}

#[cfg(not(target_family = "wasm"))]
#[inline]
pub(crate) const fn halves(bytes: &[u8; 32]) -> (u128, u128) {
    let (halves, _) = bytes.as_chunks();
    (u128::from_be_bytes(halves[0]), u128::from_be_bytes(halves[1]))
}

macro_rules! bytes32 {
    ($(#[$doc:meta])* $name:ident) => { bytes32! { $(#[$doc])* $name from parse_hex } };
    ($(#[$doc:meta])* $name:ident from $parse:ident) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
        pub struct $name(pub [u8; 32]);

        map_key!($name);

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(&hex::encode(self.0))
            }
        }

        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                write!(f, "{}({})", stringify!($name), hex::encode(&self.0[..6]))
            }
        }

        impl FromStr for $name {
            type Err = ParseIdError;
            fn from_str(text: &str) -> Result<Self, ParseIdError> {
                $parse(text).map(Self)
            }
        }

        impl Serialize for $name {
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                serializer.serialize_str(hex::Buffer::<32>::new().format(&self.0))
            }
        }

        impl<'de> Deserialize<'de> for $name {
            fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                let text = <String as Deserialize>::deserialize(deserializer)?;
                text.parse().map_err(serde::de::Error::custom)
            }
        }
    };
}

bytes32! {
    /// The id of a chain, which is the hash of its genesis document. Signatures cover it, so they are valid
    /// on only one chain.
    ChainId
}
bytes32! {
    /// The hash of a block's header.
    BlockHash
}
bytes32! {
    /// The hash of a block's execution result.
    ResultHash
}
bytes32! {
    /// The id of a transaction, which is the BLAKE3 hash of all its bytes, including the signatures.
    TransactionId
}

/// The first 16 bytes of a transaction id, by which a compact block proposal refers to the transaction.
/// Finding a collision takes about 2^64 hashes, and only delays the block by one network round trip.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, BorshSerialize, BorshDeserialize)]
pub struct ShortId(pub [u8; 16]);

impl TransactionId {
    /// Returns the first 16 bytes of the id.
    #[must_use]
    pub const fn short(self) -> ShortId {
        let (half, _) = self.0.split_at(16);
        let mut short = [0; 16];
        short.copy_from_slice(half);
        ShortId(short)
    }
}

bytes32! {
    /// The root of the Merkle tree that contains the entire state.
    StateRoot
}
bytes32! {
    /// The root of a binary Merkle tree or subtree, over a block's transactions or receipts or a private record's fields.
    MerkleRoot
}
bytes32! {
    /// The hash of a validator set.
    ValidatorSetHash
}
bytes32! {
    /// The address of an account, which is its first public key, or a 32-byte name for an ECDSA key, a
    /// passkey or a contract. It stays the same when the account's keys are replaced. It is displayed in
    /// hexadecimal, and can also be parsed from the form that [`AccountId::bech32m`] returns.
    AccountId from parse_account
}
bytes32! {
    /// The id of an asset. The native asset has the all-zero id.
    AssetId
}
bytes32! {
    /// The id of an organisation, which is its public identity key.
    OrganisationId
}
bytes32! {
    /// A 32-byte hash, such as that of a document or of a data entry's value.
    Digest
}
bytes32! {
    /// The 32 bytes of an Ed25519 public key or, from protocol version 3, the name of an ECDSA key or a
    /// passkey. The type does not guarantee that they are a valid point on the curve.
    PublicKey
}

bytes32! {
    /// The id of a collection of private records, which is the hash of its first terms (its members and
    /// rules).
    CollectionId
}
bytes32! {
    /// The salted hash that identifies a private record on the chain.
    Commitment
}

impl Commitment {
    /// The value that stands for "no private record" in a state entry.
    pub const NONE: Self = Self([0; 32]);

    /// Returns this private record's commitment, or `None` if it is the placeholder [`Self::NONE`].
    #[must_use]
    pub fn some(self) -> Option<Self> {
        (self != Self::NONE).then_some(self)
    }
}

impl AssetId {
    /// The id of the native asset, whose supply the genesis document distributes.
    pub const NATIVE: Self = Self([0; 32]);
}

impl ChainId {
    /// Returns the chain id as the block hash of height 0, which is the parent of the first block.
    #[must_use]
    pub const fn genesis_block(self) -> BlockHash {
        BlockHash(self.0)
    }
}

impl AccountId {
    /// Returns the address in bech32m form (BIP 350), starting with `quorate1`. Its checksum detects up to
    /// four mistyped characters.
    #[must_use]
    pub fn bech32m(self) -> String {
        // 32 bytes are far below the length limit of bech32m.
        bech32::encode::<bech32::Bech32m>(ACCOUNT_PREFIX, &self.0).unwrap_or_default()
    }
}

impl From<PublicKey> for AccountId {
    fn from(key: PublicKey) -> Self {
        Self(key.0)
    }
}

/// An Ed25519 signature of 64 bytes. Its JSON form is 128 hexadecimal digits.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, BorshSerialize, BorshDeserialize)]
pub struct Signature(pub [u8; 64]);

impl fmt::Debug for Signature {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Signature({})", hex::encode(&self.0[..6]))
    }
}

impl Serialize for Signature {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(hex::Buffer::<64>::new().format(&self.0))
    }
}

impl<'de> Deserialize<'de> for Signature {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = <String as Deserialize>::deserialize(deserializer)?;
        let mut bytes = [0; 64];
        hex::decode_to_slice(text, &mut bytes).map_err(serde::de::Error::custom)?;
        Ok(Self(bytes))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ids_round_trip_as_lower_case_hex_only() {
        let id = BlockHash([0xab; 32]);
        assert_eq!(id.to_string().parse(), Ok(id));
        assert!("AB".repeat(32).parse::<BlockHash>().is_err());
        assert!("ab".repeat(31).parse::<BlockHash>().is_err());
        assert!("zz".repeat(32).parse::<BlockHash>().is_err());
    }

    #[test]
    fn an_account_is_read_from_bech32m_and_slips_are_found() {
        let id = AccountId([0xab; 32]);
        let text = id.bech32m();
        assert_eq!((text.len(), text.parse()), (66, Ok(id)));
        assert_eq!(text.to_uppercase().parse(), Ok(id));
        for at in 8..text.len() {
            let mut slip = text.clone().into_bytes();
            slip[at] = if slip[at] == b'q' { b'p' } else { b'q' };
            let slip = String::from_utf8(slip).unwrap();
            assert_eq!(slip.parse::<AccountId>(), Err(ParseIdError::Account), "{slip}");
        }
        assert!("quorate1".parse::<AccountId>().is_err());
        assert!(text.parse::<BlockHash>().is_err(), "only accounts have that form");
    }

    #[test]
    fn amounts_are_decimal_strings() {
        let amount = Amount(u128::MAX);
        let json = serde_json::to_string(&amount).unwrap();
        assert_eq!(json, "\"340282366920938463463374607431768211455\"");
        assert_eq!(serde_json::from_str::<Amount>(&json).unwrap(), amount);
        assert!(serde_json::from_str::<Amount>("1").is_err());
    }
}
