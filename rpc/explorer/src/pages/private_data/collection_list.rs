//! The list of private data collections, `/explorer/collections?member=`.

use crate::components::error_page::with_form;
use crate::components::forms::{form, pager, text_field};
use crate::components::labels::Labels;
use crate::components::layout::{number, table, text};
use crate::components::private_data::{member, named_collection};
use crate::context::{Explorer, PER_PAGE};
use crate::error::ExplorerError;
use crate::extractors::UrlQuery;
use crate::filters::Filters;
use axum::extract::State;
use axum::response::Response;
use maud::{Markup, html};
use quorate_rpc_types::private::{CollectionRow, ListCollections};

const PATH: &str = "/explorer/collections";

pub(crate) async fn page(State(explorer): State<Explorer>, UrlQuery(filters): UrlQuery<Filters>) -> Response {
    let top = html! {
        h1 { "Collections" }
        p {
            "A collection holds private records that only its members can read. The chain stores a commitment to each "
            "record, but never its contents."
        }
        @if !explorer.has_private_data() {
            p.note { "Collections need protocol version 3, which this chain does not use yet." }
        }
        (form(PATH, "Filter", &text_field(&filters, "member", "Member", "Organisation id")))
    };
    with_form("Collections", &top, list(&explorer, filters).await)
}

/// Shows one page of the private data collections that match the filters. Its links to further pages lead to
/// the list's own URL.
pub(super) async fn list(explorer: &Explorer, filters: Filters) -> Result<Markup, ExplorerError> {
    let mut call = ListCollections::default();
    call.member = filters.parse("member")?;
    call.order = filters.order()?;
    call.cursor = filters.cursor();
    call.limit = Some(PER_PAGE);
    let page = explorer.call(&call).await?;
    let render = move |labels: &Labels<'_>| {
        let row = |row: &CollectionRow| {
            [
                named_collection(row.id, &row.terms.name),
                html! { @for one in row.terms.members.iter() { div { (member(labels, one.organisation)) } } },
                html! { (row.records) },
            ]
        };
        let columns = [text("Collection"), text("Members"), number("Records")];
        html! {
            @if page.items.is_empty() { p { "No collections found." } } @else {
                (table("Collections by id. Different collections can have the same name.", columns, page.items.iter().map(row)))
            }
            (pager(PATH, &filters, &page))
        }
    };
    explorer.render(render).await
}
