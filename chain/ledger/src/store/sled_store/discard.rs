//! Deletes a store that is not open, or moves it aside. Its directory stays in place if it is a mount point or a symbolic link.

use super::files::{APPLIED, found};
use super::floor::FLOOR;
use super::rewrite::{COPY, SCRATCH};
use super::{DAMAGED, OPEN, SLED, SledStore, TREE};
use crate::store::SCRUB_POSITION;
use crate::store::run_directory::RUNS;
use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

/// The files and directories that make up a store, from its checkpoint to its database. Other entries of its directory may belong
/// to the operator.
const ENTRIES: [&str; 10] = [APPLIED, TREE, SCRUB_POSITION, RUNS, SCRATCH, COPY, DAMAGED, OPEN, FLOOR, SLED];
/// The name of a store that was moved aside, without its number.
const COPY_PREFIX: &str = "state.damaged-";

impl SledStore {
    /// Durably deletes the store in `directory`, if there is one.
    ///
    /// # Errors
    /// Fails if a file cannot be removed.
    pub fn delete(directory: &Path) -> io::Result<()> {
        // The database goes first, because it would look damaged without its checkpoint.
        for path in ENTRIES.iter().rev().map(|name| directory.join(name)) {
            let Some(entry) = found(path.symlink_metadata())? else { continue };
            if entry.is_dir() { fs::remove_dir_all(&path) } else { fs::remove_file(&path) }?;
            File::open(directory)?.sync_all()?;
        }
        Ok(())
    }

    /// Moves the store in `directory` to `state.damaged-N`, where it is kept for inspection, and returns that path. It lies beside
    /// `directory`, or in it if that is a mount point or a symbolic link.
    ///
    /// # Errors
    /// Fails if a file cannot be renamed.
    pub fn move_aside(directory: &Path) -> io::Result<PathBuf> {
        let last = Self::copies_of(directory)?.pop().map_or(0, |(number, _)| number);
        let name = format!("{COPY_PREFIX}{}", last.saturating_add(1));
        if !(directory.is_symlink() && directory.is_dir()) {
            let aside = directory.with_file_name(&name);
            match fs::rename(directory, &aside) {
                Err(error) if matches!(error.kind(), ErrorKind::ResourceBusy | ErrorKind::CrossesDevices) => {
                }
                renamed => return renamed.map(|()| aside),
            }
        }
        let aside = directory.join(name);
        fs::create_dir(&aside)?;
        // The checkpoint goes first, so that a crash leaves no store that looks complete.
        for name in ENTRIES {
            found(fs::rename(directory.join(name), aside.join(name)))?;
            File::open(directory)?.sync_all()?;
        }
        File::open(&aside)?.sync_all()?;
        Ok(aside)
    }

    /// Returns the number and the path of each store that was moved aside from `directory`, the oldest first.
    pub(crate) fn copies_of(directory: &Path) -> io::Result<Vec<(u64, PathBuf)>> {
        let mut copies = Vec::new();
        for place in directory.parent().into_iter().chain([directory]).filter(|place| place.is_dir()) {
            for entry in fs::read_dir(place)? {
                let entry = entry?;
                let number =
                    entry.file_name().to_str().and_then(|name| name.strip_prefix(COPY_PREFIX)?.parse().ok());
                copies.extend(number.map(|number| (number, entry.path())));
            }
        }
        copies.sort_unstable();
        Ok(copies)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_store_behind_a_link_stays_on_its_disk_and_leaves_other_files_alone() {
        let data = tempfile::tempdir().unwrap();
        let disk = tempfile::tempdir().unwrap();
        let directory = data.path().join("state");
        std::os::unix::fs::symlink(disk.path(), &directory).unwrap();
        fs::create_dir(disk.path().join("lost+found")).unwrap();
        drop(SledStore::open(&directory, 1 << 20).unwrap());
        let aside = SledStore::move_aside(&directory).unwrap();
        assert_eq!(SledStore::copies_of(&directory).unwrap(), [(1, aside.clone())]);
        assert!(aside.join(SLED).is_dir() && !directory.join(SLED).exists());

        drop(SledStore::open(&directory, 1 << 20).unwrap());
        SledStore::delete(&directory).unwrap();
        let mut left: Vec<_> =
            fs::read_dir(disk.path()).unwrap().map(|entry| entry.unwrap().file_name()).collect();
        left.sort_unstable();
        assert_eq!(left, ["lost+found", "state.damaged-1"]);
        assert!(directory.is_symlink());
    }
}
