//! The HTML frame of every page, with navigation, search box and footer, and the generic sections and tables.

use crate::live_pages::Live;
use crate::{limited, static_files};
use maud::{DOCTYPE, Html, html};
use std::sync::Arc;

/// The title of the navigation entry that appears only on a chain with private data (records that only some
/// organisations store).
const COLLECTIONS: &str = "Collections";
/// The title of the first navigation entry for operators. Those before it are about the ledger.
const VALIDATORS: &str = "Validators";

tokio::task_local! {
    /// Whether the chain supports private data. `routes.rs` sets it for each request, so that error pages know it too.
    pub(crate) static HAS_PRIVATE_DATA: bool;
    /// The name of the visitor. It is set only for a request with a login.
    pub(crate) static VISITOR: Arc<str>;
}

/// The title and path of each entry in the navigation bar. The current page's entry is highlighted.
const PLACES: &[(&str, &str)] = &[
    ("Overview", "/explorer"),
    ("Blocks", "/explorer/blocks"),
    ("Transactions", "/explorer/transactions"),
    ("Accounts", "/explorer/accounts"),
    ("Assets", "/explorer/assets"),
    ("Organisations", "/explorer/organisations"),
    (COLLECTIONS, "/explorer/collections"),
    ("Verify", "/explorer/verify"),
    (VALIDATORS, "/explorer/validators"),
    ("Consensus", "/explorer/consensus"),
    ("Mempool", "/explorer/mempool"),
    ("Network", "/explorer/network"),
    ("Recovery", "/explorer/recovery"),
    ("Proposals", "/explorer/proposals"),
    ("Parameters", "/explorer/parameters"),
    ("API", "/explorer/api"),
];

/// The navigation bar of a visitor whose rights are limited to some accounts.
const LIMITED_PLACES: &[(&str, &str)] = &[("Your accounts", "/explorer")];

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

/// Renders a complete page around `body`, with the HTML head, navigation bar and search box.
pub(crate) fn page(title: &str, body: &Html) -> Html {
    let has_private_data = HAS_PRIVATE_DATA.try_with(|has| *has).unwrap_or(false);
    let is_limited = limited::is_limited();
    let places = if is_limited { LIMITED_PLACES } else { PLACES };
    let places = places.iter().copied().filter(|(name, _)| has_private_data || *name != COLLECTIONS);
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
                @if let Ok(name) = VISITOR.try_with(Arc::clone) {
                    aside aria-label="Login" {
                        form.visitor action="/explorer/logout" method="post" {
                            span { "Logged in as " bdi { (&*name) } }
                            button { "Log out" }
                        }
                    }
                }
                header {
                    a.brand href="/explorer" { "Quorate" }
                    @if !is_limited {
                        form role="search" action="/explorer/search" method="get" {
                            input type="search" name="q" required maxlength="128" autocomplete="off"
                                spellcheck="false" aria-label="Search"
                                placeholder="Address, hash, height, name, symbol, reference or memo";
                            button { "Search" }
                        }
                    }
                    details.fold.menu { summary { "Menu" } }
                    nav aria-label="Explorer" { ul { @for (name, path) in places { li.apart[name == VALIDATORS] {
                        a href=(path) aria-current=[(name == title).then_some("page")] { (name) }
                    } } } }
                }
                main #main { (body) }
                footer { "This node serves the explorer from its own copy of the ledger. All times are in UTC." }
            }
        }
    }
}

/// Renders a page whose sections update live while it is open.
pub(crate) fn live_page(title: &str, live: Live, parts: &Html) -> Html {
    page(title, &html! { h1 { (title) } div data-live={ "/explorer/live/" (live.name()) } { (parts) } })
}

/// Renders one section of a live page. The browser replaces it, by its `id`, when it changes.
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
