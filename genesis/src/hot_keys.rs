//! A member's hot keys (the consensus and network keys, which a running node needs) with their secrets, as a node
//! without a remote signer holds them. `hot_key_files.rs` describes their files.
//!
//! Numbers such as R47 are rules in `docs/internals/protocol.md`.

use crate::error::GenesisError;
use crate::hot_key_files::{ERASED, HotKeyFiles, KEY, RETIRED, finish_erasing, ids, load, path};
use crate::key_file::KeyFile;
use crate::key_kind::KeyKind;
use quorate_types::ValidatorIndex;
use quorate_types::validator::ValidatorSet;
use std::path::{Path, PathBuf};

/// A secret consensus key, with the locations of its vote log (double-sign protection) and its network key. For a key
/// that may be in a PKCS#11 token or behind an external command, use [`HotKeyFiles`].
#[derive(Clone, Debug)]
pub struct HotKeys {
    files: HotKeyFiles,
    consensus: KeyFile,
}

impl HotKeys {
    /// Creates a new consensus key, vote log (double-sign protection) and network key in the node directory
    /// `home`, beside any existing ones.
    ///
    /// # Errors
    /// Fails if a file cannot be written.
    pub fn make(home: &Path) -> Result<Self, GenesisError> {
        Self::with_secret(HotKeyFiles::create(home, KeyFile::generate(KeyKind::Consensus).into())?)
    }

    fn with_secret(files: HotKeyFiles) -> Result<Self, GenesisError> {
        let Some(consensus) = files.consensus().key_file().cloned() else {
            let cause = "this consensus key is in a PKCS#11 token or behind an external command, which a node never \
                         uses itself. Run `quorate signer` with this directory as --home, and start the node in a \
                         directory of its own with `quorate node --signer ADDRESS`. See docs/operating/hsm.md";
            return Err(GenesisError::invalid(cause).in_file(&files.path(KeyKind::Consensus)));
        };
        Ok(Self { files, consensus })
    }

    /// Loads all hot keys (consensus and network keys) in a node directory, starting with the node's first
    /// keys.
    ///
    /// # Errors
    /// Fails like [`Self::found`], or if a key has no vote log and so may have voted elsewhere.
    pub fn all(home: &Path) -> Result<Vec<Self>, GenesisError> {
        HotKeyFiles::all(home)?.into_iter().map(Self::with_secret).collect()
    }

    /// Loads all hot keys (consensus and network keys) in a node directory, including keys that have lost
    /// their vote log and must never vote again (R47).
    ///
    /// # Errors
    /// Fails if a key file is invalid, or names a key in a token or behind a command.
    pub fn found(home: &Path) -> Result<Vec<Self>, GenesisError> {
        HotKeyFiles::found(home)?.into_iter().map(Self::with_secret).collect()
    }

    /// Loads all network keys in a node directory, starting with the node's first one. A network key may
    /// outlive its consensus key.
    ///
    /// # Errors
    /// Fails if a key file is invalid.
    pub fn network_keys(home: &Path) -> Result<Vec<KeyFile>, GenesisError> {
        Ok(load(home, KeyKind::Network, KEY, KeyFile::load)?.into_iter().map(|(_, key)| key).collect())
    }

    /// Returns the files of these keys.
    #[must_use]
    pub const fn files(&self) -> &HotKeyFiles {
        &self.files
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
        self.files.network()
    }

    /// Erases the consensus key, its vote log and its network key. The network key is kept if it is the
    /// node's only one, because the node still needs it as an observer (a non-voting node).
    ///
    /// # Errors
    /// Fails if a file cannot be overwritten or removed. The consensus key is erased first.
    pub fn erase(&self) -> Result<(), GenesisError> {
        self.files.erase_files()
    }

    /// Returns the consensus key files whose erasure has begun and is not complete. Their secrets may still be in
    /// these files or in their tokens.
    ///
    /// # Errors
    /// Fails if the directory cannot be listed.
    pub fn not_yet_erased(home: &Path) -> Result<Vec<PathBuf>, GenesisError> {
        let mut paths = Vec::new();
        for ending in [RETIRED, ERASED] {
            let ids = ids(home, KeyKind::Consensus, ending)?.into_iter();
            paths.extend(ids.map(|id| path(home, KeyKind::Consensus, id).with_extension(ending)));
        }
        Ok(paths)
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
    use crate::{KeyFileError, KeyReference, StoredKey};

    fn files(home: &Path) -> usize {
        std::fs::read_dir(home.join("keys")).unwrap().count()
    }

    #[test]
    fn r47_each_consensus_key_has_its_own_record_and_goes_with_it() {
        let home = tempfile::tempdir().unwrap();
        let first = HotKeyFiles::create_first(home.path(), KeyFile::generate(KeyKind::Consensus).into());
        let first = HotKeys::with_secret(first.unwrap()).unwrap();
        let second = HotKeys::make(home.path()).unwrap();
        assert_eq!(first.files().record(), home.path().join("data/journal/votes"));
        assert_ne!(first.files().record(), second.files().record());
        let publics = |all: &[HotKeys]| all.iter().map(|keys| keys.consensus().public()).collect::<Vec<_>>();
        let both = OwnKeys::load(home.path()).unwrap();
        assert_eq!(publics(both.hot()), publics(&[first.clone(), second.clone()]));
        assert_ne!(first.network().unwrap().public(), second.network().unwrap().public());
        first.erase().unwrap();
        assert_eq!((files(home.path()), first.files().record().exists()), (2, false));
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
        let key = old.files().path(KeyKind::Consensus);
        std::fs::rename(&key, key.with_extension(ERASED)).unwrap();
        assert_eq!(OwnKeys::load(home.path()).unwrap().hot().len(), 1, "it is no key any more");
        HotKeys::finish_erasing(home.path()).unwrap();
        assert_eq!((files(home.path()), old.files().record().exists()), (2, false));
    }

    #[test]
    fn r46_a_key_that_cannot_be_erased_is_reported_and_does_not_keep_others() {
        let home = tempfile::tempdir().unwrap();
        let [stuck, other, _] = [(); 3].map(|()| HotKeys::make(home.path()).unwrap());
        // Not even root can overwrite a directory, which stands for a file on a read-only mount here.
        let key = stuck.files().path(KeyKind::Consensus);
        std::fs::remove_file(&key).unwrap();
        std::fs::create_dir(&key).unwrap();
        assert!(stuck.files().check_erasable().is_err() && other.files().check_erasable().is_ok());
        assert!(stuck.erase().is_err());
        other.erase().unwrap();
        assert!(HotKeys::finish_erasing(home.path()).is_err());
        assert_eq!(HotKeys::not_yet_erased(home.path()).unwrap(), [key.with_extension(ERASED)]);
    }

    #[test]
    fn r47_an_external_key_has_one_vote_log_and_a_node_is_sent_to_a_signer() {
        let home = tempfile::tempdir().unwrap();
        let public = KeyFile::generate(KeyKind::Consensus).public();
        let create = || {
            let reference = KeyReference::Command(vec!["absent".to_owned()]);
            HotKeyFiles::create(home.path(), StoredKey::external(KeyKind::Consensus, public, reference))
        };
        let keys = create().unwrap();
        assert!(OwnKeys::load(home.path()).unwrap_err().to_string().contains("quorate signer"));
        assert!(create().unwrap_err().to_string().contains("already names"));

        let retired = keys.retire().unwrap();
        assert!(HotKeyFiles::found(home.path()).unwrap().is_empty() && create().is_err());
        HotKeys::finish_erasing(home.path()).unwrap();
        assert_eq!(HotKeys::not_yet_erased(home.path()).unwrap(), [retired.path(KeyKind::Consensus)]);
        HotKeyFiles::retired(home.path()).unwrap()[0].erase_files().unwrap();
        retired.erase_files().unwrap();
        assert_eq!((files(home.path()), keys.record().exists()), (1, false));
    }

    #[test]
    fn r47_a_key_without_its_record_is_refused() {
        let home = tempfile::tempdir().unwrap();
        let [_, second] = [(); 2].map(|()| HotKeys::make(home.path()).unwrap());
        std::fs::remove_dir_all(second.files().record()).unwrap();
        let error = OwnKeys::load(home.path()).unwrap_err();
        assert!(matches!(error, GenesisError::Key(KeyFileError::VoteRecordMissing { .. })), "{error}");
    }
}
