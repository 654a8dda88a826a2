//! Stores a trust file, in which a client remembers the validator sets that it has verified, on the local disk.

use crate::host::BoxFuture;
use crate::trust_storage::TrustStorage;
use quorate_input::FileKind;
use std::fs::File;
use std::future::ready;
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};
use tempfile::NamedTempFile;

/// A file that is locked during updates, and that keeps its owner and permissions. Its I/O blocks the thread, which happens
/// only at the start and after a validator set change.
#[derive(Debug)]
pub(crate) struct LocalFile(pub(crate) PathBuf);

impl TrustStorage for LocalFile {
    fn path(&self) -> &Path {
        &self.0
    }

    fn read(&self) -> BoxFuture<'_, io::Result<Option<String>>> {
        Box::pin(ready(self.text()))
    }

    fn replace<'a>(&'a self, old: Option<&'a str>, new: &'a str) -> BoxFuture<'a, io::Result<bool>> {
        Box::pin(ready(self.replace_locked(old, new)))
    }
}

impl LocalFile {
    fn open(&self) -> io::Result<Option<File>> {
        match File::open(&self.0) {
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
            opened => opened.map(Some),
        }
    }

    fn text(&self) -> io::Result<Option<String>> {
        self.open()?.map(|file| FileKind::TRUST.read_text(&file)).transpose()
    }

    fn replace_locked(&self, old: Option<&str>, new: &str) -> io::Result<bool> {
        let locked = self.open()?;
        locked.iter().try_for_each(File::lock)?;
        // The previous holder of the lock may have replaced the file, so this opens it again.
        if self.text()?.as_deref() != old {
            return Ok(false);
        }
        match self.write(new, locked.as_ref()) {
            Err(error) if error.kind() == ErrorKind::AlreadyExists && self.0.exists() => Ok(false),
            written => written.map(|()| true),
        }
    }

    fn write(&self, text: &str, old: Option<&File>) -> io::Result<()> {
        // Write to the target of a symbolic link, so that the link is preserved.
        let place = self.0.canonicalize().or_else(|_| std::path::absolute(&self.0))?;
        let directory = place.parent().unwrap_or(Path::new("."));
        let mut new =
            tempfile::Builder::new().prefix(".quorate-").make_in(directory, |path| File::create_new(path))?;
        new.write_all(text.as_bytes())?;
        if let Some(old) = old {
            let old = old.metadata()?;
            new.as_file().set_permissions(old.permissions())?;
            #[cfg(unix)]
            {
                use std::os::unix::fs::{MetadataExt, fchown};
                // Only root can keep another user as the owner, so a failure is ignored.
                let _ = fchown(new.as_file(), Some(old.uid()), Some(old.gid()));
            }
        }
        new.as_file().sync_all()?;
        let persist = if old.is_some() { NamedTempFile::persist } else { NamedTempFile::persist_noclobber };
        persist(new, &place)?;
        if cfg!(unix) { File::open(directory)?.sync_all() } else { Ok(()) }
    }
}
