//! Starts the audit log and the metrics that all of the node's API ports share.

use crate::error::EngineError;
use quorate_access::audit::{AuditThread, Event};
use quorate_config::{NodeConfig, api_tokens};
use quorate_platform::ErrorContext;
use quorate_rpc::{ApiMonitor, MoreMetrics, NodeView};
use std::sync::Arc;

/// Records the node's start in its audit log, and makes `/metrics` include the API's metrics. Returns the monitor for
/// the servers, and the owner of the audit log's thread.
pub(crate) fn start(
    config: &NodeConfig,
    view: &mut NodeView,
) -> Result<(ApiMonitor, AuditThread), EngineError> {
    // Comparing two starts shows the tokens that were added or removed while the node was stopped.
    let entries = api_tokens::entries(config.clean.as_ref().unwrap_or(&config.home)).ok();
    let tokens = entries.map(|entries| entries.into_iter().map(|entry| entry.token.name).collect::<Vec<_>>());
    let started = Event::new("node_started").with("node", &config.name).with("chain", view.reader.chain());
    config.audit.note(started.with("version", view.version).with("build", view.build).with("tokens", tokens));
    let thread =
        config.audit.start().map_err(EngineError::system("cannot start the thread of the audit log"))?;

    let monitor = ApiMonitor::new(config.audit.clone());
    let shown = monitor.clone();
    append_metrics(view, move || shown.text());
    Ok((monitor, thread))
}

/// Makes `/metrics` end with the text that `render` returns at each request.
pub(crate) fn append_metrics(view: &mut NodeView, render: impl Fn() -> String + Send + Sync + 'static) {
    let earlier = view.metrics.clone();
    view.metrics = MoreMetrics(Arc::new(move || (earlier.0)() + &render()));
}
