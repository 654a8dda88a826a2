//! Writes the files of an open journal again after they were deleted, replaced or damaged (rules R61 and R47 in
//! `docs/internals/protocol.md`).
//!
//! A sync succeeds on a file that has lost its name, although the next opening would not find it. Each sync therefore checks
//! the last segment's name. A chain's journal then copies the segment back from its open file. A vote log is useless without
//! its earlier segments, so its sync fails, and its owner calls `Journal::replace_all`. A file that was moved is never
//! written again at its old path, because the moved one would lack the records that follow and would still look complete.

use std::io::{self, ErrorKind};
use std::ops::ControlFlow;
use std::sync::Arc;

use super::catalog::Shared;
use super::disk::{DiskFile, DiskLock, read_exact_at, write_all_at};
use super::error::Error;
use super::format::{LOCK_NAME, RESTORE_NAME, segment_path};
use super::layout::segment_numbers;
use super::owner::Owner;
use super::reader::SCAN_WINDOW_BYTES;
use super::recovery::lock;
use super::salvage::SalvagedSegment;

/// Number of attempts to create a file in a directory that another program is still deleting.
const ATTEMPTS: u32 = 3;

/// A callback that writes the content of a new segment file.
type SegmentFiller<'a> = &'a dyn Fn(&dyn DiskFile) -> io::Result<()>;

/// Fails if `last`, the open file of the last segment, has a name other than its own.
pub(super) fn check_not_moved(shared: &Shared, last: &dyn DiskFile) -> Result<(), Error> {
    let path = segment_path(&shared.dir, shared.end().segment);
    if last.is_at(&path) || last.is_deleted() { Ok(()) } else { Err(Error::Moved { path }) }
}

/// Locks the directory again if `held` is no longer its lock.
fn keep_locked(shared: &Shared, held: &mut DiskLock) -> Result<(), Error> {
    if !held.is_at(&shared.dir.join(LOCK_NAME)) {
        *held = lock(shared.disk.as_ref(), &shared.dir)?;
    }
    Ok(())
}

/// Durably gives segment `number` a new file of `bytes` bytes, which appears completely or not at all. The directory and its
/// lock file are created again if they are missing, unless `last`, the open file of the last segment, was moved.
pub(super) fn put_segment(
    shared: &Shared,
    held: &mut DiskLock,
    last: &dyn DiskFile,
    number: u64,
    bytes: u64,
    fill: SegmentFiller<'_>,
) -> Result<Arc<dyn DiskFile>, Error> {
    let Shared { disk, dir, .. } = shared;
    let temporary = dir.join(RESTORE_NAME);
    let path = segment_path(dir, number);
    let mut attempt = || {
        check_not_moved(shared, last)?;
        disk.create_dir_all(dir).map_err(Error::io("create", dir))?;
        keep_locked(shared, held)?;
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
    let copy = put_segment(shared, held, open, end.segment, segment.bytes, &|copy| {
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
    shared.damaged.lock().insert(end.segment);
    Ok(copy)
}

/// Locks the directory if it exists, and returns the numbers of its segment files in ascending order.
pub(super) fn lock_segments(shared: &Shared, held: &mut DiskLock) -> Result<Vec<u64>, Error> {
    let listed = keep_locked(shared, held)
        .and_then(|()| shared.disk.list(&shared.dir).map_err(Error::io("list", &shared.dir)));
    match listed {
        Err(Error::Io { source, .. }) if source.kind() == ErrorKind::NotFound => Ok(Vec::new()),
        names => Ok(segment_numbers(&names?)),
    }
}

/// The result of reading a journal's segment files.
pub(super) struct Contents {
    /// The highest sequence number of an intact record, or 0 if there is none.
    pub(super) last_sequence: u64,
    /// Whether every read after that record has succeeded. Otherwise the files may have later records.
    pub(super) is_readable: bool,
}

/// Reads these segment files. Fails if one of them belongs to another owner.
pub(super) fn read_segments(shared: &Shared, owner: Owner, numbers: &[u64]) -> Result<Contents, Error> {
    let mut contents = Contents { last_sequence: 0, is_readable: true };
    for number in numbers {
        let path = segment_path(&shared.dir, *number);
        let salvaged = match SalvagedSegment::open(shared.disk.as_ref(), &path, owner, *number, None) {
            Err(error) if error.is_damage() => {
                contents.is_readable = false;
                continue;
            }
            salvaged => salvaged?,
        };
        let walked = salvaged.walk(&mut |_, record, _| {
            contents.last_sequence = contents.last_sequence.max(record.sequence);
            contents.is_readable = true;
            ControlFlow::Continue(())
        });
        contents.is_readable &= walked.map_err(Error::io("read", &path))?;
    }
    Ok(contents)
}

/// Durably removes those of these segment files that exist, one after the other.
pub(super) fn remove_segments(shared: &Shared, numbers: &[u64]) -> Result<(), Error> {
    for number in numbers {
        let path = segment_path(&shared.dir, *number);
        match shared.disk.remove(&path) {
            Err(error) if error.kind() == ErrorKind::NotFound => continue,
            removed => removed.map_err(Error::io("remove", &path))?,
        }
        shared.disk.sync_dir(&shared.dir).map_err(Error::io("sync", &shared.dir))?;
    }
    Ok(())
}
