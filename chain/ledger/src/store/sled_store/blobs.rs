//! Tracking of sled's *blobs*, the files that hold log records over 128 KiB.
//!
//! sled leaks blobs in two ways. It never removes the blob of a replaced page that consisted of nothing else, because it
//! mistakes that for a moved pointer (`mark_replace` in its segment.rs). It also postpones all other removals until their
//! log segment is full, and forgets them when it closes. This module therefore follows the log itself.
//!
//! A blob is synced before the floor (the durable position of the log, see `floor.rs`) passes its
//! record (rule R65 in `docs/internals/protocol.md`). It is removed only after a durable floor has passed the record that
//! replaces its page. Recovery then skips the records of the missing blob, and applies the replacement.

use super::files::{self, found};
use super::log_format::{Record, SEGMENT_BYTES, SEGMENT_HEADER_BYTES, decode_log, decode_snapshot};
use crate::store::StoreBug;
use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

/// The blobs (files of large log records) that sled's pages consist of, as of one position in the log.
#[derive(Debug)]
pub(super) struct Blobs {
    directory: PathBuf,
    /// The first position of sled's log that has not been read.
    position: u64,
    /// The size of each blob (file of a large log record) that sled still needs, by sled page id and file
    /// name.
    live: BTreeMap<(u64, u64), u64>,
    pub(super) live_bytes: u64,
    /// The names of the blobs (files of large log records) that no sled page needs at the log position
    /// `position`.
    dead: Vec<u64>,
}

impl Blobs {
    /// Starts to track sled's blob files from the snapshot that sled has just written or loaded. `written` is
    /// the end of the log.
    pub(super) fn new(sled: &Path, written: u64) -> io::Result<Self> {
        let directory = sled.join("blobs");
        let snapshot = files::snapshot_name(sled)?.map(|name| fs::read(sled.join(name))).transpose()?;
        let mut blobs =
            Self { directory, position: written, live: BTreeMap::new(), live_bytes: 0, dead: Vec::new() };
        // Without a snapshot, no blob is known to be dead.
        let Some(snapshot) = snapshot.as_deref().and_then(decode_snapshot) else { return Ok(blobs) };
        let pages: BTreeMap<_, _> = snapshot.blobs.iter().map(|(page, blob)| (*blob, *page)).collect();
        blobs.position = snapshot.end;
        for blob in blobs.list()?.into_iter().filter(|blob| *blob < snapshot.end) {
            match pages.get(&blob) {
                Some(page) => {
                    let bytes = found(fs::metadata(blobs.path(blob)))?.map_or(0, |file| file.len());
                    blobs.add(*page, blob, bytes);
                }
                None => blobs.dead.push(blob),
            }
        }
        Ok(blobs)
    }

    /// Returns the path of a blob (sled's file for a large log record), whose name is the position of the
    /// record that created it.
    fn path(&self, blob: u64) -> PathBuf {
        self.directory.join(blob.to_string())
    }

    fn list(&self) -> io::Result<Vec<u64>> {
        let mut blobs = Vec::new();
        for entry in fs::read_dir(&self.directory)? {
            blobs.extend(entry?.file_name().to_str().and_then(|name| name.parse::<u64>().ok()));
        }
        Ok(blobs)
    }

    fn add(&mut self, page: u64, blob: u64, bytes: u64) {
        self.live.insert((page, blob), bytes);
        self.live_bytes += bytes;
    }

    /// Syncs a blob (the file of a large log record) and returns its size, which is 0 if sled has removed it.
    fn sync(&self, blob: u64) -> io::Result<u64> {
        let Some(file) = found(File::open(self.path(blob)))? else { return Ok(0) };
        if !StoreBug::BlobNotSynced.is_injected() {
            file.sync_data()?;
        }
        Ok(file.metadata()?.len())
    }

    /// Reads sled's log up to `written` and syncs the blobs (files of large records) that it has gained,
    /// without looking at any others.
    pub(super) fn sync_new(&mut self, database: &sled::Db, log: &File, written: u64) -> io::Result<()> {
        if self.position >= written {
            return Ok(());
        }
        let offsets = database.context.pagecache.log.iter_from(self.position as i64).segments;
        let mut records = Vec::new();
        let mut named = BTreeSet::new();
        let mut from = self.position;
        while from < written {
            let start = from - from % SEGMENT_BYTES;
            let to = written.min(start + SEGMENT_BYTES);
            let offset = offsets.get(&(start as i64));
            match offset.map(|offset| read_records(log, *offset, from, to)).transpose()?.flatten() {
                Some(read) => records.extend(read),
                // sled has reused the segment. Missing its records only leaves blobs until the next opening.
                None => {
                    tracing::debug!(from, to, "cannot read a part of sled's log, so all blobs are listed");
                    named.extend(self.list()?.into_iter().filter(|blob| (from..to).contains(blob)));
                }
            }
            from = to;
        }
        named.extend(records.iter().filter_map(|record| record.blob));
        let sizes = named.iter().map(|blob| Ok((*blob, self.sync(*blob)?)));
        let sizes = sizes.collect::<io::Result<BTreeMap<_, _>>>()?;
        if !named.is_empty() {
            File::open(&self.directory)?.sync_all()?;
        }
        for record in records {
            self.apply(record, &sizes);
        }
        self.position = written;
        Ok(())
    }

    fn apply(&mut self, Record { page, replaces, blob }: Record, sizes: &BTreeMap<u64, u64>) {
        if replaces || StoreBug::LiveBlobRemoved.is_injected() {
            // A replacement that names the page's own blob has only moved the pointer to another segment.
            let is_replaced = |(_, old): &(u64, u64), _: &mut u64| Some(*old) != blob;
            for ((_, old), bytes) in self.live.extract_if((page, 0)..=(page, u64::MAX), is_replaced) {
                self.live_bytes -= bytes;
                self.dead.push(old);
            }
        }
        if let Some(blob) = blob.filter(|blob| !self.live.contains_key(&(page, *blob))) {
            self.add(page, blob, sizes.get(&blob).copied().unwrap_or(0));
        }
    }

    /// Removes the blobs (files of large log records) that no page needs any more. sled's log must already be
    /// durable up to the position to which it was read.
    pub(super) fn remove_dead(&mut self) -> io::Result<()> {
        while let Some(blob) = self.dead.pop() {
            found(fs::remove_file(self.path(blob)))?;
        }
        Ok(())
    }
}

/// Reads the records between two positions of the segment of sled's log that starts at `offset` in the file.
fn read_records(log: &File, offset: u64, from: u64, to: u64) -> io::Result<Option<Vec<Record>>> {
    let start = from - from % SEGMENT_BYTES;
    let from = from.max(start + SEGMENT_HEADER_BYTES);
    let mut bytes = vec![0; to.saturating_sub(from) as usize];
    match log.read_exact_at(&mut bytes, offset + from - start) {
        Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => Ok(None),
        read => read.map(|()| decode_log(&bytes, from)),
    }
}
