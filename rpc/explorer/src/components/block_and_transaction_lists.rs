//! Tables of blocks and of transactions, and the cells that several pages share.

use crate::backend::ValidatorSets;
use crate::components::formatting::{account_link, block_link, moment, short, transaction_link, validator};
use crate::components::instructions_and_events::kind;
use crate::components::layout::{Column, number, table, text};
use maud::{Markup, html};
use quorate_ledger::CommittedBlock;
use quorate_rpc_types::block::{Outcome, ReceiptView, TransactionAnswer, TransactionView};
use std::sync::Arc;

const BLOCKS: [Column; 5] =
    [number("Height"), text("Hash"), number("Transactions"), text("Time"), text("Proposer")];
const TRANSACTIONS: [Column; 6] =
    [text("Transaction"), text("Type"), text("Sender"), text("Status"), number("Block"), text("Time")];

/// Blocks; `sets` names the validators of their epochs.
pub(crate) fn blocks(blocks: &[Arc<CommittedBlock>], sets: &ValidatorSets) -> Markup {
    if blocks.is_empty() {
        return html! { p { "No block has been committed yet. Submit a transaction to produce the first one." } };
    }
    let row = |committed: &Arc<CommittedBlock>| {
        let header = &committed.block.header;
        [
            block_link(header.height),
            short(&committed.block.hash().to_string()),
            html! { (header.transaction_count) },
            moment(header.timestamp_ms),
            validator(header.proposer, sets.get(&header.epoch)),
        ]
    };
    table("Blocks, newest first", BLOCKS, blocks.iter().map(row))
}

/// Committed transactions.
pub(crate) fn transactions(found: &[TransactionAnswer]) -> Markup {
    let row = |one: &TransactionAnswer| {
        [
            transaction_link(one.committed.id),
            what(&one.transaction),
            account_link(one.transaction.account),
            outcome(&one.committed.receipt),
            block_link(one.committed.height),
            moment(one.timestamp_ms),
        ]
    };
    table("Transactions, newest first", TRANSACTIONS, found.iter().map(row))
}

/// What a transaction asks for, in a few words.
pub(crate) fn what(transaction: &TransactionView) -> Markup {
    let (first, more) = (transaction.instructions.first(), transaction.instructions.len().saturating_sub(1));
    html! {
        @if let Some(step) = first { (kind(&step.instruction)) }
        @if more > 0 { " and " (more) " more" }
    }
}

/// How a transaction ended.
pub(crate) fn outcome(receipt: &ReceiptView) -> Markup {
    match (receipt.status, receipt.error) {
        (Outcome::Success, _) => html! { span.ok { "✓ success" } },
        (Outcome::Failed, Some(error)) => html! { span.bad { "✗ failed: " (error) } },
        (Outcome::Failed, None) => html! { span.bad { "✗ failed" } },
    }
}
