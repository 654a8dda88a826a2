//! The list of assets, `/explorer/assets?symbol=`.

use crate::components::error_page::with_form;
use crate::components::formatting::{decimal, short};
use crate::components::forms::{form, pager, text_field};
use crate::components::instructions_and_events::rules;
use crate::components::labels::Labels;
use crate::components::layout::{number, table, text};
use crate::context::{Explorer, PER_PAGE};
use crate::error::ExplorerError;
use crate::extractors::UrlQuery;
use crate::filters::Filters;
use axum::extract::State;
use axum::response::Response;
use maud::{Markup, html};
use quorate_rpc_types::lists::{ListAssets, Page};
use quorate_rpc_types::state::AssetView;

const PATH: &str = "/explorer/assets";

pub(crate) async fn page(State(explorer): State<Explorer>, UrlQuery(filters): UrlQuery<Filters>) -> Response {
    let top =
        html! { h1 { "Assets" } (form(PATH, "Filter", &text_field(&filters, "symbol", "Symbol", "EUR"))) };
    let found = search(&explorer, &filters).await;
    with_form("Assets", &top, found.map(|page| results(&explorer.labels(), &filters, &page)))
}

pub(crate) async fn search(explorer: &Explorer, filters: &Filters) -> Result<Page<AssetView>, ExplorerError> {
    let mut call = ListAssets::default();
    call.symbol = filters.get("symbol").map(str::to_owned);
    call.order = filters.order()?;
    call.cursor = filters.cursor();
    call.limit = Some(PER_PAGE);
    explorer.call(&call).await
}

pub(crate) fn results(labels: &Labels<'_>, filters: &Filters, page: &Page<AssetView>) -> Markup {
    let columns =
        [text("Asset"), text("Issuer"), text("Properties"), number("Total supply"), text("Holders")];
    let row = |asset: &AssetView| {
        [
            html! { strong { (labels.symbol(asset.id)) } " " small.line { (short(&asset.id.to_string())) } },
            asset.issuer.map_or_else(|| html! { "none (native asset)" }, |issuer| labels.account(issuer)),
            html! { (rules(asset.rules)) },
            decimal(asset.supply, asset.decimals),
            html! { a href={ (PATH) "/" (asset.id) "/holders" } { "Show holders" } },
        ]
    };
    html! {
        @if page.items.is_empty() { p { "No assets found." } } @else {
            (table("Assets by id. Different issuers can use the same symbol.", columns, page.items.iter().map(row)))
        }
        (pager(PATH, filters, page))
    }
}
