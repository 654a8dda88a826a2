//! The errors that the API returns. Each has the same code and reason on every transport. Its HTTP status
//! applies to REST, and to a JSON-RPC request that is rejected as a whole. A JSON-RPC call that fails gets
//! the status 200.
//!
//! Every error is sent as `{code, message, data: {reason, …}}`, both in JSON-RPC's `error` and in the body of
//! a REST response. Codes and reasons never change their meaning, but messages may change.

mod contracts;
mod kinds;

pub use kinds::{ErrorKind, error_table};

use axum::http::{HeaderValue, header};
use axum::response::{IntoResponse, Response};
use jsonrpsee_types::ErrorObjectOwned;
use quorate_access::{Forbidden, PrivateAccessError};
use quorate_ledger::LedgerError;
use quorate_rpc_types::RpcError;
use quorate_rpc_types::node::HealthStatus;
use quorate_types::proof::Proof;
use quorate_types::rejection::Rejection;
use quorate_types::state::StateError;
use quorate_types::{Height, TransactionId};
use serde_json::{Map, Value, json};

/// The retry delay that a rate-limited client is told, in seconds.
const RATE_SECONDS: u64 = 1;

/// An error that the API returns to a client.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ApiError {
    /// The body is not JSON.
    #[error("the request body is not valid JSON")]
    Parse,
    /// The body is JSON, but not a JSON-RPC request or batch.
    #[error("the request is not a JSON-RPC 2.0 request object or a non-empty batch of them")]
    InvalidRequest,
    /// The method or URL path does not exist.
    #[error("there is no {0}")]
    UnknownMethod(String),
    /// A parameter is wrong.
    #[error("{0}")]
    BadParameters(String),
    /// The node failed; the details are in its log only.
    #[error("the node had an internal error. Its log has the details")]
    Internal,
    /// The URL path does not support the request's HTTP method.
    #[error("this URL path does not support the request's HTTP method")]
    MethodNotAllowed,
    /// The request's content type is not `application/json`.
    #[error("a JSON-RPC request must have the header Content-Type: application/json")]
    UnsupportedMediaType,
    /// The request body exceeds the given limit in bytes.
    #[error("the request body is longer than {0} bytes, which is the node's limit")]
    BodyTooLarge(usize),
    /// The batch exceeds the given limit on the number of calls.
    #[error(
        "the batch has more than {0} calls or transactions, so none was processed. Split it into smaller \
         batches"
    )]
    BatchTooLarge(usize),
    /// The response would exceed the given limit in bytes.
    #[error(
        "the response would be longer than {0} bytes, which is the node's limit. Request less data at a \
         time"
    )]
    ResponseTooLarge(usize),
    /// The request took too long.
    #[error(
        "the request exceeded the node's time limit. If it submitted a transaction, that may still be \
         committed"
    )]
    Timeout,
    /// The node is stopping.
    #[error("the node is stopping. Retry after it has restarted, or use another node")]
    Stopping,
    /// The requested item does not exist on this node.
    #[error("there is no {what} at this node, which is at height {height}")]
    NotFound {
        /// A description of the requested item.
        what: String,
        /// The height at which the node looked for the item.
        height: Height,
        /// The proof of absence, if the client requested a proof.
        proof: Option<Box<Proof>>,
        /// The node's health, if the item was looked for in a latest state that may be out of date.
        stale: Option<HealthStatus>,
    },
    /// The node has not yet reached the height that the request needs.
    #[error("{}. Retry later, or use another node", describe_lag(.wanted, .height))]
    Behind {
        /// The height that the request needs.
        wanted: Height,
        /// The height of the node, or of the index that the request needs.
        height: Height,
    },
    /// The block of the state that was read is older than the request's `max_age_ms` allows.
    #[error(
        "the block is {age_ms} ms old, but max_age_ms allows only {max} ms. The node may be behind, or the \
         chain may be idle"
    )]
    Stale {
        /// The age of the block, in milliseconds.
        age_ms: u64,
        /// The maximum age that the request allows, in milliseconds.
        max: u64,
    },
    /// No proof is available, because no block has been committed yet.
    #[error(
        "no proof is available, because no block has been committed yet. Submit a transaction first, or \
         query without a proof"
    )]
    NotProvable,
    /// The node cannot sign an attestation (a statement of its latest block), because it is not a voting
    /// validator.
    #[error(
        "this node cannot sign an attestation, because it is not a voting validator, or because its peers have \
         not yet confirmed its vote log. Send the request to another validator"
    )]
    NotAValidator,
    /// The request has no API token, or an unknown or expired one.
    #[error(
        "this node requires an API token, and the request has none, or an unknown or expired one. Send a \
         valid token in the header Authorization: Bearer TOKEN"
    )]
    Unauthenticated,
    /// The API token lacks the permission that this call needs.
    #[error(
        "the API token does not allow this request. Ask the node's operator for a token with the read or \
         submit permission that it needs"
    )]
    Forbidden,
    /// The `Host` header has a name that the node is not configured to accept.
    #[error(
        "the node does not accept requests for the host name {0:?}. Use its IP address, or ask its \
         operator to add the name to rpc_hosts"
    )]
    HostRefused(String),
    /// The request comes from a web page whose origin is not allowed.
    #[error(
        "the node does not accept requests from web pages at {0:?}. Its operator can add that origin to \
         rpc_origins"
    )]
    OriginRefused(String),
    /// The client's IP address has exceeded the rate limit.
    #[error("too many requests from this IP address. Wait a second and retry")]
    RateLimited,
    /// The WebSocket connection has reached the given limit on subscriptions.
    #[error(
        "this WebSocket connection has reached its limit of {0} subscriptions. Unsubscribe from one, or \
         open another connection"
    )]
    TooManySubscriptions(usize),
    /// This node does not keep the index that the request needs.
    #[error("{0}")]
    NotIndexed(String),
    /// The node no longer stores the state or the block at the requested height.
    #[error("this node stores the requested data only for heights {first} to {last}")]
    Pruned {
        /// The lowest height that can be read.
        first: Height,
        /// The highest height that can be read.
        last: Height,
    },
    /// The transaction was refused.
    #[error("{0}")]
    Rejected(#[from] Rejection),
    /// The transaction has been committed before.
    #[error("the transaction was already committed at height {height}")]
    AlreadyCommitted {
        /// The id under which the transaction was committed.
        id: TransactionId,
        /// The height of the block that contains the transaction.
        height: Height,
        /// The transaction's position in the block.
        index: u32,
    },
    /// The transaction was accepted, but not committed in time.
    #[error("the transaction was not committed in time. {}", .known.advice())]
    CommitTimeout {
        /// The transaction's id.
        id: TransactionId,
        /// The transaction's status when the wait ended.
        known: UncommittedStatus,
    },
    /// An error with its own message, which calls for private data and the checks of credentials use.
    /// [`ApiError::private`] creates it.
    #[error("{message}")]
    Private {
        /// The kind of the failure.
        kind: ErrorKind,
        /// The human-readable description.
        message: String,
        /// The fields that the response's `data` has in addition to `reason`.
        data: Box<Value>,
    },
}

/// The status of a transaction that was not committed in time.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum UncommittedStatus {
    /// The transaction is still pending in the mempool.
    Pending,
    /// The transaction is not committed, and submitting it again failed. It has probably left this node's
    /// mempool, but the node may only have been too busy to confirm it. This is also the status if the nonce is used,
    /// but the node cannot tell whether this payment used it.
    Unseen,
    /// The transaction can never be committed, because another one has used its nonce. The variant carries a
    /// proof of the sender's account if one is available. That proof shows that the nonce is used, but not by
    /// which transaction.
    Never(Option<Box<Proof>>),
}

impl UncommittedStatus {
    const fn advice(&self) -> &'static str {
        match self {
            Self::Pending => "It is still pending in the mempool, so check it with tx_status later",
            Self::Unseen => "This node no longer has it, so send the same signed transaction again",
            Self::Never(_) => "It never will be, because another transaction has used its nonce",
        }
    }

    fn data(&self, id: TransactionId) -> Value {
        match self {
            Self::Pending => json!({ "id": id, "known": "pending" }),
            Self::Unseen => json!({ "id": id, "known": "unseen" }),
            Self::Never(proof) => json!({ "id": id, "known": "never", "proof": proof }),
        }
    }
}

/// Explains the error `behind`. An index that is not open reports height 0, even if that is the wanted height.
fn describe_lag(wanted: &Height, height: &Height) -> String {
    if wanted == height {
        return "the index that the request needs is not ready yet".to_owned();
    }
    format!(
        "this node, or the index that the request needs, is at height {height} and has not reached height {wanted}"
    )
}

impl ApiError {
    /// Creates an error with its own message. Neither `message` nor the object `data` may contain the fields of a
    /// private record.
    #[must_use]
    pub fn private(kind: ErrorKind, message: impl Into<String>, data: Value) -> Self {
        Self::Private { kind, message: message.into(), data: Box::new(data) }
    }

    /// Creates the error for a refused bearer token, with its cause as the message.
    pub(crate) fn unauthenticated(cause: &impl ToString) -> Self {
        Self::private(ErrorKind::Unauthenticated, cause.to_string(), json!({}))
    }

    /// Returns the error's kind, which determines its code, reason and HTTP status.
    #[must_use]
    pub const fn kind(&self) -> ErrorKind {
        match self {
            Self::Parse => ErrorKind::ParseError,
            Self::InvalidRequest => ErrorKind::InvalidRequest,
            Self::UnknownMethod(_) => ErrorKind::UnknownMethod,
            Self::BadParameters(_) => ErrorKind::BadParameters,
            Self::Internal => ErrorKind::Internal,
            Self::MethodNotAllowed => ErrorKind::MethodNotAllowed,
            Self::UnsupportedMediaType => ErrorKind::UnsupportedMediaType,
            Self::BodyTooLarge(_) => ErrorKind::BodyTooLarge,
            Self::BatchTooLarge(_) => ErrorKind::BatchTooLarge,
            Self::ResponseTooLarge(_) => ErrorKind::ResponseTooLarge,
            Self::Timeout => ErrorKind::Timeout,
            Self::Stopping => ErrorKind::Stopping,
            Self::NotFound { .. } => ErrorKind::NotFound,
            Self::NotIndexed(_) => ErrorKind::NotIndexed,
            Self::Pruned { .. } => ErrorKind::Pruned,
            Self::Rejected(rejection) => rejection_kind(rejection),
            Self::AlreadyCommitted { .. } => ErrorKind::AlreadyCommitted,
            Self::CommitTimeout { .. } => ErrorKind::CommitTimeout,
            Self::Behind { .. } => ErrorKind::Behind,
            Self::Stale { .. } => ErrorKind::Stale,
            Self::NotProvable => ErrorKind::NotProvable,
            Self::NotAValidator => ErrorKind::NotAValidator,
            Self::Unauthenticated => ErrorKind::Unauthenticated,
            Self::Forbidden => ErrorKind::Forbidden,
            Self::HostRefused(_) => ErrorKind::HostRefused,
            Self::OriginRefused(_) => ErrorKind::OriginRefused,
            Self::RateLimited => ErrorKind::RateLimited,
            Self::TooManySubscriptions(_) => ErrorKind::TooManySubscriptions,
            Self::Private { kind, .. } => *kind,
        }
    }

    /// Returns the `data` object of the error response, including the field `reason`.
    fn data(&self) -> Value {
        let more = match self {
            Self::BodyTooLarge(max) | Self::ResponseTooLarge(max) => json!({ "max_bytes": max }),
            Self::BatchTooLarge(max) => json!({ "max": max }),
            Self::NotFound { height, proof, stale, .. } => {
                let fields = [("height", json!(height)), ("proof", json!(proof)), ("stale", json!(stale))];
                fields.into_iter().filter(|(_, value)| !value.is_null()).collect()
            }
            Self::Behind { wanted, height } => json!({ "wanted": wanted, "height": height }),
            Self::Stale { age_ms, max } => json!({ "age_ms": age_ms, "max_age_ms": max }),
            Self::RateLimited => json!({ "retry_after": RATE_SECONDS }),
            Self::TooManySubscriptions(max) => json!({ "max": max }),
            Self::Pruned { first, last } => json!({ "first": first, "last": last }),
            Self::Rejected(rejection) => rejection_data(rejection),
            Self::AlreadyCommitted { id, height, index } => {
                json!({ "id": id, "height": height, "index": index })
            }
            Self::CommitTimeout { id, known } => known.data(*id),
            Self::Private { data, .. } => Value::clone(data),
            _ => Value::Null,
        };
        let mut data = Map::from_iter([("reason".to_owned(), json!(self.kind().reason()))]);
        if let Value::Object(more) = more {
            data.extend(more);
        }
        Value::Object(data)
    }

    /// Returns the message for the client, which omits the details of internal errors.
    fn message(&self) -> String {
        match self {
            Self::Rejected(Rejection::Internal(_)) => Self::Internal.to_string(),
            // The rejection's own text is about transactions, but reads get this rejection too.
            Self::Rejected(Rejection::Busy) => {
                "the node is too busy, or is repairing the requested data. Try again shortly, or ask another node".to_owned()
            }
            other => other.to_string(),
        }
    }

    /// Returns the JSON error object that all transports send.
    #[must_use]
    pub fn object(&self) -> ErrorObjectOwned {
        ErrorObjectOwned::owned(self.kind().code(), self.message(), Some(self.data()))
    }

    /// Builds an HTTP response with this error's status and the given body. It adds `Retry-After` and
    /// `WWW-Authenticate` headers where they apply.
    pub(crate) fn answer(&self, body: impl IntoResponse) -> Response {
        let mut response = (self.kind().status(), body).into_response();
        response.extensions_mut().insert(self.kind());
        // Derive the delay with the same code that clients use to read the response.
        let as_received = RpcError { code: self.kind().code(), message: String::new(), data: self.data() };
        if let Some(after) = as_received.retry_after() {
            let seconds = after.as_millis().div_ceil(1_000) as u64;
            response.headers_mut().insert(header::RETRY_AFTER, HeaderValue::from(seconds));
        }
        if matches!(self, Self::Unauthenticated) {
            // Browsers ignore a header that lists several authentication schemes.
            for way in
                ["Basic realm=\"Quorate: enter any user name, and the API token as the password\"", "Bearer"]
            {
                response.headers_mut().append(header::WWW_AUTHENTICATE, HeaderValue::from_static(way));
            }
        } else if self.kind() == ErrorKind::Unauthenticated {
            // Basic is not offered, because a password would not help here or would be sent unprotected.
            response.headers_mut().insert(header::WWW_AUTHENTICATE, HeaderValue::from_static("Bearer"));
        }
        response
    }
}

const fn rejection_kind(rejection: &Rejection) -> ErrorKind {
    match rejection {
        Rejection::Undecodable(_) => ErrorKind::Undecodable,
        Rejection::TooLarge { .. } => ErrorKind::TransactionTooLarge,
        Rejection::WrongChain { .. } => ErrorKind::WrongChain,
        Rejection::InvalidSignature => ErrorKind::InvalidSignature,
        Rejection::UnknownAccount(_) => ErrorKind::UnknownAccount,
        Rejection::AccountFrozen(_) => ErrorKind::AccountFrozen,
        Rejection::NoRole(_) => ErrorKind::NoRole,
        Rejection::QuotaSpent { .. } => ErrorKind::QuotaSpent,
        Rejection::Unauthorised(_) => ErrorKind::Unauthorised,
        Rejection::WrongNonce { .. } => ErrorKind::WrongNonce,
        Rejection::NonceTaken(_) => ErrorKind::NonceTaken,
        Rejection::Expired { .. } => ErrorKind::Expired,
        Rejection::Duplicate => ErrorKind::Duplicate,
        Rejection::PoolFull => ErrorKind::PoolFull,
        Rejection::Busy => ErrorKind::Busy,
        Rejection::DiskLow => ErrorKind::DiskLow,
        Rejection::NotYet { .. } => ErrorKind::NotYet,
        Rejection::Undecided(_) => ErrorKind::Undecided,
        Rejection::Internal(_) => ErrorKind::Internal,
        Rejection::Contract(reason) => contracts::kind(reason),
    }
}

fn rejection_data(rejection: &Rejection) -> Value {
    match rejection {
        Rejection::TooLarge { bytes, max } => json!({ "bytes": bytes, "max_bytes": max }),
        Rejection::WrongChain { expected, found } => json!({ "expected": expected, "found": found }),
        Rejection::UnknownAccount(account)
        | Rejection::AccountFrozen(account)
        | Rejection::NoRole(account)
        | Rejection::Unauthorised(account) => json!({ "account": account }),
        Rejection::QuotaSpent { payer, retry_ms } => {
            json!({ "account": payer, "retry_after_ms": retry_ms })
        }
        Rejection::WrongNonce { expected, found } => json!({ "expected": expected, "found": found }),
        Rejection::NonceTaken(nonce) => json!({ "nonce": nonce }),
        Rejection::Expired { valid_until, height } => {
            json!({ "valid_until": valid_until, "height": height })
        }
        Rejection::NotYet { rules } => json!({ "rules": rules }),
        Rejection::Contract(reason) => contracts::data(reason),
        Rejection::PoolFull | Rejection::Busy | Rejection::DiskLow => {
            json!({ "retry_after": rejection.retry_after().map(|after| after.as_secs()) })
        }
        Rejection::Undecodable(_)
        | Rejection::InvalidSignature
        | Rejection::Duplicate
        | Rejection::Undecided(_)
        | Rejection::Internal(_) => Value::Null,
    }
}

impl From<quorate_rpc_types::query_language::QueryError> for ApiError {
    fn from(error: quorate_rpc_types::query_language::QueryError) -> Self {
        Self::BadParameters(error.to_string())
    }
}

impl From<Forbidden> for ApiError {
    fn from(_: Forbidden) -> Self {
        Self::Forbidden
    }
}

impl From<PrivateAccessError> for ApiError {
    fn from(error: PrivateAccessError) -> Self {
        let kind = match error {
            PrivateAccessError::TlsRequired => ErrorKind::TlsRequired,
            PrivateAccessError::NoToken | PrivateAccessError::UnsuitableToken => ErrorKind::Unauthenticated,
            PrivateAccessError::OtherCollection(_) | PrivateAccessError::MissingRight(_) => {
                ErrorKind::Forbidden
            }
        };
        Self::private(kind, error.to_string(), json!({}))
    }
}

impl From<LedgerError> for ApiError {
    fn from(error: LedgerError) -> Self {
        match error {
            LedgerError::NotIndexed { .. } => Self::NotIndexed(error.to_string()),
            LedgerError::Pruned { first, last } => Self::Pruned { first, last },
            error if error.is_under_repair() => Rejection::Busy.into(),
            error => {
                tracing::error!(%error, "cannot read the ledger for an API request");
                Self::Internal
            }
        }
    }
}

impl From<StateError> for ApiError {
    fn from(error: StateError) -> Self {
        LedgerError::from(error).into()
    }
}

impl From<ApiError> for ErrorObjectOwned {
    fn from(error: ApiError) -> Self {
        error.object()
    }
}

impl IntoResponse for ApiError {
    fn into_response(self) -> Response {
        self.answer(axum::Json(json!({ "error": self.object() })))
    }
}

#[cfg(test)]
mod tests;
