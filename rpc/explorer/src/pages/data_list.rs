//! The list of the data entries in an account's namespace, `/explorer/accounts/{address}/data?prefix=`.

use crate::components::account_header::account_header;
use crate::components::error_page::with_form;
use crate::components::formatting::{as_of, count, readable};
use crate::components::forms::{form, text_field};
use crate::components::layout::{number, table, text};
use crate::context::Explorer;
use crate::error::{ExplorerError, Result};
use crate::extractors::{Segment, parse_hex, parse_id};
use crate::filters::Filters;
use crate::listing::List;
use axum::response::Response;
use maud::{Html, html};
use quorate_rpc_types::lists::{DataRow, ListData};
use quorate_types::AccountId;
use quorate_types::codec::Bytes;

pub(crate) async fn page(explorer: Explorer, Segment(text): Segment, filters: Filters) -> Result<Response> {
    let address: AccountId = parse_id("address", &text)?;
    let path = format!("/explorer/accounts/{address}/data");
    let list = list(&explorer, &path, address, &filters).await;
    let top = html! {
        (account_header(&explorer.labels(), address, "Data entries"))
        (form(&path, "Filter", &text_field(&filters, "prefix", "Key prefix (text, or hex digits after 0x)", "orders/")))
    };
    Ok(with_form("Data entries", &top, list))
}

async fn list(explorer: &Explorer, path: &str, namespace: AccountId, filters: &Filters) -> Result<Html> {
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
    let scope = if page.has_more { " among the keys examined so far" } else { "" };
    let table = table("Data entries by key", columns, page.items.iter().map(row));
    Ok(page.render(&format!("No data entries found{scope}."), &table))
}
