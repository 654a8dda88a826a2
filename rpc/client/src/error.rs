//! How a call fails.

use quorate_rpc_types::{RpcError, Unproven};
use quorate_types::proof::ProofError;
use quorate_types::text::shown;
use std::io::ErrorKind;

/// Why there is no answer.
#[derive(Debug, thiserror::Error)]
pub enum ClientError {
    /// Not an address that can be called.
    #[error(
        "{0:?} is not an address of the form http://HOST:PORT or https://HOST:PORT, with a port up to 65535"
    )]
    Url(String),
    /// Nobody answered, or not to the end.
    #[error("no answer from {url}: {}", explain(source))]
    Unreachable {
        /// Who was asked.
        url: String,
        /// What happened.
        source: Box<ureq::Error>,
    },
    /// Something answered that is no Quorate node, or of another version.
    #[error("{url} does not answer as a Quorate node (HTTP {status}): {}", shown(.what))]
    NotANode {
        /// Who was asked.
        url: String,
        /// The HTTP status.
        status: u16,
        /// What is wrong with the answer.
        what: String,
    },
    /// The node refused or failed.
    #[error("{0}")]
    Rpc(#[from] RpcError),
    /// The answer does not prove itself: do not believe it, and ask another node.
    #[error("the answer is not proven: {0}")]
    Proof(#[from] ProofError),
    /// A certificate or key that is none.
    #[error("the certificate: {0}")]
    Certificate(String),
    /// A file that is no saved proof.
    #[error("not a saved proof: {0}")]
    Saved(String),
    /// What was learnt of the validators cannot be read or kept.
    #[error("the trust file {}: {what}", path.display())]
    TrustFile {
        /// The file.
        path: std::path::PathBuf,
        /// What is wrong, and what to do.
        what: String,
    },
}

/// What rustls says of a certificate that does not hold, and what to do.
const CERTIFICATES: [(&str, &str); 4] = [
    (
        "CaUsedAsEndEntity",
        "the node's certificate is one that signs others, not one of a server. Make it with CA:FALSE (openssl req -x509 … \
         -addext basicConstraints=critical,CA:FALSE)",
    ),
    (
        "UnknownIssuer",
        "nobody who is trusted signed the node's certificate. Name who did, or a self-signed one itself, as CA",
    ),
    ("not valid for name", "the node's certificate is for other names"),
    ("expired", "the node's certificate is too old"),
];

fn of_certificate(error: &ureq::Error) -> Option<&'static str> {
    let said = error.to_string();
    let is_it = |(sign, _): &&(&str, &str)| said.contains(sign);
    said.contains("certificate").then(|| CERTIFICATES.iter().find(is_it).map_or("", |(_, what)| *what))
}

fn explain(error: &ureq::Error) -> String {
    of_certificate(error).filter(|what| !what.is_empty()).map_or_else(|| error.to_string(), str::to_owned)
}

impl ClientError {
    /// Whether the same call may work a little later.
    #[must_use]
    pub fn is_transient(&self) -> bool {
        match self {
            Self::Unreachable { source, .. } => of_certificate(source).is_none(),
            // A proxy before a node that is away.
            Self::NotANode { status: 502..=504, .. } => true,
            Self::Rpc(error) => error.retry_after().is_some(),
            Self::Url(_)
            | Self::NotANode { .. }
            | Self::Proof(_)
            | Self::Certificate(_)
            | Self::Saved(_)
            | Self::TrustFile { .. } => false,
        }
    }

    /// Whether what was asked for may have been done, or may still be, though nobody says so.
    #[must_use]
    pub fn may_be_done(&self) -> bool {
        match self {
            Self::Unreachable { source, .. } => match &**source {
                ureq::Error::Io(error) if error.kind() == ErrorKind::ConnectionRefused => false,
                ureq::Error::HostNotFound | ureq::Error::ConnectionFailed => false,
                source => of_certificate(source).is_none(),
            },
            Self::NotANode { status, .. } => matches!(status, 502..=504),
            Self::Rpc(error) => match error.reason() {
                "busy" | "timeout" | "stopping" => true,
                "commit_timeout" => self.known() != Some("never"),
                _ => false,
            },
            Self::Url(_)
            | Self::Proof(_)
            | Self::Certificate(_)
            | Self::Saved(_)
            | Self::TrustFile { .. } => false,
        }
    }

    /// What the node knows of a transaction that was not committed in time: `pending`, `unseen` or `never`.
    #[must_use]
    pub fn known(&self) -> Option<&str> {
        match self {
            Self::Rpc(error) if error.reason() == "commit_timeout" => error.data.get("known")?.as_str(),
            _ => None,
        }
    }

    /// The node's reason, as in `wrong_nonce`, if the node gave one.
    #[must_use]
    pub fn reason(&self) -> Option<&str> {
        match self {
            Self::Rpc(error) => Some(error.reason()),
            _ => None,
        }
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
