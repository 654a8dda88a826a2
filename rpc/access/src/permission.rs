//! The permissions that calls require and that API tokens grant.

/// The error that a credential lacks the permission for a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the credential lacks the permission for this call")]
pub struct Forbidden;

/// The permission that a call requires.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Scope {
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
pub struct Allowed {
    /// Whether the caller may read.
    pub read: bool,
    /// Whether the caller may submit transactions.
    pub submit: bool,
    /// Whether the credential is *narrow*, which means that its permissions are limited to some accounts.
    pub narrow: bool,
}

impl Allowed {
    /// Checks a permission for the data of all accounts, which a narrow credential never has.
    ///
    /// # Errors
    /// Fails if the permission is missing, or is limited to some accounts.
    pub const fn check(self, scope: Scope) -> Result<(), Forbidden> {
        if self.narrow { Err(Forbidden) } else { self.check_narrowed(scope) }
    }

    /// Checks a permission for a route that enforces the limit of a narrow credential itself.
    ///
    /// # Errors
    /// Fails if the permission is missing.
    pub const fn check_narrowed(self, scope: Scope) -> Result<(), Forbidden> {
        match scope {
            Scope::Read if self.read => Ok(()),
            Scope::Submit if self.submit => Ok(()),
            _ => Err(Forbidden),
        }
    }
}
