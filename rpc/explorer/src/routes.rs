//! Maps the URLs below `/explorer` to page handlers and static files.

use crate::components::layout;
use crate::context::Explorer;
use crate::error::ExplorerError;
use crate::extractors::Segment;
use crate::pages::private_data::{collection, collection_list, record};
use crate::pages::{
    account, account_list, account_tokens, api_reference, asset, asset_list, block, block_list, consensus,
    contract, data_entry, data_list, epochs, hold, hold_list, login, mempool, network, organisation,
    organisation_list, overview, own_accounts, parameters, previous_chain, proposals, recovery, search,
    send_transfer, shared_folder, statement, transaction_list, validators, verify,
};
use crate::previous_chain::PreviousChain;
use crate::security_headers;
use crate::static_files::{LIVE, MODULE, STYLE, VERIFIER, VERIFY};
use axum::Router;
use axum::extract::{MatchedPath, Request};
use axum::handler::Handler;
use axum::http::{Method, StatusCode, Uri};
use axum::middleware::{Next, from_fn_with_state, map_response};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use quorate_access::sso::Identity;
use quorate_access::{Grant, ServerConfig};
use quorate_rpc::{Api, Calls, ExplorerPages};
use std::sync::Arc;

/// The explorer, for [`quorate_rpc::Server::bind`]. The default is that of a chain that has replaced no other.
#[derive(Debug, Default)]
pub struct Pages {
    previous_chain: Option<Arc<PreviousChain>>,
}

impl Pages {
    /// Creates the explorer of a chain that may have replaced another.
    #[must_use]
    pub fn new(previous_chain: Option<PreviousChain>) -> Self {
        Self { previous_chain: previous_chain.map(Arc::new) }
    }
}

impl ExplorerPages for Pages {
    fn routes(&self, api: Api, calls: Arc<Calls>, config: &ServerConfig) -> Router<Api> {
        router(Explorer::new(api, calls, &config.demo_accounts, self.previous_chain.clone()))
    }

    fn login_page(&self, message: &str, start: &str, provider_logout: Option<&str>) -> Response {
        login::page(message, start, provider_logout)
    }

    fn is_login_stylesheet(&self, path: &str) -> bool {
        path.ends_with(".css") && path == STYLE.path()
    }
}

fn router(explorer: Explorer) -> Router<Api> {
    let reference = Arc::new(api_reference::render(&explorer.calls));
    let calls_page = async move || layout::page("API", &reference);
    let mut routes = Router::new()
        .route("/", get(overview::page))
        .route("/blocks", get(block_list::page))
        .route("/blocks/{height}", get(block::page))
        .route("/transactions", get(transaction_list::page))
        .route("/transactions/{id}", get(previous_chain::any_transaction))
        .route("/before", get(previous_chain::page))
        .route("/before/blocks/{height}", get(previous_chain::block))
        .route("/before/transactions/{id}", get(previous_chain::old_transaction))
        .route("/accounts", get(account_list::page))
        .route("/accounts/{address}", get(account::page))
        .route("/accounts/{address}/statement", get(statement::page))
        .route("/accounts/{address}/data", get(data_list::page))
        .route("/organisations", get(organisation_list::page))
        .route("/organisations/{id}", get(organisation::page))
        .route("/assets", get(asset_list::page))
        .route("/assets/{id}", get(asset::page))
        .route("/assets/{id}/holders", get(asset::holders))
        .route("/data/{namespace}/{key}", get(data_entry::page))
        .route("/data/{namespace}/", get(data_entry::page_for_empty_key))
        .route("/folders/{address}", get(shared_folder::page))
        .route("/folders/{address}/download", get(shared_folder::download))
        .route("/validators", get(validators::page))
        .route("/epochs", get(epochs::page))
        .route("/consensus", get(consensus::page))
        .route("/mempool", get(mempool::page))
        .route("/network", get(network::page))
        .route("/recovery", get(recovery::page))
        .route("/parameters", get(parameters::page))
        .route("/verify", get(verify::page))
        .route("/verifier.html", get(verify::standalone))
        .route("/proofs/{method}", get(verify::proof))
        .route("/send", get(send_transfer::page).post(send_transfer::send))
        .route("/api", get(calls_page))
        .route("/search", get(search::page))
        .route("/accounts/{address}/holds", get(hold_list::page))
        .route("/accounts/{address}/tokens", get(account_tokens::page))
        .route("/holds/{id}", get(hold::page))
        .route("/proposals", get(proposals::page))
        .route("/collections", get(collection_list::page))
        .route("/collections/{id}", get(collection::page))
        .route("/collections/{id}/records/{commitment}", get(record::page))
        .route("/contracts/{address}", get(contract::overview::page))
        .route("/contracts/{address}/logs", get(contract::logs::logs))
        .route("/contracts/{address}/transfers", get(contract::logs::transfers))
        .route("/contracts/{address}/holders", get(contract::holders::page))
        .route("/contracts/{address}/source", get(contract::source::page));
    for path in ["/tx/{hash}", "/address/{address}", "/token/{address}"] {
        routes = routes.route(path, get(search::wallet_link));
    }
    for file in [&STYLE, &LIVE, &VERIFY, &VERIFIER, &MODULE] {
        routes =
            routes.route(&file.route(), get(async move |Segment(version): Segment| file.response(&version)));
    }
    routes
        .fallback(unknown_page)
        .layer(from_fn_with_state(explorer.clone(), serve))
        .layer(map_response(async |response: Response| security_headers::add(response)))
        .with_state(explorer)
}

/// Makes the visitor's name and rights available to the page layout, and diverts a visitor who may see only some
/// accounts to [`limited_page`].
async fn serve(explorer: Explorer, request: Request, next: Next) -> Response {
    let narrow = request.extensions().get::<Grant>().filter(|grant| grant.limit.is_some());
    let limited_api = narrow.map(|grant| explorer.api.granted(grant));
    let site = layout::Site {
        api: explorer.api.clone(),
        visitor: request.extensions().get::<Identity>().map(|identity| Arc::clone(&identity.name)),
        is_limited: limited_api.is_some(),
        has_private_data: explorer.has_private_data(),
    };
    let Some(api) = limited_api else { return layout::SITE.scope(site, next.run(request)).await };
    let explorer = Explorer { api, is_limited: true, ..explorer };
    layout::SITE.scope(site, limited_page(explorer, request, next)).await
}

/// Serves a visitor who may see only some accounts. Every route that is not listed here is refused. The listed pages
/// must read with [`Explorer::call`] or [`Api::account`], because only those apply the limit.
async fn limited_page(explorer: Explorer, request: Request, next: Next) -> Response {
    let is_read = matches!(*request.method(), Method::GET | Method::HEAD);
    let matched = request.extensions().get::<MatchedPath>().filter(|_| is_read).cloned();
    match matched.as_ref().and_then(|route| route.as_str().strip_prefix("/explorer")) {
        Some("" | "/accounts") => Handler::call(own_accounts::list, request, explorer).await,
        Some("/accounts/{address}") => Handler::call(own_accounts::one, request, explorer).await,
        Some("/accounts/{address}/statement") => Handler::call(statement::page, request, explorer).await,
        Some("/transactions/{id}") => Handler::call(own_accounts::transaction, request, explorer).await,
        Some(route) if route == STYLE.route() || route == LIVE.route() => next.run(request).await,
        _ => {
            let message = "Your API token or login is limited to some accounts, so it cannot show this page.";
            (StatusCode::FORBIDDEN, layout::message_page("Not available", message)).into_response()
        }
    }
}

async fn unknown_page(uri: Uri) -> ExplorerError {
    ExplorerError::UnknownPage(format!("page {}", uri.path()))
}
