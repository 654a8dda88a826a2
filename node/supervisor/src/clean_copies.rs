//! The supervisor's own directory, which holds the clean copies and which the node cannot write.
//!
//! | Entry | Content |
//! | --- | --- |
//! | `clean/` | copies of the program, configuration, tokens and genesis document, and the notice. The node reads nothing else here |
//! | `digests.json` | the source path and BLAKE3 hash of each copy |
//! | `memory.json` | the supervisor's state (`saved_state.rs`) |
//! | `now` | exists while a recovery has been requested |

use crate::error::SupervisorError;
use quorate_config::ConfigError;
use quorate_config::api_tokens;
use quorate_config::{ConfigFile, load_genesis};
use quorate_platform::ErrorContext;
use quorate_platform::PlatformError;
use quorate_platform::files::{read_if_there, replace};
use quorate_platform::output::quoted;
use rustix::fs::OFlags;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fs::{self, DirBuilder, File, Permissions};
use std::io::{self, ErrorKind, Read};
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt, PermissionsExt};
use std::path::{Path, PathBuf};

/// The program's name among the copies.
pub(crate) const PROGRAM: &str = "quorate";
/// What an operator may change.
const CHANGING: [&str; 3] = [PROGRAM, "config.toml", "tokens.toml"];
/// What is copied once: it says which chain this is.
const LASTING: [&str; 2] = ["genesis.json", "genesis.state"];
const DIGESTS: &str = "digests.json";

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Digest {
    bytes: u64,
    blake3: String,
}

#[derive(Serialize, Deserialize)]
struct Digests {
    program: PathBuf,
    home: PathBuf,
    /// A file that is not here must not be there.
    files: BTreeMap<String, Digest>,
}

impl Digests {
    fn original(&self, name: &str) -> PathBuf {
        if name == PROGRAM { self.program.clone() } else { self.home.join(name) }
    }

    /// However large a file has become, no more of it is read than it should have.
    fn fit(&self, name: &str, path: &Path) -> bool {
        let wanted = self.files.get(name);
        let most = wanted.map_or(0, |digest| digest.bytes + 1);
        let found = open(path).and_then(|file| file.map(|file| digest(file.take(most))).transpose());
        found.is_ok_and(|found| found.as_ref() == wanted)
    }
}

/// A plain file, if there is one: a pipe in its place would keep the supervisor for ever.
fn open(path: &Path) -> io::Result<Option<File>> {
    let plain = |file: fs::Metadata| {
        if file.is_file() { Ok(()) } else { Err(io::Error::other("it is no plain file")) }
    };
    match path.metadata() {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(None),
        found => plain(found?)?,
    }
    let file = File::options().read(true).custom_flags(OFlags::NONBLOCK.bits().cast_signed()).open(path)?;
    plain(file.metadata()?).map(|()| Some(file))
}

fn digest(file: impl Read) -> io::Result<Digest> {
    let mut hasher = blake3::Hasher::new();
    hasher.update_reader(file)?;
    Ok(Digest { bytes: hasher.count(), blake3: hasher.finalize().to_string() })
}

fn copy(from: &Path, to: &Path, mode: u32) -> io::Result<Option<Digest>> {
    let Some(mut from) = open(from)? else { return Ok(None) };
    let mut copy = File::create_new(to)?;
    io::copy(&mut from, &mut copy)?;
    copy.set_permissions(Permissions::from_mode(mode))?;
    copy.sync_all()?;
    digest(File::open(to)?).map(Some)
}

/// What `--accept` calls a file.
fn called(name: &str) -> &str {
    if name == PROGRAM { "program" } else { name.trim_end_matches(".toml") }
}

fn sync(folder: &Path) -> Result<(), SupervisorError> {
    File::open(folder).and_then(|folder| folder.sync_all()).map_err(SupervisorError::file("sync", folder))
}

/// The supervisor's own directory.
#[derive(Debug)]
pub struct Directory {
    path: PathBuf,
}

impl Directory {
    /// Creates the directory if necessary. An existing directory with unrelated content is rejected, because its group and
    /// permissions are about to be changed.
    pub fn make(path: &Path) -> Result<Self, SupervisorError> {
        let is_used =
            fs::read_dir(path).into_iter().flatten().flatten().any(|entry| entry.file_name() != "lost+found");
        if is_used && !path.join("clean").is_dir() {
            return Err(SupervisorError::Invalid(format!(
                "{} is neither empty nor a supervisor's: name a new folder with --dir",
                path.display()
            )));
        }
        let made = DirBuilder::new().recursive(true).mode(0o700).create(path.join("clean"));
        Ok(Self {
            path: made
                .and_then(|()| path.canonicalize())
                .map_err(SupervisorError::file("make the folder", path))?,
        })
    }

    /// Opens a directory in which a supervisor has run.
    pub fn open(path: &Path) -> Result<Self, SupervisorError> {
        let folder = Self { path: path.to_owned() };
        folder.digests().map(|_| folder)
    }

    /// Returns the path of the directory.
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Returns the directory with the clean copies.
    pub fn clean(&self) -> PathBuf {
        self.path.join("clean")
    }

    /// Takes the lock that a running supervisor holds. Returns `None` if another process holds it.
    pub fn lock(&self) -> Result<Option<File>, SupervisorError> {
        let path = self.path.join("lock");
        let file = File::options().create(true).append(true).mode(0o600).open(&path);
        Ok(Some(file.map_err(SupervisorError::file("write", &path))?).filter(|file| file.try_lock().is_ok()))
    }

    /// Returns the file that exists while a recovery has been requested and has not begun.
    pub fn request(&self) -> PathBuf {
        self.path.join("now")
    }

    pub(crate) fn read<T: DeserializeOwned>(&self, name: &str) -> Result<Option<T>, SupervisorError> {
        let path = self.path.join(name);
        let read = |text: String| {
            serde_json::from_str(&text).map_err(|error| SupervisorError::in_file(&path, error))
        };
        read_if_there(&path)?.map(read).transpose()
    }

    /// Durably.
    pub(crate) fn write(&self, name: &str, value: &impl Serialize) -> Result<(), SupervisorError> {
        let path = self.path.join(name);
        replace(
            &path,
            &serde_json::to_vec_pretty(value).map_err(|error| SupervisorError::in_file(&path, error))?,
        )?;
        sync(&self.path)
    }

    fn digests(&self) -> Result<Digests, SupervisorError> {
        let path = self.path.display();
        let none = || {
            SupervisorError::Invalid(format!(
                "no supervisor has run in {path}; its folder is HOME.supervisor unless it was given --dir"
            ))
        };
        self.read(DIGESTS)?.ok_or_else(none)
    }

    /// Records the paths of the originals. The first call also copies them as clean, and returns their names and digests.
    pub fn adopt(
        &self,
        program: PathBuf,
        home: PathBuf,
    ) -> Result<Vec<(&'static str, String)>, SupervisorError> {
        if let Some(known) = self.read::<Digests>(DIGESTS)? {
            return self.write(DIGESTS, &Digests { program, home, ..known }).map(|()| Vec::new());
        }
        load_genesis(&home)?;
        self.take(Digests { program, home, files: BTreeMap::new() }, &[&CHANGING[..], &LASTING].concat())
    }

    /// Accepts the current program, configuration or tokens as clean, and returns those that changed. Each must be named,
    /// so that an upgrade cannot also accept an intruder's tokens.
    pub fn accept(&self, what: &[impl AsRef<str>]) -> Result<Vec<(&'static str, String)>, SupervisorError> {
        let is_named = |name: &&str| what.iter().any(|what| what.as_ref() == called(name));
        self.take(self.digests()?, &CHANGING.into_iter().filter(is_named).collect::<Vec<_>>())
    }

    fn take(
        &self,
        mut digests: Digests,
        names: &[&'static str],
    ) -> Result<Vec<(&'static str, String)>, SupervisorError> {
        let new = tempfile::Builder::new().permissions(Permissions::from_mode(0o700)).tempdir_in(&self.path);
        let (new, mut changed) = (new.map_err(SupervisorError::file("write into", &self.path))?, Vec::new());
        for &name in names {
            let (from, mode) = (digests.original(name), if name == PROGRAM { 0o555 } else { 0o444 });
            let digest =
                copy(&from, &new.path().join(name), mode).map_err(SupervisorError::file("copy", &from))?;
            if digest.is_none() && name == PROGRAM {
                return Err(SupervisorError::file("copy", &from)(ErrorKind::NotFound.into()));
            }
            if digests.files.remove(name) != digest {
                changed.push((
                    name,
                    digest.as_ref().map_or_else(|| "removed".to_owned(), |new| new.blake3.clone()),
                ));
            }
            digests.files.extend(digest.map(|digest| (name.to_owned(), digest)));
        }
        // Before the node can read them: either may have been a link to one of the supervisor's secrets.
        ConfigFile::load(new.path()).and_then(|_| api_tokens::load(new.path())).map_err(
            |error| match error {
                ConfigError::Platform(PlatformError::InvalidFile { path, message }) => {
                    SupervisorError::in_file(
                        &digests.home.join(path.file_name().unwrap_or_default()),
                        message,
                    )
                }
                error => error.into(),
            },
        )?;
        for &name in names {
            let to = self.clean().join(name);
            if digests.files.contains_key(name) {
                fs::rename(new.path().join(name), &to).map_err(SupervisorError::file("write", &to))?;
            } else if to.exists() {
                fs::remove_file(&to).map_err(SupervisorError::file("remove", &to))?;
            }
        }
        sync(&self.clean())?;
        self.write(DIGESTS, &digests).map(|()| changed)
    }

    /// Before anything is started from the copies. Gives the originals that differ from them.
    pub(crate) fn check(&self) -> Result<Vec<String>, SupervisorError> {
        let (digests, mut found) = (self.digests()?, Vec::new());
        for name in CHANGING.into_iter().chain(LASTING) {
            let (copy, original) = (self.clean().join(name), digests.original(name));
            let next = if LASTING.contains(&name) {
                "Put a member's copy in its place".to_owned()
            } else {
                format!(
                    "If {} is as you want it: quorate supervise --dir {} --accept {}",
                    original.display(),
                    quoted(&self.path),
                    called(name)
                )
            };
            if !digests.fit(name, &copy) {
                return Err(SupervisorError::Invalid(format!(
                    "{} does not have its digest, so nothing is started from it. Find out who could write it. {next}",
                    copy.display()
                )));
            }
            if !digests.fit(name, &original) {
                tracing::warn!(file = %original.display(), "changed, so the node runs from the clean copy. {next}");
                let name = if name == PROGRAM { "the program" } else { name };
                found.push(format!("{name} was changed; the clean copy is used"));
            }
        }
        Ok(found)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rustix::fs::{CWD, Mode, mkfifoat};

    #[test]
    fn r54_only_what_was_accepted_is_started() {
        let place = tempfile::tempdir().unwrap();
        let [program, config, tokens] = CHANGING.map(|name| place.path().join(name));
        let folder = Directory::make(&place.path().join("supervisor")).unwrap();
        assert!(Directory::make(place.path()).is_err(), "it has other things");
        fs::write(&program, "good").unwrap();
        let digests =
            Digests { program: program.clone(), home: place.path().to_owned(), files: BTreeMap::new() };
        folder.take(digests, &CHANGING).unwrap();
        assert_eq!(folder.check().unwrap(), [""; 0]);

        File::options().write(true).open(&program).unwrap().set_len(1 << 40).unwrap();
        fs::write(&config, "{\"secret\": 1}").unwrap();
        mkfifoat(CWD, &tokens, Mode::RUSR).unwrap();
        assert_eq!(folder.check().unwrap().len(), 3);

        fs::write(&program, "next").unwrap();
        fs::remove_file(&tokens).unwrap();
        assert!(
            folder
                .accept(&["program", "config"])
                .unwrap_err()
                .to_string()
                .starts_with(config.to_str().unwrap())
        );
        assert_eq!(fs::read(folder.clean().join(PROGRAM)).unwrap(), b"good");
        fs::write(&config, "log = 'warn'").unwrap();
        assert_eq!((folder.accept(&["config"]).unwrap().len(), folder.check().unwrap().len()), (1, 1));

        replace(&folder.clean().join(PROGRAM), b"evil").unwrap();
        assert!(folder.check().unwrap_err().to_string().contains("does not have its digest"));
    }
}
