//! The logs of a contract, `/explorer/contracts/{address}/logs`, and its token transfers, `…/transfers`.

use super::header::{header, open};
use crate::components::decoded::{self, abi_notes, contract_path};
use crate::components::error_page::with_form;
use crate::components::formatting::{block_link, count, moment, transaction_link};
use crate::components::forms::missing_history;
use crate::components::labels::Labels;
use crate::components::layout::{number, table, text};
use crate::components::pager::{Pager, time_order_links};
use crate::components::tokens;
use crate::context::Explorer;
use crate::contract_data::history::{Receipts, logs_of, transactions_of};
use crate::contract_data::publications::PublicationFinder;
use crate::error::Result;
use crate::extractors::Segment;
use crate::filters::Filters;
use crate::token_transfers::Transfer;
use axum::response::Response;
use maud::{Html, html};
use quorate_ledger::Reader;
use quorate_rpc_types::lists::{ListTransactions, Page};
use quorate_rpc_types::movements::TransactionRow;
use quorate_types::Address;
use quorate_types::contracts::{Log, TRANSFER_TOPIC};

/// The maximum number of logs that a list shows for one transaction.
const LOGS_MAX: usize = 10;

/// The listed logs of one transaction.
pub(crate) struct Group {
    transaction: TransactionRow,
    logs: Vec<Log>,
    /// The number of further logs, which the list does not show.
    more: usize,
}

pub(crate) async fn logs(explorer: Explorer, Segment(text): Segment, filters: Filters) -> Result<Response> {
    let address = open(&explorer, &text).await?.address;
    let top = header(&explorer, address, &filters, "Logs");
    Ok(with_form("Logs", &top, list(&explorer, address, &filters, false).await))
}

pub(crate) async fn transfers(
    explorer: Explorer,
    Segment(text): Segment,
    filters: Filters,
) -> Result<Response> {
    let address = open(&explorer, &text).await?.address;
    let top = header(&explorer, address, &filters, "Token transfers");
    Ok(with_form("Token transfers", &top, list(&explorer, address, &filters, true).await))
}

async fn list(
    explorer: &Explorer,
    address: Address,
    filters: &Filters,
    only_transfers: bool,
) -> Result<Html> {
    let finder = PublicationFinder::new(explorer, filters.parse("publisher")?);
    let mut call = transactions_of(address, filters.order()?, filters.cursor());
    call.topic = only_transfers.then_some(TRANSFER_TOPIC);
    let is_listed =
        move |log: &Log| log.address == address && (!only_transfers || Transfer::of(log).is_some());
    let (groups, page) = groups(explorer, &call, is_listed).await?;
    let (noun, suffix) = if only_transfers { ("Transfer logs", "transfers") } else { ("logs", "logs") };
    let path = format!("{}/{suffix}", contract_path(address));
    let pager = Pager::by_time(&path, filters, page.next.as_deref(), !groups.is_empty());
    let orders = html! { @if !groups.is_empty() { (time_order_links(&path, filters)) } };
    let results = if groups.is_empty() {
        html! { p { "No " (noun) " found" @if page.next.is_some() { " in the blocks searched so far" } "." } }
    } else if only_transfers {
        let decoder = finder.decoder(Vec::new(), vec![address]).await;
        explorer.render_decoded(decoder, move |labels| transfer_table(labels, &groups)).await?
    } else {
        let decoder = finder.decoder(vec![address], Vec::new()).await;
        explorer.render_decoded(decoder, move |labels| log_list(labels, &groups)).await?
    };
    Ok(html! { (missing_history(page.first_block)) (orders) (results) (pager) })
}

/// Runs a search, and returns the logs of its transactions for which `is_listed` holds, with the page that it has read.
pub(crate) async fn groups(
    explorer: &Explorer,
    call: &ListTransactions,
    is_listed: impl Fn(&Log) -> bool + Send + 'static,
) -> Result<(Vec<Group>, Page<TransactionRow>)> {
    let mut page = explorer.call(call).await?;
    let read = move |reader: &Reader| {
        let mut groups = Vec::new();
        Receipts::default().visit(reader, &mut page, |row, _, receipt| {
            let mut all = logs_of(receipt).filter(|log| is_listed(log));
            let logs: Vec<_> = all.by_ref().take(LOGS_MAX).cloned().collect();
            if !logs.is_empty() {
                groups.push(Group { transaction: row.clone(), logs, more: all.count() });
            }
        })?;
        Ok((groups, page))
    };
    explorer.read(read).await
}

fn more(group: &Group, noun: &str) -> Html {
    html! { a href={ "/explorer/transactions/" (group.transaction.id) } { (count(group.more, noun)) } }
}

fn log_list(labels: &Labels<'_>, groups: &[Group]) -> Html {
    html! {
        @for group in groups {
            @let row = &group.transaction;
            div.card {
                p { "Transaction " (transaction_link(row.id)) " " small { "block " (block_link(row.height)) ", " (moment(row.timestamp_ms)) } }
                ul.steps {
                    @for log in &group.logs { li { (decoded::log(labels, log)) } }
                    @if group.more > 0 { li { (more(group, "more log")) } }
                }
            }
        }
        (abi_notes(labels))
    }
}

pub(crate) fn transfer_table(labels: &Labels<'_>, groups: &[Group]) -> Html {
    let mut rows = Vec::new();
    for group in groups {
        let row = &group.transaction;
        let lead = html! { (transaction_link(row.id)) " " small.line { (moment(row.timestamp_ms)) } };
        for transfer in group.logs.iter().filter_map(Transfer::of) {
            let [from, to, amount] = tokens::cells(labels, &transfer);
            rows.push([lead.clone(), from, to, amount]);
        }
        if group.more > 0 {
            rows.push([lead, html! {}, html! {}, more(group, "more transfer")]);
        }
    }
    let columns = [text("Transaction"), text("From"), text("To"), number("Amount")];
    table("As reported by Transfer logs", columns, rows)
}
