//! The results of a run, as text and as JSON.

use crate::hostile_clients::HostileCounts;
use crate::latency::{Second, Timeline};
use crate::resource_usage::Usage;
use crate::tracker::Outcomes;
use quorate_platform::output::table;
use serde_json::{Value, json};
use std::time::Duration;

/// The results of one benchmark run.
#[derive(Clone, Debug)]
pub(crate) struct RunResults {
    /// The offered rate, in transactions per second.
    pub(crate) rate: u32,
    /// The length of the period in which transactions were scheduled.
    pub(crate) duration: Duration,
    /// The time until all transactions had a final outcome or the run was stopped.
    pub(crate) elapsed: Duration,
    /// Whether the run was stopped early.
    pub(crate) interrupted: bool,
    /// The number of transactions with each outcome.
    pub(crate) outcomes: Outcomes,
    /// The commit latencies, in total and per second.
    pub(crate) timeline: Timeline,
    /// The number of blocks that held transactions of the run.
    pub(crate) blocks: u64,
    /// The number of transactions that were submitted in each second.
    pub(crate) submitted: Vec<u64>,
    /// The counts of the transactions that hostile clients sent.
    pub(crate) hostile_counts: HostileCounts,
    /// The name and resource usage of each process.
    pub(crate) usages: Vec<(String, Usage)>,
    /// The mean size of a transaction, in bytes.
    pub(crate) transaction_bytes: f64,
    /// The throughput that signing and verifying transactions alone would allow, in transactions per second.
    /// It is measured only for the nodes of a local devnet, and not for the `erc20` workload.
    pub(crate) signatures_per_s: Option<f64>,
}

impl RunResults {
    /// Returns the commits per second during the period in which transactions were scheduled.
    pub(crate) fn committed_per_s(&self) -> f64 {
        self.timeline.in_time as f64 / self.timeline.window.as_secs_f64().max(0.001)
    }

    /// Returns the commits per second over the whole seconds after the first one, or 0 if the run has none.
    pub(crate) fn steady_per_s(&self) -> f64 {
        let whole = usize::try_from(self.timeline.window.as_secs()).unwrap_or(usize::MAX);
        let seconds: Vec<_> = self.timeline.seconds.iter().take(whole).skip(1).collect();
        seconds.iter().map(|second| second.committed as f64).sum::<f64>() / seconds.len().max(1) as f64
    }

    fn pause_ms(&self) -> f64 {
        self.timeline.pause.as_secs_f64() * 1_000.0
    }

    /// Returns this program's CPU time per submitted transaction in microseconds. It excludes signing, which
    /// happens before the run.
    fn own_cpu_us(&self) -> f64 {
        let own = self
            .usages
            .iter()
            .find(|(name, _)| name == "bench")
            .map_or(Duration::ZERO, |(_, usage)| usage.cpu);
        own.as_secs_f64() * 1e6 / self.outcomes.submitted.max(1) as f64
    }

    /// Renders the results as human-readable text.
    pub(crate) fn text(&self, steps: &[TrialResult]) -> String {
        let outcomes = &self.outcomes;
        let all = &self.timeline.all;
        let ms = |percent| format!("{:.1} ms", all.percentile_ms(percent));
        let mut rows = vec![
            ("offered", format!("{} tx/s for {:.0} s", self.rate, self.duration.as_secs_f64())),
            ("committed", format!("{:.1} tx/s, in {} blocks", self.committed_per_s(), self.blocks)),
            (
                "latency",
                "measured from a transaction's scheduled send time until its commit was observed".to_owned(),
            ),
            ("  p50", ms(50.0)),
            ("  p90", ms(90.0)),
            ("  p99", ms(99.0)),
            ("  p99.9", ms(99.9)),
            ("  max", format!("{:.1} ms", all.max_ms())),
            (
                "pause",
                format!(
                    "{:.1} ms was the longest time without a commit while transactions were pending",
                    self.pause_ms()
                ),
            ),
            (
                "submitted",
                format!(
                    "{} = {} committed + {} rejected + {} lost",
                    outcomes.submitted,
                    outcomes.committed,
                    outcomes.rejected(),
                    outcomes.lost
                ),
            ),
        ];
        rows.extend(
            outcomes.rejected.iter().map(|(reason, count)| ("  rejected", format!("{count} {reason}"))),
        );
        rows.extend(self.exception_rows());
        let HostileCounts { sent, taken, refused, turned_away } = self.hostile_counts;
        if sent > 0 {
            rows.push((
                "hostile",
                format!(
                    "{sent} sent = {taken} queued behind a nonce gap + {refused} rejected individually + \
                     {turned_away} in failed requests"
                ),
            ));
        }
        rows.extend(self.resource_rows());
        if self.interrupted {
            rows.push(("stopped", format!("interrupted after {:.1} s", self.elapsed.as_secs_f64())));
        }
        let mut text = peak_text(steps);
        text += &table(&rows);
        text
    }

    /// Returns a row for each kind of failure or retry that occurred.
    fn exception_rows(&self) -> Vec<(&'static str, String)> {
        let Outcomes { failed, retried, moved, unsent, lost, .. } = self.outcomes;
        let counts = [
            (
                "  failed",
                failed,
                "of the committed transactions failed during execution (see their receipts)",
            ),
            ("  retried", retried, "resubmissions after a temporary rejection or a failed request"),
            ("  moved", moved, "times a connection failed over to another node"),
            (
                "not sent",
                unsent,
                "scheduled transactions were never sent, and are excluded from the latencies",
            ),
            (
                "lost",
                lost,
                "submitted transactions were not seen in a block, and are excluded from the latencies",
            ),
        ];
        let occurred = counts.into_iter().filter(|(_, count, _)| *count > 0);
        occurred.map(|(name, count, what)| (name, format!("{count} {what}"))).collect()
    }

    /// Returns the rows about CPU time and memory.
    fn resource_rows(&self) -> Vec<(&'static str, String)> {
        let usage = |(name, usage): &(String, Usage)| {
            format!("{:3.0} % of a core, {:.0} MiB peak memory  {name}", usage.cpu_mean(), usage.rss_max())
        };
        let mut rows: Vec<_> = self.usages.iter().map(|one| ("process", usage(one))).collect();
        if !self.usages.is_empty() {
            rows.push((
                "generator",
                format!("{:.1} µs of the load generator's CPU time per transaction", self.own_cpu_us()),
            ));
        }
        if let Some(limit) = self.signatures_per_s {
            let share = self.committed_per_s() / limit;
            rows.push((
                "signatures",
                format!(
                    "signing and verification alone limit this machine to {limit:.0} tx/s, and this run \
                     reached {share:.2} of that limit"
                ),
            ));
        }
        rows
    }

    /// Renders the results as JSON.
    pub(crate) fn json(&self, steps: &[TrialResult]) -> Value {
        let outcomes = &self.outcomes;
        let all = &self.timeline.all;
        let round = |value: f64| (value * 1000.0).round() / 1000.0;
        let process = |(name, usage): &(String, Usage)| {
            let cpu = round(usage.cpu_mean());
            let rss = round(usage.rss_max());
            let each = round(usage.cpu.as_secs_f64() * 1e6 / outcomes.committed.max(1) as f64);
            json!({
                "name": name, "cpu_percent_mean": cpu, "cpu_us_per_committed": each, "rss_mib_max": rss,
            })
        };
        let step = |step: &TrialResult| {
            json!({
                "rate": step.rate, "committed_per_s": round(step.committed_per_s), "p50_ms": step.p50_ms,
                "p99_ms": step.p99_ms, "sustained": step.sustained,
            })
        };
        let second = |second: &Second| json!({ "committed": second.committed, "p50_ms": second.p50_ms, "p99_ms": second.p99_ms });
        let mut json = json!({
            "rate": self.rate,
            "duration_s": self.duration.as_secs_f64(),
            "elapsed_s": round(self.elapsed.as_secs_f64()),
            "interrupted": self.interrupted,
            "signatures_per_s": self.signatures_per_s.map(round),
            "committed_per_s": round(self.committed_per_s()),
            "mean_ms": round(all.mean_ms()),
            "p50_ms": all.percentile_ms(50.0),
            "p90_ms": all.percentile_ms(90.0),
            "p99_ms": all.percentile_ms(99.0),
            "p999_ms": all.percentile_ms(99.9),
            "max_ms": all.max_ms(),
            "pause_ms": round(self.pause_ms()),
            "submitted": outcomes.submitted,
            "committed": outcomes.committed,
            "failed": outcomes.failed,
            "rejected": outcomes.rejected(),
            "rejected_by_reason": outcomes.rejected,
            "lost": outcomes.lost,
            "unsent": outcomes.unsent,
            "retried": outcomes.retried,
            "moved": outcomes.moved,
            "blocks": self.blocks,
            "generator_cpu_us": round(self.own_cpu_us()),
            "processes": self.usages.iter().map(process).collect::<Vec<_>>(),
            "transaction_bytes": round(self.transaction_bytes),
            "seconds": self.timeline.seconds.iter().map(second).collect::<Vec<_>>(),
        });
        let HostileCounts { sent, taken, refused, turned_away } = self.hostile_counts;
        if sent > 0 {
            json["hostile"] =
                json!({ "sent": sent, "taken": taken, "refused": refused, "turned_away": turned_away });
        }
        if !steps.is_empty() {
            json["sustained"] = json!(evaluate(self).sustained);
            json["steps"] = steps.iter().map(step).collect();
        }
        json
    }
}

/// Renders the steps of a peak search and its conclusion as text.
fn peak_text(steps: &[TrialResult]) -> String {
    if steps.is_empty() {
        return String::new();
    }
    let mut text = "offered, tx/s  committed, tx/s      p50, ms      p99, ms\n".to_owned();
    for step in steps {
        let verdict = if step.sustained { "sustained" } else { "not sustained" };
        let TrialResult { rate, committed_per_s, p50_ms, p99_ms, .. } = step;
        text += &format!("{rate:13}  {committed_per_s:15.1}  {p50_ms:11.1}  {p99_ms:11.1}  {verdict}\n");
    }
    let peak = steps.iter().filter(|step| step.sustained).map(|step| step.rate).max();
    text += &match peak {
        Some(rate) => format!("\nhighest sustained rate: {rate} tx/s. Results of the run at that rate:\n\n"),
        None => {
            "\nno rate was sustained, so try a lower --rate. The run with the most commits:\n\n".to_owned()
        }
    };
    text
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use std::collections::BTreeMap;

    /// Returns the results of a run with four transactions: two committed, one rejected and one lost.
    pub(crate) fn figures() -> RunResults {
        let mut timeline = Timeline::new(Duration::from_secs(2));
        timeline.record(Duration::ZERO, Duration::from_millis(5));
        timeline.record(Duration::from_millis(500), Duration::from_millis(1_500));
        timeline.close_until(Duration::from_secs(2));
        let usage =
            Usage { cpu_percent: vec![10.0, 30.0], rss_mib: vec![5.0, 9.0], cpu: Duration::from_millis(400) };
        RunResults {
            rate: 2,
            duration: Duration::from_secs(2),
            elapsed: Duration::from_secs(3),
            interrupted: false,
            outcomes: Outcomes {
                submitted: 4,
                committed: 2,
                rejected: BTreeMap::from([("expired".to_owned(), 1)]),
                lost: 1,
                ..Outcomes::default()
            },
            timeline,
            blocks: 2,
            submitted: vec![2, 2],
            hostile_counts: HostileCounts::default(),
            usages: vec![("validator-<0>".to_owned(), usage.clone()), ("bench".to_owned(), usage)],
            transaction_bytes: 176.0,
            signatures_per_s: Some(4.0),
        }
    }

    #[test]
    fn the_text_accounts_for_everything_with_units() {
        let text = figures().text(&[]);
        for part in [
            "4 = 2 committed + 1 rejected + 1 lost",
            "1 expired",
            "1.0 tx/s, in 2 blocks",
            "5.0 ms",
            "1000.0 ms was the longest time without a commit",
            "20 % of a core, 9 MiB",
            "100000.0 µs",
            "4 tx/s, and this run reached 0.25 of that limit",
        ] {
            assert!(text.contains(part), "{part} in {text}");
        }
    }

    #[test]
    fn the_json_has_the_names_that_programs_read() {
        let step = evaluate(&figures());
        let json = figures().json(&[step]);
        assert!(!step.sustained, "something was lost");
        assert_eq!(
            (&json["committed_per_s"], &json["rejected"], &json["lost"]),
            (&json!(1.0), &json!(1), &json!(1))
        );
        assert_eq!((&json["rejected_by_reason"]["expired"], &json["sustained"]), (&json!(1), &json!(false)));
        assert!(json["p50_ms"].as_f64() < json["p99_ms"].as_f64());
        assert_eq!((&json["steps"][0]["rate"], &json["pause_ms"]), (&json!(2), &json!(1_000.0)));
        let p99_ms = |second: usize| json["seconds"][second]["p99_ms"].as_f64().unwrap().round();
        assert_eq!((p99_ms(0), p99_ms(1)), (5.0, 1_000.0));
        let sum =
            ["committed", "rejected", "lost"].map(|name| json[name].as_u64().unwrap()).iter().sum::<u64>();
        assert_eq!(json["submitted"], sum);
    }

    #[test]
    fn a_run_that_is_stopped_counts_only_the_time_that_it_had() {
        let mut stopped = figures();
        stopped.timeline.cut(Duration::from_secs(1));
        assert!((stopped.committed_per_s() - 2.0).abs() < 1e-9);
    }
}

/// The percentage of the offered transaction rate that must be committed during a run for that rate to count
/// as sustained.
const FOLLOWS_PERCENT: f64 = 97.0;

/// The result of one trial run of the peak search, which runs each rate more than once.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct TrialResult {
    /// The offered rate, in transactions per second.
    pub(crate) rate: u32,
    /// The measured throughput, in committed transactions per second.
    pub(crate) committed_per_s: f64,
    /// The median commit latency, in milliseconds.
    pub(crate) p50_ms: f64,
    /// The 99th percentile of the commit latency, in milliseconds.
    pub(crate) p99_ms: f64,
    /// Whether the network sustained the offered rate.
    pub(crate) sustained: bool,
}

/// Decides whether a run sustained its rate. It did if no transaction was lost or rejected, and commits kept
/// up while the load was offered.
pub(crate) fn evaluate(figures: &RunResults) -> TrialResult {
    let outcomes = &figures.outcomes;
    let committed_per_s = figures.committed_per_s();
    // The first second lacks the commits of one latency even if the network keeps up, so the rate without it also counts.
    let follows =
        committed_per_s.max(figures.steady_per_s()) >= f64::from(figures.rate) * FOLLOWS_PERCENT / 100.0;
    let clean = outcomes.lost == 0 && outcomes.rejected() == 0 && !figures.interrupted;
    TrialResult {
        rate: figures.rate,
        committed_per_s,
        p50_ms: figures.timeline.all.percentile_ms(50.0),
        p99_ms: figures.timeline.all.percentile_ms(99.0),
        sustained: follows && clean,
    }
}
