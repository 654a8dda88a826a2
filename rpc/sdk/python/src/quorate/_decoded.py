"""Events, errors and storage variables of contracts, as Python values."""

from dataclasses import dataclass
from typing import Any


def from_core(value: Any) -> Any:
    """Converts the core's JSON, which marks integers and bytes, to Python values."""
    if isinstance(value, list):
        return [from_core(item) for item in value]
    if not isinstance(value, dict):
        return value
    if "#int" in value:
        return int(value["#int"])
    if "#bytes" in value:
        return bytes.fromhex(value["#bytes"].removeprefix("0x"))
    return {name: from_core(member) for name, member in value.items()}


@dataclass(frozen=True)
class Decoded:
    """A decoded event or error. Addresses are `0x…` strings with their checksum."""

    #: The name of the event or error, such as `Transfer`.
    name: str
    #: The name with the types, such as `Transfer(address,address,uint256)`.
    signature: str
    #: The arguments by name. An argument without a name has its position as the key, such as `"0"`.
    args: dict[str, Any]
    #: The name with the arguments, which is safe to print.
    text: str

    def __str__(self) -> str:
        return self.text


@dataclass(frozen=True)
class DecodedLog(Decoded):
    """A decoded log, with the address of the contract that emitted it."""

    #: The Ethereum address of the contract that emitted the log.
    address: str


@dataclass(frozen=True)
class Variable:
    """The value of a contract's storage variable after the block at `height`."""

    #: The contract's address.
    address: str
    #: The variable with its keys, such as `balances[0x…]`.
    path: str
    #: The Solidity type.
    type: str
    #: The storage slot that holds the value.
    slot: str
    #: The value, decoded according to its Solidity type.
    value: Any
    #: The height of the block whose state was read.
    height: int
    #: The timestamp of the block at `height`, in Unix milliseconds.
    timestamp_ms: int


@dataclass(frozen=True)
class ProvenCode:
    """The code at an address after the block at `height`. Without a contract, `code` is empty and `code_hash` is `None`."""

    #: The Ethereum address that the proof is about.
    address: str
    #: The deployed bytecode.
    code: bytes
    #: The Keccak-256 hash of the code.
    code_hash: str | None
    #: The height of the block whose state is proven.
    height: int
    #: The timestamp of the block at `height`, in Unix milliseconds.
    timestamp_ms: int


@dataclass(frozen=True)
class ProvenLogs:
    """The decoded logs that one contract emitted in a transaction."""

    #: The id of the transaction.
    transaction_id: str
    #: The logs, in the order in which the contract emitted them.
    logs: list[DecodedLog]
    #: The height of the block that contains the transaction.
    height: int
    #: The timestamp of the block at `height`, in Unix milliseconds.
    timestamp_ms: int
