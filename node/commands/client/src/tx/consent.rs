//! Checks whether an offline signature may give an account's *consent*, which lets its organisation replace its keys. Unless the
//! chain requires explicit consent, an account's first transaction gives it.

use crate::error::{Error, reject};
use crate::links::name;
use crate::sdk::consent;
use crate::session::User;
use quorate_sdk::{Consent, consenting};
use quorate_types::{AccountId, PublicKey, TransactionBody};

/// Warns if a signature without a node might give consent, and fails if `QUORATE_CONSENT` is set to forbid that.
/// Only accounts whose address is a signer's key are at risk, because that is how a stranger would register one. A warning is
/// enough by default, because most accounts have signed before, and the submission checks them again.
pub(super) fn check_offline(
    body: &TransactionBody,
    signers: &[PublicKey],
    user: &dyn User,
) -> Result<(), Error> {
    let consent = consent()?;
    if !signers.is_empty() {
        consent.check_steps(body)?;
    }
    let is_signer = |account: &AccountId| signers.iter().any(|key| AccountId::from(*key) == *account);
    for account in consenting(body).filter(is_signer) {
        let warning = format!(
            "on a chain without explicit consent, this transaction gives the organisation of {} control of it, unless the \
             account has signed before. To check that, add --online",
            name(account)
        );
        if consent != Consent::Explicit {
            return reject(format!("nothing was signed, because QUORATE_CONSENT forbids it: {warning}"));
        }
        user.warn(&warning);
    }
    Ok(())
}
