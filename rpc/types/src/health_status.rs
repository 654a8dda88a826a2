//! The verdict on a node's health, which health reports and responses about the latest state carry.

use serde::{Deserialize, Serialize};

/// The overall health of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum HealthStatus {
    /// The node is healthy, and all validators are voting.
    Ok,
    /// Something needs attention, such as an unreachable validator, but the node has not detected a loss of quorum.
    Degraded,
    /// Too few validators are reachable and voting, so this node sees no way to commit a block.
    NoQuorum,
    /// The node is behind the chain and is fetching blocks, or is still connecting to the validators.
    CatchingUp,
    /// The validator's vote log is incomplete, so it follows the chain without voting until its keys are rotated.
    RecordLost,
    /// The node has stopped participating in consensus.
    Halted,
}

impl HealthStatus {
    /// Returns whether the node commits no new blocks at present, so that its latest state may be out of date.
    #[must_use]
    pub const fn is_stale(self) -> bool {
        matches!(self, Self::NoQuorum | Self::CatchingUp | Self::Halted)
    }

    /// Returns the name of the status in JSON, such as `no_quorum`.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Ok => "ok",
            Self::Degraded => "degraded",
            Self::NoQuorum => "no_quorum",
            Self::CatchingUp => "catching_up",
            Self::RecordLost => "record_lost",
            Self::Halted => "halted",
        }
    }
}
