//! Methods that submit, check or simulate transactions, and that submit evidence of double signing.

use crate::block::{CommittedView, ReceiptView};
use crate::call::call;
use quorate_types::{AccountId, Epoch, Height, Nonce, TransactionId, ValidatorIndex};
use serde::{Deserialize, Serialize};

/// The maximum number of transactions in one batch submission.
pub const MANY_MAX: usize = 1_000;

call! {
    /// Submits a transaction and returns immediately, without reporting whether it enters the mempool.
    BroadcastTxAsync = "broadcast_tx_async" -> SubmittedView {
        /// The binary encoding of the signed transaction, in hexadecimal.
        tx: String,
    }
}

call! {
    /// Submits a transaction and returns once it has passed its checks and is in the mempool.
    BroadcastTxSync = "broadcast_tx_sync" -> SubmittedView {
        /// The binary encoding of the signed transaction, in hexadecimal.
        tx: String,
    }
}

call! {
    /// Submits a transaction and returns its receipt once it is committed.
    BroadcastTxCommit = "broadcast_tx_commit" -> CommittedView {
        /// The binary encoding of the signed transaction, in hexadecimal.
        tx: String,
    }
}

call! {
    /// Checks a transaction against the current state, including its signatures, without submitting it.
    CheckTx = "check_tx" -> CheckedView {
        /// The binary encoding of the signed transaction, in hexadecimal.
        tx: String,
    }
}

call! {
    /// Simulates a transaction on the current state and returns its receipt, without checking its signatures or nonce.
    SimulateTx = "simulate_tx" -> SimulatedView {
        /// The binary encoding of the transaction, or of its body without any signatures, in hexadecimal.
        tx: String,
    }
}

call! {
    /// Submits evidence that a validator signed two conflicting consensus messages.
    BroadcastEvidence = "broadcast_evidence" -> EvidenceView {
        /// The binary encoding of the evidence, in hexadecimal.
        evidence: String,
    }
}

/// The acknowledgement of a submitted transaction, as returned by `broadcast_tx_async` and `broadcast_tx_sync`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct SubmittedView {
    /// The id of the submitted transaction.
    pub id: TransactionId,
}

/// The details of a transaction that passed its checks, as returned by `check_tx`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct CheckedView {
    /// The id of the checked transaction.
    pub id: TransactionId,
    /// The sending account's next nonce. A transaction with a higher nonce waits in the mempool until the gap is
    /// filled.
    pub next_nonce: Nonce,
    /// The number of work units that the transaction would be charged. A contract call counts with its whole gas limit.
    pub work: u64,
    /// The account whose quota would pay, which is the sponsor if there is one and otherwise the sender.
    pub payer: AccountId,
}

/// The outcome of a simulated transaction, as returned by `simulate_tx`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct SimulatedView {
    /// The id of the simulated transaction.
    pub id: TransactionId,
    /// The height of the state on which the simulation ran.
    pub height: Height,
    /// The receipt that the transaction would produce. Its events have the gas used and the revert data of contract
    /// calls.
    pub receipt: ReceiptView,
    /// The number of work units that the transaction would be charged. A contract call counts with its whole gas limit.
    pub work: u64,
}

/// A summary of verified evidence of double signing, as returned by `broadcast_evidence`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct EvidenceView {
    /// The index of the validator that signed both messages, in the validator set of `epoch`.
    pub validator: ValidatorIndex,
    /// The epoch in which the messages were signed.
    pub epoch: Epoch,
    /// The type of the conflicting messages, such as `prepare`.
    pub kind: String,
}
