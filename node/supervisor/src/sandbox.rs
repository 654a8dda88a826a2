//! The operating system user and the root directory with which the supervised node and the maintenance
//! processes run.

use crate::clean_copies::{Directory, PROGRAM};
use crate::error::SupervisorError;
use crate::launcher::{self, User};
use quorate_platform::ErrorContext;
use rustix::process::geteuid;
use serde::{Deserialize, Serialize};
use std::ffi::OsStr;
use std::fs::{self, Permissions};
use std::os::fd::AsRawFd;
use std::os::unix::fs::{MetadataExt, PermissionsExt, chown};
use std::path::{Path, PathBuf};
use std::process::Command;

/// The prefixes of the environment variables that the node inherits. Other variables are withheld, because
/// they may hold what the signing command needs.
const INHERITED: [&str; 8] =
    ["QUORATE_", "MIMALLOC_", "OTEL_", "RUST_", "LD_", "LLVM_PROFILE_FILE", "PATH", "TZ"];
/// The program that runs a node in a sandbox with a fresh root directory.
const SANDBOX: &str = "bwrap";
/// The supervisor's own environment variables, which the node does not inherit although their prefix matches.
const WITHHELD: [&str; 7] = [
    "QUORATE_PASSPHRASE",
    "QUORATE_PASSPHRASE_FILE",
    "QUORATE_PIN",
    "QUORATE_PIN_FILE",
    "QUORATE_TOKEN",
    "QUORATE_VAULT_TOKEN",
    "QUORATE_VIA_TOKEN",
];
/// The paths of the node's home directory and of the trusted copies of its program and configuration inside
/// the sandbox.
const INSIDE: [&str; 2] = ["/quorate/home", "/quorate/clean"];
/// The top-level directories that the sandbox does not take from the operator's root directory.
const NOT_TAKEN: [&str; 6] = ["dev", "proc", "quorate", "run", "sys", "tmp"];

impl User {
    /// Returns the first component of a path that this user could change or replace.
    fn reaches(self, path: &Path) -> Option<&Path> {
        const STICKY: u32 = 0o1000;
        path.ancestors().find(|part| {
            part.metadata().is_ok_and(|file| {
                // The write permission of the group or of others. In a sticky directory, it cannot replace entries.
                let writes = if file.gid() == self.group { 0o020 } else { 0o002 };
                file.uid() == self.id
                    || file.mode() & writes != 0 && (file.mode() & STICKY == 0 || *part == path)
            })
        })
    }
}

/// The home directory, user and root directory of a supervised node.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Sandbox {
    pub(crate) home: PathBuf,
    pub(crate) user: Option<User>,
    pub(crate) root: Option<PathBuf>,
}

impl Sandbox {
    /// Describes a node with the home directory `home`, which runs as `user` in a read-only copy of `root` if those are given.
    /// Both paths must be canonical.
    pub const fn new(home: PathBuf, user: Option<User>, root: Option<PathBuf>) -> Self {
        Self { home, user, root }
    }

    /// Describes a node that runs as the owner of its home directory.
    pub(crate) fn of_owner(home: PathBuf) -> Result<Self, SupervisorError> {
        let owner = home.metadata().map_err(SupervisorError::file("read the metadata of", &home))?;
        Ok(Self::new(home, Some(User { id: owner.uid(), group: owner.gid() }), None))
    }

    /// Returns the path on the host of a file that the node's settings name.
    pub(crate) fn host_path(&self, named: &Path) -> PathBuf {
        match (&self.root, named.strip_prefix(INSIDE[0]), named.strip_prefix("/")) {
            (Some(_), Ok(in_home), _) => self.home.join(in_home),
            (Some(root), _, Ok(in_root)) => root.join(in_root),
            _ => self.home.join(named),
        }
    }

    /// Returns whether the node could change or replace a file, or any link on the way to it.
    pub(crate) fn can_write(&self, path: &Path) -> bool {
        /// The number of symbolic links that Linux follows in one path.
        const LINKS: usize = 40;
        let Some(user) = self.other_user() else { return true };
        let follow = |link: &PathBuf| Some(link.parent()?.join(link.read_link().ok()?));
        let mut steps = std::iter::successors(Some(path.to_owned()), follow).take(LINKS);
        steps.any(|step| {
            let resolved = step.ancestors().filter_map(|part| part.canonicalize().ok());
            resolved.chain([step.clone()]).any(|part| user.reaches(&part).is_some())
        })
    }

    /// Returns whether a node with fewer privileges than the supervisor could change or replace a file.
    pub(crate) fn exposes(&self, path: &Path) -> bool {
        // The ancestors of a relative path would end at the working directory.
        self.has_fewer_privileges() && std::path::absolute(path).map_or(true, |path| self.can_write(&path))
    }

    /// Returns whether the owners and modes of an open file and its directories let the node read it.
    pub(crate) fn can_read(&self, file: &fs::File) -> std::io::Result<bool> {
        let Some(user) = self.other_user() else { return Ok(true) };
        let allows = |entry: fs::Metadata, bit: u32| {
            // `bit` is a permission of others (4 to read, 1 to search), and the group's is three bits higher.
            let bit = if entry.gid() == user.group { bit << 3 } else { bit };
            entry.uid() == user.id || entry.mode() & bit != 0
        };
        // The path by which the file was opened may lead elsewhere by now.
        let path = fs::read_link(format!("/proc/self/fd/{}", file.as_raw_fd()))?;
        let mut directories = path.ancestors().skip(1);
        Ok(allows(file.metadata()?, 0o4)
            && directories.all(|directory| directory.metadata().is_ok_and(|entry| allows(entry, 0o1))))
    }

    /// Sets the mode of one of the supervisor's files, and gives it the node's group.
    pub(crate) fn share(&self, path: &Path, mode: u32) -> Result<(), SupervisorError> {
        let shared = match self.other_user() {
            Some(user) => chown(path, None, Some(user.group))
                .and_then(|()| fs::set_permissions(path, Permissions::from_mode(mode))),
            None => fs::set_permissions(path, Permissions::from_mode(mode & 0o700)),
        };
        shared.map_err(SupervisorError::file("set the group and permissions of", path))
    }

    fn other_user(&self) -> Option<User> {
        self.user.filter(|user| user.id != 0 && user.id != geteuid().as_raw())
    }

    /// Checks whether the node runs with fewer privileges than the supervisor.
    pub(crate) fn has_fewer_privileges(&self) -> bool {
        self.other_user().is_some()
    }

    /// Gives the node read access to the trusted copies of its program and configuration. If the node runs as
    /// another user, fails if that user could write them or the supervisor's program. A node with the
    /// supervisor's own privileges is not checked.
    pub fn prepare(&self, directory: &Directory) -> Result<(), SupervisorError> {
        let refuse = |why: String| Err(SupervisorError::Invalid(why));
        let owner =
            self.home.metadata().map_err(SupervisorError::file("read the metadata of", &self.home))?.uid();
        if self.root.is_some() && Command::new(SANDBOX).arg("--version").output().is_err() {
            return refuse(
                "--root requires bubblewrap (bwrap), which was not found. On Debian, run: apt-get install \
                 bubblewrap"
                    .to_owned(),
            );
        }
        let user = match (self.other_user(), geteuid().is_root()) {
            (Some(user), true) => user,
            (Some(_), false) => {
                return refuse(
                    "only root can start the node as another user. Run the supervisor as root, or omit --user"
                    .to_owned(),
                );
            }
            (None, true) if owner != 0 => {
                return refuse(format!(
                    "the node's directory {} belongs to user {owner}, but the node would run as root. Pass \
                     that user with --user",
                    self.home.display()
                ));
            }
            (None, _) => return Ok(()),
        };
        self.share(directory.path(), 0o710)?;
        self.share(&directory.clean(), 0o750)?;
        let own = std::env::current_exe()
            .map_err(SupervisorError::system("cannot find the path of the running program"))?;
        match [directory.clean(), own].iter().find_map(|path| user.reaches(path)) {
            Some(part) => refuse(format!(
                "the node's user can write {}, so a compromised node could replace the supervisor's program \
                 or its clean copies. Move both to directories that only root can write",
                part.display()
            )),
            None => Ok(()),
        }
    }

    /// Returns a command that runs the program in the directory `copies`, with the paths of the node's home
    /// directory and of the copies as arguments.
    pub(crate) fn command(
        &self,
        copies: &Path,
        arguments: &[impl AsRef<OsStr>],
    ) -> Result<Command, SupervisorError> {
        let (mut inner, [home, clean]) = match &self.root {
            Some(root) => (
                self.sandboxed_command(root, copies).map_err(SupervisorError::file("list", root))?,
                INSIDE.map(PathBuf::from),
            ),
            None => (Command::new(copies.join(PROGRAM)), [self.home.clone(), copies.to_owned()]),
        };
        inner.args(arguments).arg("--home").arg(home).arg("--clean").arg(clean);
        let mut command = launcher::detached(&inner, self.other_user())
            .map_err(SupervisorError::system("cannot forward the node's log to the terminal"))?;
        let is_inherited =
            |name: &str| INHERITED.iter().any(|start| name.starts_with(start)) && !WITHHELD.contains(&name);
        command
            .env_clear()
            .envs(std::env::vars_os().filter(|(name, _)| name.to_str().is_some_and(is_inherited)));
        command.current_dir("/");
        Ok(command)
    }

    /// Returns a command that runs in a sandbox built from `root`. Only the node's home directory and a
    /// temporary `/tmp` are writable there.
    fn sandboxed_command(&self, root: &Path, copies: &Path) -> std::io::Result<Command> {
        let mut command = Command::new(SANDBOX);
        command.args([
            "--unshare-pid",
            "--unshare-ipc",
            "--new-session",
            "--die-with-parent",
            "--cap-drop",
            "ALL",
        ]);
        for entry in fs::read_dir(root)? {
            let entry = entry?;
            if NOT_TAKEN.iter().all(|name| entry.file_name() != *name) {
                match entry.path().read_link() {
                    Ok(target) => command.arg("--symlink").arg(target),
                    Err(_) => command.arg("--ro-bind").arg(entry.path()),
                };
                command.arg(Path::new("/").join(entry.file_name()));
            }
        }
        // With systemd-resolved, the resolver's configuration file is a link into /run.
        if let Some(names) =
            root.join("etc/resolv.conf").canonicalize().ok().filter(|path| path.starts_with("/run"))
        {
            command.arg("--ro-bind").args([&names, &names]);
        }
        // The default memory budget follows the limit of the control group.
        command.args(["--ro-bind-try", "/sys/fs/cgroup", "/sys/fs/cgroup"]);
        let [home, clean] = INSIDE;
        command.arg("--bind").arg(&self.home).arg(home).arg("--ro-bind").arg(copies).arg(clean);
        command.args(["--dev", "/dev", "--proc", "/proc", "--tmpfs", "/tmp", "--remount-ro", "/"]);
        command.arg(Path::new(clean).join(PROGRAM));
        Ok(command)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_user_reaches_what_lies_below_anything_that_it_can_write() {
        let place = tempfile::tempdir().unwrap();
        let inner = place.path().join("inner");
        let stranger = "54321:54321".parse::<User>().unwrap();
        Directory::make(&inner).unwrap();
        for (mode, is_reached) in [(0o755, false), (0o1777, false), (0o757, true)] {
            fs::set_permissions(place.path(), Permissions::from_mode(mode)).unwrap();
            assert_eq!(stranger.reaches(&inner), is_reached.then(|| place.path()));
        }
        assert_eq!(User { id: geteuid().as_raw(), ..stranger }.reaches(&inner), Some(&*inner));
        assert!("root".parse::<User>().unwrap().id == 0 && "no such user".parse::<User>().is_err());
    }
}
