//! Opens, reads and edits the files of a shared folder. Edits are buffered in the open file's draft until they are
//! committed. A version of a file is identified by a random number, its generation.

use super::Relay;
use super::files::{Draft, File, Files};
use crate::error::{FileError, Result};
use crate::folder::{Attributes, Content, Durability, ModeAndTime, NameInDirectory, Target, Transfer};
use crate::now;
use crate::relay::Amendment;
use quorate_rpc_types::folder::{FILE_BYTES_MAX, InodeNumber, Key, Kind, Name};
use std::sync::Arc;

/// The size up to which a file is loaded completely at its first edit, so that a full conflict copy (the file
/// that saves a write which lost to another writer) can always be made.
const LOADED_BYTES_MAX: u64 = 1024 * 1024;
/// The number of buffered bytes at which a file's upload begins while it is still being written.
const STREAM_FROM_BYTES: u64 = 1024 * 1024;

/// The access mode of an open file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Access {
    /// Read-only access to one version, which writes from other machines do not affect.
    Read,
    /// Write access that starts from the current contents.
    Write,
    /// Write access that first truncates the file.
    Overwrite,
}

/// A handle on an open file. Unsynced writes are lost when the last writing handle is dropped.
#[derive(Debug)]
pub struct Handle {
    pub(super) relay: Relay,
    pub(super) file: Arc<File>,
    pub(super) writes: bool,
}

/// Checks whether a name has the form `.NAME.XXXXXX`, which `rsync` gives a file until it is complete.
pub(super) fn is_temporary(name: &Name) -> bool {
    let parts = name.as_str().strip_prefix('.').and_then(|rest| rest.rsplit_once('.'));
    parts.is_some_and(|(_, random)| {
        random.len() == 6 && random.bytes().all(|byte| byte.is_ascii_alphanumeric())
    })
}

#[allow(clippy::missing_errors_doc, reason = "documented once, at the type")]
impl Relay {
    pub(super) fn handle(&self, files: &mut Files, file: &Arc<File>, writes: bool) -> Handle {
        files.opened(file, writes);
        Handle { relay: self.clone(), file: Arc::clone(file), writes }
    }

    /// Returns the open file that a new `open` of this inode would share.
    pub(super) fn shared(&self, number: InodeNumber) -> Option<Handle> {
        let mut files = self.shared.files.lock();
        let file = Arc::clone(files.shared(number)?);
        Some(self.handle(&mut files, &file, false))
    }

    pub(super) fn new_file(&self, place: &NameInDirectory, mode: u16) -> Result<Arc<File>> {
        self.folder.may_write_files()?;
        let target = Target::new_file(place, ModeAndTime::with_mode(mode));
        let number = target.number;
        let time = now();
        let attributes = Attributes {
            number,
            kind: Kind::File,
            size: 0,
            mode,
            modified_ms: time,
            changed_ms: time,
            tag: 0,
        };
        let file = File::new(target, attributes, self.shared.reservation.share());
        file.draft_mut().reserve(0)?;
        self.found(number, place);
        Ok(Arc::new(file))
    }

    /// Returns the committed version of a file, in a write buffer (draft) that no other handle shares yet.
    pub(super) fn stored_file(&self, number: InodeNumber) -> Result<Arc<File>> {
        for _ in 0..crate::folder::ATTEMPTS_MAX {
            let version = self.folder.version(number)?;
            let attributes = self.folder.attributes(number)?;
            // A file's tag is its generation, so this checks that both reads saw the same version.
            if attributes.tag == version.contents.generation {
                let target = Target::replacing(version, self.place(number));
                return Ok(Arc::new(File::new(target, attributes, self.shared.reservation.share())));
            }
        }
        Err(FileError::Stale)
    }

    /// Creates a file and opens it for writing. Other machines see it once it is synced.
    pub fn create(&self, directory: InodeNumber, name: &Name, mode: u16) -> Result<Handle> {
        let place = NameInDirectory::new(directory, name);
        self.folder.may_write()?;
        self.check_free(&place)?;
        let file = self.new_file(&place, mode & 0o777)?;
        let mut files = self.shared.files.lock();
        files.add_name(&place, file.number)?;
        file.is_shared.set(true);
        Ok(self.handle(&mut files, &file, true))
    }

    /// Creates a file for `O_APPEND`. If another machine creates the same name first, the appends go to the
    /// end of that machine's file.
    #[cfg(target_os = "linux")]
    pub(crate) fn create_for_appends(&self, place: &NameInDirectory, mode: u16) -> Result<Handle> {
        let handle = self.create(place.directory, &place.name, mode)?;
        let edit_lock = handle.file.edit_lock.lock();
        let mut draft = handle.file.draft_mut();
        draft.only_appends = draft.len() == 0;
        drop((draft, edit_lock));
        Ok(handle)
    }

    /// Creates a file for `O_EXCL`. If several machines create the same name, only one succeeds. The
    /// exception is a temporary file in the style of `rsync` (`.NAME.XXXXXX` with mode 600), whose name is
    /// not reserved on the chain.
    #[cfg(target_os = "linux")]
    pub(crate) fn create_exclusive(&self, place: &NameInDirectory, mode: u16) -> Result<Handle> {
        // Programs use `O_EXCL` for lock files, but not with a random name and this mode. Such a file can therefore be
        // committed later, together with its contents and its rename.
        if is_temporary(&place.name) && mode & 0o777 == 0o600 {
            let handle = self.create(place.directory, &place.name, mode)?;
            let edit_lock = handle.file.edit_lock.lock();
            handle.file.draft_mut().is_temporary = true;
            drop(edit_lock);
            return Ok(handle);
        }
        let number = self.create_committed(place, ModeAndTime::with_mode(mode & 0o777))?;
        self.open_cached(number)?.reopen(true)
    }

    /// Creates an empty file and returns once it is committed. Later reads see all that was committed before it.
    pub(crate) fn create_committed(
        &self,
        place: &NameInDirectory,
        metadata: ModeAndTime,
    ) -> Result<InodeNumber> {
        let number = self.create_empty(place, metadata, &Durability::Committed)?;
        self.folder.store().await_earlier_changes();
        Ok(number)
    }

    /// Creates an empty file. Returns once it is committed, unless the file relay uses write-behind.
    pub(crate) fn make_file(&self, place: &NameInDirectory, metadata: ModeAndTime) -> Result<InodeNumber> {
        if self.is_write_behind {
            self.create_empty(place, metadata, &self.durability(Some(place)))
        } else {
            self.create_committed(place, metadata)
        }
    }

    fn create_empty(
        &self,
        place: &NameInDirectory,
        metadata: ModeAndTime,
        durability: &Durability,
    ) -> Result<InodeNumber> {
        self.folder.may_write()?;
        self.check_free(place)?;
        let target = Target::new_file(place, metadata);
        let version = self.write_new(&target, &Content::default(), durability)?;
        self.found(target.number, place);
        self.shared.seen_names.lock().wrote(place, None, version.contents.generation);
        Ok(target.number)
    }

    /// Opens an existing file with the given access mode.
    pub fn open(&self, number: InodeNumber, access: Access) -> Result<Handle> {
        if access == Access::Read {
            return self.open_cached(number);
        }
        self.folder.may_write()?;
        // Otherwise a change of a moment ago, whose event has not arrived, would turn the write into a conflict.
        self.folder.store().forget(&[Key::Inode(number)]);
        let handle = self.open_cached(number)?.reopen(true)?;
        (access == Access::Overwrite).then(|| handle.set_len(0)).transpose()?;
        Ok(handle)
    }

    /// Opens the latest known version for reading. Handles on the same version share their changes.
    pub(crate) fn open_cached(&self, number: InodeNumber) -> Result<Handle> {
        loop {
            let before = self.shared(number);
            if let Some(handle) = &before
                && handle.is_latest()?
            {
                return handle.reopen(false);
            }
            let file = self.stored_file(number)?;
            let mut files = self.shared.files.lock();
            let is_same =
                |now: &Arc<File>| before.as_ref().is_some_and(|before| Arc::ptr_eq(&before.file, now));
            if files.shared(number).is_none_or(is_same) {
                files.of(number).for_each(|other| _ = other.is_shared.set(false));
                file.is_shared.set(true);
                return Ok(self.handle(&mut files, &file, false));
            }
        }
    }

    /// Opens the latest known version for a single user, who sees no other handle's changes and has no `O_APPEND`.
    pub(crate) fn open_private(&self, number: InodeNumber, writes: bool) -> Result<Handle> {
        let file = self.stored_file(number)?;
        file.draft_mut().infers_appends = true;
        Ok(self.handle(&mut self.shared.files.lock(), &file, writes))
    }
}

#[allow(clippy::missing_errors_doc, reason = "documented once, at `Relay`")]
impl Handle {
    /// Returns the file's inode number.
    #[must_use]
    pub fn number(&self) -> InodeNumber {
        self.file.number
    }

    /// Returns another handle on the same version.
    pub(crate) fn reopen(&self, writes: bool) -> Result<Self> {
        if writes {
            self.relay.folder.may_write()?;
            self.relay.folder.encrypts(self.file.draft().target.old.as_ref())?;
        }
        Ok(self.relay.handle(&mut self.relay.shared.files.lock(), &self.file, writes))
    }

    /// Checks whether this handle's version is the one that the file's name refers to, as far as the file
    /// relay knows. A version with uncommitted changes counts as the latest even if another machine has
    /// written the file.
    pub(crate) fn is_latest(&self) -> Result<bool> {
        let draft = self.file.draft();
        // A diverted file has lost a conflict, and its writes go to the conflict copy. `merged` counts the appended bytes that
        // were committed on top of another machine's version, which this draft does not show.
        if draft.is_removed || draft.is_diverted || draft.merged > 0 || self.file.is_dirty.get() {
            return Ok(!draft.is_removed && !draft.is_diverted && draft.merged == 0);
        }
        let stored = match self.relay.folder.inode(self.file.number) {
            Err(FileError::NotFound) => return Ok(false),
            inode => inode?.contents.generation,
        };
        let has_same_name =
            self.relay.place(self.file.number).is_none_or(|place| Some(place) == draft.target.place);
        Ok(draft.generation() == Some(stored) && has_same_name)
    }

    /// Checks whether a new open of the file would share this handle's version.
    #[cfg(target_os = "linux")]
    pub(crate) fn is_current(&self) -> Result<bool> {
        Ok(self.file.is_shared.get() && self.is_latest()?)
    }

    /// Returns the attributes of the version that [`Self::read`] reads, including uncommitted changes.
    pub fn attributes(&self) -> Result<Attributes> {
        let draft = self.file.draft();
        let is_stored = !self.file.is_dirty.get() && !draft.is_removed && draft.merged == 0;
        let stored = is_stored.then(|| self.relay.folder.attributes(draft.target.number).ok()).flatten();
        let own = stored.filter(|stored| Some(stored.tag) == draft.generation()).unwrap_or(draft.attributes);
        Ok(Attributes { number: self.file.number, ..own })
    }

    /// Reads `count` bytes at an offset, or fewer at the end of the file.
    pub fn read(&self, offset: u64, count: usize) -> Result<Vec<u8>> {
        let draft = self.file.draft();
        let bytes = draft.read(&self.relay.folder, offset, count)?;
        if let (false, Some(place), Some(generation)) =
            (self.file.was_read.set(true), &draft.target.place, draft.generation())
        {
            self.relay.shared.seen_names.lock().read(place, generation);
        }
        Ok(bytes)
    }

    /// Buffers a write. Without an offset, the bytes are appended, even to a version that another machine
    /// commits in the meantime.
    pub fn write(&self, offset: Option<u64>, data: &[u8]) -> Result<()> {
        let folder = &self.relay.folder;
        let mut streamed = self.file.edit_lock.lock();
        let end = self.edit(|draft| {
            let start = offset.unwrap_or(draft.len());
            let end = Some(start.saturating_add(data.len() as u64)).filter(|end| *end <= FILE_BYTES_MAX);
            let end = end.ok_or(FileError::TooBig)?;
            draft.reserve(data.len())?;
            if offset.is_none() && draft.only_appends {
                draft.appended.extend(data);
            } else {
                self.prepare(draft)?;
                draft.content.write(folder, start, data)?;
            }
            Ok(end)
        })?;
        let draft = self.file.draft();
        if draft.content.held_bytes() > STREAM_FROM_BYTES && !draft.is_removed && !draft.only_appends {
            let transfer = streamed.get_or_insert_with(|| Transfer::new(folder, draft.target.number));
            transfer.stream(&draft.content, end, draft.target.old.as_ref());
        }
        Ok(())
    }

    /// Checks whether a write of this size is sure not to wait for a node.
    #[cfg(target_os = "linux")]
    pub(crate) fn writes_at_once(&self, bytes: usize) -> bool {
        let Some(_editing) = self.file.edit_lock.try_lock() else { return false };
        let draft = self.file.draft();
        !draft.only_appends && draft.len() + (bytes as u64) < STREAM_FROM_BYTES / 2
    }

    /// Returns the part of a positioned write that merely extends a file that is not being edited otherwise.
    pub(crate) fn as_append<'a>(&self, offset: u64, data: &'a [u8]) -> Result<Option<&'a [u8]>> {
        let draft = self.file.draft();
        let overlap = draft.len().checked_sub(offset).filter(|_| draft.only_appends && draft.len() > 0);
        let Some((old, new)) = overlap.and_then(|overlap| data.split_at_checked(overlap as usize)) else {
            return Ok(None);
        };
        Ok((!new.is_empty() && draft.read(&self.relay.folder, offset, old.len())? == old).then_some(new))
    }

    /// Gets a file's write buffer (draft) ready for a change that is not an append.
    fn prepare(&self, draft: &mut Draft) -> Result<()> {
        if draft.only_appends {
            if draft.content.len() <= LOADED_BYTES_MAX {
                draft.content.load_all(&self.relay.folder)?;
            }
            draft.end_appending(&self.relay.folder)?;
            self.note_if_unseen(draft);
        }
        Ok(())
    }

    /// Notes whether the file's buffered writes replace a version that is newer than the one that this
    /// machine has read.
    fn note_if_unseen(&self, draft: &mut Draft) {
        if let (Some(place), Some(old)) = (&draft.target.place, &draft.target.old) {
            let is_unseen = self.relay.shared.seen_names.lock().is_unseen(place, old.contents.generation);
            draft.replaces_unseen |= is_unseen && old.contents.length() > 0;
        }
    }

    pub(crate) fn set_len(&self, length: u64) -> Result<()> {
        let _editing = self.file.edit_lock.lock();
        self.edit(|draft| {
            if length > FILE_BYTES_MAX {
                return Err(FileError::TooBig);
            } else if length > 0 {
                self.prepare(draft)?;
            } else {
                self.note_if_unseen(draft);
            }
            (draft.appended, draft.merged, draft.only_appends) = (Vec::new(), 0, false);
            draft.content.set_len(length)
        })
    }

    /// Applies an edit to the write buffer (draft) and marks the file as dirty. The caller must hold the file's `edit_lock`.
    /// Fails while an earlier write has timed out and may still be committed (`unsettled`).
    pub(super) fn edit<T>(&self, edit: impl FnOnce(&mut Draft) -> Result<T>) -> Result<T> {
        let mut draft = self.file.draft_mut();
        if !self.writes {
            return Err(FileError::NotWriter);
        } else if !draft.unsettled.is_empty() {
            return Err(FileError::Waiting);
        }
        let done = edit(&mut draft)?;
        draft.edited();
        self.file.is_copied.set(false);
        self.file.is_dirty.set(true);
        Ok(done)
    }

    /// Sets the given attributes of the file. While it has uncommitted changes, the mode and time are
    /// committed with them.
    pub(crate) fn amend(&self, amendment: Amendment) -> Result<Attributes> {
        amendment.size.map(|size| self.set_len(size)).transpose()?;
        let edit_lock = self.file.edit_lock.lock();
        let mode = amendment.mode.map(|mode| mode & 0o777);
        let mut draft = self.file.draft_mut();
        if self.file.is_dirty.get() || draft.is_removed {
            let metadata = &mut draft.target.metadata;
            metadata.mode = mode.or(metadata.mode);
            metadata.modified_ms = amendment.modified_ms.or(metadata.modified_ms);
            draft.attributes.mode = mode.unwrap_or(draft.attributes.mode);
            draft.attributes.modified_ms = amendment.modified_ms.unwrap_or(draft.attributes.modified_ms);
            drop((draft, edit_lock));
        } else {
            let number = draft.target.number;
            drop((draft, edit_lock));
            self.relay.amend_stored(number, amendment)?;
        }
        self.attributes()
    }

    /// Returns whether this handle is open for writing and the file has uncommitted changes.
    #[must_use]
    pub fn is_dirty(&self) -> bool {
        self.writes && self.file.is_dirty.get() && !self.file.draft().is_removed
    }

    /// Checks whether no other handle writes this version of the file.
    pub(crate) fn is_only_writer(&self) -> bool {
        self.relay.shared.files.lock().writers(&self.file) == 1
    }

    pub(crate) fn is_removed(&self) -> bool {
        self.file.draft().is_removed
    }

    /// Checks whether any write to this version has lost a conflict, whichever handle or thread committed it.
    pub(crate) fn has_lost_conflict(&self) -> bool {
        self.file.draft().has_lost_conflict
    }

    /// Returns the file's path, unless it has none.
    #[cfg(target_os = "linux")]
    pub(crate) fn path(&self) -> Option<String> {
        let draft = self.file.draft();
        draft.target.place.as_ref().filter(|_| !draft.is_removed).map(|place| self.relay.path(place))
    }

    /// Returns how often [`Self::move_to_latest`] has changed the version that all handles on this file show.
    #[cfg(target_os = "linux")]
    pub(crate) fn moves(&self) -> u64 {
        self.file.moves.load(std::sync::atomic::Ordering::SeqCst)
    }

    /// Moves a file without uncommitted changes to the latest version, for a program that has just locked it.
    #[cfg(target_os = "linux")]
    pub(crate) fn move_to_latest(&self) -> Result<()> {
        let _editing = self.file.edit_lock.lock();
        if self.file.is_dirty.get() || self.is_removed() || self.is_latest()? {
            return Ok(());
        }
        match self.relay.stored_file(self.file.number) {
            Ok(latest) => {
                let mut own = self.file.draft_mut();
                let mut latest = latest.draft_mut();
                let is_other = own.generation() != latest.generation() || own.merged > 0;
                self.file.moves.fetch_add(is_other.into(), std::sync::atomic::Ordering::SeqCst);
                std::mem::swap(&mut *own, &mut *latest);
            }
            Err(FileError::NotFound) => {}
            Err(error) => return Err(error),
        }
        self.file.was_read.set(false);
        Ok(())
    }
}

impl Drop for Handle {
    fn drop(&mut self) {
        self.relay.shared.files.lock().closed(&self.file, self.writes);
    }
}
