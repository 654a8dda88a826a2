//! Splits a segment into frames, and compresses each one.

use std::io;

use zstd_safe::{CCtx, CParameter};

use crate::catalog::Segment;
use crate::compressed::{FRAME_BYTES_MAX, FRAME_BYTES_MIN};
use crate::disk::DiskFile;
use crate::format::RecordHeader;
use crate::layout::{RECORD_HEADER_BYTES, SEGMENT_HEADER_BYTES};
use crate::reader::Window;

/// A frame grows to this multiple of its longest record. Large blocks then share a frame with their commits, which repeat
/// their account ids, while a small block stays cheap to read.
const RECORDS_PER_FRAME: u64 = 4;
/// Number of bytes that are read at once while looking for record headers.
const HEADER_WINDOW_BYTES: usize = 8 * 1024;
/// A frame is stored unchanged unless compression saves at least one part in this many.
const SAVING_MIN: usize = 32;

/// The zstd search for distant repetitions is given up for a segment after it has found none in this many
/// frames in a row.
const FAILED_SEARCHES_MAX: u32 = 3;

/// The zstd settings. Journals consist of hashes and signatures, of which some are repeated far apart. Entropy coding
/// gains nothing on them, and a negative level turns it off. The window spans a whole frame.
const PARAMETERS: [CParameter; 4] = [
    CParameter::CompressionLevel(-7),
    CParameter::WindowLog(FRAME_BYTES_MAX.ilog2()),
    CParameter::HashLog(16),
    CParameter::MinMatch(7),
];

/// Chooses where compression frames end, from the record headers of an uncompressed segment.
pub(super) struct Splitter<'a> {
    file: &'a dyn DiskFile,
    segment: Segment,
    /// The record kind that starts a group of similar records. A frame preferably ends just before such a record.
    group_kind: u8,
    window: Window,
    /// The offset of the first record that no frame has touched yet.
    next_record: u64,
}

impl<'a> Splitter<'a> {
    pub(super) fn new(file: &'a dyn DiskFile, segment: Segment, group_kind: u8) -> Self {
        Self { file, segment, group_kind, window: Window::default(), next_record: SEGMENT_HEADER_BYTES }
    }

    /// Returns the length of the frame at `start`, where the previous frame ended, or `None` after the last record.
    pub(super) fn next_frame(&mut self, start: u64) -> io::Result<Option<usize>> {
        let mut longest = 0;
        let mut previous_kind = None;
        while self.next_record - start < FRAME_BYTES_MAX
            && let Some(header) = self.header()?
        {
            let bytes = self.next_record - start;
            let starts_group = header.kind == self.group_kind && previous_kind != Some(self.group_kind);
            let is_enough = starts_group && bytes >= (RECORDS_PER_FRAME * longest).min(FRAME_BYTES_MAX / 2);
            if bytes >= FRAME_BYTES_MIN && (is_enough || bytes + header.record_bytes() > FRAME_BYTES_MAX) {
                break;
            }
            longest = longest.max(header.record_bytes());
            previous_kind = Some(header.kind);
            self.next_record += header.record_bytes();
        }
        let bytes = (self.next_record - start).min(FRAME_BYTES_MAX) as usize;
        Ok((bytes > 0).then_some(bytes))
    }

    /// Returns the next record's header. Damage looks like the end of the records, and reading the copy back reveals it.
    fn header(&mut self) -> io::Result<Option<RecordHeader>> {
        let room = self.segment.bytes - self.next_record;
        if room < RECORD_HEADER_BYTES {
            return Ok(None);
        }
        let length = RECORD_HEADER_BYTES as usize;
        let bytes = self.window.bytes(
            self.file,
            self.next_record,
            length,
            HEADER_WINDOW_BYTES,
            self.segment.bytes,
        )?;
        Ok(RecordHeader::decode(&self.segment.key, bytes).filter(|header| header.record_bytes() <= room))
    }
}

/// Compresses frames independently of each other.
pub(super) struct Encoder {
    context: CCtx<'static>,
    output: Vec<u8>,
    failed_searches: u32,
}

impl Encoder {
    pub(super) fn new() -> io::Result<Self> {
        let mut context = CCtx::try_create().ok_or(io::ErrorKind::OutOfMemory)?;
        for parameter in PARAMETERS {
            context.set_parameter(parameter).map_err(zstd_error)?;
        }
        Ok(Self { context, output: Vec::new(), failed_searches: 0 })
    }

    /// Returns the bytes to store for a frame, which are the frame itself if it does not compress.
    pub(super) fn encode<'a>(&'a mut self, frame: &'a [u8]) -> io::Result<&'a [u8]> {
        // A frame that holds each value twice shrinks to half its size, and a frame of payments to less. A result above
        // 9/16 of the size therefore suggests that repetitions were missed.
        let saved_little = |bytes: usize| bytes > frame.len() / 16 * 9;
        let mut bytes = self.compress(frame, false)?;
        // The fast search skips through random bytes, and so misses long values that older releases stored twice.
        if saved_little(bytes) && self.failed_searches < FAILED_SEARCHES_MAX {
            bytes = self.compress(frame, true)?;
            self.failed_searches = if saved_little(bytes) { self.failed_searches + 1 } else { 0 };
        }
        Ok(if bytes < frame.len() - frame.len() / SAVING_MIN { &self.output } else { frame })
    }

    fn compress(&mut self, frame: &[u8], searches_far: bool) -> io::Result<usize> {
        self.context
            .set_parameter(CParameter::EnableLongDistanceMatching(searches_far))
            .map_err(zstd_error)?;
        self.output.clear();
        self.output.reserve_exact(zstd_safe::compress_bound(frame.len()));
        self.context.compress2(&mut self.output, frame).map_err(zstd_error)
    }
}

fn zstd_error(code: zstd_safe::ErrorCode) -> io::Error {
    io::Error::other(zstd_safe::get_error_name(code))
}
