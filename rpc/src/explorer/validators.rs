//! The validators: who signs, since when, and who has contradicted itself.

use super::PageError;
use super::charts::bars;
use super::layout::{self, number, part, table, text};
use super::live::Live;
use super::words::{block_link, count, organisation_link, short, time, validator};
use crate::api::Api;
use crate::api::recent::{BLOCKS_MAX, Signers};
use crate::errors::ApiError;
use crate::view::Question;
use axum::extract::State;
use maud::{Markup, html};
use quorate_ledger::{Reader, Tip};
use quorate_rpc_types::submit::EvidenceView;
use quorate_types::text::shown;
use quorate_types::validator::{Validator, ValidatorSet};
use quorate_types::{Epoch, Height, TimestampMs, ValidatorIndex};

/// Epochs on the page.
const EPOCHS_MAX: u64 = 20;
/// Blocks of the first strip; the second has all that are known.
const LAST: usize = 100;

/// An epoch: where it began, and who certified in it.
struct Span {
    epoch: Epoch,
    start: Height,
    /// The time of the block before it; genesis has none.
    since: Option<TimestampMs>,
    set: ValidatorSet,
}

pub(super) async fn page(State(api): State<Api>) -> Result<Markup, PageError> {
    Ok(layout::live_page("Validators", Live::Validators, &parts(&api).await?))
}

pub(super) async fn parts(api: &Api) -> Result<Markup, ApiError> {
    let tip = api.view.reader.tip();
    let spans = api.reads.now(|reader| epochs(reader, tip.epoch))?;
    let evidence = api.ask(|answer| Question::Convictions { answer }).await?;
    let blocks = api.recent.blocks(tip.epoch, BLOCKS_MAX);
    Ok(html! {
        (part("signed", "Who signed", &participation(&tip, &blocks)))
        (part("seats", "Seats", &seats(api, &tip, &spans)))
        (part("epochs", "Epochs", &history(&spans)))
        (part("evidence", "Evidence", &convictions(&evidence, &spans)))
    })
}

/// The last epochs, newest first.
fn epochs(reader: &Reader, last: Epoch) -> Result<Vec<Span>, ApiError> {
    let mut spans = Vec::new();
    for epoch in (0..=last.0).rev().take(EPOCHS_MAX as usize).map(Epoch) {
        let Some(set) = reader.validators_of(epoch)? else { break };
        let before = match epoch {
            Epoch::ZERO => None,
            Epoch(epoch) => reader.epoch_end(Epoch(epoch - 1))?,
        };
        let header = before.as_ref().map(|block| &block.block.header);
        let start = header.map_or(Height(1), |header| header.height.next());
        spans.push(Span { epoch, start, since: header.map(|header| header.timestamp_ms), set });
    }
    Ok(spans)
}

fn participation(tip: &Tip, blocks: &[Signers]) -> Markup {
    if blocks.is_empty() {
        return html! { p { "No block has been committed in this epoch yet." } };
    }
    let row = |(index, seat): (ValidatorIndex, &Validator)| {
        let proposed = blocks.iter().filter(|block| block.proposer == index).count();
        [
            html! { (shown(&seat.name)) },
            strip(index, blocks, LAST, 1),
            strip(index, blocks, BLOCKS_MAX, 10),
            html! { (proposed) },
        ]
    };
    let columns =
        [text("Validator"), text("Last 100 blocks"), text("Last 1,000 blocks"), number("Proposed of them")];
    html! {
        (table("Signatures in the certificates, newest block on the right", columns, tip.validators.seats().map(row)))
        p.note {
            "A certificate needs " (tip.validators.quorum().q()) " signatures and is made as soon as they are there: a sound "
            "validator that answers a little later than others is missing in some. One that is missing in all needs a look."
        }
    }
}

/// How many of the last blocks a validator signed: a bar for so many blocks each.
fn strip(index: ValidatorIndex, blocks: &[Signers], most: usize, each: usize) -> Markup {
    let last: Vec<_> = blocks.iter().take(most).rev().collect();
    let signed = |some: &[&Signers]| some.iter().filter(|block| block.has(index)).count() as u64;
    let all = signed(&last);
    let values: Vec<_> = last.rchunks(each).rev().map(signed).collect();
    let label = format!("signed {all} of the last {} blocks", last.len());
    html! { span.strip { (bars(&label, &values, each as u64)) (all) " of " (last.len()) } }
}

fn seats(api: &Api, tip: &Tip, spans: &[Span]) -> Markup {
    let status = api.node();
    let columns = [
        number("Seat"),
        text("Name"),
        text("Organisation"),
        text("Consensus key"),
        text("In use since"),
        text("Role now"),
    ];
    let row = |(index, seat): (ValidatorIndex, &Validator)| {
        [
            html! { (index) },
            html! { (shown(&seat.name)) },
            organisation_link(seat.organisation),
            short(&seat.consensus.to_string()),
            since(seat, spans),
            html! {
                @if index == status.primary { "primary" }
                @if status.me == Some(index) { " (this node)" }
            },
        ]
    };
    html! {
        p {
            (count(tip.validators.validators().len(), "validator")) "; " (tip.validators.quorum().q())
            " signatures make a certificate; up to " (tip.validators.quorum().f()) " may fail at a time."
        }
        (table("The seats of the next block", columns, tip.validators.seats().map(row)))
    }
}

/// Since when a consensus key is in use without a break.
fn since(seat: &Validator, spans: &[Span]) -> Markup {
    let same = |span: &&Span| span.set.index_of(seat.consensus).is_some();
    match spans.iter().take_while(same).last() {
        Some(Span { epoch: Epoch::ZERO, .. }) => html! { "genesis" },
        Some(Span { epoch, since: Some(since), .. }) => html! {
            "epoch " (epoch) ", " (time(*since))
            @if spans.last().is_some_and(|oldest| oldest.epoch == *epoch) { ", or earlier" }
        },
        _ => html! { "not known" },
    }
}

fn history(spans: &[Span]) -> Markup {
    let columns = [number("Epoch"), number("First block"), text("Began"), text("Changes")];
    let row = |(place, span): (usize, &Span)| {
        let began = match span.since {
            Some(since) => time(since),
            None => html! { "with genesis" },
        };
        let changes = match spans.get(place + 1) {
            Some(before) => changes(&before.set, &span.set),
            None if span.epoch == Epoch::ZERO => count(span.set.validators().len(), "validator"),
            None => "earlier epochs are not shown".to_owned(),
        };
        [html! { (span.epoch) }, block_link(span.start), began, html! { (changes) }]
    };
    table("Each epoch has one set of validators", columns, spans.iter().enumerate().map(row))
}

/// Who came, went, or has other keys.
fn changes(before: &ValidatorSet, after: &ValidatorSet) -> String {
    let mut changes = Vec::new();
    for seat in after.validators() {
        match before.seat_of(seat.identity) {
            None => changes.push(format!("{} came", shown(&seat.name))),
            Some((_, old)) if old.consensus != seat.consensus => {
                changes.push(format!("{} has new keys", shown(&seat.name)))
            }
            Some(_) => {}
        }
    }
    let gone = before.validators().iter().filter(|seat| after.seat_of(seat.identity).is_none());
    changes.extend(gone.map(|seat| format!("{} went", shown(&seat.name))));
    if changes.is_empty() { "none".to_owned() } else { changes.join(", ") }
}

fn convictions(evidence: &[EvidenceView], spans: &[Span]) -> Markup {
    if evidence.is_empty() {
        return html! { p { "None: this node knows of no validator that has contradicted itself." } };
    }
    let row = |one: &EvidenceView| {
        let set = spans.iter().find(|span| span.epoch == one.epoch).map(|span| &span.set);
        [validator(one.validator, set), html! { (one.epoch) }, html! { "two of a kind: " (one.kind) }]
    };
    html! {
        p.badge.bad { "✗ Somebody has signed what contradicts itself. The files are in the node's folder, " code { "data/evidence" } "." }
        (table("Whom signatures convict", [text("Validator"), number("Epoch"), text("Signed twice")], evidence.iter().map(row)))
    }
}
