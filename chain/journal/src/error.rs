//! The errors of a journal.

use std::io;
use std::path::{Path, PathBuf};

use super::layout::{Position, VERSION, segment_number};
use super::owner::Owner;
use super::resource_shortage::ResourceShortage;

/// Why a journal call failed. None of these is a peer's fault.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// A file system operation failed.
    #[error("cannot {operation} {}: {source}{}", path.display(), ResourceShortage::advice(source))]
    Io {
        /// The operation that failed.
        operation: &'static str,
        /// The file or directory on which the operation failed.
        path: PathBuf,
        /// The operating system's error.
        source: io::Error,
    },
    /// Synced data differs from what was written. Repair it from peers, or retire the consensus key if this
    /// journal is its vote log, which prevents double signing (rule R47 in `docs/internals/protocol.md`).
    #[error("{} is corrupt at byte {offset}: {what}", path.display())]
    Corrupt {
        /// The segment's file.
        path: PathBuf,
        /// The byte offset of the damage in the file.
        offset: u64,
        /// The kind of damage.
        what: Corruption,
    },
    /// A segment has a format version that this release cannot read.
    #[error(
        "{} has journal format {found}, but this release reads format {}. Use the release that wrote the \
         file", path.display(), VERSION)]
    Version {
        /// The segment's file.
        path: PathBuf,
        /// The format version in the segment's header.
        found: u16,
    },
    /// A segment file belongs to another journal. The operator must restore the right file.
    #[error(
        "the journal file {} belongs to {found}, but this directory is for {expected}. Restore the correct \
         file", path.display()
    )]
    Foreign {
        /// The segment's file.
        path: PathBuf,
        /// The owner that the segment's header names.
        found: Owner,
        /// The owner of the journal that is being opened.
        expected: Owner,
    },
    /// The journal's options contradict each other.
    #[error("invalid journal options: {0}")]
    Options(&'static str),
    /// A payload is longer than `record_bytes_max`.
    #[error("cannot append a journal record of {bytes} bytes, because the limit is {max}")]
    TooLarge {
        /// The payload's length in bytes.
        bytes: u64,
        /// The maximum length in bytes.
        max: u64,
    },
    /// An earlier sync failed, or a failed write could not be undone, so it is unknown which records are
    /// durable. The node must stop.
    #[error(
        "the journal cannot be used, because an earlier write or sync to disk failed. Check the disk and \
         restart the node"
    )]
    Poisoned,
    /// The requested journal position is in a segment that pruning has deleted.
    #[error(
        "the journal record at {position} was pruned, or its file is missing. The first remaining record is at {first}"
    )]
    Pruned {
        /// The requested position.
        position: Position,
        /// The position of the first remaining record.
        first: Position,
    },
    /// No record starts at or can start at this position.
    #[error("the journal has no record at position {position}. It ends at {end}")]
    OutOfRange {
        /// The requested position.
        position: Position,
        /// Where the journal ends.
        end: Position,
    },
    /// The last segment of an open journal was moved, by itself or with a directory above it. It is left as it is.
    #[error(
        "{} was moved while it was in use. Move it back, or start again from its new directory", path.display()
    )]
    Moved {
        /// The path that the segment's file had.
        path: PathBuf,
    },
    /// The directory of an open vote log has records beyond its last one, which another process has written. It is left as it is.
    #[error(
        "the vote log in {} was replaced with a newer one, so another process has voted with the same key. Make sure that \
         only one process has the key, and rotate it with `quorate validator renew`", path.display()
    )]
    Overtaken {
        /// The vote log's directory.
        path: PathBuf,
    },
    /// Another process, or another `Journal` in this process, holds the directory's lock.
    #[error("{} is in use by another process", path.display())]
    Locked {
        /// The journal's locked directory.
        path: PathBuf,
    },
}

/// The kind of damage in a segment.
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

/// The cause of a failure to create a segment on a full disk, with the segment's size.
#[derive(Debug, thiserror::Error)]
#[error("{cause}")]
struct NoRoomForSegment {
    cause: io::Error,
    bytes: u64,
}

impl Error {
    pub(super) fn io(operation: &'static str, path: &Path) -> impl FnOnce(io::Error) -> Self {
        let path = path.to_path_buf();
        move |source| Self::Io { operation, path, source }
    }

    /// Returns the error for a segment of `bytes` bytes that cannot be created.
    pub(super) fn not_created(path: &Path, bytes: u64, cause: io::Error) -> Self {
        let source = if ResourceShortage::from_io_error(&cause) == Some(ResourceShortage::Space) {
            io::Error::new(cause.kind(), NoRoomForSegment { cause, bytes })
        } else {
            cause
        };
        Self::io("create", path)(source)
    }

    /// Returns the size of the segment that did not fit on the disk, in bytes, if that is the error.
    #[must_use]
    pub fn needed_free_bytes(&self) -> Option<u64> {
        let Self::Io { source, .. } = self else { return None };
        source.get_ref()?.downcast_ref::<NoRoomForSegment>().map(|error| error.bytes)
    }

    pub(super) fn corrupt(path: &Path, offset: u64, what: Corruption) -> Self {
        Self::Corrupt { path: path.to_path_buf(), offset, what }
    }

    /// Returns whether the same call on the same `Journal` may succeed later without a repair.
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

    /// Whether stored bytes were found damaged.
    #[must_use]
    pub const fn is_corruption(&self) -> bool {
        matches!(self, Self::Corrupt { .. })
    }

    /// Returns whether a segment has lost data. Unlike [`Self::is_corruption`], this includes a file that has
    /// disappeared or has an unreadable sector.
    #[must_use]
    pub fn is_damage(&self) -> bool {
        match self {
            Self::Io { operation: "open" | "read", source, .. } => {
                !ResourceShortage::has_blocked_read(source)
            }
            _ => self.is_corruption(),
        }
    }

    /// Returns the number of the segment that is corrupt, if that is the error.
    #[must_use]
    pub fn corrupt_segment(&self) -> Option<u64> {
        let Self::Corrupt { path, .. } = self else { return None };
        segment_number(path.file_name()?.to_str()?)
    }
}
