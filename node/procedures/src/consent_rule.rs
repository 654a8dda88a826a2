//! Decides whether an account has consented to its organisation, for the warnings of `quorate tx` and `quorate query`.

use quorate_rpc_client::types::state::{AccountView, QueryState};
use quorate_types::proof::Hexed;
use quorate_types::state::{Standing, StateKey, StateValue};
use quorate_types::{Nonce, OrganisationId};

/// Returns an account's organisation if the account has neither sent a transaction nor agreed as a party to one.
/// `read` fetches a state entry, and is called only if the account itself does not settle the question.
pub fn organisation_without_consent<E>(
    account: &AccountView,
    read: impl FnOnce(QueryState) -> Result<Option<Hexed<StateValue>>, E>,
) -> Result<Option<OrganisationId>, E> {
    if account.organisation.is_none() || account.nonce != Nonce::ZERO {
        return Ok(None);
    }
    let standing = read(QueryState::new(Hexed(StateKey::Standing(account.address))))?;
    let has_agreed = matches!(standing, Some(Hexed(StateValue::Standing(Standing { agreed: true, .. }))));
    Ok(account.organisation.filter(|_| !has_agreed))
}
