//! The metrics of the chain's protocol version and its settings.

use super::metric_set::metric_set;
use prometheus_client::metrics::gauge::Gauge;
use quorate_types::state::{StateReader, block_interval_ms, code_bytes_max, explicit_consent};
use std::sync::atomic::AtomicU64;

metric_set! {
    /// Gauges of the settings that the validators have voted for. Each field's comment is the description of its metric.
    pub(crate) struct ProtocolMetrics {
        /// Protocol version of the next block
        version: Gauge as "protocol_version",
        /// 1 if the setting explicit_consent is on, so that an account's first transaction is not consent
        explicit_consent: Gauge as "explicit_consent",
        /// Maximum size of a contract's code, which is the setting code_bytes_max
        code_limit_bytes: Gauge as "code_limit_bytes",
        /// Minimum time between two blocks that are not full, which is the setting block_interval_ms
        block_interval_seconds: Gauge<f64, AtomicU64> as "minimum_block_interval_seconds",
    }
}

impl ProtocolMetrics {
    /// Reads the gauges from the state. A gauge keeps its value if the state cannot be read.
    pub(crate) fn set(&self, state: &impl StateReader) {
        if let Ok(rules) = state.rules_entry() {
            self.version.set(rules.version.into());
        }
        if let Ok(is_on) = explicit_consent(state) {
            self.explicit_consent.set(is_on.into());
        }
        if let Ok(bytes) = code_bytes_max(state) {
            self.code_limit_bytes.set(bytes as i64);
        }
        if let Ok(ms) = block_interval_ms(state) {
            self.block_interval_seconds.set(ms as f64 / 1_000.0);
        }
    }
}
