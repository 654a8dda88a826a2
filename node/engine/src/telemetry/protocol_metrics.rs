//! The metrics of the chain's protocol version and its settings.

use prometheus_client::metrics::gauge::Gauge;
use prometheus_client::registry::Registry;
use quorate_types::state::{StateReader, explicit_consent};

/// Gauges of the choices that the validators have voted for. A clone shares them.
#[derive(Clone, Debug, Default)]
pub(crate) struct ProtocolMetrics {
    version: Gauge,
    explicit_consent: Gauge,
}

impl ProtocolMetrics {
    pub(super) fn register(&self, registry: &mut Registry) {
        registry.register("protocol_version", "Protocol version of the next block", self.version.clone());
        let help =
            "1 if the setting explicit_consent is on, so that an account's first transaction is not consent";
        registry.register("explicit_consent", help, self.explicit_consent.clone());
    }

    /// Reads the gauges from the state. A gauge keeps its value if the state cannot be read.
    pub(crate) fn set(&self, state: &impl StateReader) {
        if let Ok(rules) = state.rules_entry() {
            self.version.set(rules.version.into());
        }
        if let Ok(is_on) = explicit_consent(state) {
            self.explicit_consent.set(is_on.into());
        }
    }
}
