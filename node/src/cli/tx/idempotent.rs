//! Makes a payment with an idempotency key, or reports the payment that was already made with that key.

use super::send::{self, Signed, TRY_FOR, deliver, is_of_nonce};
use crate::error::CliError;
use quorate_abi::Abi;
use quorate_platform::output::Output;
use quorate_rpc_client::Client;
use quorate_rpc_client::types::idempotency::{GUARD_STEPS, IdempotencyKey, fingerprint, is_repetition};
use quorate_rpc_client::types::state::Data;
use quorate_rpc_client::types::status::{PaymentStatus, TxState};
use quorate_types::{AccountId, Step, Transaction};
use serde_json::json;
use std::time::{Duration, Instant};

/// The time between two checks of a pending payment.
const PAUSE: Duration = Duration::from_millis(100);

/// A payment that executes at most once.
pub(super) struct Payment<'a> {
    pub(super) account: AccountId,
    pub(super) key: &'a IdempotencyKey,
    /// All instructions of the payment's transaction, including those that enforce its idempotency key.
    pub(super) steps: &'a [Step],
    /// The ABI that decodes the receipt.
    pub(super) abi: Option<&'a Abi>,
}

impl Payment<'_> {
    /// Waits until the payment is committed by this command or an earlier one. `make` signs it with the next nonce.
    pub(super) fn send(
        &self,
        node: &Client,
        make: impl Fn() -> Result<Transaction, CliError>,
        output: Output,
    ) -> Result<(), CliError> {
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
                    output.progress(&format!(
                        "the payment {:?} was made before, so it is not made again",
                        self.key.to_string()
                    ));
                    return match &status.committed {
                        Some(committed) => {
                            send::report(node, self.account, self.steps, committed, self.abi, output)
                        }
                        None => Ok(output.answer(&status.message, &json!(status))?),
                    };
                }
                // Repeating the command is safe, so an earlier attempt that is stuck is no reason to wait for it.
                TxState::Pending if status.stuck_nonce.is_none() => {
                    if !has_time {
                        return Err(CliError::Usage(format!("{} Repeat this command later", status.message)));
                    }
                    if !std::mem::replace(&mut is_announced, true) {
                        output.progress("waiting for an earlier attempt with this idempotency key, which is still pending");
                    }
                }
                _ => match deliver(node, &make()?, Signed::Now, true, output) {
                    Ok(Some(committed)) if has_time && is_repetition(&committed.receipt) => {}
                    Ok(Some(committed)) => {
                        return send::report(node, self.account, self.steps, &committed, self.abi, output);
                    }
                    Ok(None) => {}
                    Err(CliError::Client(error)) if has_time && is_of_nonce(&error) => {}
                    Err(error) => return Err(error),
                },
            }
            std::thread::sleep(PAUSE);
        }
    }

    fn check_same_steps(&self, node: &Client) -> Result<(), CliError> {
        let recorded = node.ask(&Data::new(self.account, self.key.entry_key()))?.value;
        if recorded.value[..] == fingerprint(self.account, &self.steps[GUARD_STEPS..]).0 {
            return Ok(());
        }
        Err(CliError::Usage(format!(
            "the idempotency key {:?} was used at height {} for a transaction with other steps, so nothing was sent. Use a \
             new key for a new payment",
            self.key.to_string(),
            recorded.written
        )))
    }
}
