//! Iterates over the private records that an organisation's vault (record store) has of a collection, or over the result of
//! a search.

use super::vault::Vault;
use crate::error::Error;
use quorate_rpc_types::private::{PrivateList, PrivateRecord, UnexaminedRecord};
use serde::Serialize;

/// An item of a list or a search.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
#[allow(clippy::large_enum_variant, reason = "nearly all items are records")]
#[non_exhaustive]
pub enum Found {
    /// A record of the list, or one that matches the search.
    Record(PrivateRecord),
    /// A record whose fields the vault cannot read, and that may therefore match the search.
    Unexamined(UnexaminedRecord),
}

/// One page of a list or a search. It can be empty and still have a successor.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct RecordsPage {
    /// The items, in the collection's order.
    pub items: Vec<Found>,
    /// The value of `after` for the next page, or `None` at the end of the collection.
    pub next: Option<u64>,
}

impl Vault {
    /// Returns one page of a list or a search, with the records whose fields the vault cannot read listed in
    /// order among the matches.
    ///
    /// # Errors
    /// Fails if the request is rejected, or if the node does not respond.
    pub async fn page(&self, request: &PrivateList) -> Result<RecordsPage, Error> {
        let page = self.ask(request).await?;
        if page.next.is_some_and(|next| next <= request.after) {
            return Err(self.node.unavailable(0, "it returned the same page again"));
        }
        let unexamined = page.unexamined.into_iter().map(Found::Unexamined);
        let mut items: Vec<_> = page.records.into_iter().map(Found::Record).chain(unexamined).collect();
        items.sort_by_key(|item| match item {
            Found::Record(record) => record.number,
            Found::Unexamined(record) => Some(record.number),
        });
        Ok(RecordsPage { items, next: page.next })
    }
}

/// The committed records of a collection, which are fetched one page at a time.
#[derive(Debug)]
#[must_use]
pub struct Records {
    vault: Vault,
    request: PrivateList,
    page: std::vec::IntoIter<Found>,
    has_more: bool,
}

impl Records {
    pub(super) fn new(vault: Vault, request: PrivateList) -> Self {
        Self { vault, request, page: Vec::new().into_iter(), has_more: true }
    }

    /// Leaves out the records that are replaced, erased or expired.
    pub const fn current(mut self) -> Self {
        self.request.current = true;
        self
    }

    /// Starts after the record with this number.
    pub const fn after(mut self, number: u64) -> Self {
        self.request.after = number;
        self
    }

    /// Returns the next item, or `None` at the end. After an error, another call repeats the request.
    ///
    /// # Errors
    /// Fails if the request is rejected, or if the node does not respond.
    pub async fn next(&mut self) -> Result<Option<Found>, Error> {
        while self.page.len() == 0 && self.has_more {
            let page = self.vault.page(&self.request).await?;
            self.has_more = page.next.is_some();
            self.request.after = page.next.unwrap_or_default();
            self.page = page.items.into_iter();
        }
        Ok(self.page.next())
    }
}
