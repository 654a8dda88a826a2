//! The printable account statement, `/explorer/accounts/{address}/statement?asset=&from=&to=`.
//!
//! A long statement has several parts. Each part states that it is not the whole, and carries its balance forward.

use crate::components::account_header::account_header;
#[cfg(feature = "v0_5")]
use crate::components::actions;
use crate::components::error_page::{PageError, with_form};
use crate::components::formatting::{as_of, count, decimal, full, memo, second, transaction_link};
use crate::components::forms::{asset_field, form, period_fields};
use crate::components::labels::Labels;
use crate::components::layout::{self, Column, number, table, text};
use crate::components::transaction_table::party;
use crate::config::ExplorerConfig;
use crate::context::Explorer;
use crate::error::ExplorerError;
use crate::extractors::{Segment, UrlQuery, parse_id};
use crate::filters::Filters;
use crate::pages::verify;
use axum::extract::State;
use axum::response::Response;
use maud::{Markup, html};
use quorate_rpc_types::Time;
use quorate_rpc_types::state::Account;
use quorate_rpc_types::statement::{
    BalanceAt, Line, STATEMENT_PAGE_MAX, Statement, StatementAnswer, StatementOf,
};
use quorate_types::{AccountId, Amount, ChainId, TimestampMs};

const COLUMNS: [Column; 6] =
    [text("Time"), text("Counterparty"), text("Memo"), number("Debit"), number("Credit"), number("Balance")];

pub(crate) async fn page(
    State(explorer): State<Explorer>,
    Segment(address): Segment,
    UrlQuery(filters): UrlQuery<Filters>,
) -> Result<Response, PageError> {
    let address: AccountId = parse_id("address", &address)?;
    let now = explorer.backend.account(Account::new(address)).await?.timestamp_ms;
    let path = format!("/explorer/accounts/{address}/statement");
    let statement = statement(&explorer, address, &filters).await;
    let assets = explorer.asset_ids().await;
    let labels = explorer.labels();
    let fields =
        html! { (asset_field(&labels, &filters, assets.as_deref(), None)) (period_fields(&filters)) };
    let top = html! {
        (account_header(&labels, address, "Statement"))
        (form(&path, "Show statement", &fields))
        (usual_periods(&explorer.config, &path, &filters, now))
    };
    Ok(with_form("Statement", &top, statement))
}

/// Links to the account statements for the month and the year of the latest block, and to the month before,
/// unless the chain is too young for them.
fn usual_periods(config: &ExplorerConfig, path: &str, filters: &Filters, now: TimestampMs) -> Markup {
    let leading = |time: TimestampMs, characters| time.utc().chars().take(characters).collect::<String>();
    let month = leading(now, 7);
    let start = month.parse().map_or(now, Time::start);
    let periods = [leading(TimestampMs(start.0.saturating_sub(1)), 7), month, leading(now, 4)];
    // After a disaster recovery, the node also rejects a period that only starts before the chain.
    let is_available = |period: Time| {
        config.genesis_time
            <= Some(if config.previous_chain.is_some() { period.start() } else { period.last() })
    };
    let periods = periods.iter().filter(|period| period.parse().is_ok_and(is_available));
    let asset = filters.only(&["asset"]);
    html! {
        p.neighbours.screen {
            span.note { "Period:" }
            @for period in periods { a href=(asset.clone().with("from", period).with("to", period).url(path)) { (period) } }
            a href=(asset.url(path)) { "Since genesis" }
        }
    }
}

async fn statement(
    explorer: &Explorer,
    address: AccountId,
    filters: &Filters,
) -> Result<Markup, ExplorerError> {
    let mut call = StatementOf::default();
    call.address = address;
    call.asset = filters.parse("asset")?;
    call.from = filters.parse("from")?;
    call.to = filters.parse("to")?;
    call.cursor = filters.cursor();
    call.limit = Some(STATEMENT_PAGE_MAX);
    let answer = explorer.call(&call).await?;
    let chain = explorer.reader().chain();
    let filters = filters.only(&["asset", "from", "to"]);
    explorer.render(move |labels| document(labels, chain, &filters, &answer, call.cursor.is_none())).await
}

fn document(
    labels: &Labels<'_>,
    chain: ChainId,
    filters: &Filters,
    answer: &StatementAnswer,
    is_first: bool,
) -> Markup {
    let statement = &answer.statement;
    let is_whole = is_first && answer.next.is_none();
    let path = format!("/explorer/accounts/{}/statement", statement.account);
    html! {
        section #statement aria-label="Statement" {
            (facts(labels, chain, statement))
            @if !statement.period_ended && statement.closing.timestamp_ms < statement.from_ms {
                p.badge.warn {
                    "⚠ This period has not begun on the chain, which has no block at or after its start. Both balances "
                    "are the current balance."
                }
            }
            @if !statement.period_ended {
                p.badge.warn {
                    "⚠ Provisional: this statement ends with " (as_of(statement.closing.height))
                    ". Later blocks may still fall in the period."
                }
            }
            (totals(statement, is_whole))
            (downloads(statement.account, filters))
            @if !is_whole {
                p.badge.warn {
                    "⚠ This page shows only a part of the period's movements. The CSV and JSON files have all of them."
                }
            }
            div.ledger { (movements(labels, statement, is_first, answer.next.is_none())) }
            @if statement.movements.is_empty() && is_whole { p { "There are no movements in this period." } }
            p.neighbours.pager {
                @if !is_first { a href=(filters.url(&path)) { "← First part" } }
                @if let Some(next) = &answer.next {
                    a rel="next" href=(filters.clone().with("after", next).url(&path)) { "Next part →" }
                }
            }
            p.note {
                "All times are in UTC. This page is not a proof. To check the statement without trusting this node, download "
                "it with its proofs and run " code { "quorate proof verify" } "."
            }
        }
    }
}

fn facts(labels: &Labels<'_>, chain: ChainId, statement: &Statement) -> Markup {
    let from = statement.from_ms.map_or_else(|| "genesis".to_owned(), second);
    let to =
        statement.to_ms.map_or_else(|| "the latest block".to_owned(), |to| format!("before {}", second(to)));
    layout::facts(&[
        ("Address (bech32m)", full(&statement.account.bech32m())),
        ("Period", html! { "From " (from) " until " (to) }),
        ("Asset", labels.asset(statement.asset)),
        ("Asset id", full(&statement.asset.to_string())),
        ("Chain id", full(&chain.to_string())),
    ])
}

/// Shows an account statement's opening and closing balances. The sums of debits and credits appear only if
/// all movements are on the page.
fn totals(statement: &Statement, is_whole: bool) -> Markup {
    let tile = |name: &str, amount: Amount, more: Markup| {
        html! { div { h2 { (name) } p.figure { (decimal(amount, statement.decimals)) } div.more { (more) } } }
    };
    let balance = |name, at: &BalanceAt| tile(name, at.balance, html! { "as of " (as_of(at.height)) });
    let sum = |name, credit: bool| {
        let lines = statement.movements.iter().filter(|line| line.credit == credit);
        let total = lines.clone().try_fold(0_u128, |total, line| total.checked_add(line.amount.0));
        let more = html! { (count(lines.count(), "movement")) };
        total.filter(|_| is_whole).map(|total| tile(name, Amount(total), more)).unwrap_or_default()
    };
    html! {
        div.tiles.totals {
            (balance("Opening balance", &statement.opening))
            (sum("Debits", false))
            (sum("Credits", true))
            (balance("Closing balance", &statement.closing))
        }
    }
}

fn downloads(address: AccountId, filters: &Filters) -> Markup {
    let file = format!("/v1/accounts/{address}/statement");
    let csv = format!("{file}.csv");
    let (proof, verify) = verify::urls("statement", &filters.clone().with("address", address).query_string());
    html! {
        p.neighbours.pager {
            button type="button" data-print hidden { "Print" }
            a href=(filters.url(&csv)) { "CSV" }
            a href=(filters.clone().with("decimal_comma", true).url(&csv)) { "CSV with decimal commas" }
            a href=(filters.url(&format!("{file}.json"))) { "JSON" }
            a href=(proof) { "JSON with proofs" }
            a href=(verify) { "Verify in the browser" }
        }
    }
}

fn movements(labels: &Labels<'_>, statement: &Statement, is_first: bool, is_last: bool) -> Markup {
    let amount = |amount| decimal(amount, statement.decimals);
    let balance_row = |name: &str, balance: Amount| {
        [
            html! { strong { (name) } },
            html! {},
            html! {},
            html! {},
            html! {},
            html! { strong { (amount(balance)) } },
        ]
    };
    let row = |line: &Line| {
        #[cfg(feature = "v0_5")]
        let actions = actions::cell(labels, line.actions.iter());
        #[cfg(not(feature = "v0_5"))]
        let actions = html! {};
        [
            html! { span.moment { (second(line.timestamp_ms)) } " " small.line { (transaction_link(line.transaction)) } },
            party(labels, line.counterparty, line.contract, if line.credit { "Minted" } else { "Burned" }),
            html! { (memo(&line.memo)) (actions) },
            html! { @if !line.credit { (amount(line.amount)) } },
            html! { @if line.credit { (amount(line.amount)) } },
            amount(line.balance),
        ]
    };
    let before = |line: &Line| {
        let (after, moved) = (line.balance.0, line.amount.0);
        Amount(if line.credit { after.saturating_sub(moved) } else { after.saturating_add(moved) })
    };
    let top = if is_first {
        Some(balance_row("Opening balance", statement.opening.balance))
    } else {
        statement.movements.first().map(|line| balance_row("Brought forward", before(line)))
    };
    let bottom = if is_last {
        Some(balance_row("Closing balance", statement.closing.balance))
    } else {
        statement.movements.last().map(|line| balance_row("Carried forward", line.balance))
    };
    let caption = format!("Movements of {}, oldest first", labels.asset_text(statement.asset));
    table(&caption, COLUMNS, top.into_iter().chain(statement.movements.iter().map(row)).chain(bottom))
}
