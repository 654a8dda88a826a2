//! Traces of transactions and calls, for the `debug_trace*` methods and the native `trace_tx` (rule C33 in
//! `docs/internals/contracts.md`).
//!
//! ```text
//!  debug_trace* ─► debug_methods ─► replay ─► frames ─► call_tracer or opcode_logger ─► geth's JSON
//!  trace_tx ─────► Tracer ────────► replay ─► frames ─► flat JSON
//! ```
//!
//! Frames stay in flat lists throughout, so that deep nesting cannot overflow a stack.

mod call_tracer;
pub(crate) mod debug_methods;
pub(crate) mod frames;
mod native_read;
mod opcode_logger;
mod options;
mod replay;

use crate::chain::Chain;
use crate::error::{Error, Result};
use crate::metrics::Metrics;
use crate::workers::{Deadline, Workers, thread_count};
use futures::FutureExt;
use futures::future::BoxFuture;
use quorate_history::History;
use quorate_ledger::Reader;
use quorate_rpc::{ApiError, TraceSource};
use quorate_rpc_types::contracts::{ContractRead, ContractReadView};
use quorate_rpc_types::traces::TraceView;
use quorate_types::{Height, TimestampMs};
use replay::Replayer;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

/// The time limit of a trace.
const TRACE_TIME: Duration = Duration::from_secs(10);

/// Executes committed transactions again on low-priority threads. A clone shares the threads, which end with the last one.
#[derive(Clone, Debug)]
pub struct Tracer {
    replayer: Arc<Replayer>,
    workers: Arc<Workers>,
}

impl Tracer {
    /// Starts the threads. If `history` indexes past states, all blocks that it covers can be traced.
    ///
    /// # Errors
    /// Fails if a thread cannot be started.
    pub fn start(
        reader: Reader,
        history: Option<History>,
        genesis_time: TimestampMs,
        metrics: &Metrics,
    ) -> std::io::Result<Self> {
        let workers = Workers::start("trace", thread_count(), TRACE_TIME, metrics.pool("traces"))?;
        let chain = Chain::new(reader, history, genesis_time);
        let replayer = Replayer { chain, evm: Default::default(), metrics: metrics.clone() };
        Ok(Self { replayer: Arc::new(replayer), workers: Arc::new(workers) })
    }

    async fn run<T: Send + 'static>(
        &self,
        client: IpAddr,
        job: impl FnOnce(&Replayer, Deadline) -> Result<T> + Send + 'static,
    ) -> Result<T> {
        let replayer = Arc::clone(&self.replayer);
        self.workers.run(client, move |deadline| job(&replayer, deadline)).await
    }
}

impl TraceSource for Tracer {
    fn read(&self, client: IpAddr, call: ContractRead) -> BoxFuture<'_, Result<ContractReadView, ApiError>> {
        let job = move |replayer: &Replayer, deadline| native_read::read(replayer, &call, deadline);
        self.run(client, job).map(|result| result.map_err(Error::into_native)).boxed()
    }

    fn trace(
        &self,
        client: IpAddr,
        height: Height,
        index: u32,
    ) -> BoxFuture<'_, Result<TraceView, ApiError>> {
        let job = move |replayer: &Replayer, deadline| {
            let head = replayer.chain.head()?;
            let block = replayer.chain.block(head, height)?;
            let block = block.ok_or_else(|| Error::internal("height 0 has no transactions"))?;
            replayer.transaction(head, &block, index as usize, None, deadline).map(|replayed| replayed.view)
        };
        self.run(client, job).map(|result| result.map_err(Error::into_native)).boxed()
    }
}
