//! The Solidity tokens of an address with their transfers, `/explorer/accounts/{address}/tokens`.
//!
//! A token can be sent to any Ethereum address, so this page also exists for an address without an account.

use crate::components::account_header::account_header;
use crate::components::error_page::with_form;
use crate::components::formatting::full;
use crate::components::forms::missing_history;
use crate::components::labels::Labels;
use crate::components::pager::{Pager, time_order_links};
use crate::context::Explorer;
use crate::contract_data::holdings::{holdings, transfer_with, transfers_of};
use crate::error::Result;
use crate::extractors::{Segment, parse_id};
use crate::filters::Filters;
use crate::pages::contract::logs::{groups, transfer_table};
use crate::pages::token_balances::{balances, decoder_of};
use axum::response::Response;
use maud::{Html, html};
use quorate_rpc::ApiError;
use quorate_rpc_types::state::Account;
use quorate_types::contracts::account_address;
use quorate_types::{AccountId, Address};

pub(crate) async fn page(explorer: Explorer, Segment(text): Segment, filters: Filters) -> Result<Response> {
    let id: AccountId = parse_id("address", &text)?;
    let (holder, top) = match (explorer.api.account(Account::new(id)).await, id.wallet_address()) {
        (Ok(_), _) => (account_address(id), account_header(&explorer.labels(), id, "Tokens")),
        (Err(ApiError::NotFound { .. }), Some(holder)) => (holder, header_without_account(holder)),
        (Err(error), _) => return Err(error.into()),
    };
    let path = format!("/explorer/accounts/{id}/tokens");
    Ok(with_form("Tokens", &top, lists(&explorer, path, holder, filters).await))
}

fn header_without_account(holder: Address) -> Html {
    html! {
        h1 { "Tokens" }
        p.subtitle { (full(&holder.checksummed())) }
        p { "This address has no account on the chain, but Solidity tokens can still be sent to it." }
    }
}

async fn lists(explorer: &Explorer, path: String, holder: Address, filters: Filters) -> Result<Html> {
    let call = transfers_of(holder, &filters)?;
    let (groups, page) = groups(explorer, &call, move |log| transfer_with(holder, log).is_some()).await?;
    let held = holdings(explorer, holder, &filters).await?;
    let decoder = decoder_of(&held);
    let render = move |labels: &Labels<'_>| {
        html! {
            (missing_history(page.first_block))
            @if held.is_cut || filters.cursor().is_some() {
                p.badge.warn {
                    "⚠ Incomplete: these tokens come from only a part of the address's transfers, starting with those on this "
                    "page. The other pages of transfers may show further tokens."
                }
            }
            @if groups.is_empty() {
                p { "No transfers of Solidity tokens found" @if page.next.is_some() { " in the blocks searched so far" } "." }
            } @else {
                (balances(labels, &held))
                h2 #transfers { "Token transfers" }
                (time_order_links(&path, &filters))
                (transfer_table(labels, &groups))
            }
            (Pager::by_time(&path, &filters, page.next.as_deref(), !groups.is_empty()))
        }
    };
    explorer.render_decoded(decoder, render).await
}
