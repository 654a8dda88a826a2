//! Searches for injected bugs by running simulations with guided fault plans (which aim at forks) with
//! consecutive seeds until one run detects the bug.

use super::guided;
use super::mutation::Mutation;
use super::settings::Settings;
use super::world::run_scenario;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Mutex, PoisonError};

/// The run that detected an injected bug.
#[derive(Clone, Debug)]
pub struct Find {
    /// The lowest seed that detects the bug.
    pub seed: u64,
    /// The violation that the checker reported.
    pub violation: String,
}

/// Runs up to `seeds` seeds, starting at 1, on `threads` threads. Returns the first that detects the injected
/// bug.
#[must_use]
pub fn hunt(mutation: Mutation, seeds: u64, threads: usize) -> Option<Find> {
    let settings = guided::settings(mutation);
    let scenario = mutation.scenario();
    let next = AtomicU64::new(1);
    let found = Mutex::new(None::<Find>);
    let best = AtomicU64::new(seeds + 1);
    std::thread::scope(|scope| {
        for _ in 0..threads.max(1) {
            scope.spawn(|| {
                loop {
                    let seed = next.fetch_add(1, Ordering::Relaxed);
                    if seed >= best.load(Ordering::Relaxed) {
                        return;
                    }
                    let Some(violation) = run_scenario(seed, settings, scenario).violation else { continue };
                    // A run that also fails without the injected bug has found a real bug.
                    let right = Settings { mutation: None, ..settings };
                    let right = run_scenario(seed, right, scenario).violation;
                    let violation =
                        right.map_or(violation.0, |right| format!("also without the mistake: {}", right.0));
                    let mut found = found.lock().unwrap_or_else(PoisonError::into_inner);
                    if found.as_ref().is_none_or(|known| seed < known.seed) {
                        best.fetch_min(seed, Ordering::Relaxed);
                        *found = Some(Find { seed, violation });
                    }
                }
            });
        }
    });
    found.into_inner().unwrap_or_else(PoisonError::into_inner)
}

/// Header of the Markdown table of search results.
pub const TABLE_HEAD: &str = "\
    | mutation | rule | made by | n | seeds | the checker says | schedule | scenario | seconds |\n\
    | --- | --- | --- | --- | --- | --- | --- | --- | --- |";
/// Maximum number of characters of a violation in the table of results.
const SAYS_MAX: usize = 70;

/// Formats the table row for one injected bug, given the search's result, seed limit and duration in seconds.
#[must_use]
pub fn table_row(mutation: Mutation, found: Option<&Find>, (seeds, seconds): (u64, f64)) -> String {
    let seeds = found.map_or_else(|| format!("not in {seeds}"), |find| find.seed.to_string());
    let says = found.and_then(|find| find.violation.lines().next()).unwrap_or_default();
    let says: String = says.chars().take(SAYS_MAX).collect();
    let name = mutation.name();
    let rule = mutation.rule();
    let by = mutation.made_by();
    let n = mutation.replicas();
    let schedule = mutation.schedule().map(|number| number.to_string()).unwrap_or_default();
    let says = says.trim_end();
    let scenario = mutation.scenario().name;
    format!("| `{name}` | {rule} | {by} | {n} | {seeds} | {says} | {schedule} | {scenario} | {seconds:.1} |")
}
