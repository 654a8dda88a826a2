//! Looks up the references of payments. The chain tells `inv-1` from `INV-1`, but people mean the same payment.

use crate::error::Error;
use crate::sdk::run;
use crate::session::Session;
use quorate_rpc_client::types::idempotency::IdempotencyKey;
use quorate_sdk::requests::{Payment, ReferenceState};
use quorate_types::AccountId;

/// Returns the state of each payment's reference.
pub(crate) fn reference_states(
    session: &Session,
    payer: AccountId,
    payments: &[Payment],
) -> Result<Vec<ReferenceState>, Error> {
    let states = run(session.sdk()?.reference_states(payer, payments));
    or_before_first_block(states, vec![ReferenceState::Unused; payments.len()])
}

/// Returns the position of each payment whose reference is used in another case, with that spelling.
pub(crate) fn used_spellings(
    session: &Session,
    payer: AccountId,
    payments: &[Payment],
) -> Result<Vec<(usize, IdempotencyKey)>, Error> {
    or_before_first_block(run(session.sdk()?.used_spellings(payer, payments)), Vec::new())
}

/// Returns `unused` if the chain has no block yet, which every proof needs. A node that claims this falsely hides no more than it
/// could with the proof of an old block.
fn or_before_first_block<T>(found: Result<T, Error>, unused: T) -> Result<T, Error> {
    match found {
        Err(Error::Sdk(error)) if error.reason() == Some("not_provable") => Ok(unused),
        found => found,
    }
}

/// Returns a reference in lower case.
pub(crate) fn folded(reference: &IdempotencyKey) -> String {
    reference.to_string().to_lowercase()
}
