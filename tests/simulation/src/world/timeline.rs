//! Virtual time, the record of what has happened, and the verdict that ends a run.

use crate::{Result, lock};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt::{Display, Write};
use std::sync::{LazyLock, Mutex, OnceLock};
use std::time::{Duration, Instant};

/// The number of each node's last warnings and errors that the timeline of a failure shows.
const WARNINGS_SHOWN: usize = 12;
/// The first and the longest pause between two attempts of [`retry`], in milliseconds.
const POLL_MS: u64 = 100;
const SLOW_POLL_MS: u64 = 1_000;
/// The time after which the pauses grow.
const EAGER: Duration = Duration::from_secs(2);

static START: LazyLock<Instant> = LazyLock::new(Instant::now);
static PLAN_START: OnceLock<Duration> = OnceLock::new();
static TIMELINE: Mutex<Timeline> =
    Mutex::new(Timeline { entries: Vec::new(), warnings: BTreeMap::new(), counts: BTreeMap::new() });

struct Timeline {
    entries: Vec<(Duration, String)>,
    warnings: BTreeMap<String, Vec<(Duration, String)>>,
    counts: BTreeMap<String, u64>,
}

/// The result of a run, which is the last line of its output.
#[derive(Default, Serialize, Deserialize)]
pub(crate) struct Verdict {
    pub(crate) failure: Option<Failure>,
    pub(crate) counts: BTreeMap<String, u64>,
}

/// A check that has failed.
#[derive(Serialize, Deserialize)]
pub(crate) struct Failure {
    pub(crate) check: String,
    pub(crate) text: String,
}

/// Returns the virtual time since the simulation started.
pub fn now() -> Duration {
    START.elapsed()
}

/// Makes this moment the time 0 of the plan and of the printed timeline.
pub(crate) fn start_plan() {
    PLAN_START.get_or_init(now);
}

/// Returns the time since the plan started.
pub fn plan_time() -> Duration {
    PLAN_START.get().map_or(Duration::ZERO, |start| now() - *start)
}

/// Sleeps for some virtual milliseconds.
pub fn sleep_ms(milliseconds: u64) {
    std::thread::sleep(Duration::from_millis(milliseconds));
}

/// Polls a condition, and returns whether it became true within the limit.
pub fn wait_until(limit: Duration, mut condition: impl FnMut() -> bool) -> bool {
    retry(limit, || condition().then_some(()).ok_or(())).is_ok()
}

/// Repeats an attempt until it succeeds. After the limit, it returns the last error.
pub fn retry<T, E>(
    limit: Duration,
    mut attempt: impl FnMut() -> std::result::Result<T, E>,
) -> std::result::Result<T, E> {
    let started = now();
    let mut pause_ms = POLL_MS;
    loop {
        match attempt() {
            Err(_) if now() < started + limit => sleep_ms(pause_ms),
            result => return result,
        }
        if now() > started + EAGER {
            pause_ms = SLOW_POLL_MS.min(pause_ms * 2);
        }
    }
}

/// Adds a line to the timeline.
pub fn note(text: impl Display) {
    note_at(now(), text);
}

pub(crate) fn note_at(at: Duration, text: impl Display) {
    lock(&TIMELINE).entries.push((at, text.to_string()));
}

/// Adds a line of a node's log, which the timeline shows only if the run fails.
pub(crate) fn note_warning(node: &str, line: &str) {
    lock(&TIMELINE).warnings.entry(node.to_owned()).or_default().push((now(), format!("{node} | {line}")));
}

/// Counts something that has really taken effect, for the summary of a hunt. Name it as in `disk: read error`.
pub fn count(name: impl Display) {
    *lock(&TIMELINE).counts.entry(name.to_string()).or_default() += 1;
}

/// Fails unless each of these counts has occurred.
pub(crate) fn require_counts(names: &[String]) {
    let counts = lock(&TIMELINE).counts.clone();
    let missing: Vec<_> = names.iter().filter(|name| !counts.contains_key(*name)).collect();
    if !missing.is_empty() {
        fail("no-effect", format_args!("the plan expects {missing:?}, but has reached only {counts:?}"));
    }
}

/// Ends the run, because the named check has failed. Shrinking keeps the name, so it must not vary.
pub fn fail(check: &str, text: impl Display) -> ! {
    finish(Some(Failure { check: check.to_owned(), text: text.to_string() }))
}

/// Ends the run if the simulator's own work has failed.
pub fn or_fail<T>(work: &str, result: Result<T>) -> T {
    result.unwrap_or_else(|error| fail("simulator", format_args!("{work} failed: {error}")))
}

/// Prints the timeline and the verdict, and exits. The lock stays held, so only one thread does that.
pub(crate) fn finish(failure: Option<Failure>) -> ! {
    let mut timeline = lock(&TIMELINE);
    let mut entries = std::mem::take(&mut timeline.entries);
    if let Some(failure) = &failure {
        for warnings in timeline.warnings.values() {
            entries.extend_from_slice(&warnings[warnings.len().saturating_sub(WARNINGS_SHOWN)..]);
        }
        entries.push((now(), format!("the check {} fails", failure.check)));
    }
    entries.sort_by_key(|(at, _)| *at);
    let start = PLAN_START.get().map_or(0.0, Duration::as_secs_f64);
    let mut output = String::new();
    for (at, text) in entries {
        let _ = writeln!(output, "{:8.3}  {text}", at.as_secs_f64() - start);
    }
    let verdict = Verdict { failure, counts: std::mem::take(&mut timeline.counts) };
    println!("{output}{}", serde_json::json!(verdict));
    std::process::exit(verdict.failure.is_some().into())
}
