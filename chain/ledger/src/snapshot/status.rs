//! The status of the state snapshots, as reported to operators.

use super::manifest_file::SnapshotId;
use quorate_types::Height;
use std::collections::BTreeMap;
use std::time::{Duration, Instant};

/// A long-running task on a state snapshot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Task {
    /// The snapshot is being created from the previous snapshot and the journal.
    Making,
    /// The snapshot's ranges (chunks), or only its damaged ones, are being downloaded from peers.
    Fetching,
    /// The snapshot is being read back and verified before it is used.
    Checking,
    /// The state store is being rebuilt from the snapshot.
    Loading,
}

impl Task {
    /// Returns the task's name in logs and in the API.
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

/// The progress of a long-running task on a state snapshot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TaskProgress {
    /// The task that is in progress.
    pub task: Task,
    /// The snapshot's height.
    pub height: Height,
    /// Number of bytes processed so far.
    pub done: u64,
    /// Total number of bytes to process.
    pub total: u64,
    pub(super) began: Instant,
    /// The time of the last progress message in the log.
    pub(super) logged_at: Instant,
}

impl TaskProgress {
    /// Returns the average speed so far, in bytes per second.
    #[must_use]
    pub fn rate(&self) -> u64 {
        (self.done as f64 / self.began.elapsed().as_secs_f64().max(0.001)) as u64
    }

    /// Estimates the remaining time from the average speed. Returns `None` before any bytes have been
    /// processed.
    #[must_use]
    pub fn left(&self) -> Option<Duration> {
        let rate = self.rate();
        (rate > 0).then(|| Duration::from_secs(self.total.saturating_sub(self.done).div_ceil(rate)))
    }
}

/// A ledger's state snapshots, and the work that is in progress on them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SnapshotStatus {
    /// The snapshots in ascending order of height, each with a description of its damage if it has any.
    pub bases: Vec<(SnapshotId, Option<String>)>,
    /// The task that is in progress, if any.
    pub work: Option<TaskProgress>,
    /// The reason why due work on the state snapshots is delayed, if it is.
    pub waits: Option<String>,
    /// A report on the retained blocks that the ledger lacks below its first one, if there are any.
    pub missing_blocks: Option<String>,
    /// The peers that misbehaved or failed during the last state sync, each with the reason.
    pub blamed: BTreeMap<String, String>,
}
