//! A running node: threads and tasks that own their state and talk by channels.
//!
//! ```text
//!   network ──frames──► verifier ──messages──► core ──jobs──► executor (ledger, pool) ──► readers ──► rpc
//!      │                                        │ ▲               ▲
//!      │                                        │ └──answers──────┤
//!      │                                        └──records──► votes (journal)
//!      ├──gossip──► ingest ──authentic transactions───────────────┘
//!      ├──requests──► serve          rpc ──submissions──► ingest
//!      └◄──fetches── sync ◄──what the core lacks
//! ```
//!
//! | file | owns |
//! | --- | --- |
//! | `core.rs` | the consensus core, on an async task |
//! | `executor.rs` | ledger and pool, on a thread |
//! | `votes.rs` | the signer with the vote journal, on a thread |
//! | `dispatch.rs` | what comes from the network, to whoever it is for |
//! | `verifier.rs` | decoding and verifying frames: short ones where they are read, longer ones on a thread |
//! | `compact.rs` | making proposals whole that name their transactions |
//! | `ingest.rs` `known.rs` | checking transactions, on a thread; which need no check again |
//! | `courier.rs` | clients' transactions to the other nodes |
//! | `tempo.rs` | what a commit takes at present, by which these two batch |
//! | `regossip.rs` | gossip again of what waits for long |
//! | `sync.rs` `serve.rs` | fetching from peers, answering them |
//! | `bases/` | making bases, pruning, state transfer and repair, on a thread |
//! | `rest.rs` | the share of the processor that such a thread takes |
//! | `disk.rs` | the disk's watermark: whether the node takes part |
//! | `again.rs` | beginning anew, where something was missing that is there again |
//! | `metrics.rs` | what monitoring reads |
//! | `probe.rs` | a look at a store that a crash left, in another process |
//! | `fatal.rs` | what ends the node, a thread or task that ends unasked too |
//! | `notify.rs` | what systemd is told: ready, how it is, stopping |
//! | `admission.rs` `network_key.rs` | who is let into the network; by which key this node is |
//! | `trust.rs` | whether the chain has the epoch that the node was told |
//! | `recovery.rs` | the check of the ledger for a supervisor; what validators say of theirs |
//! | `start.rs` | opening, and the core that follows from what is on disk |
//! | `neighbours.rs` | who of the peers is there, and where it is |
//! | `questions.rs` | what clients ask of the node itself |
//! | `status.rs` `evidence.rs` | what rpc shows; evidence as files |
//! | `wire.rs` | what peers send each other |
//!
//! Every channel from outside is bounded. The channels between core, executor and vote journal are not, but
//! hold no more than the core has in flight: each answer belongs to an effect, and the core bounds those.
//! A thread that fails or ends stops the node: a ledger or vote journal that can't be written must not go on.

mod admission;
mod again;
mod bases;
mod compact;
mod core;
mod courier;
mod disk;
mod dispatch;
mod evidence;
mod executor;
mod fatal;
#[cfg(test)]
mod fixture;
mod ingest;
mod keep;
mod known;
mod metrics;
mod neighbours;
mod network_key;
mod notify;
mod outlet;
mod probe;
mod questions;
mod recovery;
mod regossip;
mod rest;
mod seats;
mod serve;
mod start;
mod status;
mod sync;
mod tempo;
#[cfg(test)]
mod tests;
mod trust;
mod verifier;
mod votes;
mod way;
mod wire;
#[cfg(test)]
mod world;

pub(crate) use again::begin as begin_anew;
pub(crate) use outlet::reads as program_reads;
pub(crate) use probe::{COMMAND as PROBE_COMMAND, look as look_at_store};
pub(crate) use questions::SetLog;
pub(crate) use trust::check_trust;

use self::core::{Clock, Core, CoreStatus, RunningCore};
use crate::config::NodeConfig;
use crate::error::NodeError;
use crate::signals::end_soon;
use crate::signer::Held;
use crate::succession::last_block;
use admission::Admission;
use bases::{Bases, RunningBases};
use compact::{Filler, Sources};
use courier::Courier;
use disk::{FolderDisk, watch_disk};
use dispatch::Dispatcher;
use executor::{Ends, Executor, Job, Links};
use fatal::Fatal;
use futures::FutureExt;
use ingest::Ingest;
use known::VerifiedTransactions;
use metrics::Metrics;
use network_key::KeyChanger;
use outlet::{Outlet, Readers};
use questions::Questions;
use quorate_ledger::{LedgerError, Reader, Upkeep};
use quorate_p2p::{Event, Network};
use quorate_rpc::{MoreMetrics, NodeStatus, NodeView, Recoveries, Server as RpcServer, Submission};
use quorate_types::Height;
use recovery::Recovery;
use sd_notify::NotifyState;
use seats::Seats;
use serve::Server;
use start::Stored;
use status::StatusTask;
use std::collections::VecDeque;
use std::future::Future;
use std::sync::Arc;
use std::thread::JoinHandle;
use std::time::{Duration, Instant};
use sync::Fetcher;
use tempo::Tempo;
use tokio::runtime::Handle;
use tokio::sync::{mpsc, watch};
use verifier::{Judge, PeerNews, Verifier};
use votes::{VoteThread, Votes};

/// Where evidence is kept, in the node's folder.
const EVIDENCE: &str = "data/evidence";
/// A store that is damaged again so soon after it was made again ends the node: the disk is failing.
const MENDED_FOR: Duration = Duration::from_hours(1);

/// Runs a validator or observer until `shutdown` is ready or something fails that must stop it. Clients are served on a
/// runtime of their own.
///
/// # Errors
/// When it can't start, or had to stop.
pub(crate) async fn run_node(
    config: NodeConfig,
    clients: &Handle,
    set_log: SetLog,
    shutdown: impl Future<Output = ()> + Send + 'static,
) -> Result<(), NodeError> {
    let config = Arc::new(config);
    let mut shutdown = std::pin::pin!(shutdown);
    tokio::select! {
        () = start::wait_for_genesis(config.genesis.timestamp_ms()) => {}
        () = &mut shutdown => return Ok(()),
    }
    notify::tell(&[NotifyState::Status("opening the ledger")]);
    let for_opening = Arc::clone(&config);
    let stored = tokio::select! {
        stored = tokio::task::spawn_blocking(move || open(&for_opening)) => stored,
        () = &mut shutdown => return Ok(()),
    };
    let stored = stored.map_err(|error| NodeError::Stopped(error.to_string()))??;
    let (mut admission, held) = (Admission::new(&config, stored.opened.reader.clone()), stored.held.clone());
    let (tip, peers) = (stored.opened.reader.tip(), admission.admitted(crate::clock::now()));
    let (network, events) = start::network(&config, &held, &tip.validators, peers).await?;
    let mended = stored.opened.report.rebuilt.is_some().then(Instant::now);
    let (fatal, mut failed) = Fatal::new();
    let node = Node::wire(&config, stored, network, events, &fatal)?;
    node.follow_seats(&config, admission, held, &fatal);
    if config.signer.is_some() {
        tokio::spawn(node.core.votes.clone().ping());
    }
    let view = node.view(&config, set_log, &fatal);
    let served = serve_clients(&config, view.clone(), node.recovery.heard.clone(), clients, &fatal).await;
    let served = served.and_then(|served| {
        start::check_files(config.genesis.members().len() + config.configured.len()).map(|()| served)
    });
    // What has begun ends with an error that it had nothing to do with.
    let (rpc, stop_rpc) = served.inspect_err(|_| fatal.stopping())?;
    let reason = tokio::select! {
        () = &mut shutdown => None,
        reason = failed.recv() => reason,
        error = again::when_possible(&fatal) => Some(error.to_string()),
        never = notify::keep_told(&view) => match never {},
    };
    fatal.stopping();
    end_soon();
    let mends = node.reader.is_store_damaged() && mended.is_none_or(|at| at.elapsed() > MENDED_FOR);
    let anew = reason.is_some() && (mends || fatal.begins_anew());
    // systemd would end a process that says that it stops, and goes on.
    notify::tell(&[if anew {
        NotifyState::Status("opening the ledger again")
    } else {
        NotifyState::Stopping
    }]);
    tracing::info!("stopping");
    drop(stop_rpc);
    for server in rpc {
        let _ = server.await;
    }
    if reason.is_none() {
        node.core.hand_over(&node.network).await;
        node.core.give_lease_back().await;
    }
    node.stop(config.keep_pool.then(|| config.pool_file())).await;
    match reason {
        Some(reason) if !anew => Err(NodeError::Stopped(reason)),
        Some(_) if shutdown.now_or_never().is_none() => Err(again::begin()),
        _ => Ok(()),
    }
}

fn open(config: &NodeConfig) -> Result<Stored, NodeError> {
    let opened = start::open_when_possible(config);
    if matches!(opened, Err(NodeError::Ledger(LedgerError::Damaged { .. }))) {
        bases::rescue(config)?;
    }
    opened
}

/// Starts what clients, and the operator, are served by; it ends when the sender is dropped.
async fn serve_clients(
    config: &NodeConfig,
    view: NodeView,
    recoveries: watch::Receiver<Recoveries>,
    clients: &Handle,
    fatal: &Fatal,
) -> Result<(Vec<tokio::task::JoinHandle<()>>, watch::Sender<()>), NodeError> {
    let (stop, stopped) = watch::channel(());
    let ended = |error: tokio::task::JoinError| NodeError::Stopped(error.to_string());
    let before = config.genesis.predecessor().map(|old| {
        let history = config.home.join("genesis.history");
        quorate_rpc::Before::new(old.name.to_string(), last_block(old), old.is_complete(), history)
    });
    let server = clients.spawn(RpcServer::bind_with(config.rpc.clone(), view.clone(), before, recoveries));
    let server = server.await.map_err(ended)??;
    tracing::info!(rpc = %server.local_addr(), "listening for clients");
    let mut servers = vec![server];
    if let Some(listen) = config.probe_listen {
        let server = clients.spawn(RpcServer::bind_probes(listen, view.clone())).await.map_err(ended)??;
        tracing::info!(probes = %server.local_addr(), "listening for probes");
        servers.push(server);
    }
    if let Some(admin) = config.admin()? {
        let server = clients.spawn(RpcServer::bind_admin(admin, view)).await.map_err(ended)??;
        tracing::info!(admin = %server.local_addr(), "listening for the operator");
        servers.push(server);
    }
    let run = |server: RpcServer| {
        let mut stopped = stopped.clone();
        let stop = async move { while stopped.changed().await.is_ok() {} };
        clients.spawn(fatal.task("rpc", server.run(stop)))
    };
    Ok((servers.into_iter().map(run).collect(), stop))
}

/// Everything that runs, and what stops it.
struct Node {
    network: Network,
    reader: Reader,
    committed: watch::Receiver<Height>,
    status: watch::Receiver<NodeStatus>,
    submit: mpsc::Sender<Submission>,
    core: RunningCore,
    executor: std::sync::mpsc::Sender<Job>,
    /// Those that hold the ledger: the bases', and the executor's.
    threads: (RunningBases, JoinHandle<()>),
    recovery: Recovery,
    metrics: Metrics,
}

impl Node {
    fn wire(
        config: &NodeConfig,
        stored: Stored,
        network: Network,
        events: mpsc::Receiver<Event>,
        fatal: &Fatal,
    ) -> Result<Self, NodeError> {
        let (clock, known, metrics) = (Clock::start(), VerifiedTransactions::default(), Metrics::new());
        let (replica, first) = start::replica(&stored, clock);
        let Stored { opened, genesis, context, signer, voter, kept, .. } = stored;
        let recovery = Recovery::start(config, &opened, &network, fatal)?;
        let upkeep = Upkeep::new(&opened.ledger, genesis, config.keeping.upkeep);
        let (reader, chain, height) = (opened.reader.clone(), context.chain, opened.ledger.tip().height);
        let seats = Seats::of(&context.set);
        let (context_tx, context) = watch::channel(Arc::new(context));
        let (answer, answers) = mpsc::unbounded_channel();
        let neighbours = neighbours::start(network.clone(), fatal);
        let readers = Readers::new(neighbours.clone());
        let outlet = Outlet::new(network.clone(), readers.clone());
        let (links, ends) = Links::new(answer.clone(), height, known.clone(), readers, metrics.clone());
        let Ends { committed, progress, inserting } = ends;
        let (executor, executor_thread) = Executor::new(opened.ledger, links).start(fatal)?;
        let votes = VoteThread { signer, core: answer.clone(), metrics: metrics.clone() };
        let votes = Votes::start(votes, chain, voter, fatal)?;
        let disk = FolderDisk(config.home.join("data"));
        let disk_low = watch_disk(disk, config.disk_reserve_bytes, &metrics, fatal);
        let (core_status_tx, core_status) = watch::channel(CoreStatus::of(&replica, seats.clone(), None));
        let (tempo, judge) =
            (Tempo::at(height), Judge { context: context.clone(), metrics: metrics.clone() });
        let ingest = Ingest {
            reader: reader.clone(),
            runtime: Handle::current(),
            courier: Courier::start(outlet.clone(), core_status.clone(), known.clone(), tempo.clone(), fatal),
            executor: executor.clone(),
            inserting,
            disk_low: disk_low.clone(),
            known: known.clone(),
            tempo: tempo.clone(),
            metrics: metrics.clone(),
        };
        let (looking, looks) = mpsc::channel(1);
        let fetcher =
            Fetcher::new(config, context, network.clone(), answer, committed.clone(), core_status.clone());
        let bases = Bases::new(upkeep, reader.clone(), neighbours.clone(), &fetcher).start(config, fatal)?;
        let server = Server::new(reader.clone(), executor.clone(), known.clone());
        let server = server.sending(config.keeping.transfer_bytes_per_second).telling(recovery.heard.clone());
        let (submit, message_queue) = start_intake(server, ingest, kept, &fetcher, &outlet, events, fatal)?;
        let catching_up = fetcher.catching_up.subscribe();
        let sync_jobs = fetcher.start(fatal);
        let core = Core {
            looks,
            replica,
            clock,
            trust: config.trust,
            fatal: fatal.clone(),
            seats,
            context: context_tx,
            peers: Vec::new(),
            judge,
            tempo,
            reader: reader.clone(),
            evidence: config.home.join(EVIDENCE),
            outlet,
            known,
            votes,
            executor: executor.clone(),
            sync: sync_jobs,
            status: core_status_tx,
            own: VecDeque::new(),
            fetched: Default::default(),
            disk_low,
        };
        let core = core.start(first, answers, message_queue, looking);
        let status =
            StatusTask::start(network.clone(), core_status, progress, catching_up, neighbours, fatal);
        let threads = (bases, executor_thread);
        Ok(Self { network, reader, committed, status, submit, core, executor, threads, recovery, metrics })
    }

    /// Keeps the network as the seats are: who is let in, and by which key this node is known.
    fn follow_seats(&self, config: &NodeConfig, admission: Admission, held: Held, fatal: &Fatal) {
        let (network, context, failed) = (self.network.clone(), self.core.context.clone(), fatal.clone());
        tokio::spawn(fatal.task("admission", admission.run(network.clone(), context.clone())));
        let changer = KeyChanger {
            network,
            context,
            reader: self.reader.clone(),
            votes: self.core.votes.clone(),
            held,
            clean: config.clean.clone(),
        };
        tokio::spawn(fatal.task("network key", async move {
            if let Err(error) = changer.run().await {
                failed.stop(format!("the network key could not be changed: {error}"));
            }
        }));
    }

    /// What clients see, and what answers their questions.
    fn view(&self, config: &NodeConfig, set_log: SetLog, fatal: &Fatal) -> NodeView {
        let questions = Questions {
            reader: self.reader.clone(),
            votes: self.core.votes.clone(),
            status: self.core.status.clone(),
            executor: self.executor.clone(),
            looks: self.core.looks.clone(),
            evidence: config.home.join(EVIDENCE),
            set_log,
        };
        NodeView {
            reader: self.reader.clone(),
            committed: self.committed.clone(),
            status: self.status.clone(),
            submit: self.submit.clone(),
            ask: questions.start(fatal),
            genesis_json: Arc::clone(&config.genesis_json),
            name: config.name.as_str().into(),
            version: env!("CARGO_PKG_VERSION"),
            build: env!("QUORATE_COMMIT"),
            metrics: self.more_metrics(),
        }
    }

    fn more_metrics(&self) -> MoreMetrics {
        let (metrics, network) = (self.metrics.clone(), self.network.clone());
        MoreMetrics(Arc::new(move || metrics.text(Some(&network))))
    }

    /// Core first, so that nothing new begins; then everything that began becomes durable.
    async fn stop(self, keep_pool: Option<std::path::PathBuf>) {
        self.core.stop().await;
        let (bases, executor) = self.threads;
        bases.stop().await;
        self.recovery.stop().await;
        let _ = self.executor.send(Job::Stop(keep_pool));
        let _ = tokio::task::spawn_blocking(move || executor.join()).await;
        self.network.shutdown().await;
    }
}

/// Starts everything that takes in what comes from clients and from the network; gives where clients submit, and what
/// the core is to hear.
fn start_intake(
    server: Server,
    ingest: Ingest,
    kept: Vec<quorate_types::Transaction>,
    fetcher: &Fetcher,
    outlet: &Outlet,
    events: mpsc::Receiver<Event>,
    fatal: &Fatal,
) -> Result<(mpsc::Sender<Submission>, mpsc::Receiver<PeerNews>), NodeError> {
    let (submit, submitted) = mpsc::channel(ingest::SUBMISSIONS_WAITING_MAX);
    let (core, messages) = mpsc::channel(verifier::MESSAGES_WAITING_MAX);
    let Ingest { reader, executor, known, tempo, metrics, .. } = &ingest;
    let (known, tempo, metrics) = (known.clone(), tempo.clone(), metrics.clone());
    let sources = Sources {
        chain: reader.chain(),
        known: known.clone(),
        network: outlet.network.clone(),
        metrics: metrics.clone(),
    };
    let filler = Filler::new(sources, tempo.clone(), core.clone());
    tokio::spawn(fatal.task("regossip", regossip::run(executor.clone(), outlet.clone())));
    let ingest = ingest.start(submitted, fatal)?;
    tokio::spawn(keep::bring(kept, ingest.clone()));
    let context = fetcher.context.clone();
    let verifier = Verifier { judge: Judge { context, metrics }, core, ingest, filler };
    Dispatcher::start(verifier, events, server, known, Box::new(fetcher.wants_gossip()), tempo, fatal)?;
    Ok((submit, messages))
}
