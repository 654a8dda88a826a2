//! The home page, `/explorer`.
//!
//! This live page shows the chain's health, latest transactions, throughput, commit latency, validators and latest blocks.

use crate::components::block_table;
use crate::components::charts::{bars, signature_chart};
use crate::components::error_page::section;
use crate::components::formatting::{count, full, moment, oldest_block_note, validator, with_commands};
use crate::components::health::voting;
use crate::components::labels::Labels;
use crate::components::layout::{self, part, table, text};
use crate::components::transaction_table::Summary;
use crate::context::Explorer;
use crate::error::Result;
use crate::pages::previous_chain;
use crate::pages::transaction_list::decoded;
use axum::response::Response;
use maud::{Html, html};
use quorate_ledger::{CommittedBlock, Reader, Tip};
use quorate_rpc::SEARCH_TIME_MAX;
use quorate_rpc_types::node::{Health, Status};
use quorate_types::text::shown;
use quorate_types::validator::Validator;
use quorate_types::{Height, ValidatorIndex};
use std::sync::Arc;

/// The number of latest blocks on the home page.
const BLOCKS_MAX: u64 = 10;
/// The number of recent blocks for which the home page shows each validator's signatures.
const SIGNED_MAX: usize = 50;

pub(crate) async fn page(explorer: Explorer) -> Result<Response> {
    let (tip, blocks) = latest(explorer.reader())?;
    let sets = explorer.api.validator_sets(blocks.iter().map(|one| one.block.header.epoch).collect()).await?;
    let transactions = section("Cannot load the transactions", transactions(&explorer).await);
    let labels = explorer.labels();
    let status = explorer.api.status_at(&tip);
    let health = explorer.api.health();
    let parts = html! {
        div #notes { @for note in health.notes.iter().filter(|note| Some(*note) != health.reason.as_ref()) {
            p.badge.warn { (with_commands(note)) }
        } }
        @if let Some(old) = &explorer.previous_chain { section #before aria-label="Previous chain" { (previous_chain::mention(old)) } }
        (part("transactions", "Latest transactions", &transactions))
        (part("now", "Current activity", &figures(&explorer, &status)))
        (part("validators", "Validators", &validators(&explorer, &health, &tip, &labels)))
        (part("blocks", "Latest blocks", &block_table::blocks(&blocks, &sets)))
        (part("node", "This node", &node(&status, &tip)))
    };
    Ok(layout::live_page_with_health("Overview", &health, &parts))
}

/// Reads the tip and the latest blocks, newest first.
fn latest(reader: &Reader) -> Result<(Arc<Tip>, Vec<Arc<CommittedBlock>>)> {
    let tip = reader.tip();
    let lowest = tip.height.0.saturating_sub(BLOCKS_MAX) + 1;
    let mut blocks = Vec::new();
    for height in (lowest..=tip.height.0).rev() {
        blocks.extend(reader.block(Height(height))?);
    }
    Ok((tip, blocks))
}

fn figures(explorer: &Explorer, status: &Status) -> Html {
    let seconds = explorer.api.recent.seconds(quorate_system::now());
    let rates: Vec<_> = seconds.iter().map(|second| second.transactions).collect();
    let latencies: Vec<_> = seconds.iter().map(|second| second.latency_ms().unwrap_or(0)).collect();
    let last = seconds.last().copied().unwrap_or_default();
    let latency = seconds.iter().rev().find_map(|second| second.latency_ms());
    html! {
        div.tiles {
            (tile("Block height", &html! { (status.height) }, &html! {
                @if status.height == Height::ZERO { "no blocks yet" } @else { (moment(status.timestamp_ms)) }
            }))
            (tile("Pending transactions", &html! { (status.mempool_transactions) }, &html! {
                a href="/explorer/mempool" { "in the mempool" }
            }))
            (tile("Transactions per second", &html! { (last.transactions) }, &chart("transactions", "tx/s", &rates)))
            (tile("Commit latency", &html! {
                @match latency { Some(ms) => { (ms) " ms" }, None => "–" }
            }, &chart("the time from a block's timestamp to its commit on this node", "ms", &latencies)))
        }
    }
}

fn tile(name: &str, value: &Html, more: &Html) -> Html {
    html! { div { h3 { (name) } p.figure { (value) } div.more { (more) } } }
}

/// Renders a bar chart with one value for each second of the last minute, and its peak.
fn chart(subject: &str, unit: &str, values: &[u64]) -> Html {
    let most = values.iter().copied().max().unwrap_or(0);
    let label =
        format!("Chart of {subject} in the last {} seconds, with a peak of {most} {unit}", values.len());
    html! { (bars(&label, values, most)) small { "peak in the last minute: " (most) " " (unit) } }
}

fn validators(explorer: &Explorer, health: &Health, tip: &Tip, labels: &Labels<'_>) -> Html {
    let blocks = explorer.api.recent.blocks(tip.epoch, SIGNED_MAX);
    let columns = [text("Validator"), text("Organisation"), text("Status"), text("Blocks signed")];
    let row = |(index, member): (ValidatorIndex, &Validator)| {
        let absent = health.absent.iter().any(|absent| absent.validator == index);
        let signed: Vec<_> = blocks.iter().map(|block| block.has(index)).collect();
        [
            html! { (shown(&member.name)) },
            labels.organisation(member.organisation),
            voting(!absent),
            signature_chart(&signed, SIGNED_MAX, 1),
        ]
    };
    html! {
        (table("Current validators and their signatures on recent blocks", columns, tip.validators.enumerate().map(row)))
        p.note {
            "A block is final once it has " (count(tip.validators.quorum().q(), "signature")) ", so the signature of a "
            "healthy validator may be missing if it arrived later. "
            a href="/explorer/validators" { "Validator details" }
        }
    }
}

async fn transactions(explorer: &Explorer) -> Result<Html> {
    let empty = Arc::clone(&explorer.empty_blocks);
    let latest = explorer.read(move |reader| empty.latest_transactions(reader, SEARCH_TIME_MAX)).await?;
    let summaries = latest.found.iter().map(Summary::from).collect();
    let table = decoded(explorer, "Transactions, newest first", None, summaries).await?;
    Ok(html! {
        (table)
        @if !latest.is_complete {
            p.note { "The node is still searching its older blocks for transactions." }
        } @else if latest.found.is_empty() {
            p { (oldest_block_note(explorer.reader()).map_or_else(
                || "No transaction has been committed yet.".to_owned(),
                |note| format!("No transactions found. {note}"),
            )) }
        }
        p.neighbours {
            a href="/explorer/transactions" { "All transactions" }
            @if !explorer.demo_accounts.is_empty() { a href="/explorer/send" { "Send a transfer" } }
        }
    })
}

fn node(status: &Status, tip: &Tip) -> Html {
    layout::facts(&[
        ("Name", html! { (shown(&status.name)) }),
        ("Chain id", full(&status.chain_id.to_string())),
        ("State root", full(&status.state_root.to_string())),
        (
            "Epoch and view",
            html! { "epoch " (status.epoch) ", view " (status.view) ", with the primary " (validator(status.primary, Some(&tip.validators))) },
        ),
        ("Software version", html! { (status.version) " (" (status.build) ")" }),
    ])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_peak_of_a_chart_has_its_unit() {
        let markup = chart("the latency", "ms", &[3, 12, 0]).into_string();
        assert!(markup.contains("peak in the last minute: 12 ms"), "{markup}");
    }
}
