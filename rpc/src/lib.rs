//! The node's HTTP server. It serves JSON-RPC 2.0 at `/`, the same calls as REST under `/v1`, and the
//! pages that `quorate-explorer` gives it under `/explorer`.
//!
//! This crate is internal to Quorate and has no stable API.
//!
//! ```text
//!  request ─► listener (sockets, TLS) ─► middleware (host, origin, rate, credential, size, load, time)
//!                                          ├─► JSON-RPC, WebSocket ─┬─► route_table ─► handlers ─► the ledger, the node
//!                                          ├─► REST, events ────────┘                     ▲
//!                                          └─► explorer, metrics, probes ─────────────────┘
//! ```
//!
//! | File | Contents |
//! | --- | --- |
//! | `view.rs` `sources.rs` | the channels and status types through which the server talks to the node |
//! | `mempool_access.rs` | the interface to the node's mempool |
//! | `trace_source.rs` | the interface to the node's tracer |
//! | `vault_access.rs` | the interface to the node's vault |
//! | `private_requests.rs` `private_params.rs` | the size limits and parsing of private calls |
//! | `errors/` | every error with its code, reason and HTTP status |
//! | `route_table.rs` | the table of calls, from which JSON-RPC, REST and `openapi.rs` are derived |
//! | `schemas.rs` | rewrites JSON Schemas into the forms that client generators support |
//! | `narrow/` | the rules for credentials that are limited to some accounts |
//! | `handlers/` | one function per call |
//! | `json_rpc_transport.rs` `websocket.rs` `rest_transport.rs` `events.rs` | JSON-RPC, WebSocket, REST and server-sent events |
//! | `call_rate.rs` `time_limit.rs` | the rate limit for calls in batches and on WebSockets, and a request's time limit |
//! | `explorer_pages.rs` `login_routes.rs` | the interface to the explorer, and the routes of its login |
//! | `statement_download.rs` | streams statements as CSV and JSON files |
//! | `saved_proof.rs` | builds the proof files that the explorer offers for download |
//! | `metrics.rs` `probes.rs` | `/metrics`, `/livez`, `/readyz` |
//! | `api_monitor.rs` `api_requests.rs` | the metrics of requests, connections and refused logins |
//! | `service.rs` | the interface for other JSON-RPC methods on their own port, such as Ethereum's |
//! | `admin_server.rs` | the admin API for the operator |
//! | `server.rs` `listener.rs` `middleware.rs` | sockets, limits and the checks of every request |
//! | `authentication.rs` | finds the caller by an API token or by single sign-on |
//! | `restricted_response.rs` | keeps responses out of shared caches, and ends streams with their credential |
//!
//! The parameter and response types are in the crate `quorate-rpc-types`, which the client also uses.
//! `docs/reference/api.md` lists the calls. The settings, tokens, rights, TLS files and audit log are in `quorate-access`.
//!
//! Unless tokens are configured, anyone who can reach the port can read all committed data and submit
//! transactions. The default address is therefore the loopback address. This crate never changes the state,
//! but passes transactions to the node.

mod admin_server;
mod api_monitor;
mod api_requests;
mod authentication;
mod body;
mod call_rate;
mod connections;
mod diagnosis;
mod errors;
mod events;
mod explorer_pages;
mod forwarding;
mod handlers;
mod json_rpc_transport;
mod listener;
mod login_routes;
mod mempool_access;
mod metrics;
mod middleware;
mod narrow;
mod openapi;
mod private_params;
mod private_requests;
mod probes;
mod rest_transport;
mod restricted_response;
mod route_table;
mod saved_proof;
mod schemas;
mod server;
mod service;
mod sources;
mod statement_download;
#[cfg(test)]
mod test_chain;
mod time_limit;
mod trace_source;
mod typed_handler;
mod vault_access;
mod view;
mod websocket;

pub use api_monitor::ApiMonitor;
pub use diagnosis::{Diagnosis, Disagreement, NotVoting};
pub use errors::{ApiError, ErrorKind, UncommittedStatus, error_table};
pub use explorer_pages::ExplorerPages;
pub use handlers::bulk::{BlockOutcomes, OUTCOME_BLOCKS_MAX, OUTCOME_TRANSACTIONS_MAX, OUTCOME_WAIT_MAX};
pub use handlers::epochs::ValidatorSets;
pub use handlers::reads::Reads;
pub use handlers::recent_activity::{BlockSigners, RecentActivity, SecondStats, VIEWS_MAX};
pub use handlers::{Api, ApiState, PAGE_TIME_MAX, SEARCH_TIME_MAX};
pub use listener::{Listener, ServeError};
pub use mempool_access::{AccountQueue, MempoolAccess, MempoolAnswer, MempoolContent};
pub use narrow::visible_logs;
pub use openapi::{call_table, openapi_document};
pub use route_table::{CallEntry, Calls};
pub use saved_proof::build_saved_proof;
pub use server::Server;
pub use service::{JsonRpcService, Notifications, ServiceResult};
pub use sources::Sources;
pub use trace_source::TraceSource;
pub use vault_access::{VaultAccess, VaultAnswer};
pub use view::{MoreMetrics, NodeQuery, NodeStatus, NodeView, Presence, Recoveries, Submission};
pub use websocket::SUBSCRIPTIONS_PER_CONNECTION_MAX;
