//! Makes a payment with an idempotency key, or reports the payment that was already made with that key.

use super::delivery::{Signed, TRY_FOR, deliver, is_of_nonce};
use super::report::Sent;
use crate::error::Error;
use crate::session::Session;
use quorate_rpc_client::Client;
use quorate_rpc_client::types::idempotency::{IdempotencyKey, fingerprint, is_repetition};
use quorate_rpc_client::types::state::Data;
use quorate_rpc_client::types::status::{PaymentStatus, TxState};
use quorate_types::{AccountId, Step, Transaction};
use std::time::{Duration, Instant};

/// The time between two checks of a pending payment.
const PAUSE: Duration = Duration::from_millis(100);

/// A payment that executes at most once.
pub(super) struct Payment<'a> {
    pub(super) account: AccountId,
    pub(super) key: &'a IdempotencyKey,
    /// The payment's own instructions.
    pub(super) steps: &'a [Step],
}

impl Payment<'_> {
    /// Waits until the payment is committed by this command or an earlier one. `make` signs it with the next nonce.
    pub(super) fn send(
        &self,
        session: &Session,
        make: impl Fn() -> Result<Transaction, Error>,
    ) -> Result<Sent, Error> {
        let node = &session.node;
        let (deadline, mut is_announced) = (Instant::now() + TRY_FOR, false);
        let call = PaymentStatus {
            address: self.account,
            idempotency_key: self.key.clone(),
            min_height: None,
            prove: false,
        };
        loop {
            let (status, has_time) = (node.ask(&call)?, Instant::now() < deadline);
            match status.status {
                TxState::Committed => {
                    self.check_same_steps(node)?;
                    session.user.progress(&format!(
                        "the payment {:?} was made before, so it is not made again",
                        self.key.to_string()
                    ));
                    return match &status.committed {
                        Some(committed) => Ok(Sent::Committed(Box::new(committed.clone()))),
                        None => Ok(Sent::MadeBefore(Box::new(status))),
                    };
                }
                // Repeating the command is safe, so an earlier attempt that is stuck is no reason to wait for it.
                TxState::Pending if status.stuck_nonce.is_none() => {
                    if !has_time {
                        return Err(Error::Usage(format!("{} Repeat this command later", status.message)));
                    }
                    if !std::mem::replace(&mut is_announced, true) {
                        session.user.progress("waiting for an earlier attempt with this idempotency key, which is still pending");
                    }
                }
                _ => match deliver(session, &make()?, Signed::Now, true) {
                    Ok(Some(committed)) if has_time && is_repetition(&committed.receipt) => {}
                    Ok(Some(committed)) => {
                        return Ok(Sent::Committed(Box::new(committed)));
                    }
                    Ok(None) => {}
                    Err(Error::Client(error)) if has_time && is_of_nonce(&error) => {}
                    Err(error) => return Err(error),
                },
            }
            std::thread::sleep(PAUSE);
        }
    }

    fn check_same_steps(&self, node: &Client) -> Result<(), Error> {
        let recorded = node.ask(&Data::new(self.account, self.key.entry_key()))?.value;
        if recorded.value[..] == fingerprint(self.account, self.steps).0 {
            return Ok(());
        }
        Err(Error::Usage(format!(
            "the idempotency key {:?} was used at height {} for a transaction with other steps, so nothing was sent. Use a \
             new key for a new payment",
            self.key.to_string(),
            recorded.written
        )))
    }
}
