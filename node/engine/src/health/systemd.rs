//! Reports the node's state to systemd, where `systemctl status` shows it.

use quorate_rpc::{Diagnosis, NodeView};
use sd_notify::NotifyState;
use std::convert::Infallible;
use std::time::Duration;
use tokio::sync::watch;

/// How often it is looked whether there is something new to tell.
const LOOK_EVERY: Duration = Duration::from_secs(5);

/// Tells it. Without a manager nothing happens.
pub(crate) fn tell(states: &[NotifyState<'_>]) {
    if let Err(error) = sd_notify::notify(states) {
        tracing::warn!(%error, "cannot send a status notification to systemd");
    }
}

/// Tells it that the node serves peers and clients, and from then on how it is. A node that fetches blocks for hours is
/// ready as well: nobody is to end it for that.
pub(crate) async fn keep_told(view: &NodeView, diagnosis: &watch::Receiver<Diagnosis>) -> Infallible {
    tell(&[NotifyState::Ready]);
    let mut look = tokio::time::interval(LOOK_EVERY);
    let mut told = String::new();
    loop {
        look.tick().await;
        let diagnosed = diagnosis.borrow().clone();
        let health = view.health_with(&diagnosed);
        let how = health.reason.as_deref().unwrap_or("All validators are voting.");
        let line = format!("height {}. {how}", health.height);
        if line != told {
            tell(&[NotifyState::Status(&line)]);
            told = line;
        }
    }
}
