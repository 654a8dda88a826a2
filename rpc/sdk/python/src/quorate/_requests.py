"""Payment requests, which wait side by side for approval. `quorate inbox` uses the same files."""

from dataclasses import dataclass
from typing import Any, Literal

from . import _files
from ._core import shared
from ._transaction_file import TransactionFile
from ._values import Address, AddressLike, Amount, amount_fields, written
from .errors import InvalidInput

REQUEST_BYTES = 32 * _files.MIB


@dataclass(frozen=True)
class RequestedPayment:
    """A transfer that is made at most once."""

    #: The payment's idempotency key, which is unique among the payer's payments.
    reference: str
    #: The recipient.
    to: AddressLike
    #: The amount with its asset.
    amount: Amount
    #: Public text or bytes for the recipient.
    memo: str | bytes = ""


def payment_json(payment: RequestedPayment) -> dict[str, Any]:
    """Converts a payment into the form that the core takes."""
    if not isinstance(payment, RequestedPayment) or not isinstance(payment.memo, (str, bytes)):
        raise InvalidInput(f"expected a RequestedPayment whose memo is text or bytes, not {payment!r}")
    memo = payment.memo.encode() if isinstance(payment.memo, str) else payment.memo
    return {"reference": payment.reference, "to": written(payment.to), "memo": memo.hex(), **amount_fields("amount", payment.amount)}


@dataclass(frozen=True)
class ReferenceState:
    """The status of a payment's reference on the chain."""

    #: The state. With `conflict`, the reference was used for a different payment.
    state: Literal["unused", "paid", "cancelled", "conflict"]
    #: The height of the block in which the payment was made.
    height: int | None = None


@dataclass(frozen=True)
class PaymentReview:
    """One payment of a request in words. In a cancellation, `to`, `amount` and `memo` are empty."""

    #: The payment's reference.
    reference: str
    #: The recipient's address with its checksum.
    to: str
    #: The amount, such as `5.25 EUR`. It names the issuer if the request has several assets.
    amount: str
    #: The memo with invisible characters escaped, or in hexadecimal if it is not text.
    memo: str
    #: The payment's state. With `unpaid`, the reference is unused, but only a new request can pay or cancel it.
    state: Literal["waiting", "paid", "unpaid", "cancelled", "conflict"]
    #: The height of the block in which the payment was made.
    height: int | None


@dataclass(frozen=True)
class RequestReview:
    """A payment request in words, with its approvals and its state on the chain. Print it to show the summary and the warnings."""

    #: The request's id.
    id: str
    #: The request's state. Only `waiting` and `approved` requests are open.
    state: Literal["waiting", "approved", "paid", "partly_paid", "cancelled", "withdrawn", "expired", "failed", "conflict"]
    #: Whether the request cancels its references instead of paying them.
    is_cancellation: bool
    #: The address of the account that pays, in hexadecimal.
    payer: str
    #: The key that created the request.
    author: str
    #: The block time from which the request can no longer take effect, in Unix milliseconds.
    expires_ms: int
    #: Whether an open request has expired by this machine's clock. Only a later block can prove that.
    is_overdue: bool
    #: Sentences with the number of payments, the total of each asset, the author, the expiry and the outcome.
    summary: list[str]
    #: The `amount` of each asset as text, with the address of its `issuer`.
    totals: list[dict[str, str | None]]
    #: The payments, or the references to cancel, in order.
    payments: list[PaymentReview]
    #: The total weight of the keys in `signed`.
    weight: int
    #: The weight that the payer needs.
    threshold: int
    #: The payer's keys that have approved.
    signed: list[str]
    #: The payer's other keys, including those that have declined.
    missing: list[str]
    #: The reason that each declining key has signed.
    declined: dict[str, str]
    #: The number of signatures that an approval takes. A passkey or a wallet asks for each one.
    signatures_per_approval: int
    #: Obstacles, risks and causes of failure, each with the next step.
    warnings: list[str]
    #: Whether the state was verified against the genesis document.
    verified: bool
    #: The height of the block that the state refers to.
    height: int
    #: The timestamp of the block that the state refers to, in Unix milliseconds. A node can hide later blocks.
    timestamp_ms: int

    def __str__(self) -> str:
        return "\n".join([*self.summary, *(f"Warning: {warning}" for warning in self.warnings)])


def review_from_json(review: dict[str, Any]) -> RequestReview:
    """Converts a review as the core returns it."""
    payments = [PaymentReview(**payment) for payment in review["payments"]]
    declined = {decline["key"]: decline["reason"] for decline in review["declined"]}
    return RequestReview(**{**review, "payments": payments, "declined": declined})


class PaymentRequest:
    """Payments, or cancellations of references, with the approvals that they have collected. Calls return changed copies."""

    def __init__(self, text: str | bytes) -> None:
        """Parses the content of a request's file and verifies its signatures, or raises `InvalidInput`. This needs no node."""
        parsed: dict[str, Any] = shared().run("read_payment_request", request=(text.encode() if isinstance(text, str) else text).hex())
        #: The content of the file.
        self.data: bytes = parsed["text"].encode()
        #: The request's id, which approvals and declines do not change.
        self.id: str = parsed["id"]
        #: The account that pays, and whose keys must approve.
        self.payer: Address = Address(parsed["payer"])
        #: The key that created the request.
        self.author: str = parsed["author"]
        #: The block time from which the request can no longer take effect, in Unix milliseconds.
        self.expires_ms: int = parsed["expires_ms"]
        #: Whether the request cancels its references instead of paying them.
        self.is_cancellation: bool = parsed["is_cancellation"]
        #: The references that the request pays or cancels.
        self.references: list[str] = parsed["references"]

    @staticmethod
    def load(path: _files.PathLike) -> PaymentRequest:
        """Reads a request's file."""
        return PaymentRequest(_files.read(path, REQUEST_BYTES))

    def save(self, path: _files.PathLike) -> None:
        """Writes the file. An existing file is replaced."""
        _files.replace(path, self.data)

    def merge(self, other: PaymentRequest) -> PaymentRequest:
        """Returns a copy that also has the approvals and declines of another copy of the same request. This needs no node."""
        return PaymentRequest(shared().run("merge_payment_requests", request=self.data.hex(), other=other.data.hex())["text"])

    def transaction_files(self) -> list[TransactionFile]:
        """Returns the transactions that an approver signs. Each makes up to 21 payments, which succeed or fail together."""
        return [TransactionFile(file["text"]) for file in shared().run("payment_request_files", request=self.data.hex())]
