//! The node's HTTP server. It serves JSON-RPC 2.0 at `/`, the same calls as REST under `/v1`, and the
//! explorer under `/explorer`.
//!
//! This crate is internal to Quorate and has no stable API.
//!
//! ```text
//!  request ─► server (sockets, TLS) ─► guard (host, origin, token, rate, size, load, time)
//!                                        ├─► json_rpc ◄─ ws ──┐
//!                                        ├─► rest, events ────┼─► calls ─► api ─► ledger::Reader, the node
//!                                        └─► explorer, metrics, probes ──────┘
//! ```
//!
//! | File | Contents |
//! | --- | --- |
//! | `config.rs` | limits and their defaults |
//! | `view.rs` `sources.rs` | the channels and status types through which the server talks to the node |
//! | `mempool_access.rs` | the interface to the node's mempool |
//! | `trace_source.rs` | the interface to the node's tracer |
//! | `vault_access.rs` | the interface to the node's vault |
//! | `private_access.rs` `private_requests.rs` `private_params.rs` | the rights, size limits and parsing of private calls |
//! | `errors/` | every error with its code, reason and HTTP status |
//! | `route_table.rs` | the table of calls, from which JSON-RPC, REST and `openapi.rs` are derived |
//! | `schemas.rs` | rewrites JSON Schemas into the forms that client generators support |
//! | `narrow/` | the rules for credentials that are limited to some accounts |
//! | `handlers/` | one function per call |
//! | `json_rpc_transport.rs` `websocket.rs` `rest_transport.rs` `events.rs` | JSON-RPC, WebSocket, REST and server-sent events |
//! | `call_rate.rs` `time_limit.rs` | the rate limit for calls in batches and on WebSockets, and a request's time limit |
//! | `explorer_backend.rs` | supplies data to the explorer, whose pages are in the crate `quorate-explorer` |
//! | `statement_download.rs` | streams statements as CSV and JSON files |
//! | `saved_proof.rs` | builds the proof files that the explorer offers for download |
//! | `previous_chain.rs` | opens the history of the chain that this one replaced in a disaster recovery |
//! | `metrics.rs` `probes.rs` | `/metrics`, `/livez`, `/readyz` |
//! | `api_monitor.rs` `api_requests.rs` | the metrics of requests, connections and refused logins |
//! | `audit/` | the audit log and its verification |
//! | `service.rs` | the interface for other JSON-RPC methods on their own port, such as Ethereum's |
//! | `admin_server.rs` | the admin API for the operator |
//! | `server.rs` `listener.rs` `middleware.rs` | sockets, limits and the checks of every request |
//! | `tls.rs` `client_certificate.rs` `certificate_name.rs` | TLS, and the revocation of client certificates |
//! | `authentication.rs` `tokens.rs` `sso/` | finds the caller by an API token or by single sign-on |
//! | `rights.rs` `permission.rs` `live_tokens.rs` | the rights of a credential, and their withdrawal |
//!
//! The parameter and response types are in the crate `quorate-rpc-types`, which the client also uses.
//! `docs/reference/api.md` lists the calls.
//!
//! Unless tokens are configured, anyone who can reach the port can read all committed data and submit
//! transactions. The default address is therefore the loopback address. This crate never changes the state,
//! but passes transactions to the node. The only account keys that it holds are those of a test network's
//! demo accounts.

mod admin_server;
mod api_monitor;
mod api_requests;
pub mod audit;
mod authentication;
mod body;
mod call_rate;
mod certificate_name;
mod client_certificate;
mod config;
mod connections;
mod diagnosis;
mod errors;
mod events;
mod explorer_backend;
mod forwarding;
mod handlers;
mod json_rpc_transport;
mod listener;
mod live_tokens;
mod mempool_access;
mod metrics;
mod middleware;
mod narrow;
mod openapi;
mod permission;
mod previous_chain;
mod private_access;
mod private_params;
mod private_requests;
mod probes;
mod rest_transport;
mod rights;
mod route_table;
mod saved_proof;
mod schemas;
mod server;
mod service;
mod sources;
mod sso;
mod statement_download;
#[cfg(test)]
mod test_chain;
mod time_limit;
mod tls;
mod tokens;
mod trace_source;
mod typed_handler;
mod vault_access;
mod view;
mod websocket;

pub use api_monitor::ApiMonitor;
pub use config::{Closure, DemoAccount, ServerConfig};
pub use diagnosis::{Diagnosis, Disagreement, NotVoting};
pub use errors::{ApiError, ErrorKind, Fate, error_table};
pub use handlers::bulk::{
    BlockOutcomes, MANY_MAX, OUTCOME_BLOCKS_MAX, OUTCOME_TRANSACTIONS_MAX, OUTCOME_WAIT_MAX,
};
pub use handlers::{QUERY_BYTES_MAX, SEARCH_TIME_MAX};
pub use listener::{Listener, ServeError};
pub use live_tokens::LiveTokens;
pub use mempool_access::{AccountQueue, MempoolAccess, MempoolAnswer, MempoolContent};
pub use openapi::{call_table, openapi_document};
pub use previous_chain::Before;
pub use private_access::{Collections, PrivateAccess, PrivateRight};
pub use rest_transport::typed_parameter;
pub use rights::{AccountLimit, Rights, RightsError};
pub use server::Server;
pub use service::{JsonRpcService, Notifications, ServiceResult};
pub use sources::Sources;
pub use sso::{Sso, SsoError, SsoSettings};
pub use tls::{TlsError, TlsFiles};
pub use tokens::{Token, Tokens};
pub use trace_source::TraceSource;
pub use vault_access::{VaultAccess, VaultAnswer};
pub use view::{MoreMetrics, NodeStatus, NodeView, PeerInfo, Presence, Question, Recoveries, Submission};
pub use websocket::SUBSCRIPTIONS_PER_CONNECTION_MAX;
