//! The folder as a file system of this machine.
//!
//! | file | what |
//! | --- | --- |
//! | `mod.rs` | mounting; open files and directories |
//! | `requests.rs` | the kernel's requests, one by one |
//! | `names.rs` | the names that the kernel keeps, for strict opens |
//! | `opener.rs` | whether a `close` is the last |
//! | `unsupported.rs` | replaces this module on systems other than Linux |

mod names;
mod opener;
mod requests;

use crate::error::{FileError, Result};
use crate::folder::Attributes;
use crate::relay::{Handle, Relay};
use crate::{lock, system_time};
use fuser::{BackgroundSession, Config, FileAttr, FileHandle, FileType, INodeNo, MountOption};
use names::Names;
use quorate_rpc_types::folder::{Child, InodeNumber, Kind};
use std::collections::HashMap;
use std::path::Path;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex};

/// Requests that are worked on at once. A `close` or `fsync` that waits has a thread of its own.
const THREADS: usize = 16;
/// What programs are told to read and write at once.
const BLOCK_BYTES: u32 = 128 * 1024;

/// A mounted folder; dropping it unmounts it.
#[derive(Debug)]
pub struct Mounted(BackgroundSession, Arc<AtomicBool>);

/// Mounts it for this user alone.
///
/// # Errors
/// When the system refuses, or has no FUSE.
pub fn mount(relay: Relay, place: &Path) -> std::io::Result<Mounted> {
    let mut config = Config::default();
    config.mount_options = vec![
        MountOption::FSName("quorate".to_owned()),
        MountOption::Subtype("quorate".to_owned()),
        MountOption::DefaultPermissions,
        MountOption::NoSuid,
        MountOption::NoDev,
        MountOption::NoAtime,
    ];
    config.n_threads = Some(THREADS);
    let (files, listings, names, last, ended) = Default::default();
    let mount = Mount { relay, files, listings, names, last, ended: Arc::clone(&ended) };
    Ok(Mounted(fuser::spawn_mount(mount, place, &config)?, ended))
}

impl Mounted {
    /// Whether somebody else has unmounted it.
    #[must_use]
    pub fn has_ended(&self) -> bool {
        self.1.load(Ordering::Relaxed)
    }

    /// Unmounts it.
    ///
    /// # Errors
    /// When it is still in use after some seconds; it is detached all the same.
    pub fn unmount(self) -> std::io::Result<()> {
        if self.has_ended() { Ok(()) } else { self.0.umount_and_join() }
    }
}

#[derive(Debug)]
struct Open {
    handle: Handle,
    /// The process that has opened it.
    opener: u32,
    /// Whether a `close` has had its answer since the last write.
    is_settled: AtomicBool,
}

impl Open {
    fn sync(&self) -> Result<()> {
        self.is_settled.store(true, Ordering::Relaxed);
        self.handle.sync()
    }
}

#[derive(Debug)]
struct Mount {
    relay: Relay,
    files: Mutex<HashMap<u64, Arc<Open>>>,
    /// Each as it was when it was opened.
    listings: Mutex<HashMap<u64, Arc<Vec<Child>>>>,
    names: Names,
    last: AtomicU64,
    ended: Arc<AtomicBool>,
}

impl Mount {
    fn next_handle(&self) -> u64 {
        self.last.fetch_add(1, Ordering::Relaxed) + 1
    }

    fn keep(&self, handle: Handle, opener: u32) -> FileHandle {
        let number = self.next_handle();
        lock(&self.files).insert(number, Arc::new(Open { handle, opener, is_settled: false.into() }));
        FileHandle(number)
    }

    fn file(&self, handle: FileHandle) -> Result<Arc<Open>> {
        lock(&self.files).get(&handle.0).cloned().ok_or(FileError::Stale)
    }

    /// Where reads are strict, what is opened is what its path names now.
    fn before_opening(&self, number: InodeNumber) -> Result<()> {
        let store = self.relay.folder().store();
        if !store.is_strict() {
            return Ok(());
        }
        store.catch_up()?;
        self.names.check(&self.relay, number)
    }
}

const fn file_type(kind: Kind) -> FileType {
    match kind {
        Kind::File => FileType::RegularFile,
        Kind::Directory => FileType::Directory,
        Kind::Link => FileType::Symlink,
    }
}

/// All belongs to who has mounted it.
fn attr(attributes: &Attributes) -> FileAttr {
    let (mtime, ctime) = (system_time(attributes.modified_ms), system_time(attributes.changed_ms));
    FileAttr {
        ino: INodeNo(attributes.number.0),
        size: attributes.size,
        blocks: attributes.size.div_ceil(512),
        atime: mtime,
        mtime,
        ctime,
        crtime: ctime,
        kind: file_type(attributes.kind),
        perm: attributes.mode,
        // Of a directory, 1 tells `find` that its directories are not counted.
        nlink: 1,
        uid: rustix::process::getuid().as_raw(),
        gid: rustix::process::getgid().as_raw(),
        rdev: 0,
        blksize: BLOCK_BYTES,
        flags: 0,
    }
}
