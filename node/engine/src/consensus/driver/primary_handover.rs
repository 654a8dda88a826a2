//! Hands the view to the next primary before a planned stop, so that the network waits for no time-out (rules R10, R58
//! in `docs/internals/protocol.md`).

use super::RunningCore;
use crate::messages::ReplicaRequest;
use quorate_p2p::Network;
use quorate_types::quorum::Quorum;
use std::time::Duration;
use tokio::sync::oneshot;
use tokio::time::{sleep, timeout};

/// How long a stopping node waits for the next view to begin.
const HANDOVER_TIMEOUT: Duration = Duration::from_secs(1);
/// The interval at which a stopping node checks whether the handover of the view to the next primary is
/// complete.
const POLL_INTERVAL: Duration = Duration::from_millis(5);
/// How long a stopping primary keeps working before it starts the handover of its view to the next primary.
/// Its clients' last transactions get into a block meanwhile, and validators that are stopped at the same
/// time have disconnected by then.
const GRACE: Duration = Duration::from_millis(100);

impl RunningCore {
    /// Makes a primary give up its view if enough validators remain to continue. A node that takes part in
    /// the handover waits until it is complete, because a validator whose ViewChange is not joined by others
    /// cannot vote.
    pub(crate) async fn hand_over(&self, network: &Network) {
        let status = self.status.borrow().clone();
        if status.me == Some(status.primary) {
            sleep(GRACE).await;
            let others =
                network.connected().into_iter().filter_map(|peer| status.validators.index_of(peer)).count();
            // The next primary needs a quorum, which this node helps to form before it stops.
            if others == 0 || others + 1 < Quorum::of(status.validators.keys().len()).q() {
                return;
            }
            tracing::info!(view = status.view.0, "handing over to the next primary before shutdown");
        }
        let is_needed = async || {
            let (answer, answered) = oneshot::channel();
            self.replica_requests.send(ReplicaRequest::HandOver(answer)).await.is_ok()
                && answered.await == Ok(true)
        };
        let stay = async {
            while is_needed().await {
                sleep(POLL_INTERVAL).await;
            }
        };
        let _ = timeout(HANDOVER_TIMEOUT, stay).await;
    }

    /// Gives up a stopping primary's lease, which is the vote log entry that lets it propose up to some
    /// height, and waits until that is durable. If no validator has taken over, the primary can then continue
    /// in the same view after its restart.
    pub(crate) async fn give_lease_back(&self) {
        let (answer, answered) = oneshot::channel();
        let give = async {
            if self.replica_requests.send(ReplicaRequest::GiveLeaseBack(answer)).await.is_ok()
                && answered.await.is_ok()
            {
                self.votes.durable().await;
            }
        };
        let _ = timeout(HANDOVER_TIMEOUT, give).await;
    }
}
