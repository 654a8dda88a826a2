//! The search terms of forced transfers, holds and the other actions of protocol version 4.
//! The number in each hash identifies the kind of term in the stored index.

use super::{Term, words};
use crate::keys::short_hash;
use quorate_rpc_types::movements::{Action, ActionKind, TransactionRow};
use quorate_types::contracts::account_address;
use quorate_types::{Address, Word};

impl Term {
    /// Returns the search term for transactions with an action of this type.
    pub(crate) fn action(kind: ActionKind) -> Self {
        Self(short_hash(64, &[kind.name().as_bytes()]))
    }

    /// Returns the search term for transactions that changed a hold.
    pub(crate) fn hold(id: Word) -> Self {
        Self(short_hash(65, &[&id.0]))
    }

    /// Returns the search term for transactions with an action or a call's movement that names this party. A receipt can lack the party's id.
    pub(crate) fn party(address: Address) -> Self {
        Self(short_hash(66, &[&address.0]))
    }

    /// Returns the terms of the parties of a transaction's contract calls. The receipt does not name an account that has
    /// received and paid the same total, or that only an action names.
    pub(crate) fn of_parties(row: &TransactionRow) -> impl Iterator<Item = Self> {
        let of_calls = row.movements.iter().filter(|movement| movement.contract);
        let accounts = of_calls.flat_map(|movement| movement.from.into_iter().chain(movement.to));
        let moved = accounts.map(|id| id.wallet_address().unwrap_or_else(|| account_address(id)));
        let named = row.actions.iter().flat_map(Action::parties).map(|party| party.ethereum_address);
        moved.chain(named).map(Self::party)
    }

    /// Returns the search term for transactions with an action in the asset that has this address.
    pub(crate) fn token(address: Address) -> Self {
        Self(short_hash(67, &[&address.0]))
    }

    pub(super) fn of_action(action: &Action) -> Vec<Self> {
        let mut terms = vec![Self::action(action.kind)];
        terms.extend(action.hold.map(Self::hold));
        terms.extend(action.token.map(Self::token));
        let reason = action.reason.as_deref().unwrap_or_default();
        terms.extend(words(reason.as_bytes()).iter().map(|word| Self::word(word)));
        terms
    }
}
