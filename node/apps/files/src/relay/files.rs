//! The table of the files that are open in a shared folder's relay, and their uncommitted writes. Nothing here waits
//! for a node. If a write loses a race with another machine, its bytes are saved as a separate file, the conflict copy.

use super::write_buffer::Reservation;
use crate::error::{FileError, Result};
use crate::folder::{Attributes, Content, Folder, NameInDirectory, Target, Transfer, within};
use crate::now;
use parking_lot::{Mutex, RwLock, RwLockReadGuard, RwLockWriteGuard};
use quorate_rpc_types::folder::{CHUNK_BYTES, InodeNumber};
use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

/// An open version of a file with this machine's changes to it. It never switches to another machine's
/// version by itself.
#[derive(Debug)]
pub(super) struct File {
    /// The inode that was opened. After a conflict with another writer, the buffered writes go to another
    /// inode.
    pub(super) number: InodeNumber,
    /// Held while the draft is edited or committed, so that readers need not wait. It also owns the upload in progress.
    pub(super) edit_lock: Mutex<Option<Transfer>>,
    draft: RwLock<Draft>,
    pub(super) is_dirty: Flag,
    /// Whether later opens of the inode may share this open file and its buffered writes.
    pub(super) is_shared: Flag,
    pub(super) was_read: Flag,
    /// Whether the buffered writes are saved as a separate copy that is marked as unfinished, and the file
    /// has not been edited since.
    pub(super) is_copied: Flag,
    /// How often taking a file lock has switched this open file to a version that another machine wrote.
    #[cfg(target_os = "linux")]
    pub(super) moves: std::sync::atomic::AtomicU64,
    /// Whether the file belongs to an [`super::Upload`], for which a move or removal through this file relay
    /// is a conflict like any other.
    pub(super) is_upload: Flag,
}

#[derive(Debug, Default)]
pub(super) struct Flag(AtomicBool);

impl Flag {
    pub(super) fn get(&self) -> bool {
        self.0.load(Ordering::SeqCst)
    }

    /// Sets the flag and returns its previous value.
    pub(super) fn set(&self, value: bool) -> bool {
        self.0.swap(value, Ordering::SeqCst)
    }
}

/// The treatment of a write that cannot be committed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum OnFailure {
    /// The writer may never learn of the failure, so the file relay tries again after a timeout and keeps a
    /// conflict copy.
    RetryAndCopy,
    /// The writer gets the error, and the file relay also keeps a conflict copy.
    Copy,
    /// The writer sent a precondition and still has its bytes, so it gets the error and no copy is kept.
    Reject,
}

/// A stored version of a file with the writes that are buffered on top of it.
#[derive(Debug)]
pub(super) struct Draft {
    pub(super) target: Target,
    pub(super) content: Content,
    /// The bytes after `content`, while all uncommitted changes are appends.
    pub(super) appended: Vec<u8>,
    /// The number of appended bytes that were committed on top of another machine's version, which this file
    /// does not show.
    pub(super) merged: usize,
    pub(super) only_appends: bool,
    /// Whether appends are only inferred from write offsets, as in NFS. They are then valid only after the
    /// bytes of `content`.
    pub(super) infers_appends: bool,
    /// The attributes of this version, for when the chain no longer has it.
    pub(super) attributes: Attributes,
    pub(super) on_failure: OnFailure,
    /// Whether this machine has removed the file, so that its writes are discarded.
    pub(super) is_removed: bool,
    /// Whether the file has lost a conflict with another writer, and its writes go to the conflict copy (a
    /// separate file beside it).
    pub(super) is_diverted: bool,
    /// Whether any write through this open file, including an append, has lost a conflict with another writer.
    pub(super) has_lost_conflict: bool,
    /// Whether the buffered writes replace a version that is newer than the one that this machine has read.
    pub(super) replaces_unseen: bool,
    /// Whether closing the file skips the wait for the commit, because a rename is expected to follow.
    pub(super) is_temporary: bool,
    /// The inode and offset of each write that timed out and may still commit. Edits fail until that is settled.
    pub(super) unsettled: Vec<(InodeNumber, u64)>,
    pub(super) reservation: Reservation,
}

impl File {
    pub(super) fn new(target: Target, attributes: Attributes, reservation: Reservation) -> Self {
        let number = target.number;
        let is_new = target.old.is_none();
        let draft = Draft {
            content: target.old.clone().map(Content::of).unwrap_or_default(),
            target,
            appended: Vec::new(),
            merged: 0,
            only_appends: !is_new,
            infers_appends: false,
            attributes,
            on_failure: OnFailure::RetryAndCopy,
            is_removed: false,
            is_diverted: false,
            has_lost_conflict: false,
            replaces_unseen: false,
            is_temporary: false,
            unsettled: Vec::new(),
            reservation,
        };
        Self {
            number,
            edit_lock: Mutex::default(),
            draft: RwLock::new(draft),
            is_dirty: Flag(is_new.into()),
            is_shared: Flag::default(),
            was_read: Flag::default(),
            is_upload: Flag::default(),
            is_copied: Flag::default(),
            #[cfg(target_os = "linux")]
            moves: 0.into(),
        }
    }

    pub(super) fn draft(&self) -> RwLockReadGuard<'_, Draft> {
        self.draft.read()
    }

    /// Locks the draft for writing. The caller must hold `edit_lock`.
    pub(super) fn draft_mut(&self) -> RwLockWriteGuard<'_, Draft> {
        self.draft.write()
    }
}

impl Draft {
    pub(super) fn len(&self) -> u64 {
        self.content.len() + self.appended.len() as u64
    }

    pub(super) fn generation(&self) -> Option<u64> {
        self.target.old.as_ref().map(|old| old.contents.generation)
    }

    pub(super) fn read(&self, folder: &Folder, offset: u64, count: usize) -> Result<Vec<u8>> {
        let mut bytes = self.content.read(folder, offset, count, true)?;
        let rest = within(
            self.appended.len() as u64,
            offset.saturating_sub(self.content.len()),
            count - bytes.len(),
        );
        bytes.extend(&self.appended[rest]);
        Ok(bytes)
    }

    /// Reserves memory for the buffered bytes, and for a write of `more` bytes with a partial chunk at each end.
    pub(super) fn reserve(&mut self, more: usize) -> Result<()> {
        self.reservation
            .resize(self.content.held_bytes() + (self.appended.len() + more + 2 * CHUNK_BYTES) as u64)
    }

    /// Turns the appended bytes into ordinary edits.
    pub(super) fn end_appending(&mut self, folder: &Folder) -> Result<()> {
        self.content.write(folder, self.content.len(), &self.appended)?;
        (self.appended, self.merged, self.only_appends) = (Vec::new(), 0, false);
        Ok(())
    }

    pub(super) fn edited(&mut self) {
        let size = self.len();
        let time = now();
        self.target.metadata.modified_ms = None;
        self.attributes =
            Attributes { size, modified_ms: time, changed_ms: time, tag: rand::random(), ..self.attributes };
    }
}

#[derive(Debug)]
struct Opened {
    file: Arc<File>,
    handles: usize,
    writers: usize,
}

#[derive(Debug, Default)]
pub(super) struct Files {
    open: HashMap<InodeNumber, Vec<Opened>>,
    /// The names of new files that the chain does not have yet.
    unpublished: BTreeMap<(InodeNumber, String), (NameInDirectory, InodeNumber)>,
}

impl Files {
    pub(super) fn of(&self, number: InodeNumber) -> impl Iterator<Item = &Arc<File>> {
        self.open.get(&number).into_iter().flatten().map(|one| &one.file)
    }

    pub(super) fn dirty(&self) -> impl Iterator<Item = &Arc<File>> {
        self.open
            .values()
            .flatten()
            .filter(|one| one.writers > 0)
            .map(|one| &one.file)
            .filter(|file| file.is_dirty.get() && !file.is_upload.get())
    }

    pub(super) fn shared(&self, number: InodeNumber) -> Option<&Arc<File>> {
        self.of(number).find(|file| file.is_shared.get())
    }

    pub(super) fn writers(&self, file: &Arc<File>) -> usize {
        let mut versions = self.open.get(&file.number).into_iter().flatten();
        versions.find(|one| Arc::ptr_eq(&one.file, file)).map_or(0, |one| one.writers)
    }

    pub(super) fn named(&self, place: &NameInDirectory) -> Option<InodeNumber> {
        self.unpublished.get(&place.key()).map(|(_, number)| *number)
    }

    pub(super) fn children(
        &self,
        directory: InodeNumber,
    ) -> impl Iterator<Item = &(NameInDirectory, InodeNumber)> {
        let from = self.unpublished.range((directory, String::new())..);
        from.take_while(move |((of, _), _)| *of == directory).map(|(_, child)| child)
    }

    pub(super) fn add_name(&mut self, place: &NameInDirectory, number: InodeNumber) -> Result<()> {
        self.named(place).map_or(Ok(()), |_| Err(FileError::Exists))?;
        self.unpublished.insert(place.key(), (place.clone(), number));
        Ok(())
    }

    pub(super) fn remove_name(&mut self, number: InodeNumber) {
        self.unpublished.retain(|_, (_, named)| *named != number);
    }

    pub(super) fn opened(&mut self, file: &Arc<File>, writes: bool) {
        let all = self.open.entry(file.number).or_default();
        match all.iter_mut().find(|one| Arc::ptr_eq(&one.file, file)) {
            Some(one) => (one.handles, one.writers) = (one.handles + 1, one.writers + usize::from(writes)),
            None => all.push(Opened { file: Arc::clone(file), handles: 1, writers: writes.into() }),
        }
    }

    /// Records that a handle was closed. If the last writer leaves uncommitted changes, later opens no longer
    /// see them.
    pub(super) fn closed(&mut self, file: &Arc<File>, writes: bool) {
        let Some(all) = self.open.get_mut(&file.number) else { return };
        let Some(one) = all.iter_mut().find(|one| Arc::ptr_eq(&one.file, file)) else { return };
        (one.handles, one.writers) = (one.handles - 1, one.writers - usize::from(writes));
        let is_given_up = one.writers == 0 && file.is_dirty.get();
        all.retain(|one| one.handles > 0);
        if all.is_empty() {
            self.open.remove(&file.number);
        }
        if is_given_up && file.is_shared.set(false) {
            self.remove_name(file.number);
        }
    }
}
