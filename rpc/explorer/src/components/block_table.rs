//! The table of the latest blocks with their proposers.

use crate::components::formatting::{block_link, moment, short, validator};
use crate::components::layout::{Column, number, table, text};
use maud::{Html, html};
use quorate_ledger::CommittedBlock;
use quorate_rpc::ValidatorSets;
use std::sync::Arc;

const BLOCKS: [Column; 5] =
    [number("Height"), text("Hash"), number("Transactions"), text("Time"), text("Proposer")];

/// Renders a table of blocks. `sets` supplies the names of the proposers in their epochs.
pub(crate) fn blocks(blocks: &[Arc<CommittedBlock>], sets: &ValidatorSets) -> Html {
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
