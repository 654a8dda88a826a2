//! The API's calls, one function each. JSON-RPC, REST, WebSocket and the explorer all use these functions.
//!
//! Each module holds the calls on one subject. This file has the state that they share, and `reads.rs` runs their reads of
//! the ledger outside the async threads.

pub(crate) mod blocks;
mod building;
pub(crate) mod bulk;
mod disclosures;
pub(crate) mod epochs;
mod health;
mod history;
mod lists;
mod mempool;
mod node;
mod proposals;
pub(crate) mod reads;
pub(crate) mod recent_activity;
pub(crate) mod recent_submissions;
mod recovery;
mod service;
mod similar_payments;
mod simulation;
mod state;
pub(crate) mod submission;
pub(crate) mod sync;
mod traces;
mod transaction_search;
mod transaction_status;
pub(crate) mod transactions;
mod vault;

pub(crate) use node::Ready;
pub(crate) use quorate_system::now;
pub(crate) use transaction_search::{PAGE_BYTES_MAX, find_match, page_bytes};
pub use transaction_search::{PAGE_TIME_MAX, SEARCH_TIME_MAX};

use crate::api_monitor::PortMonitor;
use crate::errors::ApiError;
use crate::narrow::{Viewer, refusal};
use crate::sources::Sources;
use crate::view::{NodeStatus, NodeView};
use quorate_access::audit::Actor;
use quorate_access::{AccountLimit, Allowed, Grant, PrivateGrant, Scope, ServerConfig};
use quorate_ledger::Reader;
use quorate_types::{Height, Rejection, TimestampMs};
use reads::Reads;
use recent_activity::RecentActivity;
use recent_submissions::RecentSubmissions;
use serde_json::value::RawValue;
use std::net::{IpAddr, Ipv4Addr};
use std::ops::Deref;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::time::Duration;
use tokio::sync::{Semaphore, watch};
use tokio::time::{Instant, timeout_at};

/// A handle to the API's handlers and their state, which all transports use.
#[derive(Clone, Debug)]
pub struct Api {
    shared: Arc<ApiState>,
    /// The client whose share of the queue for transaction traces a call uses. The explorer's pages share the
    /// unspecified address.
    client: IpAddr,
    /// The caller, as the audit log names them.
    pub(crate) actor: Actor,
    /// The accounts to which the request's credential is limited, if it is. Such a credential is *narrow*.
    pub(crate) limit: Option<Arc<AccountLimit>>,
    /// The request's access to private data. The explorer's pages have none.
    pub(crate) private_grant: PrivateGrant,
    /// The clock that limits the duration of searches.
    search_clock: fn() -> std::time::Instant,
}

impl Deref for Api {
    type Target = ApiState;
    fn deref(&self) -> &ApiState {
        &self.shared
    }
}

/// The state that all transports and requests share.
#[derive(Debug)]
pub struct ApiState {
    /// The server's handles to the node.
    pub view: NodeView,
    /// Runs the blocking reads of the ledger within their limit.
    pub reads: Reads,
    /// Counts the port's calls, and writes to the audit log.
    pub(crate) monitor: PortMonitor,
    /// Limits the number of requests that wait for a commit.
    pub(crate) waiting: Arc<Semaphore>,
    /// Limits the number of event subscriptions.
    pub(crate) subscriptions: Arc<Semaphore>,
    /// The number of calls that the rate limits of all ports have delayed.
    pub(crate) delayed_calls: Arc<AtomicU64>,
    pub(crate) check_timeout: Duration,
    pub(crate) commit_timeout: Duration,
    /// The statistics of recent blocks.
    pub recent: RecentActivity,
    pub(crate) recent_submissions: RecentSubmissions,
    /// Whether reading required an API token or a client certificate when the server started.
    pub(crate) private: bool,
    /// Becomes true when the server shuts down, which ends all streams.
    pub(crate) stopping: watch::Receiver<bool>,
    genesis: Arc<RawValue>,
    /// The timestamp of the genesis document.
    pub genesis_time: Option<TimestampMs>,
    /// Whether the chain replaced another one in a disaster recovery.
    has_predecessor: bool,
    /// Held while the proof of an account statement is built.
    proving: Arc<Semaphore>,
    /// The queue of simulations that run contracts.
    simulations: simulation::Queue,
    /// The queue of the service's queries, which can take a tenth of a second each.
    service_queries: simulation::Queue,
    /// The optional parts of the node.
    pub sources: Sources,
}

/// The fields of the genesis document that the API needs.
#[derive(serde::Deserialize)]
struct GenesisFields {
    timestamp_ms: TimestampMs,
    predecessor: Option<serde::de::IgnoredAny>,
}

impl Api {
    /// # Errors
    /// Fails if the genesis document is not JSON.
    pub(crate) fn new(
        config: &ServerConfig,
        view: NodeView,
        sources: Sources,
        stopping: watch::Receiver<bool>,
    ) -> Result<Self, serde_json::Error> {
        let genesis: Option<GenesisFields> = serde_json::from_str(&view.genesis_json).ok();
        let shared = Arc::new(ApiState {
            reads: Reads::new(view.reader.clone(), config.reads_max),
            monitor: PortMonitor::default(),
            waiting: Arc::new(Semaphore::new(config.waiting_max)),
            subscriptions: Arc::new(Semaphore::new(config.subscriptions_max)),
            delayed_calls: Arc::default(),
            check_timeout: config.check_timeout,
            commit_timeout: config.commit_timeout,
            recent: RecentActivity::default(),
            recent_submissions: RecentSubmissions::default(),
            private: config.tokens.are_required() || config.requires_certificates(),
            stopping,
            genesis: RawValue::from_string(view.genesis_json.to_string())?.into(),
            genesis_time: genesis.as_ref().map(|fields| fields.timestamp_ms),
            has_predecessor: genesis.is_some_and(|fields| fields.predecessor.is_some()),
            proving: Arc::new(Semaphore::new(1)),
            simulations: simulation::Queue::default(),
            service_queries: simulation::Queue::default(),
            sources,
            view,
        });
        Ok(Self {
            shared,
            client: Ipv4Addr::UNSPECIFIED.into(),
            actor: Actor::default(),
            limit: None,
            private_grant: PrivateGrant::default(),
            search_clock: std::time::Instant::now,
        })
    }

    /// Returns a handle whose calls count as those of `client`.
    pub(crate) fn for_client(&self, client: IpAddr) -> Self {
        Self { client, ..self.clone() }
    }

    /// Returns a handle whose calls have a request's caller, account limit and access to private data.
    #[must_use]
    pub fn granted(&self, grant: &Grant) -> Self {
        Self {
            shared: Arc::clone(&self.shared),
            client: self.client,
            actor: grant.actor.clone(),
            limit: grant.limit.clone(),
            private_grant: grant.private.clone(),
            search_clock: self.search_clock,
        }
    }

    /// Checks a permission for a route that applies this handle's account limit. A narrow credential is refused unless the
    /// handle comes from [`Self::granted`].
    pub(crate) fn authorise(&self, allowed: Allowed, scope: Scope) -> Result<(), ApiError> {
        Ok(if self.limit.is_some() { allowed.check_narrowed(scope) } else { allowed.check(scope) }?)
    }

    /// Runs a short check if the request's credential is narrow.
    pub(crate) fn check_limit(
        &self,
        check: impl FnOnce(&Viewer<'_>) -> Result<(), ApiError>,
    ) -> Result<(), ApiError> {
        self.limit.as_deref().map_or(Ok(()), |limit| Viewer::with(limit, &self.view.reader, check))
    }

    /// Fails for this reason if the request's credential is narrow.
    pub(crate) fn refuse_narrow(&self, reason: &str) -> Result<(), ApiError> {
        if self.limit.is_some() { Err(refusal(reason)) } else { Ok(()) }
    }

    /// Returns a handle whose searches measure their time limit with `clock`, so that a test can decide where they stop.
    #[must_use]
    pub fn with_search_clock(self, clock: fn() -> std::time::Instant) -> Self {
        Self { search_clock: clock, ..self }
    }

    pub(crate) fn node(&self) -> NodeStatus {
        self.view.status.borrow().clone()
    }

    /// Waits until a height is committed here.
    async fn wait_for_height(&self, height: Height) -> Result<(), ApiError> {
        let mut committed = self.view.committed.clone();
        if *committed.borrow_and_update() >= height {
            return Ok(());
        }
        let _waiting = self.waiting.try_acquire().map_err(|_| Rejection::Busy)?;
        let deadline = Instant::now() + self.check_timeout;
        if let Ok(Err(_)) = timeout_at(deadline, committed.wait_for(|tip| *tip >= height)).await {
            return Err(ApiError::Stopping);
        }
        let reached = *committed.borrow();
        if reached >= height { Ok(()) } else { Err(ApiError::Behind { wanted: height, height: reached }) }
    }
}

/// Returns once the server stops.
pub(crate) async fn stopped(stopping: &mut watch::Receiver<bool>) {
    let _ = stopping.wait_for(|stopping| *stopping).await;
}

/// Builds a `not_found` error that names the heights which the node has searched.
pub(crate) fn not_found(reader: &Reader, mut what: String) -> ApiError {
    what.extend(
        sync::pruned_below(reader).map(|first| format!(" in the unpruned blocks (from height {first} on)")),
    );
    ApiError::NotFound { what, height: reader.tip().height, proof: None, stale: None }
}
