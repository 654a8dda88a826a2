//! The errors of key files and vote logs (double-sign protection).
//!
//! Numbers such as R47 are rules in `docs/internals/protocol.md`.

use crate::KeyKind;
use quorate_types::PublicKey;
use std::path::PathBuf;

/// The reason why a key file or its vote log (double-sign protection) was rejected or could not be created.
#[derive(Debug, thiserror::Error)]
pub enum KeyFileError {
    /// The key file's mode grants a permission to its group or to other users.
    #[error(
        "the key file {} can be read by others (mode {mode:03o}). If someone else may have read it, replace \
         the key. Otherwise run: chmod 600 {}",
        path.display(), path.display()
    )]
    Readable {
        /// The path of the key file.
        path: PathBuf,
        /// The file's permission bits.
        mode: u32,
    },
    /// The file holds the wrong kind of key.
    #[error("{} holds a key of kind {found}, but a key of kind {expected} is required", path.display())]
    Kind {
        /// The path of the key file.
        path: PathBuf,
        /// The kind of key in the file.
        found: KeyKind,
        /// The required kind of key.
        expected: KeyKind,
    },
    /// The public key in the file is not that of the secret key in it.
    #[error(
        "the key file {} is damaged: its secret key does not match its public key {public}",
        path.display()
    )]
    Mismatch {
        /// The path of the key file.
        path: PathBuf,
        /// The public key that the file states.
        public: PublicKey,
    },
    /// A consensus key file has no id of a vote log (its double-sign protection), or another kind of key file
    /// has one.
    #[error(
        "the key file {} is invalid: a consensus key must have the field `vote_record`, and other keys must \
         not", path.display())]
    Unmarked {
        /// The path of the key file.
        path: PathBuf,
    },
    /// The file already exists, and creating the key would overwrite it.
    #[error(
        "{} already exists, and is not overwritten in order to protect existing keys. Choose another path",
        path.display()
    )]
    Exists {
        /// The path of the existing file.
        path: PathBuf,
    },
    /// The journal of a new vote log (double-sign protection) could not be created.
    #[error("cannot create the vote log: {0}")]
    VoteJournal(#[from] quorate_journal::Error),
    /// The consensus key's vote log (double-sign protection) is missing or incomplete, so the key must not
    /// vote (R47).
    #[error(
        "the vote log {} is missing. Without it, this consensus key must not vote, because it could \
         double-sign. If the directory was only moved or unmounted, put it back, but never use an old copy. \
         If it is lost, rotate the keys with `quorate validator renew`", path.display()
    )]
    VoteRecordMissing {
        /// The path of the missing file.
        path: PathBuf,
    },
    /// The vote log (double-sign protection) in this directory belongs to another key (R47).
    #[error(
        "the vote log {} does not belong to this consensus key. The key must not vote without its own vote \
         log, because it could double-sign. Check that keys/ and data/ come from the same node. If the key's file is damaged, \
         restore it from a backup, but never edit its `vote_record`", path.display()
    )]
    VoteRecordOther {
        /// The path of the vote log (double-sign protection) that belongs to another key.
        path: PathBuf,
    },
}
