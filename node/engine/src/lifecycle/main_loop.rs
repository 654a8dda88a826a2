//! One run of a node: start its tasks, wait for a reason to stop, and stop or restart.

use super::host::Host;
use super::shutdown;
use super::snapshot_rescue::rescue;
use super::startup::{self, Stored};
use super::wiring::Tasks;
use crate::api::servers::{self, Servers};
use crate::error::EngineError;
use crate::memory::MemoryMonitor;
use crate::network::allowlist::Admission;
use crate::network::vault_relay;
use crate::options::Options;
use crate::runtime::clock::now;
use crate::runtime::failure::Fatal;
use quorate_config::NodeConfig;
use quorate_ledger::LedgerError;
use quorate_rpc::NodeView;
use quorate_types::Height;
use sd_notify::NotifyState;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::runtime::Handle;
use tokio::sync::{mpsc, watch};

/// A state store that is damaged again within this time after a rebuild stops the node, because the disk is
/// probably failing.
const REBUILD_GRACE: Duration = Duration::from_hours(1);

/// The parts of a running node that its handle uses.
#[derive(Clone)]
pub(crate) struct Running {
    pub(crate) view: NodeView,
    /// The height of the last block that survives a power loss.
    pub(crate) durable: watch::Receiver<Height>,
    /// The runtime that serves clients.
    pub(crate) clients: Handle,
    pub(crate) rpc_address: SocketAddr,
    pub(crate) p2p_address: SocketAddr,
}

/// The configuration and handles that one run of a node needs, from its start until it stops.
pub(super) struct Run {
    pub(super) config: Arc<NodeConfig>,
    pub(super) options: Options,
    pub(super) host: Host,
    /// The runtime that serves clients.
    pub(super) clients: Handle,
    pub(super) fatal: Fatal,
    /// Holds a value from the moment when the node serves clients until it begins to stop.
    pub(super) running: watch::Sender<Option<Running>>,
}

impl Run {
    /// Runs the node until it is asked to stop or a task fails. `failures` is the receiver that belongs to `self.fatal`.
    pub(super) async fn run(self, failures: &mut mpsc::Receiver<String>) -> Result<(), EngineError> {
        let stored = tokio::select! {
            biased;
            () = self.host.stop_requested() => return Ok(()),
            stored = self.open() => stored?,
        };
        let rebuilt_at = stored.opened.report.rebuilt.is_some().then(Instant::now);
        // Tasks that end because the start has failed must not report a failure of their own.
        self.fatal.set_starting(true);
        let (tasks, view, servers) = self.start(stored).await.inspect_err(|_| self.fatal.stopping())?;
        self.fatal.set_starting(false);
        let sources = tasks.memory_sources(servers.index.history());
        if self.config.vault.is_some() {
            sources.metrics.memory.hide_private_records();
        }
        let memory = MemoryMonitor::new(self.config.memory, sources, self.host.dedicated);
        self.running.send_replace(Some(Running {
            view: view.clone(),
            durable: tasks.durable.clone(),
            clients: self.clients.clone(),
            rpc_address: servers.rpc_address,
            p2p_address: tasks.network.local_address(),
        }));
        let failure = tokio::select! {
            () = self.host.stop_requested() => None,
            reason = failures.recv() => reason.map(EngineError::Stopped),
            shortage = self.fatal.shortage_over() => match self.host.restart(&shortage) {
                EngineError::NotRunning => None,
                error @ EngineError::RestartRequired(_) => Some(error),
                error => Some(EngineError::Stopped(error.to_string())),
            },
            never = self.host.report_health(&view, &tasks.diagnosis) => match never {},
            never = memory.run() => match never {},
        };
        self.fatal.stopping();
        self.running.send_replace(None);
        self.host.start_shutdown_deadline();
        // A restart rebuilds a damaged state store from the journal.
        let rebuilds =
            tasks.reader.is_store_damaged() && rebuilt_at.is_none_or(|at| at.elapsed() > REBUILD_GRACE);
        let restarts = failure.is_some() && (rebuilds || self.fatal.must_restart());
        // systemd kills a process that reports that it is stopping and then keeps running.
        self.host.notify(if restarts {
            NotifyState::Status("restarting to reopen the ledger")
        } else {
            NotifyState::Stopping
        });
        shutdown::stop(tasks, servers, failure.is_none(), &self.config, &self.host).await?;
        match failure {
            Some(EngineError::Stopped(reason)) if restarts => {
                match self.host.check_running().map(|()| self.host.restart(&reason)) {
                    Ok(EngineError::NotRunning) | Err(_) => Ok(()),
                    Ok(error) => Err(error),
                }
            }
            Some(error) => Err(error),
            // The owner of an embedded node (one without a `dedicated` process) takes success to mean that everything is durable.
            None => match self.fatal.storage_error().filter(|_| !self.host.dedicated) {
                Some(reason) => Err(EngineError::Stopped(reason)),
                None => Ok(()),
            },
        }
    }

    /// Waits for the chain's start time, and opens the ledger and the signer.
    async fn open(&self) -> Result<Stored, EngineError> {
        startup::wait_for_genesis(self.config.genesis.timestamp_ms(), &self.host).await;
        self.host.notify(NotifyState::Status("opening the ledger"));
        let config = Arc::clone(&self.config);
        let options = self.options.clone();
        let host = self.host.clone();
        let open = move || {
            let opened = startup::open_when_possible(&config, &options, &host);
            if matches!(opened, Err(EngineError::Ledger(LedgerError::Damaged { .. }))) {
                // If the damage is in a state snapshot, repair that from peers and restart. Otherwise this returns at once.
                rescue(&config, &host)?;
            }
            opened
        };
        tokio::task::spawn_blocking(open).await.map_err(|error| EngineError::Stopped(error.to_string()))?
    }

    /// Joins the network, and starts the tasks and then the API servers.
    async fn start(&self, stored: Stored) -> Result<(Tasks, NodeView, Servers), EngineError> {
        let Self { config, fatal, .. } = self;
        let mut admission = Admission::new(config, stored.opened.reader.clone());
        let tip = stored.opened.reader.tip();
        let held = stored.held.clone();
        let (network, events) =
            startup::network(config, &held, &tip.validators, admission.admitted(now())).await?;
        let signer_expiry = stored.signer.certificate_expiry();
        let tasks = Tasks::wire(config, stored, network, events, fatal)?;
        tasks.start_checks(config, signer_expiry, &admission);
        vault_relay::start(config, &held, tasks.reader.clone(), tasks.core.context.clone()).await?;
        tasks.follow_validator_set(config, admission, held, fatal);
        tokio::spawn(tasks.core.votes.clone().ping());
        let view = tasks.view(config, &self.options, fatal);
        let recoveries = tasks.recovery.recoveries.clone();
        let diagnosis = tasks.diagnosis.clone();
        let mempool = tasks.mempool.clone();
        let servers =
            servers::start(config, view.clone(), recoveries, diagnosis, mempool, &self.clients, fatal)
                .await?;
        startup::check_files(config.genesis.members().len() + config.configured.len())?;
        Ok((tasks, view, servers))
    }
}
