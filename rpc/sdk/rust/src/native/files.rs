//! Key files, proof files and the files that store the position of an event stream.

use crate::error::{Error, ErrorKind};
use crate::events::Checkpoint;
use crate::host::{BoxFuture, Signer};
use quorate_input::FileKind;
use quorate_keys::{OpenKey, SecretSource};
use quorate_rpc_types::SavedProof;
use quorate_rpc_types::search::Cursor;
use quorate_types::{PublicKey, Signature};
use std::fs::File;
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// Opens a key file of any kind. A passphrase or PIN comes from the environment, or else from the terminal.
///
/// # Errors
/// Fails if the file is invalid or open to others, or if the passphrase or PIN is missing or wrong.
pub fn signer_from_file(path: impl AsRef<Path>) -> Result<Arc<dyn Signer>, Error> {
    Ok(signer_from_key(OpenKey::load(path.as_ref(), &SecretSource::default(), &SecretSource::default())?))
}

/// Opens an organisation's identity key, which signs its vault descriptors and the terms (members and rules)
/// of private data collections.
///
/// # Errors
/// Fails in the same cases as [`signer_from_file`].
pub fn identity_from_file(path: impl AsRef<Path>) -> Result<Arc<dyn Signer>, Error> {
    Ok(signer_from_key(OpenKey::load_identity(
        path.as_ref(),
        &SecretSource::default(),
        &SecretSource::default(),
    )?))
}

/// Returns a signer for a key that you have opened yourself, for example with a passphrase from another source.
#[must_use]
pub fn signer_from_key(key: OpenKey) -> Arc<dyn Signer> {
    match key.account_secret() {
        Some(secret) => Arc::new(secret.clone()),
        None => Arc::new(BlockingSigner(Arc::new(key))),
    }
}

/// A key in a PKCS#11 token or behind an external signing command, which signs on a blocking thread.
struct BlockingSigner(Arc<OpenKey>);

impl Signer for BlockingSigner {
    fn public_key(&self) -> PublicKey {
        self.0.public()
    }

    fn sign(&self, messages: Vec<Vec<u8>>) -> BoxFuture<'_, Result<Vec<Signature>, Error>> {
        let key = Arc::clone(&self.0);
        Box::pin(async move {
            let signing = tokio::task::spawn_blocking(move || {
                messages.iter().map(|message| Ok(key.sign(message)?)).collect()
            });
            signing.await.map_err(|error| Error::new(ErrorKind::Signer, error))?
        })
    }
}

fn replace(path: &Path, text: &str) -> Result<(), Error> {
    let write = || -> io::Result<()> {
        let directory =
            path.parent().filter(|parent| !parent.as_os_str().is_empty()).unwrap_or(Path::new("."));
        // Only the owner can read a temporary file.
        let mut file = tempfile::Builder::new().prefix(".quorate-").tempfile_in(directory)?;
        file.write_all(text.as_bytes())?;
        file.as_file().sync_all()?;
        file.persist(path).map(drop).map_err(Into::into)
    };
    write().map_err(|error| Error::invalid(format_args!("cannot write {}: {error}", path.display())))
}

/// Atomically writes a proof to a file for `quorate proof verify`. An existing file is replaced. Only the owner can read it.
///
/// # Errors
/// Fails if the file cannot be written.
pub fn save_proof(proof: &SavedProof, path: impl AsRef<Path>) -> Result<(), Error> {
    replace(path.as_ref(), &format!("{:#}\n", serde_json::json!(proof)))
}

/// A [`Checkpoint`] in a text file, which is replaced atomically. Use one file for each stream.
#[derive(Clone, Debug)]
pub struct FileCheckpoint(PathBuf);

impl FileCheckpoint {
    /// Creates a checkpoint at this path. The file need not exist yet.
    pub fn new(path: impl Into<PathBuf>) -> Self {
        Self(path.into())
    }
}

impl Checkpoint for FileCheckpoint {
    fn load(&mut self) -> Result<Option<Cursor>, Error> {
        let cursor = match File::open(&self.0).and_then(|file| FileKind::KEY.read_text(&file)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
            text => text.ok().and_then(|text| text.trim().parse().ok()),
        };
        cursor.map(Some).ok_or_else(|| {
            Error::invalid(format_args!("{} is not a readable checkpoint file", self.0.display()))
        })
    }

    fn save(&mut self, cursor: Cursor) -> Result<(), Error> {
        replace(&self.0, &format!("{cursor}\n"))
    }
}
