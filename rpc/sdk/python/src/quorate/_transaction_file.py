"""The file that carries a transaction from one signer to the next. `quorate tx sign` uses the same format."""

from dataclasses import dataclass
from typing import Any

from . import _files, api
from ._core import shared
from ._driver import Driver
from ._signatures import key_signature
from ._signers import Signer
from ._values import Address, AddressLike


@dataclass(frozen=True)
class Description:
    """An explanation of a transaction for a signer. Print it to show both the lines and the warnings."""

    #: The lines of text that describe the transaction.
    lines: list[str]
    #: The warnings that a signer should read before signing.
    warnings: list[str]

    def __str__(self) -> str:
        return "\n".join([*self.lines, *(f"Warning: {warning}" for warning in self.warnings)])


@dataclass(frozen=True)
class Approval:
    """The signatures that one account has given to a transaction."""

    #: The address of the sender, the sponsor or the actor of a step, in hexadecimal.
    account: str
    #: The total weight of the account's keys that have a valid signature in the file.
    weight: int
    #: The weight that the account needs.
    threshold: int
    #: The account's keys that have signed.
    signed: list[str]
    #: The account's other keys.
    missing: list[str]


@dataclass(frozen=True)
class Approvals:
    """The state of a transaction file on the chain."""

    #: The accounts that must sign, starting with the sender. Before the chain's first block, a verifying client lists none.
    accounts: list[Approval]
    #: The reason why the file cannot be committed any more, if its nonce is used or it has expired.
    void: str | None
    #: The keys in the file that may not sign it. Nodes reject the transaction until their signatures are removed.
    foreign: list[str]


class TransactionFile:
    """A transaction with the signatures that it has collected so far."""

    def __init__(self, text: str | bytes) -> None:
        """Parses the content of a transaction file."""
        #: The content of the file.
        self.data: bytes = text.encode() if isinstance(text, str) else text
        parsed: dict[str, Any] = shared().run("read_transaction_file", file=self.data.hex())
        self._text: str = parsed["text"]
        #: The transaction as it is signed. Its `signers` are the keys whose signatures are valid.
        self.content: api.EncodedTxView = parsed["content"]

    @staticmethod
    def load(path: _files.PathLike) -> TransactionFile:
        """Reads a transaction file."""
        return TransactionFile(_files.read(path, _files.MIB))

    def save(self, path: _files.PathLike) -> None:
        """Writes the file. An existing file is replaced."""
        _files.replace(path, self._text.encode())

    def describe(self) -> Description:
        """Describes the transaction without a node. `Client.review` also confirms the decimals of its assets."""
        return Description(**self.content["description"])

    def sign(self, signer: Signer) -> TransactionFile:
        """Returns a copy with one more signature. This needs no node."""
        arguments = {"file": self.data.hex(), "signer": signer.public_key}
        return TransactionFile(Driver(shared(), []).run("sign_transaction_file", arguments, [signer])["text"])

    def attach(self, key: AddressLike, signature: bytes) -> TransactionFile:
        """Returns a copy with a signature that was made elsewhere, such as by a wallet or, as an `Assertion`, by a passkey."""
        converted = key_signature(Address(key).hex, signature)
        return TransactionFile(shared().run("attach_signature", file=self.data.hex(), signature=converted)["text"])

    def merge(self, other: TransactionFile) -> TransactionFile:
        """Returns a copy that also has the signatures of another copy of the same transaction. This needs no node."""
        return TransactionFile(shared().run("merge_transaction_files", file=self.data.hex(), other={"file": other.data.hex()})["text"])

    def remove_signature(self, key: AddressLike) -> TransactionFile:
        """Returns a copy without the signature of a key. Copies that others hold keep it, so this withdraws no approval."""
        return TransactionFile(shared().run("remove_signature", file=self.data.hex(), key=key)["text"])
