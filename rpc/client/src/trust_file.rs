//! What a light client has learnt, in a file that several programs may share: it only ever grows.

use crate::error::ClientError;
use quorate_input::{FileKind, json};
use quorate_rpc_types::{SAVED_BYTES_MAX, fits, resume};
use quorate_types::proof::LightClient;
use std::fs::File;
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};
use tempfile::NamedTempFile;

const _: () = assert!(SAVED_BYTES_MAX == FileKind::TRUST.bytes_max());

/// Where the validators of one chain are kept between runs. Who can write there says whom the client believes.
#[derive(Clone, Debug)]
pub struct TrustFile {
    path: PathBuf,
    genesis: LightClient,
}

impl TrustFile {
    /// For the chain that begins with these validators; the file need not be there yet.
    pub fn new(path: impl Into<PathBuf>, genesis: LightClient) -> Self {
        Self { path: path.into(), genesis }
    }

    /// What was kept; without a file, genesis.
    ///
    /// # Errors
    /// When it cannot be read, or is anything but this chain's.
    pub fn load(&self) -> Result<LightClient, ClientError> {
        self.open()?.map_or_else(|| Ok(self.genesis.clone()), |file| self.read(&file))
    }

    /// Keeps, durably, what `trusted` knows and the file does not. Nothing is kept of a chain that has not reached the pin.
    ///
    /// # Errors
    /// As [`Self::load`]; when it cannot be written; when the file has learnt something else meanwhile.
    pub fn keep(&self, trusted: &LightClient) -> Result<(), ClientError> {
        if trusted.pin_ahead().is_some() {
            return Ok(());
        }
        // Each further round follows a write of somebody else.
        loop {
            let locked = self.open()?;
            if let Some(file) = &locked {
                file.lock().map_err(|error| self.failed("lock", &error))?;
                let there = self.read(file)?;
                if there.continues(trusted) {
                    return Ok(());
                }
                if !trusted.continues(&there) {
                    return Err(
                        self.wrong("it has learnt other validators meanwhile; ask again to see the fork")
                    );
                }
                // Whoever held the lock before may have put another file in this one's place.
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
            let why = located.map_or(why, |error| format!("it is no record of validators ({error})"));
            self.wrong(&format!("{why}; it stays as it is: name another file"))
        })
    }

    fn write(&self, trusted: &LightClient, old: Option<&File>) -> io::Result<()> {
        let mut bytes = serde_json::to_vec(trusted)?;
        bytes.push(b'\n');
        if bytes.len() > SAVED_BYTES_MAX || !fits(&bytes) {
            return Err(io::Error::other("it is full; begin a new one at a recent pin"));
        }
        // A link stays one.
        let place = self.path.canonicalize().or_else(|_| std::path::absolute(&self.path))?;
        let folder = place.parent().unwrap_or(Path::new("."));
        let mut new =
            tempfile::Builder::new().prefix(".quorate-").make_in(folder, |path| File::create_new(path))?;
        new.write_all(&bytes)?;
        if let Some(old) = old {
            new.as_file().set_permissions(old.metadata()?.permissions())?;
        }
        new.as_file().sync_all()?;
        let persist = if old.is_some() { NamedTempFile::persist } else { NamedTempFile::persist_noclobber };
        persist(new, &place)?;
        if cfg!(unix) { File::open(folder)?.sync_all() } else { Ok(()) }
    }

    fn failed(&self, action: &str, error: &io::Error) -> ClientError {
        self.wrong(&format!("cannot {action} it: {error}"))
    }

    fn wrong(&self, what: &str) -> ClientError {
        ClientError::TrustFile { path: self.path.clone(), what: what.to_owned() }
    }
}
