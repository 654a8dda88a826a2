//! Gives the consensus core the measurements that it cannot take itself: the network's round trip, overdue
//! transactions, and probe transactions, which time how fast the primary proposes.

use super::Core;
use crate::messages::Probe;
use crate::network::link_limits::{DISTANT, ValidatorLinks};
use crate::network::wire_format::{Frame, Ids};
use quorate_consensus::{Hint, Input};
use quorate_types::codec::encode;
use std::time::{Duration, Instant};

const MEASURE_EVERY: Duration = Duration::from_millis(100);
/// A primary that has acknowledged no data on its network link for this long is unreachable. It acknowledges
/// at least twice a second.
const UNREACHABLE_AFTER: Duration = Duration::from_millis(800);

impl Core {
    pub(super) fn measure_links(&mut self) {
        if self.measured_at.is_some_and(|at| at.elapsed() < MEASURE_EVERY) {
            return;
        }
        self.measured_at = Some(Instant::now());
        let overdue = self.mempool_status.borrow().overdue;
        self.hint(Hint::Overdue(overdue));
        let round_trip = ValidatorLinks::of(&self.broadcaster.network, &self.validators).round_trip();
        self.hint(Hint::RoundTripMs(round_trip.as_millis() as u64));
        self.commit_latency.set_distance((round_trip >= DISTANT).then_some(round_trip));
    }

    /// Runs the consensus core's timers, and tells it the current state of the network link to the primary
    /// (R39).
    pub(super) async fn tick(&mut self) {
        let network = &self.broadcaster.network;
        let primary = self.validators.key(self.replica.primary()).filter(|key| *key != network.present_key());
        let is_unreachable = primary.is_some_and(|key| match network.link(key) {
            Some(link) => link.silent_for >= UNREACHABLE_AFTER,
            None => !network.connected().contains(&key),
        });
        self.hint(Hint::PrimaryUnreachable(is_unreachable));
        self.step(Input::Tick).await;
    }

    /// Passes a probe (a pending transaction that times how fast the primary proposes) to the consensus core,
    /// but only if the primary can be notified of it (R60).
    pub(super) fn probe(&mut self, probe: Probe) {
        match probe {
            Probe::Ready(id, earlier) => {
                let primary = self
                    .validators
                    .key(self.replica.primary())
                    .filter(|key| self.broadcaster.network.link(*key).is_some());
                if let (Some(primary), Ok(ids)) = (primary, Ids::new([earlier, vec![id]].concat()))
                    && self.replica.probe(self.clock.now(), id)
                {
                    self.broadcaster.network.send(primary, encode(&Frame::Probe(ids)).into());
                }
            }
            Probe::Blocked(id) => self.replica.withdraw_probe(id),
        }
    }
}
