//! The asset page, `/explorer/assets/{id}`, and the list of the asset's holders, `/explorer/assets/{id}/holders`.

use crate::components::contracts;
use crate::components::error_page::with_form;
use crate::components::formatting::{as_of, decimal, full};
use crate::components::forms::{form, order_field, period_fields, text_field};
use crate::components::instructions_and_events::rules;
use crate::components::layout::{self, number, table, tabs, text};
use crate::context::Explorer;
use crate::error::Result;
use crate::extractors::{Segment, parse_id};
use crate::filters::Filters;
use crate::listing::{List, Sort};
use crate::pages::{asset_controls, transaction_list, verify};
use axum::response::Response;
use maud::{Html, html};
use quorate_rpc_types::lists::{HolderRow, ListHolders};
use quorate_rpc_types::state::{Asset, AssetView, StateAnswer};
use quorate_types::AssetId;

const SORTS: [Sort<HolderRow>; 1] = [Sort {
    parameter: "balance",
    name: "Largest balance first",
    compare: |one, other| other.amount.cmp(&one.amount),
}];

pub(crate) async fn page(explorer: Explorer, Segment(id): Segment, filters: Filters) -> Result<Response> {
    let id: AssetId = parse_id("id", &id)?;
    let answer = explorer.api.clone().state(Asset::new(id)).await?;
    let path = format!("/explorer/assets/{id}");
    let found = transaction_list::search(&explorer, &filters.clone().with("asset", id)).await;
    let past = transaction_list::history(&explorer, &path, &filters, found, None).await;
    let fields = html! { (period_fields(&filters)) (text_field(&filters, "memo", "Memo", "Whole words")) (order_field(&filters)) };
    let details = details(&explorer, &answer).await?;
    let top = html! {
        (header(&explorer, id, "Overview"))
        (details)
        h2 #history { "Transaction history" }
        (form(&format!("{path}#history"), "Filter", &fields))
    };
    Ok(with_form("Asset", &top, past))
}

pub(crate) async fn holders(explorer: Explorer, Segment(id): Segment, filters: Filters) -> Result<Response> {
    let answer = explorer.api.clone().state(Asset::new(parse_id("id", &id)?)).await?;
    let list = holder_list(&explorer, &answer.value, &filters).await;
    Ok(with_form("Holders", &header(&explorer, answer.value.id, "Holders"), list))
}

fn header(explorer: &Explorer, id: AssetId, current: &str) -> Html {
    let path = format!("/explorer/assets/{id}");
    html! {
        h1 { "Asset · " bdi { (explorer.labels().asset_text(id)) } }
        (tabs("Asset", &[("Overview", path.clone()), ("Holders", format!("{path}/holders"))], current))
    }
}

async fn details(explorer: &Explorer, answer: &StateAnswer<AssetView>) -> Result<Html> {
    let asset = &answer.value;
    let controls = asset_controls::section(explorer, asset.id).await?;
    let labels = explorer.labels();
    let supply = html! {
        (decimal(asset.supply, asset.decimals)) " " bdi { (labels.unit(asset.id).symbol) }
        @if let Some(most) = asset.supply_max { ", capped at " (decimal(most, asset.decimals)) }
    };
    let issuer =
        asset.issuer.map_or_else(|| html! { "none (created at genesis)" }, |issuer| labels.account(issuer));
    let rows = [
        ("Asset id", full(&asset.id.to_string())),
        // The powers over an asset with controls belong to a role, which its issuer can hand to another account.
        (if controls.is_some() { "First issuer" } else { "Issuer" }, issuer),
        ("Total supply", supply),
        ("Decimals", html! { (asset.decimals) }),
        ("Properties", html! { (rules(asset.rules)) }),
        ("As of", as_of(answer.height)),
    ];
    let rows: Vec<_> = contracts::asset_facts(&labels, asset.id).into_iter().chain(rows).collect();
    Ok(html! {
        (layout::facts(&rows))
        (verify::json_and_proof(&format!("/v1/assets/{}", asset.id), "asset", &format!("id={}", asset.id)))
        (controls.unwrap_or_default())
    })
}

async fn holder_list(explorer: &Explorer, asset: &AssetView, filters: &Filters) -> Result<Html> {
    let mut call = ListHolders::default();
    call.id = asset.id;
    let path = format!("/explorer/assets/{}/holders", asset.id);
    let list = List { path: &path, noun: "holder", key: "Id", sorts: &SORTS };
    let page = list.load(explorer, &call, filters).await?;
    let labels = explorer.labels();
    let columns = [text("Holder"), number("Balance"), number("Share of supply"), text("Statement")];
    let row = |holder: &HolderRow| {
        let percent = format!("{:.2}", 100.0 * holder.amount.0 as f64 / asset.supply.0.max(1) as f64);
        [
            html! { (labels.account(holder.address)) @if holder.frozen { " " span.tag.warn { "frozen" } } },
            html! { strong { (decimal(holder.amount, asset.decimals)) } },
            html! { (percent) " % " meter max="100" value=(percent) aria-hidden="true" {} },
            html! { a href={ "/explorer/accounts/" (holder.address) "/statement?asset=" (asset.id) } { "Show statement" } },
        ]
    };
    Ok(page.render("No holders found.", &table("", columns, page.items.iter().map(row))))
}
