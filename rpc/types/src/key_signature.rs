//! Turns the signature of a wallet, an HSM, a key service or a passkey into a witness, which is the form in
//! which a transaction carries a signature.
//!
//! A witness contains the signer's ECDSA key, but an account knows only the key's name (its 32-byte
//! identifier). The key is therefore recovered from the signature, and compared with the name.

use crate::building::KeySignature;
use k256::ecdsa::RecoveryId;
use quorate_types::codec::Bytes;
use quorate_types::crypto::KeyKind;
use quorate_types::crypto::ecdsa::{normalise_p256, normalise_secp256k1};
use quorate_types::transaction::{KeyWitness, passkey_challenge, signing_digest, wallet_message_hash};
use quorate_types::{AccountId, PublicKey, Signature, Word};

/// Returns the name of a kind of key as people write it, such as `P-256`.
#[must_use]
pub const fn kind_label(kind: KeyKind) -> &'static str {
    match kind {
        KeyKind::Ed25519 => "Ed25519",
        KeyKind::Secp256k1 => "secp256k1",
        KeyKind::P256 => "P-256",
        KeyKind::Passkey => "passkey",
    }
}

/// Returns the bytes that a device signs for a transaction's signed bytes.
///
/// An Ed25519 key signs the message itself. An ECDSA key signs a 32-byte digest without hashing it again, and a passkey
/// gets a 32-byte challenge.
#[must_use]
pub fn signing_input(kind: KeyKind, message: &[u8]) -> Vec<u8> {
    match kind {
        KeyKind::Ed25519 => message.to_vec(),
        KeyKind::Secp256k1 => wallet_message_hash(message).0.to_vec(),
        _ => signing_digest(message).0.to_vec(),
    }
}

impl KeySignature {
    /// Verifies the signature for a transaction's signed bytes, and returns its witness (the form in which a
    /// transaction carries it). A high `s` is normalised.
    ///
    /// # Errors
    /// Returns the reason why the signature is malformed, or is not by this key for this transaction.
    pub fn to_witness(&self, message: &[u8]) -> Result<KeyWitness, String> {
        let kind = KeyKind::of(self.key);
        if kind != KeyKind::Passkey && (self.authenticator_data.is_some() || self.client_data.is_some()) {
            return Err(format!(
                "{} is not a passkey, so it has no authenticator data or client data",
                self.key
            ));
        }
        let witness = match kind {
            KeyKind::Ed25519 => Some(KeyWitness::Ed25519 { key: self.key, signature: self.ed25519()?.1 }),
            KeyKind::Secp256k1 => self.secp256k1(message)?,
            KeyKind::P256 => self
                .p256(signing_digest(message), PublicKey::of_p256)?
                .map(|(key, r, s)| KeyWitness::P256 { key, r, s }),
            _ => self.passkey(message)?,
        };
        witness.filter(|witness| witness.verify(message)).ok_or_else(|| {
            format!(
                "the signature is not valid for the {} key {}. Check that this key signed this transaction",
                kind_label(kind),
                self.key
            )
        })
    }

    fn secp256k1(&self, message: &[u8]) -> Result<Option<KeyWitness>, String> {
        let der = k256::ecdsa::Signature::from_der(&self.signature).ok();
        let (r, s) = scalars(&self.signature, der.map(|signature| signature.to_bytes().to_vec()))?;
        Ok(AccountId(self.key.0).wallet_address().and_then(|address| {
            let (r, s, parity) = normalise_secp256k1(address, wallet_message_hash(message), r, s)?;
            Some(KeyWitness::Secp256k1 { address, r, s, parity })
        }))
    }

    /// Returns the compressed P-256 public key whose name (32-byte identifier) is this signature's `key`,
    /// with `r` and a low `s`.
    fn p256(
        &self,
        hash: Word,
        name_of: fn(&[u8; 33]) -> PublicKey,
    ) -> Result<Option<([u8; 33], Word, Word)>, String> {
        Ok(p256_signers(&self.signature, hash)?.into_iter().find(|(key, ..)| name_of(key) == self.key))
    }

    fn passkey(&self, message: &[u8]) -> Result<Option<KeyWitness>, String> {
        let (Some(authenticator_data), Some(client_data)) = (&self.authenticator_data, &self.client_data)
        else {
            return Err(
                "a passkey's signature needs the assertion's authenticator data and client data".to_owned()
            );
        };
        // These checks only explain a failure. The witness enforces the same rules.
        let start = format!(r#"{{"type":"webauthn.get","challenge":"{}""#, passkey_challenge(message));
        if !client_data.starts_with(start.as_bytes()) {
            return Err(format!(
                "the assertion is not for this transaction: its client data must start with {start}"
            ));
        }
        // Byte 32 holds the WebAuthn flags, of which 0x01 is "user present" and 0x04 is "user verified".
        if authenticator_data.get(32).is_none_or(|flags| flags & 0x05 != 0x05) {
            return Err(
                "the authenticator did not verify the user. Set `userVerification` to `required`".to_owned()
            );
        }
        let hash = assertion_hash(authenticator_data, client_data);
        Ok(self.p256(hash, PublicKey::of_passkey)?.map(|(key, r, s)| KeyWitness::Passkey {
            key,
            r,
            s,
            authenticator_data: authenticator_data.clone(),
            client_data: client_data.clone(),
        }))
    }
}

/// Returns the names of the passkeys for which a WebAuthn assertion is valid. There are usually two.
///
/// An authenticator reveals a passkey's public key only when it creates it. To learn the name later, ask for two assertions.
/// Only the real name is in both results.
///
/// # Errors
/// Returns the reason why the signature is malformed.
pub fn possible_passkeys(
    signature: &[u8],
    authenticator_data: &[u8],
    client_data: &[u8],
) -> Result<Vec<PublicKey>, String> {
    let signers = p256_signers(signature, assertion_hash(authenticator_data, client_data))?;
    Ok(signers.iter().map(|(key, ..)| PublicKey::of_passkey(key)).collect())
}

/// Returns the hash that an authenticator signs.
fn assertion_hash(authenticator_data: &[u8], client_data: &[u8]) -> Word {
    signing_digest(&[authenticator_data, &signing_digest(client_data).0[..]].concat())
}

/// Returns every compressed P-256 public key for which the signature of a hash is valid, with `r` and a low `s`.
fn p256_signers(signature: &[u8], hash: Word) -> Result<Vec<([u8; 33], Word, Word)>, String> {
    let der = p256::ecdsa::Signature::from_der(signature).ok();
    let (r, s) = scalars(signature, der.map(|signature| signature.to_bytes().to_vec()))?;
    let Some((r, s)) = normalise_p256(r, s) else { return Ok(Vec::new()) };
    let recover = |id: u8| {
        let signature = p256::ecdsa::Signature::from_scalars(r.0, s.0).ok()?;
        let id = RecoveryId::from_byte(id)?;
        let key = p256::ecdsa::VerifyingKey::recover_from_prehash(&hash.0, &signature, id).ok()?;
        <[u8; 33]>::try_from(key.to_encoded_point(true).as_bytes()).ok()
    };
    Ok((0..=RecoveryId::MAX).filter_map(recover).map(|key| (key, r, s)).collect())
}

/// Returns `r` and `s` from the decoded DER form, or else from the plain form. A wallet's `v` is not needed.
fn scalars(signature: &[u8], from_der: Option<Vec<u8>>) -> Result<(Word, Word), String> {
    match from_der.as_deref().unwrap_or(signature).as_chunks() {
        ([r, s], [] | [_]) => Ok((Word(*r), Word(*s))),
        _ => Err(format!(
            "an ECDSA signature must be in DER form or have 64 or 65 bytes, but this one has {} bytes",
            signature.len()
        )),
    }
}

/// Returns the signature in a transaction witness as 64 bytes, which are `r` and `s` for an ECDSA key.
#[must_use]
pub fn plain_signature(witness: &KeyWitness) -> Signature {
    match witness {
        KeyWitness::Ed25519 { signature, .. } => *signature,
        KeyWitness::Secp256k1 { r, s, .. }
        | KeyWitness::P256 { r, s, .. }
        | KeyWitness::Passkey { r, s, .. } => {
            Signature(std::array::from_fn(|at| if at < 32 { r.0[at] } else { s.0[at - 32] }))
        }
    }
}

/// Verifies a signature that has no passkey data, as [`KeySignature::to_witness`] does.
///
/// # Errors
/// Returns the reason why the signature is malformed, or is not by this key for this transaction.
pub fn witness_of(key: PublicKey, signature: &[u8], message: &[u8]) -> Result<KeyWitness, String> {
    let signature =
        Bytes::new(signature.to_vec()).map_err(|error| format!("invalid signature: {}", error.0))?;
    KeySignature::new(key, signature).to_witness(message)
}
