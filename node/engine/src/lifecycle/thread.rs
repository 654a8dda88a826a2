//! The thread that owns a node's Tokio runtimes.
//!
//! A node never runs on its owner's runtime. Its latency is therefore independent of the owner's tasks, and shutting the runtimes
//! down ends every task that the node has spawned.

use super::host::Host;
use super::main_loop::{Run, Running};
use crate::error::EngineError;
use crate::options::Options;
use crate::runtime::failure::Fatal;
use quorate_config::NodeConfig;
use quorate_ledger::check_threads;
use quorate_platform::ErrorContext;
use quorate_platform::signals::{BACKGROUND_WORK_TIMEOUT, STOP_TIMEOUT};
use quorate_system::blocking_pool::keep_a_blocking_thread;
use std::num::NonZero;
use std::sync::Arc;
use std::thread::JoinHandle;
use std::time::{Duration, Instant};
use tokio::runtime::{Builder, Runtime};
use tokio::sync::mpsc::error::TryRecvError;
use tokio::sync::{mpsc, oneshot, watch};

/// The number of threads for clients on a machine with fewer cores. State is read on these threads, so a slow disk must not be
/// able to occupy all of them.
const API_THREADS_MIN: usize = 4;
/// The stack size of the node's thread, in bytes. It is the usual size for the main thread of a process.
const STACK_BYTES: usize = 8 * 1024 * 1024;
/// The interval at which a stopped node checks whether its threads have ended.
const POLL_EVERY: Duration = Duration::from_millis(2);

/// A node that is starting, running or stopped. Dropping this value asks the node to stop.
pub(crate) struct NodeThread {
    /// Holds a value while the node serves clients. The channel closes when the node has stopped.
    pub(crate) running: watch::Receiver<Option<Running>>,
    stop: watch::Sender<()>,
    result: oneshot::Receiver<Result<(), EngineError>>,
    thread: JoinHandle<()>,
}

impl NodeThread {
    /// Starts the node and returns at once.
    pub(crate) fn spawn(config: NodeConfig, options: Options) -> Result<Self, EngineError> {
        let (host, stop) = Host::new(options.dedicated_process);
        let (publish, running) = watch::channel(None);
        let (report, result) = oneshot::channel();
        let main = move || drop(report.send(run(config, options, host, publish)));
        let thread = std::thread::Builder::new().name("main".into()).stack_size(STACK_BYTES).spawn(main);
        let thread = thread.map_err(EngineError::system("cannot start a thread"))?;
        Ok(Self { running, stop, result, thread })
    }

    /// Waits until the node no longer runs.
    pub(crate) async fn ended(&self) {
        let mut running = self.running.clone();
        while running.changed().await.is_ok() {}
    }

    /// Asks the node to stop, waits for that, and returns the reason if it had failed.
    pub(crate) async fn stop(self) -> Result<(), EngineError> {
        drop(self.stop);
        match self.result.await {
            Ok(result) => result,
            // The sender is dropped without a result only by a panic.
            Err(_) => match self.thread.join() {
                Err(panic) => std::panic::resume_unwind(panic),
                Ok(()) => Err(EngineError::NotRunning),
            },
        }
    }
}

fn runtime(name: &str, threads: usize) -> Result<Runtime, EngineError> {
    // Tokio panics if it cannot start its workers, or the first thread for blocking work.
    let build =
        |()| Builder::new_multi_thread().worker_threads(threads).thread_name(name).enable_all().build();
    let runtime = check_threads(threads + 1).and_then(build);
    let runtime = runtime.map_err(EngineError::system("cannot start the async runtime's threads"))?;
    keep_a_blocking_thread(runtime.handle(), runtime.handle());
    Ok(runtime)
}

fn run(
    config: NodeConfig,
    options: Options,
    host: Host,
    running: watch::Sender<Option<Running>>,
) -> Result<(), EngineError> {
    // The network and consensus share one thread, because waking another thread costs more than most of their tasks do.
    // Clients have their own threads, so that they cannot delay votes.
    let node = runtime("node", 1)?;
    let cores = std::thread::available_parallelism().map_or(API_THREADS_MIN, NonZero::get);
    let api = runtime("api", cores.max(API_THREADS_MIN))?;
    let (fatal, mut failures) = Fatal::new();
    let dedicated = host.dedicated;
    let run = Run { config: Arc::new(config), options, host, clients: api.handle().clone(), fatal, running };
    let result = node.block_on(Box::pin(run.run(&mut failures)));
    if dedicated {
        // Unfinished work, such as an interrupted start, loses nothing when the process exits.
        node.shutdown_timeout(BACKGROUND_WORK_TIMEOUT);
        api.shutdown_timeout(BACKGROUND_WORK_TIMEOUT);
    } else {
        node.shutdown_timeout(STOP_TIMEOUT);
        api.shutdown_timeout(STOP_TIMEOUT);
        wait_for_threads(&mut failures);
    }
    result
}

/// Waits until the node's threads have ended and released their files, so that the same process can open them again. Each thread
/// holds a sender of `failures`.
fn wait_for_threads(failures: &mut mpsc::Receiver<String>) {
    let deadline = Instant::now() + STOP_TIMEOUT;
    while failures.try_recv() != Err(TryRecvError::Disconnected) && Instant::now() < deadline {
        std::thread::sleep(POLL_EVERY);
    }
}
