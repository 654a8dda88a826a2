//! The only thread that writes state snapshots (the `bases/` directory).
//!
//! It creates, scrubs and repairs snapshots, prunes old blocks, repairs the journal, runs state transfer when the node
//! is far behind, and afterwards fetches the skipped blocks that the retention settings cover (the backfill). A scrub
//! is a background check for damage. A failure in any of these does not stop the node.

mod backfill;
mod backfill_state;
mod catch_up;
mod journal_repair;
mod missing_block;
mod pacing;
mod restart_turn;

pub(crate) use restart_turn::RestartTurn;

use super::block_sync::Fetcher;
use super::state_transfer::Sources;
use crate::error::EngineError;
use crate::messages::CoreStatus;
use crate::network::peer_status::PeerStatuses;
use crate::runtime::cpu_throttle::{CoreShare, CpuThrottle, ThrottledThread};
use crate::runtime::failure::Fatal;
use backfill_state::Backfilling;
use journal_repair::JournalRepairs;
use missing_block::MissingBlock;
use pacing::Pacer;
use quorate_config::{NodeConfig, Retention};
use quorate_ledger::state_sync::SyncReason;
use quorate_ledger::{JournalRepair, LedgerError, Reader, Upkeep};
use quorate_p2p::Network;
use quorate_types::Height;
use std::ops::ControlFlow;
use std::path::PathBuf;
use std::time::{Duration, Instant};
use tokio::sync::watch;

/// The interval at which the snapshot thread checks for work.
const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// The shorter interval at which the snapshot thread checks for work while a node that has just started finds out
/// whether it needs state sync.
const STARTUP_POLL_INTERVAL: Duration = Duration::from_millis(25);
/// The time for which [`STARTUP_POLL_INTERVAL`] applies. It covers a handshake and a request on a long link.
const STARTING_FOR: Duration = Duration::from_secs(2);
/// The interval between two requests for the lists of state snapshots that peers offer.
pub(crate) const ASK_EVERY: Duration = Duration::from_secs(1);
/// The interval between two checks that the snapshots' files still exist.
const FILES_EVERY: Duration = Duration::from_secs(5);
/// The pause before a failed snapshot operation is retried.
const AGAIN_AFTER: Duration = Duration::from_secs(10);

/// The state of the snapshot thread.
struct Thread {
    /// Creates and scrubs snapshots, and prunes blocks.
    upkeep: Upkeep,
    journal: JournalRepairs,
    reader: Reader,
    network: Network,
    neighbours: watch::Receiver<PeerStatuses>,
    core: watch::Receiver<CoreStatus>,
    /// Decides when the node may restart without costing the validators their quorum.
    turn: RestartTurn,
    /// Tells block sync to pause while a state snapshot is being downloaded.
    is_transferring: watch::Sender<bool>,
    sources: Sources,
    throttle: CpuThrottle,
    started_at: Instant,
    pacer: Pacer,
    retention: Retention,
    /// Whether the node started with an empty ledger, which damage had not caused, and has not caught up since.
    is_joining: bool,
    scrub_interval: Duration,
    /// The current tip, and the time since which it has not advanced although peers are ahead.
    behind: Option<(Height, Instant)>,
    missing: MissingBlock,
    backfilling: Backfilling,
    store_directory: PathBuf,
    /// The earliest time for the next turn of the backfill.
    backfill_at: Instant,
    /// The time since which enough peers have been connected to vouch for a snapshot.
    witnesses_since: Option<Instant>,
    /// The earliest time for the next attempt at state transfer. The following fields are the next times to
    /// look for, repair, create and scrub snapshots.
    transfer_at: Instant,
    files_at: Instant,
    repair_at: Instant,
    make_at: Instant,
    scrub_at: Option<Instant>,
    /// The tip and the time at the last progress message in the log.
    last_logged: (Height, Instant),
    /// The reason why the node cannot catch up with its peers, if any.
    stuck: Option<String>,
    /// The reason why no state snapshot can be created, if any.
    failed: Option<String>,
}

/// Starts the snapshot thread, which shares its channels with the block sync task `blocks`. It has released the ledger when it ends.
pub(crate) fn start(
    config: &NodeConfig,
    upkeep: Upkeep,
    repair: JournalRepair,
    reader: Reader,
    turn: RestartTurn,
    blocks: &Fetcher,
    fatal: &Fatal,
) -> Result<ThrottledThread, EngineError> {
    let Fetcher { network, status: core, neighbours, is_transferring, .. } = blocks.clone();
    let (stop, throttle) = CpuThrottle::new();
    let now = Instant::now();
    let scrub_interval = config.ledger.scrub_interval;
    let mut thread = Thread {
        journal: JournalRepairs::new(repair, reader.clone(), blocks),
        sources: Sources::new(network.clone(), config),
        last_logged: (reader.tip().height, now),
        // `set_aside_up_to` is set if the ledger had blocks before damage made it open at a lower height.
        is_joining: reader.tip().height == Height::ZERO && reader.journal_damage().set_aside_up_to.is_none(),
        upkeep,
        reader,
        network,
        neighbours,
        core,
        turn,
        is_transferring,
        throttle,
        started_at: now,
        pacer: Pacer::new(config.workers, getrandom::u32().unwrap_or_default() as u8),
        retention: config.retention,
        scrub_interval,
        behind: None,
        missing: MissingBlock::default(),
        backfilling: Backfilling::default(),
        store_directory: config.home.join("data/state"),
        backfill_at: now,
        witnesses_since: None,
        transfer_at: now,
        files_at: now,
        repair_at: now,
        make_at: now,
        scrub_at: (!scrub_interval.is_zero()).then_some(now),
        stuck: None,
        failed: None,
    };
    // The API and the history index read from their start on whether blocks are missing, so that is checked first.
    thread.start_backfill();
    let failed = fatal.clone();
    Ok(ThrottledThread { stop, thread: fatal.thread("snapshots", move || thread.run(&failed))? })
}

/// Checks whether the time `at` has come, and if so moves it `pause` into the future.
fn is_due(at: &mut Instant, pause: Duration) -> bool {
    let now = Instant::now();
    let is_due = *at <= now;
    if is_due {
        *at = now + pause;
    }
    is_due
}

/// Logs a snapshot error, and returns a description for clients that omits the node's file paths.
fn reason(error: &LedgerError) -> String {
    if !matches!(error, LedgerError::Interrupted) {
        tracing::warn!(%error, "a state snapshot operation failed and will be retried");
    }
    match error {
        LedgerError::Io { source, .. } => format!("a state snapshot cannot be written: {source}"),
        _ => "a state snapshot cannot be written (see the node's log for the cause)".to_owned(),
    }
}

impl Thread {
    fn run(mut self, fatal: &Fatal) {
        let mut is_busy = false;
        while self.pause(is_busy).is_continue() {
            // Work that was interrupted by a shutdown has not failed.
            if self.throttle.check_stop().is_break() {
                return;
            }
            // The catalog shows this reason in the node's health report.
            let waits =
                self.stuck.clone().filter(|_| self.is_surely_behind()).or_else(|| self.failed.clone());
            self.reader.snapshot_catalog().wait(waits);
            // On an idle chain, no other task would notice the damage.
            if self.reader.is_store_damaged() {
                return fatal
                    .failed("the ledger", &LedgerError::Failed(self.reader.failure().unwrap_or_default()));
            }
            self.journal.step(&mut self.throttle);
            if self.catch_up() {
                return fatal.request_restart(
                    "state sync has downloaded a snapshot, which the node loads at startup",
                );
            }
            if self.backfill() {
                return fatal.request_restart(
                    "the node has fetched earlier blocks, which it adds to its ledger at startup",
                );
            }
            self.repair_snapshots();
            is_busy = self.build_snapshot() | self.scrub();
        }
    }

    fn pause(&mut self, is_busy: bool) -> ControlFlow<()> {
        if is_busy {
            return self.throttle.share(|| CoreShare::ThirtySecond);
        }
        // The first pause is a long one, so that a nearby archive node can connect before any decision.
        let is_starting = (POLL_INTERVAL..STARTING_FOR).contains(&self.started_at.elapsed());
        self.throttle.sleep(if is_starting { STARTUP_POLL_INTERVAL } else { POLL_INTERVAL })
    }

    /// Repairs damaged snapshots from peers. A snapshot that no peer can repair is rebuilt from the previous
    /// one.
    fn repair_snapshots(&mut self) {
        let catalog = self.reader.snapshot_catalog();
        let tip = self.reader.tip();
        if is_due(&mut self.files_at, FILES_EVERY)
            && let Err(error) = catalog.look_for_deleted_files()
        {
            tracing::warn!(%error, "cannot check that the files of the state snapshots exist. This is tried again");
        }
        let is_damaged = catalog.cannot_rebuild_state()
            || catalog.status().bases.iter().any(|(_, damage)| damage.is_some());
        if !is_damaged || !is_due(&mut self.repair_at, AGAIN_AFTER) {
            return;
        }
        let trusted_peers = self.sources.trusted_peers((tip.epoch, &tip.validators));
        let offers = self.sources.offers(&trusted_peers, &self.throttle);
        let choices = trusted_peers.choices(catalog, SyncReason::Repair(Some(tip.height)), &offers);
        match self.sources.take(catalog, choices, (tip.epoch, &tip.validators), &self.throttle, |_, _| true) {
            Ok(Ok(())) => self.repair_at = Instant::now(),
            Ok(Err(why)) => {
                tracing::debug!(why, "a damaged state snapshot could not be repaired from peers yet")
            }
            Err(error) => self.failed = Some(reason(&error)),
        }
    }

    /// Prunes old blocks, and creates the next snapshot if it is due. Returns whether it created one.
    fn build_snapshot(&mut self) -> bool {
        if !is_due(&mut self.make_at, Duration::ZERO) || self.reader.failure().is_some() {
            return false;
        }
        let made = self.upkeep.step(&mut || self.throttle.share(|| self.pacer.share(&self.reader)));
        if matches!(made, Ok(false)) {
            self.pacer.caught_up();
        }
        // Damage has its own report, which ends with the repair and not only with the next attempt here.
        self.failed = made.as_ref().err().filter(|error| !error.is_under_repair()).map(reason);
        if made.is_err() {
            self.make_at = Instant::now() + AGAIN_AFTER;
        } else if self.reader.snapshot_catalog().cannot_rebuild_state() {
            self.failed = Some(
                "no local state snapshot is intact and no peer has sent one, so pruning is paused and no backup can be \
                 created. Without peers, follow docs/operating/ledger-tools.md#recover-a-node-without-snapshots-or-peers".to_owned(),
            );
        }
        made.unwrap_or(false)
    }

    /// Verifies the next part of the snapshots if a scrub is due. Returns whether that pass continues.
    fn scrub(&mut self) -> bool {
        if self.scrub_at.is_none_or(|at| at > Instant::now()) {
            return false;
        }
        let pause = match self.upkeep.scrub() {
            Ok(true) => return true,
            Ok(false) => self.scrub_interval,
            Err(error) => {
                tracing::warn!(
                    %error,
                    "the background integrity check of the state snapshots failed and will be retried"
                );
                AGAIN_AFTER
            }
        };
        self.scrub_at = Instant::now().checked_add(pause);
        false
    }
}
