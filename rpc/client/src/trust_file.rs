//! The blocking wrapper of the SDK's trust files.

use crate::error::ClientError;
use quorate_sdk::block_on;
use quorate_types::proof::LightClient;
use std::path::PathBuf;

/// A file that stores the verified validator sets of one chain between runs.
///
/// Several programs can share the file, because it is locked during updates and only ever extended. Protect it from
/// untrusted writers, because its contents determine which validators the client trusts.
#[derive(Clone, Debug)]
pub struct TrustFile {
    file: quorate_sdk::TrustFile,
    genesis: LightClient,
}

impl TrustFile {
    /// Creates a handle to the trust file at `path`, for the chain whose genesis light client is `genesis`. The file
    /// need not exist yet.
    pub fn new(path: impl Into<PathBuf>, genesis: LightClient) -> Self {
        Self { file: quorate_sdk::TrustFile::new(path), genesis }
    }

    /// Loads the light client from the file. Returns the genesis light client if the file does not exist.
    ///
    /// # Errors
    /// Returns [`ClientError::TrustFile`] if the file cannot be read, is malformed or belongs to another chain.
    pub fn load(&self) -> Result<LightClient, ClientError> {
        Ok(block_on(self.file.load(&self.genesis))?)
    }

    /// Durably saves the validator sets that `trusted` has verified and the file does not have yet.
    ///
    /// Nothing is saved until `trusted` has reached the epoch of its trusted checkpoint.
    ///
    /// # Errors
    /// Returns [`ClientError::TrustFile`] if the file cannot be read or written, or if it now contains validator sets
    /// that conflict with `trusted`.
    pub fn keep(&self, trusted: &LightClient) -> Result<(), ClientError> {
        Ok(block_on(self.file.keep(trusted))?)
    }
}

impl From<TrustFile> for quorate_sdk::TrustFile {
    fn from(wrapper: TrustFile) -> Self {
        wrapper.file
    }
}
