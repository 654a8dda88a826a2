//! Parses the path and the query string of a request for the page handlers.

use crate::components::error_page::PageError;
use crate::error::ExplorerError;
use axum::extract::{FromRequestParts, Path, Query};
use axum::http::request::Parts;
use serde::de::DeserializeOwned;
use std::fmt::Display;
use std::str::FromStr;

/// The parsed query string. An invalid one is rejected with an error page.
pub(crate) struct UrlQuery<T>(pub(crate) T);

impl<T: DeserializeOwned, S: Send + Sync> FromRequestParts<S> for UrlQuery<T> {
    type Rejection = PageError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, PageError> {
        let query = Query::from_request_parts(parts, state).await;
        let Query(query) = query.map_err(|_| malformed_url())?;
        Ok(Self(query))
    }
}

/// The only variable segment of the path. One that is not UTF-8 is rejected with an error page.
pub(crate) struct Segment(pub(crate) String);

impl<S: Send + Sync> FromRequestParts<S> for Segment {
    type Rejection = PageError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, PageError> {
        let Path(text) = Path::from_request_parts(parts, state).await.map_err(|_| malformed_url())?;
        Ok(Self(text))
    }
}

/// Returns the error for a URL that no link or form of the explorer produces.
pub(crate) fn malformed_url() -> ExplorerError {
    ExplorerError::BadParameters(
        "the page's address is incomplete or has a mistake. Check the link".to_owned(),
    )
}

/// Parses bytes in hexadecimal. The error message starts with `name`.
pub(crate) fn parse_hex(name: &str, digits: &str) -> Result<Vec<u8>, ExplorerError> {
    hex::decode(digits)
        .map_err(|_| ExplorerError::BadParameters(format!("{name}: expected pairs of hex digits")))
}

/// Parses an address or id. The error message starts with `name`.
pub(crate) fn parse_id<T: FromStr<Err: Display>>(name: &str, text: &str) -> Result<T, ExplorerError> {
    text.parse().map_err(|error| ExplorerError::BadParameters(format!("{name}: {error}")))
}
