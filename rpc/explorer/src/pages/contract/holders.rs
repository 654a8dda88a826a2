//! The holders of a Solidity token, `/explorer/contracts/{address}/holders`, computed from its `Transfer` logs.

use super::header::{header, open};
use crate::components::decoded::address_cell;
use crate::components::error_page::with_form;
use crate::components::formatting::{as_of, count};
use crate::components::forms::missing_history;
use crate::components::labels::Labels;
use crate::components::layout::{number, table, text};
use crate::components::tokens::amount;
use crate::context::Explorer;
use crate::contract_data::publications::PublicationFinder;
use crate::contract_data::tokens::{Holders, holders};
use crate::error::Result;
use crate::extractors::Segment;
use crate::filters::Filters;
use crate::token_transfers::with_decimals;
use axum::response::Response;
use maud::{Html, html};
use quorate_types::{Address, Word};
use std::cmp::Reverse;

/// The maximum number of holders that the page shows.
const HOLDERS_MAX: usize = 100;

pub(crate) async fn page(explorer: Explorer, Segment(text): Segment, filters: Filters) -> Result<Response> {
    let token = open(&explorer, &text).await?.address;
    Ok(with_form("Holders", &header(&explorer, token, &filters, "Holders"), list(&explorer, token).await))
}

async fn list(explorer: &Explorer, token: Address) -> Result<Html> {
    let found = holders(explorer, token).await?;
    let tokens = if found.transfers > 0 { vec![token] } else { Vec::new() };
    let decoder = PublicationFinder::new(explorer, None).decoder(Vec::new(), tokens).await;
    let render = move |labels: &Labels<'_>| {
        html! {
            (missing_history(found.first_block))
            @if found.is_cut {
                p.badge.warn {
                    "⚠ Incomplete: one request cannot read all of this contract's history. The balances include only "
                    "its first " (count(found.transfers, "transfer")) ", and ignore all later ones."
                }
            }
            @if found.balances.is_inconsistent {
                p.badge.warn { "⚠ Unreliable: the logs do not add up, for example because a holder sent more than it received." }
            }
            @if found.transfers == 0 { p { "No Transfer logs found." } } @else { (ranking(labels, token, &found)) }
            p.note {
                "This list adds up the contract's own ERC-20 or ERC-721 Transfer logs. It does not read the contract's "
                "storage, so it is wrong for a token that changes balances without such logs or reports false ones. "
                "The function " code { "balanceOf" } " returns the balance that counts."
            }
        }
    };
    explorer.render_decoded(decoder, render).await
}

fn ranking(labels: &Labels<'_>, token: Address, found: &Holders) -> Html {
    let mut all: Vec<_> =
        found.balances.by_holder.iter().filter(|(_, value)| **value != Word::ZERO).collect();
    all.sort_by_key(|(_, value)| Reverse(**value));
    let row = |(holder, value): &(&Address, &Word)| {
        // `is_unique` marks an ERC-721 token, whose balances count tokens.
        let balance = if found.balances.is_unique {
            html! { strong { (with_decimals(**value, 0)) } }
        } else {
            amount(labels, token, **value)
        };
        [address_cell(labels, **holder), balance]
    };
    let caption = format!("{}, largest balance first", count(all.len(), "holder"));
    html! {
        (table(&caption, [text("Holder"), number("Balance")], all.iter().take(HOLDERS_MAX).map(row)))
        p {
            "Computed from " (count(found.transfers, "transfer")) " up to " (as_of(found.height)) "."
            @if all.len() > HOLDERS_MAX { " Only the " (HOLDERS_MAX) " largest holders are shown." }
        }
    }
}
