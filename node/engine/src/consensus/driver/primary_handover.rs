//! Hands the view to the next primary before a planned stop, so that the network waits for no time-out (R10, R58).

use super::RunningCore;
use crate::messages::Look;
use quorate_p2p::Network;
use quorate_types::quorum::Quorum;
use std::time::Duration;
use tokio::sync::oneshot;
use tokio::time::{sleep, timeout};

/// How long a node stays for the next view to begin.
const PATIENCE: Duration = Duration::from_secs(1);
/// How often it looks.
const LOOK_EVERY: Duration = Duration::from_millis(5);
/// How long a primary goes on first. Where all are stopped together, the others are past listening by then; and what its last
/// clients brought is in a block.
const GRACE: Duration = Duration::from_millis(100);

impl RunningCore {
    /// A primary gives its view up, if there are enough left to go on. Whoever takes part in that stays until it is done: one
    /// ViewChange without the others would leave its sender mute.
    pub(crate) async fn hand_over(&self, network: &Network) {
        let status = self.status.borrow().clone();
        if status.me == Some(status.primary) {
            sleep(GRACE).await;
            let others =
                network.connected().into_iter().filter_map(|peer| status.seats.seat_of(peer)).count();
            if others == 0 || others + 1 < Quorum::of(status.seats.keys().len()).q() {
                return;
            }
            tracing::info!(view = status.view.0, "handing over to the next primary before shutdown");
        }
        let is_needed = async || {
            let (answer, answered) = oneshot::channel();
            self.looks.send(Look::HandOver(answer)).await.is_ok() && answered.await == Ok(true)
        };
        let stay = async {
            while is_needed().await {
                sleep(LOOK_EVERY).await;
            }
        };
        let _ = timeout(PATIENCE, stay).await;
    }

    /// Where nobody has taken its view over, a primary goes on in it after the start.
    pub(crate) async fn give_lease_back(&self) {
        let (answer, answered) = oneshot::channel();
        let give = async {
            if self.looks.send(Look::GiveLeaseBack(answer)).await.is_ok() && answered.await.is_ok() {
                self.votes.durable().await;
            }
        };
        let _ = timeout(PATIENCE, give).await;
    }
}
