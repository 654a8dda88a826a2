//! Signs with an Ed25519, secp256k1 or P-256 key that stays in a PKCS#11 token.

use crate::KeyError;
use crate::der::{OCTET_STRING, kind_of_parameters, take};
use crate::file::Pkcs11Key;
use crate::import::name_of_point;
use cryptoki::context::{CInitializeArgs, CInitializeFlags, Pkcs11};
use cryptoki::error::{Error, RvError};
use cryptoki::mechanism::Mechanism;
use cryptoki::mechanism::eddsa::{EddsaParams, EddsaSignatureScheme};
use cryptoki::object::{Attribute, AttributeType, KeyType, ObjectClass, ObjectHandle};
use cryptoki::session::{Session, UserType};
use cryptoki::types::AuthPin;
use quorate_types::PublicKey;
use quorate_types::crypto::KeyKind;
use std::sync::{Mutex, PoisonError};
use zeroize::Zeroizing;

/// A logged-in session with a token.
#[derive(Debug)]
pub(crate) struct Token {
    location: Pkcs11Key,
    session: Mutex<Session>,
    secret_key: ObjectHandle,
    key_type: KeyType,
}

fn failed(location: &Pkcs11Key, cause: impl std::fmt::Display) -> KeyError {
    let Pkcs11Key { module, token, label } = location;
    KeyError(format!("cannot use the key {label:?} in the PKCS#11 token {token:?} of {module}: {cause}"))
}

/// Treats an error that only reports an earlier success as a success, because several keys can share a token.
fn tolerate(result: Result<(), Error>, harmless: RvError) -> Result<(), Error> {
    match result {
        Err(Error::Pkcs11(code, _)) if code == harmless => Ok(()),
        result => result,
    }
}

fn search(
    session: &Session,
    location: &Pkcs11Key,
    class: ObjectClass,
    key_type: KeyType,
) -> Result<Vec<ObjectHandle>, KeyError> {
    let label = Attribute::Label(location.label.clone().into_bytes());
    let found = session.find_objects(&[Attribute::Class(class), Attribute::KeyType(key_type), label]);
    found.map_err(|error| failed(location, error))
}

fn find(
    session: &Session,
    location: &Pkcs11Key,
    class: ObjectClass,
    key_type: KeyType,
) -> Result<ObjectHandle, KeyError> {
    match search(session, location, class, key_type)?[..] {
        [only] => Ok(only),
        ref all => {
            Err(failed(location, format_args!("it has {} suitable key pairs with this label", all.len())))
        }
    }
}

impl Token {
    /// Logs in and finds the key. `pin` is called only after the token has been found. Without `kind`, an Ed25519 key
    /// is preferred to an ECDSA key with the same label.
    pub(crate) fn open(
        location: &Pkcs11Key,
        kind: Option<KeyKind>,
        pin: impl FnOnce() -> Result<Zeroizing<String>, KeyError>,
    ) -> Result<Self, KeyError> {
        let fail = |error: Error| failed(location, error);
        let library = Pkcs11::new(&location.module).map_err(fail)?;
        let started = library.initialize(CInitializeArgs::new(CInitializeFlags::OS_LOCKING_OK));
        tolerate(started, RvError::CryptokiAlreadyInitialized).map_err(fail)?;
        let mut slots = library.get_slots_with_token().map_err(fail)?.into_iter();
        let slot =
            slots.find(|slot| library.get_token_info(*slot).is_ok_and(|info| info.label() == location.token));
        let slot = slot.ok_or_else(|| failed(location, "there is no token with this label"))?;
        let session = library.open_ro_session(slot).map_err(fail)?;
        match tolerate(
            session.login(UserType::User, Some(&AuthPin::from(pin()?.as_str()))),
            RvError::UserAlreadyLoggedIn,
        ) {
            Err(Error::Pkcs11(RvError::PinIncorrect, _)) => {
                return Err(failed(location, "the PIN is wrong. Further wrong attempts may lock the token"));
            }
            result => result.map_err(fail)?,
        }
        let has_ed25519 = || {
            search(&session, location, ObjectClass::PRIVATE_KEY, KeyType::EC_EDWARDS)
                .map(|all| !all.is_empty())
        };
        let is_ed25519 = kind.map_or_else(has_ed25519, |kind| Ok(kind == KeyKind::Ed25519))?;
        let key_type = if is_ed25519 { KeyType::EC_EDWARDS } else { KeyType::EC };
        let secret_key = find(&session, location, ObjectClass::PRIVATE_KEY, key_type)?;
        Ok(Self { location: location.clone(), session: Mutex::new(session), secret_key, key_type })
    }

    /// Returns the name of the token's key, which is its 32-byte identifier on the chain.
    pub(crate) fn public_key(&self) -> Result<PublicKey, KeyError> {
        let session = self.session.lock().unwrap_or_else(PoisonError::into_inner);
        let object = find(&session, &self.location, ObjectClass::PUBLIC_KEY, self.key_type)?;
        let found = session.get_attributes(object, &[AttributeType::EcPoint, AttributeType::EcParams]);
        let (mut point, mut parameters) = (Vec::new(), Vec::new());
        for attribute in found.map_err(|error| failed(&self.location, error))? {
            match attribute {
                Attribute::EcPoint(bytes) => point = bytes,
                Attribute::EcParams(bytes) => parameters = bytes,
                _ => {}
            }
        }
        let kind =
            if self.key_type == KeyType::EC { kind_of_parameters(&parameters) } else { Ok(KeyKind::Ed25519) };
        let kind = kind.map_err(|error| failed(&self.location, error))?;
        // Tokens return the point either bare or in an OCTET STRING.
        let unwrapped = || name_of_point(kind, take(&mut &point[..], OCTET_STRING)?);
        name_of_point(kind, &point)
            .or_else(unwrapped)
            .ok_or_else(|| failed(&self.location, "its public key is invalid"))
    }

    /// Signs a message with Ed25519, or a digest with ECDSA.
    pub(crate) fn sign(&self, input: &[u8]) -> Result<Vec<u8>, KeyError> {
        let session = self.session.lock().unwrap_or_else(PoisonError::into_inner);
        let eddsa = Mechanism::Eddsa(EddsaParams::new(EddsaSignatureScheme::Pure));
        let mechanism = if self.key_type == KeyType::EC { Mechanism::Ecdsa } else { eddsa };
        session.sign(&mechanism, self.secret_key, input).map_err(|error| failed(&self.location, error))
    }
}
