//! Notices that the chain, or this node alone, commits no blocks although it should.

use crate::messages::Progress;
use quorate_types::Height;
use std::time::{Duration, Instant};

/// A node that stays behind its peers for this long without a new block cannot vote.
const STUCK_AFTER: Duration = Duration::from_secs(2);

/// Tracks since when transactions have waited without any commit. A transaction that waits for an earlier nonce does not count,
/// nor does the minimum block interval.
#[derive(Default)]
pub(super) struct Stall {
    height: Height,
    since: Option<Instant>,
}

impl Stall {
    pub(super) fn poll(&mut self, progress: &Progress, now: Instant) -> Option<Instant> {
        if !progress.is_any_ready || progress.height != self.height {
            (self.height, self.since) = (progress.height, None);
        }
        if progress.is_any_ready {
            self.since.get_or_insert(now);
        }
        let interval = Duration::from_millis(progress.pacing.interval_ms);
        self.since.map(|since| since + interval).filter(|since| *since <= now)
    }
}

/// Tracks since when this node has been behind its peers at one height, for example because they have pruned its next block.
#[derive(Default)]
pub(super) struct Lag(Option<(Height, Instant)>);

impl Lag {
    pub(super) fn is_stuck(&mut self, height: Height, highest: Height, now: Instant) -> bool {
        self.0 = (highest > height).then(|| self.0.filter(|(at, _)| *at == height).unwrap_or((height, now)));
        self.0.is_some_and(|(_, since)| now.saturating_duration_since(since) >= STUCK_AFTER)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn r76_a_stall_begins_when_the_block_interval_has_ended() {
        let mut stall = Stall::default();
        let start = Instant::now();
        let mut progress = Progress { is_any_ready: true, ..Progress::default() };
        progress.pacing.interval_ms = 10_000;
        let at = |seconds| start + Duration::from_secs(seconds);
        assert_eq!([0, 9, 12].map(|seconds| stall.poll(&progress, at(seconds))), [None, None, Some(at(10))]);
        progress.height = Height(1);
        assert_eq!(stall.poll(&progress, at(13)), None);
    }

    #[test]
    fn a_node_is_stuck_only_while_it_stays_behind_at_one_height() {
        let mut lag = Lag::default();
        let start = Instant::now();
        let is_stuck = |(seconds, height, highest)| {
            lag.is_stuck(Height(height), Height(highest), start + Duration::from_secs(seconds))
        };
        let steps = [(0, 5, 5), (9, 5, 6), (10, 6, 9), (11, 6, 9), (12, 6, 9), (13, 9, 9)];
        assert_eq!(steps.map(is_stuck), [false, false, false, false, true, false]);
    }
}
