//! The setting that decides whether a client gives an account's consent to its organisation.

use crate::error::Error;
use quorate_rpc_types::address::visible;
use quorate_types::registry::RegistryCall;
use quorate_types::{AccountId, OrganisationId, TransactionBody};
use std::str::FromStr;

/// The organisations to which a client gives an account's consent, whose admins can then replace the account's keys. A refused
/// call fails with [`InvalidInput`](crate::ErrorKind::InvalidInput) and the reason `consent_refused`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum Consent {
    /// Consent only by a step that names the organisation, and never by an account's first signature.
    #[default]
    Explicit,
    /// Refuse every organisation.
    Refuse,
    /// Consent to this organisation, also by a first signature, and refuse every other.
    Only(OrganisationId),
}

impl Consent {
    /// Checks the steps by which an account explicitly consents or moves to an organisation. [`Self::Explicit`] allows them all.
    ///
    /// # Errors
    /// Fails with the reason `consent_refused` if this setting refuses the organisation.
    pub fn check_steps(self, body: &TransactionBody) -> Result<(), Error> {
        for step in body.instructions.iter() {
            let actor = body.actor(step);
            let organisation = match RegistryCall::of(&step.instruction) {
                Some(RegistryCall::Consent(organisation)) => organisation,
                Some(RegistryCall::Move(account, Some(organisation))) if account == actor => organisation,
                _ => continue,
            };
            if self != Self::Explicit && self != Self::Only(organisation) {
                let cause = format!(
                    "a step gives the consent of {} to the organisation {organisation}",
                    visible(actor)
                );
                return Err(Error::consent_refused(&cause, organisation));
            }
        }
        Ok(())
    }

    /// Describes a first signature, which gives an account's consent to its organisation.
    pub(crate) fn describe(account: AccountId, organisation: OrganisationId) -> String {
        format!(
            "the account {} is registered for the organisation {organisation}, and this transaction gives its consent. \
             The organisation's admins can then replace the account's keys and take its funds. If you did not choose that \
             organisation, read \"Consent to an organisation\" in docs/concepts/accounts.md",
            visible(account)
        )
    }
}

impl FromStr for Consent {
    type Err = Error;

    /// Parses a value of the environment variable `QUORATE_CONSENT`, which is empty, `refuse` or an organisation's id.
    fn from_str(text: &str) -> Result<Self, Error> {
        match text {
            "" => Ok(Self::Explicit),
            "refuse" => Ok(Self::Refuse),
            id => id.parse().map(Self::Only).map_err(|_| {
                Error::invalid(
                    "invalid value for consent or QUORATE_CONSENT: expected `refuse` or an organisation's id",
                )
            }),
        }
    }
}
