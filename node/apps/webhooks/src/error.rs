//! The error type of this crate.

/// An invalid setting of a webhook target. The message never contains a secret or a URL.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct WebhookError(pub(crate) String);

impl WebhookError {
    pub(crate) fn new(message: impl Into<String>) -> Self {
        Self(message.into())
    }
}
