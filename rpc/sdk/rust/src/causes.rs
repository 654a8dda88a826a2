//! The typed causes that an [`Error`](crate::Error) can carry.

use quorate_types::proof::{Fork, LightClient};
use std::path::PathBuf;
use std::sync::Arc;

/// The reason why a [`Host`](crate::Host) has received no complete response.
#[derive(Clone, Debug)]
pub struct RequestError {
    pub(crate) cause: Arc<dyn std::error::Error + Send + Sync>,
    pub(crate) may_have_arrived: bool,
}

impl RequestError {
    /// Wraps the host's own error, which [`Error::cause`](crate::Error::cause) returns. Set `may_have_arrived` unless the
    /// node cannot have the request, for example because it refused the connection.
    pub fn new(cause: impl Into<Box<dyn std::error::Error + Send + Sync>>, may_have_arrived: bool) -> Self {
        Self { cause: cause.into().into(), may_have_arrived }
    }
}

impl From<String> for RequestError {
    fn from(message: String) -> Self {
        Self::new(message, true)
    }
}

impl From<&str> for RequestError {
    fn from(message: &str) -> Self {
        Self::new(message, true)
    }
}

/// An HTTP response that is not the API's response to the request.
#[derive(Clone, Debug, thiserror::Error)]
#[error("HTTP {status} without a valid API response ({problem})")]
pub struct InvalidResponse {
    /// The URL of the node.
    pub url: String,
    /// The HTTP status of the response.
    pub status: u16,
    /// A description of what is wrong with the response.
    pub problem: String,
}

/// A trust file that cannot be read or written, or that does not match the chain.
#[derive(Clone, Debug, thiserror::Error)]
#[error("cannot use the trust file {}: {problem}", path.display())]
pub struct TrustFileError {
    /// The path of the trust file.
    pub path: PathBuf,
    /// A description of the problem, and of the remedy if there is one.
    pub problem: String,
    /// Whether the file is valid, but contradicts validator sets that a node has supplied.
    pub(crate) is_conflict: bool,
}

/// A block that contradicts the known end of its epoch, with everything that is needed to save the evidence.
#[derive(Clone, Debug, thiserror::Error)]
#[error("{}", quorate_types::proof::ProofError::Fork(.fork.clone()))]
pub struct ForkFound {
    /// The two conflicting certified blocks.
    pub fork: Box<Fork>,
    /// The validator sets that the client had verified, against which the evidence is valid.
    pub trusted: Arc<LightClient>,
    /// The path of the client's trust file, if it has one.
    pub trust_file: Option<PathBuf>,
}
