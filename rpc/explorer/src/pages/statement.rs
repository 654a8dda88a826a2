//! The printable account statement, `/explorer/accounts/{address}/statement?asset=&from=&to=`.
//!
//! A statement lists an account's movements (debits and credits) of one asset in a period. A long one has several pages.
//! Each states that it is not the whole, and carries its balance forward. A page is a slice of one response of the API.

use crate::components::account_header::account_header;
use crate::components::actions;
use crate::components::error_page::{notice, with_form};
use crate::components::formatting::{
    as_of, count, decimal, full, memo, reference_line, second, short, transaction_link,
};
use crate::components::forms::{asset_field, form, period_fields};
use crate::components::labels::Labels;
use crate::components::layout::{self, Column, fold, number, table, text};
use crate::components::pager::Pager;
use crate::context::Explorer;
use crate::error::Result;
use crate::extractors::{Segment, parse_id};
use crate::filters::{Filters, PAGE, TRAIL};
use crate::pages::{transaction_list, verify};
use crate::statement_sums::{Sum, Sums};
use crate::usual_asset::usual_asset;
use axum::response::Response;
use maud::{Html, html};
use quorate_rpc_types::Time;
use quorate_rpc_types::state::Account;
use quorate_rpc_types::statement::{
    BalanceAt, Line, STATEMENT_PAGE_MAX, Statement, StatementAnswer, StatementOf,
};
use quorate_types::{AccountId, Amount, AssetId, ChainId, TimestampMs};

/// The number of movements on a page, unless the visitor asks for the print view.
const PAGE_LINES: usize = 50;
/// The parameters that select a statement.
const SELECTION: [&str; 3] = ["asset", "from", "to"];
const COLUMNS: [Column; 6] =
    [text("Time"), text("Counterparty"), text("Memo"), number("Debit"), number("Credit"), number("Balance")];

pub(crate) async fn page(
    explorer: Explorer,
    Segment(text): Segment,
    mut filters: Filters,
) -> Result<Response> {
    let address: AccountId = parse_id("address", &text)?;
    let account = explorer.api.account(Account::new(address)).await?;
    if filters.query_string().is_empty() {
        let recent = transaction_list::search(&explorer, &Filters::default().with("account", address)).await;
        let asset = usual_asset(&account.value, &recent.map(|page| page.items).unwrap_or_default());
        if asset != AssetId::NATIVE {
            filters = filters.with("asset", asset);
        }
    }
    let path = format!("/explorer/accounts/{address}/statement");
    let statement = statement(&explorer, address, &filters).await;
    let assets = explorer.asset_ids().await;
    let labels = explorer.labels();
    let fields =
        html! { (asset_field(&labels, &filters, assets.as_deref(), None)) (period_fields(&filters)) };
    let choice = html! {
        (form(&path, "Show statement", &fields))
        (usual_periods(&explorer, &path, &filters, account.timestamp_ms))
    };
    let symbol = labels.unit(filters.parse("asset").ok().flatten().unwrap_or(AssetId::NATIVE)).symbol;
    let summary = html! {
        bdi { (symbol) } " from " (filters.get("from").unwrap_or("genesis")) " to " (filters.get("to").unwrap_or("now"))
    };
    let top = html! { (account_header(&labels, address, "Statement")) (fold(&summary, statement.is_err(), &choice)) };
    Ok(with_form("Statement", &top, statement))
}

/// Links to the account statements for the month and the year of the latest block, and to the month before,
/// unless the chain is too young for them.
fn usual_periods(explorer: &Explorer, path: &str, filters: &Filters, now: TimestampMs) -> Html {
    // The first 7 characters of a time are its month, such as `2026-03`, and the first 4 are its year.
    let leading = |time: TimestampMs, characters| time.utc().chars().take(characters).collect::<String>();
    let month = leading(now, 7);
    let start = month.parse().map_or(now, Time::start);
    let periods = [leading(TimestampMs(start.0.saturating_sub(1)), 7), month, leading(now, 4)];
    // After a disaster recovery, the node also rejects a period that only starts before the chain.
    let is_available = |period: Time| {
        explorer.api.genesis_time
            <= Some(if explorer.previous_chain.is_some() { period.start() } else { period.last() })
    };
    let periods = periods.iter().filter(|period| period.parse().is_ok_and(is_available));
    let asset = filters.only(&["asset"]);
    // Name the native asset explicitly, because a URL without parameters selects the asset that the account uses most.
    let whole = if filters.has_any(&["asset"]) {
        asset.clone()
    } else {
        asset.clone().with("asset", AssetId::NATIVE)
    };
    html! {
        p.neighbours.screen {
            span.note { "Period:" }
            @for period in periods { a href=(asset.clone().with("from", period).with("to", period).url(path)) { (period) } }
            a href=(whole.url(path)) { "Since genesis" }
        }
    }
}

async fn statement(explorer: &Explorer, address: AccountId, filters: &Filters) -> Result<Html> {
    let mut call = StatementOf::default();
    call.address = address;
    call.asset = filters.parse("asset")?;
    call.from = filters.parse("from")?;
    call.to = filters.parse("to")?;
    call.limit = Some(STATEMENT_PAGE_MAX);
    // A page's cursor is the number of movements to skip, a dash, and the API's cursor.
    let cursor = filters.cursor().unwrap_or_default();
    let (skipped, from) = cursor.split_once('-').unwrap_or(("0", &cursor));
    let skipped: usize = parse_id("after", skipped)?;
    call.cursor = Some(from.to_owned()).filter(|from| !from.is_empty());
    let answer = explorer.call_large(&call).await?;
    let sums = Sums::of_period(explorer, &call, &answer).await;
    let size = if filters.get("print").is_some() { usize::MAX } else { PAGE_LINES };
    let chain = explorer.reader().chain();
    let filters = filters.only(&["asset", "from", "to", "print", "after", PAGE, TRAIL]);
    let render = move |labels: &Labels<'_>| {
        let slice = Slice::of(&answer, call.cursor.as_deref(), skipped, size);
        document(labels, chain, &filters, &answer.statement, &slice, &sums)
    };
    explorer.render(render).await
}

/// The movements that one page shows of a response of the API.
struct Slice<'a> {
    lines: &'a [Line],
    is_first: bool,
    /// The cursor of the next page.
    next: Option<String>,
}

impl<'a> Slice<'a> {
    /// Takes up to `size` movements after the first `skipped` from the response to the API's cursor `from`.
    fn of(answer: &'a StatementAnswer, from: Option<&str>, skipped: usize, size: usize) -> Self {
        let all = &answer.statement.movements;
        let end = all.len().min(skipped.saturating_add(size));
        let next = if end < all.len() {
            Some(format!("{end}-{}", from.unwrap_or_default()))
        } else {
            answer.next.as_ref().map(|next| format!("0-{next}"))
        };
        Self { lines: &all[skipped.min(end)..end], is_first: from.is_none() && skipped == 0, next }
    }
}

fn document(
    labels: &Labels<'_>,
    chain: ChainId,
    filters: &Filters,
    statement: &Statement,
    slice: &Slice<'_>,
    sums: &Result<Sums>,
) -> Html {
    let is_whole = slice.is_first && slice.next.is_none();
    let path = format!("/explorer/accounts/{}/statement", statement.account);
    let selection = filters.only(&SELECTION);
    let print_view = (!is_whole && filters.get("print").is_none())
        .then(|| selection.clone().with("print", true).url(&path));
    let pager = Pager::by_key(&path, filters, slice.next.as_deref());
    let pager = match sums {
        Ok(sums) => pager.total(sums.debits.movements + sums.credits.movements, "movement"),
        Err(_) => pager,
    };
    html! {
        section #statement .sheet aria-label="Statement" {
            (facts(labels, chain, statement))
            @if !has_begun(statement) {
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
            (totals(statement, sums))
            (downloads(labels, statement.account, &selection, print_view))
            div.ledger { (movements(labels, statement, slice)) }
            @if slice.lines.is_empty() && is_whole { p { "There are no movements in this period." } }
            (pager)
            @if !is_whole {
                p.note { "This page shows only a part of the period's movements. The CSV and JSON files have all of them." }
            }
            p.note {
                "All times are in UTC. This page is not a proof."
                @if !labels.is_limited {
                    " To check the statement without trusting this node, download it with its proofs and run "
                    code { "quorate proof verify" } "."
                }
            }
        }
    }
}

fn has_begun(statement: &Statement) -> bool {
    statement.period_ended || statement.closing.timestamp_ms >= statement.from_ms
}

/// Names the block of a balance with its time.
fn block_time(at: &BalanceAt) -> String {
    at.timestamp_ms
        .map_or_else(|| "genesis".to_owned(), |time| format!("{} (block {})", second(time), at.height))
}

fn facts(labels: &Labels<'_>, chain: ChainId, statement: &Statement) -> Html {
    let from = statement.from_ms.map_or_else(|| "genesis".to_owned(), second);
    let to = match statement.to_ms.filter(|_| statement.period_ended || !has_begun(statement)) {
        Some(to) => format!("before {}", second(to)),
        None => block_time(&statement.closing),
    };
    layout::facts(&[
        ("Period", html! { "From " (from) " until " (to) }),
        ("Asset", labels.asset(statement.asset)),
        ("Asset id", full(&statement.asset.to_string())),
        ("Chain id", full(&chain.to_string())),
    ])
}

/// Shows an account statement's opening and closing balances, and the sums between them.
fn totals(statement: &Statement, sums: &Result<Sums>) -> Html {
    let tile = |name: &str, amount: Amount, more: Html| {
        html! { div { h2 { (name) } p.figure { (decimal(amount, statement.decimals)) } div.more { (more) } } }
    };
    let balance = |name, at: &BalanceAt| tile(name, at.balance, html! { "as of " (as_of(at.height)) });
    let sum = |name, sum: Sum| tile(name, sum.amount, html! { (count(sum.movements, "movement")) });
    html! {
        div.tiles.totals {
            (balance("Opening balance", &statement.opening))
            @if let Ok(sums) = sums { (sum("Debits", sums.debits)) (sum("Credits", sums.credits)) }
            (balance("Closing balance", &statement.closing))
        }
        @if let Err(error) = sums { (notice("Cannot add up the debits and credits", error)) }
    }
}

fn downloads(labels: &Labels<'_>, address: AccountId, filters: &Filters, print_view: Option<String>) -> Html {
    let file = format!("/v1/accounts/{address}/statement");
    let csv = format!("{file}.csv");
    // A visitor who may see only some accounts (`labels.is_limited`) gets no proofs, so these two links are then hidden.
    let (proof, verify) = verify::statement_urls(&filters.clone().with("address", address));
    html! {
        p.neighbours.pager.downloads {
            @if let Some(url) = print_view { a href=(url) { "Print view" } } @else {
                button type="button" data-print hidden { "Print" }
            }
            a href=(filters.url(&csv)) { "CSV" }
            a href=(filters.clone().with("decimal_comma", true).url(&csv)) { "CSV with decimal commas" }
            a href=(filters.url(&format!("{file}.json"))) { "JSON" }
            @if !labels.is_limited {
                a href=(proof) { "JSON with proofs" }
                a href=(verify) { "Verify in the browser" }
            }
        }
    }
}

fn counterparty(labels: &Labels<'_>, line: &Line) -> Html {
    html! {
        @if let Some(account) = line.counterparty { (labels.account(account)) }
        @else if let Some(address) = line.counterparty_text() { (short(&address)) }
        @else if line.remainder { span.tag { "Contract call" } " " small.line { "counterparty not recorded" } }
        @else if line.credit { span.tag { "Minted" } }
        @else { span.tag { "Burned" } }
    }
}

fn movements(labels: &Labels<'_>, statement: &Statement, slice: &Slice<'_>) -> Html {
    let amount = |amount| decimal(amount, statement.decimals);
    let balance_row = |name: &str, balance: Amount| {
        let mut cells: [Html; 6] = Default::default();
        cells[0] = html! { strong { (name) } };
        cells[5] = html! { strong { (amount(balance)) } };
        cells
    };
    let row = |line: &Line| {
        let actions = actions::cell(labels, line.actions.iter());
        [
            html! { span.moment { (second(line.timestamp_ms)) } " " small.line { (transaction_link(line.transaction)) } },
            counterparty(labels, line),
            html! { (memo(&line.memo)) (reference_line(line.reference.as_ref())) (actions) },
            html! { @if !line.credit { (amount(line.amount)) } },
            html! { @if line.credit { (amount(line.amount)) } },
            amount(line.balance),
        ]
    };
    let before = |line: &Line| {
        let after = line.balance.0;
        let moved = line.amount.0;
        Amount(if line.credit { after.saturating_sub(moved) } else { after.saturating_add(moved) })
    };
    let top = if slice.is_first {
        Some(balance_row("Opening balance", statement.opening.balance))
    } else {
        slice.lines.first().map(|line| balance_row("Brought forward", before(line)))
    };
    let bottom = if slice.next.is_none() {
        Some(balance_row("Closing balance", statement.closing.balance))
    } else {
        slice.lines.last().map(|line| balance_row("Carried forward", line.balance))
    };
    let caption = format!("Movements of {}, oldest first", labels.asset_text(statement.asset));
    table(&caption, COLUMNS, top.into_iter().chain(slice.lines.iter().map(row)).chain(bottom))
}
