//! The method that lists the private data collections. It returns only public facts, so it needs no token for
//! private data.

use crate::lists::{Order, Page, list_call};
use quorate_types::private::Terms;
use quorate_types::{CollectionId, OrganisationId};
use serde::{Deserialize, Serialize};

list_call! {
    /// Lists the collections of private records by id, with their public terms.
    ListCollections = "list_collections" -> Page<CollectionRow> {
        /// Lists only the collections whose current terms name this organisation as a member.
        member: Option<OrganisationId> = None,
        /// The order of the items. The default is `asc`.
        order: Option<Order> = None,
    }
}

/// A private data collection in a list.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct CollectionRow {
    /// The collection's id.
    pub id: CollectionId,
    /// The collection's current terms, which are its members and rules.
    pub terms: Terms,
    /// The number of committed records, including replaced, erased and expired ones.
    pub records: u64,
}

impl CollectionRow {
    /// Describes the private data collection `id`, in which `records` records have been committed.
    #[must_use]
    pub const fn new(id: CollectionId, terms: Terms, records: u64) -> Self {
        Self { id, terms, records }
    }
}
