//! Runs many plans in parallel, and sums up what they have reached.

use super::job::{self, Report};
use super::{Named, Options};
use crate::{Result, lock};
use std::collections::BTreeMap;
use std::io::{self, Write};
use std::sync::Mutex;
use std::time::Instant;

/// The counts that show that the workloads succeed. Faults excuse their failure in any single run, but not in all.
const REQUIRED: [&str; 10] = [
    "back office: payroll paid",
    "back office: request paid",
    "contract: Success",
    "folder: status 201",
    "mempool: restored",
    "multisig: submitted",
    "payment: made",
    "private: record committed",
    "private: record erased",
    "version 4: Pay",
];
/// The number of seeds from which a hunt must have reached all [`REQUIRED`] counts.
const ENOUGH_SEEDS: u32 = 100;

#[derive(Default)]
struct Summary {
    runs: u32,
    cpu_seconds: f64,
    /// The names of the plans that have failed each check.
    failures: BTreeMap<String, Vec<String>>,
    /// For each count, the number of runs in which it occurred, and its sum.
    counts: BTreeMap<String, (u32, u64)>,
}

/// Returns whether all plans have passed.
pub(super) fn hunt(options: &Options, plans: impl Iterator<Item = Named> + Send) -> Result<bool> {
    let started = Instant::now();
    let plans = Mutex::new(plans);
    let summary = Mutex::new(Summary::default());
    let next = || lock(&plans).next().filter(|_| !options.fail_fast || lock(&summary).failures.is_empty());
    let work = |cpu| -> Result {
        while let Some(named) = next() {
            let report = job::run(options, &named.plan, cpu)?;
            report.save_failure(options, &named)?;
            writeln!(io::stdout(), "{}", report.line(&named.name))?;
            lock(&summary).add(named.name, report);
        }
        Ok(())
    };
    std::thread::scope(|scope| {
        let jobs: Vec<_> =
            processors(options).into_iter().map(|cpu| scope.spawn(move || work(cpu))).collect();
        jobs.into_iter().try_for_each(|job| job.join().unwrap_or_else(|_| Err("a job has panicked".into())))
    })?;
    let summary = lock(&summary);
    let missing: Vec<_> =
        REQUIRED.iter().copied().filter(|what| !summary.counts.contains_key(*what)).collect();
    let is_idle = options.plan.is_empty() && summary.runs >= ENOUGH_SEEDS && !missing.is_empty();
    summary.print(started.elapsed().as_secs_f64())?;
    if is_idle {
        writeln!(io::stdout(), "FAILED, because no seed has reached {missing:?}")?;
    }
    Ok(summary.failures.is_empty() && !is_idle)
}

/// Returns the processor of each job. A single job stays on the one where it starts.
fn processors(options: &Options) -> Vec<Option<usize>> {
    let allowed = allowed_processors();
    match options.jobs.map_or(allowed.len(), usize::from) {
        jobs if jobs > 1 && !allowed.is_empty() => allowed.into_iter().cycle().take(jobs).map(Some).collect(),
        _ => vec![None],
    }
}

#[cfg(target_os = "linux")]
fn allowed_processors() -> Vec<usize> {
    let allowed = rustix::thread::sched_getaffinity(None).unwrap_or_default();
    (0..rustix::thread::CpuSet::MAX_CPU).filter(|cpu| allowed.is_set(*cpu)).collect()
}

#[cfg(not(target_os = "linux"))]
fn allowed_processors() -> Vec<usize> {
    Vec::new()
}

impl Summary {
    fn add(&mut self, name: String, report: Report) {
        self.runs += 1;
        self.cpu_seconds += report.cpu_seconds;
        if let Some(failure) = report.verdict.failure {
            self.failures.entry(failure.check).or_default().push(name);
        }
        for (what, times) in report.verdict.counts {
            let (runs, sum) = self.counts.entry(what).or_default();
            *runs += 1;
            *sum += times;
        }
    }

    fn print(&self, seconds: f64) -> io::Result<()> {
        let mut out = io::stdout();
        writeln!(out, "\n{:>6} {:>8}  took effect", "runs", "times")?;
        for (what, (runs, sum)) in &self.counts {
            writeln!(out, "{runs:6} {sum:8}  {what}")?;
        }
        let runs = f64::from(self.runs);
        let failed: usize = self.failures.values().map(Vec::len).sum();
        writeln!(
            out,
            "\n{runs} runs, {failed} failed, {:.0} runs per hour, {:.1} CPU seconds per run",
            runs * 3_600.0 / seconds,
            self.cpu_seconds / runs
        )?;
        for (check, names) in &self.failures {
            writeln!(out, "{check}: {}", names.join(" "))?;
        }
        Ok(())
    }
}
