//! The routes of the inbox server. It keeps payment requests on a board (a directory) while approvers sign them.
//!
//! | Route | Token | Purpose |
//! | --- | --- | --- |
//! | `GET /` and the page's files | no | The inbox page |
//! | `GET /genesis.json`, `/settings.json` | no | The sources against which the page verifies the node's responses |
//! | `GET /board[?finished=true]` | yes | Lists the requests |
//! | `GET /board/ID` | yes | Returns a request with all its signatures |
//! | `POST /board` | yes | Adds a request or its signatures |
//! | `POST /node/`, `/node/v1/transactions/batch` | yes | Relays the SDK's calls to the node |

use crate::board::{BoardSection, Listing, PayerKeys};
use crate::directory::DirectoryBoard;
use crate::error::{BoardError, refusal};
use crate::page;
use axum::body::{Body, Bytes, to_bytes};
use axum::extract::{Path, Query, Request, State};
use axum::http::{HeaderValue, StatusCode, header};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::{IntoResponse, Response};
use axum::routing::{MethodRouter, get, post};
use axum::{Json, Router};
use quorate_rpc_client::Client;
use quorate_sdk::requests::{PaymentRequest, REQUEST_BYTES_MAX};
use quorate_sdk::types::Digest;
use quorate_sdk::types::proof::TrustedCheckpoint;
use serde::Deserialize;
use serde_json::json;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::Semaphore;

/// The maximum number of calls that read or write the board at once. Others wait, so that memory stays bounded.
const BOARD_CALLS_MAX: usize = 4;
/// The maximum number of calls that are relayed to the node at once. Others wait.
const RELAYED_CALLS_MAX: usize = 32;
/// The maximum size of a relayed call, in bytes. It is the default limit of a node.
const RELAYED_BYTES_MAX: usize = 1024 * 1024;
/// The time limit for a call, from its headers to its response.
const CALL_TIMEOUT: Duration = Duration::from_secs(90);

const JSON: &str = "application/json";

/// The board, the node and the token of an inbox server.
pub struct ServerSettings {
    board: DirectoryBoard,
    node: Client,
    payer_keys: Box<PayerKeys<'static>>,
    /// The hash of the token, which is kept because hashes are compared in constant time.
    token: blake3::Hash,
    genesis: Bytes,
    /// A trusted checkpoint for the page.
    pub checkpoint: Option<TrustedCheckpoint>,
    /// The URL of an explorer, to which the page links.
    pub explorer: Option<String>,
}

impl ServerSettings {
    /// Creates the settings. `genesis` is the text of the chain's genesis document.
    #[must_use]
    pub fn new(
        board: DirectoryBoard,
        node: Client,
        payer_keys: Box<PayerKeys<'static>>,
        token: &str,
        genesis: String,
    ) -> Self {
        let token = blake3::hash(token.as_bytes());
        Self { board, node, payer_keys, token, genesis: genesis.into(), checkpoint: None, explorer: None }
    }
}

struct Server {
    settings: ServerSettings,
    board_calls: Arc<Semaphore>,
    relayed_calls: Arc<Semaphore>,
}

impl Server {
    fn new(settings: ServerSettings) -> Arc<Self> {
        Arc::new(Self {
            settings,
            board_calls: Arc::new(Semaphore::new(BOARD_CALLS_MAX)),
            relayed_calls: Arc::new(Semaphore::new(RELAYED_CALLS_MAX)),
        })
    }
}

type Shared = State<Arc<Server>>;

#[derive(Deserialize)]
struct Selection {
    #[serde(default)]
    finished: bool,
}

/// Returns the routes of an inbox server.
pub fn routes(settings: ServerSettings) -> Router {
    let checkpoint = settings.checkpoint.map(|pin| pin.to_string());
    let for_page = json!({ "checkpoint": checkpoint, "explorer": settings.explorer }).to_string();
    let genesis = settings.genesis.clone();
    let server = Server::new(settings);
    Router::new()
        .route("/board", get(list).post(add))
        .route("/board/{id}", get(read))
        .route("/node/", relay("/", JSON))
        .route("/node/v1/transactions/batch", relay("/v1/transactions/batch", "application/octet-stream"))
        .route_layer(from_fn_with_state(Arc::clone(&server), guard))
        .route("/genesis.json", document(genesis))
        .route("/settings.json", document(for_page.into()))
        .with_state(server)
        .merge(page::routes())
        .fallback(|| async {
            refusal(StatusCode::NOT_FOUND, "unknown_path", "the inbox server has no such path")
        })
}

fn document(content: Bytes) -> MethodRouter<Arc<Server>> {
    let headers = [(header::CONTENT_TYPE, JSON), (header::CACHE_CONTROL, "no-cache")];
    get(move || async move { (headers, content) })
}

/// Checks the token before the body is read, and limits the time of the call.
async fn guard(State(server): Shared, request: Request, next: Next) -> Response {
    let given = request.headers().get(header::AUTHORIZATION);
    let given = given.and_then(|value| value.as_bytes().strip_prefix(b"Bearer "));
    if given.map(blake3::hash) != Some(server.settings.token) {
        let message = "the inbox token is missing or wrong. Ask the person who runs the inbox server for it";
        let challenge = [(header::WWW_AUTHENTICATE, "Bearer")];
        return (challenge, refusal(StatusCode::UNAUTHORIZED, "unauthenticated", message)).into_response();
    }
    let mut response = tokio::time::timeout(CALL_TIMEOUT, next.run(request)).await.unwrap_or_else(|_| {
        refusal(StatusCode::GATEWAY_TIMEOUT, "timeout", "the inbox server did not finish the call in time")
    });
    let headers = response.headers_mut();
    headers.insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
    headers.insert(header::X_CONTENT_TYPE_OPTIONS, HeaderValue::from_static("nosniff"));
    response
}

/// Waits for one of `permits`, reads a body of at most `bytes_max`, and runs `work` on a blocking thread.
async fn run<R: IntoResponse>(
    permits: Arc<Semaphore>,
    body: Body,
    bytes_max: usize,
    work: impl FnOnce(&[u8]) -> R + Send + 'static,
) -> Response {
    let permit = permits.acquire_owned().await;
    let Ok(body) = to_bytes(body, bytes_max).await else {
        let message = format!("the body is incomplete, or longer than {bytes_max} bytes");
        return refusal(StatusCode::PAYLOAD_TOO_LARGE, "body_too_large", &message);
    };
    let done = tokio::task::spawn_blocking(move || {
        // The work continues if the client disconnects, so it keeps the permit.
        let _permit = permit;
        work(&body).into_response()
    });
    done.await
        .unwrap_or_else(|_| refusal(StatusCode::INTERNAL_SERVER_ERROR, "internal", "the call has failed"))
}

async fn list(State(server): Shared, Query(selection): Query<Selection>) -> Response {
    let section = if selection.finished { BoardSection::Finished } else { BoardSection::Open };
    run(Arc::clone(&server.board_calls), Body::empty(), 0, move |_| {
        server.settings.board.list(section).map(|requests| Json(Listing { requests }))
    })
    .await
}

async fn read(State(server): Shared, Path(id): Path<String>) -> Response {
    let Ok(id) = id.parse::<Digest>() else {
        return refusal(StatusCode::BAD_REQUEST, "invalid", "the id of a request has 64 hex digits");
    };
    run(Arc::clone(&server.board_calls), Body::empty(), 0, move |_| {
        let request = server.settings.board.get(id, &|problem| tracing::warn!("{problem}"));
        request.map(|request| ([(header::CONTENT_TYPE, JSON)], request.to_json()))
    })
    .await
}

async fn add(State(server): Shared, body: Body) -> Response {
    run(Arc::clone(&server.board_calls), body, REQUEST_BYTES_MAX, move |body| {
        let request = PaymentRequest::from_json(body)?;
        server.settings.board.post(&request, &*server.settings.payer_keys)?;
        Ok::<_, BoardError>(Json(json!({ "id": request.id() })))
    })
    .await
}

/// Returns the route that forwards a body to a fixed path of the node. No header of the client is forwarded.
fn relay(path: &'static str, content_type: &'static str) -> MethodRouter<Arc<Server>> {
    post(move |State(server): Shared, body: Body| forward(server, path, content_type, body))
}

async fn forward(
    server: Arc<Server>,
    path: &'static str,
    content_type: &'static str,
    body: Body,
) -> Response {
    run(Arc::clone(&server.relayed_calls), body, RELAYED_BYTES_MAX, move |body| {
        // An error in the API's format would tell the SDK that the node has rejected a transaction, which is not known.
        let failed = |cause: &str| (StatusCode::BAD_GATEWAY, cause.to_owned()).into_response();
        match server.settings.node.post(path, content_type, body) {
            // The client would take this status for a rejection of its own token.
            Ok((401, _)) => failed("the node has rejected the inbox server's API token. Check its --token"),
            Ok((status, body)) => {
                let status = StatusCode::from_u16(status).unwrap_or(StatusCode::BAD_GATEWAY);
                (status, [(header::CONTENT_TYPE, JSON)], body).into_response()
            }
            Err(error) => failed(&error.to_string()),
        }
    })
    .await
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::task::{Context, Waker};

    /// Returns a server whose node's port is closed.
    fn server() -> (tempfile::TempDir, Arc<Server>) {
        let directory = tempfile::tempdir().unwrap();
        let closed = std::net::TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
        let node = Client::new(&format!("http://{closed}")).unwrap();
        let board = DirectoryBoard::open(directory.path()).unwrap();
        (
            directory,
            Server::new(ServerSettings::new(
                board,
                node,
                Box::new(|_| Ok(Vec::new())),
                "token",
                String::new(),
            )),
        )
    }

    /// Checks that a call with an oversized body is not even read while all `count` permits are taken.
    async fn waits_for_a_place(permits: &Semaphore, count: usize, call: impl Future<Output = Response>) {
        let taken = permits.try_acquire_many(u32::try_from(count).unwrap()).unwrap();
        let mut call = std::pin::pin!(call);
        assert!(call.as_mut().poll(&mut Context::from_waker(Waker::noop())).is_pending());
        drop(taken);
        assert_eq!(call.await.status(), StatusCode::PAYLOAD_TOO_LARGE);
    }

    #[tokio::test]
    async fn calls_wait_for_a_place_and_their_bodies_are_limited() {
        let (_directory, server) = server();
        let body = |bytes| Body::from(vec![b' '; bytes]);
        let post = add(State(Arc::clone(&server)), body(REQUEST_BYTES_MAX + 1));
        waits_for_a_place(&server.board_calls, BOARD_CALLS_MAX, post).await;
        let relayed = |bytes| forward(Arc::clone(&server), "/", JSON, body(bytes));
        waits_for_a_place(&server.relayed_calls, RELAYED_CALLS_MAX, relayed(RELAYED_BYTES_MAX + 1)).await;
        assert_eq!(relayed(RELAYED_BYTES_MAX).await.status(), StatusCode::BAD_GATEWAY);
    }
}
