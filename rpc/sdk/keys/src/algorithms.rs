//! Maps the object identifiers of algorithms and curves to kinds of keys.

use crate::KeyError;
use der::Decode;
use pkcs8::ObjectIdentifier;
use pkcs8::spki::AlgorithmIdentifierRef;
use quorate_types::crypto::KeyKind;

const ED25519: ObjectIdentifier = ObjectIdentifier::new_unwrap("1.3.101.112");
const ELLIPTIC_CURVE: ObjectIdentifier = ObjectIdentifier::new_unwrap("1.2.840.10045.2.1");
const SECP256K1: ObjectIdentifier = ObjectIdentifier::new_unwrap("1.3.132.0.10");
const P256: ObjectIdentifier = ObjectIdentifier::new_unwrap("1.2.840.10045.3.1.7");
const SUPPORTED: &str = "but accounts need Ed25519, secp256k1 or P-256 (prime256v1)";

/// Returns the kind of key that an algorithm identifier names.
pub(crate) fn kind_of_algorithm(algorithm: &AlgorithmIdentifierRef<'_>) -> Result<KeyKind, KeyError> {
    match algorithm.oid {
        ED25519 => Ok(KeyKind::Ed25519),
        ELLIPTIC_CURVE => kind_of_curve(algorithm.parameters_oid().ok()),
        other => Err(KeyError(format!("the key's algorithm is {other}, {SUPPORTED}"))),
    }
}

/// Returns the kind of key that the encoded `ECParameters` of RFC 5480 name.
pub(crate) fn kind_of_parameters(parameters: &[u8]) -> Result<KeyKind, KeyError> {
    kind_of_curve(ObjectIdentifier::from_der(parameters).ok())
}

fn kind_of_curve(curve: Option<ObjectIdentifier>) -> Result<KeyKind, KeyError> {
    match curve {
        Some(SECP256K1) => Ok(KeyKind::Secp256k1),
        Some(P256) => Ok(KeyKind::P256),
        Some(other) => Err(KeyError(format!("the key's curve is {other}, {SUPPORTED}"))),
        None => Err(KeyError(
            "the key does not name its curve. Convert it with: openssl ec -in FILE -param_enc named_curve"
                .to_owned(),
        )),
    }
}
