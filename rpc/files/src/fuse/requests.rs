//! The kernel's requests. It caches no bytes and no sizes of files: each open has a version of its own.

use super::{BLOCK_BYTES, Mount, attr, file_type, opener};
use crate::error::{FileError, Result, name};
use crate::folder::Attributes;
use crate::relay::{Access, Amendment};
use crate::threads::apart;
use crate::{lock, now, timestamp};
use fuser::{
    BsdFileFlags, Errno, FileHandle, FileType, Filesystem, FopenFlags, Generation, INodeNo, InitFlags,
    KernelConfig, LockOwner, OpenAccMode, OpenFlags, Owner, RenameFlags, ReplyAttr, ReplyCreate, ReplyData,
    ReplyDirectory, ReplyEmpty, ReplyEntry, ReplyOpen, ReplyStatfs, ReplyWrite, Request, TimeOrNow,
    WriteFlags,
};
use quorate_rpc_types::folder::{FILE_NAME_BYTES_MAX, InodeNumber, Kind, Name};
use rustix::fs::OFlags;
use std::ffi::OsStr;
use std::os::unix::ffi::OsStrExt;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, SystemTime};

/// How long the kernel keeps a name, and the attributes of a directory.
const KEEP: Duration = Duration::from_secs(1);

fn errno(error: FileError) -> Errno {
    // The kernel tries again at the first, and nobody needs to read of that.
    let error = if error == FileError::Stale { error } else { error.logged() };
    Errno::from_i32(error.errno().raw_os_error())
}

/// An inode that the kernel has kept may be gone: at `ESTALE` it looks its name up again.
fn stale(error: FileError) -> Errno {
    errno(if error == FileError::NotFound { FileError::Stale } else { error })
}

const fn inode(number: INodeNo) -> InodeNumber {
    InodeNumber(number.0)
}

const fn keep_of(attributes: &Attributes) -> Duration {
    if matches!(attributes.kind, Kind::Directory) { KEEP } else { Duration::ZERO }
}

fn has(flags: OpenFlags, flag: OFlags) -> bool {
    flags.0.cast_unsigned() & flag.bits() != 0
}

fn done(result: Result<()>, reply: ReplyEmpty) {
    match result {
        Ok(()) => reply.ok(),
        Err(error) => reply.error(errno(error)),
    }
}

fn attributes(result: Result<Attributes>, reply: ReplyAttr) {
    match result {
        Ok(found) => reply.attr(&keep_of(&found), &attr(&found)),
        Err(error) => reply.error(stale(error)),
    }
}

fn data(result: Result<Vec<u8>>, reply: ReplyData) {
    match result {
        Ok(bytes) => reply.data(&bytes),
        Err(error) => reply.error(stale(error)),
    }
}

impl Mount {
    fn entry(
        &self,
        parent: INodeNo,
        text: &OsStr,
        reply: ReplyEntry,
        find: impl Fn(&Name) -> Result<Attributes>,
    ) {
        match name(text.as_bytes()).and_then(|name| Ok((find(&name)?, name))) {
            Ok((found, name)) => {
                self.names.told(found.number, inode(parent), name);
                reply.entry_with_ttls(&keep_of(&found), &KEEP, &attr(&found), Generation(0));
            }
            Err(error) => reply.error(errno(error)),
        }
    }
}

impl Filesystem for Mount {
    fn init(&mut self, _: &Request, config: &mut KernelConfig) -> std::io::Result<()> {
        // Each alone, as older kernels lack some.
        for wanted in [
            InitFlags::FUSE_ATOMIC_O_TRUNC,
            InitFlags::FUSE_PARALLEL_DIROPS,
            InitFlags::FUSE_DIRECT_IO_ALLOW_MMAP,
        ] {
            let _ = config.add_capabilities(wanted);
        }
        Ok(())
    }

    fn destroy(&self) {
        self.ended.store(true, Ordering::Relaxed);
    }

    fn lookup(&self, _: &Request, parent: INodeNo, text: &OsStr, reply: ReplyEntry) {
        self.entry(parent, text, reply, |name| match self.relay.lookup(inode(parent), name) {
            // No open follows that could see better.
            Err(FileError::NotFound) if self.relay.folder().store().is_strict() => {
                self.before_opening(inode(parent))?;
                self.relay.lookup(inode(parent), name)
            }
            found => found,
        });
    }

    fn forget(&self, _: &Request, number: INodeNo, lookups: u64) {
        self.names.forget(inode(number), lookups);
    }

    fn getattr(&self, _: &Request, number: INodeNo, handle: Option<FileHandle>, reply: ReplyAttr) {
        let open = handle.and_then(|handle| self.file(handle).ok());
        attributes(
            open.map_or_else(|| self.relay.attributes(inode(number)), |open| open.handle.attributes()),
            reply,
        );
    }

    fn setattr(
        &self,
        _: &Request,
        number: INodeNo,
        mode: Option<u32>,
        _owner: Option<u32>,
        _group: Option<u32>,
        size: Option<u64>,
        _accessed: Option<TimeOrNow>,
        modified: Option<TimeOrNow>,
        _: Option<SystemTime>,
        _: Option<FileHandle>,
        _: Option<SystemTime>,
        _: Option<SystemTime>,
        _: Option<SystemTime>,
        _: Option<BsdFileFlags>,
        _: bool,
        reply: ReplyAttr,
    ) {
        let modified_ms = modified.and_then(|time| match time {
            TimeOrNow::SpecificTime(time) => Some(timestamp(time)),
            TimeOrNow::Now => size.is_none().then(now),
        });
        let amendment = Amendment { mode: mode.map(|mode| mode as u16), modified_ms, size };
        attributes(self.relay.amend(inode(number), amendment), reply);
    }

    fn readlink(&self, _: &Request, number: INodeNo, reply: ReplyData) {
        data(self.relay.read_link(inode(number)), reply);
    }

    fn mkdir(
        &self,
        _: &Request,
        parent: INodeNo,
        text: &OsStr,
        mode: u32,
        _: u32,
        _: Owner,
        reply: ReplyEntry,
    ) {
        self.entry(parent, text, reply, |name| self.relay.make_directory(inode(parent), name, mode as u16));
    }

    fn symlink(
        &self,
        _: &Request,
        parent: INodeNo,
        text: &OsStr,
        target: &Path,
        _: Owner,
        reply: ReplyEntry,
    ) {
        self.entry(parent, text, reply, |name| {
            self.relay.make_link(inode(parent), name, target.as_os_str().as_bytes())
        });
    }

    fn unlink(&self, _: &Request, parent: INodeNo, text: &OsStr, reply: ReplyEmpty) {
        done(name(text.as_bytes()).and_then(|name| self.relay.remove(inode(parent), &name, false)), reply);
    }

    fn rmdir(&self, _: &Request, parent: INodeNo, text: &OsStr, reply: ReplyEmpty) {
        done(name(text.as_bytes()).and_then(|name| self.relay.remove(inode(parent), &name, true)), reply);
    }

    fn rename(
        &self,
        _: &Request,
        from: INodeNo,
        old: &OsStr,
        to: INodeNo,
        new: &OsStr,
        flags: RenameFlags,
        _: Option<Owner>,
        reply: ReplyEmpty,
    ) {
        if !(flags - RenameFlags::RENAME_NOREPLACE).is_empty() {
            return reply.error(Errno::EINVAL);
        }
        let rename = || {
            let (old, new) = (name(old.as_bytes())?, name(new.as_bytes())?);
            let moved = self.relay.number(inode(from), &old)?.ok_or(FileError::NotFound)?;
            self.relay.rename((inode(from), &old), (inode(to), &new), flags.is_empty())?;
            self.names.moved(moved, inode(to), new);
            Ok(())
        };
        done(rename(), reply);
    }

    fn link(&self, _: &Request, _: INodeNo, _: INodeNo, _: &OsStr, reply: ReplyEntry) {
        reply.error(Errno::EPERM);
    }

    fn create(
        &self,
        request: &Request,
        parent: INodeNo,
        text: &OsStr,
        mode: u32,
        _: u32,
        _: i32,
        _: bool,
        _: Owner,
        reply: ReplyCreate,
    ) {
        let create = || -> Result<_> {
            let name = name(text.as_bytes())?;
            let handle = self.relay.create(inode(parent), &name, mode as u16)?;
            let made = attr(&handle.attributes()?);
            self.names.told(handle.number(), inode(parent), name);
            Ok((made, self.keep(handle, request.pid())))
        };
        match create() {
            Ok((made, handle)) => {
                reply.created(&Duration::ZERO, &made, Generation(0), handle, FopenFlags::FOPEN_DIRECT_IO)
            }
            // Another machine was quicker: the kernel looks again, and opens that file unless it must be new.
            Err(FileError::Exists) => reply.error(Errno::ESTALE),
            Err(error) => reply.error(stale(error)),
        }
    }

    fn open(&self, request: &Request, number: INodeNo, flags: OpenFlags, _: bool, reply: ReplyOpen) {
        let access = match flags.acc_mode() {
            OpenAccMode::O_RDONLY => Access::Read,
            _ if has(flags, OFlags::TRUNC) => Access::Overwrite,
            _ => Access::Write,
        };
        match self.before_opening(inode(number)).and_then(|()| self.relay.open(inode(number), access)) {
            Ok(handle) => reply.opened(self.keep(handle, request.pid()), FopenFlags::FOPEN_DIRECT_IO),
            Err(error) => reply.error(stale(error)),
        }
    }

    fn read(
        &self,
        _: &Request,
        _: INodeNo,
        handle: FileHandle,
        offset: u64,
        count: u32,
        _: OpenFlags,
        _: Option<LockOwner>,
        reply: ReplyData,
    ) {
        data(self.file(handle).and_then(|open| open.handle.read(offset, count as usize)), reply);
    }

    fn write(
        &self,
        _: &Request,
        _: INodeNo,
        handle: FileHandle,
        offset: u64,
        bytes: &[u8],
        how: WriteFlags,
        flags: OpenFlags,
        _: Option<LockOwner>,
        reply: ReplyWrite,
    ) {
        // The kernel's idea of the end may be of another version.
        let appends = has(flags, OFlags::APPEND) && !how.contains(WriteFlags::FUSE_WRITE_CACHE);
        let written = self.file(handle).and_then(|open| {
            open.is_settled.store(false, Ordering::Relaxed);
            open.handle.write((!appends).then_some(offset), bytes)
        });
        match written {
            Ok(()) => reply.written(bytes.len() as u32),
            Err(error) => reply.error(errno(error)),
        }
    }

    fn flush(&self, _: &Request, number: INodeNo, handle: FileHandle, _: LockOwner, reply: ReplyEmpty) {
        let Some(open) = self.file(handle).ok().filter(|open| open.handle.is_dirty()) else {
            return reply.ok();
        };
        if open.handle.is_only_writer() && opener::still_writes(open.opener, inode(number)) {
            return reply.ok();
        }
        // It may wait for a quorum, and reads are to go on.
        apart(move || done(open.sync(), reply));
    }

    fn fsync(&self, _: &Request, _: INodeNo, handle: FileHandle, _: bool, reply: ReplyEmpty) {
        let open = self.file(handle);
        apart(move || done(open.and_then(|open| open.sync()), reply));
    }

    fn release(
        &self,
        _: &Request,
        _: INodeNo,
        handle: FileHandle,
        _: OpenFlags,
        _: Option<LockOwner>,
        _: bool,
        reply: ReplyEmpty,
    ) {
        let open = lock(&self.files).remove(&handle.0);
        // Written through a mapping, after the last descriptor was closed.
        match open.filter(|open| !open.is_settled.load(Ordering::Relaxed) && open.handle.is_dirty()) {
            Some(open) => apart(move || done(open.sync(), reply)),
            None => reply.ok(),
        }
    }

    fn opendir(&self, _: &Request, number: INodeNo, _: OpenFlags, reply: ReplyOpen) {
        match self.before_opening(inode(number)).and_then(|()| self.relay.list(inode(number))) {
            Ok(children) => {
                let handle = self.next_handle();
                lock(&self.listings).insert(handle, Arc::new(children));
                reply.opened(FileHandle(handle), FopenFlags::empty());
            }
            Err(error) => reply.error(stale(error)),
        }
    }

    fn readdir(
        &self,
        _: &Request,
        number: INodeNo,
        handle: FileHandle,
        offset: u64,
        mut reply: ReplyDirectory,
    ) {
        let Some(children) = lock(&self.listings).get(&handle.0).cloned() else {
            return reply.error(Errno::EBADF);
        };
        let own = [".", ".."].map(|name| (number, FileType::Directory, name));
        let others =
            children.iter().map(|child| (INodeNo(child.inode.0), file_type(child.kind), child.name.as_str()));
        let mut end = offset as usize;
        for (number, kind, name) in own.into_iter().chain(others).skip(end) {
            if reply.add(number, end as u64 + 1, kind, name) {
                break;
            }
            end += 1;
        }
        self.relay.foresee(
            children.get((offset as usize).saturating_sub(2)..end.saturating_sub(2)).unwrap_or_default(),
        );
        reply.ok();
    }

    fn releasedir(&self, _: &Request, _: INodeNo, handle: FileHandle, _: OpenFlags, reply: ReplyEmpty) {
        lock(&self.listings).remove(&handle.0);
        reply.ok();
    }

    /// Every change of a name is committed before it is answered.
    fn fsyncdir(&self, _: &Request, _: INodeNo, _: FileHandle, _: bool, reply: ReplyEmpty) {
        reply.ok();
    }

    fn statfs(&self, _: &Request, _: INodeNo, reply: ReplyStatfs) {
        const UNIT: u32 = 4096;
        let space = self.relay.folder().store().space();
        let (all, free) =
            (space.total / u64::from(UNIT), space.total.saturating_sub(space.used) / u64::from(UNIT));
        reply.statfs(all, free, free, 0, 0, BLOCK_BYTES, FILE_NAME_BYTES_MAX as u32, UNIT);
    }
}
