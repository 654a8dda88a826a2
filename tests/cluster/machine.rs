//! A simulated machine with a real node, apart from its API server.
//!
//! Each node has its own runtime, so that a test can kill it at any point.

use crate::injected_bugs::{InjectedBug, is_injected};
use crate::lifecycle::host::Host;
use crate::lifecycle::wiring::Tasks;
use crate::network::allowlist::Admission;
use crate::options::Options;
use crate::runtime::clock::{SimulatedClock, now};
use crate::runtime::failure::Fatal;

use super::links::Wires;
use super::settings::patience;
use crate::error::EngineError;
use crate::lifecycle::startup::{self, Stored};
use quorate_config::{ConfigFile, NodeConfig};
use quorate_genesis::HotKeys;
use quorate_journal::{Disk, MemDisk, PowerLoss};
use quorate_ledger::MemoryStore;
use quorate_rpc::NodeView;
use quorate_rpc_client::types::node::Health;
use quorate_signer::{LocalSigner, Signer, VoteJournal};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;
use tempfile::TempDir;
use tokio::runtime::{Builder, Runtime};
use tokio::sync::mpsc;
use tokio::time::timeout;

/// Memory for a ledger's caches.
const CACHE_BYTES: u64 = 4 * 1024 * 1024;

/// Disks in memory, for the journals and for the ledger's store.
#[derive(Clone)]
struct Disks {
    journals: MemDisk,
    store: MemoryStore,
}

/// A simulated machine whose node is either running or stopped.
pub(super) struct Machine {
    seat: usize,
    /// The home directory, with the keys and the genesis document. The node also stores its data there unless
    /// it has in-memory disks.
    pub(super) home: TempDir,
    disks: Option<Disks>,
    wires: Wires,
    running: Option<Running>,
    pub(super) clock: SimulatedClock,
    pub(super) settings: ConfigFile,
}

/// The handles of a test node while it is running.
struct Running {
    runtime: Runtime,
    started: Started,
}

/// The handles that a node's runtime returns once the node has started.
struct Started {
    node: Tasks,
    view: NodeView,
    fatal: Fatal,
    reasons: mpsc::Receiver<String>,
}

impl Started {
    /// Asserts that the node has not ended by itself.
    fn assert_no_failure(&mut self) {
        assert_eq!(self.reasons.try_recv().ok(), None, "a node ended by itself");
    }
}

impl Machine {
    /// Creates a machine whose node is not running yet.
    pub(super) fn new(seat: usize, home: TempDir, (in_folder, seed): (bool, u64), wires: Wires) -> Self {
        let journals = MemDisk::new(seed + seat as u64);
        let disks = (!in_folder).then(|| Disks { journals, store: MemoryStore::default() });
        Self {
            seat,
            home,
            disks,
            wires,
            running: None,
            clock: SimulatedClock::default(),
            settings: settings(),
        }
    }

    /// Starts the node from its home directory and returns its client endpoint.
    pub(super) async fn start(&mut self) -> NodeView {
        assert!(self.running.is_none(), "it runs");
        let mut threads = Builder::new_multi_thread();
        let clock = self.clock.clone();
        threads.worker_threads(1).thread_name("node").on_thread_start(move || clock.enter());
        let runtime = threads.enable_all().build().unwrap();
        let config = NodeConfig::load(self.home.path(), None, &self.settings).unwrap();
        let place = (self.seat, self.wires.clone());
        let started = runtime.spawn(open(Arc::new(config), self.disks.clone(), place));
        let started = started.await.unwrap().unwrap_or_else(|error| panic!("a node does not start: {error}"));
        let view = started.view.clone();
        self.running = Some(Running { runtime, started });
        view
    }

    /// Returns the node's health report, which `quorate why` prints.
    pub(super) fn health(&self) -> Option<Health> {
        let started = &self.running.as_ref()?.started;
        let diagnosis = started.node.diagnosis.borrow().clone();
        Some(started.view.health(&diagnosis))
    }

    /// Stops the node gracefully, as an operator does, and waits until all its threads have ended.
    pub(super) async fn stop(&mut self) {
        let Some(mut running) = self.running.take() else { return };
        running.started.assert_no_failure();
        let Started { node, view, fatal, reasons, .. } = running.started;
        fatal.stopping();
        drop(view);
        let stopped = timeout(patience(), running.runtime.spawn(node.stop(None))).await;
        stopped.expect("a node does not stop").unwrap();
        running.runtime.shutdown_background();
        ended(fatal, reasons).await;
    }

    /// Blocks the node's async tasks for the given time.
    pub(super) fn pause(&self, time: Duration) {
        if let Some(running) = &self.running {
            running.runtime.spawn(async move { std::thread::sleep(time) });
        }
    }

    /// Simulates a power loss. The seed determines which unsynced data survives. A machine that uses the real
    /// disk loses nothing.
    pub(super) async fn lose_power(&mut self, seed: u64) {
        let Some(disks) = self.disks.clone() else { return self.kill().await };
        disks.journals.cut_power_after(Some(seed % 3));
        if let Some(running) = &mut self.running {
            // The node may notice the failure before it is killed.
            let _ = timeout(Duration::from_millis(seed % 20), running.started.reasons.recv()).await;
        }
        self.end().await;
        let all = seed.is_multiple_of(2);
        disks.journals.power_loss(if all { PowerLoss::Drop } else { PowerLoss::Tear { seed } });
        if all { disks.store.lose_power() } else { disks.store.tear(seed) }
    }

    /// Makes the disk fail after `syncs` more syncs, which should stop the node. A node that has nothing to
    /// write keeps running, and is killed after `lasts`.
    pub(super) async fn fail_disk(&mut self, syncs: u64, lasts: Duration) {
        let Some(disks) = self.disks.clone() else { return self.kill().await };
        disks.journals.fail_syncs_after(Some(syncs));
        if let Some(running) = &mut self.running {
            let _ = timeout(lasts, running.started.reasons.recv()).await;
        }
        self.end().await;
        disks.journals.power_loss(PowerLoss::Drop);
        disks.store.lose_power();
    }

    /// Kills the node without a graceful shutdown.
    pub(super) async fn kill(&mut self) {
        if let Some(running) = &mut self.running {
            running.started.assert_no_failure();
        }
        self.end().await;
    }

    async fn end(&mut self) {
        let Some(running) = self.running.take() else { return };
        let Started { node, view, fatal, reasons, .. } = running.started;
        fatal.stopping();
        running.runtime.shutdown_background();
        drop((node, view));
        ended(fatal, reasons).await;
    }
}

impl Disks {
    /// Opens the node's storage on the in-memory disks, as `startup::open` does in a real directory.
    fn open(self, config: &NodeConfig) -> Result<Stored, EngineError> {
        let journals: Arc<dyn Disk> = Arc::new(self.journals);
        let directory = Path::new("chain");
        let store = Box::new(self.store);
        let ledger = config.ledger.clone().with_executor(Arc::new(quorate_evm::EvmExecutor::default()));
        let opened = ledger.open_with(Arc::clone(&journals), directory, store, &config.genesis.to_state())?;
        let keys = HotKeys::all(&config.home).unwrap().remove(0);
        let mut votes = VoteJournal::open_on(journals, Path::new("votes"), keys.files().owner())?;
        if is_injected(InjectedBug::VotesNotDurable) {
            #[cfg(not(debug_assertions))]
            panic!("this bug needs debug assertions, so use --profile optimised");
            #[cfg(debug_assertions)]
            votes.skip_sync();
        }
        let mut keeper = LocalSigner::new(&config.home, config.genesis.chain_id());
        let held = keeper.keys()?;
        let voter = Some(keeper.vote_by(keys.consensus().secret(), votes));
        let genesis = Arc::new(config.genesis.to_state());
        let context = quorate_governance::epoch::at_tip(
            &opened.reader,
            quorate_governance::epoch::first_result(&genesis)?,
        )?;
        Ok(Stored { opened, genesis, context, signer: Box::new(keeper), held, voter, kept: Vec::new() })
    }
}

/// Waits until all threads of a node have ended. They end once the node's tasks are gone, and the last one
/// closes `reasons`.
async fn ended(fatal: Fatal, mut reasons: mpsc::Receiver<String>) {
    drop(fatal);
    let all = async { while reasons.recv().await.is_some() {} };
    timeout(patience(), all).await.expect("a thread of a node does not end");
}

async fn open(
    config: Arc<NodeConfig>,
    disks: Option<Disks>,
    (validator, wires): (usize, Wires),
) -> Result<Started, EngineError> {
    let for_opening = Arc::clone(&config);
    let stored = tokio::task::spawn_blocking(move || match disks {
        None => startup::open(&for_opening, &Options::default(), &Host::new(false).0),
        Some(disks) => disks.open(&for_opening),
    });
    let stored = stored.await.unwrap()?;
    let rebuilt = &stored.opened.report.rebuilt;
    assert!(rebuilt.is_none(), "the store was not left whole: {rebuilt:?}");
    let mut admission = Admission::new(&config, stored.opened.reader.clone());
    let held = stored.held.clone();
    let key = held.network_in(&stored.context.set).or(held.network.last()).unwrap();
    let (network, events) =
        wires.plug_in(validator, key, config.genesis.chain_id(), admission.admitted(now())).await;
    let (fatal, reasons) = Fatal::new();
    let node = Tasks::wire(&config, stored, network, events, &fatal)?;
    node.follow_validator_set(&config, admission, held, &fatal);
    let view = node.view(&config, &Options::default(), &fatal);
    Ok(Started { node, view, fatal, reasons })
}

fn settings() -> ConfigFile {
    let mut settings = ConfigFile::default();
    settings.cache_bytes = Some(CACHE_BYTES);
    settings.disk_reserve_bytes = Some(0);
    settings.scrub_interval_s = Some(0);
    settings
}
