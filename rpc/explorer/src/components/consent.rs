//! Shows whether an account has consented to being managed by its organisation.

use crate::components::labels::Labels;
use crate::error::Result;
use maud::{Html, html};
use quorate_ledger::{Reader, StateAt};
use quorate_types::state::{StateError, StateReader, explicit_consent, has_consented, is_independent};
use quorate_types::{AccountId, OrganisationId};

/// An account's relation to its organisation in the latest state.
#[derive(Clone, Copy)]
pub(crate) struct Consent {
    organisation: OrganisationId,
    pub(crate) is_given: bool,
    /// Whether the account's next transaction would count as consent.
    is_implicit: bool,
    /// Whether the organisation's status and quotas do not limit the account.
    is_independent: bool,
}

impl Consent {
    /// Reads an account's consent, or returns `None` if it has no organisation.
    pub(crate) fn read(reader: &Reader, id: AccountId) -> Result<Option<Self>> {
        Ok(reader.at_tip(|state| state.convert_read(Self::in_state(state, id)))?)
    }

    fn in_state(state: &StateAt, id: AccountId) -> Result<Option<Self>, StateError> {
        let account = state.account_entry(id)?.unwrap_or_default();
        let Some(organisation) = account.organisation else { return Ok(None) };
        // Test whether one more transaction would count as consent. It does not while the chain setting
        // `explicit_consent` is on, nor for an account that acted while it was on (rule V7 in
        // `docs/internals/version-4.md`).
        let mut after_sending = account.clone();
        after_sending.nonce.0 = account.nonce.0.saturating_add(1);
        Ok(Some(Self {
            organisation,
            is_given: has_consented(state, id, &account)?,
            is_implicit: !explicit_consent(state)? && has_consented(state, id, &after_sending)?,
            is_independent: is_independent(state, id, &account)?,
        }))
    }

    /// Warns if the account has not consented, and explains the consequences.
    pub(crate) fn warning(self, labels: &Labels<'_>) -> Html {
        html! {
            @if !self.is_given {
                p.badge.warn {
                    "⚠ This account is registered for the organisation " (labels.organisation(self.organisation))
                    ", but has not consented to it. "
                    @if self.is_implicit {
                        "Its first transaction gives that consent. From then on at the latest, "
                        "the organisation's admins can replace its keys and take its funds."
                    } @else {
                        "Its ordinary transactions do not give that consent. Until it consents explicitly, "
                        "the organisation's admins cannot replace its keys."
                    }
                    @if self.is_independent { " The organisation's status and quotas do not limit it." }
                }
            }
        }
    }
}
