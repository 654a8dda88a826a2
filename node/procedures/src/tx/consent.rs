//! Applies the SDK's rule of consent to an organisation, and lets the user answer.

use crate::account_keys::is_key_of;
use crate::error::Error;
use crate::links::name;
use crate::sdk::run;
use crate::session::{Session, User};
use quorate_rpc_client::types::At;
use quorate_rpc_client::types::state::{AccountView, Organisation};
use quorate_sdk::Consent;
use quorate_types::state::AccountStatus;
use quorate_types::text::shown;
use quorate_types::{AccountId, Instruction, Nonce, OrganisationId, PublicKey, TransactionBody};

/// The environment variable that answers in place of the user.
const VARIABLE: &str = "QUORATE_CONSENT";

fn policy() -> Result<Consent, Error> {
    Ok(std::env::var_os(VARIABLE).unwrap_or_default().to_string_lossy().parse()?)
}

/// Fails if a step consents or moves to an organisation that `QUORATE_CONSENT` forbids.
pub(super) fn check_explicit(body: &TransactionBody) -> Result<(), Error> {
    Ok(policy()?.check_steps(body)?)
}

/// Returns an account's organisation if the account, as read at `height`, would consent to it by its next signature.
pub fn awaiting_consent(
    session: &Session,
    account: &AccountView,
    height: At,
) -> Result<Option<OrganisationId>, Error> {
    run(session.sdk()?.awaiting_consent(account, height))
}

/// Asks, warns or fails if one of `accounts` would consent to its organisation when `signers` act for it. The environment
/// variable `QUORATE_CONSENT` can answer in advance.
pub fn check_consent(
    session: &Session,
    accounts: impl IntoIterator<Item = AccountId>,
    signers: &[PublicKey],
) -> Result<(), Error> {
    let (node, policy) = (&session.node, policy()?);
    let question = format!("To answer in advance, set {VARIABLE} to the organisation's id. Continue?");
    for id in accounts {
        let warning = match node.account(id) {
            Ok(account) if signers.iter().any(|signer| is_key_of(&account, id, *signer)) => {
                // An entry that cannot be read counts as no consent.
                let awaiting =
                    awaiting_consent(session, &account, At::Latest).unwrap_or(account.organisation);
                let Some(organisation) = awaiting.filter(|one| policy != Consent::Only(*one)) else {
                    continue;
                };
                let found = node.ask(&Organisation::new(organisation));
                let label = found.map(|found| format!(" ({})", shown(&found.value.name))).unwrap_or_default();
                Consent::warning(name(id), format_args!("{organisation}{label}"))
            }
            Err(error) if error.reason() != Some("not_found") => format!(
                "cannot check whether this transaction gives an organisation control of the account {}: {error}",
                name(id)
            ),
            _ => continue,
        };
        session.user.warn_or_ask(unless_forbidden(policy, &warning)?, &question)?;
    }
    Ok(())
}

/// Warns or fails if a signature without a node might give consent. An account that a stranger has registered still
/// has the key of its address. It asks no question, because most accounts have signed before.
pub(super) fn check_offline(
    body: &TransactionBody,
    signers: &[PublicKey],
    user: &dyn User,
) -> Result<(), Error> {
    let is_signer = |account: &AccountId| signers.iter().any(|key| AccountId::from(*key) == *account);
    for account in consenting(body).filter(is_signer) {
        let warning = format!(
            "if the account {} has not signed before, this transaction gives its organisation control of it, whoever has \
             registered it. To check that, add --online",
            name(account)
        );
        user.warn(unless_forbidden(policy()?, &warning)?);
    }
    Ok(())
}

fn unless_forbidden(policy: Consent, warning: &str) -> Result<&str, Error> {
    let refusal = || Error::Usage(format!("nothing was sent, because {VARIABLE} forbids it: {warning}"));
    (policy == Consent::Warn).then_some(warning).ok_or_else(refusal)
}

/// Returns the accounts whose first signature a transaction could be. A sponsor's signature is no consent.
///
/// A party that closes its own account is left out, because it ends up empty and closed, or the transaction fails and gives
/// no consent. The sender consents even by a failed transaction.
pub(super) fn consenting(body: &TransactionBody) -> impl Iterator<Item = AccountId> {
    let stays_open = move |party: &AccountId| {
        let close = Instruction::SetAccountStatus { account: *party, status: AccountStatus::Closed };
        body.instructions.iter().all(|step| step.instruction != close || step.actor != Some(*party))
    };
    let sender = (body.nonce == Nonce::ZERO).then_some(body.account);
    sender.into_iter().chain(body.parties().into_iter().filter(stays_open))
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_types::codec::List;
    use quorate_types::{ChainId, Step};

    #[test]
    fn only_a_party_that_closes_its_own_account_is_exempt() {
        let [sender, party, admin] = [1, 2, 3].map(|byte| AccountId([byte; 32]));
        let set = |status| Instruction::SetAccountStatus { account: party, status };
        // The party acts in the first step, and `closer` closes the party's account in the second.
        let is_checked = |closer: Option<AccountId>| {
            let steps = vec![
                Step { actor: Some(party), instruction: set(AccountStatus::Frozen) },
                Step { actor: closer, instruction: set(AccountStatus::Closed) },
            ];
            let mut body =
                TransactionBody::new(ChainId([1; 32]), sender, Nonce(1), vec![set(AccountStatus::Frozen)])
                    .unwrap();
            body.instructions = List::new(steps).unwrap();
            consenting(&body).any(|account| account == party)
        };
        assert_eq!([Some(party), Some(admin), None].map(is_checked), [false, true, true]);
    }
}
