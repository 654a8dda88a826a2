//! The search terms of forced transfers, holds and the other actions of protocol version 4.

use super::{Term, words};
use crate::keys::short_hash;
use quorate_rpc_types::movements::{Action, ActionKind};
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

    /// Returns the search term for transactions with an action in the asset that has this address.
    pub(crate) fn token(address: Address) -> Self {
        Self(short_hash(67, &[&address.0]))
    }

    pub(super) fn of_action(action: &Action) -> Vec<Self> {
        let mut terms = vec![Self::action(action.kind)];
        terms.extend(action.hold.map(Self::hold));
        terms.extend(action.token.map(Self::token));
        terms.extend(action.parties().map(|party| Self::party(party.ethereum_address)));
        let reason = action.reason.as_deref().unwrap_or_default();
        terms.extend(words(reason.as_bytes()).iter().map(|word| Self::word(word)));
        terms
    }
}
