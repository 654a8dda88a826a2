//! The fault plan of a run: when each fault occurs and how the validator set changes, all derived from the
//! seed.

use super::byzantine::Kind;
use super::fault::Fault;
use super::gap::{Gap, Trap};
use super::liveness::{ROUNDS, SKEW_MAX_MS};
use super::membership::Story;
use super::random::Random;
use super::roster::SetChangePlan;
use super::settings::TIMEOUT_BASE_MS;
use serde::{Deserialize, Serialize};

/// One hour in milliseconds, which is the skew of a wrong clock.
const HOUR_MS: i64 = 3_600_000;
/// Maximum clock drift in parts per million.
const DRIFT_MAX: u64 = 10_000;
/// Percentage of runs that have Byzantine validators.
const LIARS_PERCENT: u64 = 50;
/// Percentage of the runs with Byzantine validators that have the maximum of f.
const ALL_LIE_PERCENT: u64 = 70;
/// Percentage of the f tolerated faulty nodes, beyond the Byzantine ones, that are made silent or lose their
/// disk.
const LOST_PERCENT: u64 = 60;
/// Upper bound on the height of the last validator set change. Every run reaches it, however few transactions
/// it has.
pub(super) const LAST_CHANGE_MAX: u64 = 26;

/// The faults and conditions of one simulation run.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Plan {
    /// The faults with their start times in milliseconds, in ascending order.
    pub faults: Vec<(u64, Fault)>,
    /// Rules that drop or delay the messages of particular views.
    pub gaps: Vec<Gap>,
    /// Rules that crash nodes when they send particular messages.
    pub traps: Vec<Trap>,
    /// A node that sends falsified NewViews. It counts as faulty.
    pub liar: Option<usize>,
    /// Whether a client always resubmits to the same node.
    pub loyal: bool,
    /// Extra latency of every message in milliseconds, which also applies after the other faults have ended.
    pub latency_ms: u64,
    /// Number of transactions that clients submit during the faults, or `None` for the default.
    pub transactions: Option<usize>,
    /// Nodes that are offline for the whole run. A run can only succeed with at most f.
    pub silent: Vec<usize>,
    /// The Byzantine validators and their behaviours.
    pub byzantine: Vec<(usize, Kind)>,
    /// Whether both twins (two nodes that share a validator key) are connected to all nodes. Otherwise, each
    /// is connected to one half.
    pub whole_twins: bool,
    /// Lead of each node's wall clock in milliseconds. Missing entries are 0.
    pub skew_ms: Vec<i64>,
    /// How much faster each node's clocks run, in parts per million. Missing entries are 0.
    pub drift: Vec<i64>,
    /// The time at which the faults end, in milliseconds.
    pub heal_ms: u64,
    /// Whether a node's votes and blocks share one disk, so that their syncs wait for each other.
    pub one_disk: bool,
    /// How the validator set changes, ascending by height.
    pub changes: Vec<SetChangePlan>,
    /// Number of extra nodes, which follow the chain from the start and may become validators.
    pub spares: usize,
    /// A scripted scenario of validator set changes. The faults end when it does, regardless of `heal_ms`.
    pub story: Option<Story>,
}

impl Plan {
    /// Returns the minimum time to allow for a view in milliseconds: the initial timeout plus the extra
    /// network latency.
    #[must_use]
    pub const fn base_ms(&self) -> u64 {
        TIMEOUT_BASE_MS + ROUNDS * self.latency_ms
    }

    /// Returns whether a clock is so wrong that honest primaries' blocks may be rejected (R6), even after the
    /// other faults have ended.
    #[must_use]
    pub fn is_skewed(&self) -> bool {
        self.skew_ms.iter().any(|skew| skew.abs() > SKEW_MAX_MS)
    }

    /// Generates a random plan for `n` validators, of which at most `f` are faulty.
    #[must_use]
    pub fn random(random: &mut Random, n: usize, f: usize) -> Self {
        let heal_ms = random.between(4_000, 12_000);
        let mut plan = Self { heal_ms, one_disk: random.chance(50), ..Self::default() };
        if random.chance(35) {
            plan.add_changes(random, n);
        }
        let nodes = n + plan.spares;
        // A smaller validator set tolerates fewer faults.
        plan.add_faulty(random, n, f.min(plan.least_f(n)));
        plan.add_clocks(random, nodes, f);
        let first = random.below(Fault::SURE as u64) as usize;
        let sure = (first..first + 3).map(|kind| kind % Fault::SURE);
        let mut faults: Vec<_> = sure
            .map(|kind| (random.between(50, heal_ms - 2_500), Fault::sure(random, nodes, kind)))
            .collect();
        for _ in 0..random.between(0, 11) {
            faults.push((random.between(50, heal_ms - 1_000), Fault::random(random, nodes)));
        }
        plan.faults.extend(faults);
        plan.faults.sort_by_key(|(at, _)| *at);
        plan
    }

    /// Makes at most `f` nodes faulty. In half of the runs some are Byzantine, and others may be silent or
    /// lose their disk.
    fn add_faulty(&mut self, random: &mut Random, n: usize, f: usize) {
        let mut nodes: Vec<usize> = (0..n + self.spares).collect();
        let mut left = f;
        if random.chance(LIARS_PERCENT) {
            // With f Byzantine validators, every honest one is needed for a quorum.
            let count = if random.chance(ALL_LIE_PERCENT) { f } else { random.between(1, f as u64) as usize };
            for _ in 0..count {
                let node = nodes.swap_remove(random.below(nodes.len() as u64) as usize);
                let kind = Kind::ALL[random.below(Kind::ALL.len() as u64) as usize];
                self.byzantine.push((node, kind));
            }
            left -= count;
        }
        nodes.retain(|node| *node < n);
        for _ in 0..left.min(nodes.len()) {
            let node = nodes.swap_remove(random.below(nodes.len() as u64) as usize);
            if random.chance(LOST_PERCENT) {
                self.lose(random, node);
            }
        }
    }

    /// Makes a node silent, or plans for it to lose its disk.
    fn lose(&mut self, random: &mut Random, node: usize) {
        let at = random.between(500, self.heal_ms - 1_000);
        let down_ms = random.between(10, 900);
        let fault = match random.below(5) {
            0 => return self.silent.push(node),
            1 => Fault::LostChain { node, down_ms },
            2 => Fault::Wipe { node, down_ms },
            3 => Fault::BitFlip { node, wiped: random.chance(50), down_ms },
            _ => {
                let copied = random.between(100, at - 100);
                self.faults.push((copied, Fault::Backup { node }));
                Fault::OldDisk { node, down_ms }
            }
        };
        self.faults.push((at, fault));
    }

    fn add_clocks(&mut self, random: &mut Random, nodes: usize, f: usize) {
        self.skew_ms = (0..nodes).map(|_| random.below(40) as i64).collect();
        if random.chance(30) {
            for _ in 0..random.between(1, f as u64 + 1) {
                let node = random.below(nodes as u64) as usize;
                self.skew_ms[node] = HOUR_MS - 2 * HOUR_MS * random.below(2) as i64;
            }
        }
        if random.chance(30) {
            let drift = |random: &mut Random| random.below(2 * DRIFT_MAX + 1) as i64 - DRIFT_MAX as i64;
            self.drift = (0..nodes).map(|_| drift(random)).collect();
        }
    }

    /// Plans one to three validator set changes, each of which rotates a key, or removes, replaces or adds a
    /// validator.
    pub(super) fn add_changes(&mut self, random: &mut Random, n: usize) {
        let count = random.between(1, 3);
        let mut seated: Vec<usize> = (0..n).collect();
        let mut height = 0;
        for left in (0..count).rev() {
            height = random.between(height + 2, LAST_CHANGE_MAX - 3 * left);
            let kind = random.below(4);
            let place = random.below(seated.len() as u64) as usize;
            let mut change = SetChangePlan { height, ..SetChangePlan::default() };
            match kind {
                0 => change.rotated = Some(seated[place]),
                1 | 2 => change.removed = Some(seated.remove(place)),
                _ => {}
            }
            // Keep at least four validators, so that one may fail.
            if kind >= 2 || seated.len() < 4 {
                change.added = Some(n + self.spares);
                seated.push(n + self.spares);
                self.spares += 1;
            }
            self.changes.push(change);
        }
    }
}
