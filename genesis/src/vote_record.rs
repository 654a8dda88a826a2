//! Ties a consensus key to its vote log, so that the key votes only where its earlier votes are recorded (rule R47 in
//! `docs/internals/protocol.md`).
//!
//! `keys/consensus.json` and the marker file `data/journal/votes/RECORD` hold the same random id. The empty
//! journal is created together with them, so a missing journal always means a loss. Each journal file names
//! the id as its owner, so files of another vote log are rejected.
//!
//! If the journal or the id is missing or different, the key may have voted elsewhere, and it does not vote.
//! A restored old backup passes this check. A replica detects that case only if a peer shows it a message
//! that it signed and that the log lacks.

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

/// Maximum size of the `RECORD` marker file, which identifies a consensus key's vote log, in bytes. It holds
/// 32 hex digits and a line ending.
const RECORD_BYTES_MAX: usize = 64;

/// Returns the directory of a vote log (a consensus key's double-sign protection). The name of a node's first
/// vote log has no id.
pub(crate) fn directory(home: &Path, id: Option<VoteRecordId>) -> PathBuf {
    let name = id.map_or_else(|| "votes".to_owned(), |id| format!("votes-{id}"));
    home.join("data").join("journal").join(name)
}

/// Returns the path of the `RECORD` marker file in the directory of a vote log (double-sign protection).
#[must_use]
pub fn mark(directory: &Path) -> PathBuf {
    directory.join("RECORD")
}

/// Returns the path of the `RECORD` marker file that identifies the vote log (double-sign protection) of a
/// node's first consensus key.
#[must_use]
pub fn path(home: &Path) -> PathBuf {
    mark(&directory(home, None))
}

/// Durably creates the empty vote log (double-sign protection) of a new consensus key, and its marker file.
/// Fails if the directory holds the votes of an earlier key.
pub(crate) fn create(directory: &Path, id: VoteRecordId) -> Result<(), GenesisError> {
    files::create_directory(directory, 0o755)?;
    match Journal::open(Arc::new(FsDisk), directory, Owner::Votes(id.bytes()), Options::votes()) {
        Ok((_journal, found)) if found.records == 0 => {}
        Ok(_) | Err(quorate_journal::Error::Foreign { .. }) => {
            return Err(GenesisError::Key(KeyFileError::VoteRecordOther { path: directory.to_owned() }));
        }
        Err(error) => return Err(KeyFileError::from(error).into()),
    }
    files::write_new(&mark(directory), 0o644, format!("{id}\n").as_bytes())
}

/// Checks that the first consensus key in `home` has its vote log (double-sign protection), without which it
/// must not vote.
///
/// # Errors
/// Fails if the vote log is missing, belongs to another key or cannot be read.
pub fn check(home: &Path, key: &KeyFile) -> Result<(), GenesisError> {
    check_in(&directory(home, None), key.vote_record())
}

/// Checks that `directory` holds the vote log (double-sign protection) with the id that a key file states.
pub(crate) fn check_in(directory: &Path, id: Option<VoteRecordId>) -> Result<(), GenesisError> {
    let path = mark(directory);
    let Some(found) = read(directory)? else { return Err(KeyFileError::VoteRecordMissing { path }.into()) };
    if Some(found) != id {
        return Err(KeyFileError::VoteRecordOther { path }.into());
    }
    if has_journal(directory).map_err(GenesisError::file("read the directory", directory))? {
        Ok(())
    } else {
        Err(GenesisError::Key(KeyFileError::VoteRecordMissing { path: directory.join("*.journal") }))
    }
}

/// Reads the id of a vote log (double-sign protection) from its `RECORD` marker file, if that file exists.
fn read(directory: &Path) -> Result<Option<VoteRecordId>, GenesisError> {
    let path = mark(directory);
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

/// Returns whether the directory has a journal segment with a header. An intact vote log always has one,
/// because the last segment is never pruned, and its predecessor is removed only once the last is durable.
/// The journal itself checks the content.
fn has_journal(directory: &Path) -> std::io::Result<bool> {
    for entry in std::fs::read_dir(directory)? {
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
        create(&directory(home.path(), None), id).unwrap();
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
        assert!(create(&directory(home.path(), None), id).is_err(), "never overwritten");
        std::fs::write(path(home.path()), "").unwrap();
        assert!(matches!(
            check(home.path(), &key),
            Err(GenesisError::Key(KeyFileError::VoteRecordOther { .. }))
        ));
    }

    fn written() -> (tempfile::TempDir, KeyFile, PathBuf) {
        let home = tempfile::tempdir().unwrap();
        let key = KeyFile::generate(KeyKind::Consensus);
        create(&directory(home.path(), None), key.vote_record().unwrap()).unwrap();
        let segment = directory(home.path(), None).join("0000000001.journal");
        (home, key, segment)
    }

    fn vote(home: &Path) {
        let owner = Owner::Votes(read(&directory(home, None)).unwrap().unwrap().bytes());
        let (mut journal, _) =
            Journal::open(Arc::new(FsDisk), &directory(home, None), owner, Options::votes()).unwrap();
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
                if path.starts_with(directory(home.path(), None)))
        };
        // The journal would treat the last two cases as an interrupted creation, and would start empty.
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
            create(&directory(home.path(), None), id),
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
