//! Decides when a node gives up on a block that its peers should have, but do not supply.

use quorate_types::Height;
use std::time::{Duration, Instant};

/// A node gives up on its next block once no peer has supplied it for this long. A peer that has the block may be
/// restarting, or may pause the repair of its own copy for ten minutes.
pub(super) const GIVE_UP_AFTER: Duration = Duration::from_mins(15);
/// The time for which an observation counts. It bridges rounds in which a peer answers late, and spaces the requests
/// for a block that has been given up.
const VALID_FOR: Duration = Duration::from_mins(1);

/// The wait for the node's next block.
#[derive(Default)]
pub(super) struct MissingBlock(Option<Wait>);

struct Wait {
    height: Height,
    since: Instant,
    /// The last time at which enough peers were ahead.
    noted_at: Instant,
    /// The last time after the wait at which a request to all peers failed.
    given_up_at: Option<Instant>,
}

impl MissingBlock {
    /// Notes that a block is missing although enough peers are ahead. When the wait is over, `is_supplied` must ask
    /// them for it, because the node may be stuck for a reason of its own. The wait then starts again.
    pub(super) fn note(&mut self, height: Height, now: Instant, is_supplied: impl FnOnce() -> bool) {
        let is_recent = |at: Instant| now.duration_since(at) <= VALID_FOR;
        self.0.take_if(|wait| wait.height != height || !is_recent(wait.noted_at));
        let wait = self.0.get_or_insert(Wait { height, since: now, noted_at: now, given_up_at: None });
        wait.noted_at = now;
        if now.duration_since(wait.since) < GIVE_UP_AFTER || wait.given_up_at.is_some_and(is_recent) {
            return;
        }
        if is_supplied() {
            self.0 = None;
        } else {
            wait.given_up_at = Some(now);
        }
    }

    /// Checks whether the node has given up on the block at this height.
    pub(super) fn is_given_up(&self, height: Height) -> bool {
        self.0.as_ref().is_some_and(|wait| wait.height == height && wait.given_up_at.is_some())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_block_is_given_up_only_after_an_uninterrupted_wait_and_a_last_request() {
        let (start, mut block) = (Instant::now(), MissingBlock::default());
        // Notes the block in each of the minutes, and returns whether it is then given up.
        let mut note = |height, minutes: std::ops::RangeInclusive<u64>, is_supplied| {
            for minute in minutes {
                block.note(Height(height), start + Duration::from_mins(minute), || is_supplied);
            }
            block.is_given_up(Height(height))
        };
        assert!(!note(5, 0..=14, false));
        assert!(note(5, 15..=15, false));
        assert!(note(5, 16..=16, true), "the peers are not asked again at once");
        assert!(!note(5, 17..=17, true), "a peer has the block");
        assert!(!note(5, 18..=32, false), "the wait has started again");
        assert!(!note(5, 34..=48, false), "too few peers were ahead for two minutes");
        assert!(!note(6, 49..=63, false), "the tip has advanced");
        assert!(note(6, 64..=64, false));
        assert!(!block.is_given_up(Height(7)));
    }
}
