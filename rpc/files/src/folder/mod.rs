//! Directories and files. Whatever changes is published by one transaction, which requires all that it was made from: so
//! nobody sees half of it, and no writer undoes another.
//!
//! | file | what |
//! | --- | --- |
//! | `attempt.rs` | one try: what was read, and what is to be written |
//! | `names.rs` | making, moving and removing names |
//! | `read.rs` | the bytes of a file |
//! | `write.rs` | a new version of them |
//! | `loose.rs` | chunks that no file has |
//! | `check.rs` | `fsck` |

mod attempt;
mod check;
mod loose;
mod names;
mod read;
mod write;

pub use check::Report;
#[cfg(test)]
pub(crate) use names::MOVE_DEPTH_MAX;
pub(crate) use read::{Version, within};
pub(crate) use write::{Marks, Target};

use crate::age::Age;
use crate::error::{FileError, Result};
use crate::now;
use crate::store::{Change, Step, Store};
use attempt::Attempt;
use hashlink::LruCache;
use quorate_rpc_types::folder::{
    Bucket, Child, Entries, Inode, InodeNumber, Key, Kind, MARK, Name, PROPERTIES_BYTES_MAX,
};
use quorate_types::codec::{List, encode};
use quorate_types::{Digest, TimestampMs};
use std::sync::{Arc, Mutex};
use std::time::Duration;

/// How often a change is made anew while others get in before it.
pub(crate) const ATTEMPTS_MAX: u32 = 60;
/// Entries of different moments can look like damage; after so many looks it is.
const LOOKS: u32 = 3;
/// Encrypted files that are kept decrypted.
const DECRYPTED: usize = 4;

/// What `stat` shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Attributes {
    /// Of which inode.
    pub number: InodeNumber,
    /// What it is.
    pub kind: Kind,
    /// Bytes.
    pub size: u64,
    /// Permissions, as `chmod` has them.
    pub mode: u16,
    /// What somebody has set; else as `changed_ms`.
    pub modified_ms: TimestampMs,
    /// The time of the block that wrote its bytes, or last changed its names.
    pub changed_ms: TimestampMs,
    /// Another one for each version.
    pub tag: u64,
}

/// One shared folder.
#[derive(Debug)]
pub struct Folder {
    store: Arc<dyn Store>,
    age: Option<Age>,
    decrypted: Mutex<LruCache<Digest, Arc<Vec<u8>>>>,
}

impl Folder {
    /// Of the entries in a store; with `age`, what is written is encrypted.
    #[must_use]
    pub fn new(store: Arc<dyn Store>, age: Option<Age>) -> Self {
        Self { store, age, decrypted: Mutex::new(LruCache::new(DECRYPTED)) }
    }

    /// What makes an empty folder of a namespace that is none.
    #[must_use]
    pub fn first_change() -> Change {
        vec![
            Step::Require(Key::Mark, None),
            Step::Put(Key::Inode(InodeNumber::ROOT), encode(&Inode::new(Kind::Directory, 0o755, now()))),
            Step::Put(Key::Bucket(InodeNumber::ROOT, 1), encode(&Bucket::Names(List::default()))),
            Step::Put(Key::Mark, MARK.to_vec()),
        ]
    }

    /// # Errors
    /// Why the keys may not write, as far as is known.
    pub fn may_write(&self) -> Result<()> {
        self.store.may_write()
    }

    /// Where reads are strict: from now on they see whatever was committed before this call, anywhere.
    ///
    /// # Errors
    /// When no quorum of the validators answers in time.
    pub fn catch_up(&self) -> Result<()> {
        self.store.catch_up()
    }

    pub(crate) fn store(&self) -> &dyn Store {
        &*self.store
    }

    /// Runs `work` until what it has read holds.
    fn attempting<T>(&self, mut work: impl FnMut(&mut Attempt<'_>) -> Result<T>) -> Result<T> {
        let (mut attempts, mut looks) = (0, 0);
        loop {
            let mut attempt = Attempt::new(self.store());
            match work(&mut attempt) {
                Err(FileError::Stale) if attempts + 1 < ATTEMPTS_MAX => attempts += 1,
                Err(FileError::Damaged(_)) if looks + 1 < LOOKS => looks += 1,
                done => return done,
            }
            attempt.forget();
            // Two who are in each other's way must not come back together.
            std::thread::sleep(Duration::from_micros(rand::random_range(0..=u64::from(attempts) * 2_000)));
        }
    }

    /// The same, and commits what it has written.
    fn changing<T>(&self, mut work: impl FnMut(&mut Attempt<'_>) -> Result<T>) -> Result<T> {
        self.store.may_write()?;
        self.attempting(|attempt| {
            let done = work(attempt)?;
            self.store.commit(&mut attempt.change().into_iter())?;
            Ok(done)
        })
    }

    pub(crate) fn attributes(&self, number: InodeNumber) -> Result<Attributes> {
        self.attempting(|attempt| self.attributes_in(attempt, number))
    }

    fn attributes_in(&self, attempt: &mut Attempt<'_>, number: InodeNumber) -> Result<Attributes> {
        let (inode, mut height) = attempt.inode(number)?.ok_or(FileError::NotFound)?;
        let (mut tag, mut modified_ms) = (inode.contents.generation, inode.modified_ms);
        if inode.kind == Kind::Directory {
            let top = Key::Bucket(number, 1);
            let names_height = attempt.get(top)?.ok_or(FileError::Damaged(top))?.written;
            // A time that was set holds until the names change.
            modified_ms = modified_ms.filter(|_| names_height <= height);
            (height, tag) = (names_height, names_height.0);
        }
        let changed_ms = self.store.time_of(height)?.unwrap_or(inode.clock_ms);
        let (size, mode, modified_ms) =
            (inode.contents.length(), inode.mode & 0o777, modified_ms.unwrap_or(changed_ms));
        Ok(Attributes { number, kind: inode.kind, size, mode, modified_ms, changed_ms, tag })
    }

    pub(crate) fn lookup(&self, directory: InodeNumber, name: &Name) -> Result<Attributes> {
        self.attempting(|attempt| {
            let number = attempt.child(directory, name)?.ok_or(FileError::NotFound)?.inode;
            self.attributes_in(attempt, number).map_err(|error| match error {
                FileError::NotFound => FileError::Damaged(Key::Inode(number)),
                error => error,
            })
        })
    }

    /// What a name names; cheaper than [`Self::lookup`].
    pub(crate) fn child(&self, directory: InodeNumber, name: &Name) -> Result<Option<Child>> {
        self.attempting(|attempt| attempt.child(directory, name))
    }

    pub(crate) fn list(&self, directory: InodeNumber) -> Result<Vec<Child>> {
        self.attempting(|attempt| {
            attempt.directory(directory)?;
            attempt.children(directory)
        })
    }

    pub(crate) fn inode(&self, number: InodeNumber) -> Result<Inode> {
        self.attempting(|attempt| Ok(attempt.inode(number)?.ok_or(FileError::NotFound)?.0))
    }

    /// Changes mode, time or properties; the contents stay those of who wrote them.
    pub(crate) fn amend(&self, number: InodeNumber, amend: impl Fn(&mut Inode)) -> Result<()> {
        self.changing(|attempt| {
            let (before, height) = attempt.inode(number)?.ok_or(FileError::NotFound)?;
            let mut inode = before.clone();
            amend(&mut inode);
            if encode(&inode.properties).len() > PROPERTIES_BYTES_MAX {
                return Err(FileError::NoRoom("a file's WebDAV properties are limited to 4 KiB in total"));
            }
            if inode != before {
                let is_timed = inode.kind == Kind::Directory && inode.modified_ms != before.modified_ms;
                inode.contents_height = Some(height).filter(|_| !is_timed);
                attempt.put(Key::Inode(number), &inode);
            }
            Ok(())
        })
    }
}

/// A number for a new inode. Some programs take one with the highest bit for negative.
pub(crate) fn new_number() -> InodeNumber {
    InodeNumber(rand::random_range(2..1 << 63))
}
