//! Takes the last segments out of a journal, and reads their intact records afterwards.
//!
//! Segment `N` becomes the file `N.G.aside` in the same directory, where `G` is the first number that is not in use. A file
//! that is neither read nor deleted any more is called `N.G.kept`.

use std::path::{Path, PathBuf};

use super::catalog::StorageFormat;
use super::disk::Disk;
use super::error::Error;
use super::format::segment_path;
use super::layout::segment_numbers;
use super::recovery::lock;
use super::repair::Repairer;
use super::salvage::{SalvagedSegment, Throttle};
use super::writer::Journal;

impl Journal {
    /// Sets aside the segments from number `from` on, in a journal that is not open. No file is deleted or changed,
    /// and a power loss leaves a journal that ends somewhere between the old and the new end.
    ///
    /// # Errors
    /// Returns [`Error::Locked`] or [`Error::Io`].
    pub fn set_aside(disk: &dyn Disk, dir: &Path, from: u64) -> Result<(), Error> {
        let _lock = lock(disk, dir)?;
        let names = disk.list(dir).map_err(Error::io("list", dir))?;
        for number in segment_numbers(&names).into_iter().rev().take_while(|number| *number >= from) {
            let mut generation = 1;
            while names.iter().any(|name| name.starts_with(&format!("{number:010}.{generation}."))) {
                generation += 1;
            }
            let path = segment_path(dir, number);
            let aside = dir.join(format!("{number:010}.{generation}.aside"));
            disk.rename(&path, &aside).map_err(Error::io("rename", &path))?;
            disk.sync_dir(dir).map_err(Error::io("sync", dir))?;
        }
        Ok(())
    }
}

impl Repairer {
    /// Lists the segments that [`Journal::set_aside`] has taken out of this journal.
    ///
    /// # Errors
    /// Returns [`Error::Io`].
    pub fn set_aside_segments(&self) -> Result<Vec<SetAsideSegment>, Error> {
        let shared = &self.reader.shared;
        let mut names = shared.disk.list(&shared.dir).map_err(Error::io("list", &shared.dir))?;
        names.sort_unstable();
        let segment = |name: &String| {
            let number = name.strip_suffix(".aside")?.split_once('.')?.0.parse().ok()?;
            Some(SetAsideSegment {
                repairer: self.clone(),
                path: shared.dir.join(name),
                number,
                reading: None,
            })
        };
        Ok(names.iter().filter_map(segment).collect())
    }
}

/// The file of a segment that was set aside.
#[derive(Debug)]
pub struct SetAsideSegment {
    repairer: Repairer,
    path: PathBuf,
    number: u64,
    /// The open file, which keeps its decompressed frames from one read to the next.
    reading: Option<SalvagedSegment>,
}

impl SetAsideSegment {
    fn disk(&self) -> &dyn Disk {
        self.repairer.reader.shared.disk.as_ref()
    }

    fn open(&self) -> Result<SalvagedSegment, Error> {
        let open = |identity| {
            SalvagedSegment::open(self.disk(), &self.path, self.repairer.owner, self.number, identity)
        };
        // The file's own identity comes first, because the journal gets a new one if all its segments are set aside.
        let own = open(None)?;
        if own.segment.form != StorageFormat::Broken || own.has_record() {
            return Ok(own);
        }
        open(Some(self.repairer.identity))
    }

    /// Passes the offset, kind and payload of each intact record to `visit`. `pace` may sleep or cancel.
    ///
    /// # Errors
    /// Returns [`Error::Foreign`] or [`Error::Io`], which has the kind `Interrupted` if `pace` cancels.
    pub fn walk(&self, visit: &mut dyn FnMut(u64, u8, &[u8]), pace: Throttle<'_>) -> Result<(), Error> {
        let walked = self.open()?.walk(&mut |offset, record, payload| {
            visit(offset, record.kind, payload);
            pace()
        });
        walked.map(drop).map_err(Error::io("read", &self.path))
    }

    /// Returns the kind and payload of the record at an offset that [`Self::walk`] has found.
    ///
    /// # Errors
    /// Fails like [`Self::walk`].
    pub fn read(&mut self, offset: u64) -> Result<(u8, Vec<u8>), Error> {
        let file = self.reading.take().map_or_else(|| self.open(), Ok)?;
        self.reading.insert(file).read(offset).map_err(Error::io("read", &self.path))
    }

    /// Renames the file so that it is no longer listed, and returns its new path.
    ///
    /// # Errors
    /// Returns [`Error::Io`].
    pub fn keep(&self) -> Result<PathBuf, Error> {
        let kept = self.path.with_extension("kept");
        self.disk().rename(&self.path, &kept).map_err(Error::io("rename", &self.path))?;
        Ok(kept)
    }

    /// Deletes the file.
    ///
    /// # Errors
    /// Returns [`Error::Io`].
    pub fn remove(&self) -> Result<(), Error> {
        self.disk().remove(&self.path).map_err(Error::io("remove", &self.path))
    }
}
