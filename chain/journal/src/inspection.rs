//! Scans a journal's files without changing them, and reports every intact record and all damage.

use std::collections::{BTreeMap, VecDeque};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::catalog::{Catalog, Segment, Shared};
use super::compressed::SegmentFile;
use super::disk::{Disk, DiskLock};
use super::error::{Corruption, Error};
use super::format::{SegmentHeader, segment_path};
use super::layout::{ALIGNMENT, Position, SEGMENT_HEADER_BYTES, segment_numbers};
use super::owner::Owner;
use super::reader::{Entry, Reader, SCAN_WINDOW_BYTES, Slot, Window, slot};
use super::recovery::{Tail, TornTail, lock};
use super::salvage::{broken, next_record};
use super::segments::{is_unfinished, missing_successor, segment_header};

/// One result of a [`DamageScan`], the read-only scan for damage through a journal.
#[derive(Debug)]
pub enum ScanItem {
    /// An intact record.
    Record(Entry),
    /// Damaged data. The scan continues after it.
    Damaged(Error),
    /// An unsynced tail that opening the journal would discard. It does not count as damage.
    Torn(TornTail),
}

/// A read-only scan that holds a journal's lock and visits its records in order, continuing past damage.
///
/// [`Journal::open`](super::Journal::open) clears the unsynced tail and stops at the first damage. This scan
/// changes nothing and reports all damage.
#[derive(derive_more::Debug)]
#[debug("DamageScan {{ dir: {:?}, done: {done} }}", reader.shared.dir)]
pub struct DamageScan {
    reader: Reader,
    parts: VecDeque<Part>,
    bytes: u64,
    /// Total size of the segments that have been scanned completely, in bytes.
    done: u64,
    offset: u64,
    /// The sequence number that the next record should have, or `None` if damage has made it unknown.
    sequence: Option<u64>,
    /// Whether damage has already been reported for the current segment.
    is_reported: bool,
    /// Whether the errors of the current segment's header have been queued.
    entered: bool,
    /// The results that the iterator has yet to return.
    waiting: VecDeque<ScanItem>,
    window: Window,
    _lock: DiskLock,
}

/// A segment to scan, with the results of checking its header.
struct Part {
    number: u64,
    path: PathBuf,
    segment: Segment,
    /// The first sequence number according to the segment's header, or `None` if the header is damaged.
    first_sequence: Option<u64>,
    /// The errors that concern the segment file as a whole.
    damage: Vec<Error>,
    /// For the last segment only, the offset at which its records end, or the error from looking for that
    /// offset.
    tail: Option<Result<u64, Error>>,
}

impl DamageScan {
    /// Locks the existing journal of `owner` in `dir`, and reads its segment headers.
    ///
    /// # Errors
    /// Returns [`Error::Locked`] or [`Error::Version`], or [`Error::Io`] if the directory cannot be read.
    pub fn open(disk: Arc<dyn Disk>, dir: &Path, owner: Owner) -> Result<Self, Error> {
        Self::holding(lock(disk.as_ref(), dir)?, disk, dir, owner)
    }

    /// Opens a reader, without taking the lock, on a journal that another process may be writing. It reads up
    /// to the journal's current end. A record that is being written may appear damaged.
    ///
    /// # Errors
    /// Fails like [`Self::open`], except that it never returns `Error::Locked`.
    pub fn open_unlocked(disk: Arc<dyn Disk>, dir: &Path, owner: Owner) -> Result<Reader, Error> {
        Ok(Self::holding(DiskLock { file: None }, disk, dir, owner)?.reader)
    }

    fn holding(lock: DiskLock, disk: Arc<dyn Disk>, dir: &Path, owner: Owner) -> Result<Self, Error> {
        let parts = parts(disk.as_ref(), dir, owner)?;
        let segments: BTreeMap<_, _> = parts.iter().map(|part| (part.number, part.segment)).collect();
        let end = parts.back().map_or(Position::default(), |part| Position {
            segment: part.number,
            offset: match part.tail {
                Some(Ok(offset)) => offset,
                _ => part.segment.bytes,
            },
        });
        let bytes = parts.iter().map(|part| part.segment.bytes).sum();
        let shared = Arc::new(Shared::new(disk, dir, Catalog { segments, end }));
        Ok(Self {
            reader: Reader { shared },
            parts,
            bytes,
            done: 0,
            offset: SEGMENT_HEADER_BYTES,
            sequence: None,
            is_reported: false,
            entered: false,
            waiting: VecDeque::new(),
            window: Window::default(),
            _lock: lock,
        })
    }

    /// Returns a reader for single records at any position, independent of the scan's progress.
    #[must_use]
    pub fn reader(&self) -> Reader {
        self.reader.clone()
    }

    /// Returns the number of segments.
    #[must_use]
    pub fn segments(&self) -> usize {
        self.reader.shared.catalog.read().segments.len()
    }

    /// Returns the uncompressed size of all segments, including preallocated bytes. [`Reader::size`] has the size on disk.
    #[must_use]
    pub const fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Returns the number of bytes scanned so far.
    #[must_use]
    pub fn done(&self) -> u64 {
        if self.parts.is_empty() { self.bytes } else { self.done + self.offset }
    }

    /// Returns the path of the segment file that contains a position.
    #[must_use]
    pub fn path(&self, position: Position) -> PathBuf {
        segment_path(&self.reader.shared.dir, position.segment)
    }

    /// Advances the scan by one step in the current segment. Returns `None` if the step has nothing to report
    /// directly.
    fn step(&mut self) -> Result<Option<ScanItem>, Error> {
        let Some(part) = self.parts.front_mut() else { return Ok(None) };
        if !self.entered {
            self.entered = true;
            self.is_reported = !part.damage.is_empty();
            self.waiting.extend(part.damage.drain(..).map(ScanItem::Damaged));
            self.sequence = part.first_sequence.or(self.sequence);
            return Ok(None);
        }
        if matches!(part.tail, Some(Ok(end)) if self.offset >= end) {
            return self.leave();
        }
        let file = self.reader.shared.file(part.number)?;
        let segment = part.segment;
        let at = self.offset;
        let found = slot(&mut self.window, file.as_ref(), &segment, at, SCAN_WINDOW_BYTES)
            .map_err(Error::io("read", &part.path))?;
        let (damage, next) = match found {
            Slot::Record(header, record) => {
                let entry = Entry::new(Position { segment: part.number, offset: at }, &header, record);
                let expected = self.sequence.replace(header.sequence + 1);
                self.offset += header.record_bytes();
                if let Some(wrong) = misplaced(expected, header.sequence) {
                    self.is_reported = true;
                    self.waiting.push_back(ScanItem::Damaged(Error::corrupt(&part.path, at, wrong)));
                }
                self.waiting.push_back(ScanItem::Record(entry));
                return Ok(None);
            }
            Slot::Empty => (Corruption::MissingRecord, None),
            Slot::BadHeader => (Corruption::RecordHeader, None),
            Slot::BadRecord(header) => {
                let end = at + header.record_bytes();
                (Corruption::RecordPayload, (end <= segment.bytes).then_some((end, header.sequence)))
            }
        };
        let empty = damage == Corruption::MissingRecord;
        let path = part.path.clone();
        if let Some((end, sequence)) = next {
            (self.offset, self.sequence) = (end, Some(sequence + 1));
        } else if let Some((offset, _)) =
            next_record(file.as_ref(), &segment, at + ALIGNMENT).map_err(Error::io("read", &path))?
        {
            (self.offset, self.sequence) = (offset, None);
        } else if empty {
            return self.leave();
        } else {
            (self.offset, self.sequence) = (segment.bytes, None);
        }
        self.is_reported = true;
        Ok(Some(ScanItem::Damaged(Error::corrupt(&path, at, damage))))
    }

    /// Moves to the start of the next segment, and returns the one that was current.
    fn pop_part(&mut self) -> Option<Part> {
        self.offset = SEGMENT_HEADER_BYTES;
        self.window = Window::default();
        self.entered = false;
        self.parts.pop_front().inspect(|part| self.done += part.segment.bytes)
    }

    /// Finishes the current segment and moves to the next one. Reports any problem at the segment's end.
    fn leave(&mut self) -> Result<Option<ScanItem>, Error> {
        let at = self.offset;
        let Some(part) = self.pop_part() else { return Ok(None) };
        match part.tail {
            // Opening the journal would fail with this error, and the scan has not reported it yet.
            Some(Err(error)) if !self.is_reported => return Ok(Some(ScanItem::Damaged(error))),
            Some(Ok(end)) => {
                let file = self.reader.shared.file(part.number)?;
                let bytes = Tail { path: part.path, file: file.as_ref(), segment: part.segment }
                    .written_after(end)?;
                let position = Position { segment: part.number, offset: end };
                return Ok((bytes > 0).then_some(ScanItem::Torn(TornTail { position, bytes })));
            }
            _ => {}
        }
        // A missing segment is reported together with the segment that follows it.
        let next = self.parts.front().filter(|next| next.number == part.number + 1);
        let follows = next.and_then(|next| next.first_sequence);
        match (self.sequence, follows) {
            (Some(own), Some(next)) if own != next && !self.is_reported => {
                Ok(Some(ScanItem::Damaged(Error::corrupt(&part.path, at, Corruption::MissingRecord))))
            }
            _ => Ok(None),
        }
    }
}

impl Iterator for DamageScan {
    type Item = ScanItem;

    fn next(&mut self) -> Option<ScanItem> {
        loop {
            if let Some(found) = self.waiting.pop_front() {
                return Some(found);
            }
            self.parts.front()?;
            match self.step() {
                Ok(Some(found)) => return Some(found),
                Ok(None) => {}
                Err(error) => {
                    // Skip the rest of a file that cannot be read.
                    (self.is_reported, self.sequence) = (true, None);
                    self.pop_part();
                    return Some(ScanItem::Damaged(error));
                }
            }
        }
    }
}

fn misplaced(expected: Option<u64>, found: u64) -> Option<Corruption> {
    match expected {
        Some(expected) if found > expected => Some(Corruption::MissingRecord),
        Some(expected) if found < expected => Some(Corruption::Sequence),
        _ => None,
    }
}

/// Lists all segments in order, each with the errors found in its header.
fn parts(disk: &dyn Disk, dir: &Path, owner: Owner) -> Result<VecDeque<Part>, Error> {
    let names = disk.list(dir).map_err(Error::io("list", dir))?;
    let numbers = segment_numbers(&names);
    let mut parts: VecDeque<Part> = VecDeque::new();
    let mut before: Option<SegmentHeader> = None;
    let mut last = None;
    for (index, number) in numbers.iter().enumerate() {
        let path = segment_path(dir, *number);
        let is_last = index + 1 == numbers.len();
        let mut damage = Vec::new();
        if let Some(missing) = last.map(|last| last + 1).filter(|missing| missing != number) {
            let path = segment_path(dir, missing);
            damage.push(Error::corrupt(&path, 0, Corruption::MissingSegment));
        }
        last = Some(*number);
        let opened = SegmentFile::open(disk, &path, &Arc::default()).map_err(Error::io("open", &path))?;
        let file = &opened.file;
        if is_last && is_unfinished(file.as_ref(), &path)? {
            break;
        }
        let mut part = match segment_header(file.as_ref(), &path, owner, *number, before.as_ref()) {
            Ok(header) => {
                let segment = Segment::of(&header);
                let first_sequence = Some(header.first_sequence);
                before = Some(header);
                Part { number: *number, path, segment, first_sequence, damage, tail: None }
            }
            Err(error @ Error::Version { .. }) => return Err(error),
            Err(error) => {
                damage.push(error);
                let identity = before.as_ref().map(|before| before.identity);
                let segment = broken(&opened, owner, *number, identity).map_err(Error::io("read", &path))?;
                let segment = Segment { first_sequence: 1, ..segment };
                Part { number: *number, path, segment, first_sequence: None, damage, tail: None }
            }
        };
        part.segment = part.segment.stored_in(&opened);
        if is_last && part.first_sequence.is_some() && !part.segment.is_compressed() {
            let tail = Tail { path: part.path.clone(), file: file.as_ref(), segment: part.segment };
            part.tail = Some(tail.examine().map(|examined| examined.offset));
        }
        parts.push_back(part);
    }
    if let Some(last) = parts.back_mut().filter(|last| last.segment.is_compressed()) {
        last.damage.push(missing_successor(dir, last.number));
    }
    Ok(parts)
}
