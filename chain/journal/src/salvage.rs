//! Finds the intact records in a segment file that is damaged.
//!
//! An *identity* is a random value that is unique to a journal. Each segment's header has it.

use std::io;
use std::ops::ControlFlow;
use std::path::Path;
use std::sync::Arc;

use super::catalog::{Segment, StorageFormat};
use super::compressed::SegmentFile;
use super::disk::{Disk, DiskFile, read_exact_at};
use super::error::Error;
use super::format::{RecordHeader, SegmentHeader, array_at, is_zero};
use super::layout::{ALIGNMENT, RECORD_HEADER_BYTES, SEGMENT_HEADER_BYTES};
use super::owner::Owner;
use super::reader::{SCAN_WINDOW_BYTES, Slot, Window, payload, slot};
use super::resource_shortage::ResourceShortage;
use super::segments::segment_header;

/// Size of a page of the file system, in bytes.
pub(super) const PAGE_BYTES: u64 = 4096;

/// A callback between two steps of long work. It may sleep, or cancel the work.
pub(super) type Throttle<'a> = &'a mut dyn FnMut() -> ControlFlow<()>;

/// A callback that receives a record's offset, header and payload. It may cancel the walk.
type RecordVisitor<'a> = &'a mut dyn FnMut(u64, &RecordHeader, &[u8]) -> ControlFlow<()>;

/// The readable part of a segment's file.
#[derive(Debug)]
pub(super) struct SalvagedSegment {
    /// The open file, or `None` if it is missing.
    file: Option<Arc<dyn DiskFile>>,
    pub(super) segment: Segment,
}

impl SalvagedSegment {
    /// Opens the file of segment `number`, whatever its condition. Without an `identity`, the one in the file's
    /// header is used.
    pub(super) fn open(
        disk: &dyn Disk,
        path: &Path,
        owner: Owner,
        number: u64,
        identity: Option<[u8; 16]>,
    ) -> Result<Self, Error> {
        let opened = match SegmentFile::open(disk, path, &Arc::default()) {
            Ok(opened) => opened,
            Err(error) if !ResourceShortage::has_blocked_read(&error) => {
                return Ok(Self { file: None, segment: Segment::missing() });
            }
            Err(error) => return Err(Error::io("open", path)(error)),
        };
        let segment = match segment_header(opened.file.as_ref(), path, owner, number, None) {
            Ok(header) if identity.is_none_or(|own| own == header.identity) => {
                Segment::of(&header).stored_in(&opened)
            }
            Ok(_) | Err(Error::Corrupt { .. } | Error::Version { .. }) => {
                broken(&opened, owner, number, identity).map_err(Error::io("read", path))?
            }
            Err(error) => return Err(error),
        };
        Ok(Self { file: Some(opened.file), segment })
    }

    /// Views an open file as a segment.
    pub(super) fn of(file: Arc<dyn DiskFile>, segment: Segment) -> Self {
        Self { file: Some(file), segment }
    }

    /// Passes each intact record to `visit`, and skips what cannot be read. Returns whether everything after the last intact
    /// record could be read.
    pub(super) fn walk(&self, visit: RecordVisitor<'_>) -> io::Result<bool> {
        let Some(file) = self.file.as_deref() else { return Ok(false) };
        let mut is_readable = true;
        let mut window = Window::default();
        let mut offset = SEGMENT_HEADER_BYTES;
        while offset < self.segment.bytes {
            let next = match slot(&mut window, file, &self.segment, offset, SCAN_WINDOW_BYTES) {
                Ok(Slot::Record(header, record)) => {
                    if visit(offset, &header, payload(&header, record)).is_break() {
                        return Err(io::ErrorKind::Interrupted.into());
                    }
                    is_readable = true;
                    Ok(Some(offset + header.record_bytes()))
                }
                Ok(_) => next_record(file, &self.segment, offset + ALIGNMENT).map(|next| Some(next?.0)),
                Err(error) => Err(error),
            };
            offset = match next {
                Ok(next) => next.unwrap_or(self.segment.bytes),
                Err(error) if !ResourceShortage::has_blocked_read(&error) => {
                    is_readable = false;
                    (offset + 1).next_multiple_of(PAGE_BYTES)
                }
                Err(error) => return Err(error),
            };
        }
        Ok(is_readable)
    }

    /// Returns whether any record can be read and verified.
    pub(super) fn has_record(&self) -> bool {
        self.walk(&mut |_, _, _| ControlFlow::Break(()))
            .is_err_and(|error| error.kind() == io::ErrorKind::Interrupted)
    }

    /// Returns the kind and payload of the record at an offset that [`Self::walk`] has found.
    pub(super) fn read(&self, offset: u64) -> io::Result<(u8, Vec<u8>)> {
        let file = self.file.as_deref().ok_or(io::ErrorKind::NotFound)?;
        let mut window = Window::default();
        match slot(&mut window, file, &self.segment, offset, PAGE_BYTES as usize)? {
            Slot::Record(header, record) => Ok((header.kind, payload(&header, record).to_vec())),
            _ => Err(io::Error::new(io::ErrorKind::InvalidData, "a record that was intact has changed")),
        }
    }
}

/// Describes a segment whose header or length is wrong, so that its records can still be verified. Without an
/// `identity`, the remains of the header supply it.
pub(super) fn broken(
    opened: &SegmentFile,
    owner: Owner,
    number: u64,
    identity: Option<[u8; 16]>,
) -> io::Result<Segment> {
    let bytes = opened.file.len()?;
    if bytes < SEGMENT_HEADER_BYTES {
        return Ok(Segment::missing());
    }
    let mut sector = [0; SEGMENT_HEADER_BYTES as usize];
    read_exact_at(opened.file.as_ref(), 0, &mut sector)?;
    // A compressed file that is read without its header would show intact records at wrong offsets. A file counts as
    // uncompressed if its header lacks the fields of compression (bytes 128 to 176), or if it consists of whole pages.
    let has_plain_header = !is_zero(&sector) && is_zero(&sector[128..176]);
    if !has_plain_header && !bytes.is_multiple_of(PAGE_BYTES) {
        return Ok(Segment::missing());
    }
    // A segment's header has the identity at byte 40.
    let identity = identity.unwrap_or_else(|| array_at(&sector, 40));
    let header = SegmentHeader { number, bytes, first_sequence: 0, identity, owner };
    Ok(Segment { form: StorageFormat::Broken, ..Segment::of(&header) })
}

/// Returns the offset and header of the first intact record at or after `from`.
pub(super) fn next_record(
    file: &dyn DiskFile,
    segment: &Segment,
    from: u64,
) -> io::Result<Option<(u64, RecordHeader)>> {
    find_record(file, segment, from, |_| true)
}

/// Works like [`next_record`], but skips the records for which `is_wanted` returns `false`.
pub(super) fn find_record(
    file: &dyn DiskFile,
    segment: &Segment,
    from: u64,
    is_wanted: impl Fn(&RecordHeader) -> bool,
) -> io::Result<Option<(u64, RecordHeader)>> {
    let header_bytes = RECORD_HEADER_BYTES as usize;
    let mut at = from;
    let mut buffer = vec![0; SCAN_WINDOW_BYTES];
    while at + RECORD_HEADER_BYTES <= segment.bytes {
        let count = (segment.bytes - at).min(SCAN_WINDOW_BYTES as u64) as usize;
        let bytes = &mut buffer[..count];
        read_exact_at(file, at, bytes)?;
        let last_start = if is_zero(bytes) { 0 } else { count - header_bytes };
        for start in (0..=last_start).step_by(ALIGNMENT as usize) {
            if RecordHeader::decode(&segment.key, &bytes[start..start + header_bytes]).is_none() {
                continue;
            }
            let offset = at + start as u64;
            let mut window = Window::default();
            if let Slot::Record(header, _) = slot(&mut window, file, segment, offset, header_bytes)?
                && is_wanted(&header)
            {
                return Ok(Some((offset, header)));
            }
        }
        // The next window begins with the first offset that had no room for a header in this one.
        at += (count - header_bytes) as u64 / ALIGNMENT * ALIGNMENT + ALIGNMENT;
    }
    Ok(None)
}
