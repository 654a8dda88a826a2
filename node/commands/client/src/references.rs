//! Looks up the *references* (idempotency keys) of payments. The chain treats `inv-1` and `INV-1` as different references, but
//! people mean the same payment by both *spellings*.

use crate::error::Error;
use crate::sdk::run;
use crate::session::Session;
use quorate_rpc_client::types::idempotency::IdempotencyKey;
use quorate_rpc_client::types::similar_payments;
use quorate_rpc_client::types::similar_payments::Spelling;
use quorate_sdk::requests::{Payment, ReferenceState};
use quorate_types::AccountId;

/// Returns the state of each payment's reference.
pub(crate) fn reference_states(
    session: &Session,
    payer: AccountId,
    payments: &[Payment],
) -> Result<Vec<ReferenceState>, Error> {
    match run(session.sdk()?.reference_states(payer, payments)) {
        // A chain without blocks has no proofs and no payments. A node gains nothing by claiming this falsely, because it could
        // hide the same payments with the proof of an old block.
        Err(Error::Sdk(error)) if error.is_before_first_block() => {
            Ok(vec![ReferenceState::Unused; payments.len()])
        }
        states => states,
    }
}

/// Returns the references that `payer` has used only in another letter case or Unicode form.
pub(crate) fn used_spellings<'a>(
    session: &Session,
    payer: AccountId,
    references: impl IntoIterator<Item = &'a IdempotencyKey>,
) -> Result<Vec<Spelling>, Error> {
    run(session.sdk()?.used_spellings(payer, &Vec::from_iter(references.into_iter().cloned())))
}

/// Fails if `payer` has used one of the references in another spelling.
pub(crate) fn check_spellings<'a>(
    session: &Session,
    payer: AccountId,
    references: impl IntoIterator<Item = &'a IdempotencyKey>,
) -> Result<(), Error> {
    run(session.sdk()?.check_spellings(payer, &Vec::from_iter(references.into_iter().cloned())))
}

/// Returns the text that all spellings of a reference share.
pub(crate) fn folded(reference: &IdempotencyKey) -> String {
    similar_payments::folded(reference.as_str())
}
