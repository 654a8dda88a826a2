//! Parses the path and the query string of a request for the page handlers.

use crate::components::error_page::PageError;
use crate::context::Explorer;
use crate::error::ExplorerError;
use axum::extract::{FromRequestParts, Path, Query};
use axum::http::request::Parts;
use axum::response::Response;
use serde::de::DeserializeOwned;
use std::fmt::Display;
use std::str::FromStr;

/// The parsed query string. An invalid one is rejected with an error page.
pub(crate) struct UrlQuery<T>(pub(crate) T);

impl<T: DeserializeOwned, S: Send + Sync> FromRequestParts<S> for UrlQuery<T> {
    type Rejection = PageError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, PageError> {
        let query = Query::from_request_parts(parts, state).await;
        let Query(query) = query.map_err(|error| ExplorerError::BadParameters(error.body_text()))?;
        Ok(Self(query))
    }
}

/// The only variable segment of the path. One that is not UTF-8 is rejected in the API's error format.
pub(crate) struct Segment(pub(crate) String);

impl FromRequestParts<Explorer> for Segment {
    type Rejection = Response;

    async fn from_request_parts(parts: &mut Parts, explorer: &Explorer) -> Result<Self, Response> {
        let path = Path::<String>::from_request_parts(parts, explorer).await;
        path.map(|Path(text)| Self(text)).map_err(|error| explorer.backend.reject_path(error.body_text()))
    }
}

/// Parses an address or id. The error message starts with `name`.
pub(crate) fn parse_id<T: FromStr<Err: Display>>(name: &str, text: &str) -> Result<T, ExplorerError> {
    text.parse().map_err(|error| ExplorerError::BadParameters(format!("{name}: {error}")))
}
