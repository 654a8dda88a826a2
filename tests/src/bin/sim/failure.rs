//! The failure report for a seed that violated a rule.

use crate::arguments::Arguments;
use crate::campaign;
use crate::commit::commit;
use crate::shrink::shrink;
use quorate_tests::sim::{Outcome, Plan};
use serde_json::{Value, json};
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;

/// A run with a smaller fault plan that violates the same rule as the original run.
#[derive(Clone)]
struct Smaller {
    plan: Plan,
    text: String,
    trace_hash: String,
    /// Number of lines in the run's trace.
    lines: usize,
    /// Number of simulation runs that were needed to shrink the failing fault plan to this one.
    runs: u64,
    /// The file that the shrunk fault plan was written to, or the reason why writing failed.
    path: Result<PathBuf, String>,
}

/// A simulation run that violated a protocol rule or an invariant.
#[derive(Clone)]
pub(crate) struct Failure {
    seed: u64,
    plan: Plan,
    /// The violation message, which names the rule and describes how it was violated.
    pub(crate) text: String,
    trace_hash: String,
    repeat: String,
    smaller: Option<Smaller>,
}

/// The name of the rule or invariant that a violation begins with.
fn rule(text: &str) -> &str {
    text.split_once(':').map_or(text, |(rule, _)| rule)
}

impl Failure {
    /// Builds the failure report of a simulation run, before its fault plan is shrunk. Returns `None` if the
    /// run violated no rule.
    pub(crate) fn of(arguments: &Arguments, seed: u64, plan: &Plan, outcome: &Outcome) -> Option<Self> {
        Some(Self {
            seed,
            plan: plan.clone(),
            text: outcome.violation.as_ref()?.0.clone(),
            trace_hash: outcome.trace_hash.clone(),
            repeat: arguments.repeat(seed),
            smaller: None,
        })
    }

    /// Searches for a smaller fault plan with the same violation, for at most the `--shrink-for` duration.
    pub(crate) fn shrunk(mut self, arguments: &Arguments, interrupted: &AtomicBool) -> Self {
        let until = Instant::now().checked_add(arguments.shrink_for);
        if arguments.shrink_for.is_zero() {
            return self;
        }
        let seed = self.seed;
        let mut runs = 0;
        let go_on =
            || until.is_none_or(|until| Instant::now() < until) && !interrupted.load(Ordering::Relaxed);
        // The first panic has been printed. Suppress the many that follow while shrinking a run that panics.
        let hook = std::panic::take_hook();
        std::panic::set_hook(Box::new(|_| {}));
        let plan = shrink(&self.plan, arguments.settings(seed).replicas, go_on, |plan| {
            runs += 1;
            let outcome = campaign::run(arguments, seed, plan, false);
            outcome.violation.is_some_and(|violation| rule(&violation.0) == rule(&self.text))
        });
        let outcome = campaign::run(arguments, seed, &plan, true);
        std::panic::set_hook(hook);
        let text = outcome.violation.map(|violation| violation.0).unwrap_or_default();
        let path = self.write(&plan);
        let lines = outcome.trace.len();
        self.smaller = Some(Smaller { plan, text, trace_hash: outcome.trace_hash, lines, runs, path });
        self
    }

    /// Writes a fault plan to a file in the temporary directory, and returns its path.
    fn write(&self, plan: &Plan) -> Result<PathBuf, String> {
        let path = std::env::temp_dir().join(format!("quorate-sim-{}.json", self.seed));
        let text = serde_json::to_string_pretty(plan).map_err(|error| error.to_string())?;
        std::fs::write(&path, text).map_err(|error| format!("{}: {error}", path.display()))?;
        Ok(path)
    }

    /// Returns the command line that repeats the failing simulation run with its shrunk fault plan.
    fn repeat_smaller(&self, smaller: &Smaller) -> String {
        let whole = self.repeat.split(" --plan ").next().unwrap_or_default();
        match &smaller.path {
            Ok(path) => format!("{whole} --plan {} --trace", path.display()),
            Err(error) => format!("{whole} --plan FILE --trace (not written: {error})"),
        }
    }

    pub(crate) fn print(&self) {
        println!("\nseed {} of commit {}: {}", self.seed, commit(), self.text);
        println!("repeat: {} --trace\ntrace hash {}", self.repeat, self.trace_hash);
        let Some(smaller) = &self.smaller else { return };
        println!(
            "\nwith {} of {} faults and {} of {} set changes ({} runs): {}",
            smaller.plan.faults.len(),
            self.plan.faults.len(),
            smaller.plan.changes.len(),
            self.plan.changes.len(),
            smaller.runs,
            smaller.text.lines().next().unwrap_or_default()
        );
        println!("{}", serde_json::to_string(&smaller.plan).unwrap_or_default());
        println!("repeat: {}", self.repeat_smaller(smaller));
        println!("trace of {} lines, hash {}", smaller.lines, smaller.trace_hash);
    }

    pub(crate) fn json(&self) -> Value {
        json!({
            "seed": self.seed,
            "commit": commit(),
            "text": self.text,
            "trace_hash": self.trace_hash,
            "repeat": self.repeat,
            "plan": self.plan,
            "smaller": self.smaller.as_ref().map(|smaller| json!({
                "plan": smaller.plan,
                "text": smaller.text,
                "trace_hash": smaller.trace_hash,
                "trace_lines": smaller.lines,
                "runs": smaller.runs,
                "repeat": self.repeat_smaller(smaller),
            })),
        })
    }
}
