//! Finds the intact records that follow a damaged part of an archive.

use super::format::{
    ARCHIVE_RECORD_BYTES_MAX, ArchivedBlock, BLOCK, END, END_BYTES, RECORD_HEADER_BYTES, record_checksum,
};
use quorate_types::codec::decode;
use quorate_types::ids::{BlockHash, Height};
use std::fs::File;
use std::io::{self, BufReader, Read, Seek, SeekFrom};
use std::ops::Range;

/// The contents of an archive after its valid prefix, as far as intact records show them.
#[derive(Default)]
pub(crate) struct DamagedTail {
    /// The highest block that an intact record holds or, in the case of the end record, counts.
    pub(crate) last: Height,
    /// The height and hash of the highest intact block.
    pub(crate) intact: Option<(Height, BlockHash)>,
}

impl DamagedTail {
    /// Searches the bytes `part` of an archive that has the record key `key` and starts at the height `first`. The
    /// search advances byte by byte through damage, because a damaged length does not lead to the next record.
    pub(crate) fn scan(file: &File, key: &[u8; 32], first: Height, part: Range<u64>) -> io::Result<Self> {
        let mut source = BufReader::new(file);
        let mut offset = source.seek(SeekFrom::Start(part.start))?;
        let mut tail = Self::default();
        let mut payload = Vec::new();
        while offset + END_BYTES <= part.end {
            let mut head = [0; RECORD_HEADER_BYTES];
            source.read_exact(&mut head)?;
            // A record starts with its length (4 bytes), its kind and three zeros, followed by its checksum.
            let length = u32::from_le_bytes([head[0], head[1], head[2], head[3]]) as usize;
            let is_plausible = matches!(head[4..8], [BLOCK | END, 0, 0, 0])
                && length <= ARCHIVE_RECORD_BYTES_MAX
                && offset + (RECORD_HEADER_BYTES + length) as u64 <= part.end;
            payload.resize(if is_plausible { length } else { 0 }, 0);
            source.read_exact(&mut payload)?;
            let read_bytes = (RECORD_HEADER_BYTES + payload.len()) as u64;
            if let Some(height) = height_if_intact(key, first, &head, &payload) {
                tail.note(height, &payload);
                offset += read_bytes;
            } else {
                source.seek_relative(1 - read_bytes.cast_signed())?;
                offset += 1;
            }
        }
        Ok(tail)
    }

    fn note(&mut self, height: Height, payload: &[u8]) {
        if height >= self.last {
            self.last = height;
            let archived = decode::<ArchivedBlock>(payload).ok();
            self.intact = archived.map(|archived| (height, archived.block.hash())).or(self.intact);
        }
    }
}

/// Returns the height of a block record, or the last height that an end record counts, if the checksum matches.
fn height_if_intact(
    key: &[u8; 32],
    first: Height,
    head: &[u8; RECORD_HEADER_BYTES],
    payload: &[u8],
) -> Option<Height> {
    let (start, checksum) = head.split_first_chunk::<8>()?;
    let is_end = start[4] == END;
    // A block starts with its version (2 bytes) and its height. Reading only the height also finds the blocks that
    // this release cannot decode.
    let field = if is_end { payload } else { payload.get(2..)? };
    let value = u64::from_le_bytes(*field.first_chunk::<8>()?);
    let number = if is_end { value } else { value.checked_sub(first.0)? };
    let height = if is_end { first.previous().0.checked_add(number)? } else { value };
    (record_checksum(key, number, start, payload).as_slice() == checksum).then_some(Height(height))
}
