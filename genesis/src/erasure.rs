//! Overwrites and removes files that hold secrets, including files that their owner has made read-only.

use crate::error::GenesisError;
use crate::files::sync_parent;
use std::fs::{self, File, OpenOptions, Permissions};
use std::io::{self, ErrorKind, Read};
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

/// The number of bytes that are overwritten. No key file is this long, and a planted sparse file must not fill the disk.
const OVERWRITTEN_BYTES: u64 = 64 * 1024;

/// A secret's file that is open for overwriting. It can still be overwritten after it was renamed or replaced.
#[derive(Debug)]
pub struct SecretFile(File);

impl SecretFile {
    /// Opens the file. If its mode forbids writing, as 0400 does, the owner is given write permission first.
    ///
    /// # Errors
    /// Fails if the file is missing, is on a read-only file system, or is read-only and belongs to another user.
    pub fn open(path: &Path) -> io::Result<Self> {
        let open = || OpenOptions::new().write(true).open(path).map(Self);
        match open() {
            Err(error) if error.kind() == ErrorKind::PermissionDenied => {
                fs::set_permissions(path, Permissions::from_mode(0o600))?;
                open()
            }
            opened => opened,
        }
    }

    /// Durably replaces the content with spaces, up to the first 64 KiB.
    ///
    /// # Errors
    /// Fails if the file cannot be written or synced.
    pub fn overwrite(mut self) -> io::Result<()> {
        let length = self.0.metadata()?.len().min(OVERWRITTEN_BYTES);
        io::copy(&mut io::repeat(b' ').take(length), &mut self.0)?;
        self.0.sync_all()
    }

    /// Overwrites a file and removes it. A missing file is no error.
    ///
    /// # Errors
    /// Fails like [`Self::open`] and [`Self::overwrite`]. A file that could not be overwritten is not
    /// removed.
    pub fn erase(path: &Path) -> Result<(), GenesisError> {
        overwrite(path)?;
        match fs::remove_file(path) {
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
            Err(error) => Err(GenesisError::file("erase", path)(error)),
            Ok(()) => sync_parent(path),
        }
    }
}

/// Overwrites a file if it exists, and keeps its name.
pub(crate) fn overwrite(path: &Path) -> Result<(), GenesisError> {
    match SecretFile::open(path).and_then(SecretFile::overwrite) {
        Err(error) if error.kind() != ErrorKind::NotFound => Err(GenesisError::file("erase", path)(error)),
        _ => Ok(()),
    }
}

/// Checks that a file could be overwritten and renamed, without changing its content or mode.
pub(crate) fn check_erasable(path: &Path) -> Result<(), GenesisError> {
    let check = || {
        match OpenOptions::new().write(true).open(path) {
            // Setting the same mode again fails exactly where making the file writable would.
            Err(error) if error.kind() == ErrorKind::PermissionDenied => {
                fs::set_permissions(path, path.metadata()?.permissions())?;
            }
            opened => drop(opened?),
        }
        // Renaming a file to its own name changes nothing, but fails in a read-only file system.
        fs::rename(path, path)
    };
    check().map_err(GenesisError::file("erase", path))
}

#[cfg(test)]
mod tests {
    use crate::{HotKeys, KeyKind};
    use std::fs::{self, Permissions};
    use std::os::unix::fs::{MetadataExt, PermissionsExt};
    use std::os::unix::process::CommandExt;
    use std::process::Command;

    #[test]
    fn r46_read_only_keys_are_overwritten_and_removed() {
        let home = tempfile::tempdir().unwrap();
        // Root may write whatever the mode is, so the test runs itself again as another user.
        if home.path().metadata().unwrap().uid() == 0 {
            let program = home.path().join("test");
            fs::set_permissions(home.path(), Permissions::from_mode(0o777)).unwrap();
            assert!(
                Command::new("cp")
                    .arg(std::env::current_exe().unwrap())
                    .arg(&program)
                    .status()
                    .unwrap()
                    .success()
            );
            let mut again = Command::new(program);
            again.arg("r46_read_only_keys").env("TMPDIR", home.path()).uid(65_534).gid(65_534);
            let output = String::from_utf8(again.output().unwrap().stdout).unwrap();
            return assert!(output.contains("1 passed"), "{output}");
        }
        let [old, _] = [(); 2].map(|()| HotKeys::make(home.path()).unwrap());
        let links = [KeyKind::Consensus, KeyKind::Network].map(|kind| {
            let link = home.path().join(kind.to_string());
            fs::hard_link(old.files().path(kind), &link).unwrap();
            fs::set_permissions(&link, Permissions::from_mode(0o400)).unwrap();
            link
        });
        old.files().check_erasable().unwrap();
        old.erase().unwrap();
        assert_eq!(fs::read_dir(home.path().join("keys")).unwrap().count(), 2);
        for link in links {
            assert_eq!(fs::read_to_string(link).unwrap().trim(), "");
        }
    }
}
