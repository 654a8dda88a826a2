//! A member's hot keys, which are the consensus key with its vote log, and the network key. They are created
//! together, and erased together after a key rotation has replaced them (R46, R47).
//!
//! | | a node's first keys | later keys |
//! | --- | --- | --- |
//! | keys | `keys/consensus.json` `keys/network.json` | `keys/consensus-ID.json` `keys/network-ID.json` |
//! | vote log | `data/journal/votes` | `data/journal/votes-ID` |
//!
//! ID is the id of the vote log. A node directory can therefore hold the current keys, the keys of a pending
//! rotation, and briefly the keys that were just replaced.

use crate::erasure::{self, SecretFile};
use crate::error::GenesisError;
use crate::files;
use crate::key_error::KeyFileError;
use crate::key_file::KeyFile;
use crate::key_kind::KeyKind;
use crate::record_id::VoteRecordId;
use crate::vote_record;
use quorate_journal::Owner;
use quorate_types::ValidatorIndex;
use quorate_types::validator::ValidatorSet;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

/// The extension of a key file.
const KEY: &str = "json";
/// The extension of a key file during its erasure, so that a partly overwritten file is never read as a key.
const ERASED: &str = "erased";

/// A consensus key, with the locations of its vote log (double-sign protection) and its network key.
#[derive(Clone, Debug)]
pub struct HotKeys {
    home: PathBuf,
    /// The vote log id in the names of the key files, or `None` for the node's first keys, whose names have
    /// no id.
    id: Option<VoteRecordId>,
    consensus: KeyFile,
}

impl HotKeys {
    /// Creates a new consensus key, vote log (double-sign protection) and network key in the node directory
    /// `home`, beside any existing ones.
    ///
    /// # Errors
    /// Fails if a file cannot be written.
    pub fn make(home: &Path) -> Result<Self, GenesisError> {
        let consensus = KeyFile::generate(KeyKind::Consensus);
        Self { home: home.to_owned(), id: consensus.vote_record(), consensus }.write()
    }

    pub(crate) fn make_first(home: &Path) -> Result<Self, GenesisError> {
        Self { home: home.to_owned(), id: None, consensus: KeyFile::generate(KeyKind::Consensus) }.write()
    }

    fn write(self) -> Result<Self, GenesisError> {
        // Create the vote log first, because a key without its vote log would be rejected permanently.
        if let Some(record) = self.consensus.vote_record() {
            vote_record::create(&self.record(), record)?;
        }
        // A running node reads this directory, so each key file must appear atomically.
        for key in [&KeyFile::generate(KeyKind::Network), &self.consensus] {
            let path = self.path(key.kind());
            let unfinished = path.with_extension("new");
            SecretFile::erase(&unfinished)?;
            key.write_new(&unfinished)?;
            files::rename(&unfinished, &path)?;
        }
        Ok(self)
    }

    /// Loads all hot keys (consensus and network keys) in a node directory, starting with the node's first
    /// keys.
    ///
    /// # Errors
    /// Fails if a key file is invalid, or if a key has no vote log and so may have voted elsewhere.
    pub fn all(home: &Path) -> Result<Vec<Self>, GenesisError> {
        let all = Self::found(home)?;
        all.iter().try_for_each(Self::check_record)?;
        Ok(all)
    }

    /// Loads all hot keys (consensus and network keys) in a node directory, including keys that have lost
    /// their vote log and must never vote again (R47).
    ///
    /// # Errors
    /// Fails if a key file is invalid.
    pub fn found(home: &Path) -> Result<Vec<Self>, GenesisError> {
        let found = load(home, KeyKind::Consensus)?.into_iter();
        Ok(found.map(|(id, consensus)| Self { home: home.to_owned(), id, consensus }).collect())
    }

    /// Loads all network keys in a node directory, starting with the node's first one. A network key may
    /// outlive its consensus key.
    ///
    /// # Errors
    /// Fails if a key file is invalid.
    pub fn network_keys(home: &Path) -> Result<Vec<KeyFile>, GenesisError> {
        Ok(load(home, KeyKind::Network)?.into_iter().map(|(_, key)| key).collect())
    }

    /// Checks that the consensus key's vote log, which prevents double signing, exists.
    ///
    /// # Errors
    /// Fails if the vote log is missing, belongs to another key or cannot be read.
    pub fn check_record(&self) -> Result<(), GenesisError> {
        vote_record::check_in(&self.record(), &self.consensus)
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

    /// The consensus key.
    #[must_use]
    pub const fn consensus(&self) -> &KeyFile {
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

    /// The file of the consensus or the network key.
    #[must_use]
    pub fn path(&self, kind: KeyKind) -> PathBuf {
        path(&self.home, kind, self.id)
    }

    /// Erases the consensus key, its vote log and its network key. The network key is kept if it is the
    /// node's only one, because the node still needs it as an observer (a non-voting node).
    ///
    /// # Errors
    /// Fails if a file cannot be overwritten or removed. The consensus key is erased first.
    pub fn erase(&self) -> Result<(), GenesisError> {
        let key = self.path(KeyKind::Consensus);
        files::rename(&key, &key.with_extension(ERASED))?;
        finish_erasing(&self.home, self.id)
    }

    /// Checks that [`Self::erase`] can overwrite the consensus key. It changes nothing.
    ///
    /// # Errors
    /// Fails if the key is on a read-only file system, for example.
    pub fn check_erasable(&self) -> Result<(), GenesisError> {
        erasure::check_erasable(&self.path(KeyKind::Consensus))
    }

    /// Returns the consensus key files whose erasure has begun and is not complete. They may still hold their secrets.
    ///
    /// # Errors
    /// Fails if the directory cannot be listed.
    pub fn not_yet_erased(home: &Path) -> Result<Vec<PathBuf>, GenesisError> {
        let ids = ids(home, KeyKind::Consensus, ERASED)?.into_iter();
        Ok(ids.map(|id| path(home, KeyKind::Consensus, id).with_extension(ERASED)).collect())
    }

    /// Completes every erasure of replaced validator keys ([`Self::erase`]) that a crash interrupted.
    ///
    /// # Errors
    /// Fails if a file cannot be overwritten or removed.
    pub fn finish_erasing(home: &Path) -> Result<(), GenesisError> {
        // One key that cannot be erased must not keep the others on the disk.
        let ids = ids(home, KeyKind::Consensus, ERASED)?;
        let results: Vec<_> = ids.into_iter().map(|id| finish_erasing(home, id)).collect();
        results.into_iter().collect()
    }
}

/// Erases a replaced consensus key with its vote log, and its network key unless that is the node's only one,
/// after `HotKeys::erase` has given the consensus key's file the extension `.erased`. That file is
/// overwritten first and removed last, so its name marks the work as unfinished. Another process may be doing
/// the same.
fn finish_erasing(home: &Path, id: Option<VoteRecordId>) -> Result<(), GenesisError> {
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

/// Loads all keys of one kind, and skips any that another process erases in the meantime.
fn load(home: &Path, kind: KeyKind) -> Result<Vec<(Option<VoteRecordId>, KeyFile)>, GenesisError> {
    let one = |id| {
        let path = path(home, kind, id);
        let loaded = KeyFile::load(&path, kind).map(|key| (id, key));
        (loaded.is_ok() || path.symlink_metadata().is_ok()).then_some(loaded)
    };
    ids(home, kind, KEY)?.into_iter().filter_map(one).collect()
}

fn path(home: &Path, kind: KeyKind, id: Option<VoteRecordId>) -> PathBuf {
    match id {
        None => kind.path(home),
        Some(id) => home.join("keys").join(format!("{kind}-{id}.json")),
    }
}

/// Lists the ids of the key files of one kind that have the extension `ending`. `None` stands for the node's
/// first key.
fn ids(home: &Path, kind: KeyKind, ending: &str) -> Result<Vec<Option<VoteRecordId>>, GenesisError> {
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

/// All consensus and network keys in a node directory, whether or not they are in the validator set.
#[derive(Clone, Debug)]
pub struct OwnKeys {
    hot: Vec<HotKeys>,
    /// The node's network keys. There is always at least one.
    network: Vec<KeyFile>,
}

impl OwnKeys {
    /// Loads the keys from the node directory `home`.
    ///
    /// # Errors
    /// Fails like [`HotKeys::all`], or if there is no network key.
    pub fn load(home: &Path) -> Result<Self, GenesisError> {
        let mut network = HotKeys::network_keys(home)?;
        if network.is_empty() {
            // Loading the default path produces an error that names the missing file.
            network.push(KeyFile::load(&KeyKind::Network.path(home), KeyKind::Network)?);
        }
        Ok(Self { hot: HotKeys::all(home)?, network })
    }

    /// Returns every consensus key with its vote log (double-sign protection), whether or not it is in the
    /// validator set.
    #[must_use]
    pub fn hot(&self) -> &[HotKeys] {
        &self.hot
    }

    /// Returns the keys that are in the validator set `set`, with their validator index.
    #[must_use]
    pub fn seated(&self, set: &ValidatorSet) -> Option<(ValidatorIndex, &HotKeys)> {
        self.hot.iter().find_map(|keys| Some((set.index_of(keys.consensus().public())?, keys)))
    }

    /// Returns the network keys, starting with the node's first one. There is always at least one.
    #[must_use]
    pub fn network(&self) -> &[KeyFile] {
        &self.network
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn files(home: &Path) -> usize {
        std::fs::read_dir(home.join("keys")).unwrap().count()
    }

    #[test]
    fn r47_each_consensus_key_has_its_own_record_and_goes_with_it() {
        let home = tempfile::tempdir().unwrap();
        let (first, second) =
            (HotKeys::make_first(home.path()).unwrap(), HotKeys::make(home.path()).unwrap());
        assert_eq!(first.record(), home.path().join("data/journal/votes"));
        assert_ne!(first.record(), second.record());
        let publics = |all: &[HotKeys]| all.iter().map(|keys| keys.consensus().public()).collect::<Vec<_>>();
        let both = OwnKeys::load(home.path()).unwrap();
        assert_eq!(publics(both.hot()), publics(&[first.clone(), second.clone()]));
        assert_ne!(first.network().unwrap().public(), second.network().unwrap().public());
        first.erase().unwrap();
        assert_eq!((files(home.path()), first.record().exists()), (2, false));
        let left = OwnKeys::load(home.path()).unwrap();
        assert_eq!(publics(left.hot()), publics(std::slice::from_ref(&second)));
        // A removed validator keeps its network key, so that it can follow the chain as an observer.
        second.erase().unwrap();
        let left = OwnKeys::load(home.path()).unwrap();
        assert!(left.hot().is_empty() && files(home.path()) == 1);
    }

    #[test]
    fn r46_erasing_goes_on_after_a_crash() {
        let home = tempfile::tempdir().unwrap();
        let [old, _] = [(); 2].map(|()| HotKeys::make(home.path()).unwrap());
        let key = old.path(KeyKind::Consensus);
        std::fs::rename(&key, key.with_extension(ERASED)).unwrap();
        assert_eq!(OwnKeys::load(home.path()).unwrap().hot().len(), 1, "it is no key any more");
        HotKeys::finish_erasing(home.path()).unwrap();
        assert_eq!((files(home.path()), old.record().exists()), (2, false));
    }

    #[test]
    fn r46_a_key_that_cannot_be_erased_is_reported_and_does_not_keep_others() {
        let home = tempfile::tempdir().unwrap();
        let [stuck, other, _] = [(); 3].map(|()| HotKeys::make(home.path()).unwrap());
        // Not even root can overwrite a directory, which stands for a file on a read-only mount here.
        let key = stuck.path(KeyKind::Consensus);
        std::fs::remove_file(&key).unwrap();
        std::fs::create_dir(&key).unwrap();
        assert!(stuck.check_erasable().is_err() && other.check_erasable().is_ok());
        assert!(stuck.erase().is_err());
        other.erase().unwrap();
        assert!(HotKeys::finish_erasing(home.path()).is_err());
        assert_eq!(HotKeys::not_yet_erased(home.path()).unwrap(), [key.with_extension(ERASED)]);
    }

    #[test]
    fn r47_a_key_without_its_record_is_refused() {
        let home = tempfile::tempdir().unwrap();
        let [_, second] = [(); 2].map(|()| HotKeys::make(home.path()).unwrap());
        std::fs::remove_dir_all(second.record()).unwrap();
        let error = OwnKeys::load(home.path()).unwrap_err();
        assert!(matches!(error, GenesisError::Key(KeyFileError::VoteRecordMissing { .. })), "{error}");
    }
}
