//! Secret keys on disk: `{"kind", "public", "secret"}`, readable by their owner alone.

use crate::error::GenesisError;
use crate::files;
use crate::key_error::KeyFileError;
use crate::key_kind::KeyKind;
use crate::record_id::VoteRecordId;
use quorate_input::{FileKind, json};
use quorate_types::PublicKey;
use quorate_types::crypto::{SecretKey, SecretText};
use serde::{Deserialize, Serialize};
use std::fs::File;
use std::os::unix::fs::MetadataExt;
use std::path::Path;
use zeroize::Zeroizing;

/// The permission bits for the group and for other users. A key file must have none of them set.
pub(crate) const FORBIDDEN_MODE: u32 = 0o077;
/// The permission bits that a key file must not have if its group may read it.
pub(crate) const FORBIDDEN_MODE_IF_SHARED: u32 = FORBIDDEN_MODE & !0o040;

/// A secret key with its kind, as stored in a key file.
#[derive(Clone, Debug)]
pub struct KeyFile {
    kind: KeyKind,
    secret: SecretKey,
    vote_record: Option<VoteRecordId>,
}

/// The JSON form of a key file. The secret's text is zeroed on drop.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Form {
    kind: KeyKind,
    public: PublicKey,
    secret: SecretText,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    vote_record: Option<VoteRecordId>,
}

impl KeyFile {
    /// Generates a key from a random number generator that the operating system seeds. A consensus key also
    /// gets a new id for its vote log (double-sign protection).
    #[must_use]
    pub fn generate(kind: KeyKind) -> Self {
        let vote_record = (kind == KeyKind::Consensus).then(VoteRecordId::generate);
        Self { kind, secret: SecretKey::generate(), vote_record }
    }

    /// Returns the purpose of the key.
    #[must_use]
    pub const fn kind(&self) -> KeyKind {
        self.kind
    }

    /// The public key.
    #[must_use]
    pub fn public(&self) -> PublicKey {
        self.secret.public()
    }

    /// The secret key.
    #[must_use]
    pub const fn secret(&self) -> &SecretKey {
        &self.secret
    }

    /// Consumes the key file and returns its secret key.
    #[must_use]
    pub fn into_secret(self) -> SecretKey {
        self.secret
    }

    /// Returns the id of the vote log (double-sign protection) that was created with this key. A consensus
    /// key always has one.
    #[must_use]
    pub const fn vote_record(&self) -> Option<VoteRecordId> {
        self.vote_record
    }

    /// Writes and syncs a new file with mode 0600. A missing directory is created with mode 0700.
    ///
    /// # Errors
    /// Fails if the file already exists or cannot be written.
    pub fn write_new(&self, path: &Path) -> Result<(), GenesisError> {
        let form = Form {
            kind: self.kind,
            public: self.public(),
            secret: SecretText(hex::encode(*self.secret.seed())),
            vote_record: self.vote_record,
        };
        write_form(path, &form)
    }

    /// Reads a key that must be of this kind.
    ///
    /// # Errors
    /// Fails if the file's mode grants any permission to its group or to other users, if it is no key file of
    /// this kind, or if its public and secret keys do not match.
    pub fn load(path: &Path, kind: KeyKind) -> Result<Self, GenesisError> {
        Self::parse(&read(FORBIDDEN_MODE, path)?.0, path, kind)
    }

    /// Reads a key from a file that its group may read, such as the known good copy that `quorate supervise`
    /// keeps for restarting a node.
    ///
    /// # Errors
    /// Fails like [`Self::load`].
    pub fn load_shared(path: &Path, kind: KeyKind) -> Result<Self, GenesisError> {
        Self::parse(&read(FORBIDDEN_MODE_IF_SHARED, path)?.0, path, kind)
    }

    /// Parses the text of the key file at `path`.
    pub(crate) fn parse(text: &str, path: &Path, kind: KeyKind) -> Result<Self, GenesisError> {
        if text.contains("\"encrypted\"") || names_external_key(text) {
            let cause = match kind {
                KeyKind::Account => {
                    "this command needs a key file with an unencrypted secret key. Create a separate account for it"
                }
                _ => "this command needs a key file with an unencrypted secret key",
            };
            return Err(GenesisError::invalid(cause).in_file(path));
        }
        let form: Form =
            json::parse_secret(text, FileKind::KEY).map_err(|e| GenesisError::invalid(e).in_file(path))?;
        check_kind(path, form.kind, kind)?;
        let mismatch =
            || GenesisError::Key(KeyFileError::Mismatch { path: path.to_owned(), public: form.public });
        let mut seed = Zeroizing::new([0; 32]);
        hex::decode_to_slice(&form.secret.0, &mut *seed).map_err(|_| mismatch())?;
        let secret = SecretKey::from_seed(&seed);
        if secret.public() != form.public {
            return Err(mismatch());
        }
        check_vote_record(path, kind, form.vote_record)?;
        Ok(Self { kind, secret, vote_record: form.vote_record })
    }
}

/// Returns whether the text of a key file names a PKCS#11 key or a command.
pub(crate) fn names_external_key(text: &str) -> bool {
    text.contains("\"pkcs11\"") || text.contains("\"command\"")
}

/// Returns the text of a key file that has none of the permission bits `forbidden_mode`, and the user id of its owner.
pub(crate) fn read(forbidden_mode: u32, path: &Path) -> Result<(Zeroizing<String>, u32), GenesisError> {
    let file = File::open(path).map_err(GenesisError::file("read", path))?;
    let metadata = file.metadata().map_err(GenesisError::file("read", path))?;
    let mode = metadata.mode() & 0o777;
    if mode & forbidden_mode != 0 {
        return Err(GenesisError::Key(KeyFileError::Readable { path: path.to_owned(), mode }));
    }
    let text = FileKind::KEY.read_text(&file).map_err(GenesisError::file("read", path))?;
    Ok((Zeroizing::new(text), metadata.uid()))
}

/// Writes and syncs a new key file with mode 0600. A missing directory is created with mode 0700.
pub(crate) fn write_form(path: &Path, form: &impl Serialize) -> Result<(), GenesisError> {
    if let Some(directory) = path.parent() {
        files::create_directory(directory, 0o700)?;
    }
    let mut json = Zeroizing::new(serde_json::to_vec_pretty(form)?);
    json.push(b'\n');
    files::write_new(path, 0o600, &json)
}

pub(crate) fn check_kind(path: &Path, found: KeyKind, expected: KeyKind) -> Result<(), GenesisError> {
    if found == expected {
        return Ok(());
    }
    Err(GenesisError::Key(KeyFileError::Kind { path: path.to_owned(), found, expected }))
}

/// Checks that a consensus key has the id of a vote log, and that no other key has one.
pub(crate) fn check_vote_record(
    path: &Path,
    kind: KeyKind,
    id: Option<VoteRecordId>,
) -> Result<(), GenesisError> {
    if id.is_some() == (kind == KeyKind::Consensus) {
        return Ok(());
    }
    Err(GenesisError::Key(KeyFileError::Unmarked { path: path.to_owned() }))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::os::unix::fs::PermissionsExt;
    use std::path::PathBuf;

    fn written(kind: KeyKind) -> (tempfile::TempDir, PathBuf, KeyFile) {
        let home = tempfile::tempdir().unwrap();
        let path = kind.path(home.path());
        let key = KeyFile::generate(kind);
        key.write_new(&path).unwrap();
        (home, path, key)
    }

    #[test]
    fn keys_are_for_their_owner_only_and_come_back() {
        let (_home, path, key) = written(KeyKind::Consensus);
        assert_eq!(std::fs::metadata(&path).unwrap().mode() & 0o777, 0o600);
        assert_eq!(std::fs::metadata(path.parent().unwrap()).unwrap().mode() & 0o777, 0o700);
        let loaded = KeyFile::load(&path, KeyKind::Consensus).unwrap();
        assert_eq!((loaded.public(), loaded.vote_record()), (key.public(), key.vote_record()));
        assert!(loaded.vote_record().is_some());
        assert!(matches!(key.write_new(&path), Err(GenesisError::Key(KeyFileError::Exists { .. }))));
        assert_eq!(KeyFile::load(&path, KeyKind::Consensus).unwrap().public(), key.public());
    }

    #[test]
    fn a_file_that_others_can_read_is_refused_with_the_remedy() {
        let (_home, path, _key) = written(KeyKind::Account);
        for mode in [0o640, 0o604, 0o660, 0o610] {
            std::fs::set_permissions(&path, PermissionsExt::from_mode(mode)).unwrap();
            let error = KeyFile::load(&path, KeyKind::Account).unwrap_err();
            assert!(
                matches!(error, GenesisError::Key(KeyFileError::Readable { mode: found, .. }) if found == mode)
            );
            assert!(error.to_string().contains(&format!("chmod 600 {}", path.display())));
        }
    }

    #[test]
    fn another_kind_and_another_public_key_are_refused() {
        let (_home, path, _key) = written(KeyKind::Account);
        assert!(matches!(
            KeyFile::load(&path, KeyKind::Network),
            Err(GenesisError::Key(KeyFileError::Kind { .. }))
        ));
        let other = KeyFile::generate(KeyKind::Account).public().to_string();
        let own = KeyFile::load(&path, KeyKind::Account).unwrap().public().to_string();
        let text = std::fs::read_to_string(&path).unwrap();
        std::fs::write(&path, text.replace(&own, &other)).unwrap();
        assert!(matches!(
            KeyFile::load(&path, KeyKind::Account),
            Err(GenesisError::Key(KeyFileError::Mismatch { .. }))
        ));
        std::fs::write(&path, text.replace("\"kind\"", "\"more\": 1, \"kind\"")).unwrap();
        assert!(matches!(KeyFile::load(&path, KeyKind::Account), Err(GenesisError::InFile { .. })));
    }

    #[test]
    fn a_consensus_key_names_its_record() {
        let (_home, path, key) = written(KeyKind::Consensus);
        let mut form: serde_json::Value =
            serde_json::from_str(&std::fs::read_to_string(&path).unwrap()).unwrap();
        assert_eq!(form["vote_record"], key.vote_record().unwrap().to_string());
        form.as_object_mut().unwrap().remove("vote_record");
        std::fs::write(&path, form.to_string()).unwrap();
        assert!(matches!(
            KeyFile::load(&path, KeyKind::Consensus),
            Err(GenesisError::Key(KeyFileError::Unmarked { .. }))
        ));
    }

    #[test]
    fn a_file_is_no_longer_than_a_key_file_may_be() {
        let (_home, path, key) = written(KeyKind::Account);
        let text = std::fs::read_to_string(&path).unwrap();
        let padded = |bytes: usize| std::fs::write(&path, text.clone() + &" ".repeat(bytes - text.len()));
        padded(FileKind::KEY.bytes_max()).unwrap();
        assert_eq!(KeyFile::load(&path, KeyKind::Account).unwrap().public(), key.public());
        padded(FileKind::KEY.bytes_max() + 1).unwrap();
        let error = KeyFile::load(&path, KeyKind::Account).unwrap_err();
        assert!(error.to_string().contains(&FileKind::KEY.bytes_max().to_string()), "{error}");
    }
}
