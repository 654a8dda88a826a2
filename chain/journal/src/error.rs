//! What can go wrong with a journal.

use std::io;
use std::path::{Path, PathBuf};

use super::layout::{Position, VERSION};
use super::owner::Owner;
use super::resource_shortage::Lack;

/// Why a journal call failed. None of these is a peer's fault.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The file system refused.
    #[error("cannot {operation} {}: {source}{}", path.display(), Lack::next_step(source))]
    Io {
        /// What was tried.
        operation: &'static str,
        /// On which file or directory.
        path: PathBuf,
        /// The answer.
        source: io::Error,
    },
    /// Bytes that were durable are not what was written. Repair from peers, or retire (R47).
    #[error("{} is corrupt at byte {offset}: {what}", path.display())]
    Corrupt {
        /// The segment's file.
        path: PathBuf,
        /// Where in the file.
        offset: u64,
        /// What was found.
        what: Corruption,
    },
    /// A segment was written by a version that this one can't read.
    #[error(
        "{} has journal format {found}, but this release reads format {}. Use the release that wrote the \
         file", path.display(), VERSION)]
    Version {
        /// The segment's file.
        path: PathBuf,
        /// Its format version.
        found: u16,
    },
    /// A segment of another journal is where this one's should be. Put the right file back.
    #[error(
        "the journal file {} belongs to {found}, but this directory is for {expected}. Restore the correct \
         file", path.display()
    )]
    Foreign {
        /// The segment's file.
        path: PathBuf,
        /// Whose it is.
        found: Owner,
        /// Whose it should be.
        expected: Owner,
    },
    /// The options contradict each other.
    #[error("invalid journal options: {0}")]
    Options(&'static str),
    /// A payload is longer than `record_bytes_max`.
    #[error("cannot append a journal record of {bytes} bytes, because the limit is {max}")]
    TooLarge {
        /// Its length.
        bytes: u64,
        /// The bound.
        max: u64,
    },
    /// A sync failed before, so nothing is known to be durable any more: the node must stop.
    #[error(
        "the journal cannot be used, because an earlier write or sync to disk failed. Check the disk and \
         restart the node"
    )]
    Poisoned,
    /// The position was pruned.
    #[error("the journal record at {position} was pruned. The first remaining record is at {first}")]
    Pruned {
        /// What was asked for.
        position: Position,
        /// The first one there.
        first: Position,
    },
    /// No record starts at or can start at this position.
    #[error("the journal has no record at position {position}. It ends at {end}")]
    OutOfRange {
        /// What was asked for.
        position: Position,
        /// Where the journal ends.
        end: Position,
    },
    /// Another process, or another `Journal` of this one, has the directory.
    #[error("{} is in use by another process", path.display())]
    Locked {
        /// The directory.
        path: PathBuf,
    },
}

/// What is wrong with a segment.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum Corruption {
    /// The segment's header is damaged.
    #[error("the header of the journal file is damaged")]
    SegmentHeader,
    /// The segment is of another journal of the same owner, or its first sequence number doesn't follow.
    #[error("the file is from another journal, or does not continue the previous file")]
    ForeignSegment,
    /// A segment between others is missing.
    #[error("this file of the journal is missing")]
    MissingSegment,
    /// The file doesn't have the length its header says.
    #[error("the length of the journal file differs from the length in its header")]
    SegmentLength,
    /// The record's header is damaged.
    #[error("the header of a journal record is damaged")]
    RecordHeader,
    /// The record's payload is damaged.
    #[error("the content of a journal record is damaged")]
    RecordPayload,
    /// Records that were durable are missing here.
    #[error("a journal record that had been synced to disk is missing")]
    MissingRecord,
    /// The record's sequence number doesn't follow the one before.
    #[error("a journal record is out of sequence")]
    Sequence,
}

impl Error {
    pub(super) fn io(operation: &'static str, path: &Path) -> impl FnOnce(io::Error) -> Self {
        let path = path.to_path_buf();
        move |source| Self::Io { operation, path, source }
    }

    pub(super) fn corrupt(path: &Path, offset: u64, what: Corruption) -> Self {
        Self::Corrupt { path: path.to_path_buf(), offset, what }
    }

    /// Whether the same call may succeed later, on the same `Journal`, with nothing repaired.
    #[must_use]
    pub fn is_transient(&self) -> bool {
        match self {
            Self::Locked { .. } => true,
            Self::Io { source, .. } => {
                matches!(source.kind(), io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded)
            }
            _ => false,
        }
    }

    /// Whether a peer caused it: never.
    #[must_use]
    pub const fn is_peer_fault(&self) -> bool {
        false
    }

    /// Whether stored bytes were found damaged.
    #[must_use]
    pub const fn is_corruption(&self) -> bool {
        matches!(self, Self::Corrupt { .. })
    }
}
