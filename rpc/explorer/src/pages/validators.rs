//! The validators page, `/explorer/validators`.
//!
//! This live page shows the validator set, who signed recent blocks, validator set changes and double-signing evidence.

use crate::backend::{BlockSigners, ValidatorSets, ValidatorStatus};
use crate::components::charts::bars;
use crate::components::error_page::PageError;
use crate::components::formatting::{count, full, moment, organisation_link, short, validator};
use crate::components::layout::{self, number, part, table, text};
use crate::context::Explorer;
use crate::error::ExplorerError;
use crate::live_pages::Live;
use crate::pages::epochs;
use axum::extract::State;
use maud::{Markup, html};
use quorate_ledger::{Reader, Tip};
use quorate_rpc_types::submit::EvidenceView;
use quorate_types::proof::Pin;
use quorate_types::state::{StateKey, StateValue};
use quorate_types::text::shown;
use quorate_types::validator::Validator;
use quorate_types::{TimestampMs, ValidatorIndex};

/// Number of blocks in the first chart of signatures.
const SHORT_STRIP_BLOCKS: usize = 100;
/// Number of blocks in the second chart of signatures.
const LONG_STRIP_BLOCKS: usize = 1_000;

pub(crate) async fn page(State(explorer): State<Explorer>) -> Result<Markup, PageError> {
    Ok(layout::live_page("Validators", Live::Validators, &parts(&explorer).await?))
}

pub(crate) async fn parts(explorer: &Explorer) -> Result<Markup, ExplorerError> {
    let node = explorer.backend.validator_status();
    let tip = &node.tip;
    let seats = seats(explorer.reader(), &node, explorer.config.genesis_time)?;
    let history = epochs::history(explorer, None).await?;
    let evidence = explorer.backend.evidence().await?;
    let blocks = explorer.backend.recent_signers();
    let named = blocks.iter().map(|block| block.epoch).chain(evidence.iter().map(|one| one.epoch)).collect();
    let sets = explorer.backend.validator_sets(named).await?;
    Ok(html! {
        (part("epoch", &format!("Epoch {}", tip.epoch), &epoch(tip)))
        (part("seats", "Seats", &seats))
        (part("signed", "Who signed", &participation(tip, &blocks, &sets)))
        (part("epochs", "History", &history))
        (part("evidence", "Evidence", &convictions(&evidence, &sets)))
    })
}

fn epoch(tip: &Tip) -> Markup {
    let (set, quorum) = (&tip.validators, tip.validators.quorum());
    let size = html! {
        (count(set.validators().len(), "validator")) "; " (quorum.q()) " signatures make a certificate; up to "
        (quorum.f()) " may fail at a time"
    };
    let pin = Pin { epoch: tip.epoch, set: set.hash() };
    html! {
        (layout::facts(&[("Quorum", size), ("Epoch and set hash", full(&pin.to_string()))]))
        p.note {
            "Read epoch and hash out to whoever starts a node or checks proofs. With " code { "--trust EPOCH:HASH" }
            " they refuse a chain that has other validators."
        }
    }
}

fn participation(tip: &Tip, blocks: &[BlockSigners], sets: &ValidatorSets) -> Markup {
    if blocks.is_empty() {
        return html! { p { "No block has been committed yet." } };
    }
    let row = |seat: &Validator| {
        // A member is its identity: its keys and the number of its seat change.
        let (mut signed, mut proposed) = (Vec::new(), 0);
        for run in blocks.chunk_by(|one, other| one.epoch == other.epoch) {
            let Some((index, _)) = sets.get(&run[0].epoch).and_then(|set| set.seat_of(seat.identity)) else {
                break;
            };
            signed.extend(run.iter().map(|block| block.has(index)));
            proposed += run.iter().filter(|block| block.proposer == index).count();
        }
        [
            html! { (shown(&seat.name)) },
            strip(&signed, SHORT_STRIP_BLOCKS, 1),
            strip(&signed, LONG_STRIP_BLOCKS, 10),
            html! { (proposed) },
        ]
    };
    let columns =
        [text("Validator"), text("Last 100 blocks"), text("Last 1,000 blocks"), number("Proposed of them")];
    html! {
        (table("Signatures in the certificates since each got its seat, newest block on the right", columns, tip.validators.validators().iter().map(row)))
        p.note {
            "A certificate needs " (tip.validators.quorum().q()) " signatures and is made as soon as they are there: a sound "
            "validator that answers a little later than others is missing in some. One that is missing in all needs a look."
        }
    }
}

/// How many of the last blocks a validator signed: a bar for so many blocks each.
fn strip(blocks: &[bool], most: usize, each: usize) -> Markup {
    let last: Vec<_> = blocks.iter().take(most).rev().copied().collect();
    let signed = |some: &[bool]| some.iter().filter(|signed| **signed).count() as u64;
    let all = signed(&last);
    let values: Vec<_> = last.rchunks(each).rev().map(signed).collect();
    let label = format!("signed {all} of the last {} blocks", last.len());
    html! { span.strip { (bars(&label, &values, each as u64)) (all) " of " (last.len()) } }
}

fn seats(
    reader: &Reader,
    node: &ValidatorStatus,
    began: Option<TimestampMs>,
) -> Result<Markup, ExplorerError> {
    let columns = [
        number("Seat"),
        text("Name"),
        text("Organisation"),
        text("Consensus key"),
        text("Keys since"),
        text("Now"),
    ];
    let row = |(index, seat): (ValidatorIndex, &Validator)| {
        let since = match reader.get(&StateKey::Seat(seat.identity))? {
            Some(StateValue::Seat(entry)) if entry.changed_ms != TimestampMs::ZERO => Some(entry.changed_ms),
            _ => began,
        };
        let present = node.reachable.get(usize::from(index.0)).is_some_and(|reachable| *reachable);
        Ok([
            html! { (index) },
            html! { (shown(&seat.name)) },
            organisation_link(seat.organisation),
            short(&seat.consensus.to_string()),
            since.map_or_else(|| html! { "genesis" }, moment),
            html! {
                @if present { span.ok { "✓ here" } } @else { span.bad { "✗ not heard" } }
                @if index == node.primary { ", primary" }
                @if node.me == Some(index) { " (this node)" }
            },
        ])
    };
    let rows: Result<Vec<_>, ExplorerError> = node.tip.validators.seats().map(row).collect();
    Ok(table("The seats of the next block", columns, rows?))
}

fn convictions(evidence: &[EvidenceView], sets: &ValidatorSets) -> Markup {
    if evidence.is_empty() {
        return html! { p { "None: this node knows of no validator that has contradicted itself." } };
    }
    let row = |one: &EvidenceView| {
        let set = sets.get(&one.epoch);
        [validator(one.validator, set), html! { (one.epoch) }, html! { "two of a kind: " (one.kind) }]
    };
    html! {
        p.badge.bad { "✗ Somebody has signed what contradicts itself. The files are in the node's folder, " code { "data/evidence" } "." }
        (table("Whom signatures convict", [text("Validator"), number("Epoch"), text("Signed twice")], evidence.iter().map(row)))
    }
}
