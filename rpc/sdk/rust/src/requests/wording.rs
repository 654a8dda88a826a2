//! Puts the payments and totals of a payment request into words. A payment's *reference* is its idempotency key.

use super::file::PaymentRequest;
use super::payment::ReferenceState;
use super::standing::Standing;
use super::terms::totals;
use crate::error::Error;
use quorate_rpc_types::address::visible;
use quorate_rpc_types::description::AssetLabel;
use quorate_rpc_types::idempotency::IdempotencyKey;
use quorate_rpc_types::movements::display_text;
use quorate_types::genesis::NATIVE_SYMBOL;
use quorate_types::{Amount, AssetId, Height};
use serde::Serialize;
use std::collections::BTreeMap;

/// The sum of a request's payments in one asset, in words.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Total {
    /// The amount, such as `5.25 EUR`.
    pub amount: String,
    /// The address of the asset's issuer, unless the asset is native or unknown.
    pub issuer: Option<String>,
}

/// One payment of a request in words. In a cancellation, `to`, `amount` and `memo` are empty.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct PaymentReview {
    /// The payment's reference.
    pub reference: IdempotencyKey,
    /// The recipient's address with its checksum.
    pub to: String,
    /// The amount, such as `5.25 EUR`. It names the issuer if the request has several assets.
    pub amount: String,
    /// The memo with invisible characters escaped, or in hexadecimal if it is not text.
    pub memo: String,
    /// The payment's state.
    pub state: PaymentState,
    /// The height of the block in which the payment was made.
    pub height: Option<Height>,
}

/// The state of one payment of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum PaymentState {
    /// The request can still pay or cancel the reference.
    Waiting,
    /// The payment was made.
    Paid,
    /// The reference is unused, but this request can no longer pay or cancel it. A new request can.
    Unpaid,
    /// The payer has cancelled the reference.
    Cancelled,
    /// The reference was used for a different payment.
    Conflict,
}

/// The labels of a request's assets, as the chain has them.
pub(super) struct Labels(pub(super) BTreeMap<AssetId, AssetLabel>);

impl Labels {
    fn short(&self, asset: AssetId, amount: Amount) -> String {
        match self.0.get(&asset) {
            Some(label) => label.amount(amount),
            None if asset == AssetId::NATIVE => format!("{amount} {NATIVE_SYMBOL}"),
            None => format!("{amount} units of the asset {asset}"),
        }
    }

    pub(super) fn total(&self, asset: AssetId, amount: Amount) -> Total {
        Total {
            amount: self.short(asset, amount),
            issuer: self.0.get(&asset).map(|label| visible(label.issuer)),
        }
    }

    pub(super) fn with_issuer(&self, asset: AssetId, amount: Amount) -> String {
        match self.total(asset, amount) {
            Total { amount, issuer: Some(issuer) } => format!("{amount} issued by {issuer}"),
            Total { amount, .. } => amount,
        }
    }
}

pub(super) fn counted(count: usize, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}

pub(super) fn rows(request: &PaymentRequest, standing: &Standing, labels: &Labels) -> Vec<PaymentReview> {
    let payments = request.payments();
    let has_one_asset = payments.iter().all(|payment| payment.asset == payments[0].asset);
    let mut states = Vec::new();
    for (part, references) in standing.progress.references.iter().enumerate() {
        let is_possible = standing.progress.is_possible(part);
        states.extend(references.iter().map(|state| match state {
            ReferenceState::Unused if is_possible => (PaymentState::Waiting, None),
            ReferenceState::Unused => (PaymentState::Unpaid, None),
            ReferenceState::Paid { height } => (PaymentState::Paid, Some(*height)),
            ReferenceState::Cancelled => (PaymentState::Cancelled, None),
            ReferenceState::Conflict => (PaymentState::Conflict, None),
        }));
    }
    let mut rows = Vec::new();
    for (reference, (state, height)) in request.references().into_iter().zip(states) {
        let (to, amount, memo) = Default::default();
        rows.push(PaymentReview { reference: reference.clone(), to, amount, memo, state, height });
    }
    let amount = if has_one_asset { Labels::short } else { Labels::with_issuer };
    for (row, payment) in rows.iter_mut().zip(payments) {
        row.to = visible(payment.to);
        row.amount = amount(labels, payment.asset, payment.amount);
        row.memo = display_text(&payment.memo);
    }
    rows
}

pub(super) fn summary(
    request: &PaymentRequest,
    standing: &Standing,
    labels: &Labels,
) -> Result<Vec<String>, Error> {
    let payer = visible(request.payer());
    let count = request.references().len();
    let mut lines = vec![if request.is_cancellation() {
        format!("Cancellation of {} of {payer}, for ever.", counted(count, "payment reference"))
    } else {
        format!("{} from {payer}.", counted(count, "payment"))
    }];
    for (asset, total) in totals(request.payments())? {
        lines.push(format!("Total: {}.", labels.with_issuer(asset, total)));
    }
    let relation = if standing.keys().contains(&request.author()) { "one" } else { "not one" };
    lines.push(format!(
        "Requested by {}, which is {relation} of the payer's keys.",
        visible(request.author().into())
    ));
    lines.push(format!("Valid before {}.", request.expires_ms().utc()));
    Ok(lines)
}
