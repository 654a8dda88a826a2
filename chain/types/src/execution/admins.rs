//! The chain always has an admin, as long as one is known to be active. Version 2 of the rules keeps some of them in the state:
//! all who have done something as such, or became one, until there are [`ADMINS_MAX`].

use super::ensure;
use super::pending_state::{Draft, Outcome};
use super::permission::is_chain_admin;
use crate::codec::List;
use crate::ids::AccountId;
use crate::receipt::ExecutionError;
use crate::state::{ADMINS_MAX, AccountStatus, StateError, StateKey, StateReader, StateValue};

fn known<R: StateReader>(draft: &Draft<'_, R>) -> Result<Vec<AccountId>, StateError> {
    match draft.get(&StateKey::Admins)? {
        Some(StateValue::Admins(admins)) => Ok(admins.into_inner()),
        _ => Ok(Vec::new()),
    }
}

fn is_active<R: StateReader>(draft: &Draft<'_, R>, id: AccountId) -> Result<bool, StateError> {
    let account = draft.account_entry(id)?;
    Ok(account.is_some_and(|account| is_chain_admin(&account) && account.status == AccountStatus::Active))
}

/// This account is an admin of the chain.
pub(super) fn seen<R: StateReader>(draft: &mut Draft<'_, R>, id: AccountId) -> Outcome {
    let mut admins = known(draft)?;
    if admins.contains(&id) {
        return Ok(());
    }
    if admins.len() == ADMINS_MAX {
        let mut still = Vec::new();
        for admin in admins {
            if is_active(draft, admin)? {
                still.push(admin);
            }
        }
        admins = still;
    }
    admins.push(id);
    admins.truncate(ADMINS_MAX);
    let admins = List::new(admins).map_err(|error| StateError::Store(error.0))?;
    draft.put(StateKey::Admins, Some(StateValue::Admins(admins)))?;
    Ok(())
}

/// Fails if an admin of the chain would cease to be one by its own hand, and no other is known.
pub(super) fn ensure_another<R: StateReader>(
    draft: &Draft<'_, R>,
    actor: AccountId,
    ceases: AccountId,
) -> Outcome {
    // Who does it to another one is itself one.
    if actor != ceases || !draft.rules.switches().protect_last_admin || !is_active(draft, ceases)? {
        return Ok(());
    }
    for other in known(draft)?.into_iter().filter(|other| *other != ceases) {
        if is_active(draft, other)? {
            return Ok(());
        }
    }
    ensure(false, ExecutionError::LastAdmin)
}
