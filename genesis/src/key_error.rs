//! Why a key file or a vote record is refused.

use crate::KeyKind;
use quorate_types::PublicKey;
use std::path::PathBuf;

/// Why a key file or the vote record beside it is refused, or could not be made.
#[derive(Debug, thiserror::Error)]
pub enum KeyFileError {
    /// Others than its owner can read a key file.
    #[error(
        "{} can be read by others (mode {mode:03o}), so its key may be known to them; if it is not: chmod 600 {}",
        path.display(), path.display()
    )]
    Readable {
        /// The file.
        path: PathBuf,
        /// Its permission bits.
        mode: u32,
    },
    /// A key of one kind where another is needed.
    #[error("{} holds a key of kind {found}, needed is one of kind {expected}", path.display())]
    Kind {
        /// The file.
        path: PathBuf,
        /// What it holds.
        found: KeyKind,
        /// What is needed.
        expected: KeyKind,
    },
    /// The public key in the file is not that of the secret key in it.
    #[error("{}: the secret key is not that of {public}", path.display())]
    Mismatch {
        /// The file.
        path: PathBuf,
        /// The public key that it names.
        public: PublicKey,
    },
    /// A key file with a vote record that it must not have, or without the one it must have.
    #[error("{}: `vote_record` belongs into the file of a consensus key, and only there", path.display())]
    Unmarked {
        /// The file.
        path: PathBuf,
    },
    /// A key would be overwritten.
    #[error("{} is there already; keys are never overwritten", path.display())]
    Exists {
        /// The file.
        path: PathBuf,
    },
    /// The journal of a new vote record could not be made.
    #[error("cannot make the vote record: {0}")]
    VoteJournal(#[from] quorate_journal::Error),
    /// The consensus key has no vote record in this folder, or only a part of one (R47).
    #[error(
        "the vote record {} is missing: this consensus key may have voted in a folder that is lost, and must \
         never vote again (R47). Put the folder back as it was, or give the seat new keys: quorate validator \
         renew", path.display()
    )]
    VoteRecordMissing {
        /// Where it should be.
        path: PathBuf,
    },
    /// The vote record in this folder is another key's (R47).
    #[error(
        "the vote record {} was not made with this consensus key: the key may have voted elsewhere, and must \
         not vote here (R47)", path.display()
    )]
    VoteRecordOther {
        /// The record.
        path: PathBuf,
    },
}
