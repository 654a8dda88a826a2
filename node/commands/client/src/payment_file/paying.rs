//! Sends one transaction for each unpaid row of a payment file. A row's *reference* is its idempotency key, so it is safe to send
//! the row again.

use super::file::{Outcome, PaymentFile, Row};
use crate::error::{Error, reject};
use crate::receipts::failure;
use crate::sdk::{run, signers};
use crate::session::Session;
use quorate_keys::OpenKey;
use quorate_sdk::{Account, ErrorKind, Receipt, SendOptions};
use quorate_types::Step;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

/// The number of rows between two progress reports, and between two chances to stop.
const BATCH_ROWS: usize = 1_000;
/// How long a run keeps trying after its last completed batch, so that it survives the restart of its node.
const RETRY_FOR: Duration = Duration::from_secs(30);
const RETRY_PAUSE: Duration = Duration::from_millis(500);

impl PaymentFile {
    /// Pays the due rows, until all have an outcome or `stop` is set. The outcomes are kept if it fails.
    ///
    /// It first writes a `result` file in which those rows are unknown, because a killed process cannot correct the file.
    pub(crate) fn pay(
        &mut self,
        session: &Session,
        keys: &Arc<[OpenKey]>,
        result: &Path,
        stop: &AtomicBool,
    ) -> Result<(), Error> {
        self.check_payable()?;
        // An account's first transaction consents to its organisation managing it. Fail if the user has not allowed that.
        run(session
            .sdk()?
            .check_first_signature(self.payer, &Vec::from_iter(keys.iter().map(OpenKey::public))))?;
        self.write_result_before_sending(result)?;
        let account = session.sdk()?.account_at(self.payer, signers(keys));
        let total = self.due();
        let mut progressed = Instant::now();
        let mut has_failed = false;
        while self.due() > 0 {
            if stop.load(Ordering::Relaxed) {
                return reject("the command was interrupted. Repeat it to pay the remaining rows");
            }
            // Rows may have been paid while the node did not respond. One query finds them all, whereas the SDK would look up each
            // one.
            let refreshed = if has_failed { self.read_history(session) } else { Ok(()) };
            match refreshed.and_then(|()| self.send_batch(session, &account)) {
                Ok(()) => {
                    (progressed, has_failed) = (Instant::now(), false);
                    session.user.progress(&format!("sent {} of {total} payments", total - self.due()));
                }
                Err(error) if is_worth_retrying(&error) && progressed.elapsed() < RETRY_FOR => {
                    if !has_failed {
                        session.user.progress(&format!("trying again after an error: {error}"));
                    }
                    has_failed = true;
                    std::thread::sleep(RETRY_PAUSE);
                }
                Err(error) if self.is_settled_by_chain(session) => {
                    session.user.progress(&format!("continuing after an error: {error}"));
                }
                Err(error) => return Err(error),
            }
        }
        Ok(())
    }

    /// Checks whether the chain has the outcomes of all rows that an error has left unknown. That is so, for example, if the payer
    /// has cancelled their references.
    fn is_settled_by_chain(&mut self, session: &Session) -> bool {
        let has_unknown = |file: &Self| file.rows.iter().any(|row| row.outcome == Outcome::Unknown);
        has_unknown(self) && self.read_history(session).is_ok() && !has_unknown(self)
    }

    pub(super) fn check_payable(&self) -> Result<(), Error> {
        if self.problems.is_empty() { Ok(()) } else { reject("a payment file with problems cannot be paid") }
    }

    /// Sends the next due rows. If it succeeds, each of them has a final outcome.
    fn send_batch(&mut self, session: &Session, account: &Account) -> Result<(), Error> {
        let batch: Vec<_> = self.rows.iter_mut().filter(|row| row.is_due()).take(BATCH_ROWS).collect();
        let sdk = session.sdk()?;
        // `Self::check` has already checked the payees, so the SDK must not refuse new accounts again.
        batch.iter().for_each(|row| sdk.trust_payee(row.payment.to));
        let results = run(account.send_many(batch.iter().map(|row| row.transaction()).collect()))?;
        let recorded: Vec<_> =
            batch.into_iter().zip(results).map(|(row, result)| row.record(result)).collect();
        recorded.into_iter().collect()
    }
}

/// Checks whether an error is temporary, or says that a row is already paid. The next attempt reads that row's outcome from the
/// chain.
fn is_worth_retrying(error: &Error) -> bool {
    error.is_temporary() || matches!(error, Error::Sdk(error) if error.kind() == ErrorKind::AlreadyExecuted)
}

impl Row {
    fn transaction(&self) -> (Vec<Step>, SendOptions) {
        let mut options = SendOptions::default();
        options.idempotency_key = Some(self.payment.reference.clone());
        (vec![self.payment.step()], options)
    }

    /// Records the result of the row's transaction, and fails if it is not final.
    fn record(&mut self, result: Result<Receipt, quorate_sdk::Error>) -> Result<(), Error> {
        let error = match result {
            Ok(Receipt { committed, repeated, .. }) => {
                let height = committed.height;
                let transaction = Some(committed.id);
                self.outcome = Outcome::Paid { height, transaction, is_earlier: repeated };
                return Ok(());
            }
            Err(error) => error,
        };
        self.outcome = match (error.kind(), error.receipt()) {
            (ErrorKind::Failed, Some(Receipt { committed, .. })) => Outcome::Failed {
                transaction: committed.id,
                cause: committed.receipt.error.map(failure).unwrap_or_default(),
            },
            (ErrorKind::IdempotencyConflict, _) if error.reason() == Some("cancelled") => Outcome::Cancelled,
            (ErrorKind::IdempotencyConflict, _) => Outcome::Conflict,
            // Only the chain settles a row. A node can relay a transaction that it claims to have rejected.
            _ => {
                self.outcome = Outcome::Unknown;
                return Err(error.into());
            }
        };
        Ok(())
    }
}
