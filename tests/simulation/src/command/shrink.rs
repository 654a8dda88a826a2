//! Reduces a failing plan, while the same check fails.

use super::job::{self, Report};
use super::{Named, Options};
use crate::Result;
use crate::plan::Plan;
use std::io::{self, Write};

/// The number of seeds with which a candidate is tried, because any change alters the schedule of the threads.
const SEEDS_PER_CANDIDATE: u64 = 2;

/// The settings without which some damage would be more than a node can repair.
const NEEDED_SETTINGS: [&str; 2] = ["state_transfer", "compact_journal"];

struct Shrinker<'a> {
    options: &'a Options,
    best: Named,
    report: Report,
    runs_left: usize,
}

/// Returns the smallest failing plan that it finds within the number of runs, with its report.
pub(super) fn shrink(options: &Options, best: Named, report: Report, runs: usize) -> Result<(Named, Report)> {
    let mut shrinker = Shrinker { options, best, report, runs_left: runs };
    // Steps that have started after the failure cannot matter, so work from the end, in ever smaller groups.
    let mut group = shrinker.best.plan.steps.len();
    while group > 1 {
        group = group.div_ceil(2);
        let mut end = shrinker.best.plan.steps.len();
        while end > 0 {
            let start = end.saturating_sub(group);
            shrinker.attempt(|plan| drop(plan.steps.drain(start..end)))?;
            end = start;
        }
    }
    for node in 0..shrinker.best.plan.nodes.len() {
        shrinker.attempt(|plan| {
            plan.nodes[node].settings.retain(|name, _| NEEDED_SETTINGS.contains(&name.as_str()))
        })?;
    }
    Ok((shrinker.best, shrinker.report))
}

impl Shrinker<'_> {
    /// Keeps a change if the check still fails, and saves it at once, because the user may interrupt.
    fn attempt(&mut self, change: impl FnOnce(&mut Plan)) -> Result {
        let mut candidate = self.best.plan.clone();
        // The expected effects may come from the steps that are dropped.
        candidate.expects.clear();
        change(&mut candidate);
        for _ in (0..SEEDS_PER_CANDIDATE).take(self.runs_left) {
            self.runs_left -= 1;
            let report = job::run(self.options, &candidate, None)?;
            if report.failed_check() == self.report.failed_check() {
                writeln!(
                    io::stderr(),
                    "still fails with {} steps, {} runs left",
                    candidate.steps.len(),
                    self.runs_left
                )?;
                (self.best.plan, self.report) = (candidate, report);
                self.report.save_failure(self.options, &self.best)?;
                break;
            }
            candidate.seed = candidate.seed.wrapping_add(1);
        }
        Ok(())
    }
}
