//! A light client that follows the validator set from the genesis document or a trusted checkpoint
//! to any later epoch, without the blocks in between.

use super::ProofError;
use super::epoch_end::EpochEnd;
use super::fork::{Fork, Forked};
use super::trusted_checkpoint::TrustedCheckpoint;
use crate::certificate::CertifiedHeader;
use crate::crypto::{SignatureCheck, strict};
use crate::ids::{ChainId, Epoch, Height};
use crate::validator::ValidatorSet;
use serde::{Deserialize, Serialize};

/// A light client, which follows validator set changes and verifies blocks without storing the chain.
///
/// It stores the validator set and the last block of each epoch that it has verified. It rejects later blocks
/// that are signed with the keys of an epoch that has ended.
///
/// An attacker with a quorum's keys from a past epoch can deceive a client that does not know how that epoch ended (a
/// long-range attack). To prevent this, save the client between runs, or give it a trusted checkpoint with
/// [`Self::pinned`]. Names in this API call that checkpoint a *pin*.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LightClient {
    chain: ChainId,
    /// The epoch of the first known validator set, which is 0 or that of a trusted checkpoint.
    #[serde(default, skip_serializing_if = "is_genesis")]
    first: Epoch,
    /// The known validator sets, one for each epoch from `first` on.
    sets: Vec<ValidatorSet>,
    /// The last height of each known epoch that has ended.
    ends: Vec<Height>,
    /// The last blocks of the most recent ended epochs, which serve as one half of fork evidence.
    /// The list can be shorter than `ends`, because older releases did not store these blocks.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    lasts: Vec<CertifiedHeader>,
    #[serde(skip)]
    pin: Option<TrustedCheckpoint>,
}

fn is_genesis(epoch: &Epoch) -> bool {
    *epoch == Epoch::ZERO
}

/// Returns the element for `epoch` from a list that has one element per epoch, starting at `first`.
fn of_epoch<T>(list: &[T], first: Epoch, epoch: Epoch) -> Option<&T> {
    list.get(usize::try_from(epoch.0.checked_sub(first.0)?).ok()?)
}

impl LightClient {
    /// Creates a client that trusts the chain id and the validator set of the genesis document.
    #[must_use]
    pub fn new(chain: ChainId, validators: ValidatorSet) -> Self {
        Self {
            chain,
            first: Epoch::ZERO,
            sets: vec![validators],
            ends: Vec::new(),
            lasts: Vec::new(),
            pin: None,
        }
    }

    /// Adds a trusted checkpoint to the client.
    ///
    /// The client then rejects any other validator set for the checkpoint's epoch. It also rejects all blocks
    /// of earlier epochs, because the hash of a validator set does not authenticate them. A client that knows
    /// only the genesis validators skips directly to the checkpoint's epoch.
    ///
    /// # Errors
    /// Returns [`ProofError::NotPinned`] if the client already knows a different validator set for that
    /// epoch.
    pub fn pinned(mut self, pin: TrustedCheckpoint) -> Result<Self, ProofError> {
        self.pin = Some(pin);
        if let Ok(set) = self.validators(pin.epoch) {
            self.check_pin(pin.epoch, set)?;
        }
        Ok(self)
    }

    /// Returns the chain id.
    #[must_use]
    pub const fn chain(&self) -> ChainId {
        self.chain
    }

    /// Returns the first epoch whose validator set the client knows.
    #[must_use]
    pub const fn first_epoch(&self) -> Epoch {
        self.first
    }

    /// Returns the latest epoch whose validator set the client knows.
    #[must_use]
    pub fn epoch(&self) -> Epoch {
        Epoch(self.first.0.saturating_add(self.ends.len() as u64))
    }

    /// Returns the trusted checkpoint if the client has not reached its epoch yet. Do not save the client in
    /// that case, because the checkpoint has not confirmed what it has learnt.
    #[must_use]
    pub fn pin_ahead(&self) -> Option<TrustedCheckpoint> {
        self.pin.filter(|pin| pin.epoch > self.epoch())
    }

    /// Returns the epoch whose [`EpochEnd`] must be passed to [`Self::learn`] next.
    #[must_use]
    pub fn missing_epoch_end(&self) -> Epoch {
        self.skips_to().map_or(self.epoch(), Epoch::previous)
    }

    /// Returns the trusted checkpoint's epoch if the client knows only the genesis validators, and so can jump to it.
    fn skips_to(&self) -> Option<Epoch> {
        self.pin_ahead().filter(|_| is_genesis(&self.epoch())).map(|pin| pin.epoch)
    }

    /// Returns the validator set of an epoch.
    ///
    /// # Errors
    /// Returns [`ProofError::UnknownEpoch`] if the client does not know that epoch.
    pub fn validators(&self, epoch: Epoch) -> Result<&ValidatorSet, ProofError> {
        of_epoch(&self.sets, self.first, epoch).ok_or(ProofError::UnknownEpoch(epoch))
    }

    /// Returns the last height of an epoch, or `None` if the client does not know the epoch's end.
    #[must_use]
    pub fn end_of(&self, epoch: Epoch) -> Option<Height> {
        of_epoch(&self.ends, self.first, epoch).copied()
    }

    /// Returns the last block of an epoch, or `None` if the client has not stored it.
    #[must_use]
    pub fn last_of(&self, epoch: Epoch) -> Option<&CertifiedHeader> {
        of_epoch(&self.lasts, self.lasts.first()?.header.epoch, epoch)
    }

    /// Verifies that a block's header and execution result are final.
    ///
    /// # Errors
    /// Fails if the block's epoch is unknown or precedes the trusted checkpoint, if its height is outside
    /// that epoch, or if its certificate is invalid. Returns [`ProofError::Fork`] if the block is certified
    /// but conflicts with the known end of its epoch.
    pub fn verify(&self, block: &CertifiedHeader) -> Result<(), ProofError> {
        self.verify_by(block, strict)
    }

    /// Verifies a block as [`Self::verify`] does, but checks each signature with the function `holds`, which
    /// must agree with [`strict`].
    ///
    /// # Errors
    /// Returns the same errors as [`Self::verify`].
    pub fn verify_by(&self, block: &CertifiedHeader, holds: SignatureCheck) -> Result<(), ProofError> {
        let epoch = block.header.epoch;
        let pinned = self.pin.map_or(self.first, |pin| pin.epoch.max(self.first));
        match self.verify_in_epoch(block, holds) {
            fork @ Err(ProofError::Fork(_)) => fork,
            _ if epoch < pinned => Err(ProofError::BeforePin { epoch, pinned }),
            verdict => verdict,
        }
    }

    fn verify_in_epoch(&self, block: &CertifiedHeader, holds: SignatureCheck) -> Result<(), ProofError> {
        let epoch = block.header.epoch;
        block.verify_by(epoch, self.validators(epoch)?, self.chain, holds)?;
        if let Some(last) = self.last_of(epoch) {
            self.compare(last, block)?;
        }
        // The headers between this one and its certificate belong to the same epoch.
        if let Some(height) = self.end_of(epoch).filter(|end| block.commit.height > *end) {
            return Err(ProofError::SetChange {
                height,
                what: "precedes this block, so the block's signers were no longer its validators",
            });
        }
        let before = epoch.0.checked_sub(1).and_then(|before| self.end_of(Epoch(before)));
        if let Some(height) = before.filter(|end| block.header.height <= *end) {
            return Err(ProofError::SetChange {
                height,
                what: "is not before this block, so the block's signers were not yet its validators",
            });
        }
        Ok(())
    }

    /// Checks that a block could be the latest one, given the epochs that the client knows. This does not
    /// verify signatures.
    ///
    /// # Errors
    /// Returns [`ProofError::Outdated`] if the client knows that a later block exists in the block's epoch or
    /// after it.
    pub fn check_latest(&self, block: &CertifiedHeader) -> Result<(), ProofError> {
        let epoch = block.header.epoch;
        let known = self.epoch();
        if epoch >= known || (epoch.next() == known && self.is_last(block)) {
            Ok(())
        } else {
            Err(ProofError::Outdated { epoch, known })
        }
    }

    fn is_last(&self, block: &CertifiedHeader) -> bool {
        self.last_of(block.header.epoch)
            .is_some_and(|last| last.header == block.header && last.result == block.result)
    }

    /// Returns whether this client is on the same chain as `other`, has reached at least the same epoch, and
    /// agrees with it on all epochs that both know.
    #[must_use]
    pub fn continues(&self, other: &Self) -> bool {
        let agrees = |epoch| {
            self.validators(epoch) == other.validators(epoch)
                && other.end_of(epoch).is_none_or(|end| self.end_of(epoch) == Some(end))
                && other.last_of(epoch).is_none_or(|last| self.last_of(epoch).is_none() || self.is_last(last))
        };
        self.chain == other.chain
            && self.sets.len() == self.ends.len() + 1
            && self.epoch() >= other.epoch()
            && (self.first.max(other.first).0..=other.epoch().0).map(Epoch).all(agrees)
    }

    /// Verifies the end of the latest known epoch, and advances to the next validator set.
    ///
    /// # Errors
    /// Fails if `end` does not prove the end of the latest known epoch, or if the new set contradicts the
    /// trusted checkpoint.
    pub fn follow(&mut self, end: &EpochEnd) -> Result<(), ProofError> {
        let refuse = |what| ProofError::SetChange { height: end.last.header.height, what };
        if end.last.header.epoch != self.epoch() {
            return Err(refuse("does not end the last known epoch"));
        }
        self.verify_in_epoch(&end.last, strict)?;
        let next = end.last.result.next_set_hash;
        if next == self.validators(self.epoch())?.hash() {
            return Err(refuse("leaves the validator set unchanged"));
        }
        if next != end.validators.hash() {
            return Err(refuse("lists a validator set that differs from the one in the block's result"));
        }
        self.check_pin(self.epoch().next(), &end.validators)?;
        self.sets.push(end.validators.clone());
        self.ends.push(end.last.header.height);
        self.lasts.push(end.last.clone());
        Ok(())
    }

    /// Processes the end of an epoch. Pass the ends in ascending order, starting no later than
    /// [`Self::missing_epoch_end`].
    ///
    /// The client follows a new end, compares a known end with its own record, and ignores ends that the
    /// trusted checkpoint makes unnecessary.
    ///
    /// # Errors
    /// Returns the errors of [`Self::follow`], or [`ProofError::Fork`] if a known epoch has a different
    /// certified end.
    pub fn learn(&mut self, end: &EpochEnd) -> Result<(), ProofError> {
        let epoch = end.last.header.epoch;
        if self.skips_to().is_some() {
            self.skip(epoch.next(), &end.validators)
        } else if epoch >= self.epoch() {
            self.follow(end)
        } else if epoch < self.first || self.is_last(&end.last) {
            Ok(())
        } else {
            self.verify_in_epoch(&end.last, strict)
        }
    }

    /// Restarts the light client from this validator set, if it is waiting to skip to its trusted checkpoint
    /// and `epoch` is that checkpoint's epoch. The set is verified only against the checkpoint's hash.
    fn skip(&mut self, epoch: Epoch, set: &ValidatorSet) -> Result<(), ProofError> {
        if self.skips_to() == Some(epoch) {
            self.check_pin(epoch, set)?;
            (self.first, self.sets) = (epoch, vec![set.clone()]);
        }
        Ok(())
    }

    fn check_pin(&self, epoch: Epoch, set: &ValidatorSet) -> Result<(), ProofError> {
        match self.pin {
            Some(pin) if pin.epoch == epoch && pin.set != set.hash() => {
                Err(ProofError::NotPinned { pin, found: set.hash() })
            }
            _ => Ok(()),
        }
    }

    /// Checks that two blocks, which must already be verified, do not conflict. Blocks of different epochs
    /// are not compared.
    ///
    /// # Errors
    /// Returns [`ProofError::Fork`] with the evidence if they conflict, or [`ProofError::UnknownEpoch`] if
    /// their epoch is unknown.
    pub fn compare(&self, one: &CertifiedHeader, other: &CertifiedHeader) -> Result<(), ProofError> {
        let epoch = one.header.epoch;
        if epoch != other.header.epoch || Forked::of(one, other, self.validators(epoch)?).is_none() {
            return Ok(());
        }
        let mut light = Vec::new();
        for last in self.lasts.iter().take_while(|last| last.header.epoch < epoch) {
            let validators = self.validators(last.header.epoch.next())?.clone();
            light.push(EpochEnd { last: last.clone(), validators });
        }
        let validators = self.validators(light.first().map_or(epoch, |end| end.last.header.epoch))?.clone();
        Err(ProofError::Fork(Box::new(Fork { one: one.clone(), other: other.clone(), validators, light })))
    }

    /// Verifies evidence of a fork against the validator sets that this client trusts.
    ///
    /// # Errors
    /// Fails if the evidence cannot be linked to a trusted validator set, a certificate is invalid, or the
    /// blocks do not conflict.
    pub fn verify_fork(mut self, fork: &Fork) -> Result<Forked, ProofError> {
        let epoch = fork.one.header.epoch;
        // Ignore a checkpoint from a later epoch. It would reject the earlier keys whose misuse the
        // evidence proves.
        self.pin = self.pin.filter(|pin| pin.epoch <= epoch);
        self.skip(fork.first_epoch(), &fork.validators)?;
        if fork.first_epoch() > self.epoch() && self.skips_to().is_none() {
            return Err(ProofError::UnknownEpoch(fork.first_epoch()));
        }
        for end in &fork.light {
            self.learn(end)?;
        }
        let set = self.validators(epoch)?;
        fork.one.verify(epoch, set, self.chain)?;
        fork.other.verify(epoch, set, self.chain)?;
        Forked::of(&fork.one, &fork.other, set).ok_or_else(|| {
            ProofError::Other("two blocks that do not conflict, so it shows no fork".to_owned())
        })
    }
}
