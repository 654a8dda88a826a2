//! The pages for a visitor whose credential is limited to some accounts.
//!
//! They show only the results of API calls, which apply the limit. They must not read accounts or blocks from the ledger.

use crate::components::account_header::account_header;
use crate::components::actions;
use crate::components::error_page::{notice, with_form};
use crate::components::formatting::{full, moment};
use crate::components::forms::{asset_field, form, order_field, period_fields};
use crate::components::instructions_and_events::status_tag;
use crate::components::labels::Labels;
use crate::components::layout;
use crate::components::transaction_table::{movements, unmoved_amounts};
use crate::context::Explorer;
use crate::error::Result;
use crate::extractors::{Segment, parse_id};
use crate::filters::{Filters, PAGE, TRAIL};
use crate::pages::{account, account_list, transaction_list};
use axum::response::Response;
use maud::{Html, html};
use quorate_rpc_types::block::{TransactionAnswer, Tx};
use quorate_rpc_types::state::Account;
use quorate_types::AccountId;
use quorate_types::state::AccountStatus;
use serde_json::json;

const TITLE: &str = "Your accounts";

/// Lists the visitor's accounts, in place of the overview.
pub(crate) async fn list(explorer: Explorer, filters: Filters) -> Response {
    let top =
        html! { h1 { (TITLE) } p { "Choose an account to see its balances, transactions and statements." } };
    with_form(TITLE, &top, account_list::list(&explorer, "/explorer", &filters, None).await)
}

/// Shows the balances and the transaction history of one of the visitor's accounts.
pub(crate) async fn one(explorer: Explorer, Segment(text): Segment, filters: Filters) -> Result<Html> {
    let address: AccountId = parse_id("address", &text)?;
    let answer = explorer.call(&Account::new(address)).await?;
    let status = answer.value.status;
    let balances = explorer.render(move |labels| account::balances(labels, &answer)).await?;
    let path = format!("/explorer/accounts/{address}");
    let filters = filters.only(&["asset", "from", "to", "order", "before", "after", PAGE, TRAIL]);
    let found = transaction_list::search(&explorer, &filters.clone().with("account", address)).await;
    let history = match found {
        Ok(page) => transaction_list::results(&explorer, &path, &filters, page, Some(address)).await,
        Err(error) => notice("Cannot load the transactions", &error),
    };
    let assets = explorer.asset_ids().await;
    let labels = explorer.labels();
    let fields = html! {
        (asset_field(&labels, &filters, assets.as_deref(), Some("All assets")))
        (period_fields(&filters)) (order_field(&filters))
    };
    let body = html! {
        (account_header(&labels, address, "Account"))
        @if status != AccountStatus::Active { p { "This account is " (status_tag(status)) "." } }
        section #balances { h2 { "Balances" } (balances) }
        h2 #history { "Transaction history" }
        (form(&format!("{path}#history"), "Filter", &fields))
        (history)
    };
    Ok(layout::page("Account", &body))
}

/// Shows the part of a transaction that concerns the visitor's accounts.
pub(crate) async fn transaction(explorer: Explorer, Segment(id): Segment) -> Result<Html> {
    let answer = explorer.call_with::<Tx>(json!({ "id": id })).await?.value;
    let body = explorer.render(move |labels| describe(labels, &answer)).await?;
    Ok(layout::page("Transaction", &body))
}

fn describe(labels: &Labels<'_>, answer: &TransactionAnswer) -> Html {
    let committed = &answer.committed;
    let moved = answer.movements();
    let outcome = html! {
        @if let Some(error) = committed.receipt.error { span.bad { "✗ failed: " (error) } }
        @else { span.ok { "✓ success" } }
    };
    let actions = actions::cell(labels, answer.actions().iter());
    html! {
        h1 { "Transaction" }
        p.subtitle { (full(&committed.id.to_string())) }
        (layout::facts(&[
            ("Result", outcome),
            ("Time", moment(answer.timestamp_ms)),
            ("Block", html! { (committed.height) }),
            ("Sender", labels.account(answer.transaction.account)),
        ]))
        @if !moved.is_empty() { (movements(labels, &moved)) }
        (unmoved_amounts(labels, &answer.unmoved()))
        (actions)
        p.note { "This page shows only the parts of the transaction that concern your accounts." }
    }
}
