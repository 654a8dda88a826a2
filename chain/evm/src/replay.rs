//! Executes a call or a committed block again, and returns the EVM call frames and opcodes that ran (rule C33 in
//! `docs/internals/contracts.md`).

use crate::EvmExecutor;
use crate::opcodes::{OPCODE_LOG_BYTES_MAX, OpcodeLog, OpcodeLogger, OpcodeOptions};
use crate::trace::{Frame, Recorder, TRACE_BYTES_MAX};
use crate::transact::Request;
use quorate_chain::{Call, ContractEngine, Environment, Run, execute_block_with, simulate_native_call};
use quorate_types::codec::List;
use quorate_types::receipt::Receipt;
use quorate_types::service::Services;
use quorate_types::state::{StateError, StateReader};
use quorate_types::{Block, TransactionId};
use std::cell::RefCell;
use std::collections::HashMap;
use std::ops::Range;

/// The reason why an EVM call or block could not be traced.
#[derive(Debug, thiserror::Error)]
pub enum TraceError {
    /// The state cannot be read.
    #[error(transparent)]
    State(#[from] StateError),
    /// The recorded EVM call frames exceed [`TRACE_BYTES_MAX`].
    #[error("the trace is larger than {} MiB", TRACE_BYTES_MAX >> 20)]
    TooLarge,
    /// The recorded opcodes exceed [`OPCODE_LOG_BYTES_MAX`].
    #[error("the opcode log is larger than {} MiB", OPCODE_LOG_BYTES_MAX >> 20)]
    TooManyOpcodes,
}

/// A transaction that was executed again to record its EVM call frames.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Trace {
    /// The receipt from the new execution. Compare it with the committed one before you rely on the frames.
    pub receipt: Receipt,
    /// The call frames of each of the transaction's contract instructions that reached the EVM. A transaction
    /// can fail although all of them succeeded.
    pub steps: Vec<Vec<Frame>>,
    /// The opcodes of all those instructions. The log is empty unless [`EvmExecutor::trace_block`] asked for it.
    pub opcodes: OpcodeLog,
}

/// Records the calls of one request, which share the size limits.
#[derive(Default)]
struct Recording {
    recorder: Recorder,
    opcodes: Option<OpcodeOptions>,
    /// The total size of the opcode logs so far, in bytes.
    logged: usize,
}

impl Recording {
    /// Runs a call and returns its frames. If the request asks for opcodes, it appends them to `log`.
    fn run(
        &mut self,
        evm: &EvmExecutor,
        state: &dyn StateReader,
        environment: &Environment,
        call: &Call<'_>,
        log: &mut OpcodeLog,
    ) -> Result<(Run, Vec<Frame>), StateError> {
        let before = log.entries.len();
        if let Some(options) = self.opcodes {
            let room = OPCODE_LOG_BYTES_MAX.saturating_sub(self.logged);
            self.recorder.opcodes = Some(Box::new(OpcodeLogger::new(std::mem::take(log), options, room)));
        }
        let request = Request { recorder: Some(&mut self.recorder), ..Request::new(environment, call) };
        let run = match simulate_native_call(evm, state, environment, call)? {
            Some(run) => run,
            None => evm.guarded(state, request, |_| ())?.0,
        };
        let frames = self.recorder.finish(call, &run);
        match self.recorder.opcodes.take() {
            Some(logger) => *log = logger.log,
            // If there was a logger, a crash of the EVM has dropped it.
            None => log.is_truncated |= self.opcodes.is_some(),
        }
        self.logged += log.entries.len().saturating_sub(before);
        Ok((run, frames))
    }

    fn check_size(&self) -> Result<(), TraceError> {
        if self.recorder.is_full() {
            Err(TraceError::TooLarge)
        } else if self.logged >= OPCODE_LOG_BYTES_MAX {
            Err(TraceError::TooManyOpcodes)
        } else {
            Ok(())
        }
    }
}

/// The frames and opcodes that one transaction has produced so far.
#[derive(Default)]
struct Recorded {
    steps: Vec<Vec<Frame>>,
    opcodes: OpcodeLog,
}

/// A contract engine that records the execution of selected transactions.
struct Tracing<'a> {
    evm: &'a EvmExecutor,
    recording: RefCell<Recording>,
    wanted: RefCell<HashMap<TransactionId, Recorded>>,
}

impl ContractEngine for Tracing<'_> {
    fn run(
        &self,
        state: &dyn StateReader,
        environment: &Environment,
        call: &Call<'_>,
    ) -> Result<Run, StateError> {
        let mut wanted = self.wanted.borrow_mut();
        let Some(recorded) = call.transaction.and_then(|id| wanted.get_mut(&id)) else {
            return self.evm.run(state, environment, call);
        };
        let mut recording = self.recording.borrow_mut();
        let (run, frames) = recording.run(self.evm, state, environment, call, &mut recorded.opcodes)?;
        recorded.steps.push(frames);
        Ok(run)
    }

    fn services(&self) -> &Services {
        self.evm.services()
    }

    fn note_native_call(&self, call: &Call<'_>, run: &Run) {
        let mut wanted = self.wanted.borrow_mut();
        if let Some(recorded) = call.transaction.and_then(|id| wanted.get_mut(&id)) {
            recorded.steps.push(self.recording.borrow_mut().recorder.finish(call, run));
        }
    }
}

impl EvmExecutor {
    /// Runs a call without changing the state, and also returns its EVM call frames. It logs the opcodes if `opcodes` is set.
    ///
    /// # Errors
    /// Fails if the state cannot be read, or if the trace is too large.
    pub fn trace_call(
        &self,
        state: &dyn StateReader,
        environment: &Environment,
        call: &Call<'_>,
        opcodes: Option<OpcodeOptions>,
    ) -> Result<(Run, Vec<Frame>, OpcodeLog), TraceError> {
        let mut recording = Recording { opcodes, ..Recording::default() };
        let mut log = OpcodeLog::default();
        let (run, frames) = recording.run(self, state, environment, call, &mut log)?;
        recording.check_size()?;
        Ok((run, frames, log))
    }

    /// Executes a committed block on the state after its parent, as far as the transactions at `positions`, and returns one
    /// trace for each of those. It logs their opcodes if `opcodes` is set.
    ///
    /// # Errors
    /// Fails if the state cannot be read, or if the traces are too large.
    pub fn trace_block<R: StateReader>(
        &self,
        parent_state: &R,
        block: &Block,
        positions: Range<usize>,
        opcodes: Option<OpcodeOptions>,
    ) -> Result<Vec<Trace>, TraceError> {
        let transactions: Vec<_> = block.transactions.iter().take(positions.end).cloned().collect();
        let wanted = transactions.iter().skip(positions.start).map(|one| (one.id(), Recorded::default()));
        let engine = Tracing {
            evm: self,
            recording: RefCell::new(Recording { opcodes, ..Recording::default() }),
            wanted: RefCell::new(wanted.collect()),
        };
        let transactions = List::new(transactions).map_err(|error| StateError::Store(error.0))?;
        let block = Block { header: block.header.clone(), transactions };
        let executed = execute_block_with(&engine, parent_state, &parent_state.parameters()?, &block)?;
        engine.recording.borrow().check_size()?;
        let mut recorded = engine.wanted.into_inner();
        let trace = |receipt: Receipt| {
            let Recorded { steps, opcodes } = recorded.remove(&receipt.transaction).unwrap_or_default();
            Trace { receipt, steps, opcodes }
        };
        Ok(executed.receipts.into_iter().skip(positions.start).map(trace).collect())
    }
}
