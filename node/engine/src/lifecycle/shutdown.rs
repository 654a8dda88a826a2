//! The order in which a node stops its servers and tasks.

use super::host::Host;
use super::wiring::Tasks;
use crate::api::servers::Servers;
use crate::error::EngineError;
use crate::messages::Job;
use quorate_config::NodeConfig;
use quorate_platform::signals::STOP_TIMEOUT;

/// Stops the servers and then the tasks. In a `planned` stop, a primary first triggers a view change, so that
/// the network need not wait for a timeout.
pub(super) async fn stop(
    tasks: Tasks,
    servers: Servers,
    planned: bool,
    config: &NodeConfig,
    host: &Host,
) -> Result<(), EngineError> {
    tracing::info!("stopping the node");
    let stop = async {
        let index_saved = servers.stop().await;
        if planned {
            tasks.core.hand_over(&tasks.network).await;
            // This lets a primary that nobody has replaced continue in the same view after its restart.
            tasks.core.give_lease_back().await;
        }
        let votes = tasks.core.votes.clone();
        tasks.stop(config.keep_pool.then(|| config.pool_file())).await;
        // A remote signer checks its own log, and may not respond.
        if config.signer.is_none() {
            votes.check_log().await;
        }
        let _ = index_saved.await;
    };
    // A process that runs only this node needs no timeout here, because it exits by itself after `STOP_TIMEOUT`.
    if host.dedicated {
        stop.await;
        return Ok(());
    }
    let late = |_| {
        EngineError::Stopped(format!(
            "the shutdown timed out, because a task did not finish within {} s",
            STOP_TIMEOUT.as_secs()
        ))
    };
    tokio::time::timeout(STOP_TIMEOUT, stop).await.map_err(late)
}

impl Tasks {
    /// Stops the consensus core first, so that no new work begins. Then all work in progress becomes durable.
    pub(crate) async fn stop(self, keep_pool: Option<std::path::PathBuf>) {
        self.core.stop().await;
        self.snapshots.stop().await;
        if let Some(audit) = self.recovery.audit {
            audit.stop().await;
        }
        self.webhooks.stop().await;
        let _ = self.executor.send(Job::Stop(keep_pool));
        let _ = tokio::task::spawn_blocking(move || self.executor_thread.join()).await;
        self.network.shutdown().await;
    }
}
