//! How an operation on a folder fails.

use quorate_rpc_types::folder::{Damage, FILE_BYTES_MAX, FILE_NAME_BYTES_MAX, Key, Name};
use quorate_types::TransactionId;
use rustix::io::Errno;

pub(crate) type Result<T, E = FileError> = std::result::Result<T, E>;

/// Why it did not happen, or may not have.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum FileError {
    /// `ENOENT`
    #[error("there is no such file or directory")]
    NotFound,
    /// `EEXIST`
    #[error("the name is taken")]
    Exists,
    /// `ENOTDIR`
    #[error("it is no directory")]
    NotADirectory,
    /// `EISDIR`
    #[error("it is a directory")]
    IsADirectory,
    /// `ENOTEMPTY`
    #[error("the directory is not empty")]
    NotEmpty,
    /// `EINVAL`
    #[error("a directory cannot be moved into itself")]
    IntoItself,
    /// `EILSEQ`
    #[error("a name is UTF-8 without control characters")]
    BadName,
    /// `ENAMETOOLONG`
    #[error("the name has more than {FILE_NAME_BYTES_MAX} bytes, or lies too deep")]
    TooLong,
    /// `EXDEV`, at which `mv` copies.
    #[error("one of the names stays on this machine and the other does not: copy the file")]
    Local,
    /// `EFBIG`
    #[error("a file has at most {} MiB", FILE_BYTES_MAX >> 20)]
    TooBig,
    /// `ENOSPC`
    #[error("there is no room: {0}")]
    NoRoom(&'static str),
    /// `EDQUOT`
    #[error("the folder, or its organisation, holds as many bytes as the chain allows: remove files")]
    Quota,
    /// `EACCES`
    #[error("these keys may not write to the folder")]
    NotWriter,
    /// `EACCES`
    #[error("the file is encrypted: {0}")]
    Encrypted(String),
    /// `EROFS`
    #[error("the folder, or the writer's account, is frozen: an admin can thaw it")]
    Frozen,
    /// `ESTALE`: an entry was not as it had been read. It is tried again before anybody is told.
    #[error("others keep changing the same entries: try again")]
    Stale,
    /// `ESTALE`
    #[error("somebody else has changed or removed the file since it was opened; theirs stays")]
    Conflict,
    /// `EIO`
    #[error("an entry of the folder is missing or unsound ({0:?}): run quorate files fsck")]
    Damaged(Key),
    /// `EIO`: no node gave a proven answer, or took the transaction.
    #[error("{0}")]
    Node(String),
    /// `ETIMEDOUT`: nothing was sent.
    #[error("earlier writes still wait for a quorum; this one was not made. Ask: quorate why")]
    Waiting,
    /// `ETIMEDOUT`
    #[error(
        "whether the change is committed is not known; it may still be. Ask: quorate why; quorate query tx {0}"
    )]
    Unknown(TransactionId),
}

impl FileError {
    /// As file systems name it.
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
            Self::Local => Errno::XDEV,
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

    /// Logs what a number alone does not explain. Many programs do not even look at what `close` says.
    pub(crate) fn logged(self) -> Self {
        let is_plain =
            [Errno::NOENT, Errno::EXIST, Errno::NOTDIR, Errno::ISDIR, Errno::NOTEMPTY, Errno::XDEV];
        if !is_plain.contains(&self.errno()) {
            tracing::warn!("{self}");
        }
        self
    }
}

impl From<Damage> for FileError {
    fn from(Damage(key): Damage) -> Self {
        Self::Damaged(key)
    }
}

/// A name as the system has it.
pub(crate) fn name(bytes: &[u8]) -> Result<Name> {
    if bytes.len() > FILE_NAME_BYTES_MAX {
        return Err(FileError::TooLong);
    }
    str::from_utf8(bytes).ok().and_then(Name::new).ok_or(FileError::BadName)
}
