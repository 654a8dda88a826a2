//! Reads a part of a record without reading the rest.

use std::ops::Range;

use super::disk::read_exact_at;
use super::error::Error;
use super::format::segment_path;
use super::layout::{Position, RECORD_HEADER_BYTES};
use super::reader::Reader;

impl Reader {
    /// Returns a range of the payload of the record at a position. A record's checksum covers only the whole record, so
    /// the bytes may be damaged, and the caller must verify them.
    ///
    /// # Errors
    /// Returns [`Error::Pruned`], [`Error::Io`] or [`Error::Poisoned`], and [`Error::OutOfRange`] if the range does not
    /// lie within the segment.
    pub fn read_unverified(&self, position: Position, range: Range<u32>) -> Result<Vec<u8>, Error> {
        self.shared.check_poison()?;
        let (segment, _) = self.shared.segment(position)?;
        let payload = position.offset.saturating_add(RECORD_HEADER_BYTES);
        if payload.saturating_add(range.end.into()) > segment.bytes {
            return Err(Error::OutOfRange { position, end: self.shared.end() });
        }
        let file = self.shared.file(position.segment)?;
        let path = segment_path(&self.shared.dir, position.segment);
        let mut bytes = vec![0; range.len()];
        read_exact_at(file.as_ref(), payload + u64::from(range.start), &mut bytes)
            .map_err(Error::io("read", &path))?;
        Ok(bytes)
    }
}
