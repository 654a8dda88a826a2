//! The balances of an address in Solidity tokens, for its own page and for the page of its tokens.

use crate::components::decoded::contract_path;
use crate::components::error_page::section;
use crate::components::formatting::short;
use crate::components::labels::Labels;
use crate::components::layout::{number, table, text};
use crate::components::tokens::{amount, symbol};
use crate::context::Explorer;
use crate::contract_data::holdings::{Holding, Holdings, holdings};
use crate::decoder::Decoder;
use crate::filters::Filters;
use crate::token_transfers::with_decimals;
use maud::{Html, html};
use quorate_types::AccountId;
use quorate_types::contracts::account_address;

/// Shows an account's Solidity tokens beside its balances, if it has any.
pub(super) async fn preview(explorer: &Explorer, id: AccountId) -> Html {
    if !explorer.labels().has_contracts() {
        return html! {};
    }
    let shown = async {
        let held = holdings(explorer, account_address(id), &Filters::default()).await?;
        let decoder = decoder_of(&held);
        let render = move |labels: &Labels<'_>| {
            html! {
                @if !held.found.is_empty() { h3 { "Solidity tokens" } (balances(labels, &held)) }
                @if held.is_cut {
                    p.note { "It may hold further " a href={ "/explorer/accounts/" (id) "/tokens" } { "Solidity tokens" } "." }
                }
            }
        };
        explorer.render_decoded(decoder, render).await
    };
    section("Cannot list its Solidity tokens", shown.await)
}

pub(super) fn decoder_of(held: &Holdings) -> Decoder {
    let mut decoder = Decoder::default();
    decoder.tokens.extend(held.found.iter().map(|holding| (holding.address, holding.token.clone())));
    decoder
}

pub(super) fn balances(labels: &Labels<'_>, held: &Holdings) -> Html {
    let row = |holding: &Holding| {
        let token = holding.address;
        [
            html! {
                a href=(contract_path(token)) {
                    @if let Some(symbol) = symbol(labels, token) { span.name { (symbol) } " " }
                    (short(&token.checksummed()))
                }
            },
            html! { @if holding.is_unique { "ERC-721" } @else { "ERC-20" } },
            match holding.balance {
                Some(balance) if holding.is_unique => html! { strong { (with_decimals(balance, 0)) } },
                Some(balance) => amount(labels, token, balance),
                None => html! { "not reported" },
            },
        ]
    };
    let columns = [text("Token"), text("Standard"), number("Balance")];
    html! {
        (table("Current balances, as each token's contract reports them", columns, held.found.iter().map(row)))
        p.note {
            "Symbols, balances and transfers are each contract's own claim. Anybody can deploy a token with any symbol and "
            "report a transfer from or to any address, so check the contract's address."
        }
    }
}
