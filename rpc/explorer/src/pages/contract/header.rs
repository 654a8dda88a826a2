//! Opens the contract in a page's path, and shows the heading and the tabs that its pages share.

use crate::components::decoded::contract_path;
use crate::components::formatting::full;
use crate::components::layout::tabs;
use crate::context::Explorer;
use crate::contract_data::code::Contract;
use crate::error::{ExplorerError, Result};
use crate::extractors::parse_id;
use crate::filters::Filters;
use maud::{Html, html};
use quorate_ledger::Reader;
use quorate_types::Address;

pub(super) async fn open(explorer: &Explorer, segment: &str) -> Result<Contract> {
    let address: Address = parse_id("address", segment)?;
    let read = move |reader: &Reader| {
        let what = format!("contract at {}", address.checksummed());
        Contract::read(reader, address)?.ok_or(ExplorerError::NotFound { what, height: reader.tip().height })
    };
    explorer.read(read).await
}

/// Shows the contract's address, and marks the tab that is named `current`. The tabs keep the chosen
/// publisher of the contract's ABI.
pub(super) fn header(explorer: &Explorer, address: Address, filters: &Filters, current: &str) -> Html {
    let pages = [
        ("Overview", ""),
        ("Logs", "/logs"),
        ("Token transfers", "/transfers"),
        ("Holders", "/holders"),
        ("ABI and source", "/source"),
    ];
    let kept = filters.only(&["publisher"]);
    let places = pages.map(|(name, suffix)| (name, kept.url(&format!("{}{suffix}", contract_path(address)))));
    let held = ("Tokens held", format!("/explorer/accounts/{}/tokens", address.account()));
    let places: Vec<_> = places.into_iter().chain([held]).collect();
    html! {
        h1 { "Contract" @if let Some(name) = explorer.labels().system_name(address) { " · " (name) } }
        p.subtitle { (full(&address.checksummed())) }
        (tabs("Contract", &places, current))
    }
}
