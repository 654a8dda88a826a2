//! Reads an Ed25519 secret key in the PKCS#8 format (RFC 8410), as OpenSSL and most key services export it.

use crate::KeyError;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use pkcs8::{ObjectIdentifier, PrivateKeyInfoRef};
use quorate_types::crypto::SecretKey;
use quorate_types::text;
use zeroize::Zeroizing;

const ED25519: ObjectIdentifier = ObjectIdentifier::new_unwrap("1.3.101.112");
const BEGIN: &str = "-----BEGIN PRIVATE KEY-----";
const END: &str = "-----END PRIVATE KEY-----";

/// Reads an unencrypted Ed25519 key from the bytes of a PKCS#8 file, in PEM or DER form.
///
/// # Errors
/// Fails if the file has another format, is encrypted, or holds a key of another algorithm.
pub fn import_pkcs8(file: &[u8]) -> Result<SecretKey, KeyError> {
    let text = Zeroizing::new(text::read(file.to_vec()).unwrap_or_default());
    if text.contains("ENCRYPTED PRIVATE KEY") {
        return Err(KeyError(
            "the key is encrypted. Decrypt it through a pipe: openssl pkey -in FILE | quorate keys import /dev/stdin …".to_owned(),
        ));
    }
    let not_pkcs8 =
        || KeyError(format!("this is not a PKCS#8 private key in DER form, or in PEM form ({BEGIN})"));
    let der = Zeroizing::new(match text.split_once(BEGIN).and_then(|(_, rest)| rest.split_once(END)) {
        Some((_, rest)) if rest.contains(BEGIN) => {
            return Err(KeyError("the file has more than one private key".to_owned()));
        }
        Some((lines, _)) => STANDARD
            .decode(&*Zeroizing::new(lines.split_whitespace().collect::<String>()))
            .map_err(|_| not_pkcs8())?,
        None => file.to_vec(),
    });
    let info = PrivateKeyInfoRef::try_from(der.as_slice()).map_err(|_| not_pkcs8())?;
    if info.algorithm.oid != ED25519 {
        return Err(KeyError(format!(
            "the key's algorithm is {}, but accounts need Ed25519",
            info.algorithm.oid
        )));
    }
    // The seed is wrapped in a second OCTET STRING.
    let seed = info.private_key.as_bytes().strip_prefix(&[0x04, 32]).and_then(|seed| seed.try_into().ok());
    seed.map(SecretKey::from_seed).ok_or_else(not_pkcs8)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn der(algorithm: u8) -> Vec<u8> {
        [&[0x30, 46, 2, 1, 0, 0x30, 5, 6, 3, 43, 101, algorithm, 4, 34, 4, 32][..], &[7; 32]].concat()
    }

    #[test]
    fn pem_and_der_give_the_same_key_and_other_algorithms_are_named() {
        let pem = format!("\u{feff}Bag Attributes\r\n{BEGIN}\r\n{}\r\n{END}\r\n", STANDARD.encode(der(112)));
        for file in [der(112), pem.clone().into_bytes()] {
            assert_eq!(*import_pkcs8(&file).unwrap().seed(), [7; 32]);
        }
        assert!(import_pkcs8(&der(110)).unwrap_err().0.contains("1.3.101.110"));
        assert!(import_pkcs8(pem.repeat(2).as_bytes()).unwrap_err().0.contains("more than one"));
        for length in 0..der(112).len() {
            assert!(import_pkcs8(&der(112)[..length]).is_err());
        }
    }
}
