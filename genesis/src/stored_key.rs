//! Key files that hold a secret key, or only name a key in a PKCS#11 token or behind an external command.
//!
//! Reading such a file never loads a token's library and never runs a command. `quorate_signer::MemberKey` does that.

use crate::error::GenesisError;
use crate::key_file::{self, FORBIDDEN_MODE, KeyFile};
use crate::key_kind::KeyKind;
use crate::record_id::VoteRecordId;
use quorate_input::{FileKind, json};
use quorate_types::PublicKey;
use quorate_types::crypto::check_registrable;
use serde::{Deserialize, Serialize};
use std::fmt;
use std::path::{Path, PathBuf};

/// The location of a key pair in a PKCS#11 token, as a key file states it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TokenKey {
    /// The path of the token's PKCS#11 library.
    pub module: String,
    /// The label of the token.
    pub token: String,
    /// The label of the private key. It may be empty if there is an `id`.
    pub label: String,
    /// The `CKA_ID` of the private key in hex, if the label alone does not identify it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub id: Option<String>,
    /// The path of a file whose first line is the token's PIN.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pin_file: Option<String>,
}

impl TokenKey {
    /// Creates the location from the library's path, the token's label and the key's label.
    #[must_use]
    pub const fn new(module: String, token: String, label: String) -> Self {
        Self { module, token, label, id: None, pin_file: None }
    }
}

/// The location of a secret key that is not in its key file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum KeyReference {
    /// The secret key is in a PKCS#11 token, such as an HSM.
    Pkcs11(TokenKey),
    /// A program with these arguments reads a message from standard input and prints its Ed25519 signature.
    Command(Vec<String>),
}

impl fmt::Display for KeyReference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Pkcs11(TokenKey { token, id: Some(id), .. }) => {
                write!(f, "the key with the id {id:?} in the PKCS#11 token {token:?}")
            }
            Self::Pkcs11(TokenKey { token, label, .. }) => {
                write!(f, "the key {label:?} in the PKCS#11 token {token:?}")
            }
            Self::Command(command) => {
                write!(f, "the command {:?}", command.first().map_or("", String::as_str))
            }
        }
    }
}

/// The content of a key file, whether it holds the secret key or only names it. Only identity and consensus keys can be
/// outside their files.
#[derive(Clone, Debug)]
pub struct StoredKey {
    kind: KeyKind,
    public: PublicKey,
    vote_record: Option<VoteRecordId>,
    place: Place,
    /// The path and the owner's user id of the file from which a reference was read.
    origin: Option<(PathBuf, u32)>,
}

#[derive(Clone, Debug)]
enum Place {
    File(Box<KeyFile>),
    Outside(KeyReference),
}

/// The JSON form of a key file without a secret.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Form {
    kind: KeyKind,
    public: PublicKey,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pkcs11: Option<TokenKey>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    command: Option<Vec<String>>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    vote_record: Option<VoteRecordId>,
}

impl From<KeyFile> for StoredKey {
    fn from(key: KeyFile) -> Self {
        let kind = key.kind();
        let public = key.public();
        let vote_record = key.vote_record();
        Self { kind, public, vote_record, place: Place::File(Box::new(key)), origin: None }
    }
}

impl StoredKey {
    /// Describes a key that is outside its file. A consensus key gets a new id for its vote log (double-sign protection),
    /// so it must never have voted.
    #[must_use]
    pub fn external(kind: KeyKind, public: PublicKey, reference: KeyReference) -> Self {
        let vote_record = (kind == KeyKind::Consensus).then(VoteRecordId::generate);
        Self { kind, public, vote_record, place: Place::Outside(reference), origin: None }
    }

    /// Reads a key file that must be of this kind.
    ///
    /// # Errors
    /// Fails like [`KeyFile::load`], except that an identity or consensus key may be outside its file.
    pub fn load(path: &Path, kind: KeyKind) -> Result<Self, GenesisError> {
        let (text, owner) = key_file::read(FORBIDDEN_MODE, path)?;
        if !matches!(kind, KeyKind::Identity | KeyKind::Consensus) || !key_file::names_external_key(&text) {
            return KeyFile::parse(&text, path, kind).map(Self::from);
        }
        let invalid = |cause: &str| GenesisError::invalid(cause).in_file(path);
        let form: Form =
            json::parse_secret(&text, FileKind::KEY).map_err(|e| GenesisError::invalid(e).in_file(path))?;
        key_file::check_kind(path, form.kind, kind)?;
        key_file::check_vote_record(path, kind, form.vote_record)?;
        check_registrable(form.public).map_err(|error| invalid(&error.to_string()))?;
        let reference = match (form.pkcs11, form.command) {
            (Some(location), None) => KeyReference::Pkcs11(location),
            (None, Some(command)) if !command.is_empty() => KeyReference::Command(command),
            _ => return Err(invalid("a key file must have exactly one of `secret`, `pkcs11` and `command`")),
        };
        Ok(Self {
            kind,
            public: form.public,
            vote_record: form.vote_record,
            place: Place::Outside(reference),
            origin: Some((path.to_owned(), owner)),
        })
    }

    /// Writes and syncs a new file with mode 0600. A missing directory is created with mode 0700.
    ///
    /// # Errors
    /// Fails if the file already exists or cannot be written.
    pub fn write_new(&self, path: &Path) -> Result<(), GenesisError> {
        let (pkcs11, command) = match &self.place {
            Place::File(key) => return key.write_new(path),
            Place::Outside(KeyReference::Pkcs11(location)) => (Some(location.clone()), None),
            Place::Outside(KeyReference::Command(command)) => (None, Some(command.clone())),
        };
        let Self { kind, public, vote_record, .. } = *self;
        key_file::write_form(path, &Form { kind, public, pkcs11, command, vote_record })
    }

    /// Returns the purpose of the key.
    #[must_use]
    pub const fn kind(&self) -> KeyKind {
        self.kind
    }

    /// Returns the public key.
    #[must_use]
    pub const fn public(&self) -> PublicKey {
        self.public
    }

    /// Returns the id of the vote log (double-sign protection), which a consensus key always has.
    #[must_use]
    pub const fn vote_record(&self) -> Option<VoteRecordId> {
        self.vote_record
    }

    /// Returns the key with its secret, if the file holds that.
    #[must_use]
    pub const fn key_file(&self) -> Option<&KeyFile> {
        match &self.place {
            Place::File(key) => Some(&**key),
            Place::Outside(_) => None,
        }
    }

    /// Returns the location of the secret key, if the file does not hold it.
    #[must_use]
    pub const fn reference(&self) -> Option<&KeyReference> {
        match &self.place {
            Place::File(_) => None,
            Place::Outside(reference) => Some(reference),
        }
    }

    /// Returns the path and the owner's user id of the file from which [`Self::reference`] was read. That user has chosen
    /// the library or the command that the reference names.
    #[must_use]
    pub fn origin(&self) -> Option<(&Path, u32)> {
        self.origin.as_ref().map(|(path, owner)| (path.as_path(), *owner))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn written(kind: KeyKind, reference: &KeyReference) -> (tempfile::TempDir, PathBuf, StoredKey) {
        let home = tempfile::tempdir().unwrap();
        let path = kind.path(home.path());
        let key = StoredKey::external(kind, KeyFile::generate(kind).public(), reference.clone());
        key.write_new(&path).unwrap();
        (home, path, key)
    }

    #[test]
    fn a_reference_is_read_without_its_token_and_is_no_secret_key() {
        let token = TokenKey::new("/absent.so".to_owned(), "bank".to_owned(), "votes".to_owned());
        for reference in [KeyReference::Pkcs11(token), KeyReference::Command(vec!["absent".to_owned()])] {
            let (_home, path, key) = written(KeyKind::Consensus, &reference);
            let read = StoredKey::load(&path, KeyKind::Consensus).unwrap();
            assert_eq!((read.public(), read.vote_record()), (key.public(), key.vote_record()));
            assert_eq!(read.reference(), Some(&reference));
            assert!(read.vote_record().is_some() && read.key_file().is_none());
            let error = KeyFile::load(&path, KeyKind::Consensus).unwrap_err().to_string();
            assert!(error.contains("unencrypted secret key"), "{error}");
            let error = StoredKey::load(&path, KeyKind::Identity).unwrap_err().to_string();
            assert!(error.contains("of kind consensus"), "{error}");
        }
    }

    #[test]
    fn a_reference_needs_a_program_and_cannot_be_a_network_key() {
        let (_home, path, _) = written(KeyKind::Identity, &KeyReference::Command(Vec::new()));
        assert!(StoredKey::load(&path, KeyKind::Identity).unwrap_err().to_string().contains("exactly one"));
        let (_home, path, _) = written(KeyKind::Network, &KeyReference::Command(vec!["sign".to_owned()]));
        assert!(StoredKey::load(&path, KeyKind::Network).unwrap_err().to_string().contains("secret key"));
    }
}
