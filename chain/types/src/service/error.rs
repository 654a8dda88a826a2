//! The error type of a replicated service, an application that every node runs.

/// The reason why an operation or a query has no reply. A service creates one from a message with `into()`.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    /// The service has refused with this message. The first 956 bytes (1,024 bytes of revert data, less their ABI
    /// header) are part of the receipt, so they must be deterministic.
    #[error("{0}")]
    Refused(String),
    /// The gas limit is used up.
    #[error("the service ran out of gas")]
    OutOfGas,
    /// The service has panicked. The panic's message is in the node's log, and never in a result.
    #[error("the service panicked")]
    Panicked,
}

impl From<String> for Error {
    fn from(message: String) -> Self {
        Self::Refused(message)
    }
}

impl From<&str> for Error {
    fn from(message: &str) -> Self {
        Self::Refused(message.to_owned())
    }
}
