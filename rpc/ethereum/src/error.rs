//! The errors of the Ethereum API. Codes and wording follow geth wherever libraries parse them.

use jsonrpsee_types::ErrorObjectOwned;
use quorate_history::HistoryError;
use quorate_ledger::LedgerError;
use quorate_types::state::StateError;
use serde_json::Value;
use std::fmt::Display;

/// The code for a block or state that the node no longer has (EIP-4444).
const PRUNED: i32 = 4444;

pub(crate) type Result<T> = std::result::Result<T, Error>;

/// A JSON-RPC error object.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Error {
    code: i32,
    pub(crate) message: String,
    data: Option<Value>,
}

impl Error {
    fn new(code: i32, message: impl Into<String>) -> Self {
        Self { code, message: message.into(), data: None }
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

    /// Logs the cause, which the client must not see.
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

    fn pruned_state() -> Self {
        Self::pruned(
            "this node no longer has the state of that block. Use the block \"latest\", or a node with a higher \
             retain_states or with history = true",
        )
    }

    pub(crate) fn stopping() -> Self {
        Self::rejected("the node is stopping. Retry after it has restarted, or use another node")
    }

    pub(crate) fn contracts_off() -> Self {
        Self::rejected(quorate_types::contracts::ContractRejection::Disabled.to_string())
    }

    pub(crate) fn with_data(self, data: Value) -> Self {
        Self { data: Some(data), ..self }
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
            StateError::Pruned { .. } => Self::pruned_state(),
            error => Self::internal(error),
        }
    }
}

impl From<LedgerError> for Error {
    fn from(error: LedgerError) -> Self {
        match error {
            LedgerError::Pruned { .. } => Self::pruned_state(),
            LedgerError::NotIndexed { .. } => Self::rejected(error.to_string()),
            LedgerError::State(error) => error.into(),
            error => Self::internal(error),
        }
    }
}

impl From<HistoryError> for Error {
    fn from(error: HistoryError) -> Self {
        match error {
            HistoryError::Pruned { .. } | HistoryError::NotIndexed(_) => Self::pruned_state(),
            HistoryError::Behind { .. } => Self::rejected(format!("{error}. Retry later")),
            HistoryError::Ledger(error) => error.into(),
            error => Self::internal(error),
        }
    }
}
