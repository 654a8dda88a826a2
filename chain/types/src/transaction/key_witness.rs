//! Transaction signatures by keys of every kind: Ed25519, secp256k1, P-256 and passkeys (rule C5 in
//! `docs/internals/contracts.md`).

use crate::codec::Bytes;
use crate::crypto::ecdsa::{P256Key, Secp256k1Key, recover, verify_p256};
use crate::crypto::{SignedMessage, verify_zip215};
use crate::ids::{Address, PublicKey, Signature, Word};
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use borsh::{BorshDeserialize, BorshSerialize};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

/// Maximum size of a passkey's authenticator data, in bytes.
pub const AUTHENTICATOR_DATA_BYTES_MAX: usize = 512;
/// Maximum size of a passkey's client data, in bytes.
pub const CLIENT_DATA_BYTES_MAX: usize = 1_024;

/// Minimum size of a passkey's authenticator data, in bytes. It covers the hash of the relying
/// party, the flags and the signature counter.
const AUTHENTICATOR_DATA_BYTES_MIN: usize = 37;
/// The position of the flags in the authenticator data.
const FLAGS_AT: usize = 32;
/// The WebAuthn flags "user present" and "user verified", which every passkey signature must have.
const REQUIRED_FLAGS: u8 = 0x01 | 0x04;

/// A signature on a transaction body by a key of any kind, with that key.
///
/// All kinds except Ed25519 require protocol version 3, and a low `s`. In the descriptions, the *message* is the
/// result of [`signed_bytes`](crate::crypto::signed_bytes) for the body.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[borsh(use_discriminant = true)]
#[serde(tag = "kind", rename_all = "snake_case")]
#[repr(u8)]
pub enum KeyWitness {
    /// An Ed25519 signature on the message.
    Ed25519 {
        /// The public key.
        key: PublicKey,
        /// The signature.
        signature: Signature,
    } = 1,
    /// A secp256k1 signature on the EIP-191 personal message `Quorate transaction ` followed by the SHA-256 hash of
    /// the message in lower-case hex. Ethereum wallets create it with `personal_sign`.
    Secp256k1 {
        /// The key's Ethereum address.
        address: Address,
        /// The signature's `r`.
        r: Word,
        /// The signature's `s`.
        s: Word,
        /// Whether the y coordinate of the signature's point is odd, which wallets report as `v` = 28.
        parity: bool,
    } = 2,
    /// A P-256 signature on the message, hashed with SHA-256.
    P256 {
        /// The public key in compressed SEC1 form.
        #[serde(with = "compressed_key")]
        #[cfg_attr(feature = "schema", schemars(with = "Bytes<33>"))]
        key: [u8; 33],
        /// The signature's `r`.
        r: Word,
        /// The signature's `s`.
        s: Word,
    } = 3,
    /// A WebAuthn assertion with user verification, whose challenge is the SHA-256 hash of the message.
    Passkey {
        /// The credential's P-256 public key in compressed SEC1 form.
        #[serde(with = "compressed_key")]
        #[cfg_attr(feature = "schema", schemars(with = "Bytes<33>"))]
        key: [u8; 33],
        /// The signature's `r`.
        r: Word,
        /// The signature's `s`.
        s: Word,
        /// The assertion's `authenticatorData`, of 37 to 512 bytes.
        authenticator_data: Bytes<AUTHENTICATOR_DATA_BYTES_MAX>,
        /// The assertion's `clientDataJSON`, of at most 1,024 bytes.
        client_data: Bytes<CLIENT_DATA_BYTES_MAX>,
    } = 4,
}

mod compressed_key {
    use super::{Bytes, Deserialize};
    use serde::de::Error;

    pub(super) fn serialize<S: serde::Serializer>(key: &[u8; 33], serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&hex::encode(key))
    }

    pub(super) fn deserialize<'de, D: serde::Deserializer<'de>>(
        deserializer: D,
    ) -> Result<[u8; 33], D::Error> {
        let bytes = Bytes::<33>::deserialize(deserializer)?;
        (*bytes).try_into().map_err(|_| D::Error::custom("a compressed P-256 key must have 33 bytes"))
    }
}

/// Returns the SHA-256 hash of a transaction's signed bytes. A P-256 key signs this hash, and a passkey gets it as
/// its challenge.
#[must_use]
pub fn signing_digest(message: &[u8]) -> Word {
    Word(Sha256::digest(message).into())
}

/// Returns the text that an Ethereum wallet signs with `personal_sign` for a transaction's signed bytes.
#[must_use]
pub fn wallet_message(message: &[u8]) -> String {
    format!("Quorate transaction {}", hex::encode(signing_digest(message).0))
}

/// Returns the EIP-191 hash of [`wallet_message`], which a secp256k1 key signs.
#[must_use]
pub fn wallet_message_hash(message: &[u8]) -> Word {
    let text = wallet_message(message);
    Word::keccak(format!("\x19Ethereum Signed Message:\n{}{text}", text.len()).as_bytes())
}

/// Returns a passkey's challenge for a transaction's signed bytes in unpadded base64url, as the client data has it.
#[must_use]
pub fn passkey_challenge(message: &[u8]) -> String {
    URL_SAFE_NO_PAD.encode(signing_digest(message).0)
}

impl KeyWitness {
    /// Signs a transaction's signed bytes with a secp256k1 key.
    #[must_use]
    pub fn sign_secp256k1(key: &Secp256k1Key, message: &[u8]) -> Self {
        let (r, s, parity) = key.sign(wallet_message_hash(message));
        Self::Secp256k1 { address: key.address(), r, s, parity }
    }

    /// Signs a transaction's signed bytes with a P-256 key.
    #[must_use]
    pub fn sign_p256(key: &P256Key, message: &[u8]) -> Self {
        let (r, s) = key.sign(signing_digest(message));
        Self::P256 { key: key.public(), r, s }
    }

    /// Returns the 32-byte identifier (name) of the signing key, which is an account id or an account key.
    #[must_use]
    pub fn name(&self) -> PublicKey {
        match self {
            Self::Ed25519 { key, .. } => *key,
            Self::Secp256k1 { address, .. } => PublicKey(address.account().0),
            Self::P256 { key, .. } => PublicKey::of_p256(key),
            Self::Passkey { key, .. } => PublicKey::of_passkey(key),
        }
    }

    /// Returns whether the signature is valid for a transaction's signed bytes.
    #[must_use]
    pub fn verify(&self, message: &[u8]) -> bool {
        match self {
            Self::Ed25519 { key, signature } => {
                verify_zip215(SignedMessage { key: *key, message, signature: *signature })
            }
            Self::Secp256k1 { address, r, s, parity } => {
                !address.is_reserved()
                    && recover(wallet_message_hash(message), *r, *s, *parity) == Some(*address)
            }
            Self::P256 { key, r, s } => verify_p256(key, signing_digest(message), *r, *s),
            Self::Passkey { key, r, s, authenticator_data, client_data } => {
                let start =
                    format!(r#"{{"type":"webauthn.get","challenge":"{}""#, passkey_challenge(message));
                let signed = [authenticator_data, &signing_digest(client_data).0[..]].concat();
                self.check_form().is_ok()
                    && authenticator_data[FLAGS_AT] & REQUIRED_FLAGS == REQUIRED_FLAGS
                    && client_data.starts_with(start.as_bytes())
                    && verify_p256(key, signing_digest(&signed), *r, *s)
            }
        }
    }

    pub(super) fn check_form(&self) -> Result<(), &'static str> {
        match self {
            Self::Passkey { authenticator_data, .. }
                if authenticator_data.len() < AUTHENTICATOR_DATA_BYTES_MIN =>
            {
                Err("a passkey's authenticator data must have at least 37 bytes")
            }
            _ => Ok(()),
        }
    }
}
