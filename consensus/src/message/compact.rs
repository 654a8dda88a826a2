//! Compact proposals, which list transaction ids so that receivers can rebuild the block from their mempools.

use super::context::{EpochContext, Invalid, MessageVerifier, Verified};
use super::{Message, Proposal, ProposalClaim, SealedBlock};
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::block::BLOCK_TRANSACTIONS_MAX;
use quorate_types::codec::List;
use quorate_types::crypto::Domain;
use quorate_types::{Block, Epoch, Header, ShortId, Signature, Transaction, View};
use std::sync::Arc;

/// A [`Proposal`] that lists the short ids of its transactions instead of the transactions themselves.
///
/// The receiver rebuilds the block from its mempool. The signed header commits to the real transactions, so a wrong
/// short id can make the rebuilding fail, but cannot produce a different block.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct CompactProposal {
    /// The epoch in which the block is proposed.
    pub epoch: Epoch,
    /// The view in which the block is proposed.
    pub view: View,
    /// The header of the proposed block.
    pub header: Header,
    /// The short ids of the block's transactions, in block order.
    pub transactions: List<ShortId, 0, BLOCK_TRANSACTIONS_MAX>,
    /// The primary's signature, which is the same as in the complete [`Proposal`].
    pub signature: Signature,
}

impl CompactProposal {
    /// Creates the compact form of a proposal.
    ///
    /// Returns `None` if the block exceeds the maximum number of transactions, which a decoded proposal never does.
    #[must_use]
    pub fn of(proposal: &Proposal) -> Option<Self> {
        let Proposal { epoch, view, block, signature } = proposal;
        let ids = block.block().transactions.iter().map(|transaction| transaction.id().short()).collect();
        Some(Self {
            epoch: *epoch,
            view: *view,
            header: block.header().clone(),
            transactions: List::new(ids).ok()?,
            signature: *signature,
        })
    }

    fn claim(&self) -> ProposalClaim {
        let Self { epoch, view, header, .. } = self;
        ProposalClaim { epoch: *epoch, view: *view, height: header.height, block: header.hash() }
    }

    /// Verifies that the compact proposal belongs to the epoch of `context` and is signed by the primary of its
    /// view.
    ///
    /// # Errors
    /// Returns the check that failed. [`Invalid::Epoch`] does not mean that the sender is faulty.
    pub fn verify(self, context: &EpochContext) -> Result<Verified<Self>, Invalid> {
        let verifier = context.verifier();
        check_proposal(&self.claim(), &self.header, &self.signature, &verifier)?;
        Ok(Verified::vouched(self))
    }
}

/// Checks that a proposal's header is from the right epoch, and that the view's primary has signed it.
pub(super) fn check_proposal(
    claim: &ProposalClaim,
    header: &Header,
    signature: &Signature,
    context: &MessageVerifier<'_>,
) -> Result<(), Invalid> {
    context.in_epoch(claim.epoch)?;
    if header.epoch != claim.epoch {
        return Err(Invalid::Contradiction(
            "the block proposal is invalid: the epoch in the block's header differs from the epoch of the \
             proposal",
        ));
    }
    let primary = context.set.primary(claim.epoch, claim.view);
    context.signed(Domain::Proposal, primary, claim, signature)
}

impl Verified<CompactProposal> {
    /// Rebuilds the complete proposal from the given transactions, which must be in block order.
    ///
    /// Returns `None` if the transactions do not match the header.
    #[must_use]
    pub fn whole(&self, transactions: Vec<Transaction>) -> Option<Verified<Message>> {
        let header = self.get().header.clone();
        self.of_block(SealedBlock::new(Block { header, transactions: List::new(transactions).ok()? })?)
    }

    /// Rebuilds the complete proposal from its block. Returns `None` if `block` is not the proposed block.
    #[must_use]
    pub fn of_block(&self, block: SealedBlock) -> Option<Verified<Message>> {
        let CompactProposal { epoch, view, header, signature, .. } = self.get();
        if block.header() != header {
            return None;
        }
        let proposal = Proposal { epoch: *epoch, view: *view, block, signature: *signature };
        // The signature covers the header, and has already been verified.
        Some(Verified::vouched(Message::Proposal(Arc::new(proposal))))
    }
}
