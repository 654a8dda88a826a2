//! Decodes and answers the kernel's FUSE requests. The kernel caches no bytes and no sizes of files.
//!
//! A request that may wait for a commit goes to `Mount::defer`, which runs its `work` on another thread and then
//! replies. Its second argument lists the inodes that the kernel keeps locked until then.

use super::locks::Range;
use super::replies::{attributes, data, entry, has, ok, place, range, stale};
use super::{BLOCK_BYTES, Mount, Requests, errno, file_type, opener, plain_errno};
use crate::error::{FileError, Result};
use crate::folder::ModeAndTime;
use crate::now;
use crate::relay::{Access, Amendment};
use crate::threads::spawn_on_pool;
use fuser::{
    Errno, FileHandle, FileType, Filesystem, FopenFlags, Generation, INodeNo, InitFlags, KernelConfig,
    LockOwner, LockType, Mode, OpenAccMode, OpenFlags, Owner, RenameFlags, ReplyAttr, ReplyCreate, ReplyData,
    ReplyDirectory, ReplyEmpty, ReplyEntry, ReplyLock, ReplyOpen, ReplyStatfs, ReplyWrite, Request,
    RequestId, SecurityContext, SetAttr, TimeOrNow, WriteFlags,
};
use quorate_rpc_types::folder::{FILE_NAME_BYTES_MAX, InodeNumber};
use quorate_system::timestamp;
use rustix::fs::OFlags;
use std::ffi::OsStr;
use std::os::unix::ffi::OsStrExt;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

impl Filesystem for Requests {
    fn init(&mut self, _: &Request, config: &mut KernelConfig) -> std::io::Result<()> {
        // Request each capability separately, because older kernels lack some.
        for wanted in [
            InitFlags::FUSE_ATOMIC_O_TRUNC,
            InitFlags::FUSE_PARALLEL_DIROPS,
            InitFlags::FUSE_DIRECT_IO_ALLOW_MMAP,
            InitFlags::FUSE_POSIX_LOCKS,
            InitFlags::FUSE_FLOCK_LOCKS,
        ] {
            let _ = config.add_capabilities(wanted);
        }
        // The parts of a large write must arrive in their order.
        config.remove_capabilities(InitFlags::FUSE_ASYNC_DIO);
        Ok(())
    }

    fn destroy(&self) {
        // Writes under a lock must be committed before others can take it. The log names those that fail.
        if self.0.relay.flush().is_ok() {
            self.0.locks.release_all(&self.0.relay);
        }
        self.0.ended.store(true, Ordering::Relaxed);
    }

    fn interrupt(&self, _: &Request, id: RequestId) -> Result<(), Errno> {
        if self.0.waiting.interrupt(id) { Ok(()) } else { Err(Errno::EAGAIN) }
    }

    fn lookup(&self, _: &Request, parent: INodeNo, text: &OsStr, reply: ReplyEntry) {
        match place(parent, text).and_then(|place| self.0.find(&place)) {
            Ok(found) => entry(&self.0, reply, found),
            Err(error) => reply.error(errno(error)),
        }
    }

    fn forget(&self, _: &Request, node: INodeNo, lookups: u64) {
        self.0.nodes.lock().forget(node.0, lookups);
    }

    fn getattr(&self, _: &Request, node: INodeNo, _: Option<FileHandle>, reply: ReplyAttr) {
        // The kernel reads a directory's permissions before it locks the directory, so a program may now block on it.
        self.0.waiting.directory_needed(node.0);
        match self.0.attributes(node) {
            Ok(found) => attributes(&self.0, reply, found),
            Err(error) => reply.error(stale(error)),
        }
    }

    fn setattr(
        &self,
        request: &Request,
        node: INodeNo,
        changes: SetAttr,
        handle: Option<FileHandle>,
        _: bool,
        reply: ReplyAttr,
    ) {
        let size = changes.size;
        let modified_ms = changes.mtime.and_then(|time| match time {
            TimeOrNow::SpecificTime(time) => Some(timestamp(time)),
            TimeOrNow::Now => size.is_none().then(now),
        });
        let amendment = Amendment { mode: changes.mode.map(|mode| mode.bits()), modified_ms, size };
        let locked = if size.is_none() { &[node.0][..] } else { &[] };
        let work = move |mount: &Mount, _: &_| mount.amend(node, handle, amendment).map_err(stale);
        self.0.defer(request, locked, reply, work, attributes);
    }

    fn readlink(&self, _: &Request, node: INodeNo, reply: ReplyData) {
        data(self.0.relay.read_link(self.0.number(node)), reply);
    }

    fn mknod(
        &self,
        request: &Request,
        parent: INodeNo,
        text: &OsStr,
        kind: FileType,
        mode: Mode,
        _: Mode,
        _: u32,
        _: Owner,
        _: &[SecurityContext<'_>],
        reply: ReplyEntry,
    ) {
        if kind != FileType::RegularFile {
            return reply.error(Errno::EPERM);
        }
        let metadata = ModeAndTime::with_mode(mode.bits() & 0o777);
        self.make(request, (parent, text), reply, move |mount, place| {
            mount.relay.attributes(mount.relay.create_committed(place, metadata)?)
        });
    }

    fn mkdir(
        &self,
        request: &Request,
        parent: INodeNo,
        text: &OsStr,
        mode: Mode,
        _: Mode,
        _: Owner,
        _: &[SecurityContext<'_>],
        reply: ReplyEntry,
    ) {
        self.make(request, (parent, text), reply, move |mount, place| {
            mount.relay.make_directory(place.directory, &place.name, mode.bits())
        });
    }

    fn symlink(
        &self,
        request: &Request,
        parent: INodeNo,
        text: &OsStr,
        target: &Path,
        _: Owner,
        _: &[SecurityContext<'_>],
        reply: ReplyEntry,
    ) {
        let target = target.as_os_str().as_bytes().to_vec();
        self.make(request, (parent, text), reply, move |mount, place| mount.relay.make_link(place, &target));
    }

    fn unlink(&self, request: &Request, parent: INodeNo, text: &OsStr, reply: ReplyEmpty) {
        self.remove(request, parent, text, false, reply);
    }

    fn rmdir(&self, request: &Request, parent: INodeNo, text: &OsStr, reply: ReplyEmpty) {
        self.remove(request, parent, text, true, reply);
    }

    fn rename(
        &self,
        request: &Request,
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
        let places = place(from, old).and_then(|from| Ok((from, place(to, new)?)));
        let process = request.pid();
        let work = move |mount: &Mount, _: &_| {
            places.and_then(|(from, to)| mount.rename(&from, &to, flags.is_empty(), process)).map_err(errno)
        };
        self.0.defer(request, &[from.0, to.0], reply, work, ok);
    }

    fn link(&self, _: &Request, _: INodeNo, _: INodeNo, _: &OsStr, reply: ReplyEntry) {
        reply.error(Errno::EPERM);
    }

    fn create(
        &self,
        request: &Request,
        parent: INodeNo,
        text: &OsStr,
        mode: Mode,
        _: Mode,
        flags: OpenFlags,
        _: bool,
        _: Owner,
        _: &[SecurityContext<'_>],
        reply: ReplyCreate,
    ) {
        let place = place(parent, text);
        let process = request.pid();
        let create = move |mount: &Mount| {
            let place = place?;
            let relay = &mount.relay;
            if has(flags, OFlags::EXCL) {
                relay.create_exclusive(&place, mode.bits())
            } else if has(flags, OFlags::APPEND) && !has(flags, OFlags::TRUNC) {
                relay.create_for_appends(&place, mode.bits())
            } else {
                relay.create(place.directory, &place.name, mode.bits())
            }
        };
        let refusal = move |error| match error {
            // Another member created the file first. `ESTALE` makes the kernel look it up again and open it.
            FileError::Exists if !has(flags, OFlags::EXCL) => Errno::ESTALE,
            error => stale(error),
        };
        let answer = move |mount: &Mount, reply: ReplyCreate, writer: crate::Handle| {
            let open = writer.attributes().and_then(|made| {
                let made = mount.lookup_reply(&made, None);
                Ok((made, mount.attach(made.ino, Arc::new(writer.reopen(false)?), true, process)?))
            });
            drop(writer);
            match open {
                Ok((made, open)) => {
                    let handle = mount.keep(open);
                    reply.created(&Duration::ZERO, &made, Generation(0), handle, FopenFlags::FOPEN_DIRECT_IO);
                }
                Err(error) => reply.error(errno(error)),
            }
        };
        self.0.defer(request, &[parent.0], reply, move |mount, _| create(mount).map_err(refusal), answer);
    }

    fn open(&self, request: &Request, node: INodeNo, flags: OpenFlags, _: bool, reply: ReplyOpen) {
        let access = match flags.acc_mode() {
            OpenAccMode::O_RDONLY => Access::Read,
            _ if has(flags, OFlags::TRUNC) => Access::Overwrite,
            _ => Access::Write,
        };
        let process = request.pid();
        let is_strict = self.0.relay.folder().store().is_strict();
        let answer = |mount: &Mount, reply: ReplyOpen, open| {
            reply.opened(mount.keep(open), FopenFlags::FOPEN_DIRECT_IO)
        };
        if access != Access::Read || is_strict {
            let work = move |mount: &Mount, _: &_| mount.open(node, access, process).map_err(stale);
            return self.0.defer(request, &[], reply, work, answer);
        }
        match self.0.open(node, access, process) {
            Ok(open) => answer(&self.0, reply, open),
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
        data(self.0.file(handle).and_then(|open| open.read(offset, count as usize)), reply);
    }

    fn write(
        &self,
        request: &Request,
        _: INodeNo,
        handle: FileHandle,
        offset: u64,
        bytes: &[u8],
        how: WriteFlags,
        flags: OpenFlags,
        _: Option<LockOwner>,
        reply: ReplyWrite,
    ) {
        let Ok(open) = self.0.file(handle) else { return reply.error(Errno::EBADF) };
        // The file size that the kernel knows may be that of another version.
        let appends = has(flags, OFlags::APPEND) && !how.contains(WriteFlags::FUSE_WRITE_CACHE);
        let offset = (!appends).then_some(offset);
        let count = bytes.len() as u32;
        if !open.handle.writes_at_once(bytes.len()) {
            let bytes = bytes.to_vec();
            let work = move |_: &Mount, _: &_| open.write(offset, &bytes).map_err(errno);
            let answer = move |_: &Mount, reply: ReplyWrite, ()| reply.written(count);
            return self.0.defer(request, &[], reply, work, answer);
        }
        match open.write(offset, bytes) {
            Ok(()) => reply.written(count),
            Err(error) => reply.error(errno(error)),
        }
    }

    fn flush(
        &self,
        request: &Request,
        node: INodeNo,
        handle: FileHandle,
        owner: LockOwner,
        reply: ReplyEmpty,
    ) {
        let Ok(open) = self.0.file(handle) else { return reply.ok() };
        let number = open.handle.number();
        let mount = self.0.id.get().copied().flatten();
        let unlocked = self.0.locks.unlock_all(number, owner.0, false);
        // The kernel sends `flush` for each closed descriptor. The commit is left to a later one if this is the file's only
        // writing handle, and the process that opened it still has a descriptor that writes to the file.
        let is_last = || {
            !(open.handle.is_only_writer() && opener::still_writes(open.opener, mount, [number.0, node.0]))
        };
        let publishes = open.handle.is_dirty() && is_last();
        if !publishes && unlocked.is_none() {
            return reply.ok();
        }
        let work = move |mount: &Mount, _: &_| {
            let closed = if publishes { open.settled().close() } else { Ok(()) };
            // The lease is the file's lock on the chain. It is given up as far as the remaining local locks allow.
            let reduced = unlocked.map_or(Ok(()), |file| file.reduce_lease(&mount.relay, &open.handle));
            closed.and(reduced).map_err(plain_errno)
        };
        self.0.defer(request, &[], reply, work, ok);
    }

    fn fsync(&self, request: &Request, _: INodeNo, handle: FileHandle, _: bool, reply: ReplyEmpty) {
        let open = self.0.file(handle);
        let work = move |_: &Mount, _: &_| open.and_then(|open| open.settled().sync()).map_err(plain_errno);
        self.0.defer(request, &[], reply, work, ok);
    }

    fn release(
        &self,
        _: &Request,
        _: INodeNo,
        handle: FileHandle,
        _: OpenFlags,
        owner: Option<LockOwner>,
        _: bool,
        reply: ReplyEmpty,
    ) {
        let Some(open) = self.0.files.lock().remove(&handle.0) else { return reply.ok() };
        let unlocked = owner.and_then(|owner| self.0.locks.unlock_all(open.handle.number(), owner.0, true));
        // A memory mapping can write to the file after its last descriptor was closed, so no `flush` has committed that.
        let publishes = !open.is_settled.load(Ordering::Relaxed) && open.handle.is_dirty();
        if publishes || unlocked.is_some() {
            let relay = self.0.relay.clone();
            spawn_on_pool(move || {
                let _ = publishes.then(|| open.handle.close());
                let _ =
                    unlocked.map(|file| file.reduce_lease(&relay, &open.handle).map_err(FileError::logged));
            });
        }
        reply.ok();
    }

    fn getlk(
        &self,
        _: &Request,
        _: INodeNo,
        handle: FileHandle,
        owner: LockOwner,
        first: u64,
        last: u64,
        kind: LockType,
        reply: ReplyLock,
    ) {
        let mount = Arc::clone(&self.0);
        let wanted = range(owner, false, (first, last), kind, 0);
        let conflicting_lock = move || {
            let open = mount.file(handle)?;
            mount.locks.of(open.handle.number()).conflicting_lock(&mount.relay, &open.handle, &wanted)
        };
        spawn_on_pool(move || match conflicting_lock() {
            Ok(Some(Range { first, last, is_exclusive, process, .. })) => {
                let kind = if is_exclusive { LockType::Write } else { LockType::Read };
                reply.locked(first, last, kind, process);
            }
            Ok(None) => reply.locked(first, last, LockType::Unlock, 0),
            Err(error) => reply.error(errno(error)),
        });
    }

    fn setlk(
        &self,
        request: &Request,
        _: INodeNo,
        handle: FileHandle,
        owner: LockOwner,
        first: u64,
        last: u64,
        kind: LockType,
        process: u32,
        waits: bool,
        reply: ReplyEmpty,
    ) {
        self.set_lock(request, handle, range(owner, false, (first, last), kind, process), kind, waits, reply);
    }

    fn flock(
        &self,
        request: &Request,
        _: INodeNo,
        handle: FileHandle,
        owner: LockOwner,
        kind: LockType,
        process: u32,
        waits: bool,
        reply: ReplyEmpty,
    ) {
        let wanted = range(owner, true, (0, u64::MAX), kind, process);
        // Two holders of a shared lock that both wait for an exclusive one must not wait for each other.
        if let (true, Ok(open)) = (waits && wanted.is_exclusive, self.0.file(handle)) {
            self.0.locks.of(open.handle.number()).unlock_shared(&wanted);
        }
        self.set_lock(request, handle, wanted, kind, waits, reply);
    }

    fn opendir(&self, _: &Request, node: INodeNo, _: OpenFlags, reply: ReplyOpen) {
        let number = InodeNumber(node.0);
        self.0.waiting.directory_needed(node.0);
        match self.0.before_opening(number, false).and_then(|()| self.0.relay.folder().inode(number)) {
            Ok(_) => {
                let handle = self.0.next_handle();
                self.0.listings.lock().insert(handle, (Arc::default(), false));
                reply.opened(FileHandle(handle), FopenFlags::empty());
            }
            Err(error) => reply.error(stale(error)),
        }
    }

    fn readdir(
        &self,
        _: &Request,
        node: INodeNo,
        handle: FileHandle,
        offset: u64,
        mut reply: ReplyDirectory,
    ) {
        let children = match self.0.listing(InodeNumber(node.0), handle, offset) {
            Ok(children) => children,
            Err(error) => return reply.error(errno(error)),
        };
        let own = [".", ".."].map(|name| (node, FileType::Directory, name));
        let others =
            children.iter().map(|child| (INodeNo(child.inode.0), file_type(child.kind), child.name.as_str()));
        let mut end = offset as usize;
        for (number, kind, name) in own.into_iter().chain(others).skip(end) {
            if reply.add(number, end as u64 + 1, kind, name) {
                break;
            }
            end += 1;
        }
        // The offsets count `.` and `..`, which `children` lacks.
        let listed = children.get((offset as usize).saturating_sub(2)..end.saturating_sub(2));
        self.0.relay.folder().prefetch(listed.unwrap_or_default());
        reply.ok();
    }

    fn releasedir(&self, _: &Request, _: INodeNo, handle: FileHandle, _: OpenFlags, reply: ReplyEmpty) {
        self.0.listings.lock().remove(&handle.0);
        reply.ok();
    }

    fn fsyncdir(&self, request: &Request, _: INodeNo, _: FileHandle, _: bool, reply: ReplyEmpty) {
        self.0.defer(request, &[], reply, |mount, _| mount.relay.settle().map_err(plain_errno), ok);
    }

    fn statfs(&self, _: &Request, _: INodeNo, reply: ReplyStatfs) {
        const UNIT: u32 = 4096;
        let space = self.0.relay.folder().store().space();
        let all = space.total / u64::from(UNIT);
        let free = space.total.saturating_sub(space.used) / u64::from(UNIT);
        reply.statfs(all, free, free, 0, 0, BLOCK_BYTES, FILE_NAME_BYTES_MAX as u32, UNIT);
    }
}
