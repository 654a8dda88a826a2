//! The Prometheus metrics of the Ethereum API.

use prometheus_client::encoding::text::encode_registry;
use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::Gauge;
use prometheus_client::registry::Registry;
use std::sync::atomic::AtomicU64;

type Labels<const N: usize> = [(&'static str, &'static str); N];

/// The metrics of the Ethereum API and of traces. A clone shares the values.
#[derive(Clone, Debug, Default)]
pub struct Metrics {
    requests: Family<Labels<2>, Counter>,
    jobs: Family<Labels<1>, Gauge>,
    refused: Family<Labels<1>, Counter>,
    busy_seconds: Family<Labels<1>, Counter<f64, AtomicU64>>,
    pub(crate) traced_transactions: Counter,
    pub(crate) traced_frames: Counter,
    pub(crate) trace_mismatches: Counter,
}

/// The metrics of one pool of threads.
#[derive(Clone, Debug)]
pub(crate) struct PoolMetrics {
    pub(crate) jobs: Gauge,
    pub(crate) refused: Counter,
    pub(crate) busy_seconds: Counter<f64, AtomicU64>,
}

impl Metrics {
    /// Returns the metrics in the OpenMetrics text format, without the final `# EOF`.
    #[must_use]
    pub fn text(&self) -> String {
        let mut registry = Registry::with_prefix("quorate_ethereum");
        registry.register("requests", "Ethereum API calls by method and outcome", self.requests.clone());
        let help = "Calls, traces or log queries that are queued or running";
        registry.register("pool_jobs", help, self.jobs.clone());
        let help =
            "Calls, traces or log queries that were rejected because their queue was full or they timed out";
        registry.register("pool_rejected", help, self.refused.clone());
        let help = "Time spent on calls, traces or log queries";
        registry.register("pool_busy_seconds", help, self.busy_seconds.clone());
        let help = "Committed transactions that were traced";
        registry.register("traced_transactions", help, self.traced_transactions.clone());
        let help = "Call frames in the traces of committed transactions";
        registry.register("traced_frames", help, self.traced_frames.clone());
        let help = "Traces whose receipts differed from the committed ones";
        registry.register("trace_mismatches", help, self.trace_mismatches.clone());
        let mut text = String::new();
        // Writing to a string cannot fail.
        let _ = encode_registry(&mut text, &registry);
        text
    }

    pub(crate) fn count(&self, method: &'static str, succeeded: bool) {
        let outcome = if succeeded { "ok" } else { "error" };
        self.requests.get_or_create(&[("method", method), ("outcome", outcome)]).inc();
    }

    pub(crate) fn pool(&self, name: &'static str) -> PoolMetrics {
        let labels = [("pool", name)];
        PoolMetrics {
            jobs: self.jobs.get_or_create_owned(&labels),
            refused: self.refused.get_or_create_owned(&labels),
            busy_seconds: self.busy_seconds.get_or_create_owned(&labels),
        }
    }
}
