//! The receipt that a successful call to send a transaction returns.

use quorate_rpc_types::block::{CommittedView, TransactionAnswer, TransactionView};
use quorate_rpc_types::movements::{Action, Movement};
use quorate_types::TimestampMs;
use quorate_types::contracts::Log;
use quorate_types::receipt::Event;
use serde::Serialize;

/// A committed transaction with its outcome.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Receipt {
    /// The transaction's id, position and outcome.
    #[serde(flatten)]
    pub committed: CommittedView,
    /// The timestamp of the block, in Unix milliseconds.
    pub timestamp_ms: TimestampMs,
    /// The transaction as it was committed, including the steps that the SDK has added.
    pub transaction: TransactionView,
    /// Whether an earlier call with the same idempotency key had already made the payment.
    pub repeated: bool,
}

impl Receipt {
    /// Returns every amount that the transaction moved with its payer, payee, memo and reference, as statements list them.
    #[must_use]
    pub fn movements(&self) -> Vec<Movement> {
        self.committed.receipt.movements_of(&self.transaction)
    }

    /// Returns the transaction's forced transfers, changes of holds and other actions of protocol version 4.
    #[must_use]
    pub fn actions(&self) -> Vec<Action> {
        Action::all_of(self.transaction.account, &self.committed.receipt.events)
    }

    /// Returns the gas that the transaction's contract calls used.
    #[must_use]
    pub fn gas_used(&self) -> u64 {
        let gas = |event: &Event| match event {
            Event::ContractRan { gas_used, .. } | Event::ContractFailed { gas_used, .. } => *gas_used,
            _ => 0,
        };
        self.committed.receipt.events.iter().map(gas).fold(0, u64::saturating_add)
    }

    /// Returns the service's replies to the transaction's operations, in order.
    pub fn replies(&self) -> impl Iterator<Item = &[u8]> {
        quorate_rpc_types::service::replies(&self.committed.receipt.events)
    }

    /// Returns the logs that contracts emitted, in order.
    pub fn logs(&self) -> impl Iterator<Item = &Log> {
        self.committed.receipt.events.iter().flat_map(Event::logs)
    }
}

impl From<TransactionAnswer> for Receipt {
    fn from(TransactionAnswer { committed, timestamp_ms, transaction }: TransactionAnswer) -> Self {
        Self { committed, timestamp_ms, transaction, repeated: false }
    }
}
