//! The permissions that calls require and that API tokens grant.

use crate::errors::ApiError;

/// The permission that a call requires.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Scope {
    /// Reading public data.
    Read,
    /// Submitting transactions.
    Submit,
    /// Using private data. [`Allowed`] never grants it, and the handler checks the API token's right for the
    /// requested collection of private records.
    Private,
}

/// The permissions that a caller has for the calls that do not concern private data.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Allowed {
    pub(crate) read: bool,
    pub(crate) submit: bool,
    /// Whether the permissions are limited to some accounts.
    pub(crate) narrow: bool,
}

impl Allowed {
    /// Checks a permission for the data of all accounts, which a narrow credential never has.
    pub(crate) const fn check(self, scope: Scope) -> Result<(), ApiError> {
        if self.narrow { Err(ApiError::Forbidden) } else { self.check_narrowed(scope) }
    }

    /// Checks a permission for a route that enforces the limit of a narrow credential itself.
    pub(crate) const fn check_narrowed(self, scope: Scope) -> Result<(), ApiError> {
        match scope {
            Scope::Read if self.read => Ok(()),
            Scope::Submit if self.submit => Ok(()),
            _ => Err(ApiError::Forbidden),
        }
    }
}
