//! Decides which accounts a narrow credential (an API token or login that is limited to some accounts) covers. The
//! latest state decides, also for requests about the past.

use crate::errors::ApiError;
use quorate_access::AccountLimit;
use quorate_rpc_types::address::visible;
use quorate_rpc_types::movements::Movement;
use quorate_rpc_types::system_state::PartyView;
use quorate_types::state::{ContractReader, StateError, StateKey, StateReader};
use quorate_types::{AccountId, AssetId};
use std::cell::Cell;

/// Builds the error `forbidden` for a narrow credential. `consequence` completes a sentence after "so".
pub(crate) fn refusal(consequence: &str) -> ApiError {
    ApiError::private(
        crate::errors::ErrorKind::Forbidden,
        format!("your API token or login is limited to some accounts, so {consequence}"),
        serde_json::Value::Null,
    )
}

/// A credential's limit together with the state that it is applied to.
pub(crate) struct Viewer<'a> {
    pub(crate) limit: &'a AccountLimit,
    state: &'a dyn StateReader,
    /// The error of a state read that has failed. The check that needed it has returned `false`.
    failure: Cell<Option<StateError>>,
}

impl<'a> Viewer<'a> {
    /// Runs a filter. It fails if any read of the state has failed, so that a filter never silently drops a payment.
    pub(crate) fn read<T>(
        limit: &'a AccountLimit,
        state: &'a dyn StateReader,
        run: impl FnOnce(&Viewer<'_>) -> T,
    ) -> Result<T, StateError> {
        let viewer = Self { limit, state, failure: Cell::new(None) };
        let result = run(&viewer);
        viewer.failure.take().map_or(Ok(result), Err)
    }

    /// Runs a check or a filter of a request, as [`Self::read`] does.
    pub(crate) fn with<T>(
        limit: &'a AccountLimit,
        state: &'a dyn StateReader,
        run: impl FnOnce(&Viewer<'_>) -> Result<T, ApiError>,
    ) -> Result<T, ApiError> {
        Self::read(limit, state, run)?
    }

    fn unless_failed(&self, found: Result<bool, StateError>) -> bool {
        found.unwrap_or_else(|error| {
            self.failure.set(Some(error));
            false
        })
    }

    /// Adds the ids of the accounts and assets that movements name only by their Ethereum addresses.
    pub(crate) fn identify(&self, movements: &mut [Movement]) {
        self.unless_failed(Movement::identify_all(movements, self.state).map(|()| true));
    }

    /// Returns whether the credential may read an account.
    pub(crate) fn owns(&self, account: AccountId) -> bool {
        self.unless_failed(self.limit.covers(self.state, account))
    }

    /// Returns whether the credential may submit an account's transactions.
    pub(crate) fn may_send(&self, account: AccountId) -> bool {
        self.unless_failed(self.limit.covers_sender(self.state, account))
    }

    /// Returns whether the credential may read the account behind an Ethereum address.
    pub(crate) fn owns_address(&self, address: quorate_types::Address) -> bool {
        let owner = self.state.address_owner(address);
        self.unless_failed(owner.map(|owner| owner.is_some_and(|owner| self.owns(owner))))
    }

    /// Returns whether the credential may read a party of a hold or of an action.
    pub(crate) fn owns_party(&self, party: &PartyView) -> bool {
        party.account.map_or_else(|| self.owns_address(party.ethereum_address), |account| self.owns(account))
    }

    /// Returns whether an asset has this id.
    pub(crate) fn is_asset(&self, id: AssetId) -> bool {
        self.unless_failed(self.state.get(&StateKey::Asset(id)).map(|asset| asset.is_some()))
    }

    /// Fails unless the credential may read an account. The error does not reveal whether the account exists.
    pub(crate) fn require(&self, account: AccountId) -> Result<(), ApiError> {
        if self.owns(account) { Ok(()) } else { Err(self.foreign(account)) }
    }

    /// Fails unless the credential may submit an account's transactions.
    pub(crate) fn require_sender(&self, account: AccountId) -> Result<(), ApiError> {
        if self.may_send(account) { Ok(()) } else { Err(self.foreign(account)) }
    }

    fn foreign(&self, account: AccountId) -> ApiError {
        let rule = match self.limit {
            AccountLimit::Accounts(_) => "",
            AccountLimit::Organisation(_) => {
                ". It covers the accounts that have consented to its organisation"
            }
        };
        refusal(&format!("it does not cover the account {}{rule}", visible(account)))
    }
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;
    use quorate_types::state::{Account, Roles, StateValue};
    use quorate_types::{Nonce, OrganisationId};
    use std::collections::BTreeMap;

    /// A state in memory. Reading the account with the id of all zeros fails.
    #[derive(Default)]
    pub(in crate::narrow) struct State(pub(in crate::narrow) BTreeMap<StateKey, StateValue>);

    impl StateReader for State {
        fn get(&self, key: &StateKey) -> Result<Option<StateValue>, StateError> {
            if *key == StateKey::Account(AccountId([0; 32])) {
                return Err(StateError::Store("damaged".to_owned()));
            }
            Ok(self.0.get(key).cloned())
        }
    }

    #[test]
    fn an_organisation_covers_only_its_accounts_that_have_consented() {
        let bank = OrganisationId([8; 32]);
        let rival = OrganisationId([9; 32]);
        let mut state = State::default();
        let accounts = [(1, Some(bank), 1), (2, Some(bank), 0), (3, Some(rival), 0), (4, None, 1)];
        for (id, organisation, nonce) in accounts {
            let account = Account { nonce: Nonce(nonce), ..Account::new(organisation, Roles::MEMBER) };
            state.0.insert(StateKey::Account(AccountId([id; 32])), StateValue::Account(account));
        }
        let limit = AccountLimit::Organisation(bank);
        let ids = [1, 2, 3, 4, 5].map(|id| AccountId([id; 32]));
        assert_eq!(ids.map(|id| limit.covers(&state, id).unwrap()), [true, false, false, false, false]);
        assert_eq!(ids.map(|id| limit.covers_sender(&state, id).unwrap()), [true, true, false, false, false]);

        let unreadable = Viewer::with(&limit, &state, |viewer| Ok(viewer.owns(AccountId([0; 32]))));
        assert_eq!(unreadable, Err(ApiError::Internal));
    }
}
