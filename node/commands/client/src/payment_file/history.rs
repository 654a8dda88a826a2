//! Finds the rows of a payment file that are already paid, and their transactions. A row's *reference* is its idempotency key,
//! which the chain records with the payment.

use super::file::{Outcome, PaymentFile, Problem};
use super::text::excerpt;
use crate::error::Error;
use crate::references::{reference_states, used_spellings};
use crate::sdk::run;
use crate::session::Session;
use quorate_rpc_client::types::At;
use quorate_rpc_client::types::block::{self, Block, BlockResults};
use quorate_rpc_client::types::idempotency::{IdempotencyKey, keyed_payments};
use quorate_sdk::requests::ReferenceState;
use quorate_types::{AccountId, Height, TransactionId};
use std::collections::{BTreeMap, BTreeSet};

impl PaymentFile {
    /// Asks the chain about the reference of each row that is not known to be paid, and updates that row's outcome.
    pub(super) fn read_history(&mut self, session: &Session) -> Result<(), Error> {
        let open: Vec<_> = self.rows.iter_mut().filter(|row| !row.is_paid()).collect();
        let payments: Vec<_> = open.iter().map(|row| row.payment.clone()).collect();
        let states = reference_states(session, self.payer, &payments)?;
        for (row, state) in open.into_iter().zip(states) {
            row.outcome = match state {
                ReferenceState::Unused => continue,
                ReferenceState::Paid { height, .. } => {
                    Outcome::Paid { height, transaction: None, is_earlier: row.outcome == Outcome::Unpaid }
                }
                ReferenceState::Cancelled => Outcome::Cancelled,
                _ => Outcome::Conflict,
            };
        }
        Ok(())
    }

    /// Adds a problem for each row to pay whose reference was used in another letter case or Unicode form. The chain would pay
    /// that row again.
    pub(super) fn check_spellings(&mut self, session: &Session) -> Result<(), Error> {
        let due = self.rows.iter().filter(|row| row.is_to_pay());
        let spellings = used_spellings(session, self.payer, due.clone().map(|row| &row.payment.reference))?;
        let spellings: BTreeMap<_, _> = spellings.into_iter().map(|one| (one.reference, one.used)).collect();
        for row in due {
            let Some(used) = spellings.get(&row.payment.reference) else { continue };
            let used = excerpt(&used.to_string());
            let advice = match &row.outcome {
                Outcome::Approved(id) => format!("Stop its request with `quorate inbox cancel {id}`"),
                _ => "Write it in that way".to_owned(),
            };
            let message =
                format!("the reference was already used as {used}. {advice}, so that it is not paid twice");
            self.problems.push(Problem::new(row.number, message));
        }
        Ok(())
    }

    /// Looks up the missing transactions of paid rows, and reads each block once. A block that cannot be read causes a warning.
    pub(crate) fn find_transactions(&mut self, session: &Session) {
        let mut missing: BTreeMap<Height, Vec<_>> = BTreeMap::new();
        for row in &mut self.rows {
            if let Outcome::Paid { height, transaction: transaction @ None, .. } = &mut row.outcome {
                missing.entry(*height).or_default().push((&row.payment.reference, transaction));
            }
        }
        let mut failure = None;
        for (height, rows) in missing {
            match payments_in_block(session, self.payer, height) {
                Ok(found) => rows.into_iter().for_each(|(reference, id)| *id = found.get(reference).copied()),
                Err(error) => {
                    // A node that has pruned one block may have later ones, but an unreachable node has none.
                    let is_unreachable = error.is_temporary();
                    failure = Some(error);
                    if is_unreachable {
                        break;
                    }
                }
            }
        }
        if let Some(error) = failure {
            session.user.warn(&format!("some paid rows are listed without their transaction: {error}"));
        }
    }
}

/// Returns the transaction of each reference that `payer` has paid in a block.
fn payments_in_block(
    session: &Session,
    payer: AccountId,
    height: Height,
) -> Result<BTreeMap<IdempotencyKey, TransactionId>, Error> {
    let sdk = session.sdk()?;
    let height = At::Height(height);
    // The block can also have failed attempts to pay a reference.
    let receipts = run(sdk.block(BlockResults { height, prove: true }))?.value.receipts;
    let successes = receipts.iter().filter(|result| result.receipt.status == block::Outcome::Success);
    let successes: BTreeSet<_> = successes.map(|result| result.id).collect();
    let mut found = BTreeMap::new();
    for transaction in run(sdk.block(Block { height, prove: true }))?.value.transactions {
        let id = transaction.id;
        let Some(body) = transaction.body_without_chain().filter(|_| successes.contains(&id)) else {
            continue;
        };
        let own = keyed_payments(&body).into_iter().filter(|payment| payment.payer == payer);
        found.extend(own.map(|payment| (payment.key, id)));
    }
    Ok(found)
}
