//! Computes where the chain would end if some validators began disaster recovery (starting a new chain from
//! their last blocks) now and all others were permanently lost (R49). The run itself continues.

use crate::sim::checker::Violation;
use crate::sim::clients::CHAIN;
use crate::sim::roster::public_key;
use crate::sim::signing::{check, sign_claims};
use crate::sim::world::World;
use quorate_consensus::disaster_recovery::{
    FinalMessage, FinalStatement, FinalStatementError, StatementCount, Survivors,
};
use quorate_consensus::{CommittedTip, SealedBlock};
use quorate_types::ValidatorSet;
use quorate_types::codec::List;
use quorate_types::decision::GovernanceProposal;

/// Returns the next validator set, if the block ends its epoch.
fn set_after(block: &SealedBlock, present: &ValidatorSet) -> Option<ValidatorSet> {
    match block.block().transactions.first()?.body().instructions.first()?.instruction.decision()? {
        (GovernanceProposal::Seat(change), _) => change.apply(present).ok(),
        _ => None,
    }
}

impl World {
    /// Returns the signed statement of its last blocks that a running node would write with its uncompromised
    /// keys, from which disaster recovery starts a new chain.
    fn seal(&self, node: usize) -> Option<FinalStatement> {
        let one = &self.nodes[node];
        let executor = self.nodes[node].executor()?;
        let context = &self.contexts[executor.tip().epoch.0 as usize];
        let certificate = executor.tip().certificate.as_ref();
        let keys = one.storage.keys.keys().filter(|key| !self.members.spent.contains(key));
        let words = keys.filter_map(|key| {
            // Only the open vote log can hold votes of the ledger's epoch.
            let record =
                one.journal().filter(|journal| journal.key == *key).map(|journal| journal.recall(None));
            let sign = |claims: &_| sign_claims(self.settings.verify, *key, claims);
            FinalMessage::sign(context, certificate, &record.unwrap_or_default(), public_key(*key), sign).ok()
        });
        Some(FinalStatement {
            chain: CHAIN,
            words: List::new(words.collect()).ok()?,
            blocks: List::new(executor.uncommitted.clone()).ok()?,
        })
    }

    /// Returns whether these nodes' signed statements of their last blocks suffice for disaster recovery to
    /// start a new chain. If they do, checks that it would include every certified block.
    pub(super) fn succeed(&mut self, nodes: &[usize]) -> Result<bool, Violation> {
        let tips = nodes.iter().filter_map(|node| Some(self.nodes[*node].executor()?.tip()));
        let Some(longest) = tips.max_by_key(|tip| tip.height) else { return Ok(false) };
        let context = &self.contexts[longest.epoch.0 as usize];
        let tip = CommittedTip {
            height: longest.height,
            block: longest.block,
            result: longest.result.hash(),
            timestamp_ms: longest.timestamp_ms,
            certificate: longest.certificate.clone(),
        };
        let unusable =
            |error: FinalStatementError| Violation(format!("S3: honest seals make no successor: {error}"));
        let mut survivors = Survivors::new(context.clone(), &tip);
        for seal in nodes.iter().filter_map(|node| self.seal(*node)) {
            survivors.add(&seal, check(self.settings.verify)).map_err(unusable)?;
        }
        let are_enough = |next: Option<ValidatorSet>| {
            survivors.counts(next.as_ref(), 0).iter().all(StatementCount::is_enough)
        };
        if !are_enough(None) {
            return Ok(false);
        }
        let last = survivors.ending().map_err(unusable)?.blocks.pop();
        if !are_enough(last.as_ref().and_then(|block| set_after(block, &context.set))) {
            return Ok(false);
        }
        let (height, block) = last.map_or((tip.height, tip.block), |block| (block.height(), block.hash()));
        self.fired("successor from seals");
        self.checker.may_end_at(height, block).map(|()| true)
    }
}
