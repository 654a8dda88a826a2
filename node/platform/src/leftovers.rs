//! Temporary files and directories that the next run removes if their process was killed.
//!
//! Their names end with `.quorate-tmp`, and the process that uses one holds a lock on it. The kernel releases
//! the lock however the process ends, so such an entry without a lock is abandoned. On a file system without
//! locks, nothing is removed.

use rustix::fs::OFlags;
use std::fs::{self, DirEntry, File, Permissions, TryLockError};
use std::io::{self, ErrorKind};
use std::os::unix::fs::{OpenOptionsExt, PermissionsExt};
use std::path::Path;
use tempfile::{Builder, NamedTempFile, TempDir};

const SUFFIX: &str = ".quorate-tmp";
/// How often an entry is created. Another process may remove a new one before it is locked.
const ATTEMPTS: usize = 4;

/// Removes the abandoned temporary files and directories in `directory`, as far as possible.
pub fn remove_abandoned(directory: &Path) {
    for entry in fs::read_dir(directory).into_iter().flatten().flatten() {
        if entry.file_name().as_encoded_bytes().ends_with(SUFFIX.as_bytes()) {
            // The entry may be in use, or belong to another user.
            let _ = remove_if_unlocked(&entry);
        }
    }
}

fn remove_if_unlocked(entry: &DirEntry) -> io::Result<()> {
    let path = entry.path();
    let kind = entry.file_type()?;
    let flags = (OFlags::NOFOLLOW | OFlags::NONBLOCK).bits().cast_signed();
    // NFS locks only files that are open for writing.
    let opened = File::options().read(true).write(kind.is_file()).custom_flags(flags).open(&path)?;
    opened.try_lock()?;
    if kind.is_dir() { fs::remove_dir_all(path) } else { fs::remove_file(path) }
}

/// Creates a hidden temporary file in `parent`, which stays locked while it is open. The file is deleted unless the
/// caller persists it. If the process is killed, the next call for that directory deletes it.
pub fn temporary_file_in(parent: &Path, mode: u32) -> io::Result<NamedTempFile> {
    create(parent, || {
        let file = builder(".", mode).tempfile_in(parent)?;
        lock(file.as_file(), file.path())?;
        Ok(file)
    })
}

/// Creates a private temporary directory in `parent` whose name starts with `prefix`, after removing the
/// abandoned entries there. Keep the returned file open while the directory is in use, because it holds the lock.
///
/// # Errors
/// Fails if the directory cannot be created.
pub fn directory(parent: &Path, prefix: &str) -> io::Result<(TempDir, File)> {
    create(parent, || {
        let directory = builder(prefix, 0o700).tempdir_in(parent)?;
        let opened = File::open(directory.path())?;
        lock(&opened, directory.path())?;
        Ok((directory, opened))
    })
}

fn create<T>(parent: &Path, attempt: impl Fn() -> io::Result<T>) -> io::Result<T> {
    remove_abandoned(parent);
    (1..ATTEMPTS).fold(attempt(), |created, _| created.or_else(|_| attempt()))
}

fn builder(prefix: &str, mode: u32) -> Builder<'_, 'static> {
    let mut builder = Builder::new();
    builder.prefix(prefix).suffix(SUFFIX).permissions(Permissions::from_mode(mode));
    builder
}

/// Locks a new entry. Fails if another process has already taken it for abandoned.
fn lock(opened: &File, path: &Path) -> io::Result<()> {
    match opened.try_lock() {
        Err(TryLockError::WouldBlock) => Err(ErrorKind::WouldBlock.into()),
        Ok(()) | Err(TryLockError::Error(_)) => path.symlink_metadata().map(drop),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_abandoned_entries_are_removed() {
        let place = tempfile::tempdir().unwrap();
        let parent = place.path();
        let foreign = parent.join("restoring-monday");
        fs::create_dir(&foreign).unwrap();
        fs::write(foreign.join("ledger"), "mine").unwrap();
        std::os::unix::fs::symlink(&foreign, parent.join("link.quorate-tmp")).unwrap();
        let used_file = temporary_file_in(parent, 0o600).unwrap();
        let (used_directory, _lock) = directory(parent, "restoring-").unwrap();

        let abandoned_directory = directory(parent, "restoring-").unwrap().0.keep();
        fs::write(abandoned_directory.join("ledger"), "half").unwrap();
        let abandoned_file = temporary_file_in(parent, 0o600).unwrap().keep().unwrap().1;
        assert!(!abandoned_directory.exists() && abandoned_file.exists());
        remove_abandoned(parent);
        assert!(!abandoned_file.exists());
        assert!(used_file.path().exists() && used_directory.path().exists());
        assert!(foreign.join("ledger").exists());
    }
}
