//! The constants of the journal's file format, and the position of a record.

use std::fmt;

use borsh::{BorshDeserialize, BorshSerialize};

/// The journal format version that this release writes and reads.
pub const VERSION: u16 = 2;
/// The version in the header of a compressed segment, which decompresses to a segment of [`VERSION`]. The number is that of the
/// data directory format that introduced compression.
pub(super) const COMPRESSED_VERSION: u16 = 9;
/// Size in bytes of the unit that storage writes atomically.
pub(super) const SECTOR_BYTES: u64 = 512;
/// Size of a segment's header, in bytes. It fills a whole sector, so that no later write touches it.
pub const SEGMENT_HEADER_BYTES: u64 = SECTOR_BYTES;
/// The content of one sector, such as a segment's header.
pub(super) type Sector = [u8; SECTOR_BYTES as usize];
/// Size of the header before a record's payload, in bytes.
pub const RECORD_HEADER_BYTES: u64 = 48;
/// Records start at multiples of this.
pub(super) const ALIGNMENT: u64 = 8;

const _: () =
    assert!(RECORD_HEADER_BYTES.is_multiple_of(ALIGNMENT) && SECTOR_BYTES.is_multiple_of(ALIGNMENT));

/// The location of a record in the journal. Later records have greater positions.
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
    /// Returns the position of a segment's first record.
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

/// Returns the numbers of the segments among these file names, in ascending order.
pub(super) fn segment_numbers(names: &[String]) -> Vec<u64> {
    let mut numbers: Vec<u64> = names.iter().filter_map(|name| segment_number(name)).collect();
    numbers.sort_unstable();
    numbers
}

/// Returns the number of the segment with this file name.
#[must_use]
pub fn segment_number(name: &str) -> Option<u64> {
    let digits = name.strip_suffix(".journal")?;
    let number = digits.parse().ok()?;
    (format!("{number:010}") == digits && number > 0).then_some(number)
}
