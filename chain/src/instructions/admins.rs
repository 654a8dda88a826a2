//! Prevents the last active chain admin from resigning.
//!
//! From protocol version 2, the state lists up to [`ADMINS_MAX`] chain admins. An account is added
//! when it becomes an admin or acts as one.

use crate::pending_state::{Draft, Outcome};
use quorate_types::codec::List;
use quorate_types::ids::AccountId;
use quorate_types::receipt::ExecutionError;
use quorate_types::state::{
    ADMINS_MAX, Account, AccountStatus, Roles, StateError, StateKey, StateReader, StateValue,
};

fn known(draft: &Draft<'_>) -> Result<Vec<AccountId>, StateError> {
    match draft.get(&StateKey::Admins)? {
        Some(StateValue::Admins(admins)) => Ok(admins.into_inner()),
        _ => Ok(Vec::new()),
    }
}

fn is_active(draft: &Draft<'_>, id: AccountId) -> Result<bool, StateError> {
    let account = draft.account_entry(id)?;
    Ok(account.is_some_and(|account| is_chain_admin(&account) && account.status == AccountStatus::Active))
}

/// Adds an account to the state's list of known chain admins. If the list is full, inactive admins
/// are removed first, and the account is left out if there is still no room.
pub(super) fn record(draft: &mut Draft<'_>, id: AccountId) -> Outcome {
    let mut admins = known(draft)?;
    if admins.contains(&id) {
        return Ok(());
    }
    if admins.len() == ADMINS_MAX {
        let mut active = Vec::new();
        for admin in admins {
            if is_active(draft, admin)? {
                active.push(admin);
            }
        }
        admins = active;
    }
    admins.push(id);
    admins.truncate(ADMINS_MAX);
    let admins = List::new(admins).map_err(|error| StateError::Store(error.0))?;
    draft.put(StateKey::Admins, Some(StateValue::Admins(admins)))?;
    Ok(())
}

/// Fails if the acting account would end its own position as chain admin while no other active admin is
/// known.
pub(super) fn ensure_another(draft: &Draft<'_>, actor: AccountId, loses_admin_role: AccountId) -> Outcome {
    // An actor that demotes another admin is itself an admin, so one remains.
    if actor != loses_admin_role || !draft.rules.protect_last_admin || !is_active(draft, loses_admin_role)? {
        return Ok(());
    }
    for other in known(draft)?.into_iter().filter(|other| *other != loses_admin_role) {
        if is_active(draft, other)? {
            return Ok(());
        }
    }
    Err(ExecutionError::LastAdmin.into())
}

pub(super) fn is_chain_admin(account: &Account) -> bool {
    account.roles.has(Roles::ADMIN) && account.organisation.is_none()
}
