//! The list of the data entries in an account's namespace, `/explorer/accounts/{address}/data?prefix=`.

use crate::components::account_header::account_header;
use crate::components::error_page::{PageError, with_form};
use crate::components::formatting::{as_of, count, readable};
use crate::components::forms::{form, text_field};
use crate::components::layout::{number, table, text};
use crate::context::Explorer;
use crate::error::ExplorerError;
use crate::extractors::{Segment, UrlQuery, parse_hex, parse_id};
use crate::filters::Filters;
use crate::listing::List;
use axum::extract::State;
use axum::response::Response;
use maud::{Html, html};
use quorate_rpc_types::lists::{DataRow, ListData};
use quorate_types::AccountId;
use quorate_types::codec::Bytes;

pub(crate) async fn page(
    State(explorer): State<Explorer>,
    Segment(address): Segment,
    UrlQuery(filters): UrlQuery<Filters>,
) -> Result<Response, PageError> {
    let address: AccountId = parse_id("address", &address)?;
    let path = format!("/explorer/accounts/{address}/data");
    let list = list(&explorer, &path, address, &filters).await;
    let top = html! {
        (account_header(&explorer.labels(), address, "Data entries"))
        (form(&path, "Filter", &text_field(&filters, "prefix", "Key prefix (text, or hex digits after 0x)", "orders/")))
    };
    Ok(with_form("Data entries", &top, list))
}

async fn list(
    explorer: &Explorer,
    path: &str,
    namespace: AccountId,
    filters: &Filters,
) -> Result<Html, ExplorerError> {
    let invalid = |cause: String| ExplorerError::BadParameters(format!("prefix: {cause}"));
    let prefix = match filters.raw("prefix").strip_prefix("0x") {
        Some(digits) => parse_hex("prefix", digits)?,
        None => filters.raw("prefix").as_bytes().to_vec(),
    };
    let mut call = ListData::default();
    call.namespace = namespace;
    call.prefix = Some(Bytes::new(prefix).map_err(|error| invalid(error.to_string()))?);
    let page = List { path, noun: "key", key: "Key", sorts: &[] }.load(explorer, &call, filters).await?;
    let labels = explorer.labels();
    let columns = [text("Key"), text("Owner"), text("Last written"), number("Size")];
    let row = |entry: &DataRow| {
        let key: &[u8] = &entry.key;
        [
            html! { a href={ "/explorer/data/" (namespace) "/" (hex::encode(key)) } { q.bytes { (readable(key)) } } },
            labels.account(entry.owner),
            as_of(entry.written),
            html! { (count(entry.size as usize, "byte")) },
        ]
    };
    Ok(html! {
        (page.orders)
        @if page.items.is_empty() {
            p { "No data entries found" @if page.has_more { " among the keys examined so far" } "." }
        } @else {
            (table("Data entries by key", columns, page.items.iter().map(row)))
        }
        (page.pager)
    })
}
