//! Times a series of sequential operations, for the commands `lone` and `floor`.

use crate::Outcome;
use clap::Args;
use std::time::Duration;

/// Options for the number of timed operations and the report's format.
#[derive(Args)]
pub(crate) struct Series {
    /// Number of operations to time.
    #[arg(long, default_value_t = 200, value_parser = clap::value_parser!(u64).range(1..))]
    count: u64,
    /// Pause between two operations, in milliseconds.
    #[arg(long, default_value_t = 20)]
    pause_ms: u64,
    /// Print the results as JSON.
    #[arg(long)]
    json: bool,
}

impl Series {
    /// Calls `one` with each number from 0, and reports the durations that it returns.
    pub(crate) fn run(&self, what: &str, mut one: impl FnMut(u64) -> Outcome<Duration>) -> Outcome<()> {
        let mut times = Vec::new();
        for number in 0..self.count {
            times.push(one(number)?);
            std::thread::sleep(Duration::from_millis(self.pause_ms));
        }
        times.sort();
        let at = |percent: usize| times[(times.len() - 1) * percent / 100].as_secs_f64() * 1_000.0;
        let [p50, p90, p99, max] = [50, 90, 99, 100].map(at);
        if self.json {
            println!("{}", serde_json::json!({ "p50_ms": p50, "p90_ms": p90, "p99_ms": p99, "max_ms": max }));
        } else {
            let count = self.count;
            let load = std::fs::read_to_string("/proc/loadavg").unwrap_or_default();
            println!("{count} {what}: p50 {p50:.2} ms, p90 {p90:.2} ms, p99 {p99:.2} ms, max {max:.2} ms");
            println!("load average {}", load.trim());
        }
        Ok(())
    }
}
