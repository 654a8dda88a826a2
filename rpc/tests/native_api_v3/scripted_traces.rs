//! A tracer that returns the trace which a test has set. The real one belongs to the node.

use futures::future::BoxFuture;
use quorate_rpc::{ApiError, TraceSource};
use quorate_rpc_types::contracts::{ContractRead, ContractReadView};
use quorate_rpc_types::traces::TraceView;
use quorate_types::Height;
use std::sync::{Arc, OnceLock};

#[derive(Clone, Debug, Default)]
pub(crate) struct ScriptedTraces(pub(crate) Arc<OnceLock<TraceView>>);

fn no_state() -> ApiError {
    ApiError::NotIndexed("the state is gone".to_owned())
}

impl TraceSource for ScriptedTraces {
    fn trace(&self, _: Height, _: u32) -> BoxFuture<'_, Result<TraceView, ApiError>> {
        Box::pin(async { self.0.get().cloned().ok_or_else(no_state) })
    }

    fn read(&self, _: ContractRead) -> BoxFuture<'_, Result<ContractReadView, ApiError>> {
        Box::pin(async { Err(no_state()) })
    }
}
