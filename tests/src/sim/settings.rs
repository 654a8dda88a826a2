//! The settings and the outcome of a simulation run.

use super::checker::Violation;
use super::mutation::Mutation;
use std::collections::BTreeMap;

/// Initial view timeout in the simulator, in milliseconds.
pub const TIMEOUT_BASE_MS: u64 = 300;
/// Maximum view timeout in the simulator, in milliseconds.
pub const TIMEOUT_MAX_MS: u64 = 10_000;

/// Number of timeouts within which the first commit must follow the end of the simulated faults, whatever f
/// validators do.
pub const RESUMED_TIMEOUTS: u64 = 20;

/// The parameters of a simulation run, other than its seed.
#[derive(Clone, Copy, Debug)]
pub struct Settings {
    /// Initial number of validators, from 4 to 100.
    pub replicas: usize,
    /// The window W, which is the maximum number of heights in flight.
    pub window: u64,
    /// Whether to use real signatures and verify every message, transaction and certificate as a node does.
    /// This is slower.
    pub verify: bool,
    /// The bug to inject, if any.
    pub mutation: Option<Mutation>,
    /// Number of nodes that are offline for the whole run, in addition to those of the plan.
    pub silent: usize,
    /// Idle time in milliseconds after which the primary proposes an empty block. 0 disables empty blocks.
    pub max_idle_ms: u64,
    /// Whether to record the events as a text trace.
    pub trace: bool,
}

impl Settings {
    /// Returns the default settings for this number of validators and this window.
    #[must_use]
    pub const fn new(replicas: usize, window: u64) -> Self {
        Self { replicas, window, verify: false, mutation: None, silent: 0, max_idle_ms: 0, trace: false }
    }
}

/// The result and statistics of a simulation run.
#[derive(Clone, Debug, Default)]
pub struct Outcome {
    /// The invariant or rule that the run violated, if any.
    pub violation: Option<Violation>,
    /// Hash of all events of the run. Identical runs have the same hash.
    pub trace_hash: String,
    /// The events as a sequence diagram, if asked for.
    pub trace: Vec<String>,
    /// The highest committed height.
    pub height: u64,
    /// The time at which each height was first committed by any node, in simulated milliseconds.
    pub commits_ms: Vec<u64>,
    /// The highest view of any epoch.
    pub view: u64,
    /// The last epoch that the run reached.
    pub epoch: u64,
    /// Number of messages that were delivered.
    pub delivered: u64,
    /// Virtual time of the run, milliseconds.
    pub time_ms: u64,
    /// Time from the end of the faults until every node had committed everything, in milliseconds.
    pub recovery_ms: u64,
    /// The time from the end of the faults until everything was committed (`recovery_ms`), as a percentage of
    /// the permitted time.
    pub recovery_percent: u64,
    /// Time from the end of the faults to the first commit, in milliseconds.
    pub resumed_ms: u64,
    /// Number of faults that took effect, by kind.
    pub faults: BTreeMap<&'static str, u64>,
}

impl Outcome {
    /// The longest time without a commit between two moments, milliseconds.
    #[must_use]
    pub fn longest_pause_ms(&self, from_ms: u64, to_ms: u64) -> u64 {
        let within = self.commits_ms.iter().copied().filter(|at| (from_ms..to_ms).contains(at));
        let mut last = from_ms;
        let pauses = within.chain([to_ms]).map(|at| at - std::mem::replace(&mut last, at));
        pauses.max().unwrap_or(0)
    }
}
