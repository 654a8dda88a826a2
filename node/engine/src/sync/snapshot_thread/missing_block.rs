//! Decides when a node gives up on a block that its peers should have, but do not supply.
//!
//! A round is one request to all peers for their offers of state snapshots, which show whether they are ahead.

use quorate_types::Height;
use std::time::{Duration, Instant};

/// A node gives up on its next block once no peer has supplied it for this long. A peer that has the block may be
/// restarting, or may pause the repair of its own copy for ten minutes.
pub(super) const GIVE_UP_AFTER: Duration = Duration::from_mins(15);
/// The wait ends once too few peers have been ahead for this long. A single round can miss a peer that answers late.
const FEW_PEERS_TIMEOUT: Duration = Duration::from_mins(1);
/// The interval between two requests to all peers for a block that has been given up.
const ASK_AGAIN_AFTER: Duration = Duration::from_mins(5);

/// The wait for the node's next block.
#[derive(Default)]
pub(super) struct MissingBlock(Option<Wait>);

struct Wait {
    height: Height,
    since: Instant,
    /// The time since which every round has found too few peers ahead.
    few_peers_since: Option<Instant>,
    /// The last time after the wait at which a request to all peers failed.
    given_up_at: Option<Instant>,
}

impl MissingBlock {
    /// Notes that a block is missing although enough peers are ahead. When the wait is over, `is_supplied` must ask
    /// them for it, because the node may be stuck for a reason of its own. The wait then starts again.
    pub(super) fn note(&mut self, height: Height, now: Instant, is_supplied: impl FnOnce() -> bool) {
        self.0.take_if(|wait| wait.height != height);
        let wait =
            self.0.get_or_insert(Wait { height, since: now, few_peers_since: None, given_up_at: None });
        wait.few_peers_since = None;
        if now < wait.given_up_at.map_or(wait.since + GIVE_UP_AFTER, |at| at + ASK_AGAIN_AFTER) {
            return;
        }
        if is_supplied() {
            self.0 = None;
        } else {
            wait.given_up_at = Some(now);
        }
    }

    /// Notes a round in which too few peers were ahead.
    pub(super) fn note_few_peers(&mut self, now: Instant) {
        self.0.take_if(|wait| now >= *wait.few_peers_since.get_or_insert(now) + FEW_PEERS_TIMEOUT);
    }

    /// Checks whether the node has given up on the block at this height.
    pub(super) fn is_given_up(&self, height: Height) -> bool {
        self.0.as_ref().is_some_and(|wait| wait.height == height && wait.given_up_at.is_some())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// What the node observes in one round.
    #[derive(Clone, Copy)]
    enum Round {
        /// Enough peers are ahead, and none supplies block 5.
        Missing,
        /// The same, but a peer supplies the block if it is asked.
        Supplied,
        /// Another block is missing.
        Other,
        TooFewAhead,
    }
    use Round::{Missing, Other, Supplied, TooFewAhead};

    /// Returns whether block 5, which is missing in minute 0, is given up after further rounds in these minutes.
    fn is_given_up(rounds: &[(u64, Round)]) -> bool {
        let start = Instant::now();
        let mut block = MissingBlock::default();
        for (minute, round) in std::iter::once(&(0, Missing)).chain(rounds) {
            let now = start + Duration::from_mins(*minute);
            match round {
                Missing => block.note(Height(5), now, || false),
                Supplied => block.note(Height(5), now, || true),
                Other => block.note(Height(6), now, || false),
                TooFewAhead => block.note_few_peers(now),
            }
        }
        block.is_given_up(Height(5))
    }

    #[test]
    fn a_block_is_given_up_only_after_the_wait_and_a_last_request() {
        assert!(!is_given_up(&[(14, Missing)]));
        assert!(is_given_up(&[(15, Missing)]));
        assert!(!is_given_up(&[(15, Supplied), (16, Missing), (30, Missing)]), "the wait starts again");
        assert!(!is_given_up(&[(14, Other), (15, Missing)]));
        assert!(is_given_up(&[(15, Missing), (19, Supplied)]), "the peers are not asked again at once");
        assert!(!is_given_up(&[(15, Missing), (20, Supplied)]));
    }

    #[test]
    fn the_wait_ends_only_if_too_few_peers_are_ahead_for_a_minute() {
        assert!(is_given_up(&[(1, TooFewAhead), (2, Missing), (3, TooFewAhead), (15, Missing)]));
        assert!(!is_given_up(&[(1, TooFewAhead), (2, TooFewAhead), (15, Missing)]));
        assert!(!is_given_up(&[(15, Missing), (16, TooFewAhead), (17, TooFewAhead)]));
    }
}
