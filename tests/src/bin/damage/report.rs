//! Counts and prints the verdicts of a campaign that corrupts data directories. A verdict says how the ledger
//! handled one corruption.

use serde_json::json;
use std::collections::BTreeMap;
use std::time::Duration;

/// Number of tested corruptions between two progress lines.
const PROGRESS_PLACES: u64 = 500;

/// Counts of test verdicts (how the ledger handled a corrupted data directory) by kind of corruption.
#[derive(Debug, Default)]
pub(crate) struct Report {
    counts: BTreeMap<(String, String), u64>,
    wrong: u64,
    panicked: u64,
    all: u64,
}

impl Report {
    /// Counts one output line of a worker process, which gives the verdict on one tested corruption. Returns
    /// whether it reports a failure that should be printed.
    pub(crate) fn add(&mut self, line: &str) -> bool {
        let mut parts = line.split('\t').skip(1);
        let harm = parts.next().unwrap_or("?");
        let verdict = parts.next().unwrap_or("wrong");
        let name = verdict.split(':').next().unwrap_or("wrong");
        *self.counts.entry((name.to_owned(), harm.to_owned())).or_default() += 1;
        self.all += 1;
        let wrong = name == "wrong";
        let panicked = name.starts_with("panicked");
        self.wrong += u64::from(wrong);
        self.panicked += u64::from(panicked);
        wrong || panicked
    }

    /// Prints a progress line after every `PROGRESS_PLACES` tested corruptions, unless `quiet` is set.
    pub(crate) fn progress(&self, count: u64, quiet: bool) {
        if !quiet && self.all.is_multiple_of(PROGRESS_PLACES) {
            println!("{} of {count} places, {} wrong, {} panicked", self.all, self.wrong, self.panicked);
        }
    }

    /// Returns whether all `count` corruptions have a verdict, and none is a wrong result or a panic.
    pub(crate) const fn is_good(&self, count: u64) -> bool {
        self.all == count && self.wrong == 0 && self.panicked == 0
    }

    /// Prints the totals of the corruption campaign as text or JSON.
    pub(crate) fn print(&self, count: u64, time: Duration, json: bool) {
        let seconds = time.as_secs_f64();
        let verdicts = self.verdicts();
        if json {
            let totals = json!({
                "places": count, "verdicts": verdicts, "wrong": self.wrong, "panicked": self.panicked,
                "seconds": seconds,
            });
            println!("{totals}");
            return;
        }
        for (verdict, harms) in &verdicts {
            let sum: u64 = harms.values().sum();
            let harms: Vec<_> = harms.iter().map(|(harm, number)| format!("{harm} {number}")).collect();
            println!("{sum:>7} {verdict:<18} {}", harms.join(", "));
        }
        println!("{count} places, {} wrong, {} panicked", self.wrong, self.panicked);
        println!("{seconds:.1} s, {:.1} places/s", count as f64 / seconds);
    }

    fn verdicts(&self) -> BTreeMap<&str, BTreeMap<&str, u64>> {
        let mut verdicts: BTreeMap<&str, BTreeMap<&str, u64>> = BTreeMap::new();
        for ((verdict, harm), number) in &self.counts {
            verdicts.entry(verdict).or_default().insert(harm, *number);
        }
        verdicts
    }
}
