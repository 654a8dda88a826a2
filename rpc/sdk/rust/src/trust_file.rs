//! Trust files, which store the validator sets that a light client has verified.

use crate::causes::TrustFileError;
use crate::trust_storage::TrustStorage;
use quorate_input::{FileKind, json};
use quorate_rpc_types::{SAVED_BYTES_MAX, fits, resume};
use quorate_types::Epoch;
use quorate_types::proof::LightClient;
use std::path::Path;
use std::sync::Arc;

const _: () = assert!(SAVED_BYTES_MAX == FileKind::TRUST.bytes_max());

/// A file that stores the verified validator sets of one chain between runs.
///
/// Several programs can share the file, because it is only ever extended. Protect it from untrusted writers, because its
/// contents determine which validators the client trusts.
#[derive(Clone, Debug)]
pub struct TrustFile(Arc<dyn TrustStorage>);

impl TrustFile {
    /// Creates a handle to the trust file at `path`. The file need not exist yet, but its directory must.
    #[cfg(feature = "trust-file")]
    pub fn new(path: impl Into<std::path::PathBuf>) -> Self {
        Self::with_storage(crate::local_file::LocalFile(path.into()))
    }

    /// Creates a handle to a trust file whose content is kept in `storage`.
    pub fn with_storage(storage: impl TrustStorage) -> Self {
        Self(Arc::new(storage))
    }

    /// Returns the path of the file.
    #[must_use]
    pub fn path(&self) -> &Path {
        self.0.path()
    }

    /// Returns the light client in the file, or `known` if the file does not exist or is behind it.
    ///
    /// # Errors
    /// Fails if the file cannot be read, is malformed or contradicts `known`.
    pub async fn load(&self, known: &LightClient) -> Result<LightClient, TrustFileError> {
        let stored = self.continuation(self.read().await?.as_deref(), known)?;
        Ok(stored.unwrap_or_else(|| known.clone()))
    }

    /// Durably saves the validator sets that `trusted` has verified and the file does not have yet.
    ///
    /// Nothing is saved until `trusted` has reached the epoch of its trusted checkpoint.
    ///
    /// # Errors
    /// Fails as [`Self::load`] does, and if the file cannot be written.
    pub async fn keep(&self, trusted: &LightClient) -> Result<(), TrustFileError> {
        if trusted.pin_ahead().is_some() {
            return Ok(());
        }
        // The loop repeats only after another program has written the file.
        loop {
            let old = self.read().await?;
            if self.continuation(old.as_deref(), trusted)?.is_some() {
                return Ok(());
            }
            let new = serde_json::to_string(trusted).map_err(|error| self.error(error.to_string()))? + "\n";
            if new.len() > SAVED_BYTES_MAX || !fits(new.as_bytes()) {
                let problem =
                    "it has reached its size limit. Start a new trust file from a recent trusted checkpoint";
                return Err(self.error(problem.to_owned()));
            }
            let replaced = self.0.replace(old.as_deref(), &new).await;
            if replaced.map_err(|error| self.error(format!("failed to write it: {error}")))? {
                return Ok(());
            }
        }
    }

    async fn read(&self) -> Result<Option<String>, TrustFileError> {
        self.0.read().await.map_err(|error| self.error(format!("failed to read it: {error}")))
    }

    /// Parses the file's text. Returns `None` if there is none, or if `known` has followed the chain further.
    fn continuation(
        &self,
        text: Option<&str>,
        known: &LightClient,
    ) -> Result<Option<LightClient>, TrustFileError> {
        let Some(text) = text else { return Ok(None) };
        let mismatch = match resume(text, known) {
            Ok(stored) => return Ok(Some(stored)),
            Err(mismatch) => mismatch,
        };
        // `resume` is kept small for browsers, so its errors name no field and no line.
        let problem = match json::parse_extensible::<LightClient>(text, FileKind::TRUST) {
            Err(error) => format!("it is not a valid list of validator sets ({error})"),
            Ok(stored) if stored.chain() != known.chain() || known.epoch() == Epoch::ZERO => mismatch,
            Ok(stored) if known.continues(&stored) => return Ok(None),
            Ok(_) => {
                let problem = "another program has saved a conflicting validator set in it, so the chain may have \
                               forked. Restart this program to get evidence of the fork";
                return Err(TrustFileError { is_conflict: true, ..self.error(problem.to_owned()) });
            }
        };
        Err(self.error(format!("{problem}. The file was not changed. Choose another trust file")))
    }

    pub(crate) fn error(&self, problem: String) -> TrustFileError {
        TrustFileError { path: self.path().to_owned(), problem, is_conflict: false }
    }
}
