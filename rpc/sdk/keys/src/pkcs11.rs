//! Signs with an Ed25519 key that stays in a PKCS#11 token.

use crate::KeyError;
use crate::file::Pkcs11Key;
use cryptoki::context::{CInitializeArgs, CInitializeFlags, Pkcs11};
use cryptoki::error::{Error, RvError};
use cryptoki::mechanism::Mechanism;
use cryptoki::mechanism::eddsa::{EddsaParams, EddsaSignatureScheme};
use cryptoki::object::{Attribute, AttributeType, KeyType, ObjectClass, ObjectHandle};
use cryptoki::session::{Session, UserType};
use cryptoki::types::AuthPin;
use quorate_types::{PublicKey, Signature};
use std::sync::{Mutex, PoisonError};
use zeroize::Zeroizing;

/// A logged-in session with a token.
#[derive(Debug)]
pub(crate) struct Token {
    location: Pkcs11Key,
    session: Mutex<Session>,
    secret_key: ObjectHandle,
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

fn find(session: &Session, location: &Pkcs11Key, class: ObjectClass) -> Result<ObjectHandle, KeyError> {
    let label = Attribute::Label(location.label.clone().into_bytes());
    let found =
        session.find_objects(&[Attribute::Class(class), Attribute::KeyType(KeyType::EC_EDWARDS), label]);
    match found.map_err(|error| failed(location, error))?[..] {
        [only] => Ok(only),
        ref all => {
            Err(failed(location, format_args!("it has {} Ed25519 key pairs with this label", all.len())))
        }
    }
}

impl Token {
    /// Logs in and finds the key. `pin` is called only after the token has been found.
    pub(crate) fn open(
        location: &Pkcs11Key,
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
        let secret_key = find(&session, location, ObjectClass::PRIVATE_KEY)?;
        Ok(Self { location: location.clone(), session: Mutex::new(session), secret_key })
    }

    pub(crate) fn public_key(&self) -> Result<PublicKey, KeyError> {
        let session = self.session.lock().unwrap_or_else(PoisonError::into_inner);
        let object = find(&session, &self.location, ObjectClass::PUBLIC_KEY)?;
        let found = session
            .get_attributes(object, &[AttributeType::EcPoint])
            .map_err(|error| failed(&self.location, error))?;
        // Tokens return the point either bare or in an OCTET STRING.
        let point = match found.first() {
            Some(Attribute::EcPoint(point)) if matches!(point[..], [4, 32, ..]) && point.len() == 34 => {
                &point[2..]
            }
            Some(Attribute::EcPoint(point)) => &point[..],
            _ => &[],
        };
        point
            .try_into()
            .map(PublicKey)
            .map_err(|_| failed(&self.location, "its public key is not an Ed25519 key"))
    }

    pub(crate) fn sign(&self, message: &[u8]) -> Result<Signature, KeyError> {
        let session = self.session.lock().unwrap_or_else(PoisonError::into_inner);
        let mechanism = Mechanism::Eddsa(EddsaParams::new(EddsaSignatureScheme::Pure));
        let signature = session
            .sign(&mechanism, self.secret_key, message)
            .map_err(|error| failed(&self.location, error))?;
        signature
            .try_into()
            .map(Signature)
            .map_err(|_| failed(&self.location, "its signature does not have 64 bytes"))
    }
}
