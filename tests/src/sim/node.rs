//! One simulated node: its running process, its durable state and its injected faults.

use super::byzantine::Liar;
use super::clients;
use super::executor::Executor;
use super::membership::Waiting;
use super::random::Random;
use super::roster::{Roster, public_key};
use super::settings::{Settings, TIMEOUT_BASE_MS, TIMEOUT_MAX_MS};
use super::signing::Signer;
use super::slip::Slip;
use super::storage::Storage;
use super::votes::VoteJournal;
use quorate_consensus::message::EpochContext;
use quorate_consensus::{CommittedTip, Config, Effect, Now, PersistId, Record, Replica, SealedBlock, Time};
use quorate_journal::PowerLoss;
use quorate_ledger::{GenesisState, LedgerError, Opened};
use quorate_types::rules::RULES_LATEST;
use quorate_types::{Epoch, Height, ResultHash, TimestampMs, ValidatorIndex, ValidatorSet};

/// Retransmission interval in the simulator, in milliseconds.
const STATUS_MS: u64 = 150;
/// Maximum lead of a block's timestamp over the local clock in the simulator, in milliseconds.
pub(super) const MAX_AHEAD_MS: u64 = 2_000;
/// How long a primary waits for more transactions in the simulator.
const BATCH_WAIT_MS: u64 = 5;
/// Wall clock time at the start of a run, in Unix milliseconds.
const CLOCK_START_MS: u64 = 1_700_000_000_000;
const HOUR_MS: u64 = 3_600_000;
/// The scale of clock rates, which are in parts per million.
const MILLION: u64 = 1_000_000;
/// Number of committed blocks below the tip that the core receives at startup (R17).
const ANCESTORS: u64 = 64;

/// Writes vote records in groups. Records that arrive during a sync wait for the next one.
pub(super) struct VoteWriter {
    /// The vote log of the node's most recent validator key. Without one, records are discarded.
    pub(super) journal: Option<VoteJournal>,
    pub(super) waiting: Vec<(PersistId, Record)>,
    pub(super) syncing: Option<PersistId>,
}

/// The volatile state of a running node, which a crash discards.
pub(super) struct Process {
    pub(super) replica: Replica,
    pub(super) executor: Executor,
    pub(super) votes: VoteWriter,
    /// The time for which the next tick is scheduled.
    pub(super) tick_at: Option<u64>,
    /// The block download that is in progress, if any.
    pub(super) fetch: Option<Fetch>,
}

/// A block download: the peer, the target height, and the last height of the latest response.
#[derive(Clone, Copy, Debug)]
pub(super) struct Fetch {
    pub(super) peer: usize,
    pub(super) to: Height,
    pub(super) brought: Height,
}

/// A disk fault that the fault plan has set up to strike a node, so that the resulting error is expected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum DiskFault {
    /// The disk is full until this time, in milliseconds.
    Full(u64),
    /// The next sync fails, and the node is then down for this many milliseconds.
    Sync(u64),
    /// The power fails during a disk operation, and the node is then down for this many milliseconds.
    PowerCut(u64),
}

/// A temporary slowdown: until `until_ms`, an operation takes up to `max_ms` instead of its usual time.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Slowness {
    pub(super) max_ms: u64,
    pub(super) until_ms: u64,
    /// Whether the slowdown has affected an operation yet.
    pub(super) felt: bool,
}

impl Slowness {
    /// Draws the duration of an operation that starts now. Also returns whether it is the first that the
    /// slowdown affects.
    pub(super) fn draw(&mut self, now_ms: u64, usual_ms: u64, random: &mut Random) -> (u64, bool) {
        let slow = now_ms < self.until_ms;
        let takes_ms = random.below(if slow { self.max_ms } else { usual_ms });
        (takes_ms, slow && !std::mem::replace(&mut self.felt, true))
    }
}

/// Whether a node is honest, or the reason why it counts as faulty.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Standing {
    Honest,
    /// The node is Byzantine.
    Byzantine,
    /// The node was restored from an old disk, so it may sign conflicting votes.
    OldDisk,
    /// The node's disk was wiped, so it never votes with its key again.
    Wiped,
    /// A bit of the node's disk has flipped. The consequence is unknown until the node starts.
    BitFlip {
        /// Whether the disk is wiped after the damage is detected.
        wiped: bool,
    },
    /// The node's disk is damaged, so it stays down.
    Damaged,
}

pub(super) struct SimNode {
    pub(super) index: usize,
    pub(super) signer: Signer,
    /// The node's volatile state, or `None` while it is down.
    pub(super) process: Option<Process>,
    /// The node's restart counter. Events for an earlier start are ignored.
    pub(super) start: u64,
    pub(super) storage: Storage,
    pub(super) backup: Option<(Storage, Height)>,
    pub(super) standing: Standing,
    /// The node's Byzantine behaviour, if any.
    pub(super) liar: Option<Liar>,
    /// The last height that was acknowledged as durable, which must survive any crash.
    pub(super) durable: Height,
    /// A crash planned for the next vote log write: whether the record becomes durable, and the downtime in
    /// milliseconds.
    pub(super) crash_at_persist: Option<(bool, u64)>,
    pub(super) disk_fault: Option<DiskFault>,
    pub(super) slow_disk: Slowness,
    pub(super) slow_executor: Slowness,
    /// The time until which the disk is busy, if votes and blocks share one disk.
    pub(super) disk_busy_until_ms: u64,
    pub(super) skew_ms: i64,
    /// How much faster the node's clocks run, in parts per million.
    pub(super) drift: i64,
    /// The period during which the node's monotonic clock is paused.
    pub(super) stalled_ms: std::ops::Range<u64>,
}

impl SimNode {
    pub(super) fn new(index: usize, settings: &Settings, random: &mut Random) -> Self {
        Self {
            index,
            signer: Signer::new(settings.verify),
            process: None,
            start: 0,
            storage: Storage::new(random.next(), settings.replicas),
            backup: None,
            standing: Standing::Honest,
            liar: None,
            durable: Height::ZERO,
            crash_at_persist: None,
            disk_fault: None,
            slow_disk: Slowness::default(),
            slow_executor: Slowness::default(),
            disk_busy_until_ms: 0,
            skew_ms: 0,
            drift: 0,
            stalled_ms: 0..0,
        }
    }

    pub(super) const fn replica(&self) -> Option<&Replica> {
        match &self.process {
            Some(process) => Some(&process.replica),
            None => None,
        }
    }

    pub(super) fn executor(&self) -> Option<&Executor> {
        self.process.as_ref().map(|process| &process.executor)
    }

    const fn rate(&self) -> u64 {
        MILLION.saturating_add_signed(self.drift)
    }

    pub(super) fn now(&self, time_ms: u64) -> Now {
        let own = |time_ms: u64| time_ms * self.rate() / MILLION;
        let stood_ms = time_ms.clamp(self.stalled_ms.start, self.stalled_ms.end) - self.stalled_ms.start;
        let clock = (CLOCK_START_MS + own(time_ms)).saturating_add_signed(self.skew_ms);
        Now { time: Time(own(time_ms - stood_ms)), clock: TimestampMs(clock) }
    }

    /// Converts a time on this node's monotonic clock to simulation time.
    pub(super) const fn when(&self, own: Time) -> u64 {
        let time_ms = (own.0 * MILLION).div_ceil(self.rate());
        // This considers only the known pause. The clock may still pause later.
        let stands =
            if time_ms > self.stalled_ms.start { self.stalled_ms.end - self.stalled_ms.start } else { 0 };
        time_ms + stands
    }

    /// Returns the node's open vote log, if any.
    pub(super) fn journal(&self) -> Option<&VoteJournal> {
        self.process.as_ref()?.votes.journal.as_ref()
    }

    /// Returns the node's validator index and key number in this set, if it holds one of the set's keys
    /// (R47).
    pub(super) fn seated(&self, set: &ValidatorSet) -> Option<(ValidatorIndex, u16)> {
        self.storage.keys.keys().find_map(|key| Some((set.index_of(public_key(*key))?, *key)))
    }

    /// Starts the node's process from its opened ledger, whose next block belongs to `context`, as a real
    /// node does.
    pub(super) fn open(
        &self,
        time_ms: u64,
        settings: &Settings,
        (mut opened, context): (Opened, EpochContext),
        changes: Waiting,
    ) -> Result<(Process, Vec<Effect>), LedgerError> {
        let tip = opened.ledger.tip().clone();
        let (me, key) = self.seated(&context.set).unzip();
        let journal = key.map(|key| self.storage.open_votes(key)).transpose()?;
        let config = config(context, me, settings);
        let start_tip = CommittedTip {
            height: tip.height,
            block: tip.block,
            result: tip.result.hash(),
            timestamp_ms: tip.timestamp_ms,
            certificate: tip.certificate.clone(),
        };
        let mut ancestors = Vec::new();
        for height in (tip.height.0.saturating_sub(ANCESTORS)..tip.height.0).map(Height) {
            if let Some(committed) = opened.reader.block(height)? {
                ancestors.push((height, committed.block.hash(), committed.result.hash()));
            }
        }
        let uncommitted = std::mem::take(&mut opened.uncommitted);
        let bodies: Vec<_> = uncommitted.into_iter().filter_map(SealedBlock::new).collect();
        let durable = journal.as_ref().map(|journal| journal.recall(settings.slip())).unwrap_or_default();
        let now = self.now(time_ms);
        let (mut replica, effects) =
            Replica::start_by(RULES_LATEST, now, config, durable, start_tip, ancestors, bodies.clone());
        if settings.slip().is_some_and(Slip::votes_unasked) {
            replica.inject(quorate_consensus::InjectedBug::VotesUnasked);
        }
        settings.mistakes().for_each(|mistake| replica.inject(mistake));
        settings.slow_probes_needed().into_iter().for_each(|count| replica.suspect_after_slow_probes(count));
        let votes = VoteWriter { journal, waiting: Vec::new(), syncing: None };
        let mut executor = Executor::new(opened, bodies, changes);
        if settings.slip() == Some(Slip::SkipsBucket) {
            executor.skip_bucket();
        }
        Ok((Process { replica, executor, votes, tick_at: None, fetch: None }, effects))
    }

    /// Stops the node's process. `loss` decides which unsynced writes survive.
    pub(super) fn end(&mut self, loss: PowerLoss) {
        self.process = None;
        self.start += 1;
        self.storage.lose_power(loss);
        self.disk_busy_until_ms = 0;
    }

    /// Returns the number of transactions that the node has committed, or 0 while it is down.
    pub(super) fn committed(&self) -> usize {
        self.executor().map_or(0, Executor::committed)
    }

    pub(super) fn height(&self) -> Height {
        self.executor().map_or(Height::ZERO, |executor| executor.tip().height)
    }

    /// Describes the node's state, for diagnosing a stall.
    pub(super) fn describe(&self) -> String {
        let index = self.index;
        let standing = self.standing;
        let Some(Process { replica, executor, .. }) = &self.process else {
            return format!("{index}: down, {standing:?}");
        };
        format!(
            "{index}: {standing:?} epoch {} seat {:?} tip {} view {} {:?} time-out {} ms, {} transactions \
             committed, {} in the pool, told {:?}",
            replica.epoch(),
            replica.own_index(),
            replica.tip().height,
            replica.view(),
            replica.phase(),
            replica.timeout_ms(),
            executor.committed(),
            executor.waiting(),
            executor.told,
        )
    }
}

/// Returns the consensus core's configuration in one epoch.
fn config(context: EpochContext, me: Option<ValidatorIndex>, settings: &Settings) -> Config {
    Config {
        context,
        me,
        window: settings.window,
        timeout_base_ms: TIMEOUT_BASE_MS,
        timeout_max_ms: TIMEOUT_MAX_MS,
        status_ms: STATUS_MS,
        max_ahead_ms: MAX_AHEAD_MS,
        batch_wait_ms: BATCH_WAIT_MS,
        max_idle_ms: settings.max_idle_ms,
    }
}

/// The genesis state and its result hash, from which every node of a run starts.
pub(super) struct Start {
    pub(super) genesis: GenesisState,
    pub(super) result: ResultHash,
}

impl Start {
    pub(super) fn new(settings: &Settings, roster: &Roster) -> Self {
        let parameters = clients::parameters(settings.window);
        let time = TimestampMs(CLOCK_START_MS - 2 * HOUR_MS);
        let set = (**roster.set(Epoch::ZERO)).clone();
        let genesis = GenesisState::new(clients::CHAIN, time, set, parameters, clients::entries(time));
        let result = genesis.result().map(|result| result.hash());
        let result = result.unwrap_or(ResultHash([0; 32]));
        Self { genesis, result }
    }
}
