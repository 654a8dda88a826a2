//! The explorer: pages made by the node itself, readable without scripts. No outside asset, nothing to build.
//!
//! | file | page |
//! | --- | --- |
//! | `overview.rs` | `/explorer`: health, load, validators, the latest blocks and transactions |
//! | `block.rs` | `/explorer/blocks/{height}`: header, certificate, result, transactions |
//! | `transactions.rs` | `/explorer/transactions?query=`: what was committed, newest first |
//! | `transaction.rs` | `/explorer/transactions/{id}`: what it did and how it ended |
//! | `account.rs` | `/explorer/accounts/{address}`: balances, rights and history |
//! | `entries.rs` | `/explorer/organisations/…`, `/assets/…`, `/data/…` |
//! | `folder.rs` | `/explorer/folders/{address}?path=`: a shared folder, its files and their history |
//! | `validators.rs` `consensus.rs` `mempool.rs` `network.rs` `recovery.rs` | what the node sees of the others, live |
//! | `before.rs` | `/explorer/before`: the chain that this one succeeds, its blocks and transactions |
//! | `epochs.rs` | `/explorer/epochs?before=`: the history of the seats |
//! | `parameters.rs` | `/explorer/parameters` |
//! | `verify.rs` | `/explorer/verify`: proofs, checked on the visitor's machine |
//! | `send.rs` | `/explorer/send`: a transfer from a demo account, where there are some |
//! | `api.rs` | `/explorer/api`: the calls of the node, made from its table |
//! | `search.rs` `names.rs` | `/explorer/search?q=`: finds what a text names |
//! | `live.rs` `live.js` | renews the live pages while somebody looks |
//! | `layout.rs` `lists.rs` `charts.rs` `assets.rs` `style.css` | what pages share, the page of an error among it |
//! | `words.rs` `steps.rs` | hashes, times and instructions as people read them |
//!
//! maud escapes whatever comes from the chain; the content security policy is the second wall.

mod account;
mod api;
mod assets;
mod before;
mod block;
mod charts;
mod consensus;
mod entries;
mod epochs;
mod folder;
mod layout;
mod lists;
mod live;
mod mempool;
mod names;
mod network;
mod overview;
mod parameters;
mod recovery;
mod search;
mod send;
mod steps;
mod transaction;
mod transactions;
mod validators;
mod verify;
mod words;

use crate::api::Api;
use crate::api::reads::Reads;
use crate::before::Before;
use crate::calls::Calls;
use crate::config::{DemoAccount, ServerConfig};
use crate::errors::ApiError;
use axum::Router;
use axum::extract::{FromRef, FromRequestParts, Query, State};
use axum::http::request::Parts;
use axum::http::{HeaderValue, StatusCode, Uri, header};
use axum::middleware::map_response;
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use live::Painted;
use maud::PreEscaped;
use names::Names;
use serde::de::DeserializeOwned;
use std::ops::Deref;
use std::sync::Arc;

/// Only what this node itself serves, and forms that lead back to it.
const POLICY: &str = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data:; \
                      form-action 'self'; base-uri 'none'; frame-ancestors 'none'";

/// The calls, and what only the pages need. A clone shares it.
#[derive(Clone, Debug)]
pub(crate) struct Explorer {
    api: Api,
    /// What people call the accounts of genesis.
    names: Arc<Names>,
    /// Accounts that visitors may spend from.
    demo_accounts: Arc<[DemoAccount]>,
    painted: Arc<Painted>,
    /// The chain that this one succeeds.
    before: Option<Arc<Before>>,
    /// One at a time, and apart from the ledger's: the first read of a long history takes seconds.
    past_reads: Reads,
}

impl Deref for Explorer {
    type Target = Api;
    fn deref(&self) -> &Api {
        &self.api
    }
}

impl FromRef<Explorer> for Api {
    fn from_ref(explorer: &Explorer) -> Self {
        explorer.api.clone()
    }
}

impl Explorer {
    /// Its live pages are made from now on, while somebody looks at them.
    pub(crate) fn start(config: &ServerConfig, api: &Api, before: Option<Arc<Before>>) -> Self {
        let explorer = Self {
            api: api.clone(),
            names: Arc::new(Names::of(&api.view.genesis_json)),
            demo_accounts: config.demo_accounts.clone().into(),
            painted: Arc::default(),
            before,
            past_reads: Reads::new(api.view.reader.clone(), 1),
        };
        tokio::spawn(live::paint(explorer.clone()));
        explorer
    }
}

pub(crate) fn routes(calls: &Arc<Calls>, explorer: Explorer) -> Router<Api> {
    // It does not change while the node runs.
    let calls_page: Arc<str> = api::render(calls).into();
    let calls_page = async move || PreEscaped(calls_page.to_string());
    let calls = Arc::clone(calls);
    let proof = move |State(api), method, query| verify::proof(api, Arc::clone(&calls), method, query);
    let pages = Router::new()
        .route("/", get(overview::page))
        .route("/blocks/{height}", get(block::page))
        .route("/transactions", get(transactions::page))
        .route("/transactions/{id}", get(before::any_transaction))
        .route("/before", get(before::page))
        .route("/before/blocks/{height}", get(before::block))
        .route("/before/transactions/{id}", get(before::old_transaction))
        .route("/accounts/{address}", get(account::page))
        .route("/organisations/{id}", get(entries::organisation))
        .route("/assets/{id}", get(entries::asset))
        .route("/data/{namespace}/{key}", get(entries::data))
        .route("/data/{namespace}/", get(entries::unnamed_data))
        .route("/folders/{address}", get(folder::page))
        .route("/folders/{address}/download", get(folder::download))
        .route("/validators", get(validators::page))
        .route("/epochs", get(epochs::page))
        .route("/consensus", get(consensus::page))
        .route("/mempool", get(mempool::page))
        .route("/network", get(network::page))
        .route("/recovery", get(recovery::page))
        .route("/parameters", get(parameters::page))
        .route("/verify", get(verify::page))
        .route("/verifier.html", get(verify::standalone))
        .route("/proofs/{method}", get(proof))
        .route("/send", get(send::page).post(send::send))
        .route("/api", get(calls_page))
        .route("/search", get(search::page))
        .route("/live/{name}", get(live::stream));
    assets::routes(pages)
        .fallback(
            |uri: Uri| async move { PageError(ApiError::UnknownMethod(format!("page {}", uri.path()))) },
        )
        .layer(map_response(secure))
        .with_state(explorer)
}

async fn secure(mut response: Response) -> Response {
    let headers = response.headers_mut();
    headers.entry(header::CONTENT_SECURITY_POLICY).or_insert(HeaderValue::from_static(POLICY));
    headers.insert(header::X_CONTENT_TYPE_OPTIONS, HeaderValue::from_static("nosniff"));
    headers.insert(header::REFERRER_POLICY, HeaderValue::from_static("same-origin"));
    response
}

/// What a page's address asks for; whatever else stands there is answered by a page.
struct Asked<T>(T);

impl<T: DeserializeOwned, S: Send + Sync> FromRequestParts<S> for Asked<T> {
    type Rejection = PageError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, PageError> {
        let query = Query::from_request_parts(parts, state).await;
        let Query(asked) = query.map_err(|error| ApiError::BadParameters(error.body_text()))?;
        Ok(Self(asked))
    }
}

/// An error as a page.
struct PageError(ApiError);

impl<E: Into<ApiError>> From<E> for PageError {
    fn from(error: E) -> Self {
        Self(error.into())
    }
}

impl IntoResponse for PageError {
    fn into_response(self) -> Response {
        let kind = self.0.kind();
        let title = match kind.status() {
            StatusCode::NOT_FOUND => "Not found",
            status if status.is_client_error() => "That is not understood",
            _ => "That did not work",
        };
        let message = self.0.object().message().to_owned();
        (kind.status(), layout::message_page(title, &message)).into_response()
    }
}
