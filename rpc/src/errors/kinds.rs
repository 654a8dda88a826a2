//! The kinds of API errors, each with its code, reason, HTTP status and description.

use axum::http::StatusCode;
use std::fmt::Write;

/// The kinds of errors.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[allow(missing_docs)] // `row` says what each means.
pub enum ErrorKind {
    ParseError,
    InvalidRequest,
    UnknownMethod,
    BadParameters,
    Internal,
    MethodNotAllowed,
    UnsupportedMediaType,
    BodyTooLarge,
    BatchTooLarge,
    ResponseTooLarge,
    Timeout,
    Busy,
    Stopping,
    NotFound,
    NotIndexed,
    Pruned,
    Behind,
    Stale,
    NotProvable,
    NotAValidator,
    Unauthenticated,
    Forbidden,
    HostRefused,
    OriginRefused,
    RateLimited,
    TooManySubscriptions,
    Undecodable,
    TransactionTooLarge,
    WrongChain,
    InvalidSignature,
    UnknownAccount,
    AccountFrozen,
    Unauthorised,
    WrongNonce,
    NonceTaken,
    Expired,
    Duplicate,
    AlreadyCommitted,
    PoolFull,
    CommitTimeout,
    NoRole,
    QuotaSpent,
    DiskLow,
    NotYet,
    Undecided,
    #[cfg(feature = "v0_5")]
    ContractsDisabled,
    #[cfg(feature = "v0_5")]
    WrongEvmChain,
    #[cfg(feature = "v0_5")]
    BadGasLimit,
    #[cfg(feature = "v0_5")]
    TlsRequired,
    #[cfg(feature = "v0_5")]
    NoVault,
    #[cfg(feature = "v0_5")]
    VaultCatchingUp,
    #[cfg(feature = "v0_5")]
    VaultFailed,
    #[cfg(feature = "v0_5")]
    VaultFull,
    #[cfg(feature = "v0_5")]
    KeyNotPublished,
    #[cfg(feature = "v0_5")]
    UnknownCollection,
    #[cfg(feature = "v0_5")]
    NotMember,
    #[cfg(feature = "v0_5")]
    NotWriter,
    #[cfg(feature = "v0_5")]
    OrganisationFrozen,
    #[cfg(feature = "v0_5")]
    TermsNotSigned,
    #[cfg(feature = "v0_5")]
    RecordTooLarge,
    #[cfg(feature = "v0_5")]
    RecordUnavailable,
    #[cfg(feature = "v0_5")]
    RecordReplaced,
    #[cfg(feature = "v0_5")]
    TooFewCopies,
}

/// The properties of one error kind, which form one row of the error reference.
struct Row {
    code: i32,
    status: StatusCode,
    reason: &'static str,
    meaning: &'static str,
    data: &'static str,
}

const fn row(
    code: i32,
    status: StatusCode,
    reason: &'static str,
    data: &'static str,
    meaning: &'static str,
) -> Row {
    Row { code, status, reason, meaning, data }
}

impl ErrorKind {
    /// All error kinds, in the order of the error reference.
    pub const ALL: [Self; if cfg!(feature = "v0_5") { 63 } else { 45 }] = [
        Self::ParseError,
        Self::InvalidRequest,
        Self::UnknownMethod,
        Self::BadParameters,
        Self::Internal,
        Self::MethodNotAllowed,
        Self::UnsupportedMediaType,
        Self::BodyTooLarge,
        Self::BatchTooLarge,
        Self::ResponseTooLarge,
        Self::Timeout,
        Self::Busy,
        Self::Stopping,
        Self::NotFound,
        Self::NotIndexed,
        Self::Pruned,
        Self::Behind,
        Self::Stale,
        Self::NotProvable,
        Self::NotAValidator,
        Self::Unauthenticated,
        Self::Forbidden,
        Self::HostRefused,
        Self::OriginRefused,
        Self::RateLimited,
        Self::TooManySubscriptions,
        Self::Undecodable,
        Self::TransactionTooLarge,
        Self::WrongChain,
        Self::InvalidSignature,
        Self::UnknownAccount,
        Self::AccountFrozen,
        Self::Unauthorised,
        Self::WrongNonce,
        Self::NonceTaken,
        Self::Expired,
        Self::Duplicate,
        Self::AlreadyCommitted,
        Self::PoolFull,
        Self::CommitTimeout,
        Self::NoRole,
        Self::QuotaSpent,
        Self::DiskLow,
        Self::NotYet,
        Self::Undecided,
        #[cfg(feature = "v0_5")]
        Self::ContractsDisabled,
        #[cfg(feature = "v0_5")]
        Self::WrongEvmChain,
        #[cfg(feature = "v0_5")]
        Self::BadGasLimit,
        #[cfg(feature = "v0_5")]
        Self::TlsRequired,
        #[cfg(feature = "v0_5")]
        Self::NoVault,
        #[cfg(feature = "v0_5")]
        Self::VaultCatchingUp,
        #[cfg(feature = "v0_5")]
        Self::VaultFailed,
        #[cfg(feature = "v0_5")]
        Self::VaultFull,
        #[cfg(feature = "v0_5")]
        Self::KeyNotPublished,
        #[cfg(feature = "v0_5")]
        Self::UnknownCollection,
        #[cfg(feature = "v0_5")]
        Self::NotMember,
        #[cfg(feature = "v0_5")]
        Self::NotWriter,
        #[cfg(feature = "v0_5")]
        Self::OrganisationFrozen,
        #[cfg(feature = "v0_5")]
        Self::TermsNotSigned,
        #[cfg(feature = "v0_5")]
        Self::RecordTooLarge,
        #[cfg(feature = "v0_5")]
        Self::RecordUnavailable,
        #[cfg(feature = "v0_5")]
        Self::RecordReplaced,
        #[cfg(feature = "v0_5")]
        Self::TooFewCopies,
    ];

    #[rustfmt::skip]
    #[allow(clippy::too_many_lines, reason = "it is a table with one line for each kind")]
    const fn row(self) -> Row {
        use StatusCode as S;
        match self {
            Self::ParseError => row(-32700, S::BAD_REQUEST, "parse_error", "", "The request body is not valid JSON."),
            Self::InvalidRequest => row(-32600, S::BAD_REQUEST, "invalid_request", "", "The body is valid JSON, but is not a JSON-RPC 2.0 request or is an empty batch."),
            Self::UnknownMethod => row(-32601, S::NOT_FOUND, "unknown_method", "", "The JSON-RPC method or URL path does not exist."),
            Self::BadParameters => row(-32602, S::BAD_REQUEST, "bad_parameters", "", "A parameter is missing, unknown or malformed, as described in the message."),
            Self::Internal => row(-32603, S::INTERNAL_SERVER_ERROR, "internal", "", "An internal error occurred, and the node's log has the details."),
            Self::MethodNotAllowed => row(1001, S::METHOD_NOT_ALLOWED, "method_not_allowed", "", "The URL path exists, but does not support this HTTP method."),
            Self::UnsupportedMediaType => row(1002, S::UNSUPPORTED_MEDIA_TYPE, "unsupported_media_type", "", "A JSON-RPC request lacks the header `Content-Type: application/json`."),
            Self::BodyTooLarge => row(1003, S::PAYLOAD_TOO_LARGE, "body_too_large", "max_bytes", "The request body exceeds `max_bytes`, so the node did not process it."),
            Self::BatchTooLarge => row(1004, S::PAYLOAD_TOO_LARGE, "batch_too_large", "max", "The batch has more than `max` calls or transactions, so the node processed none of them."),
            Self::ResponseTooLarge => row(1005, S::PAYLOAD_TOO_LARGE, "response_too_large", "max_bytes", "The response would exceed `max_bytes`, so request less data at a time."),
            Self::Timeout => row(1006, S::GATEWAY_TIMEOUT, "timeout", "", "The request exceeded the node's time limit, but a transaction in it may still be committed."),
            Self::Busy => row(1007, S::SERVICE_UNAVAILABLE, "busy", "retry_after", "The node is overloaded or is repairing the requested data, so retry after `retry_after` seconds or ask another node."),
            Self::Stopping => row(1008, S::SERVICE_UNAVAILABLE, "stopping", "", "The node is shutting down."),
            Self::NotFound => row(1009, S::NOT_FOUND, "not_found", "height, proof", "The item does not exist at `height`, and `proof` proves this if a state query set `prove`."),
            Self::NotIndexed => row(1010, S::NOT_IMPLEMENTED, "not_indexed", "", "The node lacks the index that the request needs, and the message names the setting that enables it."),
            Self::Pruned => row(1011, S::GONE, "pruned", "first, last", "The node has the requested block or state only for heights `first` to `last` (an archive node has all blocks)."),
            Self::Behind => row(1012, S::PRECONDITION_FAILED, "behind", "wanted, height", "The node has not reached the `wanted` height, which is the `height` or `min_height` of a query."),
            Self::Stale => row(1013, S::PRECONDITION_FAILED, "stale", "age_ms, max_age_ms", "The block that the query would read is older than `max_age_ms`."),
            Self::NotProvable => row(1014, S::CONFLICT, "not_provable", "", "No proof exists before the first block, so submit a transaction first or omit `prove`."),
            Self::NotAValidator => row(1015, S::CONFLICT, "not_a_validator", "", "The node is not a voting validator, so request the attestation from another node."),
            Self::Unauthenticated => row(1016, S::UNAUTHORIZED, "unauthenticated", "", "The request lacks a valid API token in the header `Authorization: Bearer TOKEN`."),
            Self::Forbidden => row(1017, S::FORBIDDEN, "forbidden", "", "The API token lacks the permission, private right or collection that the request needs."),
            Self::HostRefused => row(1018, S::FORBIDDEN, "host_refused", "", "The name in the `Host` header is not listed in the node's `rpc_hosts`."),
            Self::OriginRefused => row(1019, S::FORBIDDEN, "origin_refused", "", "The requesting web page's origin is not listed in `rpc_origins`, or it used Basic authentication across origins."),
            Self::RateLimited => row(1020, S::TOO_MANY_REQUESTS, "rate_limited", "retry_after", "The client's IP address exceeded the rate limit, so retry after `retry_after` seconds."),
            Self::TooManySubscriptions => row(1021, S::TOO_MANY_REQUESTS, "too_many_subscriptions", "max", "The WebSocket connection already has `max` subscriptions."),
            Self::Undecodable => row(2001, S::BAD_REQUEST, "undecodable", "", "The bytes are not a transaction in the canonical binary encoding."),
            Self::TransactionTooLarge => row(2002, S::PAYLOAD_TOO_LARGE, "transaction_too_large", "bytes, max_bytes", "The transaction, or the init code of the contract that it creates, exceeds `max_bytes`."),
            Self::WrongChain => row(2003, S::UNPROCESSABLE_ENTITY, "wrong_chain", "expected, found", "The transaction is for another chain, and `expected` and `found` are the first four bytes of the two chain ids."),
            Self::InvalidSignature => row(2004, S::UNPROCESSABLE_ENTITY, "invalid_signature", "", "A signature on the transaction is invalid."),
            Self::UnknownAccount => row(2005, S::UNPROCESSABLE_ENTITY, "unknown_account", "account", "An account that must authorise the transaction does not exist."),
            Self::AccountFrozen => row(2006, S::UNPROCESSABLE_ENTITY, "account_frozen", "account", "The sending account or its sponsor is frozen or closed."),
            Self::Unauthorised => row(2007, S::UNPROCESSABLE_ENTITY, "unauthorised", "account", "The keys that signed the transaction are not authorised to act for `account`."),
            Self::WrongNonce => row(2008, S::CONFLICT, "wrong_nonce", "expected, found", "The nonce is already used or too far ahead of the account's next nonce, which is `expected`."),
            Self::NonceTaken => row(2009, S::CONFLICT, "nonce_taken", "nonce", "The mempool already has another transaction of this account with this nonce."),
            Self::Expired => row(2010, S::UNPROCESSABLE_ENTITY, "expired", "valid_until, height", "The chain has passed the transaction's `valid_until` height, so it can never be committed."),
            Self::Duplicate => row(2011, S::CONFLICT, "duplicate", "", "The transaction is already in the mempool."),
            Self::AlreadyCommitted => row(2012, S::CONFLICT, "already_committed", "id, height, index", "The transaction was already committed, at position `index` of block `height`."),
            Self::PoolFull => row(2013, S::SERVICE_UNAVAILABLE, "pool_full", "retry_after", "The mempool is full, so retry after `retry_after` seconds."),
            Self::CommitTimeout => row(2014, S::GATEWAY_TIMEOUT, "commit_timeout", "id, known, proof", "The transaction was not committed in time, and `known` is `pending` (still in the mempool), `unseen` (dropped, so send it again) or `never` (its nonce is used, as `proof` shows)."),
            Self::NoRole => row(2015, S::UNPROCESSABLE_ENTITY, "no_role", "account", "The account has no role that permits sending transactions."),
            Self::QuotaSpent => row(2016, S::TOO_MANY_REQUESTS, "quota_spent", "account, retry_after_ms", "The account or its organisation has used up its work quota, so retry after `retry_after_ms` milliseconds."),
            Self::DiskLow => row(2017, S::SERVICE_UNAVAILABLE, "disk_low", "retry_after", "The node rejects transactions until its nearly full disk has space again, so use another node."),
            Self::NotYet => row(2018, S::UNPROCESSABLE_ENTITY, "not_yet", "rules", "An instruction, role or kind of key in the transaction, or its size, needs a later protocol version than the chain's current one, which is `rules`."),
            Self::Undecided => row(2019, S::UNPROCESSABLE_ENTITY, "undecided", "", "The governance proposal in the transaction is not validly approved, and the message gives the cause."),
            #[cfg(feature = "v0_5")]
            Self::ContractsDisabled => row(2020, S::UNPROCESSABLE_ENTITY, "contracts_disabled", "", "The transaction calls or creates a contract, but the chain's contract mode is `off`."),
            #[cfg(feature = "v0_5")]
            Self::WrongEvmChain => row(2021, S::UNPROCESSABLE_ENTITY, "wrong_evm_chain", "expected, found", "The Ethereum transaction was signed for the EVM chain id `found`, but the chain has `expected`."),
            #[cfg(feature = "v0_5")]
            Self::BadGasLimit => row(2022, S::UNPROCESSABLE_ENTITY, "bad_gas_limit", "min_gas, work, max_work", "The gas limit is below `min_gas`, or it reserves `work` units and a block holds only `max_work`."),
            #[cfg(feature = "v0_5")]
            Self::TlsRequired => row(3001, S::FORBIDDEN, "tls_required", "", "A private call came without TLS from another machine, or through a proxy that does not report `https`."),
            #[cfg(feature = "v0_5")]
            Self::NoVault => row(3002, S::NOT_IMPLEMENTED, "no_vault", "", "The node has no vault, so send private calls to your organisation's node that has one."),
            #[cfg(feature = "v0_5")]
            Self::VaultCatchingUp => row(3003, S::SERVICE_UNAVAILABLE, "vault_catching_up", "retry_after", "The vault serves nothing until its node has caught up with the chain, so retry after `retry_after` seconds."),
            #[cfg(feature = "v0_5")]
            Self::VaultFailed => row(3004, S::INTERNAL_SERVER_ERROR, "vault_failed", "", "The vault has not started, has stopped or cannot use its storage, and the message gives the cause."),
            #[cfg(feature = "v0_5")]
            Self::VaultFull => row(3005, S::INSUFFICIENT_STORAGE, "vault_full", "limit, organisation", "The vault's disk, or the share of the writing `organisation`, has reached the setting that `limit` names."),
            #[cfg(feature = "v0_5")]
            Self::KeyNotPublished => row(3006, S::CONFLICT, "key_not_published", "key", "The vault's `key` is not in its organisation's vault descriptor."),
            #[cfg(feature = "v0_5")]
            Self::UnknownCollection => row(3007, S::NOT_FOUND, "unknown_collection", "collection", "The collection does not exist."),
            #[cfg(feature = "v0_5")]
            Self::NotMember => row(3008, S::FORBIDDEN, "not_member", "collection", "The vault's organisation is not a member of the collection."),
            #[cfg(feature = "v0_5")]
            Self::NotWriter => row(3009, S::FORBIDDEN, "not_writer", "collection", "The vault's organisation may read the collection, but not write to it."),
            #[cfg(feature = "v0_5")]
            Self::OrganisationFrozen => row(3010, S::FORBIDDEN, "organisation_frozen", "", "The vault's organisation is frozen or closed, so it cannot write records."),
            #[cfg(feature = "v0_5")]
            Self::TermsNotSigned => row(3011, S::CONFLICT, "terms_not_signed", "collection", "The collection's terms are not signed for this chain, as after disaster recovery."),
            #[cfg(feature = "v0_5")]
            Self::RecordTooLarge => row(3012, S::PAYLOAD_TOO_LARGE, "record_too_large", "bytes, max_bytes", "The encoded fields of the private record exceed `max_bytes`."),
            #[cfg(feature = "v0_5")]
            Self::RecordUnavailable => row(3013, S::CONFLICT, "record_unavailable", "commitment, state", "The private record's `state`, such as `erased` or `pending`, does not allow the request."),
            #[cfg(feature = "v0_5")]
            Self::RecordReplaced => row(3014, S::CONFLICT, "record_replaced", "commitment", "The private record to be replaced already has a successor."),
            #[cfg(feature = "v0_5")]
            Self::TooFewCopies => row(3015, S::SERVICE_UNAVAILABLE, "too_few_copies", "stored, needed, silent", "Only `stored` of the `needed` members stored the private record, and `silent` lists the others with the reason."),
        }
    }

    /// Returns the numeric error code that JSON-RPC and REST responses carry.
    #[must_use]
    pub const fn code(self) -> i32 {
        self.row().code
    }

    /// Returns the machine-readable name that responses carry in `data.reason`.
    #[must_use]
    pub const fn reason(self) -> &'static str {
        self.row().reason
    }

    /// Returns the HTTP status of a REST response with this error.
    #[must_use]
    pub const fn status(self) -> StatusCode {
        self.row().status
    }
}

/// The table of all errors in Markdown, as in `docs/reference/errors.md`.
#[must_use]
pub fn error_table() -> String {
    let mut table = String::from(
        "| Code | Reason | HTTP status | Other fields in `data` | Meaning |\n| --- | --- | --- | --- | --- |\n",
    );
    for kind in ErrorKind::ALL {
        let row = kind.row();
        let (code, status, reason, meaning) = (row.code, row.status.as_u16(), row.reason, row.meaning);
        // Writing into a String cannot fail.
        let _ = writeln!(table, "| {code} | `{reason}` | {status} | {} | {meaning} |", row.data);
    }
    table
}
