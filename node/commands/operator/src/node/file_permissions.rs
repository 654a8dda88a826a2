//! Keeps the other users of a machine from reading a node's secrets and from changing its configuration.
//!
//! The node corrects the files that it owns. A group's permissions stay, because Debian and Kubernetes share files that way.

use crate::error::{Error, reject};
use quorate_config::{ConfigFile, webhooks};
use quorate_platform::ErrorContext;
use rustix::fs::{OFlags, StatVfsMountFlags, statvfs};
use std::fs::{File, Metadata, Permissions};
use std::io;
use std::os::unix::fs::{MetadataExt, OpenOptionsExt, PermissionsExt};
use std::path::{Path, PathBuf};

const OTHERS_READ: u32 = 0o004;

const OTHERS_WRITE: u32 = 0o002;

/// A file with permissions that it should not have.
struct Exposed {
    path: PathBuf,
    /// The permissions to remove.
    bits: u32,
    is_own: bool,
}

impl Exposed {
    fn description(&self) -> String {
        let path = self.path.display();
        if self.bits == OTHERS_READ {
            format!("Every user of this machine can read {path}. Run `chmod o-r` on it.")
        } else {
            format!(
                "Every user of this machine can change {path}. Check its content, and run `chmod o-w` on it."
            )
        }
    }
}

fn exposed(home: &Path, settings: &ConfigFile) -> impl Iterator<Item = Exposed> {
    let named = [&settings.tls_key, &settings.signer_identity].into_iter().flatten().cloned();
    let secrets = named.chain(settings.sso.iter().filter_map(|sso| sso.secret_file()));
    let secrets = secrets.chain(["admin.token", webhooks::FILE].map(PathBuf::from));
    let trusted =
        ["config.toml", "genesis.json", "tokens.toml", "admin.token", webhooks::FILE].map(PathBuf::from);
    let trusted = trusted.into_iter().chain(settings.named_files().into_values().flatten());
    let all = secrets.map(|name| (name, OTHERS_READ)).chain(trusted.map(|name| (name, OTHERS_WRITE)));
    all.filter_map(move |(name, bits)| {
        let path = home.join(name);
        let file = path.metadata().ok().filter(|file| file.is_file() && file.mode() & bits != 0)?;
        Some(Exposed { path, bits, is_own: is_own(&file, home) })
    })
}

/// Returns whether this process may correct a file. Root corrects only the files of the node directory's owner, because a
/// compromised node could otherwise make it follow a link to a file of the system.
fn is_own(file: &Metadata, home: &Path) -> bool {
    let user = rustix::process::geteuid();
    if user.is_root() {
        home.metadata().is_ok_and(|home| home.uid() == file.uid())
    } else {
        user.as_raw() == file.uid()
    }
}

/// Removes other users' permissions from the secrets and the configuration that the node in `home` owns.
pub(crate) fn restrict(home: &Path, settings: &ConfigFile) {
    for Exposed { path, bits, .. } in exposed(home, settings).filter(|file| file.is_own) {
        if let Err(error) =
            remove_bits(&path, bits, home).map_err(Error::file("restrict the permissions of", &path))
        {
            tracing::warn!("{error}");
        }
    }
}

fn remove_bits(path: &Path, bits: u32, home: &Path) -> io::Result<()> {
    // The path may lead elsewhere by now, so the open file is checked again. Without `NONBLOCK`, opening a pipe would hang.
    let file = File::options().read(true).custom_flags(OFlags::NONBLOCK.bits().cast_signed()).open(path)?;
    let found = file.metadata()?;
    if is_own(&found, home) {
        file.set_permissions(Permissions::from_mode(found.mode() & !bits))
    } else {
        Ok(())
    }
}

/// Checks the files that [`restrict`] leaves alone because they belong to another user. A secret that every user can read is no
/// error, because Kubernetes and Docker mount secrets like that in a container that has no other user. Neither is a file on a
/// read-only mount, whose mode need not say who can change it.
///
/// # Errors
/// Fails if every user can change such a file.
pub(crate) fn check_foreign(home: &Path, settings: &ConfigFile) -> Result<(), Error> {
    let is_read_only =
        |path: &Path| statvfs(path).is_ok_and(|mount| mount.f_flag.contains(StatVfsMountFlags::RDONLY));
    exposed(home, settings)
        .find(|file| !file.is_own && file.bits == OTHERS_WRITE && !is_read_only(&file.path))
        .map_or(Ok(()), |file| reject(file.description()))
}

/// Describes each file that is open to other users, with its remedy. That includes the node's own files, because it cannot
/// correct those that systemd or a container mounts read-only.
pub(crate) fn describe(home: &Path, settings: &ConfigFile) -> Vec<String> {
    exposed(home, settings).map(|file| file.description()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::fs;

    fn home_with(files: &[(&str, u32)]) -> tempfile::TempDir {
        let home = tempfile::tempdir().unwrap();
        for (name, mode) in files {
            fs::write(home.path().join(name), "").unwrap();
            fs::set_permissions(home.path().join(name), Permissions::from_mode(*mode)).unwrap();
        }
        home
    }

    #[test]
    fn own_files_are_closed_to_other_users_and_not_to_their_group() {
        let names = ["admin.token", "tls.key", "config.toml", "crl.pem"];
        let home = home_with(&names.map(|name| (name, 0o666)));
        let mut settings = ConfigFile::default();
        settings.tls_key = Some("tls.key".into());
        settings.tls_client_crl = Some("crl.pem".into());
        check_foreign(home.path(), &settings).unwrap();
        let described = describe(home.path(), &settings).concat();
        assert!(names.iter().all(|name| described.contains(name)), "{described}");
        restrict(home.path(), &settings);
        assert_eq!(describe(home.path(), &settings), [""; 0]);
        let modes = names.map(|name| home.path().join(name).metadata().unwrap().mode() & 0o777);
        assert_eq!(modes, [0o660, 0o660, 0o664, 0o664]);
    }

    #[test]
    #[ignore = "needs root, to give files to another user"]
    fn another_users_file_is_left_alone_and_refused_if_everybody_can_change_it() {
        assert!(rustix::process::geteuid().is_root(), "skipped: only root can give files to another user");
        let check = |mode| {
            let home = home_with(&[(webhooks::FILE, mode)]);
            std::os::unix::fs::chown(home.path().join(webhooks::FILE), Some(54_321), None).unwrap();
            restrict(home.path(), &ConfigFile::default());
            check_foreign(home.path(), &ConfigFile::default()).ok()?;
            Some(describe(home.path(), &ConfigFile::default()).len())
        };
        assert_eq!([0o660, 0o644, 0o666].map(check), [Some(0), Some(1), None]);
    }
}
