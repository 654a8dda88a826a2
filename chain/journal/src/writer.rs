//! The journal's writer, which appends, syncs and prunes records.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use super::catalog::{Segment, Shared};
use super::disk::{Disk, DiskFile, write_all_at};
use super::durability::{Durability, PendingSync};
use super::error::Error;
use super::format::{LOCK_NAME, RecordHeader, SegmentHeader, record_bytes, segment_path};
use super::layout::{ALIGNMENT, Position, RECORD_HEADER_BYTES, SEGMENT_HEADER_BYTES};
use super::owner::Owner;
use super::pruner::Pruner;
use super::reader::{Reader, Scan};
use super::recovery::{self, OnDamage, Recovered};
use super::restore::{check_not_moved, lock_segments, put_segment, read_segments, remove_segments};
use super::segments::{MakeSegment, make_segment};

/// Default segment size of a journal of block bodies, certificates and state deltas.
pub const BODIES_SEGMENT_BYTES: u64 = 64 * 1024 * 1024;
/// Default segment size of a journal of votes.
pub const VOTES_SEGMENT_BYTES: u64 = 4 * 1024 * 1024;
/// Default maximum size of a record's payload, in bytes.
pub const RECORD_BYTES_MAX: u64 = 2 * 1024 * 1024;
/// Maximum size of a segment, in bytes. A record's length is a `u32` and segments are read in parts, so a
/// larger value is a configuration error.
const SEGMENT_BYTES_MAX: u64 = 1024 * 1024 * 1024;
/// Capacity the encoding buffer keeps between records.
const BUFFER_KEPT_BYTES: usize = 1024 * 1024;

/// The size limits of a journal. They may change between openings, and existing segments keep their sizes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Options {
    /// Size of a segment's file in bytes, which is reserved at its creation. It must be a multiple of 512.
    pub segment_bytes: u64,
    /// Longest payload [`Journal::append`] takes, in bytes. A record that is too long for a segment of `segment_bytes`
    /// starts a segment of a multiple of that size.
    pub record_bytes_max: u64,
}

impl Options {
    /// Returns the default options for a journal of block bodies, certificates, receipts and state changes.
    #[must_use]
    pub const fn bodies() -> Self {
        Self { segment_bytes: BODIES_SEGMENT_BYTES, record_bytes_max: RECORD_BYTES_MAX }
    }

    /// Returns the default options for a journal of votes and view changes.
    #[must_use]
    pub const fn votes() -> Self {
        Self { segment_bytes: VOTES_SEGMENT_BYTES, record_bytes_max: RECORD_BYTES_MAX }
    }

    fn check(&self) -> Result<(), Error> {
        if !self.segment_bytes.is_multiple_of(SEGMENT_HEADER_BYTES) || self.segment_bytes > SEGMENT_BYTES_MAX
        {
            return Err(Error::Options("segment_bytes must be a multiple of 512 and at most 1 GiB"));
        }
        let overhead = SEGMENT_HEADER_BYTES + RECORD_HEADER_BYTES + ALIGNMENT;
        if self.segment_bytes < overhead {
            return Err(Error::Options("a segment must have room for a record"));
        }
        if self.record_bytes_max > SEGMENT_BYTES_MAX - overhead {
            return Err(Error::Options("a record of record_bytes_max must fit into a segment of 1 GiB"));
        }
        Ok(())
    }
}

/// The one writer of a journal's directory.
#[derive(Debug)]
pub struct Journal {
    reader: Reader,
    options: Options,
    pub(super) identity: [u8; 16],
    pub(super) owner: Owner,
    number: u64,
    segment: Segment,
    /// The offset in the current segment at which the next record is written, if it fits.
    tail: u64,
    next_sequence: u64,
    pub(super) durability: Arc<Durability>,
    buffer: Vec<u8>,
}

/// Releases the directory's lock, although a [`PendingSync`] may outlive the journal.
impl Drop for Journal {
    fn drop(&mut self) {
        self.durability.syncing.lock().take();
    }
}

impl Journal {
    /// Opens the journal of `owner` in `dir`, or makes an empty one. All recovered records are durable when this returns.
    ///
    /// Every segment's header and the records of the last segment are checked; older records when they are read
    /// or scanned.
    ///
    /// # Errors
    /// Returns [`Error::Locked`], [`Error::Corrupt`], [`Error::Foreign`], [`Error::Version`],
    /// [`Error::Options`], [`Error::Io`].
    pub fn open(
        disk: Arc<dyn Disk>,
        dir: &Path,
        owner: Owner,
        options: Options,
    ) -> Result<(Self, Recovered), Error> {
        Self::open_with(disk, dir, owner, options, OnDamage::Fail)
    }

    /// Opens a journal like [`Self::open`], but accepts damaged records and missing or damaged segments before its
    /// end. They are listed by [`Reader::damaged_segments`], and reading them fails. Never open a vote log this way.
    ///
    /// # Errors
    /// Fails like [`Self::open`], but returns [`Error::Corrupt`] only for the last segment's header or last record.
    pub fn open_damaged(
        disk: Arc<dyn Disk>,
        dir: &Path,
        owner: Owner,
        options: Options,
    ) -> Result<(Self, Recovered), Error> {
        Self::open_with(disk, dir, owner, options, OnDamage::Note)
    }

    fn open_with(
        disk: Arc<dyn Disk>,
        dir: &Path,
        owner: Owner,
        options: Options,
        on_damage: OnDamage,
    ) -> Result<(Self, Recovered), Error> {
        options.check()?;
        let (opened, recovered, lock) = recovery::open(disk, dir, owner, options.segment_bytes, on_damage)?;
        let journal = Self {
            reader: Reader { shared: opened.shared },
            options,
            identity: opened.identity,
            owner,
            number: recovered.end.segment,
            segment: opened.segment,
            tail: recovered.end.offset,
            next_sequence: recovered.records + 1,
            durability: Durability::new(recovered.records, opened.file, owner, lock),
            buffer: Vec::new(),
        };
        Ok((journal, recovered))
    }

    /// Appends a record. It is readable at once, and durable after the next [`sync`](Self::sync). An append
    /// that starts a new segment also syncs the earlier records.
    ///
    /// # Errors
    /// After [`Error::TooLarge`] or [`Error::Io`], the journal is unchanged and can be used again, for
    /// example once there is space. The exceptions are a failed write that could not be undone, and a failed
    /// sync while starting a new segment. After those, it returns [`Error::Poisoned`] from then on.
    pub fn append(&mut self, kind: u8, payload: &[u8]) -> Result<Position, Error> {
        self.shared().check_poison()?;
        let bytes = payload.len() as u64;
        let max = self.options.record_bytes_max;
        let length = match u32::try_from(bytes) {
            Ok(length) if bytes <= max => length,
            _ => return Err(Error::TooLarge { bytes, max }),
        };
        if self.tail + record_bytes(bytes) > self.segment.bytes {
            self.start_segment_for(record_bytes(bytes))?;
        }
        // The header names the last record that is known to be durable, so that recovery can tell damage from a torn tail.
        // `slack` is extra padding, which only a repair writes.
        let synced = self.durability.synced();
        let header = RecordHeader { length, sequence: self.next_sequence, synced, kind, slack: 0 };
        self.buffer.clear();
        self.buffer.shrink_to(BUFFER_KEPT_BYTES);
        header.encode(&self.segment.key, payload, &mut self.buffer);
        // The lock is held until the new end is published, so that a sync that copies a deleted segment back includes
        // this record.
        let file = self.durability.file.read();
        if let Err((written, source)) = write_all_at(file.as_ref(), self.tail, &self.buffer) {
            drop(file);
            self.erase(written);
            return Err(Error::io("write", &segment_path(&self.shared().dir, self.number))(source));
        }
        let position = Position { segment: self.number, offset: self.tail };
        self.tail += self.buffer.len() as u64;
        self.next_sequence += 1;
        self.shared().catalog.write().end = Position { segment: self.number, offset: self.tail };
        Ok(position)
    }

    /// Makes all appended records durable. Does nothing if they already are.
    ///
    /// # Errors
    /// After [`Error::Io`], it is unknown which records since the last sync are durable. Every later call,
    /// including those of readers, returns [`Error::Poisoned`], and the node must stop. A vote log whose last file has
    /// lost its name returns [`Error::Corrupt`] until [`Self::replace_all`] is called. A chain's moved file causes [`Error::Moved`].
    pub fn sync(&mut self) -> Result<(), Error> {
        self.prepare_sync().run()
    }

    /// Copies a deleted last segment back, as a sync of new records does. Call it periodically and before closing.
    ///
    /// # Errors
    /// Fails like [`Self::sync`].
    pub fn keep_in_place(&self) -> Result<(), Error> {
        self.shared().check_poison()?;
        self.durability.keep_in_place(self.shared(), &mut self.durability.syncing.lock())
    }

    /// Returns a sync of all records that have been appended so far, which another thread can run.
    pub fn prepare_sync(&self) -> PendingSync {
        PendingSync {
            shared: Arc::clone(&self.reader.shared),
            durability: Arc::clone(&self.durability),
            sequence: self.next_sequence - 1,
        }
    }

    /// Kind and payload of a record; see [`Reader::read`].
    ///
    /// # Errors
    /// Returns the errors of [`Reader::read`].
    pub fn read(&self, position: Position) -> Result<(u8, Vec<u8>), Error> {
        self.reader.read(position)
    }

    /// The records from a position on; see [`Reader::scan`].
    #[must_use]
    pub fn scan(&self, from: Position) -> Scan {
        self.reader.scan(from)
    }

    /// Returns a reader of this journal for other threads.
    #[must_use]
    pub fn reader(&self) -> Reader {
        self.reader.clone()
    }

    /// Returns the position of the first record that has not been pruned.
    #[must_use]
    pub fn first(&self) -> Position {
        self.reader.first()
    }

    /// Returns the position just after the last record. The next record may start a new segment instead.
    #[must_use]
    pub fn end(&self) -> Position {
        self.reader.end()
    }

    /// Returns the number of unused bytes in the last segment.
    #[must_use]
    pub const fn room_bytes(&self) -> u64 {
        self.segment.bytes.saturating_sub(self.tail)
    }

    /// Returns the sequence number of the next record. The journal's first record has number 1.
    #[must_use]
    pub const fn next_sequence(&self) -> u64 {
        self.next_sequence
    }

    /// Number of the last record known to be durable, 0 if none.
    #[must_use]
    pub fn synced_sequence(&self) -> u64 {
        self.durability.synced()
    }

    /// Longest payload that [`append`](Self::append) takes, in bytes.
    #[must_use]
    pub const fn record_bytes_max(&self) -> u64 {
        self.options.record_bytes_max
    }

    /// Returns the total size of the segment files on disk, in bytes.
    #[must_use]
    pub fn disk_bytes(&self) -> u64 {
        self.reader.size().disk_bytes
    }

    /// Deletes the segments that lie entirely before `position`, but never the last one. Returns the bytes
    /// freed.
    ///
    /// # Errors
    /// Returns [`Error::Io`], possibly after deleting some segments. A failed directory sync poisons the
    /// journal.
    pub fn prune_before(&mut self, position: Position) -> Result<u64, Error> {
        self.pruner().prune_before(position)
    }

    /// Returns a handle for pruning from another thread, so that no append waits for a deletion.
    #[must_use]
    pub fn pruner(&self) -> Pruner {
        Pruner(Arc::clone(&self.reader.shared))
    }

    fn shared(&self) -> &Shared {
        &self.reader.shared
    }

    /// Ends the current segment, durably, and begins the next. Only a closed segment can be repaired.
    ///
    /// # Errors
    /// Fails like [`Self::append`].
    pub fn start_segment(&mut self) -> Result<(), Error> {
        self.start_segment_for(0)
    }

    /// Begins a segment that has room for a first record of `first_record_bytes`.
    fn start_segment_for(&mut self, first_record_bytes: u64) -> Result<(), Error> {
        self.sync()?;
        let header = self.header_for(self.number + 1, first_record_bytes);
        self.keep_in_place()?;
        let shared = self.shared();
        let made = make_segment(shared.disk.as_ref(), &shared.dir, &header);
        // After any other failure nothing refers to the new segment, so the next attempt can start over.
        if matches!(made, Err(MakeSegment::NotSynced(_))) {
            shared.poisoned.store(true, Ordering::Release);
        }
        self.continue_in(made?, &header, SEGMENT_HEADER_BYTES);
        Ok(())
    }

    fn header_for(&self, number: u64, first_record_bytes: u64) -> SegmentHeader {
        let needed = SEGMENT_HEADER_BYTES + first_record_bytes;
        SegmentHeader {
            number,
            bytes: needed.next_multiple_of(self.options.segment_bytes).min(SEGMENT_BYTES_MAX),
            first_sequence: self.next_sequence,
            identity: self.identity,
            owner: self.owner,
        }
    }

    /// Makes a new segment the last one. It is durable up to the offset `tail`.
    fn continue_in(&mut self, file: Arc<dyn DiskFile>, header: &SegmentHeader, tail: u64) {
        let _syncing = self.durability.syncing.lock();
        *self.durability.file.write() = file;
        self.durability.synced.store(self.next_sequence - 1, Ordering::Release);
        self.number = header.number;
        self.segment = Segment::of(header);
        self.tail = tail;
        let mut catalog = self.reader.shared.catalog.write();
        catalog.segments.insert(self.number, self.segment);
        catalog.end = Position { segment: self.number, offset: tail };
    }

    /// Returns whether the last segment and the lock file still have their names.
    pub(super) fn is_in_place(&self) -> bool {
        let dir = &self.shared().dir;
        let held = self.durability.syncing.lock();
        held.as_ref().is_some_and(|held| held.is_at(&dir.join(LOCK_NAME)))
            && self.durability.file.read().is_at(&segment_path(dir, self.number))
    }

    /// Durably replaces all records with one summary record, even if the files are damaged or deleted. A validator
    /// restores its vote log this way (rule R47 in `docs/internals/protocol.md`).
    ///
    /// The record's segment appears in one rename, above every other, and the others are then removed from the oldest on. After
    /// a failure or a power loss, the files are therefore unchanged, or end with this record. Only files whose end was read
    /// without an error and lacks the last synced record are removed beforehand, because opening could take them for complete.
    ///
    /// # Errors
    /// Returns [`Error::Foreign`], [`Error::Overtaken`] or [`Error::Locked`] without changing a file, or [`Error::Moved`] or
    /// [`Error::Io`]. It returns [`Error::Poisoned`] from then on.
    pub fn replace_all(&mut self, kind: u8, payload: &[u8]) -> Result<(), Error> {
        self.shared().check_poison()?;
        self.try_replace_all(kind, payload)
            .inspect_err(|_| self.shared().poisoned.store(true, Ordering::Release))
    }

    fn try_replace_all(&mut self, kind: u8, payload: &[u8]) -> Result<(), Error> {
        let bytes = payload.len() as u64;
        let max = self.options.record_bytes_max;
        if bytes > max {
            return Err(Error::TooLarge { bytes, max });
        }
        let shared = self.shared();
        let mut syncing = self.durability.syncing.lock();
        let held = syncing.as_mut().ok_or(Error::Poisoned)?;
        let found = lock_segments(shared, held)?;
        let contents = read_segments(shared, self.owner, &found)?;
        if contents.last_sequence >= self.next_sequence {
            return Err(Error::Overtaken { path: shared.dir.clone() });
        }
        if contents.is_readable && contents.last_sequence < self.durability.synced() {
            remove_segments(shared, &found)?;
        }

        let number = found.iter().copied().fold(self.number, u64::max).saturating_add(1);
        let header = self.header_for(number, record_bytes(bytes));
        let sequence = self.next_sequence;
        let record = RecordHeader { length: bytes as u32, sequence, synced: sequence - 1, kind, slack: 0 };
        let mut content = header.encode().to_vec();
        record.encode(&header.key(), payload, &mut content);
        let fill = |file: &dyn DiskFile| write_all_at(file, 0, &content).map_err(|(_, source)| source);
        let former = Arc::clone(&self.durability.file.read());
        let file = put_segment(shared, held, former.as_ref(), number, header.bytes, &fill)?;
        check_not_moved(shared, former.as_ref())?;
        remove_segments(shared, &found)?;
        drop(syncing);

        self.next_sequence += 1;
        self.continue_in(file, &header, content.len() as u64);
        self.shared().forget_below(number);
        Ok(())
    }

    /// Zeroes the bytes that a failed append wrote, because recovery expects zeros after the last record.
    fn erase(&self, written: usize) {
        if written == 0 {
            return;
        }
        let _syncing = self.durability.syncing.lock();
        let file = self.durability.file.read();
        let erased = write_all_at(file.as_ref(), self.tail, &vec![0; written]).is_ok();
        if !(erased && file.sync_data().is_ok()) {
            self.shared().poisoned.store(true, Ordering::Release);
        }
    }
}
