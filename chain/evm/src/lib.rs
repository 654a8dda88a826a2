//! The Ethereum Virtual Machine of a Quorate node, based on [revm](https://github.com/bluealloy/revm).
//!
//! [`EvmExecutor`] runs the Osaka fork with the differences that protocol version 3 defines: there are no fees, a
//! frozen contract is read-only, and some addresses cannot receive value. It is the node's default
//! [`BlockExecutor`], and also runs single calls through [`ContractEngine`].
//!
//! The engine never writes the state. It reports the changes of a call, and `quorate_types::execution` applies them.
//!
//! # Example
//!
//! ```
//! use quorate_evm::EvmExecutor;
//! use quorate_ledger::{GenesisState, LedgerError, LedgerOptions, Opened};
//! use std::path::Path;
//! use std::sync::Arc;
//!
//! fn open(data: &Path, genesis: &GenesisState) -> Result<Opened, LedgerError> {
//!     LedgerOptions::default().with_executor(Arc::new(EvmExecutor::default())).open(data, genesis)
//! }
//! ```
//!
//! Numbers such as C29 are rules in `docs/internals/contracts.md`.

// Any change to a result is a change of consensus, and so is an update of revm that causes one (C29).

mod code_cache;
mod code_charges;
mod conversions;
mod database;
mod effects;
mod frames;
mod local_panics;
mod opcodes;
mod precompiles;
mod replay;
mod trace;
mod transact;

use code_cache::CodeCache;
use quorate_chain::{
    Call, ContractEngine, Environment, Run, RunResult, execute_block_with, simulate_native_call,
};
use quorate_ledger::{BlockExecutor, ParentState};
use quorate_types::Block;
use quorate_types::contracts::AccessList;
use quorate_types::execution::Executed;
use quorate_types::service::Services;
use quorate_types::state::{StateError, StateReader};
use revm::context::{BlockEnv, TxEnv};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::OnceLock;
use std::sync::atomic::{AtomicU64, Ordering};
use transact::{AbortReason, EvmOutput, Request};

pub use opcodes::{OPCODE_LOG_BYTES_MAX, OpcodeLog, OpcodeOptions};
pub use replay::{Trace, TraceError};
pub use trace::{Frame, TRACE_BYTES_MAX};

/// The version of revm that runs the contracts. Its types appear in [`EvmExecutor::run_in`].
pub use revm;

static FAULTS: AtomicU64 = AtomicU64::new(0);

/// Returns how often the EVM has crashed in this process. Each crash failed one call with `engine_fault`.
#[must_use]
pub fn engine_faults() -> u64 {
    FAULTS.load(Ordering::Relaxed)
}

static SERVICES: OnceLock<Services> = OnceLock::new();

/// Gives every [`EvmExecutor`] of this process these services (deterministic applications in Rust, which transactions
/// can call). They belong to the program, so that no node, tool or trace can run without them.
///
/// # Panics
/// Panics if it is called twice, or if the program is built with `panic = "abort"`. One operation could then stop all nodes.
pub fn register_services(services: impl Into<Services>) {
    #[allow(clippy::assertions_on_constants, reason = "programs without a service may abort")]
    {
        assert!(cfg!(panic = "unwind"), "a program with a service must not be built with panic = \"abort\"");
    }
    assert!(SERVICES.set(services.into()).is_ok(), "the services of a program can be registered only once");
}

/// Returns the services that [`register_services`] has registered, if any.
#[must_use]
pub fn registered_services() -> &'static Services {
    SERVICES.get().unwrap_or(Services::none())
}

/// The executor for native instructions, contracts and the [registered services](register_services). It caches analysed
/// contract code, so keep one instance.
///
/// Every call fails with [`StateError::Store`] if the EVM crashes because this machine lacks a resource.
#[derive(Debug)]
pub struct EvmExecutor {
    code: CodeCache,
}

impl Default for EvmExecutor {
    fn default() -> Self {
        // If a library cannot be initialised, the node must fail when it starts, and not in a block.
        precompiles::osaka();
        Self { code: CodeCache::default() }
    }
}

impl EvmExecutor {
    /// Runs a call, and also returns the addresses and storage slots that it accessed, in ascending order. The list
    /// omits precompiles, and an address that is always warm unless the call accessed its storage.
    ///
    /// # Errors
    /// Fails if the state cannot be read.
    pub fn run_with_accesses(
        &self,
        state: &dyn StateReader,
        environment: &Environment,
        call: &Call<'_>,
    ) -> Result<(Run, AccessList), StateError> {
        if let Some(run) = simulate_native_call(self, state, environment, call)? {
            return Ok((run, Vec::new()));
        }
        self.guarded(state, Request::new(environment, call), |output| effects::accesses(output, call))
    }

    /// Runs a call in any Ethereum block environment and with any fees. Ethereum's state tests need this, but a chain
    /// never does.
    ///
    /// # Errors
    /// Fails if the state cannot be read.
    pub fn run_in(
        &self,
        state: &dyn StateReader,
        environment: &Environment,
        block: BlockEnv,
        transaction: TxEnv,
    ) -> Result<(Run, Vec<quorate_chain::AccountChange>), StateError> {
        let request =
            Request { environment, block, nonce: Some(transaction.nonce), transaction, recorder: None };
        self.guarded(state, request, effects::changes)
    }

    /// Runs an EVM transaction and catches panics. A block cannot be withdrawn once PBFT has prepared it, so
    /// a panic fails only the call, unless this machine has caused it (C29).
    ///
    /// Also returns the value that `inspect` extracts from revm's output, or the default value if there is no output.
    fn guarded<T: Default>(
        &self,
        state: &dyn StateReader,
        request: Request<'_>,
        inspect: impl FnOnce(&EvmOutput) -> T,
    ) -> Result<(Run, T), StateError> {
        let finish = |output| {
            let inspected = inspect(&output);
            (effects::run_of(output), inspected)
        };
        let without_state = |run| (run, T::default());
        let gas = request.transaction.gas_limit;
        let reads = database::Reads::new(state, &self.code);
        let caught = catch_unwind(AssertUnwindSafe(|| transact::transact(&reads, request).map(finish)));
        // A failed read is this node's own problem, and must never become a receipt.
        reads.into_result()?;
        if let Some(cause) = caught.as_ref().err().and_then(|panic| local_panics::local_cause(&**panic)) {
            return Err(StateError::Store(format!(
                "the contract engine lacks a resource on this machine: {cause}. Check the node's limits on threads, \
                 memory and open files, and start it again"
            )));
        }
        Ok(match caught {
            Ok(Ok(finished)) => finished,
            Ok(Err(AbortReason::Refused(result))) => without_state(Run::new(0, 0, result)),
            Ok(Err(AbortReason::TooMuchCode)) => {
                let reason =
                    "out of gas: the gas limit is too low for the size of the contracts that the call loads";
                without_state(Run::new(gas, gas, RunResult::Halted(reason.into())))
            }
            Ok(Err(AbortReason::Fault)) | Err(_) => {
                FAULTS.fetch_add(1, Ordering::Relaxed);
                tracing::error!("the EVM crashed, so a call failed with engine_fault. Report this as a bug");
                without_state(Run::new(gas, gas, RunResult::Fault))
            }
        })
    }
}

impl ContractEngine for EvmExecutor {
    fn run(
        &self,
        state: &dyn StateReader,
        environment: &Environment,
        call: &Call<'_>,
    ) -> Result<Run, StateError> {
        // In a block, a call of native code (the registry of memberships and settings, or a service) never reaches the
        // engine. Outside a block, it is simulated here.
        if let Some(run) = simulate_native_call(self, state, environment, call)? {
            return Ok(run);
        }
        Ok(self.guarded(state, Request::new(environment, call), |_| ())?.0)
    }

    fn services(&self) -> &Services {
        registered_services()
    }
}

impl BlockExecutor for EvmExecutor {
    fn execute(&self, state: &ParentState<'_>, block: &Block) -> Result<Executed, StateError> {
        execute_block_with(self, state, state.chain_parameters(), block)
    }

    fn services(&self) -> &Services {
        registered_services()
    }
}
