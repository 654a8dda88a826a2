//! The *floor* is the position in sled's log up to which everything is durable. Opening the store truncates
//! the log to it.
//!
//! sled treats written data as durable even if it is not synced, and overwrites the data that it replaces.
//! After a power loss, sled also skips a torn segment or a record whose file (*blob*) is missing, and applies
//! what follows, such as half of a node split. The store therefore syncs the log and its blobs whenever a
//! segment is full, which is before sled frees what that segment replaces, and then records the position.
//! Everything above the floor can be replayed from the journal.

use super::SLED;
use super::blobs::Blobs;
use super::files::{self, APPLIED, found};
use super::log_format::{SEGMENT_BYTES, SEGMENT_HEADER_BYTES};
use crate::locks::{Mutex, Rank};
use std::fs::{self, File};
use std::io;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

/// The name of the file that records the floor, the position up to which sled's log is durable. It fits into
/// one sector and is overwritten in place.
pub(super) const FLOOR: &str = "floor";
/// Bytes of written and replaced values after which sled's log is synced and the floor (its durable position)
/// is raised, although no segment is full. Large values take almost no room in the log, so their dead blobs
/// would otherwise pile up.
const RAISE_BYTES: u64 = 8 * 1024 * 1024;

/// Maintains the floor of an open store, which is the durable position in sled's log. A position counts all
/// bytes that were ever written to the log (sled's LSN).
#[derive(Debug)]
pub(super) struct Floor {
    directory: PathBuf,
    log: File,
    file: File,
    /// The first log position that is not known to be durable, and the blobs (files of large records) that
    /// the log needs up to there.
    at: Mutex<(u64, Blobs)>,
    /// Bytes of values that were written or replaced since the floor (the durable log position) was last
    /// raised.
    changed_bytes: AtomicU64,
    /// Size in bytes of sled's log and live blobs when the floor (the durable log position) was last raised.
    disk_bytes: AtomicU64,
    /// Whether a sync of sled's files has failed. A later one could succeed without writing the lost pages, so the floor
    /// stays where it is, and the next opening discards what lies above it.
    has_failed: AtomicBool,
}

impl Floor {
    /// Syncs all of sled's files, and sets the floor (the durable log position) to the end of the log.
    pub(super) fn new(directory: &Path, database: &sled::Db) -> io::Result<Self> {
        let sled = directory.join(SLED);
        let blobs = Blobs::new(&sled, written(database))?;
        files::sync_directory(&sled)?;
        let floor = Self {
            directory: directory.to_path_buf(),
            log: File::open(sled.join("db"))?,
            file: File::options().write(true).create(true).truncate(false).open(directory.join(FLOOR))?,
            at: Mutex::new(Rank::Floor, (0, blobs)),
            changed_bytes: AtomicU64::new(0),
            disk_bytes: AtomicU64::new(0),
            has_failed: AtomicBool::new(false),
        };
        floor.raise(database)?;
        File::open(directory)?.sync_all()?;
        Ok(floor)
    }

    pub(super) fn disk_bytes(&self) -> u64 {
        self.disk_bytes.load(Ordering::Relaxed)
    }

    /// Records that values of this size were written or replaced, which counts towards the next sync of
    /// sled's log.
    pub(super) fn count_change(&self, bytes: usize) {
        self.changed_bytes.fetch_add(bytes as u64, Ordering::Relaxed);
    }

    /// Syncs sled's log and raises the floor (its durable position) if a segment has been filled or
    /// `RAISE_BYTES` have changed.
    pub(super) fn keep(&self, database: &sled::Db) -> sled::Result<()> {
        if self.changed_bytes.load(Ordering::Relaxed) >= RAISE_BYTES {
            database.flush()?;
        } else if written(database) / SEGMENT_BYTES <= self.at.lock().0 / SEGMENT_BYTES {
            return Ok(());
        }
        Ok(self.raise(database)?)
    }

    /// Makes everything that sled has written durable, and removes the blobs (files of large records) that
    /// are not needed by then. Call it after each change of the checkpoint file too, because the checksum of
    /// the recorded durable log position covers that file.
    pub(super) fn raise(&self, database: &sled::Db) -> io::Result<()> {
        let mut guard = self.at.lock();
        let (at, blobs) = &mut *guard;
        let written = written(database).max(*at);
        if self.has_failed.load(Ordering::Relaxed) {
            return Err(io::Error::other("an earlier sync of the state store has failed. Restart the node"));
        }
        let synced = blobs.sync_new(database, &self.log, written).and_then(|()| self.log.sync_data());
        self.has_failed.store(synced.is_err(), Ordering::Relaxed);
        synced?;
        self.file.write_all_at(&encode_floor(&self.directory, written)?, 0)?;
        self.file.sync_data()?;
        *at = written;
        self.changed_bytes.store(0, Ordering::Relaxed);
        self.disk_bytes.store(self.log.metadata()?.len() + blobs.live_bytes, Ordering::Relaxed);
        blobs.remove_dead()
    }
}

/// Removes a database whose creation was interrupted. It has no data yet, and sled may take its unsynced files for corrupt.
pub(super) fn remove_unfinished_database(directory: &Path) -> io::Result<()> {
    // The stores of releases that kept no floor have a checkpoint.
    if !directory.join(FLOOR).try_exists()? && !directory.join(APPLIED).try_exists()? {
        found(std::fs::remove_dir_all(directory.join(SLED)))?;
    }
    Ok(())
}

/// Returns the log position just after the last byte that sled has passed to the operating system.
fn written(database: &sled::Db) -> u64 {
    position_after(database.context.pagecache.log.stable_offset())
}

/// Encodes the floor file, which holds the durable position of sled's log and a checksum. The checksum also
/// covers the checkpoint file and the name of sled's snapshot. The floor thus becomes invalid if an older
/// release, which ignores it, has advanced either one.
fn encode_floor(directory: &Path, position: u64) -> io::Result<Vec<u8>> {
    let snapshot = files::snapshot_name(&directory.join(SLED))?.unwrap_or_default().into_encoded_bytes();
    let checkpoint = found(fs::read(directory.join(APPLIED)))?.unwrap_or_default();
    let sum = blake3::hash(&[&position.to_le_bytes()[..], &snapshot, &checkpoint].concat());
    Ok([&position.to_le_bytes()[..], sum.as_bytes()].concat())
}

/// The header of one segment of sled's log.
struct Segment {
    /// The segment's byte offset in the log file.
    offset: u64,
    /// The log position of the segment's first byte.
    position: u64,
    /// The position up to which the log had been written when this segment was started.
    written: u64,
}

/// Reads the headers of the log's segments. A header has a 4-byte checksum and two 8-byte numbers with all bits but the
/// sign inverted (`SegmentHeader` in sled's logger.rs). Free segments are skipped, because their zeros decode
/// to no valid start position.
fn segments(log: &File) -> io::Result<Vec<Segment>> {
    let mut segments = Vec::new();
    let mut numbers = [[0; 8]; 2];
    let end = log.metadata()?.len().saturating_sub(SEGMENT_HEADER_BYTES - 1);
    for offset in (0..end).step_by(SEGMENT_BYTES as usize) {
        log.read_exact_at(numbers.as_flattened_mut(), offset + 4)?;
        let [position, last] = numbers.map(|number| i64::from_le_bytes(number) ^ i64::MAX);
        if let Some(position) = u64::try_from(position).ok().filter(|position| position % SEGMENT_BYTES == 0)
        {
            segments.push(Segment { offset, position, written: position_after(last) });
        }
    }
    Ok(segments)
}

/// Converts sled's last written position, which is −1 for an empty log, into the position after it.
fn position_after(last: i64) -> u64 {
    u64::try_from(last).map_or(0, |last| last + 1)
}

/// Zeroes the part of a closed store's log that lies above the floor (the durable position). sled then
/// removes the large-record files of that part.
pub(super) fn cut_back(directory: &Path) -> io::Result<()> {
    let recorded = found(fs::read(directory.join(FLOOR)))?.unwrap_or_default();
    let Some(floor) = recorded.first_chunk().copied().map(u64::from_le_bytes) else { return Ok(()) };
    let log = found(File::options().read(true).write(true).open(directory.join(SLED).join("db")))?;
    let Some(log) = log else { return Ok(()) };
    if recorded != encode_floor(directory, floor)? {
        return Ok(());
    }
    let segments = segments(&log)?;
    // Once a header shows that sled has written past a segment, sled may reuse the space of the data that this segment
    // replaced. If that has happened above the floor, sled's own recovery is more likely to succeed than a truncation.
    if segments
        .iter()
        .any(|segment| segment.written.saturating_sub(1) / SEGMENT_BYTES > floor / SEGMENT_BYTES)
    {
        return Ok(());
    }
    let length = log.metadata()?.len();
    for segment in segments.iter().filter(|segment| segment.position + SEGMENT_BYTES > floor) {
        let from = segment.offset + floor.saturating_sub(segment.position);
        let bytes = (segment.offset + SEGMENT_BYTES).min(length).saturating_sub(from);
        log.write_all_at(&vec![0; bytes as usize], from)?;
    }
    log.sync_data()
}
