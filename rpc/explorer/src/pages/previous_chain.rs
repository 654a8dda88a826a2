//! The pages below `/explorer/before`, which show the chain that this one replaced in a disaster recovery.
//!
//! They show where the previous chain ended, and read its blocks and transactions from the `genesis.history` file.

use crate::components::formatting::{count, full, moment, short, time};
use crate::components::labels::Labels;
use crate::components::layout::{self, number, table, text};
use crate::components::pager::Pager;
use crate::components::transaction_table::{Summary, transactions};
use crate::context::Explorer;
use crate::error::{ExplorerError, Result};
use crate::extractors::{Segment, UrlQuery, parse_id};
use crate::filters::Filters;
use crate::pages::transaction;
use crate::previous_chain::PreviousChain;
use axum::http::StatusCode;
use axum::response::{IntoResponse, Redirect, Response};
use maud::{Html, html};
use quorate_ledger::TransactionRecord;
use quorate_ledger::tools::{History, HistoryError, PastBlock};
use quorate_rpc_types::block::TransactionAnswer;
use quorate_types::text::shown;
use quorate_types::{Header, Height, TransactionId};
use serde::Deserialize;
use std::io::ErrorKind;
use std::sync::Arc;

/// The number of table rows per page.
const ROWS: usize = 50;

/// The query string that selects a page by its first height or transaction index.
#[derive(Debug, Deserialize)]
pub(crate) struct PageQuery {
    from: Option<u64>,
}

fn predecessor(explorer: &Explorer) -> Result<&Arc<PreviousChain>> {
    explorer
        .previous_chain
        .as_ref()
        .filter(|before| !before.is_import)
        .ok_or_else(|| ExplorerError::UnknownPage("previous chain".to_owned()))
}

/// Reads the history file of the chain that this one replaced in a disaster recovery. The inner error is a
/// message for the visitor.
async fn read<T: Send + 'static>(
    explorer: &Explorer,
    read: impl FnOnce(&History) -> Result<T, HistoryError> + Send + 'static,
) -> Result<Result<T, String>> {
    let chain = Arc::clone(predecessor(explorer)?);
    let open_and_read = move || read(&*chain.history()?).map_err(Arc::new);
    let found = explorer.previous_chain_reads.run(move |_| Ok(open_and_read())).await?;
    Ok(found.map_err(|error| {
        let why = match &*error {
            HistoryError::Io(error) if error.kind() == ErrorKind::NotFound => {
                "the file genesis.history is missing".to_owned()
            }
            other => other.to_string(),
        };
        format!(
            "This node cannot show the previous chain's blocks: {why}. The node's operator can copy \
             genesis.history from another member into the node directory."
        )
    }))
}

/// Returns the path of the page for the previous chain's block or transaction with this hash, if it exists
/// and can be read.
pub(crate) async fn page_path(explorer: &Explorer, id: [u8; 32]) -> Option<String> {
    let block = read(explorer, move |history| history.find(id)).await.ok()?.ok()??.block;
    Some(if block.hash().0 == id {
        format!("before/blocks/{}", block.header.height)
    } else {
        format!("before/transactions/{}", TransactionId(id))
    })
}

/// Renders the home page's note that this chain replaced another in a disaster recovery, or imported its state.
pub(crate) fn mention(before: &PreviousChain) -> Html {
    if before.is_import {
        return html! { p {
            "This chain started with the state of an Ethereum chain after its block " (before.last.height)
            ". The earlier blocks, receipts and logs remain on that chain's nodes."
        } };
    }
    html! { p {
        "This chain was created by disaster recovery. It continues from block " (before.last.height) " of "
        a href="/explorer/before" { "the previous chain" } ", "
        q { (shown(&before.name)) } "."
        @if !before.is_complete { " Later blocks of that chain may have been lost." }
    } }
}

fn block_link(height: Height) -> Html {
    html! { a href={ "/explorer/before/blocks/" (height) } { (height) } }
}

pub(crate) async fn page(explorer: Explorer, UrlQuery(query): UrlQuery<PageQuery>) -> Result<Html> {
    let before = predecessor(&explorer)?;
    let last = before.last;
    let headers =
        read(&explorer, move |history| history.headers(query.from.map_or(last.height, Height), ROWS)).await?;
    let row = |header: &Header| {
        [
            block_link(header.height),
            short(&header.hash().to_string()),
            html! { (header.transaction_count) },
            moment(header.timestamp_ms),
        ]
    };
    let columns = [number("Height"), text("Hash"), number("Transactions"), text("Time")];
    let facts = layout::facts(&[
        ("Name", html! { (shown(&before.name)) }),
        ("Chain id", full(&last.chain.to_string())),
        ("Last height", html! { (last.height) }),
        ("Last block hash", full(&last.block.to_string())),
        ("Last result hash", full(&last.result.to_string())),
    ]);
    let body = html! {
        h1 { "Previous chain" }
        p {
            "The previous chain permanently lost its quorum. Disaster recovery carried its accounts, balances and data "
            "into the current chain."
        }
        @if before.is_complete {
            p.badge.ok {
                "✓ The recovery is complete. Enough validators signed a final statement to prove that the current chain "
                "includes everything that the previous chain committed."
            }
        } @else {
            p.badge.warn {
                "⚠ The recovery may be incomplete. Too few validators signed a final statement to prove that block "
                (last.height) " was the last one. Anything that the previous chain committed after that block is lost."
            }
        }
        (facts)
        h2 { "Blocks of the previous chain" }
        @match &headers {
            Err(why) => p { (why) },
            Ok(headers) if headers.is_empty() => p { "No blocks found." },
            Ok(headers) => {
                (table("Blocks, newest first", columns, headers.iter().map(row)))
                @if let Some(oldest) = headers.last().filter(|header| header.height > Height(1)) {
                    p.neighbours { a href={ "/explorer/before?from=" (oldest.height.previous()) } { "Older blocks" } }
                }
            },
        }
    };
    Ok(layout::page("Previous chain", &body))
}

/// Builds the response for an item of the previous chain, or a page that explains why it is missing.
fn answer(title: &str, body: Result<Option<Html>, String>) -> Response {
    let (status, page) = match body {
        Ok(Some(body)) => {
            let body = html! {
                h1 { (title) }
                p {
                    "This data is from " a href="/explorer/before" { "the previous chain" } ". This node has verified it "
                    "against the current chain's genesis document."
                }
                (body)
            };
            (StatusCode::OK, layout::page(title, &body))
        }
        Ok(None) => (
            StatusCode::NOT_FOUND,
            layout::message_page("Not found", "The previous chain has no such block or transaction."),
        ),
        Err(why) => (StatusCode::SERVICE_UNAVAILABLE, layout::message_page("The request failed", &why)),
    };
    (status, page).into_response()
}

pub(crate) async fn block(
    explorer: Explorer,
    Segment(height): Segment,
    UrlQuery(query): UrlQuery<PageQuery>,
) -> Result<Response> {
    let height = height
        .parse()
        .map(Height)
        .map_err(|_| ExplorerError::BadParameters("the block height must be a whole number".to_owned()))?;
    let last = predecessor(&explorer)?.last.height;
    let from = query.from.unwrap_or(0).try_into().unwrap_or(usize::MAX);
    let shared = explorer.clone();
    let render = move |past| block_body(&shared.labels(), &past, last, from);
    let body = read(&explorer, move |history| Ok(history.block(height)?.map(render))).await?;
    Ok(answer(&format!("Block {height} of the previous chain"), body))
}

fn block_body(labels: &Labels<'_>, past: &PastBlock, last: Height, from: usize) -> Html {
    let PastBlock { block, result, receipts } = past;
    let header = &block.header;
    let height = block.header.height;
    let facts = layout::facts(&[
        ("Hash", full(&block.hash().to_string())),
        ("Parent hash", full(&header.parent.to_string())),
        ("Timestamp", time(header.timestamp_ms)),
        ("Epoch", html! { (header.epoch) }),
        ("State root", full(&result.state_root.to_string())),
    ]);
    let row = |((transaction, receipt), index)| {
        let mut summary = Summary::in_block(&TransactionAnswer::new(header, index, transaction, receipt));
        summary.is_of_previous_chain = true;
        summary
    };
    let rows = block.transactions.iter().zip(receipts).zip(0..).skip(from).take(ROWS).map(row);
    html! {
        p.neighbours {
            @if height > Height(1) { a href={ "/explorer/before/blocks/" (height.previous()) } { "← Block " (height.previous()) } }
            @if height < last { a href={ "/explorer/before/blocks/" (height.next()) } { "Block " (height.next()) " →" } }
        }
        (facts)
        h2 { (count(receipts.len(), "transaction")) }
        @if from < receipts.len() { (transactions(labels, "Transactions in execution order", None, rows)) }
        (Pager::by_position(from as u64, ROWS as u64, receipts.len() as u64, |from| format!("?from={from}")))
    }
}

pub(crate) async fn old_transaction(explorer: Explorer, Segment(id): Segment) -> Result<Response> {
    let id: TransactionId = parse_id("id", &id)?;
    let shared = explorer.clone();
    let body = move |PastBlock { block, receipts, .. }| {
        let height = block.header.height;
        let at = block.header.timestamp_ms;
        let mut all = (0..).zip(block.transactions.into_inner().into_iter().zip(receipts));
        let (index, (transaction, receipt)) = all.find(|(_, (transaction, _))| transaction.id() == id)?;
        let record = TransactionRecord { height, index, transaction, receipt };
        Some(transaction::body(&shared.labels(), &record, Some(at), block_link))
    };
    let body = read(&explorer, move |history| Ok(history.find(id.0)?.and_then(body))).await?;
    Ok(answer("Transaction of the previous chain", body))
}

/// Serves the page of a transaction. If only the previous chain, which this one replaced in a disaster
/// recovery, has it, the response redirects to its page there.
pub(crate) async fn any_transaction(
    explorer: Explorer,
    Segment(id): Segment,
    filters: Filters,
) -> Result<Response> {
    let sought = transaction::parse_id_or_hash(&id)?;
    match transaction::page(&explorer, sought, &filters).await {
        Ok(page) => Ok(page),
        Err(error) => {
            let place = page_path(&explorer, sought.0).await.ok_or(error)?;
            Ok(Redirect::to(&format!("/explorer/{place}")).into_response())
        }
    }
}
