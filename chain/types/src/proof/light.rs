//! The chain of validator sets: from the genesis document or a pin to any later epoch, without the blocks between.

use super::ProofError;
use super::epoch_end::EpochEnd;
use super::fork::{Fork, Forked};
use super::pin::Pin;
use crate::certificate::CertifiedHeader;
use crate::ids::{ChainId, Epoch, Height};
use crate::validator::ValidatorSet;
use serde::{Deserialize, Serialize};

/// Knows the validators of each epoch up to one, and where and when each epoch ended: beyond that its keys prove nothing.
///
/// Who steals the keys of a quorum of an epoch long past can still lead astray whoever does not know its end. So whoever has
/// followed the chain for some time keeps what it knows, and whoever has not asks a member for a [`Pin`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LightClient {
    chain: ChainId,
    /// The epoch of the first set: 0, or one that was pinned.
    #[serde(default, skip_serializing_if = "is_genesis")]
    first: Epoch,
    /// By epoch.
    sets: Vec<ValidatorSet>,
    /// The last heights of the epochs before the last known one.
    ends: Vec<Height>,
    /// The blocks at the last so many of those heights: older programs kept none. Each is one half of evidence.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    lasts: Vec<CertifiedHeader>,
    #[serde(skip)]
    pin: Option<Pin>,
}

fn is_genesis(epoch: &Epoch) -> bool {
    *epoch == Epoch::ZERO
}

/// Of a list by epochs that begins at `first`.
fn of_epoch<T>(list: &[T], first: Epoch, epoch: Epoch) -> Option<&T> {
    list.get(usize::try_from(epoch.0.checked_sub(first.0)?).ok()?)
}

impl LightClient {
    /// Trusts the genesis document: its hash and its validators.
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

    /// The same, but it takes no other set for the pinned epoch, and believes no block of an earlier one: the hash of a set
    /// says nothing of what came before. If it knows only genesis, it skips the epochs between.
    ///
    /// # Errors
    /// [`ProofError::NotPinned`] when it knows another set for that epoch.
    pub fn pinned(mut self, pin: Pin) -> Result<Self, ProofError> {
        self.pin = Some(pin);
        if let Ok(set) = self.validators(pin.epoch) {
            self.check_pin(pin.epoch, set)?;
        }
        Ok(self)
    }

    /// The chain.
    #[must_use]
    pub const fn chain(&self) -> ChainId {
        self.chain
    }

    /// The first epoch whose validators are known.
    #[must_use]
    pub const fn first_epoch(&self) -> Epoch {
        self.first
    }

    /// The last epoch whose validators are known.
    #[must_use]
    pub fn epoch(&self) -> Epoch {
        Epoch(self.first.0.saturating_add(self.ends.len() as u64))
    }

    /// The pin, while its epoch is not reached. What was learnt on the way there is not to be kept yet.
    #[must_use]
    pub fn pin_ahead(&self) -> Option<Pin> {
        self.pin.filter(|pin| pin.epoch > self.epoch())
    }

    /// The epoch whose end [`Self::learn`] needs next.
    #[must_use]
    pub fn lacks_end_of(&self) -> Epoch {
        self.skips_to().map_or(self.epoch(), Epoch::previous)
    }

    fn skips_to(&self) -> Option<Epoch> {
        self.pin_ahead().filter(|_| is_genesis(&self.epoch())).map(|pin| pin.epoch)
    }

    /// The validators of an epoch.
    ///
    /// # Errors
    /// [`ProofError::UnknownEpoch`].
    pub fn validators(&self, epoch: Epoch) -> Result<&ValidatorSet, ProofError> {
        of_epoch(&self.sets, self.first, epoch).ok_or(ProofError::UnknownEpoch(epoch))
    }

    /// The last height of an epoch that is known to be over.
    #[must_use]
    pub fn end_of(&self, epoch: Epoch) -> Option<Height> {
        of_epoch(&self.ends, self.first, epoch).copied()
    }

    /// The block at that height, if it was kept.
    #[must_use]
    pub fn last_of(&self, epoch: Epoch) -> Option<&CertifiedHeader> {
        of_epoch(&self.lasts, self.lasts.first()?.header.epoch, epoch)
    }

    /// Proves header and result of a block.
    ///
    /// # Errors
    /// Says what does not hold; [`ProofError::Fork`] when it is certified, and contradicts the end of its epoch.
    pub fn verify(&self, block: &CertifiedHeader) -> Result<(), ProofError> {
        let epoch = block.header.epoch;
        let pinned = self.pin.map_or(self.first, |pin| pin.epoch.max(self.first));
        match self.verify_in_epoch(block) {
            fork @ Err(ProofError::Fork(_)) => fork,
            _ if epoch < pinned => Err(ProofError::BeforePin { epoch, pinned }),
            verdict => verdict,
        }
    }

    fn verify_in_epoch(&self, block: &CertifiedHeader) -> Result<(), ProofError> {
        let epoch = block.header.epoch;
        block.verify(epoch, self.validators(epoch)?, self.chain)?;
        if let Some(last) = self.last_of(epoch) {
            self.compare(last, block)?;
        }
        // What lies behind a header up to its certificate is of the same epoch.
        if let Some(height) = self.end_of(epoch).filter(|end| block.commit.height > *end) {
            return Err(ProofError::SetChange {
                height,
                what: "was before this block: its signers had no say any more",
            });
        }
        let before = epoch.0.checked_sub(1).and_then(|before| self.end_of(Epoch(before)));
        if let Some(height) = before.filter(|end| block.header.height <= *end) {
            return Err(ProofError::SetChange {
                height,
                what: "was after this block: its signers had no say yet",
            });
        }
        Ok(())
    }

    /// Checks that a block can be the chain's latest, for all that is known. Its signatures are not looked at.
    ///
    /// # Errors
    /// [`ProofError::Outdated`].
    pub fn check_latest(&self, block: &CertifiedHeader) -> Result<(), ProofError> {
        let (epoch, known) = (block.header.epoch, self.epoch());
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

    /// Whether this has come as far as `other` on the same chain, and agrees with it from its own first epoch on.
    #[must_use]
    pub fn continues(&self, other: &Self) -> bool {
        let agrees = |epoch| {
            self.validators(epoch) == other.validators(epoch)
                && other.end_of(epoch).is_none_or(|end| self.end_of(epoch) == Some(end))
        };
        self.chain == other.chain
            && self.sets.len() == self.ends.len() + 1
            && self.epoch() >= other.epoch()
            && (self.first.max(other.first).0..=other.epoch().0).map(Epoch).all(agrees)
    }

    /// Learns the validators of the next epoch.
    ///
    /// # Errors
    /// When it is not the end of the last known epoch, or leads to another set than the pinned one.
    pub fn follow(&mut self, end: &EpochEnd) -> Result<(), ProofError> {
        let refuse = |what| ProofError::SetChange { height: end.last.header.height, what };
        if end.last.header.epoch != self.epoch() {
            return Err(refuse("does not end the last known epoch"));
        }
        self.verify_in_epoch(&end.last)?;
        let next = end.last.result.next_set_hash;
        if next == self.validators(self.epoch())?.hash() {
            return Err(refuse("changes nothing"));
        }
        if next != end.validators.hash() {
            return Err(refuse("names other validators than the block's result"));
        }
        self.check_pin(self.epoch().next(), &end.validators)?;
        self.sets.push(end.validators.clone());
        self.ends.push(end.last.header.height);
        self.lasts.push(end.last.clone());
        Ok(())
    }

    /// Takes the ends of epochs in their order, from any on: follows a new one, compares a known one, and passes over those
    /// that a pin makes needless.
    ///
    /// # Errors
    /// As [`Self::follow`]; [`ProofError::Fork`] when a known epoch is certified to have ended otherwise.
    pub fn learn(&mut self, end: &EpochEnd) -> Result<(), ProofError> {
        let epoch = end.last.header.epoch;
        if self.skips_to().is_some() {
            self.skip(epoch.next(), &end.validators)
        } else if epoch >= self.epoch() {
            self.follow(end)
        } else if epoch < self.first || self.is_last(&end.last) {
            Ok(())
        } else {
            self.verify_in_epoch(&end.last)
        }
    }

    /// Begins anew with this set, if it is of the epoch to skip to. The pin alone vouches for it.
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

    /// Looks for a contradiction between two blocks that have been verified.
    ///
    /// # Errors
    /// [`ProofError::Fork`], with the evidence.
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

    /// What evidence proves to whoever knows what this does.
    ///
    /// # Errors
    /// Says what does not hold.
    pub fn verify_fork(mut self, fork: &Fork) -> Result<Forked, ProofError> {
        let epoch = fork.one.header.epoch;
        // That earlier keys are not to be believed is the very thing that the evidence says.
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
        Forked::of(&fork.one, &fork.other, set)
            .ok_or_else(|| ProofError::Other("two blocks that one chain can have".to_owned()))
    }
}
