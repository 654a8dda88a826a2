//! The list of assets, `/explorer/assets?symbol=`.

use crate::components::error_page::with_form;
use crate::components::formatting::{decimal, short};
use crate::components::forms::{form, text_field};
use crate::components::instructions_and_events::rules;
use crate::components::labels::Labels;
use crate::components::layout::{number, table, text};
use crate::components::pager::Pager;
use crate::context::{Explorer, PER_PAGE};
use crate::error::ExplorerError;
use crate::extractors::UrlQuery;
use crate::filters::Filters;
use crate::listing::{List, Listing, Sort};
use axum::extract::State;
use axum::response::Response;
use maud::{Markup, html};
use quorate_rpc_types::lists::{ListAssets, Page};
use quorate_rpc_types::state::AssetView;

const PATH: &str = "/explorer/assets";
const SORTS: [Sort<AssetView>; 1] = [Sort {
    parameter: "symbol",
    name: "Symbol",
    compare: |one, other| one.symbol.to_lowercase().cmp(&other.symbol.to_lowercase()),
}];

pub(crate) async fn page(State(explorer): State<Explorer>, UrlQuery(filters): UrlQuery<Filters>) -> Response {
    let top =
        html! { h1 { "Assets" } (form(PATH, "Filter", &text_field(&filters, "symbol", "Symbol", "EUR"))) };
    let mut call = ListAssets::default();
    call.symbol = filters.get("symbol").map(str::to_owned);
    let list = List { path: PATH, noun: "asset", key: "Id", sorts: &SORTS };
    let found = list.load(&explorer, &call, &filters).await;
    let render = |page: Listing<_>| html! { (page.orders) (asset_table(&explorer.labels(), &page.items)) (page.pager) };
    with_form("Assets", &top, found.map(render))
}

/// Returns the first assets with the symbol in `filters`, for the search box.
pub(crate) async fn search(explorer: &Explorer, filters: &Filters) -> Result<Page<AssetView>, ExplorerError> {
    let mut call = ListAssets::default();
    call.symbol = filters.get("symbol").map(str::to_owned);
    call.limit = Some(PER_PAGE);
    explorer.call(&call).await
}

/// Shows the result of [`search`].
pub(crate) fn results(labels: &Labels<'_>, filters: &Filters, page: &Page<AssetView>) -> Markup {
    html! { (asset_table(labels, &page.items)) (Pager::by_key(PATH, filters, page.next.as_deref())) }
}

fn asset_table(labels: &Labels<'_>, assets: &[AssetView]) -> Markup {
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
        @if assets.is_empty() { p { "No assets found." } } @else {
            (table("Different issuers can use the same symbol.", columns, assets.iter().map(row)))
        }
    }
}
