//! Starts the servers for clients, Ethereum tools, health probes and the admin API.

use super::mempool_access::MempoolQueries;
use super::token_reload;
use crate::error::EngineError;
use crate::runtime::failure::Fatal;
use crate::telemetry::api_monitoring::{self, append_metrics};
use quorate_access::ServerConfig;
use quorate_access::audit::{AuditThread, Event};
use quorate_access::sso::Sso;
use quorate_config::NodeConfig;
use quorate_ethereum_api::{EthereumApi, Metrics as EthereumMetrics, Tracer};
use quorate_explorer::{Pages, PreviousChain};
use quorate_governance::disaster_recovery::last_block;
use quorate_history::{Follower, Options};
use quorate_ledger::Reader;
use quorate_platform::ErrorContext;
use quorate_rpc::{Diagnosis, NodeView, Recoveries, Server as RpcServer, Sources};
use quorate_vault::RunningVault;
use std::net::SocketAddr;
use std::sync::Arc;
use tokio::runtime::Handle;
use tokio::sync::watch;

/// The running servers.
pub(crate) struct Servers {
    /// The address on which clients are served.
    pub(crate) rpc_address: SocketAddr,
    tasks: Vec<tokio::task::JoinHandle<()>>,
    /// The servers stop when this is dropped.
    stop: watch::Sender<()>,
    /// The index that serves the API's lists and queries of past state.
    pub(crate) index: Follower,
    vault: Option<RunningVault>,
    audit: AuditThread,
}

impl Servers {
    /// Stops the servers, waits for their open requests, and then stops the private data vault. Returns the
    /// task that saves the history index.
    pub(crate) async fn stop(self) -> tokio::task::JoinHandle<()> {
        drop(self.stop);
        for task in self.tasks {
            let _ = task.await;
        }
        if let Some(vault) = self.vault {
            vault.stop().await;
        }
        self.audit.stop(Event::new("node_stopped")).await;
        tokio::task::spawn_blocking(move || drop(self.index))
    }
}

/// Returns the explorer, which also shows the chain that this one has replaced.
fn explorer(config: &NodeConfig) -> Arc<Pages> {
    let previous_chain = config.genesis.predecessor().map(|old| {
        let history = config.home.join("genesis.history");
        PreviousChain::new(old.name.to_string(), last_block(old), old.is_complete(), history)
            .imported(old.is_import())
    });
    Arc::new(Pages::new(previous_chain))
}

/// Starts the index that serves the API's lists and queries of past state.
fn start_index(config: &Arc<NodeConfig>, reader: Reader) -> Result<Follower, EngineError> {
    let shared = Arc::clone(config);
    let genesis = move || shared.genesis_state().map_err(|error| error.to_string());
    let mut options = Options::new(config.home.join("data/history"), genesis);
    options.history = config.history;
    options.deletes_history = config.deletes_history;
    options.memory_bytes = usize::try_from(config.memory.history_index_bytes).unwrap_or(usize::MAX);
    options.reserve_bytes = config.disk_reserve_bytes;
    options.scrub_interval = config.ledger.scrub_interval;
    options.save_blocks = config.retention.checkpoint_blocks.unwrap_or(0);
    Follower::start(reader, options)
        .map_err(|error| EngineError::Stopped(format!("cannot start the thread of the index: {error}")))
}

/// Returns the API's single sign-on, or else the one that an embedding program has set only for the Ethereum port.
fn single_sign_on(config: &NodeConfig) -> Option<Sso> {
    config.rpc.sso.clone().or_else(|| config.ethereum.as_ref()?.sso.clone())
}

/// Starts following the keys of the single sign-on provider, if there is one, and makes `/metrics` report on that.
fn start_sso(config: &NodeConfig, view: &mut NodeView, clients: &Handle, mut stopped: watch::Receiver<()>) {
    let Some(sso) = single_sign_on(config) else { return };
    let shown = sso.clone();
    append_metrics(view, move || shown.metrics());
    clients.spawn(async move {
        tokio::select! {
            () = sso.run() => {}
            _ = stopped.changed() => {}
        }
    });
}

/// Closes a port whose settings lack the credentials that the node requires, and logs the reason.
fn guarded(config: &NodeConfig, server: ServerConfig) -> ServerConfig {
    let lockout = config.lockout(&server);
    if let Some(lockout) = &lockout {
        tracing::warn!(listen = %server.listen, "{}", lockout.reason());
    }
    ServerConfig { lockout, is_open_to_proxies: config.rpc_open, ..server }
}

/// Starts the servers on the runtime `clients`.
pub(crate) async fn start(
    config: &Arc<NodeConfig>,
    mut view: NodeView,
    recoveries: watch::Receiver<Recoveries>,
    diagnosis: watch::Receiver<Diagnosis>,
    mempool: MempoolQueries,
    clients: &Handle,
    fatal: &Fatal,
) -> Result<Servers, EngineError> {
    let (stop, stopped) = watch::channel(());
    let ended = |error: tokio::task::JoinError| EngineError::Stopped(error.to_string());
    let metrics = EthereumMetrics::default();
    let shown = metrics.clone();
    append_metrics(&mut view, move || shown.text());
    let (monitor, audit) = api_monitoring::start(config, &mut view)?;
    start_sso(config, &mut view, clients, stopped.clone());
    let (vault, vault_access) = crate::vault::start(config, &mut view, clients).await?;
    let index = start_index(config, view.reader.clone())?;
    let genesis_time = config.genesis.timestamp_ms();
    let tracer = Tracer::start(view.reader.clone(), Some(index.history()), genesis_time, &metrics);
    let tracer = tracer.map_err(EngineError::system("cannot start the threads for traces"))?;
    let body_bytes = usize::try_from(config.memory.request_bodies_bytes).unwrap_or(usize::MAX);
    let limited = |server| ServerConfig { body_memory_bytes: Some(body_bytes), ..server };
    let sources = Sources {
        recoveries: Some(recoveries),
        diagnosis: Some(diagnosis),
        mempool: Some(Box::new(mempool.clone())),
        history: Some(index.history()),
        traces: Some(Box::new(tracer.clone())),
        vault: vault_access.map(|vault| Box::new(vault) as _),
    };
    let settings = guarded(config, limited(config.rpc.clone()));
    let server = clients.spawn(RpcServer::bind(settings, view.clone(), sources, explorer(config)));
    let server = server.await.map_err(ended)??;
    let rpc_address = server.local_addr();
    tracing::info!(rpc = %rpc_address, "listening for clients");
    let tokens = server.tokens();
    clients.spawn(token_reload::start(config, tokens.clone(), stopped.clone()));
    let uses = clients.spawn(token_reload::record_uses(config.home.clone(), tokens.clone(), stopped.clone()));
    let mut servers = vec![server];
    if let Some(settings) = config.ethereum.clone() {
        let history = Some(index.history());
        let gas = config.ethereum_call_gas;
        let api = EthereumApi::start(view.clone(), mempool, history, genesis_time, gas, tracer, metrics);
        let api = api.map_err(EngineError::system("cannot start the threads of the Ethereum API"))?;
        // An embedding program that has replaced this port's settings must not open it to anonymous clients.
        let settings = ServerConfig { sso: single_sign_on(config), ..limited(settings) };
        let server = RpcServer::bind_service(guarded(config, settings), view.clone(), Arc::new(api), tokens);
        let server = clients.spawn(server).await.map_err(ended)??;
        tracing::info!(ethereum = %server.local_addr(), "listening for Ethereum clients");
        servers.push(server);
    }
    if let Some(listen) = config.probe_listen {
        let server = RpcServer::bind_probes(limited(ServerConfig::new(listen)), view.clone());
        let server = clients.spawn(server).await.map_err(ended)??;
        tracing::info!(probes = %server.local_addr(), "listening for health probes");
        servers.push(server);
    }
    if let Some(admin) = config.admin()? {
        let server = RpcServer::bind_admin(guarded(config, limited(admin)), view);
        let server = clients.spawn(server).await.map_err(ended)??;
        tracing::info!(admin = %server.local_addr(), "listening for admin API requests");
        servers.push(server);
    }
    let run = |server: RpcServer| {
        let server = server.with_monitor(&monitor);
        let mut stopped = stopped.clone();
        let stop = async move { while stopped.changed().await.is_ok() {} };
        clients.spawn(fatal.task("rpc", server.run(stop)))
    };
    let tasks = servers.into_iter().map(run).chain([uses]).collect();
    Ok(Servers { rpc_address, tasks, stop, index, vault, audit })
}
