//! The SDK's error type, which states whether it is safe to repeat a call.

use crate::causes::{ForkFound, RequestError, TrustFileError};
use crate::delivery::{Failure, Undelivered, UndeliveredReason, is_node_specific, is_wrong_url, may_be_done};
use crate::receipt::Receipt;
use quorate_rpc_types::block::ReceiptView;
use quorate_rpc_types::contract_calls::{revert_data, revert_details};
use quorate_rpc_types::contracts::ContractReadView;
use quorate_rpc_types::operations::{explain_service_failure, explain_system_failure};
use quorate_rpc_types::status::TxStatusView;
use quorate_rpc_types::{RpcError, SavedFork};
use quorate_types::codec::DecodeError;
use quorate_types::contracts::{CODE_BYTES_MAX, CREATE2_FACTORY};
use quorate_types::ids::ParseIdError;
use quorate_types::proof::ProofError;
use quorate_types::receipt::ExecutionError;
use quorate_types::text::shown;
use quorate_types::{Instruction, OrganisationId, Step, Transaction};
use serde::{Deserialize, Serialize};
use std::fmt::Display;
use std::sync::Arc;
use std::time::Duration;

/// The kind of an [`Error`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum ErrorKind {
    /// An argument or a file is invalid.
    InvalidInput,
    /// A signer failed, or a key could not be unlocked.
    Signer,
    /// No node gave a valid response.
    Unavailable,
    /// The requested item does not exist.
    NotFound,
    /// A node rejected the request, or the transaction failed in the simulation for its gas estimate.
    /// [`Error::reason`] gives the cause.
    Rejected,
    /// A response or a proof file could not be verified, or a response does not match its request. With the reason
    /// `fork`, the field `evidence` in the data of [`Error::rpc`] is a file for `quorate proof verify`.
    Unverified,
    /// The transaction was committed, but a step failed, so none took effect. [`Error::receipt`] gives the cause.
    Failed,
    /// The transaction can never be committed, because it has expired or another one has used its nonce. With the reason
    /// `replaced`, its sender has replaced or cancelled it.
    NeverCommitted,
    /// The transaction may have been committed, or may still be. [`Error::transaction`] identifies it.
    OutcomeUnknown,
    /// The idempotency key was already used for a transaction with different steps (instructions). With the reason
    /// `cancelled`, its account has cancelled it, and nothing was paid.
    IdempotencyConflict,
    /// The payment was already made, but no node still has its receipt.
    AlreadyExecuted,
}

/// The reason why a call failed.
#[derive(Clone, Debug, thiserror::Error)]
#[error("{}", .0.message)]
pub struct Error(Box<Details>);

#[derive(Clone, Debug)]
struct Details {
    kind: ErrorKind,
    message: String,
    cause: Option<Arc<dyn std::error::Error + Send + Sync>>,
    /// The node's error, or one with the code 0 that the SDK has created to carry a reason and details.
    rpc: Option<RpcError>,
    transaction: Option<Transaction>,
    receipt: Option<Receipt>,
    status: Option<Box<TxStatusView>>,
    /// The result of the last attempt to deliver the transaction.
    last: Option<Error>,
    /// The last nonce conflict that a node has reported for the transaction.
    conflict: Option<RpcError>,
    is_retry_safe: bool,
    /// Whether a request without a response may have reached the node.
    was_sent: bool,
}

impl Error {
    /// Creates an error after which nothing has been executed. A [`Signer`](crate::Signer) can use it to report a failure.
    pub fn new(kind: ErrorKind, message: impl Display) -> Self {
        let message = shown(&message.to_string()).into_owned();
        Self(Box::new(Details {
            kind,
            message,
            cause: None,
            rpc: None,
            transaction: None,
            receipt: None,
            status: None,
            last: None,
            conflict: None,
            is_retry_safe: true,
            was_sent: true,
        }))
    }

    /// Creates an error of the kind [`ErrorKind::InvalidInput`].
    pub fn invalid(message: impl Display) -> Self {
        Self::new(ErrorKind::InvalidInput, message)
    }

    pub(crate) fn unverified(cause: impl Display) -> Self {
        Self::new(ErrorKind::Unverified, format_args!("cannot verify the node's response: {cause}"))
    }

    /// Creates the error for a request to the node at `url` that has got no valid response.
    pub(crate) fn no_response(url: &str, RequestError { cause, may_have_arrived }: RequestError) -> Self {
        let message = format!("no valid response from the node at {url}: {cause}");
        let mut error = Self::new(ErrorKind::Unavailable, message);
        error.0.cause = Some(cause);
        error.0.was_sent = may_have_arrived;
        error
    }

    /// Creates the error for a fork. Its data has the evidence, which thereby reaches the SDKs of all languages.
    pub(crate) fn fork(found: ForkFound) -> Self {
        let evidence = SavedFork::new((*found.fork).clone(), &found.trusted).ok();
        let data = serde_json::json!({ "reason": "fork", "evidence": evidence });
        let mut error = Self::unverified(&found);
        error.0.rpc = Some(RpcError { code: 0, message: found.to_string(), data });
        error.caused_by(found)
    }

    fn caused_by(mut self, cause: impl std::error::Error + Send + Sync + 'static) -> Self {
        self.0.cause = Some(Arc::new(cause));
        self
    }

    pub(crate) fn failed(steps: &[Step], receipt: Receipt) -> Self {
        let committed = &receipt.committed;
        let cause = cause_of(steps, &committed.receipt);
        let id = committed.id;
        let height = committed.height;
        let mut error = Self::new(
            ErrorKind::Failed,
            format_args!("transaction {id} was committed at height {height}, but failed: {cause}"),
        );
        error.0.receipt = Some(receipt);
        error
    }

    /// Creates the error for a transaction that fails in the simulation that estimates its gas.
    pub(crate) fn would_fail(steps: &[Step], receipt: &ReceiptView) -> Self {
        let message = format!(
            "the transaction was not sent, because it fails in a simulation: {}",
            cause_of(steps, receipt)
        );
        Self::rejected(message, serde_json::json!({ "reason": receipt.error, "receipt": receipt }))
    }

    /// Creates the error for a read that has failed in the EVM.
    pub(crate) fn read_failed(result: &ContractReadView) -> Self {
        let cause = result.error.as_deref().unwrap_or_default();
        let message = format!("the call failed: {cause}");
        let reason = if cause.contains("reverted") { "reverted" } else { "halted" };
        Self::rejected(message, serde_json::json!({ "reason": reason, "revert_data": result.output }))
    }

    /// Creates the error for a query to which the chain's service has not replied.
    pub(crate) fn query_failed(cause: &str) -> Self {
        let data = serde_json::json!({ "reason": "query_failed", "service_error": cause });
        Self::rejected(format!("the query failed: {cause}"), data)
    }

    /// Creates a rejection that has a reason and details, as if a node had sent it.
    fn rejected(message: String, data: serde_json::Value) -> Self {
        let mut error = Self::new(ErrorKind::Rejected, &message);
        error.0.rpc = Some(RpcError { code: 0, message, data });
        error
    }

    /// Creates the error for a transaction that the client's [`Consent`](crate::Consent) forbids.
    pub(crate) fn consent_refused(cause: &str, organisation: OrganisationId) -> Self {
        let message = format!(
            "nothing was signed, because {cause}. To give that consent, set QUORATE_CONSENT or the client's option `consent` \
             to {organisation}"
        );
        Self::refused("consent_refused", message)
    }

    /// Creates the error for a transaction that a setting of the client forbids.
    pub(crate) fn refused(reason: &str, message: String) -> Self {
        let mut error = Self::invalid(&message);
        let data = serde_json::json!({ "reason": reason });
        error.0.rpc = Some(RpcError { code: 0, message, data });
        error
    }

    /// Creates the error for a node that reports another chain id than the genesis document has.
    pub(crate) fn wrong_chain(url: &str) -> Self {
        let message = format!("the node at {url} belongs to another chain than the genesis document");
        let mut error = Self::refused("wrong_chain", message);
        error.0.kind = ErrorKind::Unverified;
        error
    }

    /// Checks whether the URL leads to no node of this chain. Such an error must not replace another node's, because a
    /// short outage of the other nodes would then look permanent.
    pub(crate) fn is_wrong_url(&self) -> bool {
        self.rpc().is_some_and(is_wrong_url)
    }

    /// Creates the error for an idempotency key that its account has cancelled.
    pub(crate) fn cancelled(message: String) -> Self {
        let mut error = Self::refused("cancelled", message);
        error.0.kind = ErrorKind::IdempotencyConflict;
        error
    }

    pub(crate) fn with_note(mut self, note: impl Display) -> Self {
        self.0.message = format!("{}. {note}", self.0.message);
        self
    }

    /// Creates the error for a transaction without a final status. `is_idempotent` states whether the call can be repeated.
    pub(crate) fn outcome_unknown(transaction: &Transaction, is_idempotent: bool, cause: Self) -> Self {
        let advice = if is_idempotent {
            "It is safe to repeat the same call"
        } else {
            "Do not repeat the call, because that could pay twice. Check the transaction's status instead"
        };
        let message = format!(
            "cannot tell whether transaction {} will be committed. {advice}. Last result: {cause}",
            transaction.id()
        );
        let mut error = Self::new(ErrorKind::OutcomeUnknown, message).about(transaction);
        error.0.is_retry_safe = is_idempotent;
        error.0.last = Some(cause);
        error
    }

    /// Creates the error for a delivery that ended without a commit.
    pub(crate) fn undelivered(
        transaction: &Transaction,
        is_idempotent: bool,
        end: Undelivered<Self>,
    ) -> Self {
        let mut error = match end.reason {
            // Nothing proves that the node has not relayed the transaction anyway.
            UndeliveredReason::Rejected => {
                Self(Box::new(Details { is_retry_safe: is_idempotent, ..*end.cause.0 }))
            }
            UndeliveredReason::Overtaken | UndeliveredReason::Expired => {
                Self::new(ErrorKind::NeverCommitted, end.cause)
            }
            // The replacement may have made the payment. A node's conflict is left out, because it would hide that.
            UndeliveredReason::Replaced => {
                let details = *Self::refused("replaced", end.cause.to_string()).0;
                let details =
                    Details { kind: ErrorKind::NeverCommitted, is_retry_safe: is_idempotent, ..details };
                return Self(Box::new(details)).about(transaction);
            }
            UndeliveredReason::Unknown => Self::outcome_unknown(transaction, is_idempotent, end.cause),
        };
        error.0.conflict = end.conflict;
        error.about(transaction)
    }

    /// Creates the error for a payment that was made, but whose receipt no node has.
    pub(crate) fn already_executed(status: TxStatusView) -> Self {
        let mut error = Self::new(ErrorKind::AlreadyExecuted, &status.message);
        error.0.status = Some(Box::new(status));
        error
    }

    fn about(mut self, transaction: &Transaction) -> Self {
        self.0.transaction = Some(transaction.clone());
        self
    }

    /// Returns the kind of the error.
    #[must_use]
    pub fn kind(&self) -> ErrorKind {
        self.0.kind
    }

    /// Checks that repeating the same call cannot execute a payment twice.
    #[must_use]
    pub fn is_retry_safe(&self) -> bool {
        self.0.is_retry_safe
    }

    /// Checks whether the cause may pass by itself. Repeat a call only if [`Self::is_retry_safe`] holds too.
    #[must_use]
    pub fn is_temporary(&self) -> bool {
        matches!(self.kind(), ErrorKind::Unavailable | ErrorKind::OutcomeUnknown)
            || self.retry_after().is_some()
            || matches!(self.reason(), Some("behind" | "stale"))
    }

    /// Returns the time after which the node expects the same request to succeed.
    #[must_use]
    pub fn retry_after(&self) -> Option<Duration> {
        self.0.rpc.as_ref()?.retry_after()
    }

    /// Returns the stable name of a node's error, such as `unknown_account`.
    #[must_use]
    pub fn reason(&self) -> Option<&str> {
        self.0.rpc.as_ref().map(RpcError::reason)
    }

    /// Returns the cause of the error if it is a `T`. The possible types are [`ProofError`], [`ForkFound`], [`TrustFileError`],
    /// [`InvalidResponse`](crate::InvalidResponse) and that of the host's [`RequestError`].
    #[must_use]
    pub fn cause<T: std::error::Error + 'static>(&self) -> Option<&T> {
        self.0.cause.as_deref()?.downcast_ref()
    }

    /// Returns the error that the node sent, with its details.
    #[must_use]
    pub fn rpc(&self) -> Option<&RpcError> {
        self.0.rpc.as_ref()
    }

    /// Returns the error of a node that has led to this one, such as the `commit_timeout` behind an unknown outcome.
    /// Unlike [`Self::rpc`], it never returns an error that the SDK has created.
    #[must_use]
    pub fn node_error(&self) -> Option<&RpcError> {
        let own = self.rpc().filter(|rpc| rpc.code != 0);
        own.or_else(|| self.last_failure()?.node_error()).or(self.0.conflict.as_ref())
    }

    /// Returns the result of the last attempt to deliver a transaction whose outcome is unknown.
    #[must_use]
    pub fn last_failure(&self) -> Option<&Self> {
        self.0.last.as_ref()
    }

    /// Returns the status of a payment that was made, but whose receipt no node has.
    #[must_use]
    pub fn status(&self) -> Option<&TxStatusView> {
        self.0.status.as_deref()
    }

    /// Returns the receipt of the simulation in which a transaction has failed.
    #[must_use]
    pub fn simulation(&self) -> Option<ReceiptView> {
        ReceiptView::deserialize(&self.rpc()?.data["receipt"]).ok()
    }

    /// Returns the signed transaction, for [`Client::status_of`](crate::Client::status_of).
    #[must_use]
    pub fn transaction(&self) -> Option<&Transaction> {
        self.0.transaction.as_ref()
    }

    /// Returns the receipt of a transaction that was committed but failed.
    #[must_use]
    pub fn receipt(&self) -> Option<&Receipt> {
        self.0.receipt.as_ref()
    }

    /// Returns the data with which a contract has reverted a transaction, its simulation or a read, if there is any.
    #[must_use]
    pub fn revert_data(&self) -> Option<Vec<u8>> {
        if let Some(receipt) = self.receipt() {
            return revert_data(&receipt.committed.receipt).map(<[u8]>::to_vec);
        }
        match self.rpc()?.data["revert_data"].as_str() {
            Some(digits) => hex::decode(digits).ok().filter(|data| !data.is_empty()),
            None => revert_data(&self.simulation()?).map(<[u8]>::to_vec),
        }
    }

    /// Checks whether a verified read has failed because the chain has no block yet, which every proof needs.
    #[must_use]
    pub fn is_before_first_block(&self) -> bool {
        self.reason() == Some("not_provable")
    }

    /// Checks whether another node might give a different result.
    pub(crate) fn is_node_specific(&self) -> bool {
        matches!(self.kind(), ErrorKind::Unavailable | ErrorKind::Unverified)
            || self.rpc().is_some_and(is_node_specific)
    }
}

impl Failure for Error {
    fn not_committed(message: String) -> Self {
        Self::new(ErrorKind::Unavailable, message)
    }

    fn rpc(&self) -> Option<&RpcError> {
        self.0.rpc.as_ref()
    }

    fn is_temporary(&self) -> bool {
        Self::is_temporary(self)
    }

    fn may_have_arrived(&self) -> bool {
        (self.kind() == ErrorKind::Unavailable && self.0.was_sent) || self.rpc().is_some_and(may_be_done)
    }
}

/// Checks whether the CREATE2 factory, which gives no reason, has failed to deploy init code that is long enough for too much code.
fn may_be_too_large(steps: &[Step], receipt: &ReceiptView) -> bool {
    let failed = receipt.instruction.and_then(|position| steps.get(usize::from(position)));
    let Some(Instruction::CallContract { address, input, .. }) = failed.map(|step| &step.instruction) else {
        return false;
    };
    let is_evm_failure = matches!(receipt.error, Some(ExecutionError::Reverted | ExecutionError::Halted));
    is_evm_failure && *address == CREATE2_FACTORY && input.len() > CODE_BYTES_MAX
}

pub(crate) fn cause_of(steps: &[Step], receipt: &ReceiptView) -> String {
    if let Some(cause) = explain_service_failure(steps, receipt) {
        return cause;
    }
    let details = match explain_system_failure(steps, receipt) {
        Some(cause) => format!(": {cause}"),
        None if may_be_too_large(steps, receipt) => {
            ": the contract may exceed the chain's setting code_bytes_max, which is 24576 by default"
                .to_owned()
        }
        None => revert_details(receipt),
    };
    receipt.error.map_or_else(String::new, |error| error.to_string()) + &details
}

impl From<RpcError> for Error {
    fn from(rpc: RpcError) -> Self {
        let kind = match rpc.reason() {
            "not_found" => ErrorKind::NotFound,
            "bad_parameters" => ErrorKind::InvalidInput,
            _ => ErrorKind::Rejected,
        };
        let mut error = Self::new(kind, &rpc);
        error.0.rpc = Some(rpc);
        error
    }
}

impl From<ProofError> for Error {
    fn from(error: ProofError) -> Self {
        Self::unverified(&error).caused_by(error)
    }
}

impl From<TrustFileError> for Error {
    fn from(error: TrustFileError) -> Self {
        // After a conflict, another node may supply validator sets that agree with the file.
        let kind = if error.is_conflict { ErrorKind::Unverified } else { ErrorKind::InvalidInput };
        Self::new(kind, &error).caused_by(error)
    }
}

impl From<DecodeError> for Error {
    fn from(error: DecodeError) -> Self {
        Self::invalid(error.0)
    }
}

impl From<quorate_abi::AbiError> for Error {
    fn from(error: quorate_abi::AbiError) -> Self {
        Self::invalid(error)
    }
}

impl From<ParseIdError> for Error {
    fn from(error: ParseIdError) -> Self {
        Self::invalid(error)
    }
}

impl From<quorate_keys::KeyError> for Error {
    fn from(error: quorate_keys::KeyError) -> Self {
        Self::new(ErrorKind::Signer, error)
    }
}
