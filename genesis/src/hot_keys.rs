//! A member's hot keys: the consensus key with its vote record, and the network key. They are made together for a seat, and
//! erased together when that has others (R46, R47).
//!
//! | | the first ones of a folder | later ones |
//! | --- | --- | --- |
//! | keys | `keys/consensus.json` `keys/network.json` | `keys/consensus-ID.json` `keys/network-ID.json` |
//! | vote record | `data/journal/votes` | `data/journal/votes-ID` |
//!
//! ID is that of the vote record. So a folder has the keys of today, maybe those of a change to come, and for a moment those
//! whose time is over.

use crate::error::GenesisError;
use crate::files;
use crate::key_file::KeyFile;
use crate::key_kind::KeyKind;
use crate::record_id::VoteRecordId;
use crate::vote_record;
use quorate_journal::Owner;
use quorate_types::validator::ValidatorSet;
use quorate_types::{PublicKey, ValidatorIndex};
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

/// A consensus key whose vote record is whole, and where both are.
#[derive(Clone, Debug)]
pub struct HotKeys {
    home: PathBuf,
    /// `None`: the first ones of the folder.
    id: Option<VoteRecordId>,
    consensus: KeyFile,
}

impl HotKeys {
    /// Makes new ones: the first of the folder, if there were none.
    ///
    /// # Errors
    /// When one of the files is there already, or cannot be written.
    pub fn make(home: &Path) -> Result<Self, GenesisError> {
        let consensus = KeyFile::generate(KeyKind::Consensus);
        let taken =
            [KeyKind::Consensus.path(home), KeyKind::Network.path(home), vote_record::folder(home, None)];
        let id = consensus.vote_record().filter(|_| taken.iter().any(|path| path.exists()));
        let made = Self { home: home.to_owned(), id, consensus };
        // The record is there before its key: a key without its record would be refused for ever.
        if let Some(record) = made.consensus.vote_record() {
            vote_record::create(&made.record(), record)?;
        }
        KeyFile::generate(KeyKind::Network).write_new(&made.path(KeyKind::Network))?;
        made.consensus.write_new(&made.path(KeyKind::Consensus))?;
        Ok(made)
    }

    /// All of a node's folder, the first ones first.
    ///
    /// # Errors
    /// When a key file is unsound, or a key lacks its vote record: it may have voted elsewhere.
    pub fn all(home: &Path) -> Result<Vec<Self>, GenesisError> {
        let mut all = Vec::new();
        for id in ids(home, KeyKind::Consensus)? {
            let consensus = KeyFile::load(&path(home, KeyKind::Consensus, id), KeyKind::Consensus)?;
            let found = Self { home: home.to_owned(), id, consensus };
            vote_record::check_in(&found.record(), &found.consensus)?;
            all.push(found);
        }
        Ok(all)
    }

    /// The consensus key.
    #[must_use]
    pub const fn consensus(&self) -> &KeyFile {
        &self.consensus
    }

    /// The network key that was made with it.
    ///
    /// # Errors
    /// When its file cannot be read.
    pub fn network(&self) -> Result<KeyFile, GenesisError> {
        KeyFile::load(&self.path(KeyKind::Network), KeyKind::Network)
    }

    /// The folder of its vote record.
    #[must_use]
    pub fn record(&self) -> PathBuf {
        vote_record::folder(&self.home, self.id)
    }

    /// Whose the vote record's journal is.
    #[must_use]
    pub fn owner(&self) -> Owner {
        Owner::Votes(self.consensus.vote_record().map_or([0; 16], VoteRecordId::bytes))
    }

    fn path(&self, kind: KeyKind) -> PathBuf {
        path(&self.home, kind, self.id)
    }

    /// Erases keys and vote record. The network key stays if the folder has no other: a node without a seat needs it.
    ///
    /// # Errors
    /// When a file cannot be overwritten or removed; the consensus key goes first.
    pub fn erase(&self) -> Result<(), GenesisError> {
        files::erase(&self.path(KeyKind::Consensus))?;
        if ids(&self.home, KeyKind::Network)?.iter().any(|id| *id != self.id) {
            files::erase(&self.path(KeyKind::Network))?;
        }
        files::remove_folder(&self.record())
    }
}

fn path(home: &Path, kind: KeyKind, id: Option<VoteRecordId>) -> PathBuf {
    match id {
        None => kind.path(home),
        Some(id) => home.join("keys").join(format!("{kind}-{id}.json")),
    }
}

/// Which keys of a kind there are.
fn ids(home: &Path, kind: KeyKind) -> Result<Vec<Option<VoteRecordId>>, GenesisError> {
    let folder = home.join("keys");
    let entries = match std::fs::read_dir(&folder) {
        Ok(entries) => entries,
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Vec::new()),
        Err(error) => return Err(GenesisError::file("list", &folder)(error)),
    };
    let mut ids = Vec::new();
    for entry in entries {
        let name = entry.map_err(GenesisError::file("list", &folder))?.file_name();
        let rest = name.to_str().and_then(|name| name.strip_prefix(&kind.to_string())?.strip_suffix(".json"));
        match rest {
            Some("") => ids.push(None),
            Some(rest) => ids.extend(rest.strip_prefix('-').and_then(VoteRecordId::parse).map(Some)),
            None => {}
        }
    }
    ids.sort_unstable_by_key(|id| id.map(VoteRecordId::bytes));
    Ok(ids)
}

/// The hot keys of a node's folder, whichever of them have a seat.
#[derive(Clone, Debug)]
pub struct OwnKeys {
    hot: Vec<HotKeys>,
    /// Never empty.
    network: Vec<KeyFile>,
}

impl OwnKeys {
    /// Reads them.
    ///
    /// # Errors
    /// As [`HotKeys::all`]; when there is no network key.
    pub fn load(home: &Path) -> Result<Self, GenesisError> {
        let hot = HotKeys::all(home)?;
        let mut ids = ids(home, KeyKind::Network)?;
        if ids.is_empty() {
            ids.push(None);
        }
        let load = |id: &_| KeyFile::load(&path(home, KeyKind::Network, *id), KeyKind::Network);
        Ok(Self { hot, network: ids.iter().map(load).collect::<Result<_, _>>()? })
    }

    /// All that can vote, or could.
    #[must_use]
    pub fn hot(&self) -> &[HotKeys] {
        &self.hot
    }

    /// The ones that have a seat in a set.
    #[must_use]
    pub fn seated(&self, set: &ValidatorSet) -> Option<(ValidatorIndex, &HotKeys)> {
        self.hot.iter().find_map(|keys| Some((set.index_of(keys.consensus().public())?, keys)))
    }

    /// The network key by which a set knows this node; if it does not, the first one.
    #[must_use]
    pub fn network(&self, set: &ValidatorSet) -> &KeyFile {
        let known = |key: PublicKey| set.validators().iter().any(|seat| seat.network == key);
        self.network.iter().find(|file| known(file.public())).unwrap_or(&self.network[0])
    }

    /// Whether this network key is among them.
    #[must_use]
    pub fn has_network(&self, key: PublicKey) -> bool {
        self.network.iter().any(|file| file.public() == key)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::key_error::KeyFileError;

    fn files(home: &Path) -> usize {
        std::fs::read_dir(home.join("keys")).unwrap().count()
    }

    #[test]
    fn r47_each_consensus_key_has_its_own_record_and_goes_with_it() {
        let home = tempfile::tempdir().unwrap();
        let (first, second) = (HotKeys::make(home.path()).unwrap(), HotKeys::make(home.path()).unwrap());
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
        // Whoever has lost its seat goes on following.
        second.erase().unwrap();
        let left = OwnKeys::load(home.path()).unwrap();
        assert!(left.hot().is_empty() && files(home.path()) == 1);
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
