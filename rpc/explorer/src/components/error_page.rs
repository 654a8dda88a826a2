//! Renders an error as an HTML page with the matching HTTP status, or as a notice within a page.

use crate::components::layout;
use crate::error::{ExplorerError, Result};
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use maud::{Html, html};

impl IntoResponse for ExplorerError {
    fn into_response(self) -> Response {
        let status = self.status();
        let title = match status {
            StatusCode::NOT_FOUND => "Not found",
            status if status.is_client_error() => "Cannot process this request",
            _ => "The request failed",
        };
        (status, layout::message_page(title, &self.to_string())).into_response()
    }
}

/// Explains in place why a part of a page is missing.
pub(crate) fn notice(failure: &str, error: &ExplorerError) -> Html {
    html! {
        p.badge.warn {
            "⚠ " (failure) ": " (error) "."
            @if error.status() == StatusCode::GONE {
                " Choose a later period, or use an archive node that has " code { "history" } " turned on."
            }
        }
    }
}

/// Returns a section of a page, or a [`notice`] if it failed to load. A missing history index is a
/// configuration choice, so it gets a plain note instead of an error.
pub(crate) fn section(failure: &str, part: Result<Html>) -> Html {
    part.unwrap_or_else(|error| match error.status() {
        StatusCode::NOT_IMPLEMENTED => html! { p.note { (failure) ": " (error) "." } },
        _ => notice(failure, &error),
    })
}

/// Builds a page from its heading and form, followed by the results. After an error the form is still shown, so that the
/// visitor can correct it, and the response has the error's status.
pub(crate) fn with_form(title: &str, top: &Html, results: Result<Html>) -> Response {
    let status = results.as_ref().map_or_else(ExplorerError::status, |_| StatusCode::OK);
    let results = results.unwrap_or_else(|error| notice("Cannot show the results", &error));
    (status, layout::page(title, &html! { (top) (results) })).into_response()
}
