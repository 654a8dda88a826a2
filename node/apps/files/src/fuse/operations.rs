//! Carries out the kernel's FUSE requests, which other modules decode and answer. A node is an inode as the kernel
//! knows it. Each open version of a file has a node of its own.
//!
//! The `relay` is the shared folder on the chain together with this machine's open files. With *strict* reads, an `open`
//! sees everything that was committed before it.

use super::locks::{FileLocks, Range};
use super::waiting::Waiter;
use super::{Mount, Open, attr};
use crate::error::{FileError, Result};
use crate::faults::{Fault, is_injected};
use crate::folder::{Attributes, NameInDirectory};
use crate::relay::{Access, Amendment, Handle};
use fuser::{Errno, FileAttr, FileHandle, INodeNo};
use quorate_rpc_types::folder::{Child, InodeNumber, Kind};
use std::sync::Arc;
use std::time::{Duration, Instant};

/// The time within which the kernel repeats a request that has failed with `ESTALE`.
const REPEATED_WITHIN: Duration = Duration::from_secs(1);
/// The interval at which a waiting lock is tried again.
const LOCK_PAUSE: Duration = Duration::from_millis(20);

/// A guard that releases a newly taken lock unless the reply that grants it is sent.
pub(super) struct LockGuard(pub(super) Option<(Arc<FileLocks>, Range)>);

impl Drop for LockGuard {
    fn drop(&mut self) {
        self.0.iter().for_each(|(file, range)| _ = file.unlock(range));
    }
}

impl Mount {
    pub(super) fn number(&self, node: INodeNo) -> InodeNumber {
        self.nodes.lock().number(node.0)
    }

    /// Looks up a name. Returns its attributes, and the id of its current FUSE node if that has an outdated
    /// version open.
    pub(super) fn find(&self, place: &NameInDirectory) -> Result<(Attributes, Option<u64>)> {
        let found = match self.relay.lookup(place.directory, &place.name) {
            // After a failed lookup, no `open` follows that would catch up, so do it here.
            Err(FileError::NotFound) if self.relay.folder().store().is_strict() => {
                self.before_opening(place.directory, false)?;
                self.relay.lookup(place.directory, &place.name)
            }
            found => found,
        }?;
        let nodes = self.nodes.lock();
        let open = nodes.latest(found.number).and_then(|id| Some((id, nodes.version(id)?)));
        drop(nodes);
        match open {
            Some((_, version)) if version.is_current()? => Ok((version.attributes()?, None)),
            open => Ok((found, open.map(|(id, _)| id))),
        }
    }

    /// Counts a kernel lookup, and returns the attributes for the reply with the node id as the inode number.
    pub(super) fn lookup_reply(&self, found: &Attributes, outdated: Option<u64>) -> FileAttr {
        FileAttr { ino: INodeNo(self.nodes.lock().count_lookup(found.number, outdated)), ..attr(found) }
    }

    pub(super) fn attributes(&self, node: INodeNo) -> Result<FileAttr> {
        let version = self.nodes.lock().version(node.0);
        match version {
            Some(version) => {
                Ok(FileAttr { nlink: (!version.is_removed()).into(), ..attr(&version.attributes()?) })
            }
            None => self.relay.attributes(self.number(node)).map(|found| attr(&found)),
        }
    }

    pub(super) fn amend(
        &self,
        node: INodeNo,
        handle: Option<FileHandle>,
        amendment: Amendment,
    ) -> Result<FileAttr> {
        let version = self.nodes.lock().version(node.0);
        match (handle.and_then(|handle| self.file(handle).ok()), version) {
            (Some(open), _) => open.check_version().and_then(|()| open.edited().amend(amendment)).map(drop),
            (None, Some(version)) if amendment.size.is_some() => {
                let writer = version.reopen(true)?;
                writer.amend(amendment)?;
                writer.is_only_writer().then(|| writer.close()).transpose().map(drop)
            }
            (None, Some(version)) => version.amend(amendment).map(drop),
            (None, None) => {
                // A directory's mode and time hold no data, and `rsync` sets them several times, so they join the next transaction.
                let number = self.number(node);
                let relay = self.relay.clone();
                let is_directory = relay.attributes(number)?.kind == Kind::Directory;
                if is_directory { relay.with_write_behind(true) } else { relay }
                    .amend(number, amendment)
                    .map(drop)
            }
        }?;
        self.attributes(node)
    }

    /// Catches up with the chain before an `open`. For a write, or on a mount with strict reads, it fails
    /// with `ESTALE` if the path no longer refers to this inode.
    pub(super) fn before_opening(&self, number: InodeNumber, writes: bool) -> Result<()> {
        let store = self.relay.folder().store();
        store.catch_up()?;
        if store.is_strict() || (writes && !is_injected(Fault::Renames)) {
            self.relay.check_path(number, !store.is_strict())?;
        }
        Ok(())
    }

    /// Checks whether a request is the kernel's repetition of one that has just failed with `ESTALE`.
    fn is_repeated(&self, process: u32, what: Option<&NameInDirectory>) -> bool {
        self.refused
            .lock()
            .remove(&process)
            .is_some_and(|(at, place)| place.as_ref() == what && at.elapsed() < REPEATED_WITHIN)
    }

    fn expect_repetition(&self, process: u32, what: Option<NameInDirectory>) {
        self.refused.lock().insert(process, (Instant::now(), what));
    }

    /// Opens a FUSE node. If its file version is outdated, the error makes the kernel look the path up again.
    pub(super) fn open(&self, node: INodeNo, access: Access, process: u32) -> Result<Open> {
        let number = self.number(node);
        let writes = access != Access::Read;
        let is_repeated = self.is_repeated(process, None);
        writes.then(|| self.relay.folder().may_write()).transpose()?;
        let checked = self.before_opening(number, writes);
        let version = self.nodes.lock().version(node.0);
        let version = match (version, checked) {
            // The version was the latest when the path was looked up again, or it is opened through /proc.
            (Some(version), Ok(()) | Err(FileError::Stale)) if is_repeated => Ok(version),
            (_, Err(error)) => Err(error),
            (Some(version), Ok(())) => version.is_current()?.then_some(version).ok_or(FileError::Stale),
            (None, Ok(())) => self.relay.open_cached(number).map(Arc::new),
        };
        if version.is_err() && !is_repeated {
            self.expect_repetition(process, None);
        }
        let version = version?;
        let open = self.attach(node, version, writes, process)?;
        (access == Access::Overwrite).then(|| open.handle.set_len(0)).transpose()?;
        Ok(open)
    }

    pub(super) fn attach(
        &self,
        node: INodeNo,
        version: Arc<Handle>,
        writes: bool,
        opener: u32,
    ) -> Result<Open> {
        let version = self.nodes.lock().opened(node.0, version);
        let handle = version.reopen(writes).inspect_err(|_| self.nodes.lock().closed(node.0))?;
        let (is_settled, read_at) = Default::default();
        Ok(Open { handle, node, nodes: Arc::clone(&self.nodes), opener, is_settled, read_at })
    }

    pub(super) fn rename(
        &self,
        from: &NameInDirectory,
        to: &NameInDirectory,
        may_replace: bool,
        process: u32,
    ) -> Result<()> {
        // The repetition would replace the version that the first try has refused to replace.
        if self.is_repeated(process, Some(to)) {
            return Err(FileError::Stale);
        }
        let moved = self.relay.rename(from, to, may_replace);
        if moved == Err(FileError::Conflict) {
            self.expect_repetition(process, Some(to.clone()));
        }
        moved
    }

    /// Returns the names of an open directory. They are read whenever a program starts at the beginning.
    pub(super) fn listing(
        &self,
        number: InodeNumber,
        handle: FileHandle,
        offset: u64,
    ) -> Result<Arc<Vec<Child>>> {
        let (mut children, was_listed) =
            self.listings.lock().get(&handle.0).cloned().ok_or(FileError::Stale)?;
        if offset == 0 {
            was_listed.then(|| self.relay.folder().catch_up()).transpose()?;
            children = Arc::new(self.relay.list(number)?);
        }
        self.listings.lock().insert(handle.0, (Arc::clone(&children), true));
        Ok(children)
    }

    pub(super) fn take_lock(
        &self,
        open: &Open,
        range: Range,
        waits: bool,
        waiter: &Waiter,
    ) -> Result<LockGuard, Errno> {
        let file = self.locks.of(open.handle.number());
        // The kernel reports the end of a process's `flock` only after that process has ended, so there is a second try.
        for tries in 1.. {
            if file.try_lock(&self.relay, &open.handle, &range).map_err(super::errno)? {
                break;
            } else if !waits && tries > 1 {
                return Err(Errno::EAGAIN);
            } else if waits && waiter.is_interrupted() {
                return Err(Errno::EINTR);
            }
            // A converted `flock` must not keep its shared lease while it waits.
            file.reduce_lease(&self.relay, &open.handle).map_err(super::errno)?;
            std::thread::sleep(LOCK_PAUSE * tries.min(5));
        }
        // A program that has locked a file expects its latest version, through any of its descriptors.
        let is_own = |other: &&Arc<Open>| other.node == open.node && other.opener == open.opener;
        self.files.lock().values().filter(is_own).for_each(|own| *own.read_at.lock() = None);
        Ok(LockGuard(Some((file, range))))
    }
}

/// How long the kernel keeps the name and attributes of an inode. A file is looked up each time, to find its latest version.
pub(super) const fn keep_for(kind: Kind) -> Duration {
    if matches!(kind, Kind::Directory) { Duration::from_millis(100) } else { Duration::ZERO }
}
