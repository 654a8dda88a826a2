//! Combines the surviving validators' signed statements of their last blocks, to determine for disaster recovery where
//! the chain ends, and whether there are enough statements to rule out a lost committed block. Rules such as R49 are in
//! `docs/internals/protocol.md`.

use super::error::FinalStatementError;
use super::format::{FinalMessage, FinalStatement, NO_INDEX, SEAL_VIEW};
use crate::message::{
    Anchor, EpochContext, HighestCertificates, Message, SealedBlock, ViewChangeClaims, verify_by,
};
use crate::replica::CommittedTip;
use quorate_types::crypto::{Domain, SignatureCheck, signed_bytes};
use quorate_types::injected_bugs::InjectedBug;
use quorate_types::{BlockHash, Epoch, Height, PublicKey, ResultHash, ValidatorIndex, ValidatorSet};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The number of validators of one epoch that have signed a final statement of their last blocks, and the
/// number that a safe disaster recovery requires (R49).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StatementCount {
    /// The epoch whose validators are counted.
    pub epoch: Epoch,
    /// The validators that have signed a final statement for disaster recovery, in ascending order of index.
    pub sealed: Vec<ValidatorIndex>,
    /// The number of validators' final statements that a safe disaster recovery requires: n − q + 1, plus one
    /// for each tolerated Byzantine signer.
    pub needed: usize,
}

impl StatementCount {
    /// Checks whether there are enough validators' final statements for a safe disaster recovery, so that
    /// every quorum of the epoch includes an honest signer of one.
    #[must_use]
    pub const fn is_enough(&self) -> bool {
        self.sealed.len() >= self.needed
    }
}

/// The final blocks of the old chain, which disaster recovery must execute on top of the longest surviving
/// ledger.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FinalBlocks {
    /// The blocks above the ledger's tip in ascending order, ending with the last block of the chain. If the list
    /// is empty, the tip is the last block.
    pub blocks: Vec<SealedBlock>,
    /// The height and result hash of the highest block that a commit certificate proves, which may be the tip.
    /// Executing the blocks must reproduce this result.
    pub certified: (Height, ResultHash),
    /// The height of a higher prepared or committed block that had to be abandoned because a block is missing.
    ///
    /// Only [`Survivors::salvage`] sets this field.
    pub given_up: Option<Height>,
}

/// A collection of verified statements in which surviving validators report their last blocks for disaster
/// recovery, together with the tip of the ledger that those blocks extend.
#[derive(Clone, Debug)]
pub struct Survivors {
    context: EpochContext,
    tip: (Height, BlockHash),
    tip_result: ResultHash,
    /// The highest certificates that the surviving validators report for the ledger's epoch. The first entry
    /// describes the ledger's own tip.
    claims: Vec<ViewChangeClaims>,
    keys: BTreeSet<PublicKey>,
    bodies: BTreeMap<BlockHash, SealedBlock>,
}

impl Survivors {
    /// Creates an empty collection of disaster recovery statements on top of a ledger.
    ///
    /// `tip` is the highest block of the longest surviving ledger, which may come from any node. `context` is the
    /// epoch of that ledger's next block. Earlier epochs need no statements, because their last blocks are
    /// certified.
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

    /// Verifies a validator's final statement for disaster recovery and adds it to the collection. `check_signature` checks
    /// each signature.
    ///
    /// A statement from an earlier epoch still counts for its keys, because they have signed nothing since.
    ///
    /// # Errors
    /// Returns the check that failed, and leaves the collection unchanged. After [`FinalStatementError::Ahead`], try again
    /// with a longer ledger.
    pub fn add(
        &mut self,
        statement: &FinalStatement,
        check_signature: SignatureCheck,
    ) -> Result<(), FinalStatementError> {
        if statement.chain != self.context.chain {
            return Err(FinalStatementError::Chain(statement.chain));
        }
        // `words` has one message for each consensus key that the validator held. Each is a ViewChange to `SEAL_VIEW`, a
        // view that no running chain can reach.
        let claims: Result<Vec<_>, _> =
            statement.words.iter().map(|message| self.verify(message, check_signature)).collect();
        self.claims.extend(claims?.into_iter().flatten());
        self.keys.extend(statement.words.iter().map(|message| message.key));
        self.bodies.extend(statement.blocks.iter().map(|block| (block.hash(), block.clone())));
        Ok(())
    }

    /// Verifies a key's last message for disaster recovery. Returns the highest certificates that it claims
    /// if the key is in the validator set of the ledger's epoch.
    fn verify(
        &self,
        message: &FinalMessage,
        check_signature: SignatureCheck,
    ) -> Result<Option<ViewChangeClaims>, FinalStatementError> {
        let signed = &message.view_change.claims;
        let context = &self.context;
        let claims = signed.payload;
        let bytes = signed_bytes(Domain::ViewChange, context.chain, &claims);
        if claims.target != SEAL_VIEW || !check_signature(message.key, &bytes, &signed.signature) {
            return Err(FinalStatementError::Signature(message.key));
        }
        if claims.epoch > context.epoch {
            return Err(FinalStatementError::Ahead { found: claims.epoch, ledger: context.epoch });
        }
        if claims.epoch < context.epoch {
            return Ok(None);
        }
        // The signature does not cover the index. Changing it must not let a key count without its claims.
        let validator = context.set.index_of(message.key);
        if signed.signer != validator.unwrap_or(NO_INDEX) {
            return Err(FinalStatementError::Signature(message.key));
        }
        if validator.is_some() {
            verify_by(Message::ViewChange(Arc::new(message.view_change.clone())), context, check_signature)?;
        }
        Ok(validator.map(|_| claims))
    }

    fn highest(&self) -> HighestCertificates {
        let own = self.claims[0].committed;
        HighestCertificates::of(&self.claims)
            .unwrap_or(HighestCertificates { key: own.into(), committed: own })
    }

    /// Returns the last block of the chain, selected from the surviving validators' final statements and the
    /// ledger as in a view change (R19).
    #[must_use]
    pub fn anchor(&self) -> Anchor {
        self.highest().anchor()
    }

    /// Counts the surviving validators' final statements for each epoch that needs them. Disaster recovery is
    /// safe only if every count is enough.
    ///
    /// The first count is for the ledger's epoch. If executing the [`FinalBlocks`] changed the validator set, pass the
    /// new set as `next` to get a second count, because the lost validators may have continued in that epoch.
    /// `byzantine` is the number of Byzantine signers to tolerate (R49).
    #[must_use]
    pub fn counts(&self, next: Option<&ValidatorSet>, byzantine: usize) -> Vec<StatementCount> {
        let count = |epoch, set: &ValidatorSet| {
            let sealed = set.enumerate().filter(|(_, validator)| self.keys.contains(&validator.consensus));
            let needed = (set.quorum().n() - set.quorum().q() + 1).saturating_add(byzantine);
            let needed = needed - usize::from(InjectedBug::SealTooFew.is_injected());
            StatementCount { epoch, sealed: sealed.map(|(index, _)| index).collect(), needed }
        };
        let next = next.filter(|_| !InjectedBug::NextSetNotCounted.is_injected());
        let own = count(self.context.epoch, &self.context.set);
        [own].into_iter().chain(next.map(|set| count(self.context.epoch.next(), set))).collect()
    }

    /// Returns the blocks from the ledger's tip up to the last block of the old chain ([`Self::anchor`]).
    ///
    /// If there are enough final statements from surviving validators, every block that was ever committed is
    /// among these blocks or in the ledger.
    ///
    /// # Errors
    /// Returns [`FinalStatementError::Missing`] if a block is unavailable, in which case a longer ledger is needed. Returns
    /// [`FinalStatementError::Fork`] if the inputs certify conflicting blocks.
    pub fn ending(&self) -> Result<FinalBlocks, FinalStatementError> {
        let anchor = self.anchor();
        self.up_to(anchor.height, anchor.block)
    }

    /// Returns the blocks that disaster recovery can save when too few validators have signed a final
    /// statement. Other committed blocks may be lost.
    ///
    /// The result includes every committed block for which one of the signers sent a Commit vote, unless
    /// [`FinalBlocks::given_up`] is set. It ends with the highest prepared block if that extends the highest committed
    /// block, and otherwise with the highest committed block.
    ///
    /// [`Self::ending`] is not suitable in this case. It prefers a commit certificate of a later view to a higher
    /// prepared block, which is correct only if the statements include the prepared certificates of that
    /// view (R19).
    ///
    /// # Errors
    /// Returns the errors of [`Self::ending`] if the highest commit certificate cannot be linked to the ledger.
    pub fn salvage(&self) -> Result<FinalBlocks, FinalStatementError> {
        let committed = self.highest().committed;
        let certain = match self.up_to(committed.height, committed.block) {
            // A missing descendant proves the tip (R22), and no statement reports a longer ledger.
            Err(FinalStatementError::Missing { .. })
                if committed.height == self.claims[0].committed.height =>
            {
                let certified = (self.tip.0, self.tip_result);
                let given_up = Some(committed.height);
                return Ok(FinalBlocks { blocks: Vec::new(), certified, given_up });
            }
            certain => certain?,
        };
        let prepared = self.claims.iter().filter_map(|claims| claims.prepared);
        let highest = prepared.max_by_key(|p| (p.view, p.height, p.block));
        let Some(highest) = highest.filter(|p| p.height > committed.height) else { return Ok(certain) };
        Ok(match self.up_to(highest.height, highest.block) {
            Ok(ending) => ending,
            Err(FinalStatementError::Missing { height, .. }) if height > committed.height => {
                FinalBlocks { given_up: Some(highest.height), ..certain }
            }
            // A later view has dropped the prepared block.
            Err(_) => certain,
        })
    }

    /// Returns the blocks from the ledger's tip up to the given block, and checks that they agree
    /// with every commit certificate above the tip.
    fn up_to(&self, mut height: Height, mut block: BlockHash) -> Result<FinalBlocks, FinalStatementError> {
        let mut blocks = Vec::new();
        loop {
            let mut certified = self
                .claims
                .iter()
                .map(|claims| (claims.committed.height, claims.committed.block))
                .chain([self.tip]);
            if certified.any(|other| other.0 == height && other.1 != block) {
                return Err(FinalStatementError::Fork(height));
            }
            if height <= self.tip.0 {
                break;
            }
            let body = self.bodies.get(&block).filter(|body| body.height() == height);
            let body = body.ok_or(FinalStatementError::Missing { height, block })?;
            (height, block) = (height.previous(), body.header().parent);
            blocks.push(body.clone());
        }
        blocks.reverse();
        let committed = self.highest().committed;
        Ok(FinalBlocks { blocks, certified: (committed.height, committed.result), given_up: None })
    }
}
