//! Records an account's consent to its organisation, or that it has acted without consent (rule V7 in
//! `docs/internals/version-4.md`).
//!
//! An account with a nonce above 0 counts as having consented to being managed by its organisation. If its transactions
//! were not meant as consent, the account is *marked* in a slot of the registry, the system contract for memberships.

use crate::engine::call_of;
use crate::pending_state::{Draft, Outcome};
use quorate_types::contracts::{REGISTRY, account_address};
use quorate_types::ids::AccountId;
use quorate_types::registry::RegistryCall;
use quorate_types::state::membership::{has_consented, is_marked, mark_slot};
use quorate_types::state::{MembershipFlags, StateError, StateReader};
use quorate_types::transaction::Transaction;

/// Records whether an account has agreed to being managed by its organisation, and removes its mark.
pub(super) fn set_agreed(draft: &mut Draft<'_>, id: AccountId, agreed: bool) -> Outcome {
    let membership_flags = draft.membership_flags(id)?;
    if membership_flags.agreed != agreed {
        draft.put_membership_flags(id, MembershipFlags { agreed, ..membership_flags })?;
    }
    Ok(draft.put_registry_value(mark_slot(id), 0)?)
}

/// Marks an account that is about to act, unless it has consented. Its nonce would otherwise count as consent.
pub(crate) fn mark(draft: &mut Draft<'_>, id: AccountId) -> Result<(), StateError> {
    match draft.account_entry(id)? {
        Some(account) if account.organisation.is_some() && !has_consented(draft, id, &account)? => {
            draft.put_registry_value(mark_slot(id), 1)
        }
        _ => Ok(()),
    }
}

/// Returns whether an account that has sent no transaction consents by acting in this one. Asking to move to another
/// organisation is never consent, because the account could otherwise not leave a stranger's organisation.
pub(crate) fn is_implied(draft: &Draft<'_>, id: AccountId, transaction: &Transaction) -> bool {
    !draft.rules.system_contracts || (!draft.explicit_consent && !moves(transaction, id))
}

/// Returns whether a transaction calls the registry to move an account (V9).
fn moves(transaction: &Transaction, id: AccountId) -> bool {
    let steps = transaction.body().instructions.iter();
    steps
        .filter_map(|step| call_of(account_address(id), &step.instruction))
        .filter(|call| call.to == Some(REGISTRY))
        .any(|call| matches!(RegistryCall::decode(call.input), Some(RegistryCall::Move(moved, _)) if moved == id))
}

/// Records that an account which has sent no transaction acts in another account's.
pub(crate) fn note_first_step(draft: &mut Draft<'_>, id: AccountId, transaction: &Transaction) -> Outcome {
    if is_implied(draft, id, transaction) && !is_marked(draft, id)? {
        set_agreed(draft, id, true)
    } else {
        Ok(mark(draft, id)?)
    }
}
