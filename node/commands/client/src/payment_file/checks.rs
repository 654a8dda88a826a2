//! Compares a payment file with the chain before anything is signed. A row's *reference* is its idempotency key, and a row is
//! *due* while it is still to be sent.

use super::file::{Options, Outcome, PaymentFile, Problem};
use super::text::excerpt;
use crate::account_keys::is_key_of;
use crate::error::{Error, reject};
use crate::links::name;
use crate::sdk::run;
use crate::session::Session;
use quorate_rpc_client::types::state::{Account, AccountView};
use quorate_sdk::requests::known_balance;
use quorate_sdk::signer_name;
use quorate_types::state::AccountStatus;
use quorate_types::{Amount, PublicKey};
use std::time::{Duration, Instant};

/// How long a run waits for the payer's pending transactions, which an interrupted run may have left. It exceeds the longest
/// block interval.
const PENDING_PATIENCE: Duration = Duration::from_secs(15);
const PENDING_PAUSE: Duration = Duration::from_millis(50);

impl PaymentFile {
    /// Finds the rows that are already paid, and adds the problems of references, payees and balances. If the rows are
    /// `for_approval`, a balance that is too low is only a warning, because it can still be raised.
    pub(crate) fn check(
        &mut self,
        session: &Session,
        options: &Options,
        for_approval: bool,
    ) -> Result<(), Error> {
        if self.rows.is_empty() {
            return Ok(());
        }
        self.payer_account(session)?;
        self.await_pending(session)?;
        // The balances are read first, so that a payment that commits meanwhile is not counted twice.
        let payer = self.payer_account(session)?;
        self.read_history(session)?;
        for row in self.rows.iter().filter(|row| row.outcome == Outcome::Conflict) {
            let reference = excerpt(&row.payment.reference.to_string());
            let message = format!(
                "the reference {reference} is already paid, but with another address, amount, asset or memo. Do not pay the row \
                 again. Search the explorer or the account's statement for the reference, and make the row match that \
                 payment or delete it"
            );
            self.problems.push(Problem::new(row.number, message));
        }
        self.check_paid_marks();
        self.check_spellings(session)?;
        if self.due() == 0 {
            return Ok(());
        }
        self.check_payees(session, options)?;
        let obstacles = self.obstacles(&payer);
        if for_approval {
            self.warnings.extend(obstacles);
        } else {
            self.problems.extend(obstacles.into_iter().map(Problem::of_file));
        }
        Ok(())
    }

    fn payer_account(&self, session: &Session) -> Result<AccountView, Error> {
        let missing =
            || format!("the account {} does not exist. Check --key, --account and --rpc", name(self.payer));
        session.find(Account::new(self.payer))?.ok_or_else(|| Error::Usage(missing()))
    }

    /// Waits briefly for pending transactions. Sending their rows again would be safe, but would add failed transactions.
    fn await_pending(&self, session: &Session) -> Result<(), Error> {
        let account = session.sdk()?.account_at(self.payer, Vec::new());
        let began = Instant::now();
        let mut nonces = run(account.pending_nonces())?;
        let end = nonces.pending_nonce;
        while nonces.nonce < end && began.elapsed() < PENDING_PATIENCE {
            std::thread::sleep(PENDING_PAUSE);
            nonces = run(account.pending_nonces())?;
        }
        Ok(())
    }

    /// Returns the reasons why the payer cannot pay the due rows now.
    fn obstacles(&self, payer: &AccountView) -> Vec<String> {
        let mut obstacles = Vec::new();
        if payer.status != AccountStatus::Active {
            obstacles.push(format!("the account {} is frozen or closed, so it cannot pay", name(self.payer)));
        }
        for total in self.totals().into_iter().filter(|total| total.due > Amount(0)) {
            let Some(held) = known_balance(payer, total.asset) else { continue };
            let [held_text, due_text] = [held, total.due].map(|amount| total.unit.count(amount));
            if payer.balances.iter().any(|balance| balance.asset == total.asset && balance.frozen) {
                obstacles.push(format!("the issuer has frozen the payer's {held_text}"));
            } else if held < total.due {
                obstacles
                    .push(format!("the unpaid rows need {due_text}, but the account has only {held_text}"));
            }
        }
        obstacles
    }

    /// Checks that `keys` can sign for the payer without anybody's approval.
    pub(crate) fn check_keys(&self, session: &Session, keys: &[PublicKey]) -> Result<(), Error> {
        const ADVICE: &str =
            "To let the others approve the whole file, pass --board. Or give more keys with --key";
        let payer = self.payer_account(session)?;
        let address = name(self.payer);
        if let Some(key) = keys.iter().find(|key| !is_key_of(&payer, self.payer, **key)) {
            let key = signer_name(*key);
            return reject(format!(
                "the key {key} cannot sign for {address}. Check --key and --account. To ask for approval, pass --board"
            ));
        }
        let weights = payer.keys.iter().filter(|listed| keys.contains(&listed.key));
        let weight: u32 = weights.map(|listed| u32::from(listed.weight)).sum();
        if !payer.keys.is_empty() && weight < u32::from(payer.threshold) {
            let threshold = payer.threshold;
            return reject(format!(
                "the keys give {weight} of the {threshold} approvals that {address} needs. {ADVICE}"
            ));
        }
        Ok(())
    }
}
