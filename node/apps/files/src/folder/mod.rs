//! Implements directories and files on top of a store of entries. Each change is published by one
//! transaction, which is conditional on the entries that it was derived from. Readers therefore never see
//! half of a change, and no writer undoes another's.
//!
//! | File | Contents |
//! | --- | --- |
//! | `attempt.rs`, `conditions.rs` | one attempt at a change, with its reads, conditions and writes |
//! | `queue.rs`, `batch.rs`, `overlay.rs` | group commit of the pending changes |
//! | `names.rs` | creating, moving and removing directory entries |
//! | `read.rs`, `content.rs` | the bytes of a file, as stored and as edited |
//! | `write.rs`, `plan.rs`, `hash_tree.rs`, `transfer.rs` | storing a new version of a file |
//! | `encryption.rs` | choosing the recipients of encrypted files |
//! | `leases.rs` | locks across members |
//! | `loose.rs` | deleting chunks that no file refers to |
//! | `check.rs` | `fsck` |

mod attempt;
mod batch;
mod check;
mod conditions;
mod content;
mod encryption;
mod hash_tree;
mod leases;
mod loose;
mod names;
mod overlay;
mod plan;
mod queue;
mod read;
mod transfer;
mod write;

pub use check::Report;
pub(crate) use conditions::{Conditions, NameInDirectory};
pub(crate) use content::Content;
pub(crate) use leases::{Lease, Unlocked};
#[cfg(test)]
pub(crate) use names::MOVE_DEPTH_MAX;
pub(crate) use names::Move;
pub(crate) use read::{Identity, Version, within};
pub(crate) use transfer::Transfer;
pub(crate) use write::{ModeAndTime, Target};

use crate::age::Age;
use crate::error::{FileError, Result};
use crate::now;
use crate::store::{Change, Step, Store};
use crate::threads::spawn_on_pool;
use attempt::Attempt;
use loose::Orphans;
use overlay::PENDING;
use queue::{Mode, Queue};
use quorate_rpc_types::folder::{
    Bucket, Child, Entries, Inode, InodeNumber, Key, Kind, MARK, Name, PROPERTIES_BYTES_MAX,
};
use quorate_types::TimestampMs;
use quorate_types::codec::{List, encode};
use std::sync::{Arc, mpsc};
use std::time::Duration;

/// The maximum number of attempts to commit a change that keeps conflicting with other writers.
pub(crate) const ATTEMPTS_MAX: u32 = 60;

/// The point at which a change is acknowledged to its caller.
#[derive(Clone)]
pub(crate) enum Durability {
    /// The change is acknowledged after it is committed.
    Committed,
    /// The change is acknowledged as soon as it is queued (write-behind). A later failure goes to the
    /// callback, which must not block.
    Behind(Arc<dyn Fn(FileError) + Send + Sync>),
}

/// The attributes that `stat` shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Attributes {
    /// The inode number.
    pub number: InodeNumber,
    /// The file type.
    pub kind: Kind,
    /// The size in bytes.
    pub size: u64,
    /// The Unix permission bits, as used by `chmod`.
    pub mode: u16,
    /// The modification time that was set explicitly, or else `changed_ms`.
    pub modified_ms: TimestampMs,
    /// The time of the block that wrote a file's contents, or that last changed a directory's entries.
    pub changed_ms: TimestampMs,
    /// A version identifier that changes with the contents, which WebDAV uses as the entity tag.
    pub tag: u64,
}

/// A shared folder's tree of directories and files, on top of a [`Store`]. Clones share the queue of pending
/// changes.
#[derive(Clone, Debug)]
pub struct Folder {
    store: Arc<dyn Store>,
    queue: Arc<Queue>,
    keys: Arc<encryption::Keys>,
}

impl Folder {
    /// Opens the folder whose entries are in `store`. With `age`, the files that it writes are encrypted.
    #[must_use]
    pub fn new(store: Arc<dyn Store>, age: Option<Age>) -> Self {
        Self {
            queue: Arc::new(Queue::new(Arc::clone(&store))),
            store,
            keys: Arc::new(encryption::Keys::new(age)),
        }
    }

    /// Returns the change that creates an empty folder.
    #[must_use]
    pub fn first_change() -> Change {
        vec![
            Step::Require(Key::Mark, None),
            Step::Put(Key::Inode(InodeNumber::ROOT), encode(&Inode::new(Kind::Directory, 0o755, now()))),
            Step::Put(Key::Bucket(InodeNumber::ROOT, 1), encode(&Bucket::Names(List::default()))),
            Step::Put(Key::Mark, MARK.to_vec()),
        ]
    }

    /// Checks that the signing keys may write to the folder.
    ///
    /// # Errors
    /// Fails with the reason if they may not, as far as the file relay knows.
    pub fn may_write(&self) -> Result<()> {
        self.store.may_write()
    }

    /// With strict reads, makes later reads see everything that any node had committed before this call.
    /// Otherwise it does nothing.
    ///
    /// # Errors
    /// Fails if no quorum of validators responds in time.
    pub fn catch_up(&self) -> Result<()> {
        self.store.catch_up()
    }

    pub(crate) fn store(&self) -> &dyn Store {
        &*self.store
    }

    /// Runs `work` on the committed entries and the acknowledged changes, without writing.
    fn reading<T>(&self, work: impl FnMut(&mut Attempt<'_>) -> Result<T>) -> Result<T> {
        Attempt::run(self.queue.view(), work)
    }

    /// Like [`Self::reading`], but first fetches the data entries that `work` needs from a node, in one
    /// request.
    fn reread<T>(&self, mut work: impl FnMut(&mut Attempt<'_>) -> Result<T>) -> Result<T> {
        let mut attempt = Attempt::new(self.queue.view());
        if let Err(error @ FileError::Node(_)) = work(&mut attempt) {
            return Err(error);
        }
        self.queue.view().entries(&attempt.forget())?;
        self.reading(work)
    }

    /// Runs `work`, which commits its own changes, and retries it while it conflicts with other writers.
    fn attempting<T>(&self, mut work: impl FnMut(&mut Attempt<'_>) -> Result<T>) -> Result<T> {
        for attempts in 1..u64::from(ATTEMPTS_MAX) {
            match self.reading(|attempt| work(attempt).inspect_err(|_| drop(attempt.forget()))) {
                Err(FileError::Stale) => {
                    std::thread::sleep(Duration::from_micros(rand::random_range(0..=attempts * 2_000)))
                }
                done => return done,
            }
        }
        Err(FileError::Stale)
    }

    /// Commits the writes of `work` and waits for the outcome. `work` runs again if another writer has
    /// changed a data entry that it required, or that it read and then wrote.
    fn changing<T: Send + 'static>(
        &self,
        work: impl Fn(&mut Attempt<'_>) -> Result<T> + Send + 'static,
    ) -> Result<T> {
        self.store.may_write()?;
        let (answer, answered) = mpsc::channel();
        self.queue.submit(Mode::Awaited, work, move |outcome| drop(answer.send(outcome)))?;
        answered.recv().unwrap_or(Err(FileError::Waiting))
    }

    /// Commits a change with the given durability (the point at which it is acknowledged), and then deletes
    /// the chunks that it has orphaned.
    fn commit(
        &self,
        durability: &Durability,
        work: impl Fn(&mut Attempt<'_>) -> Result<Orphans> + Send + 'static,
    ) -> Result<()> {
        // A member who cannot read an encrypted folder's files must not remove them either.
        self.may_write_files()?;
        let Durability::Behind(failed) = durability.clone() else {
            return self.changing(work).map(|dropped| self.finish(dropped));
        };
        let folder = self.clone();
        self.queue.submit(Mode::Behind, work, move |outcome| match outcome {
            Ok(dropped) if dropped.is_empty() => {}
            Ok(dropped) => spawn_on_pool(move || folder.finish(dropped)),
            Err(error) => failed(error),
        })
    }

    /// Waits until all pending changes have their outcome.
    pub(crate) fn barrier(&self) -> Result<()> {
        self.queue.barrier()
    }

    /// Checks whether an inode has an acknowledged change that is not committed yet.
    pub(crate) fn is_pending(&self, number: InodeNumber) -> Result<bool> {
        self.reading(|attempt| {
            Ok(attempt.get(Key::Inode(number))?.is_some_and(|entry| entry.written == PENDING))
        })
    }

    /// Fetches these inodes in few requests, because they are about to be read.
    pub(crate) fn prefetch(&self, children: &[Child]) {
        // Errors are ignored here, because they recur when the entry is read.
        let _ = self.queue.view().entries(&inode_keys(children));
    }

    pub(crate) fn version(&self, number: InodeNumber) -> Result<Version> {
        self.reading(|attempt| {
            let (inode, _) = attempt.inode(number)?.ok_or(FileError::NotFound)?;
            if inode.kind == Kind::Directory {
                return Err(FileError::IsADirectory);
            }
            Ok(Version { number, tree: hash_tree::stored_in(&inode), contents: inode.contents })
        })
    }

    /// Returns the file version (inode and generation) that a name refers to.
    pub(crate) fn identity(&self, place: &NameInDirectory) -> Result<Option<Identity>> {
        self.reading(|attempt| attempt.pin_version(place))
    }

    /// Fetches these names and their inodes from a node, because the cache may lack a very recent change.
    pub(crate) fn refresh(&self, places: &[NameInDirectory]) -> Result<()> {
        self.reread(|attempt| places.iter().try_for_each(|place| attempt.pin_version(place).map(drop)))
    }

    /// Fetches all components of a path from a node, like [`Self::refresh`].
    pub(crate) fn refresh_path(&self, path: &[Name]) -> Result<()> {
        self.reread(|attempt| {
            attempt.walk(path)?.map_or(Ok(()), |number| attempt.get(Key::Inode(number)).map(drop))
        })
    }

    pub(crate) fn attributes(&self, number: InodeNumber) -> Result<Attributes> {
        self.reading(|attempt| self.attributes_in(attempt, number))
    }

    fn attributes_in(&self, attempt: &mut Attempt<'_>, number: InodeNumber) -> Result<Attributes> {
        let (inode, mut height) = attempt.inode(number)?.ok_or(FileError::NotFound)?;
        let mut tag = inode.contents.generation;
        let mut modified_ms = inode.modified_ms;
        if inode.kind == Kind::Directory {
            // Every change of a directory's names rewrites bucket 1, the root of their trie.
            let top = Key::Bucket(number, 1);
            let names_height = attempt.get(top)?.ok_or(FileError::Damaged(top))?.written;
            // A time that was set holds until the names change.
            modified_ms = modified_ms.filter(|_| names_height <= height);
            (height, tag) = (names_height, names_height.0);
        }
        let changed_ms = match (height, inode.kind) {
            (PENDING, Kind::Directory) => now(),
            (PENDING, _) => inode.clock_ms,
            _ => self.store.time_of(height)?.unwrap_or(inode.clock_ms),
        };
        let size = inode.contents.length();
        let mode = inode.mode & 0o777;
        let modified_ms = modified_ms.unwrap_or(changed_ms);
        Ok(Attributes { number, kind: inode.kind, size, mode, modified_ms, changed_ms, tag })
    }

    pub(crate) fn lookup(&self, directory: InodeNumber, name: &Name) -> Result<Attributes> {
        self.reading(|attempt| {
            let number = attempt.child(directory, name)?.ok_or(FileError::NotFound)?.inode;
            self.attributes_in(attempt, number).map_err(|error| match error {
                FileError::NotFound => FileError::Damaged(Key::Inode(number)),
                error => error,
            })
        })
    }

    /// Returns the directory entry of a name, which is cheaper than [`Self::lookup`].
    pub(crate) fn child(&self, place: &NameInDirectory) -> Result<Option<Child>> {
        self.reading(|attempt| attempt.child(place.directory, &place.name))
    }

    pub(crate) fn list(&self, directory: InodeNumber) -> Result<Vec<Child>> {
        self.reading(|attempt| {
            attempt.directory(directory)?;
            attempt.children(directory)
        })
    }

    pub(crate) fn inode(&self, number: InodeNumber) -> Result<Inode> {
        self.reading(|attempt| Ok(attempt.inode(number)?.ok_or(FileError::NotFound)?.0))
    }

    /// Changes an inode's mode, time or properties. Its contents stay attributed to the transaction that
    /// wrote them.
    pub(crate) fn amend(
        &self,
        number: InodeNumber,
        conditions: &Conditions,
        durability: &Durability,
        amend: impl Fn(&mut Inode) + Send + 'static,
    ) -> Result<()> {
        let conditions = conditions.clone();
        self.commit(durability, move |attempt| {
            let (mut before, height) = attempt.inode(number)?.ok_or(FileError::NotFound)?;
            attempt.check(&conditions)?;
            // A time that was set on a directory holds only until its names change, which rewrites bucket 1. Relays of
            // earlier releases leave the outdated time in the inode, so clear it here.
            let top =
                (before.kind == Kind::Directory).then(|| attempt.get(Key::Bucket(number, 1))).transpose()?;
            if top.flatten().is_some_and(|top| top.written > height) {
                before.modified_ms = None;
            }
            let mut inode = before.clone();
            amend(&mut inode);
            hash_tree::store_in(&mut inode, &hash_tree::stored_in(&before));
            if encode(&inode.properties).len() > PROPERTIES_BYTES_MAX {
                return Err(FileError::NoRoom("a file's WebDAV properties are limited to 4 KiB in total"));
            }
            if inode != before {
                let is_timed = inode.kind == Kind::Directory && inode.modified_ms != before.modified_ms;
                // `contents_height` keeps the block that wrote the contents. A directory's new time counts from now instead.
                inode.contents_height = Some(height).filter(|height| !is_timed && *height != PENDING);
                attempt.put(Key::Inode(number), &inode);
            }
            Ok(Orphans::default())
        })
    }
}

fn inode_keys(children: &[Child]) -> Vec<Key> {
    children.iter().map(|child| Key::Inode(child.inode)).collect()
}

/// Returns a random number for a new inode. The highest bit is clear, because some programs would read the
/// number as negative.
pub(crate) fn new_number() -> InodeNumber {
    InodeNumber(rand::random_range(2..1 << 63))
}
