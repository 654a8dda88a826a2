//! The checks that all ledger tools use to verify a block against its parent and its certificate.

use crate::tip::Tip;
use quorate_types::block::{Block, BlockResult, Header};
use quorate_types::certificate::{CertificateError, CertifiedHeader, CommitCertificate, PATH_HEADERS_MAX};
use quorate_types::codec::List;
use quorate_types::ids::{BlockHash, ChainId, Epoch, Height, ResultHash};
use quorate_types::validator::ValidatorSet;
use std::sync::Arc;

/// The reason why a block is not the certified successor of the previous one.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum LinkError {
    /// The block does not have the next height.
    #[error("the block has the unexpected height {0}")]
    Height(Height),
    /// The block's parent hash is not that of the previous block.
    #[error("the block's parent hash does not match the previous block")]
    Parent,
    /// The block's header states a different execution result for the previous block.
    #[error("the block's header does not match the previous block's execution result")]
    ParentResult,
    /// The block's transactions do not match its header.
    #[error("the block's transactions do not match its header")]
    Transactions,
    /// The commit certificate is invalid, or does not match the block's header, its result or the headers
    /// that link it to the certified block.
    #[error("the block's commit certificate is invalid: {0}")]
    Certificate(#[from] CertificateError),
    /// The next validator set does not match the hash in the block's certified result.
    #[error("the next validator set does not match the hash in the block's execution result")]
    NextValidators,
}

/// The facts about the previous block against which the next one is verified.
#[derive(Clone, Debug)]
pub(super) struct Link {
    pub(super) height: Height,
    /// The hashes of the previous block and of its result, or `None` if damage has made them unknown.
    pub(super) parent: Option<(BlockHash, ResultHash)>,
    /// The epoch and validator set that certify the next block, or `None` if damage may have hidden a set
    /// change.
    pub(super) certifiers: Option<(Epoch, Arc<ValidatorSet>)>,
}

impl Link {
    pub(super) fn tip(tip: &Tip) -> Self {
        Self {
            height: tip.height,
            parent: Some((tip.block, tip.result.hash())),
            certifiers: Some((tip.epoch, Arc::clone(&tip.validators))),
        }
    }

    /// Checks that the block is the next one, is complete, and is certified by its epoch's validators (rules R1, R2 and R22
    /// in `docs/internals/protocol.md`). Signatures are verified strictly. Checks that need an unknown fact about the previous
    /// block are skipped.
    pub(super) fn check(
        &self,
        chain: ChainId,
        block: &Block,
        result: &BlockResult,
        path: &List<Header, 0, PATH_HEADERS_MAX>,
        certificate: &CommitCertificate,
    ) -> Result<(), LinkError> {
        let header = &block.header;
        if header.height != self.height.next() {
            return Err(LinkError::Height(header.height));
        }
        if let Some((parent, parent_result)) = self.parent {
            if header.parent != parent {
                return Err(LinkError::Parent);
            }
            if header.parent_result != parent_result {
                return Err(LinkError::ParentResult);
            }
        }
        if !block.is_bound() {
            return Err(LinkError::Transactions);
        }
        let Some((epoch, validators)) = &self.certifiers else { return Ok(()) };
        let certified = CertifiedHeader {
            header: header.clone(),
            result: *result,
            path: path.clone(),
            commit: certificate.clone(),
        };
        Ok(certified.verify(*epoch, validators, chain)?)
    }

    /// Advances to a block, and checks that its result commits to the next validator set. `change` is the new
    /// epoch and set if the block ended its epoch.
    pub(super) fn follow(
        &mut self,
        block: &Block,
        result: &BlockResult,
        change: Option<(Epoch, ValidatorSet)>,
    ) -> Result<(), LinkError> {
        self.height = block.header.height;
        self.parent = Some((block.hash(), result.hash()));
        if let Some((epoch, validators)) = change {
            self.certifiers = Some((epoch, Arc::new(validators)));
        }
        let wrong = |(_, set): &(Epoch, Arc<ValidatorSet>)| set.hash() != result.next_set_hash;
        if self.certifiers.as_ref().is_some_and(wrong) {
            self.certifiers = None;
            return Err(LinkError::NextValidators);
        }
        Ok(())
    }
}
