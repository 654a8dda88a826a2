//! Refuses a payment that nobody may be able to spend.
//!
//! An [`AccountId`] does not show whether its address had a checksum. The client therefore remembers the addresses that had
//! one, and looks up all others. That lookup is not verified, because a proof for each payee would cost more than the
//! payment.

use crate::client::Client;
use crate::error::Error;
use quorate_rpc_types::payees::{
    Payee, cannot_look_up, check_exists, check_spendable, lookup, payees, unchecked_token_payees,
};
use quorate_types::{AccountId, Instruction, Step};
use std::collections::BTreeSet;

impl Client {
    /// Parses the address of a payee. If it has a checksum, the client can then pay it although its account does not exist yet.
    ///
    /// # Errors
    /// Fails if the text is not an address.
    pub fn payee(&self, address: &str) -> Result<AccountId, Error> {
        let payee: Payee = address.parse().map_err(Error::invalid)?;
        payee.checksummed().into_iter().for_each(|account| self.trust_payee(account));
        Ok(payee.account)
    }

    /// Tells the client that an address is not mistyped, for example because it was derived from a key. The client can then pay it
    /// although its account does not exist yet.
    pub fn trust_payee(&self, account: AccountId) {
        self.0.sound_payees.insert(account);
    }

    /// Checks that the payees of the steps can spend, unless the client has [`allow_unchecked_payees`](crate::Settings).
    ///
    /// # Errors
    /// Fails with the reason `unchecked_payee` if a step pays an asset's id, the CREATE2 factory or a system address, or an account
    /// that does not exist and was not passed to [`Self::payee`] or [`Self::trust_payee`]. Also fails if no node responds.
    pub async fn check_payees(&self, steps: &[&Step]) -> Result<(), Error> {
        self.check_spendable(steps.iter().copied())?;
        self.check_accounts_exist(payees(steps.iter().copied())).await
    }

    pub(crate) fn check_spendable<'a>(&self, mut steps: impl Iterator<Item = &'a Step>) -> Result<(), Error> {
        if self.0.settings.allow_unchecked_payees {
            return Ok(());
        }
        steps.try_for_each(|step| check_spendable(&step.instruction)).map_err(refusal)
    }

    /// Checks the payees of ERC-20 transfers, whose call data does not show whether they had a checksum. Each instruction comes
    /// with its payee as it was written. A text that is not the instruction's payee is ignored.
    ///
    /// # Errors
    /// Fails as [`Self::check_payees`] does.
    pub async fn check_token_payees(&self, written: Vec<(&Instruction, Option<&str>)>) -> Result<(), Error> {
        self.check_accounts_exist(unchecked_token_payees(written)).await
    }

    async fn check_accounts_exist(&self, payees: BTreeSet<AccountId>) -> Result<(), Error> {
        if self.0.settings.allow_unchecked_payees {
            return Ok(());
        }
        let unconfirmed = |cause| {
            refusal(cause).with_note("In Go and Rust, parse the address with the client's method `payee`")
        };
        let mut unknown = Vec::from_iter(payees);
        unknown.retain(|payee| !self.0.sound_payees.contains(*payee));
        let current_lookup = |payee: &AccountId| {
            let mut call = lookup(*payee);
            call.min_height = Some(self.seen_height());
            call
        };
        let mut answers = self.ask_many(unknown.iter().map(current_lookup).collect());
        for payee in unknown {
            match answers.next().await {
                Some(Ok(found)) => check_exists(payee, &found.value).map_err(unconfirmed)?,
                Some(Err(error)) if error.reason() != Some("forbidden") => return Err(error),
                _ => return Err(unconfirmed(cannot_look_up(payee))),
            }
            self.trust_payee(payee);
        }
        Ok(())
    }
}

fn refusal(cause: String) -> Error {
    Error::refused("unchecked_payee", cause + ". To pay it anyway, allow unchecked payees")
}
