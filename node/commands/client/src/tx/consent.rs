//! Applies the SDK's rule of consent to an organisation where a command has no transaction or no node to check.

use crate::error::{Error, reject};
use crate::links::name;
use crate::sdk::consent;
use crate::session::User;
use quorate_sdk::{Consent, consenting};
use quorate_types::{AccountId, PublicKey, TransactionBody};

/// Warns if a signature without a node might give consent, and fails if `QUORATE_CONSENT` is set. An account that a stranger has
/// registered still has the key of its address. Most accounts have signed before, and the submission checks them.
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
