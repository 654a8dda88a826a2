//! A private record's contents, the hashes that commit to them, and proofs that disclose (open) chosen fields (rules
//! P4, P26 in `docs/internals/private-data.md`).
//!
//! No type in this file shows a field's name or value in `Debug` output or in an error.

use super::{CONTENTS_BYTES_MAX, FIELDS_MAX, PRIVATE_NAME_BYTES_MAX};
use crate::codec::{Bytes, List, Text, invalid};
use crate::crypto::{Domain, hash};
use crate::ids::{CollectionId, Commitment, Digest, MerkleRoot, OrganisationId};
use crate::merkle::{self, MerkleProof};
use borsh::io::{Read, Result as IoResult};
use borsh::{BorshDeserialize, BorshSerialize};
use std::fmt;

/// The reason why fields cannot be the contents of a private record.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ContentsError {
    /// A field's name is empty, too long or contains a control character.
    #[error("a field name must have 1 to {PRIVATE_NAME_BYTES_MAX} bytes and no control characters")]
    Name,
    /// Two fields have the same name.
    #[error("two fields have the same name")]
    Duplicate,
    /// The private record has this number of fields, which is 0 or too high.
    #[error("the record has {0} fields, but must have 1 to {FIELDS_MAX}")]
    Count(usize),
    /// The private record has at least this number of bytes, which is too high.
    #[error(
        "the record has at least {0} bytes, but the limit is {CONTENTS_BYTES_MAX}. Split it into several records"
    )]
    TooLarge(usize),
}

/// A named value in a private record.
#[derive(Clone, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Field {
    /// The field's name, which is unique within the record.
    pub name: Text<PRIVATE_NAME_BYTES_MAX>,
    /// The field's value.
    pub value: Bytes<CONTENTS_BYTES_MAX>,
}

impl Field {
    /// Creates a field of a private record.
    ///
    /// # Errors
    /// Fails if the name is invalid or the value is too large.
    pub fn new(name: impl Into<String>, value: Vec<u8>) -> Result<Self, ContentsError> {
        let name = Text::new(name).map_err(|_| ContentsError::Name)?;
        let bytes = value.len();
        Ok(Self { name, value: Bytes::new(value).map_err(|_| ContentsError::TooLarge(bytes))? })
    }

    fn leaf(&self, salt: &[u8; 32]) -> [u8; 32] {
        hash(Domain::PrivateField, &(salt, self))
    }
}

/// The fields of a private record, and the secret seed from which their salts are derived. Every value of
/// this type has unique field names and is within the size limits (P4).
#[derive(Clone, PartialEq, Eq, BorshSerialize)]
pub struct Contents {
    seed: [u8; 32],
    fields: List<Field, 1, FIELDS_MAX>,
}

impl Contents {
    /// Creates a private record's contents from a secret random seed and fields in any order.
    ///
    /// # Errors
    /// Fails if two fields have the same name, or if there are too few or too many fields or bytes.
    pub fn new(seed: [u8; 32], mut fields: Vec<Field>) -> Result<Self, ContentsError> {
        fields.sort_unstable_by(|a, b| a.name.cmp(&b.name));
        Self::of_sorted(seed, fields)
    }

    fn of_sorted(seed: [u8; 32], fields: Vec<Field>) -> Result<Self, ContentsError> {
        let count = fields.len();
        let contents = Self { seed, fields: List::new(fields).map_err(|_| ContentsError::Count(count))? };
        if !contents.fields.is_sorted_by(|a, b| a.name < b.name) {
            return Err(ContentsError::Duplicate);
        }
        let bytes = contents.encoded_len();
        if bytes > CONTENTS_BYTES_MAX { Err(ContentsError::TooLarge(bytes)) } else { Ok(contents) }
    }

    /// Returns the secret seed, from which the salts of all fields follow. Never give it to an outsider.
    #[must_use]
    pub const fn seed(&self) -> &[u8; 32] {
        &self.seed
    }

    /// Returns the fields in ascending order of name.
    #[must_use]
    pub fn fields(&self) -> &[Field] {
        &self.fields
    }

    /// Returns the value of the field with this name.
    #[must_use]
    pub fn value(&self, name: &str) -> Option<&[u8]> {
        self.fields.iter().find(|field| &*field.name == name).map(|field| &*field.value)
    }

    /// Returns the size of the canonical encoding, in bytes.
    #[must_use]
    pub fn encoded_len(&self) -> usize {
        // The seed has 32 bytes, and the list, each name and each value have a 4-byte length.
        36 + self.fields.iter().map(|field| 8 + field.name.len() + field.value.len()).sum::<usize>()
    }

    /// Returns the hash over the private record's salted fields, from which [`commitment`] derives the
    /// record's on-chain identifier.
    #[must_use]
    pub fn digest(&self) -> Digest {
        digest(self.count(), merkle::root(&self.leaves()))
    }

    /// Creates a proof that discloses the private record's fields whose names are `chosen`, and hides the
    /// others. Returns `None` if no field is chosen.
    #[must_use]
    pub fn open(&self, chosen: impl Fn(&str) -> bool) -> Option<Opening> {
        let leaves = self.leaves();
        let opened = (0..).zip(self.fields.iter()).filter(|(_, field)| chosen(&field.name));
        let opened = opened.map(|(index, field)| {
            let proof = merkle::prove(&leaves, index as usize)?;
            Some(OpenedField { field: field.clone(), salt: self.salt(index), proof })
        });
        let fields = List::new(opened.collect::<Option<_>>()?).ok()?;
        Some(Opening { count: self.count(), root: merkle::root(&leaves), fields })
    }

    fn count(&self) -> u32 {
        u32::try_from(self.fields.len()).unwrap_or(u32::MAX)
    }

    fn salt(&self, index: u32) -> [u8; 32] {
        *blake3::keyed_hash(&self.seed, &index.to_le_bytes()).as_bytes()
    }

    fn leaves(&self) -> Vec<[u8; 32]> {
        (0..).zip(self.fields.iter()).map(|(index, field)| field.leaf(&self.salt(index))).collect()
    }
}

impl BorshDeserialize for Contents {
    fn deserialize_reader<R: Read>(reader: &mut R) -> IoResult<Self> {
        let mut limited = reader.take(CONTENTS_BYTES_MAX as u64);
        let (seed, fields) = <([u8; 32], List<Field, 1, FIELDS_MAX>)>::deserialize_reader(&mut limited)?;
        Self::of_sorted(seed, fields.into_inner())
            .map_err(|_| invalid("the fields of a record are not in strictly ascending order"))
    }
}

fn digest(count: u32, root: MerkleRoot) -> Digest {
    Digest(hash(Domain::PrivateContents, &(count, root)))
}

/// Returns the on-chain hash (commitment) that identifies a private record with this digest, which the
/// organisation `writer` writes into `collection`.
#[must_use]
pub fn commitment(collection: CollectionId, writer: OrganisationId, digest: Digest) -> Commitment {
    Commitment(hash(Domain::PrivateRecord, &(collection, writer, digest)))
}

/// A disclosed field together with the proof that it belongs to a private record.
#[derive(Clone, PartialEq, Eq)]
pub struct OpenedField {
    /// The disclosed field's name and value.
    pub field: Field,
    /// The field's salt, which reveals nothing about the private record's secret seed or the other fields.
    pub salt: [u8; 32],
    /// The Merkle proof of the field's position in the private record.
    pub proof: MerkleProof,
}

/// Disclosed fields of a private record, with everything that is needed to compute the record's digest from
/// them.
#[derive(Clone, PartialEq, Eq)]
pub struct Opening {
    /// The number of fields in the private record, including the hidden ones.
    pub count: u32,
    /// The Merkle root of the leaves of all fields of the private record, including the hidden ones.
    pub root: MerkleRoot,
    /// The disclosed fields, in their order in the private record.
    pub fields: List<OpenedField, 1, FIELDS_MAX>,
}

impl Opening {
    /// Returns the digest of the private record that contains these fields, or `None` if the fields' proofs
    /// are inconsistent. The fields are proven only once the [`commitment`] of this digest has been found on
    /// the chain.
    #[must_use]
    pub fn digest(&self) -> Option<Digest> {
        let is_proven = |one: &OpenedField| {
            one.proof.count == self.count && one.proof.verify(self.root, &one.field.leaf(&one.salt))
        };
        let ascends =
            |a: &OpenedField, b: &OpenedField| a.proof.index < b.proof.index && a.field.name < b.field.name;
        let is_valid = self.count as usize <= FIELDS_MAX
            && self.fields.is_sorted_by(ascends)
            && self.fields.iter().all(is_proven);
        is_valid.then(|| digest(self.count, self.root))
    }
}

macro_rules! hidden_debug {
    ($($name:ident),*) => {$(
        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.debug_struct(stringify!($name)).finish_non_exhaustive()
            }
        }
    )*};
}

hidden_debug!(Field, Contents, OpenedField, Opening);
