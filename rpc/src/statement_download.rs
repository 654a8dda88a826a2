//! Streams whole account statements as CSV or JSON files, one page at a time.
//!
//! If a later page fails, the response is aborted, so that a client cannot take a part for the whole.

use crate::errors::ApiError;
use crate::handlers::Api;
use axum::body::Body;
use axum::extract::rejection::{PathRejection, QueryRejection};
use axum::extract::{Path, Query, State};
use axum::http::header::{CACHE_CONTROL, CONTENT_DISPOSITION, CONTENT_TYPE};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use axum::{Extension, Router};
use futures::stream::{self, StreamExt};
use quorate_access::{Grant, Scope};
use quorate_rpc_types::Time;
use quorate_rpc_types::statement::{Csv, STATEMENT_PAGE_MAX, Statement, StatementAnswer, StatementOf};
use quorate_types::rejection::Rejection;
use quorate_types::{AccountId, AssetId};
use serde::Deserialize;
use std::sync::Arc;

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Parameters {
    asset: Option<AssetId>,
    from: Option<Time>,
    to: Option<Time>,
    #[serde(default)]
    decimal_comma: bool,
    /// An ignored parameter, which links from release 0.6.0 still have.
    #[serde(default, rename = "gross")]
    _gross: bool,
}

#[derive(Clone, Copy, Debug)]
enum Format {
    Csv(Csv),
    Json,
}

impl Format {
    /// Returns the text of the response to `call`, and the request for the next page.
    fn write_page(
        self,
        mut call: StatementOf,
        answer: StatementAnswer,
    ) -> Result<(String, Option<StatementOf>), ApiError> {
        let text = self.write(answer.statement, call.cursor.is_none(), answer.next.is_none())?;
        call.cursor = answer.next;
        Ok((text, call.cursor.is_some().then_some(call)))
    }

    /// Writes one page of an account statement, with the beginning or end of the file if it is the first or
    /// last one.
    fn write(self, mut page: Statement, is_first: bool, is_last: bool) -> Result<String, ApiError> {
        if let Self::Csv(csv) = self {
            let opening = if is_first { csv.opening(&page) } else { String::new() };
            let closing = if is_last { csv.closing(&page) } else { String::new() };
            return Ok(opening + &csv.movements(&page) + &closing);
        }
        let movements = std::mem::take(&mut page.movements);
        let mut text = String::new();
        if is_first {
            // The list of movements is the last field, so cutting off its end leaves the document open for the items.
            let empty = serde_json::to_string(&page).map_err(|_| ApiError::Internal)?;
            text += empty.strip_suffix("]}").ok_or(ApiError::Internal)?;
        }
        for (number, movement) in movements.iter().enumerate() {
            text += if is_first && number == 0 { "\n" } else { ",\n" };
            text += &serde_json::to_string(movement).map_err(|_| ApiError::Internal)?;
        }
        Ok(if is_last { text + "]}\n" } else { text })
    }
}

pub(crate) fn routes() -> Router<Api> {
    let route = |is_csv| {
        get(move |api, grant, address, parameters| download(api, grant, address, parameters, is_csv))
    };
    Router::new()
        .route("/accounts/{address}/statement.csv", route(true))
        .route("/accounts/{address}/statement.json", route(false))
}

async fn page(api: &Api, call: &StatementOf) -> Result<StatementAnswer, ApiError> {
    let call = call.clone();
    api.clone().indexed(move |query| query.statement(&call)).await
}

async fn download(
    State(api): State<Api>,
    Extension(grant): Extension<Grant>,
    address: Result<Path<AccountId>, PathRejection>,
    parameters: Result<Query<Parameters>, QueryRejection>,
    is_csv: bool,
) -> Result<Response, ApiError> {
    let api = api.granted(&grant);
    api.authorise(grant.allowed, Scope::Read)?;
    let Path(address) = address.map_err(|error| ApiError::BadParameters(error.body_text()))?;
    let Query(parameters) = parameters.map_err(|error| ApiError::BadParameters(error.body_text()))?;
    api.check_limit(|viewer| viewer.require(address))?;
    let stream_permit = Arc::clone(&api.subscriptions).try_acquire_owned().map_err(|_| Rejection::Busy)?;
    let format = if is_csv { Format::Csv(Csv::new(parameters.decimal_comma)) } else { Format::Json };
    let mut call = StatementOf::default();
    call.address = address;
    call.asset = parameters.asset;
    call.from = parameters.from;
    call.to = parameters.to;
    // Small pages bound the memory that slow clients hold.
    call.limit = Some(STATEMENT_PAGE_MAX / 4);

    let answer = page(&api, &call).await?;
    let stem = call.file_stem(&answer.statement.symbol);
    let (first, next) = format.write_page(call, answer)?;
    let rest = stream::try_unfold(next, move |call| {
        // The closure owns the permit until the response ends.
        let _permit = &stream_permit;
        let api = api.clone();
        async move {
            let Some(call) = call else { return Ok(None) };
            if *api.stopping.borrow() {
                return Err(ApiError::Stopping);
            }
            let answer = page(&api, &call).await?;
            format.write_page(call, answer).map(Some)
        }
    });
    let (kind, extension) =
        if is_csv { ("text/csv; charset=utf-8", "csv") } else { ("application/json", "json") };
    let variant = if is_csv && parameters.decimal_comma { "-decimal-comma" } else { "" };
    let name = format!("attachment; filename=\"{stem}{variant}.{extension}\"");
    let headers = [
        (CONTENT_TYPE, kind.to_owned()),
        (CONTENT_DISPOSITION, name),
        (CACHE_CONTROL, "no-store".to_owned()),
    ];
    Ok((headers, Body::from_stream(stream::once(async { Ok(first) }).chain(rest))).into_response())
}
