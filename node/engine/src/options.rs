//! The options that a program passes to a node in addition to its configuration.

use quorate_evm::EvmExecutor;
use quorate_ledger::BlockExecutor;
use std::sync::Arc;

/// A function that replaces the log filter, or returns the reason why the filter is invalid.
pub(crate) type SetLog = Arc<dyn Fn(&str) -> Result<(), String> + Send + Sync>;

/// The way in which a program runs a node. The default suits an embedded node.
#[derive(Clone, derive_more::Debug)]
#[must_use]
pub struct Options {
    pub(crate) dedicated_process: bool,
    pub(crate) build: &'static str,
    #[debug(skip)]
    pub(crate) set_log: SetLog,
    pub(crate) executor: Arc<dyn BlockExecutor>,
}

impl Default for Options {
    fn default() -> Self {
        let refuse = |_: &str| {
            Err("cannot change the log filter, because the program that embeds this node controls logging"
                .to_owned())
        };
        Self {
            dedicated_process: false,
            build: "unknown",
            set_log: Arc::new(refuse),
            executor: Arc::new(EvmExecutor::default()),
        }
    }
}

impl Options {
    /// Gives the node control of the whole process, as `quorate node` does.
    ///
    /// The node then notifies systemd, restarts by replacing the process, and exits the process if a shutdown hangs. After a
    /// crash, it runs the program again with the arguments [`PROBE_COMMAND`](crate::process::PROBE_COMMAND) and a directory.
    /// The program must respond by calling [`probe_store`](crate::process::probe_store), and must exit with a non-zero status
    /// only if that fails.
    pub const fn dedicated_process(mut self) -> Self {
        self.dedicated_process = true;
        self
    }

    /// Sets the executor that validates and executes blocks. The default is [`EvmExecutor`], which runs native
    /// instructions and contracts.
    ///
    /// Every node of a chain needs an executor that gives the same results, at every start.
    pub fn executor(mut self, executor: Arc<dyn BlockExecutor>) -> Self {
        self.executor = executor;
        self
    }

    /// Sets the build identifier that the API and the metrics report, such as a commit hash. The default is `unknown`.
    pub const fn build(mut self, build: &'static str) -> Self {
        self.build = build;
        self
    }

    /// Sets the function that the admin API calls to change the log filter. By default such calls are rejected.
    pub fn on_set_log(
        mut self,
        set_log: impl Fn(&str) -> Result<(), String> + Send + Sync + 'static,
    ) -> Self {
        self.set_log = Arc::new(set_log);
        self
    }
}
