//! Explains the arguments and errors of the contracts whose code is part of the protocol: the registry of members and
//! settings, the escrow with its holds (locked amounts), and the ERC-20 interfaces of the ledger's assets.

use crate::components::formatting::readable;
use crate::components::holds::{deadline, hold_link, state_name};
use crate::components::labels::Labels;
use maud::{Html, html};
use quorate_abi::{Abi, Argument};
use quorate_rpc_types::operations::explain_system_error;
use quorate_rpc_types::system_state::deadline_time;
use quorate_types::contracts::selector;
use quorate_types::state::{HoldState, Powers};
use quorate_types::{AccountId, Address, OrganisationId, Word};

/// Returns the ABI that protocol version 4 defines for an address, if the chain has that version.
pub(crate) fn built_in_abi(labels: &Labels<'_>, address: Address) -> Option<&'static Abi> {
    Abi::built_in(address).filter(|_| labels.has_system_contracts())
}

/// Shows an argument of a built-in ABI with its meaning, or returns `None` if its plain value is enough.
pub(crate) fn argument(labels: &Labels<'_>, argument: &Argument) -> Option<Html> {
    let value = argument.value.as_str()?;
    let word = || value.parse::<Word>().ok();
    Some(match (argument.kind.as_str(), argument.name.as_str()) {
        ("bytes32", "hold" | "organisation" | "from" | "to") if word()? == Word::ZERO => html! { "none" },
        ("bytes32", "id" | "hold") => hold_link(word()?),
        ("bytes32", "account") => labels.account(AccountId(word()?.0)),
        ("bytes32", "organisation" | "from" | "to") => labels.organisation(OrganisationId(word()?.0)),
        ("bytes32", "name") => {
            let name = word()?.0;
            let last = name.iter().rposition(|byte| *byte != 0)?;
            html! { bdi { (readable(&name[..=last])) } }
        }
        ("uint8", "powers" | "granted" | "renounced") => {
            html! { (value) " (" (Powers::from_bits(value.parse().ok()?)?) ")" }
        }
        ("uint8", "state") => {
            html! { (value) " (" (state_name(HoldState::from_number(value.parse().ok()?)?)) ")" }
        }
        ("uint64", "deadline") => html! { (value) " (" (deadline(deadline_time(value.parse().ok()?))) ")" },
        _ => return None,
    })
}

/// Explains revert data that built-in code has returned, as the continuation of a sentence.
pub(crate) fn error_meaning(data: &[u8]) -> Html {
    html! {
        @if data == selector("TrialSucceeded()") { ", which is expected: the escrow has tested a payment and undone it" }
        @else if let Some(meaning) = explain_system_error(data) { ", which means that " (meaning) }
    }
}
