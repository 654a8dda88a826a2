//! The method that reports the state of the vaults (stores of private records) of a collection's member
//! organisations.

use crate::call::call;
use quorate_types::{CollectionId, Commitment, Height, OrganisationId, PublicKey};
use serde::{Deserialize, Serialize};

call! {
    /// Returns the state of this vault, and asks the other members' vaults for theirs.
    #[derive(Default)]
    #[non_exhaustive]
    PrivateStatus = "private_status" -> PrivateStatusView {
        /// The collection to report. The default is every collection of this vault that the token names.
        collection: Option<CollectionId> = None,
        /// The collection after which the page starts. Pass `next` of the previous page.
        after: Option<CollectionId> = None,
        /// Whether to report only this vault's own state, without asking other vaults. Each `vaults` list is then empty.
        local: bool = false,
    }
}

/// The response of `private_status`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct PrivateStatusView {
    /// The organisation to which this vault belongs.
    pub organisation: OrganisationId,
    /// This vault's public key.
    pub key: PublicKey,
    /// The height of the last block that this vault has applied.
    pub height: Height,
    /// Whether this vault is catching up with the chain, so that the list of collections may be incomplete.
    pub catching_up: bool,
    /// The reason why this vault serves or exchanges nothing, or `null` if it works.
    pub problem: Option<String>,
    /// The collections of which the organisation is or was a member, in ascending order of id.
    pub collections: Vec<CollectionStatus>,
    /// The value of `after` for the next page, or `null` if there are no more collections.
    pub next: Option<CollectionId>,
}

/// The state of one private data collection in this vault (record store) and in those of the other members.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct CollectionStatus {
    /// The collection's id.
    pub collection: CollectionId,
    /// The collection's name.
    pub name: String,
    /// The version of the collection's terms (its members and rules).
    pub version: u32,
    /// Whether this vault's organisation is a member under the current terms.
    pub member: bool,
    /// The reason why this vault does not exchange the collection's records, or `null` if it does.
    pub problem: Option<String>,
    /// The number of records that this vault stores, including pending and retained ones.
    pub stored: u64,
    /// The number of stored records that are not committed.
    pub pending: u64,
    /// The number of erased records that this vault keeps, because its organisation had been removed.
    pub retained: u64,
    /// The vaults of all members, including this one. A member without a vault has one entry without a key.
    pub vaults: Vec<MemberVault>,
}

/// One member organisation's vault (its store of private records), with the status that it reported or the
/// reason why there is none.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct MemberVault {
    /// The member's id.
    pub organisation: OrganisationId,
    /// The member's display name, which a chain admin has chosen.
    pub name: String,
    /// The vault's public key, or `null` if the member has published none.
    pub key: Option<PublicKey>,
    /// The vault's own report, which nothing proves. It is `null` if the vault did not respond.
    pub report: Option<VaultReport>,
    /// The reason why there is no report, in words.
    pub problem: Option<String>,
}

/// The status that a vault (an organisation's store of private records) reports for one collection.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct VaultReport {
    /// The height of the last block that the vault has applied.
    pub height: Height,
    /// Whether the vault is catching up with the chain, so that the counts may be incomplete.
    pub catching_up: bool,
    /// The number of readable records that the vault lacks.
    pub missing: u64,
    /// The number of erased or expired records that the vault has yet to delete.
    pub to_delete: u64,
    /// Up to 100 records that are not erased yet, and whose erasure the vault has signed.
    pub erasures_signed: Vec<Commitment>,
}
