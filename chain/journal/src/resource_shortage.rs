//! What the machine can lack while the ledger works. Nothing that is stored is damaged then.

use rustix::io::Errno;
use std::fmt;
use std::io::{self, ErrorKind};

/// What is missing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Lack {
    /// Space on the disk, or what a quota leaves of it.
    Space,
    /// Files that may still be opened.
    Files,
    /// Memory.
    Memory,
    /// The right to read or write.
    Permission,
    /// A disk that does what it is asked.
    Disk,
}

impl Lack {
    /// What an error of the system says is missing. `None` if the system did as it was asked, and what it found makes no
    /// sense: a file that is not there, or ends too early.
    #[must_use]
    pub fn of(error: &io::Error) -> Option<Self> {
        match error.kind() {
            ErrorKind::StorageFull | ErrorKind::QuotaExceeded => return Some(Self::Space),
            ErrorKind::OutOfMemory => return Some(Self::Memory),
            ErrorKind::PermissionDenied | ErrorKind::ReadOnlyFilesystem => return Some(Self::Permission),
            _ => {}
        }
        match Errno::from_io_error(error)? {
            Errno::MFILE | Errno::NFILE => Some(Self::Files),
            Errno::AGAIN => Some(Self::Memory),
            Errno::IO | Errno::NXIO | Errno::NODEV | Errno::STALE | Errno::TIMEDOUT => Some(Self::Disk),
            _ => None,
        }
    }

    /// What to do about an error of the system, to stand behind its text; empty where nothing is missing.
    #[must_use]
    pub fn next_step(error: &io::Error) -> String {
        Self::of(error).map_or_else(String::new, |lack| format!("; {lack}"))
    }

    /// Whether it may come back without anybody's work on this node: others give space, a process that begins anew has
    /// given back its files and its memory.
    #[must_use]
    pub const fn passes(self) -> bool {
        matches!(self, Self::Space | Self::Files | Self::Memory)
    }
}

/// What to do about it.
impl fmt::Display for Lack {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Space => "make space on that disk",
            Self::Files => "raise the node's limit on open files (LimitNOFILE of its service, or ulimit -n)",
            Self::Memory => "give the node more memory",
            Self::Permission => {
                "check that the node's user has permission to access that path, and that the disk is not \
                 mounted read-only"
            }
            Self::Disk => "the disk reported a failure, so check the kernel log (dmesg)",
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_error_of_the_system_says_what_is_missing_and_what_to_do() {
        let errors = [
            (Errno::NOSPC, Lack::Space),
            (Errno::DQUOT, Lack::Space),
            (Errno::MFILE, Lack::Files),
            (Errno::NFILE, Lack::Files),
            (Errno::NOMEM, Lack::Memory),
            (Errno::ACCESS, Lack::Permission),
            (Errno::PERM, Lack::Permission),
            (Errno::ROFS, Lack::Permission),
            (Errno::IO, Lack::Disk),
        ];
        for (errno, lack) in errors {
            let source = io::Error::from(errno);
            assert_eq!(Lack::of(&source), Some(lack), "{errno}");
            assert_eq!(Lack::next_step(&source), format!("; {lack}"));
        }
        let damage =
            [ErrorKind::UnexpectedEof, ErrorKind::InvalidData, ErrorKind::Other, ErrorKind::NotFound];
        assert!(damage.into_iter().all(|kind| Lack::of(&kind.into()).is_none()));
        assert_eq!(Lack::of(&Errno::NOENT.into()), None);
    }
}
