//! Decides when a node gives up on a block that its peers should have, but do not supply.

use quorate_types::Height;
use std::time::{Duration, Instant};

/// A node gives up on its next block once no peer has supplied it for this long. A peer that has the block may be
/// restarting, or may pause the repair of its own copy for ten minutes.
pub(super) const GIVE_UP_AFTER: Duration = Duration::from_mins(15);

/// The wait for the node's next block.
#[derive(Default)]
pub(super) struct MissingBlock {
    /// The block's height, and the time since which it has been missing without interruption.
    since: Option<(Height, Instant)>,
    is_given_up: bool,
}

impl MissingBlock {
    /// Records which block is missing although enough peers are ahead. When the wait is over, `is_supplied` must ask
    /// them for it, because the node may be stuck for a reason of its own. The wait then starts again.
    pub(super) fn update(
        &mut self,
        missing: Option<Height>,
        now: Instant,
        is_supplied: impl FnOnce(Height) -> bool,
    ) {
        self.since.take_if(|(height, _)| Some(*height) != missing);
        self.is_given_up = false;
        let Some(height) = missing else { return };
        let (_, since) = *self.since.get_or_insert((height, now));
        if now.duration_since(since) < GIVE_UP_AFTER {
            return;
        }
        if is_supplied(height) {
            self.since = None;
        } else {
            self.is_given_up = true;
        }
    }

    pub(super) const fn is_given_up(&self) -> bool {
        self.is_given_up
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns whether the block is given up after these steps. Each has a minute, the missing height and whether a
    /// peer supplies that block on request.
    fn is_given_up(steps: &[(u64, Option<u64>, bool)]) -> bool {
        let (start, mut block) = (Instant::now(), MissingBlock::default());
        for (minute, height, is_supplied) in steps {
            block.update(height.map(Height), start + Duration::from_mins(*minute), |_| *is_supplied);
        }
        block.is_given_up()
    }

    #[test]
    fn a_block_is_given_up_only_after_an_uninterrupted_wait_and_a_last_request() {
        let (first, last) = ((0, Some(5), false), (15, Some(5), false));
        assert!(is_given_up(&[first, last]));
        assert!(!is_given_up(&[first, (14, Some(5), false)]));
        assert!(!is_given_up(&[first, (1, None, false), last]), "too few peers were ahead meanwhile");
        assert!(!is_given_up(&[first, (15, Some(6), false)]), "the tip has advanced");
        assert!(!is_given_up(&[first, last, (16, Some(5), true)]), "a peer has the block again");
        assert!(!is_given_up(&[first, (15, Some(5), true), (16, Some(5), false)]), "the wait starts again");
    }
}
