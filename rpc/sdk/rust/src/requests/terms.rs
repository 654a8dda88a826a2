//! The content of a payment request, and the transactions that follow from it.
//!
//! A file contains no transaction bodies. Every reader builds them from the terms, so they can contain no other steps.
//!
//! A request's transactions are its *parts*. Their sender is a *carrier*, an auxiliary account that supplies only the
//! nonces. A payment's *reference* is its idempotency key. A part starts with a step that checks the deadline. Each payment
//! then has [`GUARD_STEPS`] steps that enforce its reference, and a transfer.

use super::payment::Payment;
use crate::error::Error;
use quorate_rpc_types::idempotency::{GUARD_STEPS, IdempotencyKey};
use quorate_types::codec::{List, encode_into};
use quorate_types::instruction::INSTRUCTIONS_MAX;
use quorate_types::transaction::signing_digest;
use quorate_types::{
    AccountId, Amount, AssetId, ChainId, Digest, Height, Instruction, Nonce, PublicKey, Step, TimestampMs,
    TransactionBody,
};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The maximum number of payments in one request.
pub const REQUEST_PAYMENTS_MAX: usize = 21_000;
/// The maximum number of assets in one request. A review looks up each.
const REQUEST_ASSETS_MAX: usize = 64;
/// The number of payments that fit into one transaction after its deadline.
pub(super) const PART_PAYMENTS: usize = (INSTRUCTIONS_MAX - 1) / (GUARD_STEPS + 1);
/// The end of the year 9999, which is the latest expiry that can be displayed.
const LATEST_EXPIRY: TimestampMs = TimestampMs(253_402_300_799_999);
const ID_TAG: &[u8] = b"quorate/payment-request-id/1\0";

/// Everything that the author of a request has signed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Terms {
    pub(super) chain_id: ChainId,
    pub(super) payer: AccountId,
    pub(super) author: PublicKey,
    pub(super) expires_ms: TimestampMs,
    pub(super) carrier: AccountId,
    /// The carrier's nonce for the first part.
    pub(super) nonce: Nonce,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) payments: Vec<Payment>,
    /// The references that a cancellation cancels, with one list for each part.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) cancels: Vec<List<IdempotencyKey, 1, PART_PAYMENTS>>,
}

impl Terms {
    /// Returns the references of each part.
    pub(super) fn references(&self) -> Vec<Vec<&IdempotencyKey>> {
        let paid =
            self.payments.chunks(PART_PAYMENTS).map(|part| part.iter().map(|one| &one.reference).collect());
        paid.chain(self.cancels.iter().map(|part| part.iter().collect())).collect()
    }

    /// Returns the payments from the part at position `first` on.
    pub(super) fn payments_from(&self, first: usize) -> &[Payment] {
        self.payments.get(first * PART_PAYMENTS..).unwrap_or_default()
    }

    /// Returns the reference to which a step of a part belongs, or `None` for the deadline.
    pub(super) fn reference_at(&self, part: usize, step: usize) -> Option<&IdempotencyKey> {
        let after_deadline = step.checked_sub(1)?;
        match self.cancels.get(part) {
            Some(references) => references.get(after_deadline / GUARD_STEPS),
            None => {
                self.payments_from(part).get(after_deadline / (GUARD_STEPS + 1)).map(|one| &one.reference)
            }
        }
    }

    /// Checks the payments or cancellations.
    pub(super) fn check_content(&self) -> Result<(), Error> {
        if self.payments.is_empty() == self.cancels.is_empty() {
            return Err(Error::invalid("a payment request must have either payments or cancellations"));
        }
        if self.payments.len().max(self.cancels.len() * PART_PAYMENTS) > REQUEST_PAYMENTS_MAX {
            return Err(Error::invalid(format_args!(
                "a payment request can have at most {REQUEST_PAYMENTS_MAX} payments. Split them into several requests"
            )));
        }
        let mut seen = BTreeSet::new();
        if let Some(twice) = self.references().into_iter().flatten().find(|one| !seen.insert(*one)) {
            return Err(Error::invalid(format_args!(
                "the reference \"{twice}\" is used twice. Give each payment its own"
            )));
        }
        if let Some(empty) = self.payments.iter().find(|payment| payment.amount == Amount(0)) {
            return Err(Error::invalid(format_args!("the payment \"{}\" has the amount 0", empty.reference)));
        }
        if totals(&self.payments)?.len() > REQUEST_ASSETS_MAX {
            return Err(Error::invalid(format_args!(
                "a payment request can have at most {REQUEST_ASSETS_MAX} assets. Split it into several requests"
            )));
        }
        Ok(())
    }

    /// Checks the terms, and returns the body of each part.
    pub(super) fn bodies(&self) -> Result<Vec<TransactionBody>, Error> {
        self.check_content()?;
        let is_nonce_valid = self.nonce.0.checked_add(REQUEST_PAYMENTS_MAX as u64).is_some();
        if self.carrier == self.payer || self.expires_ms > LATEST_EXPIRY || !is_nonce_valid {
            return Err(Error::invalid("the payment request has an invalid sender, nonce or expiry"));
        }
        let payer = self.payer;
        let guarded = |payment: &Payment| payment.reference.guard(payer, &[payment.step()]);
        let paying = self.payments.chunks(PART_PAYMENTS).map(|part| part.iter().flat_map(guarded).collect());
        let cancelling =
            self.cancels.iter().map(|part| part.iter().flat_map(|key| key.cancellation(payer)).collect());
        paying
            .chain(cancelling)
            .zip(self.nonce.0..)
            .map(|(steps, nonce)| self.body(steps, Nonce(nonce)))
            .collect()
    }

    fn body(&self, steps: Vec<Step>, nonce: Nonce) -> Result<TransactionBody, Error> {
        let deadline = Instruction::RequireTimeBefore { time_ms: self.expires_ms };
        let instructions = [deadline].into_iter().chain(steps.into_iter().map(|step| step.instruction));
        Ok(TransactionBody {
            chain: self.chain_id.into(),
            account: self.carrier,
            nonce,
            valid_until: Height::ZERO,
            sponsor: Some(self.payer),
            instructions: List::new(instructions.map(|instruction| instruction.by(self.payer)).collect())?,
        })
    }

    /// Returns the id of the request with these terms and their bodies.
    pub(super) fn id(&self, bodies: &[TransactionBody]) -> Digest {
        let mut bytes = [ID_TAG, &self.chain_id.0[..], &self.author.0[..]].concat();
        encode_into(bodies, &mut bytes);
        Digest(signing_digest(&bytes).0)
    }
}

/// Returns the sum of the payments in each asset. It fails if a sum exceeds the largest amount.
pub(super) fn totals(payments: &[Payment]) -> Result<BTreeMap<AssetId, Amount>, Error> {
    let mut totals = BTreeMap::new();
    for payment in payments {
        let total = totals.entry(payment.asset).or_insert(Amount(0));
        let sum = total.0.checked_add(payment.amount.0);
        *total = Amount(sum.ok_or_else(|| Error::invalid("the payments' total exceeds the largest amount"))?);
    }
    Ok(totals)
}
