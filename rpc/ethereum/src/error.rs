//! The errors of the Ethereum API. Codes and wording follow geth wherever libraries parse them.

use jsonrpsee_types::ErrorObjectOwned;
use quorate_evm::{TRACE_BYTES_MAX, TraceError};
use quorate_history::HistoryError;
use quorate_ledger::LedgerError;
use quorate_rpc::{ApiError, ErrorKind};
use quorate_types::Height;
use quorate_types::state::StateError;
use serde_json::Value;
use std::fmt::Display;

/// The code for a block or state that the node no longer has (EIP-4444).
const PRUNED: i32 = 4444;

pub(crate) type Result<T, E = Error> = std::result::Result<T, E>;

/// A JSON-RPC error object.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Error {
    code: i32,
    pub(crate) message: String,
    data: Option<Value>,
    /// The equivalent error of Quorate's own API, for errors that its methods `trace_tx` and `contract_read`
    /// can also cause.
    native: Option<Box<ApiError>>,
}

impl Error {
    fn new(code: i32, message: impl Into<String>) -> Self {
        Self { code, message: message.into(), data: None, native: None }
    }

    /// Creates geth's general error, which it uses for rejected transactions and failed calls.
    pub(crate) fn rejected(message: impl Into<String>) -> Self {
        Self::new(-32000, message)
    }

    pub(crate) fn limit(message: impl Into<String>) -> Self {
        Self::new(-32005, message)
    }

    pub(crate) fn unknown_method(message: impl Into<String>) -> Self {
        Self::new(-32601, message)
    }

    pub(crate) fn invalid_params(message: impl Into<String>) -> Self {
        Self::new(-32602, message)
    }

    /// Creates the native API's error `forbidden` for a credential that is limited to some accounts. `consequence`
    /// completes a sentence after "so".
    pub(crate) fn forbidden(consequence: impl Display) -> Self {
        let message = format!("your API token or login is limited to some accounts, so {consequence}");
        let kind = ErrorKind::Forbidden;
        Self::new(kind.code(), message).with_data(serde_json::json!({ "reason": kind.reason() }))
    }

    /// Creates an internal error and logs its cause, which the client must not see.
    pub(crate) fn internal(cause: impl Display) -> Self {
        tracing::error!(%cause, "a request to the Ethereum API failed");
        Self::new(-32603, "the node had an internal error. Its log has the details")
    }

    pub(crate) fn reverted(reason: Option<String>, data: &[u8]) -> Self {
        let reason = reason.map(|reason| format!(": {reason}")).unwrap_or_default();
        Self::new(3, format!("execution reverted{reason}")).with_data(hex::encode_prefixed(data).into())
    }

    pub(crate) fn pruned(detail: impl Display) -> Self {
        Self::new(PRUNED, format!("pruned history unavailable: {detail}"))
    }

    fn pruned_state(first: Height, last: Height) -> Self {
        Self::pruned("this node no longer has the state of that block. Use a later block, or a node that keeps more blocks")
            .or_native(ApiError::Pruned { first, last })
    }

    /// Creates the error for a past state on a node that does not index history.
    pub(crate) fn without_history() -> Self {
        let cause = "this node keeps only the states of recent blocks, because it does not index history. Use another \
                     node, or ask its operator to set history = true";
        Self::pruned(cause).or_native(ApiError::NotIndexed(cause.to_owned()))
    }

    pub(crate) fn stopping() -> Self {
        Self::rejected("the node is stopping. Retry after it has restarted, or use another node")
            .or_native(ApiError::Stopping)
    }

    pub(crate) fn contracts_off() -> Self {
        Self::rejected(quorate_types::contracts::ContractRejection::Disabled.to_string())
    }

    pub(crate) fn with_data(self, data: Value) -> Self {
        Self { data: Some(data), ..self }
    }

    /// Sets the error that a client of Quorate's own API gets instead of this Ethereum error.
    pub(crate) fn or_native(self, native: ApiError) -> Self {
        Self { native: Some(Box::new(native)), ..self }
    }

    pub(crate) fn into_native(self) -> ApiError {
        self.native.map_or(ApiError::Internal, |native| *native)
    }

    /// Returns the height that the history index has yet to reach, if that caused this error.
    pub(crate) fn awaited_height(&self) -> Option<Height> {
        if let Some(ApiError::Behind { wanted, .. }) = self.native.as_deref() { Some(*wanted) } else { None }
    }

    pub(crate) const fn is_pruned(&self) -> bool {
        self.code == PRUNED
    }
}

impl From<Error> for ErrorObjectOwned {
    fn from(error: Error) -> Self {
        Self::owned(error.code, error.message, error.data)
    }
}

impl From<StateError> for Error {
    fn from(error: StateError) -> Self {
        match error {
            StateError::Pruned { first, last } => Self::pruned_state(first, last),
            error => Self::internal(error),
        }
    }
}

impl From<LedgerError> for Error {
    fn from(error: LedgerError) -> Self {
        match error {
            LedgerError::Pruned { first, last } => Self::pruned_state(first, last),
            LedgerError::NotIndexed { .. } => Self::rejected(error.to_string()),
            LedgerError::State(error) => error.into(),
            error if error.is_under_repair() => {
                Self::limit("the node is repairing a damaged file. Retry later, or use another node")
                    .or_native(error.into())
            }
            error => Self::internal(error),
        }
    }
}

impl From<TraceError> for Error {
    fn from(error: TraceError) -> Self {
        match error {
            TraceError::State(error) => error.into(),
            TraceError::TooManyOpcodes => Self::limit(format!(
                "{error}. Pass {{\"tracer\":\"callTracer\"}}, trace one transaction at a time, or shorten the log with \
                 the options disableStack, disableStorage, disableMemory or limit"
            )),
            TraceError::TooLarge => Self::limit(format!(
                "{error}. Trace one transaction at a time, or replay it in a local fork with `cast run`"
            ))
            .or_native(ApiError::ResponseTooLarge(TRACE_BYTES_MAX)),
        }
    }
}

impl From<HistoryError> for Error {
    fn from(error: HistoryError) -> Self {
        match error {
            HistoryError::Pruned { first, last } => Self::pruned_state(first, last),
            HistoryError::NotIndexed(_) => Self::without_history(),
            HistoryError::Behind { wanted, height } => {
                Self::rejected(format!("{error}. Retry later")).or_native(ApiError::Behind { wanted, height })
            }
            HistoryError::Ledger(error) => error.into(),
            error => Self::internal(error),
        }
    }
}
