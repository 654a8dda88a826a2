//! A payment with its reference (idempotency key), and the status of that reference on the chain.

use crate::amount::AssetAmount;
use crate::client::Client;
use crate::error::Error;
use quorate_rpc_types::idempotency::{CANCELLED, IdempotencyKey, fingerprint};
use quorate_rpc_types::similar_payments::{REFERENCES_MAX, SimilarPayments, Spelling};
use quorate_rpc_types::state::{DATA_KEYS_MAX, DataMany, Written};
use quorate_types::codec::{Bytes, List};
use quorate_types::instruction::MEMO_BYTES_MAX;
use quorate_types::{AccountId, Amount, AssetId, Digest, Height, Instruction, Step};
use serde::{Deserialize, Serialize};

/// A transfer that is made at most once.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Payment {
    /// The payment's idempotency key, which is unique among the payer's payments.
    pub reference: IdempotencyKey,
    /// The recipient.
    pub to: AccountId,
    /// The asset's id.
    pub asset: AssetId,
    /// The amount in the asset's smallest unit.
    pub amount: Amount,
    /// Public data for the recipient, which may be empty.
    pub memo: Bytes<MEMO_BYTES_MAX>,
}

/// The status of a payment's reference on the chain.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "state", rename_all = "snake_case")]
#[non_exhaustive]
pub enum ReferenceState {
    /// Nothing is recorded, so the payment has not been made.
    Unused,
    /// The payment was made.
    Paid {
        /// The height of the payment's block.
        height: Height,
    },
    /// The payer has cancelled the reference, so no payment can use it.
    Cancelled,
    /// The reference was used for a different payment.
    Conflict,
}

impl Payment {
    /// Creates a payment from its fields.
    #[must_use]
    pub const fn new(
        reference: IdempotencyKey,
        to: AccountId,
        asset: AssetId,
        amount: Amount,
        memo: Bytes<MEMO_BYTES_MAX>,
    ) -> Self {
        Self { reference, to, asset, amount, memo }
    }

    /// Creates a payment with a reference and a memo that are given as text.
    ///
    /// # Errors
    /// Fails if the reference is not a valid idempotency key, or if the memo has more than 256 bytes.
    pub fn of(reference: &str, to: AccountId, amount: &AssetAmount, memo: &str) -> Result<Self, Error> {
        let reference = reference.parse().map_err(Error::invalid)?;
        let memo =
            Bytes::new(memo.into()).map_err(|error| Error::invalid(format_args!("invalid memo: {error}")))?;
        Ok(Self::new(reference, to, amount.asset.id, amount.units, memo))
    }

    /// Returns the transfer step. Sent by the payer with the reference as its idempotency key, it makes the same payment.
    #[must_use]
    pub fn step(&self) -> Step {
        let Self { to, asset, amount, .. } = *self;
        Instruction::Transfer { to, asset, amount, memo: self.memo.clone() }.into()
    }
}

impl ReferenceState {
    /// Interprets the data entry in which the chain records a used reference. It holds the hash of the payment, or
    /// [`CANCELLED`]. Without a `payment` to compare it with, every payment counts as `Paid`.
    pub(super) fn of(entry: Option<&Written>, payer: AccountId, payment: Option<&Payment>) -> Self {
        let Some(entry) = entry else { return Self::Unused };
        if entry.value[..] == *CANCELLED {
            Self::Cancelled
        } else if entry.value.len() == size_of::<Digest>()
            && payment.is_none_or(|payment| entry.value[..] == fingerprint(payer, &[payment.step()]).0)
        {
            Self::Paid { height: entry.written }
        } else {
            Self::Conflict
        }
    }
}

impl Client {
    /// Returns the state of each payment's reference, in the same order. It is verified if the client has a genesis document.
    ///
    /// A dishonest node can show a new client an older state, so a reference that is reported as `Unused` may have been paid since.
    ///
    /// # Errors
    /// Fails as [`Self::state`] does, which includes `not_provable` before the chain's first block.
    pub async fn reference_states(
        &self,
        payer: AccountId,
        payments: &[Payment],
    ) -> Result<Vec<ReferenceState>, Error> {
        let references: Vec<_> = payments.iter().map(|payment| &payment.reference).collect();
        let entries = self.reference_entries(payer, &references).await?;
        let states = payments.iter().zip(&entries);
        Ok(states.map(|(payment, entry)| ReferenceState::of(entry.as_ref(), payer, Some(payment))).collect())
    }

    /// Returns the references that `payer` has used only in another letter case or Unicode form. The chain would pay `inv-1` after
    /// `INV-1`, although people mean the same payment. The result has no proof.
    ///
    /// # Errors
    /// Fails if no node responds.
    pub async fn used_spellings(
        &self,
        payer: AccountId,
        references: &[IdempotencyKey],
    ) -> Result<Vec<Spelling>, Error> {
        let mut spellings = Vec::new();
        for chunk in references.chunks(REFERENCES_MAX) {
            let call = SimilarPayments { address: payer, references: chunk.to_vec(), fingerprint: None };
            spellings.extend(self.ask(&call).await?.spellings);
        }
        Ok(spellings)
    }

    /// Checks that `payer` has used none of the references only in another spelling.
    ///
    /// # Errors
    /// Fails with the reason `other_spelling`, or as [`Self::used_spellings`] does.
    pub async fn check_spellings(
        &self,
        payer: AccountId,
        references: &[IdempotencyKey],
    ) -> Result<(), Error> {
        self.used_spellings(payer, references).await?.first().map_or(Ok(()), |Spelling { reference, used }| {
            let message = format!(
                "the reference \"{reference}\" was already used as \"{used}\", so the payment could be made twice. A further \
                 payment needs a new reference"
            );
            Err(Error::refused("other_spelling", message))
        })
    }

    /// Returns the data entry of each reference.
    pub(super) async fn reference_entries(
        &self,
        payer: AccountId,
        references: &[&IdempotencyKey],
    ) -> Result<Vec<Option<Written>>, Error> {
        let mut entries = Vec::with_capacity(references.len());
        for chunk in references.chunks(DATA_KEYS_MAX) {
            let keys = List::new(chunk.iter().map(|reference| reference.entry_key()).collect())?;
            let found = self.state(DataMany::new(payer, keys)).await?.value;
            let found = found.filter(|found| found.entries.len() == chunk.len());
            entries.extend(found.ok_or_else(|| Error::unverified("it lacks some data entries"))?.entries);
        }
        Ok(entries)
    }
}
