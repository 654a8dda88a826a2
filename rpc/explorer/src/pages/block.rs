//! The block page, `/explorer/blocks/{height}`.
//!
//! It shows the block's header, commit certificate, execution result and transactions.

use crate::components::formatting::{block_link, count, full, short, time, validator};
use crate::components::layout;
use crate::components::transaction_table::Summary;
use crate::context::Explorer;
use crate::error::{ExplorerError, Result};
use crate::extractors::Segment;
use crate::pages::transaction_list::decoded;
use crate::pages::{epochs, verify};
use maud::{Html, html};
use quorate_ledger::CommittedBlock;
use quorate_rpc_types::At;
use quorate_rpc_types::block::TransactionAnswer;
use quorate_types::Height;
use quorate_types::text::shown;
use quorate_types::validator::ValidatorSet;
use std::sync::Arc;

/// The maximum number of transactions that a block's page lists. The API returns all.
const TRANSACTIONS_MAX: usize = 500;

pub(crate) async fn page(explorer: Explorer, Segment(at): Segment) -> Result<Html> {
    let at: At = at.parse().map_err(ExplorerError::BadParameters)?;
    let committed = explorer.api.committed_block(at).await?;
    let tip = explorer.reader().tip();
    let epoch = committed.block.header.epoch;
    let sets = explorer.api.validator_sets([epoch].into()).await?;
    let set = sets.get(&epoch).ok_or(ExplorerError::Internal)?;
    let height = committed.block.header.height;
    let list = transactions(&explorer, Arc::clone(&committed)).await?;
    Ok(layout::page(
        &format!("Block {height}"),
        &html! {
            h1 { "Block " (height) }
            (neighbours(height, explorer.reader().first_block(), tip.height))
            (header(&committed, set))
            h2 { (count(committed.block.transactions.len(), "transaction")) }
            (list)
            h2 { "Commit certificate" }
            (certificate(&committed, set))
            h2 { "Execution result" }
            (result(&committed))
        },
    ))
}

fn neighbours(height: Height, first: Height, tip: Height) -> Html {
    html! { p.neighbours {
        @if height > first { a href={ "/explorer/blocks/" (height.previous()) } { "← Block " (height.previous()) } }
        @if height < tip { a href={ "/explorer/blocks/" (height.next()) } { "Block " (height.next()) " →" } }
        a href={ "/v1/blocks/" (height) } { "JSON" }
        (verify::links("block", &format!("height={height}")))
    } }
}

fn header(committed: &CommittedBlock, set: &ValidatorSet) -> Html {
    let header = &committed.block.header;
    let bytes: usize = committed.block.transactions.iter().map(|t| t.bytes().len()).sum();
    layout::facts(&[
        ("Hash", full(&committed.block.hash().to_string())),
        ("Parent hash", full(&header.parent.to_string())),
        ("Timestamp", time(header.timestamp_ms)),
        ("Epoch", html! { a href={ "/explorer/" (epochs::page_path(header.epoch)) } { (header.epoch) } }),
        ("Proposer", validator(header.proposer, Some(set))),
        ("Transactions", html! { (header.transaction_count) " (" (count(bytes, "byte")) ")" }),
        ("Transactions root", full(&header.transactions_root.to_string())),
        ("Parent result hash", full(&header.parent_result.to_string())),
        ("Protocol version", html! { (header.version) }),
    ])
}

fn certificate(committed: &CommittedBlock, set: &ValidatorSet) -> Html {
    let certificate = &committed.certificate;
    let signed = |index| certificate.signatures.iter().find(|one| one.validator == index);
    html! {
        p {
            "The certificate has " (count(certificate.signatures.len(), "signature")) " from epoch " (certificate.epoch)
            ", view " (certificate.view) ". The quorum is " (set.quorum().q()) "."
            @if !committed.path.is_empty() {
                " It belongs to the later block " (block_link(certificate.height)) ", and also finalises this block through "
                "a chain of " (count(committed.path.len(), "header")) "."
            }
        }
        ul.signers {
            @for (index, member) in set.enumerate() {
                @match signed(index) {
                    Some(one) => li.ok { "✓ " (shown(&member.name)) " signed " (short(&hex::encode(one.signature.0))) },
                    None => li.warn { "– " (shown(&member.name)) " is not among the signers" },
                }
            }
        }
    }
}

fn result(committed: &CommittedBlock) -> Html {
    let result = &committed.result;
    layout::facts(&[
        ("Result hash", full(&result.hash().to_string())),
        ("State root", full(&result.state_root.to_string())),
        ("Receipts root", full(&result.receipts_root.to_string())),
        ("Next validator set hash", full(&result.next_set_hash.to_string())),
    ])
}

async fn transactions(explorer: &Explorer, committed: Arc<CommittedBlock>) -> Result<Html> {
    let total = committed.block.transactions.len();
    if total == 0 {
        return Ok(
            html! { p { "This block is empty. The chain produces empty blocks as heartbeats and at the start of an epoch." } },
        );
    }
    let summarise = move |_: &_| {
        let pairs = committed.block.transactions.iter().zip(&committed.receipts);
        let summary = |(index, (transaction, receipt))| {
            Summary::in_block(&TransactionAnswer::new(&committed.block.header, index, transaction, receipt))
        };
        Ok((0..).zip(pairs).take(TRANSACTIONS_MAX).map(summary).collect())
    };
    let summaries = explorer.read(summarise).await?;
    let table = decoded(explorer, "Transactions in execution order", None, summaries).await?;
    Ok(html! {
        (table)
        @if total > TRANSACTIONS_MAX {
            p { "Only the first " (TRANSACTIONS_MAX) " transactions are shown. Use the JSON link above for the full list." }
        }
    })
}
