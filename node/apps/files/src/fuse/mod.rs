//! Mounts a shared folder as a local file system with FUSE.
//!
//! | File | Contents |
//! | --- | --- |
//! | `mod.rs` | mounting; open files and directories |
//! | `requests.rs`, `replies.rs`, `operations.rs` | decoding, answering and executing the kernel's requests |
//! | `nodes.rs` | the inodes that the kernel knows, one for each open version |
//! | `waiting.rs` | requests that wait for a quorum |
//! | `locks.rs` | `flock` and `fcntl` locks |
//! | `opener.rs` | detecting whether a `close` is the last one |
//! | `unsupported.rs` | replaces this module on systems other than Linux |

mod locks;
mod nodes;
mod opener;
mod operations;
mod replies;
mod requests;
mod waiting;

use crate::error::{FileError, Result};
use crate::folder::{Attributes, NameInDirectory};
use crate::relay::{Handle, Relay};
use crate::system_time;
use fuser::{BackgroundSession, Config, Errno, FileAttr, FileHandle, FileType, INodeNo, MountOption};
use hashlink::LruCache;
use parking_lot::Mutex;
use quorate_rpc_types::folder::{Child, Kind};
use std::collections::HashMap;
use std::path::Path;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, OnceLock, Weak};
use std::time::{Duration, Instant};

/// The number of threads that serve the kernel's requests. A request that may wait for the validators to
/// commit gets an extra thread of its own.
const THREADS: usize = 16;
/// How often waiting FUSE requests are checked for signals and for blocking other programs.
const TICK: Duration = Duration::from_millis(100);
/// The preferred size of a read or write, as reported to programs.
const BLOCK_BYTES: u32 = 128 * 1024;

/// A mounted folder. Dropping it unmounts the folder.
#[derive(Debug)]
pub struct Mounted {
    session: BackgroundSession,
    ended: Arc<AtomicBool>,
}

/// Mounts the folder at `place`, accessible only to the current user.
///
/// # Errors
/// Fails if the system has no FUSE or refuses the mount.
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
    let ended = Arc::default();
    let mount = Arc::new(Mount {
        relay,
        files: Mutex::default(),
        listings: Mutex::default(),
        nodes: Arc::default(),
        locks: locks::Locks::default(),
        waiting: waiting::Waiting::default(),
        refused: Mutex::new(LruCache::new(1_024)),
        last: AtomicU64::new(0),
        id: OnceLock::new(),
        ended: Arc::clone(&ended),
    });
    let session = fuser::spawn_mount(Requests(Arc::clone(&mount)), place, &config)?;
    let _ = mount.id.set(opener::mount_id(place));
    let mount = Arc::downgrade(&mount);
    std::thread::Builder::new().name("mount".into()).spawn(move || watch(&mount))?;
    Ok(Mounted { session, ended })
}

/// Fails the waiting FUSE requests that are interrupted or block other programs, and renews the file locks on
/// the chain, until the mount ends.
fn watch(mount: &Weak<Mount>) {
    let mut renewed = Instant::now();
    while let Some(mount) = mount.upgrade() {
        mount.waiting.fail_stuck();
        if renewed.elapsed() >= locks::LEASE / 3 {
            renewed = Instant::now();
            mount.locks.renew(&mount.relay);
        }
        drop(mount);
        std::thread::sleep(TICK);
    }
}

impl Mounted {
    /// Returns whether another process has unmounted the folder.
    #[must_use]
    pub fn has_ended(&self) -> bool {
        self.ended.load(Ordering::Relaxed)
    }

    /// Unmounts the folder.
    ///
    /// # Errors
    /// Fails if the folder is still in use after some seconds. It is detached even then.
    pub fn unmount(self) -> std::io::Result<()> {
        if self.has_ended() { Ok(()) } else { self.session.umount_and_join() }
    }
}

/// A file that a program has opened.
struct Open {
    handle: Handle,
    node: INodeNo,
    nodes: Arc<Mutex<nodes::Nodes>>,
    /// The id of the process that opened the file.
    opener: u32,
    /// Whether a `close` or `fsync` has tried to commit the file since the last write.
    is_settled: AtomicBool,
    /// How often a lock had switched the file to another version ([`Handle::moves`]) when this descriptor first read
    /// it, since it was opened or locked.
    read_at: Mutex<Option<u64>>,
}

impl Open {
    /// Fails if another program's lock has moved the file off the version that this descriptor has read.
    fn check_version(&self) -> Result<()> {
        let is_same = self.read_at.lock().is_none_or(|moves| moves == self.handle.moves());
        if is_same { Ok(()) } else { Err(FileError::Conflict) }
    }

    fn read(&self, offset: u64, count: usize) -> Result<Vec<u8>> {
        self.read_at.lock().get_or_insert(self.handle.moves());
        let bytes = self.handle.read(offset, count)?;
        self.check_version().map(|()| bytes)
    }

    /// Writes at an offset, or appends.
    fn write(&self, offset: Option<u64>, bytes: &[u8]) -> Result<()> {
        offset.map(|_| self.check_version()).transpose()?;
        self.edited().write(offset, bytes)
    }

    /// Returns the file's handle for an edit, and notes that the next `close` or `fsync` has something to
    /// commit.
    fn edited(&self) -> &Handle {
        self.is_settled.store(false, Ordering::Relaxed);
        &self.handle
    }

    /// Returns the file's handle for committing its writes, and notes that a commit has been tried.
    fn settled(&self) -> &Handle {
        self.is_settled.store(true, Ordering::Relaxed);
        &self.handle
    }
}

impl Drop for Open {
    fn drop(&mut self) {
        self.nodes.lock().closed(self.node.0);
    }
}

/// The names of an open directory, and whether they have been read.
type Listing = (Arc<Vec<Child>>, bool);

/// The receiver of the kernel's requests for a mount.
struct Requests(Arc<Mount>);

struct Mount {
    relay: Relay,
    files: Mutex<HashMap<u64, Arc<Open>>>,
    listings: Mutex<HashMap<u64, Listing>>,
    nodes: Arc<Mutex<nodes::Nodes>>,
    locks: locks::Locks,
    waiting: waiting::Waiting,
    /// When each process last got `ESTALE` for an open, or for a rename to this name. The kernel repeats such a request
    /// once, and this identifies the repetition.
    refused: Mutex<LruCache<u32, (Instant, Option<NameInDirectory>)>>,
    /// The last number that was issued for an open file or directory.
    last: AtomicU64,
    /// The kernel's mount id, as `/proc` shows it for open descriptors.
    id: OnceLock<Option<u64>>,
    ended: Arc<AtomicBool>,
}

impl Mount {
    fn next_handle(&self) -> u64 {
        self.last.fetch_add(1, Ordering::Relaxed) + 1
    }

    fn keep(&self, open: Open) -> FileHandle {
        let number = self.next_handle();
        self.files.lock().insert(number, Arc::new(open));
        FileHandle(number)
    }

    fn file(&self, handle: FileHandle) -> Result<Arc<Open>> {
        self.files.lock().get(&handle.0).cloned().ok_or(FileError::Stale)
    }
}

/// Converts an error to its error number without logging it, because it is already in the log.
fn plain_errno(error: FileError) -> Errno {
    Errno::from_i32(error.errno().raw_os_error())
}

fn errno(error: FileError) -> Errno {
    // The kernel retries after `ESTALE`, so a stale entry is not worth logging.
    plain_errno(if error == FileError::Stale { error } else { error.logged() })
}

const fn file_type(kind: Kind) -> FileType {
    match kind {
        Kind::File => FileType::RegularFile,
        Kind::Directory => FileType::Directory,
        Kind::Link => FileType::Symlink,
    }
}

/// Converts attributes to FUSE's form. The user who mounted the folder owns every file.
fn attr(attributes: &Attributes) -> FileAttr {
    let mtime = system_time(attributes.modified_ms);
    let ctime = system_time(attributes.changed_ms);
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
        // For a directory, 1 tells `find` that subdirectories are not counted.
        nlink: 1,
        uid: rustix::process::getuid().as_raw(),
        gid: rustix::process::getgid().as_raw(),
        rdev: 0,
        blksize: BLOCK_BYTES,
        flags: 0,
    }
}
