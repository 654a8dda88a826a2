//! Decides whether the primary should propose a non-full block while an earlier one is still uncommitted.
//!
//! If the network limits a commit, a second block does not delay the first, and its transactions
//! wait less. If the CPU limits it, both blocks take twice as long. For distant validators, the
//! measured round trip distinguishes the two cases. Otherwise, the primary tries pipelining and
//! measures its commit latency.

/// The round trip time from which validators count as distant, in milliseconds.
const DISTANT_MS: u64 = 4;

/// Returns the time between two proposals if the validators are distant.
///
/// The proposals are spread over the window (the heights that may be in flight), with one height to spare. A
/// commit takes three one-way delays, and the rest of its latency is processing. At most two blocks are in
/// that part at once, so busy processors get fewer and larger blocks.
pub(super) fn distant_wait_ms(latency_ms: u64, round_trip_ms: u64, window: u64) -> Option<u64> {
    let network_ms = round_trip_ms.saturating_add(round_trip_ms / 2);
    let spread_ms = latency_ms.max(network_ms).div_ceil(window.saturating_sub(1).max(2));
    (round_trip_ms >= DISTANT_MS).then(|| spread_ms.max(latency_ms.saturating_sub(network_ms) / 2))
}

/// The number of commits for which pipelining is suspended after it has increased latency.
const SUSPENDED_COMMITS: u32 = 64;

/// The recent commit latencies from which the primary decides whether to pipeline blocks.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct PipelineLatencies {
    /// The commit latency of the last block that was in flight alone, in milliseconds.
    unpipelined_ms: Option<u64>,
    /// Whether the next block to be committed was in flight with its parent.
    has_followed: bool,
    /// The number of commits until pipelining is tried again, or 0 if it is active.
    suspended_for: u32,
}

impl PipelineLatencies {
    /// Records the latency from a block's acceptance to its commit. `is_followed` is whether its
    /// child is already in flight.
    pub(super) fn committed(&mut self, latency_ms: u64, is_followed: bool) {
        self.suspended_for = self.suspended_for.saturating_sub(1);
        let was_alone = !self.has_followed && !is_followed;
        self.has_followed = is_followed;
        if was_alone {
            self.unpipelined_ms = Some(latency_ms);
        } else if self
            .unpipelined_ms
            .is_none_or(|unpipelined_ms| latency_ms > unpipelined_ms + unpipelined_ms / 5)
        {
            // With two blocks in flight, a transaction waits for a quarter of a commit instead of
            // half. A commit that takes a fifth longer cancels that gain.
            self.suspended_for = SUSPENDED_COMMITS;
        }
    }

    /// Returns how long a non-full batch waits behind an uncommitted block, given the last commit
    /// latency. With pipelining, it is half that latency, which keeps two or three blocks in
    /// flight. Otherwise, the batch waits for the commit, for at most four times the latency.
    pub(super) const fn wait_ms(self, latency_ms: u64) -> u64 {
        if self.suspended_for == 0 { latency_ms / 2 } else { latency_ms.saturating_mul(4) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn distant_validators_fill_the_window_unless_processing_is_slow() {
        assert_eq!(distant_wait_ms(100, DISTANT_MS - 1, 8), None);
        assert_eq!(distant_wait_ms(238, 150, 8), Some(34));
        assert_eq!(distant_wait_ms(0, 140, 8), Some(30), "before the first commit");
        assert_eq!(distant_wait_ms(425, 150, 8), Some(100));
        assert_eq!(distant_wait_ms(230, 150, 1), Some(115));
    }

    #[test]
    fn blocks_overlap_while_that_slows_no_commit_and_it_is_tried_again() {
        let mut overlap = PipelineLatencies::default();
        overlap.committed(100, false);
        for _ in 0..10 {
            overlap.committed(120, true);
            assert_eq!(overlap.wait_ms(100), 50);
        }
        overlap.committed(121, false);
        for _ in 0..SUSPENDED_COMMITS {
            assert_eq!(overlap.wait_ms(100), 400);
            overlap.committed(200, false);
        }
        overlap.committed(240, true);
        assert_eq!(overlap.wait_ms(100), 50, "it is compared with what a block takes now");
    }
}
