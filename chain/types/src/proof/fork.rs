//! Evidence of a fork, which consists of two conflicting blocks that one epoch's validators have certified.

use super::epoch_end::EpochEnd;
use crate::certificate::CertifiedHeader;
use crate::ids::{BlockHash, Epoch, Height, ResultHash};
use crate::validator::{Validator, ValidatorSet};
use serde::{Deserialize, Serialize};

/// Evidence of a fork, consisting of two conflicting blocks that were certified in the same epoch.
/// [`LightClient::verify_fork`](super::LightClient::verify_fork) verifies it offline. The evidence does not
/// show which block is on the real chain.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Fork {
    /// The block that the client saw first.
    pub one: CertifiedHeader,
    /// The block that conflicts with `one`.
    pub other: CertifiedHeader,
    /// The validator set of [`Self::first_epoch`].
    pub validators: ValidatorSet,
    /// The proofs of the validator set changes from [`Self::first_epoch`] to the epoch of the two blocks.
    pub light: Vec<EpochEnd>,
}

impl Fork {
    /// Returns the epoch of the first validator set in the evidence. This is usually 0, or the epoch of the
    /// trusted checkpoint of the client that found the fork.
    #[must_use]
    pub fn first_epoch(&self) -> Epoch {
        self.light.first().map_or(&self.one, |end| &end.last).header.epoch
    }
}

/// The conclusion from verified [`Fork`] evidence.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Forked {
    /// The epoch whose validators certified both blocks.
    pub epoch: Epoch,
    /// A description of the conflict between the blocks.
    pub conflict: String,
    /// The validators whose consensus keys signed both certificates.
    pub signed_both: Vec<Validator>,
    /// Whether the certificates are for the same view and height, which proves that each validator in
    /// `signed_both` double-signed. Otherwise, more than f keys were misused too, but they may have led an
    /// honest validator to sign both.
    pub equivocated: bool,
}

impl Forked {
    /// Compares two blocks that `set` certified in the same epoch. Returns the conflict, or `None`
    /// if both can be on one chain.
    pub(super) fn of(one: &CertifiedHeader, other: &CertifiedHeader, set: &ValidatorSet) -> Option<Self> {
        let conflict = conflict(one, other, set).or_else(|| conflict(other, one, set))?;
        let one = &one.commit;
        let other = &other.commit;
        let signers = one.signatures.iter().map(|signed| signed.validator);
        let both =
            signers.filter(|validator| other.signatures.iter().any(|signed| signed.validator == *validator));
        Some(Self {
            epoch: one.epoch,
            conflict,
            signed_both: both.filter_map(|validator| set.get(validator).cloned()).collect(),
            equivocated: (one.view, one.height) == (other.view, other.height) && one.vote() != other.vote(),
        })
    }
}

// Describes how `low` conflicts with `high`, assuming that `low` is not the later block. Evidence files store these
// texts, and verifying a file compares them. They must never change.
fn conflict(low: &CertifiedHeader, high: &CertifiedHeader, set: &ValidatorSet) -> Option<String> {
    if let Some((height, ..)) = committed_blocks(low)
        .find(|one| committed_blocks(high).any(|other| one.0 == other.0 && *one != other))
    {
        return Some(format!("two different blocks or results at height {height}"));
    }
    let below = low.header.height;
    let above = high.header.height;
    if below < high.commit.height && low.result.next_set_hash != set.hash() {
        let later = high.commit.height;
        return Some(format!(
            "the end of the epoch at height {below}, and block {later}, when they had no say any more"
        ));
    }
    (below < above && low.header.timestamp_ms > high.header.timestamp_ms)
        .then(|| format!("block {above}, and a block {below} with a later time"))
}

/// Returns the height, block hash and result hash of every block that a certified header commits
/// to, from its parent up to the certified block.
fn committed_blocks(block: &CertifiedHeader) -> impl Iterator<Item = (Height, BlockHash, ResultHash)> {
    let headers = std::iter::once(&block.header).chain(block.path.iter());
    let parents = headers.map(|header| (header.height.previous(), header.parent, header.parent_result));
    parents.chain([(block.commit.height, block.commit.block_hash, block.commit.result_hash)])
}
