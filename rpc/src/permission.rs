//! What callers may do, where they are told apart.

use crate::errors::ApiError;

/// What a caller must be allowed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Scope {
    /// To read.
    Read,
    /// To hand over transactions.
    Submit,
    /// To use private data. [`Allowed`] never grants it, and the handler checks the right and the collection.
    #[cfg(feature = "v0_5")]
    Private,
}

/// What a caller may.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Allowed {
    pub(crate) read: bool,
    pub(crate) submit: bool,
}

impl Allowed {
    pub(crate) const fn check(self, scope: Scope) -> Result<(), ApiError> {
        match scope {
            Scope::Read if self.read => Ok(()),
            Scope::Submit if self.submit => Ok(()),
            _ => Err(ApiError::Forbidden),
        }
    }
}
