//! The scenarios with a minimum block interval (R76). The interval changes every few blocks, as if by a vote.

use super::checker::Violation;
use super::fault::Fault;
use super::node::Standing;
use super::plan::Plan;
use super::random::Random;
use super::scenario::Scenario;
use super::settings::TIMEOUT_BASE_MS;
use super::waiting_times::FAULTY_PRIMARIES;
use super::world::World;
use quorate_consensus::{Effect, Outgoing, Pending, Time, Unsigned};
use quorate_types::{Epoch, View};
use std::collections::BTreeMap;

/// The intervals from which a run draws. The longest exceeds a primary's whole term (R41).
const CHOICES_MS: [u64; 5] =
    [0, TIMEOUT_BASE_MS / 3, TIMEOUT_BASE_MS, 3 * TIMEOUT_BASE_MS, 10 * TIMEOUT_BASE_MS];
/// The number of blocks after which the interval changes.
const CHANGED_EVERY: u64 = 8;
/// Counter name for blocks that a primary has begun at the very end of an interval.
const HELD: &str = "block held for the interval";

pub(super) const BLOCK_INTERVAL: Scenario = Scenario {
    name: "block-interval",
    about: "R76: an honest primary keeps the interval and its view",
    plan: restarted_backup,
};
pub(super) const INTERVAL_WITH_FAULTS: Scenario =
    Scenario { name: "block-interval-faults", about: "R76: with random faults", plan: Plan::random };
pub(super) const INTERVAL_WITH_STALLERS: Scenario = Scenario {
    name: "block-interval-faulty-primaries",
    about: "R76: together they gain at most one interval",
    plan: FAULTY_PRIMARIES.plan,
};

/// Returns a plan with a light load, in which one backup restarts and nothing else goes wrong.
fn restarted_backup(random: &mut Random, n: usize, _: usize) -> Plan {
    let heal_ms = random.between(20_000, 120_000);
    let node = random.between(1, n as u64 - 1) as usize;
    let crash = Fault::Crash { node, down_ms: random.between(10, 5_000) };
    Plan { faults: vec![(random.between(1_000, heal_ms - 10_000), crash)], heal_ms, ..Plan::default() }
}

/// A node's start, epoch and view. The first block of each does not wait.
type Office = (u64, Epoch, View);

/// The intervals of one run.
pub(super) struct Intervals {
    in_turn_ms: [u64; 4],
    /// The time of each node's last proposal, by its own clock.
    proposed: BTreeMap<usize, (Office, Time)>,
}

impl World {
    /// Draws the run's intervals, and lengthens the deadlines for liveness by ten of the longest.
    pub(super) fn with_intervals(mut self) -> Self {
        let in_turn_ms = [(); 4].map(|()| CHOICES_MS[self.random.below(CHOICES_MS.len() as u64) as usize]);
        self.intervals = Some(Intervals { in_turn_ms, proposed: BTreeMap::new() });
        self.base_ms += self.longest_interval_ms() / 2;
        self
    }

    pub(super) fn longest_interval_ms(&self) -> u64 {
        self.intervals.iter().flat_map(|intervals| intervals.in_turn_ms).max().unwrap_or(0)
    }

    /// Returns the interval that follows from a node's committed chain.
    pub(super) fn interval_ms(&self, node: usize) -> u64 {
        let Some(Intervals { in_turn_ms, .. }) = &self.intervals else { return 0 };
        in_turn_ms[(self.nodes[node].height().0 / CHANGED_EVERY) as usize % in_turn_ms.len()]
    }

    /// Reports a primary's next block as full if a transaction has waited for a whole interval, as a real node does.
    pub(super) fn paced(&self, node: usize, pending: Pending) -> Pending {
        let interval_ms = self.interval_ms(node);
        let (Pending::Some { oldest, full: false }, Some(process), 1..) =
            (pending, &self.nodes[node].process, interval_ms)
        else {
            return pending;
        };
        let replica = &process.replica;
        let is_waiting = replica.own_index() == Some(replica.primary()) && replica.in_flight().is_empty();
        let delayed = self.now_ms.checked_sub(interval_ms).and_then(|since| process.executor.overdue(since));
        Pending::Some { oldest, full: is_waiting && delayed.is_some() }
    }

    /// Checks that an honest primary does not begin a block within the interval, unless its driver has reported a full one.
    pub(super) fn check_spacing(&mut self, node: usize, effect: &Effect) -> Result<(), Violation> {
        let interval_ms = self.interval_ms(node);
        let one = &self.nodes[node];
        let (Some(intervals), Some(process), Standing::Honest) =
            (&mut self.intervals, &one.process, one.standing)
        else {
            return Ok(());
        };
        let office = (one.start, process.replica.epoch(), process.replica.view());
        let now = one.now(self.now_ms).time;
        let last = intervals.proposed.get(&node).filter(|(of, _)| *of == office).map(|(_, at)| *at);
        let begins_block = match effect {
            Effect::RequestBatch { .. } => true,
            Effect::Broadcast(Outgoing::Own(Unsigned::Proposal(_, _, block))) => {
                intervals.proposed.insert(node, (office, now));
                block.block().transactions.is_empty()
            }
            _ => false,
        };
        let is_full = matches!(process.executor.told, Pending::Some { full: true, .. });
        let Some(last) = last.filter(|_| begins_block && !is_full && interval_ms > 0) else { return Ok(()) };
        if now < last + interval_ms {
            let waited_ms = now.0.saturating_sub(last.0);
            return Err(Violation(format!(
                "R76: node {node} begins a block after {waited_ms} ms of {interval_ms} ms"
            )));
        }
        if now == last + interval_ms {
            self.fired(HELD);
        }
        Ok(())
    }
}
