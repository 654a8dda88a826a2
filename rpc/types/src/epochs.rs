//! The `epochs` method, which lists past validator sets and the changes between them.
//!
//! Its responses have no proof. Use [`Light`](crate::block::Light) to verify the same changes.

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
    /// Lists the epochs, newest first, each with its validators and the validator set change that started it.
    Epochs = "epochs" -> EpochsView {
        /// Lists only epochs below this number. To get the next page, pass `next` from the previous response.
        before: Option<Epoch> = None,
        /// The number of epochs per page, at most 100.
        #[serde(default = "per_page")]
        per_page: u32,
    }
}

/// A page of epochs, as returned by `epochs`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct EpochsView {
    /// The epochs on this page, newest first.
    pub epochs: Vec<EpochView>,
    /// The value to pass as `before` to get the next page, or `null` if this is the last page.
    pub next: Option<Epoch>,
    /// Always `node`, because this response has no proof and you must trust the node.
    pub trust: Trust,
}

/// An epoch, which is a range of blocks with one validator set.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct EpochView {
    /// The number of the epoch.
    pub epoch: Epoch,
    /// The hash of the epoch's validator set.
    pub set_hash: ValidatorSetHash,
    /// The number of signatures that a commit certificate needs in this epoch.
    pub quorum: u32,
    /// The names of the validators, ordered by index. Use this list to resolve the validator indexes in the epoch's
    /// headers, certificates and evidence.
    pub names: Vec<String>,
    /// The validator set change that started the epoch, or `null` for the epoch that started at genesis.
    pub change: Option<ChangeView>,
}

/// A validator set change, in which one validator joins, leaves or is replaced. In a key rotation, `left` and `joined`
/// have the same identity key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ChangeView {
    /// The height of the block that made the change, which is the last block of the previous epoch.
    pub height: Height,
    /// The timestamp of the block that made the change, in Unix milliseconds.
    pub timestamp_ms: TimestampMs,
    /// The validator that left the set, or `null` if the change only added one.
    pub left: Option<Validator>,
    /// The validator that joined the set, or `null` if the change only removed one.
    pub joined: Option<Validator>,
}

impl fmt::Display for ChangeView {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (&self.left, &self.joined) {
            (Some(old), Some(new)) if (old.identity, &old.name) == (new.identity, &new.name) => {
                write!(f, "{} rotated its keys", shown(&new.name))
            }
            (Some(old), Some(new)) => write!(f, "{} replaced {}", shown(&new.name), shown(&old.name)),
            (Some(old), None) => write!(f, "{} left", shown(&old.name)),
            (None, Some(new)) => write!(f, "{} joined", shown(&new.name)),
            (None, None) => f.write_str("no validator changed"),
        }
    }
}
