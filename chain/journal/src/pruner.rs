//! Deletes a journal's old segment files while the writer keeps appending.

use std::io::ErrorKind;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use super::catalog::{Segment, Shared};
use super::error::Error;
use super::format::segment_path;
use super::layout::Position;

/// Deletes a journal's oldest segments. One thread at a time may do so.
#[derive(Debug)]
pub struct Pruner(pub(super) Arc<Shared>);

impl Pruner {
    /// Deletes the segments that lie entirely before `position`, but never the last one. Returns the bytes
    /// freed.
    ///
    /// # Errors
    /// Returns [`Error::Io`], possibly after deleting some segments. A failed directory sync poisons the
    /// journal.
    pub fn prune_before(&mut self, position: Position) -> Result<u64, Error> {
        let shared = &self.0;
        shared.check_poison()?;
        let _names = shared.names.lock();
        let prunable: Vec<(u64, Segment)> = {
            let catalog = shared.catalog.read();
            let last = position.segment.min(catalog.end.segment);
            catalog.segments.range(..last).map(|(number, segment)| (*number, *segment)).collect()
        };
        let mut freed = 0;
        for (number, segment) in prunable {
            shared.forget_below(number + 1);
            let path = segment_path(&shared.dir, number);
            match shared.disk.remove(&path) {
                Err(source) if source.kind() != ErrorKind::NotFound => {
                    // Restore the entry, so that the next call retries this segment first and leaves no gap.
                    let mut catalog = shared.catalog.write();
                    catalog.segments.insert(number, segment);
                    return Err(Error::io("remove", &path)(source));
                }
                _ => {}
            }
            // Sync after each removal, so that a power loss cannot restore an older segment without the newer
            // ones.
            if let Err(source) = shared.disk.sync_dir(&shared.dir) {
                shared.poisoned.store(true, Ordering::Release);
                return Err(Error::io("sync", &shared.dir)(source));
            }
            freed += segment.disk_bytes();
        }
        Ok(freed)
    }
}
