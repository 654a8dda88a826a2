//! The history of the seats. It is the node's word; `light` proves the same changes.

use crate::call::call;
use crate::node::Trust;
use crate::state::per_page;
use quorate_types::ids::ValidatorSetHash;
use quorate_types::text::shown;
use quorate_types::validator::Validator;
use quorate_types::{Epoch, Height, TimestampMs};
use serde::{Deserialize, Serialize};
use std::fmt;

call! {
    /// The epochs, newest first: who had which seat, and the change that began each.
    Epochs = "epochs" -> EpochsView {
        /// Only epochs before this one.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        before: Option<Epoch>,
        /// How many on a page, at most 100.
        #[serde(default = "per_page")]
        per_page: u32,
    }
}

/// Of `epochs`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct EpochsView {
    /// Those of the page.
    pub epochs: Vec<EpochView>,
    /// Where to go on, as `before`; `null`: nothing more.
    pub next: Option<Epoch>,
    /// Whom to trust for this.
    pub trust: Trust,
}

/// One epoch.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct EpochView {
    /// Which.
    pub epoch: Epoch,
    /// The hash of its validators.
    pub set_hash: ValidatorSetHash,
    /// Signatures of a certificate.
    pub quorum: u32,
    /// The validators' names by seat: whom the numbers in this epoch's headers, certificates and evidence mean.
    pub names: Vec<String>,
    /// What began it; `null`: genesis.
    pub change: Option<ChangeView>,
}

/// The change of one seat. With new keys the same identity leaves and joins.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ChangeView {
    /// Its block, the last of the epoch before.
    pub height: Height,
    /// That block's time.
    pub timestamp_ms: TimestampMs,
    /// Who had the seat; `null`: it is a new one.
    pub left: Option<Validator>,
    /// Who has it since; `null`: it is gone.
    pub joined: Option<Validator>,
}

impl fmt::Display for ChangeView {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (&self.left, &self.joined) {
            (Some(old), Some(new)) if (old.identity, &old.name) == (new.identity, &new.name) => {
                write!(f, "{} got new keys", shown(&new.name))
            }
            (Some(old), Some(new)) => write!(f, "{} replaced {}", shown(&new.name), shown(&old.name)),
            (Some(old), None) => write!(f, "{} left", shown(&old.name)),
            (None, Some(new)) => write!(f, "{} joined", shown(&new.name)),
            (None, None) => f.write_str("no seat changed"),
        }
    }
}
