//! The state that a journal's writer, readers, pruner and compressor share: its segments and their open files.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use parking_lot::{Mutex, RwLock};

use super::compressed::{FrameCache, SegmentFile};
use super::disk::{Disk, DiskFile};
use super::error::Error;
use super::format::{SegmentHeader, segment_path};
use super::layout::Position;

/// Maximum number of older segment files that readers keep open.
pub const SEGMENTS_OPEN_MAX: usize = 32;

/// The state that a journal's writer and the readers share.
#[derive(Debug)]
pub(super) struct Shared {
    pub(super) disk: Arc<dyn Disk>,
    pub(super) dir: PathBuf,
    /// Set after a failure that leaves it unknown which records are durable. Every later read or write then fails.
    pub(super) poisoned: AtomicBool,
    pub(super) catalog: RwLock<Catalog>,
    /// Held while a segment is compressed, because there is only one temporary file.
    pub(super) compressing: Mutex<()>,
    /// Held while a segment is removed or replaced, so that a compressed copy never brings back a pruned segment.
    pub(super) names: Mutex<()>,
    /// Set once the disk has turned out not to support [`Disk::rename`], without which nothing can be compressed.
    pub(super) cannot_rename: AtomicBool,
    /// The segments in which damage has been found, and not been repaired yet.
    pub(super) damaged: Mutex<BTreeSet<u64>>,
    /// The recently decompressed parts (frames) of compressed segments.
    frames: Mutex<Arc<FrameCache>>,
    /// The open segment files by segment number, least recently used first.
    open_files: Mutex<Vec<(u64, Arc<dyn DiskFile>)>>,
}

/// The journal's segments, and the position at which its last record ends.
#[derive(Debug, Clone)]
pub(super) struct Catalog {
    pub(super) segments: BTreeMap<u64, Segment>,
    pub(super) end: Position,
}

/// A segment as readers see it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Segment {
    /// The segment's uncompressed length, in bytes.
    pub(super) bytes: u64,
    pub(super) form: StorageFormat,
    pub(super) first_sequence: u64,
    /// The key of the record checksums, derived from the segment's header.
    pub(super) key: [u8; 32],
}

/// How a segment is stored.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum StorageFormat {
    Plain,
    /// The segment stays uncompressed, because its compression failed with an error that is probably
    /// permanent.
    Skipped,
    /// The segment is compressed into a file of the given length.
    Compressed {
        bytes: u64,
    },
    /// The file is missing, or has a damaged header or a wrong length. Its first sequence number is unknown, and
    /// [`Segment::bytes`] is the length that can be read.
    Broken,
}

/// The size of a journal's files.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Size {
    /// Total length of all segments on disk, including the preallocated part of the last one, in bytes.
    pub disk_bytes: u64,
    /// Total length that all segments had before compression, in bytes.
    pub uncompressed_bytes: u64,
    /// Number of compressed segments.
    pub compressed_segments: u64,
    /// Total length of the compressed segments on disk, in bytes.
    pub compressed_bytes: u64,
}

impl Segment {
    pub(super) fn of(header: &SegmentHeader) -> Self {
        let form = StorageFormat::Plain;
        Self { bytes: header.bytes, form, first_sequence: header.first_sequence, key: header.key() }
    }

    /// Returns a segment of which nothing can be read.
    pub(super) const fn missing() -> Self {
        Self { bytes: 0, form: StorageFormat::Broken, first_sequence: 0, key: [0; 32] }
    }

    /// Returns this segment with its form (plain or compressed) set to match `file`.
    pub(super) fn stored_in(self, file: &SegmentFile) -> Self {
        let form =
            file.compressed_bytes.map_or(StorageFormat::Plain, |bytes| StorageFormat::Compressed { bytes });
        Self { form, ..self }
    }

    pub(super) const fn is_compressed(&self) -> bool {
        matches!(self.form, StorageFormat::Compressed { .. })
    }

    pub(super) const fn disk_bytes(&self) -> u64 {
        match self.form {
            StorageFormat::Compressed { bytes } => bytes,
            StorageFormat::Plain | StorageFormat::Skipped | StorageFormat::Broken => self.bytes,
        }
    }
}

impl Shared {
    pub(super) fn new(disk: Arc<dyn Disk>, dir: &Path, catalog: Catalog) -> Self {
        Self {
            disk,
            dir: dir.to_path_buf(),
            poisoned: AtomicBool::new(false),
            catalog: RwLock::new(catalog),
            compressing: Mutex::new(()),
            names: Mutex::new(()),
            cannot_rename: AtomicBool::new(false),
            damaged: Mutex::default(),
            frames: Mutex::default(),
            open_files: Mutex::new(Vec::new()),
        }
    }

    pub(super) fn check_poison(&self) -> Result<(), Error> {
        if self.poisoned.load(Ordering::Acquire) { Err(Error::Poisoned) } else { Ok(()) }
    }

    pub(super) fn end(&self) -> Position {
        self.catalog.read().end
    }

    pub(super) fn first(&self) -> Position {
        let catalog = self.catalog.read();
        // There is always a last segment.
        catalog.segments.keys().next().map_or(catalog.end, |number| Position::start_of(*number))
    }

    /// Returns the segment that contains a position, and the following segment if there is one.
    pub(super) fn segment(&self, position: Position) -> Result<(Segment, Option<Segment>), Error> {
        let catalog = self.catalog.read();
        let mut from = catalog.segments.range(position.segment..);
        match from.next() {
            Some((number, segment)) if *number == position.segment => {
                Ok((*segment, from.next().map(|(_, next)| *next)))
            }
            Some((number, _)) => Err(Error::Pruned { position, first: Position::start_of(*number) }),
            None => Err(Error::OutOfRange { position, end: catalog.end }),
        }
    }

    pub(super) fn file(&self, number: u64) -> Result<Arc<dyn DiskFile>, Error> {
        let mut files = self.open_files.lock();
        let found = match files.iter().position(|(open, _)| *open == number) {
            Some(index) => files.remove(index).1,
            None => {
                let path = segment_path(&self.dir, number);
                let frames = Arc::clone(&self.frames.lock());
                match SegmentFile::open(self.disk.as_ref(), &path, &frames) {
                    Ok(opened) => opened.file,
                    Err(error) => {
                        // The segment may have been pruned since the caller looked it up.
                        self.segment(Position::start_of(number))?;
                        return Err(Error::io("open", &path)(error));
                    }
                }
            }
        };
        if files.len() >= SEGMENTS_OPEN_MAX {
            files.remove(0);
        }
        files.push((number, Arc::clone(&found)));
        Ok(found)
    }

    /// Records the outcome of a segment's compression, unless the segment has been pruned or already has an
    /// outcome.
    pub(super) fn set_form(&self, number: u64, form: StorageFormat) {
        let mut catalog = self.catalog.write();
        if let Some(segment) =
            catalog.segments.get_mut(&number).filter(|segment| segment.form == StorageFormat::Plain)
        {
            segment.form = form;
        }
    }

    /// Makes later reads open a segment's file again.
    pub(super) fn close(&self, number: u64) {
        let mut files = self.open_files.lock();
        let closed = files.iter().position(|(open, _)| *open == number).map(|index| files.remove(index));
        // Closing a replaced file frees its space, and readers must not wait for that.
        drop(files);
        drop(closed);
    }

    /// Marks a segment as damaged if `error`, which came from reading it, indicates damage.
    pub(super) fn note_damage(&self, number: u64, error: &Error) {
        if error.is_damage() {
            self.damaged.lock().insert(number);
        }
    }

    /// Makes readers use a segment's repaired file.
    pub(super) fn replace(&self, number: u64, segment: Segment) {
        let mut files = self.open_files.lock();
        let closed = std::mem::take(&mut *files);
        // Readers of the damaged file may still add its frames to the old cache.
        *self.frames.lock() = Arc::default();
        self.catalog.write().segments.insert(number, segment);
        drop(files);
        drop(closed);
        self.damaged.lock().remove(&number);
    }

    /// Removes the segments below `number` from the catalog, so that readers can no longer open them.
    pub(super) fn forget_below(&self, number: u64) {
        let mut catalog = self.catalog.write();
        catalog.segments = catalog.segments.split_off(&number);
        drop(catalog);
        let mut files = self.open_files.lock();
        files.retain(|(open, _)| *open >= number);
    }
}
