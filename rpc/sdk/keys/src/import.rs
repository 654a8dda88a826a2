//! Reads secret and public keys in the forms that OpenSSL, key services and Ethereum wallets export.

use crate::KeyError;
use crate::algorithms::{kind_of_algorithm, kind_of_parameters};
use crate::secret::AccountSecret;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use der::asn1::{AnyRef, BitStringRef, OctetStringRef};
use der::{Decode, Tag, TagNumber, Tagged};
use pkcs8::{PrivateKeyInfoRef, SubjectPublicKeyInfoRef};
use quorate_rpc_types::key_signature::kind_label;
use quorate_types::crypto::ecdsa::{compress_p256, secp256k1_address};
use quorate_types::crypto::{KeyKind, check_key_name};
use quorate_types::{AccountId, PublicKey, text};
use zeroize::Zeroizing;

fn not_a_key() -> KeyError {
    KeyError(
        "this is not a PKCS#8 or SEC1 private key in PEM or DER form, or a key of 64 hex digits".to_owned(),
    )
}

/// Reads an unencrypted secret key from the bytes of a file: PKCS#8 or SEC1 in PEM or DER form, or 64 hex digits.
///
/// Hex digits do not show the kind of key, so they need `kind`. With the prefix `0x`, the default is secp256k1.
///
/// # Errors
/// Fails if the file has another format, is encrypted, or holds a key of another kind.
pub fn import_secret(file: &[u8], kind: Option<KeyKind>) -> Result<AccountSecret, KeyError> {
    let text = Zeroizing::new(text::read(file.to_vec()).unwrap_or_default());
    if text.contains("ENCRYPTED PRIVATE KEY") || text.contains("Proc-Type: 4,ENCRYPTED") {
        return Err(KeyError(
            "the key is encrypted. Decrypt it through a pipe: openssl pkey -in FILE | quorate keys import /dev/stdin …".to_owned(),
        ));
    }
    if let Ok(secret) = hex::decode_to_array(text.trim()).map(Zeroizing::new) {
        let kind = kind.or(text.trim().starts_with("0x").then_some(KeyKind::Secp256k1)).ok_or_else(|| {
            KeyError("64 hex digits can be a key of any kind. Name its kind, which is secp256k1 for an Ethereum key".to_owned())
        })?;
        return AccountSecret::from_bytes(kind, &secret);
    }
    if text.matches("PRIVATE KEY-----").count() > 2 {
        return Err(KeyError("the file has more than one private key".to_owned()));
    }
    let pem = pem_block(&text, "PRIVATE KEY").or_else(|| pem_block(&text, "EC PRIVATE KEY"));
    let der = pem.as_ref().map_or(file, |der| der.as_slice());
    let key = match PrivateKeyInfoRef::try_from(der) {
        Ok(info) => match (kind_of_algorithm(&info.algorithm)?, info.private_key.as_bytes()) {
            (KeyKind::Ed25519, wrapped) => {
                let seed = <&OctetStringRef>::from_der(wrapped).map_err(|_| not_a_key())?.as_bytes();
                AccountSecret::from_bytes(KeyKind::Ed25519, seed.try_into().map_err(|_| not_a_key())?)?
            }
            (curve, inner) => sec1(inner, Some(curve))?,
        },
        Err(_) => sec1(der, None)?,
    };
    check_kind(KeyKind::of(key.public()), kind).map(|()| key)
}

/// Decodes the first PEM block with a label. The parser of `rustls-pki-types` would leave copies of a secret in memory.
fn pem_block(text: &str, label: &str) -> Option<Zeroizing<Vec<u8>>> {
    let (_, rest) = text.split_once(&format!("-----BEGIN {label}-----"))?;
    let (lines, _) = rest.split_once(&format!("-----END {label}-----"))?;
    STANDARD.decode(&*Zeroizing::new(lines.split_whitespace().collect::<String>())).ok().map(Zeroizing::new)
}

/// Reads the `ECPrivateKey` of RFC 5915. `curve` is given if a PKCS#8 structure surrounds it.
fn sec1(der: &[u8], curve: Option<KeyKind>) -> Result<AccountSecret, KeyError> {
    let fields = Vec::<AnyRef<'_>>::from_der(der).map_err(|_| not_a_key())?;
    let [version, scalar, optional @ ..] = &fields[..] else { return Err(not_a_key()) };
    if version.decode_as::<u8>() != Ok(1) || scalar.tag() != Tag::OctetString {
        return Err(not_a_key());
    }
    let optional_field = |number| {
        let tag = Tag::ContextSpecific { constructed: true, number: TagNumber(number) };
        optional.iter().find(|field| field.tag() == tag).map(|field| field.value())
    };
    let kind = curve.map_or_else(|| kind_of_parameters(optional_field(0).unwrap_or_default()), Ok)?;
    let scalar = scalar.value();
    // Old versions of OpenSSL omit leading zeros.
    let mut secret = Zeroizing::new([0; 32]);
    secret[32_usize.checked_sub(scalar.len()).ok_or_else(not_a_key)?..].copy_from_slice(scalar);
    let key = AccountSecret::from_bytes(kind, &secret)?;
    let point = optional_field(1).and_then(|public| BitStringRef::from_der(public).ok()?.as_bytes());
    if point.is_some_and(|point| name_of_point(kind, point) != Some(key.public())) {
        return Err(KeyError("the file is damaged: its secret key does not match its public key".to_owned()));
    }
    Ok(key)
}

fn check_kind(found: KeyKind, expected: Option<KeyKind>) -> Result<(), KeyError> {
    expected.filter(|expected| *expected != found).map_or(Ok(()), |expected| {
        Err(KeyError(format!("the key's kind is {}, not {}", kind_label(found), kind_label(expected))))
    })
}

/// Returns the key name (the 32-byte identifier on the chain) of an Ed25519 public key, or of an ECDSA public
/// key in either SEC1 form.
pub(crate) fn name_of_point(kind: KeyKind, point: &[u8]) -> Option<PublicKey> {
    match kind {
        KeyKind::Ed25519 => point.try_into().ok().map(PublicKey),
        KeyKind::Secp256k1 => secp256k1_address(point).map(|address| PublicKey(address.account().0)),
        KeyKind::P256 => compress_p256(point).map(|key| PublicKey::of_p256(&key)),
        KeyKind::Passkey => compress_p256(point).map(|key| PublicKey::of_passkey(&key)),
    }
}

/// Returns the name of a public key, which serves as an account's address and as an account key.
///
/// `input` is a `SubjectPublicKeyInfo` in PEM or DER form, a SEC1 point, a key name, or an account's address in any form.
/// Binary forms can also be in hex or base64. A SEC1 point needs `kind`, and so does a passkey's public key.
///
/// # Errors
/// Fails if the input has another format, or is not a usable key of the given kind.
pub fn key_name(input: &[u8], kind: Option<KeyKind>) -> Result<PublicKey, KeyError> {
    let text = text::read(input.to_vec()).unwrap_or_default();
    let name = match text.trim().parse::<AccountId>() {
        Ok(account) => PublicKey(account.0),
        // A text with the length of an Ethereum address, or with the prefix of a native one, is a mistyped address.
        Err(error) if text.trim().len() == 42 || text.trim().starts_with("quorate1") => {
            return Err(KeyError(error.to_string()));
        }
        Err(_) => match pem_block(&text, "PUBLIC KEY") {
            Some(der) => name_of_binary(&der, kind)?,
            None => name_of_binary(&decode_binary(input), kind)?,
        },
    };
    check_kind(KeyKind::of(name), kind)?;
    check_key_name(name).map(|()| name).map_err(|error| KeyError(error.to_string()))
}

fn name_of_binary(bytes: &[u8], kind: Option<KeyKind>) -> Result<PublicKey, KeyError> {
    let (kind, point) = match (SubjectPublicKeyInfoRef::try_from(bytes), kind) {
        (Ok(info), _) => match (kind_of_algorithm(&info.algorithm)?, info.subject_public_key.raw_bytes()) {
            (KeyKind::P256, point) if kind == Some(KeyKind::Passkey) => (KeyKind::Passkey, point),
            found => found,
        },
        (Err(_), Some(kind)) => (kind, bytes),
        (Err(_), None) if matches!(bytes.len(), 33 | 65) => {
            return Err(KeyError(
                "a SEC1 public key does not show its curve. Name the key's kind".to_owned(),
            ));
        }
        (Err(_), None) => {
            return Err(KeyError(
                "this is not a public key in PEM, DER or SEC1 form, or an address".to_owned(),
            ));
        }
    };
    name_of_point(kind, point)
        .ok_or_else(|| KeyError(format!("this is not a valid {} public key", kind_label(kind))))
}

/// Decodes a signature or a public key that a program has printed in hex, base64 or base64url. Other input is returned
/// unchanged, because it is binary.
#[must_use]
pub fn decode_binary(printed: &[u8]) -> Vec<u8> {
    let digits: Vec<u8> = printed.iter().copied().filter(|byte| !byte.is_ascii_whitespace()).collect();
    let base64 = || {
        let standard = digits.iter().filter(|digit| **digit != b'=').map(|digit| match digit {
            b'-' => b'+',
            b'_' => b'/',
            other => *other,
        });
        base64::engine::general_purpose::STANDARD_NO_PAD.decode(standard.collect::<Vec<_>>()).ok()
    };
    hex::decode(&digits).ok().or_else(base64).unwrap_or_else(|| printed.to_vec())
}

/// Decodes the output of a signing command, as [`decode_binary`] does. Exactly 64 bytes are always a binary signature.
#[must_use]
pub fn decode_signature(printed: &[u8]) -> Vec<u8> {
    if printed.len() == 64 { printed.to_vec() } else { decode_binary(printed) }
}

#[cfg(test)]
mod tests {
    use super::*;

    const BEGIN: &str = "-----BEGIN PRIVATE KEY-----";
    const END: &str = "-----END PRIVATE KEY-----";

    fn der(algorithm: u8) -> Vec<u8> {
        [&[0x30, 46, 2, 1, 0, 0x30, 5, 6, 3, 43, 101, algorithm, 4, 34, 4, 32][..], &[7; 32]].concat()
    }

    #[test]
    fn pem_and_der_give_the_same_key_and_other_algorithms_are_named() {
        let pem = format!("\u{feff}Bag Attributes\r\n{BEGIN}\r\n{}\r\n{END}\r\n", STANDARD.encode(der(112)));
        for file in [der(112), pem.clone().into_bytes()] {
            assert_eq!(*import_secret(&file, None).unwrap().to_bytes(), [7; 32]);
        }
        assert!(import_secret(&der(110), None).unwrap_err().0.contains("1.3.101.110"));
        assert!(import_secret(pem.repeat(2).as_bytes(), None).unwrap_err().0.contains("more than one"));
        for length in 0..der(112).len() {
            assert!(import_secret(&der(112)[..length], None).is_err());
        }
    }
}
