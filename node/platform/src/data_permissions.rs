//! Keeps a node's data from the other users of its machine.
//!
//! The permissions of `data/` protect everything inside it, whichever library or earlier release has written the files.

use crate::ownership::open_directory;
use std::fs::{self, Permissions};
use std::io;
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::Path;

/// The permissions of a file's group and of all other users.
const NOT_THE_OWNER: u32 = 0o077;

/// Leaves access to the `data/` of a node directory, and to the directories in it or linked from it, to their owner alone.
///
/// A failure only causes a warning, because a volume can belong to another user, or have no permissions at all. The node's own
/// directories on such a volume still protect their contents.
pub fn restrict_data(home: &Path) {
    let data = home.join("data");
    let Ok(owner) = home.metadata().map(|home| home.uid()) else { return };
    if restrict(&data, owner) {
        let entries = fs::read_dir(&data).into_iter().flatten().flatten();
        for entry in entries {
            restrict(&entry.path(), owner);
        }
    }
}

/// Restricts one directory. Returns `false` if there is none that this process should change.
fn restrict(path: &Path, home_owner: u32) -> bool {
    let restricted = || -> io::Result<bool> {
        let Ok(directory) = open_directory(path) else { return Ok(false) };
        let found = directory.metadata()?;
        // A compromised node could make root follow a link to a directory of the system.
        if rustix::process::geteuid().is_root() && found.uid() != home_owner {
            return Ok(false);
        }
        if found.mode() & NOT_THE_OWNER != 0 {
            directory.set_permissions(Permissions::from_mode(found.mode() & !NOT_THE_OWNER))?;
        }
        Ok(true)
    };
    restricted().unwrap_or_else(|error| {
        tracing::warn!(
            %error, path = %path.display(),
            "cannot keep other users from reading the node's data. Make the node's user the owner of this directory"
        );
        true
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::os::unix::fs::{chown, symlink};
    use tempfile::TempDir;

    /// Creates a node directory whose `data/state` links to `disk`. Every user can read both directories.
    fn open_home() -> TempDir {
        let home = tempfile::tempdir().unwrap();
        for name in ["data", "disk"] {
            fs::create_dir(home.path().join(name)).unwrap();
            fs::set_permissions(home.path().join(name), Permissions::from_mode(0o775)).unwrap();
        }
        symlink("../disk", home.path().join("data/state")).unwrap();
        home
    }

    fn modes(home: &TempDir) -> [u32; 2] {
        ["data", "disk"].map(|name| home.path().join(name).metadata().unwrap().mode() & 0o777)
    }

    #[test]
    fn existing_data_and_a_linked_disk_are_closed_to_other_users() {
        let home = open_home();
        restrict_data(home.path());
        assert_eq!(modes(&home), [0o700, 0o700]);
    }

    #[test]
    fn a_directory_in_data_protects_itself() {
        let home = open_home();
        let journal = home.path().join("data/journal");
        fs::create_dir(&journal).unwrap();
        fs::set_permissions(&journal, Permissions::from_mode(0o755)).unwrap();
        restrict_data(home.path());
        assert_eq!(journal.metadata().unwrap().mode() & 0o777, 0o700);
    }

    #[test]
    #[ignore = "needs root, to give files to another user"]
    fn root_follows_no_link_to_a_directory_of_another_user() {
        assert!(rustix::process::geteuid().is_root(), "skipped: only root can give files to another user");
        let home = open_home();
        for name in [".", "data"] {
            chown(home.path().join(name), Some(54_321), None).unwrap();
        }
        restrict_data(home.path());
        assert_eq!(modes(&home), [0o700, 0o775]);
    }
}
