//! The interface through which the API obtains traces, because this crate does not link the EVM.

use crate::errors::ApiError;
use futures::future::BoxFuture;
use quorate_rpc_types::contracts::{ContractRead, ContractReadView};
use quorate_rpc_types::traces::TraceView;
use quorate_types::Height;
use std::fmt::Debug;
use std::net::IpAddr;

/// A service that executes committed transactions again. It limits its own time, threads and queue.
///
/// `client` is the client's IPv4 address or IPv6 network, by which the service shares its queue. All pages of the explorer
/// count as the client 0.0.0.0.
pub trait TraceSource: Debug + Send + Sync {
    /// Returns the trace of the transaction at position `index` of the committed block at `height`.
    fn trace(&self, client: IpAddr, height: Height, index: u32)
    -> BoxFuture<'_, Result<TraceView, ApiError>>;

    /// Runs a contract call without changing the state.
    fn read(&self, client: IpAddr, call: ContractRead) -> BoxFuture<'_, Result<ContractReadView, ApiError>>;
}
