//! Writes the files of an open journal again after they were deleted, replaced or damaged (R61, R47).
//!
//! A sync succeeds on a file that has lost its name, although the next opening would not find it. Each sync therefore checks
//! the last segment's name. A chain's journal then copies the segment back from its open file. A vote log is useless without
//! its earlier segments, so its sync fails, and its owner calls `Journal::replace_all`. A file that was moved is not
//! written again at its old path, so the sync fails for good, unless another vote log has been put there.

use std::io::{self, ErrorKind};
use std::sync::{Arc, PoisonError};

use super::catalog::{Segment, Shared};
use super::disk::{DiskFile, DiskLock, read_exact_at, write_all_at};
use super::error::Error;
use super::format::{LOCK_NAME, RESTORE_NAME, segment_path};
use super::layout::segment_number;
use super::reader::SCAN_WINDOW_BYTES;
use super::recovery::lock;

/// Number of attempts to create a file in a directory that another program is still deleting.
const ATTEMPTS: u32 = 3;

/// A callback that writes the content of a new segment file.
type Fill<'a> = &'a dyn Fn(&dyn DiskFile) -> io::Result<()>;

/// Durably gives segment `number` a new file of `bytes` bytes, which appears completely or not at all. The directory and its
/// lock file are created again if they are missing.
pub(super) fn put_segment(
    shared: &Shared,
    held: &mut DiskLock,
    (number, bytes): (u64, u64),
    fill: Fill<'_>,
) -> Result<Arc<dyn DiskFile>, Error> {
    let (disk, dir) = (shared.disk.as_ref(), &shared.dir);
    let (temporary, path) = (dir.join(RESTORE_NAME), segment_path(dir, number));
    let mut attempt = || {
        disk.create_dir_all(dir).map_err(Error::io("create", dir))?;
        if !held.is_at(&dir.join(LOCK_NAME)) {
            *held = lock(disk, dir)?;
        }
        let file = disk.create(&temporary, bytes).map_err(|cause| Error::not_created(&path, bytes, cause))?;
        fill(file.as_ref()).map_err(Error::io("write", &temporary))?;
        file.sync_all().map_err(Error::io("sync", &temporary))?;
        disk.rename(&temporary, &path).map_err(Error::io("replace", &path))?;
        disk.sync_dir(dir).map_err(Error::io("sync", dir))?;
        Ok(file)
    };
    for _ in 1..ATTEMPTS {
        match attempt() {
            Err(Error::Io { source, .. }) if source.kind() == ErrorKind::NotFound => {}
            done => return done,
        }
    }
    attempt()
}

/// Copies the last segment from `open` to its path, and returns the copy. Nothing may be appended meanwhile.
pub(super) fn copy_last_segment(
    shared: &Shared,
    held: &mut DiskLock,
    open: &dyn DiskFile,
) -> Result<Arc<dyn DiskFile>, Error> {
    let end = shared.end();
    let (segment, _) = shared.segment(end)?;
    let copy = put_segment(shared, held, (end.segment, segment.bytes), &|copy| {
        let mut chunk = vec![0; SCAN_WINDOW_BYTES];
        for at in (0..end.offset).step_by(SCAN_WINDOW_BYTES) {
            let chunk = &mut chunk[..SCAN_WINDOW_BYTES.min((end.offset - at) as usize)];
            read_exact_at(open, at, chunk)?;
            write_all_at(copy, at, chunk).map_err(|(_, source)| source)?;
        }
        Ok(())
    })?;
    shared.close(end.segment);
    // The ledger reports the loss, and has the copy checked.
    shared.damaged().insert(end.segment);
    Ok(copy)
}

/// Adds the directory's unknown segment files to the catalog, so that pruning removes them. Returns the highest number in use.
pub(super) fn adopt_segment_files(shared: &Shared) -> Result<u64, Error> {
    let names = match shared.disk.list(&shared.dir) {
        Err(error) if error.kind() == ErrorKind::NotFound => Vec::new(),
        names => names.map_err(Error::io("list", &shared.dir))?,
    };
    let mut catalog = shared.catalog.write().unwrap_or_else(PoisonError::into_inner);
    let mut highest = catalog.end.segment;
    for number in names.iter().filter_map(|name| segment_number(name)) {
        catalog.segments.entry(number).or_insert(Segment::missing());
        highest = highest.max(number);
    }
    Ok(highest)
}
