//! The user and root directory with which the node and the maintenance processes run.

use crate::clean_copies::{Directory, PROGRAM};
use crate::error::SupervisorError;
use quorate_platform::ErrorContext;
use rustix::process::geteuid;
use std::ffi::OsStr;
use std::fs::{self, Permissions};
use std::os::unix::fs::{MetadataExt, PermissionsExt, chown};
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::str::FromStr;

/// How those variables begin that the node inherits. The rest may be what the signing command needs.
const INHERITED: [&str; 7] = ["QUORATE_", "MIMALLOC_", "OTEL_", "RUST_", "LD_", "PATH", "TZ"];
/// The program that starts a node in a fresh root folder.
pub(crate) const SANDBOX: &str = "bwrap";
/// The supervisor's own among them.
const WITHHELD: [&str; 2] = ["QUORATE_TOKEN", "QUORATE_VIA_TOKEN"];
/// Where the node's folder and the clean copies are in a fresh root folder.
const INSIDE: [&str; 2] = ["/quorate/home", "/quorate/clean"];
/// What a fresh root folder does not take from the operator's.
const NOT_TAKEN: [&str; 6] = ["dev", "proc", "quorate", "run", "sys", "tmp"];

/// A user and group id, parsed from a user name or from `UID:GID`.
#[derive(Clone, Copy, Debug)]
pub struct User {
    id: u32,
    group: u32,
}

impl FromStr for User {
    type Err = String;

    /// A name, or `UID:GID`.
    fn from_str(text: &str) -> Result<Self, String> {
        let ask =
            |what| String::from_utf8(Command::new("id").args([what, "--", text]).output().ok()?.stdout).ok();
        let numbers = match text.split_once(':') {
            Some((id, group)) => Some((id.to_owned(), group.to_owned())),
            None => ask("-u").zip(ask("-g")),
        };
        let user = numbers.and_then(|(id, group)| {
            Some(Self { id: id.trim().parse().ok()?, group: group.trim().parse().ok()? })
        });
        user.ok_or_else(|| "there is no such user; give a name, or UID:GID".to_owned())
    }
}

impl User {
    /// The first thing on a path that this user could change or replace.
    fn reaches(self, path: &Path) -> Option<&Path> {
        const STICKY: u32 = 0o1000;
        path.ancestors().find(|part| {
            part.metadata().is_ok_and(|file| {
                let writes = if file.gid() == self.group { 0o020 } else { 0o002 };
                file.uid() == self.id
                    || file.mode() & writes != 0 && (file.mode() & STICKY == 0 || *part == path)
            })
        })
    }
}

/// The home directory, user and root directory of a supervised node.
#[derive(Debug)]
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

    fn other_user(&self) -> Option<User> {
        self.user.filter(|user| user.id != 0 && user.id != geteuid().as_raw())
    }

    /// Whether the node has fewer rights than the supervisor.
    pub(crate) fn is_apart(&self) -> bool {
        self.other_user().is_some()
    }

    /// Gives the node read access to the clean copies. Fails if it could write them or the supervisor's program.
    pub fn prepare(&self, folder: &Directory) -> Result<(), SupervisorError> {
        let refuse = |why: String| Err(SupervisorError::Invalid(why));
        let owner = self.home.metadata().map_err(SupervisorError::file("look at", &self.home))?.uid();
        if self.root.is_some() && Command::new(SANDBOX).arg("--version").output().is_err() {
            return refuse("--root needs the program bwrap (Debian: apt-get install bubblewrap)".to_owned());
        }
        let user = match (self.other_user(), geteuid().is_root()) {
            (Some(user), true) => user,
            (Some(_), false) => return refuse("only root can start the node as another user".to_owned()),
            (None, true) if owner != 0 => {
                return refuse(format!(
                    "{} belongs to user {owner}: name that one with --user",
                    self.home.display()
                ));
            }
            (None, _) => return Ok(()),
        };
        for (path, mode) in [(folder.path(), 0o710), (&folder.clean(), 0o750)] {
            let shared = chown(path, None, Some(user.group))
                .and_then(|()| fs::set_permissions(path, Permissions::from_mode(mode)));
            shared.map_err(SupervisorError::file("share", path))?;
        }
        let own = std::env::current_exe().map_err(SupervisorError::system("cannot find this program"))?;
        match [folder.clean(), own].iter().find_map(|path| user.reaches(path)) {
            Some(part) => refuse(format!(
                "the node's user can write {}, and so could replace the supervisor or its copies: put both where only root writes",
                part.display()
            )),
            None => Ok(()),
        }
    }

    /// A call of the clean program, which is told where the node's folder and the copies are.
    pub(crate) fn command(
        &self,
        folder: &Directory,
        arguments: &[impl AsRef<OsStr>],
    ) -> Result<Command, SupervisorError> {
        let (mut command, [home, clean]) = match &self.root {
            Some(root) => (
                self.in_fresh(root, folder).map_err(SupervisorError::file("list", root))?,
                INSIDE.map(PathBuf::from),
            ),
            None => (Command::new(folder.clean().join(PROGRAM)), [self.home.clone(), folder.clean()]),
        };
        command.args(arguments).arg("--home").arg(home).arg("--clean").arg(clean);
        let is_inherited =
            |name: &str| INHERITED.iter().any(|start| name.starts_with(start)) && !WITHHELD.contains(&name);
        command
            .env_clear()
            .envs(std::env::vars_os().filter(|(name, _)| name.to_str().is_some_and(is_inherited)));
        if let Some(user) = self.other_user() {
            command.uid(user.id).gid(user.group);
        }
        // Ctrl-C goes to the terminal's whole group; the supervisor alone decides when the node stops.
        command.current_dir("/").process_group(0);
        Ok(command)
    }

    /// Nothing can be written there but the node's folder, and `/tmp`, which goes with the process.
    fn in_fresh(&self, root: &Path, folder: &Directory) -> std::io::Result<Command> {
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
        // Where systemd resolves names, the file that says how is a link into /run.
        if let Some(names) =
            root.join("etc/resolv.conf").canonicalize().ok().filter(|path| path.starts_with("/run"))
        {
            command.arg("--ro-bind").args([&names, &names]);
        }
        let [home, clean] = INSIDE;
        command.arg("--bind").arg(&self.home).arg(home).arg("--ro-bind").arg(folder.clean()).arg(clean);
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
        let (inner, stranger) = (place.path().join("inner"), "54321:54321".parse::<User>().unwrap());
        Directory::make(&inner).unwrap();
        for (mode, is_reached) in [(0o755, false), (0o1777, false), (0o757, true)] {
            fs::set_permissions(place.path(), Permissions::from_mode(mode)).unwrap();
            assert_eq!(stranger.reaches(&inner), is_reached.then(|| place.path()));
        }
        assert_eq!(User { id: geteuid().as_raw(), ..stranger }.reaches(&inner), Some(&*inner));
        assert!("root".parse::<User>().unwrap().id == 0 && "no such user".parse::<User>().is_err());
    }
}
