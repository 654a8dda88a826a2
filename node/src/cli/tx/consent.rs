//! Warns before an account's first signature, which gives its organisation power over it.
//!
//! An organisation's admin can register any unused address, so the owner may never have chosen that organisation.

use crate::cli::confirmation::confirm;
use crate::cli::consent_rule::organisation_without_consent;
use crate::cli::links::name;
use crate::error::CliError;
use quorate_platform::output::Output;
use quorate_rpc_client::types::state::{Organisation, QueryState};
use quorate_rpc_client::{Client, ClientError};
use quorate_types::state::AccountStatus;
use quorate_types::text::shown;
use quorate_types::{AccountId, Instruction, Nonce, OrganisationId, PublicKey, TransactionBody};
use serde_json::json;
use std::cell::{Cell, OnceCell};
use std::io::{self, IsTerminal, Write};

/// The environment variable that answers in place of the user.
const VARIABLE: &str = "QUORATE_CONSENT";

/// The response to a signature that would give consent to an organisation.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Policy {
    /// Ask a person at a terminal, and warn a script.
    Ask,
    /// Sign for this organisation, and refuse every other.
    Only(OrganisationId),
    Refuse,
}

impl Policy {
    fn from_environment() -> Result<Self, CliError> {
        match &*std::env::var_os(VARIABLE).unwrap_or_default().to_string_lossy() {
            "" => Ok(Self::Ask),
            "refuse" => Ok(Self::Refuse),
            id => id.parse().map(Self::Only).map_err(|_| {
                CliError::Usage(format!(
                    "invalid value for {VARIABLE}: expected `refuse` or an organisation's id"
                ))
            }),
        }
    }
}

/// The check of one command. It runs once, although the command may sign again with another nonce.
pub(in crate::cli) struct Consent {
    output: Output,
    /// Whether the command was told not to ask, with `--yes`.
    is_confirmed: Cell<bool>,
    warnings: OnceCell<Vec<String>>,
}

impl Consent {
    /// Runs a command that signs or submits a transaction.
    pub(in crate::cli) fn during<T>(
        output: Output,
        command: impl FnOnce(&Self) -> Result<T, CliError>,
    ) -> Result<T, CliError> {
        let consent = Self { output, is_confirmed: Cell::new(false), warnings: OnceCell::new() };
        let result = command(&consent);
        // With --json, nothing has been printed yet, so that the standard error is one JSON object.
        let warnings =
            consent.warnings.into_inner().filter(|warnings| output.is_json() && !warnings.is_empty());
        match (result, warnings) {
            (result, None) => result,
            (Err(error), Some(warnings)) => Err(CliError::Warned { source: Box::new(error), warnings }),
            (success, Some(warnings)) => {
                let _ = writeln!(io::stderr(), "{}", json!({ "warnings": warnings }));
                success
            }
        }
    }

    /// Makes the check warn instead of asking, if `yes` is set.
    pub(super) fn confirmed(&self, yes: bool) -> &Self {
        self.is_confirmed.set(yes);
        self
    }

    /// Asks, warns or fails if the signatures of `signers` would give an account's consent to its organisation.
    pub(super) fn check(
        &self,
        node: &Client,
        body: &TransactionBody,
        signers: impl IntoIterator<Item = PublicKey>,
    ) -> Result<(), CliError> {
        self.check_accounts(node, consenting(body), &signers.into_iter().collect::<Vec<_>>())
    }

    /// Warns or fails if a signature without a node might give consent. An account that a stranger has registered still
    /// has the key of its address. It asks no question, because most accounts have signed before.
    pub(super) fn check_offline(
        &self,
        body: &TransactionBody,
        signers: &[PublicKey],
    ) -> Result<(), CliError> {
        let is_signer = |account: &AccountId| signers.iter().any(|key| AccountId::from(*key) == *account);
        let mut warnings = Vec::new();
        for account in consenting(body).filter(is_signer) {
            let warning = format!(
                "if the account {} has not signed before, this transaction gives its organisation control of it, \
                 whoever has registered it. To check that, add --online",
                name(account)
            );
            self.confirmed(true).respond(Policy::from_environment()?, &warning)?;
            warnings.push(warning);
        }
        self.warnings.get_or_init(|| warnings);
        Ok(())
    }

    /// Asks, warns or fails if one of `accounts` would consent to its organisation when `signers` act for it.
    pub(in crate::cli) fn check_accounts(
        &self,
        node: &Client,
        accounts: impl IntoIterator<Item = AccountId>,
        signers: &[PublicKey],
    ) -> Result<(), CliError> {
        if self.warnings.get().is_some() {
            return Ok(());
        }
        let policy = Policy::from_environment()?;
        let mut warnings = Vec::new();
        for account in accounts {
            let warning = match awaiting_consent(node, account, signers) {
                Ok(Some(organisation)) if policy != Policy::Only(organisation) => {
                    describe(node, account, organisation)
                }
                Err(error) if error.reason() != Some("not_found") => format!(
                    "cannot check whether this transaction gives an organisation control of the account {}: {error}",
                    name(account)
                ),
                _ => continue,
            };
            self.respond(policy, &warning)?;
            warnings.push(warning);
        }
        self.warnings.get_or_init(|| warnings);
        Ok(())
    }

    fn respond(&self, policy: Policy, warning: &str) -> Result<(), CliError> {
        if policy != Policy::Ask {
            return Err(CliError::Usage(format!(
                "nothing was sent, because {VARIABLE} forbids it: {warning}"
            )));
        }
        let warning = format!("warning: {warning}");
        let is_terminal =
            io::stdin().is_terminal() && io::stdout().is_terminal() && io::stderr().is_terminal();
        if is_terminal && !self.output.is_json() && !self.is_confirmed.get() {
            let question =
                format!("To answer in advance, set {VARIABLE} to the organisation's id. Continue?");
            return confirm(&warning, &question, false, self.output);
        }
        self.output.progress(&warning);
        Ok(())
    }
}

/// Returns the accounts whose first signature a transaction could be. A sponsor's signature is no consent.
///
/// A party that closes its own account is left out, because it ends up empty and closed, or the transaction fails and gives
/// no consent. The sender consents even by a failed transaction.
fn consenting(body: &TransactionBody) -> impl Iterator<Item = AccountId> {
    let stays_open = move |party: &AccountId| {
        let close = Instruction::SetAccountStatus { account: *party, status: AccountStatus::Closed };
        body.instructions.iter().all(|step| step.instruction != close || step.actor != Some(*party))
    };
    let sender = (body.nonce == Nonce::ZERO).then_some(body.account);
    sender.into_iter().chain(body.parties().into_iter().filter(stays_open))
}

/// Returns an account's organisation if the account has not consented to it yet, and one of `signers` acts for the account.
fn awaiting_consent(
    node: &Client,
    id: AccountId,
    signers: &[PublicKey],
) -> Result<Option<OrganisationId>, ClientError> {
    let account = node.account(id)?;
    let acts = |signer: &PublicKey| match &account.keys[..] {
        [] => AccountId::from(*signer) == id,
        keys => keys.iter().any(|listed| listed.key == *signer),
    };
    if !signers.iter().any(acts) {
        return Ok(None);
    }
    // An entry that cannot be read counts as no consent.
    let entry = |call: QueryState| Ok(node.ask(&call).ok().and_then(|found| found.value.value));
    organisation_without_consent(&account, entry)
}

fn describe(node: &Client, account: AccountId, organisation: OrganisationId) -> String {
    let found = node.ask(&Organisation::new(organisation));
    let label = found.map(|found| format!(" ({})", shown(&found.value.name))).unwrap_or_default();
    format!(
        "the account {} is registered for the organisation {organisation}{label}, and this transaction gives its consent. \
         The organisation's admins can then replace the account's keys and take its funds. If you did not choose that \
         organisation, read \"Consent to an organisation\" in docs/concepts/accounts.md",
        name(account)
    )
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
