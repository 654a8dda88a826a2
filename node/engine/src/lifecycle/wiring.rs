//! Creates the engine's tasks and the channels between them. The diagram in `lib.rs` shows how data flows through them.
//!
//! Three handles recur. `known` is the cache of transactions with verified signatures, `neighbours` has the latest status of each
//! peer, and `answer` carries the other threads' results back to the consensus core.

use super::startup::{self, Stored};
use crate::api::mempool_access::MempoolQueries;
use crate::api::queries::QueryServer;
use crate::api::webhooks;
use crate::consensus::core_queue;
use crate::consensus::driver::{Clock, Core, RunningCore, StartGate};
use crate::consensus::message_verifier::MessageVerifier;
use crate::consensus::network_key_rotation::KeyChanger;
use crate::consensus::vote_log_writer::{VoteLogHandle, VoteThread};
use crate::consensus::vote_tracker::VoteTracker;
use crate::error::EngineError;
use crate::execution::executor::{self, Executor};
use crate::execution::journal_syncer::JournalSyncer;
use crate::health::configuration_checks::{ConfigurationChecks, Findings};
use crate::health::disk_space::watch_disk;
use crate::health::node_status::StatusTask;
use crate::health::proactive_recovery::Recovery;
use crate::inbound::dispatcher::Dispatcher;
use crate::inbound::request_server::Server;
use crate::memory;
use crate::mempool::forwarding::Forwarder;
use crate::mempool::intake::{Intake, IntakeHandle};
use crate::mempool::limits::budgeted_limits;
use crate::mempool::overload::Overload;
use crate::mempool::service::{self, MempoolHandles, MempoolService};
use crate::mempool::transaction_cache::VerifiedTransactions;
use crate::mempool::{intake, mempool_store, regossip};
use crate::messages::{CoreStatus, Job, MempoolJob, ValidatorKeys};
use crate::network::address_probe::{self, DialFailures};
use crate::network::allowlist::Admission;
use crate::network::link_limits::DISTANT;
use crate::network::peer_status;
use crate::network::transaction_broadcast::{Readers, TransactionSender};
use crate::options::Options;
use crate::runtime::cpu_throttle::ThrottledThread;
use crate::runtime::failure::Fatal;
use crate::runtime::mailbox::Mailbox;
use crate::runtime::shortage::DataDisks;
use crate::sync::block_sync::Fetcher;
use crate::sync::snapshot_thread::{self, RestartTurn};
use crate::sync::startup_check::StartupCheck;
use crate::telemetry::commit_latency::CommitLatency;
use crate::telemetry::metrics::Metrics;
use quorate_config::NodeConfig;
use quorate_governance::evidence_files;
use quorate_history::History;
use quorate_ledger::{JournalRepair, Reader, Upkeep, Workers};
use quorate_p2p::{Event, Network, NetworkKey};
use quorate_rpc::{Diagnosis, MoreMetrics, NodeStatus, NodeView, Submission};
use quorate_signer::HeldKeys;
use quorate_types::{Height, TimestampMs};
use std::collections::VecDeque;
use std::sync::Arc;
use std::thread::JoinHandle;
use std::time::Instant;
use tokio::runtime::Handle;
use tokio::sync::{mpsc, watch};

/// The directory for the temporary state of a journal repair, relative to the node's home directory.
const REPAIR_SCRATCH: &str = "data/repair-scratch";

/// The engine's running tasks and threads.
pub(crate) struct Tasks {
    pub(super) network: Network,
    pub(super) reader: Reader,
    committed: watch::Receiver<Height>,
    pub(super) durable: watch::Receiver<Height>,
    status: watch::Receiver<NodeStatus>,
    pub(crate) diagnosis: watch::Receiver<Diagnosis>,
    /// The results of the periodic test dials of the validators' addresses.
    dial_failures: watch::Sender<DialFailures>,
    /// The results of the periodic checks of this node's configuration and memory.
    findings: watch::Sender<Findings>,
    submit: mpsc::Sender<Submission>,
    pub(super) mempool: MempoolQueries,
    mempool_jobs: Mailbox<MempoolJob>,
    pub(super) core: RunningCore,
    pub(super) executor: std::sync::mpsc::Sender<Job>,
    pub(super) executor_thread: JoinHandle<()>,
    pub(super) snapshots: ThrottledThread,
    pub(super) recovery: Recovery,
    pub(super) webhooks: ThrottledThread,
    known: VerifiedTransactions,
    above_budget: watch::Sender<bool>,
    metrics: Metrics,
}

impl Tasks {
    /// Starts all tasks and connects them.
    #[expect(
        clippy::too_many_lines,
        reason = "the channels between all tasks are easiest to follow in one place"
    )]
    pub(crate) fn wire(
        config: &NodeConfig,
        stored: Stored,
        network: Network,
        events: mpsc::Receiver<Event>,
        fatal: &Fatal,
    ) -> Result<Self, EngineError> {
        let clock = Clock::start();
        let known = VerifiedTransactions::default();
        let metrics = Metrics::new();
        let (replica, first) = startup::replica(&stored, &clock);
        let Stored { opened, genesis, context, signer, voter, kept, .. } = stored;
        let recovery = Recovery::start(config, &opened, &network, fatal)?;
        let scratch = config.home.join(REPAIR_SCRATCH);
        let repair = JournalRepair::new(&opened.ledger, genesis.clone(), scratch, config.disk_reserve_bytes);
        let upkeep = Upkeep::new(&opened.ledger, genesis, config.retention.upkeep);
        let reader = opened.reader.clone();
        let chain = context.chain;
        let height = opened.ledger.tip().height;
        let validators = ValidatorKeys::of(&context.set);
        let tracker = VoteTracker::new(&context, opened.ledger.parameters().status_ms);
        let (context_tx, context) = watch::channel(Arc::new(context));
        let (answer, answers) = mpsc::unbounded_channel();
        let (neighbours, reports) = peer_status::start(network.clone(), fatal);
        let readers = Readers(neighbours.clone());
        let broadcaster = TransactionSender { network: network.clone(), readers: readers.clone() };
        let (links, MempoolHandles { progress, probes, inserting }) =
            service::Links::new(answer.clone(), readers, metrics.clone());
        let (mempool, commits) = MempoolService::new(&opened.ledger, links);
        let above_budget = mempool.above_budget();
        let (mempool, mempool_thread) = mempool.with_limits(budgeted_limits(&config.memory)).start(fatal)?;
        let syncer = JournalSyncer {
            core: answer.clone(),
            durable: watch::Sender::default(),
            metrics: metrics.clone(),
        };
        let (syncs, journal_thread) = syncer.clone().start(fatal)?;
        let links = executor::Links {
            core: answer.clone(),
            committed: watch::Sender::new(height),
            mempool: mempool.clone(),
            commits,
            syncer,
            syncs,
            known: known.clone(),
            // Hashing is a small part of the work, and with two cores the other one is busy with signatures.
            workers: Workers::start(config.workers.div_ceil(2))?,
            contract_time: clock.contract_time.clone(),
            metrics: metrics.clone(),
        };
        let committed = links.committed.subscribe();
        let durable = links.syncer.durable.subscribe();
        let (executor, executor_thread) =
            Executor::new(opened.ledger, links).start([mempool_thread, journal_thread], fatal)?;
        let votes = VoteThread { signer, core: answer.clone(), metrics: metrics.clone() };
        let votes = VoteLogHandle::start(votes, chain, voter, fatal)?;
        let disk = DataDisks(config.home.join("data"));
        let disk_low = watch_disk(disk, config.disk_reserve_bytes, &metrics, fatal);
        let (core_status_tx, core_status) =
            watch::channel(CoreStatus::of(&replica, validators.clone(), None));
        let commit_latency = CommitLatency::at(height);
        let message_verifier = MessageVerifier { context: context.clone(), metrics: metrics.clone() };
        let forwarder = Forwarder::start(
            broadcaster.clone(),
            core_status.clone(),
            known.clone(),
            commit_latency.clone(),
            fatal,
        );
        let ingest = Intake {
            reader: reader.clone(),
            runtime: Handle::current(),
            forwarder: Arc::new(forwarder),
            mempool: mempool.clone(),
            workers: config.workers,
            inserting,
            disk_low: disk_low.clone(),
            known: known.clone(),
            commit_latency: commit_latency.clone(),
            metrics: metrics.clone(),
        };
        let (request_replica, replica_requests) = mpsc::channel(1);
        let fetcher = Fetcher {
            context,
            network: network.clone(),
            core: answer,
            committed: committed.clone(),
            catching_up: Arc::default(),
            status: core_status.clone(),
            neighbours: neighbours.clone(),
            executor: executor.clone(),
            trusted: config.trust.map(|checkpoint| checkpoint.epoch),
            is_transferring: watch::Sender::new(false),
            verify_all: config.retention.verify_all,
            is_supervised: config.clean.is_some(),
            completing: Default::default(),
            // From this round trip time on, a range of blocks is requested from a peer in several concurrent parts.
            stripes_from: DISTANT,
        };
        let webhooks = webhooks::start(config, reader.clone(), metrics.webhooks.clone(), fatal)?;
        let (report, reported) = watch::channel(None);
        let turn = RestartTurn { report: reported.clone(), recoveries: recovery.recoveries.clone() };
        let snapshots =
            snapshot_thread::start(config, upkeep, repair, reader.clone(), turn, &fetcher, fatal)?;
        let server = Server::new(reader.clone(), executor.clone(), mempool.clone(), known.clone())
            .configured(config.retention.transfer_bytes_per_second, recovery.recoveries.clone(), reported);

        let (submit, submitted) = mpsc::channel(intake::SUBMISSIONS_WAITING_MAX);
        let (to_core, message_queue) = mpsc::channel(core_queue::MESSAGES_WAITING_MAX);
        tokio::spawn(fatal.task("regossip", regossip::run(mempool.clone(), broadcaster.clone())));
        let ingest = ingest.start(Overload::new(progress.clone(), config.mempool_wait), submitted, fatal)?;
        // `kept` has the transactions that were in the mempool when the node last stopped.
        tokio::spawn(mempool_store::resubmit(kept, ingest.clone()));
        let dispatcher = Dispatcher {
            network: network.clone(),
            reader: reader.clone(),
            wants_gossip: Box::new(fetcher.wants_gossip()),
            message_verifier: message_verifier.clone(),
            core: to_core,
            intake: IntakeHandle { known: known.clone(), ingest, metrics: metrics.clone() },
            mempool: mempool.clone(),
            server,
            commit_latency: commit_latency.clone(),
            completing: fetcher.completing.clone(),
        };
        dispatcher.start(events, fatal)?;
        let catching_up = fetcher.catching_up.subscribe();
        let sync_jobs = fetcher.start(fatal);
        let configured = crate::network::allowlist::named_by_operator(config).into_iter();
        let is_observer =
            |key: &NetworkKey| validators.index_of(*key).is_none() && *key != network.present_key();
        let check = StartupCheck {
            own: network.present_key(),
            observers: configured.filter(|key| replica.own_index().is_some() && is_observer(key)).collect(),
            reader: reader.clone(),
            neighbours: neighbours.clone(),
            reports: reports.clone(),
        };
        let core = Core {
            replica_requests,
            probes,
            mempool_status: progress.clone(),
            measured_at: None,
            replica,
            clock,
            trust: config.trust,
            fatal: fatal.clone(),
            validators,
            context: context_tx,
            peers: Vec::new(),
            message_verifier,
            commit_latency,
            reader: reader.clone(),
            evidence: config.home.join(evidence_files::DIRECTORY),
            broadcaster,
            known: known.clone(),
            votes,
            executor: executor.clone(),
            mempool: mempool.clone(),
            sync: sync_jobs,
            status: core_status_tx,
            own: VecDeque::new(),
            fetched: Default::default(),
            batches: VecDeque::new(),
            gate: StartGate::new(check.start()),
            tracker: tracker.clone(),
            disk_low: disk_low.clone(),
        };
        let core = core.start(first, answers, message_queue, request_replica);
        let dial_failures = watch::Sender::default();
        let findings = watch::Sender::default();
        let status = StatusTask {
            network: network.clone(),
            core_status,
            progress,
            catching_up,
            neighbours,
            reports,
            tracker,
            dial_failures: dial_failures.subscribe(),
            findings: findings.subscribe(),
            overload_rejections: metrics.overloaded.clone(),
            trusted: config.trust.map(|checkpoint| checkpoint.epoch),
            started: Instant::now(),
            instance: getrandom::u64().map_err(|error| {
                EngineError::Invalid(format!("cannot get random numbers from the operating system: {error}"))
            })?,
        };
        let (status, diagnosis) = status.start(report, fatal);
        Ok(Self {
            network,
            reader,
            committed,
            durable,
            status,
            diagnosis,
            dial_failures,
            findings,
            submit,
            mempool: MempoolQueries::new(mempool.clone(), disk_low),
            mempool_jobs: mempool,
            core,
            executor,
            executor_thread,
            snapshots,
            recovery,
            webhooks,
            known,
            above_budget,
            metrics,
        })
    }

    /// Starts the checks of the validators' addresses and of this node's configuration. They end with the status task.
    pub(super) fn start_checks(
        &self,
        config: &NodeConfig,
        signer_expiry: Option<TimestampMs>,
        admission: &Admission,
    ) {
        let failures = self.dial_failures.clone();
        tokio::spawn(address_probe::run(self.network.clone(), self.core.status.clone(), failures));
        let checks = ConfigurationChecks::new(
            config,
            self.network.clone(),
            self.reader.clone(),
            signer_expiry,
            admission.outdated.subscribe(),
        );
        tokio::spawn(checks.run(self.findings.clone()));
    }

    /// Returns handles to the caches and queues that are measured and limited to keep the node within its
    /// memory budget.
    pub(super) fn memory_sources(&self, history: History) -> memory::Sources {
        memory::Sources {
            reader: self.reader.clone(),
            history,
            transactions: self.known.clone(),
            above_budget: self.above_budget.clone(),
            status: self.status.clone(),
            metrics: self.metrics.clone(),
            findings: self.findings.clone(),
        }
    }

    /// Starts the tasks that update the peer allowlist and this node's network key when the validator set
    /// changes.
    pub(crate) fn follow_validator_set(
        &self,
        config: &NodeConfig,
        admission: Admission,
        held: HeldKeys,
        fatal: &Fatal,
    ) {
        let network = self.network.clone();
        let context = self.core.context.clone();
        let failed = fatal.clone();
        tokio::spawn(fatal.task("allowlist", admission.run(network.clone(), context.clone())));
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
                failed.stop(format!("cannot switch to the new network key after a key rotation: {error}"));
            }
        }));
    }

    /// Starts the task that responds to API queries, and returns the API's view of the node.
    pub(crate) fn view(&self, config: &NodeConfig, options: &Options, fatal: &Fatal) -> NodeView {
        let queries = QueryServer {
            reader: self.reader.clone(),
            votes: self.core.votes.clone(),
            status: self.core.status.clone(),
            mempool: self.mempool_jobs.clone(),
            replica_requests: self.core.replica_requests.clone(),
            evidence: config.home.join(evidence_files::DIRECTORY),
            set_log: Arc::clone(&options.set_log),
        };
        NodeView {
            reader: self.reader.clone(),
            committed: self.committed.clone(),
            status: self.status.clone(),
            submit: self.submit.clone(),
            ask: queries.start(fatal),
            genesis_json: Arc::clone(&config.genesis_json),
            name: config.name.as_str().into(),
            version: env!("CARGO_PKG_VERSION"),
            build: options.build,
            metrics: self.more_metrics(),
        }
    }

    fn more_metrics(&self) -> MoreMetrics {
        let metrics = self.metrics.clone();
        let network = self.network.clone();
        let reader = self.reader.clone();
        MoreMetrics(Arc::new(move || {
            metrics.consumers(&reader.consumers().list(), reader.tip().height);
            metrics.damage.set(&reader);
            metrics.protocol.set(&reader);
            metrics.text(Some(&network))
        }))
    }
}
