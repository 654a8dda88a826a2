//! The report of the fail-over measurements.

use crate::Failure;
use quorate_types::{ValidatorIndex, View};
use serde::Serialize;
use std::fmt;

/// Time that a fail-over may take in addition to the view timeout, in milliseconds.
const BEYOND_TIMEOUT_MS: u64 = 200;

/// The measurements of one kill of the primary. Times are in milliseconds since the kill, as one surviving
/// validator reported them.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Kill {
    /// The killed validator, which was the primary of `view`.
    pub(crate) validator: ValidatorIndex,
    pub(crate) view: View,
    /// The view of the first commit after the fail-over.
    pub(crate) later_view: View,
    /// Milliseconds from the kill of the primary to the old view's last commit, or 0 if none was seen after
    /// the kill.
    pub(crate) last_old_commit_ms: u64,
    /// Milliseconds from the kill of the primary until a later view was entered.
    pub(crate) view_ms: u64,
    /// Milliseconds from the kill of the primary to the first commit in a later view.
    pub(crate) commit_ms: u64,
    /// The longest gap between two commits, up to the first commit in a later view.
    pub(crate) gap_ms: u64,
    /// Time from the killed validator's restart until it was connected to all others and voted at the tip.
    pub(crate) back_ms: u64,
    /// The longest gap between two commits while the killed validator rejoined. Clients submit to it as soon
    /// as it listens, so transactions that it cannot yet relay hold up those clients' later nonces.
    pub(crate) back_gap_ms: u64,
}

impl fmt::Display for Kill {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "validator {} killed in view {}: last old commit {} ms, view {} entered {} ms, first commit {} ms; \
             longest gap {} ms; back {} ms after its start, longest gap {} ms",
            self.validator,
            self.view,
            self.last_old_commit_ms,
            self.later_view,
            self.view_ms,
            self.commit_ms,
            self.gap_ms,
            self.back_ms,
            self.back_gap_ms
        )
    }
}

/// The summary of all kills of the primary. Percentiles refer to the time from the kill to the first commit
/// in a later view.
#[derive(Debug, Serialize)]
pub(crate) struct Report {
    p50_ms: u64,
    p99_ms: u64,
    max_ms: u64,
    /// The longest gap between commits in any fail-over. `back_gap_max_ms` is the longest while a killed
    /// validator rejoined.
    gap_max_ms: u64,
    back_gap_max_ms: u64,
    timeout_base_ms: u64,
    /// Number of kills of the primary after which a later view committed within the view timeout plus
    /// [`BEYOND_TIMEOUT_MS`].
    within: usize,
    beyond_timeout_ms: u64,
    acknowledged: usize,
    /// Number of transfers that were acknowledged as committed, but were missing on a validator at the end of
    /// the run.
    pub(crate) lost: usize,
    /// The machine's load averages before the start and at the end.
    load_averages: [String; 2],
    kills: Vec<Kill>,
}

impl Report {
    pub(crate) fn new(
        kills: Vec<Kill>,
        timeout_base_ms: u64,
        acknowledged: usize,
        lost: usize,
        load_averages: [String; 2],
    ) -> Self {
        let mut times: Vec<u64> = kills.iter().map(|kill| kill.commit_ms).collect();
        times.sort_unstable();
        Self {
            p50_ms: percentile(&times, 50),
            p99_ms: percentile(&times, 99),
            max_ms: percentile(&times, 100),
            gap_max_ms: kills.iter().map(|kill| kill.gap_ms).max().unwrap_or(0),
            back_gap_max_ms: kills.iter().map(|kill| kill.back_gap_ms).max().unwrap_or(0),
            timeout_base_ms,
            within: times.iter().filter(|time| **time <= timeout_base_ms + BEYOND_TIMEOUT_MS).count(),
            beyond_timeout_ms: BEYOND_TIMEOUT_MS,
            acknowledged,
            lost,
            load_averages,
            kills,
        }
    }

    pub(crate) fn print(&self, json: bool) -> Result<(), Failure> {
        if json {
            println!("{}", serde_json::to_string(self)?);
            return Ok(());
        }
        println!(
            "{} kills, from the kill to the first commit of a later view: p50 {} ms, p99 {} ms, max {} ms; \
             longest gap in commits {} ms, {} ms while a killed validator came back",
            self.kills.len(),
            self.p50_ms,
            self.p99_ms,
            self.max_ms,
            self.gap_max_ms,
            self.back_gap_max_ms
        );
        println!(
            "base time-out {} ms; within {} ms: {} of {}",
            self.timeout_base_ms,
            self.timeout_base_ms + self.beyond_timeout_ms,
            self.within,
            self.kills.len()
        );
        println!("{} transfers acknowledged, {} lost", self.acknowledged, self.lost);
        println!("load average before {}, after {}", self.load_averages[0], self.load_averages[1]);
        Ok(())
    }
}

/// Returns the smallest value that `percent` percent of the values do not exceed, or 0 if there are none.
fn percentile(sorted: &[u64], percent: usize) -> u64 {
    let rank = (sorted.len() * percent).div_ceil(100);
    sorted.get(rank.saturating_sub(1)).copied().unwrap_or(0)
}

/// Returns the machine's load averages over 1, 5 and 15 minutes.
pub(crate) fn load_average() -> String {
    let text = std::fs::read_to_string("/proc/loadavg").unwrap_or_default();
    text.split_whitespace().take(3).collect::<Vec<_>>().join(" ")
}
