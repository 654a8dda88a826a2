//! The account page, `/explorer/accounts/{address}`.
//!
//! It shows the account's keys, roles, quota, balances and transaction history.

use crate::components::error_page::PageError;
use crate::components::formatting::{amount, as_of, asset_link, full, organisation_link};
use crate::components::instructions_and_events::{role_names, state};
use crate::components::layout::{self, number, table, text};
use crate::context::Explorer;
use crate::extractors::{Segment, UrlQuery, parse_id};
use crate::pages::transaction_list::{PageQuery, history};
use crate::pages::{shared_folder, verify};
use axum::extract::State;
use maud::{Markup, html};
use quorate_ledger::Reader;
use quorate_rpc_types::state::{Account, AccountView, BalanceView};
use quorate_types::text::shown;
use quorate_types::{AccountId, Height};

pub(crate) async fn page(
    State(explorer): State<Explorer>,
    Segment(address): Segment,
    UrlQuery(query): UrlQuery<PageQuery>,
) -> Result<Markup, PageError> {
    let address: AccountId = parse_id("address", &address)?;
    let answer = explorer.backend.account(Account::new(address)).await?;
    let account = &answer.value;
    let path = format!("/explorer/accounts/{address}");
    let held = balances(explorer.reader(), account);
    let data = format!("account = {address} AND type = 'data_put'");
    let data = serde_urlencoded::to_string([("query", data)]).unwrap_or_default();
    let past = history(&explorer, &path, &format!("account = {address}"), query.before).await?;
    Ok(layout::page(
        "Account",
        &html! {
            h1 { "Account" @if let Some(name) = explorer.names.of_account(address) { " " q { (shown(name)) } } }
            @if shared_folder::is_folder(explorer.reader(), address) {
                p { "This account is a shared folder. " a href={ "/explorer/folders/" (address) } { "Browse its files" } "." }
            }
            (facts(account, answer.height))
            p.neighbours {
                a href={ "/v1/accounts/" (address) } { "JSON" }
                (verify::links("account", &format!("address={address}")))
                a href={ "/explorer/transactions?" (data) } { "Transactions that wrote data" }
            }
            h2 { "Balances" }
            (held)
            h2 { "Transaction history" }
            (past)
        },
    ))
}

fn facts(account: &AccountView, height: Height) -> Markup {
    let mut rows = vec![
        ("Address", full(&account.address.to_string())),
        ("Address (bech32m)", full(&account.bech32m)),
        ("Status", html! { (state(account.status)) }),
        ("Roles", html! { (role_names(account.roles)) }),
        ("Signing keys", keys(account)),
        ("Remaining quota", html! { (account.quota.work_left) " work units" }),
        ("State storage used", html! { (account.quota.state_bytes) " bytes" }),
        ("Next nonce", html! { (account.nonce) }),
        ("As of", as_of(height)),
    ];
    if let Some(organisation) = account.organisation {
        rows.push(("Organisation", organisation_link(organisation)));
    }
    layout::facts(&rows)
}

fn keys(account: &AccountView) -> Markup {
    if account.keys.is_empty() {
        return html! { "the original key (the public key that is this account's address)" };
    }
    html! {
        "Signatures from these keys must reach a total weight of " (account.threshold) ":"
        @for key in &account.keys { div { (full(&key.key.to_string())) ", weight " (key.weight) } }
    }
}

/// What it holds, each asset by its symbol and with its decimals.
fn balances(reader: &Reader, account: &AccountView) -> Markup {
    if account.balances.is_empty() {
        return html! { p { "This account holds no assets." } };
    }
    let row = |balance: &BalanceView| {
        let frozen = if balance.frozen { " (frozen)" } else { "" };
        [asset_link(balance.asset), html! { (amount(reader, balance.amount, balance.asset)) (frozen) }]
    };
    let rows = account.balances.iter().map(row);
    html! {
        (table("Assets held by this account", [text("Asset"), number("Amount")], rows))
        @if account.holdings as usize > account.balances.len() {
            p {
                "This account holds " (account.holdings) " assets in addition to the native asset. Only the first "
                (account.balances.len()) " balances are shown."
            }
        }
    }
}
