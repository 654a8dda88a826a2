//! Bounded reads and atomic writes of the files that users provide or ask for.
//!
//! Readers accept the text encodings that common editors produce. Writers never overwrite an unrelated file,
//! and leave no partial file if they fail. Only its owner can read a command's new output file, unless it is a
//! genesis document.

use crate::error::{ErrorContext, PlatformError};
use crate::ownership;
use quorate_genesis::Genesis;
use quorate_input::{FileKind, json};
use quorate_journal::FsDisk;
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::fs::{File, OpenOptions};
use std::io::{ErrorKind, Write};
use std::path::Path;
use tempfile::NamedTempFile;

pub use crate::leftovers::temporary_file_in;

/// Reads a file within the limits of its kind.
///
/// # Errors
/// Fails if the file cannot be read or is too long.
pub fn read_bytes(path: &Path, kind: FileKind) -> Result<Vec<u8>, PlatformError> {
    File::open(path).and_then(|file| kind.read_bytes(&file)).map_err(PlatformError::file("read", path))
}

/// Reads a text file within the limits of its kind.
///
/// # Errors
/// Fails if the file cannot be read, is too long or is not text.
pub fn read_as(path: &Path, kind: FileKind) -> Result<String, PlatformError> {
    File::open(path).and_then(|file| kind.read_text(&file)).map_err(PlatformError::file("read", path))
}

/// Reads a text file as [`read_as`] does, and returns `None` if it does not exist.
///
/// # Errors
/// As [`read_as`].
pub fn read_optional(path: &Path, kind: FileKind) -> Result<Option<String>, PlatformError> {
    match read_as(path, kind) {
        Err(PlatformError::File { source, .. }) if source.kind() == ErrorKind::NotFound => Ok(None),
        read => read.map(Some),
    }
}

/// Reads a text file that the program wrote itself. For a file that users provide, use [`read_as`].
///
/// # Errors
/// As [`read_as`].
pub fn read_text(path: &Path) -> Result<String, PlatformError> {
    read_as(path, FileKind::OTHER)
}

/// Reads a text file as [`read_text`] does, and returns `None` if it does not exist.
///
/// # Errors
/// As [`read_as`].
pub fn read_optional_text(path: &Path) -> Result<Option<String>, PlatformError> {
    read_optional(path, FileKind::OTHER)
}

/// Reads a file that holds a JSON object, with the strict rules of [`json::parse`].
///
/// # Errors
/// The error names the file, the field, the line and the cause.
pub fn read_json<T: DeserializeOwned + Serialize>(path: &Path, kind: FileKind) -> Result<T, PlatformError> {
    json::parse(&read_as(path, kind)?, kind).map_err(|error| PlatformError::in_file(path, error))
}

/// Returns the directory that contains a file, which is `.` for a bare file name.
pub fn parent_directory(path: &Path) -> &Path {
    path.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."))
}

/// Removes a file. It is no error if the file does not exist.
pub fn remove_if_present(path: &Path) -> std::io::Result<()> {
    std::fs::remove_file(path)
        .or_else(|error| if error.kind() == ErrorKind::NotFound { Ok(()) } else { Err(error) })
}

/// Makes the name of a new file durable, if its directory can be synced.
pub fn sync_parent_directory(path: &Path) -> std::io::Result<()> {
    FsDisk.sync_dir_if_possible(parent_directory(path))
}

/// Atomically and durably gives a temporary file its name. Fails with [`ErrorKind::AlreadyExists`] if the name is taken.
pub(crate) fn persist_new(file: NamedTempFile, path: &Path) -> std::io::Result<()> {
    file.as_file().sync_all()?;
    file.persist_noclobber(path)?;
    sync_parent_directory(path)
}

/// Atomically and durably creates a file. Fails with [`ErrorKind::AlreadyExists`] if the name is taken.
pub fn create(path: &Path, mode: u32, bytes: &[u8]) -> std::io::Result<()> {
    let mut file = temporary_file_in(parent_directory(path), mode)?;
    file.write_all(bytes)?;
    persist_new(file, path)
}

/// Atomically and durably replaces a file that this program owns. Its permissions and any symbolic link to it
/// are preserved, and so are its owner and group as far as the user may set them. A file that root creates goes to
/// the owner of its directory.
pub fn replace(path: &Path, bytes: &[u8]) -> Result<(), PlatformError> {
    // Replace the target of a symbolic link, and not the link itself.
    let place = path.canonicalize().unwrap_or_else(|_| path.to_owned());
    let write = || {
        let directory = ownership::open_directory(parent_directory(&place))?;
        let mut file =
            temporary_file_in(parent_directory(&place), if place.exists() { 0o600 } else { 0o644 })?;
        ownership::inherit(&file, &directory, place.file_name().unwrap_or_default())?;
        file.write_all(bytes)?;
        file.as_file().sync_all()?;
        file.persist(&place)?;
        directory.sync_all()
    };
    write().map_err(PlatformError::file("write", path))
}

/// Checks that a command may write its output file. An existing file may be overwritten only if it is empty or if
/// `is_older` recognises its content as earlier output of the same kind.
///
/// # Errors
/// Returns [`PlatformError::OutputExists`] for any other existing file.
pub fn check_output_path(path: &Path, is_older: impl FnOnce(&str) -> bool) -> Result<(), PlatformError> {
    let has_content = path.metadata().is_ok_and(|there| there.is_file() && there.len() > 0);
    if !has_content || read_text(path).is_ok_and(|text| is_older(&text)) {
        Ok(())
    } else {
        Err(PlatformError::OutputExists(path.to_owned()))
    }
}

/// Writes the output file of a command (`--out`), which may also be a pipe or a terminal. A new file is for its
/// owner alone, and an existing one keeps its permissions.
///
/// # Errors
/// As [`check_output_path`], and fails if the file cannot be written.
pub fn write_output(
    path: &Path,
    bytes: &[u8],
    is_older: impl FnOnce(&str) -> bool,
) -> Result<(), PlatformError> {
    check_output_path(path, is_older)?;
    write_checked(path, 0o600, bytes)
}

/// Writes an output file that has passed [`check_output_path`]. `mode` applies if the file is new.
fn write_checked(path: &Path, mode: u32, bytes: &[u8]) -> Result<(), PlatformError> {
    let failed = |error| PlatformError::file("write", path)(error);
    match path.metadata() {
        Ok(there) if there.is_file() => replace(path, bytes),
        // A pipe, or a terminal.
        Ok(_) => {
            let file = OpenOptions::new().write(true).open(path);
            file.and_then(|mut file| file.write_all(bytes)).map_err(failed)
        }
        Err(_) => create(path, mode, bytes).map_err(|error| match error.kind() {
            ErrorKind::AlreadyExists => PlatformError::OutputExists(path.to_owned()),
            _ => failed(error),
        }),
    }
}

/// Writes a genesis document, which every user may read. It never overwrites a file that has content.
pub fn write_genesis(genesis: &Genesis, path: &Path) -> Result<(), PlatformError> {
    let json = genesis.to_json().map_err(|error| PlatformError::in_file(path, error))?;
    check_output_path(path, |_| false)?;
    write_checked(path, 0o644, json.as_bytes())
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::fs::{self, Permissions};
    use std::os::unix::fs::{MetadataExt, PermissionsExt, chown};

    #[test]
    fn what_is_there_stays() {
        let folder = tempfile::tempdir().unwrap();
        let place = |name: &str| folder.path().join(name);
        fs::write(place("key.json"), "secret").unwrap();
        fs::write(place("out.new"), "mine").unwrap();
        write_output(&place("out"), b"first", |_| true).unwrap();
        for (name, is_older) in [("key.json", false), ("out", false)] {
            let error = write_output(&place(name), b"new", |_| is_older).unwrap_err().to_string();
            assert!(error.contains(name) && error.contains("already exists"), "{error}");
        }
        assert_eq!(place("out").metadata().unwrap().mode() & 0o777, 0o600);
        write_output(&place("out"), b"second", |text| text == "first").unwrap();
        let read = |name: &str| fs::read_to_string(place(name)).unwrap();
        assert_eq!(
            (read("key.json"), read("out.new"), read("out")),
            ("secret".into(), "mine".into(), "second".into())
        );
        assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 3, "nothing is left over");
        write_output(Path::new("/dev/null"), b"for nobody", |_| false).unwrap();
        assert!(!Path::new("/dev/null").is_file());
    }

    #[test]
    fn creating_a_file_neither_overwrites_one_nor_leaves_a_partial_one() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("genesis.json");
        create(&path, 0o600, b"first").unwrap();
        assert_eq!(create(&path, 0o600, b"second").unwrap_err().kind(), ErrorKind::AlreadyExists);
        assert_eq!(fs::read_to_string(&path).unwrap(), "first");
        assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 1);
    }

    #[test]
    fn an_empty_file_is_a_place_to_write_to() {
        let file = NamedTempFile::new().unwrap();
        write_output(file.path(), b"first", |_| false).unwrap();
        assert!(write_output(file.path(), b"second", |_| false).is_err());
        assert_eq!(fs::read_to_string(file.path()).unwrap(), "first");
    }

    #[test]
    fn a_file_that_is_replaced_keeps_its_link_and_its_mode() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("file");
        let link = folder.path().join("link");
        fs::write(&file, "old").unwrap();
        fs::set_permissions(&file, Permissions::from_mode(0o660)).unwrap();
        std::os::unix::fs::symlink(&file, &link).unwrap();
        replace(&link, b"new").unwrap();
        assert_eq!(fs::read_to_string(&file).unwrap(), "new");
        assert_eq!(file.metadata().unwrap().permissions().mode() & 0o777, 0o660, "whatever the umask is");
        assert!(link.is_symlink());
    }

    #[test]
    #[ignore = "needs root, to give files to another user"]
    fn root_keeps_the_owner_of_a_file_and_gives_a_new_one_to_the_owner_of_its_directory() {
        assert!(rustix::process::geteuid().is_root(), "skipped: only root can give files to another user");
        let home = tempfile::tempdir().unwrap();
        let path = home.path().join("tokens.toml");
        let owner = || path.metadata().map(|file| (file.uid(), file.gid())).unwrap();
        chown(home.path(), Some(5), Some(6)).unwrap();
        replace(&path, b"new").unwrap();
        assert_eq!(owner(), (5, 6));
        for (user, group) in [(0, 6), (7, 8)] {
            chown(&path, Some(user), Some(group)).unwrap();
            replace(&path, b"newer").unwrap();
            assert_eq!(owner(), (user, group));
        }
    }
}
