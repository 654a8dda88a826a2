//! Whether blocks that are not full should be in flight together.
//!
//! Where a commit waits for the wire, a second block costs the first nothing, and its transactions wait less. Where it waits for the
//! processor, both take twice as long. So the primary tries it, and looks at what its commits take.

/// Commits for which blocks go one by one, once overlapping has cost more than it saves; then it is tried again.
const ONE_BY_ONE_FOR: u32 = 64;

/// What the last commits have shown.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Overlap {
    /// What the last block took that was in flight alone.
    alone_ms: Option<u64>,
    /// Whether the next block to be committed was in flight with its parent.
    has_followed: bool,
    /// Commits until it is tried again.
    held_for: u32,
}

impl Overlap {
    /// A block was committed so long after it was accepted; `is_followed`: its child is in flight.
    pub(super) fn committed(&mut self, latency_ms: u64, is_followed: bool) {
        self.held_for = self.held_for.saturating_sub(1);
        let was_alone = !self.has_followed && !is_followed;
        self.has_followed = is_followed;
        if was_alone {
            self.alone_ms = Some(latency_ms);
        } else if self.alone_ms.is_none_or(|alone_ms| latency_ms > alone_ms + alone_ms / 5) {
            // With two in flight a transaction waits for a quarter of a commit instead of a half: a fifth more undoes that.
            self.held_for = ONE_BY_ONE_FOR;
        }
    }

    /// How long a batch waits behind a block in flight, if the last commit took so long: half of that, so that two or three are in
    /// flight; or until the commit, unless that is long overdue.
    pub(super) const fn wait_ms(self, latency_ms: u64) -> u64 {
        if self.held_for == 0 { latency_ms / 2 } else { latency_ms.saturating_mul(4) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn blocks_overlap_while_that_slows_no_commit_and_it_is_tried_again() {
        let mut overlap = Overlap::default();
        overlap.committed(100, false);
        for _ in 0..10 {
            overlap.committed(120, true);
            assert_eq!(overlap.wait_ms(100), 50);
        }
        overlap.committed(121, false);
        for _ in 0..ONE_BY_ONE_FOR {
            assert_eq!(overlap.wait_ms(100), 400);
            overlap.committed(200, false);
        }
        overlap.committed(240, true);
        assert_eq!(overlap.wait_ms(100), 50, "it is compared with what a block takes now");
    }
}
