//! The heading and the tabs that the pages of an account share.

use crate::components::formatting::full;
use crate::components::labels::Labels;
use crate::components::layout::tabs;
use maud::{Html, html};
use quorate_rpc_types::address::visible;
use quorate_types::AccountId;

/// Shows an account's name and address, and marks the tab that is named `current`.
pub(crate) fn account_header(labels: &Labels<'_>, address: AccountId, current: &str) -> Html {
    let path = format!("/explorer/accounts/{address}");
    let places = [
        ("Account", path.clone()),
        ("Statement", format!("{path}/statement")),
        ("Data entries", format!("{path}/data")),
    ];
    let places: Vec<_> = places
        .into_iter()
        .chain(labels.has_contracts().then(|| ("Tokens", format!("{path}/tokens"))))
        .chain(labels.has_system_contracts().then(|| ("Holds", format!("{path}/holds"))))
        .chain(labels.contract(address).map(|_| ("Contract", labels.account_path(address))))
        .collect();
    // A visitor who may see only some accounts gets only the tabs "Account" and "Statement".
    let places = if labels.is_limited { &places[..2] } else { &places[..] };
    html! {
        h1 { (current) @if let Some(name) = labels.account_name(address) { " · " bdi { (name) } } }
        p.subtitle { (full(&visible(address))) }
        (tabs("Account", places, current))
    }
}
