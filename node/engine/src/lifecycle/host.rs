//! The effects of a node on the process that it runs in.
//!
//! A node in its own process notifies systemd, restarts by replacing the process, and enforces a deadline on shutdown. An
//! embedded node does none of that, because the process belongs to another program.

use super::restart::restart_process;
use super::store_probe::probe;
use crate::error::EngineError;
use crate::health::systemd;
use quorate_ledger::LedgerOptions;
use quorate_platform::signals::exit_after_stop_timeout;
use quorate_rpc::{Diagnosis, NodeView};
use sd_notify::NotifyState;
use std::convert::Infallible;
use std::sync::Arc;
use tokio::sync::watch;

/// The process around a node, and the request to stop. A clone is another handle.
#[derive(Clone, Debug)]
pub(crate) struct Host {
    /// Whether the process exists only to run this node.
    pub(crate) dedicated: bool,
    /// The node stops when the sender is dropped.
    stop: watch::Receiver<()>,
}

impl Host {
    /// Returns the host, and a sender that requests the stop by being dropped.
    pub(crate) fn new(dedicated: bool) -> (Self, watch::Sender<()>) {
        let (request, stop) = watch::channel(());
        (Self { dedicated, stop }, request)
    }

    /// Waits until the node is asked to stop.
    pub(super) async fn stop_requested(&self) {
        let _ = self.stop.clone().changed().await;
    }

    /// Fails if the node has been asked to stop. Blocking waits call this between attempts.
    pub(super) fn check_running(&self) -> Result<(), EngineError> {
        self.stop.has_changed().map(drop).map_err(|_| EngineError::NotRunning)
    }

    /// Sends a notification to systemd.
    pub(super) fn notify(&self, state: NotifyState<'_>) {
        if self.dedicated {
            systemd::notify(&[state]);
        }
    }

    /// Reports readiness to systemd, and then every change of the node's health.
    pub(super) async fn report_health(
        &self,
        view: &NodeView,
        diagnosis: &watch::Receiver<Diagnosis>,
    ) -> Infallible {
        if self.dedicated {
            systemd::report_status(view, diagnosis).await
        } else {
            std::future::pending().await
        }
    }

    /// Adds the store probe, which test-opens the state store in a child process after a crash, to the
    /// ledger's options. The probe runs this program again, so an embedded node has none.
    pub(super) fn ledger_options(&self, options: &LedgerOptions) -> LedgerOptions {
        let mut options = options.clone();
        if self.dedicated {
            options.probe = Some(Arc::new(probe));
        }
        options
    }

    /// Makes the process exit if the shutdown that begins now hangs.
    pub(super) fn start_shutdown_deadline(&self) {
        if self.dedicated {
            exit_after_stop_timeout();
        }
    }

    /// Replaces a dedicated process. For an embedded node, returns the error that asks its owner to start it again.
    pub(super) fn restart(&self, reason: &str) -> EngineError {
        if self.dedicated { restart_process() } else { EngineError::RestartRequired(reason.to_owned()) }
    }
}
