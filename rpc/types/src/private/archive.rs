//! The methods with which `quorate private export` and `import` read and restore the private records in a
//! node's vault (its off-chain record store).

use super::fields::Fields;
use super::records::UnexaminedRecord;
use crate::call::call;
use quorate_types::codec::{Bytes, List};
use quorate_types::{CollectionId, Commitment, Digest, OrganisationId};
use serde::{Deserialize, Serialize};
use std::fmt;

/// The maximum number of private records in one `private_import` request.
pub const IMPORT_RECORDS_MAX: usize = 1_000;

call! {
    /// Returns a page of a collection's committed records with their seeds, for a backup.
    #[non_exhaustive]
    PrivateExport = "private_export" -> PrivateExportView {
        /// The collection's id.
        collection: CollectionId,
        /// The number of the record after which the page starts. Pass `next` of the previous page.
        #[serde(default)]
        after: u64,
    }
}

call! {
    /// Restores exported records. The vault stores only those that the chain lists and that are neither erased nor
    /// expired.
    #[non_exhaustive]
    PrivateImport = "private_import" -> PrivateImportView {
        /// The collection's id.
        collection: CollectionId,
        /// The records, as `private_export` returned them.
        records: List<ExportedRecord, 1, IMPORT_RECORDS_MAX>,
    }
}

impl PrivateExport {
    /// Creates a request for the page of exported private records after the record with this number.
    #[must_use]
    pub const fn new(collection: CollectionId, after: u64) -> Self {
        Self { collection, after }
    }
}

impl PrivateImport {
    /// Creates a request to import these private records into a collection.
    #[must_use]
    pub const fn new(collection: CollectionId, records: List<ExportedRecord, 1, IMPORT_RECORDS_MAX>) -> Self {
        Self { collection, records }
    }
}

/// A private record with everything that is needed to restore it.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct ExportedRecord {
    /// The record's commitment.
    pub commitment: Commitment,
    /// The organisation that wrote the record.
    pub writer: OrganisationId,
    /// The secret seed of the fields' salts.
    pub seed: Digest,
    /// The record's fields.
    pub fields: Fields,
    /// The record's time, collection terms (members and rules) and vault descriptors (keys and addresses) as
    /// the exporting vault knew them, in hexadecimal. A vault imports the record only once it knows at least
    /// as much.
    pub origin: Bytes<2048>,
}

impl fmt::Debug for ExportedRecord {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ExportedRecord").field("commitment", &self.commitment).finish_non_exhaustive()
    }
}

/// A page of `private_export`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct PrivateExportView {
    /// The records that the vault stores, in the collection's order.
    pub records: Vec<ExportedRecord>,
    /// The records of this page that the vault may read but has not fetched yet.
    pub missing: Vec<UnexaminedRecord>,
    /// The value of `after` for the next page, or `null` if this page reaches the end of the collection.
    pub next: Option<u64>,
}

/// The response of `private_import`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct PrivateImportView {
    /// The outcome for each record, in the order of the request.
    pub outcomes: Vec<ImportOutcome>,
}

/// The outcome of importing one record.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum ImportOutcome {
    /// The vault has stored the record.
    Stored,
    /// The vault already had the record.
    AlreadyStored,
    /// The record was not stored, because it has been erased.
    Erased,
    /// The record was not stored, because it has expired.
    Expired,
    /// The record was not stored, because the chain does not list it.
    Unknown,
    /// The record was not stored, because its fields do not match its commitment.
    Invalid,
    /// The record was not stored, because its writer has reached the vault's storage limit or the disk is nearly full.
    NoSpace,
    /// The record was not stored, because this node's collection terms are unsigned, or its terms or vault
    /// descriptors are older than those of the exporting vault.
    Behind,
}
