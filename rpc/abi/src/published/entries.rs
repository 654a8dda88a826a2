//! The on-chain data entries (key-value pairs) in which an account publishes a contract's ABI and sources.
//!
//! The *head* has the key `quorate/contract/0x<code hash>`. It is a JSON object with the size and the Keccak-256 hash of
//! up to two *blobs*, which are the interface and the sources. Each blob is split into entries with the keys
//! `<head's key>/<first 16 hex digits of the blob's hash>/<number>`. A publisher writes the head last, so readers never see
//! half of a publication.

use super::PublicationError;
use quorate_types::Word;
use quorate_types::codec::Bytes;
use quorate_types::instruction::{DATA_KEY_BYTES_MAX, DATA_VALUE_BYTES_MAX};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Maximum size of the metadata or the bare ABI, in bytes.
const INTERFACE_BYTES_MAX: usize = 1 << 20;
/// Maximum size of all source files together as JSON, in bytes.
const SOURCES_BYTES_MAX: usize = 2 << 20;
/// The version of the format of the head, which is the data entry that describes a published ABI and its
/// sources.
const VERSION: u32 = 1;

/// The key of a data entry.
pub type Key = Bytes<DATA_KEY_BYTES_MAX>;
/// The value of a data entry.
pub type Value = Bytes<DATA_VALUE_BYTES_MAX>;
/// The contents of source files, by the paths that the metadata gives them.
pub type Sources = BTreeMap<String, String>;

/// Returns the key of the data entry that describes the published ABI and sources for the code with this
/// hash.
#[must_use]
pub fn head_key(code_hash: Word) -> Key {
    key(code_hash, "")
}

fn key(code_hash: Word, suffix: &str) -> Key {
    // The longest key has 104 bytes.
    Bytes::new(format!("quorate/contract/{code_hash}{suffix}").into_bytes()).unwrap_or_default()
}

/// The format of a contract's published interface.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Kind {
    /// A JSON ABI, which cannot be checked against the code.
    Abi,
    /// The metadata of solc, which contains the ABI.
    Metadata,
}

/// The size and the hash of a text that is stored in several data entries.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Blob {
    bytes: usize,
    keccak256: Word,
}

impl Blob {
    fn of(text: &str) -> Self {
        Self { bytes: text.len(), keccak256: Word::keccak(text.as_bytes()) }
    }

    /// Returns the size of the text in bytes.
    #[must_use]
    pub const fn bytes(self) -> usize {
        self.bytes
    }

    /// Returns the keys of the entries that hold the text, in order.
    pub fn keys(self, code_hash: Word) -> impl Iterator<Item = Key> {
        let name = hex::encode(&self.keccak256.0[..8]);
        let count = self.bytes.div_ceil(DATA_VALUE_BYTES_MAX);
        (0..count).map(move |number| key(code_hash, &format!("/{name}/{number}")))
    }

    /// Joins the values of the entries at [`Self::keys`].
    ///
    /// # Errors
    /// Fails if an entry is missing or has changed.
    pub fn join(self, parts: &[Option<Value>]) -> Result<String, PublicationError> {
        let parts: Vec<&[u8]> = parts.iter().flatten().map(|part| &part[..]).collect();
        let text = String::from_utf8(parts.concat()).ok().filter(|text| Self::of(text) == self);
        text.ok_or_else(|| PublicationError::new("some of its data entries are missing or have changed"))
    }
}

/// The on-chain data entry that describes a contract's published ABI and sources, with their sizes and
/// hashes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Head {
    version: u32,
    /// The format of the interface.
    pub kind: Kind,
    /// The ABI or the metadata.
    pub interface: Blob,
    /// The [`Sources`] as a JSON object, if the publication has any.
    pub sources: Option<Blob>,
}

impl Head {
    /// Parses the value of the entry at [`head_key`].
    ///
    /// # Errors
    /// Fails if the value has another format, or announces more bytes than a publication may have.
    pub fn parse(value: &[u8]) -> Result<Self, PublicationError> {
        let head = serde_json::from_slice(value).ok().filter(|head: &Self| head.version == VERSION);
        head.ok_or_else(|| PublicationError::new("its first data entry has an unknown format"))?.checked()
    }

    fn checked(self) -> Result<Self, PublicationError> {
        let sizes = [
            ("the ABI or metadata has", self.interface.bytes, INTERFACE_BYTES_MAX),
            ("the source files have", self.sources.map_or(0, Blob::bytes), SOURCES_BYTES_MAX),
        ];
        match sizes.into_iter().find(|(_, bytes, limit)| bytes > limit) {
            Some((subject, bytes, limit)) => {
                Err(PublicationError::new(format_args!("{subject} {bytes} bytes, but the limit is {limit}")))
            }
            None => Ok(self),
        }
    }

    /// Returns the keys of all data entries that hold the published ABI and sources, except for the key of
    /// this head entry.
    pub fn part_keys(self, code_hash: Word) -> impl Iterator<Item = Key> {
        [self.interface].into_iter().chain(self.sources).flat_map(move |blob| blob.keys(code_hash))
    }
}

/// The ABI or compiler metadata, and the sources, that an account publishes on the chain for a contract's
/// code.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Publication {
    /// The format of `interface`.
    pub kind: Kind,
    /// The ABI or the metadata as JSON. Metadata must be exactly the compiler's output, because it is hashed.
    pub interface: String,
    /// The source files, except those whose contents are part of the metadata.
    pub sources: Sources,
}

impl Publication {
    /// Creates a publication of a bare ABI.
    #[must_use]
    pub const fn abi(json: String) -> Self {
        Self { kind: Kind::Abi, interface: json, sources: Sources::new() }
    }

    /// Creates a publication of solc's metadata and the source files.
    #[must_use]
    pub const fn metadata(json: String, sources: Sources) -> Self {
        Self { kind: Kind::Metadata, interface: json, sources }
    }

    /// Returns the data entries in the order in which to write them. The last one is the head, which
    /// describes the others.
    ///
    /// # Errors
    /// Fails if the publication is too large.
    pub fn entries(&self, code_hash: Word) -> Result<Vec<(Key, Value)>, PublicationError> {
        let sources = serde_json::to_string(&self.sources).map_err(PublicationError::new)?;
        let sources = (!self.sources.is_empty()).then_some(sources);
        let head = Head {
            version: VERSION,
            kind: self.kind,
            interface: Blob::of(&self.interface),
            sources: sources.as_deref().map(Blob::of),
        };
        let announcement = serde_json::to_vec(&head.checked()?).map_err(PublicationError::new)?;
        let texts = [&self.interface].into_iter().chain(&sources);
        let parts = texts.flat_map(|text| text.as_bytes().chunks(DATA_VALUE_BYTES_MAX));
        let entries = head.part_keys(code_hash).zip(parts).chain([(head_key(code_hash), &announcement[..])]);
        let value = |bytes: &[u8]| Bytes::new(bytes.to_vec()).map_err(|error| PublicationError::new(error.0));
        entries.map(|(key, bytes)| Ok((key, value(bytes)?))).collect()
    }
}
