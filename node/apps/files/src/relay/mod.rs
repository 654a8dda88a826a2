//! The relay: a shared folder with this machine's open files, which WebDAV, FUSE and NFS all use. Writes are buffered
//! in a *draft* on top of the version that was opened. This machine sees a draft at once, and others see it when it is
//! published (committed). A new file has no name on the chain until then.
//!
//! | File | Contents |
//! | --- | --- |
//! | `mod.rs` | looking up names and attributes |
//! | `names.rs` | creating, removing and moving names |
//! | `open.rs`, `publish.rs` | [`Handle`]: reading and editing; publishing, appends and conflict copies |
//! | `upload.rs` | [`Upload`]: a whole file that stays invisible until it is complete |
//! | `write_behind.rs` | write-behind |
//! | `files.rs`, `write_buffer.rs` | the open files, and the bound on their memory |
//! | `seen_names.rs` | the names and versions that users have seen |

mod files;
mod names;
mod open;
mod publish;
mod seen_names;
mod upload;
mod write_behind;
mod write_buffer;

pub use open::{Access, Handle};
pub use upload::Upload;

use crate::error::{FileError, Result};
use crate::folder::{ATTEMPTS_MAX, Attributes, Conditions, Folder, NameInDirectory};
use parking_lot::Mutex;
use quorate_rpc_types::folder::{Child, InodeNumber, Kind, Name};
use quorate_types::TimestampMs;
use std::sync::Arc;
use std::time::Duration;

/// The time without progress after which an upload counts as abandoned. A file relay also searches for such
/// uploads at this interval.
const SWEEP_AFTER: Duration = Duration::from_secs(30 * 60);

/// The attributes that `chmod`, `touch` and `truncate` set.
#[derive(Clone, Copy, Debug, Default)]
pub struct Amendment {
    /// The new Unix permission bits, if they are to change.
    pub mode: Option<u16>,
    /// The new modification time, if it is to change.
    pub modified_ms: Option<TimestampMs>,
    /// The new size in bytes, if it is to change.
    pub size: Option<u64>,
}

/// A shared folder together with this machine's open files, which clones share. All methods report failures
/// as a [`FileError`].
#[derive(Clone, Debug)]
pub struct Relay {
    folder: Folder,
    shared: Arc<Shared>,
    is_write_behind: bool,
}

#[derive(Debug, Default)]
struct Shared {
    files: Mutex<files::Files>,
    seen_names: Mutex<seen_names::SeenNames>,
    failures: write_behind::Failures,
    reservation: write_buffer::Reservation,
}

#[allow(clippy::missing_errors_doc, reason = "documented once, above")]
impl Relay {
    /// Creates a file relay, which gives programs access to a shared folder, with no open files.
    #[must_use]
    pub fn new(folder: Folder) -> Self {
        Self { folder, shared: Arc::default(), is_write_behind: false }
    }

    /// Turns write-behind on or off. With it, changes are acknowledged before their commit, and are lost if the process dies
    /// before [`Handle::sync`] or [`Self::flush`] has returned.
    #[must_use]
    pub fn with_write_behind(self, is_write_behind: bool) -> Self {
        Self { is_write_behind, ..self }
    }

    /// Returns the underlying folder, which does not include the buffered writes of open files.
    #[must_use]
    pub fn folder(&self) -> &Folder {
        &self.folder
    }

    /// Starts a thread that frees the storage of uploads whose file relay process ended before it finished
    /// them, until the process ends.
    pub fn start_sweeping(&self) -> std::io::Result<()> {
        let folder = self.folder.clone();
        let sweep = move || {
            loop {
                match folder.sweep(SWEEP_AFTER) {
                    Ok(0) | Err(FileError::NotWriter | FileError::Frozen) => {}
                    Ok(count) => tracing::info!(count, "freed the storage of unfinished uploads"),
                    Err(error) => {
                        tracing::warn!(%error, "cannot clean up unfinished uploads. Retrying later")
                    }
                }
                std::thread::sleep(SWEEP_AFTER);
            }
        };
        std::thread::Builder::new().name("sweep".into()).spawn(sweep).map(drop)
    }

    /// Returns an inode's attributes, including this machine's uncommitted changes.
    pub fn attributes(&self, number: InodeNumber) -> Result<Attributes> {
        self.drafted(number).map_or_else(|| self.folder.attributes(number), |handle| handle.attributes())
    }

    /// Returns the open file that has buffered, uncommitted changes of an inode.
    fn drafted(&self, number: InodeNumber) -> Option<Handle> {
        self.shared(number).filter(|handle| handle.file.is_dirty.get())
    }

    /// Returns the attributes of the file or directory with this name in `directory`.
    pub fn lookup(&self, directory: InodeNumber, name: &Name) -> Result<Attributes> {
        let place = NameInDirectory::new(directory, name);
        let own = self.shared.files.lock().named(&place);
        if let Some(handle) = own.and_then(|number| self.drafted(number)) {
            return handle.attributes();
        }
        let found = self.folder.lookup(directory, name)?;
        self.found(found.number, &place);
        self.drafted(found.number).map_or(Ok(found), |handle| handle.attributes())
    }

    /// Returns the inode number of a name, or `None` if the name does not exist.
    pub(crate) fn number(&self, place: &NameInDirectory) -> Result<Option<InodeNumber>> {
        let own = self.shared.files.lock().named(place);
        let number = if own.is_some() { own } else { self.folder.child(place)?.map(|child| child.inode) };
        Ok(number.inspect(|number| self.found(*number, place)))
    }

    /// Runs `work` on the inode of a name. If another member replaces that inode by a rename in the meantime,
    /// `work` runs again on the new one, because the name was never missing.
    pub(crate) fn with_inode<T>(
        &self,
        place: &NameInDirectory,
        work: impl Fn(InodeNumber) -> Result<T>,
    ) -> Result<T> {
        let mut failed = None;
        for _ in 0..ATTEMPTS_MAX {
            let number = self.number(place)?.filter(|number| Some(*number) != failed);
            match work(number.ok_or(FileError::NotFound)?) {
                Err(FileError::NotFound) => failed = number,
                done => return done,
            }
            self.folder.refresh(std::slice::from_ref(place))?;
        }
        Err(FileError::Stale)
    }

    /// Resolves a path from the root to its inode number.
    pub fn walk(&self, path: &[Name]) -> Result<InodeNumber> {
        path.iter().try_fold(InodeNumber::ROOT, |at, name| {
            self.number(&NameInDirectory::new(at, name))?.ok_or(FileError::NotFound)
        })
    }

    /// Lists a directory's entries sorted by name, including this machine's new files that are not committed
    /// yet.
    pub fn list(&self, directory: InodeNumber) -> Result<Vec<Child>> {
        let child = |(place, inode): &(NameInDirectory, InodeNumber)| Child {
            name: place.name.clone(),
            inode: *inode,
            kind: Kind::File,
        };
        let mut all: Vec<_> = self.shared.files.lock().children(directory).map(child).collect();
        all.extend(self.folder.list(directory)?);
        all.sort_by(|one, other| one.name.as_str().cmp(other.name.as_str()));
        all.dedup_by(|one, other| one.name == other.name);
        Ok(all)
    }

    /// Returns the target of a symbolic link.
    pub fn read_link(&self, number: InodeNumber) -> Result<Vec<u8>> {
        // Linux limits a link's target to 4,095 bytes.
        self.folder.read(&self.folder.version(number)?, 0, 4095, false)
    }

    /// Sets the given attributes of an inode. If the file has buffered writes, the attributes are committed
    /// together with them.
    pub fn amend(&self, number: InodeNumber, amendment: Amendment) -> Result<Attributes> {
        if amendment.size.is_some() {
            let handle = self.open(number, Access::Write)?;
            handle.amend(amendment)?;
            handle.is_only_writer().then(|| handle.close()).transpose()?;
            return handle.attributes();
        } else if let Some(handle) = self.drafted(number) {
            return handle.amend(amendment);
        }
        self.amend_stored(number, amendment)?;
        self.attributes(number)
    }

    fn amend_stored(&self, number: InodeNumber, amendment: Amendment) -> Result<()> {
        let Amendment { mode, modified_ms, .. } = amendment;
        if mode.is_none() && modified_ms.is_none() {
            return Ok(());
        }
        let place = self.place(number);
        // While a temporary file of `rsync` waits for its commit, changes of its attributes are acknowledged at once too, even
        // if write-behind is off.
        let is_temporary = place.as_ref().is_some_and(|place| open::is_temporary(&place.name))
            && self.folder.is_pending(number)?;
        let durability =
            if is_temporary { self.write_behind(place, |_| Ok(())) } else { self.durability(place.as_ref()) };
        self.folder.amend(number, &Conditions::default(), &durability, move |inode| {
            inode.mode = mode.map_or(inode.mode, |mode| mode & 0o777);
            inode.modified_ms = modified_ms.or(inode.modified_ms);
        })
    }

    /// Notes the name by which a user has found an inode.
    pub(crate) fn found(&self, number: InodeNumber, place: &NameInDirectory) {
        self.shared.seen_names.lock().places.insert(number, place.clone());
    }

    fn place(&self, number: InodeNumber) -> Option<NameInDirectory> {
        self.shared.seen_names.lock().places.get(&number).cloned()
    }

    /// Returns the path by which users have reached a name. It begins with an ellipsis if its top is no longer known.
    pub(crate) fn path(&self, place: &NameInDirectory) -> String {
        let above = self.shared.seen_names.lock().path_to(place.directory);
        let top = above.last().map_or(place, |(_, top)| top).directory;
        let names =
            above.iter().rev().map(|(_, place)| place).chain([place]).map(|place| place.name.as_str());
        names.fold(if top == InodeNumber::ROOT { "" } else { "…" }.to_owned(), |path, name| {
            path + "/" + name
        })
    }

    /// Fails with [`FileError::Stale`] unless each component of the path by which an inode was found still
    /// refers to the same inode. With `asks_node`, it bypasses the cache.
    #[cfg(target_os = "linux")]
    pub(crate) fn check_path(&self, number: InodeNumber, asks_node: bool) -> Result<()> {
        let path = self.shared.seen_names.lock().path_to(number);
        if asks_node {
            self.folder.refresh(&path.iter().map(|(_, place)| place.clone()).collect::<Vec<_>>())?;
        }
        let mut verdict = Ok(());
        for (number, place) in path {
            match self.number(&place) {
                Ok(found) if found == Some(number) => {}
                Ok(_) | Err(FileError::NotFound) => {
                    self.shared.seen_names.lock().places.remove(&number);
                    verdict = Err(FileError::Stale);
                }
                Err(error) => return Err(error),
            }
        }
        verdict
    }
}
