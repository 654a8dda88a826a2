//! What the files are made of: the format's version, the sizes of its parts, a record's place.

use std::fmt;

use borsh::{BorshDeserialize, BorshSerialize};

/// Format version this program writes and reads.
pub const VERSION: u16 = 2;
/// The version in the header of a compressed segment, after the data format that introduced it. Its content is a segment of [`VERSION`].
pub(super) const COMPRESSED_VERSION: u16 = 9;
/// What storage writes whole or not at all.
pub(super) const SECTOR_BYTES: u64 = 512;
/// A segment's header has a sector of its own, so that no later write touches it.
pub const SEGMENT_HEADER_BYTES: u64 = SECTOR_BYTES;
/// Bytes before a record's payload.
pub const RECORD_HEADER_BYTES: u64 = 48;
/// Records start at multiples of this.
pub(super) const ALIGNMENT: u64 = 8;

const _: () =
    assert!(RECORD_HEADER_BYTES.is_multiple_of(ALIGNMENT) && SECTOR_BYTES.is_multiple_of(ALIGNMENT));

/// Where a record is. Later records have greater positions.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, BorshSerialize, BorshDeserialize,
)]
pub struct Position {
    /// Number of the segment, from 1.
    pub segment: u64,
    /// Byte offset in the segment's uncompressed file.
    pub offset: u64,
}

impl Position {
    /// Where the first record of a segment is.
    #[must_use]
    pub const fn start_of(segment: u64) -> Self {
        Self { segment, offset: SEGMENT_HEADER_BYTES }
    }
}

impl fmt::Display for Position {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.segment, self.offset)
    }
}
