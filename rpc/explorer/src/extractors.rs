//! Parses the path and the query string of a request for the page handlers.

use crate::context::Explorer;
use crate::error::{ExplorerError, Result};
use crate::filters::Filters;
use axum::extract::{FromRequestParts, Path, Query};
use axum::http::request::Parts;
use serde::de::DeserializeOwned;
use std::convert::Infallible;
use std::fmt::Display;
use std::str::FromStr;

/// Lets a handler take the router's state as a plain argument.
impl FromRequestParts<Self> for Explorer {
    type Rejection = Infallible;

    async fn from_request_parts(_: &mut Parts, explorer: &Self) -> Result<Self, Infallible> {
        Ok(explorer.clone())
    }
}

impl<S: Send + Sync> FromRequestParts<S> for Filters {
    type Rejection = ExplorerError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self> {
        UrlQuery::from_request_parts(parts, state).await.map(|UrlQuery(filters)| filters)
    }
}

/// The parsed query string. An invalid one is rejected with an error page.
pub(crate) struct UrlQuery<T>(pub(crate) T);

impl<T: DeserializeOwned, S: Send + Sync> FromRequestParts<S> for UrlQuery<T> {
    type Rejection = ExplorerError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self> {
        let Query(query) = Query::from_request_parts(parts, state).await.map_err(|_| malformed_url())?;
        Ok(Self(query))
    }
}

/// The variable segment of the path, or a tuple of them. One that is not UTF-8 is rejected with an error page.
pub(crate) struct Segment<T = String>(pub(crate) T);

impl<T: DeserializeOwned + Send, S: Send + Sync> FromRequestParts<S> for Segment<T> {
    type Rejection = ExplorerError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self> {
        let Path(text) = Path::from_request_parts(parts, state).await.map_err(|_| malformed_url())?;
        Ok(Self(text))
    }
}

/// Returns the error for a URL that no link or form of the explorer produces.
fn malformed_url() -> ExplorerError {
    let message = "the page's address is incomplete or has a mistake. Check the link";
    ExplorerError::BadParameters(message.to_owned())
}

/// Parses bytes in hexadecimal. The error message starts with `name`.
pub(crate) fn parse_hex(name: &str, digits: &str) -> Result<Vec<u8>> {
    hex::decode(digits)
        .map_err(|_| ExplorerError::BadParameters(format!("{name}: expected pairs of hex digits")))
}

/// Parses an address or id. The error message starts with `name`.
pub(crate) fn parse_id<T: FromStr<Err: Display>>(name: &str, text: &str) -> Result<T> {
    text.parse().map_err(|error| ExplorerError::BadParameters(format!("{name}: {error}")))
}
