//! The vote record's mark: a consensus key votes only beside the record of what it has signed (R47).
//!
//! `keys/consensus.json` and `data/journal/votes/RECORD` hold the same random id, made together, and so is the
//! journal itself, still empty: one that is not there was lost. Each of its files names the id as its owner, so
//! that those of another record are refused. A folder that was emptied, in part or as a whole, or is another
//! key's lacks the journal or the id: the key may have voted elsewhere, and stays silent. A restored old backup
//! has both; replicas find that out by asking each other.

pub use crate::record_id::VoteRecordId;

use crate::error::GenesisError;
use crate::files;
use crate::key_error::KeyFileError;
use crate::key_file::KeyFile;
use quorate_journal::{FsDisk, Journal, Options, Owner, SEGMENT_HEADER_BYTES};
use std::fs::File;
use std::io::{ErrorKind, Read};
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// Longest record file, bytes: 32 hex digits and the end of the line.
const RECORD_BYTES_MAX: usize = 64;

/// Where the record of a key is: the first one of a folder has no id in its name.
pub(crate) fn folder(home: &Path, id: Option<VoteRecordId>) -> PathBuf {
    let name = id.map_or_else(|| "votes".to_owned(), |id| format!("votes-{id}"));
    home.join("data").join("journal").join(name)
}

fn mark(folder: &Path) -> PathBuf {
    folder.join("RECORD")
}

/// Where a node's first record is marked.
#[must_use]
pub fn path(home: &Path) -> PathBuf {
    mark(&folder(home, None))
}

/// Makes the empty record of a new consensus key and marks it; synced. What an earlier key signed is refused.
pub(crate) fn create(folder: &Path, id: VoteRecordId) -> Result<(), GenesisError> {
    files::make_folder(folder, 0o755)?;
    match Journal::open(Arc::new(FsDisk), folder, Owner::Votes(id.bytes()), Options::votes()) {
        Ok((_journal, found)) if found.records == 0 => {}
        Ok(_) | Err(quorate_journal::Error::Foreign { .. }) => {
            return Err(GenesisError::Key(KeyFileError::VoteRecordOther { path: folder.to_owned() }));
        }
        Err(error) => return Err(KeyFileError::from(error).into()),
    }
    files::write_new(&mark(folder), 0o644, format!("{id}\n").as_bytes())
}

/// Whether the record beside which the first consensus key of `home` may vote is there.
///
/// # Errors
/// When there is none, it is another key's, or it cannot be read.
pub fn check(home: &Path, key: &KeyFile) -> Result<(), GenesisError> {
    check_in(&folder(home, None), key)
}

/// The same of any key, in its record's folder.
pub(crate) fn check_in(folder: &Path, key: &KeyFile) -> Result<(), GenesisError> {
    let path = mark(folder);
    match read(folder)? {
        None => return Err(GenesisError::Key(KeyFileError::VoteRecordMissing { path })),
        found if found != key.vote_record() => {
            return Err(GenesisError::Key(KeyFileError::VoteRecordOther { path }));
        }
        Some(_) => {}
    }
    if has_journal(folder).map_err(GenesisError::file("read the directory", folder))? {
        Ok(())
    } else {
        Err(GenesisError::Key(KeyFileError::VoteRecordMissing { path: folder.join("*.journal") }))
    }
}

/// Whose the first vote journal in `home` is: the marked record's, also when the key is gone and the node only
/// follows; nobody's where none was ever made.
///
/// # Errors
/// When the mark cannot be read.
pub fn owner(home: &Path) -> Result<Owner, GenesisError> {
    Ok(Owner::Votes(read(&folder(home, None))?.map_or([0; 16], VoteRecordId::bytes)))
}

/// The mark, if there is one.
fn read(folder: &Path) -> Result<Option<VoteRecordId>, GenesisError> {
    let path = mark(folder);
    let file = match File::open(&path) {
        Ok(file) => file,
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(None),
        Err(error) => return Err(GenesisError::file("read", &path)(error)),
    };
    let text =
        quorate_types::text::read_from(file, RECORD_BYTES_MAX).map_err(GenesisError::file("read", &path))?;
    let found = VoteRecordId::parse(text.trim_end());
    found.map(Some).ok_or(GenesisError::Key(KeyFileError::VoteRecordOther { path }))
}

/// Whether there is a segment with a header. One is whole at all times: the last is never pruned, and the one
/// before goes only once its successor is durable. What is in them is the journal's to judge.
fn has_journal(folder: &Path) -> std::io::Result<bool> {
    for entry in std::fs::read_dir(folder)? {
        let path = entry?.path();
        if path.extension().is_some_and(|extension| extension == "journal") {
            let mut header = Vec::new();
            File::open(path)?.take(SEGMENT_HEADER_BYTES).read_to_end(&mut header)?;
            if header.iter().any(|byte| *byte != 0) {
                return Ok(true);
            }
        }
    }
    Ok(false)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::KeyKind;

    #[test]
    fn a_key_votes_only_beside_its_own_record() {
        let home = tempfile::tempdir().unwrap();
        let key = KeyFile::generate(KeyKind::Consensus);
        let id = key.vote_record().unwrap();
        assert!(matches!(
            check(home.path(), &key),
            Err(GenesisError::Key(KeyFileError::VoteRecordMissing { .. }))
        ));
        create(&folder(home.path(), None), id).unwrap();
        assert!(check(home.path(), &key).is_ok());
        let other = KeyFile::generate(KeyKind::Consensus);
        assert!(matches!(
            check(home.path(), &other),
            Err(GenesisError::Key(KeyFileError::VoteRecordOther { .. }))
        ));
        let account = KeyFile::generate(KeyKind::Account);
        assert!(matches!(
            check(home.path(), &account),
            Err(GenesisError::Key(KeyFileError::VoteRecordOther { .. }))
        ));
        assert!(create(&folder(home.path(), None), id).is_err(), "never overwritten");
        std::fs::write(path(home.path()), "").unwrap();
        assert!(matches!(
            check(home.path(), &key),
            Err(GenesisError::Key(KeyFileError::VoteRecordOther { .. }))
        ));
    }

    fn written() -> (tempfile::TempDir, KeyFile, PathBuf) {
        let (home, key) = (tempfile::tempdir().unwrap(), KeyFile::generate(KeyKind::Consensus));
        create(&folder(home.path(), None), key.vote_record().unwrap()).unwrap();
        let segment = folder(home.path(), None).join("0000000001.journal");
        (home, key, segment)
    }

    fn vote(home: &Path) {
        let owner = owner(home).unwrap();
        let (mut journal, _) =
            Journal::open(Arc::new(FsDisk), &folder(home, None), owner, Options::votes()).unwrap();
        journal.append(1, b"a vote").unwrap();
        journal.sync().unwrap();
    }

    #[test]
    fn a_mark_without_its_journal_is_no_record() {
        let (home, key, segment) = written();
        vote(home.path());
        assert!(check(home.path(), &key).is_ok());
        let bytes = std::fs::read(&segment).unwrap();
        let lost = |key: &KeyFile| {
            matches!(check(home.path(), key), Err(GenesisError::Key(KeyFileError::VoteRecordMissing { path }))
                if path.starts_with(folder(home.path(), None)))
        };
        // The journal takes the last two for a segment that a crash kept from being made, and begins anew.
        for content in [None, Some(vec![]), Some(vec![0; bytes.len()])] {
            match content {
                Some(content) => std::fs::write(&segment, content).unwrap(),
                None => std::fs::remove_file(&segment).unwrap(),
            }
            assert!(lost(&key));
        }
        std::fs::write(&segment, bytes).unwrap();
        assert!(check(home.path(), &key).is_ok());
    }

    #[test]
    fn a_new_key_does_not_take_over_what_another_signed() {
        let (home, _key, _segment) = written();
        vote(home.path());
        std::fs::remove_file(path(home.path())).unwrap();
        let id = VoteRecordId::generate();
        assert!(matches!(
            create(&folder(home.path(), None), id),
            Err(GenesisError::Key(KeyFileError::VoteRecordOther { .. }))
        ));
        assert!(!path(home.path()).exists());
    }

    #[test]
    fn a_mark_is_no_longer_than_it_may_be() {
        let (home, key, _segment) = written();
        let text = std::fs::read_to_string(path(home.path())).unwrap();
        let padded = |bytes: usize| {
            std::fs::write(path(home.path()), text.clone() + &" ".repeat(bytes - text.len())).unwrap();
            check(home.path(), &key).map_err(|error| error.to_string())
        };
        assert!(padded(RECORD_BYTES_MAX + 1).is_err_and(|error| error.contains("64")));
        assert_eq!(padded(RECORD_BYTES_MAX), Ok(()));
    }
}
