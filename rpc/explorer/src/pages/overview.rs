//! The home page, `/explorer`.
//!
//! This live page shows the chain's health, throughput, commit latency, validators, and latest blocks and transactions.

use crate::components::block_table;
use crate::components::charts::bars;
use crate::components::error_page::PageError;
use crate::components::formatting::{count, full, moment, validator, with_commands};
use crate::components::labels::Labels;
use crate::components::layout::{self, part, table, text};
use crate::components::transaction_table::{self, Summary};
use crate::context::Explorer;
use crate::error::ExplorerError;
use crate::live_pages::Live;
use crate::pages::previous_chain;
use axum::extract::State;
use maud::{Html, html};
use quorate_ledger::{CommittedBlock, Reader, Tip};
use quorate_rpc_types::block::TransactionAnswer;
use quorate_rpc_types::node::{Health, HealthStatus, Status};
use quorate_types::text::shown;
use quorate_types::validator::Validator;
use quorate_types::{Height, ValidatorIndex};
use std::sync::Arc;

/// The number of latest blocks on the home page.
const BLOCKS_MAX: u64 = 10;
/// The number of latest transactions on the home page.
const TRANSACTIONS_MAX: usize = 10;
/// The number of recent blocks for which the home page shows each validator's signatures.
const SIGNED_MAX: usize = 50;

pub(crate) async fn page(State(explorer): State<Explorer>) -> Result<Html, PageError> {
    Ok(layout::live_page("Overview", Live::Overview, &parts(&explorer).await?))
}

pub(crate) async fn parts(explorer: &Explorer) -> Result<Html, ExplorerError> {
    let (tip, blocks) = latest(explorer.reader())?;
    let sets =
        explorer.backend.validator_sets(blocks.iter().map(|one| one.block.header.epoch).collect()).await?;
    let labels = explorer.labels();
    let (status, health) = (explorer.backend.status(&tip), explorer.backend.health());
    Ok(html! {
        section #health aria-label="Health" { (sentence(&health, tip.validators.validators().len())) }
        @if let Some(old) = &explorer.config.previous_chain { section #before aria-label="Previous chain" { (previous_chain::mention(old)) } }
        (part("now", "Current activity", &figures(explorer, &status)))
        (part("validators", "Validators", &validators(explorer, &health, &tip, &labels)))
        (part("transactions", "Latest transactions", &transactions(&labels, &blocks, !explorer.config.demo_accounts.is_empty())))
        (part("blocks", "Latest blocks", &block_table::blocks(&blocks, &sets)))
        (part("node", "This node", &node(&status, &tip)))
    })
}

/// Reads the tip and the latest blocks, newest first.
fn latest(reader: &Reader) -> Result<(Arc<Tip>, Vec<Arc<CommittedBlock>>), ExplorerError> {
    let tip = reader.tip();
    let lowest = tip.height.0.saturating_sub(BLOCKS_MAX) + 1;
    let mut blocks = Vec::new();
    for height in (lowest..=tip.height.0).rev() {
        blocks.extend(reader.block(Height(height))?);
    }
    Ok((tip, blocks))
}

/// Renders the health badge, with the cause and the remedy if something is wrong.
fn sentence(health: &Health, seats: usize) -> Html {
    let (class, word) = match health.status {
        HealthStatus::Ok => ("ok", "✓ Healthy"),
        HealthStatus::Degraded => ("warn", "⚠ Degraded"),
        HealthStatus::RecordLost => ("warn", "⚠ This node is not voting"),
        HealthStatus::CatchingUp => ("warn", "⚠ This node is catching up"),
        HealthStatus::NoQuorum => ("bad", "✗ No quorum"),
        HealthStatus::Halted => ("bad", "✗ This node has halted"),
    };
    html! {
        p.badge.(class) {
            strong { (word) } ": "
            @match &health.reason {
                Some(reason) => (reason),
                None => { "consensus is running with " (seats) " of " (count(seats, "validator")) "." },
            }
        }
        @for note in health.notes.iter().filter(|note| Some(*note) != health.reason.as_ref()) {
            p.badge.warn { (with_commands(note)) }
        }
    }
}

fn figures(explorer: &Explorer, status: &Status) -> Html {
    let seconds = explorer.backend.recent_seconds();
    let rates: Vec<_> = seconds.iter().map(|second| second.transactions).collect();
    let latencies: Vec<_> = seconds.iter().map(|second| second.latency_ms.unwrap_or(0)).collect();
    let last = seconds.last().copied().unwrap_or_default();
    let latency = seconds.iter().rev().find_map(|second| second.latency_ms);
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
    let recent = explorer.backend.recent_signers().into_iter();
    let blocks: Vec<_> = recent.filter(|block| block.epoch == tip.epoch).take(SIGNED_MAX).collect();
    let columns = [text("Validator"), text("Organisation"), text("Status"), text("Blocks signed")];
    let row = |(index, seat): (ValidatorIndex, &Validator)| {
        let absent = health.absent.iter().any(|absent| absent.validator == index);
        // Oldest first, as in all charts.
        let signed: Vec<_> = blocks.iter().rev().map(|block| u64::from(block.has(index))).collect();
        let count = signed.iter().sum::<u64>();
        let label = format!("signed {count} of the last {} blocks", signed.len());
        [
            html! { (shown(&seat.name)) },
            labels.organisation(seat.organisation),
            html! { @if absent { span.bad { "✗ not participating" } } @else { span.ok { "✓ participating" } } },
            html! { span.strip { (bars(&label, &signed, 1)) (count) " of " (signed.len()) } },
        ]
    };
    html! {
        (table("Current validators and their signatures on recent blocks", columns, tip.validators.seats().map(row)))
        p.note {
            "A block is final once it has " (count(tip.validators.quorum().q(), "signature")) ", so the signature of a "
            "healthy validator may be missing if it arrived later. "
            a href="/explorer/validators" { "Validator details" }
        }
    }
}

fn transactions(labels: &Labels<'_>, blocks: &[Arc<CommittedBlock>], can_send: bool) -> Html {
    let of = |committed: &Arc<CommittedBlock>| {
        let header = &committed.block.header;
        let pairs = committed.block.transactions.iter().zip(&committed.receipts);
        let answer =
            |(index, (transaction, receipt))| TransactionAnswer::new(header, index, transaction, receipt);
        (0..header.transaction_count).zip(pairs).rev().take(TRANSACTIONS_MAX).map(answer).collect::<Vec<_>>()
    };
    let latest: Vec<_> = blocks.iter().flat_map(of).take(TRANSACTIONS_MAX).collect();
    html! {
        @if latest.is_empty() { p { "The latest blocks contain no transactions." } } @else {
            (transaction_table::transactions(labels, "Transactions, newest first", None, latest.iter().map(Summary::from)))
        }
        p.neighbours {
            a href="/explorer/transactions" { "All transactions" }
            @if can_send { a href="/explorer/send" { "Send a transfer" } }
        }
    }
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
