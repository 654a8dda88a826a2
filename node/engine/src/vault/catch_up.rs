//! Decides whether the node has caught up with the chain, so that its private data vault may serve records
//! (P16, P22).
//!
//! A node that starts from an old backup must not serve a record that has been erased since. It therefore trusts its own
//! height only after it has compared it with those of its peers.

use crate::network::peer_status::is_recent;
use quorate_rpc::NodeStatus;
use quorate_types::Height;
use quorate_types::quorum::Quorum;
use std::time::{Duration, Instant};

/// A node that has caught up may trail its peers by this many blocks, as it does under load.
const TRAILING_BLOCKS: u64 = 32;
/// A node that has caught up must reach a height of its peers within this time, however few blocks it lacks.
const TRAILING_TIME: Duration = Duration::from_secs(10);
/// The time for further peers to respond after the first one, which may itself be behind.
const MORE_PEERS_TIME: Duration = Duration::from_secs(3);

/// A summary of the peers' recently reported heights, from which the node decides whether it has caught up.
#[derive(Clone, Copy, Debug)]
pub(super) struct PeerHeights {
    /// The height to reach, or `None` if no peer responds. One peer cannot raise it while another one responds.
    target: Option<Height>,
    /// Whether a quorum of the validators has responded, counting this node.
    has_quorum: bool,
    /// Whether the node is fetching blocks, or has not reached its trusted checkpoint (the epoch given with
    /// `--trust`).
    is_fetching: bool,
}

impl PeerHeights {
    pub(super) fn of(status: &NodeStatus) -> Self {
        // `said` is a peer's latest response to a status request.
        let responding = status.peers.iter().filter_map(|peer| {
            Some((peer.validator, peer.said.as_ref().filter(|reported| is_recent(reported))?.height))
        });
        let own = usize::from(status.me.is_some());
        let validators = own + responding.clone().filter(|(validator, _)| validator.is_some()).count();
        // The status has no validators before its first update.
        let has_quorum =
            !status.validators.is_empty() && validators >= Quorum::of(status.validators.len()).q();
        let lowest = responding.map(|(_, height)| height).min();
        let target = if own == 1 && status.validators.len() == 1 {
            Some(Height::ZERO)
        } else {
            // `highest` is this node's own height or one that f + 1 validators report, so no single peer can inflate it.
            lowest.map(|lowest| lowest.max(status.highest))
        };
        Self { target, has_quorum, is_fetching: status.catching_up }
    }
}

/// The state of the decision whether the node has caught up enough to serve private records.
#[derive(Debug, Default)]
pub(super) struct CatchUp {
    is_current: bool,
    /// The time since which peers have responded without a break.
    responding_since: Option<Instant>,
    /// A height of the peers that the node lacks, and the time when that was first seen.
    trailing: Option<(Height, Instant)>,
}

impl CatchUp {
    /// Returns whether a node at the height `tip` is current. After falling behind, it must catch up completely.
    pub(super) fn is_current(&mut self, seen: PeerHeights, tip: Height, now: Instant) -> bool {
        self.responding_since = seen.target.and(self.responding_since.or(Some(now)));
        let Some(target) = seen.target else { return self.is_current };
        let unreached = self.trailing.filter(|(height, _)| *height > tip);
        self.trailing = (target > tip).then(|| unreached.unwrap_or((target, now)));
        let has_passed = |time, since: Instant| now.saturating_duration_since(since) >= time;
        self.is_current = if self.is_current {
            target.0.saturating_sub(tip.0) <= TRAILING_BLOCKS
                && !self.trailing.is_some_and(|(_, since)| has_passed(TRAILING_TIME, since))
        } else {
            let has_waited = self.responding_since.is_some_and(|since| has_passed(MORE_PEERS_TIME, since));
            (seen.has_quorum || has_waited) && tip >= target && !seen.is_fetching
        };
        self.is_current
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runtime::clock::now;
    use quorate_rpc::Presence;
    use quorate_rpc_client::types::node::PeerSaid;
    use quorate_rpc_client::types::node::PeerView;
    use quorate_types::{PublicKey, TimestampMs, ValidatorIndex};

    /// Returns whether the node counts as caught up after each step, which is a time in seconds, the peers'
    /// reports and the node's own height.
    fn verdicts<const N: usize>(steps: [(u64, PeerHeights, u64); N]) -> [bool; N] {
        let mut catch_up = CatchUp::default();
        let start = Instant::now();
        steps.map(|(at, seen, tip)| catch_up.is_current(seen, Height(tip), start + Duration::from_secs(at)))
    }

    const NOBODY: PeerHeights = PeerHeights { target: None, has_quorum: false, is_fetching: false };

    const fn quorum(height: u64) -> PeerHeights {
        PeerHeights { target: Some(Height(height)), has_quorum: true, is_fetching: false }
    }

    #[test]
    fn p22_an_old_backup_is_not_current_before_it_has_reached_its_peers() {
        let fetching = PeerHeights { is_fetching: true, ..quorum(9) };
        let steps =
            [(0, NOBODY, 5), (99, NOBODY, 5), (99, quorum(9), 8), (99, fetching, 9), (99, quorum(9), 9)];
        assert_eq!(verdicts(steps), [false, false, false, false, true]);
    }

    #[test]
    fn the_first_peer_to_respond_is_not_trusted_at_once() {
        let lone = PeerHeights { has_quorum: false, ..quorum(5) };
        assert_eq!(verdicts([(0, lone, 5), (2, quorum(9), 5), (4, quorum(9), 5)]), [false; 3]);
        assert_eq!(verdicts([(0, lone, 5), (2, lone, 5), (3, lone, 5)]), [false, false, true]);
    }

    #[test]
    fn a_current_node_may_trail_briefly_and_then_must_catch_up_completely() {
        let steps = [(0, 5, 5), (1, 37, 5), (2, 38, 5), (3, 38, 37), (4, 38, 38)];
        let steps = steps.map(|(at, target, tip)| (at, quorum(target), tip));
        assert_eq!(verdicts(steps), [true, true, false, false, true]);
        let steps = [(0, 5, 5), (1, 7, 5), (9, 9, 7), (18, 9, 8), (19, 9, 8)];
        let steps = steps.map(|(at, target, tip)| (at, quorum(target), tip));
        assert_eq!(verdicts(steps), [true, true, true, true, false]);
        assert_eq!(verdicts([(0, quorum(5), 5), (99, NOBODY, 5)]), [true, true]);
    }

    #[test]
    fn the_target_ignores_outdated_reports_and_a_single_high_one() {
        let peer = |height, at_ms| PeerView {
            network: PublicKey([0; 32]),
            validator: None,
            said: Some(PeerSaid {
                at_ms,
                height: Height(height),
                version: String::new(),
                round_trip_us: 0,
                clock_ahead_ms: 0,
            }),
        };
        let target = |validators, me: Option<u16>, highest, peers| {
            let validators = vec![Presence::default(); validators];
            let me = me.map(ValidatorIndex);
            let highest = Height(highest);
            PeerHeights::of(&NodeStatus { validators, me, highest, peers, ..NodeStatus::default() }).target
        };
        let outdated = peer(1, TimestampMs(0));
        assert_eq!(target(0, None, 0, vec![]), None);
        assert_eq!(target(4, Some(0), 5, vec![outdated.clone()]), None);
        assert_eq!(target(1, None, 5, vec![]), None);
        assert_eq!(target(1, Some(0), 5, vec![peer(u64::MAX, now())]), Some(Height::ZERO));
        assert_eq!(
            target(4, None, 5, vec![outdated, peer(7, now()), peer(u64::MAX, now())]),
            Some(Height(7))
        );
        assert_eq!(target(4, None, 9, vec![peer(7, now())]), Some(Height(9)));
    }
}
