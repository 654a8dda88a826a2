//! What others see of the bases.

use super::manifest_file::BaseId;
use quorate_types::Height;
use std::collections::BTreeMap;
use std::time::{Duration, Instant};

/// Long work on a base.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Task {
    /// It is made from the one before and the journal.
    Making,
    /// Its ranges, or the damaged ones, come from peers.
    Fetching,
    /// It is read back, before it counts.
    Checking,
    /// The store is made from it.
    Loading,
}

impl Task {
    /// As log and API call it.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Making => "making",
            Self::Fetching => "fetching",
            Self::Checking => "checking",
            Self::Loading => "loading",
        }
    }
}

/// How far that is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Work {
    /// What is done.
    pub task: Task,
    /// The base's height.
    pub height: Height,
    /// Bytes so far.
    pub done: u64,
    /// Bytes in all.
    pub total: u64,
    pub(super) began: Instant,
    /// When the log heard of it last.
    pub(super) told: Instant,
}

impl Work {
    /// Bytes a second so far.
    #[must_use]
    pub fn rate(&self) -> u64 {
        (self.done as f64 / self.began.elapsed().as_secs_f64().max(0.001)) as u64
    }

    /// How long the rest takes at that rate; `None` before the first bytes.
    #[must_use]
    pub fn left(&self) -> Option<Duration> {
        let rate = self.rate();
        (rate > 0).then(|| Duration::from_secs(self.total.saturating_sub(self.done).div_ceil(rate)))
    }
}

/// The bases of a ledger, and what is done with them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct BaseStatus {
    /// Ascending, each with what is damaged of it.
    pub bases: Vec<(BaseId, Option<String>)>,
    /// What is under way.
    pub work: Option<Work>,
    /// Why what is due cannot be done.
    pub waits: Option<String>,
    /// Peers that failed the last transfer, and how.
    pub blamed: BTreeMap<String, String>,
}
