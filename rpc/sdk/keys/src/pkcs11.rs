//! Finds, generates and destroys key pairs in a PKCS#11 token, and signs with them. A key's *name* is its 32-byte
//! identifier on the chain.

use crate::algorithms::kind_of_parameters;
use crate::file::Pkcs11Key;
use crate::import::name_of_point;
use crate::pkcs11_session::{Cause, Connection, Login};
use crate::secrets::SecretSource;
use crate::{KeyError, TEST_MESSAGE};
use cryptoki::mechanism::Mechanism;
use cryptoki::mechanism::eddsa::{EddsaParams, EddsaSignatureScheme};
use cryptoki::object::{Attribute, AttributeType, KeyType, ObjectClass, ObjectHandle};
use cryptoki::session::Session;
use der::Decode;
use der::asn1::OctetStringRef;
use quorate_rpc_types::key_signature::{signing_input, witness_of};
use quorate_types::PublicKey;
use quorate_types::crypto::KeyKind;
use std::hash::{BuildHasher, RandomState};

/// The two DER encodings of Ed25519's `CKA_EC_PARAMS`: the curve's name, and its object identifier.
const ED25519_PARAMETERS: [&[u8]; 2] = [b"\x13\x0cedwards25519", &[0x06, 0x03, 0x2b, 0x65, 0x70]];

/// A key pair in a token.
#[derive(Debug)]
pub(crate) struct Token {
    connection: Connection,
    key_type: KeyType,
}

fn key_type_of(kind: KeyKind) -> KeyType {
    if kind == KeyKind::Ed25519 { KeyType::EC_EDWARDS } else { KeyType::EC }
}

impl Token {
    fn new(location: &Pkcs11Key, kind: KeyKind, pin: &SecretSource) -> Result<Self, KeyError> {
        Ok(Self { connection: Connection::new(location, pin)?, key_type: key_type_of(kind) })
    }

    /// Logs in and finds the private key. Without `kind`, an Ed25519 key is preferred to an ECDSA key with the same label.
    pub(crate) fn open(
        location: &Pkcs11Key,
        kind: Option<KeyKind>,
        pin: &SecretSource,
    ) -> Result<Self, KeyError> {
        let mut token = Self::new(location, kind.unwrap_or(KeyKind::Ed25519), pin)?;
        if kind.is_none() && token.connection.run(|login| token.private_keys(&login.session))?.is_empty() {
            token.key_type = KeyType::EC;
        }
        token.connection.run(|login| token.private_key(login))?;
        Ok(token)
    }

    /// Generates an Ed25519 key pair whose private key is sensitive and cannot be exported.
    pub(crate) fn generate(location: &Pkcs11Key, pin: &SecretSource) -> Result<Self, KeyError> {
        let token = Self::new(location, KeyKind::Ed25519, pin)?;
        token.connection.run(|login| match token.private_keys(&login.session)?[..] {
            [] => Ok(()),
            _ => Err("the token already has such a key. Choose another label".into()),
        })?;
        token.connection.run(|login| {
            // A first attempt may have succeeded although its response was lost.
            if token.private_keys(&login.session)?.is_empty() {
                generate_pair(&login.writable()?, location)?;
            }
            Ok(())
        })?;
        Ok(token)
    }

    /// Destroys the key pair if it is the one named `name`. A pair that is already gone is no error.
    pub(crate) fn destroy(location: &Pkcs11Key, name: PublicKey, pin: &SecretSource) -> Result<(), KeyError> {
        let token = Self::new(location, KeyKind::of(name), pin)?;
        token.connection.run(|login| {
            if token.private_keys(&login.session)?.is_empty() {
                return Ok(());
            }
            let private = token.private_key(login)?;
            if !token.signs_as(login, name)? {
                return Err(Cause(format!("it is not the key {name}, so it was not destroyed")));
            }
            let mut public_keys = token.matching_public_keys(&login.session, private)?;
            public_keys
                .retain(|public| token.name_of(&login.session, *public).is_ok_and(|found| found == name));
            let session = login.writable()?;
            session.destroy_object(private)?;
            for public in public_keys {
                // Some tokens remove the public key together with the private one.
                let _ = session.destroy_object(public);
            }
            Ok(())
        })
    }

    /// Returns the key's name, which is its 32-byte identifier on the chain, after verifying a test signature with it.
    pub(crate) fn public_key(&self) -> Result<PublicKey, KeyError> {
        self.connection.run(|login| {
            let private = self.private_key(login)?;
            let mut cause = Cause::from("the token has no public key with the private key's CKA_ID or label");
            for public in self.matching_public_keys(&login.session, private)? {
                cause = match self.name_of(&login.session, public) {
                    Ok(name) if self.signs_as(login, name)? => return Ok(name),
                    Ok(_) => "the public key with the same CKA_ID or label belongs to another key".into(),
                    Err(unusable) => unusable,
                };
            }
            Err(cause)
        })
    }

    /// Signs a message with Ed25519, or a digest with ECDSA, and passes the signature to `verify`. An invalid signature
    /// counts as a failure of the session, because a token that has restarted may give the key's handle to another key.
    pub(crate) fn sign<T>(
        &self,
        input: &[u8],
        verify: impl Fn(&[u8]) -> Result<T, KeyError>,
    ) -> Result<T, KeyError> {
        self.connection.run(|login| Ok(verify(&self.sign_in(login, input)?)?))
    }

    fn sign_in(&self, login: &mut Login, input: &[u8]) -> Result<Vec<u8>, Cause> {
        let key = self.private_key(login)?;
        let eddsa = Mechanism::Eddsa(EddsaParams::new(EddsaSignatureScheme::Pure));
        let mechanism = if self.key_type == KeyType::EC { Mechanism::Ecdsa } else { eddsa };
        let signed = login.session.sign(&mechanism, key, input);
        signed.map_err(|error| Cause(format!("it did not sign a message of {} bytes: {error}", input.len())))
    }

    /// Returns whether a test signature of the private key is valid for the key `name`.
    fn signs_as(&self, login: &mut Login, name: PublicKey) -> Result<bool, Cause> {
        let signature = self.sign_in(login, &signing_input(KeyKind::of(name), TEST_MESSAGE))?;
        Ok(witness_of(name, &signature, TEST_MESSAGE).is_ok())
    }

    /// Returns the private keys that have the location's id and label. With an id, an empty label matches any.
    fn private_keys(&self, session: &Session) -> Result<Vec<ObjectHandle>, Cause> {
        let location = &self.connection.location;
        let mut template =
            vec![Attribute::Class(ObjectClass::PRIVATE_KEY), Attribute::KeyType(self.key_type)];
        template.extend(id_of(location)?.map(Attribute::Id));
        if location.id.is_none() || !location.label.is_empty() {
            template.push(label_of(location));
        }
        Ok(session.find_objects(&template)?)
    }

    fn private_key(&self, login: &mut Login) -> Result<ObjectHandle, Cause> {
        if let Some(key) = login.key {
            return Ok(key);
        }
        let key = match self.private_keys(&login.session)?[..] {
            [only] => only,
            [] => return Err("the token has no suitable private key with this label or id".into()),
            _ => {
                return Err(
                    "several private keys match. Select one with `quorate keys pkcs11 --key-id`".into()
                );
            }
        };
        let attributes = login.session.get_attributes(key, &[AttributeType::AlwaysAuthenticate]);
        if matches!(attributes.as_deref(), Ok([Attribute::AlwaysAuthenticate(true)])) {
            return Err(
                "it needs a login for each signature (CKA_ALWAYS_AUTHENTICATE), which is not supported. \
                        Generate a key without this attribute"
                    .into(),
            );
        }
        login.key = Some(key);
        Ok(key)
    }

    /// Returns the public keys that have the `CKA_ID` of a private key, and then those that have its label.
    fn matching_public_keys(
        &self,
        session: &Session,
        private: ObjectHandle,
    ) -> Result<Vec<ObjectHandle>, Cause> {
        let mut public_keys = Vec::new();
        for kind in [AttributeType::Id, AttributeType::Label] {
            for link in session.get_attributes(private, &[kind])? {
                if matches!(&link, Attribute::Id(bytes) | Attribute::Label(bytes) if !bytes.is_empty()) {
                    let class = Attribute::Class(ObjectClass::PUBLIC_KEY);
                    let mut found =
                        session.find_objects(&[class, Attribute::KeyType(self.key_type), link])?;
                    found.retain(|public| !public_keys.contains(public));
                    public_keys.append(&mut found);
                }
            }
        }
        Ok(public_keys)
    }

    fn name_of(&self, session: &Session, public: ObjectHandle) -> Result<PublicKey, Cause> {
        let mut point = Vec::new();
        let mut parameters = Vec::new();
        for attribute in session.get_attributes(public, &[AttributeType::EcPoint, AttributeType::EcParams])? {
            match attribute {
                Attribute::EcPoint(bytes) => point = bytes,
                Attribute::EcParams(bytes) => parameters = bytes,
                _ => {}
            }
        }
        let kind =
            if self.key_type == KeyType::EC { kind_of_parameters(&parameters)? } else { KeyKind::Ed25519 };
        // Tokens return the point either bare or in an OCTET STRING.
        let unwrapped = || name_of_point(kind, <&OctetStringRef>::from_der(&point).ok()?.as_bytes());
        name_of_point(kind, &point).or_else(unwrapped).ok_or_else(|| "its public key is invalid".into())
    }
}

fn label_of(location: &Pkcs11Key) -> Attribute {
    Attribute::Label(location.label.clone().into_bytes())
}

fn id_of(location: &Pkcs11Key) -> Result<Option<Vec<u8>>, Cause> {
    let id = location.id.as_ref().map(hex::decode).transpose();
    id.map_err(|_| "the id must be an even number of hex digits".into())
}

fn generate_pair(session: &Session, location: &Pkcs11Key) -> Result<(), Cause> {
    // The id only has to differ from those of other pairs.
    let random = || RandomState::new().hash_one(&location.label).to_be_bytes().to_vec();
    let id = id_of(location)?.unwrap_or_else(random);
    let both = [Attribute::Token(true), label_of(location), Attribute::Id(id)];
    let private = [
        Attribute::Private(true),
        Attribute::Sensitive(true),
        Attribute::Extractable(false),
        Attribute::Sign(true),
        Attribute::Decrypt(false),
        Attribute::Unwrap(false),
    ];
    let private = [&both[..], &private[..]].concat();
    let generate = |parameters: &[u8]| {
        let public = [Attribute::Verify(true), Attribute::EcParams(parameters.to_vec())];
        let public = [&both[..], &public[..]].concat();
        session.generate_key_pair(&Mechanism::EccEdwardsKeyPairGen, &public, &private)
    };
    let [by_name, by_identifier] = ED25519_PARAMETERS;
    match generate(by_name).or_else(|_| generate(by_identifier)) {
        Ok(_) => Ok(()),
        Err(error) => Err(Cause(format!(
            "it did not generate an Ed25519 key pair: {error}. Generate the pair with your vendor's tools instead"
        ))),
    }
}
