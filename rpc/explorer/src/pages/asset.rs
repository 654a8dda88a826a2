//! The asset page, `/explorer/assets/{id}`.
//!
//! It shows the asset's issuer, supply, rules and transaction history.

use crate::components::error_page::PageError;
use crate::components::formatting::{account_link, as_of, full};
use crate::components::instructions_and_events::rules;
use crate::components::layout;
use crate::context::Explorer;
use crate::extractors::{Segment, UrlQuery, parse_id};
use crate::pages::transaction_list::{PageQuery, history};
use crate::pages::verify;
use axum::extract::State;
use maud::{Markup, html};
use quorate_rpc_types::state::Asset;
use quorate_types::AssetId;
use quorate_types::text::shown;

pub(crate) async fn page(
    State(explorer): State<Explorer>,
    Segment(id): Segment,
    UrlQuery(query): UrlQuery<PageQuery>,
) -> Result<Markup, PageError> {
    let id: AssetId = parse_id("id", &id)?;
    let answer = explorer.backend.asset(Asset::new(id)).await?;
    let asset = &answer.value;
    let path = format!("/explorer/assets/{id}");
    let past = history(&explorer, &path, &format!("asset = {id}"), query.before).await?;
    let rows = [
        ("Asset id", full(&id.to_string())),
        (
            "Issuer",
            html! { @match asset.issuer { Some(issuer) => (account_link(issuer)), None => "none (created at genesis)" } },
        ),
        (
            "Total supply",
            html! {
                (asset.supply.with_decimals(asset.decimals)) " " (shown(&asset.symbol))
                @if let Some(most) = asset.supply_max { ", capped at " (most.with_decimals(asset.decimals)) }
            },
        ),
        ("Decimals", html! { (asset.decimals) }),
        ("Properties", html! { (rules(asset.rules)) }),
        ("As of", as_of(answer.height)),
    ];
    Ok(layout::page(
        "Asset",
        &html! {
            h1 { "Asset " q { (shown(&asset.symbol)) } }
            (layout::facts(&rows))
            p.neighbours {
                a href={ "/v1/assets/" (id) } { "JSON" }
                (verify::links("asset", &format!("id={id}")))
            }
            h2 { "Transaction history" }
            (past)
        },
    ))
}
