//! Uploads of whole files into a shared folder, over a connection that may break. Even this machine sees such a file
//! only once it is complete. A conflict copy is a separate file that saves an upload which lost to another writer.

use super::files::OnFailure;
use super::{Handle, Relay};
use crate::error::{FileError, Result};
use crate::folder::{Attributes, Conditions, Content, NameInDirectory};
use quorate_rpc_types::folder::{InodeNumber, Kind, Name};
use quorate_types::TimestampMs;

/// The new contents for one file name. Dropping an unfinished upload discards it.
#[derive(Debug)]
pub struct Upload(Handle);

#[allow(clippy::missing_errors_doc, reason = "documented once, at the type")]
impl Relay {
    /// Starts an upload that creates or replaces the file with this name. If `keeps` is set, it starts from
    /// the file's current contents.
    pub fn upload(&self, directory: InodeNumber, name: &Name, keeps: bool) -> Result<Upload> {
        let place = NameInDirectory::new(directory, name);
        self.folder.may_write()?;
        // If this relay has the file open, commit its buffered changes first. `publish(false)` commits without write-behind.
        let own = self.number(&place)?.and_then(|number| self.shared(number));
        own.map_or(Ok(()), |handle| handle.publish(false))?;
        let file = match self.folder.child(&place)? {
            None => self.new_file(&place, 0o644)?,
            Some(child) if child.kind == Kind::Link => return Err(FileError::Exists),
            Some(child) => self.stored_file(child.inode)?,
        };
        // Only the error matters here. The call fails if the rules for encryption forbid this relay to store the file.
        self.folder.encrypts(file.draft().target.old.as_ref())?;
        file.draft_mut().on_failure = OnFailure::Copy;
        file.is_upload.set(true);
        let handle = self.handle(&mut self.shared.files.lock(), &file, true);
        if keeps {
            // Setting the current size changes no byte, but makes later writes ordinary edits instead of appends.
            handle.amend(super::Amendment { size: Some(handle.attributes()?.size), ..Default::default() })?;
        } else {
            handle.set_len(0)?;
        }
        Ok(Upload(handle))
    }
}

#[allow(clippy::missing_errors_doc, reason = "documented once, at `Relay`")]
impl Upload {
    /// Buffers a write, at the end if there is no offset. Large files are streamed to the chain as they are
    /// written, so this can wait for a node.
    pub fn write(&mut self, offset: Option<u64>, data: &[u8]) -> Result<()> {
        self.0.write(offset, data)
    }

    /// Replaces the bytes with those of another file.
    pub(crate) fn copy_from(&mut self, source: InodeNumber) -> Result<()> {
        let version = self.0.relay.folder.version(source)?;
        let _editing = self.0.file.edit_lock.lock();
        self.0.edit(|draft| {
            draft.reserve(version.contents.length() as usize)?;
            draft.content = Content::of(version);
            draft.content.load_all(&self.0.relay.folder)
        })
    }

    /// Sets the upload's preconditions. If `may_refuse` is set, a conflict leaves no copy, because the client
    /// asked for the write to fail in that case.
    pub(crate) fn require(&mut self, conditions: Conditions, may_refuse: bool) {
        let _editing = self.0.file.edit_lock.lock();
        let mut draft = self.0.file.draft_mut();
        draft.target.conditions = conditions;
        draft.on_failure = if may_refuse { OnFailure::Reject } else { OnFailure::Copy };
    }

    pub(crate) fn set_time(&mut self, modified_ms: Option<TimestampMs>) -> Result<()> {
        self.0.amend(super::Amendment { modified_ms, ..Default::default() }).map(drop)
    }

    /// Stores the uploaded file under its name, and returns once it is committed. If another writer was
    /// first, it fails. It then keeps the bytes as a conflict copy, unless the client asked for the write to
    /// fail in that case.
    pub fn finish(self) -> Result<Attributes> {
        self.0.publish(false)?;
        let draft = self.0.file.draft();
        Ok(Attributes { tag: draft.generation().unwrap_or_default(), ..draft.attributes })
    }
}
