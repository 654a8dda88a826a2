//! Reading records: by position, and in order.

use std::collections::BTreeSet;
use std::io;
use std::path::PathBuf;
use std::sync::Arc;

use super::catalog::{Segment, Shared, Size, StorageFormat};
use super::disk::{DiskFile, read_exact_at};
use super::error::{Corruption, Error};
use super::format::{RecordHeader, SegmentHeader, is_zero, segment_path};
use super::layout::{ALIGNMENT, Position, RECORD_HEADER_BYTES, SEGMENT_HEADER_BYTES, segment_number};
use super::resource_shortage::ResourceShortage;

/// Bytes a [`Scan`] reads at once.
pub const SCAN_WINDOW_BYTES: usize = 256 * 1024;
/// Number of bytes that a single-record read fetches first. A longer record needs a second read.
const READ_WINDOW_BYTES: usize = 4 * 1024;

/// A read buffer that holds one range of a file.
#[derive(Debug, Default)]
pub(super) struct Window {
    buffer: Vec<u8>,
    start: u64,
    /// Set once a read has met lost data, after which the window no longer reads ahead.
    is_exact: bool,
}

impl Window {
    /// Returns `length` bytes at `offset`. If they are not buffered, it reads at least `chunk` bytes, but
    /// none at or after `limit`. The caller must ensure that `offset + length <= limit`.
    ///
    /// A truncation or an unreadable sector after the requested bytes causes no error.
    pub(super) fn bytes(
        &mut self,
        file: &dyn DiskFile,
        offset: u64,
        length: usize,
        chunk: usize,
        limit: u64,
    ) -> io::Result<&[u8]> {
        let held = self.start..self.start + self.buffer.len() as u64;
        if offset < held.start || offset + length as u64 > held.end {
            let ahead = (length.max(chunk) as u64).min(limit - offset) as usize;
            let count = if self.is_exact { length } else { ahead };
            if count > self.buffer.len() {
                // The allocator provides the zeros. `resize` would write them one by one in a debug build.
                self.buffer = vec![0; count];
            }
            self.buffer.truncate(count);
            self.start = offset;
            if let Err(error) = read_exact_at(file, offset, &mut self.buffer) {
                self.buffer.clear();
                if count > length && !ResourceShortage::has_blocked_read(&error) {
                    self.is_exact = true;
                    return self.bytes(file, offset, length, chunk, limit);
                }
                return Err(error);
            }
        }
        Ok(&self.buffer[(offset - self.start) as usize..][..length])
    }
}

/// The result of reading a record at an offset of a journal segment.
#[derive(Debug)]
pub(super) enum Slot<'a> {
    /// An undamaged record: header, payload and padding.
    Record(RecordHeader, &'a [u8]),
    /// Zeros where a header would be, or too few bytes for one.
    Empty,
    /// Bytes that are neither a valid record header nor zeros.
    BadHeader,
    /// A header whose record is damaged, or too long for the segment.
    BadRecord(RecordHeader),
}

/// Reads and classifies the bytes at `offset` of a segment. `chunk` is the number of bytes to read ahead.
pub(super) fn slot<'a>(
    window: &'a mut Window,
    file: &dyn DiskFile,
    segment: &Segment,
    offset: u64,
    chunk: usize,
) -> io::Result<Slot<'a>> {
    let room = segment.bytes.saturating_sub(offset);
    if room < RECORD_HEADER_BYTES {
        return Ok(Slot::Empty);
    }
    let bytes = window.bytes(file, offset, RECORD_HEADER_BYTES as usize, chunk, segment.bytes)?;
    let Some(header) = RecordHeader::decode(&segment.key, bytes) else {
        return Ok(if is_zero(bytes) { Slot::Empty } else { Slot::BadHeader });
    };
    if header.record_bytes() > room {
        return Ok(Slot::BadRecord(header));
    }
    let record = window.bytes(file, offset, header.record_bytes() as usize, chunk, segment.bytes)?;
    Ok(if header.verifies(&segment.key, record) {
        Slot::Record(header, record)
    } else {
        Slot::BadRecord(header)
    })
}

/// Reads a journal beside its writer. Cheap to clone, usable from any thread.
#[derive(Debug, Clone)]
pub struct Reader {
    pub(super) shared: Arc<Shared>,
}

/// A journal record, as a [`Scan`] returns it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Entry {
    /// The record's position in the journal.
    pub position: Position,
    /// The record's sequence number, which counts from 1 through the whole journal.
    pub sequence: u64,
    /// The kind that was passed to `append`.
    pub kind: u8,
    /// The payload that was passed to `append`.
    pub payload: Vec<u8>,
}

impl Entry {
    /// Copies the payload out of `record`, which holds the whole record that starts with `header`.
    pub(super) fn new(position: Position, header: &RecordHeader, record: &[u8]) -> Self {
        Self {
            position,
            sequence: header.sequence,
            kind: header.kind,
            payload: payload(header, record).to_vec(),
        }
    }
}

impl Reader {
    /// Returns the kind and payload of the record at a position, whether or not it is durable yet.
    ///
    /// # Errors
    /// Returns [`Error::Pruned`], [`Error::OutOfRange`], [`Error::Corrupt`], [`Error::Io`] or
    /// [`Error::Poisoned`]. A position that the journal never returned can also cause `Corrupt`.
    pub fn read(&self, position: Position) -> Result<(u8, Vec<u8>), Error> {
        self.read_record(position).inspect_err(|error| self.shared.note_damage(position.segment, error))
    }

    fn read_record(&self, position: Position) -> Result<(u8, Vec<u8>), Error> {
        self.shared.check_poison()?;
        let end = self.shared.end();
        let aligned = position.offset.is_multiple_of(ALIGNMENT) && position.offset >= SEGMENT_HEADER_BYTES;
        if !aligned || position >= end {
            return Err(Error::OutOfRange { position, end });
        }
        let (segment, _) = self.shared.segment(position)?;
        let path = segment_path(&self.shared.dir, position.segment);
        if position.offset >= segment.bytes {
            return Err(match segment.form {
                StorageFormat::Broken => Error::corrupt(&path, position.offset, Corruption::MissingRecord),
                _ => Error::OutOfRange { position, end },
            });
        }
        let file = self.shared.file(position.segment)?;
        let mut window = Window::default();
        let found = slot(&mut window, file.as_ref(), &segment, position.offset, READ_WINDOW_BYTES)
            .map_err(Error::io("read", &path))?;
        let damage = match found {
            Slot::Record(header, record) => return Ok((header.kind, payload(&header, record).to_vec())),
            Slot::Empty => Corruption::MissingRecord,
            Slot::BadHeader => Corruption::RecordHeader,
            Slot::BadRecord(_) => Corruption::RecordPayload,
        };
        Err(Error::corrupt(&path, position.offset, damage))
    }

    /// Iterates over the records from `from` to the journal's current end. `from` must be a record's
    /// position, or come from [`first`](Self::first) or [`end`](Self::end). If it was pruned, the first item
    /// is [`Error::Pruned`].
    #[must_use]
    pub fn scan(&self, from: Position) -> Scan {
        Scan {
            end: self.shared.end(),
            shared: Arc::clone(&self.shared),
            at: from,
            from,
            sequence: None,
            open: None,
            window: Window::default(),
            failed: false,
        }
    }

    /// Returns the position of the first record that has not been pruned.
    #[must_use]
    pub fn first(&self) -> Position {
        self.shared.first()
    }

    /// Returns the position just after the last record.
    #[must_use]
    pub fn end(&self) -> Position {
        self.shared.end()
    }

    /// Returns the size of the journal's files. This call does no I/O.
    #[must_use]
    pub fn size(&self) -> Size {
        let catalog = self.shared.catalog.read();
        let mut size = Size::default();
        for segment in catalog.segments.values() {
            size.disk_bytes += segment.disk_bytes();
            size.uncompressed_bytes += segment.bytes;
            if segment.is_compressed() {
                size.compressed_segments += 1;
                size.compressed_bytes += segment.disk_bytes();
            }
        }
        size
    }

    /// Returns the uncompressed bytes between a position and the journal's end, including the unused ends of closed
    /// segments. This call does no I/O.
    #[must_use]
    pub fn bytes_since(&self, from: Position) -> u64 {
        let catalog = self.shared.catalog.read();
        let closed = catalog.segments.range(from.segment.min(catalog.end.segment)..catalog.end.segment);
        let closed_bytes: u64 = closed.map(|(_, segment)| segment.bytes).sum();
        (closed_bytes + catalog.end.offset).saturating_sub(from.offset)
    }

    /// Returns whether the record at a position lies in a compressed segment.
    #[must_use]
    pub fn is_compressed(&self, position: Position) -> bool {
        self.shared.segment(position).is_ok_and(|(segment, _)| segment.is_compressed())
    }

    /// Returns the segments in which opening, a read or a scan has found damage that is not repaired yet, in
    /// ascending order. This call does no I/O.
    #[must_use]
    pub fn damaged_segments(&self) -> Vec<u64> {
        let first = self.first().segment;
        let mut damaged = self.shared.damaged.lock();
        damaged.retain(|number| *number >= first);
        damaged.iter().copied().collect()
    }

    /// Adds the segments whose files were deleted to [`Self::damaged_segments`], because reads of an open file do not
    /// notice that. It does nothing while a segment is pruned or replaced, or if the directory cannot be listed.
    pub fn mark_missing_files(&self) {
        // The lock `names` is held while a segment's file is removed or replaced.
        let Some(_names) = self.shared.names.try_lock() else { return };
        // This comes before the listing, because the writer creates a file before it publishes the segment.
        let expected = self.first().segment..=self.end().segment;
        let names = match self.shared.disk.list(&self.shared.dir) {
            Ok(names) => names,
            Err(error) if error.kind() == io::ErrorKind::NotFound => Vec::new(),
            Err(_) => return,
        };
        let present: BTreeSet<u64> = names.iter().filter_map(|name| segment_number(name)).collect();
        self.shared.damaged.lock().extend(expected.filter(|number| !present.contains(number)));
    }

    /// Declares that the journal should start at segment `first`. The absent segments from there on then count as
    /// damaged, whereas the journal alone cannot tell them from pruned ones.
    pub fn expect_from(&self, first: u64) {
        let _names = self.shared.names.lock();
        for number in (first.max(1)..self.first().segment).rev() {
            self.shared.replace(number, Segment::missing());
            self.shared.damaged.lock().insert(number);
        }
    }

    /// Opens a segment's file again, verifies its header and all its records, and updates
    /// [`Self::damaged_segments`] with the outcome. Returns the sequence number that follows its last record.
    ///
    /// # Errors
    /// Returns the first damage, or fails like [`Self::read`].
    pub fn check_segment(&self, number: u64) -> Result<u64, Error> {
        self.shared.close(number);
        let checked = self.check_header(number).and_then(|first_sequence| {
            let mut scan = self.scan(Position::start_of(number));
            scan.end = scan.end.min(Position::start_of(number + 1));
            scan.try_fold(first_sequence, |_, entry| entry.map(|entry| entry.sequence + 1))
        });
        match &checked {
            Ok(_) => drop(self.shared.damaged.lock().remove(&number)),
            Err(error) => self.shared.note_damage(number, error),
        }
        checked
    }

    /// Compares a segment's file with what opening found, and returns its first sequence number.
    pub(super) fn check_header(&self, number: u64) -> Result<u64, Error> {
        let (segment, _) = self.shared.segment(Position::start_of(number))?;
        let file = self.shared.file(number)?;
        let path = segment_path(&self.shared.dir, number);
        let mut sector = [0; SEGMENT_HEADER_BYTES as usize];
        let bytes = read_exact_at(file.as_ref(), 0, &mut sector).and_then(|()| file.len());
        let bytes = bytes.map_err(Error::io("read", &path))?;
        let found = SegmentHeader::decode(&path, &sector).map(|header| Segment::of(&header));
        if found.ok() != Some(Segment { form: StorageFormat::Plain, ..segment }) {
            return Err(Error::corrupt(&path, 0, Corruption::SegmentHeader));
        }
        if bytes != segment.bytes {
            return Err(Error::corrupt(&path, bytes, Corruption::SegmentLength));
        }
        Ok(segment.first_sequence)
    }
}

pub(super) fn payload<'a>(header: &RecordHeader, record: &'a [u8]) -> &'a [u8] {
    &record[RECORD_HEADER_BYTES as usize..][..header.length as usize]
}

/// Iterator over records in order; ends at the first error.
#[derive(Debug)]
pub struct Scan {
    shared: Arc<Shared>,
    at: Position,
    from: Position,
    end: Position,
    /// Sequence number the next record must have, once known.
    sequence: Option<u64>,
    open: Option<OpenSegment>,
    window: Window,
    failed: bool,
}

#[derive(Debug, Clone)]
struct OpenSegment {
    number: u64,
    path: PathBuf,
    file: Arc<dyn DiskFile>,
    segment: Segment,
    next: Option<Segment>,
}

impl Scan {
    fn step(&mut self) -> Result<Option<Entry>, Error> {
        self.shared.check_poison()?;
        while self.at < self.end {
            let open = self.open_segment()?;
            let found =
                slot(&mut self.window, open.file.as_ref(), &open.segment, self.at.offset, SCAN_WINDOW_BYTES)
                    .map_err(Error::io("read", &open.path))?;
            let damage = match found {
                Slot::Record(header, record) if self.sequence.is_none_or(|next| next == header.sequence) => {
                    let position = self.at;
                    self.sequence = Some(header.sequence + 1);
                    self.at.offset += header.record_bytes();
                    if position < self.from {
                        continue;
                    }
                    return Ok(Some(Entry::new(position, &header, record)));
                }
                Slot::Record(..) => Corruption::Sequence,
                Slot::Empty => match open.next {
                    Some(next)
                        if self.sequence == Some(next.first_sequence)
                            || next.form == StorageFormat::Broken =>
                    {
                        self.at = Position::start_of(self.at.segment + 1);
                        continue;
                    }
                    // The scan starts at the end of a closed segment, or at lost records. To tell which, it reads the
                    // segment from its start, and skips the records before `from`.
                    Some(_) if self.sequence.is_none() => {
                        self.at = Position::start_of(self.at.segment);
                        self.sequence = Some(open.segment.first_sequence);
                        continue;
                    }
                    _ => Corruption::MissingRecord,
                },
                Slot::BadHeader => Corruption::RecordHeader,
                Slot::BadRecord(_) => Corruption::RecordPayload,
            };
            return Err(Error::corrupt(&open.path, self.at.offset, damage));
        }
        Ok(None)
    }

    /// Opens the segment that contains the position `self.at`.
    fn open_segment(&mut self) -> Result<OpenSegment, Error> {
        if let Some(open) = self.open.as_ref().filter(|open| open.number == self.at.segment) {
            return Ok(open.clone());
        }
        let (segment, next) = self.shared.segment(self.at)?;
        let path = segment_path(&self.shared.dir, self.at.segment);
        if segment.form == StorageFormat::Broken {
            let what =
                if segment.bytes == 0 { Corruption::MissingSegment } else { Corruption::SegmentHeader };
            return Err(Error::corrupt(&path, 0, what));
        }
        let open = OpenSegment {
            number: self.at.segment,
            path,
            file: self.shared.file(self.at.segment)?,
            segment,
            next,
        };
        if self.at.offset == SEGMENT_HEADER_BYTES {
            // The first record of a segment has the number its header says, whatever came before.
            if self.sequence.is_some_and(|next| next != segment.first_sequence) {
                return Err(Error::corrupt(&open.path, 0, Corruption::Sequence));
            }
            self.sequence = Some(segment.first_sequence);
        }
        self.window = Window::default();
        self.open = Some(open.clone());
        Ok(open)
    }
}

impl Iterator for Scan {
    type Item = Result<Entry, Error>;

    fn next(&mut self) -> Option<Self::Item> {
        if self.failed {
            return None;
        }
        let item =
            self.step().inspect_err(|error| self.shared.note_damage(self.at.segment, error)).transpose();
        self.failed = matches!(item, None | Some(Err(_)));
        item
    }
}
