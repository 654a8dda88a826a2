//! The error type of operations on a shared folder. The relay is the local process that serves the folder as files.

use quorate_rpc_types::folder::{Damage, FILE_BYTES_MAX, FILE_NAME_BYTES_MAX, Key, Name};
use quorate_types::TransactionId;
use rustix::io::Errno;

pub(crate) type Result<T, E = FileError> = std::result::Result<T, E>;

/// The reason why an operation on a shared folder failed, or why its outcome is unknown.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum FileError {
    /// The file or directory does not exist (`ENOENT`).
    #[error("no such file or directory")]
    NotFound,
    /// The name is already taken (`EEXIST`).
    #[error("a file or directory with this name already exists")]
    Exists,
    /// The operation needs a directory, but the path is not one (`ENOTDIR`).
    #[error("the path is not a directory")]
    NotADirectory,
    /// The operation needs a file, but the path is a directory (`EISDIR`).
    #[error("the path is a directory, not a file")]
    IsADirectory,
    /// The directory to remove or replace is not empty (`ENOTEMPTY`).
    #[error("the directory is not empty")]
    NotEmpty,
    /// A directory would be moved into itself (`EINVAL`).
    #[error("a directory cannot be moved into itself")]
    IntoItself,
    /// The name is not allowed, for example because it is not UTF-8 or has control characters (`EILSEQ`).
    #[error("invalid file name: a name must be valid UTF-8 without control characters")]
    BadName,
    /// The name is too long, or a directory would be moved too deep (`ENAMETOOLONG`).
    #[error(
        "the file name is longer than {FILE_NAME_BYTES_MAX} bytes, or the destination of a directory move is \
         more than 24 levels deep"
    )]
    TooLong,
    /// The file would exceed the size limit (`EFBIG`).
    #[error("the file exceeds the shared folder's size limit of {} MiB per file", FILE_BYTES_MAX >> 20)]
    TooBig,
    /// A limit of the file relay or of the folder's format is reached, and the text says which (`ENOSPC`).
    #[error("no space left: {0}")]
    NoRoom(&'static str),
    /// The folder or its organisation has used up its storage quota on the chain (`EDQUOT`).
    #[error(
        "the shared folder or its organisation has reached its storage quota on the chain. Remove files to \
         free space"
    )]
    Quota,
    /// The file relay's keys may not write to the folder (`EACCES`).
    #[error(
        "no permission to write to the shared folder. Start the relay with --key for one of the folder's \
         writers, or for several if the folder requires more than one signature"
    )]
    NotWriter,
    /// Encrypting or decrypting a file failed (`EACCES`).
    #[error("cannot encrypt or decrypt: {0}")]
    Encrypted(String),
    /// The folder's or the writer's account is frozen (`EROFS`).
    #[error(
        "cannot write, because the shared folder's account or the writer's account is frozen. Ask an admin \
         to unfreeze it"
    )]
    Frozen,
    /// One of the folder's data entries changed after it was read (`ESTALE`). The file relay retries the
    /// operation before it reports this error.
    #[error("the operation conflicted with concurrent changes to the shared folder. Try again")]
    Stale,
    /// Another writer changed the file after it was read here, and that writer's change is kept (`ESTALE`).
    #[error(
        "another writer created, changed, moved or removed this file after it was read here, and the other \
         writer's change is kept. Look for a conflict copy next to the file, then open the file again and retry"
    )]
    Conflict,
    /// The folder's data entry with this key is missing or invalid (`EIO`).
    #[error(
        "the shared folder is damaged: its data entry {0:?} is missing or invalid. Run `quorate files fsck` \
         to list the affected files"
    )]
    Damaged(Key),
    /// No node returned a proven response or accepted the transaction (`EIO`).
    #[error("{0}")]
    Node(String),
    /// The write timed out and has not been applied (`ETIMEDOUT`). After a `close` or `fsync`, the file relay
    /// may keep trying to commit it.
    #[error(
        "the write timed out and was not applied, because earlier writes were still pending or other \
         transactions kept taking its nonce. Run `quorate why` to check that the chain is committing blocks, \
         then try again"
    )]
    Waiting,
    /// Waiting for this transaction timed out, but it may still be committed (`ETIMEDOUT`).
    #[error(
        "timed out waiting for the change to be committed, but it may still be committed later. Check the \
         transaction with `quorate query tx {0}`, and run `quorate why` to see whether the chain is \
         committing blocks"
    )]
    Unknown(TransactionId),
}

impl FileError {
    /// Returns the POSIX error number that a mounted folder reports for this error.
    #[must_use]
    pub const fn errno(&self) -> Errno {
        match self {
            Self::NotFound => Errno::NOENT,
            Self::Exists => Errno::EXIST,
            Self::NotADirectory => Errno::NOTDIR,
            Self::IsADirectory => Errno::ISDIR,
            Self::NotEmpty => Errno::NOTEMPTY,
            Self::IntoItself => Errno::INVAL,
            Self::BadName => Errno::ILSEQ,
            Self::TooLong => Errno::NAMETOOLONG,
            Self::TooBig => Errno::FBIG,
            Self::NoRoom(_) => Errno::NOSPC,
            Self::Quota => Errno::DQUOT,
            Self::NotWriter | Self::Encrypted(_) => Errno::ACCESS,
            Self::Frozen => Errno::ROFS,
            Self::Stale | Self::Conflict => Errno::STALE,
            Self::Damaged(_) | Self::Node(_) => Errno::IO,
            Self::Waiting | Self::Unknown(_) => Errno::TIMEDOUT,
        }
    }

    /// Checks whether the same operation may succeed later without anyone's action.
    pub(crate) const fn is_transient(&self) -> bool {
        matches!(self, Self::Stale | Self::Node(_) | Self::Waiting | Self::Unknown(_))
    }

    /// Logs the error unless its error number explains it, and returns it. Many programs ignore the result of
    /// `close`, so the log may be the only trace.
    pub(crate) fn logged(self) -> Self {
        let is_plain = [Errno::NOENT, Errno::EXIST, Errno::NOTDIR, Errno::ISDIR, Errno::NOTEMPTY];
        if !is_plain.contains(&self.errno()) {
            tracing::warn!("a file operation failed: {self}");
        }
        self
    }
}

impl From<Damage> for FileError {
    fn from(Damage(key): Damage) -> Self {
        Self::Damaged(key)
    }
}

/// Validates a file name that the operating system or a client has passed as bytes.
pub(crate) fn name(bytes: &[u8]) -> Result<Name> {
    if bytes.len() > FILE_NAME_BYTES_MAX {
        return Err(FileError::TooLong);
    }
    str::from_utf8(bytes).ok().and_then(Name::new).ok_or(FileError::BadName)
}
