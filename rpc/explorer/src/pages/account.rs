//! The account page, `/explorer/accounts/{address}`.
//!
//! It shows the account's keys, roles and quota, whether it has consented to its organisation, its balances now or in the
//! past, its open holds (amounts in escrow), a chart of one balance, and its transaction history.
//!
//! `labels.is_limited` means that the visitor may see only some accounts. Such a visitor is offered no proofs.

use crate::components::account_header::account_header;
use crate::components::consent::Consent;
use crate::components::error_page::{notice, section, with_form};
use crate::components::formatting::{as_of, count, decimal, full, moment, signing_key};
use crate::components::forms::{asset_field, date_field, form, order_field, period_fields, text_field};
use crate::components::instructions_and_events::{role_names, status_tag};
use crate::components::labels::Labels;
use crate::components::layout::{self, fold, number, table, text};
use crate::components::{contracts, history_charts};
use crate::context::{CHART_INTERVALS, Explorer};
use crate::error::{ExplorerError, Result};
use crate::extractors::{Segment, parse_id};
use crate::filters::Filters;
use crate::pages::{hold_list, shared_folder, token_balances, transaction_list, verify};
use crate::usual_asset::usual_asset;
use axum::response::Response;
use maud::{Html, html};
use quorate_rpc_types::At;
use quorate_rpc_types::history::{BalanceHistory, BlockAt};
use quorate_rpc_types::state::{Account, AccountView, BalanceView, StateAnswer};
use quorate_types::state::AccountStatus;
use quorate_types::{AccountId, AssetId, Height};

pub(crate) async fn page(explorer: Explorer, Segment(text): Segment, filters: Filters) -> Result<Response> {
    let address: AccountId = parse_id("address", &text)?;
    let answer = explorer.api.account(Account::new(address)).await?;
    let path = format!("/explorer/accounts/{address}");
    let held = match past_state(&explorer, address, &filters).await {
        Ok(past) => {
            let shown = past.unwrap_or_else(|| answer.clone());
            explorer.render(move |labels| balances(labels, &shown)).await?
        }
        Err(ExplorerError::NotFound { height, .. }) => {
            html! { p { "This account did not exist at " (as_of(height)) "." } }
        }
        Err(error) => notice("Cannot show the past balances", &error),
    };
    let found = transaction_list::search(&explorer, &filters.clone().with("account", address)).await;
    let recent = found.as_ref().map_or(&[][..], |page| &page.items);
    let asset = filters.parse("asset").ok().flatten().unwrap_or_else(|| usual_asset(&answer.value, recent));
    let past = transaction_list::history(&explorer, &path, &filters, found, Some(address)).await;
    let chart = match (filters.cursor(), &past) {
        (None, Ok(_)) => {
            section("Cannot draw the balance over time", chart(&explorer, address, asset, &filters).await)
        }
        _ => html! {},
    };
    // Look for Solidity tokens only in Ethereum accounts and in accounts without ledger assets. Others rarely hold any,
    // and the search is slow on a node without a history index.
    let may_hold_tokens = address.wallet_address().is_some() || answer.value.balances.is_empty();
    let shows_present = filters.cursor().is_none() && !filters.has_any(&["at", "height"]);
    let tokens = if may_hold_tokens && shows_present {
        token_balances::preview(&explorer, address).await
    } else {
        html! {}
    };
    let consent = Consent::read(explorer.reader(), address)?;
    let holds = match filters.cursor() {
        Some(_) => html! {},
        None => hold_list::preview(&explorer, address).await,
    };
    let assets = explorer.asset_ids().await;
    let labels = explorer.labels();
    let when = html! { (date_field(&filters, "at", "At the end of")) (text_field(&filters, "height", "Or after block", "Height")) };
    let fields = html! {
        (asset_field(&labels, &filters, assets.as_deref(), Some("All assets")))
        (period_fields(&filters)) (text_field(&filters, "memo", "Memo", "Whole words")) (order_field(&filters))
    };
    let body = html! {
        (account_header(&labels, address, "Account"))
        @if let Some(consent) = consent { (consent.warning(&labels)) }
        @if shared_folder::is_folder(explorer.reader(), address) {
            p { "This account is a shared folder. " a href={ "/explorer/folders/" (address) } { "Browse its files" } "." }
        }
        @if filters.cursor().is_none() {
            @let overview = html! {
                div.columns {
                    section #balances { h2 { "Balances" } (held) (tokens) (form(&path, "Show balances", &when)) }
                    section { h2 { "Details" } (facts(&labels, &answer, consent)) }
                }
                (holds)
            };
            (fold(&main_balance(&labels, &answer.value, asset), filters.has_any(&["at", "height"]), &overview))
        }
        h2 #history { "Transaction history" }
        @let tools = html! { (form(&format!("{path}#history"), "Filter", &fields)) (chart) };
        (fold(&html! { "Filter and chart" }, filters.has_any(&["asset", "from", "to", "memo", "order"]), &tools))
    };
    Ok(with_form("Account", &body, past))
}

/// Reads the account at the height or time that the visitor chose. Returns `None` if they chose neither.
async fn past_state(
    explorer: &Explorer,
    address: AccountId,
    filters: &Filters,
) -> Result<Option<StateAnswer<AccountView>>> {
    let height = filters.parse("height");
    let height =
        height.map_err(|_| ExplorerError::BadParameters("a block height is a whole number".to_owned()))?;
    let height = match (height, filters.parse("at")?) {
        (None, None) => return Ok(None),
        (Some(height), None) => Height(height),
        (None, Some(time)) => {
            let mut call = BlockAt::default();
            call.time = time;
            explorer.call(&call).await?.height
        }
        (Some(_), Some(_)) => {
            return Err(ExplorerError::BadParameters("enter either a date or a block height".to_owned()));
        }
    };
    Ok(Some(explorer.api.account(Account { height: At::Height(height), ..Account::new(address) }).await?))
}

/// Renders the heading under which a phone collapses the balances and details, with the current balance of one asset.
fn main_balance(labels: &Labels<'_>, account: &AccountView, asset: AssetId) -> Html {
    let shown = account.balances.iter().find(|balance| balance.asset == asset);
    let others = account.balances.len() - usize::from(shown.is_some());
    html! {
        "Balances and details"
        @if account.status != AccountStatus::Active { " " (status_tag(account.status)) }
        @if let Some(balance) = shown {
            span.line.main-balance {
                strong { (decimal(balance.amount, labels.unit(asset).decimals)) } " "
                small { bdi { (labels.asset_text(asset)) } }
                @if balance.frozen { " " span.tag.warn { "frozen" } }
                @if others > 0 { small { " and " (count(others, "other asset")) } }
            }
        }
    }
}

async fn chart(explorer: &Explorer, address: AccountId, asset: AssetId, filters: &Filters) -> Result<Html> {
    let mut call = BalanceHistory::default();
    call.address = address;
    call.asset = Some(asset);
    call.from = filters.parse("from")?;
    call.to = filters.parse("to")?;
    call.points = Some(CHART_INTERVALS);
    let series = explorer.call(&call).await?;
    let labels = explorer.labels();
    let statement = filters
        .only(&["from", "to"])
        .with("asset", asset)
        .url(&format!("/explorer/accounts/{address}/statement"));
    Ok(html! {
        section.card #chart {
            div.heading {
                h3 { "Balance of " (labels.asset(asset)) }
                a href=(statement) { "Statement and CSV for this period" }
            }
            (history_charts::balance(&labels, asset, &series))
        }
    })
}

/// Links to an account's organisation. From protocol version 4, it also shows the account's consent.
fn organisation(labels: &Labels<'_>, account: &AccountView, consent: Option<Consent>) -> Html {
    let Some(id) = account.organisation else { return html! { "none" } };
    html! {
        (labels.organisation(id))
        @if let Some(consent) = consent.filter(|_| labels.has_system_contracts()) {
            " " @if consent.is_given { span.tag.ok { "consent given" } } @else { span.tag.warn { "no consent" } }
            " " small.actions { (verify::links("membership", &format!("address={}", account.address))) }
        }
    }
}

fn facts(labels: &Labels<'_>, answer: &StateAnswer<AccountView>, consent: Option<Consent>) -> Html {
    let account = &answer.value;
    let address = account.address;
    let rows = [
        ("Organisation", organisation(labels, account, consent)),
        ("Status", status_tag(account.status)),
        ("Roles", html! { (role_names(account.roles)) }),
        ("Signing keys", keys(labels, account)),
        ("Remaining quota", html! { (account.quota.work_left) " work units" }),
        ("State storage used", html! { (account.quota.state_bytes) " bytes" }),
        ("Next nonce", html! { (account.nonce) }),
        ("As of", as_of(answer.height)),
    ];
    let rows: Vec<_> = contracts::account_facts(labels, address).into_iter().chain(rows).collect();
    let writes = Filters::default().with("query", format!("account = {address} AND type = 'data_put'"));
    html! {
        (layout::facts(&rows))
        p.neighbours {
            a href={ "/v1/accounts/" (address) } { "JSON" }
            (verify::links("account", &format!("address={address}")))
            a href=(writes.url("/explorer/transactions")) { "Transactions that wrote data" }
        }
    }
}

fn keys(labels: &Labels<'_>, account: &AccountView) -> Html {
    if let Some(hash) = contracts::code_hash(labels, account.address) {
        return html! { "none, because this is a contract. Its code has the hash " (full(&hash.to_string())) };
    } else if account.address.wallet_address().is_some() {
        return html! { "the key of its Ethereum address" };
    }
    if account.keys.is_empty() {
        return html! { "the original key (the public key that is this account's address)" };
    }
    html! {
        "Signatures from these keys must reach a total weight of " (account.threshold) ":"
        @for key in &account.keys { div { (signing_key(key.key)) ", weight " (key.weight) } }
    }
}

pub(super) fn balances(labels: &Labels<'_>, answer: &StateAnswer<AccountView>) -> Html {
    let account = &answer.value;
    let path = format!("/explorer/accounts/{}", account.address);
    let row = |balance: &BalanceView| {
        [
            html! { (labels.symbol(balance.asset)) (labels.issuer_line(balance.asset)) },
            html! {
                strong { (decimal(balance.amount, labels.unit(balance.asset).decimals)) }
                @if balance.frozen { " " span.tag.warn { "frozen" } }
                " " small.line {
                    a href={ (path) "?asset=" (balance.asset) "#history" } { "History" } " · "
                    a href={ (path) "/statement?asset=" (balance.asset) } { "Statement" }
                }
            },
        ]
    };
    html! {
        @if account.balances.is_empty() {
            p { "This account holds no " @if labels.has_contracts() { "ledger " } "assets." }
        } @else {
            div.pairs { (table("", [text("Asset"), number("Amount")], account.balances.iter().map(row))) }
        }
        @if !account.lists_all_balances() {
            p {
                "This account holds " (account.holdings) " assets in addition to the native asset. Only the first "
                (account.balances.len()) " balances are shown."
            }
        }
        p.note {
            "Balances as of " (as_of(answer.height)) ", " (moment(answer.timestamp_ms)) ". "
            @if answer.height > Height::ZERO && !labels.is_limited {
                span.actions { (verify::links("account", &format!("address={}&height={}", account.address, answer.height))) }
            }
        }
    }
}
