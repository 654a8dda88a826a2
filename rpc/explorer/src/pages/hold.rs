//! The page of a hold, `/explorer/holds/{id}`. A hold is an amount that the escrow contract keeps until it goes to its
//! beneficiary or back to its payer.

use crate::components::formatting::{as_of, full, moment};
use crate::components::holds::{deadline, party, state_tag};
use crate::components::labels::Labels;
use crate::components::layout;
use crate::context::Explorer;
use crate::error::{ExplorerError, Result};
use crate::extractors::{Segment, parse_id};
use crate::filters::Filters;
use crate::pages::{transaction_list, verify};
use axum::http::StatusCode;
use maud::{Html, html};
use quorate_rpc_types::state::StateAnswer;
use quorate_rpc_types::system_state::{HoldOf, HoldView};
use quorate_types::state::HoldState;
use quorate_types::{TimestampMs, Word};

pub(crate) async fn page(
    explorer: Explorer,
    Segment(id): Segment,
    filters: Filters,
) -> Result<(StatusCode, Html)> {
    let id: Word = parse_id("id", &id)?;
    let (status, content) = match explorer.call(&HoldOf::new(id)).await {
        Ok(answer) => (StatusCode::OK, details(&explorer.labels(), &answer)),
        // Old transactions still link to a hold that its payer has deleted.
        Err(ExplorerError::NotFound { height, .. }) => (
            StatusCode::NOT_FOUND,
            html! { p {
                "There is no such hold as of " (as_of(height)) ". It was never created, or its payer has deleted it "
                "after it became empty."
            } },
        ),
        Err(error) => return Err(error),
    };
    let path = format!("/explorer/holds/{id}");
    let found = transaction_list::search(&explorer, &filters.clone().with("hold", id)).await;
    let past = transaction_list::history(&explorer, &path, &filters, found, None).await?;
    let body = html! {
        h1 { "Hold" }
        p { (full(&id.to_string())) }
        (content)
        (verify::json_and_proof(&format!("/v1/holds/{id}"), "hold", &format!("id={id}")))
        h2 #history { "Transaction history" }
        (past)
    };
    Ok((status, layout::page("Hold", &body)))
}

fn details(labels: &Labels<'_>, answer: &StateAnswer<HoldView>) -> Html {
    let hold = &answer.value;
    let none = || html! { "none" };
    let word = |word: Word| full(&word.to_string());
    let mut rows = vec![
        (
            "State",
            html! { (state_tag(hold, answer.timestamp_ms)) " " (possible_outcomes(hold, answer.timestamp_ms)) },
        ),
        ("Payer", party(labels, hold.payer)),
        ("Beneficiary", party(labels, hold.beneficiary)),
        ("Arbiter", hold.arbiter.map_or_else(none, |arbiter| party(labels, arbiter))),
        ("Original amount", labels.amount(hold.amount, hold.asset)),
        ("Still in escrow", labels.amount(hold.remaining, hold.asset)),
        ("Deadline", deadline(hold.deadline_ms)),
        ("SHA-256 digest", hold.digest.map_or_else(none, word)),
    ];
    rows.extend(hold.preimage.map(|preimage| ("Preimage", word(preimage))));
    rows.push(("As of", html! { (as_of(answer.height)) ", " (moment(answer.timestamp_ms)) }));
    html! {
        @if hold.seized.0 > 0 {
            p.badge.warn { "⚠ Forced transfers have taken " (labels.amount(hold.seized, hold.asset)) " out of this hold." }
        }
        (layout::facts(&rows))
    }
}

/// Explains what can still happen to a hold at the block time `now`.
fn possible_outcomes(hold: &HoldView, now: TimestampMs) -> Html {
    let receiver = if hold.state == HoldState::Refunded { "payer" } else { "beneficiary" };
    html! {
        @if hold.paid { "The escrow has paid the " (receiver) "." }
        @else if hold.remaining.0 == 0 { "Nothing is left to pay." }
        @else if hold.state != HoldState::Open {
            "The decision is final, and any account can make the escrow pay the " (receiver) ". "
            "A pause, a freeze or a missing approval delays that payment."
        }
        @else if now >= hold.deadline_ms { "The deadline has passed, so any account can refund the hold to the payer." }
        @else {
            @if hold.digest.is_some() { "Before the deadline, the digest's preimage claims the hold for the beneficiary. " }
            @if hold.arbiter.is_some() { "Before the deadline, the arbiter can decide for either party. " }
            "The beneficiary can refund it at any time, and any account can from the deadline."
        }
    }
}
