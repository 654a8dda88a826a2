//! The method that finds the accounts which have published an ABI or sources for a contract's code.

use crate::lists::{Order, Page, list_call};
use quorate_types::{AccountId, Height, Word};
use serde::{Deserialize, Serialize};

/// The start of the key of the data entry that announces the publication of a contract's ABI or sources. The
/// code hash follows, with `0x`.
pub const PUBLICATION_PREFIX: &str = "quorate/contract/";

list_call! {
    /// Lists the accounts that have published an ABI or sources for a contract's code, by address. Nothing is checked.
    ListPublishers = "list_publishers" -> Page<PublisherRow> {
        /// The Keccak-256 hash of the contract's code.
        code_hash: Word,
        /// The order of the items. The default is `asc`.
        order: Option<Order> = None,
    }
}

/// An account that has published an ABI or sources.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct PublisherRow {
    /// The account whose namespace holds the publication.
    pub publisher: AccountId,
    /// The height at which the publication was last changed.
    pub written: Height,
}
