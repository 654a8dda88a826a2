//! The filters and the cursor in a page's query string.
//!
//! Browsers submit empty form fields, so an empty value counts as absent.

use crate::error::{ExplorerError, Result};
use quorate_rpc_types::lists::Order;
use serde::Deserialize;
use std::collections::BTreeMap;
use std::fmt::Display;
use std::str::FromStr;

/// The parameters that hold a cursor. Lists that run backwards in time use `before`, and all others use `after`.
const CURSORS: [&str; 2] = ["before", "after"];
/// The parameter that holds the number of the page at a cursor.
pub(crate) const PAGE: &str = "page";
/// The parameter that holds the cursors of the pages before the one at a cursor.
pub(crate) const TRAIL: &str = "trail";

/// The parameters of a query string by name.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(transparent)]
pub(crate) struct Filters(BTreeMap<String, String>);

impl Filters {
    /// Returns a value exactly as it was sent, or the empty string.
    pub(crate) fn raw(&self, name: &str) -> &str {
        self.0.get(name).map_or("", String::as_str)
    }

    /// Returns a value without surrounding spaces, unless it is empty.
    pub(crate) fn get(&self, name: &str) -> Option<&str> {
        Some(self.raw(name).trim()).filter(|value| !value.is_empty())
    }

    /// Parses a value. The error message starts with the parameter's name.
    pub(crate) fn parse<T: FromStr<Err: Display>>(&self, name: &str) -> Result<Option<T>> {
        let invalid = |error| ExplorerError::BadParameters(format!("{name}: {error}"));
        self.get(name).map(|text| text.parse().map_err(invalid)).transpose()
    }

    pub(crate) fn order(&self) -> Result<Option<Order>> {
        match self.get("order") {
            None => Ok(None),
            Some("asc") => Ok(Some(Order::Asc)),
            Some("desc") => Ok(Some(Order::Desc)),
            Some(_) => Err(ExplorerError::BadParameters("order must be asc or desc".to_owned())),
        }
    }

    pub(crate) fn is_oldest_first(&self) -> bool {
        self.get("order") == Some("asc")
    }

    pub(crate) fn cursor(&self) -> Option<String> {
        CURSORS.iter().find_map(|name| self.get(name)).map(str::to_owned)
    }

    /// Returns whether any of the named parameters has a value.
    pub(crate) fn has_any(&self, names: &[&str]) -> bool {
        names.iter().any(|name| self.get(name).is_some())
    }

    /// Returns only the named parameters.
    pub(crate) fn only(&self, names: &[&str]) -> Self {
        let kept = self.0.iter().filter(|(name, _)| names.contains(&name.as_str()));
        Self(kept.map(|(name, value)| (name.clone(), value.clone())).collect())
    }

    /// Sets a parameter.
    pub(crate) fn with(mut self, name: &str, value: impl Display) -> Self {
        self.0.insert(name.to_owned(), value.to_string());
        self
    }

    /// Returns the parameters of the list's first page.
    pub(crate) fn without_cursor(&self) -> Self {
        CURSORS.iter().chain(&[PAGE, TRAIL]).fold(self.clone(), |parameters, name| parameters.with(name, ""))
    }

    /// Encodes the parameters that are not empty.
    pub(crate) fn query_string(&self) -> String {
        let given: Vec<_> = self.0.iter().filter(|(_, value)| !value.is_empty()).collect();
        serde_urlencoded::to_string(given).unwrap_or_default()
    }

    /// Returns the URL of `path` with these parameters.
    pub(crate) fn url(&self, path: &str) -> String {
        let query = self.query_string();
        if query.is_empty() { path.to_owned() } else { format!("{path}?{query}") }
    }
}
