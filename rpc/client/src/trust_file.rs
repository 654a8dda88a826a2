//! Trust files, which store the validator sets that a light client has verified.

use crate::error::ClientError;
use quorate_input::{FileKind, json};
use quorate_rpc_types::{SAVED_BYTES_MAX, fits, resume};
use quorate_types::proof::LightClient;
use std::fs::File;
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};
use tempfile::NamedTempFile;

const _: () = assert!(SAVED_BYTES_MAX == FileKind::TRUST.bytes_max());

/// A file that stores the verified validator sets of one chain between runs.
///
/// Several programs can share the file, because it is locked during updates and only ever extended. Protect it from
/// untrusted writers, because its contents determine which validators the client trusts.
#[derive(Clone, Debug)]
pub struct TrustFile {
    path: PathBuf,
    genesis: LightClient,
}

impl TrustFile {
    /// Creates a handle to the trust file at `path`, for the chain whose genesis light client is `genesis`. The file
    /// need not exist yet.
    pub fn new(path: impl Into<PathBuf>, genesis: LightClient) -> Self {
        Self { path: path.into(), genesis }
    }

    /// Loads the light client from the file. Returns the genesis light client if the file does not exist.
    ///
    /// # Errors
    /// Returns [`ClientError::TrustFile`] if the file cannot be read, is malformed or belongs to another chain.
    pub fn load(&self) -> Result<LightClient, ClientError> {
        self.open()?.map_or_else(|| Ok(self.genesis.clone()), |file| self.read(&file))
    }

    /// Durably saves the validator sets that `trusted` has verified and the file does not have yet.
    ///
    /// Nothing is saved until `trusted` has reached the epoch of its trusted checkpoint.
    ///
    /// # Errors
    /// Returns [`ClientError::TrustFile`] if the file cannot be read or written, or if it now contains validator sets
    /// that conflict with `trusted`.
    pub fn keep(&self, trusted: &LightClient) -> Result<(), ClientError> {
        if trusted.pin_ahead().is_some() {
            return Ok(());
        }
        // The loop repeats only after another process has written the file.
        loop {
            let locked = self.open()?;
            if let Some(file) = &locked {
                file.lock().map_err(|error| self.failed("lock", &error))?;
                let there = self.read(file)?;
                if there.continues(trusted) {
                    return Ok(());
                }
                if !trusted.continues(&there) {
                    return Err(self.wrong(
                        "another program has saved a conflicting validator set in it, so the chain may \
                         have forked. Repeat the request to get evidence of the fork",
                    ));
                }
                // The previous holder of the lock may have replaced the file.
                if there != self.load()? {
                    continue;
                }
            }
            match self.write(trusted, locked.as_ref()) {
                Err(error) if error.kind() == ErrorKind::AlreadyExists && self.path.exists() => {}
                written => return written.map_err(|error| self.failed("write", &error)),
            }
        }
    }

    fn open(&self) -> Result<Option<File>, ClientError> {
        match File::open(&self.path) {
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
            opened => opened.map(Some).map_err(|error| self.failed("read", &error)),
        }
    }

    fn read(&self, file: &File) -> Result<LightClient, ClientError> {
        let kept = FileKind::TRUST.read_text(file).map_err(|error| self.failed("read", &error))?;
        resume(&kept, &self.genesis).map_err(|why| {
            // `resume` is kept small for browsers, so its errors name no field and no line.
            let located = json::parse_extensible::<LightClient>(&kept, FileKind::TRUST).err();
            let why =
                located.map_or(why, |error| format!("it is not a valid list of validator sets ({error})"));
            self.wrong(&format!("{why}. The file was not changed. Choose another trust file"))
        })
    }

    fn write(&self, trusted: &LightClient, old: Option<&File>) -> io::Result<()> {
        let mut bytes = serde_json::to_vec(trusted)?;
        bytes.push(b'\n');
        if bytes.len() > SAVED_BYTES_MAX || !fits(&bytes) {
            return Err(io::Error::other(
                "it has reached its size limit. Start a new trust file from a recent trusted checkpoint",
            ));
        }
        // Write to the target of a symbolic link, so that the link is preserved.
        let place = self.path.canonicalize().or_else(|_| std::path::absolute(&self.path))?;
        let folder = place.parent().unwrap_or(Path::new("."));
        let mut new =
            tempfile::Builder::new().prefix(".quorate-").make_in(folder, |path| File::create_new(path))?;
        new.write_all(&bytes)?;
        if let Some(old) = old {
            let old = old.metadata()?;
            new.as_file().set_permissions(old.permissions())?;
            #[cfg(unix)]
            {
                use std::os::unix::fs::{MetadataExt, fchown};
                // Only root can keep the file with another user.
                let _ = fchown(new.as_file(), Some(old.uid()), Some(old.gid()));
            }
        }
        new.as_file().sync_all()?;
        let persist = if old.is_some() { NamedTempFile::persist } else { NamedTempFile::persist_noclobber };
        persist(new, &place)?;
        if cfg!(unix) { File::open(folder)?.sync_all() } else { Ok(()) }
    }

    fn failed(&self, action: &str, error: &io::Error) -> ClientError {
        self.wrong(&format!("failed to {action} it: {error}"))
    }

    fn wrong(&self, what: &str) -> ClientError {
        ClientError::TrustFile { path: self.path.clone(), what: what.to_owned() }
    }
}
