//! Open files.

use super::Relay;
use super::buffer::Buffer;
use super::drafts::{Draft, is_local};
use crate::error::{FileError, Result};
use crate::folder::{Attributes, Marks, Target, Version, new_number, within};
use crate::lock;
use quorate_rpc_types::folder::{InodeNumber, Key, Kind, Name};
use std::sync::{Arc, Mutex};

/// What a file is opened for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Access {
    /// It reads one version, whatever other machines write.
    Read,
    /// It changes the present version.
    Write,
    /// It begins with no bytes.
    Overwrite,
}

impl Access {
    /// For giving a file a size.
    pub(crate) const fn to_cut(size: u64) -> Self {
        if size == 0 { Self::Overwrite } else { Self::Write }
    }
}

/// An open file. What the last writer has not synced when it is dropped is lost.
#[derive(Debug)]
pub struct Handle {
    relay: Relay,
    number: InodeNumber,
    writes: bool,
    /// What the chain had when it was opened, for as long as there is no draft.
    version: Option<Version>,
}

#[allow(clippy::missing_errors_doc, reason = "said once, at the type")]
impl Relay {
    /// A new file, open for writing. Others see it once it is synced.
    pub fn create(&self, directory: InodeNumber, name: &Name, mode: u16) -> Result<Handle> {
        if !is_local(name) {
            self.folder.store().may_write()?;
        }
        self.check_free(directory, name)?;
        let target = Target::New { directory, name: name.clone(), kind: Kind::File };
        let (number, draft) =
            (new_number(), Draft::new(target, Buffer::new(&self.room, Vec::new())?, mode & 0o777));
        let mut drafts = lock(&self.drafts);
        if drafts.named(directory, name).is_some() {
            return Err(FileError::Exists);
        }
        drafts.insert(number, draft);
        drafts.opened(number, true);
        Ok(Handle { relay: self.clone(), number, writes: true, version: None })
    }

    /// A file that is there.
    pub fn open(&self, number: InodeNumber, access: Access) -> Result<Handle> {
        let writes = access != Access::Read;
        let mut drafts = lock(&self.drafts);
        let is_ahead = drafts.ahead(number).is_some();
        drafts.opened(number, writes);
        drop(drafts);
        let mut handle = Handle { relay: self.clone(), number, writes, version: None };
        if !is_ahead {
            handle.version = Some(self.present(number, access)?);
        }
        if access == Access::Overwrite {
            handle.edit(|buffer| buffer.set_len(0))?;
        }
        Ok(handle)
    }

    /// The chain's version. A draft that has nothing of its own follows it; a writer gets one.
    fn present(&self, number: InodeNumber, access: Access) -> Result<Version> {
        if access != Access::Read {
            self.folder.store().may_write()?;
            // Or a change of a moment ago, of which no event has told yet, would refuse all that is written.
            self.folder.store().forget(&[Key::Inode(number)]);
        }
        let edits = lock(&self.drafts).files.get(&number).map(|draft| draft.edits);
        let version = self.folder.version(number)?;
        let target = Target::Version(version.contents.generation);
        let (is_good, has_writers) = {
            let drafts = lock(&self.drafts);
            let is_good =
                |draft: &Draft| Some(draft.edits) != edits || draft.target.as_ref() == Some(&target);
            (drafts.files.get(&number).is_some_and(is_good), drafts.users(number).writers > 0)
        };
        if is_good || (access == Access::Read && edits.is_none()) {
            return Ok(version);
        }
        let draft = has_writers.then(|| self.draft_of(&version, access)).transpose()?;
        let mut drafts = lock(&self.drafts);
        // Unless somebody has written meanwhile.
        if drafts.files.get(&number).map(|draft| draft.edits) == edits {
            drafts.files.remove(&number);
            drafts.files.extend(draft.map(|draft| (number, draft)));
        }
        Ok(version)
    }

    fn draft_of(&self, version: &Version, access: Access) -> Result<Draft> {
        let bytes = if access == Access::Overwrite {
            Vec::new()
        } else {
            self.folder.read(version, 0, usize::MAX)?
        };
        let (buffer, mode) =
            (Buffer::new(&self.room, bytes)?, self.folder.inode(version.number)?.mode & 0o777);
        let mut draft = Draft::new(Target::Version(version.contents.generation), buffer, mode);
        if access == Access::Overwrite {
            draft.edited();
        }
        Ok(draft)
    }

    pub(super) fn turn(&self, number: InodeNumber) -> Arc<Mutex<()>> {
        lock(&self.drafts).files.get(&number).map(|draft| Arc::clone(&draft.turn)).unwrap_or_default()
    }

    /// Returns once all that was written before is committed. Reads and writes go on meanwhile.
    pub(super) fn publish(&self, number: InodeNumber) -> Result<()> {
        let turn = self.turn(number);
        let _turn = lock(&turn);
        let gathered = lock(&self.drafts).ahead(number).filter(|draft| !draft.is_local()).and_then(|draft| {
            Some((draft.target.clone()?, Arc::clone(draft.buffer.bytes()), draft.marks, draft.edits))
        });
        let Some((target, bytes, marks, edits)) = gathered else { return Ok(()) };
        let generation = self.folder.write(number, &target, &bytes, marks)?;
        let mut drafts = lock(&self.drafts);
        if let Some(draft) = drafts.files.get_mut(&number).filter(|draft| draft.target.is_some()) {
            draft.published = edits;
            if draft.marks == marks {
                draft.marks = Marks::default();
            }
            drafts.retarget(number, Some(Target::Version(generation)));
        }
        Ok(())
    }
}

#[allow(clippy::missing_errors_doc, reason = "said once, at `Relay`")]
impl Handle {
    /// Its inode.
    #[must_use]
    pub const fn number(&self) -> InodeNumber {
        self.number
    }

    /// Of the bytes that [`Self::read`] gives.
    pub fn attributes(&self) -> Result<Attributes> {
        let present = self.relay.attributes(self.number)?;
        let version =
            self.version.as_ref().filter(|_| !lock(&self.relay.drafts).files.contains_key(&self.number));
        Ok(version.map_or(present, |own| Attributes {
            size: own.contents.length(),
            tag: own.contents.generation,
            ..present
        }))
    }

    /// So many bytes from an offset on, or all up to the end.
    pub fn read(&self, offset: u64, count: usize) -> Result<Vec<u8>> {
        if let Some(draft) = lock(&self.relay.drafts).files.get(&self.number) {
            return Ok(draft.buffer.bytes()[within(draft.buffer.len(), offset, count)].to_vec());
        }
        self.relay.folder.read(self.version.as_ref().ok_or(FileError::Conflict)?, offset, count)
    }

    /// Gathers bytes; without an offset, at the end.
    pub fn write(&self, offset: Option<u64>, data: &[u8]) -> Result<()> {
        self.edit(|buffer| buffer.write(offset.unwrap_or(buffer.len()), data))
    }

    pub(super) fn edit(&self, edit: impl FnOnce(&mut Buffer) -> Result<()>) -> Result<()> {
        let mut drafts = lock(&self.relay.drafts);
        let draft = drafts.files.get_mut(&self.number).filter(|_| self.writes).ok_or(FileError::NotWriter)?;
        edit(&mut draft.buffer)?;
        draft.marks.modified_ms = None;
        draft.edited();
        Ok(())
    }

    /// Whether it writes, and the chain lacks something of the file.
    #[must_use]
    pub fn is_dirty(&self) -> bool {
        self.writes
            && lock(&self.relay.drafts)
                .ahead(self.number)
                .is_some_and(|draft| draft.target.is_some() && !draft.is_local())
    }

    /// Whether no other handle writes the file.
    #[cfg(target_os = "linux")]
    pub(crate) fn is_only_writer(&self) -> bool {
        lock(&self.relay.drafts).users(self.number).writers == 1
    }

    /// Returns once all that was written to the file is committed.
    pub fn sync(&self) -> Result<()> {
        self.relay.publish(self.number)
    }
}

impl Drop for Handle {
    fn drop(&mut self) {
        lock(&self.relay.drafts).closed(self.number, self.writes);
    }
}
