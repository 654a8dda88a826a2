//! The client's error type.

use quorate_rpc_types::{RpcError, Unproven};
use quorate_sdk::delivery::{Failure, may_be_done};
use quorate_sdk::{ForkFound, InvalidResponse, TrustFileError};
use quorate_system::http::rejected_certificate;
use quorate_types::proof::ProofError;
use quorate_types::text::shown;
use std::io::ErrorKind;
use std::sync::Arc;

/// An error from a request to a node, or from verifying its response.
#[derive(Clone, Debug, thiserror::Error)]
pub enum ClientError {
    /// The node's URL is not a valid `http` or `https` URL.
    #[error(
        "{0:?} is not an address of the form http://HOST:PORT or https://HOST:PORT, with a port up to 65535"
    )]
    Url(String),
    /// Plain HTTP would expose the token to the network, and [`Access`](crate::Access) does not allow that.
    #[error("{0}")]
    ExposedToken(String),
    /// The connection failed, timed out or closed before the response was complete.
    #[error("no response from the node at {url}: {}", explain(url, source))]
    Unreachable {
        /// The URL of the node.
        url: String,
        /// The underlying network or TLS error.
        source: Arc<ureq::Error>,
    },
    /// The server's response is not a valid API response. The server may be a proxy, another program or an incompatible
    /// Quorate version.
    #[error(
        "the server at {url} did not return a valid Quorate API response (HTTP {status}): {}{}",
        shown(.what),
        if *.status == 413 { ". Raise the request body limit of the proxy in front of the node" } else { "" }
    )]
    NotANode {
        /// The URL of the server.
        url: String,
        /// The HTTP status of the response.
        status: u16,
        /// A description of what is wrong with the response.
        what: String,
    },
    /// The node returned an error.
    #[error("{0}")]
    Rpc(#[from] RpcError),
    /// The proof is missing, is invalid or does not match the response. Do not trust the response, and query another
    /// node.
    #[error(
        "cannot verify the response: {0}{hint}",
        hint = if matches!(.0, ProofError::Certificate(_) | ProofError::SetChange { .. }) { ". Check that the genesis document is this chain's" } else { "" }
    )]
    Proof(#[from] ProofError),
    /// A TLS certificate or private key in [`Access`](crate::Access) cannot be read.
    #[error("cannot use the TLS certificate or key: {0}")]
    Certificate(String),
    /// A proof file is malformed or would be too large.
    #[error("invalid proof file: {0}")]
    Saved(String),
    /// The trust file cannot be read or written, or does not match the chain.
    #[error("cannot use the trust file {}: {what}", path.display())]
    TrustFile {
        /// The path of the trust file.
        path: std::path::PathBuf,
        /// A description of the problem, and of the remedy if there is one.
        what: String,
    },
    /// The SDK has reported an error whose cause is none of the above.
    #[error(transparent)]
    Sdk(quorate_sdk::Error),
}

/// Checks whether a TLS server has ended the connection. A client learns of a refused certificate only after the handshake.
fn is_tls_hang_up(url: &str, error: &ureq::Error) -> bool {
    let ureq::Error::Io(cause) = error else { return false };
    let is_closed = matches!(cause.kind(), ErrorKind::BrokenPipe | ErrorKind::ConnectionReset);
    url.starts_with("https:") && is_closed || cause.to_string().contains("received fatal alert")
}

fn explain(url: &str, error: &ureq::Error) -> String {
    match rejected_certificate(error) {
        Some(rejected) => rejected.with_remedy("--tls-ca (`Access::ca` in Rust)"),
        None if is_tls_hang_up(url, error) => {
            format!(
                "{error}. If the node requires a client certificate, check that yours is valid and not revoked"
            )
        }
        None => {
            format!("{error}. Check that the node is running, and that the URL has its API port and scheme")
        }
    }
}

impl ClientError {
    /// Checks whether the error is temporary, so that the same request may succeed if you retry it later.
    #[must_use]
    pub fn is_transient(&self) -> bool {
        match self {
            Self::Unreachable { source, .. } => rejected_certificate(source).is_none(),
            // A proxy returns these statuses while it is overloaded, or while the node behind it is down.
            Self::NotANode { status: 408 | 429 | 500.., .. } => true,
            Self::Rpc(error) => error.retry_after().is_some(),
            Self::Sdk(error) => error.is_temporary(),
            Self::Url(_)
            | Self::ExposedToken(_)
            | Self::NotANode { .. }
            | Self::Proof(_)
            | Self::Certificate(_)
            | Self::Saved(_)
            | Self::TrustFile { .. } => false,
        }
    }

    /// Checks whether the request may have taken effect, or may still do so, despite the error.
    ///
    /// If this returns `true` for a submitted transaction, send the same signed bytes again. Do not sign it again with
    /// a new nonce, because both transactions could then be committed.
    #[must_use]
    pub fn may_be_done(&self) -> bool {
        match self {
            Self::Unreachable { source, .. } => match &**source {
                ureq::Error::Io(error) if error.kind() == ErrorKind::ConnectionRefused => false,
                ureq::Error::HostNotFound | ureq::Error::ConnectionFailed => false,
                source => rejected_certificate(source).is_none(),
            },
            // A response that cannot be decoded may be that of a successful call.
            Self::NotANode { status, .. } => matches!(status, 200..=299 | 500..=599),
            Self::Rpc(error) => may_be_done(error),
            Self::Sdk(error) => {
                !error.is_retry_safe() || error.kind() == quorate_sdk::ErrorKind::OutcomeUnknown
            }
            Self::Url(_)
            | Self::ExposedToken(_)
            | Self::Proof(_)
            | Self::Certificate(_)
            | Self::Saved(_)
            | Self::TrustFile { .. } => false,
        }
    }

    /// Returns the status of the transaction in a `commit_timeout` error, or `None` for other errors.
    ///
    /// The status is `pending` if the transaction is still in the mempool, `unseen` if the node could not
    /// confirm that it has it, and `never` if it can no longer be committed.
    #[must_use]
    pub fn known(&self) -> Option<&str> {
        match self {
            Self::Rpc(error) if error.reason() == "commit_timeout" => error.data.get("known")?.as_str(),
            _ => None,
        }
    }

    /// Returns the stable name of an error that the node returned, such as `wrong_nonce`. Returns `None` for errors
    /// that did not come from the node.
    #[must_use]
    pub fn reason(&self) -> Option<&str> {
        match self {
            Self::Rpc(error) => Some(error.reason()),
            _ => None,
        }
    }
}

impl Failure for ClientError {
    fn not_committed(message: String) -> Self {
        Self::Rpc(RpcError { code: 0, message, data: serde_json::json!({ "reason": "timeout" }) })
    }

    fn rpc(&self) -> Option<&RpcError> {
        if let Self::Rpc(error) = self { Some(error) } else { None }
    }

    fn is_temporary(&self) -> bool {
        self.is_transient()
            || matches!(self, Self::Proof(ProofError::Outdated { .. }))
            || matches!(self.reason(), Some("behind" | "not_provable"))
    }

    fn may_have_arrived(&self) -> bool {
        self.may_be_done()
    }
}

impl From<Unproven> for ClientError {
    fn from(error: Unproven) -> Self {
        match error {
            Unproven::Rpc(error) => Self::Rpc(error),
            Unproven::Proof(error) => Self::Proof(error),
            Unproven::Saved(what) => Self::Saved(what),
        }
    }
}

impl From<TrustFileError> for ClientError {
    fn from(error: TrustFileError) -> Self {
        Self::TrustFile { path: error.path, what: error.problem }
    }
}

/// Returns the error of the node, the connection, the proof or the trust file that has caused the SDK's error. An unknown
/// outcome stays as it is, because its cause alone could suggest that the transaction may be signed again.
impl From<quorate_sdk::Error> for ClientError {
    fn from(error: quorate_sdk::Error) -> Self {
        if error.kind() == quorate_sdk::ErrorKind::OutcomeUnknown {
            Self::Sdk(error)
        } else if let Some(rpc) = error.node_error() {
            Self::Rpc(rpc.clone())
        } else if let Some(own) = error.cause::<Self>() {
            own.clone()
        } else if let Some(InvalidResponse { url, status, problem }) = error.cause() {
            Self::NotANode { url: url.clone(), status: *status, what: problem.clone() }
        } else if let Some(proof) = error.cause::<ProofError>() {
            Self::Proof(proof.clone())
        } else if let Some(ForkFound { fork, .. }) = error.cause() {
            Self::Proof(ProofError::Fork(fork.clone()))
        } else if let Some(file) = error.cause::<TrustFileError>() {
            file.clone().into()
        } else {
            Self::Sdk(error)
        }
    }
}
