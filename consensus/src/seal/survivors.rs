//! Seals taken together: where the chain ends, and whether they are enough to say so.

use super::error::SealError;
use super::format::{LastWord, NO_SEAT, SEAL_VIEW, Seal};
use crate::message::{Anchor, EpochContext, Highest, Message, SealedBlock, ViewChangeClaims, verify_by};
use crate::replica::CommittedTip;
use quorate_types::crypto::{Domain, SignatureCheck, signed_bytes, strict};
use quorate_types::mistakes::Mistake;
use quorate_types::{BlockHash, Epoch, Height, PublicKey, ResultHash, ValidatorIndex, ValidatorSet};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// How many seats of an epoch have sealed, and how many must (R49).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Count {
    /// The epoch.
    pub epoch: Epoch,
    /// The seats whose keys have sealed, ascending.
    pub sealed: Vec<ValidatorIndex>,
    /// n − q + 1, and one more for each liar.
    pub needed: usize,
}

impl Count {
    /// Whether every quorum of the epoch has an honest member among them.
    #[must_use]
    pub const fn is_enough(&self) -> bool {
        self.sealed.len() >= self.needed
    }
}

/// What the chain has above the ledger's tip.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Ending {
    /// Ascending from the tip's child; the last one ends the chain. Without any, the tip does.
    pub blocks: Vec<SealedBlock>,
    /// The highest of tip and blocks that a commit certificate proves, and its result: execution must give that.
    pub certified: (Height, ResultHash),
    /// A higher block that a P or C is left of, but that cannot be reached for lack of a body. Only with too few seals.
    pub given_up: Option<Height>,
}

/// Verified seals, on top of a ledger.
#[derive(Clone, Debug)]
pub struct Survivors {
    context: EpochContext,
    tip: (Height, BlockHash),
    tip_result: ResultHash,
    /// Of the ledger's epoch; the first are the ledger's own.
    claims: Vec<ViewChangeClaims>,
    keys: BTreeSet<PublicKey>,
    bodies: BTreeMap<BlockHash, SealedBlock>,
}

impl Survivors {
    /// None yet. `tip` is that of the longest ledger that is left, whoever's it is, and `context` is of its next block: an
    /// epoch whose end is certified needs no seals.
    #[must_use]
    pub fn new(context: EpochContext, tip: &CommittedTip) -> Self {
        let certificate = tip.certificate.as_ref().filter(|certificate| certificate.epoch == context.epoch);
        let claims = vec![ViewChangeClaims::of(&context, SEAL_VIEW, certificate, None)];
        Self {
            context,
            tip: (tip.height, tip.block),
            tip_result: tip.result,
            claims,
            keys: BTreeSet::new(),
            bodies: BTreeMap::new(),
        }
    }

    /// Verifies a seal and takes it in. One of an earlier epoch counts for its keys: they have signed nothing since.
    ///
    /// # Errors
    /// Says what does not hold, and takes nothing in; [`SealError::Ahead`] asks for a longer ledger.
    pub fn add(&mut self, seal: &Seal) -> Result<(), SealError> {
        self.add_by(seal, strict)
    }

    /// The same, with another check of signatures.
    ///
    /// # Errors
    /// As [`Self::add`].
    pub fn add_by(&mut self, seal: &Seal, holds: SignatureCheck) -> Result<(), SealError> {
        if seal.chain != self.context.chain {
            return Err(SealError::Chain(seal.chain));
        }
        let claims: Result<Vec<_>, _> = seal.words.iter().map(|word| self.verify(word, holds)).collect();
        self.claims.extend(claims?.into_iter().flatten());
        self.keys.extend(seal.words.iter().map(|word| word.key));
        self.bodies.extend(seal.blocks.iter().map(|block| (block.hash(), block.clone())));
        Ok(())
    }

    /// Gives its claims if they are those of a seat of the ledger's epoch.
    fn verify(&self, word: &LastWord, holds: SignatureCheck) -> Result<Option<ViewChangeClaims>, SealError> {
        let (signed, context) = (&word.view_change.claims, &self.context);
        let claims = signed.payload;
        let bytes = signed_bytes(Domain::ViewChange, context.chain, &claims);
        if claims.target != SEAL_VIEW || !holds(word.key, &bytes, &signed.signature) {
            return Err(SealError::Signature(word.key));
        }
        if claims.epoch > context.epoch {
            return Err(SealError::Ahead { found: claims.epoch, ledger: context.epoch });
        }
        if claims.epoch < context.epoch {
            return Ok(None);
        }
        // The signature does not cover the seat: nobody must be able to keep a key's count and drop its claims.
        let seat = context.set.index_of(word.key);
        if signed.signer != seat.unwrap_or(NO_SEAT) {
            return Err(SealError::Signature(word.key));
        }
        if seat.is_some() {
            verify_by(Message::ViewChange(Arc::new(word.view_change.clone())), context, holds)?;
        }
        Ok(seat.map(|_| claims))
    }

    fn highest(&self) -> Highest {
        let own = self.claims[0].committed;
        Highest::of(&self.claims).unwrap_or(Highest { key: own.into(), committed: own })
    }

    /// R19 over the seals and the ledger.
    #[must_use]
    pub fn anchor(&self) -> Anchor {
        self.highest().anchor()
    }

    /// R49's counts, all of which must be enough: of the ledger's epoch and, if executing the [`Ending`] gave a `next` set, of
    /// that. The dead may have gone on there.
    #[must_use]
    pub fn counts(&self, next: Option<&ValidatorSet>, liars: usize) -> Vec<Count> {
        let count = |epoch, set: &ValidatorSet| {
            let sealed = set.seats().filter(|(_, seat)| self.keys.contains(&seat.consensus));
            let needed = (set.quorum().n() - set.quorum().q() + 1).saturating_add(liars);
            let needed = needed - usize::from(Mistake::SealTooFew.is_made());
            Count { epoch, sealed: sealed.map(|(index, _)| index).collect(), needed }
        };
        let next = next.filter(|_| !Mistake::NextSetNotCounted.is_made());
        let own = count(self.context.epoch, &self.context.set);
        [own].into_iter().chain(next.map(|set| count(self.context.epoch.next(), set))).collect()
    }

    /// The blocks up to the anchor. With enough seals every block that was ever certified is among them or in the ledger.
    ///
    /// # Errors
    /// [`SealError::Missing`] asks for a longer ledger; [`SealError::Fork`].
    pub fn ending(&self) -> Result<Ending, SealError> {
        let anchor = self.anchor();
        self.up_to(anchor.height, anchor.block)
    }

    /// What too few seals can save: every certified block that one of them has signed a Commit for, unless
    /// [`Ending::given_up`] says otherwise. R19 would not do: it lets a C of a later view beat a higher P, because enough
    /// seals would have a P of that view too. So this is the highest P if that extends the highest C, and else that C.
    ///
    /// # Errors
    /// As [`Self::ending`], for a C that is higher than the ledger's.
    pub fn salvage(&self) -> Result<Ending, SealError> {
        let committed = self.highest().committed;
        let certain = match self.up_to(committed.height, committed.block) {
            // The tip is proven by a descendant (R22) whose body is gone, and no seal tells of a longer ledger.
            Err(SealError::Missing { .. }) if committed.height == self.claims[0].committed.height => {
                let (certified, given_up) = ((self.tip.0, self.tip_result), Some(committed.height));
                return Ok(Ending { blocks: Vec::new(), certified, given_up });
            }
            certain => certain?,
        };
        let prepared = self.claims.iter().filter_map(|claims| claims.prepared);
        let highest = prepared.max_by_key(|p| (p.view, p.height, p.block));
        let Some(highest) = highest.filter(|p| p.height > committed.height) else { return Ok(certain) };
        Ok(match self.up_to(highest.height, highest.block) {
            Ok(ending) => ending,
            Err(SealError::Missing { height, .. }) if height > committed.height => {
                Ending { given_up: Some(highest.height), ..certain }
            }
            // A later view has dropped it.
            Err(_) => certain,
        })
    }

    /// From the tip to this block, through every C above the tip.
    fn up_to(&self, mut height: Height, mut block: BlockHash) -> Result<Ending, SealError> {
        let mut blocks = Vec::new();
        loop {
            let mut certified = self
                .claims
                .iter()
                .map(|claims| (claims.committed.height, claims.committed.block))
                .chain([self.tip]);
            if certified.any(|other| other.0 == height && other.1 != block) {
                return Err(SealError::Fork(height));
            }
            if height <= self.tip.0 {
                break;
            }
            let body = self.bodies.get(&block).filter(|body| body.height() == height);
            let body = body.ok_or(SealError::Missing { height, block })?;
            (height, block) = (height.previous(), body.header().parent);
            blocks.push(body.clone());
        }
        blocks.reverse();
        let committed = self.highest().committed;
        Ok(Ending { blocks, certified: (committed.height, committed.result), given_up: None })
    }
}
