//! The files of a member's hot keys, which are the consensus key with its vote log, and the network key. They are
//! created together, and erased together after a key rotation has replaced them (rules R46, R47 in
//! `docs/internals/protocol.md`).
//!
//! | | a node's first keys | later keys |
//! | --- | --- | --- |
//! | keys | `keys/consensus.json` `keys/network.json` | `keys/consensus-ID.json` `keys/network-ID.json` |
//! | vote log | `data/journal/votes` | `data/journal/votes-ID` |
//!
//! ID is the id of the vote log. A directory can therefore hold the current keys, the keys of a pending
//! rotation, and briefly the keys that were just replaced.

use crate::erasure::{self, SecretFile};
use crate::error::GenesisError;
use crate::files;
use crate::key_error::KeyFileError;
use crate::key_file::KeyFile;
use crate::key_kind::KeyKind;
use crate::record_id::VoteRecordId;
use crate::stored_key::StoredKey;
use crate::vote_record;
use quorate_journal::Owner;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

/// The extension of a key file.
pub(crate) const KEY: &str = "json";
/// The extension of a consensus key file whose key must not sign any more, and is still to be destroyed in its token.
pub(crate) const RETIRED: &str = "retired";
/// The extension of a key file during its erasure, so that a partly overwritten file is never read as a key.
pub(crate) const ERASED: &str = "erased";

/// The files of one consensus key, its vote log (double-sign protection) and its network key. The secret consensus key
/// may be in its file, in a PKCS#11 token or behind an external command.
#[derive(Clone, Debug)]
pub struct HotKeyFiles {
    home: PathBuf,
    /// The vote log id in the names of the key files, or `None` for the node's first keys, whose names have
    /// no id.
    id: Option<VoteRecordId>,
    consensus: StoredKey,
    /// The extension that the consensus key's file has.
    ending: &'static str,
}

impl HotKeyFiles {
    /// Writes the file of a new consensus key into the directory `home`, beside any existing ones, and creates its vote
    /// log (double-sign protection) and a network key.
    ///
    /// # Errors
    /// Fails if a file cannot be written, or if the directory already has this consensus key.
    pub fn create(home: &Path, consensus: StoredKey) -> Result<Self, GenesisError> {
        // Only a key outside its file (in a token or behind a command) can already be in use here. A second, empty vote
        // log would let it sign twice.
        if consensus.reference().is_some() {
            let mut known = Self::found(home)?.into_iter().chain(Self::retired(home)?);
            if let Some(same) = known.find(|keys| keys.consensus.public() == consensus.public()) {
                let cause =
                    "this file already names the new consensus key. Use a key that was never used before";
                return Err(GenesisError::invalid(cause).in_file(&same.path(KeyKind::Consensus)));
            }
        }
        Self { home: home.to_owned(), id: consensus.vote_record(), consensus, ending: KEY }.write()
    }

    pub(crate) fn create_first(home: &Path, consensus: StoredKey) -> Result<Self, GenesisError> {
        Self { home: home.to_owned(), id: None, consensus, ending: KEY }.write()
    }

    fn write(self) -> Result<Self, GenesisError> {
        // Create the vote log first, because a key without its vote log would be rejected permanently.
        if let Some(record) = self.consensus.vote_record() {
            vote_record::create(&self.record(), record)?;
        }
        // A running node reads this directory, so each key file must appear atomically.
        for key in [&StoredKey::from(KeyFile::generate(KeyKind::Network)), &self.consensus] {
            let path = self.path(key.kind());
            let unfinished = path.with_extension("new");
            SecretFile::erase(&unfinished)?;
            key.write_new(&unfinished)?;
            files::rename(&unfinished, &path)?;
        }
        Ok(self)
    }

    /// Lists the consensus keys in a directory, starting with the node's first one.
    ///
    /// # Errors
    /// Fails if a key file is invalid, or if a key has no vote log and so may have voted elsewhere.
    pub fn all(home: &Path) -> Result<Vec<Self>, GenesisError> {
        let mut all = Vec::new();
        for keys in Self::found(home)? {
            match keys.check_record() {
                Ok(()) => all.push(keys),
                Err(error) if keys.path(KeyKind::Consensus).symlink_metadata().is_ok() => return Err(error),
                // Another process has erased the key in the meantime.
                Err(_) => {}
            }
        }
        Ok(all)
    }

    /// Lists the consensus keys in a directory, including those that have lost their vote log and must never vote
    /// again (R47).
    ///
    /// # Errors
    /// Fails if a key file is invalid.
    pub fn found(home: &Path) -> Result<Vec<Self>, GenesisError> {
        Self::with_suffix(home, KEY)
    }

    /// Lists the consensus keys that [`Self::retire`] has taken out of use, and whose files are not erased yet.
    ///
    /// # Errors
    /// Fails if a key file is invalid.
    pub fn retired(home: &Path) -> Result<Vec<Self>, GenesisError> {
        Self::with_suffix(home, RETIRED)
    }

    fn with_suffix(home: &Path, ending: &'static str) -> Result<Vec<Self>, GenesisError> {
        let found = load(home, KeyKind::Consensus, ending, StoredKey::load)?.into_iter();
        Ok(found.map(|(id, consensus)| Self { home: home.to_owned(), id, consensus, ending }).collect())
    }

    /// Checks that the consensus key's vote log, which prevents double signing, exists.
    ///
    /// # Errors
    /// Fails if the vote log is missing, belongs to another key or cannot be read.
    pub fn check_record(&self) -> Result<(), GenesisError> {
        vote_record::check_in(&self.record(), self.consensus.vote_record())
    }

    /// Returns whether the consensus key's vote log (double-sign protection) is definitely missing or belongs
    /// to another key. A read error does not count as a loss.
    #[must_use]
    pub fn is_lost(&self) -> bool {
        use KeyFileError::{VoteRecordMissing, VoteRecordOther};
        matches!(
            self.check_record(),
            Err(GenesisError::Key(VoteRecordMissing { .. } | VoteRecordOther { .. }))
        )
    }

    /// Returns the content of the consensus key's file.
    #[must_use]
    pub const fn consensus(&self) -> &StoredKey {
        &self.consensus
    }

    /// Loads the network key that was created with this consensus key.
    ///
    /// # Errors
    /// Fails if its file cannot be read.
    pub fn network(&self) -> Result<KeyFile, GenesisError> {
        KeyFile::load(&self.path(KeyKind::Network), KeyKind::Network)
    }

    /// Returns the directory of the consensus key's vote log, which prevents double signing.
    #[must_use]
    pub fn record(&self) -> PathBuf {
        vote_record::directory(&self.home, self.id)
    }

    /// Returns the owner id that the journal files of this key's vote log (double-sign protection) must name
    /// in their headers.
    #[must_use]
    pub fn owner(&self) -> Owner {
        Owner::Votes(self.consensus.vote_record().map_or([0; 16], VoteRecordId::bytes))
    }

    /// Returns the file of the consensus or the network key.
    #[must_use]
    pub fn path(&self, kind: KeyKind) -> PathBuf {
        let ending = if kind == KeyKind::Consensus { self.ending } else { KEY };
        path(&self.home, kind, self.id).with_extension(ending)
    }

    /// Takes the consensus key out of use, but keeps its file, which is the only record of the key's place in its token.
    /// Destroy the key there, and then call [`Self::erase_files`] on the result.
    ///
    /// # Errors
    /// Fails if the file cannot be renamed.
    pub fn retire(&self) -> Result<Self, GenesisError> {
        let retired = Self { ending: RETIRED, ..self.clone() };
        files::rename(&self.path(KeyKind::Consensus), &retired.path(KeyKind::Consensus))?;
        Ok(retired)
    }

    /// Erases the consensus key's file, its vote log and its network key, but no key in a token. The network key is
    /// kept if it is the node's only one, because the node still needs it as an observer (a non-voting node).
    ///
    /// # Errors
    /// Fails if a file cannot be overwritten or removed. The consensus key is erased first.
    pub fn erase_files(&self) -> Result<(), GenesisError> {
        let key = self.path(KeyKind::Consensus);
        let renamed = files::rename(&key, &key.with_extension(ERASED));
        // Another process may be erasing the same retired key.
        if self.ending == KEY || key.symlink_metadata().is_ok() {
            renamed?;
        }
        finish_erasing(&self.home, self.id)
    }

    /// Checks that [`Self::erase_files`] can overwrite the consensus key's file. It changes nothing.
    ///
    /// # Errors
    /// Fails if the key is on a read-only file system, for example.
    pub fn check_erasable(&self) -> Result<(), GenesisError> {
        erasure::check_erasable(&self.path(KeyKind::Consensus))
    }
}

/// Erases a replaced consensus key with its vote log, and its network key unless that is the node's only one,
/// after `HotKeyFiles::erase_files` has given the consensus key's file the extension `.erased`. That file is
/// overwritten first and removed last, so its name marks the work as unfinished. Another process may be doing
/// the same.
pub(crate) fn finish_erasing(home: &Path, id: Option<VoteRecordId>) -> Result<(), GenesisError> {
    let consensus = path(home, KeyKind::Consensus, id).with_extension(ERASED);
    let overwritten = erasure::overwrite(&consensus);
    let network = path(home, KeyKind::Network, id);
    let networks = ids(home, KeyKind::Network, KEY)?;
    if networks.contains(&id) && networks.len() > 1 {
        let renamed = files::rename(&network, &network.with_extension(ERASED));
        if network.symlink_metadata().is_ok() {
            renamed?;
        }
    }
    SecretFile::erase(&network.with_extension(ERASED))?;
    overwritten?;
    files::remove_directory(&vote_record::directory(home, id))?;
    SecretFile::erase(&consensus)
}

/// Loads all key files of one kind with the extension `ending`, and skips any that another process erases in the
/// meantime.
pub(crate) fn load<T>(
    home: &Path,
    kind: KeyKind,
    ending: &str,
    read: fn(&Path, KeyKind) -> Result<T, GenesisError>,
) -> Result<Vec<(Option<VoteRecordId>, T)>, GenesisError> {
    let one = |id| {
        let path = path(home, kind, id).with_extension(ending);
        let loaded = read(&path, kind).map(|key| (id, key));
        (loaded.is_ok() || path.symlink_metadata().is_ok()).then_some(loaded)
    };
    ids(home, kind, ending)?.into_iter().filter_map(one).collect()
}

pub(crate) fn path(home: &Path, kind: KeyKind, id: Option<VoteRecordId>) -> PathBuf {
    match id {
        None => kind.path(home),
        Some(id) => home.join("keys").join(format!("{kind}-{id}.json")),
    }
}

/// Lists the ids of the key files of one kind that have the extension `ending`. `None` stands for the node's
/// first key.
pub(crate) fn ids(
    home: &Path,
    kind: KeyKind,
    ending: &str,
) -> Result<Vec<Option<VoteRecordId>>, GenesisError> {
    let directory = home.join("keys");
    let entries = match std::fs::read_dir(&directory) {
        Ok(entries) => entries,
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Vec::new()),
        Err(error) => return Err(GenesisError::file("list", &directory)(error)),
    };
    let mut ids = Vec::new();
    for entry in entries {
        let name = entry.map_err(GenesisError::file("list", &directory))?.file_name();
        let rest = name
            .to_str()
            .and_then(|name| name.strip_prefix(&kind.to_string())?.strip_suffix(ending)?.strip_suffix('.'));
        match rest {
            Some("") => ids.push(None),
            Some(rest) => ids.extend(rest.strip_prefix('-').and_then(VoteRecordId::parse).map(Some)),
            None => {}
        }
    }
    ids.sort_unstable_by_key(|id| id.map(VoteRecordId::bytes));
    Ok(ids)
}
