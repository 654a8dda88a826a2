//! The data types of private data, which protocol version 3 adds.
//!
//! A *collection* is a set of records that a group of organisations shares under agreed [`Terms`]. The chain stores only
//! a salted commitment to each record. The [`Contents`] stay in the members' *vaults*, which the crate `quorate-vault`
//! implements. An [`Opening`] reveals chosen fields of a record to an outsider.
//!
//! # Example
//!
//! ```
//! use quorate_types::private::{Contents, Field, commitment};
//! use quorate_types::{CollectionId, OrganisationId};
//!
//! let collection = CollectionId([1; 32]);
//! let writer = OrganisationId([2; 32]);
//! let fields = vec![Field::new("amount", b"120".to_vec())?, Field::new("buyer", b"Bank B".to_vec())?];
//! // A vault draws the seed from the operating system.
//! let contents = Contents::new([7; 32], fields)?;
//! let on_chain = commitment(collection, writer, contents.digest());
//!
//! let opening = contents.open(|name| name == "amount").expect("the record has this field");
//! assert_eq!(opening.digest().map(|digest| commitment(collection, writer, digest)), Some(on_chain));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

// Protocol rules P1 to P14 in `docs/internals/private-data.md`.

mod contents;
mod entries;
mod signatures;
mod terms;
mod vaults;

pub use contents::{Contents, ContentsError, Field, OpenedField, Opening, commitment};
pub use entries::{CollectionEntry, CollectionHead, RecordEntry, VaultsEntry, is_expired};
pub use signatures::{ErasureConsent, StorageClaim, VaultSignature, VaultSignatures, VaultStatement};
pub use terms::{Member, Terms, TermsError, TermsSignature, TermsSignatures};
pub use vaults::{VaultAddress, VaultDescriptor};

/// Maximum number of vaults (private data stores) of an organisation, each with its own key.
pub const VAULT_KEYS_MAX: usize = 4;
/// Maximum length of a private data vault's network address, in bytes.
pub const VAULT_ADDRESS_BYTES_MAX: usize = 256;
/// Maximum number of member organisations of a private data collection.
pub const MEMBERS_MAX: usize = 16;
/// Maximum length of the name of a private data collection or of a private record's field, in bytes.
pub const PRIVATE_NAME_BYTES_MAX: usize = 64;
/// Maximum number of fields in a private record.
pub const FIELDS_MAX: usize = 256;
/// Maximum size of a private record's encoded contents, in bytes.
pub const CONTENTS_BYTES_MAX: usize = 4 * 1024 * 1024;
/// Maximum number of signatures by organisations and their vaults in all private data instructions of a
/// transaction. It keeps the transaction's cost within
/// [`TRANSACTION_WORK_MAX`](crate::limits::TRANSACTION_WORK_MAX).
pub const STEP_SIGNATURES_MAX: usize = 128;
