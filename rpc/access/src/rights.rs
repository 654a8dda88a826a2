//! The rights of a credential, which is an API token or a login through single sign-on.

use crate::account_limit::AccountLimit;
use crate::private_access::PrivateAccess;
use std::time::SystemTime;

/// The maximum number of accounts to which one credential can be limited.
const LIMIT_ACCOUNTS_MAX: usize = 256;

/// Everything that a credential allows. The default allows nothing.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Rights {
    /// Whether the credential allows reading. Without a `limit`, this includes `/metrics`.
    pub read: bool,
    /// Whether the credential allows submitting transactions.
    pub submit: bool,
    /// Whether the credential allows reading `/metrics`.
    pub metrics: bool,
    /// Whether a login may use the admin API. API tokens never may, because that API has its own token.
    pub admin: bool,
    /// The rights to private data.
    pub private: Option<PrivateAccess>,
    /// The accounts to which `read` and `submit` are limited. A credential with a limit has no other rights.
    pub limit: Option<AccountLimit>,
    /// The time from which the credential is refused.
    pub expires: Option<SystemTime>,
}

/// The reason why a credential cannot have a combination of rights.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RightsError {
    /// The limit names no account, or too many.
    #[error("a limit must name 1 to {LIMIT_ACCOUNTS_MAX} accounts, not {0}")]
    Accounts(usize),
    /// The limit is combined with a right that it cannot restrict.
    #[error(
        "a limit to accounts or to an organisation applies only to reading and submitting, so it cannot be \
         combined with rights to metrics, private data or the admin API"
    )]
    LimitWithOtherRights,
}

impl Rights {
    /// Creates the rights to read and to submit, without a limit or an expiry.
    #[must_use]
    pub fn new(read: bool, submit: bool) -> Self {
        Self { read, submit, ..Self::default() }
    }

    /// Checks that the limit is valid and fits the other rights. The server ignores rights that do not fit.
    ///
    /// # Errors
    /// Fails if the limit names no account or too many, or comes with other rights than `read` and `submit`.
    pub fn validate(&self) -> Result<(), RightsError> {
        match &self.limit {
            Some(AccountLimit::Accounts(all)) if !(1..=LIMIT_ACCOUNTS_MAX).contains(&all.len()) => {
                Err(RightsError::Accounts(all.len()))
            }
            Some(_) if self.metrics || self.admin || self.private.is_some() => {
                Err(RightsError::LimitWithOtherRights)
            }
            _ => Ok(()),
        }
    }

    /// Returns whether any of the rights concerns public data. A token with such rights makes the node
    /// require a token from every client.
    #[must_use]
    pub const fn has_public(&self) -> bool {
        self.read || self.submit || self.metrics || self.limit.is_some()
    }

    /// Returns whether the credential has expired at the time `now`.
    #[must_use]
    pub fn is_expired(&self, now: SystemTime) -> bool {
        self.expires.is_some_and(|expires| expires <= now)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_limit_names_a_bounded_number_of_accounts_and_excludes_other_rights() {
        let limited = |count: usize| {
            let accounts = (0..count).map(|id| format!("{id:064}").parse().unwrap()).collect();
            Rights { limit: Some(AccountLimit::Accounts(accounts)), ..Rights::new(true, true) }
        };
        assert_eq!(limited(LIMIT_ACCOUNTS_MAX).validate(), Ok(()));
        for count in [0, LIMIT_ACCOUNTS_MAX + 1] {
            assert_eq!(limited(count).validate(), Err(RightsError::Accounts(count)));
        }
        for rights in [Rights { metrics: true, ..limited(1) }, Rights { admin: true, ..limited(1) }] {
            assert_eq!(rights.validate(), Err(RightsError::LimitWithOtherRights));
        }
    }
}
