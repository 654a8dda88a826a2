//! The state of the backfill, which fetches the old blocks that a state transfer has skipped. The snapshot thread keeps
//! it while it does other work.

use quorate_ledger::Backfill;
use quorate_p2p::NetworkKey;
use std::collections::BTreeMap;
use std::time::{Duration, Instant};

/// The state of the backfill.
#[derive(Default)]
pub(super) enum Backfilling {
    /// The ledger has not been checked for missing blocks yet.
    #[default]
    Unchecked,
    Running(Box<Running>),
    /// The ledger has all blocks that it should have.
    NotNeeded,
}

pub(super) struct Running {
    pub(super) backfill: Backfill,
    /// The time that each validator has taken for its responses. The one with the least is asked first, so a slow
    /// validator takes no more time than any other.
    pub(super) waited: BTreeMap<NetworkKey, Duration>,
    /// The time since which no peer has supplied the next block.
    pub(super) blocked_since: Option<Instant>,
    /// Whether enough blocks are fetched to justify the restart that adds them to the ledger.
    pub(super) is_worth_restart: bool,
}
