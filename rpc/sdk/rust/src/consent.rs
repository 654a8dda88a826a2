//! Refuses an account's first signature if it would give an unnamed organisation power over the account.
//!
//! An organisation's admin can register any unused address, so the owner may never have chosen that organisation. The
//! account's first signature counts as its *consent*, after which the organisation's admins can replace its keys. A *party*
//! of a transaction is an account, other than the sender, for which one of its steps acts.

use crate::approvals::keys_of;
use crate::client::Client;
use crate::consent_policy::Consent;
use crate::error::{Error, ErrorKind};
use quorate_rpc_types::At;
use quorate_rpc_types::address::visible;
use quorate_rpc_types::state::{Account, AccountView, QueryState};
use quorate_rpc_types::system_state::RegistrySettings;
use quorate_types::proof::HexEncoded;
use quorate_types::state::{AccountStatus, MembershipFlags, StateKey, StateValue};
use quorate_types::{AccountId, Instruction, Nonce, OrganisationId, PublicKey, TransactionBody};

/// Returns the accounts whose first signature a transaction could be. A sponsor's signature is no consent.
///
/// A party that closes its own account is left out, because it ends up empty and closed, or the transaction fails and gives
/// no consent. So is a party that the transaction registers, because that step names the organisation. The sender consents even
/// by a failed transaction.
pub fn consenting(body: &TransactionBody) -> impl Iterator<Item = AccountId> {
    let is_exempt = move |party: AccountId| {
        body.instructions.iter().any(|step| match step.instruction {
            Instruction::SetAccountStatus { account, status: AccountStatus::Closed } => {
                account == party && step.actor == Some(party)
            }
            Instruction::RegisterAccount { account, .. } => account == party,
            _ => false,
        })
    };
    let sender = (body.nonce == Nonce::ZERO).then_some(body.account);
    sender.into_iter().chain(body.parties().into_iter().filter(move |party| !is_exempt(*party)))
}

impl Client {
    /// Checks that `signers` give no consent with this transaction that the client's [`Consent`] forbids. The body needs its nonce.
    ///
    /// # Errors
    /// Fails with the reason `consent_refused`, or if an account cannot be read. That includes an account that the node does not
    /// have, because the node may lag behind the one that receives the transaction.
    pub async fn check_consent(&self, body: &TransactionBody, signers: &[PublicKey]) -> Result<(), Error> {
        self.0.settings.consent.check_steps(body)?;
        for account in consenting(body) {
            self.check_first_signature(account, signers).await?;
        }
        Ok(())
    }

    /// Checks one account as [`Self::check_consent`] does. It is read only once, because an account that has acted gets another
    /// organisation only with its own signature.
    ///
    /// # Errors
    /// Fails as [`Self::check_consent`] does.
    pub async fn check_first_signature(&self, id: AccountId, signers: &[PublicKey]) -> Result<(), Error> {
        if signers.is_empty() || self.0.consent_checked.contains(id) {
            return Ok(());
        }
        // Only `Consent::Only` lets a first signature give consent. `Explicit` requires a step that names the organisation.
        let consent = self.0.settings.consent;
        let account = match self.existing_account(id).await {
            Ok(account) => account,
            // Before the first block, all accounts come from the genesis document, so no stranger has registered one.
            Err(error) if error.is_before_first_block() && consent == Consent::Explicit => return Ok(()),
            // An account that a stranger has registered can only be signed for by the key of its address. That key is not
            // among the signers, so the failed read does not matter.
            Err(_) if !signers.contains(&PublicKey(id.0)) => return Ok(()),
            Err(error) => return Err(error),
        };
        if !keys_of(id, Some(&account)).iter().any(|listed| signers.contains(&listed.key)) {
            return Ok(());
        }
        match self.awaiting_consent(&account, At::Latest).await? {
            Some(organisation) if consent != Consent::Only(organisation) => {
                Err(Error::consent_refused(&Consent::describe(id, organisation), organisation))
            }
            _ => {
                self.0.consent_checked.insert(id);
                Ok(())
            }
        }
    }

    /// Returns a warning for each account whose consent the transaction would give.
    pub(crate) async fn consent_warnings(&self, body: &TransactionBody) -> Vec<String> {
        let mut warnings = Vec::new();
        for id in consenting(body) {
            let awaiting =
                async { self.awaiting_consent(&self.existing_account(id).await?, At::Latest).await };
            warnings.extend(match awaiting.await {
                Ok(organisation) => organisation.map(|organisation| Consent::describe(id, organisation)),
                Err(error) if error.is_before_first_block() => None,
                Err(error) => Some(format!(
                    "cannot check whether this transaction gives an organisation control of {}: {error}",
                    visible(id)
                )),
            });
        }
        warnings
    }

    async fn existing_account(&self, id: AccountId) -> Result<AccountView, Error> {
        let missing =
            || Error::new(ErrorKind::NotFound, format_args!("the node has no account {}", visible(id)));
        self.possibly_stale(Account::new(id)).await?.value.ok_or_else(missing)
    }

    /// Returns an account's organisation if the account, as read at `height`, has neither sent a transaction nor agreed as
    /// a party to one. Its next signature then gives that organisation control of it. The result is always `None` while
    /// the chain has the setting `explicit_consent`.
    ///
    /// # Errors
    /// Fails as [`Self::state`] does. A node is asked only if the account itself does not settle the question.
    pub async fn awaiting_consent(
        &self,
        account: &AccountView,
        height: At,
    ) -> Result<Option<OrganisationId>, Error> {
        let Some(organisation) = account.organisation.filter(|_| account.nonce == Nonce::ZERO) else {
            return Ok(None);
        };
        if self.has_explicit_consent(height).await {
            return Ok(None);
        }
        let standing =
            QueryState { height, ..QueryState::new(HexEncoded(StateKey::Standing(account.address))) };
        let entry = self.possibly_stale(standing).await?.value;
        Ok(match entry.and_then(|entry| entry.value) {
            Some(HexEncoded(StateValue::Standing(MembershipFlags { agreed: true, .. }))) => None,
            _ => Some(organisation),
        })
    }

    /// Checks the setting `explicit_consent`. It counts as off if it cannot be read.
    async fn has_explicit_consent(&self, height: At) -> bool {
        let mut call = RegistrySettings::new();
        call.height = height;
        self.possibly_stale(call)
            .await
            .is_ok_and(|found| found.value.is_some_and(|settings| settings.explicit_consent))
    }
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
