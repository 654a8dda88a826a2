//! The list of all accounts, `/explorer/accounts`. The organisation page embeds it for its own accounts.

use crate::components::error_page::with_form;
use crate::components::formatting::decimal;
use crate::components::instructions_and_events::{role_names, status_tag};
use crate::components::layout::{number, table, text};
use crate::context::Explorer;
use crate::error::Result;
use crate::filters::Filters;
use crate::listing::{List, Sort};
use axum::response::Response;
use maud::{Html, html};
use quorate_rpc_types::lists::{AccountRow, ListAccounts};
use quorate_types::{AssetId, OrganisationId};

const SORTS: [Sort<AccountRow>; 1] = [Sort {
    parameter: "balance",
    name: "Largest balance first",
    compare: |one, other| other.balance.cmp(&one.balance),
}];

pub(crate) async fn page(explorer: Explorer, filters: Filters) -> Response {
    let list = list(&explorer, "/explorer/accounts", &filters, None).await;
    with_form("Accounts", &html! { h1 { "Accounts" } }, list)
}

/// Shows a page of all accounts or of an organisation's accounts, with the links to the other pages at `path`.
pub(crate) async fn list(
    explorer: &Explorer,
    path: &str,
    filters: &Filters,
    organisation: Option<OrganisationId>,
) -> Result<Html> {
    let mut call = ListAccounts::default();
    call.organisation = organisation;
    let list = List { path, noun: "account", key: "Id", sorts: &SORTS };
    let page = list.load(explorer, &call, filters).await?;
    let labels = explorer.labels();
    let native = labels.unit(AssetId::NATIVE);
    let columns =
        [text("Account"), text("Organisation"), text("Roles"), text("Status"), number("Native balance")];
    let row = |account: &AccountRow| {
        [
            labels.account(account.address),
            account.organisation.map(|id| labels.organisation(id)).unwrap_or_default(),
            html! { (role_names(account.roles)) },
            status_tag(account.status),
            html! { (decimal(account.balance, native.decimals)) " " (native.symbol) },
        ]
    };
    Ok(page.render("No accounts found.", &table("", columns, page.items.iter().map(row))))
}
