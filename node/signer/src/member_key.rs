//! Opens, creates and destroys a member's identity or consensus key, in a file, in a PKCS#11 token or behind a command.

use crate::error::SignerError;
use crate::key_place::KeyPlace;
use borsh::BorshSerialize;
use quorate_genesis::{GenesisError, KeyFile, KeyKind, KeyReference, StoredKey, TokenKey};
use quorate_keys::{AccountKeyFile, KeySource, OpenKey, Pkcs11Key, SecretSource};
use quorate_types::codec::Text;
use quorate_types::crypto::{Domain, KeyKind as Algorithm, SecretKey, signed_bytes};
use quorate_types::decision::{Approval, GovernanceProposal};
use quorate_types::validator::{ADDRESS_BYTES_MAX, Card, Presence, Validator, ValidatorSetChange};
use quorate_types::{ChainId, PublicKey, Signature, TimestampMs, ValidatorIndex};
use std::path::Path;
use std::sync::Arc;

/// A member's identity or consensus key that is ready to sign. Its calls block while a token or a command works.
#[derive(Clone, Debug)]
pub struct MemberKey {
    stored: StoredKey,
    key: Arc<OpenKey>,
    /// The source of the token's PIN, if [`Self::create`] has generated the key there.
    generated_with: Option<SecretSource>,
}

/// Returns the start of the label of every key that Quorate generates for this purpose.
fn label_prefix(kind: KeyKind) -> String {
    format!("quorate-{kind}-")
}

impl From<KeyFile> for MemberKey {
    fn from(file: KeyFile) -> Self {
        Self::new(OpenKey::from(file.secret().clone()), file.into())
    }
}

impl MemberKey {
    fn new(key: OpenKey, stored: StoredKey) -> Self {
        Self { stored, key: Arc::new(key), generated_with: None }
    }

    /// Reads a key file of this kind, and opens its key.
    ///
    /// # Errors
    /// Fails like [`StoredKey::load`] and [`Self::open`].
    pub fn load(path: &Path, kind: KeyKind, pin: &SecretSource) -> Result<Self, SignerError> {
        Self::open(&StoredKey::load(path, kind)?, pin)
    }

    /// Opens a key, and logs in to its token if it has one. A PIN file that the key file names takes precedence over `pin`.
    ///
    /// # Errors
    /// Fails if the token cannot be used. It also fails if the file names a library or a command and belongs to neither the
    /// current user nor root.
    pub fn open(stored: &StoredKey, pin: &SecretSource) -> Result<Self, SignerError> {
        if let Some(file) = stored.key_file() {
            return Ok(file.clone().into());
        }
        let file = AccountKeyFile::new(stored.public(), source_of(stored)?);
        Ok(Self::new(OpenKey::from_file(file, &SecretSource::Unattended, pin)?, stored.clone()))
    }

    /// Generates or adopts a key, and verifies a test signature. It writes no file, so write [`Self::stored`] next, and call
    /// [`Self::discard`] if that fails.
    ///
    /// # Errors
    /// Fails if the token or the command cannot be used, or if an existing key is not an external Ed25519 key.
    pub fn create(kind: KeyKind, place: &KeyPlace, pin: &SecretSource) -> Result<Self, SignerError> {
        match place {
            KeyPlace::File => Ok(KeyFile::generate(kind).into()),
            KeyPlace::Token { module, token, pin_file } => {
                let random = SecretKey::generate().public().to_string();
                let label = format!("{}{random:.16}", label_prefix(kind));
                let mut location = TokenKey::new(module.clone(), token.clone(), label);
                location.pin_file = pin_file.as_ref().map(|path| path.display().to_string());
                let key = pkcs11_key(&location).generate(pin)?;
                let stored = StoredKey::external(kind, key.public(), KeyReference::Pkcs11(location));
                Ok(Self { generated_with: Some(pin.clone()), ..Self::new(key, stored) })
            }
            KeyPlace::Existing(path) => {
                let adopted = Self::open(&adopt(kind, path)?, pin)?;
                adopted.key.test()?;
                Ok(adopted)
            }
        }
    }

    /// Removes a key pair that [`Self::create`] has generated from its token, if possible. It leaves all other keys alone.
    pub fn discard(&self) {
        if let Some(pin) = &self.generated_with
            && let Err(error) = Self::destroy(&self.stored, pin)
        {
            tracing::warn!(%error, "cannot remove an unused key pair. Remove it with your vendor's tools");
        }
    }

    /// Irreversibly destroys a key in its token, but does not touch the key file. Returns `false`, and does nothing, if
    /// the key [is not Quorate's to destroy](Self::can_destroy).
    ///
    /// # Errors
    /// Fails like [`Self::open`], or if the token has another key at this location. A pair that is already gone is no error.
    pub fn destroy(stored: &StoredKey, pin: &SecretSource) -> Result<bool, SignerError> {
        let can_destroy = Self::can_destroy(stored);
        if can_destroy && let Some(KeyReference::Pkcs11(location)) = stored.reference() {
            check_owner(stored)?;
            pkcs11_key(location).destroy(stored.public(), pin)?;
        }
        Ok(can_destroy)
    }

    /// Checks whether the secret key is in its file, or was generated in a token by [`Self::create`]. A key that the operator
    /// has supplied may have another use, such as signing for an account.
    #[must_use]
    pub fn can_destroy(stored: &StoredKey) -> bool {
        match stored.reference() {
            None => true,
            Some(KeyReference::Pkcs11(location)) => location.label.starts_with(&label_prefix(stored.kind())),
            Some(_) => false,
        }
    }

    /// Returns the content of the key's file.
    #[must_use]
    pub const fn stored(&self) -> &StoredKey {
        &self.stored
    }

    /// Returns the public key.
    #[must_use]
    pub const fn public(&self) -> PublicKey {
        self.stored.public()
    }

    /// Signs bytes that already start with a signing tag. The signature of a token or a command is verified.
    ///
    /// # Errors
    /// Fails if the token or the command fails. A later call can succeed.
    pub fn sign_bytes(&self, message: &[u8]) -> Result<Signature, SignerError> {
        Ok(self.key.sign(message)?)
    }

    /// Signs a payload like [`SecretKey::sign`].
    ///
    /// # Errors
    /// Fails like [`Self::sign_bytes`].
    pub fn sign<T: BorshSerialize + ?Sized>(
        &self,
        domain: Domain,
        chain: ChainId,
        payload: &T,
    ) -> Result<Signature, SignerError> {
        self.sign_bytes(&signed_bytes(domain, chain, payload))
    }

    /// Creates a validator descriptor like [`Card::sign`], with this key as the identity key.
    ///
    /// # Errors
    /// Fails if a key cannot sign, or is not the one that `validator` names.
    pub fn sign_descriptor(
        &self,
        validator: Validator,
        address: Text<ADDRESS_BYTES_MAX>,
        consensus: &Self,
        network: &SecretKey,
    ) -> Result<Card, SignerError> {
        let payload = (validator, address);
        let no_chain = ChainId::default();
        let descriptor = Card {
            identity_signature: self.sign(Domain::Card, no_chain, &payload)?,
            consensus_signature: consensus.sign(Domain::CardPossession, no_chain, &payload)?,
            network_signature: network.sign(Domain::CardPossession, no_chain, &payload),
            validator: payload.0,
            address: payload.1,
        };
        descriptor.verify().map_err(GenesisError::from)?;
        Ok(descriptor)
    }

    /// Signs a validator set change like [`ValidatorSetChange::attend`], with this key as the new consensus key.
    ///
    /// # Errors
    /// Fails like [`Self::sign_bytes`].
    pub fn attend(
        &self,
        change: &ValidatorSetChange<'_>,
        chain: ChainId,
        time_ms: TimestampMs,
    ) -> Result<Presence, SignerError> {
        Ok(Presence { time_ms, signature: self.sign_change(change, chain, time_ms)? })
    }

    /// Approves a governance proposal like [`GovernanceProposal::approve`], with this key as the identity key of the validator at
    /// index `seat`.
    ///
    /// # Errors
    /// Fails like [`Self::sign_bytes`].
    pub fn approve(
        &self,
        decision: &GovernanceProposal<'_>,
        chain: ChainId,
        seat: ValidatorIndex,
        time_ms: TimestampMs,
    ) -> Result<Approval, SignerError> {
        let signature = match decision {
            GovernanceProposal::Parameters(parameters, rules) => {
                self.sign(Domain::Parameters, chain, &(parameters, rules, time_ms))
            }
            GovernanceProposal::Admin(account) => self.sign(Domain::Admin, chain, &(account, time_ms)),
            GovernanceProposal::Contracts(settings) => {
                self.sign(Domain::Contracts, chain, &(settings, time_ms))
            }
            GovernanceProposal::Seat(change) => self.sign_change(change, chain, time_ms),
        };
        Ok(Approval { seat, time_ms, signature: signature? })
    }

    fn sign_change(
        &self,
        change: &ValidatorSetChange<'_>,
        chain: ChainId,
        time_ms: TimestampMs,
    ) -> Result<Signature, SignerError> {
        self.sign(Domain::Seat, chain, &(change.leaves, change.card, time_ms))
    }
}

/// Refuses a reference that another user has written, because using it would run code of that user's choice.
fn check_owner(stored: &StoredKey) -> Result<(), SignerError> {
    match stored.origin() {
        Some((path, owner)) if owner != 0 && owner != rustix::process::geteuid().as_raw() => {
            Err(SignerError::Invalid(format!(
                "{} names a PKCS#11 library or a command, but belongs to user {owner}. Run this command as that user, \
                 or review the file and become its owner",
                path.display()
            )))
        }
        _ => Ok(()),
    }
}

fn source_of(stored: &StoredKey) -> Result<KeySource, SignerError> {
    check_owner(stored)?;
    match stored.reference() {
        Some(KeyReference::Pkcs11(location)) => Ok(KeySource::Pkcs11(pkcs11_key(location))),
        Some(KeyReference::Command(command)) => Ok(KeySource::Command(command.clone())),
        _ => Err(SignerError::Invalid("the key file names no PKCS#11 key and no command".to_owned())),
    }
}

fn pkcs11_key(location: &TokenKey) -> Pkcs11Key {
    let mut key = Pkcs11Key::new(location.module.clone(), location.token.clone(), location.label.clone());
    key.id.clone_from(&location.id);
    key.pin_file.clone_from(&location.pin_file);
    key
}

/// Describes the key that an account key file names as a member's key of this kind.
fn adopt(kind: KeyKind, path: &Path) -> Result<StoredKey, SignerError> {
    let invalid = |cause: &str| SignerError::Invalid(format!("{}: {cause}", path.display()));
    let file = AccountKeyFile::load(path)?;
    if Algorithm::of(file.public) != Algorithm::Ed25519 {
        return Err(invalid(&format!("the {kind} key must be an Ed25519 key")));
    }
    let reference = match file.source {
        KeySource::Pkcs11(key)
            if kind == KeyKind::Consensus && key.label.starts_with(&label_prefix(kind)) =>
        {
            return Err(invalid(
                "this label is reserved for the keys that Quorate generates and later destroys",
            ));
        }
        KeySource::Pkcs11(key) => {
            let mut location = TokenKey::new(key.module, key.token, key.label);
            location.id = key.id;
            location.pin_file = key.pin_file;
            KeyReference::Pkcs11(location)
        }
        KeySource::Command(command) => KeyReference::Command(command),
        _ => {
            return Err(invalid("this must be a file from `quorate keys pkcs11` or `quorate keys external`"));
        }
    };
    Ok(StoredKey::external(kind, file.public, reference))
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_types::AccountId;
    use quorate_types::contracts::ContractSettings;
    use quorate_types::parameters::Parameters;

    #[test]
    fn a_supplied_key_cannot_pass_for_a_generated_one() {
        let path = tempfile::NamedTempFile::new().unwrap().into_temp_path();
        for (label, is_adopted) in [("votes", true), ("quorate-consensus-1", false)] {
            let location = Pkcs11Key::new("absent.so".to_owned(), "bank".to_owned(), label.to_owned());
            let file = AccountKeyFile::new(SecretKey::generate().public(), KeySource::Pkcs11(location));
            std::fs::write(&path, file.to_json()).unwrap();
            assert_eq!(adopt(KeyKind::Consensus, &path).is_ok(), is_adopted, "{label}");
        }
    }

    #[test]
    fn a_member_key_signs_the_same_bytes_as_a_secret_key() {
        let files = [KeyKind::Identity, KeyKind::Consensus, KeyKind::Network].map(KeyFile::generate);
        let [identity, consensus, network] = files.each_ref().map(KeyFile::secret);
        let [own, voter, _] = files.clone().map(MemberKey::from);
        let validator = Validator {
            name: Text::new("bank").unwrap(),
            organisation: quorate_types::OrganisationId(own.public().0),
            identity: own.public(),
            consensus: voter.public(),
            network: network.public(),
            recovering: false,
        };
        let address: Text<ADDRESS_BYTES_MAX> = Text::new("bank.example:26601").unwrap();
        let descriptor = own.sign_descriptor(validator.clone(), address.clone(), &voter, network).unwrap();
        assert_eq!(descriptor, Card::sign(validator, address, identity, consensus, network));

        let chain = ChainId([7; 32]);
        let member = ValidatorIndex(2);
        let time = TimestampMs(9);
        let change = ValidatorSetChange { leaves: Some(own.public()), card: Some(&descriptor) };
        assert_eq!(voter.attend(&change, chain, time).unwrap(), change.attend(chain, time, consensus));
        let parameters = Parameters::default();
        for decision in [
            GovernanceProposal::Parameters(&parameters, 2),
            GovernanceProposal::Admin(AccountId([3; 32])),
            GovernanceProposal::Contracts(ContractSettings::default()),
            GovernanceProposal::Seat(change),
        ] {
            let expected = decision.approve(chain, member, time, identity);
            assert_eq!(own.approve(&decision, chain, member, time).unwrap(), expected);
        }
    }
}
