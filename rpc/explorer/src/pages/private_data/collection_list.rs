//! The list of private data collections, `/explorer/collections?member=`.

use crate::components::error_page::with_form;
use crate::components::forms::{form, text_field};
use crate::components::labels::Labels;
use crate::components::layout::{number, table, text};
use crate::components::private_data::{member, named_collection};
use crate::context::Explorer;
use crate::error::Result;
use crate::filters::Filters;
use crate::listing::{List, Sort};
use axum::response::Response;
use maud::{Html, html};
use quorate_rpc_types::private::{CollectionRow, ListCollections};

const PATH: &str = "/explorer/collections";
const SORTS: [Sort<CollectionRow>; 1] = [Sort {
    parameter: "name",
    name: "Name",
    compare: |one, other| one.terms.name.to_lowercase().cmp(&other.terms.name.to_lowercase()),
}];

pub(crate) async fn page(explorer: Explorer, filters: Filters) -> Response {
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
pub(super) async fn list(explorer: &Explorer, filters: Filters) -> Result<Html> {
    let mut call = ListCollections::default();
    call.member = filters.parse("member")?;
    let list = List { path: PATH, noun: "collection", key: "Id", sorts: &SORTS };
    let page = list.load(explorer, &call, &filters).await?;
    let render = move |labels: &Labels<'_>| {
        let row = |row: &CollectionRow| {
            [
                named_collection(row.id, &row.terms.name),
                html! { @for one in row.terms.members.iter() { div { (member(labels, one.organisation)) } } },
                html! { (row.records) },
            ]
        };
        let columns = [text("Collection"), text("Members"), number("Records")];
        let caption = "Different collections can have the same name.";
        page.render("No collections found.", &table(caption, columns, page.items.iter().map(row)))
    };
    explorer.render(render).await
}
