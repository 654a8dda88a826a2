//! Verification of a single transaction signature under the cofactored ZIP-215 rules.

use crate::ids::{PublicKey, Signature};
use ed25519_zebra::{Signature as ZebraSignature, VerificationKey};

/// A signature to verify, with its key and message.
#[derive(Clone, Copy, Debug)]
pub struct SignedMessage<'a> {
    /// The public key of the claimed signer.
    pub key: PublicKey,
    /// The signed bytes, including the domain tag and the chain id.
    pub message: &'a [u8],
    /// The signature to verify.
    pub signature: Signature,
}

/// Returns whether a transaction signature is valid under the ZIP-215 rules.
#[must_use]
pub fn verify_zip215(signed: SignedMessage<'_>) -> bool {
    VerificationKey::try_from(signed.key.0)
        .is_ok_and(|key| key.verify(&ZebraSignature::from_bytes(&signed.signature.0), signed.message).is_ok())
}
