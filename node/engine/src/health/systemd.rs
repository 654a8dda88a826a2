//! Reports the node's state to systemd, where `systemctl status` shows it.

use quorate_rpc::{Diagnosis, NodeView};
use sd_notify::NotifyState;
use std::convert::Infallible;
use std::time::Duration;
use tokio::sync::watch;

/// The interval at which the node checks for a new status to report to systemd.
const POLL_INTERVAL: Duration = Duration::from_secs(5);

/// Sends a notification to systemd. Does nothing without a service manager.
pub(crate) fn notify(states: &[NotifyState<'_>]) {
    if let Err(error) = sd_notify::notify(states) {
        tracing::warn!(%error, "cannot send a status notification to systemd");
    }
}

/// Notifies systemd that the node is ready, and then reports each change of its status. A node that is
/// catching up counts as ready, so that systemd does not kill it during a sync that takes hours.
pub(crate) async fn report_status(view: &NodeView, diagnosis: &watch::Receiver<Diagnosis>) -> Infallible {
    notify(&[NotifyState::Ready]);
    let mut interval = tokio::time::interval(POLL_INTERVAL);
    let mut reported = String::new();
    loop {
        interval.tick().await;
        let diagnosed = diagnosis.borrow().clone();
        let health = view.health(&diagnosed);
        let condition = health.reason.as_deref().unwrap_or("All validators are voting.");
        let line = format!("height {}. {condition}", health.height);
        if line != reported {
            notify(&[NotifyState::Status(&line)]);
            reported = line;
        }
    }
}
