//! Reads the provider's key set (JWKS), and verifies JWTs with its keys.

use crate::sso::error::JwtRefusal;
use jsonwebtoken::errors::{Error, ErrorKind};
use jsonwebtoken::jwk::{Jwk, KeyOperations, PublicKeyUse, ThumbprintHash};
use jsonwebtoken::{Algorithm, AlgorithmFamily, DecodingKey, Header, Validation};
use serde::Deserialize;
use serde_json::{Map, Value};
use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

/// The maximum length of a JWT, in bytes. It leaves room for several hundred groups.
const JWT_BYTES_MAX: usize = 32 * 1024;
/// The longest subject that OpenID Connect allows, in bytes.
const SUBJECT_BYTES: usize = 255;
/// The seconds by which the provider's clock may be ahead of the node's. An expired token gets no such allowance.
const CLOCK_SKEW_SECONDS: u64 = 60;

/// The payload of a JWT.
pub(super) type Claims = Map<String, Value>;

/// A JWT whose signature, times, issuer and audience are valid.
#[derive(Debug)]
pub(super) struct Verified {
    pub(super) claims: Claims,
    pub(super) subject: Arc<str>,
    pub(super) expires: SystemTime,
    /// The thumbprint of the key that signed it.
    pub(super) key: Arc<str>,
}

/// A public key with which the provider signs.
#[derive(Debug)]
pub(super) struct Key {
    id: Option<String>,
    /// The only algorithm of the key. Microsoft Entra ID names none.
    algorithm: Option<Algorithm>,
    public: DecodingKey,
    /// The hash of the key itself (RFC 7638). A provider may give a new key an old id.
    pub(super) thumbprint: Arc<str>,
}

impl Key {
    /// Reads one entry of a key set. Returns `None` for an encryption key, a shared secret or an unknown kind of key.
    pub(super) fn read(entry: &Value) -> Option<Self> {
        let jwk = Jwk::deserialize(entry).ok()?;
        let common = &jwk.common;
        let signs = common.public_key_use.as_ref().is_none_or(|purpose| *purpose == PublicKeyUse::Signature)
            && common.key_operations.as_ref().is_none_or(|all| all.contains(&KeyOperations::Verify));
        let public = DecodingKey::from_jwk(&jwk).ok()?;
        if !signs || public.family() == AlgorithmFamily::Hmac {
            return None;
        }
        Some(Self {
            id: common.key_id.clone(),
            algorithm: common.key_algorithm.map(Algorithm::try_from).transpose().ok()?,
            public,
            thumbprint: jwk.thumbprint(ThumbprintHash::SHA256).ok()?.into(),
        })
    }

    /// Verifies a JWT with the algorithm that [`find`] has matched with this key.
    pub(super) fn verify(
        &self,
        jwt: &str,
        algorithm: Algorithm,
        issuers: &[&str],
        audience: &str,
    ) -> Result<Verified, JwtRefusal> {
        let mut validation = Validation::new(algorithm);
        // The library compares the issuer and the audience only if the token has them.
        validation.set_required_spec_claims(&["iss", "sub", "aud", "exp"]);
        validation.set_issuer(issuers);
        validation.set_audience(&[audience]);
        validation.validate_nbf = true;
        validation.leeway = CLOCK_SKEW_SECONDS;
        let token = jsonwebtoken::decode::<Claims>(jwt, &self.public, &validation);
        let claims = token.map_err(|error| refusal(&error))?.claims;
        let expires = expiry(&claims).ok_or(JwtRefusal::Malformed)?;
        if expires <= SystemTime::now() {
            return Err(JwtRefusal::Expired);
        }
        // The provider meant such a token to be useless without the client's key (RFC 8705 and RFC 9449).
        if claims.contains_key("cnf") {
            return Err(JwtRefusal::Bound);
        }
        let subject = claims.get("sub").and_then(Value::as_str);
        let subject = subject.filter(|subject| (1..=SUBJECT_BYTES).contains(&subject.len()));
        let subject = Arc::from(subject.ok_or(JwtRefusal::Malformed)?);
        Ok(Verified { claims, subject, expires, key: Arc::clone(&self.thumbprint) })
    }
}

/// Reads the header of a JWT, which nobody has vouched for yet. The library knows no algorithm `none`.
pub(super) fn header(jwt: &str) -> Result<Header, JwtRefusal> {
    if jwt.len() > JWT_BYTES_MAX {
        return Err(JwtRefusal::Malformed);
    }
    let header = jsonwebtoken::decode_header(jwt).map_err(|_| JwtRefusal::Malformed)?;
    if header.alg.family() == AlgorithmFamily::Hmac {
        return Err(JwtRefusal::Signature);
    }
    Ok(header)
}

/// Finds the key that a header names. A header without a key id names the only key that fits its algorithm. Keys and URLs
/// in the header itself are ignored.
pub(super) fn find<'a>(keys: &'a [Key], header: &Header) -> Option<&'a Key> {
    let mut fitting = keys.iter().filter(|key| {
        key.public.family() == header.alg.family()
            && key.algorithm.is_none_or(|algorithm| algorithm == header.alg)
            && (header.kid.is_none() || key.id == header.kid)
    });
    let first = fitting.next()?;
    (header.kid.is_some() || fitting.next().is_none()).then_some(first)
}

fn expiry(claims: &Claims) -> Option<SystemTime> {
    UNIX_EPOCH.checked_add(Duration::try_from_secs_f64(claims.get("exp")?.as_f64()?).ok()?)
}

fn refusal(error: &Error) -> JwtRefusal {
    match error.kind() {
        ErrorKind::InvalidSignature => JwtRefusal::Signature,
        ErrorKind::ExpiredSignature => JwtRefusal::Expired,
        ErrorKind::ImmatureSignature => JwtRefusal::NotYetValid,
        ErrorKind::InvalidIssuer => JwtRefusal::Issuer,
        ErrorKind::InvalidAudience => JwtRefusal::Audience,
        _ => JwtRefusal::Malformed,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine};
    use jsonwebtoken::{EncodingKey, encode, get_current_timestamp};
    use serde_json::json;

    fn new_key() -> (EncodingKey, Key) {
        let pair = rcgen::KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).unwrap();
        let secret = EncodingKey::from_ec_der(&pair.serialize_der());
        let jwk = Jwk::from_encoding_key(&secret, Algorithm::ES256).unwrap();
        (secret, Key::read(&json!(jwk)).unwrap())
    }

    /// Returns valid claims with some changes. A null removes the claim.
    fn claims(changes: &Value) -> Claims {
        let valid =
            json!({ "iss": "bank", "aud": "node", "sub": "ann", "exp": get_current_timestamp() + 3600 });
        let mut claims = valid.as_object().unwrap().clone();
        claims.extend(changes.as_object().unwrap().clone());
        claims.retain(|_, value| !value.is_null());
        claims
    }

    fn check(key: &Key, jwt: &str) -> Result<(), JwtRefusal> {
        key.verify(jwt, header(jwt)?.alg, &["bank"], "node").map(drop)
    }

    #[test]
    fn a_token_needs_valid_times_and_the_right_issuer_and_audience() {
        let (secret, key) = new_key();
        let now = get_current_timestamp();
        for (changes, expected) in [
            (json!({}), Ok(())),
            (json!({ "aud": ["account", "node"], "nbf": now + 30 }), Ok(())),
            (json!({ "exp": now - 1 }), Err(JwtRefusal::Expired)),
            (json!({ "exp": 0 }), Err(JwtRefusal::Expired)),
            (json!({ "nbf": now + 3000 }), Err(JwtRefusal::NotYetValid)),
            (json!({ "iss": "bank/" }), Err(JwtRefusal::Issuer)),
            (json!({ "aud": "other" }), Err(JwtRefusal::Audience)),
            (json!({ "aud": [] }), Err(JwtRefusal::Audience)),
            (json!({ "cnf": { "jkt": "a" } }), Err(JwtRefusal::Bound)),
            (json!({ "iss": null }), Err(JwtRefusal::Malformed)),
            (json!({ "aud": null }), Err(JwtRefusal::Malformed)),
            (json!({ "exp": null }), Err(JwtRefusal::Malformed)),
            (json!({ "exp": u64::MAX }), Err(JwtRefusal::Malformed)),
            (json!({ "sub": null }), Err(JwtRefusal::Malformed)),
            (json!({ "sub": "a".repeat(SUBJECT_BYTES + 1) }), Err(JwtRefusal::Malformed)),
        ] {
            let jwt = encode(&Header::new(Algorithm::ES256), &claims(&changes), &secret).unwrap();
            assert_eq!(check(&key, &jwt), expected, "{changes}");
        }
    }

    #[test]
    fn only_a_token_of_bounded_length_with_a_signature_by_the_key_is_accepted() {
        let (secret, key) = new_key();
        let valid = claims(&json!({}));
        let sign = |claims: &Claims, secret: &EncodingKey| {
            encode(&Header::new(Algorithm::ES256), claims, secret).unwrap()
        };
        let other = new_key().0;
        assert_eq!(check(&key, &sign(&valid, &other)), Err(JwtRefusal::Signature));
        let hmac = encode(&Header::default(), &valid, &EncodingKey::from_secret(b"public key").unwrap());
        assert_eq!(check(&key, &hmac.unwrap()), Err(JwtRefusal::Signature));
        let part = |value: Value| BASE64_URL_SAFE_NO_PAD.encode(value.to_string());
        let unsigned =
            |algorithm: &str| format!("{}.{}.", part(json!({ "alg": algorithm })), part(json!(valid)));
        assert_eq!(check(&key, &unsigned("none")), Err(JwtRefusal::Malformed));
        assert_eq!(check(&key, &unsigned("ES256")), Err(JwtRefusal::Signature));
        let padded = |bytes: usize| sign(&claims(&json!({ "groups": "g".repeat(bytes) })), &secret);
        assert_eq!(check(&key, &padded(JWT_BYTES_MAX / 2)), Ok(()));
        assert_eq!(check(&key, &padded(JWT_BYTES_MAX)), Err(JwtRefusal::Malformed));
    }

    #[test]
    fn a_key_set_contributes_only_its_signing_keys() {
        let entries = json!([
            { "kid": "entra", "kty": "RSA", "use": "sig", "n": "AQAB", "e": "AQAB", "issuer": "https://a" },
            { "kid": "okta", "kty": "RSA", "alg": "RS256", "n": "AQAC", "e": "AQAB" },
            { "kid": "enc", "kty": "RSA", "use": "enc", "n": "AQAB", "e": "AQAB" },
            { "kid": "oaep", "kty": "RSA", "alg": "RSA-OAEP", "n": "AQAB", "e": "AQAB" },
            { "kid": "wrap", "kty": "RSA", "key_ops": ["wrapKey"], "n": "AQAB", "e": "AQAB" },
            { "kid": "secret", "kty": "oct", "k": "AQAB" },
            { "kid": "future", "kty": "AKP", "pub": "AQAB" },
            7,
        ]);
        let keys: Vec<_> = entries.as_array().unwrap().iter().filter_map(Key::read).collect();
        assert_eq!(keys.len(), 2);
        let found = |algorithm, id: Option<&str>| {
            let mut header = Header::new(algorithm);
            header.kid = id.map(str::to_owned);
            find(&keys, &header).and_then(|key| key.id.as_deref())
        };
        assert_eq!(found(Algorithm::RS256, Some("okta")), Some("okta"));
        assert_eq!(found(Algorithm::PS256, Some("okta")), None);
        assert_eq!(found(Algorithm::PS256, Some("entra")), Some("entra"));
        assert_eq!(found(Algorithm::ES256, Some("entra")), None);
        assert_eq!(found(Algorithm::PS256, None), Some("entra"));
        assert_eq!(found(Algorithm::RS256, None), None);
    }
}
