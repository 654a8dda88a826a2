//! The names of accounts, which come from their organisations or from the genesis document.

use crate::components::labels::Labels;
use quorate_rpc_types::account_names::AccountNameView;
use quorate_types::AccountId;
use quorate_types::state::{StateError, StateKey, StateReader, StateValue};
use serde::Deserialize;
use std::collections::BTreeMap;

/// Returns the display name that an account's organisation has given it. Its text starts with the organisation's name.
pub(crate) fn display_name(labels: &Labels<'_>, account: AccountId) -> Option<AccountNameView> {
    AccountNameView::read(&PageState(labels), account).ok().flatten()
}

/// The state entries that one page has read.
struct PageState<'a>(&'a Labels<'a>);

impl StateReader for PageState<'_> {
    fn get(&self, key: &StateKey) -> Result<Option<StateValue>, StateError> {
        Ok(self.0.entry(key.clone()))
    }
}

/// The names of the accounts that the genesis document names.
#[derive(Debug, Default, Deserialize)]
pub(crate) struct Names {
    #[serde(default)]
    accounts: Vec<Named>,
    /// The position of each account in `accounts`.
    #[serde(skip)]
    positions: BTreeMap<AccountId, usize>,
}

#[derive(Debug, Deserialize)]
struct Named {
    #[serde(default)]
    name: Option<String>,
    address: AccountId,
}

impl Names {
    /// Reads the account names from a genesis document in JSON.
    pub(crate) fn of(genesis: &str) -> Self {
        let mut names: Self = serde_json::from_str(genesis).unwrap_or_default();
        names.positions = names.accounts().zip(0..).collect();
        names
    }

    pub(crate) fn of_account(&self, account: AccountId) -> Option<&str> {
        self.accounts.get(*self.positions.get(&account)?)?.name.as_deref()
    }

    /// Returns the account with this name, ignoring case.
    pub(crate) fn account(&self, name: &str) -> Option<AccountId> {
        let same = |one: &&Named| one.name.as_ref().is_some_and(|known| known.eq_ignore_ascii_case(name));
        self.accounts.iter().find(same).map(|one| one.address)
    }

    pub(crate) fn accounts(&self) -> impl Iterator<Item = AccountId> {
        self.accounts.iter().map(|one| one.address)
    }
}
