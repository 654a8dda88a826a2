//! Derives waits and sizes from the measurements of this node's own links. No other node needs to agree with them.

use crate::messages::ValidatorKeys;
use quorate_p2p::{Link, Network, NetworkKey};
use quorate_types::quorum::Quorum;
use std::time::Duration;

/// The round-trip time from which a peer counts as distant.
pub(crate) const DISTANT: Duration = Duration::from_millis(4);
/// The block size that is allowed however little the network links to other validators have carried recently.
pub(crate) const SMALL_BLOCK_BYTES: usize = 256 * 1024;
/// The longest wait for transactions that are probably on their way.
const GRACE_AT_MOST: Duration = Duration::from_millis(400);
/// The factor by which the rate of gossip may exceed what the links' send windows carry per round trip, so that the
/// windows can grow. A factor of 1.4 already makes the traffic bursty.
const PACE_GAIN: f64 = 1.25;

/// This node's links to the other validators. A link that is stalled or not measured is left out.
pub(crate) struct ValidatorLinks {
    links: Vec<Link>,
    /// The number of validators that must have a transaction or a proposal, apart from this node. It
    /// completes a quorum if this node is a validator, and is 1 on an observer.
    needed: usize,
}

impl ValidatorLinks {
    pub(crate) fn of(network: &Network, validators: &ValidatorKeys) -> Self {
        let links = validators
            .keys()
            .iter()
            .filter_map(|key| network.link(*key))
            .filter(|link| !link.is_stalled)
            .collect();
        let is_validator = validators.index_of(network.present_key()).is_some();
        let needed = if is_validator { Quorum::of(validators.keys().len()).q() - 1 } else { 1 };
        Self { links, needed }
    }

    /// Returns the worst value among the `count` best links.
    fn of_best<T: Ord>(&self, count: usize, cost: impl Fn(&Link) -> T) -> Option<T> {
        let mut costs: Vec<_> = self.links.iter().map(cost).collect();
        costs.sort_unstable();
        costs.into_iter().take(count).next_back()
    }

    /// Returns the round-trip time to the slowest of the nearest validators that make a quorum, not counting
    /// queueing delay. Returns zero if it is unknown.
    pub(crate) fn round_trip(&self) -> Duration {
        self.of_best(self.needed, |link| link.base_round_trip).unwrap_or_default()
    }

    /// Returns how many bytes of transactions can be gossiped now without being queued.
    ///
    /// The room is normally that of the fullest link, so that all validators have the same transactions when a proposal
    /// lists them. But the links of a quorum may always fill half of their windows, so that a slow minority cannot hold
    /// up the others.
    pub(crate) fn room(&self) -> usize {
        let left = |window: u64, link: &Link| window.saturating_sub(link.outstanding_bytes);
        let Some(in_all) = self.links.iter().map(|link| left(link.window_bytes, link)).min() else {
            return usize::MAX;
        };
        let half_left = |link: &Link| std::cmp::Reverse(left(link.window_bytes / 2, link));
        let in_quorum = self.of_best(self.needed, half_left).map_or(u64::MAX, |worst| worst.0);
        usize::try_from(in_all.max(in_quorum)).unwrap_or(usize::MAX)
    }

    /// Returns the bytes per second at which clients' transactions may be gossiped, if the validators are distant. It is a little
    /// more than the windows of a quorum's links carry.
    pub(crate) fn pace(&self) -> Option<f64> {
        let rate = |link: &Link| link.window_bytes as f64 / link.round_trip.max(DISTANT).as_secs_f64();
        let slowest = self.of_best(self.needed, |link| std::cmp::Reverse(rate(link) as u64))?;
        (self.round_trip() >= DISTANT).then_some(slowest.0.max(1) as f64 * PACE_GAIN)
    }

    /// Returns the size above which a primary cuts its block, because backups that lack the transactions
    /// would take too long to fetch them. It is what the links have carried in half a second, but at least
    /// `SMALL_BLOCK_BYTES`. There is no limit unless the validators are distant.
    pub(crate) fn block_bytes(&self) -> usize {
        if self.round_trip() < DISTANT {
            return usize::MAX;
        }
        let per_second: u64 =
            self.links.iter().map(|link| link.sent_per_second.max(link.received_per_second)).sum();
        usize::try_from(per_second / 2).unwrap_or(usize::MAX).max(SMALL_BLOCK_BYTES)
    }
}

/// Returns how long to wait for a transaction that `peer` has named, before requesting it.
///
/// A proposal or an announcement overtakes gossip that is still queued, and routes differ in length.
pub(crate) fn grace(network: &Network, peer: NetworkKey) -> Duration {
    let Some(link) = network.link(peer).filter(|link| link.base_round_trip >= DISTANT) else {
        return Duration::ZERO;
    };
    // The wait is the one-way delay plus three times the current queueing delay.
    (link.base_round_trip / 2 + 3 * link.round_trip.saturating_sub(link.base_round_trip)).min(GRACE_AT_MOST)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn links(each: &[(u64, u64)]) -> ValidatorLinks {
        let link = |(round_trip_ms, outstanding_bytes): &(u64, u64)| Link {
            base_round_trip: Duration::from_millis(*round_trip_ms),
            outstanding_bytes: *outstanding_bytes,
            window_bytes: 1_000,
            received_per_second: 1_000 * outstanding_bytes,
            ..Link::default()
        };
        ValidatorLinks { links: each.iter().map(link).collect(), needed: 2 }
    }

    #[test]
    fn one_distant_validator_does_not_set_the_round_trip() {
        let round_trip = |each: &[(u64, u64)]| links(each).round_trip().as_millis();
        assert_eq!(
            [round_trip(&[(300, 0), (2, 0), (9, 0)]), round_trip(&[(300, 0), (2, 0)]), round_trip(&[])],
            [9, 300, 0]
        );
    }

    #[test]
    fn a_full_link_holds_gossip_back_only_while_the_others_are_busy() {
        let room = |outstanding: [u64; 3]| links(&outstanding.map(|bytes| (50, bytes))).room();
        assert_eq!([room([100, 200, 300]), room([600, 700, 1_000]), room([100, 200, 9_000])], [700, 0, 300]);
        assert_eq!((room([0, 1_000, 1_000]), links(&[]).room()), (0, usize::MAX));
    }

    #[test]
    fn only_distant_links_are_paced_and_a_slow_one_does_not_set_the_pace() {
        let pace = |round_trips: [u64; 3]| {
            let mut all = links(&round_trips.map(|ms| (ms, 0)));
            all.links.iter_mut().for_each(|link| link.round_trip = link.base_round_trip);
            all.pace()
        };
        assert_eq!([pace([125, 250, 4_000]), pace([1, 1, 250])], [Some(5_000.0), None]);
    }

    #[test]
    fn blocks_follow_the_throughput_of_distant_links() {
        assert_eq!(links(&[(50, 0); 3]).block_bytes(), SMALL_BLOCK_BYTES);
        assert_eq!(links(&[(50, 800); 3]).block_bytes(), 1_200_000);
        assert_eq!(links(&[(1, 0); 3]).block_bytes(), usize::MAX);
    }
}
