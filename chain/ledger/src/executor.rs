//! [`BlockExecutor`], the interface through which the ledger validates and executes every block.

use crate::shared::VersionReader;
use quorate_chain::{execute_block, validate_block};
use quorate_types::block::Block;
use quorate_types::execution::{BlockError, Executed, Parent};
use quorate_types::ids::{ChainId, TransactionId};
use quorate_types::parameters::Parameters;
use quorate_types::service::Services;
use quorate_types::state::{StateError, StateKey, StateReader, StateValue};
use std::fmt;
use std::sync::Arc;

/// The state transition function of a chain: it decides whether a block is valid and what the block changes.
///
/// The default is [`NativeExecutor`]. Another one, such as a virtual machine in its own crate, is set with
/// [`LedgerOptions::with_executor`](crate::LedgerOptions::with_executor). The ledger computes the state root and the
/// receipts root from the executor's output, and stores and indexes that output.
///
/// Both methods must be deterministic and have no side effects. The ledger may execute a block more than once, or
/// execute one that is never committed. All nodes of a chain must get the same results, and a node that gets another one
/// stops with [`LedgerError::Diverged`](crate::LedgerError::Diverged). Other threads may call the executor at the same
/// time, for example to simulate a transaction.
///
/// # Example
/// This executor counts executions and leaves the work to the native one.
///
/// ```
/// use quorate_ledger::{BlockExecutor, GenesisState, LedgerError, LedgerOptions, NativeExecutor, Opened, ParentState};
/// use quorate_types::execution::Executed;
/// use quorate_types::{Block, state::StateError};
/// use std::path::Path;
/// use std::sync::Arc;
/// use std::sync::atomic::{AtomicU64, Ordering};
///
/// #[derive(Debug, Default)]
/// struct Counting(AtomicU64);
///
/// impl BlockExecutor for Counting {
///     fn execute(&self, state: &ParentState<'_>, block: &Block) -> Result<Executed, StateError> {
///         self.0.fetch_add(1, Ordering::Relaxed);
///         NativeExecutor.execute(state, block)
///     }
/// }
///
/// fn open(data: &Path, genesis: &GenesisState) -> Result<Opened, LedgerError> {
///     LedgerOptions::default().with_executor(Arc::new(Counting::default())).open(data, genesis)
/// }
/// ```
pub trait BlockExecutor: fmt::Debug + Send + Sync {
    /// Checks whether a validator may vote for a proposed block (rule R6 in `docs/internals/protocol.md`). The default
    /// applies the native rules.
    ///
    /// `authentic` returns true for the transactions whose signatures the caller has already verified. Blocks that come
    /// with a commit certificate may be executed without this check.
    ///
    /// # Errors
    /// Returns the reason why the block is invalid, or [`BlockError::State`] if the state cannot be read.
    fn validate(
        &self,
        state: &ParentState<'_>,
        parent: &Parent,
        block: &Block,
        authentic: &dyn Fn(TransactionId) -> bool,
    ) -> Result<(), BlockError> {
        // From protocol version 4 on, a chain can name a service (custom logic), which this executor must have.
        if block.header.version >= 4 {
            self.services().of_chain(state)?;
        }
        validate_block(state, state.chain_parameters(), state.chain(), parent, block, authentic)
    }

    /// Executes a valid block, and returns its state changes and one receipt per transaction, in block order.
    ///
    /// # Errors
    /// Fails only if the state cannot be read or the block's protocol version is unknown. Either stops the node. A
    /// transaction that fails gets a receipt that says so, because a valid block cannot be withdrawn.
    fn execute(&self, state: &ParentState<'_>, block: &Block) -> Result<Executed, StateError>;

    /// Returns the services that this executor can run. By default it has none, so it refuses a chain with a service.
    fn services(&self) -> &Services {
        Services::none()
    }
}

/// The built-in executor, which runs the native instructions of [`quorate_types::execution`].
#[derive(Clone, Copy, Debug, Default)]
pub struct NativeExecutor;

impl BlockExecutor for NativeExecutor {
    fn execute(&self, state: &ParentState<'_>, block: &Block) -> Result<Executed, StateError> {
        execute_block(state, state.chain_parameters(), block)
    }
}

/// The read-only state on which a block is validated and executed. Read its entries through [`StateReader`].
#[derive(derive_more::Debug)]
#[debug("ParentState {{ chain: {chain:?}, .. }}")]
pub struct ParentState<'a> {
    entries: Entries<'a>,
    parameters: &'a Parameters,
    chain: ChainId,
}

enum Entries<'a> {
    /// The state as the ledger's block-committing thread reads it. It has its own variant so that executing a
    /// block makes no dynamic call per read.
    Version(VersionReader<'a>),
    Other(&'a dyn StateReader),
}

impl<'a> ParentState<'a> {
    /// Wraps any state, such as a [`StateAt`](crate::StateAt), to execute a block outside the ledger. `parameters` must
    /// be the chain parameters in that state.
    #[must_use]
    pub const fn new(state: &'a dyn StateReader, parameters: &'a Parameters, chain: ChainId) -> Self {
        Self { entries: Entries::Other(state), parameters, chain }
    }

    pub(crate) const fn of_version(
        state: VersionReader<'a>,
        parameters: &'a Parameters,
        chain: ChainId,
    ) -> Self {
        Self { entries: Entries::Version(state), parameters, chain }
    }

    /// Returns the chain parameters in this state, without reading the store.
    #[must_use]
    pub const fn chain_parameters(&self) -> &'a Parameters {
        self.parameters
    }

    /// Returns the chain id.
    #[must_use]
    pub const fn chain(&self) -> ChainId {
        self.chain
    }
}

impl StateReader for ParentState<'_> {
    fn chain_id(&self) -> Option<ChainId> {
        Some(self.chain)
    }

    #[inline]
    fn get(&self, key: &StateKey) -> Result<Option<StateValue>, StateError> {
        match &self.entries {
            Entries::Version(state) => state.get(key),
            Entries::Other(state) => state.get(key),
        }
    }
}

/// Options together with the [`BlockExecutor`] to use.
///
/// [`LedgerOptions::with_executor`](crate::LedgerOptions::with_executor) and
/// [`VerifyOptions::with_executor`](crate::tools::VerifyOptions::with_executor) return this type.
#[derive(Clone, Debug)]
pub struct WithExecutor<Options> {
    pub(crate) options: Options,
    pub(crate) executor: Arc<dyn BlockExecutor>,
}
