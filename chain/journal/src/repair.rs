//! Replaces a damaged, closed segment with a repaired copy, concurrently with the writer and the readers
//! (rule R70 in `docs/internals/protocol.md`).
//!
//! The copy holds every intact record at its old position, and the records that the caller supplies for the damaged
//! ones. It is written to a temporary file, synced and read back. One rename then gives it the segment's name, so a
//! power loss leaves either the damaged file or the whole copy.
//!
//! A record's checksum covers its segment but not its offset, so a misplaced write leaves records that look intact.
//! Adjacent records with consecutive sequence numbers form a run, which is in place either completely or not at all. A run
//! counts as intact only if it starts the segment, or if the caller confirms one of its records.
//!
//! A segment has no gaps, and as many records as its neighbours' headers say. Filler records therefore take the place of
//! the records that nobody needs, and a record that is shorter than the one it replaces ends with zero bytes (slack).

use std::collections::BTreeMap;
use std::io;
use std::ops::ControlFlow;
use std::path::PathBuf;
use std::sync::Arc;

use super::catalog::{Segment, StorageFormat};
use super::disk::{DiskFile, write_all_at};
use super::error::{Corruption, Error};
use super::format::{
    REPAIR_NAME, RecordHeader, SLACK_BYTES_LIMIT, SegmentHeader, record_bytes, segment_path,
};
use super::layout::{Position, RECORD_HEADER_BYTES, SEGMENT_HEADER_BYTES};
use super::owner::Owner;
use super::reader::Reader;
use super::salvage::{PAGE_BYTES, SalvagedSegment, Throttle};
use super::writer::Journal;

/// The copy is synced after each this many bytes, because one large sync would delay the writer's syncs.
const SYNC_BYTES: u64 = 4 * 1024 * 1024;

/// A callback that returns whether a record with a kind and a payload is known to belong at a position.
type RecordCheck<'a> = &'a dyn Fn(Position, u8, &[u8]) -> bool;

/// Repairs a journal's segments, one at a time. Use it from any thread, but only while the [`Journal`] is open.
#[derive(Clone, Debug)]
pub struct Repairer {
    pub(super) reader: Reader,
    pub(super) identity: [u8; 16],
    pub(super) owner: Owner,
}

impl Journal {
    /// Returns a handle for repairing this journal from another thread.
    #[must_use]
    pub fn repairer(&self) -> Repairer {
        Repairer { reader: self.reader(), identity: self.identity, owner: self.owner }
    }
}

impl Repairer {
    /// Starts the repair of a closed segment by finding its intact records. `pace` may sleep or cancel.
    ///
    /// `belongs` receives the position, kind and payload of records that follow damage, and returns whether the record is
    /// known to belong there. Records that are not adjacent to a confirmed one count as damaged.
    ///
    /// # Errors
    /// Returns [`Error::Pruned`], [`Error::OutOfRange`] if the segment is not closed, or [`Error::Io`], which has the
    /// kind `Interrupted` if `pace` cancels.
    pub fn begin(
        &self,
        number: u64,
        belongs: RecordCheck<'_>,
        pace: Throttle<'_>,
    ) -> Result<SegmentRepair, Error> {
        let shared = &self.reader.shared;
        let (segment, next) = self.closed(number)?;
        // If the next segment's header is lost, it sets no constraint on this segment's last sequence number.
        let end_sequence = (next.form != StorageFormat::Broken).then_some(next.first_sequence);
        let first_sequence = self.first_sequence(number, &segment)?;
        let path = segment_path(&shared.dir, number);
        let original =
            SalvagedSegment::open(shared.disk.as_ref(), &path, self.owner, number, Some(self.identity))?;
        let mut records = BTreeMap::new();
        let mut run = Vec::new();
        let mut expected = first_sequence.map(|sequence| (SEGMENT_HEADER_BYTES, sequence));
        let mut is_in_place = true;
        let walked = original.walk(&mut |offset, record, payload| {
            if expected != Some((offset, record.sequence)) {
                run.clear();
                is_in_place = false;
            }
            expected = Some((offset + record.record_bytes(), record.sequence + 1));
            run.push((offset, Span { bytes: record_bytes(payload.len() as u64), source: Source::Original }));
            is_in_place = is_in_place || belongs(Position { segment: number, offset }, record.kind, payload);
            if is_in_place {
                records.extend(run.drain(..));
            }
            pace()
        });
        walked.map_err(Error::io("read", &path))?;
        // Readers that looked the segment up before the repair must find the new file long enough.
        let bytes = segment.bytes.max(PAGE_BYTES);
        let header =
            SegmentHeader { number, bytes, first_sequence: 0, identity: self.identity, owner: self.owner };
        let repairer = self.clone();
        Ok(SegmentRepair { repairer, header, first_sequence, end_sequence, original, copy: None, records })
    }

    /// Returns the sequence number of a segment's first record, if its header or its predecessor shows it.
    fn first_sequence(&self, number: u64, segment: &Segment) -> Result<Option<u64>, Error> {
        match segment.form {
            StorageFormat::Broken if number == 1 => Ok(Some(1)),
            // The predecessor may have lost its last records, which no check shows without this segment's header.
            StorageFormat::Broken if self.reader.shared.damaged.lock().contains(&(number - 1)) => Ok(None),
            StorageFormat::Broken => match self.reader.check_segment(number - 1) {
                Err(error) if error.is_damage() || matches!(error, Error::Pruned { .. }) => Ok(None),
                after => after.map(Some),
            },
            _ => Ok(Some(segment.first_sequence)),
        }
    }

    /// Returns a closed segment and its successor.
    fn closed(&self, number: u64) -> Result<(Segment, Segment), Error> {
        let position = Position::start_of(number);
        let (segment, next) = self.reader.shared.segment(position)?;
        Ok((segment, next.ok_or_else(|| Error::OutOfRange { position, end: self.reader.end() })?))
    }
}

/// The place of one record in a repaired segment.
#[derive(Clone, Copy, Debug)]
struct Span {
    /// The record's size without slack, in bytes.
    bytes: u64,
    source: Source,
}

/// The origin of a record in a repaired segment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Source {
    Original,
    /// The caller has announced the record, but not supplied it yet.
    Reserved,
    /// The caller has supplied the record, which is now in the copy.
    Supplied,
    Filler,
}

/// The repair of one segment. Nothing changes for readers before [`Self::finish`], and dropping it abandons the repair.
#[derive(Debug)]
pub struct SegmentRepair {
    repairer: Repairer,
    header: SegmentHeader,
    /// The sequence number of the segment's first record, if it is known.
    first_sequence: Option<u64>,
    /// The sequence number of the next segment's first record, if it is known.
    end_sequence: Option<u64>,
    original: SalvagedSegment,
    /// The temporary file, which is created with its first record.
    copy: Option<Arc<dyn DiskFile>>,
    /// The records by offset.
    records: BTreeMap<u64, Span>,
}

impl SegmentRepair {
    /// Returns whether the position is in this segment, and has neither an intact nor a supplied record.
    #[must_use]
    pub fn lacks(&self, position: Position) -> bool {
        let span = self.records.get(&position.offset);
        position.segment == self.header.number && span.is_none_or(|span| span.source == Source::Reserved)
    }

    /// Announces that a record belongs at a position, and returns whether the segment [lacks](Self::lacks) it. No
    /// other record may then cover that position, and the repair cannot finish without it.
    pub fn require(&mut self, position: Position) -> bool {
        let lacks = self.lacks(position);
        if lacks {
            self.records
                .insert(position.offset, Span { bytes: RECORD_HEADER_BYTES, source: Source::Reserved });
        }
        lacks
    }

    /// Returns whether the segment's header or a neighbour shows its sequence numbers. Otherwise the repair cannot finish.
    #[must_use]
    pub const fn can_number_records(&self) -> bool {
        self.first_sequence.is_some() || self.end_sequence.is_some()
    }

    /// Returns whether it is certain that each of the segment's records is intact or has been [required](Self::require).
    #[must_use]
    pub fn knows_all_records(&self) -> bool {
        let after = self.first_sequence.map(|first| first + self.records.len() as u64);
        after.is_some() && after == self.end_sequence
    }

    /// Returns the size of the copy in bytes, as far as the damaged file and the required records show it.
    #[must_use]
    pub fn copy_bytes(&self) -> u64 {
        self.header.bytes.max(self.end())
    }

    /// Returns whether the segment lacks the record at a position, and has room for this payload there.
    #[must_use]
    pub fn fits(&self, position: Position, payload: &[u8]) -> bool {
        let start = position.offset;
        let end = position.offset + record_bytes(payload.len() as u64);
        let before = self.records.range(..start).next_back();
        let free_from = before.map_or(SEGMENT_HEADER_BYTES, |(offset, span)| offset + span.bytes);
        self.lacks(position) && free_from <= start && self.records.range(start + 1..end).next().is_none()
    }

    /// Supplies the record for a position.
    ///
    /// # Errors
    /// Returns [`Error::Corrupt`] unless the record [fits](Self::fits), or [`Error::Io`].
    pub fn supply(&mut self, position: Position, kind: u8, payload: &[u8]) -> Result<(), Error> {
        if !self.fits(position, payload) {
            return Err(self.corrupt(position.offset, Corruption::RecordPayload));
        }
        let record = RecordHeader { length: payload.len() as u32, sequence: 0, synced: 0, kind, slack: 0 };
        let end = self.write(position.offset, &record, payload)?;
        self.header.bytes = self.header.bytes.max(end);
        self.records.insert(position.offset, Span { bytes: end - position.offset, source: Source::Supplied });
        Ok(())
    }

    /// Completes the copy and replaces the segment with it. The damaged records that were not supplied are replaced
    /// with records of the kind `filler`, whose payload is zeros. `pace` may sleep or cancel.
    ///
    /// # Errors
    /// Fails like [`Repairer::begin`], or with [`Error::Corrupt`] if a required record is missing or the records do
    /// not agree with the neighbouring segments. The segment then stays as it is.
    pub fn finish(mut self, filler: u8, pace: Throttle<'_>) -> Result<(), Error> {
        if let Some((offset, _)) = self.records.iter().find(|(_, span)| span.source == Source::Reserved) {
            return Err(self.corrupt(*offset, Corruption::MissingRecord));
        }
        if let Some(first) = self.records.keys().next().copied().filter(|first| *first > SEGMENT_HEADER_BYTES)
        {
            let bytes = first - SEGMENT_HEADER_BYTES;
            self.records.insert(SEGMENT_HEADER_BYTES, Span { bytes, source: Source::Filler });
        }
        let spare = self.number_records()?;
        self.add_fillers(spare);
        self.write_all(filler, pace)?;
        self.read_back(pace)?;
        self.replace()
    }

    /// Chooses the first sequence number, and returns how many records the segment needs beyond those that it has.
    fn number_records(&mut self) -> Result<u64, Error> {
        let count = self.records.len() as u64;
        let end = self.end_sequence;
        let first = self.first_sequence.or_else(|| end?.checked_sub(count));
        let unfit = || self.corrupt(0, Corruption::Sequence);
        let first = first.filter(|first| *first > 0).ok_or_else(unfit)?;
        let spare = end.map_or(Some(0), |end| end.checked_sub(first + count)).ok_or_else(unfit)?;
        self.header.first_sequence = first;
        Ok(spare)
    }

    /// Adds `spare` filler records, first in the gaps and then at the end.
    fn add_fillers(&mut self, spare: u64) {
        let ends = self.records.iter().map(|(offset, span)| offset + span.bytes);
        let gaps = ends.zip(self.records.keys().skip(1)).map(|(end, next)| (end, next - end));
        let gaps = gaps.filter(|(_, bytes)| *bytes >= RECORD_HEADER_BYTES);
        let end = self.end();
        let appended = (0..).map(|index| (end + index * RECORD_HEADER_BYTES, RECORD_HEADER_BYTES));
        let fillers: Vec<_> = gaps.chain(appended).take(spare as usize).collect();
        for (offset, bytes) in fillers {
            self.records.insert(offset, Span { bytes, source: Source::Filler });
        }
    }

    /// Returns the offset after the last record.
    fn end(&self) -> u64 {
        self.records.last_key_value().map_or(SEGMENT_HEADER_BYTES, |(offset, span)| offset + span.bytes)
    }

    /// Writes every record with its final sequence number, and the header. The copy is durable afterwards.
    fn write_all(&mut self, filler: u8, pace: Throttle<'_>) -> Result<(), Error> {
        let copy = self.copy()?;
        let path = self.temporary();
        let supplied = SalvagedSegment::of(Arc::clone(&copy), Segment::of(&self.header));
        let records: Vec<_> = self.records.iter().map(|(offset, span)| (*offset, *span)).collect();
        let mut synced = 0;
        for (index, (offset, span)) in records.iter().copied().enumerate() {
            let read = match span.source {
                Source::Original => self.original.read(offset),
                Source::Supplied | Source::Reserved => supplied.read(offset),
                Source::Filler => {
                    Ok((filler, vec![0; span.bytes.saturating_sub(RECORD_HEADER_BYTES) as usize]))
                }
            };
            let (kind, payload) = read.map_err(Error::io("copy a record to", &path))?;
            let slack = records.get(index + 1).map_or(0, |(next, _)| next - offset - span.bytes);
            if slack >= SLACK_BYTES_LIMIT {
                return Err(self.corrupt(offset, Corruption::MissingRecord));
            }
            let sequence = self.header.first_sequence + index as u64;
            let record =
                RecordHeader { length: payload.len() as u32, sequence, synced: sequence - 1, kind, slack };
            self.write(offset, &record, &payload)?;
            if offset >= synced + SYNC_BYTES {
                copy.sync_data().map_err(Error::io("sync", &path))?;
                synced = offset;
            }
            if pace().is_break() {
                return Err(Error::io("write", &path)(io::ErrorKind::Interrupted.into()));
            }
        }
        let end = self.end();
        let length = copy.len().map_err(Error::io("stat", &path))?;
        self.header.bytes = length.max(end).next_multiple_of(PAGE_BYTES);
        self.write_bytes(length, &vec![0; (self.header.bytes - length) as usize])?;
        self.write_bytes(0, &self.header.encode())?;
        copy.sync_all().map_err(Error::io("sync", &path))
    }

    /// Opens the copy as a reader would, and checks that it has an intact header and every record.
    fn read_back(&self, pace: Throttle<'_>) -> Result<(), Error> {
        let disk = self.repairer.reader.shared.disk.as_ref();
        let path = self.temporary();
        let SegmentHeader { number, owner, identity, first_sequence, .. } = self.header;
        let copy = SalvagedSegment::open(disk, &path, owner, number, Some(identity))?;
        let mut offset = SEGMENT_HEADER_BYTES;
        let mut sequence = first_sequence;
        let walked = copy.walk(&mut |found, record, _| -> ControlFlow<()> {
            if (found, record.sequence) == (offset, sequence) {
                (offset, sequence) = (offset + record.record_bytes(), sequence + 1);
            }
            pace()
        });
        walked.map_err(Error::io("read", &path))?;
        if copy.segment != Segment::of(&self.header) || offset != self.end() {
            return Err(Error::corrupt(&path, offset, Corruption::RecordPayload));
        }
        Ok(())
    }

    /// Gives the copy the segment's file name, unless the segment has been pruned in the meantime.
    fn replace(&self) -> Result<(), Error> {
        let shared = &self.repairer.reader.shared;
        let number = self.header.number;
        let _no_compression = shared.compressing.lock();
        let _names = shared.names.lock();
        self.repairer.closed(number)?;
        let path = segment_path(&shared.dir, number);
        shared.disk.rename(&self.temporary(), &path).map_err(Error::io("replace", &path))?;
        shared.replace(number, Segment::of(&self.header));
        shared.disk.sync_dir(&shared.dir).map_err(Error::io("sync", &shared.dir))
    }

    /// Writes a record into the copy, and returns the offset after it.
    fn write(&mut self, offset: u64, record: &RecordHeader, payload: &[u8]) -> Result<u64, Error> {
        let mut bytes = Vec::new();
        record.encode(&self.header.key(), payload, &mut bytes);
        self.write_bytes(offset, &bytes).map(|()| offset + bytes.len() as u64)
    }

    fn write_bytes(&mut self, offset: u64, bytes: &[u8]) -> Result<(), Error> {
        let written = write_all_at(self.copy()?.as_ref(), offset, bytes);
        written.map_err(|(_, source)| Error::io("write", &self.temporary())(source))
    }

    fn copy(&mut self) -> Result<Arc<dyn DiskFile>, Error> {
        if let Some(copy) = &self.copy {
            return Ok(Arc::clone(copy));
        }
        let disk = &self.repairer.reader.shared.disk;
        let path = self.temporary();
        let copy = disk
            .create(&path, self.header.bytes)
            .map_err(|cause| Error::not_created(&path, self.header.bytes, cause))?;
        Ok(Arc::clone(self.copy.insert(copy)))
    }

    fn temporary(&self) -> PathBuf {
        self.repairer.reader.shared.dir.join(REPAIR_NAME)
    }

    fn corrupt(&self, offset: u64, what: Corruption) -> Error {
        Error::corrupt(&segment_path(&self.repairer.reader.shared.dir, self.header.number), offset, what)
    }
}

impl Drop for SegmentRepair {
    fn drop(&mut self) {
        // If this fails, the next repair or the next opening removes the file.
        let _ = self.repairer.reader.shared.disk.remove(&self.temporary());
    }
}
