//! Calls the methods of a service (an application that every node runs), and turns their errors and panics into results
//! that are the same on every node (rules S6, S7 in `docs/internals/services.md`).

use super::error::Error;
use super::interface::{Operation, Service};
use super::store::Store;
pub use super::store::Writes;
use crate::contracts::GAS_PER_BYTE;
use crate::ids::TimestampMs;
use crate::state::{StateError, StateReader};
use std::cell::Cell;
use std::panic::{AssertUnwindSafe, catch_unwind};

/// The gas limit of a query. No quota pays for it, so it allows only about a thousand reads or 250 KB of reply.
const QUERY_GAS: u64 = 1 << 21;

/// The outcome of an operation or a query.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Invoked {
    pub reply: Result<Vec<u8>, Error>,
    pub gas_used: u64,
    /// The changes to the store. There are none without a reply.
    pub writes: Writes,
}

thread_local!(static IS_RUNNING: Cell<bool> = const { Cell::new(false) });

/// Returns whether this thread is inside a service's method. A panic hook must then let the panic unwind, whatever its message is.
#[doc(hidden)]
#[must_use]
pub fn is_running() -> bool {
    IS_RUNNING.get()
}

/// Runs a service's method, and returns `None` if it panics.
fn guarded<T>(method: impl FnOnce() -> T) -> Option<T> {
    IS_RUNNING.set(true);
    let result = catch_unwind(AssertUnwindSafe(method));
    IS_RUNNING.set(false);
    result.ok()
}

/// Runs [`Service::check`] for a mempool.
pub fn check(service: &dyn Service, operation: &Operation<'_>) -> Result<(), &'static str> {
    guarded(|| service.check(operation)).unwrap_or(Err("its check panicked"))
}

/// Checks and executes an operation. The state does not change.
pub fn execute(
    service: &dyn Service,
    state: &dyn StateReader,
    time_ms: TimestampMs,
    gas: u64,
    operation: &Operation<'_>,
) -> Result<Invoked, StateError> {
    invoke(state, time_ms, gas, |store| {
        service.check(operation)?;
        service.execute(operation, store)
    })
}

/// Answers a query from the state after the block with the time `time_ms`.
///
/// # Errors
/// The outer error means that the state cannot be read.
#[doc(hidden)]
pub fn query(
    service: &dyn Service,
    state: &dyn StateReader,
    time_ms: TimestampMs,
    query: &[u8],
) -> Result<Result<Vec<u8>, Error>, StateError> {
    Ok(invoke(state, time_ms, QUERY_GAS, |store| service.query(query, store))?.reply)
}

fn invoke(
    state: &dyn StateReader,
    time_ms: TimestampMs,
    gas: u64,
    method: impl FnOnce(&mut Store<'_>) -> Result<Vec<u8>, Error>,
) -> Result<Invoked, StateError> {
    let mut store = Store::new(state, time_ms, gas);
    let reply = guarded(|| method(&mut store)).unwrap_or(Err(Error::Panicked));
    store.check_reads()?;
    let reply_gas = GAS_PER_BYTE * reply.as_ref().map_or(0, Vec::len) as u64;
    // This also fails if the service has ignored an earlier lack of gas.
    let reply = store.charge(reply_gas).and(reply);
    let gas_left = match reply {
        Ok(_) | Err(Error::Refused(_)) => store.gas_left.get().unwrap_or_default(),
        // The result must not depend on where the service has stopped.
        Err(Error::OutOfGas | Error::Panicked) => 0,
    };
    let writes = if reply.is_ok() { store.writes } else { Writes::new() };
    Ok(Invoked { reply, gas_used: gas - gas_left, writes })
}
