//! Reads a compressed segment as if it were the original file, so that positions and record checksums stay valid.
//!
//! ```text
//! | header, one sector | frame | frame | ... | frame table |
//! ```
//!
//! A frame holds one range of the original file, either as a zstd frame or unchanged. Frames have no checksum of their
//! own, because every record inside them has one. Bytes that cannot be decompressed read as [`DAMAGED`], so readers report
//! the affected records as corrupt and a scan for damage continues after them.

mod cache;
mod table;

pub(super) use cache::FrameCache;
pub(super) use table::{FRAME_BYTES_MAX, FRAME_BYTES_MIN, FrameTable};

use std::io;
use std::path::Path;
use std::sync::{Arc, OnceLock};

use super::disk::{Disk, DiskFile, read_exact_at};
use super::layout::SEGMENT_HEADER_BYTES;
use table::{Frame, Header};

/// The value of every byte that cannot be decompressed. Zeros would look like the end of the records.
const DAMAGED: u8 = 0xff;

/// An open segment file, compressed or not.
pub(super) struct SegmentFile {
    /// The segment's original bytes.
    pub(super) file: Arc<dyn DiskFile>,
    /// The length of the file on disk, if the segment is compressed.
    pub(super) compressed_bytes: Option<u64>,
}

impl SegmentFile {
    /// Opens a segment and reads only its header. A file without a valid compressed header is returned as it is.
    pub(super) fn open(disk: &dyn Disk, path: &Path, cache: &Arc<FrameCache>) -> io::Result<Self> {
        let file = disk.open(path)?;
        let file_bytes = file.len()?;
        let mut sector = [0; SEGMENT_HEADER_BYTES as usize];
        if file_bytes >= SEGMENT_HEADER_BYTES {
            read_exact_at(file.as_ref(), 0, &mut sector)?;
        }
        let Some(header) = Header::decode(&sector) else { return Ok(Self { file, compressed_bytes: None }) };
        let file = Compressed { file, file_bytes, header, table: OnceLock::new(), cache: Arc::clone(cache) };
        Ok(Self { file: Arc::new(file), compressed_bytes: Some(file_bytes) })
    }
}

#[derive(Debug)]
struct Compressed {
    file: Arc<dyn DiskFile>,
    file_bytes: u64,
    header: Header,
    /// The frame table, loaded on the first read and dropped with the open file. It holds `None` if the table
    /// is damaged.
    table: OnceLock<Option<FrameTable>>,
    cache: Arc<FrameCache>,
}

impl Compressed {
    fn has_expected_length(&self) -> bool {
        self.file_bytes == self.header.file_bytes()
    }

    fn table(&self) -> io::Result<Option<&FrameTable>> {
        if let Some(table) = self.table.get() {
            return Ok(table.as_ref());
        }
        if !self.has_expected_length() {
            return Ok(None);
        }
        let mut bytes = vec![0; self.header.table_bytes()];
        read_exact_at(self.file.as_ref(), self.header.table_offset, &mut bytes)?;
        Ok(self.table.get_or_init(|| FrameTable::decode(&self.header, &bytes)).as_ref())
    }

    /// Returns the original bytes of a compressed frame, or `None` if it is damaged.
    fn decompressed(&self, frame: &Frame) -> io::Result<Option<Arc<Vec<u8>>>> {
        let key = (self.header.segment_number(), frame.start);
        if let Some(bytes) = self.cache.get(key) {
            return Ok(Some(bytes));
        }
        let mut stored = vec![0; frame.stored_bytes];
        read_exact_at(self.file.as_ref(), frame.stored_at, &mut stored)?;
        // The context is created here so that a lack of memory is not mistaken for damage.
        let mut context = zstd_safe::DCtx::try_create().ok_or(io::ErrorKind::OutOfMemory)?;
        // zstd never writes beyond this capacity, whatever size the frame claims to have.
        let mut bytes = Vec::with_capacity(frame.bytes);
        if context.decompress(&mut bytes, &stored) != Ok(frame.bytes) {
            return Ok(None);
        }
        let bytes = Arc::new(bytes);
        self.cache.insert(key, &bytes);
        Ok(Some(bytes))
    }
}

impl DiskFile for Compressed {
    /// Returns the original length. A truncated file reports its real length, which then differs from its header's.
    fn len(&self) -> io::Result<u64> {
        Ok(if self.has_expected_length() { self.header.segment_bytes() } else { self.file_bytes })
    }

    fn read_at(&self, offset: u64, into: &mut [u8]) -> io::Result<usize> {
        let remaining = self.len()?.saturating_sub(offset);
        let count = remaining.min(into.len() as u64) as usize;
        let into = &mut into[..count];
        if offset < SEGMENT_HEADER_BYTES {
            return Ok(copy(&self.header.original[offset as usize..], into));
        }
        let Some(table) = self.table()? else { return Ok(fill(into, DAMAGED)) };
        // The zeros after the last record are not stored.
        let Some(frame) = table.frame_at(offset) else { return Ok(fill(into, 0)) };
        let within = (offset - frame.start) as usize;
        let into = &mut into[..count.min(frame.bytes - within)];
        if frame.stored_bytes == frame.bytes {
            return self.file.read_at(frame.stored_at + within as u64, into);
        }
        Ok(match self.decompressed(&frame)? {
            Some(bytes) => copy(&bytes[within..], into),
            None => fill(into, DAMAGED),
        })
    }

    fn write_at(&self, _: u64, _: &[u8]) -> io::Result<usize> {
        Err(io::Error::new(io::ErrorKind::Unsupported, "a compressed journal file cannot be changed"))
    }

    fn sync_data(&self) -> io::Result<()> {
        self.file.sync_data()
    }

    fn sync_all(&self) -> io::Result<()> {
        self.file.sync_all()
    }
}

fn copy(from: &[u8], into: &mut [u8]) -> usize {
    let count = from.len().min(into.len());
    into[..count].copy_from_slice(&from[..count]);
    count
}

fn fill(into: &mut [u8], byte: u8) -> usize {
    into.fill(byte);
    into.len()
}
