//! The validators page, `/explorer/validators`.
//!
//! This live page shows the validator set, who signed recent blocks, validator set changes and double-signing evidence.

use crate::components::charts::signature_chart;
use crate::components::formatting::{count, full, moment, short, validator};
use crate::components::health::voting;
use crate::components::layout::{self, number, part, table, text};
use crate::context::Explorer;
use crate::error::Result;
use crate::pages::epochs;
use axum::response::Response;
use maud::{Html, html};
use quorate_ledger::Tip;
use quorate_rpc::{BlockSigners, NodeStatus, ValidatorSets};
use quorate_rpc_types::submit::EvidenceView;
use quorate_types::proof::TrustedCheckpoint;
use quorate_types::state::{StateKey, StateValue};
use quorate_types::text::shown;
use quorate_types::validator::Validator;
use quorate_types::{TimestampMs, ValidatorIndex};

/// Number of blocks in the first chart of signatures.
const SHORT_STRIP_BLOCKS: usize = 100;
/// Number of blocks in the second chart of signatures.
const LONG_STRIP_BLOCKS: usize = 1_000;

pub(crate) async fn page(explorer: Explorer) -> Result<Response> {
    let (node, tip) = explorer.api.view.status_with_tip();
    let members = members(&explorer, &node, &tip)?;
    let history = epochs::history(&explorer, None).await?;
    let evidence = explorer.api.stored_evidence().await?;
    let blocks = explorer.api.recent.all_blocks();
    let named = blocks.iter().map(|block| block.epoch).chain(evidence.iter().map(|one| one.epoch)).collect();
    let sets = explorer.api.validator_sets(named).await?;
    let parts = html! {
        (part("epoch", &format!("Epoch {}", tip.epoch), &epoch(&tip)))
        (part("seats", "Validator set", &members))
        (part("signed", "Block signatures", &participation(&tip, &blocks, &sets)))
        (part("epochs", "Validator set changes", &history))
        (part("evidence", "Evidence of double signing", &double_signing(&evidence, &sets)))
    };
    Ok(layout::live_page("Validators", &parts))
}

fn epoch(tip: &Tip) -> Html {
    let set = &tip.validators;
    let quorum = tip.validators.quorum();
    let size = html! {
        (quorum.q()) " of " (count(set.validators().len(), "validator")) " must sign each block. The chain tolerates "
        (count(quorum.f(), "faulty validator")) "."
    };
    let checkpoint = TrustedCheckpoint { epoch: tip.epoch, set: set.hash() };
    html! {
        (layout::facts(&[("Quorum", size), ("Trusted checkpoint", full(&checkpoint.to_string()))]))
        p.note {
            "The checkpoint is the current epoch and the hash of its validator set. Send it over a trusted channel to anyone "
            "who starts a node or verifies proofs. With " code { "--trust EPOCH:HASH" } ", their node or client rejects a "
            "chain that has a different validator set in this epoch."
        }
    }
}

fn participation(tip: &Tip, blocks: &[BlockSigners], sets: &ValidatorSets) -> Html {
    if blocks.is_empty() {
        return html! { p { "No block has been committed yet." } };
    }
    let row = |member: &Validator| {
        // Match validators by identity key, because their other keys and their index can change.
        let mut signed = Vec::new();
        let mut proposed = 0;
        for run in blocks.chunk_by(|one, other| one.epoch == other.epoch) {
            let Some((index, _)) =
                sets.get(&run[0].epoch).and_then(|set| set.find_by_identity(member.identity))
            else {
                break;
            };
            signed.extend(run.iter().map(|block| block.has(index)));
            proposed += run.iter().filter(|block| block.proposer == index).count();
        }
        [
            html! { (shown(&member.name)) },
            signature_chart(&signed, SHORT_STRIP_BLOCKS, 1),
            signature_chart(&signed, LONG_STRIP_BLOCKS, 10),
            html! { (proposed) },
        ]
    };
    let columns =
        [text("Validator"), text("Last 100 blocks"), text("Last 1,000 blocks"), number("Blocks proposed")];
    html! {
        (table("Recent blocks that each validator signed and proposed since it joined. The newest block is on the right.", columns, tip.validators.validators().iter().map(row)))
        p.note {
            "A block's commit certificate is complete as soon as it has " (count(tip.validators.quorum().q(), "signature"))
            ". A healthy validator that responds slightly later than the others is therefore missing from some certificates. "
            "Investigate a validator that is missing from all of them."
        }
    }
}

fn members(explorer: &Explorer, node: &NodeStatus, tip: &Tip) -> Result<Html> {
    let labels = explorer.labels();
    let columns = [
        number("Index"),
        text("Name"),
        text("Organisation"),
        text("Consensus key"),
        text("Keys since"),
        text("Status"),
    ];
    let row = |(index, member): (ValidatorIndex, &Validator)| {
        let since = match explorer.reader().get(&StateKey::Seat(member.identity))? {
            Some(StateValue::Seat(entry)) if entry.changed_ms != TimestampMs::ZERO => Some(entry.changed_ms),
            _ => explorer.api.genesis_time,
        };
        let present = node.validators.get(usize::from(index.0)).is_some_and(|validator| validator.present);
        Ok([
            html! { (index) },
            html! { (shown(&member.name)) },
            labels.organisation(member.organisation),
            short(&member.consensus.to_string()),
            since.map_or_else(|| html! { "genesis" }, moment),
            html! {
                (voting(present))
                @if index == node.primary { ", primary" }
                @if node.me == Some(index) { " (this node)" }
            },
        ])
    };
    let rows: Result<Vec<_>> = tip.validators.enumerate().map(row).collect();
    Ok(table("Validators that vote on the next block", columns, rows?))
}

fn double_signing(evidence: &[EvidenceView], sets: &ValidatorSets) -> Html {
    if evidence.is_empty() {
        return html! { p { "This node has no evidence that any validator has signed conflicting messages." } };
    }
    let row = |one: &EvidenceView| {
        let set = sets.get(&one.epoch);
        [
            validator(one.validator, set),
            html! { (one.epoch) },
            html! { "two conflicting " (one.kind) " messages" },
        ]
    };
    html! {
        p.badge.bad {
            "✗ A validator has signed conflicting consensus messages. The evidence files are in " code { "data/evidence" }
            " in the node directory."
        }
        (table("Validators that have double-signed", [text("Validator"), number("Epoch"), text("Evidence")], evidence.iter().map(row)))
    }
}
