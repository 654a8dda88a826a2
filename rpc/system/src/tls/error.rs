//! The error of setting up TLS.

/// The reason why TLS cannot be set up with the user's files or settings.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum TlsError {
    /// A file of certificates is invalid.
    #[error("{0}")]
    Certificate(String),
    /// The client's private key is invalid, or does not belong to its certificate.
    #[error("{0}")]
    Key(String),
    /// [`TlsSettings::versions`](super::TlsSettings::versions) is empty.
    #[error("no version of TLS is allowed")]
    NoVersion,
}
