//! The *floor*: the place in sled's log up to which all is durable. Opening cuts the log back to it.
//!
//! sled takes for durable what it has merely written. So it writes over what it has replaced, and after a loss of power it steps
//! over a record whose file (*blob*) is gone, or over a torn segment, and applies what follows: half of a split, for instance.
//! Hence the log and its blobs are synced each time that a segment is full, which is before sled frees what that segment
//! replaces, and then the place is noted. What lies above it the journal has, too.

use super::blobs::Blobs;
use super::files::{self, APPLIED, found};
use super::log_format::SEGMENT_BYTES;
use crate::locks::{Mutex, Rank};
use std::fs::{self, File};
use std::io;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};

/// The note of the floor. It is written in place, and fits into a sector.
const FLOOR: &str = "floor";
/// Bytes of written and replaced values after which the floor rises although no segment is full. Large values take almost
/// no room in the log, so their dead blobs would otherwise pile up.
const RAISE_BYTES: u64 = 8 * 1024 * 1024;

/// Raises the floor of an open store. A place counts the bytes that the log has ever had (sled's LSN).
#[derive(Debug)]
pub(super) struct Floor {
    folder: PathBuf,
    log: File,
    note: File,
    /// The first place that is not known to be durable, and the blobs that the log needs up to there.
    at: Mutex<(u64, Blobs)>,
    /// Bytes of values that were written or replaced since the floor last rose.
    changed_bytes: AtomicU64,
    /// Size of the log and the live blobs when the floor last rose.
    disk_bytes: AtomicU64,
}

impl Floor {
    /// Syncs all of sled's files, and lays the floor under everything that it has written.
    pub(super) fn new(folder: &Path, database: &sled::Db) -> io::Result<Self> {
        let sled = folder.join("sled");
        let blobs = Blobs::new(&sled, written(database))?;
        files::sync_folder(&sled)?;
        let floor = Self {
            folder: folder.to_path_buf(),
            log: File::open(sled.join("db"))?,
            note: File::options().write(true).create(true).truncate(false).open(folder.join(FLOOR))?,
            at: Mutex::new(Rank::Floor, (0, blobs)),
            changed_bytes: AtomicU64::new(0),
            disk_bytes: AtomicU64::new(0),
        };
        floor.raise(database)?;
        File::open(folder)?.sync_all()?;
        Ok(floor)
    }

    pub(super) fn disk_bytes(&self) -> u64 {
        self.disk_bytes.load(Ordering::Relaxed)
    }

    /// Records that values of this size were written or replaced.
    pub(super) fn count_change(&self, bytes: usize) {
        self.changed_bytes.fetch_add(bytes as u64, Ordering::Relaxed);
    }

    /// Raises the floor if a segment has been filled or many bytes have changed.
    pub(super) fn keep(&self, database: &sled::Db) -> sled::Result<()> {
        if self.changed_bytes.load(Ordering::Relaxed) >= RAISE_BYTES {
            database.flush()?;
        } else if written(database) / SEGMENT_BYTES <= self.at.lock().0 / SEGMENT_BYTES {
            return Ok(());
        }
        Ok(self.raise(database)?)
    }

    /// Makes everything that sled has written durable, and removes the blobs that are dead by then. This must also follow
    /// each change of the checkpoint's note.
    pub(super) fn raise(&self, database: &sled::Db) -> io::Result<()> {
        let mut guard = self.at.lock();
        let (at, blobs) = &mut *guard;
        let written = written(database).max(*at);
        blobs.sync_new(database, &self.log, written)?;
        self.log.sync_data()?;
        self.note.write_all_at(&note_of(&self.folder, written)?, 0)?;
        self.note.sync_data()?;
        *at = written;
        self.changed_bytes.store(0, Ordering::Relaxed);
        self.disk_bytes.store(self.log.metadata()?.len() + blobs.live_bytes(), Ordering::Relaxed);
        blobs.remove_dead()
    }
}

/// Returns the place behind what sled has handed to the system.
fn written(database: &sled::Db) -> u64 {
    behind(database.context.pagecache.log.stable_offset())
}

/// A place and a checksum. That covers the checkpoint and the name of sled's snapshot, so the note is void once a program that
/// knows no floor has built either of them on what lies above it.
fn note_of(folder: &Path, place: u64) -> io::Result<Vec<u8>> {
    let snapshot = files::snapshot_name(&folder.join("sled"))?.unwrap_or_default().into_encoded_bytes();
    let checkpoint = found(fs::read(folder.join(APPLIED)))?.unwrap_or_default();
    let sum = blake3::hash(&[&place.to_le_bytes()[..], &snapshot, &checkpoint].concat());
    Ok([&place.to_le_bytes()[..], sum.as_bytes()].concat())
}

/// What a segment's header says.
struct Segment {
    /// Where it lies in the file.
    offset: u64,
    /// The place of its first byte.
    place: u64,
    /// Up to where the log was written when it was begun.
    written: u64,
}

/// A header is a checksum and two numbers with all but their sign inverted (`SegmentHeader` in sled's logger.rs). Those of free
/// segments, which are zeros, name no place at which a segment can begin.
fn segments(log: &File) -> io::Result<Vec<Segment>> {
    let (mut segments, mut numbers) = (Vec::new(), [[0; 8]; 2]);
    for offset in (0..log.metadata()?.len().saturating_sub(19)).step_by(SEGMENT_BYTES as usize) {
        log.read_exact_at(numbers.as_flattened_mut(), offset + 4)?;
        let [place, last] = numbers.map(|number| i64::from_le_bytes(number) ^ i64::MAX);
        if let Some(place) = u64::try_from(place).ok().filter(|place| place % SEGMENT_BYTES == 0) {
            segments.push(Segment { offset, place, written: behind(last) });
        }
    }
    Ok(segments)
}

/// sled tells the last place that is written, or −1.
fn behind(last: i64) -> u64 {
    u64::try_from(last).map_or(0, |last| last + 1)
}

/// Erases what a closed store's log has above the floor. sled removes the blobs that belong to it.
pub(super) fn cut_back(folder: &Path) -> io::Result<()> {
    let note = found(fs::read(folder.join(FLOOR)))?.unwrap_or_default();
    let Some(floor) = note.first_chunk().copied().map(u64::from_le_bytes) else { return Ok(()) };
    let log = found(File::options().read(true).write(true).open(folder.join("sled/db")))?;
    let Some(log) = log else { return Ok(()) };
    if note != note_of(folder, floor)? {
        return Ok(());
    }
    let segments = segments(&log)?;
    // sled frees what a segment replaces once a header says that the next one is being written. If it got so far before the floor
    // could follow, its own way of recovering is the better chance.
    if segments
        .iter()
        .any(|segment| segment.written.saturating_sub(1) / SEGMENT_BYTES > floor / SEGMENT_BYTES)
    {
        return Ok(());
    }
    let length = log.metadata()?.len();
    for segment in segments.iter().filter(|segment| segment.place + SEGMENT_BYTES > floor) {
        let from = segment.offset + floor.saturating_sub(segment.place);
        let bytes = (segment.offset + SEGMENT_BYTES).min(length).saturating_sub(from);
        log.write_all_at(&vec![0; bytes as usize], from)?;
    }
    log.sync_data()
}
