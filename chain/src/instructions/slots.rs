//! Writes the storage slots of contracts (rule C23 in `docs/internals/contracts.md`).

use crate::pending_state::{Draft, Outcome, entry_bytes};
use quorate_types::ids::{AccountId, Word};
use quorate_types::state::{StateKey, StateValue};

/// Writes or clears a storage slot. Returns its size in bytes if it is new, and otherwise 0. The caller must charge
/// those bytes to `actor`. A slot keeps its first payer, who is refunded when it is cleared.
pub(super) fn write_slot(
    draft: &mut Draft<'_>,
    actor: AccountId,
    key: StateKey,
    value: Word,
) -> Outcome<u64> {
    let payer = match draft.load(key.clone())? {
        Some(StateValue::Slot(_, payer)) => Some(*payer),
        _ => None,
    };
    if value == Word::ZERO {
        draft.put_paid(key, None, actor, payer)?;
        return Ok(0);
    }
    let entry = StateValue::Slot(value, payer.unwrap_or(actor));
    let new_bytes = if payer.is_none() { entry_bytes(&key, &entry) } else { 0 };
    draft.put(key, Some(entry))?;
    Ok(new_bytes)
}
