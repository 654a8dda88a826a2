//! The metrics of the chain's protocol version and its settings.

use prometheus_client::metrics::gauge::Gauge;
use prometheus_client::registry::Registry;
use quorate_types::state::{StateReader, block_interval_ms, code_bytes_max, explicit_consent};
use std::sync::atomic::AtomicU64;

/// Gauges of the choices that the validators have voted for. A clone shares them.
#[derive(Clone, Debug, Default)]
pub(crate) struct ProtocolMetrics {
    version: Gauge,
    explicit_consent: Gauge,
    code_limit_bytes: Gauge,
    block_interval_seconds: Gauge<f64, AtomicU64>,
}

impl ProtocolMetrics {
    pub(super) fn register(&self, registry: &mut Registry) {
        registry.register("protocol_version", "Protocol version of the next block", self.version.clone());
        let help =
            "1 if the setting explicit_consent is on, so that an account's first transaction is not consent";
        registry.register("explicit_consent", help, self.explicit_consent.clone());
        let help = "Maximum size of a contract's code, which is the setting code_bytes_max";
        registry.register("code_limit_bytes", help, self.code_limit_bytes.clone());
        let help =
            "Minimum time between two blocks that are not full, which is the setting block_interval_ms";
        registry.register("minimum_block_interval_seconds", help, self.block_interval_seconds.clone());
    }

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
