"""The payments that go into a batch, and the events that come out of a stream."""

from collections.abc import Sequence
from dataclasses import KW_ONLY, dataclass
from typing import Any

from . import api
from ._core import shared
from ._values import Address, AddressLike

_SERVICE = "0x51756f7261746500000000000000000000000003"


@dataclass(frozen=True)
class Payment:
    """One transaction of `Account.send_many`. The options are those of `Account.send`."""

    #: The steps, which take effect together or not at all.
    steps: Sequence[api.StepInput]
    _: KW_ONLY
    #: A name for the payment. Of all transactions of the account with this key, at most one succeeds.
    idempotency_key: str | None = None
    #: The last height at which the transaction can be committed. By default, it never expires.
    valid_until: int | None = None
    #: An account whose quota pays for the transaction. It must sign too.
    sponsor: AddressLike | None = None


@dataclass(frozen=True)
class AssetMovement:
    """An amount that a transaction transferred, minted, burned or moved in a contract call."""

    #: The account that was debited, or `None` if the amount was minted or is a `remainder`.
    sender: Address | None
    #: The account that was credited, or `None` if the amount was burned or is a `remainder`.
    to: Address | None
    #: The asset's id. Compare it with `Asset.id`.
    asset: str
    #: The amount in the asset's smallest unit.
    units: int
    #: The memo of a transfer as text, or an empty string. Bytes that are not UTF-8 are replaced.
    memo: str
    #: Whether the amount moved in a contract call or an Ethereum transaction.
    contract: bool
    #: The payer's or the minter's reference, which is its idempotency key.
    reference: str | None = None
    #: Whether this is one side of the native amounts that contracts paid during a call, for which the chain records no other party.
    remainder: bool = False


class Committed:
    """A committed transaction with its outcome."""

    def __init__(self, answer: dict[str, Any]) -> None:
        #: The transaction's id, in hexadecimal.
        self.id: str = answer["id"]
        #: The height of the block that contains the transaction.
        self.height: int = answer["height"]
        #: The transaction's position in its block.
        self.index: int = answer["index"]
        #: The timestamp of the block, in Unix milliseconds.
        self.timestamp_ms: int = answer["timestamp_ms"]
        #: Whether all steps succeeded. Otherwise none took effect.
        self.succeeded: bool = answer["receipt"]["status"] == "success"
        #: The events in the transaction's receipt.
        self.events: list[api.Event] = answer["receipt"]["events"]
        #: The transaction as it was committed, including the steps that an SDK has added.
        self.transaction: api.TransactionView = answer["transaction"]
        self._receipt: api.ReceiptView = answer["receipt"]

    @property
    def movements(self) -> list[AssetMovement]:
        """Every amount that the transaction moved, as statements list them. The list is empty if the transaction failed."""
        return [
            AssetMovement(
                one["from"] and Address(one["from"]),
                one["to"] and Address(one["to"]),
                one["asset"],
                int(one["amount"]),
                bytes.fromhex(one["memo"]).decode(errors="replace"),
                one.get("contract", False),
                one.get("reference"),
                one.get("remainder", False),
            )
            for one in shared().run("movements", transaction=self.transaction, receipt=self._receipt)
        ]

    @property
    def actions(self) -> list[api.Action]:
        """The forced transfers, changes of holds and other actions of protocol version 4, which explain `movements`."""
        actions: list[api.Action] = shared().run("actions", sender=self.transaction["account"], events=self.events)
        return actions

    @property
    def gas_used(self) -> int:
        """The gas that the transaction's contract calls used."""
        return sum(event["gas_used"] for event in self.events if event["type"] == "contract_ran" or event["type"] == "contract_failed")

    @property
    def logs(self) -> list[api.Log]:
        """The logs that contracts emitted, in order."""
        return [log for event in self.events if event["type"] == "contract_ran" for log in event["logs"]]

    @property
    def replies(self) -> list[bytes]:
        """The replies of the chain's service to the transaction's operations, in order."""
        return [bytes.fromhex(log["data"]) for log in self.logs if log["address"] == _SERVICE]

    def __repr__(self) -> str:
        return f"{type(self).__name__}(id={self.id!r}, height={self.height}, succeeded={self.succeeded})"


class Event(Committed):
    """A committed transaction from an event stream. It may have failed."""

    def __init__(self, notice: dict[str, Any]) -> None:
        super().__init__(notice)
        #: The position in the chain, which is the same on all nodes.
        self.cursor: str = notice["cursor"]
