//! The kinds of API errors, each with its code, reason, HTTP status and description.

use axum::http::StatusCode;
use std::fmt::Write;

/// Defines [`ErrorKind`] from a table with one row for each kind: its code, HTTP status, reason, the other fields in
/// its `data`, and its meaning.
macro_rules! error_kinds {
    ($(
        $kind:ident => ($code:literal, $status:ident, $reason:literal, $data:literal, $meaning:literal),
    )*) => {
        /// The kinds of errors.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum ErrorKind {
            $(#[doc = $meaning] $kind,)*
        }

        impl ErrorKind {
            /// All error kinds, in the order of the error reference.
            pub const ALL: [Self; 63] = [$(Self::$kind,)*];

            /// Returns the numeric error code that JSON-RPC and REST responses carry.
            #[must_use]
            pub const fn code(self) -> i32 {
                match self { $(Self::$kind => $code,)* }
            }

            /// Returns the machine-readable name that responses carry in `data.reason`.
            #[must_use]
            pub const fn reason(self) -> &'static str {
                match self { $(Self::$kind => $reason,)* }
            }

            /// Returns the HTTP status of a REST response with this error.
            #[must_use]
            pub const fn status(self) -> StatusCode {
                match self { $(Self::$kind => StatusCode::$status,)* }
            }

            /// Returns the last two cells of this kind's row in the error reference.
            const fn description(self) -> &'static str {
                match self { $(Self::$kind => concat!($data, " | ", $meaning),)* }
            }
        }
    };
}

error_kinds! {
    ParseError => (-32700, BAD_REQUEST, "parse_error", "", "The request body is not valid JSON."),
    InvalidRequest => (-32600, BAD_REQUEST, "invalid_request", "", "The body is valid JSON, but is not a JSON-RPC 2.0 request or is an empty batch."),
    UnknownMethod => (-32601, NOT_FOUND, "unknown_method", "", "The JSON-RPC method or URL path does not exist."),
    BadParameters => (-32602, BAD_REQUEST, "bad_parameters", "", "A parameter is missing, unknown or malformed, as described in the message."),
    Internal => (-32603, INTERNAL_SERVER_ERROR, "internal", "", "An internal error occurred, and the node's log has the details."),
    MethodNotAllowed => (1001, METHOD_NOT_ALLOWED, "method_not_allowed", "", "The URL path exists, but does not support this HTTP method."),
    UnsupportedMediaType => (1002, UNSUPPORTED_MEDIA_TYPE, "unsupported_media_type", "", "A JSON-RPC request lacks the header `Content-Type: application/json`."),
    BodyTooLarge => (1003, PAYLOAD_TOO_LARGE, "body_too_large", "max_bytes", "The request body exceeds `max_bytes`, so the node did not process it."),
    BatchTooLarge => (1004, PAYLOAD_TOO_LARGE, "batch_too_large", "max", "The batch has more than `max` calls or transactions, so the node processed none of them."),
    ResponseTooLarge => (1005, PAYLOAD_TOO_LARGE, "response_too_large", "max_bytes", "The response would exceed `max_bytes`, so request less data at a time."),
    Timeout => (1006, GATEWAY_TIMEOUT, "timeout", "", "The request exceeded the node's time limit, but a transaction in it may still be committed."),
    Busy => (1007, SERVICE_UNAVAILABLE, "busy", "retry_after", "The node is overloaded or is repairing the requested data, so retry after `retry_after` seconds or ask another node."),
    Stopping => (1008, SERVICE_UNAVAILABLE, "stopping", "", "The node is shutting down."),
    NotFound => (1009, NOT_FOUND, "not_found", "height, proof, stale", "The item does not exist at `height`, which `proof` proves if a state query set `prove`, and `stale` marks a latest state that may be out of date."),
    NotIndexed => (1010, NOT_IMPLEMENTED, "not_indexed", "", "The node lacks the index that the request needs, and the message names the setting that enables it."),
    Pruned => (1011, GONE, "pruned", "first, last", "The node has the requested block or state only for heights `first` to `last` (an archive node has all blocks)."),
    Behind => (1012, PRECONDITION_FAILED, "behind", "wanted, height", "The node has not reached the `wanted` height, which is the `height` or `min_height` of a query."),
    Stale => (1013, PRECONDITION_FAILED, "stale", "age_ms, max_age_ms", "The block that the query would read is older than `max_age_ms`, or a client has refused a latest state with the mark `stale`."),
    NotProvable => (1014, CONFLICT, "not_provable", "", "No proof exists before the first block, so submit a transaction first or omit `prove`."),
    NotAValidator => (1015, CONFLICT, "not_a_validator", "", "The node is not a voting validator, so request the attestation from another node."),
    Unauthenticated => (1016, UNAUTHORIZED, "unauthenticated", "", "The request lacks a valid API token in the header `Authorization: Bearer TOKEN`."),
    Forbidden => (1017, FORBIDDEN, "forbidden", "", "The API token lacks the permission, private right or collection that the request needs."),
    HostRefused => (1018, FORBIDDEN, "host_refused", "", "The name in the `Host` header is not listed in the node's `rpc_hosts`."),
    OriginRefused => (1019, FORBIDDEN, "origin_refused", "", "The requesting web page's origin is not listed in `rpc_origins`, or it used Basic authentication across origins."),
    RateLimited => (1020, TOO_MANY_REQUESTS, "rate_limited", "retry_after", "The client's IP address exceeded the rate limit, so retry after `retry_after` seconds."),
    TooManySubscriptions => (1021, TOO_MANY_REQUESTS, "too_many_subscriptions", "max", "The WebSocket connection already has `max` subscriptions."),
    Undecodable => (2001, BAD_REQUEST, "undecodable", "service_error", "The bytes are not a transaction in the canonical binary encoding, or the chain's service rejects an operation with the message `service_error`."),
    TransactionTooLarge => (2002, PAYLOAD_TOO_LARGE, "transaction_too_large", "bytes, max_bytes", "The transaction, or the init code of the contract that it creates, exceeds `max_bytes`."),
    WrongChain => (2003, UNPROCESSABLE_ENTITY, "wrong_chain", "expected, found", "The transaction is for another chain, and `expected` and `found` are the first four bytes of the two chain ids."),
    InvalidSignature => (2004, UNPROCESSABLE_ENTITY, "invalid_signature", "", "A signature on the transaction is invalid."),
    UnknownAccount => (2005, UNPROCESSABLE_ENTITY, "unknown_account", "account", "An account that must authorise the transaction does not exist."),
    AccountFrozen => (2006, UNPROCESSABLE_ENTITY, "account_frozen", "account", "The sending account or its sponsor is frozen or closed."),
    Unauthorised => (2007, UNPROCESSABLE_ENTITY, "unauthorised", "account", "The keys that signed the transaction are not authorised to act for `account`."),
    WrongNonce => (2008, CONFLICT, "wrong_nonce", "expected, found", "The nonce is already used or too far ahead of the account's next nonce, which is `expected`."),
    NonceTaken => (2009, CONFLICT, "nonce_taken", "nonce", "The mempool already has another transaction of this account with this nonce."),
    Expired => (2010, UNPROCESSABLE_ENTITY, "expired", "valid_until, height", "The chain has passed the transaction's `valid_until` height, so it can never be committed."),
    Duplicate => (2011, CONFLICT, "duplicate", "", "The transaction is already in the mempool."),
    AlreadyCommitted => (2012, CONFLICT, "already_committed", "id, height, index", "The transaction was already committed, at position `index` of block `height`."),
    PoolFull => (2013, SERVICE_UNAVAILABLE, "pool_full", "retry_after", "The mempool is full or the network is overloaded, so retry after `retry_after` seconds."),
    CommitTimeout => (2014, GATEWAY_TIMEOUT, "commit_timeout", "id, known, proof", "The transaction was not committed in time, and `known` is `pending` (still in the mempool), `unseen` (dropped, so send it again) or `never` (its nonce is used, as `proof` shows)."),
    NoRole => (2015, UNPROCESSABLE_ENTITY, "no_role", "account", "The account has no role that permits sending transactions."),
    QuotaSpent => (2016, TOO_MANY_REQUESTS, "quota_spent", "account, retry_after_ms", "The account or its organisation has used up its work quota, so retry after `retry_after_ms` milliseconds."),
    DiskLow => (2017, SERVICE_UNAVAILABLE, "disk_low", "retry_after", "The node rejects transactions until its nearly full disk has space again, so use another node."),
    NotYet => (2018, UNPROCESSABLE_ENTITY, "not_yet", "rules", "An instruction, role or kind of key in the transaction, or its size, needs a later protocol version than the chain's current one, which is `rules`."),
    Undecided => (2019, UNPROCESSABLE_ENTITY, "undecided", "", "The governance proposal in the transaction is not validly approved, and the message gives the cause."),
    ContractsDisabled => (2020, UNPROCESSABLE_ENTITY, "contracts_disabled", "", "The transaction calls or creates a contract, but the chain's contract mode is `off`, or the request is for a service and the chain runs none."),
    WrongEvmChain => (2021, UNPROCESSABLE_ENTITY, "wrong_evm_chain", "expected, found", "The Ethereum transaction was signed for the EVM chain id `found`, but the chain has `expected`."),
    BadGasLimit => (2022, UNPROCESSABLE_ENTITY, "bad_gas_limit", "min_gas, work, max_work", "The gas limit is below `min_gas`, or it reserves `work` units and a block holds only `max_work`."),
    TlsRequired => (3001, FORBIDDEN, "tls_required", "", "A private call came without TLS from another machine, or through a proxy that does not report `https`."),
    NoVault => (3002, NOT_IMPLEMENTED, "no_vault", "", "The node has no vault, so send private calls to your organisation's node that has one."),
    VaultCatchingUp => (3003, SERVICE_UNAVAILABLE, "vault_catching_up", "retry_after", "The vault serves nothing until its node has caught up with the chain, so retry after `retry_after` seconds."),
    VaultFailed => (3004, INTERNAL_SERVER_ERROR, "vault_failed", "", "The vault has not started, has stopped or cannot use its storage, and the message gives the cause."),
    VaultFull => (3005, INSUFFICIENT_STORAGE, "vault_full", "limit, organisation", "The vault's disk, or the share of the writing `organisation`, has reached the setting that `limit` names."),
    KeyNotPublished => (3006, CONFLICT, "key_not_published", "key", "The vault's `key` is not in its organisation's vault descriptor."),
    UnknownCollection => (3007, NOT_FOUND, "unknown_collection", "collection", "The collection does not exist."),
    NotMember => (3008, FORBIDDEN, "not_member", "collection", "The vault's organisation is not a member of the collection."),
    NotWriter => (3009, FORBIDDEN, "not_writer", "collection", "The vault's organisation may read the collection, but not write to it."),
    OrganisationFrozen => (3010, FORBIDDEN, "organisation_frozen", "", "The vault's organisation is frozen or closed, so it cannot write records."),
    TermsNotSigned => (3011, CONFLICT, "terms_not_signed", "collection", "The collection's terms are not signed for this chain, as after disaster recovery."),
    RecordTooLarge => (3012, PAYLOAD_TOO_LARGE, "record_too_large", "bytes, max_bytes", "The encoded fields of the private record exceed `max_bytes`."),
    RecordUnavailable => (3013, CONFLICT, "record_unavailable", "commitment, state", "The private record's `state`, such as `erased` or `pending`, does not allow the request."),
    RecordReplaced => (3014, CONFLICT, "record_replaced", "commitment", "The private record to be replaced already has a successor."),
    TooFewCopies => (3015, SERVICE_UNAVAILABLE, "too_few_copies", "stored, needed, silent", "Only `stored` of the `needed` members stored the private record, and `silent` lists the others with the reason."),
}

/// The table of all errors in Markdown, as in `docs/reference/errors.md`.
#[must_use]
pub fn error_table() -> String {
    let mut table = String::from(
        "| Code | Reason | HTTP status | Other fields in `data` | Meaning |\n| --- | --- | --- | --- | --- |\n",
    );
    for kind in ErrorKind::ALL {
        let status = kind.status().as_u16();
        // Writing into a String cannot fail.
        let _ =
            writeln!(table, "| {} | `{}` | {status} | {} |", kind.code(), kind.reason(), kind.description());
    }
    table
}
