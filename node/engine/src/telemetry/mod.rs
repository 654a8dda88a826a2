//! Measurements of the running engine: metrics, trace events and the current commit latency.

pub(crate) mod api_monitoring;
pub(crate) mod commit_latency;
mod contract_metrics;
mod damage_metrics;
pub(crate) mod memory_metrics;
mod metric_set;
pub(crate) mod metrics;
mod network_metrics;
mod protocol_metrics;
mod store_metrics;
pub(crate) mod transaction_trace;
mod webhook_metrics;
