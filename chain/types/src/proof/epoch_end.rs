//! One link of the chain of validator sets.

use crate::certificate::CertifiedHeader;
use crate::validator::ValidatorSet;
use serde::{Deserialize, Serialize};

/// The end of an epoch: its last block, and the validators of the next epoch, which the block's result binds (R45).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct EpochEnd {
    /// The last block of the epoch.
    pub last: CertifiedHeader,
    /// Who certifies from the next height on.
    pub validators: ValidatorSet,
}
