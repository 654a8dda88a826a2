//! The proof of one validator set change, with which a light client advances to the next epoch.

use crate::certificate::CertifiedHeader;
use crate::validator::ValidatorSet;
use serde::{Deserialize, Serialize};

/// A proof of a validator set change. It consists of an epoch's last block and the next validator set, whose
/// hash is in that block's execution result.
// Protocol rule R45 in `docs/internals/protocol.md`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct EpochEnd {
    /// The last block of the epoch, certified by the outgoing validator set.
    pub last: CertifiedHeader,
    /// The validator set that certifies blocks from the next height on.
    pub validators: ValidatorSet,
}
