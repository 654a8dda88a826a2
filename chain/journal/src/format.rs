//! The binary format of segments and records. All integers are little-endian.

use std::path::{Path, PathBuf};

use super::error::{Corruption, Error};
use super::layout::{ALIGNMENT, COMPRESSED_VERSION, RECORD_HEADER_BYTES, SEGMENT_HEADER_BYTES, VERSION};
use super::owner::{OWNER_BYTES, Owner};

const SEGMENT_MAGIC: &[u8; 8] = b"QUORJRNL";
const SEGMENT_CHECKED_BYTES: usize = 56 + OWNER_BYTES;
const SEGMENT_ENCODED_BYTES: usize = SEGMENT_CHECKED_BYTES + CHECKSUM_BYTES;
const RECORD_MARKER: [u8; 4] = *b"QREC";
const RECORD_CHECKED_BYTES: usize = 28;
const RECORD_HASHED_BYTES: usize = 32;
pub(super) const CHECKSUM_BYTES: usize = 16;
/// The exclusive upper bound of [`RecordHeader::slack`], which is stored in three bytes, in units of [`ALIGNMENT`].
pub(super) const SLACK_BYTES_LIMIT: u64 = ALIGNMENT << 24;
const KEY_CONTEXT: &str = "quorate journal segment key 2";

const _: () = assert!(SEGMENT_ENCODED_BYTES as u64 <= SEGMENT_HEADER_BYTES);
const _: () = assert!((RECORD_HASHED_BYTES + CHECKSUM_BYTES) as u64 == RECORD_HEADER_BYTES);

/// First sector of a segment: magic (8), version (2), zeros (6), segment number (8), segment bytes (8), first
/// sequence number (8), journal identity (16), owner (33), blake3 of all before (16), zeros.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct SegmentHeader {
    pub(super) number: u64,
    pub(super) bytes: u64,
    pub(super) first_sequence: u64,
    /// A random value that is unique to the journal.
    pub(super) identity: [u8; 16],
    pub(super) owner: Owner,
}

impl SegmentHeader {
    pub(super) fn encode(&self) -> [u8; SEGMENT_HEADER_BYTES as usize] {
        let mut out = [0; SEGMENT_HEADER_BYTES as usize];
        out[0..8].copy_from_slice(SEGMENT_MAGIC);
        out[8..10].copy_from_slice(&VERSION.to_le_bytes());
        out[16..24].copy_from_slice(&self.number.to_le_bytes());
        out[24..32].copy_from_slice(&self.bytes.to_le_bytes());
        out[32..40].copy_from_slice(&self.first_sequence.to_le_bytes());
        out[40..56].copy_from_slice(&self.identity);
        out[56..SEGMENT_CHECKED_BYTES].copy_from_slice(&self.owner.encode());
        let checksum = checksum(&out[..SEGMENT_CHECKED_BYTES]);
        out[SEGMENT_CHECKED_BYTES..SEGMENT_ENCODED_BYTES].copy_from_slice(&checksum);
        out
    }

    /// Decodes a segment's header from a sector that is not all zeros.
    pub(super) fn decode(path: &Path, sector: &[u8; SEGMENT_HEADER_BYTES as usize]) -> Result<Self, Error> {
        let damaged = || Error::corrupt(path, 0, Corruption::SegmentHeader);
        if &sector[0..8] != SEGMENT_MAGIC {
            return Err(damaged());
        }
        let version = u16::from_le_bytes([sector[8], sector[9]]);
        // An intact compressed segment presents the header of its original.
        if version == COMPRESSED_VERSION {
            return Err(damaged());
        }
        if version != VERSION {
            return Err(Error::Version { path: path.to_path_buf(), found: version });
        }
        let header = Self {
            number: u64_at(sector, 16),
            bytes: u64_at(sector, 24),
            first_sequence: u64_at(sector, 32),
            identity: array_at(sector, 40),
            owner: Owner::decode(array_at(sector, 56)).ok_or_else(damaged)?,
        };
        // Encoding again checks the checksum and all the zeros.
        if header.encode() == *sector { Ok(header) } else { Err(damaged()) }
    }

    /// Returns the key for the checksums of this segment's records. It ensures that stale data of another
    /// journal or segment, which a file system can expose after a crash, never verifies.
    pub(super) fn key(&self) -> [u8; 32] {
        let mut material = [0; 24 + OWNER_BYTES];
        material[..16].copy_from_slice(&self.identity);
        material[16..24].copy_from_slice(&self.number.to_le_bytes());
        material[24..].copy_from_slice(&self.owner.encode());
        blake3::derive_key(KEY_CONTEXT, &material)
    }
}

/// The header before each payload, with field sizes in bytes: marker (4), payload length (4), sequence (8),
/// synced sequence (8), kind (1), slack in units of 8 bytes (3), keyed blake3 of these (4), keyed blake3 of all that and the
/// payload (16).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct RecordHeader {
    pub(super) length: u32,
    /// The record's sequence number, which counts from 1 through the whole journal.
    pub(super) sequence: u64,
    /// Highest sequence number known durable when this record was appended.
    pub(super) synced: u64,
    pub(super) kind: u8,
    /// Number of further zero bytes after the record, a multiple of 8 below [`SLACK_BYTES_LIMIT`]. Only a repair
    /// writes slack, when a record is shorter than the one that it replaces.
    pub(super) slack: u64,
}

impl RecordHeader {
    /// Appends the whole record, padding included, to `out`.
    pub(super) fn encode(&self, key: &[u8; 32], payload: &[u8], out: &mut Vec<u8>) {
        let start = out.len();
        out.extend_from_slice(&RECORD_MARKER);
        out.extend_from_slice(&self.length.to_le_bytes());
        out.extend_from_slice(&self.sequence.to_le_bytes());
        out.extend_from_slice(&self.synced.to_le_bytes());
        out.push(self.kind);
        out.extend_from_slice(&(self.slack / ALIGNMENT).to_le_bytes()[..3]);
        let check = header_check(key, &out[start..]);
        out.extend_from_slice(&check);
        let checksum = record_checksum(key, &out[start..], payload);
        out.extend_from_slice(&checksum);
        out.extend_from_slice(payload);
        out.resize(start + (record_bytes(payload.len() as u64) + self.slack) as usize, 0);
    }

    /// Decodes a header from the first `RECORD_HEADER_BYTES` bytes. Returns `None` if they are not a valid
    /// header.
    pub(super) fn decode(key: &[u8; 32], bytes: &[u8]) -> Option<Self> {
        let checked = &bytes[..RECORD_CHECKED_BYTES];
        if checked[..4] != RECORD_MARKER {
            return None;
        }
        if bytes[RECORD_CHECKED_BYTES..RECORD_HASHED_BYTES] != header_check(key, checked) {
            return None;
        }
        Some(Self {
            length: u32::from_le_bytes(array_at(bytes, 4)),
            sequence: u64_at(bytes, 8),
            synced: u64_at(bytes, 16),
            kind: bytes[24],
            slack: u64::from(u32::from_le_bytes([bytes[25], bytes[26], bytes[27], 0])) * ALIGNMENT,
        })
    }

    /// Bytes of the whole record, padding included.
    pub(super) fn record_bytes(&self) -> u64 {
        record_bytes(u64::from(self.length)) + self.slack
    }

    /// Whether `record` (header, payload and padding, of which this is the decoded header) is undamaged.
    pub(super) fn verifies(&self, key: &[u8; 32], record: &[u8]) -> bool {
        let header = RECORD_HEADER_BYTES as usize;
        let (payload, padding) = record[header..].split_at(self.length as usize);
        record[RECORD_HASHED_BYTES..header] == record_checksum(key, &record[..RECORD_HASHED_BYTES], payload)
            && is_zero(padding)
    }
}

fn header_check(key: &[u8; 32], checked: &[u8]) -> [u8; 4] {
    array_at(blake3::keyed_hash(key, checked).as_bytes(), 0)
}

/// Returns the BLAKE3 hash of `bytes`, truncated to a checksum.
pub(super) fn checksum(bytes: &[u8]) -> [u8; CHECKSUM_BYTES] {
    array_at(blake3::hash(bytes).as_bytes(), 0)
}

fn record_checksum(key: &[u8; 32], hashed_header: &[u8], payload: &[u8]) -> [u8; CHECKSUM_BYTES] {
    let mut hasher = blake3::Hasher::new_keyed(key);
    hasher.update(hashed_header).update(payload);
    array_at(hasher.finalize().as_bytes(), 0)
}

/// Returns the size on disk of a record with a payload of `payload_bytes`, including header and padding.
pub(super) const fn record_bytes(payload_bytes: u64) -> u64 {
    (RECORD_HEADER_BYTES + payload_bytes).next_multiple_of(ALIGNMENT)
}

pub(super) fn is_zero(bytes: &[u8]) -> bool {
    // Comparing slices calls `memcmp`, which is fast even in a debug build.
    static ZEROS: [u8; 4096] = [0; 4096];
    bytes.chunks(ZEROS.len()).all(|chunk| *chunk == ZEROS[..chunk.len()])
}

/// Copies `N` bytes from the offset `at`. They must lie within `bytes`.
pub(super) fn array_at<const N: usize>(bytes: &[u8], at: usize) -> [u8; N] {
    let mut out = [0; N];
    out.copy_from_slice(&bytes[at..at + N]);
    out
}

pub(super) fn u64_at(bytes: &[u8], at: usize) -> u64 {
    u64::from_le_bytes(array_at(bytes, at))
}

/// The name of a compressed copy until it replaces the original segment file.
pub(super) const TEMPORARY_NAME: &str = "compressing.tmp";
/// The name of a repaired copy until it replaces the damaged segment file.
pub(super) const REPAIR_NAME: &str = "repairing.tmp";
/// The name of a new last segment until it takes the place of lost files.
pub(super) const RESTORE_NAME: &str = "restoring.tmp";
/// The name of the file that the journal's writer locks.
pub(super) const LOCK_NAME: &str = "lock";

/// Returns the path of the segment with this number.
pub(super) fn segment_path(dir: &Path, number: u64) -> PathBuf {
    dir.join(format!("{number:010}.journal"))
}
