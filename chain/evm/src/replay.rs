//! Executes a call or a committed block again, and returns the EVM call frames that ran (C33).

use crate::trace::{Frame, Recorder, TRACE_BYTES_MAX};
use crate::transact::Request;
use crate::{EvmExecutor, effects};
use quorate_types::codec::List;
use quorate_types::execution::{
    Call, ContractEngine, Environment, Run, execute_block_with, simulate_native_call,
};
use quorate_types::receipt::Receipt;
use quorate_types::service::Services;
use quorate_types::state::{StateError, StateReader};
use quorate_types::{Block, TransactionId};
use std::cell::RefCell;
use std::collections::HashMap;
use std::ops::Range;

/// The reason why an EVM call or block could not be traced.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum TraceError {
    /// The state cannot be read.
    #[error(transparent)]
    State(#[from] StateError),
    /// The recorded EVM call frames exceed [`TRACE_BYTES_MAX`].
    #[error("the trace is larger than {} MiB", TRACE_BYTES_MAX >> 20)]
    TooLarge,
}

/// A transaction that was executed again to record its EVM call frames.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Trace {
    /// The receipt from the new execution. Compare it with the committed one before you rely on the frames.
    pub receipt: Receipt,
    /// The call frames of each of the transaction's contract instructions that reached the EVM. A transaction
    /// can fail although all of them succeeded.
    pub steps: Vec<Vec<Frame>>,
}

/// A contract engine that records the EVM call frames of selected transactions.
struct Tracing<'a> {
    evm: &'a EvmExecutor,
    recorder: RefCell<Recorder>,
    steps: RefCell<HashMap<TransactionId, Vec<Vec<Frame>>>>,
}

impl ContractEngine for Tracing<'_> {
    fn run(
        &self,
        state: &dyn StateReader,
        environment: &Environment,
        call: &Call<'_>,
    ) -> Result<Run, StateError> {
        let mut wanted = self.steps.borrow_mut();
        let Some(steps) = call.transaction.and_then(|id| wanted.get_mut(&id)) else {
            return self.evm.run(state, environment, call);
        };
        let (run, frames) = self.evm.record(state, environment, call, &mut self.recorder.borrow_mut())?;
        steps.push(frames);
        Ok(run)
    }

    fn services(&self) -> &Services {
        self.evm.services()
    }

    fn note_native_call(&self, call: &Call<'_>, run: &Run) {
        let mut wanted = self.steps.borrow_mut();
        if let Some(steps) = call.transaction.and_then(|id| wanted.get_mut(&id)) {
            steps.push(self.recorder.borrow_mut().finish(call, run));
        }
    }
}

impl EvmExecutor {
    /// Runs a call without changing the state, and also returns its EVM call frames.
    ///
    /// # Errors
    /// Fails if the state cannot be read, or if the trace is too large.
    pub fn trace_call(
        &self,
        state: &dyn StateReader,
        environment: &Environment,
        call: &Call<'_>,
    ) -> Result<(Run, Vec<Frame>), TraceError> {
        let mut recorder = Recorder::default();
        let traced = self.record(state, environment, call, &mut recorder)?;
        if recorder.is_full() { Err(TraceError::TooLarge) } else { Ok(traced) }
    }

    /// Executes a committed block on the state after its parent, as far as the transactions at `positions`, and returns one
    /// trace for each of those.
    ///
    /// # Errors
    /// Fails if the state cannot be read, or if the traces are too large.
    pub fn trace_block<R: StateReader>(
        &self,
        parent_state: &R,
        block: &Block,
        positions: Range<usize>,
    ) -> Result<Vec<Trace>, TraceError> {
        let transactions: Vec<_> = block.transactions.iter().take(positions.end).cloned().collect();
        let wanted =
            transactions.iter().skip(positions.start).map(|transaction| (transaction.id(), Vec::new()));
        let engine =
            Tracing { evm: self, recorder: RefCell::default(), steps: RefCell::new(wanted.collect()) };
        let transactions = List::new(transactions).map_err(|error| StateError::Store(error.0))?;
        let block = Block { header: block.header.clone(), transactions };
        let executed = execute_block_with(&engine, parent_state, &parent_state.parameters()?, &block)?;
        if engine.recorder.borrow().is_full() {
            return Err(TraceError::TooLarge);
        }
        let mut steps = engine.steps.into_inner();
        let trace = |receipt: Receipt| Trace {
            steps: steps.remove(&receipt.transaction).unwrap_or_default(),
            receipt,
        };
        Ok(executed.receipts.into_iter().skip(positions.start).map(trace).collect())
    }

    fn record(
        &self,
        state: &dyn StateReader,
        environment: &Environment,
        call: &Call<'_>,
        recorder: &mut Recorder,
    ) -> Result<(Run, Vec<Frame>), StateError> {
        let request = Request { recorder: Some(recorder), ..Request::new(environment, call) };
        let run = match simulate_native_call(self, state, environment, call)? {
            Some(run) => run,
            None => self.guarded(state, request, effects::run_of, |run| run)?,
        };
        let frames = recorder.finish(call, &run);
        Ok((run, frames))
    }
}
