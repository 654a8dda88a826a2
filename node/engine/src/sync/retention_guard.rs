//! Decides whether state transfer may delete this node's blocks.
//!
//! A node that continues from a peer's state snapshot loses all blocks below it. It may do so in three cases:
//!
//! - Its retention settings no longer cover any block that it has.
//! - It has no blocks, and cannot obtain the first one.
//! - Its operator has agreed, and it cannot obtain its next block or has not caught up since it started with an empty ledger.

use quorate_config::Retention;
use quorate_types::{Height, TimestampMs};

/// A block's height and time.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Point {
    pub(crate) height: Height,
    pub(crate) time: TimestampMs,
}

/// The facts that decide whether state sync may delete this node's blocks.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Situation {
    /// The node's last block, or genesis.
    pub(crate) tip: Point,
    /// A height and a time that the chain has certainly reached.
    pub(crate) chain: Point,
    /// Whether no peer delivers the node's next block, and enough trusted ones have pruned it or the node has given up on it.
    pub(crate) is_stranded: bool,
    /// Whether the node started with an empty ledger and has not caught up since.
    pub(crate) is_joining: bool,
}

impl Situation {
    /// Raises the tip to include the blocks that the node has moved aside after damage to its journal, and can still
    /// restore (rule R71 in `docs/internals/protocol.md`). `last` is an upper bound on their height and time.
    pub(crate) fn with_set_aside(self, last: Option<(Height, TimestampMs)>) -> Self {
        let Some((height, time)) = last else { return self };
        Self { tip: Point { height, time: time.max(self.tip.time) }, is_joining: false, ..self }
    }
}

/// Checks whether state transfer may delete the node's blocks.
pub(crate) fn permits(retention: &Retention, situation: Situation) -> bool {
    let Situation { tip, chain, is_stranded, is_joining } = situation;
    let by_count = retention.upkeep.retain_blocks;
    let by_time = retention.upkeep.retain_time;
    let blocks = chain.height.0.saturating_sub(tip.height.0);
    let age_ms = chain.time.0.saturating_sub(tip.time.0);
    let is_expired = !retention.upkeep.is_archive()
        && by_count.is_none_or(|retained| blocks >= retained)
        && by_time.is_none_or(|retained| u128::from(age_ms) > retained.as_millis());
    let has_nothing_to_lose = tip.height == Height::ZERO && is_stranded;
    let is_agreed = retention.may_discard_retained && (is_stranded || is_joining);
    retention.state_transfer && (is_expired || has_nothing_to_lose || is_agreed)
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_config::ConfigFile;

    const HOUR_MS: u64 = 3_600_000;

    /// A node at height 100 that is 1,000 blocks and two hours behind.
    const BEHIND: Situation = Situation {
        tip: Point { height: Height(100), time: TimestampMs(HOUR_MS) },
        chain: Point { height: Height(1_100), time: TimestampMs(3 * HOUR_MS) },
        is_stranded: false,
        is_joining: false,
    };
    const STRANDED: Situation = Situation { is_stranded: true, ..BEHIND };

    fn retention(blocks: Option<u64>, time: Option<&str>, state_transfer: Option<bool>) -> Retention {
        let mut settings = ConfigFile::default();
        (settings.retain_blocks, settings.retain_time) = (blocks, time.map(str::to_owned));
        settings.state_transfer = state_transfer;
        settings.retention().unwrap()
    }

    #[test]
    fn blocks_are_given_up_only_when_every_setting_has_expired() {
        for (blocks, time, expired) in [
            (Some(1_000), None, true),
            (Some(1_001), None, false),
            (None, Some("119min"), true),
            (None, Some("2h"), false),
            (Some(1), Some("10y"), false),
            (Some(5_000), Some("1s"), false),
            (None, None, false),
        ] {
            for situation in [BEHIND, STRANDED] {
                assert_eq!(
                    permits(&retention(blocks, time, None), situation),
                    expired,
                    "{blocks:?} {time:?}"
                );
            }
        }
        assert!(!permits(&retention(Some(1), None, Some(false)), STRANDED));
    }

    #[test]
    fn the_operators_agreement_applies_only_when_there_is_no_other_way_or_no_history() {
        for agreed in [retention(None, None, Some(true)), retention(None, Some("10y"), Some(true))] {
            let joining = Situation { is_joining: true, ..BEHIND };
            assert_eq!(
                [BEHIND, STRANDED, joining].map(|situation| permits(&agreed, situation)),
                [false, true, true]
            );
        }
    }

    #[test]
    fn r71_blocks_that_were_set_aside_are_given_up_like_any_others() {
        let genesis = Point { height: Height::ZERO, time: TimestampMs(0) };
        let rewound = Situation { tip: genesis, is_joining: true, ..STRANDED }
            .with_set_aside(Some((BEHIND.tip.height, BEHIND.tip.time)));
        for (blocks, time, expired) in [
            (Some(1_000), None, true),
            (Some(1_001), None, false),
            (None, Some("119min"), true),
            (None, Some("2h"), false),
        ] {
            assert_eq!(permits(&retention(blocks, time, None), rewound), expired, "{blocks:?} {time:?}");
        }
        let agreed = retention(None, None, Some(true));
        assert!(permits(&agreed, rewound));
        assert!(!permits(&agreed, Situation { is_stranded: false, ..rewound }));
    }

    #[test]
    fn a_new_node_fetches_the_blocks_that_it_should_keep_if_a_peer_has_them() {
        let keeps = retention(None, Some("10y"), None);
        let genesis = Point { height: Height::ZERO, ..BEHIND.tip };
        assert!(!permits(&keeps, Situation { tip: genesis, is_joining: true, ..BEHIND }));
        assert!(permits(&keeps, Situation { tip: genesis, ..STRANDED }));
    }
}
