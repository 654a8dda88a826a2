"""The SDK's errors. Each one states whether it is safe to repeat the call that raised it."""

from typing import Any

from . import _decoded


class QuorateError(Exception):
    """The base class of all errors of the SDK."""

    def __init__(self, message: str, details: dict[str, Any] | None = None) -> None:
        super().__init__(message)
        details = details or {}
        receipt, transaction = details.get("receipt") or {}, details.get("transaction") or {}
        #: Whether repeating the same call cannot execute a payment twice.
        self.retry_safe: bool = details.get("retry_safe", True)
        #: Whether the cause may pass by itself. Repeat a call only if `retry_safe` is true too.
        self.temporary: bool = details.get("temporary", False)
        #: The seconds after which the node expects the same request to succeed.
        self.retry_after: float | None = details["retry_after_ms"] / 1000 if details.get("retry_after_ms") else None
        #: The stable name of the node's error or of the failed step's error, such as `insufficient_balance`.
        self.reason: str | None = details.get("reason") or receipt.get("receipt", {}).get("error")
        #: The details that the node sent with its error, or the failed transaction with its receipt.
        self.data: dict[str, Any] = details.get("data") or receipt
        events = self.data.get("receipt", {}).get("events", [])
        reverts = [one["revert_data"] for one in [details, *events] if one.get("revert_data") is not None]
        #: The first 1,024 bytes of the data with which a contract reverted, or `None` if no contract call failed.
        self.revert_data: bytes | None = bytes.fromhex(reverts[0]) if reverts else None
        #: The decoded error with which a contract reverted in `Account.call` or `Contract.read`.
        self.revert: _decoded.Decoded | None = _decoded.Decoded(**_decoded.from_core(details["revert"])) if details.get("revert") else None
        #: The id of the transaction that the error is about.
        self.transaction_id: str | None = transaction.get("id") or receipt.get("id")
        #: The nonce of a transaction that has no receipt.
        self.nonce: int | None = transaction.get("nonce")
        #: The signed bytes of a transaction that has no receipt. Store them, and pass them to `Client.status`.
        self.transaction: bytes | None = bytes.fromhex(transaction["tx"]) if transaction else None


class InvalidInput(QuorateError, ValueError):
    """An argument or a file is invalid."""


class SignerFailed(QuorateError):
    """A signer failed, or a key could not be unlocked."""


class Unavailable(QuorateError):
    """No node gave a valid response."""


class NotFound(QuorateError):
    """The requested item does not exist."""


class Rejected(QuorateError):
    """A node rejected the request, or the transaction failed in the simulation for its gas estimate. `reason` gives the cause."""


class Unverified(QuorateError):
    """A response or a proof could not be verified against the genesis document."""


class TransactionFailed(QuorateError):
    """The transaction was committed, but a step failed, so none took effect. `reason` gives the cause."""


class NeverCommitted(QuorateError):
    """The transaction can never be committed, because it has expired or another one has used its nonce."""


class OutcomeUnknown(QuorateError):
    """The transaction may have been committed, or may still be."""


class IdempotencyConflict(QuorateError):
    """The idempotency key was already used for other steps or, with the reason `cancelled`, was cancelled."""


class AlreadyExecuted(QuorateError):
    """The payment was already made, but no node still has its receipt."""


_KINDS: dict[str, type[QuorateError]] = {
    "invalid_input": InvalidInput,
    "signer": SignerFailed,
    "unavailable": Unavailable,
    "not_found": NotFound,
    "rejected": Rejected,
    "unverified": Unverified,
    "failed": TransactionFailed,
    "never_committed": NeverCommitted,
    "outcome_unknown": OutcomeUnknown,
    "idempotency_conflict": IdempotencyConflict,
    "already_executed": AlreadyExecuted,
}


def from_core(details: dict[str, Any]) -> QuorateError:
    """Converts an error of the WebAssembly core."""
    return _KINDS.get(details["kind"], QuorateError)(details["message"], details)
