//! Decides which transactions a credential may submit or simulate if it is limited to some accounts.
//!
//! The outcome of a step can reveal state. For example, `require_balance` finds any balance in a few dozen attempts, and a
//! contract can read and log everything. Only the steps that are listed here are therefore allowed.

use super::viewer::{Viewer, refusal};
use crate::errors::ApiError;
use quorate_types::registry::RegistryCall;
use quorate_types::{AccountId, Instruction, TransactionBody};

/// Checks a submitted transaction, whose signatures the node verifies afterwards.
pub(crate) fn check_submission(viewer: &Viewer<'_>, body: &TransactionBody) -> Result<(), ApiError> {
    check(viewer, body, |account| viewer.require_sender(account))
}

/// Checks a transaction that is executed without signatures. It may use only accounts that the credential may read.
pub(crate) fn check_simulation(viewer: &Viewer<'_>, body: &TransactionBody) -> Result<(), ApiError> {
    check(viewer, body, |account| viewer.require(account))
}

/// Checks all signers and steps. `require` checks each account whose state the outcome of a step depends on, apart from
/// a recipient.
fn check(
    viewer: &Viewer<'_>,
    body: &TransactionBody,
    require: impl Fn(AccountId) -> Result<(), ApiError>,
) -> Result<(), ApiError> {
    let signers: Vec<_> = signers(body).collect();
    for signer in &signers {
        viewer.require_sender(*signer)?;
    }
    for step in body.instructions.iter().filter(|step| !is_independent_of_state(&step.instruction)) {
        require(body.actor(step))?;
        match subject(&step.instruction)? {
            Some(subject) if signers.contains(&subject) => require(subject)?,
            // An admin can register a stranger's unused address in an organisation. An account that has not signed must
            // therefore be readable, which needs its consent.
            Some(subject) => viewer.require(subject)?,
            None => {}
        }
    }
    Ok(())
}

/// Returns the accounts that must sign a transaction.
pub(super) fn signers(body: &TransactionBody) -> impl Iterator<Item = AccountId> {
    std::iter::once(body.account).chain(body.sponsor).chain(body.parties())
}

/// Returns whether a step is a condition on the block's height or time.
pub(super) const fn is_deadline(instruction: &Instruction) -> bool {
    matches!(
        instruction,
        Instruction::RequireHeightBelow { .. }
            | Instruction::RequireTimeBefore { .. }
            | Instruction::RequireTimeFrom { .. }
    )
}

/// Returns whether a step's outcome depends on no balance and no data entry.
fn is_independent_of_state(instruction: &Instruction) -> bool {
    matches!(RegistryCall::of(instruction), Some(RegistryCall::Consent(_))) || is_deadline(instruction)
}

/// Returns the account that a step reads or manages in addition to its actor. Fails for a step that is not allowed.
fn subject(instruction: &Instruction) -> Result<Option<AccountId>, ApiError> {
    match instruction {
        Instruction::Transfer { .. }
        | Instruction::CreateAsset { .. }
        | Instruction::Mint { .. }
        | Instruction::Burn { .. }
        | Instruction::FreezeHolder { .. }
        | Instruction::AnchorDocument { .. }
        | Instruction::RegisterAccount { .. }
        | Instruction::LinkAddress { .. } => Ok(None),
        Instruction::SetAccountKeys { account, .. }
        | Instruction::SetAccountRoles { account, .. }
        | Instruction::SetAccountStatus { account, .. }
        | Instruction::RequireBalance { account, .. }
        | Instruction::PutData { namespace: account, .. }
        | Instruction::DeleteData { namespace: account, .. }
        | Instruction::TransferData { namespace: account, .. }
        | Instruction::RequireData { namespace: account, .. } => Ok(Some(*account)),
        _ => Err(refusal(
            "it cannot submit or simulate contract calls, or steps for governance, organisations and private data, \
             whose results can reveal other accounts. Ask the node's operator to submit this transaction",
        )),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::narrow::viewer::tests::State;
    use quorate_access::AccountLimit;
    use quorate_types::codec::{Bytes, List};
    use quorate_types::state::{Account, Roles, StateKey, StateValue};
    use quorate_types::{Amount, AssetId, ChainId, Nonce, OrganisationId, Step};

    #[test]
    fn an_organisation_cannot_test_the_balance_of_an_account_that_it_has_only_registered() {
        let bank = OrganisationId([8; 32]);
        let member = AccountId([1; 32]);
        let claimed = AccountId([2; 32]);
        let limit = AccountLimit::Organisation(bank);
        let mut state = State::default();
        for (id, nonce) in [(member, 1), (claimed, 0)] {
            let account = Account { nonce: Nonce(nonce), ..Account::new(Some(bank), Roles::MEMBER) };
            state.0.insert(StateKey::Account(id), StateValue::Account(account));
        }
        let may_test = |sender, account| {
            let test = Instruction::RequireBalance { account, asset: AssetId::NATIVE, at_least: Amount(1) };
            let body = TransactionBody::new(ChainId([7; 32]), sender, Nonce(0), vec![test]).unwrap();
            Viewer::with(&limit, &state, |viewer| check_submission(viewer, &body)).is_ok()
        };
        assert!(may_test(member, member) && may_test(claimed, claimed));
        assert!(!may_test(member, claimed));
    }

    #[test]
    fn a_transaction_may_pay_another_account_but_not_examine_it_or_act_for_it() {
        let own = AccountId([1; 32]);
        let other = AccountId([2; 32]);
        let limit = AccountLimit::Accounts([own].into());
        let state = State::default();
        let asset = AssetId::NATIVE;
        let amount = Amount(1);
        let pay = Instruction::Transfer { to: other, asset, amount, memo: Bytes::default() };
        let plain = TransactionBody::new(ChainId([7; 32]), own, Nonce(0), vec![pay.clone()]).unwrap();
        let with =
            |step: Step| TransactionBody { instructions: List::new(vec![step]).unwrap(), ..plain.clone() };
        let balance = |account| Instruction::RequireBalance { account, asset, at_least: amount };
        let is_allowed = |body: &TransactionBody| {
            Viewer::with(&limit, &state, |viewer| check_submission(viewer, body)).is_ok()
        };
        assert!(is_allowed(&plain) && is_allowed(&with(balance(own).into())));
        for refused in [
            TransactionBody { account: other, ..plain.clone() },
            TransactionBody { sponsor: Some(other), ..plain.clone() },
            with(pay.by(other)),
            with(balance(other).into()),
            with(Instruction::DeleteData { namespace: other, key: Bytes::default() }.into()),
        ] {
            assert!(!is_allowed(&refused), "{refused:?}");
        }
    }
}
