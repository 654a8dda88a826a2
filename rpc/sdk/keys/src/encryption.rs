//! Encrypts a secret key with a passphrase, using Argon2id and XChaCha20-Poly1305.

use crate::KeyError;
use crate::secret::AccountSecret;
use argon2::{Algorithm, Argon2, Params, Version};
use chacha20poly1305::aead::{Aead, Payload};
use chacha20poly1305::{KeyInit, XChaCha20Poly1305};
use quorate_types::PublicKey;
use serde::{Deserialize, Serialize};
use unicode_normalization::UnicodeNormalization;
use zeroize::Zeroizing;

const KDF: &str = "argon2id";
const CIPHER: &str = "xchacha20poly1305";
const SALT_BYTES: usize = 16;
const NONCE_BYTES: usize = 24;
/// The number of random bytes that [`EncryptedKey::new`] needs.
pub const ENCRYPTION_RANDOM_BYTES: usize = SALT_BYTES + NONCE_BYTES;
/// The Argon2id cost parameters for new key files, which are the second recommendation of RFC 9106.
const COST: Cost = Cost { memory_kib: 64 * 1024, passes: 3, lanes: 4 };
/// The maximum product of memory and passes that a file may demand, in KiB. It limits both the memory and the time.
const WORK_KIB_MAX: u64 = 2 * 1024 * 1024;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Cost {
    memory_kib: u32,
    passes: u32,
    lanes: u32,
}

/// A secret key that is encrypted with a passphrase.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct EncryptedKey {
    kdf: String,
    cost: Cost,
    salt: String,
    cipher: String,
    nonce: String,
    ciphertext: String,
}

impl EncryptedKey {
    /// Encrypts a key. `random` must come from a secure random number generator.
    ///
    /// # Errors
    /// Fails if the passphrase is empty.
    pub fn new(
        key: &AccountSecret,
        passphrase: &str,
        random: &[u8; ENCRYPTION_RANDOM_BYTES],
    ) -> Result<Self, KeyError> {
        if passphrase.is_empty() {
            return Err(KeyError("the passphrase must not be empty".to_owned()));
        }
        let (salt, nonce) = random.split_at(SALT_BYTES);
        let nonce: [u8; NONCE_BYTES] = nonce.try_into().map_err(failed)?;
        let seed = key.to_bytes();
        let public = key.public();
        let ciphertext =
            cipher(passphrase, salt, COST)?.encrypt(&nonce.into(), Payload { msg: &*seed, aad: &public.0 });
        Ok(Self {
            kdf: KDF.to_owned(),
            cost: COST,
            salt: hex::encode(salt),
            cipher: CIPHER.to_owned(),
            nonce: hex::encode(nonce),
            ciphertext: hex::encode(ciphertext.map_err(failed)?),
        })
    }

    /// Decrypts the secret key that belongs to `public`. The passphrase may be in either Unicode normal form.
    ///
    /// # Errors
    /// Fails if the passphrase is wrong, if the file was changed, or if its algorithms or costs are not supported.
    pub fn decrypt(&self, passphrase: &str, public: PublicKey) -> Result<AccountSecret, KeyError> {
        if self.kdf != KDF || self.cipher != CIPHER {
            return Err(KeyError(format!(
                "this release supports only keys that are encrypted with {KDF} and {CIPHER}"
            )));
        }
        let salt: [u8; SALT_BYTES] = hex::decode_to_array(&self.salt).map_err(failed)?;
        let nonce: [u8; NONCE_BYTES] = hex::decode_to_array(&self.nonce).map_err(failed)?;
        let ciphertext = hex::decode(&self.ciphertext).map_err(failed)?;
        for spelling in unicode_forms(passphrase) {
            let seed = cipher(&spelling, &salt, self.cost)?
                .decrypt(&nonce.into(), Payload { msg: &ciphertext, aad: &public.0 });
            if let Some(key) = seed.ok().and_then(|seed| AccountSecret::named(public, &Zeroizing::new(seed)))
            {
                return Ok(key);
            }
        }
        Err(KeyError("cannot decrypt the key: the passphrase is wrong, or the file was changed".to_owned()))
    }
}

/// Returns a passphrase as it was typed, composed (NFC) and decomposed (NFD), without repetitions.
///
/// A key is encrypted with the passphrase as it was typed, so that earlier releases can open it.
fn unicode_forms(passphrase: &str) -> Vec<Zeroizing<String>> {
    let mut all = vec![Zeroizing::new(passphrase.to_owned())];
    for spelling in [passphrase.nfc().collect(), passphrase.nfd().collect()].map(Zeroizing::new) {
        if !all.contains(&spelling) {
            all.push(spelling);
        }
    }
    all
}

fn cipher(passphrase: &str, salt: &[u8], cost: Cost) -> Result<XChaCha20Poly1305, KeyError> {
    if u64::from(cost.memory_kib) * u64::from(cost.passes) > WORK_KIB_MAX {
        return Err(KeyError(format!("the product of memory_kib and passes must be at most {WORK_KIB_MAX}")));
    }
    let parameters = Params::new(cost.memory_kib, cost.passes, cost.lanes.min(Params::MAX_P_COST), None)
        .map_err(failed)?;
    let mut key = Zeroizing::new([0; 32]);
    let argon2 = Argon2::new(Algorithm::Argon2id, Version::V0x13, parameters);
    argon2.hash_password_into(passphrase.as_bytes(), salt, &mut *key).map_err(failed)?;
    XChaCha20Poly1305::new_from_slice(&*key).map_err(failed)
}

fn failed(error: impl std::fmt::Display) -> KeyError {
    KeyError(format!("the encrypted key is malformed: {error}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_passphrase_and_the_own_public_key_decrypt_a_key() {
        let key = AccountSecret::from(quorate_types::crypto::SecretKey::from_seed(&[7; 32]));
        let encrypted = EncryptedKey::new(&key, "Grüße", &[1; ENCRYPTION_RANDOM_BYTES]).unwrap();
        assert_eq!(encrypted.decrypt("Grüße", key.public()).unwrap().to_bytes(), key.to_bytes());
        for (passphrase, public) in [("Grüsse", key.public()), ("Grüße", PublicKey([2; 32]))] {
            assert!(encrypted.decrypt(passphrase, public).unwrap_err().0.contains("passphrase is wrong"));
        }
        assert!(EncryptedKey::new(&key, "", &[1; ENCRYPTION_RANDOM_BYTES]).is_err());
    }

    #[test]
    fn a_passphrase_opens_its_key_in_either_normal_form() {
        let key = AccountSecret::from(quorate_types::crypto::SecretKey::from_seed(&[7; 32]));
        for (written, typed) in [("Z\u{fc}rich", "Zu\u{308}rich"), ("Zu\u{308}rich", "Z\u{fc}rich")] {
            let encrypted = EncryptedKey::new(&key, written, &[1; ENCRYPTION_RANDOM_BYTES]).unwrap();
            assert_eq!(encrypted.decrypt(typed, key.public()).unwrap().to_bytes(), key.to_bytes());
        }
        assert_eq!(unicode_forms("ASCII").len(), 1);
    }

    #[test]
    fn an_excessive_cost_is_rejected_before_any_work() {
        let cost = Cost { memory_kib: u32::try_from(WORK_KIB_MAX / 2).unwrap() + 1, passes: 2, lanes: 1 };
        assert!(cipher("a", &[0; SALT_BYTES], cost).err().unwrap().0.contains("at most"));
    }
}
