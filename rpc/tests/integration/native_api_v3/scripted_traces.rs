//! A tracer that returns the trace which a test has set. The real one belongs to the node.

use futures::future::BoxFuture;
use quorate_rpc::{ApiError, TraceSource};
use quorate_rpc_types::contracts::{ContractRead, ContractReadView};
use quorate_rpc_types::traces::TraceView;
use quorate_types::Height;
use std::net::IpAddr;
use std::sync::{Arc, Mutex, OnceLock};

/// The trace to return, and the client of each request so far.
#[derive(Clone, Debug, Default)]
pub(crate) struct ScriptedTraces(pub(crate) Arc<OnceLock<TraceView>>, pub(crate) Arc<Mutex<Vec<IpAddr>>>);

fn no_state() -> ApiError {
    ApiError::NotIndexed("the state is gone".to_owned())
}

impl TraceSource for ScriptedTraces {
    fn trace(&self, client: IpAddr, _: Height, _: u32) -> BoxFuture<'_, Result<TraceView, ApiError>> {
        self.1.lock().unwrap().push(client);
        Box::pin(async { self.0.get().cloned().ok_or_else(no_state) })
    }

    fn read(&self, client: IpAddr, _: ContractRead) -> BoxFuture<'_, Result<ContractReadView, ApiError>> {
        self.1.lock().unwrap().push(client);
        Box::pin(async { Err(no_state()) })
    }
}
