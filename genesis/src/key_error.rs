//! Why a key file or a vote record is refused.

use crate::KeyKind;
use quorate_types::PublicKey;
use std::path::PathBuf;

/// Why a key file or the vote record beside it is refused, or could not be made.
#[derive(Debug, thiserror::Error)]
pub enum KeyFileError {
    /// Others than its owner can read a key file.
    #[error(
        "the key file {} can be read by others (mode {mode:03o}). If someone else may have read it, replace \
         the key. Otherwise run: chmod 600 {}",
        path.display(), path.display()
    )]
    Readable {
        /// The file.
        path: PathBuf,
        /// Its permission bits.
        mode: u32,
    },
    /// A key of one kind where another is needed.
    #[error("{} holds a key of kind {found}, but a key of kind {expected} is required", path.display())]
    Kind {
        /// The file.
        path: PathBuf,
        /// What it holds.
        found: KeyKind,
        /// What is needed.
        expected: KeyKind,
    },
    /// The public key in the file is not that of the secret key in it.
    #[error(
        "the key file {} is damaged: its secret key does not match its public key {public}",
        path.display()
    )]
    Mismatch {
        /// The file.
        path: PathBuf,
        /// The public key that it names.
        public: PublicKey,
    },
    /// A key file with a vote record that it must not have, or without the one it must have.
    #[error(
        "the key file {} is invalid: a consensus key must have the field `vote_record`, and other keys must \
         not", path.display())]
    Unmarked {
        /// The file.
        path: PathBuf,
    },
    /// A key would be overwritten.
    #[error(
        "{} already exists, and is not overwritten in order to protect existing keys. Choose another path",
        path.display()
    )]
    Exists {
        /// The file.
        path: PathBuf,
    },
    /// The journal of a new vote record could not be made.
    #[error("cannot create the vote log: {0}")]
    VoteJournal(#[from] quorate_journal::Error),
    /// The consensus key has no vote record in this folder, or only a part of one (R47).
    #[error(
        "the vote log {} is missing. Without it, this consensus key must not vote, because it could \
         double-sign. If the directory was only moved or unmounted, put it back, but never use an old copy. \
         If it is lost, rotate the keys with `quorate validator renew`", path.display()
    )]
    VoteRecordMissing {
        /// Where it should be.
        path: PathBuf,
    },
    /// The vote record in this folder is another key's (R47).
    #[error(
        "the vote log {} does not belong to this consensus key. The key must not vote without its own vote \
         log, because it could double-sign. Check that keys/ and data/ come from the same node", path.display()
    )]
    VoteRecordOther {
        /// The record.
        path: PathBuf,
    },
}
