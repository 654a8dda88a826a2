//! The supervisor's own directory, which holds the clean (trusted) copies of the node's program and
//! configuration. A node that runs as another user (`--user`) cannot write it.
//!
//! | Entry | Content |
//! | --- | --- |
//! | `clean/` | copies of the program, configuration, tokens, webhooks, genesis document and named files, the markers that say which credentials the API requires, the supervisor's status for the node (`Notice`), and the secret that admits the node to a remote signer. The node reads nothing else here |
//! | `digests.json` | the source path and BLAKE3 hash of each copy |
//! | `launch.json` | how the node is started, for `--accept` (`acceptance.rs`) |
//! | `memory.json` | the supervisor's state (`saved_state.rs`) |
//! | `now` | exists while a recovery has been requested |

use crate::error::SupervisorError;
use quorate_config::{ConfigError, ConfigFile, Notice, Requirement, api_tokens, webhooks};
use quorate_journal::{Disk, FsDisk};
use quorate_platform::files::{read_optional_text, replace};
use quorate_platform::output::quoted;
use quorate_platform::{ErrorContext, PlatformError, leftovers};
use rustix::fs::OFlags;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fs::{self, File, Permissions};
use std::io::{self, ErrorKind, Read};
use std::os::unix::fs::{OpenOptionsExt, PermissionsExt};
use std::path::{Path, PathBuf};
use std::time::Duration;
use tempfile::TempDir;

/// The interval at which the progress of a requested recovery is polled.
const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// The file name of the node's executable among the supervisor's trusted copies.
pub(crate) const PROGRAM: &str = "quorate";
/// The files whose trusted copies in the supervisor's directory an operator may replace with `--accept`.
pub(crate) const REPLACEABLE_FILES: [&str; 4] = [PROGRAM, "config.toml", "tokens.toml", webhooks::FILE];
/// The files that the supervisor copies into its own directory only once, because they identify the chain.
pub(crate) const FIXED_FILES: [&str; 2] = ["genesis.json", "genesis.state"];
/// The file name prefix of the supervisor's copies of files that the node's settings refer to, such as
/// certificates.
const NAMED_PREFIX: &str = "file-";
pub(crate) const DIGESTS: &str = "digests.json";

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Digest {
    bytes: u64,
    blake3: String,
}

#[derive(Serialize, Deserialize)]
pub(crate) struct Digests {
    pub(crate) program: PathBuf,
    pub(crate) home: PathBuf,
    /// The original path of each copied file that the node's settings refer to, keyed by the copy's name.
    #[serde(default)]
    pub(crate) named: BTreeMap<String, PathBuf>,
    /// The expected digest of each trusted copy in the supervisor's directory. A file without an entry must
    /// not exist.
    files: BTreeMap<String, Digest>,
}

impl Digests {
    pub(crate) const fn new(program: PathBuf, home: PathBuf) -> Self {
        Self { program, home, named: BTreeMap::new(), files: BTreeMap::new() }
    }

    fn original(&self, name: &str) -> PathBuf {
        match self.named.get(name) {
            Some(path) => path.clone(),
            None if name == PROGRAM => self.program.clone(),
            None => self.home.join(name),
        }
    }

    /// Checks whether a file matches its recorded digest. It reads at most one byte more than the recorded
    /// size, however large the file has become.
    fn matches_file(&self, name: &str, path: &Path) -> bool {
        let wanted = self.files.get(name);
        let most = wanted.map_or(0, |digest| digest.bytes + 1);
        let found = open(path).and_then(|file| file.map(|file| digest(file.take(most))).transpose());
        found.is_ok_and(|found| found.as_ref() == wanted)
    }
}

/// Opens a regular file, or returns `None` if it does not exist. Fails for any other kind of file, because a
/// named pipe would block the supervisor forever.
pub(crate) fn open(path: &Path) -> io::Result<Option<File>> {
    let plain = |file: fs::Metadata| {
        if file.is_file() { Ok(()) } else { Err(io::Error::other("it is not a regular file")) }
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

fn copy(mut from: impl Read, to: &Path, mode: u32) -> io::Result<Digest> {
    let mut copy = File::create_new(to)?;
    io::copy(&mut from, &mut copy)?;
    copy.set_permissions(Permissions::from_mode(mode))?;
    copy.sync_all()?;
    digest(File::open(to)?)
}

/// Returns the name by which `--accept` refers to a file.
pub(crate) fn accept_name(name: &str) -> &str {
    match name {
        PROGRAM => "program",
        _ if name.starts_with(NAMED_PREFIX) => "files",
        _ => name.trim_end_matches(".toml"),
    }
}

/// The supervisor's own directory, which holds its state and the trusted copies of the node's program and
/// configuration.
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
                "{} is not empty and is not a supervisor's directory. Choose a new or empty directory with \
                 --dir",
                path.display()
            )));
        }
        let made = FsDisk.create_dir_all_with_mode(&path.join("clean"), 0o700);
        let path = made
            .and_then(|()| path.canonicalize())
            .map_err(SupervisorError::file("create the directory", path))?;
        Ok(Self { path })
    }

    /// Opens a directory in which a supervisor has run.
    pub fn open(path: &Path) -> Result<Self, SupervisorError> {
        let directory = Self { path: path.to_owned() };
        directory.digests().map(|_| directory)
    }

    /// Returns the path of the directory.
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Returns the directory with the trusted copies of the node's program and configuration.
    pub fn clean(&self) -> PathBuf {
        self.path.join("clean")
    }

    /// Takes the lock that a running supervisor holds. Returns `None` if another process holds it.
    pub fn lock(&self) -> Result<Option<File>, SupervisorError> {
        let path = self.path.join("lock");
        let file = File::options().create(true).append(true).mode(0o600).open(&path);
        Ok(Some(file.map_err(SupervisorError::file("write", &path))?).filter(|file| file.try_lock().is_ok()))
    }

    /// Waits until no other command changes the trusted copies. Hold the result from reading the digests until the commit.
    /// The lock is not on `clean/`, because a compromised node could open that directory and hold its lock for ever.
    pub(crate) fn lock_copies(&self) -> Result<File, SupervisorError> {
        let directory = File::open(&self.path).map_err(SupervisorError::file("open", &self.path))?;
        directory.lock().map_err(SupervisorError::file("lock", &self.path))?;
        Ok(directory)
    }

    /// Returns the path of the marker file that exists while a proactive recovery has been requested and has
    /// not begun.
    pub fn request(&self) -> PathBuf {
        self.path.join("now")
    }

    /// Makes a running supervisor start a recovery, and passes each of its stages to `report` until it ends.
    pub fn recover_now(&self, report: impl Fn(&str)) -> Result<(), SupervisorError> {
        replace(&self.request(), b"")?;
        let mut reported = None;
        while self.lock()?.is_none() {
            let has_begun = !self.request().exists();
            let notice = Notice::read(&self.clean())?;
            let stage = notice.supervised.stage.map(|name| match notice.waits {
                Some(what) => format!("{name}: {what}"),
                None => format!("{name} ..."),
            });
            match &stage {
                None if has_begun => return Ok(()),
                Some(name) if stage != reported => report(name),
                _ => {}
            }
            reported = stage;
            std::thread::sleep(POLL_INTERVAL);
        }
        let dir = quoted(self.path());
        Err(SupervisorError::Invalid(format!(
            "the supervisor of {dir} is not running. Check its log. The requested recovery begins when the \
             supervisor is started"
        )))
    }

    pub(crate) fn read<T: DeserializeOwned>(&self, name: &str) -> Result<Option<T>, SupervisorError> {
        let path = self.path.join(name);
        let read = |text: String| {
            serde_json::from_str(&text).map_err(|error| SupervisorError::in_file(&path, error))
        };
        read_optional_text(&path)?.map(read).transpose()
    }

    /// Durably writes a value as JSON to a file in the supervisor's directory.
    pub(crate) fn write(&self, name: &str, value: &impl Serialize) -> Result<(), SupervisorError> {
        let path = self.path.join(name);
        let json =
            serde_json::to_vec_pretty(value).map_err(|error| SupervisorError::in_file(&path, error))?;
        Ok(replace(&path, &json)?)
    }

    pub(crate) fn digests(&self) -> Result<Digests, SupervisorError> {
        let path = self.path.display();
        let none = || {
            SupervisorError::Invalid(format!(
                "no supervisor has run in {path}. The supervisor's directory is the node's directory with \
                 .supervisor appended, unless the supervisor was started with --dir"
            ))
        };
        self.read(DIGESTS)?.ok_or_else(none)
    }

    /// Starts preparing a new version of the trusted copies of the node's program and configuration.
    pub(crate) fn stage(&self, digests: Digests) -> Result<Staged<'_>, SupervisorError> {
        let (new, lock) = leftovers::directory(&self.path, "staged-")
            .map_err(SupervisorError::file("create a temporary directory in", &self.path))?;
        // A file system without hard links gets copies.
        for name in digests.files.keys().filter(|name| self.clean().join(name).exists()) {
            let from = self.clean().join(name);
            let to = new.path().join(name);
            let linked = fs::hard_link(&from, &to).or_else(|_| fs::copy(&from, &to).map(drop));
            linked.map_err(SupervisorError::file("copy", &from))?;
        }
        Ok(Staged {
            directory: self,
            new,
            _lock: lock,
            digests,
            touched: Vec::new(),
            changed: Vec::new(),
            accepts_credentials: false,
        })
    }

    /// Verifies the trusted copies of the node's files against their digests, and reports the originals that
    /// differ from them. Call it before starting anything from the copies.
    pub(crate) fn check(&self) -> Result<Vec<String>, SupervisorError> {
        let digests = self.digests()?;
        let mut found = Vec::new();
        for name in
            REPLACEABLE_FILES.into_iter().chain(FIXED_FILES).chain(digests.named.keys().map(String::as_str))
        {
            let copy = self.clean().join(name);
            let original = digests.original(name);
            let next = if FIXED_FILES.contains(&name) {
                "To restore it, get the file from another member and put it at that path".to_owned()
            } else {
                format!(
                    "After you have checked that {} is correct, accept it with: quorate supervise --dir {} \
                     --accept {}",
                    original.display(),
                    quoted(&self.path),
                    accept_name(name)
                )
            };
            if !digests.matches_file(name, &copy) {
                return Err(SupervisorError::Invalid(format!(
                    "the supervisor's clean copy {} does not match its recorded hash, so the node is not \
                     started from it. It may have been tampered with, so find out who could write to it. \
                     {next}",
                    copy.display()
                )));
            }
            if !digests.matches_file(name, &original) {
                tracing::warn!(
                    file = %original.display(),
                    "this file differs from the supervisor's clean copy, so the node keeps using the clean \
                     copy. {next}"
                );
                let name = match accept_name(name) {
                    "program" => "the program".into(),
                    "files" => original.file_name().unwrap_or_default().to_string_lossy(),
                    _ => name.into(),
                };
                found.push(format!("{name} was changed, so the node uses the supervisor's clean copy"));
            }
        }
        Ok(found)
    }
}

/// The next version of the supervisor's trusted copies of the node's files, in a directory of its own.
/// Dropping it changes nothing.
pub(crate) struct Staged<'a> {
    directory: &'a Directory,
    new: TempDir,
    _lock: File,
    pub(crate) digests: Digests,
    /// The names of the trusted copies that this change has written or removed.
    touched: Vec<String>,
    changed: Changed,
    /// Whether this change accepts the node's own settings or tokens, and with them its records of required credentials.
    accepts_credentials: bool,
}

/// The files whose content has changed, each with its new BLAKE3 hash or the word `removed`.
pub type Changed = Vec<(String, String)>;

impl Staged<'_> {
    pub(crate) fn path(&self) -> &Path {
        self.new.path()
    }

    /// Replaces the staged copy of the file `name` with `content`, or removes it if there is none.
    pub(crate) fn put(
        &mut self,
        name: &str,
        content: Option<impl Read>,
        mode: u32,
    ) -> Result<(), SupervisorError> {
        let from = self.digests.original(name);
        let to = self.path().join(name);
        if to.exists() {
            fs::remove_file(&to).map_err(SupervisorError::file("remove", &to))?;
        }
        let digest = content.map(|content| copy(content, &to, mode)).transpose();
        let digest = digest.map_err(SupervisorError::file("copy", &from))?;
        if self.digests.files.remove(name) != digest {
            let shown =
                if accept_name(name) == "files" { from.display().to_string() } else { name.to_owned() };
            let hash = digest.as_ref().map_or("removed", |new| &new.blake3);
            self.changed.push((shown, hash.to_owned()));
        }
        self.digests.files.extend(digest.map(|digest| (name.to_owned(), digest)));
        self.touched.push(name.to_owned());
        Ok(())
    }

    /// Copies the node's files with these names into the staging directory, and returns the configuration
    /// that they contain.
    pub(crate) fn take(&mut self, names: &[&str]) -> Result<ConfigFile, SupervisorError> {
        for &name in names {
            self.accepts_credentials |= matches!(accept_name(name), "config" | "tokens");
            let from = self.digests.original(name);
            let file = open(&from).map_err(SupervisorError::file("copy", &from))?;
            if file.is_none() && name == PROGRAM {
                return Err(SupervisorError::file("copy", &from)(ErrorKind::NotFound.into()));
            }
            self.put(name, file, if name == PROGRAM { 0o555 } else { 0o444 })?;
        }
        // Validate the files before the node can read them, because each may have been a link to one of the
        // supervisor's secrets.
        let loaded = api_tokens::load(self.path())
            .and_then(|_| webhooks::load(self.path()))
            .and_then(|_| ConfigFile::load(self.path()));
        loaded.map_err(|error| match error {
            ConfigError::Platform(PlatformError::InvalidFile { path, message }) => SupervisorError::in_file(
                &self.digests.home.join(path.file_name().unwrap_or_default()),
                message,
            ),
            error => error.into(),
        })
    }

    /// Makes the trusted records of required credentials equal to those in the node's `data/`.
    fn copy_requirements(&self) -> Result<(), SupervisorError> {
        let clean = self.directory.clean();
        for requirement in Requirement::ALL {
            let copy = clean.join(requirement.file_name());
            if requirement.is_recorded(&self.digests.home.join("data")) {
                requirement.record(&clean)?;
            } else if copy.exists() {
                fs::remove_file(&copy).map_err(SupervisorError::file("remove", &copy))?;
            }
        }
        Ok(())
    }

    /// Makes the staged files the trusted copies from which the node starts. Each is replaced atomically,
    /// because a running node reloads some of them.
    pub(crate) fn commit(self) -> Result<Changed, SupervisorError> {
        if self.accepts_credentials {
            self.copy_requirements()?;
        }
        let clean = self.directory.clean();
        for name in &self.touched {
            let to = clean.join(name);
            if self.digests.files.contains_key(name) {
                fs::rename(self.path().join(name), &to).map_err(SupervisorError::file("write", &to))?;
            } else if to.exists() {
                fs::remove_file(&to).map_err(SupervisorError::file("remove", &to))?;
            }
        }
        FsDisk.sync_dir(&clean).map_err(SupervisorError::file("sync", &clean))?;
        self.directory.write(DIGESTS, &self.digests).map(|()| self.changed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rustix::fs::{CWD, Mode, mkfifoat};

    #[test]
    fn the_records_of_required_credentials_change_only_with_accepted_settings() {
        let place = tempfile::tempdir().unwrap();
        let program = place.path().join(PROGRAM);
        let data = place.path().join("data");
        let directory = Directory::make(&place.path().join("supervisor")).unwrap();
        fs::write(&program, "good").unwrap();
        fs::create_dir(&data).unwrap();
        let is_required_after = |name: &str| {
            let mut staged = directory.stage(Digests::new(program.clone(), place.path().to_owned())).unwrap();
            staged.take(&[name]).unwrap();
            staged.commit().unwrap();
            Requirement::Tokens.is_recorded(&directory.clean())
        };
        Requirement::Tokens.record(&data).unwrap();
        assert!(!is_required_after(PROGRAM) && is_required_after("tokens.toml"));
        fs::remove_file(data.join(Requirement::Tokens.file_name())).unwrap();
        assert!(is_required_after(PROGRAM) && !is_required_after("config.toml"));
    }

    #[test]
    fn r54_only_what_was_accepted_is_started() {
        let place = tempfile::tempdir().unwrap();
        let [program, config, tokens, _] = REPLACEABLE_FILES.map(|name| place.path().join(name));
        let directory = Directory::make(&place.path().join("supervisor")).unwrap();
        assert!(Directory::make(place.path()).is_err(), "it has other things");
        fs::write(&program, "good").unwrap();
        let take = |digests, names: &[&str]| {
            let mut staged = directory.stage(digests)?;
            staged.take(names)?;
            staged.commit()
        };
        let accept = |names: &[&str]| take(directory.digests().unwrap(), names);
        take(Digests::new(program.clone(), place.path().to_owned()), &REPLACEABLE_FILES).unwrap();
        assert_eq!(directory.check().unwrap(), [""; 0]);

        File::options().write(true).open(&program).unwrap().set_len(1 << 40).unwrap();
        fs::write(&config, "{\"secret\": 1}").unwrap();
        mkfifoat(CWD, &tokens, Mode::RUSR).unwrap();
        assert_eq!(directory.check().unwrap().len(), 3);

        fs::write(&program, "next").unwrap();
        fs::remove_file(&tokens).unwrap();
        assert!(
            accept(&[PROGRAM, "config.toml"]).unwrap_err().to_string().starts_with(config.to_str().unwrap())
        );
        assert_eq!(fs::read(directory.clean().join(PROGRAM)).unwrap(), b"good");
        fs::write(&config, "log = 'warn'").unwrap();
        assert_eq!((accept(&["config.toml"]).unwrap().len(), directory.check().unwrap().len()), (1, 1));

        replace(&directory.clean().join(PROGRAM), b"evil").unwrap();
        assert!(directory.check().unwrap_err().to_string().contains("does not match its recorded hash"));
    }
}
