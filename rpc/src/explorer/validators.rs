//! The validators: who signs, since when, and who has contradicted itself.

use super::charts::bars;
use super::layout::{self, number, part, table, text};
use super::live::Live;
use super::words::{count, full, moment, organisation_link, short, validator};
use super::{Explorer, PageError, epochs};
use crate::api::epochs::Sets;
use crate::api::recent::{BLOCKS_MAX, Signers};
use crate::errors::ApiError;
use crate::view::{NodeStatus, Question};
use axum::extract::State;
use maud::{Markup, html};
use quorate_ledger::{Reader, Tip};
use quorate_rpc_types::submit::EvidenceView;
use quorate_types::proof::Pin;
use quorate_types::state::{StateKey, StateValue};
use quorate_types::text::shown;
use quorate_types::validator::Validator;
use quorate_types::{TimestampMs, ValidatorIndex};

/// Blocks of the first strip; the second has all that are known.
const LAST: usize = 100;

pub(super) async fn page(State(api): State<Explorer>) -> Result<Markup, PageError> {
    Ok(layout::live_page("Validators", Live::Validators, &parts(&api).await?))
}

pub(super) async fn parts(api: &Explorer) -> Result<Markup, ApiError> {
    let (node, tip) = api.view.seated();
    let seats = api.reads.now(|reader| seats(reader, &node, &tip, api.began))?;
    let history = epochs::history(api, None).await?;
    let evidence = api.ask(|answer| Question::Convictions { answer }).await?;
    let blocks = api.recent.all_blocks();
    let named = blocks.iter().map(|block| block.epoch).chain(evidence.iter().map(|one| one.epoch)).collect();
    let sets = api.sets(named).await?;
    Ok(html! {
        (part("epoch", &format!("Epoch {}", tip.epoch), &epoch(&tip)))
        (part("seats", "Seats", &seats))
        (part("signed", "Who signed", &participation(&tip, &blocks, &sets)))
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

fn participation(tip: &Tip, blocks: &[Signers], sets: &Sets) -> Markup {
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
            strip(&signed, LAST, 1),
            strip(&signed, BLOCKS_MAX, 10),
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
    node: &NodeStatus,
    tip: &Tip,
    began: Option<TimestampMs>,
) -> Result<Markup, ApiError> {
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
        let present = node.validators.get(usize::from(index.0)).is_some_and(|heard| heard.present);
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
    let rows: Result<Vec<_>, ApiError> = tip.validators.seats().map(row).collect();
    Ok(table("The seats of the next block", columns, rows?))
}

fn convictions(evidence: &[EvidenceView], sets: &Sets) -> Markup {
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
