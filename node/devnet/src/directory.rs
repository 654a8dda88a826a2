//! The devnet's directory: its lock, its completeness marker, and its deletion by `--fresh`.

use crate::error::DevnetError;
use crate::topology::Plan;
use quorate_input::FileKind;
use quorate_platform::ErrorContext;
use quorate_platform::files::{read_json, remove_if_present, replace};
use std::fs::{File, OpenOptions, TryLockError};
use std::path::{Path, PathBuf};

/// The name of the file that marks a directory as a devnet's, and is locked while the devnet runs.
const LOCK: &str = "devnet.lock";
/// The name of the file that records the devnet's size and ports once all its files have been generated.
const MARKER: &str = "generated.json";

/// A devnet's directory, locked by this process.
#[derive(Debug)]
pub(crate) struct DevnetDirectory {
    /// The path as it was given on the command line.
    pub(crate) given: PathBuf,
    pub(crate) absolute: PathBuf,
    _lock: File,
}

impl DevnetDirectory {
    /// Locks the directory, and creates it if it is missing. With `fresh`, deletes all files of an earlier
    /// devnet in it.
    pub(crate) fn open(dir: &Path, fresh: bool) -> Result<Self, DevnetError> {
        std::fs::create_dir_all(dir).map_err(DevnetError::file("create the directory", dir))?;
        let lock_path = dir.join(LOCK);
        let is_devnet = lock_path.try_exists().map_err(DevnetError::file("check for", &lock_path))?;
        if !is_devnet && !entries(dir)?.is_empty() {
            return Err(DevnetError::State(format!(
                "{} is not empty and is not a devnet directory. Choose another directory with --dir",
                dir.display()
            )));
        }
        let lock = OpenOptions::new().create(true).truncate(false).write(true).open(&lock_path);
        let lock = lock.map_err(DevnetError::file("create", &lock_path))?;
        match lock.try_lock() {
            Ok(()) => {}
            Err(TryLockError::WouldBlock) => {
                return Err(DevnetError::State(format!(
                    "cannot start, because a devnet is running in {}. Stop it, or start a second one with a \
                     different --dir and --base-port",
                    dir.display()
                )));
            }
            Err(TryLockError::Error(error)) => return Err(DevnetError::file("lock", &lock_path)(error)),
        }
        let absolute = dir.canonicalize().map_err(DevnetError::file("resolve the path", dir))?;
        let directory = Self { given: dir.to_owned(), absolute, _lock: lock };
        if fresh {
            directory.clear()?;
        }
        Ok(directory)
    }

    /// Deletes the devnet's files. The completion marker goes first, so that a partly deleted directory
    /// counts as incomplete.
    fn clear(&self) -> Result<(), DevnetError> {
        let marker = self.absolute.join(MARKER);
        remove_if_present(&marker).map_err(DevnetError::file("delete", &marker))?;
        for path in entries(&self.absolute)?.into_iter().filter(|path| !path.ends_with(LOCK)) {
            let kind = path.symlink_metadata().map_err(DevnetError::file("read the metadata of", &path))?;
            let deleted =
                if kind.is_dir() { std::fs::remove_dir_all(&path) } else { std::fs::remove_file(&path) };
            deleted.map_err(DevnetError::file("delete", &path))?;
        }
        Ok(())
    }

    /// Returns the size and ports of the devnet that was generated earlier, or `None` if there is none.
    pub(crate) fn generated(&self) -> Result<Option<Plan>, DevnetError> {
        let path = self.absolute.join(MARKER);
        match path.try_exists().map_err(DevnetError::file("check for", &path))? {
            true => plan_of(&self.absolute).map(Some),
            false if entries(&self.absolute)?.iter().all(|path| path.ends_with(LOCK)) => Ok(None),
            false => Err(DevnetError::State(format!(
                "the devnet in {} is incomplete, because an earlier start was interrupted while it \
                 generated the keys and the genesis document. Start again with --fresh, which deletes the \
                 content of that directory",
                self.given.display()
            ))),
        }
    }

    /// Writes the marker file which records that all of the devnet's keys and files have been generated.
    pub(crate) fn mark_generated(&self, plan: Plan) -> Result<(), DevnetError> {
        let json = serde_json::to_vec(&plan).map_err(|error| DevnetError::State(error.to_string()))?;
        Ok(replace(&self.absolute.join(MARKER), &json)?)
    }
}

/// Reads the size and ports of the devnet in a directory, without taking its lock.
pub(crate) fn plan_of(dir: &Path) -> Result<Plan, DevnetError> {
    Ok(read_json(&dir.join(MARKER), FileKind::DEVNET)?)
}

fn entries(dir: &Path) -> Result<Vec<PathBuf>, DevnetError> {
    let entries = std::fs::read_dir(dir).map_err(DevnetError::file("list", dir))?;
    let paths = entries.map(|entry| entry.map(|entry| entry.path()));
    paths.collect::<Result<_, _>>().map_err(DevnetError::file("list", dir))
}

#[cfg(test)]
mod tests {
    use super::*;

    const PLAN: Plan =
        Plan { version: 1, validators: 1, base_port: 26600, ethereum_port: None, vault_port: None };

    #[test]
    fn a_folder_has_one_devnet_at_a_time() {
        let dir = tempfile::tempdir().unwrap();
        let directory = DevnetDirectory::open(dir.path(), false).unwrap();
        let error = DevnetDirectory::open(dir.path(), true).unwrap_err().to_string();
        assert!(error.contains("is running"), "{error}");
        drop(directory);
        assert!(DevnetDirectory::open(dir.path(), false).is_ok());
    }

    #[test]
    fn fresh_deletes_a_devnet_only() {
        let dir = tempfile::tempdir().unwrap();
        std::fs::write(dir.path().join("thesis.tex"), "precious").unwrap();
        assert!(DevnetDirectory::open(dir.path(), true).is_err());
        assert!(dir.path().join("thesis.tex").exists());
        std::fs::remove_file(dir.path().join("thesis.tex")).unwrap();
        let directory = DevnetDirectory::open(dir.path(), false).unwrap();
        directory.mark_generated(PLAN).unwrap();
        assert_eq!(directory.generated().unwrap(), Some(PLAN));
        std::fs::create_dir_all(dir.path().join("validator-0/keys")).unwrap();
        drop(directory);
        let directory = DevnetDirectory::open(dir.path(), true).unwrap();
        assert_eq!(directory.generated().unwrap(), None);
        assert_eq!(entries(dir.path()).unwrap(), [dir.path().join(LOCK)]);
    }

    #[test]
    fn a_half_written_folder_says_what_to_do() {
        let dir = tempfile::tempdir().unwrap();
        let directory = DevnetDirectory::open(dir.path(), false).unwrap();
        std::fs::create_dir_all(dir.path().join("validator-0/keys")).unwrap();
        let error = directory.generated().unwrap_err().to_string();
        assert!(error.contains("is incomplete") && error.contains("--fresh"), "{error}");
    }
}
