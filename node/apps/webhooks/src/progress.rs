//! The cursors and status of all webhook targets (receivers), and the file `data/webhooks.json` that stores them.

use crate::target::Target;
use quorate_input::FileKind;
use quorate_platform::files::{read_optional, replace};
use quorate_platform::{ErrorContext, PlatformError};
use quorate_rpc_types::search::Cursor;
use quorate_types::{ChainId, Height, TimestampMs};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

/// The reason why a target receives nothing until the operator resumes it, or its missing blocks are
/// restored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
#[serde(tag = "reason", rename_all = "snake_case")]
pub enum Stop {
    /// The receiver responded with 410 Gone.
    #[error("the receiver responded with 410 Gone. Run `quorate webhook resume` or `quorate webhook remove`")]
    Gone,
    /// The node no longer has blocks that the target has not received.
    #[error(
        "blocks {from} to {to} were pruned or skipped by state sync before their events were delivered. Fetch those \
         events from an archive node, and then run `quorate webhook resume` with --since {to}"
    )]
    BlocksLost {
        /// The first missing block.
        from: Height,
        /// The last missing block.
        to: Height,
    },
    /// The webhook target's start cursor (`since`) is a position in another chain, such as the one before a
    /// disaster recovery.
    #[error(
        "its start position belongs to another chain. Run `quorate webhook resume` with --since 0 to deliver this \
         chain from its start"
    )]
    OtherChain,
}

impl Stop {
    /// Returns the reason as a metric label.
    pub const fn label(self) -> &'static str {
        match self {
            Self::Gone => "gone",
            Self::BlocksLost { .. } => "blocks_lost",
            Self::OtherChain => "other_chain",
        }
    }
}

/// The oldest event that a target has not accepted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pending {
    /// The event's position in the chain.
    pub cursor: Cursor,
    /// The timestamp of the event's block, in Unix milliseconds.
    pub timestamp_ms: TimestampMs,
}

/// The state of delivery to one target.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Progress {
    /// The `since` setting (the start cursor) with which delivery started.
    since: Cursor,
    /// The `revision` setting with which delivery started. The operator changes that number to restart
    /// delivery.
    revision: u64,
    /// The position up to which the receiver has accepted all matching events.
    pub cursor: Cursor,
    /// The event that is being delivered, or `None` if no matching event is known to wait.
    pub pending: Option<Pending>,
    /// The number of attempts that have failed since the last success.
    pub failures: u32,
    /// The cause of the last failure, if no attempt has succeeded since.
    pub last_error: Option<String>,
    /// The reason why delivery has stopped, if it has.
    pub stopped: Option<Stop>,
}

impl Progress {
    /// Returns the saved progress `known` if it still applies to the webhook target's settings, or else the
    /// state at the target's start position.
    pub(crate) fn for_target(target: &Target, chain: ChainId, known: Option<Self>) -> Self {
        let settings = target.settings();
        let mut progress = known.filter(|known| known.is_of(target)).unwrap_or(Self {
            since: settings.since,
            revision: settings.revision,
            cursor: settings.since,
            pending: None,
            failures: 0,
            last_error: None,
            stopped: None,
        });
        // Only the receiver's 410 Gone survives a restart. Lost blocks are detected again if they are still missing, so
        // delivery resumes by itself once the ledger is restored.
        progress.stopped = progress.stopped.filter(|stop| *stop == Stop::Gone);
        if settings.chain_id.is_some_and(|id| id != chain) {
            progress.stopped = Some(Stop::OtherChain);
        }
        progress
    }

    /// Returns whether this progress started from the target's current `since` and `revision`.
    pub fn is_of(&self, target: &Target) -> bool {
        (self.since, self.revision) == (target.settings().since, target.settings().revision)
    }

    /// Returns the first block that may contain an undelivered event.
    pub fn next_block(&self) -> Height {
        let height = self.cursor.height.0;
        // A cursor with an index is inside its block, and one without is after it. The first block has height 1.
        Height(if self.cursor.index.is_some() { height.max(1) } else { height.saturating_add(1) })
    }

    /// Returns the number of blocks up to `height` that are not completely delivered.
    pub fn lag_blocks(&self, height: Height) -> u64 {
        height.0.saturating_add(1).saturating_sub(self.next_block().0)
    }

    /// Returns the age of the oldest undelivered event in seconds, or 0 if there is none.
    pub fn lag_seconds(&self, now: TimestampMs) -> u64 {
        self.pending.map_or(0, |pending| now.0.saturating_sub(pending.timestamp_ms.0) / 1_000)
    }
}

/// The content of `data/webhooks.json`. A running node saves it about once a second while it changes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SavedProgress {
    /// The chain to which the cursors refer.
    pub chain_id: ChainId,
    /// The node's last durable block.
    pub height: Height,
    /// The progress of each target, by name.
    pub webhooks: BTreeMap<String, Progress>,
}

impl SavedProgress {
    /// Returns the path of the file in a node's directory.
    pub fn path(home: &Path) -> PathBuf {
        home.join("data/webhooks.json")
    }

    /// Reads the file in a node's directory. Returns `None` if it does not exist or belongs to another chain.
    ///
    /// # Errors
    /// Fails if the file cannot be read or is damaged.
    pub fn load(home: &Path, chain: ChainId) -> Result<Option<Self>, PlatformError> {
        let path = Self::path(home);
        let Some(text) = read_optional(&path, FileKind::CONFIG)? else { return Ok(None) };
        let saved: Self =
            serde_json::from_str(&text).map_err(|error| PlatformError::in_file(&path, error))?;
        Ok(Some(saved).filter(|saved| saved.chain_id == chain))
    }

    /// Replaces the file atomically and durably.
    pub(crate) fn save(&self, home: &Path) -> Result<(), PlatformError> {
        let path = Self::path(home);
        let json = serde_json::to_vec_pretty(self).map_err(|error| PlatformError::in_file(&path, error))?;
        replace(&path, &json)
    }
}
