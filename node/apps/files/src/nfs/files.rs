//! The file handles of NFS. The protocol has no `open`, so a handle stands for one version of a file and the changes made
//! through it. It becomes stale when anyone else writes the file, and the client then looks the name up again.
//!
//! Clients share a handle, so a `COMMIT` cannot tell whose unstable writes it covers. Once any of them are dropped, every
//! later `COMMIT` through that handle fails (RFC 1813, section 3.3.21).

use crate::error::{FileError, Result};
use crate::folder::Attributes;
use crate::relay::{Amendment, Handle, Relay};
use hashlink::LruCache;
use parking_lot::Mutex;
use quorate_rpc_types::folder::{InodeNumber, Kind};
use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// The bit that marks the handle of a file. Directories and links use their inode number, which never has it.
const FILE: u64 = 1 << 63;
/// The number of handles that stay valid.
const HANDLES_MAX: usize = 64 * 1024;
/// The time after which writes are committed although their client has not sent `COMMIT`.
const LEFT_UNCOMMITTED: Duration = Duration::from_secs(60);
/// For this long after a file was rewritten, a write at its end continues that work and is not an append.
const REWRITING: Duration = Duration::from_secs(2);

#[derive(Debug)]
pub(super) struct File {
    handle: Handle,
    /// The time of the file's last change that was not an append. The mutex is held during every change.
    rewritten: Mutex<Option<Instant>>,
}

#[derive(Debug)]
pub(super) struct Files {
    relay: Relay,
    table: Mutex<Table>,
}

#[derive(Debug)]
struct Table {
    all: LruCache<u64, Arc<File>>,
    /// The newest handle of each inode.
    latest: LruCache<InodeNumber, u64>,
    /// The files with unstable writes, each with the time of its last write. They stay here even if `all`
    /// evicts them.
    unstable: HashMap<u64, (Arc<File>, Instant)>,
}

pub(super) const fn is_file(id: u64) -> bool {
    id & FILE != 0
}

impl Files {
    pub(super) fn new(relay: Relay) -> Self {
        let table = Table {
            all: LruCache::new(HANDLES_MAX),
            latest: LruCache::new(HANDLES_MAX),
            unstable: HashMap::new(),
        };
        Self { relay, table: Mutex::new(table) }
    }

    fn get(&self, id: u64) -> Result<Arc<File>> {
        let mut table = self.table.lock();
        let file =
            table.all.get(&id).cloned().or_else(|| table.unstable.get(&id).map(|(file, _)| Arc::clone(file)));
        file.ok_or(if is_file(id) { FileError::NotFound } else { FileError::IsADirectory })
    }

    /// Returns the file of an NFS handle, and fails if a newer version has superseded it.
    fn latest(&self, id: u64) -> Result<Arc<File>> {
        let file = self.get(id)?;
        let is_latest = !file.handle.has_lost_conflict() && file.handle.is_latest()?;
        is_latest.then_some(file).ok_or(FileError::NotFound)
    }

    /// Returns the handle of an inode's latest version.
    pub(super) fn id(&self, number: InodeNumber, kind: Kind) -> Result<u64> {
        if kind != Kind::File {
            return Ok(number.0);
        }
        let known = self.table.lock().latest.get(&number).copied();
        match known.map(|id| self.latest(id).map(|_| id)) {
            None | Some(Err(FileError::NotFound)) => {}
            Some(found) => return found,
        }
        let handle = self.relay.open_private(number, true)?;
        let id = FILE | rand::random::<u64>();
        let mut table = self.table.lock();
        // Another request may have opened it meanwhile.
        if let Some(other) = table.latest.get(&number).copied().filter(|other| Some(*other) != known) {
            return Ok(other);
        }
        table.latest.insert(number, id);
        table.all.insert(id, Arc::new(File { handle, rewritten: Mutex::default() }));
        Ok(id)
    }

    pub(super) fn attributes(&self, id: u64) -> Result<Attributes> {
        if is_file(id) {
            self.latest(id)?.handle.attributes()
        } else {
            self.relay.attributes(InodeNumber(id))
        }
    }

    /// Reads from a file. Returns the bytes, and whether they reach the end of the file.
    pub(super) fn read(&self, id: u64, offset: u64, count: usize) -> Result<(Vec<u8>, bool)> {
        let file = self.get(id)?;
        let bytes = file.handle.read(offset, count)?;
        let is_end = offset.saturating_add(bytes.len() as u64) >= file.handle.attributes()?.size;
        Ok((bytes, is_end))
    }

    /// Sets a file's or directory's attributes, and returns once the change is committed.
    pub(super) fn amend(&self, id: u64, amendment: Amendment) -> Result<Attributes> {
        if !is_file(id) {
            return self.relay.amend(InodeNumber(id), Amendment { size: None, ..amendment });
        }
        let file = self.get(id)?;
        // Reopening for writing checks that this relay may write and encrypt the file.
        file.handle.reopen(true)?;
        let mut rewritten = file.rewritten.lock();
        *rewritten = amendment.size.map(|_| Instant::now()).or(*rewritten);
        file.handle.amend(amendment)?;
        drop(rewritten);
        self.commit(id)?;
        file.handle.attributes()
    }

    /// Writes to a file, and detects appends. An NFS client appends by writing at the size that it knows,
    /// often from the start of that page.
    pub(super) fn write(&self, id: u64, offset: u64, data: &[u8], is_stable: bool) -> Result<Attributes> {
        let file = self.get(id)?;
        file.handle.reopen(true)?;
        let mut rewritten = file.rewritten.lock();
        let may_append = rewritten.is_none_or(|at| at.elapsed() >= REWRITING);
        match may_append.then(|| file.handle.as_append(offset, data)).transpose()?.flatten() {
            Some(appended) => file.handle.write(None, appended)?,
            None => {
                *rewritten = Some(Instant::now());
                file.handle.write(Some(offset), data)?;
            }
        }
        self.table.lock().unstable.insert(id, (Arc::clone(&file), Instant::now()));
        drop(rewritten);
        is_stable.then(|| self.commit(id)).transpose()?;
        file.handle.attributes()
    }

    pub(super) fn commit(&self, id: u64) -> Result<()> {
        let file = self.get(id)?;
        let _no_writes = file.rewritten.lock();
        let synced = file.handle.sync();
        let mut table = self.table.lock();
        table.unstable.remove(&id);
        // The client is told, so a write that was refused must not remain visible.
        let is_refused = file.handle.is_dirty() && !synced.as_ref().is_err_and(FileError::is_transient);
        if is_refused || file.handle.is_removed() {
            table.all.remove(&id);
        }
        if file.handle.has_lost_conflict() { Err(FileError::Conflict) } else { synced }
    }

    /// Frees the buffered (NFS `UNSTABLE`) writes of files that have been removed or replaced through this
    /// file relay.
    pub(super) fn drop_removed(&self) {
        let unstable: Vec<_> =
            self.table.lock().unstable.iter().map(|(id, (file, _))| (*id, Arc::clone(file))).collect();
        for (id, _) in unstable.iter().filter(|(_, file)| file.handle.is_removed()) {
            let mut table = self.table.lock();
            table.unstable.remove(id);
            table.all.remove(id);
        }
    }

    pub(super) fn commit_idle(&self) {
        self.drop_removed();
        let table = self.table.lock();
        let idle = table.unstable.iter().filter(|(_, (_, at))| at.elapsed() >= LEFT_UNCOMMITTED);
        let idle: Vec<_> = idle.map(|(id, _)| *id).collect();
        drop(table);
        for id in idle {
            // The handle keeps the outcome for the client's `COMMIT`.
            let _ = self.commit(id);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::folder::{ModeAndTime, NameInDirectory};
    use crate::tests::{empty, name, put, relay};

    fn create(files: &Files, text: &str) -> u64 {
        let place = NameInDirectory::new(InodeNumber::ROOT, &name(text));
        files.id(files.relay.create_committed(&place, ModeAndTime::default()).unwrap(), Kind::File).unwrap()
    }

    #[test]
    fn the_oldest_handle_becomes_stale_unless_it_has_unstable_writes() {
        let files = Files::new(relay(&empty()));
        let idle = create(&files, "idle");
        let written = create(&files, "written");
        files.write(written, 0, b"bytes", false).unwrap();
        let filler = files.get(idle).unwrap();
        (0..HANDLES_MAX as u64).for_each(|id| drop(files.table.lock().all.insert(id, Arc::clone(&filler))));
        assert_eq!((files.commit(idle), files.commit(written)), (Err(FileError::NotFound), Ok(())));
    }

    #[test]
    fn every_commit_fails_after_a_conflict_has_dropped_unstable_writes() {
        // The writes at offset 4 count as appends.
        for offset in [0, 4] {
            let store = empty();
            let files = Files::new(relay(&store));
            let other = relay(&store);
            put(&other, InodeNumber::ROOT, "f", b"base").unwrap();
            let number = files.relay.walk(&[name("f")]).unwrap();
            let id = files.id(number, Kind::File).unwrap();
            files.write(id, offset, b"one", false).unwrap();
            files.write(id, offset + 3, b"two", false).unwrap();
            put(&other, InodeNumber::ROOT, "f", b"another version").unwrap();
            assert_eq!([files.commit(id), files.commit(id)], [const { Err(FileError::Conflict) }; 2]);

            let current = files.id(number, Kind::File).unwrap();
            files.write(current, 0, b"A", true).unwrap();
            assert_eq!(files.read(current, 0, 99).unwrap().0, b"Another version");
            assert_eq!(files.commit(id), Err(FileError::Conflict));
        }
    }

    #[test]
    fn a_commit_fails_after_the_relay_has_met_the_conflict_by_itself() {
        let store = empty();
        let files = Files::new(relay(&store));
        let id = create(&files, "f");
        files.write(id, 0, b"bytes", false).unwrap();
        put(&relay(&store), InodeNumber::ROOT, "f", b"another version").unwrap();
        files.relay.flush().unwrap();
        assert_eq!(files.commit(id), Err(FileError::Conflict));
    }

    #[test]
    fn the_unstable_writes_of_a_removed_file_are_freed() {
        let files = Files::new(relay(&empty()));
        let id = create(&files, "f");
        files.write(id, 0, b"bytes", false).unwrap();
        let file = Arc::downgrade(&files.get(id).unwrap());
        files.relay.remove(&crate::tests::place(InodeNumber::ROOT, "f"), false).unwrap();
        files.drop_removed();
        assert_eq!(file.strong_count(), 0);
    }
}
