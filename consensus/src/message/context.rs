//! The epoch against which a message is verified, and the two results of a verification.

use super::Signed;
use borsh::BorshSerialize;
use quorate_types::certificate::CertificateError;
use quorate_types::crypto::{Domain, SignatureCheck, signed_bytes, strict};
use quorate_types::{
    BlockHash, ChainId, CommitCertificate, Epoch, Height, PreparedCertificate, ResultHash, Signature,
    ValidatorIndex, ValidatorSet,
};
use std::sync::Arc;

/// The information about an epoch that is needed to verify its messages.
///
/// An epoch is a range of blocks with one validator set.
#[derive(Clone, Debug)]
pub struct EpochContext {
    /// The chain id, which every signature covers.
    pub chain: ChainId,
    /// The number of the epoch, counted from 0.
    pub epoch: Epoch,
    /// The validator set of the epoch.
    pub set: Arc<ValidatorSet>,
    /// The height of the last block before the epoch, which is 0 for the first epoch.
    pub start_height: Height,
    /// The hash of the last block before the epoch. For the first epoch, use [`ChainId::genesis_block`].
    pub start_block: BlockHash,
    /// The hash of the execution result of the last block before the epoch.
    pub start_result: ResultHash,
}

/// The reason why a message failed verification.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Invalid {
    /// The message belongs to the given epoch, which is not the one that it was verified against.
    ///
    /// The message cannot be used, but its sender may simply be ahead or behind.
    #[error(
        "the consensus message belongs to epoch {0}, so it cannot be verified against the validator set \
         of the current epoch"
    )]
    Epoch(Epoch),
    /// The signature of the given validator is invalid, or the validator set has no such index.
    #[error("the consensus message does not have a valid signature from validator {0}")]
    Signature(ValidatorIndex),
    /// A certificate in the message does not carry valid signatures from a quorum.
    #[error("{0}")]
    Certificate(#[from] CertificateError),
    /// The parts of the message are inconsistent. The text describes the inconsistency.
    #[error("{0}")]
    Contradiction(&'static str),
}

impl Invalid {
    /// Checks whether the error shows that the sender is faulty, because no honest replica sends such a message.
    #[must_use]
    pub const fn is_peer_fault(&self) -> bool {
        !matches!(self, Self::Epoch(_))
    }
}

/// A value that has passed verification, or that the caller has declared to be authentic.
///
/// The replica accepts messages only in this wrapper. Obtain one from [`verify()`](super::verify()) or [`Verified::vouched`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Verified<T>(T);

impl<T> Verified<T> {
    /// Marks a value as verified without checking it.
    ///
    /// Use this only if verification is certain to succeed, for example for a message that the driver has just
    /// signed itself. Passing an unchecked message from a peer to the replica breaks the safety of the protocol.
    pub const fn vouched(value: T) -> Self {
        Self(value)
    }

    /// Returns a reference to the verified value.
    pub const fn get(&self) -> &T {
        &self.0
    }

    /// Unwraps the verified value.
    pub fn into_inner(self) -> T {
        self.0
    }
}

/// An epoch's context, together with the function that verifies signatures.
pub(crate) struct MessageVerifier<'a> {
    pub(super) context: &'a EpochContext,
    pub(super) check_signature: SignatureCheck,
}

impl std::ops::Deref for MessageVerifier<'_> {
    type Target = EpochContext;

    fn deref(&self) -> &EpochContext {
        self.context
    }
}

impl MessageVerifier<'_> {
    /// Verifies a signature of the validator `signer` over `payload`.
    pub(crate) fn signed<T: BorshSerialize>(
        &self,
        domain: Domain,
        signer: ValidatorIndex,
        payload: &T,
        signature: &Signature,
    ) -> Result<(), Invalid> {
        let validator = self.set.get(signer).ok_or(Invalid::Signature(signer))?;
        let bytes = signed_bytes(domain, self.chain, payload);
        let is_valid = (self.check_signature)(validator.consensus, &bytes, signature);
        if is_valid { Ok(()) } else { Err(Invalid::Signature(signer)) }
    }

    /// Verifies that a message, whose payload names `epoch`, is of this epoch and has a valid signature.
    pub(crate) fn message<T: BorshSerialize>(
        &self,
        domain: Domain,
        epoch: Epoch,
        message: &Signed<T>,
    ) -> Result<(), Invalid> {
        self.in_epoch(epoch)?;
        self.signed(domain, message.signer, &message.payload, &message.signature)
    }

    pub(super) fn committed(&self, certificate: &CommitCertificate) -> Result<(), Invalid> {
        Ok(certificate.verify_by(&self.set, self.chain, self.check_signature)?)
    }

    pub(super) fn prepared(&self, certificate: &PreparedCertificate) -> Result<(), Invalid> {
        Ok(certificate.verify_by(&self.set, self.chain, self.check_signature)?)
    }
}

impl EpochContext {
    /// Returns a verifier for this epoch that uses a node's strict signature check.
    pub(crate) const fn verifier(&self) -> MessageVerifier<'_> {
        MessageVerifier { context: self, check_signature: strict }
    }

    pub(crate) fn in_epoch(&self, epoch: Epoch) -> Result<(), Invalid> {
        if epoch == self.epoch { Ok(()) } else { Err(Invalid::Epoch(epoch)) }
    }
}
