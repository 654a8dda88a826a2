//! Ethereum's JSON-RPC API (`eth_*`) for a Quorate node.
//!
//! This crate is internal to Quorate and has no stable API.
//!
//! [`EthereumApi`] implements the methods. `quorate_rpc::Server::bind_service` serves them over HTTP and WebSocket,
//! with the node's tokens, TLS and limits. `docs/reference/ethereum-api.md` describes the API for users.
//!
//! ```text
//!  request ─► methods ─┬─► submission ─► the node's mempool
//!                      ├─► lookups, accounts, node_info ─► chain ─► ledger
//!                      ├─► calls ─► low-priority threads ─► EVM
//!                      ├─► traces ─► low-priority threads ─► EVM
//!                      └─► logs, filters, subscriptions ─► chain ─► index, ledger
//! ```
//!
//! | File | Content |
//! | --- | --- |
//! | `methods.rs` | the table of methods |
//! | `narrow.rs` | the rules for credentials that are limited to some accounts |
//! | `context.rs` | the state that all methods share |
//! | `encoding.rs`, `params.rs`, `error.rs` | Ethereum's JSON conventions |
//! | `chain/` | Quorate's blocks, transactions, receipts and states as Ethereum tools expect them |
//! | `submission.rs`, `recent_submissions.rs` | `eth_sendRawTransaction`, and the hashes that it has accepted |
//! | `txpool.rs` | the `txpool_*` methods |
//! | `lookups.rs`, `accounts.rs`, `node_info.rs` | the methods that read blocks, the state and the node's status |
//! | `calls/` | `eth_call`, gas estimates and overrides |
//! | `traces/` | the `debug_trace*` methods, and [`Tracer`], which also serves the native `trace_tx` |
//! | `logs/`, `subscriptions.rs` | log queries, polled filters and `eth_subscribe` |
//! | `workers.rs`, `metrics.rs` | the threads for expensive requests, and their metrics |

// This crate implements the rules C32 to C37 in `docs/internals/contracts.md`, to which its comments refer.

mod accounts;
mod calls;
mod chain;
mod context;
mod encoding;
mod error;
mod logs;
mod lookups;
mod methods;
mod metrics;
mod narrow;
mod node_info;
mod params;
mod recent_submissions;
mod submission;
mod subscriptions;
mod traces;
mod txpool;
mod workers;

pub use metrics::Metrics;
pub use traces::Tracer;

use context::Context;
use futures::FutureExt;
use futures::future::BoxFuture;
use jsonrpsee_types::ErrorObjectOwned;
use logs::filters::Filters;
use methods::Request;
use params::Params;
use quorate_access::AccountLimit;
use quorate_history::History;
use quorate_rpc::{JsonRpcService, MempoolAccess, NodeView, Notifications, ServiceResult};
use quorate_types::TimestampMs;
use std::net::IpAddr;
use std::sync::Arc;

/// The methods of the Ethereum API on one node.
#[derive(Debug)]
pub struct EthereumApi {
    context: Arc<Context>,
    filters: Filters,
    tracer: Tracer,
}

impl EthereumApi {
    /// Starts the threads for calls and log queries, which end when this value is dropped. If `history` indexes past
    /// states, they are served too, and log queries use its index.
    ///
    /// `call_gas` is the default and maximum gas of `eth_call` and `debug_traceCall`, or `None` for that of a transaction. It
    /// is the only bound on a call's memory, and on the time of a call that does not read the state.
    ///
    /// # Errors
    /// Fails if a thread cannot be started.
    pub fn start(
        node: NodeView,
        mempool: impl MempoolAccess + 'static,
        history: Option<History>,
        genesis_time: TimestampMs,
        call_gas: Option<u64>,
        tracer: Tracer,
        metrics: Metrics,
    ) -> std::io::Result<Self> {
        let chain = chain::Chain::new(node.reader.clone(), history, genesis_time);
        let context = Context::start(node, chain, Box::new(mempool), call_gas, metrics)?;
        Ok(Self { context: Arc::new(context), filters: Filters::default(), tracer })
    }

    /// Returns the names of all methods, for the test that tries each with a credential that is limited to some accounts.
    #[doc(hidden)]
    pub fn method_names() -> impl Iterator<Item = &'static str> {
        methods::names().chain(["eth_subscribe", "eth_unsubscribe"])
    }
}

impl JsonRpcService for EthereumApi {
    fn namespace(&self) -> &'static str {
        "eth"
    }

    fn is_submission(&self, method: &str) -> bool {
        method == "eth_sendRawTransaction"
    }

    fn call<'a>(
        &'a self,
        limit: Option<&'a AccountLimit>,
        client: IpAddr,
        method: &'a str,
        params: &'a str,
    ) -> BoxFuture<'a, ServiceResult> {
        let Self { context, filters, tracer } = self;
        let request = Request { context, filters, tracer, limit, client, method };
        methods::call(request, params).map(|result| Ok(result?)).boxed()
    }

    fn subscribe(
        &self,
        limit: Option<&AccountLimit>,
        params: &str,
    ) -> Result<Notifications, ErrorObjectOwned> {
        let start = if limit.is_some() { subscriptions::start_limited } else { subscriptions::start };
        let result = Params::parse(params, 2).and_then(|params| start(&self.context, &params));
        self.context.metrics.count("eth_subscribe", result.is_ok());
        Ok(result?)
    }

    fn method_name(&self, method: &str) -> Option<&'static str> {
        Self::method_names().find(|name| *name == method)
    }
}
