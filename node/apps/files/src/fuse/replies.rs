//! Helpers for decoding and replying that several FUSE requests share.

use super::locks::Range;
use super::operations::{LockGuard, keep_for};
use super::{Mount, Requests, errno};
use crate::error::{FileError, Result, name};
use crate::folder::{Attributes, NameInDirectory};
use fuser::{
    Errno, FileAttr, FileHandle, FileType, Generation, INodeNo, LockOwner, LockType, OpenFlags, ReplyAttr,
    ReplyData, ReplyEmpty, ReplyEntry, Request,
};
use quorate_rpc_types::folder::{InodeNumber, Kind};
use rustix::fs::OFlags;
use std::ffi::OsStr;
use std::os::unix::ffi::OsStrExt;

/// Converts an error about a cached inode. A missing inode becomes `ESTALE`, which makes the kernel look its
/// name up again.
pub(super) fn stale(error: FileError) -> Errno {
    errno(if error == FileError::NotFound { FileError::Stale } else { error })
}

/// Converts a request's parent node and name. A directory has only one node, so its id is the inode number.
pub(super) fn place(parent: INodeNo, text: &OsStr) -> Result<NameInDirectory> {
    Ok(NameInDirectory { directory: InodeNumber(parent.0), name: name(text.as_bytes())? })
}

pub(super) fn has(flags: OpenFlags, flag: OFlags) -> bool {
    flags.0.cast_unsigned() & flag.bits() != 0
}

/// Replies with success. Like `entry` and `attributes`, it has the form of the `answer` that `Mount::defer` takes.
pub(super) fn ok(_: &Mount, reply: ReplyEmpty, (): ()) {
    reply.ok();
}

/// Replies to a lookup. `outdated` is the FUSE node that must not be reused, because it has an older version open.
pub(super) fn entry(mount: &Mount, reply: ReplyEntry, (found, outdated): (Attributes, Option<u64>)) {
    let keep = keep_for(found.kind);
    reply.entry_with_ttls(&keep, &keep, &mount.lookup_reply(&found, outdated), Generation(0));
}

pub(super) fn attributes(_: &Mount, reply: ReplyAttr, found: FileAttr) {
    let kind = if found.kind == FileType::Directory { Kind::Directory } else { Kind::File };
    reply.attr(&keep_for(kind), &found);
}

pub(super) fn data(result: Result<Vec<u8>>, reply: ReplyData) {
    match result {
        Ok(bytes) => reply.data(&bytes),
        Err(error) => reply.error(stale(error)),
    }
}

pub(super) fn range(
    owner: LockOwner,
    is_flock: bool,
    (first, last): (u64, u64),
    kind: LockType,
    process: u32,
) -> Range {
    Range { owner: owner.0, is_flock, first, last, is_exclusive: kind == LockType::Write, process }
}

impl Requests {
    /// Handles a request that creates a directory entry, by running `make` on another thread.
    pub(super) fn make(
        &self,
        request: &Request,
        (parent, text): (INodeNo, &OsStr),
        reply: ReplyEntry,
        make: impl FnOnce(&Mount, &NameInDirectory) -> Result<Attributes> + Send + 'static,
    ) {
        let place = place(parent, text);
        let work = move |mount: &Mount, _: &_| {
            place.and_then(|place| Ok((make(mount, &place)?, None))).map_err(errno)
        };
        self.0.defer(request, &[parent.0], reply, work, entry);
    }

    pub(super) fn remove(
        &self,
        request: &Request,
        parent: INodeNo,
        text: &OsStr,
        is_directory: bool,
        reply: ReplyEmpty,
    ) {
        let place = place(parent, text);
        let work = move |mount: &Mount, _: &_| {
            place.and_then(|place| mount.relay.remove(&place, is_directory)).map_err(errno)
        };
        self.0.defer(request, &[parent.0], reply, work, ok);
    }

    pub(super) fn set_lock(
        &self,
        request: &Request,
        handle: FileHandle,
        range: Range,
        kind: LockType,
        waits: bool,
        reply: ReplyEmpty,
    ) {
        let Ok(open) = self.0.file(handle) else { return reply.error(Errno::EBADF) };
        if kind != LockType::Unlock {
            let answer = |_: &Mount, reply: ReplyEmpty, mut taken: LockGuard| {
                // The lock is granted, so the guard must not release it when it is dropped.
                taken.0 = None;
                reply.ok();
            };
            let work = move |mount: &Mount, waiter: &_| mount.take_lock(&open, range, waits, waiter);
            return self.0.defer(request, &[], reply, work, answer);
        }
        let file = self.0.locks.of(open.handle.number());
        file.unlock(&range);
        // The lease is the file's lock on the chain. It is given up as far as the remaining local locks allow.
        let work = move |mount: &Mount, _: &_| file.reduce_lease(&mount.relay, &open.handle).map_err(errno);
        self.0.defer(request, &[], reply, work, ok);
    }
}
