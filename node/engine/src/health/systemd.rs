//! Reports the node's state to systemd, where `systemctl status` shows it.

use quorate_rpc::{Diagnosis, NodeView};
use sd_notify::NotifyState;
use std::convert::Infallible;
use std::time::Duration;
use tokio::sync::watch;

/// The interval at which the node checks for a new status to report to systemd.
const LOOK_EVERY: Duration = Duration::from_secs(5);

/// Sends a notification to systemd. Does nothing without a service manager.
pub(crate) fn tell(states: &[NotifyState<'_>]) {
    if let Err(error) = sd_notify::notify(states) {
        tracing::warn!(%error, "cannot send a status notification to systemd");
    }
}

/// Notifies systemd that the node is ready, and then reports each change of its status. A node that is
/// catching up counts as ready, so that systemd does not kill it during a sync that takes hours.
pub(crate) async fn keep_told(view: &NodeView, diagnosis: &watch::Receiver<Diagnosis>) -> Infallible {
    tell(&[NotifyState::Ready]);
    let mut look = tokio::time::interval(LOOK_EVERY);
    let mut told = String::new();
    loop {
        look.tick().await;
        let diagnosed = diagnosis.borrow().clone();
        let health = view.health(&diagnosed);
        let how = health.reason.as_deref().unwrap_or("All validators are voting.");
        let line = format!("height {}. {how}", health.height);
        if line != told {
            tell(&[NotifyState::Status(&line)]);
            told = line;
        }
    }
}
