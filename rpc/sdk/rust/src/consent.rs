//! Warns before an account's first signature, which gives its organisation power over it.
//!
//! An organisation's admin can register any unused address, so the owner may never have chosen that organisation.

use crate::client::Client;
use crate::consent_policy::Consent;
use crate::error::{Error, ErrorKind};
use crate::lock::lock;
use quorate_rpc_types::At;
use quorate_rpc_types::address::visible;
use quorate_rpc_types::state::{Account, AccountView, QueryState};
use quorate_rpc_types::system_state::RegistrySettings;
use quorate_types::proof::Hexed;
use quorate_types::state::{Standing, StateKey, StateValue};
use quorate_types::{AccountId, Nonce, OrganisationId, TransactionBody};
use std::collections::BTreeSet;
use std::iter::once;

/// When a client has checked this many accounts, it forgets them.
const CHECKED_ACCOUNTS: usize = 65_536;

impl Client {
    /// Warns or fails if the transaction would give the consent of its sender or of a step's actor. It reads each account
    /// once, because an account that has acted gets another organisation only with its own signature.
    pub(crate) async fn check_consent(&self, body: &TransactionBody) -> Result<(), Error> {
        self.check_consent_in_batch(body, &mut BTreeSet::new()).await
    }

    /// Checks consent as [`Self::check_consent`] does. `tried` collects the accounts of a batch, so that a read which
    /// fails is not repeated for each transaction.
    pub(crate) async fn check_consent_in_batch(
        &self,
        body: &TransactionBody,
        tried: &mut BTreeSet<AccountId>,
    ) -> Result<(), Error> {
        let (consent, checked) = (self.0.consent, &self.0.consent_checked);
        consent.check_steps(body)?;
        if consent == Consent::Warn && self.0.on_warning.is_none() {
            return Ok(());
        }
        for account in once(body.account).chain(body.parties()) {
            if lock(checked).contains(&account) || !tried.insert(account) {
                continue;
            }
            let (warning, is_final) = match self.organisation_awaiting(account).await {
                Ok(Some(organisation)) if consent != Consent::Only(organisation) => {
                    let warning = Consent::warning(visible(account), organisation);
                    if consent != Consent::Warn {
                        return Err(Error::consent_refused(&warning));
                    }
                    (Some(warning), true)
                }
                Ok(_) => (None, true),
                Err(error) if consent != Consent::Warn => return Err(error),
                Err(error) => (
                    describe_failure(account, &error),
                    !error.is_temporary()
                        && error.kind() != ErrorKind::NotFound
                        && !is_before_first_block(&error),
                ),
            };
            let is_first = {
                let mut checked = lock(checked);
                if checked.len() >= CHECKED_ACCOUNTS {
                    checked.clear();
                }
                // A concurrent call may have warned meanwhile.
                !is_final || checked.insert(account)
            };
            if let Some((warn, warning)) = self.0.on_warning.zip(warning).filter(|_| is_first) {
                warn(&warning);
            }
        }
        Ok(())
    }

    /// Returns a warning for each account whose consent the transaction would give.
    pub(crate) async fn consent_warnings(&self, body: &TransactionBody) -> Vec<String> {
        let mut warnings = Vec::new();
        for account in once(body.account).chain(body.parties()) {
            warnings.extend(match self.organisation_awaiting(account).await {
                Ok(organisation) => {
                    organisation.map(|organisation| Consent::warning(visible(account), organisation))
                }
                Err(error) => describe_failure(account, &error),
            });
        }
        warnings
    }

    /// Returns the account's organisation if the account has not consented to it yet. A missing account is an error,
    /// because the node may lag behind the one that receives the transaction.
    async fn organisation_awaiting(&self, id: AccountId) -> Result<Option<OrganisationId>, Error> {
        let missing =
            || Error::new(ErrorKind::NotFound, format_args!("the node has no account {}", visible(id)));
        let account = self.state(Account::new(id)).await?.value.ok_or_else(missing)?;
        self.awaiting_consent(&account, At::Latest).await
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
        let standing = QueryState { height, ..QueryState::new(Hexed(StateKey::Standing(account.address))) };
        let entry = self.state(standing).await?.value;
        Ok(match entry.and_then(|entry| entry.value) {
            Some(Hexed(StateValue::Standing(Standing { agreed: true, .. }))) => None,
            _ if self.has_explicit_consent(height).await => None,
            _ => Some(organisation),
        })
    }

    /// Checks the setting `explicit_consent`. It counts as off if it cannot be read.
    async fn has_explicit_consent(&self, height: At) -> bool {
        let mut call = RegistrySettings::new();
        call.height = height;
        self.state(call)
            .await
            .is_ok_and(|found| found.value.is_some_and(|settings| settings.explicit_consent))
    }
}

/// Returns the warning for a failed check. There is none while all accounts come from the genesis document.
fn describe_failure(account: AccountId, error: &Error) -> Option<String> {
    let account = visible(account);
    (!is_before_first_block(error)).then(|| {
        format!("cannot check whether this transaction gives an organisation control of {account}: {error}")
    })
}

fn is_before_first_block(error: &Error) -> bool {
    error.reason() == Some("not_provable")
}
