//! The login page, `/explorer/login`. The API server authenticates visitors, and serves the routes of the login.

use crate::components::layout;
use crate::security_headers;
use axum::response::{IntoResponse, Response};
use maud::{DOCTYPE, html};

/// Renders the page for visitors without a login. It shows nothing about the node or its chain.
pub(crate) fn page(message: &str, start: &str, provider_logout: Option<&str>) -> Response {
    let page = html! {
        (DOCTYPE)
        html lang="en" {
            head { (layout::metadata("Log in")) }
            body {
                main {
                    h1 { "Log in to the Quorate explorer" }
                    p role="status" { (message) }
                    // These are links, because the content security policy lets no form lead to another site.
                    p { a #login href=(start) { "Log in with single sign-on" } }
                    @if let Some(url) = provider_logout {
                        p { a #provider-logout href=(url) { "Also log out at the identity provider" } }
                    }
                }
            }
        }
    };
    security_headers::add(page.into_response())
}
