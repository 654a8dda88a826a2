//! The reports that nodes exchange about their own state, and the detection of two running copies of one node.

use super::wire_format::Report;
use quorate_p2p::NetworkKey;
use quorate_types::codec::Text;
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

/// How long two copies of a node stay reported after they were last seen.
const COPIES_REPORTED_FOR: Duration = Duration::from_secs(30);

/// The latest health report of each peer that has ever sent one.
pub(crate) type Reports = BTreeMap<NetworkKey, PeerReport>;

#[derive(Clone, Debug, Default)]
pub(crate) struct PeerReport {
    /// The health report in the peer's latest response. It is `None` if the peer has only just started.
    pub(crate) latest: Option<Report>,
    /// The last three different instance numbers that the peer has reported (a node draws a random one at
    /// each start), the newest first.
    instances: [Option<u64>; 3],
    /// When an earlier instance number (a random id of one run of the peer) was last seen again, which shows
    /// that two copies of the peer are running.
    returned_at: Option<Instant>,
    updated_at: Option<Instant>,
}

impl PeerReport {
    /// Records a peer's health report. A restarted node has a new instance number, so one that comes back
    /// belongs to a second copy.
    pub(crate) fn update(&mut self, report: Option<Report>, now: Instant) {
        let instance = report.as_ref().map(|report| report.instance);
        if instance.is_some() && instance != self.instances[0] {
            if self.instances.contains(&instance) {
                self.returned_at = Some(now);
            }
            self.instances.rotate_right(1);
            self.instances[0] = instance;
        }
        (self.latest, self.updated_at) = (report, Some(now));
    }

    /// Checks whether the peer has recently reported two running copies of this node.
    pub(crate) fn reports_copies_of_requester(&self, now: Instant) -> bool {
        let is_recent =
            self.updated_at.is_some_and(|at| now.saturating_duration_since(at) < COPIES_REPORTED_FOR);
        is_recent && self.latest.as_ref().is_some_and(|report| report.sees_copies)
    }

    /// Checks whether two copies of the peer have been running recently.
    pub(crate) fn has_copies(&self, now: Instant) -> bool {
        self.returned_at.is_some_and(|at| now.saturating_duration_since(at) < COPIES_REPORTED_FOR)
    }
}

/// This node's health report, with the parts that differ between requesters.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct OwnReport {
    pub(crate) common: Report,
    /// The peers of which this node has recently seen two running copies.
    pub(crate) copied: BTreeSet<NetworkKey>,
    pub(crate) dial_failures: BTreeMap<NetworkKey, String>,
}

impl OwnReport {
    /// Returns this node's health report as it is sent to one peer.
    pub(crate) fn to(&self, peer: NetworkKey) -> Report {
        let dial_failure = self.dial_failures.get(&peer).and_then(|failure| Text::new(failure.as_str()).ok());
        Report { sees_copies: self.copied.contains(&peer), dial_failure, ..self.common.clone() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn restarts_are_no_copies_but_an_instance_that_comes_back_is() {
        let mut peer = PeerReport::default();
        let now = Instant::now();
        let mut respond = |instance| {
            peer.update(Some(Report { instance, ..Report::default() }), now);
            peer.has_copies(now)
        };
        assert_eq!([1, 1, 2, 3, 3, 2].map(&mut respond), [false, false, false, false, false, true]);
        assert!(!peer.has_copies(now + COPIES_REPORTED_FOR));
    }
}
