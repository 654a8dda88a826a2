//! The header and the frame table of a compressed segment. All integers are little-endian.

use crate::format::{CHECKSUM_BYTES, checksum, u64_at};
use crate::layout::{COMPRESSED_VERSION, SEGMENT_HEADER_BYTES, Sector, VERSION};

/// Minimum original size of every frame but the last, in bytes.
pub(crate) const FRAME_BYTES_MIN: u64 = 64 * 1024;
/// Maximum original size of a frame, in bytes. It bounds the memory that a damaged or forged file can make a read use.
pub(crate) const FRAME_BYTES_MAX: u64 = 4 * 1024 * 1024;
/// Maximum number of frames in a segment, which is enough for the largest segment of 1 GiB.
const FRAMES_MAX: u64 = 1024 * 1024 * 1024 / FRAME_BYTES_MIN;
/// Size of one row of the table, in bytes.
const ROW_BYTES: usize = 8;

/// Offsets of the fields that follow those of the original header.
const FRAME_COUNT_AT: usize = 128;
const TABLE_OFFSET_AT: usize = 136;
const TABLE_CHECKSUM_AT: usize = 144;
const CHECKSUM_AT: usize = 160;

/// The first sector of a compressed segment: the first 128 bytes of the original header with [`COMPRESSED_VERSION`] as
/// the version, the number of frames (8), the table's offset (8), blake3 of the table (16), blake3 of all before (16),
/// and zeros.
#[derive(Debug)]
pub(super) struct Header {
    pub(super) original: Sector,
    frame_count: u64,
    pub(super) table_offset: u64,
    table_checksum: [u8; CHECKSUM_BYTES],
}

impl Header {
    fn encode(&self) -> Sector {
        let mut sector = self.original;
        sector[8..10].copy_from_slice(&COMPRESSED_VERSION.to_le_bytes());
        sector[FRAME_COUNT_AT..TABLE_OFFSET_AT].copy_from_slice(&self.frame_count.to_le_bytes());
        sector[TABLE_OFFSET_AT..TABLE_CHECKSUM_AT].copy_from_slice(&self.table_offset.to_le_bytes());
        sector[TABLE_CHECKSUM_AT..CHECKSUM_AT].copy_from_slice(&self.table_checksum);
        let checksum = checksum(&sector[..CHECKSUM_AT]);
        sector[CHECKSUM_AT..][..CHECKSUM_BYTES].copy_from_slice(&checksum);
        sector
    }

    /// Returns `None` unless the sector is the intact header of a compressed segment.
    pub(super) fn decode(sector: &Sector) -> Option<Self> {
        let mut original = *sector;
        original[8..10].copy_from_slice(&VERSION.to_le_bytes());
        original[FRAME_COUNT_AT..].fill(0);
        let header = Self {
            original,
            frame_count: u64_at(sector, FRAME_COUNT_AT),
            table_offset: u64_at(sector, TABLE_OFFSET_AT),
            table_checksum: sector[TABLE_CHECKSUM_AT..CHECKSUM_AT].try_into().ok()?,
        };
        let is_bounded = header.frame_count <= FRAMES_MAX
            && header.table_offset <= header.segment_bytes()
            && header.segment_bytes() <= FRAMES_MAX * FRAME_BYTES_MIN;
        // Encoding again checks the version, the checksum and the zeros.
        (is_bounded && header.encode() == *sector).then_some(header)
    }

    /// Returns the segment's number. `SegmentHeader` in `format.rs` defines the offsets of the original header.
    pub(super) fn segment_number(&self) -> u64 {
        u64_at(&self.original, 16)
    }

    /// Returns the length of the original file.
    pub(super) fn segment_bytes(&self) -> u64 {
        u64_at(&self.original, 24)
    }

    pub(super) const fn table_bytes(&self) -> usize {
        self.frame_count as usize * ROW_BYTES
    }

    /// Returns the length that the compressed segment file must have.
    pub(super) const fn file_bytes(&self) -> u64 {
        self.table_offset + self.table_bytes() as u64
    }
}

/// One range of the original file, and where it is stored. It is stored unchanged if both lengths are equal.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Frame {
    pub(super) start: u64,
    pub(super) bytes: usize,
    pub(super) stored_at: u64,
    pub(super) stored_bytes: usize,
}

/// The frames of a segment in order. A row holds a frame's original length (4) and its stored length (4).
#[derive(Debug, Default)]
pub(crate) struct FrameTable(Vec<Frame>);

impl FrameTable {
    /// Returns the offset in the original file at which the next frame starts.
    pub(crate) fn original_end(&self) -> u64 {
        self.0.last().map_or(SEGMENT_HEADER_BYTES, |last| last.start + last.bytes as u64)
    }

    /// Returns the offset in the compressed file at which the next frame, or else the table, is stored.
    pub(crate) fn stored_end(&self) -> u64 {
        self.0.last().map_or(SEGMENT_HEADER_BYTES, |last| last.stored_at + last.stored_bytes as u64)
    }

    pub(crate) fn push(&mut self, bytes: usize, stored_bytes: usize) {
        self.0.push(Frame { start: self.original_end(), bytes, stored_at: self.stored_end(), stored_bytes });
    }

    /// Returns the frame that contains an offset of the original file, which must lie after the header.
    pub(super) fn frame_at(&self, offset: u64) -> Option<Frame> {
        self.0.get(self.0.partition_point(|frame| frame.start + frame.bytes as u64 <= offset)).copied()
    }

    /// Returns the first sector of the compressed file, and the table that ends the file.
    pub(crate) fn encode(&self, original: &Sector) -> (Sector, Vec<u8>) {
        let lengths = self.0.iter().flat_map(|frame| [frame.bytes, frame.stored_bytes]);
        let table: Vec<u8> = lengths.flat_map(|length| (length as u32).to_le_bytes()).collect();
        let header = Header {
            original: *original,
            frame_count: self.0.len() as u64,
            table_offset: self.stored_end(),
            table_checksum: checksum(&table),
        };
        (header.encode(), table)
    }

    /// Returns `None` if the table is damaged, exceeds a limit or contradicts the header.
    pub(super) fn decode(header: &Header, bytes: &[u8]) -> Option<Self> {
        if checksum(bytes) != header.table_checksum {
            return None;
        }
        let mut table = Self::default();
        for row in bytes.as_chunks::<ROW_BYTES>().0.iter().map(|row| u64_at(row, 0)) {
            let bytes = row & u64::from(u32::MAX);
            let stored_bytes = row >> 32;
            if stored_bytes == 0 || stored_bytes > bytes || bytes > FRAME_BYTES_MAX {
                return None;
            }
            table.push(bytes as usize, stored_bytes as usize);
        }
        let fits =
            table.stored_end() == header.table_offset && table.original_end() <= header.segment_bytes();
        fits.then_some(table)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::format::SegmentHeader;
    use crate::owner::Owner;

    fn encoded(rows: &[(u64, u64)]) -> (Sector, Vec<u8>) {
        let owner = Owner::Votes([2; 16]);
        let header = SegmentHeader { number: 7, bytes: 1 << 23, first_sequence: 5, identity: [1; 16], owner };
        let mut table = FrameTable::default();
        rows.iter().for_each(|(bytes, stored)| table.push(*bytes as usize, *stored as usize));
        table.encode(&header.encode())
    }

    fn decodes(rows: &[(u64, u64)]) -> bool {
        let (sector, table) = encoded(rows);
        Header::decode(&sector).and_then(|header| FrameTable::decode(&header, &table)).is_some()
    }

    #[test]
    fn golden_bytes_of_a_compressed_header_and_table() {
        let (sector, table) = encoded(&[(0x1_0000, 0x300), (0x48, 0x48)]);
        assert_eq!(hex::encode(&table), "00000100000300004800000048000000");
        assert_eq!(&sector[..12], b"QUORJRNL\x09\0\0\0");
        assert_eq!(hex::encode(&sector[128..144]), "02000000000000004805000000000000");
        assert_eq!(sector[144..160], blake3::hash(&table).as_bytes()[..16]);
        assert_eq!(sector[160..176], blake3::hash(&sector[..160]).as_bytes()[..16]);
        assert_eq!(sector[176..], [0; 336]);
    }

    #[test]
    fn a_table_with_valid_checksums_cannot_exceed_the_limits() {
        assert!(decodes(&[(FRAME_BYTES_MAX, 10)]));
        assert!(!decodes(&[(FRAME_BYTES_MAX + 1, 10)]));
        assert!(!decodes(&[(FRAME_BYTES_MAX, 10); 2]), "the frames are longer than the segment");
        assert!(!decodes(&[(10, 11)]) && !decodes(&[(0, 0)]));
        assert!(decodes(&vec![(1, 1); FRAMES_MAX as usize]));
        assert!(!decodes(&vec![(1, 1); FRAMES_MAX as usize + 1]));
    }
}
