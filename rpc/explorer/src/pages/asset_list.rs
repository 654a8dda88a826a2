//! The list of assets, `/explorer/assets?symbol=`.

use crate::components::error_page::with_form;
use crate::components::formatting::{decimal, short};
use crate::components::forms::{form, text_field};
use crate::components::instructions_and_events::rules;
use crate::components::labels::Labels;
use crate::components::layout::{number, table, text};
use crate::context::Explorer;
use crate::error::Result;
use crate::filters::Filters;
use crate::listing::{List, Listing, Sort};
use axum::response::Response;
use maud::{Html, html};
use quorate_rpc_types::lists::ListAssets;
use quorate_rpc_types::state::AssetView;

const PATH: &str = "/explorer/assets";
const SORTS: [Sort<AssetView>; 1] = [Sort {
    parameter: "symbol",
    name: "Symbol",
    compare: |one, other| one.symbol.to_lowercase().cmp(&other.symbol.to_lowercase()),
}];

pub(crate) async fn page(explorer: Explorer, filters: Filters) -> Response {
    let top =
        html! { h1 { "Assets" } (form(PATH, "Filter", &text_field(&filters, "symbol", "Symbol", "EUR"))) };
    let found = load(&explorer, &filters).await;
    with_form("Assets", &top, found.map(|page| results(&explorer.labels(), &page)))
}

/// Loads the page of assets that `filters` select.
pub(crate) async fn load(explorer: &Explorer, filters: &Filters) -> Result<Listing<AssetView>> {
    let mut call = ListAssets::default();
    call.symbol = filters.get("symbol").map(str::to_owned);
    List { path: PATH, noun: "asset", key: "Id", sorts: &SORTS }.load(explorer, &call, filters).await
}

pub(crate) fn results(labels: &Labels<'_>, page: &Listing<AssetView>) -> Html {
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
    let caption = "Different issuers can use the same symbol.";
    page.render("No assets found.", &table(caption, columns, page.items.iter().map(row)))
}
