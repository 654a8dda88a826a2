"""Account statements with exact amounts."""

from dataclasses import dataclass, field
from typing import Any

from . import api
from ._values import Address, Amount, Asset


@dataclass(frozen=True)
class Movement:
    """One line of a statement."""

    #: The timestamp of the block, in Unix milliseconds.
    timestamp_ms: int
    #: The height of the block that contains the transaction.
    height: int
    #: The id of the transaction.
    transaction: str
    #: Whether the amount was added to the balance. Otherwise it was subtracted.
    credit: bool
    #: The other account of a transfer, or `None` if the amount was minted or burned, or the counterparty in a contract call is unknown.
    counterparty: Address | None
    #: The amount that was added or subtracted. It is never negative.
    amount: Amount
    #: The balance after the movement.
    balance: Amount
    #: The memo as text. Bytes that are not UTF-8 are replaced.
    memo: str
    #: Whether the amount moved in a contract call.
    contract: bool = False
    #: The forced transfers, holds and other actions of protocol version 4 behind the movement.
    actions: tuple[api.Action, ...] = field(default=(), hash=False)
    #: The payer's or the minter's reference, which is its idempotency key.
    reference: str | None = None
    #: The counterparty's address with a checksum. If the node has not named a native counterparty, this is its Ethereum address.
    counterparty_address: str | None = None
    #: Whether the amount is the sum of the native amounts that contracts paid during a call, whose counterparties are not recorded.
    remainder: bool = False

    @staticmethod
    def from_json(line: api.Line, asset: Asset) -> Movement:
        """Converts a movement as the API returns it."""
        return Movement(
            timestamp_ms=line["timestamp_ms"],
            height=line["height"],
            transaction=line["transaction"],
            credit=line["credit"],
            counterparty=Address(line["counterparty"]) if line["counterparty"] else None,
            amount=asset.units(int(line["amount"])),
            balance=asset.units(int(line["balance"])),
            memo=bytes.fromhex(line["memo"]).decode(errors="replace"),
            contract=line.get("contract", False),
            actions=tuple(line.get("actions", ())),
            reference=line.get("reference"),
            counterparty_address=line.get("counterparty_address"),
            remainder=line.get("remainder", False),
        )


@dataclass(frozen=True)
class Statement:
    """The balances and movements of one asset on one account in a period."""

    #: The account that the statement is about.
    account: Address
    #: The asset that the statement is about.
    asset: Asset
    #: The first millisecond of the period, or `None` if it starts at genesis.
    from_ms: int | None
    #: The first millisecond after the period, or `None` if it ends with the latest block.
    to_ms: int | None
    #: Whether the chain has a block after the period. If not, the statement is provisional.
    period_ended: bool
    #: The balance at the start of the period.
    opening: Amount
    #: The balance at the end of the period.
    closing: Amount
    #: The movements, oldest first.
    movements: list[Movement]
    #: Whether the statement was verified against the genesis document.
    verified: bool
    #: A sentence for each claim that is not proven. Show these wherever you show the statement.
    unproven: list[str]

    @staticmethod
    def from_json(whole: dict[str, Any]) -> Statement:
        """Converts a whole statement as the core returns it."""
        asset = Asset.from_json({**whole, "id": whole["asset"]})
        return Statement(
            account=Address(whole["account"]),
            asset=asset,
            from_ms=whole["from_ms"],
            to_ms=whole["to_ms"],
            period_ended=whole["period_ended"],
            opening=asset.units(int(whole["opening"]["balance"])),
            closing=asset.units(int(whole["closing"]["balance"])),
            movements=[Movement.from_json(line, asset) for line in whole["movements"]],
            verified=whole["verified"],
            unproven=whole["unproven"],
        )
