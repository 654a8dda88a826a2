//! Verification of blocks that were downloaded from peers.
//!
//! A replica that has fallen behind asks its driver (the code that performs its I/O) to download blocks. The driver may
//! ask any peer, trusted or not, because it verifies every response before the replica sees it. Use [`certified`] for
//! the committed blocks that an [`Effect::Sync`](crate::Effect::Sync) requests, and [`body`] for the single block that
//! an [`Effect::FetchBlock`](crate::Effect::FetchBlock) requests by its hash. Rules such as R22 are in
//! `docs/internals/protocol.md`.

use crate::message::{EpochContext, SealedBlock, Verified};
use quorate_types::certificate::{CertificateError, PATH_HEADERS_MAX};
use quorate_types::codec::List;
use quorate_types::crypto::SignatureCheck;
use quorate_types::{Block, BlockHash, CommitCertificate, Header, Height};

/// An unverified block from a peer, with a path of headers and a commit certificate.
///
/// The path is empty if the certificate is for the block itself. Otherwise it holds the headers from the block's
/// child up to the certified descendant (R22).
pub type Claimed = (Block, List<Header, 0, PATH_HEADERS_MAX>, CommitCertificate);

/// A block with the verified commit certificate that proves it, ready for
/// [`Input::Certified`](crate::Input::Certified).
pub type Certified = (SealedBlock, Verified<CommitCertificate>);

/// The reason why blocks from a peer were rejected.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Unproven {
    /// The block does not have the expected height, or its certificate is from an earlier epoch.
    #[error("the peer sent block {found} where block {expected} of the current epoch was expected")]
    Height {
        /// The height of the block that the peer sent.
        found: Height,
        /// The height that was expected next.
        expected: Height,
    },
    /// The block's transactions do not match its header.
    #[error("the peer sent a block whose transactions do not match its header")]
    Body,
    /// The headers between the block and its certified descendant do not form a hash chain.
    #[error(
        "the peer sent a block whose proof is invalid: the headers that should link the block to its \
         commit certificate do not form a hash chain"
    )]
    Path,
    /// The commit certificate is for neither the block nor the descendant to which the accompanying headers
    /// lead.
    #[error("the peer sent a block with a commit certificate that belongs to a different block")]
    Other,
    /// The commit certificate does not carry valid signatures from a quorum.
    #[error("{0}")]
    Certificate(#[from] CertificateError),
}

/// Verifies consecutive committed blocks that start at height `from`, and returns them with their certificates.
///
/// Verification stops without an error at the first certificate of a later epoch than that of `context`. Request
/// the remaining blocks again when their epoch has started and its validator set is known. `check_signature` checks
/// each signature.
///
/// # Errors
/// Returns the first check that failed. In that case, discard all blocks of the response.
pub fn certified(
    blocks: impl IntoIterator<Item = Claimed>,
    from: Height,
    context: &EpochContext,
    check_signature: SignatureCheck,
) -> Result<Vec<Certified>, Unproven> {
    let mut expected = from;
    let mut checked = Vec::new();
    for (block, path, certificate) in blocks {
        if certificate.epoch > context.epoch {
            break;
        }
        if block.header.height != expected || certificate.epoch != context.epoch {
            return Err(Unproven::Height { found: block.header.height, expected });
        }
        let block = SealedBlock::new(block).ok_or(Unproven::Body)?;
        let certified = path.iter().try_fold(block.hash(), |parent, child| {
            (child.parent == parent).then(|| child.hash()).ok_or(Unproven::Path)
        })?;
        if certified != certificate.block_hash {
            return Err(Unproven::Other);
        }
        certificate.verify_by(&context.set, context.chain, check_signature)?;
        expected = expected.next();
        checked.push((block, Verified::vouched(certificate)));
    }
    Ok(checked)
}

/// Verifies a block that was requested by its hash.
///
/// Returns `None` if the block's hash is not `asked`, or if its transactions do not match its header.
#[must_use]
pub fn body(block: Block, asked: BlockHash) -> Option<SealedBlock> {
    SealedBlock::new(block).filter(|block| block.hash() == asked)
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_types::block::transactions_root;
    use quorate_types::certificate::{CommitVote, fixture::commit_certificate};
    use quorate_types::crypto::strict;
    use quorate_types::validator::fixture::validator_set;
    use quorate_types::{ChainId, Epoch, ResultHash, TimestampMs, ValidatorIndex, View};
    use std::sync::Arc;

    const CHAIN: ChainId = ChainId([1; 32]);

    fn context() -> EpochContext {
        EpochContext {
            chain: CHAIN,
            epoch: Epoch(0),
            set: Arc::new(validator_set(4)),
            start_height: Height(0),
            start_block: CHAIN.genesis_block(),
            start_result: ResultHash([0; 32]),
        }
    }

    fn block(height: u64, parent: BlockHash) -> Block {
        let header = Header {
            version: 1,
            height: Height(height),
            epoch: Epoch(0),
            parent,
            timestamp_ms: TimestampMs(height),
            transactions_root: transactions_root(&[]),
            transaction_count: 0,
            parent_result: ResultHash([2; 32]),
            proposer: ValidatorIndex(0),
        };
        Block { header, transactions: List::default() }
    }

    fn certificate(of: &Block, signers: &[u16]) -> CommitCertificate {
        let height = of.header.height;
        let block = of.hash();
        let vote = CommitVote { epoch: Epoch(0), view: View(0), height, block, result: ResultHash([3; 32]) };
        commit_certificate(CHAIN, vote, signers)
    }

    #[test]
    fn r22_only_what_was_asked_for_and_proves_itself_is_taken() {
        let first = block(5, BlockHash([4; 32]));
        let second = block(6, first.hash());
        let proof = certificate(&second, &[0, 1, 2]);
        let path = || List::new(vec![second.header.clone()]).unwrap();
        let one = || (first.clone(), path(), proof.clone());
        let two = || (second.clone(), List::default(), proof.clone());
        let check = |blocks: Vec<Claimed>, from| {
            certified(blocks, Height(from), &context(), strict).map(|blocks| blocks.len())
        };
        assert_eq!(check(vec![one(), two()], 5), Ok(2));
        assert_eq!(check(Vec::new(), 5), Ok(0));
        let other_height = |found, expected| Err(Unproven::Height { found: Height(found), expected });
        assert_eq!(check(vec![two()], 5), other_height(6, Height(5)));
        assert_eq!(check(vec![one(), one()], 5), other_height(5, Height(6)));
        assert_eq!(check(vec![(first.clone(), List::default(), proof.clone())], 5), Err(Unproven::Other));
        let astray = List::new(vec![second.header.clone(), second.header.clone()]).unwrap();
        assert_eq!(check(vec![(first.clone(), astray, proof.clone())], 5), Err(Unproven::Path));
        let few = (second.clone(), List::default(), certificate(&second, &[0, 1]));
        assert!(matches!(check(vec![few], 6), Err(Unproven::Certificate(_))));
        let mut unbound = second.clone();
        unbound.header.transaction_count = 1;
        assert_eq!(check(vec![(unbound, List::default(), proof.clone())], 6), Err(Unproven::Body));
        let later = CommitCertificate { epoch: Epoch(1), ..proof.clone() };
        assert_eq!(check(vec![two(), (block(7, second.hash()), List::default(), later)], 6), Ok(1));
    }

    #[test]
    fn r34_another_body_is_refused() {
        let one = block(5, BlockHash([4; 32]));
        let other = block(6, BlockHash([4; 32]));
        assert!(body(one.clone(), one.hash()).is_some());
        assert!(body(other, one.hash()).is_none());
    }
}
