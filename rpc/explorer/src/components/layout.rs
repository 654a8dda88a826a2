//! The HTML frame of every page, with navigation, search box and footer, and the generic sections and tables.

use crate::components::{health, navigation};
use crate::static_files;
use axum::http::header::CACHE_CONTROL;
use axum::response::{IntoResponse, Response};
use maud::{DOCTYPE, Html, html};
use quorate_rpc::Api;
use quorate_rpc_types::node::Health;
use std::sync::Arc;

/// The node and the visitor's rights, which decide the menu and the health warning of every page.
#[derive(Clone)]
pub(crate) struct Site {
    pub(crate) api: Api,
    /// The name of a visitor who has logged in.
    pub(crate) visitor: Option<Arc<str>>,
    /// Whether the visitor may see only some accounts.
    pub(crate) is_limited: bool,
    pub(crate) has_private_data: bool,
}

tokio::task_local! {
    /// The site as the visitor may see it. `routes.rs` sets it for each request, so that error pages have it too.
    pub(crate) static SITE: Site;
}

/// Renders the title, the stylesheet and the other elements that the HTML head of every page has.
pub(crate) fn metadata(title: &str) -> Html {
    html! {
        meta charset="utf-8";
        meta name="viewport" content="width=device-width, initial-scale=1";
        meta name="color-scheme" content="light dark";
        title { (title) " · Quorate" }
        link rel="icon" href="data:,";
        link rel="stylesheet" href=(static_files::STYLE.path());
    }
}

/// Renders a complete page around `body`. It starts with a warning if this node commits no blocks.
pub(crate) fn page(title: &str, body: &Html) -> Html {
    search_page(title, "", body)
}

/// Renders a [`page`] whose search box still has the text that the visitor has searched for.
pub(crate) fn search_page(title: &str, sought: &str, body: &Html) -> Html {
    let warning = SITE.with(|site| health::warning(site.api.health().status, site.is_limited));
    frame(title, sought, &html! { (warning) (body) })
}

/// Renders a page that the browser's script reloads every second. The script hides its content if the node stops
/// responding.
pub(crate) fn live_page(title: &str, parts: &Html) -> Response {
    live_page_with_health(title, &SITE.with(|site| site.api.health()), parts)
}

/// Renders a [`live_page`] with the health report on which its parts are based.
pub(crate) fn live_page_with_health(title: &str, health: &Health, parts: &Html) -> Response {
    let body = html! {
        h1 { (title) }
        div data-live { section #health aria-label="Health" { (health::verdict(health)) } (parts) }
    };
    // The back button must not bring back an old state as if it were new.
    ([(CACHE_CONTROL, "no-store")], frame(title, "", &body)).into_response()
}

/// Puts the HTML head, the search box, the menu and the footer around `body`.
fn frame(title: &str, sought: &str, body: &Html) -> Html {
    let site = SITE.get();
    html! {
        (DOCTYPE)
        // The script uses the node's clock to show how long ago something happened.
        html lang="en" data-now=(quorate_system::now().0) {
            head {
                (metadata(title))
                script src=(static_files::LIVE.path()) defer {}
            }
            body {
                a.skip href="#main" { "Skip to content" }
                @if let Some(name) = &site.visitor {
                    aside aria-label="Login" {
                        form.visitor action="/explorer/logout" method="post" {
                            span { "Logged in as " bdi { (&*name) } }
                            button { "Log out" }
                        }
                    }
                }
                header {
                    a.brand href="/explorer" { "Quorate" }
                    @if !site.is_limited {
                        form role="search" action="/explorer/search" method="get" {
                            input type="search" name="q" value=(sought) required maxlength="128" autocomplete="off"
                                spellcheck="false" aria-label="Search"
                                placeholder="Address, hash, height, name, symbol, reference or memo";
                            button { "Search" }
                        }
                    }
                    (navigation::menu(site.is_limited, site.has_private_data, title))
                }
                main #main { (body) }
                footer { "This node serves the explorer from its own copy of the ledger. All times are in UTC." }
            }
        }
    }
}

/// Renders a section with its heading.
pub(crate) fn part(id: &str, title: &str, body: &Html) -> Html {
    let heading = format!("{id}-title");
    html! { section id=(id) aria-labelledby=(heading) { h2 id=(heading) { (title) } (body) } }
}

/// Renders content that a phone shows only after a tap on `summary`, unless `is_open`. Wider screens and printers always show it.
pub(crate) fn fold(summary: &Html, is_open: bool, content: &Html) -> Html {
    // The content is outside the `details` element, because only new browsers let a stylesheet show a closed one.
    html! { details.fold open[is_open] { summary { (summary) } } div { (content) } }
}

/// Renders a page that has only a title and a message.
pub(crate) fn message_page(title: &str, message: &str) -> Html {
    page(title, &html! { h1 { (title) } p { (message) } p { a href="/explorer" { "Back to the overview" } } })
}

/// Renders a list of labels and their values.
pub(crate) fn facts(rows: &[(&str, Html)]) -> Html {
    html! {
        dl.facts {
            @for (name, value) in rows { div { dt { (name) } dd { (value) } } }
        }
    }
}

/// The heading of a table column, and whether the column holds numbers.
#[derive(Clone, Copy)]
pub(crate) struct Column {
    name: &'static str,
    class: Option<&'static str>,
}

/// Defines a table column that holds text.
pub(crate) const fn text(name: &'static str) -> Column {
    Column { name, class: None }
}

/// Defines a table column that holds numbers.
pub(crate) const fn number(name: &'static str) -> Column {
    Column { name, class: Some("number") }
}

/// Renders a table. Each cell carries its column's name, because on a narrow screen each row becomes a list.
pub(crate) fn table<const N: usize>(
    caption: &str,
    columns: [Column; N],
    rows: impl IntoIterator<Item = [Html; N]>,
) -> Html {
    html! {
        table {
            @if !caption.is_empty() { caption { (caption) } }
            thead { tr { (head(&columns)) } }
            tbody { @for row in rows { tr { (cells(&columns, row)) } } }
        }
    }
}

/// Renders the header cells of a table.
pub(crate) fn head(columns: &[Column]) -> Html {
    html! { @for column in columns { th scope="col" class=[column.class] { (column.name) } } }
}

/// Renders the cells of a table row.
pub(crate) fn cells<const N: usize>(columns: &[Column; N], row: [Html; N]) -> Html {
    html! {
        @for (column, cell) in columns.iter().zip(row) { td class=[column.class] data-column=(column.name) { (cell) } }
    }
}

/// Renders the tabs for the pages about one subject, given as names and paths, and highlights the one named
/// `current`.
pub(crate) fn tabs(subject: &str, places: &[(&str, String)], current: &str) -> Html {
    html! {
        nav.tabs aria-label=(subject) { @for (name, path) in places {
            a href=(path) aria-current=[(*name == current).then_some("page")] { (name) }
        } }
    }
}
