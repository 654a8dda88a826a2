//! Describes actions, which are the operations that the logs of built-in contracts report. Examples are a forced
//! transfer with its reason, and a change of a hold (an amount in escrow) with its payer and beneficiary.

use crate::components::formatting::count;
use crate::components::holds::{deadline, hold_link, party};
use crate::components::labels::Labels;
use maud::{Html, html};
use quorate_rpc_types::movements::{Action, ActionKind};
use quorate_rpc_types::system_state::PartyView;
use quorate_types::AccountId;
use quorate_types::receipt::Event;
use quorate_types::state::{StateKey, StateValue};
use quorate_types::text::shown;

/// The number of actions that a list or a statement shows in one table cell.
const ACTIONS_IN_CELL: usize = 4;
/// The number of actions that a transaction's page shows, which is enough for one in each instruction.
const ACTIONS_ON_PAGE: usize = quorate_types::limits::INSTRUCTIONS_MAX;

/// Shows the actions of a transaction on its own page, if there are any.
pub(crate) fn section(labels: &Labels<'_>, sender: AccountId, events: &[Event]) -> Option<Html> {
    let actions = Action::all_of(sender, events);
    if actions.is_empty() {
        return None;
    }
    Some(html! {
        h2 #actions { "Actions" }
        div.card { (first(labels, actions.iter(), ACTIONS_ON_PAGE)) }
    })
}

/// Shows actions in a table cell.
pub(crate) fn cell<'a>(labels: &Labels<'_>, actions: impl Iterator<Item = &'a Action>) -> Html {
    first(labels, actions, ACTIONS_IN_CELL)
}

fn first<'a>(labels: &Labels<'_>, mut actions: impl Iterator<Item = &'a Action>, limit: usize) -> Html {
    html! {
        @for action in actions.by_ref().take(limit) { div.action { (describe(labels, action.clone())) } }
        @let more = actions.count();
        @if more > 0 { div.action { "The transaction has " (count(more, "more action")) "." } }
    }
}

fn describe(labels: &Labels<'_>, mut action: Action) -> Html {
    action.identify(&mut |address| match labels.entry(StateKey::Link(address))? {
        StateValue::Link(id) => Some(id.0),
        _ => None,
    });
    let role = |words: &str, one: Option<PartyView>| html! { @if let Some(one) = one { (words) (party(labels, one)) } };
    let (from, to) = match action.kind {
        ActionKind::AccountLeft => (" ", " to "),
        _ if action.hold.is_none() => (" from ", " to "),
        ActionKind::ForcedTransfer | ActionKind::HoldPaid => (", payer ", ", paid to "),
        _ => (", payer ", ", beneficiary "),
    };
    html! {
        span.tag.warn[action.kind == ActionKind::ForcedTransfer] { (title(action.kind)) }
        @if let Some((amount, asset)) = action.amount.zip(action.asset) {
            " " (labels.amount(amount, asset))
            @if action.hold.is_some() { "," }
        }
        @if let Some(hold) = action.hold { " hold " (hold_link(hold)) }
        (role(from, action.from))
        (role(", beneficiary ", action.beneficiary))
        (role(to, action.to))
        (role(", arbiter ", action.arbiter))
        (role(", forced by ", action.by))
        @if let Some(time) = action.deadline_ms { ", deadline " (deadline(time)) }
        @if let Some(reason) = &action.reason { div { "Reason: " q { bdi.memo { (shown(reason)) } } } }
    }
}

const fn title(kind: ActionKind) -> &'static str {
    match kind {
        ActionKind::ForcedTransfer => "Forced transfer",
        ActionKind::TokenMinted => "Minted",
        ActionKind::TokenBurned => "Burned",
        ActionKind::HoldCreated => "Hold created",
        ActionKind::HoldClaimed => "Hold claimed",
        ActionKind::HoldReleased => "Hold released",
        ActionKind::HoldRefunded => "Hold refunded",
        ActionKind::HoldPaid => "Hold paid",
        ActionKind::AccountLeft => "Left its organisation",
        _ => kind.name(),
    }
}
