//! The transaction search, `/explorer/transactions`.
//!
//! It takes either the filters of `list_transactions` or, in `query`, a query of `tx_search`. The account, asset and data
//! entry pages embed the same lists as their history.

use crate::components::error_page::{notice, with_form};
use crate::components::formatting::oldest_block_note;
use crate::components::forms::{asset_field, form, missing_history, order_field, text_field};
use crate::components::pager::Pager;
use crate::components::transaction_table::{Summary, transactions};
use crate::context::{Explorer, PER_PAGE};
use crate::contract_data::listed_abis;
use crate::decoder::Decoder;
use crate::error::{ExplorerError, Result};
use crate::filters::{Filters, PAGE, TRAIL};
use axum::response::Response;
use maud::{Html, html};
use quorate_ledger::Reader;
use quorate_rpc::{PAGE_TIME_MAX, SEARCH_TIME_MAX};
use quorate_rpc_types::lists::{ListTransactions, Page};
use quorate_rpc_types::movements::{Action, Movement, TransactionRow};
use quorate_rpc_types::search::TxSearch;
use quorate_types::AccountId;
use quorate_types::receipt::ReceiptStatus;

/// The note under an empty result, so that a visitor does not conclude that a failed payment was never sent.
pub(super) const ONLY_SUCCESSFUL: &str = "A reference, a memo or a receiver finds only successful transactions. Look for a failed one under its sender.";
const PATH: &str = "/explorer/transactions";
const FILTERS: [&str; 14] = [
    "account",
    "sender",
    "receiver",
    "asset",
    "memo",
    "reference",
    "digest",
    "collection",
    "commitment",
    "action",
    "hold",
    "from",
    "to",
    "order",
];

pub(crate) async fn page(explorer: Explorer, filters: Filters) -> Response {
    let found = match filters.get("query") {
        Some(_) if filters.has_any(&FILTERS) => Err(ExplorerError::BadParameters(
            "a query cannot be combined with the other filters. Use only one of the two forms".to_owned(),
        )),
        Some(query) => query_results(&explorer, PATH, &filters, query).await,
        None => match search(&explorer, &filters).await {
            Ok(page) => Ok(results(&explorer, PATH, &filters, page, None).await),
            Err(error) => Err(error),
        },
    };
    let assets = explorer.asset_ids().await;
    let is_filtered = filters.has_any(&FILTERS);
    let has_private_data = explorer.has_private_data();
    let has_actions = explorer.labels().has_system_contracts();
    let fields = html! {
        (text_field(&filters, "memo", "Memo", "Whole words"))
        (text_field(&filters, "reference", "Reference", "Exact text"))
        (text_field(&filters, "sender", "Sender", "Address"))
        (text_field(&filters, "receiver", "Receiver", "Address"))
        (text_field(&filters, "account", "Any party", "Address"))
        (asset_field(&explorer.labels(), &filters, assets.as_deref(), Some("All assets")))
        (text_field(&filters, "digest", "Document digest", "64 hex digits"))
        @if has_private_data {
            (text_field(&filters, "collection", "Collection id", "64 hex digits"))
            (text_field(&filters, "commitment", "Private record", "Commitment"))
        }
        @if has_actions {
            (text_field(&filters, "action", "Action", "forced_transfer"))
            (text_field(&filters, "hold", "Hold id", "0x…"))
        }
        (text_field(&filters, "from", "From (UTC)", "2026-03"))
        (text_field(&filters, "to", "To (UTC)", "2026-03-31 17:00"))
        (order_field(&filters))
    };
    let forms = html! {
        h1 { "Transactions" }
        details open[is_filtered] {
            summary { "Filter by date, party, asset, memo, reference or document" }
            (form(PATH, "Search", &fields))
            p.note { "A time is a year, month, day or instant. The period includes the whole of its last year, month or day." }
        }
        details open[filters.get("query").is_some()] {
            summary { "Filter with a query" }
            (form(PATH, "Filter", &text_field(&filters, "query", "Query", "type = 'transferred' AND height > 100")))
            p.note {
                "You can filter by " code { "account" } ", " code { "asset" } ", " code { "data" } ", " code { "type" } ", "
                code { "reference" } ", "
                @if has_private_data { code { "collection" } ", " code { "commitment" } ", " }
                @if has_actions { code { "hold" } ", " }
                code { "status" } " and " code { "height" } ". Combine conditions with " code { "AND" } "."
            }
        }
    };
    with_form("Transactions", &forms, found)
}

/// Returns one page of the transactions that match the filters.
pub(crate) async fn search(explorer: &Explorer, filters: &Filters) -> Result<Page<TransactionRow>> {
    let account = |name| match filters.get(name).and_then(|text| explorer.names.account(text)) {
        Some(named) => Ok(Some(named)),
        None => filters.parse(name),
    };
    let mut call = ListTransactions::default();
    call.account = account("account")?;
    call.sender = account("sender")?;
    call.receiver = account("receiver")?;
    call.asset = filters.parse("asset")?;
    call.memo = filters.get("memo").map(str::to_owned);
    call.reference = filters.parse("reference")?;
    call.digest = filters.parse("digest")?;
    call.collection = filters.parse("collection")?;
    call.commitment = filters.parse("commitment")?;
    call.action = filters.parse("action")?;
    call.hold = filters.parse("hold")?;
    call.from = filters.parse("from")?;
    call.to = filters.parse("to")?;
    call.order = filters.order()?;
    call.cursor = filters.cursor();
    call.limit = Some(PER_PAGE);
    let mut page = explorer.call(&call).await?;
    page.items.iter_mut().for_each(|row| keep_matching_movements(&call, row));
    page.items.iter_mut().for_each(|row| keep_matching_actions(&call, row));
    if let Some(account) = call.account.filter(|_| call.asset.is_some()) {
        // The API also returns batches in which the account takes part, but only others move the asset.
        page.items.retain(|row| {
            row.actions.iter().any(|action| action.names(account))
                || row.movements.is_empty()
                || row.movements.iter().any(|movement| movement.involves(account))
        });
    }
    Ok(page)
}

/// Removes the movements (moved amounts) that the visitor did not search for, so that a match in a large
/// batch is visible. If no movement matches, for example because an account only signed the transaction, all
/// movements of the asset remain.
fn keep_matching_movements(call: &ListTransactions, row: &mut TransactionRow) {
    let wanted = words(call.memo.as_deref().unwrap_or_default());
    let matches = |movement: &Movement| {
        let memo = words(&String::from_utf8_lossy(&movement.memo));
        call.account.is_none_or(|account| movement.involves(account))
            && call.sender.is_none_or(|sender| movement.from.unwrap_or(row.sender) == sender)
            && call.receiver.is_none_or(|receiver| movement.to == Some(receiver))
            && wanted.iter().all(|word| memo.contains(word))
    };
    row.movements.retain(|movement| call.asset.is_none_or(|asset| movement.asset == asset));
    if row.movements.iter().any(matches) {
        row.movements.retain(matches);
    }
}

/// Removes the actions (operations of built-in contracts, such as forced transfers) that the visitor did not search
/// for, as [`keep_matching_movements`] does.
fn keep_matching_actions(call: &ListTransactions, row: &mut TransactionRow) {
    let wanted = words(call.memo.as_deref().unwrap_or_default());
    let matches = |action: &Action| {
        let reason = words(action.reason.as_deref().unwrap_or_default());
        call.account.is_none_or(|account| action.names(account))
            && call.action.is_none_or(|kind| action.kind == kind)
            && call.hold.is_none_or(|hold| action.hold == Some(hold))
            && wanted.iter().all(|word| reason.contains(word))
    };
    if let Some(token) = call.asset.map(Action::token_of) {
        row.actions.retain(|action| action.token.is_none_or(|own| own == token));
    }
    if row.actions.iter().any(matches) {
        row.actions.retain(matches);
    }
}

fn words(text: &str) -> Vec<String> {
    let parts = text.split(|character: char| !character.is_alphanumeric());
    parts.filter(|word| !word.is_empty()).map(str::to_lowercase).collect()
}

/// Shows a page of a search, with the links to the other pages at `path`. With a `viewpoint`, the table shows only the
/// amounts that moved to or from that account.
pub(crate) async fn results(
    explorer: &Explorer,
    path: &str,
    filters: &Filters,
    page: Page<TransactionRow>,
    viewpoint: Option<AccountId>,
) -> Html {
    let shown = async {
        let kept = filters.clone();
        // A limited visitor may see only some accounts.
        let is_limited = explorer.is_limited;
        let may_read = move |row: &TransactionRow| !is_limited || viewpoint == Some(row.sender);
        let read = move |reader: &Reader| {
            Ok(page.items.iter().map(|row| summary(reader, &kept, row, may_read(row))).collect())
        };
        list(explorer, path, filters, explorer.read(read).await?, page.next.as_deref(), viewpoint).await
    };
    let shown = shown.await.unwrap_or_else(|error| notice("Cannot load the transactions", &error));
    html! { (missing_history(page.first_block)) (shown) }
}

/// Summarises a row. It reads the whole transaction from the ledger only if that has failed, calls a contract or may
/// have a payment reference. If the read fails, the summary also counts the instructions that tools have added.
///
/// For a visitor who may see only some accounts, `may_read` is true only if one of them sent the transaction. The rows
/// that the API gives such a visitor for other transactions never show a guard, so those are not read.
fn summary(reader: &Reader, filters: &Filters, row: &TransactionRow, may_read: bool) -> Summary {
    let mut summary = Summary::from(row);
    // A guard is the pair of instructions that lets a payment reference be paid only once.
    let has_guard = row.instructions.windows(2).any(|pair| pair == ["require_data", "put_data"]);
    let needs_steps = |step: &String| !row.success || step == "ethereum" || step == "call_contract";
    if (has_guard || (may_read && row.instructions.iter().any(needs_steps)))
        && let Ok(Some(record)) = reader.transaction(row.id)
    {
        summary.read_steps(record.transaction.body());
        if let ReceiptStatus::Failed { error, .. } = record.receipt.status {
            summary.set_failure(error, Movement::requested(record.transaction.body()));
        }
    }
    if let Some(wanted) = filters.get("reference") {
        summary.keep_reference(wanted);
    }
    summary
}

async fn list(
    explorer: &Explorer,
    path: &str,
    filters: &Filters,
    summaries: Vec<Summary>,
    next: Option<&str>,
    viewpoint: Option<AccountId>,
) -> Result<Html> {
    let pager = Pager::by_time(path, filters, next, !summaries.is_empty());
    let pager = pager.total_if_alone(summaries.len(), "transaction");
    let caption =
        if filters.is_oldest_first() { "Transactions, oldest first" } else { "Transactions, newest first" };
    let table = match (summaries.is_empty(), next) {
        (true, Some(_)) => html! { p { "No transactions found in the blocks searched so far." } },
        (true, None) => html! {
            p { "No transactions found." }
            @if filters.has_any(&["reference", "memo", "receiver"]) { p.note { (ONLY_SUCCESSFUL) } }
        },
        (false, _) => decoded(explorer, caption, viewpoint, summaries).await?,
    };
    Ok(html! { (table) (pager) })
}

/// Shows a table of transactions, if there are any, and names their contract calls with the published ABIs.
pub(super) async fn decoded(
    explorer: &Explorer,
    caption: &'static str,
    viewpoint: Option<AccountId>,
    summaries: Vec<Summary>,
) -> Result<Html> {
    if summaries.is_empty() {
        return Ok(html! {});
    }
    let contracts: Vec<_> = summaries.iter().filter_map(Summary::contract).collect();
    // A limited visitor may not read publications.
    let decoder = if explorer.is_limited || contracts.is_empty() {
        Decoder::default()
    } else {
        listed_abis::decoder(explorer, contracts).await
    };
    explorer.render_decoded(decoder, move |labels| transactions(labels, caption, viewpoint, summaries)).await
}

/// Shows a page of the transactions that match a query of `tx_search`.
pub(crate) async fn query_results(
    explorer: &Explorer,
    path: &str,
    filters: &Filters,
    query: &str,
) -> Result<Html> {
    let filters = filters.only(&["query", "before", PAGE, TRAIL]);
    let before = filters.parse("before")?;
    let call = TxSearch { query: query.to_owned(), page: 1, per_page: PER_PAGE, before };
    // A visitor who asks for a further page accepts a longer wait.
    let time = if before.is_some() { SEARCH_TIME_MAX } else { PAGE_TIME_MAX };
    let found = match explorer.api.clone().search_within(call, time).await.map_err(ExplorerError::from) {
        Ok(found) => found,
        Err(error @ ExplorerError::BadParameters(_)) => return Err(error),
        // The node may lack the index. The rest of the page is still shown.
        Err(error) => return Ok(notice("Cannot load the transactions", &error)),
    };
    let summaries = found.transactions.iter().map(Summary::from).collect();
    let next = found.next.map(|next| next.to_string());
    let list = list(explorer, path, &filters, summaries, next.as_deref(), None).await?;
    Ok(html! {
        @if let Some(note) = oldest_block_note(explorer.reader()) { p.badge.warn { "⚠ " (note) } }
        (list)
    })
}

/// Shows the result of [`search`] as the history of an account or asset.
pub(crate) async fn history(
    explorer: &Explorer,
    path: &str,
    filters: &Filters,
    found: Result<Page<TransactionRow>>,
    viewpoint: Option<AccountId>,
) -> Result<Html> {
    match found {
        Ok(page) => Ok(results(explorer, path, filters, page, viewpoint).await),
        Err(error @ ExplorerError::BadParameters(_)) => Err(error),
        Err(error) => Ok(notice("Cannot load the transactions", &error)),
    }
}
