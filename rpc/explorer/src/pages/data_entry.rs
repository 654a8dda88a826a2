//! The page of a data entry (a key-value pair on the ledger), `/explorer/data/{namespace}/{key}`.
//!
//! It shows the entry's value, owner and history. The key in the URL is hex-encoded and may be empty.

use crate::components::formatting::{as_of, readable};
use crate::components::layout;
use crate::context::Explorer;
use crate::error::{ExplorerError, Result};
use crate::extractors::{Segment, parse_hex, parse_id};
use crate::filters::Filters;
use crate::pages::transaction_list::query_results;
use crate::pages::verify;
use maud::{Html, html};
use quorate_rpc::ApiError;
use quorate_rpc_types::state::Data;
use quorate_types::AccountId;
use quorate_types::codec::Bytes;

/// Serves the page of the data entry whose key is empty.
pub(crate) async fn page_for_empty_key(
    explorer: Explorer,
    Segment(text): Segment,
    query: Filters,
) -> Result<Html> {
    page(explorer, Segment((text, String::new())), query).await
}

pub(crate) async fn page(
    explorer: Explorer,
    Segment((namespace, key)): Segment<(String, String)>,
    query: Filters,
) -> Result<Html> {
    let namespace: AccountId = parse_id("namespace", &namespace)?;
    let bytes = parse_hex("key", &key)?;
    let shown = readable(&bytes);
    let bytes = Bytes::new(bytes).map_err(|error| ExplorerError::BadParameters(format!("key: {error}")))?;
    let answer = explorer.api.clone().state(Data::new(namespace, bytes)).await;
    let path = format!("/explorer/data/{namespace}/{key}");
    let conditions = format!("account = {namespace} AND data = {key}");
    let past = query_results(&explorer, &path, &query, &conditions).await?;
    let now = match answer {
        Ok(answer) => layout::facts(&[
            (
                "Value",
                html! { q.bytes { (readable(&answer.value.value)) } " (" (answer.value.value.len()) " bytes)" },
            ),
            ("Owner", explorer.labels().account(answer.value.owner)),
            ("Last written", html! { "in " (as_of(answer.value.written)) }),
            ("As of", as_of(answer.height)),
        ]),
        Err(ApiError::NotFound { .. }) => html! { p { "This key currently has no value." } },
        Err(error) => return Err(error.into()),
    };
    Ok(layout::page(
        "Data entry",
        &html! {
            h1 { "Data entry " q.bytes { (shown) } }
            p { "This key is in the namespace of the account " (explorer.labels().account(namespace)) "." }
            (now)
            p.neighbours {
                a href={ "/v1/data/" (namespace) "/" (key) } { "JSON" }
                (verify::links("data", &format!("namespace={namespace}&key={key}")))
                a href={ "/explorer/accounts/" (namespace) "/data" } { "All entries in this namespace" }
            }
            h2 { "Transaction history" }
            p.note { "The list also includes transactions for longer keys that start with this key." }
            (past)
        },
    ))
}
