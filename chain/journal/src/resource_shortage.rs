//! Tells I/O errors that a missing resource causes from damaged data.

use rustix::io::Errno;
use std::fmt;
use std::io::{self, ErrorKind};

/// A resource whose shortage made an I/O operation fail. Stored data is not damaged by it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ResourceShortage {
    /// The disk is full, or a quota is used up.
    Space,
    /// The limit on open files is reached.
    Files,
    /// The process or the machine is out of memory, or may start no more threads.
    Memory,
    /// Access is denied, or the file system is read-only.
    Permission,
    /// The disk reported an I/O failure or is unavailable.
    DiskFailure,
}

impl ResourceShortage {
    /// Returns the shortage that caused an I/O error. Returns `None` for other errors, such as a missing or
    /// truncated file.
    #[must_use]
    pub fn from_io_error(error: &io::Error) -> Option<Self> {
        match error.kind() {
            ErrorKind::StorageFull | ErrorKind::QuotaExceeded => return Some(Self::Space),
            ErrorKind::OutOfMemory => return Some(Self::Memory),
            ErrorKind::PermissionDenied | ErrorKind::ReadOnlyFilesystem => return Some(Self::Permission),
            _ => {}
        }
        match Errno::from_io_error(error)? {
            Errno::MFILE | Errno::NFILE => Some(Self::Files),
            Errno::AGAIN => Some(Self::Memory),
            Errno::IO | Errno::NXIO | Errno::NODEV | Errno::STALE | Errno::TIMEDOUT => {
                Some(Self::DiskFailure)
            }
            _ => None,
        }
    }

    /// Returns whether a shortage has kept a read from succeeding, so that its error says nothing about the stored data. A failure
    /// of the disk does not count, because it may be a bad sector.
    #[must_use]
    pub fn has_blocked_read(error: &io::Error) -> bool {
        Self::from_io_error(error).is_some_and(|shortage| shortage != Self::DiskFailure)
    }

    /// Returns advice for the operator, to append to an I/O error's message. It is empty if no shortage
    /// caused the error.
    #[must_use]
    pub fn advice(error: &io::Error) -> String {
        Self::from_io_error(error).map_or_else(String::new, |shortage| format!("; {shortage}"))
    }

    /// Returns whether the shortage may end without an operator's action. Other programs may free disk space,
    /// and a restart releases open files and memory.
    #[must_use]
    pub const fn is_temporary(self) -> bool {
        matches!(self, Self::Space | Self::Files | Self::Memory)
    }
}

/// Formats the action that the operator should take.
impl fmt::Display for ResourceShortage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Space => "make space on that disk",
            Self::Files => "raise the node's limit on open files (LimitNOFILE of its service, or ulimit -n)",
            Self::Memory => {
                "give the node more memory, or raise its limit on threads (TasksMax or ulimit -u)"
            }
            Self::Permission => {
                "check that the node's user has permission to access that path, and that the disk is not \
                 mounted read-only"
            }
            Self::DiskFailure => "the disk reported a failure, so check the kernel log (dmesg)",
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_error_of_the_system_says_what_is_missing_and_what_to_do() {
        let errors = [
            (Errno::NOSPC, ResourceShortage::Space),
            (Errno::DQUOT, ResourceShortage::Space),
            (Errno::MFILE, ResourceShortage::Files),
            (Errno::NFILE, ResourceShortage::Files),
            (Errno::NOMEM, ResourceShortage::Memory),
            (Errno::ACCESS, ResourceShortage::Permission),
            (Errno::PERM, ResourceShortage::Permission),
            (Errno::ROFS, ResourceShortage::Permission),
            (Errno::IO, ResourceShortage::DiskFailure),
        ];
        for (errno, shortage) in errors {
            let source = io::Error::from(errno);
            assert_eq!(ResourceShortage::from_io_error(&source), Some(shortage), "{errno}");
            assert_eq!(ResourceShortage::advice(&source), format!("; {shortage}"));
            assert_eq!(ResourceShortage::has_blocked_read(&source), errno != Errno::IO);
        }
        let damage =
            [ErrorKind::UnexpectedEof, ErrorKind::InvalidData, ErrorKind::Other, ErrorKind::NotFound];
        assert!(damage.into_iter().all(|kind| ResourceShortage::from_io_error(&kind.into()).is_none()));
        assert_eq!(ResourceShortage::from_io_error(&Errno::NOENT.into()), None);
    }
}
