//! Crash recovery. Opening a journal clears its torn tail, the unsynced records that a crash left incomplete, and
//! distinguishes that tail from corruption.

use std::collections::{BTreeMap, VecDeque};
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::catalog::{Catalog, Segment, Shared, StorageFormat};
use super::compressed::SegmentFile;
use super::disk::{Disk, DiskFile, DiskLock, read_exact_at, write_all_at};
use super::error::{Corruption, Error};
use super::format::{
    LOCK_NAME, REPAIR_NAME, RESTORE_NAME, SegmentHeader, TEMPORARY_NAME, is_zero, segment_path,
};
use super::layout::{
    ALIGNMENT, Position, RECORD_HEADER_BYTES, SECTOR_BYTES, SEGMENT_HEADER_BYTES, segment_numbers,
};
use super::owner::Owner;
use super::reader::{SCAN_WINDOW_BYTES, Slot, Window, slot};
use super::salvage::{SalvagedSegment, find_record, next_record};
use super::segments::{is_unfinished, make_segment, missing_successor, segment_header};

/// The state in which a journal was found when it was opened.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Recovered {
    /// The position of the first record, if there is one. A scan from here returns all records.
    pub first: Position,
    /// The position just after the last record.
    pub end: Position,
    /// Number of records that the journal has ever held, including pruned ones and excluding a discarded
    /// tail.
    pub records: u64,
    /// Unsynced bytes that were discarded.
    pub torn_tail: Option<TornTail>,
}

/// The unsynced tail that a crash left and opening discarded. Nothing in it was ever acknowledged, unless the disk has
/// replaced the last synced records with zeros, which looks the same.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TornTail {
    /// The position of the first incomplete record, or offset 0 of a last segment that was removed as unfinished.
    pub position: Position,
    /// Number of bytes from `position` to the last non-zero byte, or the length of the removed segment.
    pub bytes: u64,
}

/// The recovered state from which the journal's writer continues.
pub(super) struct Opened {
    pub(super) shared: Arc<Shared>,
    pub(super) identity: [u8; 16],
    pub(super) file: Arc<dyn DiskFile>,
    pub(super) segment: Segment,
}

/// The reaction of opening a journal to damage.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum OnDamage {
    Fail,
    /// Record the damaged segments, and fail only if the journal's end cannot be found.
    Note,
}

/// Takes the lock of a journal's directory.
pub(super) fn lock(disk: &dyn Disk, dir: &Path) -> Result<DiskLock, Error> {
    disk.lock(&dir.join(LOCK_NAME)).map_err(|source| match source.kind() {
        std::io::ErrorKind::WouldBlock => Error::Locked { path: dir.to_path_buf() },
        _ => Error::io("lock", dir)(source),
    })
}

/// Locks the directory, checks all segment headers, and clears a torn tail.
pub(super) fn open(
    disk: Arc<dyn Disk>,
    dir: &Path,
    owner: Owner,
    segment_bytes: u64,
    on_damage: OnDamage,
) -> Result<(Opened, Recovered, DiskLock), Error> {
    disk.create_dir_all(dir).map_err(Error::io("create", dir))?;
    let lock = lock(disk.as_ref(), dir)?;
    let (numbers, removed) = finished_segments(disk.as_ref(), dir)?;
    let mut segments = BTreeMap::new();
    let last = match on_damage {
        OnDamage::Fail => load_segments(disk.as_ref(), dir, owner, &numbers, &mut segments)?,
        OnDamage::Note => load_salvage(disk.as_ref(), dir, owner, &numbers, &mut segments, segment_bytes)?,
    };
    let header = match last {
        Some(header) => header,
        None => {
            let identity = disk.fresh_identity().map_err(Error::io("read randomness for", dir))?;
            let header =
                SegmentHeader { number: 1, bytes: segment_bytes, first_sequence: 1, identity, owner };
            make_segment(disk.as_ref(), dir, &header)?;
            header
        }
    };
    let path = segment_path(dir, header.number);
    let file = disk.open(&path).map_err(Error::io("open", &path))?;
    let segment = Segment::of(&header);
    let records = SalvagedSegment::of(Arc::clone(&file), segment);
    let tail = Tail { path, file: file.as_ref(), segment }.recover(on_damage, &records)?;
    // A killed process may have created the last segment without syncing its name.
    disk.sync_dir(dir).map_err(Error::io("sync", dir))?;

    let end = Position { segment: header.number, offset: tail.offset };
    let torn_tail =
        (tail.discarded > 0).then_some(TornTail { position: end, bytes: tail.discarded }).or(removed);
    segments.insert(header.number, segment);
    let first = segments.keys().next().map_or(end, |number| Position::start_of(*number));
    // Only the next header shows whether a segment has lost its last records, so that segment is suspect too.
    let broken = segments.iter().filter(|(_, segment)| segment.form == StorageFormat::Broken);
    let mut damaged: Vec<_> = broken.flat_map(|(number, _)| [number - 1, *number]).collect();
    damaged.extend(tail.is_damaged.then_some(header.number));
    let shared = Arc::new(Shared::new(disk, dir, Catalog { segments, end }));
    shared.damaged.lock().extend(damaged);
    let opened = Opened { shared, identity: header.identity, file, segment };
    Ok((opened, Recovered { first, end, records: tail.next_sequence - 1, torn_tail }, lock))
}

/// Removes the files that a crash left unfinished. Returns the numbers of the remaining segments in ascending order, and
/// the segment that was removed, if any.
fn finished_segments(disk: &dyn Disk, dir: &Path) -> Result<(Vec<u64>, Option<TornTail>), Error> {
    let names = disk.list(dir).map_err(Error::io("list", dir))?;
    for name in
        names.iter().filter(|name| [TEMPORARY_NAME, REPAIR_NAME, RESTORE_NAME].contains(&name.as_str()))
    {
        let path = dir.join(name);
        disk.remove(&path).map_err(Error::io("remove", &path))?;
    }
    let mut numbers = segment_numbers(&names);
    // A segment is created only after its predecessor, so one that follows a gap is evidence of that gap.
    let Some(last) = numbers.last().filter(|last| numbers.len() == 1 || numbers.contains(&(**last - 1)))
    else {
        return Ok((numbers, None));
    };
    let path = segment_path(dir, *last);
    let opened = SegmentFile::open(disk, &path, &Arc::default()).map_err(Error::io("open", &path))?;
    if !is_unfinished(opened.file.as_ref(), &path)? {
        return Ok((numbers, None));
    }
    let position = Position { segment: *last, offset: 0 };
    let bytes = opened.file.len().map_err(Error::io("stat", &path))?;
    disk.remove(&path).map_err(Error::io("remove", &path))?;
    disk.sync_dir(dir).map_err(Error::io("sync", dir))?;
    numbers.pop();
    Ok((numbers, Some(TornTail { position, bytes })))
}

/// Adds all segments to `segments`, and returns the last one's header.
fn load_segments(
    disk: &dyn Disk,
    dir: &Path,
    owner: Owner,
    numbers: &[u64],
    segments: &mut BTreeMap<u64, Segment>,
) -> Result<Option<SegmentHeader>, Error> {
    let mut last: Option<SegmentHeader> = None;
    for number in numbers {
        let path = segment_path(dir, *number);
        if let Some(before) = &last
            && before.number + 1 != *number
        {
            let missing = segment_path(dir, before.number + 1);
            return Err(Error::corrupt(&missing, 0, Corruption::MissingSegment));
        }
        let opened = SegmentFile::open(disk, &path, &Arc::default()).map_err(Error::io("open", &path))?;
        let header = segment_header(opened.file.as_ref(), &path, owner, *number, last.as_ref())?;
        segments.insert(*number, Segment::of(&header).stored_in(&opened));
        last = Some(header);
    }
    match segments.last_key_value() {
        Some((number, segment)) if segment.is_compressed() => Err(missing_successor(dir, *number)),
        _ => Ok(last),
    }
}

/// Loads the segments like [`load_segments`], but only the last one must exist and have an intact header. If that
/// one is compressed, its lost successor is replaced with an empty segment of `segment_bytes`.
fn load_salvage(
    disk: &dyn Disk,
    dir: &Path,
    owner: Owner,
    numbers: &[u64],
    segments: &mut BTreeMap<u64, Segment>,
    segment_bytes: u64,
) -> Result<Option<SegmentHeader>, Error> {
    let Some((first, last)) = numbers.first().zip(numbers.last()) else { return Ok(None) };
    let path = segment_path(dir, *last);
    let opened = SegmentFile::open(disk, &path, &Arc::default()).map_err(Error::io("open", &path))?;
    let header = match segment_header(opened.file.as_ref(), &path, owner, *last, None) {
        // A flipped bit can look like another version.
        Err(Error::Version { .. }) => return Err(Error::corrupt(&path, 0, Corruption::SegmentHeader)),
        header => header?,
    };
    for number in *first..*last {
        let salvaged =
            SalvagedSegment::open(disk, &segment_path(dir, number), owner, number, Some(header.identity))?;
        segments.insert(number, salvaged.segment);
    }
    let segment = Segment::of(&header).stored_in(&opened);
    if !segment.is_compressed() {
        return Ok(Some(header));
    }
    segments.insert(*last, segment);
    let mut successor = SegmentHeader { number: last + 1, bytes: segment_bytes, ..header };
    let walked = SalvagedSegment::of(opened.file, segment).walk(&mut |_, record, _| {
        successor.first_sequence = record.sequence + 1;
        ControlFlow::Continue(())
    });
    walked.map_err(Error::io("read", &path))?;
    make_segment(disk, dir, &successor)?;
    Ok(Some(successor))
}

/// The last segment of a journal, during recovery or inspection.
pub(super) struct Tail<'a> {
    pub(super) path: PathBuf,
    pub(super) file: &'a dyn DiskFile,
    pub(super) segment: Segment,
}

/// The result of examining the records of the last segment.
pub(super) struct TailReport {
    /// The offset just after the last intact record.
    pub(super) offset: u64,
    next_sequence: u64,
    /// The offset of the first record that no later record proves to have been synced, or `offset` if there
    /// is none.
    first_unproven: u64,
}

struct CleanTail {
    offset: u64,
    next_sequence: u64,
    discarded: u64,
    /// Whether damaged records were stepped over.
    is_damaged: bool,
}

impl Tail<'_> {
    fn recover(&self, on_damage: OnDamage, records: &SalvagedSegment) -> Result<CleanTail, Error> {
        let mut examined = self.examine();
        let is_damaged = examined.is_err();
        while let (OnDamage::Note, Err(Error::Corrupt { offset, .. })) = (on_damage, &examined) {
            let next = next_record(self.file, &self.segment, offset + ALIGNMENT);
            let Some((offset, record)) = next.map_err(Error::io("read", &self.path))? else { break };
            examined = self.examine_from(offset, record.sequence);
        }
        let TailReport { offset, next_sequence, first_unproven } = examined?;
        if is_damaged {
            self.check_is_end(records, offset, next_sequence)?;
        }
        let discarded = self.erase(offset)?;
        // If not even the first record is proven to be synced, the segment's header may not be either.
        self.make_durable(if first_unproven == SEGMENT_HEADER_BYTES { 0 } else { first_unproven }, offset)?;
        Ok(CleanTail { offset, next_sequence, discarded, is_damaged })
    }

    /// Checks that no record before `end` is newer than the one that ends there. Otherwise one of the two is misplaced,
    /// and the journal's end is unknown.
    fn check_is_end(&self, records: &SalvagedSegment, end: u64, next_sequence: u64) -> Result<(), Error> {
        let mut newer = None;
        let walked = records.walk(&mut |offset, record, _| {
            if offset < end && record.sequence >= next_sequence {
                newer.get_or_insert(offset);
            }
            ControlFlow::Continue(())
        });
        walked.map_err(Error::io("read", &self.path))?;
        newer.map_or(Ok(()), |offset| Err(self.corrupt(offset, Corruption::Sequence)))
    }

    /// Finds the end of the records without changing anything. Fails if a synced record is corrupt.
    pub(super) fn examine(&self) -> Result<TailReport, Error> {
        self.examine_from(SEGMENT_HEADER_BYTES, self.segment.first_sequence)
    }

    fn examine_from(&self, mut offset: u64, mut next_sequence: u64) -> Result<TailReport, Error> {
        let mut window = Window::default();
        // The sequence numbers and offsets of the records that no later record proves to have been synced.
        let mut unproven: VecDeque<(u64, u64)> = VecDeque::new();
        let after = loop {
            let found = slot(&mut window, self.file, &self.segment, offset, SCAN_WINDOW_BYTES)
                .map_err(Error::io("read", &self.path))?;
            match found {
                Slot::Record(header, _) => {
                    // `synced` is the last sequence number that was known to be durable when this record was appended.
                    if header.sequence != next_sequence || header.synced >= next_sequence {
                        return Err(self.corrupt(offset, Corruption::Sequence));
                    }
                    while unproven.front().is_some_and(|(sequence, _)| *sequence <= header.synced) {
                        unproven.pop_front();
                    }
                    unproven.push_back((next_sequence, offset));
                    next_sequence += 1;
                    offset += header.record_bytes();
                }
                Slot::Empty => break offset,
                Slot::BadHeader => {
                    let bytes = offset..offset + RECORD_HEADER_BYTES;
                    self.check_sector_lost(bytes, offset, Corruption::RecordHeader)?;
                    break offset + ALIGNMENT;
                }
                Slot::BadRecord(header) => {
                    let end = offset + RECORD_HEADER_BYTES + u64::from(header.length);
                    if end > self.segment.bytes {
                        // The header is intact but has an impossible length, which a torn write cannot
                        // explain.
                        return Err(self.corrupt(offset, Corruption::RecordHeader));
                    }
                    self.check_sector_lost(offset..end, offset, Corruption::RecordPayload)?;
                    break (offset + header.record_bytes()).min(self.segment.bytes);
                }
            }
        };
        self.check_no_later_record(after, offset, next_sequence)?;
        let first_unproven = unproven.front().map_or(offset, |(_, first)| *first);
        Ok(TailReport { offset, next_sequence, first_unproven })
    }

    /// Checks that a torn write can explain a damaged record. The space was zero before the write and storage
    /// loses whole sectors, so a torn record still reads as zeros in at least one sector. Otherwise the
    /// record is corrupt.
    fn check_sector_lost(
        &self,
        record: std::ops::Range<u64>,
        offset: u64,
        what: Corruption,
    ) -> Result<(), Error> {
        let mut at = record.start;
        let mut sector = [0; SECTOR_BYTES as usize];
        while at < record.end {
            let end = (at + 1).next_multiple_of(SECTOR_BYTES).min(record.end);
            let part = &mut sector[..(end - at) as usize];
            read_exact_at(self.file, at, part).map_err(Error::io("read", &self.path))?;
            if is_zero(part) {
                return Ok(());
            }
            at = end;
        }
        Err(self.corrupt(offset, what))
    }

    /// Looks from `from` on for a record which proves that the one missing at `offset`, with number `missing`, was
    /// durable. Unsynced writes reach the disk in any order, so a later record alone proves nothing.
    fn check_no_later_record(&self, from: u64, offset: u64, missing: u64) -> Result<(), Error> {
        let proof = find_record(self.file, &self.segment, from, |header| {
            header.synced >= missing || header.sequence <= missing
        });
        match proof.map_err(Error::io("read", &self.path))? {
            Some(_) => Err(self.corrupt(offset, Corruption::MissingRecord)),
            None => Ok(()),
        }
    }

    /// Zeroes the segment from `offset` to its last non-zero byte, so that a later append cannot make a stale
    /// record valid again. Returns the number of bytes.
    fn erase(&self, offset: u64) -> Result<u64, Error> {
        let end = offset + self.written_after(offset)?;
        let chunk = vec![0; SCAN_WINDOW_BYTES];
        for at in (offset..end).step_by(SCAN_WINDOW_BYTES) {
            self.write(at, &chunk[..SCAN_WINDOW_BYTES.min((end - at) as usize)])?;
        }
        Ok(end - offset)
    }

    /// Returns the number of bytes from `offset` to the segment's last non-zero byte.
    pub(super) fn written_after(&self, offset: u64) -> Result<u64, Error> {
        let mut chunk = vec![0; SCAN_WINDOW_BYTES];
        let mut end = offset;
        for at in (offset..self.segment.bytes).step_by(SCAN_WINDOW_BYTES) {
            let chunk = &mut chunk[..SCAN_WINDOW_BYTES.min((self.segment.bytes - at) as usize)];
            read_exact_at(self.file, at, chunk).map_err(Error::io("read", &self.path))?;
            if !is_zero(chunk)
                && let Some(last) = chunk.iter().rposition(|byte| *byte != 0)
            {
                end = at + last as u64 + 1;
            }
        }
        Ok(end - offset)
    }

    /// Makes the recovered records durable, because they may exist only in the page cache. Records that may
    /// be unsynced are written again, because after a failed sync the cache marks pages as clean that never
    /// reached the disk.
    fn make_durable(&self, from: u64, to: u64) -> Result<(), Error> {
        let mut chunk = vec![0; SCAN_WINDOW_BYTES];
        for at in (from..to).step_by(SCAN_WINDOW_BYTES) {
            let chunk = &mut chunk[..SCAN_WINDOW_BYTES.min((to - at) as usize)];
            read_exact_at(self.file, at, chunk).map_err(Error::io("read", &self.path))?;
            self.write(at, chunk)?;
        }
        self.file.sync_all().map_err(Error::io("sync", &self.path))
    }

    fn write(&self, offset: u64, bytes: &[u8]) -> Result<(), Error> {
        write_all_at(self.file, offset, bytes).map_err(|(_, source)| Error::io("write", &self.path)(source))
    }

    fn corrupt(&self, offset: u64, what: Corruption) -> Error {
        Error::corrupt(&self.path, offset, what)
    }
}
