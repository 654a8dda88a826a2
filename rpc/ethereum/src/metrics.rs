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
    traces: TraceMetrics,
}

/// The metrics of the transaction replays that produce call traces.
#[derive(Clone, Debug, Default)]
pub(crate) struct TraceMetrics {
    pub(crate) transactions: Counter,
    pub(crate) frames: Counter,
    pub(crate) mismatches: Counter,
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
        registry.register(
            "pool_jobs",
            "Calls, traces or log queries that are queued or running",
            self.jobs.clone(),
        );
        let refused =
            "Calls, traces or log queries that were rejected because their queue was full or they timed out";
        registry.register("pool_rejected", refused, self.refused.clone());
        registry.register(
            "pool_busy_seconds",
            "Time spent on calls, traces or log queries",
            self.busy_seconds.clone(),
        );
        let TraceMetrics { transactions, frames, mismatches } = self.traces();
        registry.register("traced_transactions", "Committed transactions that were traced", transactions);
        registry.register("traced_frames", "Call frames in the traces of committed transactions", frames);
        registry.register(
            "trace_mismatches",
            "Traces whose receipts differed from the committed ones",
            mismatches,
        );
        let mut text = String::new();
        // Writing to a string cannot fail.
        let _ = encode_registry(&mut text, &registry);
        text
    }

    pub(crate) fn count(&self, method: &'static str, succeeded: bool) {
        let outcome = if succeeded { "ok" } else { "error" };
        self.requests.get_or_create(&[("method", method), ("outcome", outcome)]).inc();
    }

    pub(crate) fn traces(&self) -> TraceMetrics {
        self.traces.clone()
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
