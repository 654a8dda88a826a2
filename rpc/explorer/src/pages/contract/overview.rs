//! The contract page, `/explorer/contracts/{address}`, with the contract's creator, balances, code and transactions.

use super::header::{header, open};
use crate::components::decoded::{address, contract_path, linked_asset};
use crate::components::error_page::section;
use crate::components::formatting::{block_link, count, full, transaction_link};
use crate::components::instructions_and_events::status_tag;
use crate::components::labels::Labels;
use crate::components::layout;
use crate::components::pager::time_order_links;
use crate::context::Explorer;
use crate::contract_data::code::{Contract, Proxy};
use crate::contract_data::history::{Creation, Origin, creation, transactions_of};
use crate::contract_data::publications::{Found, PublicationFinder};
use crate::error::{ExplorerError, Result};
use crate::extractors::Segment;
use crate::filters::Filters;
use crate::pages::{account, token_balances, transaction_list, verify};
use axum::response::{IntoResponse, Redirect, Response};
use maud::{Html, html};
use quorate_rpc_types::state::Account;
use quorate_types::contracts::PREINSTALLED;
use quorate_types::state::AccountStatus;

pub(crate) async fn page(explorer: Explorer, Segment(text): Segment, filters: Filters) -> Result<Response> {
    if let Some(asset) = text.parse().ok().and_then(|address| linked_asset(&explorer.labels(), address)) {
        return Ok(Redirect::to(&format!("/explorer/assets/{asset}")).into_response());
    }
    let contract = open(&explorer, &text).await?;
    let at = contract.address;
    let path = contract_path(contract.address);
    let transactions = match explorer.call(&transactions_of(at, filters.order()?, filters.cursor())).await {
        Err(error @ ExplorerError::BadParameters(_)) => return Err(error),
        Err(error) => Err(error),
        Ok(page) => Ok(transaction_list::results(&explorer, &path, &filters, page, None).await),
    };
    let top = match filters.cursor() {
        Some(_) => html! {},
        None => summary(&explorer, contract, &filters).await?,
    };
    let body = html! {
        (header(&explorer, at, &filters, "Overview"))
        (top)
        h2 #history { "Transactions" }
        p.note {
            "These transactions created the contract, called it directly, or have one of its logs. Its "
            a href={ "/explorer/accounts/" (at.account()) } { "account page" }
            " has the movements of its balances and its statements."
        }
        (time_order_links(&path, &filters))
        (section("Cannot load the transactions", transactions))
    };
    Ok(layout::page("Contract", &body).into_response())
}

async fn summary(explorer: &Explorer, contract: Contract, filters: &Filters) -> Result<Html> {
    let answer = explorer.api.account(Account::new(contract.address.account())).await?;
    let tokens = token_balances::preview(explorer, contract.address.account()).await;
    let created = creation(explorer, contract.address).await.ok().flatten();
    let found = PublicationFinder::new(explorer, filters.parse("publisher")?).find_source(&contract).await;
    let source = filters.only(&["publisher"]).url(&format!("{}/source", contract_path(contract.address)));
    let render = move |labels: &Labels<'_>| {
        let status = answer.value.status;
        let abi = match labels.system_name(contract.address) {
            Some(_) => html! { a href=(source) { "Defined by the protocol" } },
            None => section("Cannot load them", found.map(|found| publication(labels, &found, &source))),
        };
        let mut rows = vec![
            ("Status", status_tag(status)),
            ("Creator", creator(labels, &contract, created.as_ref())),
            ("ABI and source", abi),
            ("Code hash", full(&contract.code_hash.to_string())),
        ];
        if let Some((implementation, proxy)) = contract.implementation {
            let link = address(labels, implementation);
            let row = match proxy {
                Proxy::Clone => ("Proxy for", html! { (link) " (EIP-1167)" }),
                Proxy::Slot => (
                    "Possible proxy",
                    html! {
                        "Its storage names " (link) " as its implementation (EIP-1967). "
                        "It was not checked that it forwards calls."
                    },
                ),
            };
            rows.insert(1, row);
        }
        html! {
            @if status == AccountStatus::Frozen {
                p.badge.warn { "⚠ A chain admin has frozen this contract. It can be read, but cannot change anything." }
            }
            div.columns {
                section #balances { h2 { "Balances" } (account::balances(labels, &answer)) (tokens) }
                section {
                    h2 { "Details" }
                    (layout::facts(&rows))
                    p.neighbours {
                        a href={ "/v1/contracts/" (contract.address) "/code" } { "Code as JSON" }
                        (verify::links("contract_code", &format!("address={}", contract.address)))
                    }
                }
            }
            details {
                summary { "Code (" (count(contract.code.len(), "byte")) ")" }
                pre { (hex::encode_prefixed(&contract.code)) }
            }
        }
    };
    explorer.render(render).await
}

fn creator(labels: &Labels<'_>, contract: &Contract, creation: Option<&Creation>) -> Html {
    let is_installed = labels.system_name(contract.address).is_some()
        || PREINSTALLED.iter().any(|(address, _)| *address == contract.address);
    html! {
        @if let Some(Creation { transaction, actor, origin }) = creation {
            @match origin {
                Origin::Deployment => {},
                Origin::Call(factory) => { "a call of " (address(labels, *factory)) " by " },
                Origin::Constructor => { "other code, during the deployment of another contract by " },
            }
            (labels.account(*actor)) " in transaction " (transaction_link(transaction.id))
            ", block " (block_link(transaction.height))
        } @else if is_installed {
            "none, because the chain installed this contract"
        } @else { "unknown, because the creation is not in the history that this node could search" }
    }
}

fn publication(labels: &Labels<'_>, found: &Found, source: &str) -> Html {
    html! {
        @if let Some(used) = &found.used {
            a href=(source) { @if used.matches_hash() { "Matches the hash in the code" } @else { "Not checked" } }
            ", published by " (labels.account(used.publisher))
        } @else {
            a href=(source) { @if found.publishers.is_empty() { "Not published" } @else { "Only unchecked publications" } }
        }
    }
}
