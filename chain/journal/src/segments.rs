//! Creates segment files, and validates existing ones.

use std::path::Path;
use std::sync::Arc;

use super::disk::{Disk, DiskFile, read_exact_at, write_all_at};
use super::error::{Corruption, Error};
use super::format::{SegmentHeader, is_zero, segment_path};
use super::layout::SEGMENT_HEADER_BYTES;
use super::owner::Owner;
use super::reader::SCAN_WINDOW_BYTES;

/// The stage at which the creation of a journal segment file failed.
pub(super) enum MakeSegment {
    NotMade(Error),
    NotSynced(Error),
}

impl From<MakeSegment> for Error {
    fn from(failure: MakeSegment) -> Self {
        match failure {
            MakeSegment::NotMade(error) | MakeSegment::NotSynced(error) => error,
        }
    }
}

/// Creates a segment's file, and makes its header and its name durable.
pub(super) fn make_segment(
    disk: &dyn Disk,
    dir: &Path,
    header: &SegmentHeader,
) -> Result<Arc<dyn DiskFile>, MakeSegment> {
    let path = segment_path(dir, header.number);
    let made = disk.create(&path, header.bytes).and_then(|file| {
        write_all_at(file.as_ref(), 0, &header.encode()).map_err(|(_, source)| source)?;
        Ok(file)
    });
    let file = match made {
        Ok(file) => file,
        Err(source) => {
            // The file may reserve scarce space. If this removal fails, the next attempt or opening removes
            // it.
            let _ = disk.remove(&path);
            return Err(MakeSegment::NotMade(Error::not_created(&path, header.bytes, source)));
        }
    };
    file.sync_all().map_err(|source| MakeSegment::NotSynced(Error::io("sync", &path)(source)))?;
    disk.sync_dir(dir).map_err(|source| MakeSegment::NotSynced(Error::io("sync", dir)(source)))?;
    Ok(file)
}

/// Reads a segment's header, and checks it against the file, the journal's owner and the previous segment.
pub(super) fn segment_header(
    file: &dyn DiskFile,
    path: &Path,
    owner: Owner,
    number: u64,
    before: Option<&SegmentHeader>,
) -> Result<SegmentHeader, Error> {
    let bytes = file.len().map_err(Error::io("stat", path))?;
    if bytes < SEGMENT_HEADER_BYTES {
        return Err(Error::corrupt(path, bytes, Corruption::SegmentLength));
    }
    let mut sector = [0; SEGMENT_HEADER_BYTES as usize];
    read_exact_at(file, 0, &mut sector).map_err(Error::io("read", path))?;
    let header = SegmentHeader::decode(path, &sector)?;
    if header.owner != owner {
        return Err(Error::Foreign { path: path.to_path_buf(), found: header.owner, expected: owner });
    }
    let follows = before.is_none_or(|before| {
        before.identity == header.identity && before.first_sequence <= header.first_sequence
    });
    if header.number != number || header.first_sequence == 0 || !follows {
        return Err(Error::corrupt(path, 0, Corruption::ForeignSegment));
    }
    if header.bytes != bytes {
        return Err(Error::corrupt(path, bytes, Corruption::SegmentLength));
    }
    Ok(header)
}

/// Returns the error for a journal that ends with a compressed segment. A segment is compressed only after its successor
/// is durable, so the successor has been lost.
pub(super) fn missing_successor(dir: &Path, number: u64) -> Error {
    Error::corrupt(&segment_path(dir, number.saturating_add(1)), 0, Corruption::MissingSegment)
}

/// Returns whether a crash interrupted the creation of the last segment. Such a file lacks its header or its
/// full length, and has no records because the header is synced before the first one is written.
pub(super) fn is_unfinished(file: &dyn DiskFile, path: &Path) -> Result<bool, Error> {
    let bytes = file.len().map_err(Error::io("stat", path))?;
    let mut sector = [0; SEGMENT_HEADER_BYTES as usize];
    if bytes < SEGMENT_HEADER_BYTES {
        return Ok(bytes == 0);
    }
    read_exact_at(file, 0, &mut sector).map_err(Error::io("read", path))?;
    let header_is_whole = match SegmentHeader::decode(path, &sector) {
        Ok(header) => header.bytes <= bytes,
        Err(_) => !is_zero(&sector),
    };
    if header_is_whole {
        return Ok(false);
    }
    let mut chunk = vec![0; SCAN_WINDOW_BYTES];
    for at in (SEGMENT_HEADER_BYTES..bytes).step_by(SCAN_WINDOW_BYTES) {
        let chunk = &mut chunk[..SCAN_WINDOW_BYTES.min((bytes - at) as usize)];
        read_exact_at(file, at, chunk).map_err(Error::io("read", path))?;
        if !is_zero(chunk) {
            return Ok(false);
        }
    }
    Ok(true)
}
