//! The limit of a *narrow* credential, which is an API token or login for only some accounts.

use quorate_rpc_types::address::visible;
use quorate_types::state::{Account, StateError, StateReader, has_consented};
use quorate_types::{AccountId, Nonce, OrganisationId};
use std::collections::BTreeSet;
use std::fmt;

/// The accounts to which a narrow credential is limited.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AccountLimit {
    /// The listed accounts, of which there are 1 to 256.
    Accounts(BTreeSet<AccountId>),
    /// The accounts of one organisation.
    Organisation(OrganisationId),
}

impl fmt::Display for AccountLimit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Accounts(accounts) => {
                f.write_str(if accounts.len() == 1 { "account" } else { "accounts" })?;
                accounts.iter().try_for_each(|account| write!(f, " {}", visible(*account)))
            }
            Self::Organisation(organisation) => write!(f, "organisation {organisation}"),
        }
    }
}

impl AccountLimit {
    /// Returns whether a credential with this limit may read an account.
    ///
    /// An organisation covers only the accounts that have consented to it, because an admin can register any unused address.
    ///
    /// # Errors
    /// Fails if the state cannot be read.
    pub fn covers(&self, state: &dyn StateReader, id: AccountId) -> Result<bool, StateError> {
        match self {
            Self::Accounts(accounts) => Ok(accounts.contains(&id)),
            Self::Organisation(organisation) => match member(state, id, *organisation)? {
                Some(account) => has_consented(state, id, &account),
                None => Ok(false),
            },
        }
    }

    /// Returns whether a credential with this limit may submit an account's transactions and read its nonce. Unlike
    /// [`Self::covers`], this includes an organisation's unused accounts, whose first transaction gives the consent.
    ///
    /// # Errors
    /// Fails if the state cannot be read.
    pub fn covers_sender(&self, state: &dyn StateReader, id: AccountId) -> Result<bool, StateError> {
        if let Self::Organisation(organisation) = self
            && member(state, id, *organisation)?.is_some_and(|account| account.nonce == Nonce::ZERO)
        {
            return Ok(true);
        }
        self.covers(state, id)
    }
}

fn member(
    state: &dyn StateReader,
    id: AccountId,
    organisation: OrganisationId,
) -> Result<Option<Account>, StateError> {
    Ok(state.account_entry(id)?.filter(|account| account.organisation == Some(organisation)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_limit_shows_its_accounts_as_addresses() {
        let account = AccountId([7; 32]);
        let limit = AccountLimit::Accounts([account].into());
        assert_eq!(limit.to_string(), format!("account {}", account.bech32m()));
    }
}
