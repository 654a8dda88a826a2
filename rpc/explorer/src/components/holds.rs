//! Links to holds, and formats their parties, deadlines and states. A hold is an amount that the escrow contract keeps
//! until it is claimed, released or refunded, and then paid out.

use crate::components::formatting::{second, short};
use crate::components::labels::Labels;
use maud::{Html, html};
use quorate_rpc_types::system_state::{HoldView, PartyView, deadline_time};
use quorate_types::state::HoldState;
use quorate_types::{TimestampMs, Word};

pub(crate) fn hold_link(id: Word) -> Html {
    html! { a href={ "/explorer/holds/" (id) } { (short(&id.to_string())) } }
}

/// Links to the account that a system contract knows by its Ethereum address, if that account is known.
pub(crate) fn party(labels: &Labels<'_>, party: PartyView) -> Html {
    party.account.map_or_else(|| short(&party.ethereum_address.checksummed()), |id| labels.account(id))
}

/// Shows a deadline. The API reports every deadline that is too late for a date as the latest date that it can express.
pub(crate) fn deadline(time: TimestampMs) -> Html {
    html! { span.moment { (second(time)) } @if time == deadline_time(u64::MAX) { " or later" } }
}

pub(crate) const fn state_name(state: HoldState) -> &'static str {
    match state {
        HoldState::Open => "open",
        HoldState::Claimed => "claimed",
        HoldState::Released => "released",
        HoldState::Refunded => "refunded",
    }
}

/// Shows a hold's decision and payment as of the block time `now`.
pub(crate) fn state_tag(hold: &HoldView, now: TimestampMs) -> Html {
    let name = state_name(hold.state);
    html! {
        @if hold.paid { span.tag.ok { (name) " and paid" } }
        @else if hold.remaining.0 == 0 { span.tag.warn { "emptied by force" } }
        @else if hold.state != HoldState::Open { span.tag.warn { (name) ", not paid" } }
        @else if now >= hold.deadline_ms { span.tag.warn { "expired" } }
        @else { span.tag { (name) } }
    }
}
