//! Shows the amounts and the transfers of ERC-20 and ERC-721 tokens.

use crate::components::decoded::{address_cell, contract_path, linked_asset};
use crate::components::formatting::{clipped, count, grouped, shortened};
use crate::components::labels::Labels;
use crate::components::layout::{number, table, text};
use crate::token_transfers::{Transfer, with_decimals};
use maud::{Html, html};
use quorate_types::receipt::{Event, Receipt};
use quorate_types::{Address, Amount, Word};

/// The maximum number of token transfers that a transaction's page shows.
const TRANSFERS_MAX: usize = 50;
/// The number of characters that a page shows of a token's symbol.
const SYMBOL_CHARACTERS: usize = 24;

/// Shows the symbol that a token gives itself, if it is known.
pub(crate) fn symbol(labels: &Labels<'_>, token: Address) -> Option<Html> {
    let symbol = labels.decoder.tokens.get(&token)?.symbol.as_ref()?;
    Some(html! { bdi { (clipped(symbol, SYMBOL_CHARACTERS)) } })
}

/// Shows an amount of a Solidity token with its symbol. Without known decimals, it is in the smallest unit.
pub(crate) fn amount(labels: &Labels<'_>, token: Address, value: Word) -> Html {
    let decimals = labels.decoder.tokens.get(&token).and_then(|token| token.decimals);
    html! {
        strong { (grouped(&with_decimals(value, decimals.unwrap_or(0)))) }
        @if decimals.is_none() { " base units" }
        @if let Some(symbol) = symbol(labels, token) { " " (symbol) }
    }
}

/// Returns the sender, the receiver and the amount of a transfer as table cells.
pub(crate) fn cells(labels: &Labels<'_>, transfer: &Transfer) -> [Html; 3] {
    let party = |address: Address, otherwise: &str| {
        html! { @if address == Address::default() { span.tag { (otherwise) } } @else { (address_cell(labels, address)) } }
    };
    let token = transfer.token;
    let value = match linked_asset(labels, token).zip(transfer.value.to_u128()) {
        Some((asset, value)) => labels.amount_cell("", Amount(value), asset),
        None => html! {
            @if transfer.is_unique {
                strong { "Token " (with_decimals(transfer.value, 0)) }
                @if let Some(symbol) = symbol(labels, token) { " " (symbol) }
            } @else { (amount(labels, token, transfer.value)) }
            // Any contract can claim any symbol.
            " " small.line { "contract " a href=(contract_path(token)) { (shortened(&token.checksummed())) } }
        },
    };
    [party(transfer.from, "Minted"), party(transfer.to, "Burned"), value]
}

/// Shows the transfers that the logs of a transaction report, if there are any.
pub(crate) fn transfers_section(labels: &Labels<'_>, receipt: &Receipt) -> Option<Html> {
    let logs = receipt.events.iter().flat_map(Event::logs);
    let mut transfers = logs.filter_map(Transfer::of);
    let rows: Vec<_> = transfers.by_ref().take(TRANSFERS_MAX).map(|one| cells(labels, &one)).collect();
    if rows.is_empty() {
        return None;
    }
    let more = transfers.count();
    Some(html! {
        h2 #token-transfers { "Token transfers" }
        (table("As reported by Transfer logs, in order", [text("From"), text("To"), number("Amount")], rows))
        @if more > 0 { p { "The transaction's JSON has " (count(more, "more transfer")) "." } }
    })
}
