//! Consensus votes, and the certificates that a quorum of votes forms.
//!
//! A [`CommitCertificate`] proves that a block and its execution result are final. Verifying one needs only
//! the chain id and the validator set of the block's epoch. To learn that set from the genesis document, use
//! a [`LightClient`](crate::proof::LightClient).
//!
//! # Example
//!
//! With four validators, a certificate needs three signatures.
//!
//! ```
//! use quorate_types::certificate::fixture::commit_certificate;
//! use quorate_types::certificate::{CertificateError, CommitVote};
//! use quorate_types::validator::fixture::validator_set;
//! use quorate_types::{BlockHash, ChainId, Epoch, Height, ResultHash, View};
//!
//! // The fixtures sign with well-known test keys.
//! let chain = ChainId([7; 32]);
//! let validators = validator_set(4);
//! let vote = CommitVote {
//!     epoch: Epoch::ZERO,
//!     view: View::ZERO,
//!     height: Height(1),
//!     block: BlockHash([1; 32]),
//!     result: ResultHash([2; 32]),
//! };
//!
//! let complete = commit_certificate(chain, vote, &[0, 1, 3]);
//! assert_eq!(complete.verify(&validators, chain), Ok(()));
//!
//! let short = commit_certificate(chain, vote, &[0, 1]);
//! let error = CertificateError::BelowQuorum { found: 2, quorum: 3 };
//! assert_eq!(short.verify(&validators, chain), Err(error));
//! ```

// Protocol rules R1, R2 in `docs/internals/protocol.md`.

use crate::block::{BlockResult, Header};
use crate::codec::List;
use crate::crypto::{Domain, SignatureCheck, signed_bytes, strict};
use crate::ids::{BlockHash, ChainId, Epoch, Height, PublicKey, ResultHash, Signature, ValidatorIndex, View};
use crate::validator::{VALIDATORS_MAX, ValidatorSet};
use borsh::{BorshDeserialize, BorshSerialize};
use serde::{Deserialize, Serialize};

/// Maximum number of headers that link a block without its own certificate to a certified descendant.
// Protocol rule R22.
pub const PATH_HEADERS_MAX: usize = 256;

/// The content that a validator signs in a Prepare vote.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, BorshSerialize, BorshDeserialize)]
pub struct PrepareVote {
    /// The epoch in which the vote was cast.
    pub epoch: Epoch,
    /// The view in which the vote was cast.
    pub view: View,
    /// The height of the block.
    pub height: Height,
    /// The hash of the block.
    pub block: BlockHash,
}

/// The content that a validator signs in a Commit vote.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, BorshSerialize, BorshDeserialize)]
pub struct CommitVote {
    /// The epoch in which the vote was cast.
    pub epoch: Epoch,
    /// The view in which the vote was cast.
    pub view: View,
    /// The height of the block.
    pub height: Height,
    /// The hash of the block.
    pub block: BlockHash,
    /// The hash of the result that the signer obtained by executing the block.
    pub result: ResultHash,
}

/// One validator's signature in a certificate.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ValidatorSignature {
    /// The signer's index in the validator set of the certificate's epoch.
    pub validator: ValidatorIndex,
    /// The signature on the vote, made with the validator's consensus key.
    pub signature: Signature,
}

/// The signatures of a certificate, from distinct validators and in ascending order of validator index.
pub type Signatures = List<ValidatorSignature, 1, VALIDATORS_MAX>;

/// A prepared certificate, which is a quorum of Prepare votes for the same epoch, view and block.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct PreparedCertificate {
    /// The vote that all signers signed.
    pub vote: PrepareVote,
    /// The validators' signatures, in ascending order of validator index.
    pub signatures: Signatures,
}

/// A commit certificate, which is a quorum of Commit votes for the same epoch, view, block and execution
/// result. It proves that the block and the state after it are final.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct CommitCertificate {
    /// The epoch in which the votes were cast.
    pub epoch: Epoch,
    /// The view in which the votes were cast.
    pub view: View,
    /// The height of the certified block.
    pub height: Height,
    /// The hash of the certified block.
    pub block_hash: BlockHash,
    /// The hash of the certified block's execution result.
    pub result_hash: ResultHash,
    /// The validators' signatures, in ascending order of validator index.
    pub signatures: Signatures,
}

/// The reason why a certificate, a certified header or an attestation is invalid.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum CertificateError {
    /// The certificate has fewer signatures than a quorum.
    #[error("the certificate has only {found} signatures, but a quorum is {quorum}")]
    BelowQuorum {
        /// The number of signatures in the certificate.
        found: usize,
        /// The number of signatures that a quorum requires.
        quorum: usize,
    },
    /// A signer is repeated, out of order or not in the validator set.
    #[error("a signer is repeated, out of order or not in the validator set")]
    Signers,
    /// The signature of the validator with this index is invalid.
    #[error("the signature of validator {0} is invalid")]
    Signature(ValidatorIndex),
    /// The certificate is for something other than what was to be proven. The value names the difference,
    /// such as `block`, `result` or `epoch`.
    #[error("the certificate is for another {0}")]
    Other(&'static str),
    /// The header at this height does not follow the previous header on the path to the certified block.
    #[error("the header at height {0} does not follow the previous header in the proof")]
    Path(Height),
}

fn verify_signatures<T: BorshSerialize>(
    set: &ValidatorSet,
    chain: ChainId,
    domain: Domain,
    vote: &T,
    signatures: &[ValidatorSignature],
    holds: SignatureCheck,
) -> Result<(), CertificateError> {
    if !signatures.is_sorted_by(|a, b| a.validator < b.validator) {
        return Err(CertificateError::Signers);
    }
    let quorum = set.quorum().q();
    if signatures.len() < quorum {
        return Err(CertificateError::BelowQuorum { found: signatures.len(), quorum });
    }
    let bytes = signed_bytes(domain, chain, vote);
    for one in signatures {
        let key: PublicKey = set.get(one.validator).ok_or(CertificateError::Signers)?.consensus;
        if !holds(key, &bytes, &one.signature) {
            return Err(CertificateError::Signature(one.validator));
        }
    }
    Ok(())
}

impl PreparedCertificate {
    /// Verifies that a quorum of `set` signed the vote. Pass the validator set of the vote's epoch.
    ///
    /// # Errors
    /// Fails if there are too few signatures, if a signer is unknown, repeated or out of order, or if a
    /// signature is invalid.
    pub fn verify(&self, set: &ValidatorSet, chain: ChainId) -> Result<(), CertificateError> {
        self.verify_by(set, chain, strict)
    }

    /// Verifies the certificate as [`Self::verify`] does, but checks each signature with the function
    /// `holds`.
    ///
    /// # Errors
    /// Returns the same errors as [`Self::verify`].
    pub fn verify_by(
        &self,
        set: &ValidatorSet,
        chain: ChainId,
        holds: SignatureCheck,
    ) -> Result<(), CertificateError> {
        verify_signatures(set, chain, Domain::Prepare, &self.vote, &self.signatures, holds)
    }
}

impl CommitCertificate {
    /// Creates a certificate from a vote and its signatures, without verifying them.
    #[must_use]
    pub const fn new(vote: CommitVote, signatures: Signatures) -> Self {
        let CommitVote { epoch, view, height, block, result } = vote;
        Self { epoch, view, height, block_hash: block, result_hash: result, signatures }
    }

    /// Returns the vote that all signers signed.
    #[must_use]
    pub const fn vote(&self) -> CommitVote {
        CommitVote {
            epoch: self.epoch,
            view: self.view,
            height: self.height,
            block: self.block_hash,
            result: self.result_hash,
        }
    }

    /// Verifies that a quorum of `set` signed the vote. Pass the validator set of the certificate's epoch.
    ///
    /// # Errors
    /// Fails if there are too few signatures, if a signer is unknown, repeated or out of order, or if a
    /// signature is invalid.
    pub fn verify(&self, set: &ValidatorSet, chain: ChainId) -> Result<(), CertificateError> {
        self.verify_by(set, chain, strict)
    }

    /// Verifies the certificate as [`Self::verify`] does, but checks each signature with the function
    /// `holds`.
    ///
    /// # Errors
    /// Returns the same errors as [`Self::verify`].
    pub fn verify_by(
        &self,
        set: &ValidatorSet,
        chain: ChainId,
        holds: SignatureCheck,
    ) -> Result<(), CertificateError> {
        verify_signatures(set, chain, Domain::Commit, &self.vote(), &self.signatures, holds)
    }
}

/// A block header and its execution result, with the commit certificate that proves both. The certificate is
/// either for the block itself, or for a descendant that is linked to it by a path of headers.
// Protocol rule R22.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct CertifiedHeader {
    /// The header of the block that is proven.
    pub header: Header,
    /// The execution result of the block that is proven.
    pub result: BlockResult,
    /// The following headers in ascending order, up to and including the certified one. The list is empty if
    /// the block has its own certificate.
    pub path: List<Header, 0, PATH_HEADERS_MAX>,
    /// The commit certificate of the last header in `path`, or of `header` if `path` is empty.
    pub commit: CommitCertificate,
}

impl CertifiedHeader {
    /// Verifies that the header and the result are final. `set` must be the trusted validator set of `epoch`.
    ///
    /// # Errors
    /// Fails if the header is from another epoch, if the path does not lead to the certified block, or if the
    /// certificate is invalid.
    pub fn verify(&self, epoch: Epoch, set: &ValidatorSet, chain: ChainId) -> Result<(), CertificateError> {
        self.verify_by(epoch, set, chain, strict)
    }

    /// Verifies the header as [`Self::verify`] does, but checks each signature with the function `holds`.
    pub(crate) fn verify_by(
        &self,
        epoch: Epoch,
        set: &ValidatorSet,
        chain: ChainId,
        holds: SignatureCheck,
    ) -> Result<(), CertificateError> {
        if self.header.epoch != epoch {
            return Err(CertificateError::Other("epoch"));
        }
        check_path(&self.header, self.result.hash(), &self.path, &self.commit)?;
        self.commit.verify_by(set, chain, holds)
    }
}

/// Checks that `path` links a header and its result to the block that `commit` certifies, all within one
/// epoch. Each header commits to its parent's hash and result. This function does not verify signatures.
///
/// # Errors
/// Fails if the path is broken, or if the certificate is for another epoch, block or result.
// Protocol rule R22.
pub fn check_path(
    header: &Header,
    result: ResultHash,
    path: &[Header],
    commit: &CommitCertificate,
) -> Result<(), CertificateError> {
    let mut block = header.hash();
    let mut result = result;
    let mut height = header.height;
    if commit.epoch != header.epoch {
        return Err(CertificateError::Other("epoch"));
    }
    for (position, child) in path.iter().enumerate() {
        let follows = child.height == height.next() && child.parent == block && child.epoch == header.epoch;
        if !follows || child.parent_result != result {
            return Err(CertificateError::Path(child.height));
        }
        (block, height) = (child.hash(), child.height);
        // The certificate contains the last header's result. Each other result is in the child's header.
        result = path.get(position + 1).map_or(commit.result_hash, |next| next.parent_result);
    }
    if commit.height != height || commit.block_hash != block {
        return Err(CertificateError::Other("block"));
    }
    if commit.result_hash == result { Ok(()) } else { Err(CertificateError::Other("result")) }
}

/// Test certificates, signed with the well-known keys of [`crate::validator::fixture`].
pub mod fixture {
    use super::{CommitCertificate, CommitVote, ValidatorSignature};
    use crate::codec::List;
    use crate::crypto::Domain;
    use crate::ids::{ChainId, ValidatorIndex};
    use crate::validator::fixture::consensus_key;

    /// Creates a certificate in which the validators with the given indices sign `vote`, in the given order.
    ///
    /// # Panics
    /// Panics if there are no signers or more than 128.
    #[must_use]
    #[allow(clippy::expect_used)]
    pub fn commit_certificate(chain: ChainId, vote: CommitVote, signers: &[u16]) -> CommitCertificate {
        let signatures = signers.iter().map(|i| ValidatorSignature {
            validator: ValidatorIndex(*i),
            signature: consensus_key(*i).sign(Domain::Commit, chain, &vote),
        });
        CommitCertificate::new(vote, List::new(signatures.collect()).expect("1 to 128 signers"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::{MerkleRoot, StateRoot, TimestampMs, ValidatorSetHash};
    use crate::validator::fixture::validator_set;

    const CHAIN: ChainId = ChainId([1; 32]);

    fn certificate(signers: &[u16], header: &Header, result: &BlockResult) -> CommitCertificate {
        let vote = CommitVote {
            epoch: header.epoch,
            view: View(0),
            height: header.height,
            block: header.hash(),
            result: result.hash(),
        };
        fixture::commit_certificate(CHAIN, vote, signers)
    }

    fn header(height: u64, parent: BlockHash, parent_result: ResultHash) -> Header {
        Header {
            version: 1,
            height: Height(height),
            epoch: Epoch(0),
            parent,
            timestamp_ms: TimestampMs(height),
            transactions_root: MerkleRoot::default(),
            transaction_count: 0,
            parent_result,
            proposer: ValidatorIndex(0),
        }
    }

    fn result(seed: u8) -> BlockResult {
        BlockResult {
            state_root: StateRoot([seed; 32]),
            receipts_root: MerkleRoot::default(),
            next_set_hash: ValidatorSetHash::default(),
        }
    }

    #[test]
    fn a_quorum_of_distinct_validators_and_nothing_less() {
        let set = validator_set(4);
        let header = header(1, CHAIN.genesis_block(), ResultHash::default());
        let check = |signers: &[u16]| certificate(signers, &header, &result(1)).verify(&set, CHAIN);
        assert_eq!(check(&[0, 1, 3]), Ok(()));
        assert_eq!(check(&[0, 1, 2, 3]), Ok(()));
        assert_eq!(check(&[0, 1]), Err(CertificateError::BelowQuorum { found: 2, quorum: 3 }));
        assert_eq!(check(&[0, 1, 1]), Err(CertificateError::Signers));
        assert_eq!(check(&[1, 0, 2]), Err(CertificateError::Signers));
        assert_eq!(check(&[0, 1, 4]), Err(CertificateError::Signers));
        let good = certificate(&[0, 1, 2], &header, &result(1));
        assert!(good.verify(&set, ChainId([2; 32])).is_err(), "another chain");
        let changes: [fn(&mut CommitCertificate); 5] = [
            |c| c.epoch = Epoch(1),
            |c| c.view = View(1),
            |c| c.height = Height(2),
            |c| c.block_hash = BlockHash([9; 32]),
            |c| c.result_hash = ResultHash([9; 32]),
        ];
        for change in changes {
            let mut changed = good.clone();
            change(&mut changed);
            assert!(matches!(changed.verify(&set, CHAIN), Err(CertificateError::Signature(_))));
        }
    }

    #[test]
    fn an_ancestor_is_proven_by_the_headers_up_to_its_descendant() {
        let set = validator_set(4);
        let first = header(1, CHAIN.genesis_block(), ResultHash::default());
        let second = header(2, first.hash(), result(1).hash());
        let third = header(3, second.hash(), result(2).hash());
        let commit = certificate(&[0, 1, 2], &third, &result(3));
        let proof = CertifiedHeader {
            header: first,
            result: result(1),
            path: List::new(vec![second.clone(), third.clone()]).unwrap(),
            commit: commit.clone(),
        };
        assert_eq!(proof.verify(Epoch(0), &set, CHAIN), Ok(()));
        let other_result = CertifiedHeader { result: result(9), ..proof.clone() };
        assert_eq!(other_result.verify(Epoch(0), &set, CHAIN), Err(CertificateError::Path(Height(2))));
        let gap = CertifiedHeader { path: List::new(vec![third.clone()]).unwrap(), ..proof.clone() };
        assert_eq!(gap.verify(Epoch(0), &set, CHAIN), Err(CertificateError::Path(Height(3))));
        let short = CertifiedHeader { path: List::new(vec![second]).unwrap(), ..proof.clone() };
        assert_eq!(short.verify(Epoch(0), &set, CHAIN), Err(CertificateError::Other("block")));
        assert_eq!(proof.verify(Epoch(1), &set, CHAIN), Err(CertificateError::Other("epoch")));
        let own = CertifiedHeader { header: third, result: result(3), path: List::default(), commit };
        assert_eq!(own.verify(Epoch(0), &set, CHAIN), Ok(()));
        let wrong = CertifiedHeader { result: result(4), ..own };
        assert_eq!(wrong.verify(Epoch(0), &set, CHAIN), Err(CertificateError::Other("result")));
    }

    #[test]
    fn the_longest_path_proves_and_a_longer_one_cannot_be() {
        let set = validator_set(4);
        let mut headers = vec![header(1, CHAIN.genesis_block(), ResultHash::default())];
        for height in 2..=PATH_HEADERS_MAX as u64 + 1 {
            let parent = headers.last().unwrap().hash();
            headers.push(header(height, parent, result(1).hash()));
        }
        let commit = certificate(&[0, 1, 2], headers.last().unwrap(), &result(1));
        let path = List::new(headers[1..].to_vec()).unwrap();
        let proof = CertifiedHeader { header: headers[0].clone(), result: result(1), path, commit };
        assert_eq!(proof.verify(Epoch(0), &set, CHAIN), Ok(()));
        assert!(List::<_, 0, PATH_HEADERS_MAX>::new(headers).is_err());
    }
}
