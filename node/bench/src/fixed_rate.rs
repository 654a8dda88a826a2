//! One run at a fixed rate. It starts the sending connections (lanes), records the commits, and prints progress once a second.

use crate::accounts::Accounts;
use crate::error::BenchError;
use crate::hostile_clients::{HostileClient, HostileCounts};
use crate::latency::Timeline;
use crate::options::Options;
use crate::resource_usage::{Processes, Usage};
use crate::results::RunResults;
use crate::schedule::Schedule;
use crate::sender::{Lane, Window};
use crate::signature_bound;
use crate::target_network::Network;
use crate::tracker::Tally;
use crate::workload::{Workload, WorkloadSettings, sign};
use parking_lot::Mutex;
use quorate_platform::output::Output;
use quorate_types::{Height, TransactionId};
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

/// The delay between the end of the preparations and the time at which the first transaction is due.
const LEAD: Duration = Duration::from_millis(100);
/// The interval at which the run's progress is checked.
const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// How long a node is asked to wait for a block.
const BLOCK_WAIT: Duration = Duration::from_millis(500);
/// The pause after a node has failed to respond to a request for blocks.
const FAILURE_PAUSE: Duration = Duration::from_millis(50);
/// The time without a commit after Ctrl-C at which the remaining transactions count as lost.
const SETTLE_STOPPED: Duration = Duration::from_secs(2);
/// How long after the end of its schedule a single run may still send overdue transactions.
const OVERTIME: Duration = Duration::from_secs(120);
/// How long a run with `--in-flight` may continue after the end of its schedule. Such a run is meant to fall
/// behind.
const OVERTIME_WITH_WINDOW: Duration = Duration::from_secs(86_400);

/// The network, accounts and options that all runs of one benchmark share.
pub(crate) struct Bench<'a> {
    pub(crate) options: &'a Options,
    pub(crate) network: &'a Network,
    pub(crate) accounts: Accounts,
    pub(crate) workload: WorkloadSettings<'a>,
    pub(crate) hostile: Vec<HostileClient>,
    pub(crate) lanes: usize,
    pub(crate) output: Output,
    pub(crate) stop: &'a AtomicBool,
}

/// The state that the threads of one run share.
struct Run<'a> {
    bench: &'a Bench<'a>,
    work: &'a Workload,
    schedule: Schedule,
    tally: Tally,
    timeline: Mutex<Timeline>,
    /// Set when the run is over, which ends the threads that follow commits and send hostile requests.
    over: AtomicBool,
    start: Instant,
}

impl Bench<'_> {
    /// Performs the single run that the options describe. Late transactions are still sent for two minutes
    /// after the end of the schedule, or for a day with `--in-flight`.
    pub(crate) fn run_once(&mut self) -> Result<RunResults, BenchError> {
        let overtime = if self.options.in_flight.is_some() { OVERTIME_WITH_WINDOW } else { OVERTIME };
        self.run(self.options.rate, overtime)
    }

    /// Performs one run at `rate` transactions per second. Transactions that are still unsent `overtime`
    /// after the end of the schedule stay unsent.
    pub(crate) fn run(&mut self, rate: u32, overtime: Duration) -> Result<RunResults, BenchError> {
        let schedule = Schedule::new(rate, self.options.duration, self.lanes);
        self.output.progress(&format!("signing {} transactions before the run", schedule.count));
        let work = sign(self.workload, &self.accounts, schedule, self.stop)?;
        // Whether remote nodes share processors is unknown.
        let local = self.network.nodes.iter().all(|node| node.process.is_some());
        // The throughput limit that signatures impose is measured with Ed25519, so it says nothing about Ethereum transactions.
        let applies = local && self.workload.token.is_none();
        let signatures_per_s = applies.then(|| signature_bound::limit_per_s(self.network.nodes.len()));
        let run = Run {
            bench: self,
            work: &work,
            schedule,
            tally: Tally::new(schedule.count),
            timeline: Mutex::new(Timeline::new(self.options.duration)),
            over: AtomicBool::new(false),
            start: Instant::now() + LEAD,
        };
        run.run_at(rate, overtime).map(|figures| RunResults { signatures_per_s, ..figures })
    }
}

impl Run<'_> {
    fn run_at(&self, rate: u32, overtime: Duration) -> Result<RunResults, BenchError> {
        let Bench { options, network, hostile, lanes, output, stop, .. } = self.bench;
        let from = network.first_node().client.status()?.height.next();
        output.progress(&format!(
            "sending {rate} tx/s for {} s over {lanes} connections to {} nodes",
            options.duration.as_secs(),
            network.nodes.len()
        ));
        let end = self.start + options.duration + overtime;
        let hostile_counts = Mutex::new(HostileCounts::default());
        let (submitted, usages, reasons, blocks) = std::thread::scope(|scope| {
            let follower = scope.spawn(move || self.follow_commits(from));
            let sending: Vec<_> = (0..*lanes)
                .filter_map(|number| self.lane(number, end))
                .map(|lane| scope.spawn(move || lane.run()))
                .collect();
            for (client, node) in hostile.iter().zip(network.nodes.iter().cycle()) {
                scope.spawn(|| client.run(node, &self.over, &hostile_counts));
            }
            let (submitted, usages) = self.watch(|| sending.iter().all(|lane| lane.is_finished()));
            let reasons: BTreeMap<usize, String> =
                sending.into_iter().filter_map(|lane| lane.join().ok()).flatten().collect();
            self.over.store(true, Ordering::Relaxed);
            let blocks = follower.join().unwrap_or(0);
            (submitted, usages, reasons, blocks)
        });
        Ok(RunResults {
            rate,
            duration: options.duration,
            elapsed: self.elapsed(),
            interrupted: stop.load(Ordering::Relaxed),
            outcomes: self.tally.close(&reasons),
            timeline: self.timeline.lock().clone(),
            blocks,
            submitted,
            hostile_counts: hostile_counts.into_inner(),
            usages,
            transaction_bytes: self.work.mean_bytes(),
            signatures_per_s: None,
        })
    }

    /// Follows the chain from the height `from` until the run is over, as a client does, with requests that a node answers as soon as
    /// it has a new block. A node that fails is replaced by the next. Returns the number of blocks with transactions of the run.
    fn follow_commits(&self, mut from: Height) -> u64 {
        let mut blocks = 0;
        let mut nodes = self.bench.network.nodes.iter().cycle();
        let Some(mut node) = nodes.next() else { return 0 };
        while !self.over.load(Ordering::Relaxed) {
            let Ok(found) = node.client.outcomes(from, BLOCK_WAIT) else {
                std::thread::sleep(FAILURE_PAUSE);
                node = nodes.next().unwrap_or(node);
                continue;
            };
            let seen = self.elapsed();
            for block in found {
                blocks += u64::from(self.record_block(&block.transactions, seen));
                from = block.height.next();
            }
        }
        blocks
    }

    /// Records the transactions of one block, each with whether it has succeeded. Returns whether any belongs to this run.
    fn record_block(&self, transactions: &[(TransactionId, bool)], seen: Duration) -> bool {
        let mut timeline = self.timeline.lock();
        let mut any = false;
        for (id, succeeded) in transactions {
            let Some(signed) = self.work.number_of(id) else { continue };
            // The two numbers differ only with `--no-retry`, which sends a rejected transaction in place of a later one.
            let number = self.tally.scheduled_as(signed);
            any = true;
            if self.tally.commit(number, *succeeded) {
                timeline.record(self.schedule.due(number), seen);
            }
        }
        any
    }

    fn lane(&self, number: usize, end: Instant) -> Option<Lane<'_>> {
        let Bench { options, lanes, .. } = self.bench;
        let window = |all: u32| Window { size: (all as usize / lanes).max(1), stall_timeout: options.settle };
        Some(Lane {
            number,
            work: self.work.lanes.get(number)?,
            schedule: self.schedule,
            nodes: &self.bench.network.nodes,
            tally: &self.tally,
            start: self.start,
            end,
            window: options.in_flight.map(window),
            no_retry: options.no_retry,
            stop: self.bench.stop,
        })
    }

    fn elapsed(&self) -> Duration {
        Instant::now().saturating_duration_since(self.start)
    }

    /// Monitors the run until all transactions are sent and settled, progress stops, or the run is
    /// interrupted. Returns the submissions and each process's resource usage per second.
    fn watch(&self, all_sent: impl Fn() -> bool) -> (Vec<u64>, Vec<(String, Usage)>) {
        let mut processes = Processes::new(&self.bench.network.nodes);
        processes.sample();
        let mut seconds = Vec::new();
        let mut before = 0;
        let mut moved = Instant::now();
        let mut committed = 0;
        let mut stopped = None;
        loop {
            std::thread::sleep(POLL_INTERVAL);
            let elapsed = self.elapsed();
            if elapsed.as_secs() > seconds.len() as u64 {
                let submitted = self.tally.submitted();
                seconds.push(submitted - before);
                before = submitted;
                processes.sample();
                self.print_progress(elapsed);
            }
            let sent = all_sent();
            let now_committed = self.tally.committed();
            if !sent || now_committed != committed {
                (moved, committed) = (Instant::now(), now_committed);
            }
            if stopped.is_none() && self.bench.stop.load(Ordering::Relaxed) {
                self.timeline.lock().cut(elapsed);
                stopped = Some(SETTLE_STOPPED);
            }
            let settle = self.bench.options.settle;
            let still = moved.elapsed() >= stopped.map_or(settle, |short| short.min(settle));
            if sent && (still || self.tally.pending() == 0) {
                seconds.push(self.tally.submitted() - before);
                return (seconds, processes.usages());
            }
        }
    }

    fn print_progress(&self, elapsed: Duration) {
        let mut timeline = self.timeline.lock();
        timeline.close_until(elapsed);
        let last = timeline.seconds.last().copied().unwrap_or_default();
        let submitted = self.tally.submitted();
        let committed = self.tally.committed();
        self.bench.output.progress(&format!(
            "{:4} s  submitted {submitted}  committed {committed}  {:6} tx/s  p50 {:.1} ms  p99 {:.1} ms  \
             pending {}",
            elapsed.as_secs(),
            last.committed,
            last.p50_ms,
            last.p99_ms,
            self.tally.pending(),
        ));
    }
}
