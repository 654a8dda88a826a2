//! Replaces a journal's closed segment files with compressed copies, concurrently with the writer and the
//! readers.
//!
//! The copy is written to a temporary file, synced and read back. One rename then gives it the segment's
//! name, so every process sees either the whole original or the whole copy, also after a power loss.
//! `docs/internals/protocol.md` requires the sync as rule R67, and the read-back as R68.

mod frames;

use std::io;
use std::ops::ControlFlow;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use super::catalog::{Segment, Shared, StorageFormat};
use super::compressed::{FrameTable, SegmentFile};
use super::disk::{DiskFile, read_exact_at, write_all_at};
use super::error::{Corruption, Error};
use super::format::{SegmentHeader, TEMPORARY_NAME, segment_path};
use super::layout::{Position, SEGMENT_HEADER_BYTES};
use super::reader::{SCAN_WINDOW_BYTES, Slot, Window, slot};
use super::resource_shortage::ResourceShortage;
use super::salvage::Throttle;
use super::writer::Journal;
use frames::{Encoder, Splitter};

/// The compressed copy of a segment is synced after each this many bytes, because one large sync would delay
/// the writer's syncs.
const SYNC_BYTES: u64 = 4 * 1024 * 1024;
/// Compression starts only with free space for this many segments: the copy, and the writer's next one.
const FREE_SEGMENTS_MIN: u64 = 2;

/// A bug that tests inject into a [`Compressor`], to show that they would find it.
#[cfg(any(test, debug_assertions))]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CompressionBug {
    /// The compressed copy replaces the original segment before it is durable (R67).
    NoSync,
    /// The compressed copy replaces the original segment without being read back (R68).
    NoReadBack,
}

/// Compresses a journal's closed segments. Use it from any thread, but only while the [`Journal`] is open.
#[derive(Clone, Debug)]
pub struct Compressor {
    shared: Arc<Shared>,
    group_kind: u8,
    #[cfg(any(test, debug_assertions))]
    bug: Option<CompressionBug>,
}

impl Journal {
    /// Returns a compressor for this journal.
    ///
    /// Records of the kind `group_kind` start a group of records with similar content, such as a block and its commit.
    /// The compressor tries to keep each group within one frame.
    #[must_use]
    pub fn compressor(&self, group_kind: u8) -> Compressor {
        Compressor {
            shared: self.reader().shared,
            group_kind,
            #[cfg(any(test, debug_assertions))]
            bug: None,
        }
    }
}

impl Compressor {
    /// Returns this compressor with an injected bug.
    #[cfg(any(test, debug_assertions))]
    #[must_use]
    pub fn with_bug(self, bug: Option<CompressionBug>) -> Self {
        Self { bug, ..self }
    }

    /// Returns the number of the newest closed segment that still has to be compressed.
    #[must_use]
    pub fn next_segment(&self) -> Option<u64> {
        if self.shared.cannot_rename.load(Ordering::Relaxed) {
            return None;
        }
        let catalog = self.shared.catalog.read();
        let mut closed = catalog.segments.range(..catalog.end.segment).rev();
        closed.find(|(_, segment)| segment.form == StorageFormat::Plain).map(|(number, _)| *number)
    }

    /// Replaces a closed segment with its compressed copy, and returns whether it did.
    ///
    /// `pace` is called after each frame, and may sleep or cancel. The result is `false` if it cancels, or if the segment
    /// is still being written, is already compressed or has been pruned.
    ///
    /// # Errors
    /// No error harms the journal. After a [temporary shortage](ResourceShortage::is_temporary), such as a full disk, the call can be
    /// repeated. After any other error the segment is skipped until the journal is opened again, so that it does not hold
    /// up the others. [`Error::Corrupt`] means that the original or the copy has a damaged record.
    pub fn compress(&self, number: u64, pace: Throttle<'_>) -> Result<bool, Error> {
        let shared = &self.shared;
        let _only_one = shared.compressing.lock();
        shared.check_poison()?;
        let Ok((segment, Some(next))) = shared.segment(Position::start_of(number)) else { return Ok(false) };
        // Without the next segment's header, the copy could not be checked for completeness.
        if next.form == StorageFormat::Broken {
            shared.set_form(number, StorageFormat::Skipped);
        }
        if segment.form != StorageFormat::Plain || next.form == StorageFormat::Broken {
            return Ok(false);
        }
        let temporary = shared.dir.join(TEMPORARY_NAME);
        let job = Job {
            compressor: self,
            number,
            segment,
            end_sequence: next.first_sequence,
            temporary: &temporary,
        };
        let result = job.run(pace);
        if !matches!(result, Ok(true)) {
            // If this fails, the next attempt or the next opening removes the file.
            let _ = shared.disk.remove(&temporary);
        }
        match &result {
            Ok(_) => {}
            Err(Error::Pruned { .. }) => return Ok(false),
            Err(Error::Io { source, .. })
                if ResourceShortage::from_io_error(source).is_some_and(ResourceShortage::is_temporary) => {}
            Err(Error::Io { source, .. }) if source.kind() == io::ErrorKind::Unsupported => {
                shared.cannot_rename.store(true, Ordering::Relaxed);
            }
            Err(_) => shared.set_form(number, StorageFormat::Skipped),
        }
        result
    }
}

/// The compression of one segment.
struct Job<'a> {
    compressor: &'a Compressor,
    number: u64,
    segment: Segment,
    /// The sequence number of the next segment's first record.
    end_sequence: u64,
    temporary: &'a Path,
}

impl Job<'_> {
    fn run(&self, pace: Throttle<'_>) -> Result<bool, Error> {
        let shared = &self.compressor.shared;
        let free = shared.disk.free_bytes(&shared.dir).map_err(Error::io("stat", &shared.dir))?;
        if free < FREE_SEGMENTS_MIN * self.segment.bytes {
            return Err(Error::io("create", self.temporary)(io::ErrorKind::StorageFull.into()));
        }
        let original = shared.file(self.number)?;
        let copy = shared.disk.create(self.temporary, SEGMENT_HEADER_BYTES);
        let copy = copy.map_err(Error::io("create", self.temporary))?;
        let path = segment_path(&shared.dir, self.number);
        let written = self.write(original.as_ref(), copy.as_ref(), pace);
        let Some(bytes) = written.map_err(Error::io("compress", &path))? else { return Ok(false) };
        #[cfg(any(test, debug_assertions))]
        match self.compressor.bug {
            Some(CompressionBug::NoSync) => return self.replace(&path, bytes),
            Some(CompressionBug::NoReadBack) => {
                return self.sync(&*copy).and_then(|()| self.replace(&path, bytes));
            }
            None => {}
        }
        self.sync(copy.as_ref())?;
        if self.read_back(pace)?.is_break() {
            return Ok(false);
        }
        self.replace(&path, bytes)
    }

    /// Writes the segment's compressed copy, and returns its length unless the `pace` callback cancels.
    fn write(
        &self,
        original: &dyn DiskFile,
        copy: &dyn DiskFile,
        pace: Throttle<'_>,
    ) -> io::Result<Option<u64>> {
        let write = |offset, bytes: &[u8]| write_all_at(copy, offset, bytes).map_err(|(_, error)| error);
        let mut splitter = Splitter::new(original, self.segment, self.compressor.group_kind);
        let mut encoder = Encoder::new()?;
        let mut table = FrameTable::default();
        let mut frame = Vec::new();
        let mut synced = 0;
        while let Some(bytes) = splitter.next_frame(table.original_end())? {
            frame.resize(bytes, 0);
            read_exact_at(original, table.original_end(), &mut frame)?;
            let stored = encoder.encode(&frame)?;
            write(table.stored_end(), stored)?;
            table.push(bytes, stored.len());
            if table.stored_end() >= synced + SYNC_BYTES {
                copy.sync_data()?;
                synced = table.stored_end();
            }
            if pace().is_break() {
                return Ok(None);
            }
        }
        let mut header = [0; SEGMENT_HEADER_BYTES as usize];
        read_exact_at(original, 0, &mut header)?;
        let (header, rows) = table.encode(&header);
        write(table.stored_end(), &rows)?;
        write(0, &header)?;
        Ok(Some(table.stored_end() + rows.len() as u64))
    }

    /// Syncs the compressed copy, which must be durable before it replaces the original segment (R67).
    fn sync(&self, copy: &dyn DiskFile) -> Result<(), Error> {
        copy.sync_all().map_err(Error::io("sync", self.temporary))
    }

    /// Opens the segment's compressed copy as a reader would, and checks that it yields every record with a
    /// valid checksum (R68). This one pass finds damage in the original, in the compression and in the
    /// written file.
    fn read_back(&self, pace: Throttle<'_>) -> Result<ControlFlow<()>, Error> {
        let path = self.temporary;
        let copy = SegmentFile::open(self.compressor.shared.disk.as_ref(), path, &Arc::default());
        let copy = copy.map_err(Error::io("open", path))?.file;
        let mut sector = [0; SEGMENT_HEADER_BYTES as usize];
        let header = read_exact_at(copy.as_ref(), 0, &mut sector).and_then(|()| copy.len());
        let bytes = header.map_err(Error::io("read", path))?;
        let header = SegmentHeader::decode(path, &sector).ok();
        if bytes != self.segment.bytes || header.as_ref().map(Segment::of) != Some(self.segment) {
            return Err(Error::corrupt(path, 0, Corruption::SegmentHeader));
        }
        let mut window = Window::default();
        let mut offset = SEGMENT_HEADER_BYTES;
        let mut paced = offset;
        for sequence in self.segment.first_sequence..self.end_sequence {
            let found = slot(&mut window, copy.as_ref(), &self.segment, offset, SCAN_WINDOW_BYTES);
            match found.map_err(Error::io("read", path))? {
                Slot::Record(header, _) if header.sequence == sequence => offset += header.record_bytes(),
                _ => return Err(Error::corrupt(path, offset, Corruption::RecordPayload)),
            }
            if offset >= paced + SYNC_BYTES {
                paced = offset;
                if pace().is_break() {
                    return Ok(ControlFlow::Break(()));
                }
            }
        }
        Ok(ControlFlow::Continue(()))
    }

    /// Gives the compressed copy the segment's file name, unless the segment has been pruned in the meantime.
    fn replace(&self, path: &Path, bytes: u64) -> Result<bool, Error> {
        let shared = &self.compressor.shared;
        let names = shared.names.lock();
        shared.segment(Position::start_of(self.number))?;
        shared.disk.rename(self.temporary, path).map_err(Error::io("replace", path))?;
        shared.set_form(self.number, StorageFormat::Compressed { bytes });
        drop(names);
        // Readers that still have the original open can finish with it. Its space is freed when the last one does.
        shared.close(self.number);
        // A failure here is harmless, because a power loss would only bring back the original.
        shared.disk.sync_dir(&shared.dir).map_err(Error::io("sync", &shared.dir))?;
        Ok(true)
    }
}
