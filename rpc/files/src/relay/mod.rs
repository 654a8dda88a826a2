//! What all ways in share: a folder with open files. Writes are gathered in a *draft*, which this machine sees at once and all
//! others when it is synced. A new file has no name on the chain until then.
//!
//! | file | what |
//! | --- | --- |
//! | `mod.rs` | names and attributes |
//! | `open.rs` | [`Handle`]: opening, reading, writing, syncing |
//! | `upload.rs` | [`Upload`]: a whole file that nobody sees until it is there |
//! | `drafts.rs`, `buffer.rs` | what is gathered, and its bound |

mod buffer;
mod drafts;
mod open;
mod upload;

pub use open::{Access, Handle};
pub use upload::Upload;

use crate::error::{FileError, Result};
use crate::folder::{Attributes, Folder, Marks, Target, new_number};
use crate::lock;
use buffer::Room;
use drafts::{Drafts, is_local};
use quorate_rpc_types::folder::{Child, InodeNumber, Key, Kind, Name};
use quorate_types::TimestampMs;
use std::sync::{Arc, Mutex};

/// What `chmod`, `touch` and `truncate` set.
#[derive(Clone, Copy, Debug, Default)]
pub struct Amendment {
    /// Permissions.
    pub mode: Option<u16>,
    /// The time of modification.
    pub modified_ms: Option<TimestampMs>,
    /// Bytes.
    pub size: Option<u64>,
}

/// A folder with open files. A clone shares them. Whatever fails says why by a [`FileError`].
#[derive(Clone, Debug)]
pub struct Relay {
    folder: Arc<Folder>,
    drafts: Arc<Mutex<Drafts>>,
    room: Room,
}

#[allow(clippy::missing_errors_doc, reason = "said once, above")]
impl Relay {
    /// Of a folder in which nothing is open.
    #[must_use]
    pub fn new(folder: Folder) -> Self {
        Self { folder: Arc::new(folder), drafts: Arc::default(), room: Room::default() }
    }

    /// The folder, as all see it.
    #[must_use]
    pub fn folder(&self) -> &Folder {
        &self.folder
    }

    /// Of an inode.
    pub fn attributes(&self, number: InodeNumber) -> Result<Attributes> {
        self.drafted(number).map_or_else(|| self.folder.attributes(number), Ok)
    }

    fn drafted(&self, number: InodeNumber) -> Option<Attributes> {
        lock(&self.drafts).ahead(number).map(|draft| draft.attributes(number))
    }

    /// Of what a name names.
    pub fn lookup(&self, directory: InodeNumber, name: &Name) -> Result<Attributes> {
        let own = lock(&self.drafts).named(directory, name);
        if let Some(found) = own.and_then(|number| self.drafted(number)) {
            return Ok(found);
        }
        let found = self.folder.lookup(directory, name)?;
        Ok(self.drafted(found.number).unwrap_or(found))
    }

    /// The inode that a name names.
    pub fn number(&self, directory: InodeNumber, name: &Name) -> Result<Option<InodeNumber>> {
        let own = lock(&self.drafts).named(directory, name);
        own.map_or_else(
            || Ok(self.folder.child(directory, name)?.map(|child| child.inode)),
            |own| Ok(Some(own)),
        )
    }

    /// The inode at the end of a path.
    pub fn walk(&self, path: &[Name]) -> Result<InodeNumber> {
        path.iter().try_fold(InodeNumber::ROOT, |at, name| self.number(at, name)?.ok_or(FileError::NotFound))
    }

    /// All names of a directory, ascending.
    pub fn list(&self, directory: InodeNumber) -> Result<Vec<Child>> {
        let mut all: Vec<_> = lock(&self.drafts).children(directory).cloned().collect();
        all.extend(self.folder.list(directory)?);
        all.sort_by(|one, other| one.name.as_str().cmp(other.name.as_str()));
        all.dedup_by(|one, other| one.name == other.name);
        Ok(all)
    }

    /// The attributes of these are about to be asked for: that takes fewer calls together.
    pub(crate) fn foresee(&self, children: &[Child]) {
        // What fails here fails again where somebody asks for it.
        let _ = self
            .folder
            .store()
            .entries(&children.iter().map(|child| Key::Inode(child.inode)).collect::<Vec<_>>());
    }

    fn check_free(&self, directory: InodeNumber, name: &Name) -> Result<()> {
        self.number(directory, name)?.map_or(Ok(()), |_| Err(FileError::Exists))
    }

    /// Returns once it is committed.
    pub fn make_directory(&self, parent: InodeNumber, name: &Name, mode: u16) -> Result<Attributes> {
        self.check_free(parent, name)?;
        self.attributes(self.folder.make_directory(parent, name, mode & 0o777)?)
    }

    /// A symbolic link; returns once it is committed.
    pub fn make_link(&self, directory: InodeNumber, name: &Name, target: &[u8]) -> Result<Attributes> {
        self.check_free(directory, name)?;
        let (number, place) = (new_number(), Target::New { directory, name: name.clone(), kind: Kind::Link });
        self.folder.write(number, &place, target, Marks { mode: Some(0o777), modified_ms: None })?;
        self.attributes(number)
    }

    /// A symbolic link's target.
    pub fn read_link(&self, number: InodeNumber) -> Result<Vec<u8>> {
        self.folder.read(&self.folder.version(number)?, 0, 4095)
    }

    /// Removes a name with what it names; returns once that is committed.
    pub fn remove(&self, directory: InodeNumber, name: &Name, is_directory: bool) -> Result<()> {
        if self.unpublished(directory, name).is_some() && is_directory {
            return Err(FileError::NotADirectory);
        }
        if self.discard(directory, name) {
            return Ok(());
        }
        self.check_nothing_is_written_in(directory, name)?;
        self.forget(self.folder.remove(directory, name, is_directory)?);
        Ok(())
    }

    /// Returns once it is committed. A new file that is still open is published first.
    pub fn rename(
        &self,
        from: (InodeNumber, &Name),
        to: (InodeNumber, &Name),
        may_replace: bool,
    ) -> Result<()> {
        if !may_replace {
            self.check_free(to.0, to.1)?;
        }
        match self.unpublished(from.0, from.1) {
            _ if from == to => return Ok(()),
            Some(number) if is_local(from.1) && is_local(to.1) => {
                self.discard(to.0, to.1);
                let target = Target::New { directory: to.0, name: to.1.clone(), kind: Kind::File };
                lock(&self.drafts).retarget(number, Some(target));
                return Ok(());
            }
            Some(_) if is_local(from.1) => return Err(FileError::Local),
            _ if is_local(to.1) => return Err(FileError::Local),
            Some(number) => self.publish(number)?,
            None => {}
        }
        self.unpublished(to.0, to.1).map_or(Ok(()), |number| self.publish(number))?;
        self.check_nothing_is_written_in(to.0, to.1)?;
        self.folder.rename(from, to, may_replace)?.inspect(|replaced| self.forget(*replaced));
        Ok(())
    }

    /// Sets what is given. Of a file that is being written, that goes out with its bytes.
    pub fn amend(&self, number: InodeNumber, amendment: Amendment) -> Result<Attributes> {
        let Amendment { mode, modified_ms, size } = amendment;
        let mode = mode.map(|mode| mode & 0o777);
        let is_open = lock(&self.drafts).users(number).writers > 0;
        let truncated = size.map(|size| self.truncate(number, size)).transpose()?;
        let is_gathered = lock(&self.drafts).ahead(number).map(|draft| {
            draft.mode = mode.unwrap_or(draft.mode);
            draft.marks = Marks {
                mode: mode.or(draft.marks.mode),
                modified_ms: modified_ms.or(draft.marks.modified_ms),
            };
            draft.edited();
        });
        if is_gathered.is_none() && (mode.is_some() || modified_ms.is_some()) {
            self.folder.amend(number, |inode| {
                (inode.mode, inode.modified_ms) =
                    (mode.unwrap_or(inode.mode), modified_ms.or(inode.modified_ms));
            })?;
            lock(&self.drafts)
                .files
                .entry(number)
                .and_modify(|draft| draft.mode = mode.unwrap_or(draft.mode));
        }
        truncated.filter(|_| !is_open).map_or(Ok(()), |handle| handle.sync())?;
        self.attributes(number)
    }

    fn truncate(&self, number: InodeNumber, size: u64) -> Result<Handle> {
        let handle = self.open(number, Access::to_cut(size))?;
        handle.edit(|buffer| buffer.set_len(size))?;
        Ok(handle)
    }

    fn unpublished(&self, directory: InodeNumber, name: &Name) -> Option<InodeNumber> {
        lock(&self.drafts).named(directory, name)
    }

    /// Takes the name of a file that the chain does not have, if it is one.
    fn discard(&self, directory: InodeNumber, name: &Name) -> bool {
        let Some(number) = self.unpublished(directory, name) else { return false };
        let turn = self.turn(number);
        let _turn = lock(&turn);
        let mut drafts = lock(&self.drafts);
        let is_still = drafts.named(directory, name) == Some(number);
        if is_still {
            drafts.retarget(number, None);
        }
        is_still
    }

    fn check_nothing_is_written_in(&self, parent: InodeNumber, name: &Name) -> Result<()> {
        let Some(directory) = self.number(parent, name)? else { return Ok(()) };
        let is_empty = lock(&self.drafts).children(directory).all(|child| is_local(&child.name));
        if is_empty { Ok(()) } else { Err(FileError::NotEmpty) }
    }

    /// An inode is gone; of a directory, so are the files that stayed on this machine.
    fn forget(&self, number: InodeNumber) {
        let mut drafts = lock(&self.drafts);
        let local = drafts.children(number).filter(|child| is_local(&child.name));
        for gone in local.map(|child| child.inode).chain([number]).collect::<Vec<_>>() {
            drafts.retarget(gone, None);
        }
    }
}
