//! What the state holds beside accounts: organisations, assets, data.

use super::account::as_of;
use super::steps::{rules, state};
use super::transactions::{PageQuery, history};
use super::words::{account_link, full, readable};
use super::{Asked, PageError, layout, verify};
use crate::api::Api;
use crate::errors::ApiError;
use crate::rest::{Segment, parse_id};
use axum::extract::rejection::PathRejection;
use axum::extract::{Path, State};
use maud::{Markup, html};
use quorate_rpc_types::state::{Asset, Data, Organisation};
use quorate_types::codec::Bytes;
use quorate_types::text::shown;
use quorate_types::{AccountId, AssetId, OrganisationId};

pub(super) async fn organisation(State(api): State<Api>, Segment(id): Segment) -> Result<Markup, PageError> {
    let id: OrganisationId = parse_id("id", &id)?;
    let tip = api.view.reader.tip();
    let seats = tip.validators.validators().iter().filter(|seat| seat.organisation == id);
    let names: Vec<_> = seats.map(|seat| shown(&seat.name).into_owned()).collect();
    let answer = match api.clone().state(Organisation::new(id)).await {
        // Genesis registers its members' organisations; a seat that is taken later registers none.
        Err(ApiError::NotFound { .. }) if !names.is_empty() => {
            let said = format!(
                "It runs {}. No admin has registered it on the chain yet, so it has no accounts.",
                names.join(", ")
            );
            return Ok(layout::message_page("Organisation", &said));
        }
        answer => answer?,
    };
    let organisation = &answer.value;
    let rows = [
        ("Id", full(&id.to_string())),
        ("Status", html! { (state(organisation.status)) }),
        ("Validators", html! { @if names.is_empty() { "none" } @else { (names.join(", ")) } }),
        ("Its accounts pay for", html! { (organisation.state_bytes) " bytes of state" }),
        ("As of", as_of(answer.height)),
    ];
    Ok(layout::page(
        "Organisation",
        &html! {
            h1 { "Organisation " q { (shown(&organisation.name)) } }
            (layout::facts(&rows))
            p.neighbours {
                a href={ "/v1/organisations/" (id) } { "JSON" }
                (verify::links("organisation", &format!("id={id}")))
            }
        },
    ))
}

pub(super) async fn asset(
    State(api): State<Api>,
    Segment(id): Segment,
    Asked(query): Asked<PageQuery>,
) -> Result<Markup, PageError> {
    let id: AssetId = parse_id("id", &id)?;
    let answer = api.clone().state(Asset::new(id)).await?;
    let asset = &answer.value;
    let path = format!("/explorer/assets/{id}");
    let past = history(&api, &path, &format!("asset = {id}"), query.before).await?;
    let rows = [
        ("Id", full(&id.to_string())),
        (
            "Issuer",
            html! { @match asset.issuer { Some(issuer) => (account_link(issuer)), None => "genesis" } },
        ),
        (
            "Supply",
            html! {
                (asset.supply.with_decimals(asset.decimals)) " " (shown(&asset.symbol))
                @if let Some(most) = asset.supply_max { ", at most " (most.with_decimals(asset.decimals)) }
            },
        ),
        ("Decimals", html! { (asset.decimals) }),
        ("Rules", html! { (rules(asset.rules)) }),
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
            h2 { "History" }
            (past)
        },
    ))
}

/// The entry with the empty key.
pub(super) async fn unnamed_data(
    api: State<Api>,
    path: Result<Path<String>, PathRejection>,
    query: Asked<PageQuery>,
) -> Result<Markup, PageError> {
    data(api, path.map(|Path(namespace)| Path((namespace, String::new()))), query).await
}

pub(super) async fn data(
    State(api): State<Api>,
    path: Result<Path<(String, String)>, PathRejection>,
    Asked(query): Asked<PageQuery>,
) -> Result<Markup, PageError> {
    let Path((namespace, key)) = path.map_err(|error| ApiError::BadParameters(error.body_text()))?;
    let namespace: AccountId = parse_id("namespace", &namespace)?;
    let bytes = hex::decode(&key).map_err(|error| ApiError::BadParameters(format!("key: {error}")))?;
    let shown = readable(&bytes);
    let bytes = Bytes::new(bytes).map_err(|error| ApiError::BadParameters(format!("key: {error}")))?;
    let answer = api.clone().state(Data::new(namespace, bytes)).await;
    let path = format!("/explorer/data/{namespace}/{key}");
    let past = history(&api, &path, &format!("account = {namespace} AND data = {key}"), query.before).await?;
    let now = match answer {
        Ok(answer) => layout::facts(&[
            (
                "Value",
                html! { q.bytes { (readable(&answer.value.value)) } ", " (answer.value.value.len()) " bytes" },
            ),
            ("Owner", account_link(answer.value.owner)),
            ("Written", html! { "in " (as_of(answer.value.written)) }),
            ("As of", as_of(answer.height)),
        ]),
        Err(ApiError::NotFound { .. }) => html! { p { "There is no value now." } },
        Err(error) => return Err(error.into()),
    };
    Ok(layout::page(
        "Data",
        &html! {
            h1 { "Data " q.bytes { (shown) } }
            p { "In the namespace of " (account_link(namespace)) "." }
            (now)
            p.neighbours {
                a href={ "/v1/data/" (namespace) "/" (key) } { "JSON" }
                (verify::links("data", &format!("namespace={namespace}&key={key}")))
            }
            h2 { "History" }
            p.note { "Of all keys that begin so." }
            (past)
        },
    ))
}
