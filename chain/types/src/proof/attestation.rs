//! Attestations, in which a validator signs its latest block so that a client can check that a
//! proof is recent.

use crate::certificate::CertificateError;
use crate::crypto::{Domain, verify_strict};
use crate::ids::{
    BlockHash, ChainId, Digest, Epoch, Height, ResultHash, Signature, TimestampMs, ValidatorIndex,
};
use crate::validator::ValidatorSet;
use borsh::{BorshDeserialize, BorshSerialize};
use serde::{Deserialize, Serialize};

/// A validator's statement of its latest committed block, made in response to a client's challenge. It shows
/// that the validator knew of no later block after the challenge was created. It does not prove that the
/// block is final, which requires a commit certificate.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Attestation {
    /// The value that the client chose, which prevents an old attestation from being replayed.
    pub challenge: Digest,
    /// The time on the validator's clock, in Unix milliseconds.
    pub timestamp_ms: TimestampMs,
    /// The epoch of the next block.
    pub epoch: Epoch,
    /// The height of the validator's latest committed block.
    pub height: Height,
    /// The hash of the latest committed block, or the chain id at height 0.
    pub block_hash: BlockHash,
    /// The hash of the latest committed block's execution result.
    pub result_hash: ResultHash,
}

/// An attestation with the signature of the validator that made it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct SignedAttestation {
    /// The signed statement.
    pub attestation: Attestation,
    /// The signer's index in the validator set of the attestation's epoch.
    pub validator: ValidatorIndex,
    /// The signature on the attestation, made with the validator's consensus key.
    pub signature: Signature,
}

impl SignedAttestation {
    /// Verifies that a validator of `set` signed the attestation in response to `challenge`. Pass the
    /// validator set of the attestation's epoch.
    ///
    /// # Errors
    /// Fails if the challenge differs, the signer is not in the set, or the signature is invalid.
    pub fn verify(
        &self,
        challenge: Digest,
        set: &ValidatorSet,
        chain: ChainId,
    ) -> Result<(), CertificateError> {
        if self.attestation.challenge != challenge {
            return Err(CertificateError::Other("challenge"));
        }
        let validator = set.get(self.validator).ok_or(CertificateError::Signers)?;
        let key = validator.consensus;
        if verify_strict(key, Domain::Attest, chain, &self.attestation, &self.signature) {
            Ok(())
        } else {
            Err(CertificateError::Signature(self.validator))
        }
    }
}
