//! Keeps a node's files with the node's user when a command is run as root.
//!
//! That user may be compromised and may move files meanwhile. Every owner is therefore read through an open
//! directory, and is given only to a file of that directory.

use crate::output::Output;
use rustix::fs::{AtFlags, Dir, FileType, Mode, OFlags, fchmod, fstat, openat, statat};
use rustix::io::Errno;
use std::ffi::OsStr;
use std::fs::File;
use std::io;
use std::os::unix::ffi::OsStrExt;
use std::os::unix::fs::{MetadataExt, OpenOptionsExt, fchown};
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};
use tempfile::NamedTempFile;

/// The directory depth that an [`OwnerGuard`] covers. It exceeds the depth of a node's own files.
const LEVELS: usize = 8;
/// How far the time of a new file can lie in the past, because file systems round it down.
const TIME_RESOLUTION: Duration = Duration::from_secs(2);

pub(crate) fn open_directory(path: &Path) -> io::Result<File> {
    File::options().read(true).custom_flags(OFlags::DIRECTORY.bits().cast_signed()).open(path)
}

/// Gives `new` the owner, group and mode of the file `name` in `directory`, which it is about to replace. If
/// there is no such file and root is writing, `new` goes to the owner of the directory.
pub(crate) fn inherit(new: &NamedTempFile, directory: &File, name: &OsStr) -> io::Result<()> {
    let inspect = |name: &OsStr| statat(directory, name, AtFlags::SYMLINK_NOFOLLOW);
    let file = new.as_file();
    let created = fstat(file)?;
    let is_root = created.st_uid == 0;
    if is_root {
        let listed = inspect(new.path().file_name().unwrap_or_default())?;
        if (listed.st_dev, listed.st_ino) != (created.st_dev, created.st_ino) {
            return Err(io::Error::other("its directory was moved meanwhile"));
        }
    }
    let old = inspect(name).ok().filter(|old| FileType::from_raw_mode(old.st_mode) == FileType::RegularFile);
    let Some(old) = old else {
        let owner = directory.metadata()?;
        if is_root && owner.uid() != 0 {
            // A node that runs as root in a container may lack the right to do this.
            let _ = fchown(file, Some(owner.uid()), Some(owner.gid()));
        }
        return Ok(());
    };
    let mode = Mode::from_raw_mode(old.st_mode) & (Mode::RWXU | Mode::RWXG | Mode::RWXO);
    if mode != Mode::from_raw_mode(created.st_mode) {
        fchmod(file, mode)?;
    }
    if (old.st_uid, old.st_gid) == (created.st_uid, created.st_gid) {
        return Ok(());
    }
    // Other users cannot give a file away, but they can choose one of their own groups.
    match fchown(file, is_root.then_some(old.st_uid), Some(old.st_gid)) {
        Err(error) if is_root && !mode.contains(Mode::ROTH) => Err(error),
        _ => Ok(()),
    }
}

/// A guard for a command that writes in a directory tree, such as a node's `data/`. When it is dropped, each
/// file and directory that root has written there meanwhile goes to the owner of the directory that contains it.
///
/// It does nothing for other users, or in a tree that belongs to root. Create it before anything that writes
/// when it is dropped.
#[derive(Debug)]
#[must_use]
pub struct OwnerGuard {
    path: PathBuf,
    is_new: bool,
    /// Older files keep their owner, because the node's user could move one of root's secrets into the tree.
    since: SystemTime,
}

impl OwnerGuard {
    /// Starts to guard the directory `path`, which need not exist yet.
    pub fn new(path: PathBuf) -> Self {
        Self { is_new: path.symlink_metadata().is_err(), path, since: SystemTime::now() - TIME_RESOLUTION }
    }

    fn hand_over(&self) -> io::Result<()> {
        let path = std::path::absolute(&self.path)?;
        let top = open_directory(path.parent().filter(|_| self.is_new).unwrap_or(&path))?;
        if top.metadata()?.uid() == 0 {
            Ok(())
        } else if self.is_new {
            self.hand_over_entry(&top, self.path.file_name().unwrap_or_default(), LEVELS)
        } else {
            self.hand_over_entries(&top, LEVELS)
        }
    }

    fn hand_over_entries(&self, directory: &File, levels: usize) -> io::Result<()> {
        for entry in Dir::read_from(directory)? {
            let entry = entry?;
            let name = OsStr::from_bytes(entry.file_name().to_bytes());
            if name != "." && name != ".." {
                self.hand_over_entry(directory, name, levels)?;
            }
        }
        Ok(())
    }

    fn hand_over_entry(&self, directory: &File, name: &OsStr, levels: usize) -> io::Result<()> {
        let flags = OFlags::RDONLY | OFlags::NOFOLLOW | OFlags::NONBLOCK | OFlags::CLOEXEC;
        let entry = match openat(directory, name, flags, Mode::empty()) {
            // The entry is gone, a symbolic link or a socket.
            Err(Errno::NOENT | Errno::LOOP | Errno::NXIO) => return Ok(()),
            opened => File::from(opened?),
        };
        let found = entry.metadata()?;
        // A file with a second name may be any file of this disk.
        let is_plain = found.is_dir() || found.is_file() && found.nlink() == 1;
        if is_plain && found.uid() == 0 && found.modified()? >= self.since {
            let owner = directory.metadata()?;
            fchown(&entry, Some(owner.uid()), Some(owner.gid()))?;
        }
        if found.is_dir() && levels > 0 { self.hand_over_entries(&entry, levels - 1) } else { Ok(()) }
    }
}

impl Drop for OwnerGuard {
    fn drop(&mut self) {
        if rustix::process::geteuid().is_root()
            && self.path.is_dir()
            && let Err(error) = self.hand_over()
        {
            Output::new(false).progress(&format!(
                "warning: cannot give the new files in {} to the owner of that directory: {error}. Correct \
                 their owner with chown before you start the node",
                self.path.display()
            ));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::fs;
    use std::os::unix::fs::{chown, symlink};

    const USER: (u32, u32) = (54_321, 54_322);

    fn owner(path: &Path) -> (u32, u32) {
        let file = path.metadata().unwrap();
        (file.uid(), file.gid())
    }

    #[test]
    #[ignore = "needs root, to give files to another user"]
    fn a_guard_hands_over_new_files_and_none_that_the_user_has_brought_in() {
        assert!(rustix::process::geteuid().is_root(), "skipped: only root can give files to another user");
        let home = tempfile::tempdir().unwrap();
        chown(home.path(), Some(USER.0), Some(USER.1)).unwrap();
        let path = |name: &str| home.path().join(name);
        let guard = OwnerGuard::new(path("data"));
        fs::create_dir_all(path("data/state")).unwrap();
        for name in ["data/state/new", "linked", "shared"] {
            fs::write(path(name), "").unwrap();
        }
        File::create(path("data/moved")).unwrap().set_modified(SystemTime::UNIX_EPOCH).unwrap();
        symlink(path("linked"), path("data/link")).unwrap();
        fs::hard_link(path("shared"), path("data/shared")).unwrap();
        drop(guard);
        assert_eq!(["data", "data/state", "data/state/new"].map(|name| owner(&path(name))), [USER; 3]);
        assert_eq!(["data/moved", "linked", "shared"].map(|name| owner(&path(name)).0), [0; 3]);
    }
}
