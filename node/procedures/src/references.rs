//! Looks up the references of payments. The chain tells `inv-1` from `INV-1`, but people mean the same payment.

use crate::error::Error;
use crate::sdk::run;
use crate::session::Session;
use quorate_rpc_client::types::idempotency::IdempotencyKey;
use quorate_sdk::requests::{Payment, ReferenceState};
use quorate_types::AccountId;

/// Returns the state of each payment's reference. Before the chain's first block, which every proof needs, all are unused.
/// A node that claims this falsely gains nothing, because the chain rejects a second payment.
pub(crate) fn reference_states(
    session: &Session,
    payer: AccountId,
    payments: &[Payment],
) -> Result<Vec<ReferenceState>, Error> {
    match run(session.sdk()?.reference_states(payer, payments)) {
        Err(Error::Sdk(error)) if error.reason() == Some("not_provable") => {
            Ok(payments.iter().map(|_| ReferenceState::Unused).collect())
        }
        states => states,
    }
}

/// Returns the position of each payment whose reference is used in all capitals or in all small letters, with that spelling.
pub(crate) fn used_spellings<'a>(
    session: &Session,
    payer: AccountId,
    payments: impl Iterator<Item = &'a Payment>,
) -> Result<Vec<(usize, IdempotencyKey)>, Error> {
    let (mut positions, mut respelled) = (Vec::new(), Vec::new());
    for (position, payment) in payments.enumerate() {
        let own = payment.reference.to_string();
        let others = [own.to_uppercase(), own.to_lowercase()].into_iter().filter(|other| *other != own);
        for reference in others.filter_map(|other| other.parse().ok()) {
            let Payment { to, asset, amount, .. } = *payment;
            positions.push(position);
            respelled.push(Payment::new(reference, to, asset, amount, payment.memo.clone()));
        }
    }
    let states = reference_states(session, payer, &respelled)?;
    let used = positions.into_iter().zip(respelled).zip(states);
    let used = used.filter(|(_, state)| *state != ReferenceState::Unused);
    Ok(used.map(|((position, payment), _)| (position, payment.reference)).collect())
}

/// Returns a reference in lower case.
pub(crate) fn folded(reference: &IdempotencyKey) -> String {
    reference.to_string().to_lowercase()
}
